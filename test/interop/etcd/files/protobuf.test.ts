// The codec against Go's own generated types of etcd 3.7: the schemas, the bytes of random
// messages, and the verdict on broken ones. Whatever we let into the log must be readable for a Go
// member, so "Go refuses, we accept" is the failure that matters most; the other way round is one as
// well, except for the two refusals that are ours (see wire/protobuf.ts).

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import type { EnumDescription, MessageDescription } from '../../../../src/wire/description.js';
import { SERVICES } from '../../../../src/wire/gen/services.js';
import { ProtobufError } from '../../../../src/wire/protobuf.js';
import { textOf } from '../../../../src/wire/text.js';
import { mutate, randomFrom } from '../../../harness/inputs/protobuf-mutants.js';
import { MESSAGES, messageValues, type Values } from '../../../harness/inputs/protobuf-values.js';
import { askProgram, findInteropProgram, skipWithout } from '../../../harness/oracles.js';
import { countFrom, SEED } from '../../../harness/run-settings.js';

const program = findInteropProgram('protobufcheck');
const skip = skipWithout(program);
/** Messages and mutants per kind of message; PROTOBUF_RUNS=20000 for a long search. */
const RUNS = countFrom('PROTOBUF_RUNS', 60);
const MUTANTS_PER_MESSAGE = 5;

/** Request of etcd 2's store: 3.7 has no such message any more. */
const GONE = 'etcdserverpb.Request';
const KNOWN = MESSAGES.filter((description) => description.name !== GONE);

const ask = (lines: readonly string[]): string[] => askProgram(program ?? '', lines);

const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const bytesOf = (hex: string): Uint8Array => Uint8Array.from(Buffer.from(hex, 'hex'));

test('schemas, services and versions are those of Go', { skip }, () => {
  const theirs = ask(['describe']);
  assert.equal(theirs.pop(), 'end');
  const enums = new Set<EnumDescription>();
  const ours = KNOWN.map((description) => describeMessage(description, enums));
  for (const each of enums) ours.push(describeEnum(each));
  for (const service of SERVICES) {
    for (const method of service.methods) {
      const request = `${method.request.name},${method.clientStreaming}`;
      const response = `${method.response.name},${method.serverStreaming}`;
      ours.push(`method ${method.path} ${request} ${response} rest=${method.rest.join(',')}`);
    }
  }
  // EntryType is used by Entry and so on: every enum of the schema hangs on some field.
  assert.deepEqual(ours.map(inNumberOrder).sort(), theirs.map(inNumberOrder).sort());
});

function describeMessage(description: MessageDescription, enums: Set<EnumDescription>): string {
  const fields = description.fields.map((field) => {
    const target = field.message?.().name;
    if (field.enumeration !== undefined) enums.add(field.enumeration);
    const kind =
      target !== undefined
        ? `${field.type}:${target}`
        : field.enumeration !== undefined
          ? `enum:${field.enumeration.name}`
          : field.type;
    const since = `since=${field.since ?? ''}`;
    const where = `repeated=${field.repeated},oneof=${field.oneof ?? ''},${since}`;
    return `${field.name},${field.number},${field.jsonName},${kind},${where}`;
  });
  const head = `message ${description.name} ${description.syntax} since=${description.since ?? ''}`;
  return [head, ...fields].join(' ');
}

function describeEnum(description: EnumDescription): string {
  const values = description.values.map((value) => {
    return `${value.name},${value.number},since=${value.since ?? ''}`;
  });
  return [`enum ${description.name} since=${description.since ?? ''}`, ...values].join(' ');
}

/** raftpb's declaration order is ours; the order matters for nothing there. */
function inNumberOrder(line: string): string {
  if (!line.startsWith('message raftpb.')) return line;
  const [kind, name, syntax, since, ...fields] = line.split(' ');
  const number = (field: string): number => Number(field.split(',')[1]);
  fields.sort((a, b) => number(a) - number(b));
  return [kind, name, syntax, since, ...fields].join(' ');
}

test(`Go writes every message as we do (SEED=${SEED})`, { skip }, () => {
  const hexes: string[] = [];
  const lines: string[] = [];
  for (const description of KNOWN) {
    for (const values of sample(description)) {
      // Go's map order is the keys' order here; ours is the order of insertion.
      sortMaps(values);
      const hex = hexOf(description.encode(values));
      hexes.push(hex);
      lines.push(`code ${description.name} ${hex}`);
    }
  }
  const answers = ask(lines);
  for (const [i, hex] of hexes.entries()) assert.equal(answers[i], `ok ${hex}`, lines[i]);
});

