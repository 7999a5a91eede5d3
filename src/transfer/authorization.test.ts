// When a synchronization may delete and overwrite, and why it is refused otherwise.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorOf, kv, ScriptedCluster } from '../../test/doubles/scripted-cluster.js';
import { authorize } from './authorization.js';
import { Plan } from './comparison.js';
import { Continuity } from './continuity.js';
import { Refusal } from './refusal.js';

const MARK = { term: 2, index: 200, revision: 10, voters: ['1'] };
const PREFIXES = { prefix: 's/', destinationPrefix: 'd/' };
const witness = (created, modified) => [0, created, modified, 1, 0];
const POSITION = {
  source: 'a',
  ...PREFIXES,
  revision: 10,
  copying: false,
  raft: MARK,
  newest: [witness(7, 8)],
};
const REVERSE = kv('state', 1, 1, {
  value: '{"prefix":"d/","destinationPrefix":"s/","source":"a"}',
});
const DENIED = errorOf('permissionDenied');

/**
 * By default, the clusters share a key from revision 2 and have 100 keys each. The newest replicated
 * write, of revision 8, is gone, so continuity is neither proven nor contradicted.
 */
async function verdict({
  position = {},
  plan,
  flags,
  keys = [],
  error,
  anchor,
  conflicts,
  isProven = false,
  ...fields
}) {
  const source = new ScriptedCluster();
  source.kvs = keys;
  if (error) source.fail('range', error);
  const continuity = position ? new Continuity({ ...POSITION, ...position }, 20) : undefined;
  continuity?.add({
    key: 'd/a',
    original: kv('d/a', 2),
    copy: kv('d/a', 2),
    isOwn: true,
    isIntact: true,
  });
  if (anchor) continuity.anchor = anchor;
  if (conflicts) Object.assign(continuity.conflicts, conflicts);
  const counts = { sourceKeys: 100, destinationKeys: 100, ...plan };
  const inspection = {
    revision: 20,
    source: 'a',
    sample: { mark: MARK, reached: MARK },
    ...fields,
  };
  const options = {
    ...PREFIXES,
    stateKey: 'state',
    source: source.remote,
    destination: new ScriptedCluster().remote,
  };
  return authorize(
    { ...options, ...flags },
    { ...inspection, plan: Object.assign(new Plan(false), counts), continuity },
    isProven,
  ).then(
    () => 'allowed',
    (error) =>
      error instanceof Refusal ? `${error.kind}: ${error.message}` : `error: ${error.message}`,
  );
}

const ALLOWED = /^allowed$/;
const OVERWRITES = { plan: { overwritten: 1 } };
const own = (count) => ({ plan: { deleted: count, deletedOwn: count } });
const FIRST = { position: null };
const EXTRA = { flags: { deletesExtra: true } };
const MISSING = { anchor: { kind: 'missing' } };
const NO_PREFIX = { position: { prefix: '' }, flags: { prefix: '' } };

