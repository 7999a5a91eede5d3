// Which differences between two databases change their fingerprints.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  MemberOnVirtualTime,
  startedMember,
} from '../../../test/harness/virtual/member-on-virtual-time.js';
import { utf8 } from '../../base/bytes.js';
import {
  encodeDeleteRangeRequest,
  encodeTxnRequest,
  newDeleteRangeRequest,
} from '../../wire/gen/etcdserverpb.js';
import { encodeLease } from '../../wire/gen/leasepb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import { put, txn } from '../../../test/doubles/mvcc-requests.js';
import { membersOf, PATHS, ScriptedPeers } from '../../../test/doubles/scripted-peers.js';
import { silentLogger } from '../../base/log.js';
import { memberJson } from '../../cluster/member-record.js';
import { examine } from '../examination/examine.js';
import { storedFingerprint, takeFingerprint } from './fingerprint.js';

const OPTIONS = { walSegmentBytes: 32_768, pageCacheBytes: 65_536, valueCacheBytes: 65_536 };

/** Steps: `k=v` puts, `-k` deletes, `#N` compacts, and `*N` puts N keys in one revision. */
function databaseAfter(steps) {
  const member = startedMember(OPTIONS);
  for (const step of steps.split(' ').filter(Boolean)) {
    const rest = step.slice(1);
    if (step[0] === '#') member.compact(Number(rest));
    else if (step[0] === '-')
      member.write(
        RequestKind.deleteRange,
        encodeDeleteRangeRequest(newDeleteRangeRequest({ key: rest })),
      );
    else if (step[0] === '*') {
      const puts = Array.from({ length: Number(rest) }, (_, i) => put(`k${i}`));
      member.write(RequestKind.txn, encodeTxnRequest(txn(puts)));
    } else member.put(...step.split('='));
  }
  member.time.advance(100);
  member.stop();
  const restarted = new MemberOnVirtualTime(OPTIONS, member);
  const ports = { host: restarted.host(), log: silentLogger, paths: PATHS, member: OPTIONS };
  const database = { logger: silentLogger, cacheBytes: 65_536, onFatal: assert.fail };
  const results = [];
  examine({ ...ports, database }, 'checkpoint', ({ opened }) => results.push(opened));
  restarted.runUntil(() => results.length > 0);
  // With a second member, there is a peer to compare with.
  results[0].backend.put('members', '2', utf8(memberJson(membersOf('2')[0])));
  return { opened: results[0] };
}

function fingerprintOf(opened, isBudgetSpent = false) {
  const results = [];
  let slices = 1;
  const start = (_priority, step) => {
    while (step(() => isBudgetSpent) === 'again') assert.ok(slices++ < 100);
  };
  takeFingerprint({ jobs: { start } }, opened, (fingerprint) => results.push(fingerprint));
  assert.equal(results.length, 1);
  return { fingerprint: results[0], slices };
}

test('the digest depends on the current keys only', () => {
  const digests = new Map();
  for (const [steps, data, revision] of [
    ['', 'none', 1],
    ['a=1 -a', 'none', 3],
    ['a=1 -a #3', 'none', 3],
    ['a=1 a=2 b=1 -b', 'a=2', 5],
    ['a=0 a=2 b=2 -b #4', 'a=2', 5],
    ['a=1 a=3 b=1 -b', 'a=3', 5],
  ]) {
    const { opened } = databaseAfter(steps);
    const { digest, ...rest } = fingerprintOf(opened).fingerprint;
    assert.deepEqual(rest, { revision }, steps);
    assert.equal(digests.get(digest) ?? data, data, steps);
    digests.set(digest, data);
  }
  assert.equal(digests.size, 3);
});

test('a pass in slices of 64 records has the same result', () => {
  const { opened } = databaseAfter('*100 *28 a=1');
  const whole = fingerprintOf(opened);
  assert.equal(whole.slices, 1);
  assert.deepEqual(fingerprintOf(opened, true), { ...whole, slices: 3 });
  const finishes = [false, true];
  opened.records.finishSome = () => finishes.shift();
  assert.deepEqual(fingerprintOf(opened), { ...whole, slices: 2 });
});

test('leases, alarms, users and roles count, but not the time that a lease has left', () => {
  const lease = (ttl, remainingTtl) => encodeLease({ id: 1n, ttl, remainingTtl });
  const digestOf = (...rows) => {
    const backend = {
      get: () => undefined,
      scanRevisions: () => undefined,
      scan: (name, _from, _to, visit) =>
        rows.filter(([bucket]) => bucket === name).every(([, key, value]) => visit(key, value)),
    };
    return fingerprintOf({ backend, records: { newestMain: 1, finishSome: () => true } })
      .fingerprint.digest;
  };
  const row = (bucket, key = 'k', value = 'v') => [bucket, key, utf8(value)];
  const digests = [
    ...[digestOf(), digestOf(['lease', 'k', lease(5, 0)]), digestOf(['lease', 'k', lease(6, 0)])],
    ...['alarm', 'authUsers', 'authRoles', 'auth'].map((bucket) => digestOf(row(bucket))),
    ...[
      digestOf(row('auth', 'l')),
      digestOf(row('auth', 'k', 'w')),
      digestOf(row('auth'), row('auth', 'l')),
    ],
  ];
  assert.equal(new Set(digests).size, digests.length);
  assert.equal(digestOf(['lease', 'k', lease(5, 3)]), digests[1]);
});

test('a compaction counts as soon as it is scheduled', () => {
  const revisionBytes = (main) =>
    Buffer.from(`${'\0'.repeat(7)}${String.fromCharCode(main)}_${'\0'.repeat(8)}`);
  for (const meta of [
    { scheduledCompactRev: 7 },
    { finishedCompactRev: 7 },
    { scheduledCompactRev: 7, finishedCompactRev: 3 },
  ]) {
    const nothing = () => undefined;
    const get = (_bucket, key) => meta[key] && revisionBytes(meta[key]);
    const backend = { get, scan: nothing, scanRevisions: nothing };
    const { fingerprint } = fingerprintOf({
      backend,
      records: { newestMain: 5, finishSome: () => true },
    });
    assert.equal(fingerprint.revision, 7);
  }
});

test('member/origin of release 0.5.0 gives the same origin, unless it is damaged', () => {
  const nothing = () => undefined;
  const backend = { get: nothing, scan: nothing, scanRevisions: nothing };
  const { fingerprint } = fingerprintOf({
    backend,
    records: { newestMain: 5, finishSome: () => true },
  });
  const world = new ScriptedPeers();
  assert.equal(storedFingerprint(world.disk, PATHS), undefined);
  for (const [text, expected] of [
    ['{"revision":5,"digest":"40a4756d-8680dbd4","nonce":"1-2","peers":{}}', fingerprint],
    ['{"revision":5}', undefined],
    ['{"digest":"a"}', undefined],
    ['{"peers":', undefined],
  ]) {
    world.write('/data/member/origin', text);
    assert.deepEqual(storedFingerprint(world.disk, PATHS), expected, text);
  }
});
