// Destructive advice needs evidence. The tests of test/drill/findings follow the advice.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPrng } from '../../../host/prng.js';
import { diagnose } from './diagnose.js';
import { collectHashes } from './hashes.js';
import { Metrics } from './metrics-text.js';

const DESTRUCTIVE = /member remove|compaction --|member join|etcdutl recover/;
const DOWN = { isUp: false };

/** `damage` changes the hash from revision `damagedAt` on. */
function member(id, more = {}) {
  const { revision = 50, appliedIndex = revision + 10, isUp = true, text = '', ...rest } = more;
  const status = {
    ...{ version: '3.7.0', hasLeader: true, committedIndex: appliedIndex, appliedIndex, revision },
    ...{ dbBytes: 1e6, dbInUseBytes: 1e6, quotaBytes: 1e9, alarms: [], ...more.status },
  };
  const metrics = text === null ? undefined : new Metrics(text);
  const known = { status, earlierStatus: status, metrics, earlierMetrics: metrics };
  const identity = { id, name: id, isLearner: false, isEtcdTs: true, endpoint: `http://${id}` };
  return { ...identity, isUp, ...rest, ...(isUp ? known : { status: undefined }) };
}

async function hash({ status, damage = 0, damagedAt = 2, compacted = -1 }, wanted) {
  const revision = wanted || status.revision;
  if (revision < compacted) return 'compacted';
  const sum = 1000 * revision + (revision >= damagedAt ? damage : 0) + 100 * compacted;
  return { hash: sum, compactRevision: compacted, currentRevision: status.revision };
}

async function findingsOf(changes, facts = {}, source = hash) {
  const members = changes.map((change, at) => member('abcdefg'[at], change));
  const hashes = await collectHashes(members, { hash: source, pause: async () => undefined });
  const findings = diagnose({ nowMs: 0, members, hashes, ...facts });
  const commands = findings.flatMap((finding) => finding.commands ?? []).join('\n');
  return { commands, ...Object.fromEntries(findings.map((one) => [one.check, one])) };
}

const removedBy = (commands) => [...commands.matchAll(/member remove (\w+)/g)].map(([, id]) => id);
const HUNG = { text: 'etcd_server_wal_lag_entries 20\n' };
const BAD = { damage: 1 };
const LEARNER = { isLearner: true };
const compactedTo = (compacted) => ({
  compacted,
  text: `etcd_debugging_mvcc_compact_revision ${compacted}\n`,
});

for (const [name, [changes, severity, removed]] of Object.entries({
  'all equal': [[{}, {}, {}], 'ok', ''],
  'one lags': [[{}, {}, { revision: 5 }], 'ok', ''],
  'one lags beyond a compaction': [
    [{ compacted: 9 }, { compacted: 9 }, { revision: 5 }],
    'info',
    '',
  ],
  'no key is left': [
    [{}, {}, BAD].map((one) => ({
      ...one,
      compacted: 50,
      text: 'etcd_debugging_mvcc_keys_total 0\n',
    })),
    'info',
    '',
  ],
  'two of five': [[BAD, {}, BAD, {}, {}], 'critical', 'ac'],
  'one of five, one down': [[{}, BAD, {}, {}, DOWN], 'critical', 'b'],
  'one of five, two down': [[{}, BAD, {}, DOWN, DOWN], 'critical', ''],
  'all different': [[{}, BAD, { damage: 2 }], 'critical', ''],
  'a voter and a learner': [[{}, { ...BAD, ...LEARNER }], 'critical', ''],
  'a voter and two learners': [[{}, LEARNER, { ...BAD, ...LEARNER }], 'critical', 'c'],
  'learners that copied the damage': [
    [BAD, {}, {}, { ...BAD, ...LEARNER }, { ...BAD, ...LEARNER }],
    'critical',
    'ade',
  ],
  'a lagging member is no witness of later damage': [
    [{}, { ...BAD, damagedAt: 40 }, { revision: 5 }],
    'critical',
    '',
  ],
  'a lagging member is damaged': [[{}, {}, { ...BAD, revision: 5 }], 'critical', 'c'],
  'a write is missing': [[{}, {}, { revision: 49, appliedIndex: 60 }], 'critical', 'c'],
  'more revisions than entries': [[{ revision: 900, appliedIndex: 61 }, {}, {}], 'critical', 'a'],
  'a compaction is missing': [[compactedTo(9), compactedTo(9), compactedTo(-1)], 'critical', 'c'],
  'one runs alone': [
    [{ revision: 1, memberIds: ['a'] }, ...Array(2).fill({ memberIds: ['a', 'b', 'c'] })],
    'critical',
    'a',
  ],
})) {
  test(`consistency: ${name}`, async () => {
    const { consistency, commands } = await findingsOf(changes);
    assert.equal(consistency.severity, severity);
    assert.equal(removedBy(commands).join(''), removed);
    if (removed === '') assert.doesNotMatch(commands, DESTRUCTIVE);
  });
}

