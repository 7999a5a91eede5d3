// A cluster whose keys, leases and Raft status a test sets directly, behind a real `Remote`. It gives
// the decisions of a migration states that real members reach only through restores and races.

import { latin1, utf8 } from '../../src/base/bytes.js';
import { Errors } from '../../src/base/errors.js';
import { EtcdError } from '../../src/client/calls/etcd-error.js';
import { Remote } from '../../src/transfer/remote.js';
import { CompareResult } from '../../src/wire/gen/etcdserverpb.js';
import { EventType, newKeyValue } from '../../src/wire/gen/mvccpb.js';

export const errorOf = (reason) => new EtcdError(Errors[reason]);

export function kv(key, createRevision, modRevision = createRevision, more = {}) {
  const { value = 'v', version = modRevision > createRevision ? 2 : 1, lease = 0n } = more;
  return newKeyValue({ key, createRevision, modRevision, version, lease, value: utf8(value) });
}

/** Lets all pending promise callbacks run. */
export const settle = () => new Promise((resolve) => setImmediate(resolve));

const isInside = ({ key, rangeEnd = '' }, it) =>
  rangeEnd === '' ? it === key : it >= key && (rangeEnd === '\0' || it < rangeEnd);

class ScriptedWatch {
  begun = Promise.resolve();
  isCanceled = false;
  /** Whether the cluster responds to progress requests. */
  reportsProgress = true;
  private readonly queue = [];
  private wake = () => {};

  constructor(cluster, request) {
    Object.assign(this, { cluster, request });
  }

  /** Delivers a response, or an error that ends the watch. */
  push(response) {
    this.queue.push(response);
    this.wake();
  }

  offer(events) {
    const { request } = this;
    const own = events.filter(
      ({ kv }) => isInside(request, kv.key) && kv.modRevision >= request.startRevision,
    );
    if (own.length > 0) this.push({ events: own });
  }

  askProgress() {
    if (this.reportsProgress) this.push({ events: [], header: { ...this.cluster.header } });
  }

  cancel() {
    this.isCanceled = true;
    this.wake();
  }

  async *[Symbol.asyncIterator]() {
    while (!this.isCanceled) {
      const next = this.queue.shift();
      if (next instanceof Error) throw next;
      if (next !== undefined) yield next;
      else await new Promise((wake) => Object.assign(this, { wake }));
    }
  }
}

export class ScriptedCluster {
  kvs = [];
  header = { clusterId: 0xan, memberId: 1n, revision: 100, raftTerm: 2 };
  status = { raftTerm: 2, raftIndex: 200, raftAppliedIndex: 200 };
  members = [1n, 2n, 3n].map((id) => ({ id, isLearner: false }));
  leases = new Map();
  nowMs = 0;
  compactRevision = 2;
  /** Whether the response to a transaction arrives after its watch events. */
  respondsLate = false;
  watches = [];
  /** Sees each request first. It may throw, or return the response. */
  onRequest = (_method, _request) => undefined;

