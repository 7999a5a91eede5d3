// Member 1 of a cluster for the tests of boot and origin, on virtual time with a disk and a network in
// memory. A test scripts what each peer responds on its peer port, and reads the decisions.

import assert from 'node:assert/strict';
import { fromLatin1, utf8 } from '../../src/base/bytes.js';
import { loggerTo } from '../../src/base/log.js';
import { memberJson } from '../../src/cluster/member-record.js';
import { Membership } from '../../src/cluster/membership.js';
import { MEMBER_DEFAULTS } from '../../src/config/member-options.js';
import { DiskError } from '../../src/host/host.js';
import { MemoryNetwork } from './memory-network.js';
import { standingText } from '../../src/server/origin/peer-report.js';
import { dataDirPaths } from '../../src/storage/datadir.js';
import { MemberOnVirtualTime } from '../harness/virtual/member-on-virtual-time.js';

export const CLUSTER_ID = 0xc1n;
export const PATHS = dataDirPaths({ dataDir: '/data', walDir: '' });
export const urlOf = (id) => `http://10.0.0.${id}:2380`;

/** As in `1 2u 3l`. Flags: `l` learner, `u` unstarted, `r` restored (a name, but no client URLs). */
export function membersOf(text) {
  return [...text.matchAll(/(\d+)([a-z]*)/g)].map(([, id, flags]) => ({
    id: BigInt(id),
    peerUrls: [urlOf(id)],
    isLearner: flags.includes('l'),
    name: flags.includes('u') ? '' : `n${id}`,
    clientUrls: /[ur]/.test(flags) ? [] : [`http://10.0.0.${id}:2379`],
  }));
}

export function membershipOf(text, removedIds = []) {
  const rows = new Map();
  const store = {
    get: (bucket, key) => rows.get(`${bucket}/${key}`),
    put: (bucket, key, value) => rows.set(`${bucket}/${key}`, value),
    delete: (bucket, key) => rows.delete(`${bucket}/${key}`),
    scan: () => undefined,
  };
  const membership = new Membership({ store, clusterId: CLUSTER_ID, localId: 1n, learnersMax: 1 });
  membership.replaceMembers(membersOf(text), removedIds);
  return membership;
}

/** The response to GET /members. */
export function memberList(members, clusterId = CLUSTER_ID) {
  const list = typeof members === 'string' ? membersOf(members) : members;
  return { body: `[${list.map(memberJson)}]`, clusterId: clusterId.toString(16) };
}

export const versions = (etcdcluster = '3.7.0', etcdserver = '3.7.0') => ({
  body: JSON.stringify({ etcdserver, etcdcluster }),
});

export const diskError = () => new DiskError('EIO', 'write', '/data');

/** Records the writing calls that make a change durable, as `method path`. */
export function recordDiskCalls(disk) {
  const calls = [];
  for (const method of ['renameNow', 'removeNow', 'syncDirectoryNow']) {
    const original = disk[method].bind(disk);
    disk[method] = (...paths) => {
      calls.push([method, ...paths].join(' '));
      original(...paths);
    };
  }
  return calls;
}

/** An expectation is a pattern for a message, or the exact value. */
export function assertOutcome(actual, expected, row) {
  if (expected instanceof RegExp) assert.match(String(actual), expected, `${row}: ${actual}`);
  else assert.deepEqual(actual, expected, `${row}: ${String(actual?.reason ?? actual)}`);
}

export class ScriptedPeers {
  /** `id path` of each request. */
  asked = [];
  announced = [];
  lines = [];
  /** Each call of `done`. */
  results = [];
  done = (result) => void this.results.push(result);

  /**
   * `peers[id][path]` is `{ status, body, clusterId, delayMs }` or a function that returns it. Without
   * one, the connection is refused. A response takes 1 ms, unless `delayMs` is set.
   */
  constructor(peers = {}, options = {}) {
    const machine = new MemberOnVirtualTime();
    const { time, disk } = machine;
    const host = { ...machine.host(), network: new MemoryNetwork(time) };
    const log = loggerTo((level, message) => {
      if (level === 'warn' || level === 'error') this.lines.push(message);
    });
    const member = {
      ...MEMBER_DEFAULTS,
      ...{ name: 'n1', dataDir: PATHS.dataDir, advertisePeerUrls: [urlOf(1)] },
      ...options,
    };
    const askPeer = (question, done) => this.respond(question, done);
    const ports = { host, log, member, askPeer, paths: PATHS };
    Object.assign(this, { peers, time, disk, host, ports });
  }

