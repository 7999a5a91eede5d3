// Protocol Buffers, the wire format: what the generated modules in gen/ are built from.
//
// The generated code is straight-line: one switch over tags per message for decoding, one size pass
// and one write pass for encoding. Reader and Writer know lengths, varints and strings.
//
// A Writer fills its array from the end towards the start: a nested message is written first and
// its length is then known, so that each size is computed once however deep messages nest.
//
// What a Reader accepts is what Go's google.golang.org/protobuf accepts, to the bit: overlong
// varints up to ten bytes, unknown fields of any number, groups skipped, a known field with another
// wire type treated as unknown, the last of repeated scalars, repeated submessages merged. Bytes
// that enter the log are decoded by Go members too, and one that cannot decode an entry dies. Only
// two refusals are ours: nesting beyond PROTOBUF_DEPTH_MAX, and raft positions of 2^53 and more.
//
// Source: protobuf's encoding specification; protobuf-go impl/decode.go, protowire/wire.go.

import type { Arena } from '../base/arena.js';
import { assert } from '../base/assert.js';
import { EMPTY_BYTES, latin1, writeLatin1 } from '../base/bytes.js';
import { PROTOBUF_DEPTH_MAX, PROTOBUF_GROUP_DEPTH_MAX } from '../base/limits.js';
import { COUNTER_END } from '../base/units.js';
import { sizeText, textFromUtf8, utf8Kind, writeUtf8 } from './utf8.js';
import {
  int64Of,
  sizeHalves,
  sizeIdentity,
  sizeVarint,
  uint64Of,
  writeHalves,
  writeIdentity,
  writeVarint,
} from './varint.js';

export { isUtf8 } from './utf8.js';
export { sizeVarint, writeVarint } from './varint.js';

export type ProtobufErrorKind = 'malformed' | 'invalid-utf8' | 'too-deep' | 'counter-range';

/** Foreign bytes that are no message. The messages are Go's, since clients get to see them. */
export class ProtobufError extends Error {
  override readonly name = 'ProtobufError';
  readonly kind: ProtobufErrorKind;

  constructor(kind: ProtobufErrorKind) {
    super(MESSAGES[kind]);
    this.kind = kind;
  }
}

const MESSAGES: Readonly<Record<ProtobufErrorKind, string>> = {
  malformed: 'proto: cannot parse invalid wire-format data',
  'invalid-utf8': 'string field contains invalid UTF-8',
  'too-deep': 'proto: exceeded maximum recursion depth',
  'counter-range': 'proto: raft term or index is 2^53 or more',
};

/** High half of 2^53: a counter at or above it does not fit a number exactly. */
const COUNTER_END_HIGH = 0x20_0000;
const TWO_32 = 4294967296;

/** A place in foreign bytes, and the end of the message that is being read. */
export class Reader {
  readonly bytes: Uint8Array;
  at: number;
  /** End of the innermost open message; at <= end always. */
  end: number;
  private depthLeft: number;
  /**
   * Halves of the varint that `varint` read last, as signed 32-bit numbers: those are kept in the
   * object, larger ones would be boxed.
   */
  low = 0;
  high = 0;

  constructor(bytes: Uint8Array, at = 0, end = bytes.length) {
    this.bytes = bytes;
    this.at = at;
    this.end = end;
    this.depthLeft = PROTOBUF_DEPTH_MAX - 1;
  }

  /** Reads a tag: field number * 8 + wire type. */
  tag(): number {
    let tag = this.small();
    if (tag < 0) {
      this.varint();
      if (this.high !== 0) throw new ProtobufError('malformed');
      tag = this.low >>> 0;
    }
    if (tag < 8) throw new ProtobufError('malformed');
    return tag;
  }

  /**
   * Reads a varint below 2^28, which nearly all are; -1 (and nothing read) if it is longer or the
   * end is too near to be sure.
   */
  private small(): number {
    const bytes = this.bytes;
    const at = this.at;
    const end = this.end;
    if (at >= end) return -1;
    const a = bytes[at] as number;
    if (a < 0x80) {
      this.at = at + 1;
      return a;
    }
    // Near the end the slow way is safe; one check for all four bytes here.
    if (at + 3 >= end) return -1;
    const b = bytes[at + 1] as number;
    if (b < 0x80) {
      this.at = at + 2;
      return (a & 0x7f) | (b << 7);
    }
    const c = bytes[at + 2] as number;
    if (c < 0x80) {
      this.at = at + 3;
      return (a & 0x7f) | ((b & 0x7f) << 7) | (c << 14);
    }
    const d = bytes[at + 3] as number;
    if (d >= 0x80) return -1;
    this.at = at + 4;
    return (a & 0x7f) | ((b & 0x7f) << 7) | ((c & 0x7f) << 14) | (d << 21);
  }

