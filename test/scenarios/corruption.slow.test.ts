// The leader compares the members all the time, while everything is deleted and compacted, while
// members lag, restart, get snapshots and the lead: no alarm is raised where nothing is wrong,
// however far each member's compaction is.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { peerRoutes } from '../../src/api/http/http.js';
import { isEtcdError } from '../../src/base/errors.js';
import type { HttpExchange } from '../../src/rpc/http/http-exchange.js';
import { createPrng } from '../../src/host/prng.js';
import { GATES_STANDARD } from '../../src/config/feature-gates.js';
import {
  encodeCompactionRequest,
  encodeDeleteRangeRequest,
  encodePutRequest,
  newCompactionRequest,
  newDeleteRangeRequest,
  newPutRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { RequestKind } from '../../src/wire/internal-raft-request.js';
import {
  ClusterOnVirtualTime,
  startedCluster,
} from '../harness/virtual/cluster-on-virtual-time.js';
import {
  type MemberOnVirtualTime,
  startedMember,
} from '../harness/virtual/member-on-virtual-time.js';
import { SEED } from '../harness/run-settings.js';

const STEPS = 150;
const CHECKED = {
  featureGates: { ...GATES_STANDARD, CompactHashCheck: true },
  ...{ corruptCheckMs: 3, compactHashCheckMs: 3 },
  ...{ compactionBatchEntries: 5, compactionSleepMs: 10 },
};
const EVERYTHING = encodeDeleteRangeRequest(newDeleteRangeRequest({ key: '\0', rangeEnd: '\0' }));

test('members that delete and compact everything are not accused', () => {
  const cluster = startedCluster(['a', 'b', 'c'], CHECKED);
  const leader = cluster.leader();
  for (let round = 0; round < 3; round++) {
    for (let i = 0; i < 40; i++) leader.put(`k${i}`, `${round}`);
    leader.compact(leader.running().state.store.currentRevision);
    cluster.time.advance(100);
    leader.write(RequestKind.deleteRange, EVERYTHING);
    leader.compact(leader.running().state.store.currentRevision);
    cluster.time.advance(500);
    assert.deepEqual(leader.running().state.alarms.list(0), []);
  }
  const checks = leader.lines.filter((line) => line.includes('finished peer corruption check'));
  assert.ok(checks.length > 100, `${checks.length} checks`);
  assert.ok(!isEtcdError(leader.put('k', 'v')));
});

/** What happens to three members, at random. */
class Troubles {
  readonly cluster = new ClusterOnVirtualTime(['a', 'b', 'c'], {
    ...{ ...CHECKED, corruptCheckMs: 15, compactHashCheckMs: 15 },
    ...{ snapshotCatchupEntries: 10, walSegmentBytes: 65_536, snapshotCount: 40 },
  });
  private readonly prng = createPrng(SEED);
  private isCut = false;

  step(): void {
    const kind = this.prng.below(100);
    if (kind < 70) for (let i = 0; i < 4; i++) this.put();
    else if (kind < 79) this.clear();
    else if (kind < 86) this.compact(this.prng.below(20));
    else if (kind < 90) this.cutOrMend();
    else if (kind < 94) this.restart();
    else this.moveLeader();
    this.cluster.time.advance(this.prng.below(8));
  }

  private any(): MemberOnVirtualTime {
    return [...this.cluster.members.values()][this.prng.below(3)] ?? assert.fail();
  }

  private write(kind: number, bytes: Uint8Array): void {
    this.any()
      .running()
      .write({ kind, bytes }, () => undefined);
  }

  private put(): void {
    const value = Buffer.from('x'.repeat(this.prng.below(500)));
    const request = newPutRequest({ key: `k${this.prng.below(30)}`, value });
    this.write(RequestKind.put, encodePutRequest(request));
  }

  /** Up to the very change that deletes the last key. */
  private clear(): void {
    this.write(RequestKind.deleteRange, EVERYTHING);
    this.cluster.time.advance(10);
    this.compact(0);
  }

  private compact(revisionsKept: number): void {
    const { currentRevision, compactRevision } = this.any().running().state.store;
    const revision = currentRevision - revisionsKept;
    if (revision <= compactRevision) return;
    const request = newCompactionRequest({ revision });
    this.write(RequestKind.compaction, encodeCompactionRequest(request));
  }

  private cutOrMend(): void {
    if (this.isCut) this.cluster.mend();
    else this.cluster.cut(this.any());
    this.isCut = !this.isCut;
  }

  private restart(): void {
    const [name, member] = [...this.cluster.members][this.prng.below(3)] ?? assert.fail();
    member.stop();
    this.cluster.renew(name, member.disk).begin();
    this.cluster.time.advance(5);
  }

  private moveLeader(): void {
    const { localId } = this.any().running();
    this.any()
      .running()
      .administration.leadership.moveTo(localId, () => undefined);
  }

  /** All hold the same, and nobody was accused. */
  finish(): void {
    const members = [...this.cluster.members.values()];
    if (this.isCut) this.cluster.mend();
    this.cluster.time.advance(1500);
    const hashes = new Set(members.map((member) => member.hash()));
    assert.equal(hashes.size, 1);
    for (const member of members) assert.deepEqual(member.running().state.alarms.list(0), []);
  }
}

test('members that lag, restart and take turns are not accused', () => {
  const troubles = new Troubles();
  troubles.cluster.start();
  for (let i = 0; i < STEPS; i++) troubles.step();
  troubles.finish();
  console.log(`${troubles.cluster.snapshotsSent} snapshots`);
});

test('a question that comes to its end when the member does is not answered', () => {
  const member = startedMember();
  let ready: (body: Uint8Array) => void = () => assert.fail('the body is read');
  let isAborted = false;
  const exchange: Partial<HttpExchange> = {
    method: 'GET',
    path: '/members/hashkv',
    encodedPath: '/members/hashkv',
    query: '',
    header: () => undefined,
    readBody: (_limitBytes, done) => {
      ready = done;
    },
    abort: () => {
      isAborted = true;
    },
  };
  peerRoutes(member.running()).answer(exchange as HttpExchange);
  member.stop();
  ready(Buffer.from('{}'));
  assert.ok(isAborted);
});
