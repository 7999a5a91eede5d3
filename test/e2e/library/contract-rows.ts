// One row for each public method. contract.ts applies the rules to them.
//
// A call has `prepare`, which runs on a healthy cluster, and `call`, which receives its result. `c` is
// the row's scope, `o` the options under test, and `b` makes bytes that are overwritten once `call` has
// returned. All concurrent calls of a row share their names, except for `id`. A member answers an
// `isLocal` or `isWatch` call without a leader, and takes `isSerial` calls one at a time.
// biome-ignore-all lint/suspicious/noThenProperty: the name of a transaction's branch

import assert from 'node:assert/strict';
import { join } from 'node:path';
import grpcJs from '@grpc/grpc-js';

async function first(items) {
  for await (const item of items) return item;
  assert.fail('the stream is empty');
}

async function disposed(opening, read = (handle) => handle) {
  await using handle = await opening;
  return await read(handle);
}

const found = async (reading) => (await reading) ?? assert.fail('found nothing');
const stored = ({ c }) => c.kv.put('k', 'value');
const lease = ({ c }) => c.grantLease(600);
const session = async ({ c, keep }) => keep(await c.openSession());
const leader = async (row) =>
  row.keep(await row.c.election(row.id).campaign(await session(row), 'value'));
const user = ({ root, id }) => root.users.add(id, null);
const role = ({ root, id }) => root.roles.add(id);
const userAndRole = (row) => Promise.all([user(row), role(row)]);
/** Each of the 30 calls retries at most once for each earlier commit, with two requests. */
const STM_REQUESTS_MAX = 32;
const ALL = { prefix: '' };

/** A lock is tried on the caller's session too, because opening its own would hide ignored options. */
const locking = (acquire) => [
  { call: (row) => disposed(acquire(row, row.o)) },
  { prepare: session, call: (row, session) => disposed(acquire(row, { ...row.o, session })) },
  ...[session, lease].map((prepare) => ({
    prepare,
    async call(row, lease) {
      await disposed(acquire(row, { ...row.o, lease }));
      assert.ok((await row.c.lookUpLease(lease)).leftSeconds > 0, 'the lease was revoked');
    },
  })),
];

function queueRows(type: string, open, enqueue) {
  const prepare = ({ c }) => enqueue(open(c), 'value');
  return {
    [`${type}.enqueue`]: { call: ({ c, b, o }) => enqueue(open(c), b('value'), o) },
    [`${type}.dequeue`]: { prepare, call: ({ c, o }) => open(c).dequeue(o) },
    [`${type}.tryDequeue`]: {
      prepare,
      call: ({ c, o }) => found(open(c).tryDequeue(o)),
    },
    [`${type}.size`]: { call: ({ c, o }) => open(c).size(o) },
  };
}

/** Runs a loop that ends only by its signal, until it calls `stop`. */
async function untilFirstRun({ o }, loop): Promise<void> {
  const first = new AbortController();
  const signal = AbortSignal.any([first.signal, o.signal ?? first.signal]);
  const onError = (error, run) => run && first.abort(error);
  await loop(() => first.abort('ran'), { signal, onError });
  if (signal.reason !== 'ran') throw signal.reason;
}

const working = (handler) => ({
  except: ['timeoutMs', 'requireLeader'],
  requestsMax: 30,
  prepare: ({ c, id }) => c.jobQueue(id).enqueue('data'),
  call: (row) =>
    untilFirstRun(row, (stop, options) =>
      row.c.jobQueue(row.id).work(async (job) => {
        await handler(job, row);
        stop();
      }, options),
    ),
});

/** A release is carried out in any case, so its options only limit the wait. */
const RELEASE = ['an aborted signal', 'requireLeader'];
/** The cluster stays as it is, and the server's rejection shows that the call has arrived. */
const rejected = (reason: string, call) => ({
  call: (row) =>
    call(row).then(
      () => assert.fail('it was accepted'),
      (error) => {
        if (error.reason !== reason) throw error;
      },
    ),
});

