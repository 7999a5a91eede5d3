// Made by tools/generate/gen-proto.ts from proto/health.proto: change those and run `npm run gen`.
//
// Per message M: newM, sizeM, encodeM, writeM, decodeM for everybody; mergeM and prependM for
// the other generated modules; MDescription for code that walks over fields.

import { type Arena } from '../../base/arena.js';
import { describeMessage, type EnumDescription, type MessageDescription as DescriptionOf } from '../description.js';
import { Reader, type Writer, writerOf, written } from '../protobuf.js';
import { sizeText } from '../utf8.js';
import { sizeBlock, sizeVarint } from '../varint.js';

export const ServingStatus = {
  unknown: 0,
  serving: 1,
  notServing: 2,
  serviceUnknown: 3,
} as const;

export const ServingStatusDescription: EnumDescription = {
  name: 'grpc.health.v1.HealthCheckResponse.ServingStatus',
  since: undefined,
  values: [
    { name: 'UNKNOWN', number: 0, since: undefined },
    { name: 'SERVING', number: 1, since: undefined },
    { name: 'NOT_SERVING', number: 2, since: undefined },
    { name: 'SERVICE_UNKNOWN', number: 3, since: undefined },
  ],
};

export interface HealthCheckRequest {
  service: string;
}

export function newHealthCheckRequest(init?: Partial<HealthCheckRequest>): HealthCheckRequest {
  if (init === undefined) {
    return {
      service: '',
    };
  }
  return {
    service: init.service ?? '',
  };
}

export function sizeHealthCheckRequest(m: HealthCheckRequest): number {
  let n = 0;
  if (m.service.length !== 0) n += 1 + sizeBlock(sizeText(m.service));
  return n;
}

export function prependHealthCheckRequest(m: HealthCheckRequest, w: Writer): void {
  if (m.service.length !== 0) {
    w.text(m.service);
    w.byte(10);
  }
}

export function encodeHealthCheckRequest(m: HealthCheckRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeHealthCheckRequest(m), arena);
  prependHealthCheckRequest(m, w);
  return written(w);
}

export function writeHealthCheckRequest(m: HealthCheckRequest, w: Writer): void {
  const end = w.at + sizeHealthCheckRequest(m);
  w.at = end;
  prependHealthCheckRequest(m, w);
  w.at = end;
}

export function decodeHealthCheckRequest(bytes: Uint8Array): HealthCheckRequest {
  const m = newHealthCheckRequest();
  mergeHealthCheckRequest(m, new Reader(bytes));
  return m;
}

