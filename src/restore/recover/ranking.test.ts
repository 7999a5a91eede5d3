// The choice among sources, on logs that are written as text.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { doubtAbout, planRecovery } from './ranking.js';

/** In `log`, "2a" is request a in term 2, and "3-" an empty entry. The WAL begins at `from`. */
function source(log, { from = 1, commit = undefined, applied = undefined, ...more } = {}) {
  const entries = log.split(' ').map(([term, id], i) => ({
    index: i + 1,
    term: Number(term),
    crc: id === '-' ? 0 : id.charCodeAt(0),
  }));
  const commitIndex = commit ?? entries.length;
  const index = applied ?? commitIndex;
  const writes = (end) => entries.slice(0, end).filter(({ crc }) => crc !== 0);
  const stored = writes(index);
  const terms = stored.filter(({ term }, i) => stored[i - 1]?.term !== term);
  const records = more.compacted && {
    compactRevision: more.compacted,
    digestOf: (span) => `${stored.slice(span.from - 2, span.to - 1).map(({ crc }) => crc)}`,
  };
  const marks = more.stamped ? [{ ...stored.at(-1), isFromStamp: true }] : [];
  return {
    history: more.stamped ? { terms, last: stored.at(-1) } : { terms: [] },
    last: entries.at(-1),
    commit: entries[commitIndex - 1],
    lastWriteIndex: writes(entries.length).at(-1)?.index ?? 0,
    committedWriteIndex: writes(commitIndex).at(-1)?.index ?? 0,
    logFromIndex: from,
    damage: [],
    reachedIndex: entries.length,
    database: { index, revision: stored.length + 1, records },
    samples: new Map([...marks, ...entries.slice(from - 1)].map((entry) => [entry.index, entry])),
    ...more,
  };
}

const DAMAGED = { database: undefined };
const STAMPED = { stamped: true };
const UNPROVEN = /^nothing proves that . and . have the same history$/;
const OLD = '2a 2b';
const NEW = '2a 2b 2c 2d';
const late = (more = {}) => source(NEW, { from: 4, ...more });
const raisedAt = (index) => ({
  ...STAMPED,
  raise: { index: 2, startRevision: 104 },
  database: { index, revision: 100 + index },
});
const raised = () => source('2a 2b 2- 3x 3y', { ...raisedAt(5), from: 5 });