/** All three transports have these. `except` names the rules that a method documents differently. */
export const CORE_CALLS = {
  'Kv.get': { prepare: stored, call: ({ c, b, o }) => found(c.kv.get(b('k'), o)) },
  'Kv.list': { prepare: stored, call: ({ c, o }) => c.kv.list(ALL, o) },
  'Kv.count': { call: ({ c, o }) => c.kv.count(ALL, o) },
  'Kv.scan': {
    prepare: stored,
    call: ({ c, b, o }) => Promise.resolve(c.kv.scan({ prefix: b('k') }, o)).then(first),
  },
  'Kv.put': [
    {
      prepare: stored,
      call: ({ c, b, o }) => c.kv.put(b('k'), b('value'), { ...o, previous: true }),
    },
    { call: ({ c, b, o }) => c.kv.put(b('k'), b('value'), { ...o, ttlSeconds: 600 }) },
  ],
  'Kv.delete': { prepare: stored, call: ({ c, o }) => c.kv.delete('k', { ...o, previous: true }) },
  'Kv.increment': { call: ({ c, b, o }) => c.kv.increment(b('n'), 1, o) },
  'Kv.compact': rejected('futureRev', ({ c, o }) => c.kv.compact(1e9, o)),
  'Kv.txn': {
    prepare: stored,
    async call({ c, b, o, library: { compare, get, put } }) {
      const steps = {
        if: [compare(b('k'), 'value', '=', b('value'))],
        then: [get(b('k')), put(b('l'), b('value'))],
      };
      await undefined;
      return found((await c.kv.txn(steps, o)).results[0]);
    },
  },
  'Client.watch': {
    isWatch: true,
    prepare: stored,
    call: ({ c, b, o }, { revision }) => first(c.watch(b('k'), { ...o, fromRevision: revision })),
  },
  'Client.cache': {
    prepare: stored,
    call: ({ c, b, o }) => disposed(c.cache(b('k'), o), (cache) => found(cache.get('k'))),
  },
  'Cache.sync': {
    prepare: async ({ c, keep }) => keep(await c.cache('k')),
    call: ({ o }, cache) => cache.sync(o),
  },
  'ParsedCache.sync': {
    prepare: async ({ c, keep }) => keep(await c.cache('k', { parse: String })),
    call: ({ o }, cache) => cache.sync(o),
  },
  'Client.grantLease': { call: ({ c, o }) => c.grantLease(600, o) },
  'Client.revokeLease': {
    prepare: lease,
    call: ({ c, o }, { id }) => c.revokeLease(String(id), o),
  },
  'Client.lookUpLease': { prepare: lease, call: ({ c, o }, lease) => c.lookUpLease(lease, o) },
  'Client.leaseKeys': { prepare: lease, call: ({ c, o }, lease) => c.leaseKeys(lease, o) },
  'Client.listLeases': { isLocal: true, call: ({ c, o }) => c.listLeases(o) },
  'Client.openSession': { call: ({ c, o }) => disposed(c.openSession(o)) },
  'Session.close': { prepare: session, call: ({ o }, session) => session.close(o) },
};

export const WEB_CALLS = {
  'Client.call': { call: ({ root, o }) => root.call('kv/range', { key: 'aw==' }, o) },
  'Client.stream': {
    isLocal: true,
    call: ({ root, o }) => first(root.stream('watch', { create_request: { key: 'aw==' } }, o)),
  },
  'Client.login': { call: ({ root, o, password }) => root.login('user', password, o) },
};