export function mergeHealthCheckRequest(m: HealthCheckRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.service = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const HealthCheckRequestDescription: DescriptionOf<HealthCheckRequest> = /* @__PURE__ */ describeMessage({
  name: 'grpc.health.v1.HealthCheckRequest',
  syntax: 'proto3',
  since: undefined,
  create: newHealthCheckRequest,
  encode: encodeHealthCheckRequest,
  decode: decodeHealthCheckRequest,
  fields: () => [
    {
      number: 1,
      name: 'service',
      jsonName: 'service',
      property: 'service',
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

export interface HealthCheckResponse {
  status: number;
}

export function newHealthCheckResponse(init?: Partial<HealthCheckResponse>): HealthCheckResponse {
  if (init === undefined) {
    return {
      status: 0,
    };
  }
  return {
    status: init.status ?? 0,
  };
}

export function sizeHealthCheckResponse(m: HealthCheckResponse): number {
  let n = 0;
  if (m.status !== 0) n += 1 + sizeVarint(m.status);
  return n;
}

export function prependHealthCheckResponse(m: HealthCheckResponse, w: Writer): void {
  if (m.status !== 0) {
    w.varint(m.status);
    w.byte(8);
  }
}

export function encodeHealthCheckResponse(m: HealthCheckResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeHealthCheckResponse(m), arena);
  prependHealthCheckResponse(m, w);
  return written(w);
}

export function writeHealthCheckResponse(m: HealthCheckResponse, w: Writer): void {
  const end = w.at + sizeHealthCheckResponse(m);
  w.at = end;
  prependHealthCheckResponse(m, w);
  w.at = end;
}

export function decodeHealthCheckResponse(bytes: Uint8Array): HealthCheckResponse {
  const m = newHealthCheckResponse();
  mergeHealthCheckResponse(m, new Reader(bytes));
  return m;
}

export function mergeHealthCheckResponse(m: HealthCheckResponse, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.status = r.int32();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const HealthCheckResponseDescription: DescriptionOf<HealthCheckResponse> = /* @__PURE__ */ describeMessage({
  name: 'grpc.health.v1.HealthCheckResponse',
  syntax: 'proto3',
  since: undefined,
  create: newHealthCheckResponse,
  encode: encodeHealthCheckResponse,
  decode: decodeHealthCheckResponse,
  fields: () => [
    {
      number: 1,
      name: 'status',
      jsonName: 'status',
      property: 'status',
      type: 'enum',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: ServingStatusDescription,
      since: undefined,
    },
  ],
});

export interface HealthListRequest {
}

export function newHealthListRequest(_init?: Partial<HealthListRequest>): HealthListRequest {
  return {};
}

export function sizeHealthListRequest(_m: HealthListRequest): number {
  return 0;
}

export function prependHealthListRequest(_m: HealthListRequest, _w: Writer): void {}

export function encodeHealthListRequest(m: HealthListRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeHealthListRequest(m), arena);
  prependHealthListRequest(m, w);
  return written(w);
}

export function writeHealthListRequest(m: HealthListRequest, w: Writer): void {
  const end = w.at + sizeHealthListRequest(m);
  w.at = end;
  prependHealthListRequest(m, w);
  w.at = end;
}

export function decodeHealthListRequest(bytes: Uint8Array): HealthListRequest {
  const m = newHealthListRequest();
  mergeHealthListRequest(m, new Reader(bytes));
  return m;
}

export function mergeHealthListRequest(_m: HealthListRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    r.skip(tag);
  }
}

export const HealthListRequestDescription: DescriptionOf<HealthListRequest> = /* @__PURE__ */ describeMessage({
  name: 'grpc.health.v1.HealthListRequest',
  syntax: 'proto3',
  since: undefined,
  create: newHealthListRequest,
  encode: encodeHealthListRequest,
  decode: decodeHealthListRequest,
  fields: () => [],
});

export interface HealthListResponse {
  statuses: Map<string, HealthCheckResponse>;
}

export function newHealthListResponse(init?: Partial<HealthListResponse>): HealthListResponse {
  if (init === undefined) {
    return {
      statuses: new Map(),
    };
  }
  return {
    statuses: init.statuses ?? new Map(),
  };
}

export function sizeHealthListResponse(m: HealthListResponse): number {
  let n = 0;
  for (const [key, value] of m.statuses) {
    n += 1 + sizeBlock(2 + sizeBlock(sizeText(key)) + sizeBlock(sizeHealthCheckResponse(value)));
  }
  return n;
}

export function prependHealthListResponse(m: HealthListResponse, w: Writer): void {
  for (const [key, value] of [...m.statuses].reverse()) {
    const entryEnd = w.at;
    prependHealthCheckResponse(value, w);
    w.varint(entryEnd - w.at);
    w.byte(18);
    w.text(key);
    w.byte(10);
    w.varint(entryEnd - w.at);
    w.byte(10);
  }
}

export function encodeHealthListResponse(m: HealthListResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeHealthListResponse(m), arena);
  prependHealthListResponse(m, w);
  return written(w);
}

export function writeHealthListResponse(m: HealthListResponse, w: Writer): void {
  const end = w.at + sizeHealthListResponse(m);
  w.at = end;
  prependHealthListResponse(m, w);
  w.at = end;
}

export function decodeHealthListResponse(bytes: Uint8Array): HealthListResponse {
  const m = newHealthListResponse();
  mergeHealthListResponse(m, new Reader(bytes));
  return m;
}

export function mergeHealthListResponse(m: HealthListResponse, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        const end = r.open();
        let key = '';
        const value = newHealthCheckResponse();
        while (r.at < r.end) {
          const entryTag = r.tag();
          if (entryTag === 10) key = r.text();
          else if (entryTag === 18) {
            const entryEnd = r.open();
            mergeHealthCheckResponse(value, r);
            r.close(entryEnd);
          } else r.skip(entryTag);
        }
        r.close(end);
        m.statuses.set(key, value);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const HealthListResponseDescription: DescriptionOf<HealthListResponse> = /* @__PURE__ */ describeMessage({
  name: 'grpc.health.v1.HealthListResponse',
  syntax: 'proto3',
  since: undefined,
  create: newHealthListResponse,
  encode: encodeHealthListResponse,
  decode: decodeHealthListResponse,
  fields: () => [
    {
      number: 1,
      name: 'statuses',
      jsonName: 'statuses',
      property: 'statuses',
      type: 'map',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => HealthCheckResponseDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});
