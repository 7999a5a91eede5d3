// Random messages of every kind, made from the descriptions that the generator writes. Numbers lean
// towards the edges of varints; nesting stops after a few levels.

import fc from 'fast-check';
import * as authpb from '../../../src/wire/gen/authpb.js';
import * as etcdserverpb from '../../../src/wire/gen/etcdserverpb.js';
import * as health from '../../../src/wire/gen/health.js';
import * as leasepb from '../../../src/wire/gen/leasepb.js';
import * as membershippb from '../../../src/wire/gen/membershippb.js';
import * as mvccpb from '../../../src/wire/gen/mvccpb.js';
import * as raftpb from '../../../src/wire/gen/raftpb.js';
import * as snappb from '../../../src/wire/gen/snappb.js';
import * as v3electionpb from '../../../src/wire/gen/v3electionpb.js';
import * as v3lockpb from '../../../src/wire/gen/v3lockpb.js';
import * as walpb from '../../../src/wire/gen/walpb.js';
import type { FieldDescription, MessageDescription } from '../../../src/wire/description.js';

export type Values = Record<string, unknown>;

const MODULES: readonly Readonly<Record<string, unknown>>[] = [
  authpb,
  etcdserverpb,
  health,
  leasepb,
  membershippb,
  mvccpb,
  raftpb,
  snappb,
  v3electionpb,
  v3lockpb,
  walpb,
];

/** Every message of etcd that the generated modules describe. */
export const MESSAGES: readonly MessageDescription[] = MODULES.flatMap((module) =>
  Object.values(module).filter(isMessageDescription),
);

function isMessageDescription(value: unknown): value is MessageDescription {
  return typeof value === 'object' && value !== null && 'decode' in value && 'fields' in value;
}

const NESTING_MAX = 4;
const SURROGATES_FROM = 0xd800;
const SURROGATES = 0x800;
/** As the library's unit `binary`, which makes a table of all of Unicode first: that takes a second. */
const ANY_CHARACTER = fc
  .nat(0x10ffff - SURROGATES)
  .map((n) => String.fromCodePoint(n < SURROGATES_FROM ? n : n + SURROGATES));
const TEXT = fc.oneof(fc.string(), fc.string({ unit: ANY_CHARACTER, maxLength: 40 }));
const COUNTERS = [0, 1, 127, 128, 16383, 16384, 2 ** 28, 2 ** 31, 2 ** 32, 2 ** 35, 2 ** 53 - 1];
const IDENTITIES = COUNTERS.map(BigInt).concat([2n ** 56n - 1n, 2n ** 62n, 2n ** 63n - 1n]);

export function messageValues(description: MessageDescription, nesting = 0): fc.Arbitrary<Values> {
  const fields: Record<string, fc.Arbitrary<unknown>> = {};
  for (const field of description.fields) fields[field.property] = fieldValues(field, nesting);
  return fc
    .record({ fields: fc.record(fields), bits: fc.nat(0xffff), arm: fc.nat(10) })
    .map(({ fields: values, bits, arm }) => finish(description, values, { bits, arm }));
}

/** Keeps one arm of a oneof, and makes presence bits agree with the values. */
function finish(
  description: MessageDescription,
  values: Values,
  chance: { bits: number; arm: number },
): Values {
  const message = description.create() as Values;
  const arms = description.fields.filter((field) => field.oneof !== undefined);
  const kept = arms[chance.arm % (arms.length + 1)];
  let presence = 0;
  for (const field of description.fields) {
    if (field.oneof !== undefined && field !== kept) continue;
    message[field.property] = values[field.property];
    const wanted = (chance.bits & field.presenceBit) !== 0 || isSet(values[field.property]);
    if (wanted) presence |= field.presenceBit;
  }
  if ('presence' in message) message.presence = presence;
  return message;
}

function isSet(value: unknown): boolean {
  if (typeof value === 'string' || value instanceof Uint8Array) return value.length > 0;
  return Boolean(value);
}

function fieldValues(field: FieldDescription, nesting: number): fc.Arbitrary<unknown> {
  const target = field.message?.();
  if (field.type === 'map' && target !== undefined) {
    // The oracle keeps maps as plain objects, which put keys that look like indexes first.
    const key = TEXT.filter((drawn) => !/^\d+$/.test(drawn));
    const entries = fc.array(fc.tuple(key, messageValues(target, nesting + 1)), { maxLength: 3 });
    return entries.map((list) => new Map(list));
  }
  const isDeep = target !== undefined && nesting >= NESTING_MAX;
  if (field.repeated && isDeep) return fc.constant([]);
  if (isDeep) return fc.constant(undefined);
  const one =
    target === undefined ? scalarValues(field) : fc.oneof(messageValues(target, nesting + 1));
  const maxLength = target === undefined ? 4 : 2;
  if (field.repeated) return fc.array(one, { maxLength });
  if (target !== undefined || field.presence === 'optional') {
    return fc.option(one, { nil: undefined });
  }
  return one;
}

function scalarValues(field: FieldDescription): fc.Arbitrary<unknown> {
  if (field.type === 'bool') return fc.boolean();
  if (field.type === 'string') return TEXT;
  if (field.type === 'bytes') return bytesValues(field.kind === 'key');
  if (field.type === 'uint32') return fc.oneof(fc.constant(0), fc.nat(), fc.constant(2 ** 32 - 1));
  if (field.type === 'int32' || field.type === 'enum') {
    return fc.oneof(fc.nat(4), fc.integer());
  }
  if (field.kind === 'identity') return identityValues(field.type === 'int64');
  const signed = field.type === 'int64';
  const whole = fc.maxSafeNat();
  const magnitude = fc.oneof(fc.constantFrom(...COUNTERS), whole);
  return signed
    ? fc.oneof(
        magnitude,
        magnitude.map((n) => (n === 0 ? 0 : -n)),
      )
    : magnitude;
}

function bytesValues(isKey: boolean): fc.Arbitrary<unknown> {
  const bytes = fc.uint8Array({ maxLength: 40 });
  return isKey ? bytes.map((value) => Buffer.from(value).toString('latin1')) : bytes;
}

function identityValues(signed: boolean): fc.Arbitrary<bigint> {
  if (!signed) return fc.oneof(fc.constantFrom(...IDENTITIES), fc.bigInt(0n, 2n ** 64n - 1n));
  const any = fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n);
  return fc.oneof(fc.constantFrom(...IDENTITIES), any);
}
