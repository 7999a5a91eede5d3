// Which keys and values are entries of a service.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mergeLabels, parseEndpoint } from './endpoint.js';

const parse = (key, value, lease = undefined) =>
  parseEndpoint({ key, value: Buffer.from(value), lease });
const prefixOf = (...entry) =>
  parse(...entry)?.isRegistration ? parse(...entry).prefix : undefined;
const labelsOf = (json) => parse('a/1', `{"Addr":"x","Metadata":${json}}`).labels;

test('a service is named by the key without its ID', () => {
  assert.equal(prefixOf('/a/b/1', '{"Op":0,"Addr":"x:80","Metadata":null}'), '/a/b/');
  assert.equal(prefixOf('a/unix:///run/x', '{"addr":"unix:///run/x"}'), 'a/');
  for (const key of ['a', '/a']) assert.equal(prefixOf(key, '{"Addr":"x"}'), undefined);
});

test('other values name no service', () => {
  for (const value of ['', 'null', '[]', '"x"', '{"Addr":1}', '{"Addr":"db:5432","user":"app"}'])
    assert.equal(prefixOf('a/1', value), undefined, value);
});

test('a lone addr is a setting, unless its key has a lease', () => {
  assert.equal(prefixOf('app/redis', '{"addr":"redis:6379"}'), undefined);
  assert.equal(prefixOf('app/redis', '{"addr":"redis:6379"}', '7'), 'app/');
  assert.equal(prefixOf('app/redis', '{"op":0,"addr":"redis:6379"}'), 'app/');
});

test('metadata of any type becomes labels', () => {
  for (const json of ['null', '""', '{}']) assert.deepEqual(labelsOf(json), []);
  assert.deepEqual(labelsOf('0'), [['', '0']]);
  assert.deepEqual(labelsOf('["a",1]'), [
    ['', 'a'],
    ['', '1'],
  ]);
  assert.deepEqual(labelsOf('{"a":"b","c":{"d":1}}'), [
    ['a', 'b'],
    ['c', '{"d":1}'],
  ]);
  assert.equal(labelsOf('['.repeat(100_000) + ']'.repeat(100_000)).length, 1);
});

test("a service's labels list few values, and count many", () => {
  const labels = [3, 2, 1, 0].flatMap((n) => labelsOf(`{"zone":${n % 3},"pid":${n}}`));
  assert.deepEqual(mergeLabels([...labels, ...labelsOf('["a","b","a"]')]), [
    ['zone', '0, 1, 2'],
    ['pid', '4 values'],
    ['', 'a'],
    ['', 'b'],
  ]);
});
