// The server under load, watched by strace: whatever it promised was durable before it was promised
// (sync-judge.ts says what that means). First the built server as it is; then one with small
// segments, twice over the same directory, once for each sync that can be left out: the judge must
// notice every one.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  encodeCompactionRequest,
  encodeDeleteRangeRequest,
  newCompactionRequest,
  newDeleteRangeRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { until } from '../harness/eventually.js';
import type { MemberProcess } from '../harness/member-process.js';
import { GrpcConnection } from '../harness/protocols/grpc-call.js';
import { OUR_ETCD, ROOT } from '../harness/oracles.js';
import type { Lie } from './lying-disk.js';
import { type Acknowledged, PutLoad } from './put-load.js';
import { type Judgement, judge, type Rule } from './sync-judge.js';
import { TracedMember } from './traced-member.js';
import { requireTool } from '../harness/required-tools.js';

const skip = requireTool('strace');
/** In each life of a member. */
const SNAPSHOTS_MIN = 3;

interface Load {
  readonly name: string;
  readonly puts: number;
  /** Every so many puts one of so many bytes. */
  readonly bigEvery: number;
  readonly bigBytes: number;
}

/** Puts, and now and then a deletion and a compaction between them. */
async function loaded(member: MemberProcess, options: Load): Promise<readonly Acknowledged[]> {
  const { clientUrl: url, logBytes } = member;
  const { name, puts, bigEvery, bigBytes } = options;
  const load = new PutLoad(url, {
    name,
    connections: 8,
    lanes: 2,
    valueBytes: (count) => (count % bigEvery === bigEvery - 1 ? bigBytes : 100),
  });
  const other = new GrpcConnection(url);
  for (let step = 1; step <= 9; step++) {
    await load.untilAcknowledged((puts * step) / 9);
    const range = newDeleteRangeRequest({
      key: `${name}/${step}`,
      rangeEnd: `${name}/${step + 1}`,
    });
    const deletion = encodeDeleteRangeRequest(range);
    assert.equal((await other.unary('/etcdserverpb.KV/DeleteRange', deletion)).code, 0);
    const { revision = 0 } = load.acknowledged.at(-1) ?? {};
    const compaction = encodeCompactionRequest(newCompactionRequest({ revision }));
    assert.equal((await other.unary('/etcdserverpb.KV/Compact', compaction)).code, 0);
  }
  other.close();
  // Puts do not wait for the syncs of a snapshot, and only a put triggers the next one.
  await until(() => member.logFrom(logBytes).split('saved snapshot').length > SNAPSHOTS_MIN);
  await load.stop();
  assert.deepEqual(load.refusals, []);
  return load.acknowledged;
}

test('the built server promises nothing that is not durable', { skip }, async (t) => {
  const run = new TracedMember(t, { program: [OUR_ETCD], flags: ['--snapshot-count=500'] });
  // 64 MB and a little, so that the log is cut.
  const load = { name: 'built', puts: 2700, bigEvery: 40, bigBytes: 1_000_000 };
  const acknowledged = await run.live(() => loaded(run.member, load));
  const { breaches, counts } = judge({ lives: run.lives, dataDir: run.dataDir, acknowledged });
  assert.deepEqual(breaches, new Map());
  console.log('the built server:', counts);
  assert.equal(counts.answers, acknowledged.length);
  assert.ok(counts.segments >= 1 && counts.snapshots >= 3 && counts.growths >= 2);
});

/**
 * An honest server, or one that leaves out one kind of sync; killed, and perhaps started again on
 * the same directory.
 */
async function judged(
  t: TestContext,
  options: { readonly lie?: Lie; readonly restarts: boolean },
): Promise<Judgement> {
  const { lie, restarts } = options;
  const run = new TracedMember(t, {
    program: [process.execPath, join(ROOT, 'dist', 'test', 'proof', 'lying-server.js')],
    flags: ['--snapshot-count=100', '--max-wals=1'],
    env: lie === undefined ? {} : { PROOF_LIE: lie },
  });
  const load = { puts: 450, bigEvery: 10, bigBytes: 20_000 };
  const acknowledged: Acknowledged[] = [];
  for (const name of restarts ? ['first', 'second'] : ['first']) {
    acknowledged.push(...(await run.live(() => loaded(run.member, { ...load, name }))));
  }
  return judge({ lives: run.lives, dataDir: run.dataDir, acknowledged });
}

test('small segments and a restart: the same', { skip }, async (t) => {
  const { breaches, counts } = await judged(t, { restarts: true });
  assert.deepEqual(breaches, new Map());
  console.log('small segments:', counts);
  assert.ok(counts.segments >= 4 && counts.snapshots >= 4 && counts.removals >= 1);
});

const NOTICED: Readonly<Record<Lie, Rule>> = {
  'log writes are not synchronous': 'answer before its log write was durable',
  'log writes zero their first byte': 'stored record changed by a later write',
  'a full segment is not synced': 'segment named before the one before it was durable',
  'a new segment is not synced': 'segment named before it was durable',
  'the log directory is not synced': 'answer before its segment had a durable name',
  'the directory of a new log is not synced': 'directory named before the names in it were durable',
  'the name of a new log is not synced': 'answer before its segment had a durable name',
  'the log is not synced at a restart': 'answer before its log write was durable',
  'new directories are not synced': 'answer before its segment had a durable name',
  'database pages are not synced': 'meta written before its pages were durable',
  'database metas are not synced': 'pages written before the meta before them was durable',
  'the database is not synced at a restart':
    'pages written before the meta before them was durable',
  'pages in use are written over': 'page in use written over',
  'snapshot files are not synced': 'snapshot recorded before its file was durable',
  'the snapshot directory is not synced': 'snapshot recorded before its file was durable',
};

test('each sync that is left out is noticed', { skip, concurrency: 2 }, async (t) => {
  const one = async (subtest: TestContext, lie: Lie, rule: Rule): Promise<void> => {
    const { breaches } = await judged(subtest, { lie, restarts: lie.includes('restart') });
    assert.ok(breaches.has(rule), `noticed was only: ${JSON.stringify([...breaches])}`);
  };
  const lies = Object.entries(NOTICED) as [Lie, Rule][];
  await Promise.all(lies.map(([lie, rule]) => t.test(lie, (subtest) => one(subtest, lie, rule))));
});
