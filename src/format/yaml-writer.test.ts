// Every string of a Kubernetes object reads back from the YAML as the same string.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { jsonTree } from './json-tree.js';
import fc from 'fast-check';
import { parse } from 'yaml';
import { type Tree, yamlText } from './yaml-writer.js';
import { SEED } from '../../test/harness/run-settings.js';

const EXAMPLES = [
  '*',
  '*.example.com',
  '*/5 * * * *',
  'y',
  'on',
  '.inf',
  '1:30',
  '0o7',
  'a\n\n',
  '',
  'k'.repeat(2000),
  'a\n \n',
  'a\n\tb\n  \nc',
];

test('strings survive as keys and values in YAML 1.1 and 1.2', () => {
  const property = fc.property(fc.string(), (text) => {
    const tree = new Map([[text, [text]]]);
    for (const version of ['1.1', '1.2'] as const) {
      assert.deepEqual(parse(`${yamlText(tree)}\n`, { version, mapAsMap: true }), tree);
    }
  });
  const examples = EXAMPLES.map((text): [string] => [text]);
  fc.assert(property, { seed: SEED, examples });
});

test('strings that only kubectl would read as numbers are quoted', () => {
  for (const text of ['0X1F', '0O7', '0B1', '9E_1', '-_1', '0_x1', '0b-1', '1_0.5e1_0'])
    assert.equal(yamlText([text]), `- "${text}"`);
  assert.equal(yamlText(['10.0.0.1', '--v=2', '100Mi']), '- 10.0.0.1\n- --v=2\n- 100Mi');
});

test('a deep tree reads back, and its indentation is bounded', () => {
  let tree: Tree = new Map(EXAMPLES.map((text) => [text, text]));
  for (let depth = 0; depth < 150; depth++)
    tree = depth % 3 === 0 ? [tree, 'a\nb'] : new Map([['a', tree]]);
  const text = yamlText(tree);
  assert.deepEqual(parse(`${text}\n`, { mapAsMap: true }), tree);
  assert.doesNotMatch(text, / {100}/);
});

test('a JSON number with an exponent is a number in YAML 1.1 too', () => {
  const text = yamlText(jsonTree('[1e-7, 1e+21, 1.5e10, -1E5, 12, true]'));
  assert.equal(text, '- 1.0e-7\n- 1.0e+21\n- 1.5e+10\n- -1.0e+5\n- 12\n- true');
});
