// Watchers of jetcd, which opens one stream for each.
// test/interop/clients/access/watcher-program.ts has the protocol.

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import java.util.Scanner;

public class Watchers {
  public static void main(String[] arguments) {
    Scanner lines = new Scanner(System.in);
    while (lines.hasNextLine()) serve(lines.nextLine().split(" "));
    // The client's threads would keep the process alive.
    System.exit(0);
  }

  static void serve(String[] words) {
    ClientBuilder builder = Client.builder().endpoints(words[1]);
    if (!words[2].isEmpty()) builder.user(bytes(words[2])).password(bytes(words[3]));
    Client client = builder.build();
    WatchOption option = WatchOption.builder().withCreateNotify(true).build();
    for (int index = 4; index < words.length; index++) {
      String name = words[0] + " " + words[index];
      client.getWatchClient().watch(
          bytes(words[index]),
          option,
          response -> report(name, response),
          error -> System.out.println(name + " error " + error.getMessage()));
    }
  }

  static void report(String name, WatchResponse response) {
    if (response.isCreatedNotify()) System.out.println(name + " created");
    for (WatchEvent event : response.getEvents()) {
      System.out.println(name + " value " + event.getKeyValue().getValue().toString(UTF_8));
    }
  }

  static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }
}
