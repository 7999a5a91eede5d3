// An answer in protobuf's JSON, made from the bytes of its message, piece by piece: an answer may
// be as large as the database, and nobody needs all of its text at once, nor that of a large value.
//
// The bytes are our own, so fields come in the order of their numbers, which in every response is
// also that of their declaration, and repeated ones stand together. Fields keep the names of the
// schema, 64 bits are strings, bytes are base64, enums are names; a default is left out.
//
// No recursion: there is a frame for each open message.
// Source: the JSON mapping of proto3; the forms that etcd 3.7's gateway chooses.

import { encodeBase64 } from '../../base/base64.js';
import { EMPTY_BYTES, fromUtf8 } from '../../base/bytes.js';
import { JSON_PIECE_CHARACTERS } from '../../base/limits.js';
import { ChunkReader } from './chunk-reader.js';
import type { FieldDescription, MessageDescription } from '../description.js';
import { sizeText } from '../utf8.js';
import { int64Of, uint64Of } from '../varint.js';

/** Bytes whose base64 is a piece of usual size; threes, so that it needs no padding. */
const VALUE_PIECE_BYTES = 3 * Math.floor(JSON_PIECE_CHARACTERS / 4);

/** An open message. */
interface Frame {
  readonly description: MessageDescription;
  /** Where it ends, counted from the start of the whole. */
  readonly end: number;
  isEmpty: boolean;
  /** The repeated field whose list is open. */
  list: FieldDescription | undefined;
}

export class JsonWriter {
  private readonly reader: ChunkReader;
  private readonly quote: (text: string) => string;
  private readonly frames: Frame[] = [];
  /** What is written, but not given out. */
  private text = '';
  /** The rest of a value that is longer than a piece. */
  private value: Uint8Array = EMPTY_BYTES;
  /** While measuring: the size of the base64 that the current piece leaves out. */
  private omittedBytes: number | undefined;

  /** `quote`: `quotedJson`, or what makes strings safe inside of pages. */
  constructor(
    description: MessageDescription,
    chunks: readonly Uint8Array[],
    quote: (text: string) => string = quotedJson,
    tailBytes = 0,
  ) {
    this.reader = new ChunkReader(chunks, tailBytes);
    this.quote = quote;
    this.open(description, this.reader.sizeBytes);
  }

  /** Bytes of the message that are not written yet. */
  get leftBytes(): number {
    return this.reader.sizeBytes - this.reader.position + this.value.length;
  }

  /** Those of them that have been received. */
  get bufferedBytes(): number {
    return this.reader.receivedBytes - this.reader.position + this.value.length;
  }

  /** Adds a part of the tail, which must end between two fields. */
  append(chunks: readonly Uint8Array[]): void {
    this.reader.append(chunks);
  }

  needsInput(): boolean {
    return this.reader.receivedBytes < this.reader.sizeBytes && this.bufferedBytes === 0;
  }

  isDone(): boolean {
    return this.frames.length === 0;
  }

  /** The next piece of the text: of usual size, unless the input ends. */
  next(): string {
    const { frames, reader } = this;
    while (this.text.length < JSON_PIECE_CHARACTERS) {
      const frame = frames[frames.length - 1];
      if (frame === undefined || this.needsInput()) break;
      if (this.value.length > 0) this.continueValue();
      else if (reader.position < frame.end) this.field(frame);
      else {
        frames.pop();
        this.text += frame.list === undefined ? '}' : ']}';
      }
    }
    const { text } = this;
    this.text = '';
    return text;
  }

  /**
   * Like `next`, but returns only the size of the piece in UTF-8. Values are neither encoded nor
   * copied, so a piece can be much larger. A writer either measures or writes.
   */
  measureNext(): number {
    this.omittedBytes = 0;
    const text = this.next();
    return sizeText(text) + this.omittedBytes;
  }

  private open(description: MessageDescription, end: number): void {
    this.frames.push({ description, end, isEmpty: true, list: undefined });
    this.text += '{';
  }

