// Made by tools/generate/gen-proto.ts from proto/etcdts-counter.proto, proto/etcdts-sasl.proto, proto/etcdts-tenant.proto, proto/etcdts-traffic.proto, proto/etcdts-usage.proto: change those and run `npm run gen`.
//
// Per message M: newM, sizeM, encodeM, writeM, decodeM for everybody; mergeM and prependM for
// the other generated modules; MDescription for code that walks over fields.

import { type Arena } from '../../base/arena.js';
import { EMPTY_BYTES } from '../../base/bytes.js';
import { describeMessage, type MessageDescription as DescriptionOf } from '../description.js';
import { Reader, type Writer, writerOf, written } from '../protobuf.js';
import { sizeText } from '../utf8.js';
import { sizeBlock, sizeIdentity, sizeVarint } from '../varint.js';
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

export const IncrementRequestDescription: DescriptionOf<IncrementRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.IncrementRequest',
  syntax: 'proto3',
  since: undefined,
  create: newIncrementRequest,
  encode: encodeIncrementRequest,
  decode: decodeIncrementRequest,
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
});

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

export const IncrementResponseDescription: DescriptionOf<IncrementResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.IncrementResponse',
  syntax: 'proto3',
  since: undefined,
  create: newIncrementResponse,
  encode: encodeIncrementResponse,
  decode: decodeIncrementResponse,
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
});

export interface SaslMechanismsRequest {
}

export function newSaslMechanismsRequest(_init?: Partial<SaslMechanismsRequest>): SaslMechanismsRequest {
  return {};
}

export function sizeSaslMechanismsRequest(_m: SaslMechanismsRequest): number {
  return 0;
}

export function prependSaslMechanismsRequest(_m: SaslMechanismsRequest, _w: Writer): void {}

export function encodeSaslMechanismsRequest(m: SaslMechanismsRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeSaslMechanismsRequest(m), arena);
  prependSaslMechanismsRequest(m, w);
  return written(w);
}

export function writeSaslMechanismsRequest(m: SaslMechanismsRequest, w: Writer): void {
  const end = w.at + sizeSaslMechanismsRequest(m);
  w.at = end;
  prependSaslMechanismsRequest(m, w);
  w.at = end;
}

export function decodeSaslMechanismsRequest(bytes: Uint8Array): SaslMechanismsRequest {
  const m = newSaslMechanismsRequest();
  mergeSaslMechanismsRequest(m, new Reader(bytes));
  return m;
}

export function mergeSaslMechanismsRequest(_m: SaslMechanismsRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    r.skip(tag);
  }
}

export const SaslMechanismsRequestDescription: DescriptionOf<SaslMechanismsRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.SaslMechanismsRequest',
  syntax: 'proto3',
  since: undefined,
  create: newSaslMechanismsRequest,
  encode: encodeSaslMechanismsRequest,
  decode: decodeSaslMechanismsRequest,
  fields: () => [],
});

export interface SaslMechanismsResponse {
  header: ResponseHeader | undefined;
  mechanisms: string[];
}

export function newSaslMechanismsResponse(init?: Partial<SaslMechanismsResponse>): SaslMechanismsResponse {
  if (init === undefined) {
    return {
      header: undefined,
      mechanisms: [],
    };
  }
  return {
    header: init.header,
    mechanisms: init.mechanisms ?? [],
  };
}

export function sizeSaslMechanismsResponse(m: SaslMechanismsResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  for (let i = 0; i < m.mechanisms.length; i++) {
    n += 1 + sizeBlock(sizeText((m.mechanisms[i] as string)));
  }
  return n;
}

export function prependSaslMechanismsResponse(m: SaslMechanismsResponse, w: Writer): void {
  for (let i = m.mechanisms.length - 1; i >= 0; i--) {
    w.text(m.mechanisms[i] as string);
    w.byte(18);
  }
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeSaslMechanismsResponse(m: SaslMechanismsResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeSaslMechanismsResponse(m), arena);
  prependSaslMechanismsResponse(m, w);
  return written(w);
}

export function writeSaslMechanismsResponse(m: SaslMechanismsResponse, w: Writer): void {
  const end = w.at + sizeSaslMechanismsResponse(m);
  w.at = end;
  prependSaslMechanismsResponse(m, w);
  w.at = end;
}

export function decodeSaslMechanismsResponse(bytes: Uint8Array): SaslMechanismsResponse {
  const m = newSaslMechanismsResponse();
  mergeSaslMechanismsResponse(m, new Reader(bytes));
  return m;
}

export function mergeSaslMechanismsResponse(m: SaslMechanismsResponse, r: Reader): void {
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
        m.mechanisms.push(r.text());
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const SaslMechanismsResponseDescription: DescriptionOf<SaslMechanismsResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.SaslMechanismsResponse',
  syntax: 'proto3',
  since: undefined,
  create: newSaslMechanismsResponse,
  encode: encodeSaslMechanismsResponse,
  decode: decodeSaslMechanismsResponse,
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
      name: 'mechanisms',
      jsonName: 'mechanisms',
      property: 'mechanisms',
      type: 'string',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface SaslStepRequest {
  mechanism: string;
  data: Uint8Array;
  session: string;
}

export function newSaslStepRequest(init?: Partial<SaslStepRequest>): SaslStepRequest {
  if (init === undefined) {
    return {
      mechanism: '',
      data: EMPTY_BYTES,
      session: '',
    };
  }
  return {
    mechanism: init.mechanism ?? '',
    data: init.data ?? EMPTY_BYTES,
    session: init.session ?? '',
  };
}

export function sizeSaslStepRequest(m: SaslStepRequest): number {
  let n = 0;
  if (m.mechanism.length !== 0) n += 1 + sizeBlock(sizeText(m.mechanism));
  if (m.data.length !== 0) n += 1 + sizeBlock(m.data.length);
  if (m.session.length !== 0) n += 1 + sizeBlock(sizeText(m.session));
  return n;
}

export function prependSaslStepRequest(m: SaslStepRequest, w: Writer): void {
  if (m.session.length !== 0) {
    w.text(m.session);
    w.byte(26);
  }
  if (m.data.length !== 0) {
    w.block(m.data);
    w.byte(18);
  }
  if (m.mechanism.length !== 0) {
    w.text(m.mechanism);
    w.byte(10);
  }
}

export function encodeSaslStepRequest(m: SaslStepRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeSaslStepRequest(m), arena);
  prependSaslStepRequest(m, w);
  return written(w);
}

export function writeSaslStepRequest(m: SaslStepRequest, w: Writer): void {
  const end = w.at + sizeSaslStepRequest(m);
  w.at = end;
  prependSaslStepRequest(m, w);
  w.at = end;
}

export function decodeSaslStepRequest(bytes: Uint8Array): SaslStepRequest {
  const m = newSaslStepRequest();
  mergeSaslStepRequest(m, new Reader(bytes));
  return m;
}

