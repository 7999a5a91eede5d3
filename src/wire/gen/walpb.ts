// Made by tools/generate/gen-proto.ts from proto/walpb.proto: change those and run `npm run gen`.
//
// Per message M: newM, sizeM, encodeM, writeM, decodeM for everybody; mergeM and prependM for
// the other generated modules; MDescription for code that walks over fields.

import { type Arena } from '../../base/arena.js';
import { describeMessage, type MessageDescription as DescriptionOf } from '../description.js';
import { Reader, type Writer, writerOf, written } from '../protobuf.js';
import { sizeBlock, sizeVarint } from '../varint.js';
import { ConfStateDescription, mergeConfState, newConfState, prependConfState, sizeConfState, type ConfState } from './raftpb.js';

export interface Record {
  type: number;
  crc: number;
  data: Uint8Array | undefined;
}

export function newRecord(init?: Partial<Record>): Record {
  if (init === undefined) {
    return {
      type: 0,
      crc: 0,
      data: undefined,
    };
  }
  return {
    type: init.type ?? 0,
    crc: init.crc ?? 0,
    data: init.data,
  };
}

export function sizeRecord(m: Record): number {
  let n = 0;
  n += 1 + sizeVarint(m.type);
  n += 1 + sizeVarint(m.crc);
  if (m.data !== undefined) n += 1 + sizeBlock(m.data.length);
  return n;
}

export function prependRecord(m: Record, w: Writer): void {
  if (m.data !== undefined) {
    w.block(m.data);
    w.byte(26);
  }
  w.varint(m.crc);
  w.byte(16);
  w.varint(m.type);
  w.byte(8);
}

export function encodeRecord(m: Record, arena?: Arena): Uint8Array {
  const w = writerOf(sizeRecord(m), arena);
  prependRecord(m, w);
  return written(w);
}

export function writeRecord(m: Record, w: Writer): void {
  const end = w.at + sizeRecord(m);
  w.at = end;
  prependRecord(m, w);
  w.at = end;
}

export function decodeRecord(bytes: Uint8Array): Record {
  const m = newRecord();
  mergeRecord(m, new Reader(bytes));
  return m;
}

export function mergeRecord(m: Record, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.type = r.counter();
        break;
      }
      case 16: {
        m.crc = r.uint32();
        break;
      }
      case 26: {
        m.data = r.view();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const RecordDescription: DescriptionOf<Record> = /* @__PURE__ */ describeMessage({
  name: 'walpb.Record',
  syntax: 'proto2',
  since: undefined,
  create: newRecord,
  encode: encodeRecord,
  decode: decodeRecord,
  fields: () => [
    {
      number: 1,
      name: 'type',
      jsonName: 'type',
      property: 'type',
      type: 'int64',
      kind: 'counter',
      repeated: false,
      presence: 'always',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 2,
      name: 'crc',
      jsonName: 'crc',
      property: 'crc',
      type: 'uint32',
      kind: 'plain',
      repeated: false,
      presence: 'always',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
      name: 'data',
      jsonName: 'data',
      property: 'data',
      type: 'bytes',
      kind: 'plain',
      repeated: false,
      presence: 'optional',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface Snapshot {
  index: number;
  term: number;
  confState: ConfState | undefined;
}

export function newSnapshot(init?: Partial<Snapshot>): Snapshot {
  if (init === undefined) {
    return {
      index: 0,
      term: 0,
      confState: undefined,
    };
  }
  return {
    index: init.index ?? 0,
    term: init.term ?? 0,
    confState: init.confState,
  };
}

export function sizeSnapshot(m: Snapshot): number {
  let n = 0;
  n += 1 + sizeVarint(m.index);
  n += 1 + sizeVarint(m.term);
  if (m.confState !== undefined) n += 1 + sizeBlock(sizeConfState(m.confState));
  return n;
}

export function prependSnapshot(m: Snapshot, w: Writer): void {
  if (m.confState !== undefined) {
    const end = w.at;
    prependConfState(m.confState, w);
    w.varint(end - w.at);
    w.byte(26);
  }
  w.varint(m.term);
  w.byte(16);
  w.varint(m.index);
  w.byte(8);
}

export function encodeSnapshot(m: Snapshot, arena?: Arena): Uint8Array {
  const w = writerOf(sizeSnapshot(m), arena);
  prependSnapshot(m, w);
  return written(w);
}

export function writeSnapshot(m: Snapshot, w: Writer): void {
  const end = w.at + sizeSnapshot(m);
  w.at = end;
  prependSnapshot(m, w);
  w.at = end;
}

export function decodeSnapshot(bytes: Uint8Array): Snapshot {
  const m = newSnapshot();
  mergeSnapshot(m, new Reader(bytes));
  return m;
}

export function mergeSnapshot(m: Snapshot, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.index = r.index();
        break;
      }
      case 16: {
        m.term = r.index();
        break;
      }
      case 26: {
        const end = r.open();
        const value = m.confState ?? newConfState();
        m.confState = value;
        mergeConfState(value, r);
        r.close(end);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const SnapshotDescription: DescriptionOf<Snapshot> = /* @__PURE__ */ describeMessage({
  name: 'walpb.Snapshot',
  syntax: 'proto2',
  since: undefined,
  create: newSnapshot,
  encode: encodeSnapshot,
  decode: decodeSnapshot,
  fields: () => [
    {
      number: 1,
      name: 'index',
      jsonName: 'index',
      property: 'index',
      type: 'uint64',
      kind: 'index',
      repeated: false,
      presence: 'always',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 2,
      name: 'term',
      jsonName: 'term',
      property: 'term',
      type: 'uint64',
      kind: 'index',
      repeated: false,
      presence: 'always',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
      name: 'conf_state',
      jsonName: 'confState',
      property: 'confState',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'optional',
      presenceBit: 0,
      oneof: undefined,
      message: () => ConfStateDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});