export const GRPC_CALLS = {
  'Client.rpc': [
    {
      prepare: stored,
      call: ({ root, b, o, prefix }) => root.rpc.kv.range({ key: b(`${prefix}k`) }, o),
    },
    {
      prepare: stored,
      call: ({ root, b, o, prefix }) => first(root.rpc.kv.rangeStream({ key: b(`${prefix}k`) }, o)),
    },
  ],
  'Client.watchResponses': {
    isWatch: true,
    prepare: stored,
    call: ({ root, o, prefix }, { revision }) =>
      first(root.watchResponses({ key: `${prefix}k`, startRevision: revision }, o)),
  },
  'Client.syncEndpoints': {
    call: ({ root, o }) =>
      root.syncEndpoints(o).catch((error) => {
        // The in-process client has no endpoints to replace.
        if (root.endpoints.length > 0 || error.reason !== 'invalidArgument') throw error;
      }),
  },
  'Client.stm': [
    {
      requestsMax: STM_REQUESTS_MAX,
      call: ({ c, o }) => c.stm(async (stm) => stm.put('n', `${await stm.get('n')}.`), o),
    },
    {
      requestsMax: STM_REQUESTS_MAX,
      call: ({ c, o, id }) =>
        c.stm(async (stm) => stm.put('n', `${await stm.get(id)}${await stm.get('n')}`), o),
    },
  ],
  'Stm.put': {
    call: ({ c, o, b, overwrite }) => c.stm((stm) => overwrite(stm.put(b('k'), b('value'))), o),
  },
  'Stm.get': {
    prepare: stored,
    call: ({ c, o, b, overwrite }) =>
      c.stm((stm) => found(overwrite(stm.get('other').catch(() => {}) && stm.get(b('k')))), o),
  },
  'Stm.delete': {
    prepare: stored,
    async call({ c, o, b, overwrite }) {
      await c.stm((stm) => overwrite(stm.delete(b('k'))), o);
      assert.equal(await c.kv.count('k'), 0);
    },
  },
  'Client.lock': locking(({ c, b }, o) => c.lock(b('l'), o)),
  'Client.tryLock': locking(({ c }, o) => c.tryLock('l', o)),
  'Client.withLock': locking(({ c }, o) =>
    c.withLock('l', async ({ key }) => void (await found(c.kv.get(key))), o),
  ),
  'ReadWriteLock.readLock': locking(({ c }, o) => c.readWriteLock('l').readLock(o)),
  'ReadWriteLock.writeLock': locking(({ c }, o) => c.readWriteLock('l').writeLock(o)),
  'Semaphore.acquire': locking(({ c }, o) => c.semaphore('l', 2).acquire(o)),
  'Semaphore.tryAcquire': locking(({ c }, o) => c.semaphore('l', 2).tryAcquire(o)),
  'Lock.unlock': {
    except: RELEASE,
    prepare: ({ c, id }) => c.lock(id),
    call: ({ o }, lock) => lock.unlock(o),
  },
  'Election.campaign': {
    prepare: session,
    call: ({ c, b, o }, session) =>
      disposed(c.election('e').campaign(session, b('value'), o), ({ key }) => found(c.kv.get(key))),
  },
  'Election.leader': { prepare: leader, call: ({ c, id, o }) => c.election(id).leader(o) },
  'Election.observe': {
    except: ['timeoutMs', 'requireLeader'],
    prepare: leader,
    call: ({ c, id, o }) => first(c.election(id).observe(o)),
  },
  'Election.runWhileLeader': {
    except: ['timeoutMs', 'requireLeader'],
    async call({ c, b, o }) {
      const end = new Error('ends the loop');
      const running = c
        .election('e')
        .runWhileLeader(b('value'), () => Promise.reject(end), { signal: o.signal });
      await running.catch((error) => assert.equal(error, end));
      o.signal?.throwIfAborted();
    },
  },
  'Leadership.proclaim': {
    prepare: leader,
    call: ({ b, o }, leadership) => leadership.proclaim(b('value'), o),
  },
  'Leadership.resign': {
    except: RELEASE,
    prepare: leader,
    call: ({ o }, leadership) => leadership.resign(o),
  },
  'Barrier.hold': { call: ({ c, id, o }) => c.barrier(id).hold(o) },
  'Barrier.release': { call: ({ c, o }) => c.barrier('b').release(o) },
  'Barrier.wait': { call: ({ c, o }) => c.barrier('b').wait(o) },
  'DoubleBarrier.enter': {
    requestsMax: 20,
    call: ({ c, o, count }) => disposed(c.doubleBarrier('b', count).enter(o)),
  },
  'BarrierParticipant.leave': {
    except: ['an aborted signal'],
    prepare: ({ c, count }) => c.doubleBarrier('b', count).enter(),
    call: ({ o }, participant) => participant.leave(o),
  },
  ...queueRows(
    'Queue',
    (c) => c.queue('q'),
    (queue, value, o) => queue.enqueue(value, o),
  ),
  ...queueRows(
    'PriorityQueue',
    (c) => c.priorityQueue('q'),
    (queue, value, o) => queue.enqueue(value, 1, o),
  ),
  'Service.register': { call: ({ c, id, o }) => disposed(c.service('s').register(id, o)) },
  'Service.list': { call: ({ c, o }) => c.service('s').list(o) },
  'Service.discover': { call: ({ c, o }) => disposed(c.service('s').discover(o)) },
  'Service.balancer': { call: ({ c, o }) => disposed(c.service('s').balancer(o)) },
  'Service.grpcResolver': { call: ({ c, o }) => disposed(c.service('s').grpcResolver(grpcJs, o)) },
  'Balancer.run': {
    async prepare({ c, keep }) {
      await c.kv.put('s/a', '{"Addr":"a"}');
      return keep(await c.service('s').balancer({ hedgeAfterMs: Infinity }));
    },
    call: ({ c, o }, balancer) =>
      balancer.run((_, signal) => c.kv.get('k', { signal, requireLeader: o.requireLeader }), o),
  },
  'Registration.update': {
    prepare: async ({ c, id, keep }) => keep(await c.service('s').register(id)),
    call: ({ o }, registration) => registration.update('new', o),
  },
  'Discovery.sync': {
    prepare: async ({ c, keep }) => keep(await c.service('s').discover()),
    call: ({ o }, discovery) => discovery.sync(o),
  },
  'Registration.close': {
    prepare: ({ c, id }) => c.service('s').register(id),
    call: ({ o }, registration) => registration.close(o),
  },
  'JobQueue.enqueue': { call: ({ c, o }) => c.jobQueue('q').enqueue('data', o) },
  'JobQueue.counts': { call: ({ c, o }) => c.jobQueue('q').counts(o) },
  'JobQueue.deadLetters': { call: ({ c, o }) => c.jobQueue('q').deadLetters(o).next() },
  'JobQueue.retry': { call: ({ c, o }) => c.jobQueue('q').retry('id', o) },
  'JobQueue.discard': { call: ({ c, o }) => c.jobQueue('q').discard('id', o) },
  'JobQueue.work': working(() => undefined),
  'Job.ack': working((job, { b, library }) => job.ack({ then: [library.put(b('k'), b('value'))] })),
  'Schedule.run': {
    except: ['timeoutMs', 'requireLeader'],
    requestsMax: 15,
    call: (row) =>
      untilFirstRun(row, (stop, options) =>
        row.c.schedule(row.id).run(stop, { everyMs: 1, ...options }),
      ),
  },
  'Topic.publish': { call: ({ c, b, o }) => c.topic('t').publish(b('value'), o) },
  'Topic.retain': { call: ({ c, o }) => c.topic('t').retain(5, o) },
  'Topic.info': { call: ({ c, o }) => c.topic('t').info(o) },
  'Topic.unsubscribe': { call: ({ c, o }) => c.topic('t').unsubscribe('name', o) },
  'Topic.subscribe': {
    prepare: ({ c }) => c.topic('t').publish('value'),
    call: ({ c, o }) =>
      c
        .topic('t')
        .subscribe({ ...o, from: 1 })
        .then(first),
  },
  'TopicMessage.ack': {
    prepare: ({ c }) => c.topic('t').publish('value'),
    async call({ c, id, o }) {
      const message = await first(await c.topic('t').subscribe({ ...o, from: 1, name: id }));
      message.value.fill(0);
      await message.ack();
      assert.equal(Number(await c.kv.get(`t/subscribers/${id}`)), 1);
    },
  },
  'Auth.enable': rejected('rootUserNotExist', ({ root, o }) => root.auth.enable(o)),
  'Auth.disable': { call: ({ root, o }) => root.auth.disable(o) },
  'Auth.isEnabled': { call: ({ root, o }) => root.auth.isEnabled(o) },
  'Users.add': { call: ({ root, id, o }) => root.users.add(id, null, o) },
  'Users.get': { prepare: user, call: ({ root, id, o }) => root.users.get(id, o) },
  'Users.list': { call: ({ root, o }) => root.users.list(o) },
  'Users.delete': { prepare: user, call: ({ root, id, o }) => root.users.delete(id, o) },
  'Users.changePassword': rejected('userNotFound', ({ root, id, o }) =>
    root.users.changePassword(id, 'new', o),
  ),
  'Users.grantRole': {
    prepare: userAndRole,
    call: ({ root, id, o }) => root.users.grantRole(id, id, o),
  },
  'Users.revokeRole': rejected('userNotFound', ({ root, id, o }) =>
    root.users.revokeRole(id, id, o),
  ),
  'Roles.add': { call: ({ root, id, o }) => root.roles.add(id, o) },
  'Roles.get': { prepare: role, call: ({ root, id, o }) => root.roles.get(id, o) },
  'Roles.list': { call: ({ root, o }) => root.roles.list(o) },
  'Roles.delete': { prepare: role, call: ({ root, id, o }) => root.roles.delete(id, o) },
  'Roles.grant': { prepare: role, call: ({ root, id, o }) => root.roles.grant(id, 'read', 'k', o) },
  'Roles.revoke': rejected('roleNotFound', ({ root, id, o }) => root.roles.revoke(id, 'k', o)),
  'Members.list': { call: ({ root, o }) => root.members.list(o) },
  'Members.add': {
    isLocal: true,
    ...rejected('memberBadURLs', ({ root, o }) => root.members.add('invalid', o)),
  },
  'Members.update': {
    isLocal: true,
    ...rejected('memberBadURLs', ({ root, o }) => root.members.update('1', 'invalid', o)),
  },
  'Members.promote': {
    isLocal: true,
    ...rejected('memberNotFound', ({ root, o }) => root.members.promote('1', o)),
  },
  'Members.remove': {
    isLocal: true,
    isSerial: true,
    ...rejected('memberNotFound', ({ root, o }) => root.members.remove('1', o)),
  },
  'Alarms.list': { call: ({ root, o }) => root.alarms.list(o) },
  'Alarms.disarm': {
    call: ({ root, o }) => root.alarms.disarm({ memberId: 1n, type: 'nospace' }, o),
  },
  'Snapshots.stream': {
    isLocal: true,
    isSerial: true,
    call: ({ root, o }) => first(root.snapshots.stream(o)),
  },
  'Snapshots.save': {
    isLocal: true,
    isSerial: true,
    call: ({ root, o, folder }) => root.snapshots.save(join(folder, 'snapshot'), o),
  },
};

