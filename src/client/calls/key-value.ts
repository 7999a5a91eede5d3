// A key with its value, as programs read it.

import { bytesEqual, fromLatin1, fromUtf8, latin1, utf8 } from '../../base/bytes.js';
import type { KeyValue as Message } from '../../wire/gen/mvccpb.js';
import { keyText } from './keys.js';
import { Printable } from './printable.js';
import type { Bytes } from './ownership.js';

/** The base64 fields are present only if the text would lose bytes. */
export interface KeyValueJson {
  readonly key: string;
  readonly keyBase64?: string;
  readonly value: string;
  readonly valueBase64?: string;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  readonly lease: string;
}

export class KeyValue extends Printable {
  /** As text; for keys that are no UTF-8 take `keyBytes`. */
  readonly key: string;
  readonly value: Bytes;
  /** Revision of the store in which the key was made, and that of its last change. */
  readonly createRevision: number;
  readonly modRevision: number;
  /** Changes since it was made, from 1. */
  readonly version: number;
  /** 0n: none. */
  readonly lease: bigint;
  private readonly byteKey: string;

  /** `prefix`: of the key space that the program works in; it does not see it. */
  constructor(message: Message, prefix: string) {
    super();
    this.byteKey = message.key.slice(prefix.length);
    this.key = keyText(this.byteKey);
    this.value = new Uint8Array(message.value);
    this.createRevision = message.createRevision;
    this.modRevision = message.modRevision;
    this.version = message.version;
    this.lease = message.lease;
  }

  get keyBytes(): Bytes {
    return fromLatin1(this.byteKey);
  }

  /** The value as text. */
  get text(): string {
    return fromUtf8(this.value);
  }

  /** The value parsed as JSON; throws a SyntaxError if it is none. */
  json<Parsed = unknown>(): Parsed {
    return JSON.parse(this.text);
  }

  toJSON(): KeyValueJson {
    const { key, text, value, createRevision, modRevision, version } = this;
    return {
      key,
      ...(bytesEqual(utf8(key), this.keyBytes) ? {} : { keyBase64: btoa(this.byteKey) }),
      value: text,
      ...(bytesEqual(utf8(text), value) ? {} : { valueBase64: btoa(latin1(value)) }),
      createRevision,
      modRevision,
      version,
      lease: String(this.lease),
    };
  }

  /** The value as text, so that a template string or `Number()` does what it appears to do. */
  override toString(): string {
    return this.text;
  }
}

export function keyValueOf(message: Message | undefined, prefix: string): KeyValue | undefined {
  return message === undefined ? undefined : new KeyValue(message, prefix);
}
