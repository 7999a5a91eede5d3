// The preconditions of a repair. Each row breaks one, and no file may change.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  databaseOf,
  ENTRIES,
  hashResponse,
  membersOf,
  RepairWorld,
  urlOf,
} from '../../../test/doubles/repair-world.js';
import { PATHS, segmentOf, segmentPath } from '../../../test/doubles/salvage-world.js';
import { SIZE_HEADER, WHOLE_HEADER } from './protocol.js';
import { REPAIR_WAIT_MS, Repair } from './repair.js';
import { readPlan } from '../examination/replacement-plan.js';

const DATABASE = await databaseOf();
const WAL = segmentOf([...ENTRIES, { commit: 5 }]);
const BOTH = ['database', 'log'];
const WAL_BYTES = 2 * 32_768;

class Stage extends RepairWorld {
  database = DATABASE;
  results = [];

  constructor(part, prepare = () => undefined) {
    super({ learnersMax: 1 });
    this.write(PATHS.dbPath, 'damaged');
    this.write(segmentPath(), WAL);
    prepare(this);
    this.before = { files: this.files(), open: this.openFiles.size };
    const done = (refusal) => this.results.push({ refusal, atMs: this.nowMs });
    this.repair = new Repair({ ...this.ports, token: 't', part, plan: this.plan, done });
  }

  finish() {
    this.drain();
    assert.deepEqual([this.results.length, this.openFiles.size], [1, this.before.open]);
    return this.results[0];
  }

  assertUntouched() {
    assert.deepEqual(this.files(), this.before.files);
    assert.deepEqual(
      this.changes.filter((one) => one.startsWith('rename')),
      [],
    );
  }
}

const all =
  (...steps) =>
  (stage) => {
    for (const step of steps) step(stage);
  };
const members = (letters) => (stage) => Object.assign(stage, { members: membersOf(letters) });
const flags = (options) => (stage) => Object.assign(stage.member, options);
const respond = (responders) => (stage) => Object.assign(stage.responders, responders);
const quarantines = (numbers) => (stage) => {
  for (const number of numbers) stage.write(`${PATHS.memberDir}/damaged-${number}/file`, '');
};
const free = (path, bytes) => (stage) => {
  stage.disk.freeBytes = (asked) => (asked === path ? bytes : 1e9);
};
const hashes = (byVoter) =>
  respond({ hashkv: ({ to }) => byVoter[to] && hashResponse(byVoter[to]) });
const uncommitted = (stage) => stage.write(segmentPath(), segmentOf(ENTRIES));
const locked = ({ disk }) => disk.lockNow(disk.open(PATHS.dbPath, { mode: 'read' }));
/** Slow responses keep the number of attempts low. */
const slow = (stage) => {
  const list = stage.responders.members;
  stage.responders.members = (request) => ({ ...list(request), delayMs: 6000 });
};
const NEEDED_BYTES = DATABASE.length + WAL_BYTES;

for (const [reason, parts, prepare] of [
  ['in use by another process', BOTH, locked],
  ['/data is empty', BOTH, ({ disk }) => disk.removeTreeNow(PATHS.memberDir)],
  ['has needed 3 repairs already', BOTH, quarantines('123')],
  ['no other member is known', BOTH, flags({ initialCluster: new Map() })],
  ['nothing is left that shows which history', BOTH, uncommitted],
  ['nothing is left', ['database'], all(uncommitted, (one) => one.write(PATHS.dbPath, DATABASE))],
  ['cannot form a quorum', BOTH, members('abC')],
  ['cannot form a quorum without', BOTH, members('AB')],
  ['--read-replica requires a learner', ['log'], flags({ readReplica: {} })],
  ['another history', BOTH, respond({ check: () => ({ status: 409, body: 'another history' }) })],
  ['disk space in /data/member,', BOTH, free(PATHS.memberDir, NEEDED_BYTES - 1)],
  ['disk space in /data/member/wal', ['log'], free(PATHS.walDir, WAL_BYTES - 1)],
  ['/data/member/snap/.touch', BOTH, (stage) => stage.failOn('open', /snap\/\.touch/, 'EROFS')],
  ['/data/member/wal/.touch', ['log'], (stage) => stage.failOn('open', /wal\/\.touch/, 'EROFS')],
  ['voters b and c have different data', BOTH, hashes({ b: 1, c: 2 })],
  [
    'voters b and e have different data',
    BOTH,
    all(members('abcde'), hashes({ b: 1, c: 1, d: 1, e: 2 })),
  ],
  ['gone', ['database'], respond({ read: () => ({ status: 409, body: 'gone' }) })],
])
  test(`a repair is refused at once: ${reason}`, () => {
    for (const part of parts) {
      const stage = new Stage(part, prepare);
      const { refusal, atMs } = stage.finish();
      assert.ok(refusal?.includes(reason), `${part}: ${refusal}`);
      assert.ok(atMs < 300);
      stage.assertUntouched();
    }
  });

