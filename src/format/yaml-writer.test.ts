// Every string of a Kubernetes object reads back from the YAML as the same string.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { jsonTree } from './json-tree.js';
import fc from 'fast-check';
import { parse } from 'yaml';
import { type Tree, yamlText } from './yaml-writer.js';
import { byteStrings } from '../../test/harness/inputs/byte-strings.js';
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

test('a word is quoted only if it would read as a keyword or a number', () => {
  for (const text of ['e5', 'E-1', 'e_5', 'No', 'null', 'y'])
    assert.equal(yamlText(text), `"${text}"`);
  for (const text of ['etcd', 'name', '/a/b-1.c_d', 'f5']) assert.equal(yamlText(text), text);
});

/** The quoting rules of a one-line string, without the writer's shortcuts for ASCII. */
function inlineReference(text: string): string {
  const hidden = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}\ufffe\uffff]/gu;
  const quoted = JSON.stringify(text).replace(hidden, (character) => {
    const hex = character.codePointAt(0).toString(16);
    return hex.length > 4 ? `\\U${hex.padStart(8, '0')}` : `\\u${hex.padStart(4, '0')}`;
  });
  if (text.search(hidden) >= 0) return quoted;
  const isAmbiguous =
    /^[\s,:[\]{}#&*!|>'"%@`]|^[?-]( |$)|^(---|\.\.\.)|: | #|[\s:]$/.test(text) ||
    /^(~|null|true|false|yes|no|on|off|y|n|<<|=|[-+]?\.(inf|nan))$/i.test(text) ||
    /^[-+]?(0[box][-+]?[\da-f]*|[\d:]*(\.\d*)?(e[-+]?\d+)?)$/i.test(text.replaceAll('_', '')) ||
    /^\d{4}-\d\d?-\d\d?($|[t ])/i.test(text);
  if (!isAmbiguous) return text;
  return text.includes('"') && !text.includes("'") ? `'${text}'` : quoted;
}

test('arbitrary text is quoted exactly as the rules say', () => {
  const words = fc.string({ unit: fc.constantFrom(...'eEnoy/_.-+05x: '), maxLength: 4 });
  const property = fc.property(fc.oneof(words, byteStrings.map(String)), (text) => {
    assert.equal(yamlText(text), inlineReference(text));
  });
  fc.assert(property, { seed: SEED, numRuns: 2000 });
});