test('a hash that a running compaction changes is no difference', async () => {
  let calls = 0;
  const source = (one, revision) =>
    hash({ ...one, damage: one.id === 'c' ? ++calls : 0 }, revision);
  const { consistency } = await findingsOf([{}, {}, {}], {}, source);
  assert.match(consistency.message, /^Not checked: .* c \(its hash is changing\)/);
});

test('whatever lags, is down or is damaged, a healthy member is never removed', async () => {
  const random = createPrng(1);
  let removals = 0;
  for (let round = 0; round < 2000; round++) {
    const changes = Array.from({ length: 1 + random.below(7) }, (_, at) => ({
      revision: [50, 50, 30, 5][random.below(4)],
      isUp: at === 0 || random.below(6) > 0,
      isLearner: at > 0 && random.below(4) === 0,
      compacted: [-1, -1, -1, 3][random.below(4)],
      ...(random.below(4) === 0 && { damage: 1 + at, damagedAt: random.below(50) }),
    }));
    for (const id of removedBy((await findingsOf(changes)).commands)) {
      assert.ok(changes['abcdefg'.indexOf(id)].damage, JSON.stringify(changes));
      removals++;
    }
  }
  assert.ok(removals > 100, `${removals} removals`);
});

const full = (dbInUseBytes, more = {}) => ({
  status: { dbBytes: 1e9, dbInUseBytes, alarms: [{ memberId: 'a', type: 'NOSPACE' }], ...more },
});
const usageOf = (liveBytes, historyBytes, keys = 10) => ({
  usage: { keys, liveBytes, historyBytes },
});

for (const [name, [changes, facts, verbs]] of Object.entries({
  'free pages': [[full(1e8)], {}, 'defrag disarm'],
  history: [[full(1e9)], usageOf(1e6, 9e8), 'compaction defrag disarm'],
  'live keys': [[full(1e9)], usageOf(9e8, 5e7), 'quota disarm'],
  'many small live keys': [[full(1e9)], usageOf(1e8, 1e8, 1e7), 'quota disarm'],
  'leases, and no history': [[full(1e9)], usageOf(1e3, 0), 'quota disarm'],
  'unknown usage': [[full(1e9)], {}, 'quota disarm'],
  'no leader': [[full(1e9, { hasLeader: false })], usageOf(1e6, 9e8), ''],
  'diverged members': [[full(1e9), { ...full(1e9), ...BAD }], usageOf(1e6, 9e8), ''],
})) {
  test(`NOSPACE: ${name}`, async () => {
    const { commands } = await findingsOf(changes, facts);
    assert.equal(commands.match(/compaction|defrag|quota|disarm/g)?.join(' ') ?? '', verbs);
  });
}

const survivor = (more = {}) => ({ ...more, status: { hasLeader: false, ...more.status } });
const archiveAt = (revision, more = {}) => ({
  archive: {
    ...{ url: 'file:///b', timeline: 'v1-1-c1-ff', timeMs: 0 },
    ...{ revision, appliedIndex: revision + 10, ...more },
  },
});
const reported = (revision) =>
  survivor({
    text: `etcd_backup_restorable_revision ${revision}
etcd_backup_restorable_index ${revision + 10}
etcd_backup_restorable_info{url="file:///b",timeline="v1-1-c1-ff"} 1\n`,
  });

for (const [name, [survivors, facts, expected]] of Object.entries({
  'the more recent survivor': [[survivor({ revision: 5 }), survivor()], {}, 'b on b'],
  'a hung WAL beside an equal survivor': [[survivor(HUNG), survivor()], {}, 'b on b'],
  'a hung WAL on the most recent survivor': [[survivor(HUNG), survivor({ revision: 5 })], {}, ''],
  'unreadable metrics on the most recent survivor': [
    [survivor({ text: null }), survivor({ revision: 5 })],
    {},
    '',
  ],
  'unreadable metrics beside an equal survivor': [
    [survivor({ text: null }), survivor()],
    {},
    'b on b',
  ],
  'unreadable metrics and an older archive': [[survivor({ text: null })], archiveAt(40), ''],
  'unreadable metrics and a newer archive': [
    [survivor({ text: null })],
    archiveAt(60),
    'the backup on a',
  ],
  'an older archive': [[survivor()], archiveAt(40), 'a on a'],
  'a newer archive': [[survivor()], archiveAt(60), 'the backup on a'],
  'a newer archive in the metrics': [[reported(60)], {}, 'the backup on a'],
  'an older archive in the metrics': [[reported(40)], {}, 'a on a'],
  'a backup of unknown state': [[survivor({ text: 'etcd_backup_active 0\n' })], {}, ''],
  'an unreadable archive': [[survivor()], { archive: 'denied' }, ''],
  'a drill with a revision bump': [[survivor()], archiveAt(1e9, { appliedIndex: 5 }), ''],
  'another cluster': [[survivor()], archiveAt(60, { timeline: 'v1-1-c2-ff' }), ''],
  'survivors that differ': [[survivor(), survivor(BAD)], {}, ''],
  'a Go learner': [
    [survivor({ revision: 5 }), survivor({ ...LEARNER, isEtcdTs: false })],
    {},
    'b on b',
  ],
  'a corruption alarm': [
    [survivor({ status: { alarms: [{ memberId: 'a', type: 'CORRUPT' }] } })],
    {},
    '',
  ],
  'no survivor responds': [[], archiveAt(60), ''],
})) {
  test(`no quorum: ${name}`, async () => {
    const all = [...survivors, DOWN, DOWN, DOWN];
    const { recovery, commands } = await findingsOf(all, { clusterId: 'c1', ...facts });
    const source = /continue from (.*), which loses least/.exec(recovery.fix)?.[1];
    const host = /etcdutl recover --in-place DATA_DIR.*# on member (\w)/.exec(commands)?.[1];
    assert.equal(host === undefined ? '' : `${source} on ${host}`, expected);
    if (host && facts.archive) assert.match(commands, /recover --in-place DATA_DIR \S+ --timeline/);
    if (expected === '') assert.match(recovery.fix, /^It is unknown/);
  });
}

