// The new database: its revision, and the batches that bound memory use.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { del, put } from '../../../test/doubles/mvcc-requests.js';
import { entriesOf, putOf, SalvageWorld, txnOf } from '../../../test/doubles/salvage-world.js';
import { encodeRevision } from '../../storage/revision-key.js';
import { compactionRevision } from '../../storage/schema.js';
import { encodeKeyValue } from '../../wire/gen/mvccpb.js';
import { EntryType } from '../../wire/gen/raftpb.js';
import { applyEntries, createDatabase, recordsFrom } from './new-database.js';

const MIB = 1_048_576;

function stored(main, valueBytes = 0) {
  const fields = { createRevision: main, modRevision: main, version: 1, lease: 0n };
  const bytes = encodeKeyValue({ key: `k${main}`, value: new Uint8Array(valueBytes), ...fields });
  return { main, sub: 0, isTombstone: false, bytes };
}

function create(content = {}, { host, disk } = new SalvageWorld(), progress = undefined) {
  const open = () => disk.open('/db', { mode: 'create' });
  return createDatabase(host, open, { buckets: new Map(), records: [], ...content }, progress);
}

const finishedAt = (revision) => ({ compaction: { key: 'finishedCompactRev', revision } });
const COMPACTED_AT_5 = {
  buckets: new Map([['meta', new Map([['finishedCompactRev', encodeRevision(5)]])]]),
};

for (const [title, content, expected] of [
  ['no content', {}, [1, undefined]],
  ['a compaction at 0', finishedAt(0), [1, undefined]],
  ['a compaction at 1', { records: [stored(2)], ...finishedAt(1) }, [2, 1]],
  ['a compaction before the stored one', { ...COMPACTED_AT_5, ...finishedAt(4) }, [5, 5]],
  ['a compaction after the stored one', { ...COMPACTED_AT_5, ...finishedAt(6) }, [6, 6]],
]) {
  test(`createDatabase: ${title}`, async () => {
    const steps = [];
    const database = await create(content, undefined, (step) => steps.push(step));
    const compacted = compactionRevision(database.state.backend, 'finishedCompactRev');
    database.abandon();
    assert.deepEqual([database.revision, compacted, steps], [...expected, ['indexing']]);
  });
}

test('createDatabase replaces the file, and commits whenever it has 4 MiB of records', async () => {
  const world = new SalvageWorld([['/db', new Uint8Array(MIB)]]);
  const isWritten = [];
  function* records() {
    for (const main of [2, 3]) {
      yield stored(main, 2 * MIB);
      isWritten.push(world.disk.stat('/db').sizeBytes >= MIB);
    }
  }
  (await create({ records: records() }, world)).abandon();
  assert.deepEqual(isWritten, [false, true]);
});

test('createDatabase refuses an invalid record', async () => {
  const records = [{ ...stored(2), bytes: Uint8Array.of(0x0a, 9) }];
  await assert.rejects(create({ records }), { kind: 'unsound' });
});

/** With its overhead, the entry counts as `sizeBytes`. Its data is not applied. */
const sized = (sizeBytes) => ({
  type: EntryType.confChange,
  term: 1,
  data: new Uint8Array(sizeBytes - 256),
});
const [PUT, TXN] = entriesOf([putOf('a'), txnOf(put('b', ''))]).slice(2);

for (const [title, entries, expected] of [
  ['no entries', [], []],
  ['less than 4 MiB', [sized(4 * MIB - 1), PUT], [2]],
  ['4 MiB', [sized(4 * MIB), sized(4 * MIB - 1), PUT, PUT, PUT], [1, 2, 2]],
  ['a Txn whose effect is checked', [PUT, PUT, TXN, TXN, PUT], [2, 1, 1, 1]],
]) {
  test(`applyEntries forms batches of ${title}`, async () => {
    const database = await create();
    const apply = database.apply.bind(database);
    const counts = [];
    database.apply = (batch) => {
      counts.push(batch.length);
      return apply(batch);
    };
    await applyEntries(database, entries, assert.fail);
    database.abandon();
    assert.deepEqual(counts, expected);
  });
}

test('recordsFrom continues within a revision, and reads 32 records at a time', async () => {
  const database = await create({ records: [stored(2)] });
  const puts = Array.from({ length: 40 }, (_, i) => put(`p${i}`, ''));
  await applyEntries(database, entriesOf([txnOf(...puts, del('k2'))]), assert.fail);
  const { backend } = database.state;
  const scan = backend.scanRevisions.bind(backend);
  const starts = [];
  backend.scanRevisions = (from, ...rest) => {
    starts.push(from.sub);
    return scan(from, ...rest);
  };
  const records = [...recordsFrom(backend, 3)];
  database.abandon();
  assert.deepEqual(
    records.map(({ main, sub, isTombstone }) => [main, sub, isTombstone]),
    Array.from({ length: 41 }, (_, sub) => [3, sub, sub === 40]),
  );
  assert.deepEqual(starts, [0, 32, 41]);
});
