// Other valid encodings of a protobuf message, which a decoder must read as the same message.

import type { Random } from '../../../src/host/host.js';
import type { FieldDescription, MessageDescription } from '../../../src/wire/description.js';
import { Reader } from '../../../src/wire/protobuf.js';

export const ODDITIES = [
  'explicit defaults',
  'overwritten fields',
  'split messages',
  'unknown fields',
  'other wire types',
  'other order',
  'long varints',
  'wide values',
  'oneof set twice',
];

/** Encodes the message of the canonical `bytes` again, with the given ODDITIES at random places. */
export function unusualEncoding(
  description: MessageDescription,
  bytes: Uint8Array,
  random: Random,
  oddities: readonly string[] = ODDITIES,
): Uint8Array {
  const uses = (oddity) => oddities.includes(oddity) && random.below(2) === 0;
  return Uint8Array.from(new Encoder(random, uses).message(description, bytes).flat());
}

const isBlock = ({ type }: FieldDescription) => ['bytes', 'string', 'message'].includes(type);

class Encoder {
  private readonly random: Random;
  private readonly uses: (oddity: string) => boolean;

  constructor(random: Random, uses: (oddity: string) => boolean) {
    this.random = random;
    this.uses = uses;
  }

  /** Returns the encoded fields. Those of one number, or of one oneof, keep their order. */
  message(description: MessageDescription, bytes: Uint8Array): number[][] {
    const values = valuesOf(bytes);
    const queues = description.fields.map((field) => {
      const own = values.filter(({ number }) => number === field.number);
      if (own.length === 0) return this.absent(field);
      return own.flatMap(({ value }) => this.present(description, field, value));
    });
    if (this.uses('unknown fields')) queues.push([this.unknown()]);
    for (const field of description.fields)
      if (this.uses('other wire types'))
        queues.push([this.field(field.number, isBlock(field) ? 1n : [1])]);
    // The encoder's own order has the oneof last.
    const isLast = (i) => Number(description.fields[i]?.oneof !== undefined);
    const ordered = [...queues.keys()].sort((a, b) => isLast(a) - isLast(b)).map((i) => queues[i]);
    return this.uses('other order') ? this.interleave(ordered) : ordered.flat();
  }

  private absent(field: FieldDescription): number[][] {
    if (field.presence !== 'implicit' || field.repeated || field.type === 'message') return [];
    const zero = () => this.field(field.number, isBlock(field) ? [] : 0n);
    if (this.uses('overwritten fields')) return [this.decoy(field), zero()];
    return this.uses('explicit defaults') ? [zero()] : [];
  }

  private present(description: MessageDescription, field: FieldDescription, value): number[][] {
    const rivals = description.fields.filter(
      (other) => other !== field && other.oneof !== undefined && other.oneof === field.oneof,
    );
    const before =
      rivals.length > 0 && this.uses('oneof set twice')
        ? [this.decoy(rivals[this.random.below(rivals.length)])]
        : [];
    if (field.message === undefined) {
      if (!field.repeated && this.uses('overwritten fields')) before.push(this.decoy(field));
      return [...before, this.field(field.number, this.widened(field, value))];
    }
    const inner = this.message(field.message(), value);
    const cut = this.random.below(inner.length + 1);
    const parts =
      !field.repeated && this.uses('split messages')
        ? [inner.slice(0, cut), inner.slice(cut)]
        : [inner];
    return [...before, ...parts.map((part) => this.field(field.number, part.flat()))];
  }

  /** Any number but zero is true, and an enum ignores the high half. */
  private widened({ type }: FieldDescription, value) {
    if (!['bool', 'enum'].includes(type) || !this.uses('wide values')) return value;
    return type === 'bool' && this.random.below(2) === 0 ? 2n : value ^ (1n << 40n);
  }

  private decoy(field: FieldDescription): number[] {
    if (field.type === 'message') return this.field(field.number, []);
    return this.field(field.number, isBlock(field) ? [0x7a] : 1n);
  }

  private unknown(): number[] {
    const tag = (wireType) => this.varint(BigInt(999 * 8 + wireType));
    const forms = [
      this.field(999, 5n),
      this.field(999, [1, 2]),
      [...tag(5), 1, 2, 3, 4],
      [...tag(3), ...tag(4)],
    ];
    return forms[this.random.below(forms.length)];
  }

  private field(number: number, value): number[] {
    if (typeof value === 'bigint')
      return [...this.varint(BigInt(number * 8)), ...this.varint(value)];
    return [...this.varint(BigInt(number * 8 + 2)), ...this.varint(BigInt(value.length)), ...value];
  }

  private varint(value: bigint): number[] {
    const groups = [Number(value & 0x7fn)];
    for (let rest = value >> 7n; rest > 0n; rest >>= 7n) groups.push(Number(rest & 0x7fn));
    if (groups.length < 10 && this.uses('long varints') && this.random.below(3) === 0)
      groups.push(...Array(1 + this.random.below(10 - groups.length)).fill(0));
    return groups.map((group, i) => (i < groups.length - 1 ? group | 0x80 : group));
  }

  private interleave(queues: number[][][]): number[][] {
    const fields = [];
    for (;;) {
      const left = queues.filter((queue) => queue.length > 0);
      if (left.length === 0) return fields;
      fields.push(left[this.random.below(left.length)].shift());
    }
  }
}

function valuesOf(bytes: Uint8Array) {
  const reader = new Reader(bytes);
  const values = [];
  while (reader.at < reader.end) {
    const tag = reader.tag();
    values.push({ number: tag >>> 3, value: (tag & 7) === 2 ? reader.view() : reader.uint64() });
  }
  return values;
}
