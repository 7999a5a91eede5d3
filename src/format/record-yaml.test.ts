// The documents of `-w yaml` parse back to the stored bytes, and contain nothing that a terminal acts on.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { parse } from 'yaml';
import { byteStrings } from '../../test/harness/inputs/byte-strings.js';
import { SEED } from '../../test/harness/run-settings.js';
import { newKeyValue } from '../wire/gen/mvccpb.js';
import { eventYaml, keyValueYaml, valueDiff, valueYaml } from './record-yaml.js';

const OPTIONS = { hex: false };
const HIDDEN = /(?![\t\n])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\ufffe\uffff]/u;
const PIECES = [
  ...[
    '\n',
    '\n',
    ' ',
    '  ',
    '\t',
    '\r',
    '\0',
    '\x1b[2J',
    '\x7f',
    '\x85',
    '\x9b',
    '\u2028',
    '\u202e',
  ],
  ...[
    '\ufeff',
    '\uffff',
    '\u{e0041}',
    'é',
    '---',
    '...',
    '#',
    ': ',
    '- ',
    '"',
    "'",
    '\\',
    '|',
    '<<',
  ],
  ...['a', 'yes', '1', '~', '!!binary ', '%', 'k8s\0'],
];
const texts = fc.array(fc.constantFrom(...PIECES)).map((pieces) => pieces.join(''));
const bytes = fc.oneof(
  texts.map((text) => Buffer.from(text)),
  fc.uint8Array().map((array) => Buffer.from(array)),
);
const yamlOf = (text) => valueYaml(Buffer.from(text), OPTIONS);

test('any key and value parse back to their bytes', () => {
  const property = fc.property(bytes, bytes, (key, value) => {
    fc.pre(!/^\s*[[{]/.test(value.toString()));
    const kv = newKeyValue({ key: key.toString('latin1'), value, version: 1 });
    const [record, alone] = [keyValueYaml(kv, OPTIONS), valueYaml(value, OPTIONS)];
    assert.doesNotMatch(record + alone + valueDiff({ before: key, after: value }, OPTIONS), HIDDEN);
    for (const version of ['1.1', '1.2']) {
      const parsed = parse(`${record}\n`, { version });
      const found = [parsed.key, parsed.value, parse(`${alone}\n`, { version })];
      assert.deepEqual(
        found.map((one) => Buffer.from(one)),
        [key, value, value],
      );
    }
  });
  fc.assert(property, { seed: SEED, numRuns: 500 });
});

test('JSON becomes YAML with the same contents', () => {
  const nested = fc.dictionary(
    texts,
    fc.oneof(texts, fc.array(texts), fc.jsonValue({ maxDepth: 2 })),
  );
  const property = fc.property(nested, (object) => {
    const json = JSON.stringify(object);
    assert.doesNotMatch(yamlOf(json), HIDDEN);
    assert.deepEqual(parse(`${yamlOf(json)}\n`, { merge: true }), JSON.parse(json));
  });
  fc.assert(property, { seed: SEED });
});

test('a custom resource keeps its digits and the order of its names', () => {
  assert.equal(
    yamlOf('{"apiVersion":"a/v1","kind":"A","spec":{"id":9007199254740993,"2":[],"1":1.50}}'),
    '---\napiVersion: a/v1\nkind: A\nspec:\n  id: 9007199254740993\n  "2": []\n  "1": 1.50',
  );
});

test('JSON that YAML cannot represent stays text', () => {
  for (const json of ['{"a":1,"a":2}', '['.repeat(5000) + ']'.repeat(5000), '{"a":'])
    assert.equal(parse(yamlOf(json)), json);
});

test('an encrypted value says so', () => {
  const value = Buffer.from('k8s:enc:aescbc:v1:key1:abc');
  const record = parse(keyValueYaml(newKeyValue({ key: 'k', value, version: 1 }), OPTIONS));
  assert.equal(record.encrypted, 'by kube-apiserver with aescbc:v1 (key1); read it with kubectl');
  assert.deepEqual(record.value, value);
  assert.match(
    yamlOf('k8s:enc:kms:v2:\x1b\n:'),
    /^---\n# encrypted by kube-apiserver; .*\n!!binary \S+$/,
  );
});

test('a deletion has no value, and may have the previous one', () => {
  const kv = newKeyValue({ key: 'k', modRevision: 3 });
  const prevKv = newKeyValue({ key: 'k', version: 1, lease: 255n, value: Buffer.from('v') });
  assert.deepEqual(parse(eventYaml({ kv, prevKv }, OPTIONS)), {
    ...{ type: 'DELETE', key: 'k', mod_revision: 3 },
    prev_kv: { key: 'k', version: 1, lease: 'ff', value: 'v' },
  });
});

test('a diff has three lines of context around each change', () => {
  const [before, after] = ['abcdefghijkl', 'Abcdefghijk'].map((text) =>
    Buffer.from([...text].join('\n')),
  );
  const diff = valueDiff({ before, after }, OPTIONS);
  assert.equal(diff.replaceAll('\n', ','), '@@,-a,+A, b, c, d,@@, i, j, k,-l');
  assert.equal(valueDiff({ before, after: before }, OPTIONS), '');
});

test('a key of arbitrary bytes is shown like the same bytes as a value', () => {
  const property = fc.property(byteStrings, fc.boolean(), (arbitrary, hex) => {
    // The slash rules out the formats that only values have.
    const value = Buffer.concat([Buffer.from('/'), arbitrary]);
    const text = keyValueYaml(newKeyValue({ key: value.toString('latin1'), value, version: 1 }), {
      hex,
    });
    const [key, shown] = text.slice('---\nkey:'.length).split('\nversion: 1\nvalue:');
    assert.equal(key, shown);
  });
  fc.assert(property, { seed: SEED, numRuns: 500 });
});
