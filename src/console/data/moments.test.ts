// What a row says about a change to a Kubernetes object.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rowOf } from './moments.js';

function rowOfChange(...objects) {
  const [previous, current] = objects.map((object, i) => ({
    version: i + 1,
    value: Buffer.from(JSON.stringify({ apiVersion: 'v1', kind: 'Thing', ...object })),
  }));
  return rowOf({ kind: 'changed', key: 'k', revision: 2, previous, current });
}

test('a change has an author only if it recorded a new time for one manager', () => {
  const helm = { manager: 'helm', time: '2026-01-01T00:00:00Z' };
  const edit = { manager: 'kubectl-edit', time: '2026-01-02T00:00:00Z' };
  const authorOf = (...managedFields) =>
    rowOfChange({ metadata: { managedFields: [helm] } }, { metadata: { managedFields } }).writer;
  assert.equal(authorOf(helm, edit)?.name, 'kubectl-edit');
  assert.equal(authorOf(helm, { manager: 'kubectl', subresource: 'scale' }), undefined);
  assert.equal(authorOf(helm), undefined);
});

test('the summary of a change does not quote a Secret', () => {
  const secret = (password) => ({ kind: 'Secret', data: { password } });
  assert.equal(rowOfChange(secret('YQ=='), secret('Yg==')).gist, 'Secret changed');
  assert.equal(rowOfChange(secret('YQ=='), {}).gist, 'Secret changed');
});

test('the summary of a change names its first two fields', () => {
  const gist = (before, after) => rowOfChange(before, after).gist;
  assert.equal(gist({ a: 1, b: 1, c: 1 }, { a: 2, b: 3, c: 4 }), 'a: 1 → 2, b: 1 → 3, 1 more');
  assert.equal(gist({ a: 1, b: 1 }, { a: 2, c: 1 }), 'a: 1 → 2, 1 more');
  assert.equal(gist({ status: {} }, { status: { a: 1 } }), '+ status, 1 more');
  assert.equal(gist({ status: { a: 1 } }, { status: {} }), '− status, 1 more');
});

test('the summary of a change in a long line takes linear time', () => {
  const line = (end) => ({ text: `${'a'.repeat(60_000)}/${end}` });
  const start = process.cpuUsage();
  assert.equal(rowOfChange(line('b'), line('c')).gist, 'text: …b → …c');
  assert.ok(process.cpuUsage(start).user < 1_000_000);
});