function sortMaps(values: Values): void {
  for (const [name, value] of Object.entries(values)) {
    if (!(value instanceof Map)) continue;
    const keys = [...value.keys()].sort((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
    values[name] = new Map(keys.map((key) => [key, value.get(key)]));
  }
}

test(`Go judges broken messages as we do (SEED=${SEED})`, { skip }, () => {
  const random = randomFrom(SEED);
  const cases: { description: MessageDescription; bytes: Uint8Array; line: string }[] = [];
  for (const description of KNOWN) {
    for (const values of sample(description)) {
      const bytes = description.encode(values);
      for (let i = 0; i < MUTANTS_PER_MESSAGE; i++) {
        const mutant = mutate(bytes, random);
        cases.push({
          description,
          bytes: mutant,
          line: `code ${description.name} ${hexOf(mutant)}`,
        });
      }
    }
  }
  const answers = ask(cases.map((each) => each.line));
  const seen = { accepted: 0, malformed: 0, 'invalid-utf8': 0, 'counter-range': 0 };
  for (const [i, { description, bytes, line }] of cases.entries()) {
    const theirs = verdictOf(answers[i] ?? '');
    const ours = decodeOrKind(description, bytes);
    const kind = typeof ours === 'string' ? ours : 'accepted';
    seen[kind as keyof typeof seen]++;
    if (kind === 'counter-range') continue;
    assert.equal(kind, theirs.kind, line);
    // Their canonical bytes mean the same to us as the mutant does.
    if (typeof ours === 'object') {
      const again = description.decode(bytesOf(theirs.hex));
      sortMaps(ours as Values);
      sortMaps(again as Values);
      assert.equal(hexOf(description.encode(again)), hexOf(description.encode(ours)), line);
    }
  }
  assert.ok(seen.accepted > 100 && seen.malformed > 100 && seen['invalid-utf8'] > 0, String(seen));
});

function verdictOf(answer: string): { kind: string; hex: string } {
  if (answer.startsWith('ok ')) return { kind: 'accepted', hex: answer.slice(3) };
  if (answer.includes('invalid UTF-8')) return { kind: 'invalid-utf8', hex: '' };
  if (answer.includes('recursion')) return { kind: 'too-deep', hex: '' };
  assert.ok(answer.includes('cannot parse invalid wire-format data'), answer);
  return { kind: 'malformed', hex: '' };
}

function decodeOrKind(description: MessageDescription, bytes: Uint8Array): object | string {
  try {
    return description.decode(bytes);
  } catch (error) {
    if (error instanceof ProtobufError) return error.kind;
    throw error;
  }
}

test('corner cases of nesting: groups and transactions', { skip }, () => {
  const description = KNOWN.find((each) => each.name === 'etcdserverpb.PutRequest');
  assert.ok(description !== undefined);
  const groups = (depth: number): Uint8Array => {
    return Uint8Array.from({ length: 2 * depth }, (_, i) => (i < depth ? 0x0b : 0x0c));
  };
  for (const depth of [1, 9_999, 10_000, 10_001, 10_002, 10_003]) {
    const [answer = ''] = ask([`code ${description.name} ${hexOf(groups(depth))}`]);
    const ours = decodeOrKind(description, groups(depth));
    assert.equal(typeof ours === 'string' ? ours : 'accepted', verdictOf(answer).kind, `${depth}`);
  }
});

test(`Go prints messages as we do, but for its blanks (SEED=${SEED})`, { skip }, () => {
  const lines: string[] = [];
  const texts: string[] = [];
  for (const description of KNOWN) {
    if (description.name.startsWith('raftpb.')) continue; // printed in their declaration order
    for (const values of sample(description).slice(0, 10)) {
      lines.push(`text ${description.name} ${hexOf(description.encode(values))}`);
      texts.push(textOf(description, values));
    }
  }
  const answers = ask(lines);
  for (const [i, text] of texts.entries()) {
    const theirs = Buffer.from(answers[i]?.slice(3) ?? '', 'hex').toString('utf8');
    assert.equal(oneBlank(theirs), oneBlank(text), lines[i]);
  }
});

const oneBlank = (text: string): string => text.replaceAll(/ +/g, ' ');

function sample(description: MessageDescription): Values[] {
  return fc.sample(messageValues(description), { numRuns: RUNS, seed: SEED });
}