for (const [reason, parts, prepare] of [
  ['it is not serving', BOTH, respond({ members: () => ({ status: 503 }) })],
  ['does not list this member', BOTH, members('bcd')],
  ['--max-learners=1 is reached', ['log'], members('abcD')],
  ['cannot connect to the peer port', ['log'], respond({ version: () => undefined })],
  ['no quorum', BOTH, respond({ check: () => ({ status: 503, body: 'no quorum' }) })],
  [
    'too few voters',
    BOTH,
    all(members('abcD'), flags({ learnersMax: 2 }), hashes({ a: 1, b: 1, d: 1 })),
  ],
  ['(d: no response, e: no response)', BOTH, all(members('abcde'), hashes({ b: 1, c: 1 }))],
  ['refused', ['database'], respond({ read: () => undefined })],
])
  test(`a repair is refused after two minutes: ${reason}`, () => {
    for (const part of parts) {
      const stage = new Stage(part, all(prepare, slow));
      const { refusal, atMs } = stage.finish();
      assert.ok(refusal?.includes(reason), `${part}: ${refusal}`);
      assert.ok(atMs >= REPAIR_WAIT_MS && atMs < REPAIR_WAIT_MS + 7000, String(atMs));
      stage.assertUntouched();
    }
  });

test('a repair proceeds at the boundary of each precondition', () => {
  for (const [row, [parts, prepare]] of [
    [BOTH, quarantines('12')],
    [BOTH, all(members('Ab'), flags({ readReplica: {} }))],
    [BOTH, all(members('abcde'), hashes({ b: 1, c: 1, e: 1 }))],
    [BOTH, all(members('abcd'), hashes({ b: 1, c: 1 }))],
    [BOTH, all(members('abcD'), flags({ learnersMax: 2 }), hashes({ b: 1, c: 1, d: 2 }))],
    [BOTH, free(PATHS.memberDir, NEEDED_BYTES)],
    [BOTH, (stage) => stage.write(`${PATHS.snapDir}/tmp-repair`, 'left over')],
    [BOTH, ({ disk }) => disk.removeNow(PATHS.dbPath)],
    [['log'], free(PATHS.walDir, WAL_BYTES)],
    [['log'], ({ disk }) => disk.removeTreeNow(PATHS.snapDir)],
    [['log'], all(uncommitted, (stage) => stage.write(PATHS.dbPath, DATABASE))],
    [['database'], all(members('abcD'), flags({ readReplica: {} }), free(PATHS.walDir, 0))],
  ].entries())
    for (const part of parts)
      assert.equal(new Stage(part, prepare).finish().refusal, undefined, `row ${row}, ${part}`);
});

test('a database is replaced last, and the old one is kept', () => {
  const stage = new Stage('database', quarantines('1'));
  const rename = stage.disk.renameNow;
  stage.disk.renameNow = (from, to) => {
    assert.equal(stage.openFiles.size, 0, 'Windows cannot rename an open file');
    rename(from, to);
  };
  stage.finish();
  assert.deepEqual(
    [...new Set(stage.requests.map(({ operation }) => operation))],
    ['members', 'check', 'hashkv', 'open', 'read'],
  );
  const [{ token, clusterId, memberId, entries, replaces }] = stage.sent('check');
  assert.deepEqual(
    [token, clusterId, memberId, entries.length, replaces],
    ['t', '1', 'a', 5, false],
  );
  assert.equal(stage.read('/data/member/damaged-2/member/snap/db').toString(), 'damaged');
  assert.ok(stage.read(PATHS.dbPath).includes('<4>...'));
  assert.ok(stage.read(segmentPath()).equals(WAL));
  assert.deepEqual(stage.changes.slice(-2), [
    `rename ${PATHS.snapDir}/tmp-repair`,
    `sync ${PATHS.snapDir}`,
  ]);
  assert.equal(readPlan(stage.disk, PATHS), undefined);
});

