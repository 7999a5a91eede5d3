// Every message against an independent codec (protobuf-es): random values must give the same bytes,
// and both must read from them the same fields. Where the bytes of Go differ from those of
// protobuf-es, the golden tables in src/wire/gen.test.ts and the interop test decide.

import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { type DescField, fromBinary, toBinary } from '@bufbuild/protobuf';
import { reflect } from '@bufbuild/protobuf/reflect';
import fc from 'fast-check';
import type { FieldDescription, MessageDescription } from '../../src/wire/description.js';
import { readSchema } from '../../tools/generate/gen-proto.js';
import { oracleMessage, oracleRegistry } from './protobuf-oracle.js';
import { MESSAGES, messageValues, type Values } from '../harness/inputs/protobuf-values.js';
import { countFrom, SEED } from '../harness/run-settings.js';

const ROOT = join(dirname(fileURLToPath(import.meta.url)), '..', '..', '..');
const registry = oracleRegistry(readSchema(ROOT));
const RUNS = countFrom('PROTOBUF_RUNS', 40);

test(`every message is read and written as protobuf-es does (SEED=${SEED})`, () => {
  assert.ok(MESSAGES.length > 120, 'all messages are described');
  for (const description of MESSAGES) {
    fc.assert(
      fc.property(messageValues(description), (values) => compare(description, values)),
      { numRuns: RUNS, seed: SEED },
    );
  }
});

function compare(description: MessageDescription, values: Values): void {
  const bytes = description.encode(values);
  const desc = oracleMessage(registry, description.name);
  const theirs = fromBinary(desc, bytes);
  const rewritten = toBinary(desc, theirs);
  if (!writesOneofEarlier(description)) assert.equal(hex(rewritten), hex(bytes), description.name);
  else assert.deepEqual(plain(description.decode(rewritten)), plain(values));
  compareFields(description, values, reflect(desc, theirs));
  assert.deepEqual(plain(description.decode(bytes)), plain(values));
}

/**
 * Go, and so we, write a oneof behind all other fields; protobuf-es in its place. That shows where
 * a message has fields behind its oneof, or holds such a message.
 */
function writesOneofEarlier(description: MessageDescription, seen = new Set<unknown>()): boolean {
  if (seen.has(description)) return false;
  seen.add(description);
  const numbers = (isOneof: boolean): number[] =>
    description.fields
      .filter((field) => (field.oneof !== undefined) === isOneof)
      .map((field) => field.number);
  if (Math.max(0, ...numbers(false)) > Math.min(Infinity, ...numbers(true))) return true;
  const inner = description.fields.flatMap((field) => field.message?.() ?? []);
  return inner.some((each) => writesOneofEarlier(each, seen));
}

type Reflected = ReturnType<typeof reflect>;

/** Our object and theirs hold the same values under the same names. */
function compareFields(description: MessageDescription, ours: Values, theirs: Reflected): void {
  for (const field of description.fields) {
    const desc = theirs.fields.find((each) => each.number === field.number) as DescField;
    assert.equal(desc.name, field.name);
    const value = ours[field.property];
    if (field.type === 'map') continue; // compared through the bytes
    if (value === undefined) assert.equal(theirs.isSet(desc), false, field.name);
    else if (Array.isArray(value)) {
      const list = [...(theirs.get(desc) as Iterable<unknown>)];
      assert.equal(list.length, value.length);
      for (const [i, each] of value.entries()) compareValue(field, each, list[i]);
    } else compareValue(field, value, theirs.get(desc));
  }
}

function compareValue(field: FieldDescription, ours: unknown, theirs: unknown): void {
  const target = field.message?.();
  // A reflected message field is reflected in turn.
  if (target !== undefined) return compareFields(target, ours as Values, theirs as Reflected);
  if (field.kind === 'key') ours = Buffer.from(String(ours), 'latin1');
  if (ours instanceof Uint8Array) assert.equal(hex(ours), hex(theirs as Uint8Array), field.name);
  else if (typeof theirs === 'bigint') assert.equal(BigInt(ours as number), theirs, field.name);
  else assert.equal(ours, theirs, field.name);
}

/** Views of a larger buffer and arrays of their own compare alike as plain hex. */
function plain(value: unknown): unknown {
  if (value instanceof Uint8Array) return hex(value);
  if (value instanceof Map) return [...value].map(([key, each]) => [key, plain(each)]);
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, plain(each)]));
}

function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}