export function mergeSaslStepRequest(m: SaslStepRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.mechanism = r.text();
        break;
      }
      case 18: {
        m.data = r.view();
        break;
      }
      case 26: {
        m.session = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const SaslStepRequestDescription: DescriptionOf<SaslStepRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.SaslStepRequest',
  syntax: 'proto3',
  since: undefined,
  create: newSaslStepRequest,
  encode: encodeSaslStepRequest,
  decode: decodeSaslStepRequest,
  fields: () => [
    {
      number: 1,
      name: 'mechanism',
      jsonName: 'mechanism',
      property: 'mechanism',
      type: 'string',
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
      number: 2,
      name: 'data',
      jsonName: 'data',
      property: 'data',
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
      number: 3,
      name: 'session',
      jsonName: 'session',
      property: 'session',
      type: 'string',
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

export interface SaslStepResponse {
  header: ResponseHeader | undefined;
  token: string;
  data: Uint8Array;
  session: string;
}

export function newSaslStepResponse(init?: Partial<SaslStepResponse>): SaslStepResponse {
  if (init === undefined) {
    return {
      header: undefined,
      token: '',
      data: EMPTY_BYTES,
      session: '',
    };
  }
  return {
    header: init.header,
    token: init.token ?? '',
    data: init.data ?? EMPTY_BYTES,
    session: init.session ?? '',
  };
}

export function sizeSaslStepResponse(m: SaslStepResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  if (m.token.length !== 0) n += 1 + sizeBlock(sizeText(m.token));
  if (m.data.length !== 0) n += 1 + sizeBlock(m.data.length);
  if (m.session.length !== 0) n += 1 + sizeBlock(sizeText(m.session));
  return n;
}

export function prependSaslStepResponse(m: SaslStepResponse, w: Writer): void {
  if (m.session.length !== 0) {
    w.text(m.session);
    w.byte(34);
  }
  if (m.data.length !== 0) {
    w.block(m.data);
    w.byte(26);
  }
  if (m.token.length !== 0) {
    w.text(m.token);
    w.byte(18);
  }
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeSaslStepResponse(m: SaslStepResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeSaslStepResponse(m), arena);
  prependSaslStepResponse(m, w);
  return written(w);
}

export function writeSaslStepResponse(m: SaslStepResponse, w: Writer): void {
  const end = w.at + sizeSaslStepResponse(m);
  w.at = end;
  prependSaslStepResponse(m, w);
  w.at = end;
}

export function decodeSaslStepResponse(bytes: Uint8Array): SaslStepResponse {
  const m = newSaslStepResponse();
  mergeSaslStepResponse(m, new Reader(bytes));
  return m;
}

export function mergeSaslStepResponse(m: SaslStepResponse, r: Reader): void {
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
        m.token = r.text();
        break;
      }
      case 26: {
        m.data = r.view();
        break;
      }
      case 34: {
        m.session = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const SaslStepResponseDescription: DescriptionOf<SaslStepResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.SaslStepResponse',
  syntax: 'proto3',
  since: undefined,
  create: newSaslStepResponse,
  encode: encodeSaslStepResponse,
  decode: decodeSaslStepResponse,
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
      name: 'token',
      jsonName: 'token',
      property: 'token',
      type: 'string',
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
      number: 3,
      name: 'data',
      jsonName: 'data',
      property: 'data',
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
      number: 4,
      name: 'session',
      jsonName: 'session',
      property: 'session',
      type: 'string',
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

export interface TenantRequest {
  name: string;
}

export function newTenantRequest(init?: Partial<TenantRequest>): TenantRequest {
  if (init === undefined) {
    return {
      name: '',
    };
  }
  return {
    name: init.name ?? '',
  };
}

export function sizeTenantRequest(m: TenantRequest): number {
  let n = 0;
  if (m.name.length !== 0) n += 1 + sizeBlock(sizeText(m.name));
  return n;
}

export function prependTenantRequest(m: TenantRequest, w: Writer): void {
  if (m.name.length !== 0) {
    w.text(m.name);
    w.byte(10);
  }
}

export function encodeTenantRequest(m: TenantRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeTenantRequest(m), arena);
  prependTenantRequest(m, w);
  return written(w);
}

export function writeTenantRequest(m: TenantRequest, w: Writer): void {
  const end = w.at + sizeTenantRequest(m);
  w.at = end;
  prependTenantRequest(m, w);
  w.at = end;
}

export function decodeTenantRequest(bytes: Uint8Array): TenantRequest {
  const m = newTenantRequest();
  mergeTenantRequest(m, new Reader(bytes));
  return m;
}

export function mergeTenantRequest(m: TenantRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.name = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const TenantRequestDescription: DescriptionOf<TenantRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.TenantRequest',
  syntax: 'proto3',
  since: undefined,
  create: newTenantRequest,
  encode: encodeTenantRequest,
  decode: decodeTenantRequest,
  fields: () => [
    {
      number: 1,
      name: 'name',
      jsonName: 'name',
      property: 'name',
      type: 'string',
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

export interface TenantLimitsRequest {
  name: string;
  maxBytes: number;
  maxKeys: number;
  maxRps: number;
}

export function newTenantLimitsRequest(init?: Partial<TenantLimitsRequest>): TenantLimitsRequest {
  if (init === undefined) {
    return {
      name: '',
      maxBytes: 0,
      maxKeys: 0,
      maxRps: 0,
    };
  }
  return {
    name: init.name ?? '',
    maxBytes: init.maxBytes ?? 0,
    maxKeys: init.maxKeys ?? 0,
    maxRps: init.maxRps ?? 0,
  };
}

export function sizeTenantLimitsRequest(m: TenantLimitsRequest): number {
  let n = 0;
  if (m.name.length !== 0) n += 1 + sizeBlock(sizeText(m.name));
  if (m.maxBytes !== 0) n += 1 + sizeVarint(m.maxBytes);
  if (m.maxKeys !== 0) n += 1 + sizeVarint(m.maxKeys);
  if (m.maxRps !== 0) n += 1 + sizeVarint(m.maxRps);
  return n;
}

export function prependTenantLimitsRequest(m: TenantLimitsRequest, w: Writer): void {
  if (m.maxRps !== 0) {
    w.varint(m.maxRps);
    w.byte(32);
  }
  if (m.maxKeys !== 0) {
    w.varint(m.maxKeys);
    w.byte(24);
  }
  if (m.maxBytes !== 0) {
    w.varint(m.maxBytes);
    w.byte(16);
  }
  if (m.name.length !== 0) {
    w.text(m.name);
    w.byte(10);
  }
}

export function encodeTenantLimitsRequest(m: TenantLimitsRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeTenantLimitsRequest(m), arena);
  prependTenantLimitsRequest(m, w);
  return written(w);
}

export function writeTenantLimitsRequest(m: TenantLimitsRequest, w: Writer): void {
  const end = w.at + sizeTenantLimitsRequest(m);
  w.at = end;
  prependTenantLimitsRequest(m, w);
  w.at = end;
}

export function decodeTenantLimitsRequest(bytes: Uint8Array): TenantLimitsRequest {
  const m = newTenantLimitsRequest();
  mergeTenantLimitsRequest(m, new Reader(bytes));
  return m;
}

export function mergeTenantLimitsRequest(m: TenantLimitsRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.name = r.text();
        break;
      }
      case 16: {
        m.maxBytes = r.counter();
        break;
      }
      case 24: {
        m.maxKeys = r.counter();
        break;
      }
      case 32: {
        m.maxRps = r.counter();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const TenantLimitsRequestDescription: DescriptionOf<TenantLimitsRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.TenantLimitsRequest',
  syntax: 'proto3',
  since: undefined,
  create: newTenantLimitsRequest,
  encode: encodeTenantLimitsRequest,
  decode: decodeTenantLimitsRequest,
  fields: () => [
    {
      number: 1,
      name: 'name',
      jsonName: 'name',
      property: 'name',
      type: 'string',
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
      number: 2,
      name: 'max_bytes',
      jsonName: 'maxBytes',
      property: 'maxBytes',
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
      name: 'max_keys',
      jsonName: 'maxKeys',
      property: 'maxKeys',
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
      name: 'max_rps',
      jsonName: 'maxRps',
      property: 'maxRps',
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
  ],
});

export interface TenantRestoreRequest {
  name: string;
  maxBytes: number;
  maxKeys: number;
  maxRps: number;
  tenantId: string;
}

export function newTenantRestoreRequest(init?: Partial<TenantRestoreRequest>): TenantRestoreRequest {
  if (init === undefined) {
    return {
      name: '',
      maxBytes: 0,
      maxKeys: 0,
      maxRps: 0,
      tenantId: '',
    };
  }
  return {
    name: init.name ?? '',
    maxBytes: init.maxBytes ?? 0,
    maxKeys: init.maxKeys ?? 0,
    maxRps: init.maxRps ?? 0,
    tenantId: init.tenantId ?? '',
  };
}

export function sizeTenantRestoreRequest(m: TenantRestoreRequest): number {
  let n = 0;
  if (m.name.length !== 0) n += 1 + sizeBlock(sizeText(m.name));
  if (m.maxBytes !== 0) n += 1 + sizeVarint(m.maxBytes);
  if (m.maxKeys !== 0) n += 1 + sizeVarint(m.maxKeys);
  if (m.maxRps !== 0) n += 1 + sizeVarint(m.maxRps);
  if (m.tenantId.length !== 0) n += 1 + sizeBlock(sizeText(m.tenantId));
  return n;
}

export function prependTenantRestoreRequest(m: TenantRestoreRequest, w: Writer): void {
  if (m.tenantId.length !== 0) {
    w.text(m.tenantId);
    w.byte(42);
  }
  if (m.maxRps !== 0) {
    w.varint(m.maxRps);
    w.byte(32);
  }
  if (m.maxKeys !== 0) {
    w.varint(m.maxKeys);
    w.byte(24);
  }
  if (m.maxBytes !== 0) {
    w.varint(m.maxBytes);
    w.byte(16);
  }
  if (m.name.length !== 0) {
    w.text(m.name);
    w.byte(10);
  }
}

export function encodeTenantRestoreRequest(m: TenantRestoreRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeTenantRestoreRequest(m), arena);
  prependTenantRestoreRequest(m, w);
  return written(w);
}

export function writeTenantRestoreRequest(m: TenantRestoreRequest, w: Writer): void {
  const end = w.at + sizeTenantRestoreRequest(m);
  w.at = end;
  prependTenantRestoreRequest(m, w);
  w.at = end;
}

export function decodeTenantRestoreRequest(bytes: Uint8Array): TenantRestoreRequest {
  const m = newTenantRestoreRequest();
  mergeTenantRestoreRequest(m, new Reader(bytes));
  return m;
}

export function mergeTenantRestoreRequest(m: TenantRestoreRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.name = r.text();
        break;
      }
      case 16: {
        m.maxBytes = r.counter();
        break;
      }
      case 24: {
        m.maxKeys = r.counter();
        break;
      }
      case 32: {
        m.maxRps = r.counter();
        break;
      }
      case 42: {
        m.tenantId = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const TenantRestoreRequestDescription: DescriptionOf<TenantRestoreRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.TenantRestoreRequest',
  syntax: 'proto3',
  since: undefined,
  create: newTenantRestoreRequest,
  encode: encodeTenantRestoreRequest,
  decode: decodeTenantRestoreRequest,
  fields: () => [
    {
      number: 1,
      name: 'name',
      jsonName: 'name',
      property: 'name',
      type: 'string',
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
      number: 2,
      name: 'max_bytes',
      jsonName: 'maxBytes',
      property: 'maxBytes',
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
      name: 'max_keys',
      jsonName: 'maxKeys',
      property: 'maxKeys',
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
      name: 'max_rps',
      jsonName: 'maxRps',
      property: 'maxRps',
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
      name: 'tenant_id',
      jsonName: 'tenantId',
      property: 'tenantId',
      type: 'string',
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

export interface TenantUserRequest {
  name: string;
  user: string;
}

export function newTenantUserRequest(init?: Partial<TenantUserRequest>): TenantUserRequest {
  if (init === undefined) {
    return {
      name: '',
      user: '',
    };
  }
  return {
    name: init.name ?? '',
    user: init.user ?? '',
  };
}

export function sizeTenantUserRequest(m: TenantUserRequest): number {
  let n = 0;
  if (m.name.length !== 0) n += 1 + sizeBlock(sizeText(m.name));
  if (m.user.length !== 0) n += 1 + sizeBlock(sizeText(m.user));
  return n;
}

export function prependTenantUserRequest(m: TenantUserRequest, w: Writer): void {
  if (m.user.length !== 0) {
    w.text(m.user);
    w.byte(18);
  }
  if (m.name.length !== 0) {
    w.text(m.name);
    w.byte(10);
  }
}

export function encodeTenantUserRequest(m: TenantUserRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeTenantUserRequest(m), arena);
  prependTenantUserRequest(m, w);
  return written(w);
}

export function writeTenantUserRequest(m: TenantUserRequest, w: Writer): void {
  const end = w.at + sizeTenantUserRequest(m);
  w.at = end;
  prependTenantUserRequest(m, w);
  w.at = end;
}

export function decodeTenantUserRequest(bytes: Uint8Array): TenantUserRequest {
  const m = newTenantUserRequest();
  mergeTenantUserRequest(m, new Reader(bytes));
  return m;
}

export function mergeTenantUserRequest(m: TenantUserRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.name = r.text();
        break;
      }
      case 18: {
        m.user = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const TenantUserRequestDescription: DescriptionOf<TenantUserRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.TenantUserRequest',
  syntax: 'proto3',
  since: undefined,
  create: newTenantUserRequest,
  encode: encodeTenantUserRequest,
  decode: decodeTenantUserRequest,
  fields: () => [
    {
      number: 1,
      name: 'name',
      jsonName: 'name',
      property: 'name',
      type: 'string',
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
      number: 2,
      name: 'user',
      jsonName: 'user',
      property: 'user',
      type: 'string',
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

export interface TenantListRequest {
}

export function newTenantListRequest(_init?: Partial<TenantListRequest>): TenantListRequest {
  return {};
}

export function sizeTenantListRequest(_m: TenantListRequest): number {
  return 0;
}

export function prependTenantListRequest(_m: TenantListRequest, _w: Writer): void {}

export function encodeTenantListRequest(m: TenantListRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeTenantListRequest(m), arena);
  prependTenantListRequest(m, w);
  return written(w);
}

export function writeTenantListRequest(m: TenantListRequest, w: Writer): void {
  const end = w.at + sizeTenantListRequest(m);
  w.at = end;
  prependTenantListRequest(m, w);
  w.at = end;
}

export function decodeTenantListRequest(bytes: Uint8Array): TenantListRequest {
  const m = newTenantListRequest();
  mergeTenantListRequest(m, new Reader(bytes));
  return m;
}

export function mergeTenantListRequest(_m: TenantListRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    r.skip(tag);
  }
}

export const TenantListRequestDescription: DescriptionOf<TenantListRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.TenantListRequest',
  syntax: 'proto3',
  since: undefined,
  create: newTenantListRequest,
  encode: encodeTenantListRequest,
  decode: decodeTenantListRequest,
  fields: () => [],
});

export interface TenantUsage {
  bytes: number;
  keys: number;
  leases: number;
}

export function newTenantUsage(init?: Partial<TenantUsage>): TenantUsage {
  if (init === undefined) {
    return {
      bytes: 0,
      keys: 0,
      leases: 0,
    };
  }
  return {
    bytes: init.bytes ?? 0,
    keys: init.keys ?? 0,
    leases: init.leases ?? 0,
  };
}

export function sizeTenantUsage(m: TenantUsage): number {
  let n = 0;
  if (m.bytes !== 0) n += 1 + sizeVarint(m.bytes);
  if (m.keys !== 0) n += 1 + sizeVarint(m.keys);
  if (m.leases !== 0) n += 1 + sizeVarint(m.leases);
  return n;
}

export function prependTenantUsage(m: TenantUsage, w: Writer): void {
  if (m.leases !== 0) {
    w.varint(m.leases);
    w.byte(24);
  }
  if (m.keys !== 0) {
    w.varint(m.keys);
    w.byte(16);
  }
  if (m.bytes !== 0) {
    w.varint(m.bytes);
    w.byte(8);
  }
}

export function encodeTenantUsage(m: TenantUsage, arena?: Arena): Uint8Array {
  const w = writerOf(sizeTenantUsage(m), arena);
  prependTenantUsage(m, w);
  return written(w);
}

export function writeTenantUsage(m: TenantUsage, w: Writer): void {
  const end = w.at + sizeTenantUsage(m);
  w.at = end;
  prependTenantUsage(m, w);
  w.at = end;
}

export function decodeTenantUsage(bytes: Uint8Array): TenantUsage {
  const m = newTenantUsage();
  mergeTenantUsage(m, new Reader(bytes));
  return m;
}

export function mergeTenantUsage(m: TenantUsage, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.bytes = r.counter();
        break;
      }
      case 16: {
        m.keys = r.counter();
        break;
      }
      case 24: {
        m.leases = r.counter();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const TenantUsageDescription: DescriptionOf<TenantUsage> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.TenantUsage',
  syntax: 'proto3',
  since: undefined,
  create: newTenantUsage,
  encode: encodeTenantUsage,
  decode: decodeTenantUsage,
  fields: () => [
    {
      number: 1,
      name: 'bytes',
      jsonName: 'bytes',
      property: 'bytes',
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
      number: 2,
      name: 'keys',
      jsonName: 'keys',
      property: 'keys',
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
      name: 'leases',
      jsonName: 'leases',
      property: 'leases',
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
  ],
});

export interface TenantInfo {
  name: string;
  status: string;
  prefix: string;
  maxBytes: number;
  maxKeys: number;
  maxRps: number;
  users: string[];
  usage: TenantUsage | undefined;
  readers?: string[];
}

export function newTenantInfo(init?: Partial<TenantInfo>): TenantInfo {
  if (init === undefined) {
    return {
      name: '',
      status: '',
      prefix: '',
      maxBytes: 0,
      maxKeys: 0,
      maxRps: 0,
      users: [],
      usage: undefined,
      readers: [],
    };
  }
  return {
    name: init.name ?? '',
    status: init.status ?? '',
    prefix: init.prefix ?? '',
    maxBytes: init.maxBytes ?? 0,
    maxKeys: init.maxKeys ?? 0,
    maxRps: init.maxRps ?? 0,
    users: init.users ?? [],
    usage: init.usage,
    readers: init.readers ?? [],
  };
}

export function sizeTenantInfo(m: TenantInfo): number {
  let n = 0;
  if (m.name.length !== 0) n += 1 + sizeBlock(sizeText(m.name));
  if (m.status.length !== 0) n += 1 + sizeBlock(sizeText(m.status));
  if (m.prefix.length !== 0) n += 1 + sizeBlock(sizeText(m.prefix));
  if (m.maxBytes !== 0) n += 1 + sizeVarint(m.maxBytes);
  if (m.maxKeys !== 0) n += 1 + sizeVarint(m.maxKeys);
  if (m.maxRps !== 0) n += 1 + sizeVarint(m.maxRps);
  for (let i = 0; i < m.users.length; i++) {
    n += 1 + sizeBlock(sizeText((m.users[i] as string)));
  }
  if (m.usage !== undefined) n += 1 + sizeBlock(sizeTenantUsage(m.usage));
  for (let i = 0; i < (m.readers ?? []).length; i++) {
    n += 1 + sizeBlock(sizeText(((m.readers ?? [])[i] as string)));
  }
  return n;
}

export function prependTenantInfo(m: TenantInfo, w: Writer): void {
  for (let i = (m.readers ?? []).length - 1; i >= 0; i--) {
    w.text((m.readers ?? [])[i] as string);
    w.byte(74);
  }
  if (m.usage !== undefined) {
    const end = w.at;
    prependTenantUsage(m.usage, w);
    w.varint(end - w.at);
    w.byte(66);
  }
  for (let i = m.users.length - 1; i >= 0; i--) {
    w.text(m.users[i] as string);
    w.byte(58);
  }
  if (m.maxRps !== 0) {
    w.varint(m.maxRps);
    w.byte(48);
  }
  if (m.maxKeys !== 0) {
    w.varint(m.maxKeys);
    w.byte(40);
  }
  if (m.maxBytes !== 0) {
    w.varint(m.maxBytes);
    w.byte(32);
  }
  if (m.prefix.length !== 0) {
    w.text(m.prefix);
    w.byte(26);
  }
  if (m.status.length !== 0) {
    w.text(m.status);
    w.byte(18);
  }
  if (m.name.length !== 0) {
    w.text(m.name);
    w.byte(10);
  }
}

export function encodeTenantInfo(m: TenantInfo, arena?: Arena): Uint8Array {
  const w = writerOf(sizeTenantInfo(m), arena);
  prependTenantInfo(m, w);
  return written(w);
}

export function writeTenantInfo(m: TenantInfo, w: Writer): void {
  const end = w.at + sizeTenantInfo(m);
  w.at = end;
  prependTenantInfo(m, w);
  w.at = end;
}

export function decodeTenantInfo(bytes: Uint8Array): TenantInfo {
  const m = newTenantInfo();
  mergeTenantInfo(m, new Reader(bytes));
  return m;
}

export function mergeTenantInfo(m: TenantInfo, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.name = r.text();
        break;
      }
      case 18: {
        m.status = r.text();
        break;
      }
      case 26: {
        m.prefix = r.text();
        break;
      }
      case 32: {
        m.maxBytes = r.counter();
        break;
      }
      case 40: {
        m.maxKeys = r.counter();
        break;
      }
      case 48: {
        m.maxRps = r.counter();
        break;
      }
      case 58: {
        m.users.push(r.text());
        break;
      }
      case 66: {
        const end = r.open();
        const value = m.usage ?? newTenantUsage();
        m.usage = value;
        mergeTenantUsage(value, r);
        r.close(end);
        break;
      }
      case 74: {
        m.readers?.push(r.text());
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const TenantInfoDescription: DescriptionOf<TenantInfo> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.TenantInfo',
  syntax: 'proto3',
  since: undefined,
  create: newTenantInfo,
  encode: encodeTenantInfo,
  decode: decodeTenantInfo,
  fields: () => [
    {
      number: 1,
      name: 'name',
      jsonName: 'name',
      property: 'name',
      type: 'string',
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
      number: 2,
      name: 'status',
      jsonName: 'status',
      property: 'status',
      type: 'string',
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
      number: 3,
      name: 'prefix',
      jsonName: 'prefix',
      property: 'prefix',
      type: 'string',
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
      number: 4,
      name: 'max_bytes',
      jsonName: 'maxBytes',
      property: 'maxBytes',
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
      name: 'max_keys',
      jsonName: 'maxKeys',
      property: 'maxKeys',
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
      number: 6,
      name: 'max_rps',
      jsonName: 'maxRps',
      property: 'maxRps',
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
      number: 7,
      name: 'users',
      jsonName: 'users',
      property: 'users',
      type: 'string',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 8,
      name: 'usage',
      jsonName: 'usage',
      property: 'usage',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => TenantUsageDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 9,
      name: 'readers',
      jsonName: 'readers',
      property: 'readers',
      type: 'string',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface TenantResponse {
  header: ResponseHeader | undefined;
  tenant: TenantInfo | undefined;
  lastRevision?: number;
}

export function newTenantResponse(init?: Partial<TenantResponse>): TenantResponse {
  if (init === undefined) {
    return {
      header: undefined,
      tenant: undefined,
      lastRevision: 0,
    };
  }
  return {
    header: init.header,
    tenant: init.tenant,
    lastRevision: init.lastRevision ?? 0,
  };
}

export function sizeTenantResponse(m: TenantResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  if (m.tenant !== undefined) n += 1 + sizeBlock(sizeTenantInfo(m.tenant));
  if ((m.lastRevision ?? 0) !== 0) n += 1 + sizeVarint((m.lastRevision ?? 0));
  return n;
}

export function prependTenantResponse(m: TenantResponse, w: Writer): void {
  if ((m.lastRevision ?? 0) !== 0) {
    w.varint((m.lastRevision ?? 0));
    w.byte(24);
  }
  if (m.tenant !== undefined) {
    const end = w.at;
    prependTenantInfo(m.tenant, w);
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

export function encodeTenantResponse(m: TenantResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeTenantResponse(m), arena);
  prependTenantResponse(m, w);
  return written(w);
}

export function writeTenantResponse(m: TenantResponse, w: Writer): void {
  const end = w.at + sizeTenantResponse(m);
  w.at = end;
  prependTenantResponse(m, w);
  w.at = end;
}

export function decodeTenantResponse(bytes: Uint8Array): TenantResponse {
  const m = newTenantResponse();
  mergeTenantResponse(m, new Reader(bytes));
  return m;
}

export function mergeTenantResponse(m: TenantResponse, r: Reader): void {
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
        const value = m.tenant ?? newTenantInfo();
        m.tenant = value;
        mergeTenantInfo(value, r);
        r.close(end);
        break;
      }
      case 24: {
        m.lastRevision = r.counter();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const TenantResponseDescription: DescriptionOf<TenantResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.TenantResponse',
  syntax: 'proto3',
  since: undefined,
  create: newTenantResponse,
  encode: encodeTenantResponse,
  decode: decodeTenantResponse,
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
      name: 'tenant',
      jsonName: 'tenant',
      property: 'tenant',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => TenantInfoDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
      name: 'last_revision',
      jsonName: 'lastRevision',
      property: 'lastRevision',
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
  ],
});

export interface TenantListResponse {
  header: ResponseHeader | undefined;
  tenants: TenantInfo[];
}

export function newTenantListResponse(init?: Partial<TenantListResponse>): TenantListResponse {
  if (init === undefined) {
    return {
      header: undefined,
      tenants: [],
    };
  }
  return {
    header: init.header,
    tenants: init.tenants ?? [],
  };
}

export function sizeTenantListResponse(m: TenantListResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  for (let i = 0; i < m.tenants.length; i++) {
    n += 1 + sizeBlock(sizeTenantInfo((m.tenants[i] as TenantInfo)));
  }
  return n;
}

export function prependTenantListResponse(m: TenantListResponse, w: Writer): void {
  for (let i = m.tenants.length - 1; i >= 0; i--) {
    const end = w.at;
    prependTenantInfo(m.tenants[i] as TenantInfo, w);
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

export function encodeTenantListResponse(m: TenantListResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeTenantListResponse(m), arena);
  prependTenantListResponse(m, w);
  return written(w);
}

export function writeTenantListResponse(m: TenantListResponse, w: Writer): void {
  const end = w.at + sizeTenantListResponse(m);
  w.at = end;
  prependTenantListResponse(m, w);
  w.at = end;
}

export function decodeTenantListResponse(bytes: Uint8Array): TenantListResponse {
  const m = newTenantListResponse();
  mergeTenantListResponse(m, new Reader(bytes));
  return m;
}

export function mergeTenantListResponse(m: TenantListResponse, r: Reader): void {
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
        const value = newTenantInfo();
        const end = r.open();
        mergeTenantInfo(value, r);
        r.close(end);
        m.tenants.push(value);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const TenantListResponseDescription: DescriptionOf<TenantListResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.TenantListResponse',
  syntax: 'proto3',
  since: undefined,
  create: newTenantListResponse,
  encode: encodeTenantListResponse,
  decode: decodeTenantListResponse,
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
      name: 'tenants',
      jsonName: 'tenants',
      property: 'tenants',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => TenantInfoDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface TopRequest {
  windowSeconds: number;
}

export function newTopRequest(init?: Partial<TopRequest>): TopRequest {
  if (init === undefined) {
    return {
      windowSeconds: 0,
    };
  }
  return {
    windowSeconds: init.windowSeconds ?? 0,
  };
}

export function sizeTopRequest(m: TopRequest): number {
  let n = 0;
  if (m.windowSeconds !== 0) n += 1 + sizeVarint(m.windowSeconds);
  return n;
}

export function prependTopRequest(m: TopRequest, w: Writer): void {
  if (m.windowSeconds !== 0) {
    w.varint(m.windowSeconds);
    w.byte(8);
  }
}

export function encodeTopRequest(m: TopRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeTopRequest(m), arena);
  prependTopRequest(m, w);
  return written(w);
}

export function writeTopRequest(m: TopRequest, w: Writer): void {
  const end = w.at + sizeTopRequest(m);
  w.at = end;
  prependTopRequest(m, w);
  w.at = end;
}

export function decodeTopRequest(bytes: Uint8Array): TopRequest {
  const m = newTopRequest();
  mergeTopRequest(m, new Reader(bytes));
  return m;
}

export function mergeTopRequest(m: TopRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.windowSeconds = r.uint32();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const TopRequestDescription: DescriptionOf<TopRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.TopRequest',
  syntax: 'proto3',
  since: undefined,
  create: newTopRequest,
  encode: encodeTopRequest,
  decode: decodeTopRequest,
  fields: () => [
    {
      number: 1,
      name: 'window_seconds',
      jsonName: 'windowSeconds',
      property: 'windowSeconds',
      type: 'uint32',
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

export interface TrafficSubject {
  user: string;
  host: string;
  port: number;
  method: string;
  key: string;
  scope: string;
}

export function newTrafficSubject(init?: Partial<TrafficSubject>): TrafficSubject {
  if (init === undefined) {
    return {
      user: '',
      host: '',
      port: 0,
      method: '',
      key: '',
      scope: '',
    };
  }
  return {
    user: init.user ?? '',
    host: init.host ?? '',
    port: init.port ?? 0,
    method: init.method ?? '',
    key: init.key ?? '',
    scope: init.scope ?? '',
  };
}

export function sizeTrafficSubject(m: TrafficSubject): number {
  let n = 0;
  if (m.user.length !== 0) n += 1 + sizeBlock(sizeText(m.user));
  if (m.host.length !== 0) n += 1 + sizeBlock(sizeText(m.host));
  if (m.port !== 0) n += 1 + sizeVarint(m.port);
  if (m.method.length !== 0) n += 1 + sizeBlock(sizeText(m.method));
  if (m.key.length !== 0) n += 1 + sizeBlock(m.key.length);
  if (m.scope.length !== 0) n += 1 + sizeBlock(sizeText(m.scope));
  return n;
}

export function prependTrafficSubject(m: TrafficSubject, w: Writer): void {
  if (m.scope.length !== 0) {
    w.text(m.scope);
    w.byte(50);
  }
  if (m.key.length !== 0) {
    w.key(m.key);
    w.byte(42);
  }
  if (m.method.length !== 0) {
    w.text(m.method);
    w.byte(34);
  }
  if (m.port !== 0) {
    w.varint(m.port);
    w.byte(24);
  }
  if (m.host.length !== 0) {
    w.text(m.host);
    w.byte(18);
  }
  if (m.user.length !== 0) {
    w.text(m.user);
    w.byte(10);
  }
}

export function encodeTrafficSubject(m: TrafficSubject, arena?: Arena): Uint8Array {
  const w = writerOf(sizeTrafficSubject(m), arena);
  prependTrafficSubject(m, w);
  return written(w);
}

export function writeTrafficSubject(m: TrafficSubject, w: Writer): void {
  const end = w.at + sizeTrafficSubject(m);
  w.at = end;
  prependTrafficSubject(m, w);
  w.at = end;
}

export function decodeTrafficSubject(bytes: Uint8Array): TrafficSubject {
  const m = newTrafficSubject();
  mergeTrafficSubject(m, new Reader(bytes));
  return m;
}

export function mergeTrafficSubject(m: TrafficSubject, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.user = r.text();
        break;
      }
      case 18: {
        m.host = r.text();
        break;
      }
      case 24: {
        m.port = r.uint32();
        break;
      }
      case 34: {
        m.method = r.text();
        break;
      }
      case 42: {
        m.key = r.key();
        break;
      }
      case 50: {
        m.scope = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const TrafficSubjectDescription: DescriptionOf<TrafficSubject> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.TrafficSubject',
  syntax: 'proto3',
  since: undefined,
  create: newTrafficSubject,
  encode: encodeTrafficSubject,
  decode: decodeTrafficSubject,
  fields: () => [
    {
      number: 1,
      name: 'user',
      jsonName: 'user',
      property: 'user',
      type: 'string',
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
      number: 2,
      name: 'host',
      jsonName: 'host',
      property: 'host',
      type: 'string',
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
      number: 3,
      name: 'port',
      jsonName: 'port',
      property: 'port',
      type: 'uint32',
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
      number: 4,
      name: 'method',
      jsonName: 'method',
      property: 'method',
      type: 'string',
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
      number: 5,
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
      number: 6,
      name: 'scope',
      jsonName: 'scope',
      property: 'scope',
      type: 'string',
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

export interface TrafficRow {
  subject: TrafficSubject | undefined;
  requests: number;
  receivedBytes: number;
  sentBytes: number;
  timeUs: number;
  errors: number;
  events: number;
  estimated: boolean;
  samples: number;
  costUs: number;
}

export function newTrafficRow(init?: Partial<TrafficRow>): TrafficRow {
  if (init === undefined) {
    return {
      subject: undefined,
      requests: 0,
      receivedBytes: 0,
      sentBytes: 0,
      timeUs: 0,
      errors: 0,
      events: 0,
      estimated: false,
      samples: 0,
      costUs: 0,
    };
  }
  return {
    subject: init.subject,
    requests: init.requests ?? 0,
    receivedBytes: init.receivedBytes ?? 0,
    sentBytes: init.sentBytes ?? 0,
    timeUs: init.timeUs ?? 0,
    errors: init.errors ?? 0,
    events: init.events ?? 0,
    estimated: init.estimated ?? false,
    samples: init.samples ?? 0,
    costUs: init.costUs ?? 0,
  };
}

export function sizeTrafficRow(m: TrafficRow): number {
  let n = 0;
  if (m.subject !== undefined) n += 1 + sizeBlock(sizeTrafficSubject(m.subject));
  if (m.requests !== 0) n += 1 + sizeVarint(m.requests);
  if (m.receivedBytes !== 0) n += 1 + sizeVarint(m.receivedBytes);
  if (m.sentBytes !== 0) n += 1 + sizeVarint(m.sentBytes);
  if (m.timeUs !== 0) n += 1 + sizeVarint(m.timeUs);
  if (m.errors !== 0) n += 1 + sizeVarint(m.errors);
  if (m.events !== 0) n += 1 + sizeVarint(m.events);
  if (m.estimated) n += 1 + 1;
  if (m.samples !== 0) n += 1 + sizeVarint(m.samples);
  if (m.costUs !== 0) n += 1 + sizeVarint(m.costUs);
  return n;
}

export function prependTrafficRow(m: TrafficRow, w: Writer): void {
  if (m.costUs !== 0) {
    w.varint(m.costUs);
    w.byte(80);
  }
  if (m.samples !== 0) {
    w.varint(m.samples);
    w.byte(72);
  }
  if (m.estimated) {
    w.byte(m.estimated ? 1 : 0);
    w.byte(64);
  }
  if (m.events !== 0) {
    w.varint(m.events);
    w.byte(56);
  }
  if (m.errors !== 0) {
    w.varint(m.errors);
    w.byte(48);
  }
  if (m.timeUs !== 0) {
    w.varint(m.timeUs);
    w.byte(40);
  }
  if (m.sentBytes !== 0) {
    w.varint(m.sentBytes);
    w.byte(32);
  }
  if (m.receivedBytes !== 0) {
    w.varint(m.receivedBytes);
    w.byte(24);
  }
  if (m.requests !== 0) {
    w.varint(m.requests);
    w.byte(16);
  }
  if (m.subject !== undefined) {
    const end = w.at;
    prependTrafficSubject(m.subject, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeTrafficRow(m: TrafficRow, arena?: Arena): Uint8Array {
  const w = writerOf(sizeTrafficRow(m), arena);
  prependTrafficRow(m, w);
  return written(w);
}

export function writeTrafficRow(m: TrafficRow, w: Writer): void {
  const end = w.at + sizeTrafficRow(m);
  w.at = end;
  prependTrafficRow(m, w);
  w.at = end;
}

export function decodeTrafficRow(bytes: Uint8Array): TrafficRow {
  const m = newTrafficRow();
  mergeTrafficRow(m, new Reader(bytes));
  return m;
}

export function mergeTrafficRow(m: TrafficRow, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        const end = r.open();
        const value = m.subject ?? newTrafficSubject();
        m.subject = value;
        mergeTrafficSubject(value, r);
        r.close(end);
        break;
      }
      case 16: {
        m.requests = r.counter();
        break;
      }
      case 24: {
        m.receivedBytes = r.counter();
        break;
      }
      case 32: {
        m.sentBytes = r.counter();
        break;
      }
      case 40: {
        m.timeUs = r.counter();
        break;
      }
      case 48: {
        m.errors = r.counter();
        break;
      }
      case 56: {
        m.events = r.counter();
        break;
      }
      case 64: {
        m.estimated = r.bool();
        break;
      }
      case 72: {
        m.samples = r.counter();
        break;
      }
      case 80: {
        m.costUs = r.counter();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const TrafficRowDescription: DescriptionOf<TrafficRow> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.TrafficRow',
  syntax: 'proto3',
  since: undefined,
  create: newTrafficRow,
  encode: encodeTrafficRow,
  decode: decodeTrafficRow,
  fields: () => [
    {
      number: 1,
      name: 'subject',
      jsonName: 'subject',
      property: 'subject',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => TrafficSubjectDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 2,
      name: 'requests',
      jsonName: 'requests',
      property: 'requests',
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
      name: 'received_bytes',
      jsonName: 'receivedBytes',
      property: 'receivedBytes',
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
      name: 'sent_bytes',
      jsonName: 'sentBytes',
      property: 'sentBytes',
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
      name: 'time_us',
      jsonName: 'timeUs',
      property: 'timeUs',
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
      number: 6,
      name: 'errors',
      jsonName: 'errors',
      property: 'errors',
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
      number: 7,
      name: 'events',
      jsonName: 'events',
      property: 'events',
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
      number: 8,
      name: 'estimated',
      jsonName: 'estimated',
      property: 'estimated',
      type: 'bool',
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
      number: 9,
      name: 'samples',
      jsonName: 'samples',
      property: 'samples',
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
      number: 10,
      name: 'cost_us',
      jsonName: 'costUs',
      property: 'costUs',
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
  ],
});

export interface SlowRequest {
  subject: TrafficSubject | undefined;
  timeUs: number;
  ageMs: number;
  sentBytes: number;
  result: string;
}

export function newSlowRequest(init?: Partial<SlowRequest>): SlowRequest {
  if (init === undefined) {
    return {
      subject: undefined,
      timeUs: 0,
      ageMs: 0,
      sentBytes: 0,
      result: '',
    };
  }
  return {
    subject: init.subject,
    timeUs: init.timeUs ?? 0,
    ageMs: init.ageMs ?? 0,
    sentBytes: init.sentBytes ?? 0,
    result: init.result ?? '',
  };
}

export function sizeSlowRequest(m: SlowRequest): number {
  let n = 0;
  if (m.subject !== undefined) n += 1 + sizeBlock(sizeTrafficSubject(m.subject));
  if (m.timeUs !== 0) n += 1 + sizeVarint(m.timeUs);
  if (m.ageMs !== 0) n += 1 + sizeVarint(m.ageMs);
  if (m.sentBytes !== 0) n += 1 + sizeVarint(m.sentBytes);
  if (m.result.length !== 0) n += 1 + sizeBlock(sizeText(m.result));
  return n;
}

export function prependSlowRequest(m: SlowRequest, w: Writer): void {
  if (m.result.length !== 0) {
    w.text(m.result);
    w.byte(42);
  }
  if (m.sentBytes !== 0) {
    w.varint(m.sentBytes);
    w.byte(32);
  }
  if (m.ageMs !== 0) {
    w.varint(m.ageMs);
    w.byte(24);
  }
  if (m.timeUs !== 0) {
    w.varint(m.timeUs);
    w.byte(16);
  }
  if (m.subject !== undefined) {
    const end = w.at;
    prependTrafficSubject(m.subject, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeSlowRequest(m: SlowRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeSlowRequest(m), arena);
  prependSlowRequest(m, w);
  return written(w);
}

export function writeSlowRequest(m: SlowRequest, w: Writer): void {
  const end = w.at + sizeSlowRequest(m);
  w.at = end;
  prependSlowRequest(m, w);
  w.at = end;
}

export function decodeSlowRequest(bytes: Uint8Array): SlowRequest {
  const m = newSlowRequest();
  mergeSlowRequest(m, new Reader(bytes));
  return m;
}

export function mergeSlowRequest(m: SlowRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        const end = r.open();
        const value = m.subject ?? newTrafficSubject();
        m.subject = value;
        mergeTrafficSubject(value, r);
        r.close(end);
        break;
      }
      case 16: {
        m.timeUs = r.counter();
        break;
      }
      case 24: {
        m.ageMs = r.counter();
        break;
      }
      case 32: {
        m.sentBytes = r.counter();
        break;
      }
      case 42: {
        m.result = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const SlowRequestDescription: DescriptionOf<SlowRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.SlowRequest',
  syntax: 'proto3',
  since: undefined,
  create: newSlowRequest,
  encode: encodeSlowRequest,
  decode: decodeSlowRequest,
  fields: () => [
    {
      number: 1,
      name: 'subject',
      jsonName: 'subject',
      property: 'subject',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => TrafficSubjectDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 2,
      name: 'time_us',
      jsonName: 'timeUs',
      property: 'timeUs',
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
      name: 'age_ms',
      jsonName: 'ageMs',
      property: 'ageMs',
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
      name: 'sent_bytes',
      jsonName: 'sentBytes',
      property: 'sentBytes',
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
      name: 'result',
      jsonName: 'result',
      property: 'result',
      type: 'string',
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

export interface WatcherGroup {
  subject: TrafficSubject | undefined;
  watchers: number;
  lagging: number;
  lagRevisions: number;
}

export function newWatcherGroup(init?: Partial<WatcherGroup>): WatcherGroup {
  if (init === undefined) {
    return {
      subject: undefined,
      watchers: 0,
      lagging: 0,
      lagRevisions: 0,
    };
  }
  return {
    subject: init.subject,
    watchers: init.watchers ?? 0,
    lagging: init.lagging ?? 0,
    lagRevisions: init.lagRevisions ?? 0,
  };
}

export function sizeWatcherGroup(m: WatcherGroup): number {
  let n = 0;
  if (m.subject !== undefined) n += 1 + sizeBlock(sizeTrafficSubject(m.subject));
  if (m.watchers !== 0) n += 1 + sizeVarint(m.watchers);
  if (m.lagging !== 0) n += 1 + sizeVarint(m.lagging);
  if (m.lagRevisions !== 0) n += 1 + sizeVarint(m.lagRevisions);
  return n;
}

export function prependWatcherGroup(m: WatcherGroup, w: Writer): void {
  if (m.lagRevisions !== 0) {
    w.varint(m.lagRevisions);
    w.byte(32);
  }
  if (m.lagging !== 0) {
    w.varint(m.lagging);
    w.byte(24);
  }
  if (m.watchers !== 0) {
    w.varint(m.watchers);
    w.byte(16);
  }
  if (m.subject !== undefined) {
    const end = w.at;
    prependTrafficSubject(m.subject, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeWatcherGroup(m: WatcherGroup, arena?: Arena): Uint8Array {
  const w = writerOf(sizeWatcherGroup(m), arena);
  prependWatcherGroup(m, w);
  return written(w);
}

export function writeWatcherGroup(m: WatcherGroup, w: Writer): void {
  const end = w.at + sizeWatcherGroup(m);
  w.at = end;
  prependWatcherGroup(m, w);
  w.at = end;
}

export function decodeWatcherGroup(bytes: Uint8Array): WatcherGroup {
  const m = newWatcherGroup();
  mergeWatcherGroup(m, new Reader(bytes));
  return m;
}

export function mergeWatcherGroup(m: WatcherGroup, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        const end = r.open();
        const value = m.subject ?? newTrafficSubject();
        m.subject = value;
        mergeTrafficSubject(value, r);
        r.close(end);
        break;
      }
      case 16: {
        m.watchers = r.counter();
        break;
      }
      case 24: {
        m.lagging = r.counter();
        break;
      }
      case 32: {
        m.lagRevisions = r.counter();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const WatcherGroupDescription: DescriptionOf<WatcherGroup> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.WatcherGroup',
  syntax: 'proto3',
  since: undefined,
  create: newWatcherGroup,
  encode: encodeWatcherGroup,
  decode: decodeWatcherGroup,
  fields: () => [
    {
      number: 1,
      name: 'subject',
      jsonName: 'subject',
      property: 'subject',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => TrafficSubjectDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 2,
      name: 'watchers',
      jsonName: 'watchers',
      property: 'watchers',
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
      name: 'lagging',
      jsonName: 'lagging',
      property: 'lagging',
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
      name: 'lag_revisions',
      jsonName: 'lagRevisions',
      property: 'lagRevisions',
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
  ],
});

export interface TopResponse {
  header: ResponseHeader | undefined;
  windowMs: number;
  total: TrafficRow | undefined;
  flows: TrafficRow[];
  users: TrafficRow[];
  clients: TrafficRow[];
  connections: TrafficRow[];
  methods: TrafficRow[];
  keys: TrafficRow[];
  prefixes: TrafficRow[];
  slowest: SlowRequest[];
  watchers: WatcherGroup[];
  watcherCount: number;
  incomplete: boolean;
}

export function newTopResponse(init?: Partial<TopResponse>): TopResponse {
  if (init === undefined) {
    return {
      header: undefined,
      windowMs: 0,
      total: undefined,
      flows: [],
      users: [],
      clients: [],
      connections: [],
      methods: [],
      keys: [],
      prefixes: [],
      slowest: [],
      watchers: [],
      watcherCount: 0,
      incomplete: false,
    };
  }
  return {
    header: init.header,
    windowMs: init.windowMs ?? 0,
    total: init.total,
    flows: init.flows ?? [],
    users: init.users ?? [],
    clients: init.clients ?? [],
    connections: init.connections ?? [],
    methods: init.methods ?? [],
    keys: init.keys ?? [],
    prefixes: init.prefixes ?? [],
    slowest: init.slowest ?? [],
    watchers: init.watchers ?? [],
    watcherCount: init.watcherCount ?? 0,
    incomplete: init.incomplete ?? false,
  };
}

export function sizeTopResponse(m: TopResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  if (m.windowMs !== 0) n += 1 + sizeVarint(m.windowMs);
  if (m.total !== undefined) n += 1 + sizeBlock(sizeTrafficRow(m.total));
  for (let i = 0; i < m.flows.length; i++) {
    n += 1 + sizeBlock(sizeTrafficRow((m.flows[i] as TrafficRow)));
  }
  for (let i = 0; i < m.users.length; i++) {
    n += 1 + sizeBlock(sizeTrafficRow((m.users[i] as TrafficRow)));
  }
  for (let i = 0; i < m.clients.length; i++) {
    n += 1 + sizeBlock(sizeTrafficRow((m.clients[i] as TrafficRow)));
  }
  for (let i = 0; i < m.connections.length; i++) {
    n += 1 + sizeBlock(sizeTrafficRow((m.connections[i] as TrafficRow)));
  }
  for (let i = 0; i < m.methods.length; i++) {
    n += 1 + sizeBlock(sizeTrafficRow((m.methods[i] as TrafficRow)));
  }
  for (let i = 0; i < m.keys.length; i++) {
    n += 1 + sizeBlock(sizeTrafficRow((m.keys[i] as TrafficRow)));
  }
  for (let i = 0; i < m.prefixes.length; i++) {
    n += 1 + sizeBlock(sizeTrafficRow((m.prefixes[i] as TrafficRow)));
  }
  for (let i = 0; i < m.slowest.length; i++) {
    n += 1 + sizeBlock(sizeSlowRequest((m.slowest[i] as SlowRequest)));
  }
  for (let i = 0; i < m.watchers.length; i++) {
    n += 1 + sizeBlock(sizeWatcherGroup((m.watchers[i] as WatcherGroup)));
  }
  if (m.watcherCount !== 0) n += 1 + sizeVarint(m.watcherCount);
  if (m.incomplete) n += 1 + 1;
  return n;
}

export function prependTopResponse(m: TopResponse, w: Writer): void {
  if (m.incomplete) {
    w.byte(m.incomplete ? 1 : 0);
    w.byte(112);
  }
  if (m.watcherCount !== 0) {
    w.varint(m.watcherCount);
    w.byte(104);
  }
  for (let i = m.watchers.length - 1; i >= 0; i--) {
    const end = w.at;
    prependWatcherGroup(m.watchers[i] as WatcherGroup, w);
    w.varint(end - w.at);
    w.byte(98);
  }
  for (let i = m.slowest.length - 1; i >= 0; i--) {
    const end = w.at;
    prependSlowRequest(m.slowest[i] as SlowRequest, w);
    w.varint(end - w.at);
    w.byte(90);
  }
  for (let i = m.prefixes.length - 1; i >= 0; i--) {
    const end = w.at;
    prependTrafficRow(m.prefixes[i] as TrafficRow, w);
    w.varint(end - w.at);
    w.byte(82);
  }
  for (let i = m.keys.length - 1; i >= 0; i--) {
    const end = w.at;
    prependTrafficRow(m.keys[i] as TrafficRow, w);
    w.varint(end - w.at);
    w.byte(74);
  }
  for (let i = m.methods.length - 1; i >= 0; i--) {
    const end = w.at;
    prependTrafficRow(m.methods[i] as TrafficRow, w);
    w.varint(end - w.at);
    w.byte(66);
  }
  for (let i = m.connections.length - 1; i >= 0; i--) {
    const end = w.at;
    prependTrafficRow(m.connections[i] as TrafficRow, w);
    w.varint(end - w.at);
    w.byte(58);
  }
  for (let i = m.clients.length - 1; i >= 0; i--) {
    const end = w.at;
    prependTrafficRow(m.clients[i] as TrafficRow, w);
    w.varint(end - w.at);
    w.byte(50);
  }
  for (let i = m.users.length - 1; i >= 0; i--) {
    const end = w.at;
    prependTrafficRow(m.users[i] as TrafficRow, w);
    w.varint(end - w.at);
    w.byte(42);
  }
  for (let i = m.flows.length - 1; i >= 0; i--) {
    const end = w.at;
    prependTrafficRow(m.flows[i] as TrafficRow, w);
    w.varint(end - w.at);
    w.byte(34);
  }
  if (m.total !== undefined) {
    const end = w.at;
    prependTrafficRow(m.total, w);
    w.varint(end - w.at);
    w.byte(26);
  }
  if (m.windowMs !== 0) {
    w.varint(m.windowMs);
    w.byte(16);
  }
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeTopResponse(m: TopResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeTopResponse(m), arena);
  prependTopResponse(m, w);
  return written(w);
}

export function writeTopResponse(m: TopResponse, w: Writer): void {
  const end = w.at + sizeTopResponse(m);
  w.at = end;
  prependTopResponse(m, w);
  w.at = end;
}

export function decodeTopResponse(bytes: Uint8Array): TopResponse {
  const m = newTopResponse();
  mergeTopResponse(m, new Reader(bytes));
  return m;
}

export function mergeTopResponse(m: TopResponse, r: Reader): void {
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
        m.windowMs = r.counter();
        break;
      }
      case 26: {
        const end = r.open();
        const value = m.total ?? newTrafficRow();
        m.total = value;
        mergeTrafficRow(value, r);
        r.close(end);
        break;
      }
      case 34: {
        const value = newTrafficRow();
        const end = r.open();
        mergeTrafficRow(value, r);
        r.close(end);
        m.flows.push(value);
        break;
      }
      case 42: {
        const value = newTrafficRow();
        const end = r.open();
        mergeTrafficRow(value, r);
        r.close(end);
        m.users.push(value);
        break;
      }
      case 50: {
        const value = newTrafficRow();
        const end = r.open();
        mergeTrafficRow(value, r);
        r.close(end);
        m.clients.push(value);
        break;
      }
      case 58: {
        const value = newTrafficRow();
        const end = r.open();
        mergeTrafficRow(value, r);
        r.close(end);
        m.connections.push(value);
        break;
      }
      case 66: {
        const value = newTrafficRow();
        const end = r.open();
        mergeTrafficRow(value, r);
        r.close(end);
        m.methods.push(value);
        break;
      }
      case 74: {
        const value = newTrafficRow();
        const end = r.open();
        mergeTrafficRow(value, r);
        r.close(end);
        m.keys.push(value);
        break;
      }
      case 82: {
        const value = newTrafficRow();
        const end = r.open();
        mergeTrafficRow(value, r);
        r.close(end);
        m.prefixes.push(value);
        break;
      }
      case 90: {
        const value = newSlowRequest();
        const end = r.open();
        mergeSlowRequest(value, r);
        r.close(end);
        m.slowest.push(value);
        break;
      }
      case 98: {
        const value = newWatcherGroup();
        const end = r.open();
        mergeWatcherGroup(value, r);
        r.close(end);
        m.watchers.push(value);
        break;
      }
      case 104: {
        m.watcherCount = r.counter();
        break;
      }
      case 112: {
        m.incomplete = r.bool();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const TopResponseDescription: DescriptionOf<TopResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.TopResponse',
  syntax: 'proto3',
  since: undefined,
  create: newTopResponse,
  encode: encodeTopResponse,
  decode: decodeTopResponse,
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
      name: 'window_ms',
      jsonName: 'windowMs',
      property: 'windowMs',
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
      name: 'total',
      jsonName: 'total',
      property: 'total',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => TrafficRowDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 4,
      name: 'flows',
      jsonName: 'flows',
      property: 'flows',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => TrafficRowDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 5,
      name: 'users',
      jsonName: 'users',
      property: 'users',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => TrafficRowDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 6,
      name: 'clients',
      jsonName: 'clients',
      property: 'clients',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => TrafficRowDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 7,
      name: 'connections',
      jsonName: 'connections',
      property: 'connections',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => TrafficRowDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 8,
      name: 'methods',
      jsonName: 'methods',
      property: 'methods',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => TrafficRowDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 9,
      name: 'keys',
      jsonName: 'keys',
      property: 'keys',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => TrafficRowDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 10,
      name: 'prefixes',
      jsonName: 'prefixes',
      property: 'prefixes',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => TrafficRowDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 11,
      name: 'slowest',
      jsonName: 'slowest',
      property: 'slowest',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => SlowRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 12,
      name: 'watchers',
      jsonName: 'watchers',
      property: 'watchers',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => WatcherGroupDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 13,
      name: 'watcher_count',
      jsonName: 'watcherCount',
      property: 'watcherCount',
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
      number: 14,
      name: 'incomplete',
      jsonName: 'incomplete',
      property: 'incomplete',
      type: 'bool',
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

export interface KeyUsageRequest {
  prefix: string;
  depth: number;
  limit: number;
  top: number;
  withHistory?: boolean;
}

export function newKeyUsageRequest(init?: Partial<KeyUsageRequest>): KeyUsageRequest {
  if (init === undefined) {
    return {
      prefix: '',
      depth: 0,
      limit: 0,
      top: 0,
      withHistory: false,
    };
  }
  return {
    prefix: init.prefix ?? '',
    depth: init.depth ?? 0,
    limit: init.limit ?? 0,
    top: init.top ?? 0,
    withHistory: init.withHistory ?? false,
  };
}

export function sizeKeyUsageRequest(m: KeyUsageRequest): number {
  let n = 0;
  if (m.prefix.length !== 0) n += 1 + sizeBlock(m.prefix.length);
  if (m.depth !== 0) n += 1 + sizeVarint(m.depth);
  if (m.limit !== 0) n += 1 + sizeVarint(m.limit);
  if (m.top !== 0) n += 1 + sizeVarint(m.top);
  if ((m.withHistory ?? false)) n += 1 + 1;
  return n;
}

export function prependKeyUsageRequest(m: KeyUsageRequest, w: Writer): void {
  if ((m.withHistory ?? false)) {
    w.byte((m.withHistory ?? false) ? 1 : 0);
    w.byte(40);
  }
  if (m.top !== 0) {
    w.varint(m.top);
    w.byte(32);
  }
  if (m.limit !== 0) {
    w.varint(m.limit);
    w.byte(24);
  }
  if (m.depth !== 0) {
    w.varint(m.depth);
    w.byte(16);
  }
  if (m.prefix.length !== 0) {
    w.key(m.prefix);
    w.byte(10);
  }
}

export function encodeKeyUsageRequest(m: KeyUsageRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeKeyUsageRequest(m), arena);
  prependKeyUsageRequest(m, w);
  return written(w);
}

export function writeKeyUsageRequest(m: KeyUsageRequest, w: Writer): void {
  const end = w.at + sizeKeyUsageRequest(m);
  w.at = end;
  prependKeyUsageRequest(m, w);
  w.at = end;
}

export function decodeKeyUsageRequest(bytes: Uint8Array): KeyUsageRequest {
  const m = newKeyUsageRequest();
  mergeKeyUsageRequest(m, new Reader(bytes));
  return m;
}

export function mergeKeyUsageRequest(m: KeyUsageRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.prefix = r.key();
        break;
      }
      case 16: {
        m.depth = r.uint32();
        break;
      }
      case 24: {
        m.limit = r.uint32();
        break;
      }
      case 32: {
        m.top = r.uint32();
        break;
      }
      case 40: {
        m.withHistory = r.bool();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const KeyUsageRequestDescription: DescriptionOf<KeyUsageRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.KeyUsageRequest',
  syntax: 'proto3',
  since: undefined,
  create: newKeyUsageRequest,
  encode: encodeKeyUsageRequest,
  decode: decodeKeyUsageRequest,
  fields: () => [
    {
      number: 1,
      name: 'prefix',
      jsonName: 'prefix',
      property: 'prefix',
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
      name: 'depth',
      jsonName: 'depth',
      property: 'depth',
      type: 'uint32',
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
      number: 3,
      name: 'limit',
      jsonName: 'limit',
      property: 'limit',
      type: 'uint32',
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
      number: 4,
      name: 'top',
      jsonName: 'top',
      property: 'top',
      type: 'uint32',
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
      number: 5,
      name: 'with_history',
      jsonName: 'withHistory',
      property: 'withHistory',
      type: 'bool',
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

export interface PrefixUsage {
  prefix: string;
  keys: number;
  liveBytes: number;
  historyBytes: number;
}

export function newPrefixUsage(init?: Partial<PrefixUsage>): PrefixUsage {
  if (init === undefined) {
    return {
      prefix: '',
      keys: 0,
      liveBytes: 0,
      historyBytes: 0,
    };
  }
  return {
    prefix: init.prefix ?? '',
    keys: init.keys ?? 0,
    liveBytes: init.liveBytes ?? 0,
    historyBytes: init.historyBytes ?? 0,
  };
}

export function sizePrefixUsage(m: PrefixUsage): number {
  let n = 0;
  if (m.prefix.length !== 0) n += 1 + sizeBlock(m.prefix.length);
  if (m.keys !== 0) n += 1 + sizeVarint(m.keys);
  if (m.liveBytes !== 0) n += 1 + sizeVarint(m.liveBytes);
  if (m.historyBytes !== 0) n += 1 + sizeVarint(m.historyBytes);
  return n;
}

export function prependPrefixUsage(m: PrefixUsage, w: Writer): void {
  if (m.historyBytes !== 0) {
    w.varint(m.historyBytes);
    w.byte(32);
  }
  if (m.liveBytes !== 0) {
    w.varint(m.liveBytes);
    w.byte(24);
  }
  if (m.keys !== 0) {
    w.varint(m.keys);
    w.byte(16);
  }
  if (m.prefix.length !== 0) {
    w.key(m.prefix);
    w.byte(10);
  }
}

export function encodePrefixUsage(m: PrefixUsage, arena?: Arena): Uint8Array {
  const w = writerOf(sizePrefixUsage(m), arena);
  prependPrefixUsage(m, w);
  return written(w);
}

export function writePrefixUsage(m: PrefixUsage, w: Writer): void {
  const end = w.at + sizePrefixUsage(m);
  w.at = end;
  prependPrefixUsage(m, w);
  w.at = end;
}

export function decodePrefixUsage(bytes: Uint8Array): PrefixUsage {
  const m = newPrefixUsage();
  mergePrefixUsage(m, new Reader(bytes));
  return m;
}

export function mergePrefixUsage(m: PrefixUsage, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.prefix = r.key();
        break;
      }
      case 16: {
        m.keys = r.counter();
        break;
      }
      case 24: {
        m.liveBytes = r.counter();
        break;
      }
      case 32: {
        m.historyBytes = r.counter();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const PrefixUsageDescription: DescriptionOf<PrefixUsage> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.PrefixUsage',
  syntax: 'proto3',
  since: undefined,
  create: newPrefixUsage,
  encode: encodePrefixUsage,
  decode: decodePrefixUsage,
  fields: () => [
    {
      number: 1,
      name: 'prefix',
      jsonName: 'prefix',
      property: 'prefix',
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
      name: 'keys',
      jsonName: 'keys',
      property: 'keys',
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
      name: 'live_bytes',
      jsonName: 'liveBytes',
      property: 'liveBytes',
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
      name: 'history_bytes',
      jsonName: 'historyBytes',
      property: 'historyBytes',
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
  ],
});

export interface KeySize {
  key: string;
  liveBytes: number;
  historyBytes?: number;
}

export function newKeySize(init?: Partial<KeySize>): KeySize {
  if (init === undefined) {
    return {
      key: '',
      liveBytes: 0,
      historyBytes: 0,
    };
  }
  return {
    key: init.key ?? '',
    liveBytes: init.liveBytes ?? 0,
    historyBytes: init.historyBytes ?? 0,
  };
}

export function sizeKeySize(m: KeySize): number {
  let n = 0;
  if (m.key.length !== 0) n += 1 + sizeBlock(m.key.length);
  if (m.liveBytes !== 0) n += 1 + sizeVarint(m.liveBytes);
  if ((m.historyBytes ?? 0) !== 0) n += 1 + sizeVarint((m.historyBytes ?? 0));
  return n;
}

export function prependKeySize(m: KeySize, w: Writer): void {
  if ((m.historyBytes ?? 0) !== 0) {
    w.varint((m.historyBytes ?? 0));
    w.byte(24);
  }
  if (m.liveBytes !== 0) {
    w.varint(m.liveBytes);
    w.byte(16);
  }
  if (m.key.length !== 0) {
    w.key(m.key);
    w.byte(10);
  }
}

export function encodeKeySize(m: KeySize, arena?: Arena): Uint8Array {
  const w = writerOf(sizeKeySize(m), arena);
  prependKeySize(m, w);
  return written(w);
}

export function writeKeySize(m: KeySize, w: Writer): void {
  const end = w.at + sizeKeySize(m);
  w.at = end;
  prependKeySize(m, w);
  w.at = end;
}

export function decodeKeySize(bytes: Uint8Array): KeySize {
  const m = newKeySize();
  mergeKeySize(m, new Reader(bytes));
  return m;
}

export function mergeKeySize(m: KeySize, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.key = r.key();
        break;
      }
      case 16: {
        m.liveBytes = r.counter();
        break;
      }
      case 24: {
        m.historyBytes = r.counter();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const KeySizeDescription: DescriptionOf<KeySize> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.KeySize',
  syntax: 'proto3',
  since: undefined,
  create: newKeySize,
  encode: encodeKeySize,
  decode: decodeKeySize,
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
      name: 'live_bytes',
      jsonName: 'liveBytes',
      property: 'liveBytes',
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
      name: 'history_bytes',
      jsonName: 'historyBytes',
      property: 'historyBytes',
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
  ],
});

export interface KeyUsageResponse {
  header: ResponseHeader | undefined;
  total: PrefixUsage | undefined;
  prefixes: PrefixUsage[];
  largestKeys: KeySize[];
  more: boolean;
  incomplete: boolean;
}

export function newKeyUsageResponse(init?: Partial<KeyUsageResponse>): KeyUsageResponse {
  if (init === undefined) {
    return {
      header: undefined,
      total: undefined,
      prefixes: [],
      largestKeys: [],
      more: false,
      incomplete: false,
    };
  }
  return {
    header: init.header,
    total: init.total,
    prefixes: init.prefixes ?? [],
    largestKeys: init.largestKeys ?? [],
    more: init.more ?? false,
    incomplete: init.incomplete ?? false,
  };
}

export function sizeKeyUsageResponse(m: KeyUsageResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  if (m.total !== undefined) n += 1 + sizeBlock(sizePrefixUsage(m.total));
  for (let i = 0; i < m.prefixes.length; i++) {
    n += 1 + sizeBlock(sizePrefixUsage((m.prefixes[i] as PrefixUsage)));
  }
  for (let i = 0; i < m.largestKeys.length; i++) {
    n += 1 + sizeBlock(sizeKeySize((m.largestKeys[i] as KeySize)));
  }
  if (m.more) n += 1 + 1;
  if (m.incomplete) n += 1 + 1;
  return n;
}

export function prependKeyUsageResponse(m: KeyUsageResponse, w: Writer): void {
  if (m.incomplete) {
    w.byte(m.incomplete ? 1 : 0);
    w.byte(48);
  }
  if (m.more) {
    w.byte(m.more ? 1 : 0);
    w.byte(40);
  }
  for (let i = m.largestKeys.length - 1; i >= 0; i--) {
    const end = w.at;
    prependKeySize(m.largestKeys[i] as KeySize, w);
    w.varint(end - w.at);
    w.byte(34);
  }
  for (let i = m.prefixes.length - 1; i >= 0; i--) {
    const end = w.at;
    prependPrefixUsage(m.prefixes[i] as PrefixUsage, w);
    w.varint(end - w.at);
    w.byte(26);
  }
  if (m.total !== undefined) {
    const end = w.at;
    prependPrefixUsage(m.total, w);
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

export function encodeKeyUsageResponse(m: KeyUsageResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeKeyUsageResponse(m), arena);
  prependKeyUsageResponse(m, w);
  return written(w);
}

export function writeKeyUsageResponse(m: KeyUsageResponse, w: Writer): void {
  const end = w.at + sizeKeyUsageResponse(m);
  w.at = end;
  prependKeyUsageResponse(m, w);
  w.at = end;
}

export function decodeKeyUsageResponse(bytes: Uint8Array): KeyUsageResponse {
  const m = newKeyUsageResponse();
  mergeKeyUsageResponse(m, new Reader(bytes));
  return m;
}

export function mergeKeyUsageResponse(m: KeyUsageResponse, r: Reader): void {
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
        const value = m.total ?? newPrefixUsage();
        m.total = value;
        mergePrefixUsage(value, r);
        r.close(end);
        break;
      }
      case 26: {
        const value = newPrefixUsage();
        const end = r.open();
        mergePrefixUsage(value, r);
        r.close(end);
        m.prefixes.push(value);
        break;
      }
      case 34: {
        const value = newKeySize();
        const end = r.open();
        mergeKeySize(value, r);
        r.close(end);
        m.largestKeys.push(value);
        break;
      }
      case 40: {
        m.more = r.bool();
        break;
      }
      case 48: {
        m.incomplete = r.bool();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const KeyUsageResponseDescription: DescriptionOf<KeyUsageResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdts.v1.KeyUsageResponse',
  syntax: 'proto3',
  since: undefined,
  create: newKeyUsageResponse,
  encode: encodeKeyUsageResponse,
  decode: decodeKeyUsageResponse,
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
      name: 'total',
      jsonName: 'total',
      property: 'total',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => PrefixUsageDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
      name: 'prefixes',
      jsonName: 'prefixes',
      property: 'prefixes',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => PrefixUsageDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 4,
      name: 'largest_keys',
      jsonName: 'largestKeys',
      property: 'largestKeys',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => KeySizeDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 5,
      name: 'more',
      jsonName: 'more',
      property: 'more',
      type: 'bool',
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
      name: 'incomplete',
      jsonName: 'incomplete',
      property: 'incomplete',
      type: 'bool',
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
