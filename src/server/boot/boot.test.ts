// What boot returns or refuses for each state of the data directory, and what it writes on the way.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  assertOutcome,
  diskError,
  memberList,
  membersOf,
  PATHS,
  recordDiskCalls,
  ScriptedPeers,
  urlOf,
  versions,
} from '../../../test/doubles/scripted-peers.js';
import { MemberOnVirtualTime } from '../../../test/harness/virtual/member-on-virtual-time.js';
import { newMemberMetrics } from '../metrics/metrics.js';
import { configurationOf } from '../../cluster/membership.js';
import {
  ConfChangeType,
  encodeConfChange,
  EntryType,
  newConfChange,
} from '../../wire/gen/raftpb.js';
import { boot } from './boot.js';
import { joinOptionsOf } from './self-join.js';

const MARKER = `${PATHS.memberDir}/forced`;
const VERDICT = `${PATHS.memberDir}/start-refused`;
const FORCE = { forceNewCluster: true };

const flagsOf = (ids) => ({
  advertisePeerUrls: [urlOf(1)],
  initialCluster: new Map(ids.map((id) => [`n${id}`, [urlOf(id)]])),
  walSegmentBytes: 16_384,
  pageCacheBytes: 65_536,
  valueCacheBytes: 65_536,
  lockWaitMs: 50,
  waitsForInitialMembers: false,
});

class Machine extends ScriptedPeers {
  /** `ids`: the initial members. */
  constructor(ids = [1, 2, 3], files = {}) {
    super({}, flagsOf(ids));
    for (const [path, text] of Object.entries(files)) this.write(path, text);
  }

  /** Runs a whole member. With others it has no quorum, and only applies the initial membership. */
  serve(options = {}, puts = 0) {
    const member = new MemberOnVirtualTime(
      { ...this.ports.member, advertiseClientUrls: ['http://c:1'], ...options },
      this,
    );
    member.begin();
    this.time.advance(200);
    for (let i = 0; i < puts; i++) member.put('k', 'v');
    member.stop();
    return this;
  }

  begin(options = {}) {
    const member = { ...this.ports.member, ...options };
    const ports = {
      ...this.ports,
      announce: options?.advertisePeerUrls ? undefined : this.announce,
      member,
      metrics: newMemberMetrics(),
      onFatal: this.done,
    };
    return boot(ports, (refusal, booted) => this.done(refusal ?? booted));
  }

  /** Returns what was booted, closed again, or the refusal. */
  boot(options = {}) {
    this.begin(options);
    this.time.runUntil(() => this.results.length > 0 || this.nowMs > 60_000);
    const [result] = this.results;
    if (result.wal !== undefined) {
      result.tokens.stop();
      result.wal.close(() => result.backend.abandon());
      this.time.advance(1000);
    }
    this.result();
    this.assertUnlocked();
    return result;
  }

  assertUnlocked() {
    if (this.disk.stat(PATHS.dbPath) === undefined) return;
    const file = this.disk.open(PATHS.dbPath, { mode: 'read-write' });
    assert.ok(file.lock(), 'the database is still locked');
    file.close();
  }

  files(path = PATHS.dataDir) {
    const kind = this.disk.stat(path)?.kind;
    if (kind !== 'directory') return kind ? { [path]: this.read(path) } : {};
    return Object.assign({}, ...this.disk.list(path).map((name) => this.files(`${path}/${name}`)));
  }

  /** A refusal must leave every file as it was. */
  refusal(options = {}) {
    const before = Object.entries(this.files()).join();
    const refusal = this.boot(options);
    assert.ok(
      Object.entries(this.files()).join() === before,
      `a file has changed: ${refusal.message}`,
    );
    return refusal;
  }
}

const summaryOf = ({ message, hasRunBefore, raft, expectedMembers }) =>
  message ??
  `${hasRunBefore ? 'restart' : 'new'}, ${raft.committedIndex} of ${raft.lastIndex} committed, ${expectedMembers.length} expected`;

const without = (files, part) =>
  Object.fromEntries(Object.entries(files).filter(([path]) => !path.includes(part)));