  private readonly history = new Map();
  private events = [];
  private nextLease = 7n;
  private readonly methods = {
    range: ({ limit = Number.POSITIVE_INFINITY, revision = 0, ...range }) => {
      if (revision > 0 && revision < this.compactRevision) throw errorOf('compacted');
      const all = (this.history.get(revision) ?? this.kvs)
        .filter(({ key }) => isInside(range, key))
        .sort((a, b) => (a.key < b.key ? -1 : 1));
      return { kvs: all.slice(0, limit), count: all.length, more: all.length > limit };
    },
    txn: ({ compare = [], success }) => {
      const holds = ({ key, result, modRevision }) => {
        const actual = this.kvs.find((it) => it.key === key)?.modRevision ?? 0;
        return result === CompareResult.less ? actual < modRevision : actual === modRevision;
      };
      const kvs = this.kvs.filter((it) => it.key === compare[0]?.key);
      if (!compare.every(holds))
        return { succeeded: false, responses: [{ responseRange: { kvs } }] };
      if (success.some(({ requestPut: put }) => put?.lease && !this.leases.has(put.lease)))
        throw errorOf('leaseNotFound');
      this.commit(
        success.map(({ requestPut: put, requestDeleteRange: removal }) =>
          put ? [put.key, latin1(put.value), put.lease] : [removal.key],
        ),
      );
      return { succeeded: true, responses: [] };
    },
    status: () => this.status,
    memberList: () => ({ members: this.members }),
    leaseLeases: () => ({ leases: [...this.leases.keys()].map((id) => ({ id })) }),
    leaseTimeToLive: ({ id, keys }) => ({
      ...(this.leases.get(id) ?? { ttl: -1, grantedTtl: 0n }),
      keys: this.kvs.filter(({ lease }) => keys && lease === id).map(({ key }) => key),
    }),
    leaseKeepAlive: ({ id }) => {
      const lease = this.leases.get(id);
      if (lease === undefined) throw errorOf('leaseNotFound');
      lease.ttl = Number(lease.grantedTtl);
      return lease;
    },
    leaseGrant: ({ ttl, id = this.nextLease++ }) => {
      if (this.leases.has(id)) throw errorOf('leaseExist');
      this.leases.set(id, { ttl, grantedTtl: BigInt(ttl) });
      return { id };
    },
    leaseRevoke: ({ id }) => {
      if (!this.leases.delete(id)) throw errorOf('leaseNotFound');
    },
  };

  readonly remote = this.connect();

  /** Puts a key, or deletes it without a value, in a new revision. */
  write(key, value, lease = 0n) {
    this.commit([[key, value, lease]]);
  }

  /** Ends a lease, and deletes its keys. */
  expire(id) {
    this.leases.delete(id);
    const keys = this.kvs.filter(({ lease }) => lease === id);
    if (keys.length > 0) this.commit(keys.map(({ key }) => [key]));
  }

  /** Advances the clock, and ends the leases whose TTL has passed. */
  pass(seconds) {
    this.nowMs += seconds * 1000;
    for (const [id, lease] of this.leases) {
      lease.ttl -= seconds;
      if (lease.ttl < 0) this.expire(id);
    }
  }

  /** Returns to the keys of the previous revision. */
  loseLastWrite() {
    const revision = --this.header.revision;
    this.kvs = this.history.get(revision);
    this.history.delete(revision);
    this.events = this.events.filter(({ kv }) => kv.modRevision <= revision);
  }

  /** Makes every request of `method` fail. */
  fail(method, error) {
    this.onRequest = (name) => {
      if (name === method) throw error;
    };
  }

  private commit(changes) {
    this.history.set(this.header.revision, this.kvs);
    const revision = ++this.header.revision;
    const events = changes.map(([key, value, lease]) => {
      const { createRevision = revision, version = 0 } =
        this.kvs.find((it) => it.key === key) ?? {};
      this.kvs = this.kvs.filter((it) => it.key !== key);
      if (value === undefined)
        return { type: EventType.delete, kv: kv(key, 0, revision, { version: 0 }) };
      this.kvs.push(kv(key, createRevision, revision, { value, version: version + 1, lease }));
      return { type: EventType.put, kv: this.kvs.at(-1) };
    });
    this.events.push(...events);
    for (const watch of this.watches) watch.offer(events);
  }

  private connect() {
    const call = (name) => async (request) => {
      const response = this.onRequest(name, request) ?? this.methods[name](request);
      const header = { ...this.header };
      if (name === 'txn' && this.respondsLate) await settle();
      return { header, ...response };
    };
    const service = Object.fromEntries(Object.keys(this.methods).map((name) => [name, call(name)]));
    const rpc = { kv: service, lease: service, maintenance: service, cluster: service };
    const options = { timeoutMs: 1, retryMs: 0, nowMs: () => this.nowMs, sleep: settle, warn() {} };
    const watchResponses = (request) => {
      const watch = new ScriptedWatch(this, request);
      this.watches.push(watch);
      watch.offer(this.events);
      return watch;
    };
    async function* keepAliveResponses(id) {
      yield service.leaseKeepAlive({ id });
    }
    return new Remote('cluster', { rpc, watchResponses, keepAliveResponses }, options);
  }
}
