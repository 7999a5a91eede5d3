// Broken JSON at the gateway's reader, in pieces as a socket brings it: it becomes a message or a
// complaint; a message can be decoded, is no larger than its text allows, and its own JSON is read
// as the same.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MessageDescription } from '../../../src/wire/description.js';
import { parseJson } from '../../../src/wire/json/json-read.js';
import { JsonValues } from '../../../src/wire/json/json-values.js';
import { goodTexts, jsonOf, REQUESTS, woundTokens } from '../../harness/inputs/json-texts.js';
import { fuzz, pick, wound } from '../../harness/inputs/inputs.js';
import { SEED } from '../../harness/run-settings.js';

const SAMPLES = 12;
const BODY_BYTES_MAX = 1_048_576;

/** The first value of the body; undefined: there is none, or it is broken. */
function firstValue(body: Uint8Array, cut: number): Uint8Array | undefined {
  const values = new JsonValues(BODY_BYTES_MAX);
  for (const piece of [body.subarray(0, cut), body.subarray(cut)]) {
    values.add(piece);
    const value = values.next();
    if (value !== undefined) return value;
    values.keep();
    assert.ok(values.heldBytes <= body.length);
  }
  const end = values.complaint === '' ? values.end() : 'cut';
  return typeof end === 'string' ? undefined : end;
}

function readAgain(description: MessageDescription, message: Uint8Array): Uint8Array | string {
  return parseJson(description, Buffer.from(jsonOf(description, message)));
}

test(`JSON: every request (SEED=${SEED})`, () => {
  const corpora = REQUESTS.map((description) => {
    return { description, good: goodTexts(description, SAMPLES, SEED) };
  });
  fuzz('JSON', 'are requests', (random) => {
    const { description, good } = pick(corpora, random);
    const text = pick(good, random);
    const tokens = random.chance(1, 2) ? woundTokens(text, random) : text;
    const bytes = Buffer.from(tokens);
    const body = random.chance(1, 3) ? wound(bytes, random) : bytes;
    const value = firstValue(body, random.below(body.length + 1));
    if (value === undefined) return false;
    const message = parseJson(description, value);
    if (typeof message === 'string') {
      assert.match(message, /^proto: /);
      return false;
    }
    // `-1` takes ten bytes.
    assert.ok(message.length <= 5 * value.length, `${message.length} of ${value.length}`);
    description.decode(message);
    const again = readAgain(description, message);
    assert.ok(typeof again !== 'string' && Buffer.compare(again, message) === 0, tokens);
    return true;
  });
});
