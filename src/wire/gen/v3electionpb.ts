// Made by tools/generate/gen-proto.ts from proto/v3electionpb.proto: change those and run `npm run gen`.
//
// Per message M: newM, sizeM, encodeM, writeM, decodeM for everybody; mergeM and prependM for
// the other generated modules; MDescription for code that walks over fields.

import { type Arena } from '../../base/arena.js';
import { EMPTY_BYTES } from '../../base/bytes.js';
import { describeMessage, type MessageDescription as DescriptionOf } from '../description.js';
import { Reader, type Writer, writerOf, written } from '../protobuf.js';
import { sizeBlock, sizeIdentity, sizeVarint } from '../varint.js';
import { ResponseHeaderDescription, mergeResponseHeader, newResponseHeader, prependResponseHeader, sizeResponseHeader, type ResponseHeader } from './etcdserverpb.js';
import { KeyValueDescription, mergeKeyValue, newKeyValue, prependKeyValue, sizeKeyValue, type KeyValue } from './mvccpb.js';

export interface CampaignRequest {
  name: string;
  lease: bigint;
  value: Uint8Array;
}

export function newCampaignRequest(init?: Partial<CampaignRequest>): CampaignRequest {
  if (init === undefined) {
    return {
      name: '',
      lease: 0n,
      value: EMPTY_BYTES,
    };
  }
  return {
    name: init.name ?? '',
    lease: init.lease ?? 0n,
    value: init.value ?? EMPTY_BYTES,
  };
}

export function sizeCampaignRequest(m: CampaignRequest): number {
  let n = 0;
  if (m.name.length !== 0) n += 1 + sizeBlock(m.name.length);
  if (m.lease !== 0n) n += 1 + sizeIdentity(m.lease);
  if (m.value.length !== 0) n += 1 + sizeBlock(m.value.length);
  return n;
}

export function prependCampaignRequest(m: CampaignRequest, w: Writer): void {
  if (m.value.length !== 0) {
    w.block(m.value);
    w.byte(26);
  }
  if (m.lease !== 0n) {
    w.identity(m.lease);
    w.byte(16);
  }
  if (m.name.length !== 0) {
    w.key(m.name);
    w.byte(10);
  }
}

export function encodeCampaignRequest(m: CampaignRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeCampaignRequest(m), arena);
  prependCampaignRequest(m, w);
  return written(w);
}

export function writeCampaignRequest(m: CampaignRequest, w: Writer): void {
  const end = w.at + sizeCampaignRequest(m);
  w.at = end;
  prependCampaignRequest(m, w);
  w.at = end;
}

export function decodeCampaignRequest(bytes: Uint8Array): CampaignRequest {
  const m = newCampaignRequest();
  mergeCampaignRequest(m, new Reader(bytes));
  return m;
}

