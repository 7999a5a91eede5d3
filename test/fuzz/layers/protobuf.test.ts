// Broken protobuf at the decoder of every message that we have: it reads the bytes or refuses them
// with a ProtobufError; what it read can be written, is read again as the same, and is not larger
// than its input allows.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import type { MessageDescription } from '../../../src/wire/description.js';
import { ProtobufError } from '../../../src/wire/protobuf.js';
import { textOf } from '../../../src/wire/text.js';
import { MESSAGES, messageValues } from '../../harness/inputs/protobuf-values.js';
import { fuzz, pick } from '../../harness/inputs/inputs.js';
import { brokenMessage } from '../../harness/inputs/messages.js';
import { SEED } from '../../harness/run-settings.js';

const SAMPLES = 12;

interface Corpus {
  readonly description: MessageDescription;
  readonly valid: readonly Uint8Array[];
}

function corpora(): Corpus[] {
  return MESSAGES.map((description) => {
    const values = fc.sample(messageValues(description), { numRuns: SAMPLES, seed: SEED });
    return { description, valid: values.map((each) => description.encode(each)) };
  });
}

function decoded(description: MessageDescription, bytes: Uint8Array): object | undefined {
  try {
    return description.decode(bytes);
  } catch (error) {
    if (error instanceof ProtobufError) return undefined;
    throw error;
  }
}

test(`protobuf: every message (SEED=${SEED})`, () => {
  const all = corpora();
  fuzz('protobuf', 'are messages', (random, place) => {
    const corpus = all[place % all.length] as Corpus;
    const { description } = corpus;
    const bytes = brokenMessage(corpus.valid, pick(all, random).valid, random);
    const message = decoded(description, bytes);
    if (message === undefined) return false;
    const written = description.encode(message);
    // A packed number of a byte is two unpacked, a negative one of five bytes takes ten.
    assert.ok(written.length <= 4 * bytes.length + 16, `${written.length} of ${bytes.length}`);
    assert.ok(sameBytes(description.encode(description.decode(written)), written));
    if (random.below(16) === 0) textOf(description, message);
    return true;
  });
});

function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  return Buffer.compare(a, b) === 0;
}