  /** Reads a varint into `low` and `high`. */
  varint(): void {
    const bytes = this.bytes;
    const end = this.end;
    let at = this.at;
    let low = 0;
    let high = 0;
    for (let shift = 0; shift < 70; shift += 7) {
      if (at >= end) throw new ProtobufError('malformed');
      const byte = bytes[at++] as number;
      const bits = byte & 0x7f;
      if (shift < 28) low |= bits << shift;
      else if (shift === 28) {
        low |= bits << 28;
        high = bits >>> 4;
      } else high |= bits << (shift - 32);
      if (byte < 0x80) {
        // The tenth byte holds bit 63 alone.
        if (shift === 63 && byte > 1) throw new ProtobufError('malformed');
        this.at = at;
        this.low = low;
        this.high = high;
        return;
      }
    }
    throw new ProtobufError('malformed');
  }

  /** Anything but zero is true, whatever its length. */
  bool(): boolean {
    const small = this.small();
    if (small >= 0) return small !== 0;
    this.varint();
    return this.low !== 0 || this.high !== 0;
  }

  /** Reads int32 and enums: the low half, as Go cuts it. */
  int32(): number {
    const small = this.small();
    if (small >= 0) return small;
    this.varint();
    return this.low;
  }

  uint32(): number {
    const small = this.small();
    if (small >= 0) return small;
    this.varint();
    return this.low >>> 0;
  }

  /** Reads an int64 counter; beyond +-2^53 it saturates. */
  counter(): number {
    const small = this.small();
    if (small >= 0) return small;
    this.varint();
    const high = this.high;
    if (high >= COUNTER_END_HIGH) return COUNTER_END;
    if (high < -COUNTER_END_HIGH) return -COUNTER_END;
    return high * TWO_32 + (this.low >>> 0);
  }

  /** Reads a uint64 counter; beyond 2^53 it saturates. */
  unsignedCounter(): number {
    const small = this.small();
    if (small >= 0) return small;
    this.varint();
    const high = this.high >>> 0;
    return high >= COUNTER_END_HIGH ? COUNTER_END : high * TWO_32 + (this.low >>> 0);
  }

  /** Reads a raft term or index: a position of 2^53 or more is corruption, never a real one. */
  index(): number {
    const small = this.small();
    if (small >= 0) return small;
    this.varint();
    const high = this.high >>> 0;
    if (high >= COUNTER_END_HIGH) throw new ProtobufError('counter-range');
    return high * TWO_32 + (this.low >>> 0);
  }

  uint64(): bigint {
    const small = this.small();
    if (small >= 0) return small === 0 ? 0n : BigInt(small);
    this.varint();
    return uint64Of(this.high, this.low);
  }

  int64(): bigint {
    const small = this.small();
    if (small >= 0) return small === 0 ? 0n : BigInt(small);
    this.varint();
    return int64Of(this.high, this.low);
  }

  fixed32(): number {
    const start = this.at;
    this.skipBytes(4);
    return viewOf(this.bytes).getUint32(start, true);
  }

  fixed64(): bigint {
    const start = this.at;
    this.skipBytes(8);
    return viewOf(this.bytes).getBigUint64(start, true);
  }

  /** Reads a length and makes sure that so many bytes follow. */
  length(): number {
    let sizeBytes = this.small();
    if (sizeBytes < 0) {
      this.varint();
      if (this.high !== 0) throw new ProtobufError('malformed');
      sizeBytes = this.low >>> 0;
    }
    if (sizeBytes > this.end - this.at) throw new ProtobufError('malformed');
    return sizeBytes;
  }

  /** A view of the input, not a copy. */
  view(): Uint8Array {
    const sizeBytes = this.length();
    if (sizeBytes === 0) return EMPTY_BYTES;
    const start = this.at;
    this.at = start + sizeBytes;
    return new Uint8Array(this.bytes.buffer, this.bytes.byteOffset + start, sizeBytes);
  }

  /** Bytes as a latin1 string. */
  key(): string {
    const sizeBytes = this.length();
    const start = this.at;
    this.at = start + sizeBytes;
    return latin1(this.bytes, start, this.at);
  }

  /** A string, refused unless it is valid UTF-8. */
  text(): string {
    const sizeBytes = this.length();
    const start = this.at;
    this.at = start + sizeBytes;
    const kind = utf8Kind(this.bytes, start, this.at);
    if (kind === 'ascii') return latin1(this.bytes, start, this.at);
    if (kind === 'invalid') throw new ProtobufError('invalid-utf8');
    return textFromUtf8(this.bytes, start, this.at);
  }

  /** A string of a proto2 message: Go does not check those; invalid bytes become U+FFFD. */
  uncheckedText(): string {
    const sizeBytes = this.length();
    const start = this.at;
    this.at = start + sizeBytes;
    return textFromUtf8(this.bytes, start, this.at);
  }

  /** Enters a submessage; returns what `close` needs to leave it. */
  open(): number {
    const sizeBytes = this.length();
    if (--this.depthLeft < 0) throw new ProtobufError('too-deep');
    const outerEnd = this.end;
    this.end = this.at + sizeBytes;
    return outerEnd;
  }

