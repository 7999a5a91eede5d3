// The rows of test/interop/differences.yaml: which differences they cover, and which not.

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { Accepted, type AcceptedRow, readAccepted, readDifferences } from './accepted.js';
import type { Difference } from './compare.js';
import type { Plain } from './literal.js';

const DIFFERENCE: Difference = { path: 'kvs[1].key', theirs: '"a"', ours: '"b"' };

function row(change: Partial<AcceptedRow>): AcceptedRow {
  return { id: 'D1', request: '*', field: '*', theirs: '*', ours: '*', reason: 'r', ...change };
}

function covers(change: Partial<AcceptedRow>, method: string, request: Plain): boolean {
  const accepted = new Accepted([row(change)]);
  const question = { row: 'range: a limit', method, request };
  return accepted.rowFor(question, DIFFERENCE) !== undefined;
}

test('a row covers by method, conditions, field and values', () => {
  const cases: readonly [Partial<AcceptedRow>, Plain, boolean][] = [
    [{}, {}, true],
    [{ request: 'KV.Range' }, {}, true],
    [{ request: 'KV.*' }, {}, true],
    [{ request: 'Lease.*' }, {}, false],
    [{ request: 'KV.Range limit>0' }, { limit: 1 }, true],
    [{ request: 'KV.Range limit>0' }, { limit: -1 }, false],
    [{ request: 'KV.Range limit>0' }, {}, false],
    [{ request: 'KV.Range limit=0' }, {}, true],
    [{ request: 'KV.Range limit<=3 limit>=3' }, { limit: 3 }, true],
    [{ request: 'KV.Range keys_only=true' }, { keys_only: true }, true],
    [{ request: 'KV.Range keys_only=false' }, {}, true],
    [{ request: 'KV.Range key~/x' }, { key: 'a/x/b' }, true],
    [{ request: 'KV.Range key!=a' }, { key: 'a' }, false],
    [{ request: 'KV.Range limit=2' }, { success: [{ inner: { limit: 2 } }] }, true],
    [{ request: 'KV.Range limit=2 key=k' }, { limit: 2, inner: { key: 'k' } }, false],
    [{ request: 'KV.Range row~a-limit' }, {}, true],
    [{ request: 'KV.Range row~no-limit' }, {}, false],
    [{ field: 'kvs*' }, {}, true],
    [{ field: 'kvs' }, {}, false],
    [{ field: 'kvs[1].key' }, {}, true],
    [{ field: 'kvs.1..key' }, {}, false],
    [{ theirs: '"a"', ours: '"b"' }, {}, true],
    [{ theirs: '"b"' }, {}, false],
    [{ ours: '-' }, {}, false],
  ];
  for (const [change, request, expected] of cases) {
    assert.equal(covers(change, 'KV.Range', request), expected, JSON.stringify([change, request]));
  }
});

test('a row that covered nothing is unmet', () => {
  const rows = [row({ id: 'D1', request: 'KV.Put' }), row({ id: 'D2', request: 'KV.Range' })];
  const accepted = new Accepted(rows);
  accepted.rowFor({ row: 'x', method: 'KV.Range', request: {} }, DIFFERENCE);
  assert.deepEqual(
    accepted.unmet.map((unmet) => unmet.id),
    ['D1'],
  );
});

test('rows are read from a file, and must be complete and unique', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'accepted-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'rows.yaml');
  const read = (text: string): AcceptedRow[] => {
    writeFileSync(path, text);
    return readDifferences(path);
  };
  const start = `D4:\n  request: KV.Range limit>0\n  field: kvs*\n  theirs: '"a|b"'\n  ours: '-'\n`;
  const whole = `${start}  reason: because\n`;
  assert.deepEqual(read(whole), [
    row({
      id: 'D4',
      request: 'KV.Range limit>0',
      field: 'kvs*',
      theirs: '"a|b"',
      ours: '-',
      reason: 'because',
    }),
  ]);
  assert.throws(() => read(start), /D4 is incomplete/);
  assert.throws(() => read(whole + whole), /keys must be unique/);
});

test('the rows of this project can be read', () => {
  const rows = readAccepted();
  assert.ok(rows.length > 0 && rows.every(({ field }) => field !== ''));
  console.log(`ran ${rows.length} of ${rows.length} rows`);
});
