// Uses keys, a watch, leases, a lock and logins with jetcd, before and after the leader crashes.
// The arguments are the client URLs, the leader's first. test/interop/clients/foreign-program.ts
// describes the output.

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.auth.Permission;
import io.etcd.jetcd.lock.LockResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Observers;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;

public class Failover {
  static final long WAIT_SECONDS = 60;
  static final long TTL_SECONDS = 10;
  static final ByteSequence LOCK = bytes("app/lock");

  final String[] endpoints;
  final Client client;
  final KV kv;
  final BlockingQueue<String> events = new LinkedBlockingQueue<>();

  public static void main(String[] endpoints) {
    // The client's threads would keep the process alive.
    try {
      new Failover(endpoints).run();
      System.exit(0);
    } catch (Throwable error) {
      error.printStackTrace(System.out);
      System.exit(1);
    }
  }

  Failover(String[] endpoints) throws Exception {
    this.endpoints = endpoints;
    enableAuthentication();
    client = logIn("secret");
    kv = client.getKVClient();
  }

  void run() throws Exception {
    checkLogins();
    watch();
    check("a transaction creates a key", true, create("app/keys/a", 0));
    check("the watch reports it", "PUT app/keys/a", nextEvent());
    long holder = renewedLease();
    ByteSequence held = await(client.getLockClient().lock(LOCK, holder)).getKey();
    Future<LockResponse> waiter = client.getLockClient().lock(LOCK, renewedLease());
    while (count("app/lock/") < 2) Thread.sleep(50);

    System.out.println("restart");
    System.in.read();

    check("the key is still there", 1L, count("app/keys/"));
    check("a transaction does not create it again", false, create("app/keys/a", 0));
    checkLogins();
    // This lease outlasts the others unless they are renewed on the new leader.
    create("app/keys/b", await(client.getLeaseClient().grant(TTL_SECONDS + 3)).getID());
    check("the watch resumes", "PUT app/keys/b", nextEvent());
    check("an abandoned lease expires", "DELETE app/keys/b", nextEvent());
    check("the renewed leases keep their keys", 2L, count("app/lock/"));
    check("the waiter still waits", false, waiter.isDone());
    await(client.getLockClient().unlock(held));
    check("the waiter gets the lock", 1L, await(kv.get(await(waiter).getKey())).getCount());
  }

  /** With pick_first, every call goes to the leader until it crashes. */
  ClientBuilder builder() {
    return Client.builder().endpoints(endpoints).loadBalancerPolicy("pick_first");
  }

  Client logIn(String password) {
    return builder().user(bytes("app")).password(bytes(password)).build();
  }

  void enableAuthentication() throws Exception {
    try (Client anonymous = builder().build()) {
      Auth auth = anonymous.getAuthClient();
      for (ByteSequence name : new ByteSequence[] {bytes("root"), bytes("app")}) {
        await(auth.userAdd(name, bytes("secret")));
        await(auth.roleAdd(name));
        await(auth.userGrantRole(name, name));
      }
      Permission.Type access = Permission.Type.READWRITE;
      await(auth.roleGrantPermission(bytes("app"), bytes("app/"), bytes("app0"), access));
      await(auth.authEnable());
    }
  }

  void checkLogins() throws Exception {
    try (Client right = logIn("secret"); Client wrong = logIn("wrong")) {
      check("a login succeeds", "", readError(right, "app/x"));
      check("its role applies", "permission denied", readError(right, "other"));
      String refusal = "authentication failed, invalid user ID or password";
      check("a wrong password is refused", refusal, readError(wrong, "app/x"));
    }
  }

  void watch() {
    WatchOption option = WatchOption.builder().isPrefix(true).withRevision(1).build();
    client.getWatchClient().watch(bytes("app/keys/"), option, response -> {
      for (var event : response.getEvents())
        events.add(event.getEventType() + " " + event.getKeyValue().getKey().toString(UTF_8));
    });
  }

  String nextEvent() throws Exception {
    return events.poll(WAIT_SECONDS, SECONDS);
  }

  long renewedLease() throws Exception {
    long id = await(client.getLeaseClient().grant(TTL_SECONDS)).getID();
    client.getLeaseClient().keepAlive(id, Observers.observer(response -> {}));
    return id;
  }

  boolean create(String key, long lease) throws Exception {
    Cmp isAbsent = new Cmp(bytes(key), Cmp.Op.EQUAL, CmpTarget.version(0));
    Op put = Op.put(bytes(key), bytes("value"), PutOption.builder().withLeaseId(lease).build());
    return await(kv.txn().If(isAbsent).Then(put).commit()).isSucceeded();
  }

  long count(String prefix) throws Exception {
    return await(kv.get(bytes(prefix), GetOption.builder().isPrefix(true).build())).getCount();
  }

  /** The server's message, or an empty string if the read succeeds. */
  static String readError(Client client, String key) throws Exception {
    try {
      await(client.getKVClient().get(bytes(key)));
      return "";
    } catch (ExecutionException error) {
      Throwable cause = error;
      while (cause.getCause() != null) cause = cause.getCause();
      return cause.toString().replaceFirst(".*etcdserver: ", "");
    }
  }

  static void check(String step, Object expected, Object actual) {
    if (!expected.equals(actual))
      throw new AssertionError(step + ": expected " + expected + ", but got " + actual);
    System.out.println("ok " + step);
  }

  static <T> T await(Future<T> future) throws Exception {
    return future.get(WAIT_SECONDS, SECONDS);
  }

  static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }
}
