// Made by tools/generate/gen-proto.ts from proto/v3lockpb.proto: change those and run `npm run gen`.
//
// Per message M: newM, sizeM, encodeM, writeM, decodeM for everybody; mergeM and prependM for
// the other generated modules; MDescription for code that walks over fields.

import { type Arena } from '../../base/arena.js';
import { describeMessage, type MessageDescription as DescriptionOf } from '../description.js';
import { Reader, type Writer, writerOf, written } from '../protobuf.js';
import { sizeBlock, sizeIdentity } from '../varint.js';
import { ResponseHeaderDescription, mergeResponseHeader, newResponseHeader, prependResponseHeader, sizeResponseHeader, type ResponseHeader } from './etcdserverpb.js';

export interface LockRequest {
  name: string;
  lease: bigint;
}

export function newLockRequest(init?: Partial<LockRequest>): LockRequest {
  if (init === undefined) {
    return {
      name: '',
      lease: 0n,
    };
  }
  return {
    name: init.name ?? '',
    lease: init.lease ?? 0n,
  };
}

export function sizeLockRequest(m: LockRequest): number {
  let n = 0;
  if (m.name.length !== 0) n += 1 + sizeBlock(m.name.length);
  if (m.lease !== 0n) n += 1 + sizeIdentity(m.lease);
  return n;
}

export function prependLockRequest(m: LockRequest, w: Writer): void {
  if (m.lease !== 0n) {
    w.identity(m.lease);
    w.byte(16);
  }
  if (m.name.length !== 0) {
    w.key(m.name);
    w.byte(10);
  }
}

export function encodeLockRequest(m: LockRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeLockRequest(m), arena);
  prependLockRequest(m, w);
  return written(w);
}

export function writeLockRequest(m: LockRequest, w: Writer): void {
  const end = w.at + sizeLockRequest(m);
  w.at = end;
  prependLockRequest(m, w);
  w.at = end;
}

export function decodeLockRequest(bytes: Uint8Array): LockRequest {
  const m = newLockRequest();
  mergeLockRequest(m, new Reader(bytes));
  return m;
}

export function mergeLockRequest(m: LockRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.name = r.key();
        break;
      }
      case 16: {
        m.lease = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const LockRequestDescription: DescriptionOf<LockRequest> = /* @__PURE__ */ describeMessage({
  name: 'v3lockpb.LockRequest',
  syntax: 'proto3',
  since: undefined,
  create: newLockRequest,
  encode: encodeLockRequest,
  decode: decodeLockRequest,
  fields: () => [
    {
      number: 1,
      name: 'name',
      jsonName: 'name',
      property: 'name',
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

export interface LockResponse {
  header: ResponseHeader | undefined;
  key: string;
}

export function newLockResponse(init?: Partial<LockResponse>): LockResponse {
  if (init === undefined) {
    return {
      header: undefined,
      key: '',
    };
  }
  return {
    header: init.header,
    key: init.key ?? '',
  };
}

export function sizeLockResponse(m: LockResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  if (m.key.length !== 0) n += 1 + sizeBlock(m.key.length);
  return n;
}

export function prependLockResponse(m: LockResponse, w: Writer): void {
  if (m.key.length !== 0) {
    w.key(m.key);
    w.byte(18);
  }
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeLockResponse(m: LockResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeLockResponse(m), arena);
  prependLockResponse(m, w);
  return written(w);
}

export function writeLockResponse(m: LockResponse, w: Writer): void {
  const end = w.at + sizeLockResponse(m);
  w.at = end;
  prependLockResponse(m, w);
  w.at = end;
}

export function decodeLockResponse(bytes: Uint8Array): LockResponse {
  const m = newLockResponse();
  mergeLockResponse(m, new Reader(bytes));
  return m;
}

export function mergeLockResponse(m: LockResponse, r: Reader): void {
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
      case 18: {
        m.key = r.key();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const LockResponseDescription: DescriptionOf<LockResponse> = /* @__PURE__ */ describeMessage({
  name: 'v3lockpb.LockResponse',
  syntax: 'proto3',
  since: undefined,
  create: newLockResponse,
  encode: encodeLockResponse,
  decode: decodeLockResponse,
  fields: () => [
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
  ],
});

export interface UnlockRequest {
  key: string;
}

export function newUnlockRequest(init?: Partial<UnlockRequest>): UnlockRequest {
  if (init === undefined) {
    return {
      key: '',
    };
  }
  return {
    key: init.key ?? '',
  };
}

export function sizeUnlockRequest(m: UnlockRequest): number {
  let n = 0;
  if (m.key.length !== 0) n += 1 + sizeBlock(m.key.length);
  return n;
}

export function prependUnlockRequest(m: UnlockRequest, w: Writer): void {
  if (m.key.length !== 0) {
    w.key(m.key);
    w.byte(10);
  }
}

export function encodeUnlockRequest(m: UnlockRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeUnlockRequest(m), arena);
  prependUnlockRequest(m, w);
  return written(w);
}

export function writeUnlockRequest(m: UnlockRequest, w: Writer): void {
  const end = w.at + sizeUnlockRequest(m);
  w.at = end;
  prependUnlockRequest(m, w);
  w.at = end;
}

export function decodeUnlockRequest(bytes: Uint8Array): UnlockRequest {
  const m = newUnlockRequest();
  mergeUnlockRequest(m, new Reader(bytes));
  return m;
}

export function mergeUnlockRequest(m: UnlockRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.key = r.key();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const UnlockRequestDescription: DescriptionOf<UnlockRequest> = /* @__PURE__ */ describeMessage({
  name: 'v3lockpb.UnlockRequest',
  syntax: 'proto3',
  since: undefined,
  create: newUnlockRequest,
  encode: encodeUnlockRequest,
  decode: decodeUnlockRequest,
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
  ],
});

export interface UnlockResponse {
  header: ResponseHeader | undefined;
}

export function newUnlockResponse(init?: Partial<UnlockResponse>): UnlockResponse {
  if (init === undefined) {
    return {
      header: undefined,
    };
  }
  return {
    header: init.header,
  };
}

export function sizeUnlockResponse(m: UnlockResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  return n;
}

export function prependUnlockResponse(m: UnlockResponse, w: Writer): void {
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeUnlockResponse(m: UnlockResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeUnlockResponse(m), arena);
  prependUnlockResponse(m, w);
  return written(w);
}

export function writeUnlockResponse(m: UnlockResponse, w: Writer): void {
  const end = w.at + sizeUnlockResponse(m);
  w.at = end;
  prependUnlockResponse(m, w);
  w.at = end;
}

export function decodeUnlockResponse(bytes: Uint8Array): UnlockResponse {
  const m = newUnlockResponse();
  mergeUnlockResponse(m, new Reader(bytes));
  return m;
}

export function mergeUnlockResponse(m: UnlockResponse, r: Reader): void {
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
      default:
        r.skip(tag);
    }
  }
}

export const UnlockResponseDescription: DescriptionOf<UnlockResponse> = /* @__PURE__ */ describeMessage({
  name: 'v3lockpb.UnlockResponse',
  syntax: 'proto3',
  since: undefined,
  create: newUnlockResponse,
  encode: encodeUnlockResponse,
  decode: decodeUnlockResponse,
  fields: () => [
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
  ],
});