  /** Leaves the submessage; what is left of it was read by then, or skipped. */
  close(outerEnd: number): void {
    this.depthLeft++;
    this.end = outerEnd;
  }

  /** Skips the value of an unknown field, whose tag was just read. */
  skip(tag: number): void {
    switch (tag & 7) {
      case 0:
        this.varint();
        return;
      case 1:
        this.skipBytes(8);
        return;
      case 2:
        this.skipBytes(this.length());
        return;
      case 3:
        this.skipGroup(tag >>> 3);
        return;
      case 5:
        this.skipBytes(4);
        return;
      default:
        throw new ProtobufError('malformed');
    }
  }

  private skipBytes(sizeBytes: number): void {
    if (sizeBytes > this.end - this.at) throw new ProtobufError('malformed');
    this.at += sizeBytes;
  }

  /** Groups are a dead feature, but an unknown one is legal: its end must match its start. */
  private skipGroup(firstNumber: number): void {
    const open = [firstNumber];
    while (open.length > 0) {
      this.varint();
      // Go allows field numbers up to 2^31-1 here, 2^29-1 outside of groups.
      const number = (this.high >>> 0) * 0x2000_0000 + (this.low >>> 3);
      if (number === 0 || number > 0x7fff_ffff) throw new ProtobufError('malformed');
      const wireType = this.low & 7;
      if (wireType === 3) {
        if (open.length > PROTOBUF_GROUP_DEPTH_MAX) throw new ProtobufError('malformed');
        open.push(number);
      } else if (wireType === 4) {
        if (open.pop() !== number) throw new ProtobufError('malformed');
        // The number does not matter for skipping: only the wire type is in these bits.
      } else this.skip(wireType);
    }
  }
}

/**
 * Where generated code writes to. The methods write in front of `at` and move it down; so a message
 * is written with its last field first. `writeM` of a generated module hides that: it starts at
 * `at` and leaves `at` behind what it wrote.
 */
export class Writer {
  readonly bytes: Uint8Array;
  at: number;

  constructor(bytes: Uint8Array, at = 0) {
    this.bytes = bytes;
    this.at = at;
  }

  /** One byte: a tag below 128 or a bool. */
  byte(value: number): void {
    this.bytes[--this.at] = value;
  }

  varint(value: number): void {
    const bytes = this.bytes;
    // Up to three bytes by hand: lengths and most counters. HOT: bench/suites/main.
    if (value < 0 || value >= 0x20_0000) {
      this.at -= sizeVarint(value);
      writeVarint(bytes, this.at, value);
    } else if (value < 0x80) {
      bytes[--this.at] = value;
    } else if (value < 0x4000) {
      this.at -= 2;
      bytes[this.at] = value | 0x80;
      bytes[this.at + 1] = value >>> 7;
    } else {
      this.at -= 3;
      bytes[this.at] = value | 0x80;
      bytes[this.at + 1] = (value >>> 7) | 0x80;
      bytes[this.at + 2] = value >>> 14;
    }
  }

  identity(value: bigint): void {
    const sizeBytes = sizeIdentity(value);
    this.at -= sizeBytes;
    writeIdentity(this.bytes, this.at, value);
  }

  fixed32(value: number): void {
    this.at -= 4;
    viewOf(this.bytes).setUint32(this.at, value, true);
  }

  fixed64(value: bigint): void {
    this.at -= 8;
    viewOf(this.bytes).setBigUint64(this.at, value, true);
  }

  halves(high: number, low: number): void {
    this.at -= sizeHalves(high, low);
    writeHalves(this.bytes, this.at, high, low);
  }

  block(value: Uint8Array): void {
    this.at -= value.length;
    this.bytes.set(value, this.at);
    this.varint(value.length);
  }

  key(value: string): void {
    this.at -= value.length;
    writeLatin1(value, this.bytes, this.at);
    this.varint(value.length);
  }

  text(value: string): void {
    const sizeBytes = sizeText(value);
    this.at -= sizeBytes;
    if (sizeBytes === value.length) writeLatin1(value, this.bytes, this.at);
    else writeUtf8(value, this.bytes, this.at);
    this.varint(sizeBytes);
  }
}

export function viewOf({ buffer, byteOffset, byteLength }: Uint8Array): DataView {
  return new DataView(buffer, byteOffset, byteLength);
}

/** A Writer over a new array of `sizeBytes` bytes, standing at its end. */
export function writerOf(sizeBytes: number, arena?: Arena): Writer {
  const bytes = arena === undefined ? new Uint8Array(sizeBytes) : arena.take(sizeBytes);
  return new Writer(bytes, sizeBytes);
}

/** The array that `writerOf` made, once it is full. */
export function written(writer: Writer): Uint8Array {
  assert(writer.at === 0, 'a message was sized differently from what was written');
  return writer.bytes;
}