for (const [name, scenario, expected] of [
  ['a position that continues', OVERWRITES, ALLOWED],
  ['another source prefix', { position: { prefix: 'x/' } }, /^setup: the prefixes have changed/],
  ['another destination prefix', { position: { destinationPrefix: 'x/' } }, /^setup: the prefixes/],
  [
    'another cluster ID, despite a proof',
    { source: 'b', isProven: true },
    /^history: .*cluster ID is b, not a/,
  ],
  ['a source at the target', { position: { target: 20 } }, ALLOWED],
  [
    'a source before the target',
    { position: { target: 21 } },
    /^history: .*went back from 21 to 20/,
  ],
  ['a contradiction', { position: { raft: { ...MARK, term: 3 } } }, /^history: .*term went back/],

  [
    'a doubt and an overwrite',
    { sample: undefined, ...OVERWRITES },
    /^history: cannot prove.*Raft status/,
  ],
  ['a doubt and a deleted copy', { sample: undefined, ...own(1) }, /^history: cannot prove/],
  [
    'a doubt and both',
    { sample: undefined, plan: { overwritten: 1, deletedOwn: 1 } },
    /^history: cannot prove/,
  ],
  ['a doubt and only new keys', { sample: undefined, plan: { written: 5 } }, ALLOWED],
  ['a doubt after an earlier proof', { sample: undefined, ...OVERWRITES, isProven: true }, ALLOWED],
  [
    'a doubt and a proof',
    { sample: undefined, ...OVERWRITES, anchor: { kind: 'found', revision: 8 } },
    ALLOWED,
  ],
  ['a missing anchor', { ...OVERWRITES, ...MISSING }, /^history: .*lacks the lease/],

  [
    'a foreign key of the lost revision',
    { ...OVERWRITES, keys: [kv('x', 8), kv('y', 3, 8)] },
    /^history: .*revision 8 wrote "x"/,
  ],
  ['a foreign key of another revision', { ...OVERWRITES, keys: [kv('x', 7)] }, ALLOWED],
  ['a key of that revision in the prefix', { ...OVERWRITES, keys: [kv('s/x', 8)] }, ALLOWED],
  [
    'transactions that cross the prefix',
    { plan: { overwritten: 1, newest: [witness(2, 12)] }, keys: [kv('x', 8), kv('y', 12)] },
    ALLOWED,
  ],
  ['no prefix, so nothing outside it', { ...OVERWRITES, ...NO_PREFIX, error: DENIED }, ALLOWED],
  ['no known last write', { ...OVERWRITES, position: { newest: [] }, error: DENIED }, ALLOWED],
  [
    'unreadable foreign keys',
    { ...OVERWRITES, error: DENIED },
    /^history: .*may not read the keys outside/,
  ],
  [
    'unreadable foreign keys and an anchor',
    { ...OVERWRITES, error: DENIED, anchor: { kind: 'found', revision: 1 } },
    ALLOWED,
  ],
  ['a failed scan', { ...OVERWRITES, error: errorOf('compacted') }, /^error: .*compacted/],

  [
    'a conflict',
    { conflicts: { count: 1, keys: ['k'] } },
    /^conflict: .* 1 destination keys .*: "k"\. /,
  ],
  [
    'more conflicts than names',
    { conflicts: { count: 3, keys: ['k'] } },
    /^conflict: .*"k" and 2 more\. /,
  ],

  ['a first copy that only adds', { ...FIRST, keys: [REVERSE], plan: { written: 5 } }, ALLOWED],
  [
    'a first copy that overwrites',
    { ...FIRST, ...OVERWRITES },
    /^setup: the destination has no stored/,
  ],
  [
    'the same after a refusal by 0.2.0',
    { position: { revision: 0 }, ...OVERWRITES, isProven: true },
    /^setup: the destination has no/,
  ],
  [
    'a position at revision 1',
    { position: { revision: 1 }, ...OVERWRITES, isProven: true },
    ALLOWED,
  ],
  ['a first copy with --delete-extra', { ...FIRST, ...OVERWRITES, ...EXTRA }, ALLOWED],
  ['a first copy that deletes', { ...FIRST, ...own(1) }, ALLOWED],
  [
    'a first copy with --resync',
    { ...FIRST, ...OVERWRITES, keys: [REVERSE], flags: { resyncs: true } },
    ALLOWED,
  ],
  ['swapped endpoints', { ...FIRST, ...OVERWRITES, ...EXTRA, keys: [REVERSE] }, /^swapped:/],
  ['an unknown direction', { ...FIRST, ...own(1), error: DENIED }, ALLOWED],
  [
    'the same with --delete-extra',
    { ...FIRST, ...own(1), ...EXTRA, error: DENIED },
    /^setup: cannot check/,
  ],

  ['a mass deletion that the source has made', own(90), ALLOWED],
  [
    'a mass deletion without a position',
    { ...FIRST, ...own(90) },
    /^deletions: deleting 90 .* needs --max-deletes$/,
  ],
  [
    'a mass deletion of extra keys',
    { plan: { deleted: 90, deletedOwn: 10 } },
    /^deletions: deleting 80 /,
  ],
  [
    'an empty source',
    { plan: { deleted: 1, sourceKeys: 0 } },
    /^deletions: the source has no keys under "s\/"/,
  ],
  ['deletions at the limit', { plan: { deleted: 90 }, flags: { deletesMax: 90 } }, ALLOWED],
  [
    'a deletion with a limit of 0',
    { plan: { deleted: 1 }, flags: { deletesMax: 0 } },
    /^deletions: .*exceeds --max-deletes=0$/,
  ],
  [
    'a first copy with a limit of 0',
    { ...FIRST, plan: { deleted: 1 }, flags: { deletesMax: 0 } },
    /^deletions:/,
  ],
]) {
  test(`the verdict on ${name} is ${expected}`, async () => {
    assert.match(await verdict(scenario), expected);
  });
}
