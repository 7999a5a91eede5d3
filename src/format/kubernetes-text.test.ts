// Cases that Kubernetes' fixtures lack. test/interop/kubernetes compares with those.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from 'yaml';
import { newKeyValue } from '../wire/gen/mvccpb.js';
import { keyValueYaml, valueDiff, valueYaml } from './record-yaml.js';

const OPTIONS = { hex: false };
const varint = (n) => (n < 128 ? [n] : [(n % 128) + 128, ...varint(Math.floor(n / 128))]);
const integer = (number, value) => Buffer.from([...varint(number * 8), ...varint(value)]);
const decoded = (value) => parse(valueYaml(value, OPTIONS));

function field(number, ...parts) {
  const body = Buffer.concat(parts.map((part) => Buffer.from(part)));
  return Buffer.concat([Buffer.from([...varint(number * 8 + 2), ...varint(body.length)]), body]);
}

function stored(apiVersion, kind, ...fields) {
  const type = field(1, field(1, apiVersion), field(2, kind));
  return Buffer.concat([Buffer.from('k8s\0'), type, field(2, ...fields)]);
}

test('bytes are base64, also if they look like text or a message', () => {
  const entry = (name, bytes) => field(2, field(1, name), field(2, bytes));
  const secret = stored('v1', 'Secret', entry('a', 'hunter2'), entry('b', [8, 1]), entry('c', ''));
  assert.deepEqual(decoded(secret).data, { a: 'aHVudGVyMg==', b: 'CAE=', c: '' });
});

test('a string stays a string, also if it looks like a message', () => {
  const map = stored('v1', 'ConfigMap', field(2, field(1, 'a'), field(2, [8, 1])));
  assert.deepEqual(decoded(map).data, { a: '\b\x01' });
});

test('a Job has its completionMode, and keeps a pointer to zero', () => {
  const job = stored('batch/v1', 'Job', field(2, integer(7, 0), field(9, 'Indexed')));
  assert.deepEqual(decoded(job).spec, { backoffLimit: 0, completionMode: 'Indexed' });
});

test('a MicroTime always has six decimals', () => {
  const time = (number, nanoseconds) => field(number, integer(1, 60), integer(2, nanoseconds));
  const lease = stored('coordination.k8s.io/v1', 'Lease', field(2, time(3, 0), time(4, 12_000)));
  assert.deepEqual(decoded(lease).spec, {
    acquireTime: '1970-01-01T00:01:00.000000Z',
    renewTime: '1970-01-01T00:01:00.000012Z',
  });
});

test('an unknown field, or one of the wrong type, has its number for a name', () => {
  const fields = [integer(3, 7), field(90, 'a'), field(90, 'b'), field(91, integer(1, 2))];
  assert.deepEqual(decoded(stored('v1', 'Secret', ...fields)), {
    ...{ apiVersion: 'v1', kind: 'Secret' },
    ...{ 3: 7, 90: ['a', 'b'], 91: { 1: 2 } },
  });
});

test('a record names the field managers, and no last writer', () => {
  const created = field(17, field(1, 'helm'), field(4, integer(1, 60)));
  const scaled = field(17, field(1, 'kubectl'), field(8, 'scale'));
  const value = stored('apps/v1', 'Deployment', field(1, created, scaled));
  const record = parse(keyValueYaml(newKeyValue({ key: 'k', version: 1, value }), OPTIONS));
  assert.equal(record.last_writer, undefined);
  assert.deepEqual(record.field_managers, ['helm', 'kubectl']);
});

test('a CustomResourceDefinition is converted from v1beta1 to v1', () => {
  const definition = (version, spec) => ({
    apiVersion: `apiextensions.k8s.io/${version}`,
    kind: 'CustomResourceDefinition',
    spec,
  });
  const [schema, clientConfig] = [{ openAPIV3Schema: { type: 'object' } }, { caBundle: 'YQ==' }];
  const old = definition('v1beta1', {
    ...{ version: 'a', versions: [{ name: 'a' }, { name: 'b' }], preserveUnknownFields: false },
    ...{ validation: schema, additionalPrinterColumns: [{ JSONPath: '.a' }] },
    conversion: { strategy: 'Webhook', webhookClientConfig: clientConfig },
  });
  const shared = { schema, additionalPrinterColumns: [{ jsonPath: '.a' }] };
  const expected = definition('v1', {
    versions: ['a', 'b'].map((name) => ({ name, ...shared })),
    conversion: { strategy: 'Webhook', webhook: { clientConfig } },
  });
  assert.deepEqual(decoded(Buffer.from(JSON.stringify(old))), expected);
});

const repeated = (bytes, size) => Buffer.alloc(size - (size % bytes.length), bytes);
const nested = (depth, bytes) => (depth === 0 ? bytes : field(1, nested(depth - 1, bytes)));
/** Values of about the given size, at which a formatter could backtrack or repeat its work. */
const EXPENSIVE = {
  tabs: (size) => `["${'\\t'.repeat(size / 2)}\\n"]`,
  digits: (size) => `["${'1'.repeat(size)}x"]`,
  'blank lines': (size) => `["a${'\\n \\n\\n'.repeat(size / 7)}b"]`,
  'deep JSON': (size) => `${'['.repeat(199)}${'1,'.repeat(size / 2)}1${']'.repeat(199)}`,
  'deep unknown fields': (size) => stored('a/v1', 'A', nested(200, Buffer.alloc(size, 1))),
  'a long list': (size) => stored('v1', 'Pod', field(2, repeated(field(2), size))),
};

test('expensive values take linear time and space', () => {
  const size = 100_000;
  for (const [name, make] of Object.entries(EXPENSIVE)) {
    const value = Buffer.from(make(size));
    const start = process.cpuUsage();
    const diff = valueDiff({ before: Buffer.from('a'), after: value }, OPTIONS);
    assert.ok(diff.length < 50 * size, name);
    assert.ok(process.cpuUsage(start).user < 20 * size, name);
  }
});
