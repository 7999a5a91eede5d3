// Made by tools/generate/gen-proto.ts from proto/mvccpb.proto: change those and run `npm run gen`.
//
// Per message M: newM, sizeM, encodeM, writeM, decodeM for everybody; mergeM and prependM for
// the other generated modules; MDescription for code that walks over fields.

import { type Arena } from '../../base/arena.js';
import { EMPTY_BYTES } from '../../base/bytes.js';
import { describeMessage, type EnumDescription, type MessageDescription as DescriptionOf } from '../description.js';
import { Reader, type Writer, writerOf, written } from '../protobuf.js';
import { sizeBlock, sizeIdentity, sizeVarint } from '../varint.js';

export const EventType = {
  put: 0,
  delete: 1,
} as const;

export const EventTypeDescription: EnumDescription = {
  name: 'mvccpb.Event.EventType',
  since: undefined,
  values: [
    { name: 'PUT', number: 0, since: undefined },
    { name: 'DELETE', number: 1, since: undefined },
  ],
};

export interface KeyValue {
  key: string;
  createRevision: number;
  modRevision: number;
  version: number;
  value: Uint8Array;
  lease: bigint;
}

export function newKeyValue(init?: Partial<KeyValue>): KeyValue {
  if (init === undefined) {
    return {
      key: '',
      createRevision: 0,
      modRevision: 0,
      version: 0,
      value: EMPTY_BYTES,
      lease: 0n,
    };
  }
  return {
    key: init.key ?? '',
    createRevision: init.createRevision ?? 0,
    modRevision: init.modRevision ?? 0,
    version: init.version ?? 0,
    value: init.value ?? EMPTY_BYTES,
    lease: init.lease ?? 0n,
  };
}

export function sizeKeyValue(m: KeyValue): number {
  let n = 0;
  if (m.key.length !== 0) n += 1 + sizeBlock(m.key.length);
  if (m.createRevision !== 0) n += 1 + sizeVarint(m.createRevision);
  if (m.modRevision !== 0) n += 1 + sizeVarint(m.modRevision);
  if (m.version !== 0) n += 1 + sizeVarint(m.version);
  if (m.value.length !== 0) n += 1 + sizeBlock(m.value.length);
  if (m.lease !== 0n) n += 1 + sizeIdentity(m.lease);
  return n;
}

export function prependKeyValue(m: KeyValue, w: Writer): void {
  if (m.lease !== 0n) {
    w.identity(m.lease);
    w.byte(48);
  }
  if (m.value.length !== 0) {
    w.block(m.value);
    w.byte(42);
  }
  if (m.version !== 0) {
    w.varint(m.version);
    w.byte(32);
  }
  if (m.modRevision !== 0) {
    w.varint(m.modRevision);
    w.byte(24);
  }
  if (m.createRevision !== 0) {
    w.varint(m.createRevision);
    w.byte(16);
  }
  if (m.key.length !== 0) {
    w.key(m.key);
    w.byte(10);
  }
}

export function encodeKeyValue(m: KeyValue, arena?: Arena): Uint8Array {
  const w = writerOf(sizeKeyValue(m), arena);
  prependKeyValue(m, w);
  return written(w);
}

export function writeKeyValue(m: KeyValue, w: Writer): void {
  const end = w.at + sizeKeyValue(m);
  w.at = end;
  prependKeyValue(m, w);
  w.at = end;
}

export function decodeKeyValue(bytes: Uint8Array): KeyValue {
  const m = newKeyValue();
  mergeKeyValue(m, new Reader(bytes));
  return m;
}