  /** An `announce` after which this process responds at its peer URL, unless the test has put another there. */
  announce = (body) => {
    const id = /(\d+):\d+$/.exec(this.ports.member.advertisePeerUrls[0])[1];
    this.announced.push(body);
    this.peers = {
      [id]: { '/members': () => ({ status: 503, body: this.announced.at(-1) }) },
      ...this.peers,
    };
  };

  get nowMs() {
    return this.time.monotonicUs() / 1000;
  }

  /** Runs until `done` is called. Afterwards nothing may be pending. */
  result() {
    this.time.runUntil(() => this.results.length > 0 || this.nowMs > 60_000);
    this.assertIdle();
    assert.equal(this.results.length, 1, 'done is called once');
    return this.results.pop();
  }

  assertIdle() {
    const { nowMs } = this;
    this.time.runUntil(() => this.nowMs > nowMs);
    assert.equal(this.nowMs, nowMs, 'a timer or a request is still pending');
  }

  /** Cancels `pending` after `delayMs`. Nothing may happen from then on. */
  assertCancels(pending, delayMs) {
    if (delayMs !== undefined) this.time.advance(delayMs);
    pending.cancel();
    this.assertIdle();
    assert.deepEqual(this.results, []);
  }

  write(path, text) {
    this.disk.makeDirectory(path.slice(0, path.lastIndexOf('/')));
    const file = this.disk.open(path, { mode: 'create' });
    file.truncateNow(0);
    file.writeNow(fromLatin1(text), 0);
    file.close();
  }

  /** At most 64 KiB: after its few pages, a database has 16 MiB of zeros. */
  read(path) {
    if (this.disk.stat(path) === undefined) return undefined;
    const file = this.disk.open(path, { mode: 'read' });
    const bytes = Buffer.alloc(Math.min(file.sizeBytes(), 65_536));
    file.readAt(bytes, 0);
    file.close();
    return bytes.toString('latin1');
  }

  private respond(question, done) {
    const { url, path, timeoutMs } = question;
    const id = /(\d+):\d+$/.exec(url)[1];
    this.asked.push(`${id} ${path}`);
    const route = this.peers[id]?.[path];
    const response = typeof route === 'function' ? route(question) : route;
    if (response === undefined) return this.time.after(1, () => done(undefined, 'refused'));
    const { status = 200, body = '', clusterId, history, source, delayMs = 1 } = response;
    if (delayMs > timeoutMs) return this.time.after(timeoutMs, () => done(undefined, 'timeout'));
    const header = (name) =>
      ({
        'x-etcd-cluster-id': clusterId,
        'x-etcd-history': history,
        'x-etcd-recovered-from': source,
        'x-etcd-predecessors': response.predecessors,
      })[name];
    return this.time.after(delayMs, () => done({ status, header, body: utf8(body) }));
  }
}

/** As in `origin:10 2@5 3@9#7`: an origin, and the term, index and CRC of marks. The last is the latest request. */
export function standingOf(text, fields = {}) {
  const marks = [...text.matchAll(/(\d+)@(\d+)(?:#(\d+))?/g)].map(([, term, index, crc = 0]) => ({
    ...{ index: Number(index), term: Number(term), crc: Number(crc) },
  }));
  const [, revision, digest = 0] = /origin:(\d+)(?:#(\d+))?/.exec(text) ?? [];
  const origin = revision && { revision: Number(revision), digest: Number(digest) };
  const terms = marks.filter(({ term }, at) => term !== marks[at - 1]?.term);
  const { index, term } = marks.at(-1) ?? { index: 3, term: 1 };
  const history = { origin, last: marks.at(-1), terms };
  return { history, commit: { index, term }, revision: 10, role: 'leaderless', ...fields };
}

/** A member of this release. */
export function reportingPeer(members, standing, clusterId = CLUSTER_ID) {
  const history = standing && standingText(standing);
  return { '/members': { ...memberList(members, clusterId), history } };
}

/** Go etcd, which reports only its members and its hash. */
export function goPeer(members, { revision = 10, hash = 77, compactRevision = 4 } = {}) {
  const body = JSON.stringify({ header: { revision }, hash, compact_revision: compactRevision });
  return {
    '/members': memberList(members),
    '/members/hashkv': { body },
  };
}