test('an empty directory gets a log only once the member knows its cluster', () => {
  const machine = new Machine();
  assert.match(machine.refusal({ name: 'x' }).message, /couldn't find local name/);
  assert.match(machine.refusal({ tokens: { kind: 'none' }, oidc: {} }).message, /OIDC/);
  assert.equal(machine.disk.stat(PATHS.dataDir), undefined);
  const booted = machine.boot();
  assert.equal(summaryOf(booted), 'new, 3 of 3 committed, 3 expected');
  assert.equal(booted.snapshotIndex, 0);
  assert.ok(booted.v2Store);
  const unused = new Machine(undefined, without(machine.files(), '/wal/'));
  assert.equal(summaryOf(unused.boot()), summaryOf(booted));
});

test('a new log is renamed into place, but nothing next to --wal-dir is touched', () => {
  for (const walDir of [undefined, '/wal/a']) {
    const machine = new Machine();
    const calls = recordDiskCalls(machine.disk);
    const { paths } = machine.boot({ walDir });
    const isRenamed = calls.some(
      (call) => /^rename/.test(call) && call.endsWith(` ${paths.walDir}`),
    );
    assert.equal(isRenamed, walDir === undefined);
    assert.equal(paths.walDir, walDir ?? PATHS.walDir);
  }
});

test('an interrupted first start of a single member continues only with the same identity', () => {
  const machine = new Machine([1]);
  machine.boot();
  for (const options of [{ initialClusterToken: 'other' }, flagsOf([1, 2])])
    assert.match(machine.refusal(options).message, /used different flags/);
  assert.match(machine.refusal({ name: 'x' }).message, /couldn't find local name/);
  assert.equal(summaryOf(machine.boot()), 'new, 1 of 1 committed, 1 expected');
});

test('with other flags, an interrupted first start keeps its identity and waits for a leader', () => {
  const machine = new Machine();
  const { localId, clusterId } = machine.boot();
  for (const options of [
    { initialClusterToken: 'other' },
    flagsOf([1, 2]),
    { ...flagsOf([1]), ...FORCE },
    { name: 'n2', advertisePeerUrls: [urlOf(2)] },
    { name: 'x' },
  ]) {
    const booted = machine.boot(options);
    assert.equal(summaryOf(booted), 'restart, 0 of 0 committed, 0 expected');
    assert.deepEqual([booted.localId, booted.clusterId], [localId, clusterId]);
    assert.equal(machine.lines.at(-1), 'waiting for a leader to send the membership');
  }
  machine.peers[2] = { '/members': memberList([{ ...membersOf('1')[0], id: localId }]) };
  assert.equal(summaryOf(machine.boot()), 'new, 3 of 3 committed, 3 expected');
  assert.equal(summaryOf(machine.boot(FORCE)), 'new, 3 of 3 committed, 3 expected');
});

test('a joining member begins with an empty log, also after an interruption', () => {
  const machine = new Machine([1, 2]);
  machine.peers[2] = { '/members': memberList('1u 2'), '/version': versions() };
  for (const kind of ['new', 'restart']) {
    const booted = machine.boot({ initialClusterState: 'existing' });
    assert.equal(summaryOf(booted), `${kind}, 0 of 0 committed, 2 expected`);
  }
});

test('a joining member that the flags no longer describe waits for a leader', () => {
  const machine = new Machine([1, 2]);
  const options = { initialClusterState: 'existing' };
  machine.peers[2] = { '/members': memberList('1u 2'), '/version': versions() };
  machine.boot(options);
  for (const peer of [{ '/members': memberList('1u 2 3u') }, {}]) {
    machine.peers[2] = peer;
    assert.equal(summaryOf(machine.boot(options)), 'restart, 0 of 0 committed, 0 expected');
  }
});

test('a member that ran before restarts from its log, whatever the flags say', () => {
  const files = new Machine().serve().files();
  const RESTART = 'restart, 3 of 3 committed, 0 expected';
  const machine = new Machine([1], files);
  const booted = machine.boot();
  assert.equal(summaryOf(booted), RESTART);
  assert.deepEqual(
    [booted.raft.confState().voters.length, booted.raft.confState().autoLeave],
    [3, false],
  );
  assert.ok(booted.v2Store);
  assert.deepEqual(machine.asked, []);
  assert.equal(summaryOf(new Machine([1], without(files, '/snap/')).boot()), RESTART);
  assert.match(new Machine([1], without(files, '/wal/')).refusal().message, /WAL is missing/);
});

test('a directory that another process has used meanwhile gets no second log', () => {
  const files = without(new Machine().serve().files(), '/wal/');
  const machine = new Machine();
  machine.peers[2] = {
    '/members': () => {
      for (const [path, text] of Object.entries(files)) machine.write(path, text);
    },
  };
  assert.match(machine.boot().message, /WAL is missing/);
  assert.deepEqual(machine.files(PATHS.walDir), {});
});

test('verdicts refuse the start, ask for a repair or are removed', () => {
  const files = new Machine([1]).serve({}, 1).files();
  const machineWith = (verdict) => new Machine([1], { ...files, [VERDICT]: verdict });
  assert.match(machineWith('another history').refusal().message, /stopped itself/);
  const DAMAGE = 'damaged log: /data/member/wal/1.wal is missing';
  for (const [autoRepair, repairs] of [
    [false, undefined],
    [true, 'log'],
  ]) {
    const refusal = machineWith(DAMAGE).refusal({ autoRepair });
    assert.deepEqual([refusal.decision.damage.part, refusal.decision.part], ['log', repairs]);
  }
  const healed = machineWith('damaged database: page 4: checksum mismatch');
  assert.match(summaryOf(healed.boot()), /^restart/);
  assert.equal(healed.read(VERDICT), undefined);
  const rebuilt = machineWith('damaged database: page 4: checksum mismatch');
  rebuilt.disk.removeNow(PATHS.dbPath);
  assert.match(summaryOf(rebuilt.boot()), /^restart/);
});

test('--force-new-cluster acts, is ignored or refuses, and a start records the flag', () => {
  const files = new Machine().serve().files();
  const marked = { ...files, [MARKER]: '' };
  const moved = { ...FORCE, advertisePeerUrls: [urlOf(9)] };
  for (const [name, directory, options, expected, isMarked] of [
    // Two removals, and the index of the raised revision.
    ['forced', files, FORCE, /6 of 6/, true],
    [
      'forced with little memory for the log',
      without(files, '/snap/'),
      { ...FORCE, raftLogBytes: 1 },
      /6 of 6/,
      true,
    ],
    ['left in place', marked, FORCE, /3 of 3/, true],
    ['removed', marked, {}, /3 of 3/, false],
  ]) {
    const machine = new Machine([1], directory);
    assertOutcome(summaryOf(machine.boot(options)), expected, name);
    assert.equal(machine.read(MARKER) !== undefined, isMarked, name);
    assertOutcome(summaryOf(machine.boot()), expected, `${name}, at the next start`);
  }
  assert.match(new Machine([1], marked).refusal(moved).message, /still set from an earlier start/);
});

test('a third voter prevents a second force until its removal is committed', () => {
  for (const [commit, expected] of [
    [3, /3 of 4/],
    [4, /5 of 5/],
  ]) {
    const machine = new Machine().serve();
    machine.begin();
    machine.time.advance(10);
    const { wal, backend, raft, localId } = machine.results.pop();
    const nodeId = configurationOf(backend).voters.find((id) => id !== localId);
    const data = encodeConfChange(newConfChange({ type: ConfChangeType.removeNode, nodeId }));
    const entries = [{ type: EntryType.confChange, term: 1, index: 4, data }];
    const hardState = { ...raft.hardState(), commit };
    wal.append({ entries, hardState }, () => wal.close(() => backend.abandon()));
    machine.time.advance(10);
    const marked = new Machine(undefined, { ...machine.files(), [MARKER]: '' });
    assert.match(summaryOf(marked.boot({ ...FORCE, checksRestore: false })), expected);
  }
});

test('a cancelled boot releases the directory and does not call back', () => {
  const files = new Machine().serve().files();
  for (const [directory, options] of [
    [{}, {}],
    [files, FORCE],
  ]) {
    for (const delayMs of [undefined, 0]) {
      const machine = new Machine(undefined, directory);
      machine.assertCancels(machine.begin({ ...options, tokens: { kind: 'none' } }), delayMs);
      machine.assertUnlocked();
      assert.deepEqual(Object.keys(machine.files()), Object.keys(directory));
    }
  }
});

test('a boot that is cancelled at any disk call leaves no lock', () => {
  const files = new Machine().serve().files();
  for (const [directory, options] of [
    [{}, {}],
    [files, FORCE],
    [without(files, '/snap/'), {}],
  ]) {
    for (let step = 0, isOver = false; !isOver; step++) {
      assert.ok(step < 50);
      const machine = new Machine(undefined, directory);
      const pending = machine.begin({ ...options, tokens: { kind: 'none' } });
      const after = machine.time.after.bind(machine.time);
      let steps = 0;
      isOver = true;
      machine.time.after = (delayMs, run) =>
        after(delayMs, () => {
          if (steps++ === step && machine.results.length === 0) {
            isOver = false;
            pending.cancel();
          }
          run();
        });
      machine.time.advance(100);
      if (isOver) continue;
      assert.deepEqual(machine.results.map(summaryOf), [], `step ${step}`);
      machine.assertUnlocked();
    }
  }
});

test('a locked database and a disk error are refusals, and a bug is thrown', () => {
  const machine = new Machine([1]);
  machine.disk.makeDirectory = () => assert.fail(diskError());
  assert.equal(machine.boot().message, diskError().message);
  machine.disk.makeDirectory = () => assert.fail(new TypeError('bug'));
  assert.throws(() => machine.boot(), TypeError);

  const shared = new Machine([1, 2]);
  shared.peers[2] = {
    '/members': () => {
      shared.write(PATHS.dbPath, '');
      shared.disk.open(PATHS.dbPath, { mode: 'read-write' }).lock();
    },
  };
  shared.begin();
  assert.match(shared.result().message, /lock|in use/);
});

test('the log warns of foreign files, and of a discovery token that has no effect', () => {
  const files = new Machine().serve().files();
  const discovery = { kind: 'registry', endpoints: ['ftp://x:y'], token: 't' };
  for (const [directory, options, expected] of [
    [files, {}, []],
    [{ ...files, '/data/notes': '' }, {}, ['found invalid file']],
    [files, { discovery }, ['discovery token is']],
    [{}, { discovery }, []],
  ]) {
    const machine = new Machine(undefined, directory);
    machine.boot({ ...options, tokens: { kind: 'none' } });
    assert.deepEqual(
      machine.lines.map((line) => line.slice(0, 18)),
      expected,
    );
  }
});

test('Raft gets the flags of the member', () => {
  for (const [learnersMax, isOn] of [
    [3, false],
    [4, true],
  ]) {
    const flags = { learnersMax, preVote: isOn, fastFailover: isOn, electionTimeoutMs: 500 };
    const { id, log, random, logLine, ...options } = new Machine([1]).boot(flags).raft.options;
    assert.deepEqual(options, {
      ...{ electionTicks: 5, heartbeatTicks: 1, committedFrom: 'durable', checkQuorum: true },
      ...{ preVote: isOn, bindsProposals: isOn, readsSkipLearners: isOn },
      ...{ readsCountSender: true, skipsCommitAcks: true, probeBytesMax: 1024 },
      ...{ messageBytesMax: 2 ** 20, inflightMessagesMax: 32_768, inflightBytesMax: 2 ** 29 },
    });
  }
});

test('routine Raft messages are logged at debug level, and a panic as fatal', () => {
  const machine = new Machine([1]);
  const { logLine } = machine.boot().raft.options;
  const levels = [];
  for (const level of ['debug', 'info', 'fatal'])
    machine.ports.log[level] = () => levels.push(level);
  logLine('info', 'elected');
  logLine('info', 'entry 4 is not unstable; ignoring');
  logLine('panic', 'out of range');
  assert.deepEqual(levels, ['info', 'debug', 'fatal']);
});

test('the WAL is durable unless --unsafe-no-fsync is set', () => {
  for (const unsafeNoFsync of [false, true])
    assert.equal(
      new Machine([1]).boot({ unsafeNoFsync }).wal.options.durableWrites,
      !unsafeNoFsync,
    );
});

test('after a snapshot, the log continues there and reads older entries from the WAL', () => {
  const options = { snapshotCount: 5, raftLogBytes: 1, tokens: { kind: 'none' } };
  const machine = new Machine([1]).serve(options, 9);
  machine.begin(options);
  machine.time.advance(10);
  const [{ raft, raftLog, snapshotIndex, backend }] = machine.results;
  assert.ok(snapshotIndex > 0);
  assert.equal(raft.firstIndex, snapshotIndex + 1);
  assert.equal(raft.lastIndex, backend.consistentIndex());
  const loaded = [];
  raftLog.options.readOlder(raft.firstIndex, raft.lastIndex + 1, (entries) =>
    loaded.push(...entries),
  );
  machine.time.advance(10);
  assert.equal(loaded[0].index, raft.firstIndex);

  // As a frame length, 'x' bytes are far beyond the end of the segment.
  for (const filler of ['\0', 'x']) {
    for (const path of Object.keys(machine.files(PATHS.walDir)))
      machine.write(path, filler.repeat(16_384));
    raftLog.options.readOlder(raft.firstIndex, raft.lastIndex + 1, assert.fail);
    machine.time.advance(10);
    assert.equal(machine.results.pop().constructor.name, 'DataDamage');
  }
});

test('a member that has a term never bootstraps again', () => {
  const machine = new Machine().serve();
  machine.begin();
  machine.time.advance(10);
  const { wal, backend, raft } = machine.results.pop();
  const hardState = { ...raft.hardState(), term: 1, commit: 0 };
  wal.append({ entries: [], hardState }, () => wal.close(() => backend.abandon()));
  machine.time.advance(10);
  const files = machine.files();
  const applied = new Machine([1], files);
  assert.match(summaryOf(applied.boot()), /^restart/);
  assert.doesNotMatch(applied.lines.join(), /waiting for a leader/);
  for (const ids of [[1], [1, 2, 3]]) {
    const booted = new Machine(ids, without(files, '/snap/')).boot();
    assert.equal(summaryOf(booted), 'restart, 0 of 3 committed, 0 expected');
    assert.equal(booted.raft.hardState().term, 1);
  }
  const join = joinOptionsOf(['http://10.0.0.2:2379'], 100);
  assert.equal(new Machine([1], without(files, '/snap/')).refusal({ join }).kind, 'bootstrap');
});

test('cancelling a finished boot leaves the database to the member', () => {
  const machine = new Machine([1]);
  const pending = machine.begin();
  machine.time.advance(10);
  pending.cancel();
  assert.throws(() => machine.assertUnlocked(), /still locked/);
});

test('entries beyond the memory limit stay in the WAL, and Raft still knows their terms', () => {
  const machine = new Machine([1], new Machine([1]).serve({}, 9).files());
  const { raft, raftLog } = machine.boot({ raftLogBytes: 1 });
  assert.ok(raftLog.residentFirstIndex() > 2);
  assert.deepEqual([raft.firstIndex, raft.termAt(1), raft.termAt(2)], [1, 1, 2]);
});

test('a v2 store that is in use corrects the members in the database', () => {
  const first = new Machine().serve();
  first.begin();
  first.time.advance(10);
  const { wal, backend, raft } = first.results.pop();
  const data = Buffer.from('\x08\x01\x12\x03PUT\x1a\x04/1/k');
  const entries = [{ type: 0, term: 1, index: 4, data }];
  const hardState = { ...raft.hardState(), commit: 4 };
  wal.append({ entries, hardState }, () => wal.close(() => backend.abandon()));
  first.time.advance(10);
  const options = { servesV2: true, pageChecksums: false };
  const files = first.serve(options).files();
  const database = files[PATHS.dbPath].replaceAll(urlOf(3), urlOf(9));
  const machine = new Machine([1], { ...files, [PATHS.dbPath]: database });
  assert.match(summaryOf(machine.boot(options)), /^restart/);
  assert.match(machine.lines.join(), /corrected the membership/);
});