export function mergeKeyValue(m: KeyValue, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.key = r.key();
        break;
      }
      case 16: {
        m.createRevision = r.counter();
        break;
      }
      case 24: {
        m.modRevision = r.counter();
        break;
      }
      case 32: {
        m.version = r.counter();
        break;
      }
      case 42: {
        m.value = r.view();
        break;
      }
      case 48: {
        m.lease = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const KeyValueDescription: DescriptionOf<KeyValue> = /* @__PURE__ */ describeMessage({
  name: 'mvccpb.KeyValue',
  syntax: 'proto3',
  since: undefined,
  create: newKeyValue,
  encode: encodeKeyValue,
  decode: decodeKeyValue,
  fields: () => [
    {
      number: 1,
      name: 'key',
      jsonName: 'key',
      property: 'key',
      type: 'bytes',
      kind: 'key',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 2,
      name: 'create_revision',
      jsonName: 'createRevision',
      property: 'createRevision',
      type: 'int64',
      kind: 'counter',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
      name: 'mod_revision',
      jsonName: 'modRevision',
      property: 'modRevision',
      type: 'int64',
      kind: 'counter',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 4,
      name: 'version',
      jsonName: 'version',
      property: 'version',
      type: 'int64',
      kind: 'counter',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 5,
      name: 'value',
      jsonName: 'value',
      property: 'value',
      type: 'bytes',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 6,
      name: 'lease',
      jsonName: 'lease',
      property: 'lease',
      type: 'int64',
      kind: 'identity',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface Event {
  type: number;
  kv: KeyValue | undefined;
  prevKv: KeyValue | undefined;
}

export function newEvent(init?: Partial<Event>): Event {
  if (init === undefined) {
    return {
      type: 0,
      kv: undefined,
      prevKv: undefined,
    };
  }
  return {
    type: init.type ?? 0,
    kv: init.kv,
    prevKv: init.prevKv,
  };
}

export function sizeEvent(m: Event): number {
  let n = 0;
  if (m.type !== 0) n += 1 + sizeVarint(m.type);
  if (m.kv !== undefined) n += 1 + sizeBlock(sizeKeyValue(m.kv));
  if (m.prevKv !== undefined) n += 1 + sizeBlock(sizeKeyValue(m.prevKv));
  return n;
}

export function prependEvent(m: Event, w: Writer): void {
  if (m.prevKv !== undefined) {
    const end = w.at;
    prependKeyValue(m.prevKv, w);
    w.varint(end - w.at);
    w.byte(26);
  }
  if (m.kv !== undefined) {
    const end = w.at;
    prependKeyValue(m.kv, w);
    w.varint(end - w.at);
    w.byte(18);
  }
  if (m.type !== 0) {
    w.varint(m.type);
    w.byte(8);
  }
}

export function encodeEvent(m: Event, arena?: Arena): Uint8Array {
  const w = writerOf(sizeEvent(m), arena);
  prependEvent(m, w);
  return written(w);
}

export function writeEvent(m: Event, w: Writer): void {
  const end = w.at + sizeEvent(m);
  w.at = end;
  prependEvent(m, w);
  w.at = end;
}

export function decodeEvent(bytes: Uint8Array): Event {
  const m = newEvent();
  mergeEvent(m, new Reader(bytes));
  return m;
}

export function mergeEvent(m: Event, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.type = r.int32();
        break;
      }
      case 18: {
        const end = r.open();
        const value = m.kv ?? newKeyValue();
        m.kv = value;
        mergeKeyValue(value, r);
        r.close(end);
        break;
      }
      case 26: {
        const end = r.open();
        const value = m.prevKv ?? newKeyValue();
        m.prevKv = value;
        mergeKeyValue(value, r);
        r.close(end);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const EventDescription: DescriptionOf<Event> = /* @__PURE__ */ describeMessage({
  name: 'mvccpb.Event',
  syntax: 'proto3',
  since: undefined,
  create: newEvent,
  encode: encodeEvent,
  decode: decodeEvent,
  fields: () => [
    {
      number: 1,
      name: 'type',
      jsonName: 'type',
      property: 'type',
      type: 'enum',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: EventTypeDescription,
      since: undefined,
    },
    {
      number: 2,
      name: 'kv',
      jsonName: 'kv',
      property: 'kv',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => KeyValueDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
      name: 'prev_kv',
      jsonName: 'prevKv',
      property: 'prevKv',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => KeyValueDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});