/** A plan is named by its database and its WAL, and ends in "!" if it needs a salvage. */
const CASES = {
  'the longer log': [source(OLD), source(NEW), 'yy xy'],
  'equal logs': [source(NEW, { damage: [{}] }), source(NEW), 'yy xx xy yx'],
  'an uncommitted end': [source('2a 2b 2c'), source(NEW, { commit: 1 }), 'yy xy'],
  'a higher term': [source(NEW, { commit: 2 }), source('2a 2b 3-'), 'yy xy'],
  'a higher term without writes': [source(OLD), source('2a 2b 3-'), 'yy xx xy yx'],
  'a replaced committed entry': [source('2a 2b 2c'), source('2a 2b 3x', { commit: 2 }), /entry 3/],
  'a forced start': [source(NEW, { commit: 2 }), source('2a 2b 2- 3x'), /entry 3 differs/],
  'a write behind a raise': [source('2a 2b 2c', STAMPED), raised(), /began a new cluster/],
  'a write behind a raise, and damage': [source('2a 2b 2c', DAMAGED), raised(), /began a new/],
  'no write behind a raise': [source(OLD, STAMPED), raised(), 'yy'],
  'a member that joined after a raise': [source('2a 2b 2- 3x', raisedAt(4)), raised(), 'yy xy'],
  'another bootstrap': [source('2x'), source(NEW), /^y and x have different histories: entry 1/],
  'another cluster': [source(OLD, { clusterId: '1' }), source(NEW, { clusterId: '2' }), /IDs/],
  'the same cluster': [source(OLD, { clusterId: '1' }), source(NEW, { clusterId: '1' }), 'yy xy'],
  'an older snapshot': [source(OLD), source(NEW, { clusterId: '1' }), 'yy xy'],
  'a newer snapshot': [source(OLD, { clusterId: '1' }), source(NEW), 'yy xy'],
  'an empty member': [source('1-', { clusterId: '1' }), source(NEW, { clusterId: '2' }), 'yy'],
  'an unstarted restore': [source('1-', { database: { revision: 9 } }), late(), UNPROVEN],
  'a cluster without keys': [source('2x', { database: { revision: 1 } }), late(), UNPROVEN],
  'an alarm': [source(OLD, { hasCorruptAlarm: true }), source(NEW), /^x has a CORRUPT alarm/],
  'logs that do not overlap': [source(OLD), late(), UNPROVEN],
  'equal stamps': [source(OLD, STAMPED), late(STAMPED), 'yy'],
  'different stamps': [source('2x', STAMPED), late(STAMPED), /term 2 begins with different/],
  'a stamp that the WAL contradicts': [
    source('2a 2x', { from: 3, ...STAMPED }),
    source(NEW),
    /entry 2/,
  ],
  'a stamped membership change': [
    source('2a 2m', { from: 3, ...STAMPED }),
    source('2a 2- 2c', STAMPED),
    'yy xy',
  ],
  'equal stamps and a lower revision': [
    source(OLD, STAMPED),
    source('2a 2- 3- 3c', { from: 4, ...STAMPED, database: { revision: 2 } }),
    UNPROVEN,
  ],
  'equal records': [source(OLD, { compacted: 1 }), late({ compacted: 2 }), 'yy'],
  'records on the old side': [source(OLD, { compacted: 1 }), late(), UNPROVEN],
  'records on the new side': [source(OLD), late({ compacted: 1 }), UNPROVEN],
  'compacted records': [source(OLD, { compacted: 1 }), late({ compacted: 3 }), UNPROVEN],
  'records without the last write': [
    source(OLD, { compacted: 1, applied: 1 }),
    late({ compacted: 1 }),
    UNPROVEN,
  ],
  'equal stamps and different records': [
    source('2a 2x', { compacted: 1, ...STAMPED }),
    late({ compacted: 1, ...STAMPED }),
    UNPROVEN,
  ],
  'damage and no stamp': [source(OLD), late(DAMAGED), UNPROVEN],
  'a WAL that reaches the donor': [
    source(OLD, STAMPED),
    source(NEW, { from: 3, ...STAMPED, ...DAMAGED }),
    'xy yy!',
  ],
  'a WAL that misses the donor': [source(OLD, STAMPED), late({ ...STAMPED, ...DAMAGED }), 'yy!'],
  'a damaged older source': [source(OLD, { ...STAMPED, ...DAMAGED }), late(STAMPED), 'yy'],
  'a WAL that lost its end': [source(OLD), source(NEW, { reachedIndex: 5 }), 'yy!'],
};

function outcome(sources) {
  const plans = planRecovery(sources);
  if (typeof plans === 'string') return plans;
  return plans.map((p) => `${p.database.name}${p.log.name}${p.isIntact ? '' : '!'}`).join(' ');
}

for (const [name, [x, y, expected]] of Object.entries(CASES)) {
  test(`ranking: ${name}`, () => {
    const sources = [
      { ...x, name: 'x' },
      { ...y, name: 'y' },
    ];
    for (const order of [sources, sources.toReversed()]) {
      if (typeof expected === 'string') assert.equal(outcome(order), expected);
      else assert.match(outcome(order), expected);
    }
  });
}

test('a single source is always taken', () => {
  assert.equal(outcome([source('2-', { name: 'x', hasCorruptAlarm: true, ...DAMAGED })]), 'xx!');
});

test('two snapshots of the same revision are both usable', () => {
  const snapshot = (name) => source(OLD, { name, from: 3, compacted: 1 });
  assert.match(outcome([snapshot('x'), snapshot('y')]), /^xx yy/);
});

test('entries that the chosen source lacks are reported', () => {
  const chosen = source('2a 2b 3-', { reachedIndex: 9 });
  assert.equal(doubtAbout(chosen, chosen), undefined);
  assert.match(doubtAbout(chosen, source(NEW, { commit: 2 })), /uncommitted entries after entry 2/);
  assert.match(doubtAbout(chosen, source(OLD, { reachedIndex: 4 })), /had reached entry 4/);
  assert.equal(doubtAbout(chosen, source(OLD, { reachedIndex: 3, commit: 1 })), undefined);
  assert.equal(doubtAbout(late(), source(OLD)), undefined);
});
