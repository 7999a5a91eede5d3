// Made by tools/generate/gen-proto.ts from proto/snappb.proto: change those and run `npm run gen`.
//
// Per message M: newM, sizeM, encodeM, writeM, decodeM for everybody; mergeM and prependM for
// the other generated modules; MDescription for code that walks over fields.

import { type Arena } from '../../base/arena.js';
import { describeMessage, type MessageDescription as DescriptionOf } from '../description.js';
import { Reader, type Writer, writerOf, written } from '../protobuf.js';
import { sizeBlock, sizeVarint } from '../varint.js';

export interface Snapshot {
  crc: number;
  data: Uint8Array | undefined;
}

export function newSnapshot(init?: Partial<Snapshot>): Snapshot {
  if (init === undefined) {
    return {
      crc: 0,
      data: undefined,
    };
  }
  return {
    crc: init.crc ?? 0,
    data: init.data,
  };
}

export function sizeSnapshot(m: Snapshot): number {
  let n = 0;
  n += 1 + sizeVarint(m.crc);
  if (m.data !== undefined) n += 1 + sizeBlock(m.data.length);
  return n;
}

export function prependSnapshot(m: Snapshot, w: Writer): void {
  if (m.data !== undefined) {
    w.block(m.data);
    w.byte(18);
  }
  w.varint(m.crc);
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
        m.crc = r.uint32();
        break;
      }
      case 18: {
        m.data = r.view();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const SnapshotDescription: DescriptionOf<Snapshot> = /* @__PURE__ */ describeMessage({
  name: 'snappb.snapshot',
  syntax: 'proto2',
  since: undefined,
  create: newSnapshot,
  encode: encodeSnapshot,
  decode: decodeSnapshot,
  fields: () => [
    {
      number: 1,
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
      number: 2,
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