const nextOf = (items) => () =>
  items[Symbol.asyncIterator]()
    .next()
    .then(({ value }) => found(value));
const aborted = ({ signal }) => new Promise((resolve) => signal.addEventListener('abort', resolve));

/** `event` must settle because of what `cause` does after a restart. `listen` wraps a callback. */
const changeOf = (handle, { listen }, cause) => ({
  handle,
  event: () => new Promise((resolve) => handle.onChange(listen(resolve))),
  cause,
});

export const CORE_HANDLES = {
  async 'Watch.cancel'(row) {
    const handle = row.c.watch('k');
    await handle.begun;
    return { handle, event: nextOf(handle), cause: stored };
  },
  'Cache.onChange': async (row) => changeOf(await row.c.cache('k'), row, stored),
  'ParsedCache.onChange': async (row) =>
    changeOf(await row.c.cache('k', { parse: String, format: 'text' }), row, stored),
  async 'Client.keepAliveResponses'({ c }) {
    const lease = await c.grantLease(6);
    const handle = c.keepAliveResponses(lease);
    const drain = async () => {
      for await (const { id } of handle) assert.equal(id, lease.id);
    };
    return {
      handle,
      event: () => assert.rejects(drain, { reason: 'leaseNotFound' }),
      cause: () => c.revokeLease(lease),
    };
  },
};

