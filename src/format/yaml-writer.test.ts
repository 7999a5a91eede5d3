// Every string of a Kubernetes object reads back from the YAML as the same string.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { parse } from 'yaml';
import { yamlText } from './yaml-writer.js';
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