test('a name cannot add a command to a line', async () => {
  const { commands } = await findingsOf([{}, {}, { ...BAD, name: 'c\nreboot', isEtcdTs: false }]);
  assert.match(commands, /^systemctl stop etcd {2}# on member c$/m);
  assert.doesNotMatch(commands.replace(/'[^']*'/g, ''), /reboot/);
});

test('a nearly full member is advised --auto-reclaim, and one that has it reports only obstacles', async () => {
  const status = { dbBytes: 9e8, dbInUseBytes: 9e8 };
  assert.match((await findingsOf([{ status }])).space.fix, /--auto-reclaim/);
  assert.doesNotMatch((await findingsOf([{ status, isEtcdTs: false }])).space.fix, /reclaim/);
  const alarms = [{ memberId: 'a', type: 'NOSPACE' }];
  assert.match(
    (await findingsOf([{ status: { ...status, alarms } }])).alarms.fix,
    /--auto-reclaim/,
  );
  const text = (value) =>
    'etcd_server_reclaim_actions_total{action="compaction"} 0\n' +
    `etcd_server_reclaim_obstacle{reason="disk-full"} ${value}\n` +
    'etcd_debugging_mvcc_current_revision 900000\n';
  const calm = await findingsOf([{ status, text: text(0) }]);
  assert.deepEqual([calm.space.severity, calm.compaction.severity], ['ok', 'ok']);
  assert.match(
    (await findingsOf([{ status, text: text(1) }])).space.message,
    /the disk has no space/,
  );
});

test('a stalled disk is named, and its voter is not counted', async () => {
  const stalled = { text: 'etcd_server_storage_stalled{part="wal"} 1\n' };
  const { disk, quorum, commands } = await findingsOf([{}, stalled, {}]);
  assert.deepEqual([disk.severity, disk.member, quorum.severity], ['critical', 'b', 'critical']);
  assert.match(quorum.message, /^2 of 3 voters up.*next failure/);
  assert.doesNotMatch(commands, DESTRUCTIVE);
  assert.match((await findingsOf([{}, stalled, {}, {}, {}])).quorum.message, /1 more may fail/);
});

test('history that fills the quota of a member with --auto-reclaim needs no compaction', async () => {
  const text = 'etcd_server_reclaim_actions_total{action="compaction"} 1\n';
  const usage = { keys: 1, liveBytes: 1e6, historyBytes: 9e8 };
  const compacts = async (memberId) => {
    const status = { dbBytes: 1e9, dbInUseBytes: 1e9, alarms: [{ memberId, type: 'NOSPACE' }] };
    const go = { status: { ...status, dbInUseBytes: 5e8 } };
    const { commands } = await findingsOf([go, go, { status, text }], { usage });
    return /compaction --/.test(commands);
  };
  assert.deepEqual([await compacts('a'), await compacts('c')], [false, true]);
});

test('live data that fills the quota needs a higher one, also while the alarmed member is down', async () => {
  const text =
    'etcd_server_reclaim_actions_total{action="compaction"} 1\netcd_server_reclaim_obstacle{reason="live-data"} 1\n';
  const up = { ...full(1e9), text };
  const { commands } = await findingsOf([DOWN, up, up], usageOf(9e8, 5e7));
  assert.match(commands, /--quota-backend-bytes/);
});

test('the backup check says when an idle member last saw the archive', async () => {
  const text = 'etcd_backup_active 1\netcd_backup_last_success_timestamp_seconds 1000\n';
  const messageAt = async (nowMs) => (await findingsOf([{ text }], { nowMs })).backup.message;
  assert.equal(await messageAt(1_029_000), 'The backup is 0s behind.');
  assert.equal(await messageAt(1_030_000), 'The backup was complete at its last check, 30s ago.');
});
