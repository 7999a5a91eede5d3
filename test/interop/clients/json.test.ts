// The JSON of the gateway against Go's own: what its decoder makes of a text, to the word of each
// complaint, and what its encoder writes of a message. The real gateway is these two around a call.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { createPrng } from '../../../src/host/prng.js';
import type { MessageDescription } from '../../../src/wire/description.js';
import { parseJson } from '../../../src/wire/json/json-read.js';
import { JsonValues } from '../../../src/wire/json/json-values.js';
import { JsonWriter } from '../../../src/wire/json/json-write.js';
import {
  goodTexts,
  REQUESTS,
  RESPONSES,
  withCamelNames,
  woundTokens,
} from '../../harness/inputs/json-texts.js';
import { messageValues } from '../../harness/inputs/protobuf-values.js';
import { wound } from '../../harness/inputs/inputs.js';
import { askProgram, findInteropProgram, skipWithout } from '../../harness/oracles.js';
import { countFrom, SEED } from '../../harness/run-settings.js';

const program = findInteropProgram('protobufcheck');
const skip = skipWithout(program);
/** Texts of each kind of message; JSON_RUNS=5000 for a long search. */
const RUNS = countFrom('JSON_RUNS', 100);
const BODY_BYTES_MAX = 4 * 1_048_576;

const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

interface Question {
  readonly description: MessageDescription;
  readonly json: Uint8Array;
}

/** As the gateway takes the first value of a body: the message, or a complaint. */
function read({ description, json }: Question): string {
  const values = new JsonValues(BODY_BYTES_MAX);
  values.add(json);
  const value = values.next() ?? (values.complaint === '' ? values.end() : values.complaint);
  if (value === 'nothing') return 'ok ';
  if (value === 'cut') return 'bad unexpected EOF';
  const message = typeof value === 'string' ? value : parseJson(description, value);
  return typeof message === 'string' ? `bad ${message}` : `ok ${hexOf(message)}`;
}

/** Their answer in our words: canonical bytes, and a plain space where Go rolls a die. */
function theirs({ description }: Question, answer: string): string {
  const [verdict, hex = ''] = answer.split(' ');
  const bytes = Buffer.from(hex, 'hex');
  if (verdict === 'ok') return `ok ${hexOf(description.encode(description.decode(bytes)))}`;
  return `bad ${bytes.toString('utf8').replaceAll('\u00a0', ' ')}`;
}

function questions(): Question[] {
  const random = createPrng(SEED);
  return REQUESTS.flatMap((description) =>
    goodTexts(description, RUNS, SEED).map((good) => {
      const spelled = random.chance(1, 2) ? withCamelNames(good) : good;
      const kind = random.below(4);
      const text = kind === 0 ? spelled : woundTokens(spelled, random);
      const json = Buffer.from(text, 'utf8');
      return { description, json: kind === 1 ? wound(json, random) : json };
    }),
  );
}

/** Go takes the number at the start of such a string and forgets the rest. */
const CUT_NUMBER = /^bad .*invalid value for u?int64 field \w+: "-?\d[-+.\w]*[^-+.\w"].*"$/s;

/** A string that is no text, for one reason or for two. */
const NO_TEXT = /^bad proto: (syntax error .* in string|unexpected EOF)$/s;

test(`Go reads every text as we do (SEED=${SEED})`, { skip }, () => {
  const all = questions();
  const lines = all.map((each) => `read ${each.description.name} ${hexOf(each.json)}`);
  const answers = askProgram(program ?? '', lines);
  let accepted = 0;
  for (const [i, each] of all.entries()) {
    const ours = read(each);
    if (ours.startsWith('ok')) accepted++;
    if (CUT_NUMBER.test(ours)) continue;
    const answer = theirs(each, answers[i] ?? '');
    if (NO_TEXT.test(ours) && NO_TEXT.test(answer)) continue;
    const text = Buffer.from(each.json).toString('utf8');
    assert.equal(ours, answer, `${each.description.name} ${text}`);
  }
  console.log(`JSON: read ${all.length} of ${all.length} as Go does, ${accepted} are requests`);
  assert.ok(accepted > all.length / 4 && accepted < all.length * 0.9);
});

/** Go puts a blank behind commas, or none: each build has its way. */
function compact(json: string): string {
  return json.replace(/("(?:[^"\\]|\\.)*")|\s+/g, (_all, text?: string) => text ?? '');
}

test(`Go writes every message as we do (SEED=${SEED})`, { skip }, () => {
  const random = createPrng(SEED);
  const all = RESPONSES.flatMap((description) =>
    fc
      .sample(messageValues(description), { numRuns: RUNS, seed: SEED })
      .map((each) => ({ description, bytes: description.encode(each) })),
  );
  const lines = all.map((each) => `write ${each.description.name} ${hexOf(each.bytes)}`);
  const answers = askProgram(program ?? '', lines);
  for (const [i, { description, bytes }] of all.entries()) {
    const border = random.below(bytes.length + 1);
    const chunks = [bytes.subarray(0, border), bytes.subarray(border)];
    const writer = new JsonWriter(description, chunks);
    let text = '';
    while (!writer.isDone()) text += writer.next();
    const [, hex = ''] = (answers[i] ?? '').split(' ');
    assert.equal(text, compact(Buffer.from(hex, 'hex').toString('utf8')), lines[i]);
  }
  console.log(`JSON: wrote ${all.length} of ${all.length} as Go does`);
});