test('a damaged log gets a plan, which remembers whether the member was a voter', () => {
  const earlier = (wasVoter) =>
    all(uncommitted, (stage) => {
      stage.plan = { clusterId: '1', donorUrls: [], wasVoter };
    });
  for (const [prepare, wasVoter] of [
    [members('abc'), true],
    [members('Abc'), false],
    [all(members('Abc'), earlier(true)), true],
    [all(members('Abc'), earlier(false)), false],
  ]) {
    const stage = new Stage(
      'log',
      all(prepare, (one) => one.write(PATHS.dbPath, DATABASE)),
    );
    stage.finish();
    assert.deepEqual(readPlan(stage.disk, PATHS), {
      ...{ clusterId: '1', memberId: 'a', wasVoter, removal: 'pending', movesTo: 'damaged-1' },
      ...{ donorUrls: [urlOf('b'), urlOf('c')], peerUrls: [urlOf('a')] },
    });
    const [{ replaces, records }] = stage.sent('check');
    assert.deepEqual([replaces, records.length], [true, 1]);
  }
});

test('an unfinished replacement needs no committed entry', () => {
  const plan = { clusterId: '1', donorUrls: [] };
  const stage = new Stage('log', (one) => {
    one.disk.removeTreeNow(PATHS.walDir);
    one.disk.makeDirectory(PATHS.walDir);
    one.plan = plan;
  });
  assert.equal(stage.finish().refusal, undefined);
});

test('below cluster version 3.6, the whole member is replaced, after its own checks', () => {
  const stage = new Stage('database');
  stage.responders.check = () => stage.memberList({ [WHOLE_HEADER]: 'false', [SIZE_HEADER]: '1' });
  assert.equal(stage.finish().refusal, undefined);
  assert.deepEqual(
    stage.sent('check').map(({ replaces }) => replaces),
    [false, true],
  );
  assert.deepEqual([stage.sent('hashkv').length, stage.requests.at(-1).operation], [2, 'hashkv']);
  assert.deepEqual([readPlan(stage.disk, PATHS).removal, stage.sent('open')], ['pending', []]);
});

test('the donors are tried round-robin, and a refusal lists the last six reasons', () => {
  const stage = new Stage('database', slow);
  stage.responders.check = () => ({ status: 503, body: String(stage.sent('check').length % 8) });
  const reasons = stage.finish().refusal.replaceAll(/http:..|:2380: /g, '');
  assert.equal(reasons, 'b3; c4; b5; c6; b7; c0');
  assert.equal(stage.lines.filter((line) => line.startsWith('waiting')).length, 8);
});

test('different hashes are final only twice in a row', () => {
  for (const [rounds, isRefused] of [
    [[2, 1], false],
    [[0, 2, 0, 2, 1], false],
    [[2, 2], true],
  ]) {
    const hashOf = (to) => (to === 'b' ? 1 : rounds.shift());
    const hashkv = ({ to }) => {
      const hash = hashOf(to);
      return hash ? hashResponse(hash) : undefined;
    };
    const { refusal } = new Stage('log', respond({ hashkv })).finish();
    assert.deepEqual([refusal !== undefined, rounds], [isRefused, []]);
  }
});

test('a copy that arrives damaged is fetched once more', () => {
  for (const damagedCopies of [1, 2]) {
    const stage = new Stage('database', (one) => {
      const { read } = one.responders;
      one.responders.read = (request) =>
        one.sent('open').length > damagedCopies ? read(request) : { body: Buffer.alloc(8192, 1) };
    });
    const { refusal } = stage.finish();
    assert.equal(stage.sent('open').length, 2);
    if (damagedCopies === 1) assert.equal(refusal, undefined);
    else {
      assert.match(refusal, /tmp-repair/);
      stage.assertUntouched();
    }
  }
});

test('the first four comparisons and transfers do not count towards the two minutes', () => {
  const failure = (delayMs) => () => ({ status: 503, delayMs });
  // The thirty seconds of a read fit into the two minutes four times.
  for (const [responders, operation, count] of [
    [{ hashkv: failure(200_000) }, 'check', 5],
    [{ read: failure(30_000) }, 'open', 8],
  ]) {
    const stage = new Stage(
      'database',
      all(respond(responders), ({ time }) => time.advance(5000)),
    );
    stage.finish();
    assert.equal(stage.sent(operation).length, count);
  }
});

test('a canceled repair releases its files and sends nothing more', () => {
  for (const part of BOTH)
    for (let afterMs = 0; afterMs < 4; afterMs++) {
      const stage = new Stage(part);
      if (afterMs > 0) stage.time.advance(afterMs);
      const sent = stage.requests.length;
      stage.repair.cancel();
      stage.drain();
      assert.deepEqual([stage.results, stage.requests.length, stage.openFiles.size], [[], sent, 0]);
      assert.deepEqual(
        stage.changes.filter((one) => one.startsWith('rename')),
        [],
      );
    }
});

test('an error other than a disk failure is not a refusal', () => {
  const stage = new Stage('log', (one) => one.failOn('open', /db$/, new TypeError('bug')));
  assert.throws(() => stage.drain(), TypeError);
});