export const GRPC_HANDLES = {
  async 'ResponseWatch.askProgress'({ root, prefix }) {
    const handle = root.watchResponses({ key: `${prefix}k` });
    await handle.begun;
    return {
      handle,
      event: nextOf(handle),
      async cause(row) {
        handle.askProgress();
        await stored(row);
      },
    };
  },
  'Discovery.onChange': async (row) =>
    changeOf(await row.c.service('s').discover(), row, ({ c }) => c.kv.put('s/a', '{"Addr":"a"}')),
  'Election.observeResponses'({ c, id }) {
    const handle = c.election(id).observeResponses();
    return { handle, event: nextOf(handle), cause: leader };
  },
  async 'Lock.signal'({ c, listen }) {
    const handle = await c.lock('l');
    handle.signal.addEventListener(
      'abort',
      listen(() => {}),
    );
    return { handle, event: () => aborted(handle), cause: () => c.kv.delete(ALL) };
  },
  async 'Client.lock'({ c }) {
    const handle = await c.lock('l');
    return { handle, event: () => c.lock('l'), cause: () => handle.unlock() };
  },
  async 'Barrier.wait'({ c }) {
    const handle = c.barrier('b');
    await handle.hold();
    return { handle, event: () => handle.wait(), cause: () => handle.release() };
  },
  'Queue.dequeue'({ c }) {
    const handle = c.queue('q');
    return { handle, event: () => handle.dequeue(), cause: () => handle.enqueue('value') };
  },
  async 'Topic.subscribe'({ c }) {
    const handle = await c.topic('t').subscribe();
    return { handle, event: nextOf(handle), cause: () => c.topic('t').publish('value') };
  },
  // A raw stream does not resume, so it must end.
  async 'ResponseStream.next'({ root }) {
    const handle = root.rpc.watch.watch({ createRequest: { key: 'k' } });
    await handle.next();
    return { handle, event: () => assert.rejects(handle.next(), { reason: /./ }), cause: stored };
  },
};

/** Methods that return at once, and take neither request options nor callbacks. */
export const SYNCHRONOUS = {
  Client:
    'barrier close doubleBarrier election jobQueue logout priorityQueue queue readWriteLock ref schedule semaphore service setEndpoints toJSON topic unref within',
  Balancer: 'close',
  Bytes: 'subarray',
  Cache: 'close get has list toJSON',
  ParsedCache: 'close get has list snapshot toJSON',
  DeletedKey: 'json toJSON toString',
  Discovery: 'close',
  GrpcResolver: 'close',
  KeySpace: 'key range within',
  KeyValue: 'json toJSON toString',
  Leadership: 'toJSON',
  Lock: 'toJSON',
  Operation: 'requestOf resultOf',
  ResponseStream: 'cancel halfClose send',
  ResponseWatch: 'cancel',
  Session: 'leave toJSON',
  TopicMessage: 'json',
};