export function mergeCampaignRequest(m: CampaignRequest, r: Reader): void {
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
      case 26: {
        m.value = r.view();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const CampaignRequestDescription: DescriptionOf<CampaignRequest> = /* @__PURE__ */ describeMessage({
  name: 'v3electionpb.CampaignRequest',
  syntax: 'proto3',
  since: undefined,
  create: newCampaignRequest,
  encode: encodeCampaignRequest,
  decode: decodeCampaignRequest,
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
    {
      number: 3,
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
  ],
});

export interface CampaignResponse {
  header: ResponseHeader | undefined;
  leader: LeaderKey | undefined;
}

export function newCampaignResponse(init?: Partial<CampaignResponse>): CampaignResponse {
  if (init === undefined) {
    return {
      header: undefined,
      leader: undefined,
    };
  }
  return {
    header: init.header,
    leader: init.leader,
  };
}

export function sizeCampaignResponse(m: CampaignResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  if (m.leader !== undefined) n += 1 + sizeBlock(sizeLeaderKey(m.leader));
  return n;
}

export function prependCampaignResponse(m: CampaignResponse, w: Writer): void {
  if (m.leader !== undefined) {
    const end = w.at;
    prependLeaderKey(m.leader, w);
    w.varint(end - w.at);
    w.byte(18);
  }
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeCampaignResponse(m: CampaignResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeCampaignResponse(m), arena);
  prependCampaignResponse(m, w);
  return written(w);
}

export function writeCampaignResponse(m: CampaignResponse, w: Writer): void {
  const end = w.at + sizeCampaignResponse(m);
  w.at = end;
  prependCampaignResponse(m, w);
  w.at = end;
}

export function decodeCampaignResponse(bytes: Uint8Array): CampaignResponse {
  const m = newCampaignResponse();
  mergeCampaignResponse(m, new Reader(bytes));
  return m;
}

export function mergeCampaignResponse(m: CampaignResponse, r: Reader): void {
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
        const end = r.open();
        const value = m.leader ?? newLeaderKey();
        m.leader = value;
        mergeLeaderKey(value, r);
        r.close(end);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const CampaignResponseDescription: DescriptionOf<CampaignResponse> = /* @__PURE__ */ describeMessage({
  name: 'v3electionpb.CampaignResponse',
  syntax: 'proto3',
  since: undefined,
  create: newCampaignResponse,
  encode: encodeCampaignResponse,
  decode: decodeCampaignResponse,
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
      name: 'leader',
      jsonName: 'leader',
      property: 'leader',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => LeaderKeyDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface LeaderKey {
  name: string;
  key: string;
  rev: number;
  lease: bigint;
}

export function newLeaderKey(init?: Partial<LeaderKey>): LeaderKey {
  if (init === undefined) {
    return {
      name: '',
      key: '',
      rev: 0,
      lease: 0n,
    };
  }
  return {
    name: init.name ?? '',
    key: init.key ?? '',
    rev: init.rev ?? 0,
    lease: init.lease ?? 0n,
  };
}

export function sizeLeaderKey(m: LeaderKey): number {
  let n = 0;
  if (m.name.length !== 0) n += 1 + sizeBlock(m.name.length);
  if (m.key.length !== 0) n += 1 + sizeBlock(m.key.length);
  if (m.rev !== 0) n += 1 + sizeVarint(m.rev);
  if (m.lease !== 0n) n += 1 + sizeIdentity(m.lease);
  return n;
}

export function prependLeaderKey(m: LeaderKey, w: Writer): void {
  if (m.lease !== 0n) {
    w.identity(m.lease);
    w.byte(32);
  }
  if (m.rev !== 0) {
    w.varint(m.rev);
    w.byte(24);
  }
  if (m.key.length !== 0) {
    w.key(m.key);
    w.byte(18);
  }
  if (m.name.length !== 0) {
    w.key(m.name);
    w.byte(10);
  }
}

export function encodeLeaderKey(m: LeaderKey, arena?: Arena): Uint8Array {
  const w = writerOf(sizeLeaderKey(m), arena);
  prependLeaderKey(m, w);
  return written(w);
}

export function writeLeaderKey(m: LeaderKey, w: Writer): void {
  const end = w.at + sizeLeaderKey(m);
  w.at = end;
  prependLeaderKey(m, w);
  w.at = end;
}

export function decodeLeaderKey(bytes: Uint8Array): LeaderKey {
  const m = newLeaderKey();
  mergeLeaderKey(m, new Reader(bytes));
  return m;
}

export function mergeLeaderKey(m: LeaderKey, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.name = r.key();
        break;
      }
      case 18: {
        m.key = r.key();
        break;
      }
      case 24: {
        m.rev = r.counter();
        break;
      }
      case 32: {
        m.lease = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const LeaderKeyDescription: DescriptionOf<LeaderKey> = /* @__PURE__ */ describeMessage({
  name: 'v3electionpb.LeaderKey',
  syntax: 'proto3',
  since: undefined,
  create: newLeaderKey,
  encode: encodeLeaderKey,
  decode: decodeLeaderKey,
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
      number: 3,
      name: 'rev',
      jsonName: 'rev',
      property: 'rev',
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

export interface LeaderRequest {
  name: string;
}

export function newLeaderRequest(init?: Partial<LeaderRequest>): LeaderRequest {
  if (init === undefined) {
    return {
      name: '',
    };
  }
  return {
    name: init.name ?? '',
  };
}

export function sizeLeaderRequest(m: LeaderRequest): number {
  let n = 0;
  if (m.name.length !== 0) n += 1 + sizeBlock(m.name.length);
  return n;
}

export function prependLeaderRequest(m: LeaderRequest, w: Writer): void {
  if (m.name.length !== 0) {
    w.key(m.name);
    w.byte(10);
  }
}

export function encodeLeaderRequest(m: LeaderRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeLeaderRequest(m), arena);
  prependLeaderRequest(m, w);
  return written(w);
}

export function writeLeaderRequest(m: LeaderRequest, w: Writer): void {
  const end = w.at + sizeLeaderRequest(m);
  w.at = end;
  prependLeaderRequest(m, w);
  w.at = end;
}

export function decodeLeaderRequest(bytes: Uint8Array): LeaderRequest {
  const m = newLeaderRequest();
  mergeLeaderRequest(m, new Reader(bytes));
  return m;
}

export function mergeLeaderRequest(m: LeaderRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.name = r.key();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const LeaderRequestDescription: DescriptionOf<LeaderRequest> = /* @__PURE__ */ describeMessage({
  name: 'v3electionpb.LeaderRequest',
  syntax: 'proto3',
  since: undefined,
  create: newLeaderRequest,
  encode: encodeLeaderRequest,
  decode: decodeLeaderRequest,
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
  ],
});

export interface LeaderResponse {
  header: ResponseHeader | undefined;
  kv: KeyValue | undefined;
}

export function newLeaderResponse(init?: Partial<LeaderResponse>): LeaderResponse {
  if (init === undefined) {
    return {
      header: undefined,
      kv: undefined,
    };
  }
  return {
    header: init.header,
    kv: init.kv,
  };
}

export function sizeLeaderResponse(m: LeaderResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  if (m.kv !== undefined) n += 1 + sizeBlock(sizeKeyValue(m.kv));
  return n;
}

export function prependLeaderResponse(m: LeaderResponse, w: Writer): void {
  if (m.kv !== undefined) {
    const end = w.at;
    prependKeyValue(m.kv, w);
    w.varint(end - w.at);
    w.byte(18);
  }
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeLeaderResponse(m: LeaderResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeLeaderResponse(m), arena);
  prependLeaderResponse(m, w);
  return written(w);
}

export function writeLeaderResponse(m: LeaderResponse, w: Writer): void {
  const end = w.at + sizeLeaderResponse(m);
  w.at = end;
  prependLeaderResponse(m, w);
  w.at = end;
}

export function decodeLeaderResponse(bytes: Uint8Array): LeaderResponse {
  const m = newLeaderResponse();
  mergeLeaderResponse(m, new Reader(bytes));
  return m;
}

export function mergeLeaderResponse(m: LeaderResponse, r: Reader): void {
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
        const end = r.open();
        const value = m.kv ?? newKeyValue();
        m.kv = value;
        mergeKeyValue(value, r);
        r.close(end);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const LeaderResponseDescription: DescriptionOf<LeaderResponse> = /* @__PURE__ */ describeMessage({
  name: 'v3electionpb.LeaderResponse',
  syntax: 'proto3',
  since: undefined,
  create: newLeaderResponse,
  encode: encodeLeaderResponse,
  decode: decodeLeaderResponse,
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
  ],
});

export interface ResignRequest {
  leader: LeaderKey | undefined;
}

export function newResignRequest(init?: Partial<ResignRequest>): ResignRequest {
  if (init === undefined) {
    return {
      leader: undefined,
    };
  }
  return {
    leader: init.leader,
  };
}

export function sizeResignRequest(m: ResignRequest): number {
  let n = 0;
  if (m.leader !== undefined) n += 1 + sizeBlock(sizeLeaderKey(m.leader));
  return n;
}

export function prependResignRequest(m: ResignRequest, w: Writer): void {
  if (m.leader !== undefined) {
    const end = w.at;
    prependLeaderKey(m.leader, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeResignRequest(m: ResignRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeResignRequest(m), arena);
  prependResignRequest(m, w);
  return written(w);
}

export function writeResignRequest(m: ResignRequest, w: Writer): void {
  const end = w.at + sizeResignRequest(m);
  w.at = end;
  prependResignRequest(m, w);
  w.at = end;
}

export function decodeResignRequest(bytes: Uint8Array): ResignRequest {
  const m = newResignRequest();
  mergeResignRequest(m, new Reader(bytes));
  return m;
}

export function mergeResignRequest(m: ResignRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        const end = r.open();
        const value = m.leader ?? newLeaderKey();
        m.leader = value;
        mergeLeaderKey(value, r);
        r.close(end);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const ResignRequestDescription: DescriptionOf<ResignRequest> = /* @__PURE__ */ describeMessage({
  name: 'v3electionpb.ResignRequest',
  syntax: 'proto3',
  since: undefined,
  create: newResignRequest,
  encode: encodeResignRequest,
  decode: decodeResignRequest,
  fields: () => [
    {
      number: 1,
      name: 'leader',
      jsonName: 'leader',
      property: 'leader',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => LeaderKeyDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface ResignResponse {
  header: ResponseHeader | undefined;
}

export function newResignResponse(init?: Partial<ResignResponse>): ResignResponse {
  if (init === undefined) {
    return {
      header: undefined,
    };
  }
  return {
    header: init.header,
  };
}

export function sizeResignResponse(m: ResignResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  return n;
}

export function prependResignResponse(m: ResignResponse, w: Writer): void {
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeResignResponse(m: ResignResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeResignResponse(m), arena);
  prependResignResponse(m, w);
  return written(w);
}

export function writeResignResponse(m: ResignResponse, w: Writer): void {
  const end = w.at + sizeResignResponse(m);
  w.at = end;
  prependResignResponse(m, w);
  w.at = end;
}

export function decodeResignResponse(bytes: Uint8Array): ResignResponse {
  const m = newResignResponse();
  mergeResignResponse(m, new Reader(bytes));
  return m;
}

export function mergeResignResponse(m: ResignResponse, r: Reader): void {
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

export const ResignResponseDescription: DescriptionOf<ResignResponse> = /* @__PURE__ */ describeMessage({
  name: 'v3electionpb.ResignResponse',
  syntax: 'proto3',
  since: undefined,
  create: newResignResponse,
  encode: encodeResignResponse,
  decode: decodeResignResponse,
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

export interface ProclaimRequest {
  leader: LeaderKey | undefined;
  value: Uint8Array;
}

export function newProclaimRequest(init?: Partial<ProclaimRequest>): ProclaimRequest {
  if (init === undefined) {
    return {
      leader: undefined,
      value: EMPTY_BYTES,
    };
  }
  return {
    leader: init.leader,
    value: init.value ?? EMPTY_BYTES,
  };
}

export function sizeProclaimRequest(m: ProclaimRequest): number {
  let n = 0;
  if (m.leader !== undefined) n += 1 + sizeBlock(sizeLeaderKey(m.leader));
  if (m.value.length !== 0) n += 1 + sizeBlock(m.value.length);
  return n;
}

export function prependProclaimRequest(m: ProclaimRequest, w: Writer): void {
  if (m.value.length !== 0) {
    w.block(m.value);
    w.byte(18);
  }
  if (m.leader !== undefined) {
    const end = w.at;
    prependLeaderKey(m.leader, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeProclaimRequest(m: ProclaimRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeProclaimRequest(m), arena);
  prependProclaimRequest(m, w);
  return written(w);
}

export function writeProclaimRequest(m: ProclaimRequest, w: Writer): void {
  const end = w.at + sizeProclaimRequest(m);
  w.at = end;
  prependProclaimRequest(m, w);
  w.at = end;
}

export function decodeProclaimRequest(bytes: Uint8Array): ProclaimRequest {
  const m = newProclaimRequest();
  mergeProclaimRequest(m, new Reader(bytes));
  return m;
}

export function mergeProclaimRequest(m: ProclaimRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        const end = r.open();
        const value = m.leader ?? newLeaderKey();
        m.leader = value;
        mergeLeaderKey(value, r);
        r.close(end);
        break;
      }
      case 18: {
        m.value = r.view();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const ProclaimRequestDescription: DescriptionOf<ProclaimRequest> = /* @__PURE__ */ describeMessage({
  name: 'v3electionpb.ProclaimRequest',
  syntax: 'proto3',
  since: undefined,
  create: newProclaimRequest,
  encode: encodeProclaimRequest,
  decode: decodeProclaimRequest,
  fields: () => [
    {
      number: 1,
      name: 'leader',
      jsonName: 'leader',
      property: 'leader',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => LeaderKeyDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 2,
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
  ],
});

export interface ProclaimResponse {
  header: ResponseHeader | undefined;
}

export function newProclaimResponse(init?: Partial<ProclaimResponse>): ProclaimResponse {
  if (init === undefined) {
    return {
      header: undefined,
    };
  }
  return {
    header: init.header,
  };
}

export function sizeProclaimResponse(m: ProclaimResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  return n;
}

export function prependProclaimResponse(m: ProclaimResponse, w: Writer): void {
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeProclaimResponse(m: ProclaimResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeProclaimResponse(m), arena);
  prependProclaimResponse(m, w);
  return written(w);
}

export function writeProclaimResponse(m: ProclaimResponse, w: Writer): void {
  const end = w.at + sizeProclaimResponse(m);
  w.at = end;
  prependProclaimResponse(m, w);
  w.at = end;
}

export function decodeProclaimResponse(bytes: Uint8Array): ProclaimResponse {
  const m = newProclaimResponse();
  mergeProclaimResponse(m, new Reader(bytes));
  return m;
}

export function mergeProclaimResponse(m: ProclaimResponse, r: Reader): void {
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

export const ProclaimResponseDescription: DescriptionOf<ProclaimResponse> = /* @__PURE__ */ describeMessage({
  name: 'v3electionpb.ProclaimResponse',
  syntax: 'proto3',
  since: undefined,
  create: newProclaimResponse,
  encode: encodeProclaimResponse,
  decode: decodeProclaimResponse,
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
