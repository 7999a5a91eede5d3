// Made by tools/gen-proto.ts from proto/etcdts-counter.proto: change those and run `npm run gen`.
//
// Per message M: newM, sizeM, encodeM, writeM, decodeM for everybody; mergeM and prependM for
// the other generated modules; MDescription for code that walks over fields.

import { type Arena } from '../../base/arena.js';
import { type MessageDescription as DescriptionOf } from '../description.js';
import { Reader, type Writer, writerOf, written } from '../protobuf.js';
import { sizeBlock, sizeIdentity } from '../varint.js';
import { ResponseHeaderDescription, mergeResponseHeader, newResponseHeader, prependResponseHeader, sizeResponseHeader, type ResponseHeader } from './etcdserverpb.js';

export interface IncrementRequest {
  key: string;
  delta: bigint;
}

export function newIncrementRequest(init?: Partial<IncrementRequest>): IncrementRequest {
  if (init === undefined) {
    return {
      key: '',
      delta: 0n,
    };
  }
  return {
    key: init.key ?? '',
    delta: init.delta ?? 0n,
  };
}

export function sizeIncrementRequest(m: IncrementRequest): number {
  let n = 0;
  if (m.key.length !== 0) n += 1 + sizeBlock(m.key.length);
  if (m.delta !== 0n) n += 1 + sizeIdentity(m.delta);
  return n;
}

export function prependIncrementRequest(m: IncrementRequest, w: Writer): void {
  if (m.delta !== 0n) {
    w.identity(m.delta);
    w.byte(16);
  }
  if (m.key.length !== 0) {
    w.key(m.key);
    w.byte(10);
  }
}

export function encodeIncrementRequest(m: IncrementRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeIncrementRequest(m), arena);
  prependIncrementRequest(m, w);
  return written(w);
}

export function writeIncrementRequest(m: IncrementRequest, w: Writer): void {
  const end = w.at + sizeIncrementRequest(m);
  w.at = end;
  prependIncrementRequest(m, w);
  w.at = end;
}

export function decodeIncrementRequest(bytes: Uint8Array): IncrementRequest {
  const m = newIncrementRequest();
  mergeIncrementRequest(m, new Reader(bytes));
  return m;
}

export function mergeIncrementRequest(m: IncrementRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.key = r.key();
        break;
      }
      case 16: {
        m.delta = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const IncrementRequestDescription: DescriptionOf<IncrementRequest> = {
  name: 'etcdts.v1.IncrementRequest',
  syntax: 'proto3',
  since: undefined,
  create: newIncrementRequest,
  encode: encodeIncrementRequest,
  decode: decodeIncrementRequest,
  fields: [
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
      name: 'delta',
      jsonName: 'delta',
      property: 'delta',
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
};

export interface IncrementResponse {
  header: ResponseHeader | undefined;
  value: bigint;
}

export function newIncrementResponse(init?: Partial<IncrementResponse>): IncrementResponse {
  if (init === undefined) {
    return {
      header: undefined,
      value: 0n,
    };
  }
  return {
    header: init.header,
    value: init.value ?? 0n,
  };
}

export function sizeIncrementResponse(m: IncrementResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  if (m.value !== 0n) n += 1 + sizeIdentity(m.value);
  return n;
}

export function prependIncrementResponse(m: IncrementResponse, w: Writer): void {
  if (m.value !== 0n) {
    w.identity(m.value);
    w.byte(16);
  }
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeIncrementResponse(m: IncrementResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeIncrementResponse(m), arena);
  prependIncrementResponse(m, w);
  return written(w);
}

export function writeIncrementResponse(m: IncrementResponse, w: Writer): void {
  const end = w.at + sizeIncrementResponse(m);
  w.at = end;
  prependIncrementResponse(m, w);
  w.at = end;
}

export function decodeIncrementResponse(bytes: Uint8Array): IncrementResponse {
  const m = newIncrementResponse();
  mergeIncrementResponse(m, new Reader(bytes));
  return m;
}

export function mergeIncrementResponse(m: IncrementResponse, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        const end = r.open();
        const value = m.header ?? newResponseHeader();
        m.header = value;
        mergeResponseHeader(value, r);
        r.close(end);
        break;
      }
      case 16: {
        m.value = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const IncrementResponseDescription: DescriptionOf<IncrementResponse> = {
  name: 'etcdts.v1.IncrementResponse',
  syntax: 'proto3',
  since: undefined,
  create: newIncrementResponse,
  encode: encodeIncrementResponse,
  decode: decodeIncrementResponse,
  fields: [
    {
      number: 1,
      name: 'header',
      jsonName: 'header',
      property: 'header',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => ResponseHeaderDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 2,
      name: 'value',
      jsonName: 'value',
      property: 'value',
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
};