  private field(frame: Frame): void {
    const { reader } = this;
    const tag = reader.number().tag();
    const field = frame.description.fields.find((each) => each.number === tag >>> 3);
    // A newer member wrote it into a record that we pass on.
    if (field === undefined) return reader.skip(tag);
    const description = field.message?.();
    if (description !== undefined) {
      const sizeBytes = reader.length();
      this.name(frame, field);
      this.open(description, reader.position + sizeBytes);
      return;
    }
    const isBlock = field.type === 'bytes' || field.type === 'string';
    if (!isBlock && (tag & 7) === 2) return this.packed(frame, field);
    // In a list or a choice also nothing is said.
    const isSaid = field.repeated || field.presence === 'oneof';
    const value = isBlock ? this.block(field) : this.number(field, isSaid);
    if (value === '' && !isSaid) return;
    this.name(frame, field);
    this.text += value === '' ? '""' : value;
  }

  /** Numbers of a list in one piece. */
  private packed(frame: Frame, field: FieldDescription): void {
    const sizeBytes = this.reader.length();
    const end = this.reader.position + sizeBytes;
    while (this.reader.position < end) {
      this.name(frame, field);
      this.text += this.number(field, true);
    }
  }

  /** What stands before a value, with the end of a list that was open. */
  private name(frame: Frame, field: FieldDescription): void {
    if (frame.list === field) {
      this.text += ',';
      return;
    }
    if (frame.list !== undefined) this.text += ']';
    this.text += `${frame.isEmpty ? '' : ','}"${field.name}":${field.repeated ? '[' : ''}`;
    frame.list = field.repeated ? field : undefined;
    frame.isEmpty = false;
  }

  /** '' stands for nothing, here and below. */
  private block(field: FieldDescription): string {
    if (this.omittedBytes !== undefined && field.type === 'bytes') {
      const sizeBytes = this.reader.skipBlock();
      this.omittedBytes += 4 * Math.ceil(sizeBytes / 3);
      return sizeBytes === 0 ? '' : '""';
    }
    const bytes = this.reader.block();
    if (bytes.length === 0) return '';
    if (field.type !== 'bytes') return this.quote(fromUtf8(bytes));
    if (bytes.length <= VALUE_PIECE_BYTES) return `"${encodeBase64(bytes, 'standard')}"`;
    this.value = bytes;
    return '"';
  }

  private continueValue(): void {
    const { value } = this;
    this.text += encodeBase64(value.subarray(0, VALUE_PIECE_BYTES), 'standard');
    this.value = value.subarray(VALUE_PIECE_BYTES);
    if (this.value.length === 0) this.text += '"';
  }

  private number(field: FieldDescription, isZeroSaid: boolean): string {
    const reader = this.reader.number();
    reader.varint();
    const { low, high } = reader;
    if (low === 0 && high === 0 && !isZeroSaid) return '';
    if (field.type === 'bool') return low === 0 ? 'false' : 'true';
    if (field.enumeration !== undefined) {
      const { values } = field.enumeration;
      const name = values.find((value) => value.number === low)?.name;
      return name === undefined ? String(low) : `"${name}"`;
    }
    if (field.type === 'uint32') return String(low >>> 0);
    if (field.type === 'int32') return String(low);
    if (high === 0) return `"${low >>> 0}"`;
    return `"${field.type === 'uint64' ? uint64Of(high, low) : int64Of(high, low)}"`;
  }
}

/** A string as protobuf's JSON has it, which escapes what it must. */
function quotedJson(text: string): string {
  return JSON.stringify(text);
}

/** The same as Go's own JSON has it: whatever would end a script in a page is escaped, too. */
export function quotedForPages(text: string): string {
  return escapedForPages(quotedJson(text));
}

/** The same for JSON text. A callback for each match would be several times slower. */
export function escapedForPages(json: string): string {
  return json
    .replace(/</g, '\\u003c')
    .replace(/>/g, '\\u003e')
    .replace(/&/g, '\\u0026')
    .replace(/\u2028/g, '\\u2028')
    .replace(/\u2029/g, '\\u2029');
}
