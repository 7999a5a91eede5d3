// Made by tools/generate/gen-proto.ts from proto/leasepb.proto: change those and run `npm run gen`.
//
// Per message M: newM, sizeM, encodeM, writeM, decodeM for everybody; mergeM and prependM for
// the other generated modules; MDescription for code that walks over fields.

import { type Arena } from '../../base/arena.js';
import { describeMessage, type MessageDescription as DescriptionOf } from '../description.js';
import { Reader, type Writer, writerOf, written } from '../protobuf.js';
import { sizeBlock, sizeIdentity, sizeVarint } from '../varint.js';
import { LeaseTimeToLiveRequestDescription, LeaseTimeToLiveResponseDescription, mergeLeaseTimeToLiveRequest, mergeLeaseTimeToLiveResponse, newLeaseTimeToLiveRequest, newLeaseTimeToLiveResponse, prependLeaseTimeToLiveRequest, prependLeaseTimeToLiveResponse, sizeLeaseTimeToLiveRequest, sizeLeaseTimeToLiveResponse, type LeaseTimeToLiveRequest, type LeaseTimeToLiveResponse } from './etcdserverpb.js';

export interface Lease {
  id: bigint;
  ttl: number;
  remainingTtl: number;
}

export function newLease(init?: Partial<Lease>): Lease {
  if (init === undefined) {
    return {
      id: 0n,
      ttl: 0,
      remainingTtl: 0,
    };
  }
  return {
    id: init.id ?? 0n,
    ttl: init.ttl ?? 0,
    remainingTtl: init.remainingTtl ?? 0,
  };
}

export function sizeLease(m: Lease): number {
  let n = 0;
  if (m.id !== 0n) n += 1 + sizeIdentity(m.id);
  if (m.ttl !== 0) n += 1 + sizeVarint(m.ttl);
  if (m.remainingTtl !== 0) n += 1 + sizeVarint(m.remainingTtl);
  return n;
}

export function prependLease(m: Lease, w: Writer): void {
  if (m.remainingTtl !== 0) {
    w.varint(m.remainingTtl);
    w.byte(24);
  }
  if (m.ttl !== 0) {
    w.varint(m.ttl);
    w.byte(16);
  }
  if (m.id !== 0n) {
    w.identity(m.id);
    w.byte(8);
  }
}

export function encodeLease(m: Lease, arena?: Arena): Uint8Array {
  const w = writerOf(sizeLease(m), arena);
  prependLease(m, w);
  return written(w);
}

export function writeLease(m: Lease, w: Writer): void {
  const end = w.at + sizeLease(m);
  w.at = end;
  prependLease(m, w);
  w.at = end;
}

export function decodeLease(bytes: Uint8Array): Lease {
  const m = newLease();
  mergeLease(m, new Reader(bytes));
  return m;
}

export function mergeLease(m: Lease, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.id = r.int64();
        break;
      }
      case 16: {
        m.ttl = r.counter();
        break;
      }
      case 24: {
        m.remainingTtl = r.counter();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const LeaseDescription: DescriptionOf<Lease> = /* @__PURE__ */ describeMessage({
  name: 'leasepb.Lease',
  syntax: 'proto3',
  since: undefined,
  create: newLease,
  encode: encodeLease,
  decode: decodeLease,
  fields: () => [
    {
      number: 1,
      name: 'ID',
      jsonName: 'ID',
      property: 'id',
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
      number: 2,
      name: 'TTL',
      jsonName: 'TTL',
      property: 'ttl',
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
      name: 'RemainingTTL',
      jsonName: 'RemainingTTL',
      property: 'remainingTtl',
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

export interface LeaseInternalRequest {
  leaseTimeToLiveRequest: LeaseTimeToLiveRequest | undefined;
}

export function newLeaseInternalRequest(init?: Partial<LeaseInternalRequest>): LeaseInternalRequest {
  if (init === undefined) {
    return {
      leaseTimeToLiveRequest: undefined,
    };
  }
  return {
    leaseTimeToLiveRequest: init.leaseTimeToLiveRequest,
  };
}

export function sizeLeaseInternalRequest(m: LeaseInternalRequest): number {
  let n = 0;
  if (m.leaseTimeToLiveRequest !== undefined) n += 1 + sizeBlock(sizeLeaseTimeToLiveRequest(m.leaseTimeToLiveRequest));
  return n;
}

export function prependLeaseInternalRequest(m: LeaseInternalRequest, w: Writer): void {
  if (m.leaseTimeToLiveRequest !== undefined) {
    const end = w.at;
    prependLeaseTimeToLiveRequest(m.leaseTimeToLiveRequest, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeLeaseInternalRequest(m: LeaseInternalRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeLeaseInternalRequest(m), arena);
  prependLeaseInternalRequest(m, w);
  return written(w);
}

export function writeLeaseInternalRequest(m: LeaseInternalRequest, w: Writer): void {
  const end = w.at + sizeLeaseInternalRequest(m);
  w.at = end;
  prependLeaseInternalRequest(m, w);
  w.at = end;
}

export function decodeLeaseInternalRequest(bytes: Uint8Array): LeaseInternalRequest {
  const m = newLeaseInternalRequest();
  mergeLeaseInternalRequest(m, new Reader(bytes));
  return m;
}

export function mergeLeaseInternalRequest(m: LeaseInternalRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        const end = r.open();
        const value = m.leaseTimeToLiveRequest ?? newLeaseTimeToLiveRequest();
        m.leaseTimeToLiveRequest = value;
        mergeLeaseTimeToLiveRequest(value, r);
        r.close(end);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const LeaseInternalRequestDescription: DescriptionOf<LeaseInternalRequest> = /* @__PURE__ */ describeMessage({
  name: 'leasepb.LeaseInternalRequest',
  syntax: 'proto3',
  since: undefined,
  create: newLeaseInternalRequest,
  encode: encodeLeaseInternalRequest,
  decode: decodeLeaseInternalRequest,
  fields: () => [
    {
      number: 1,
      name: 'LeaseTimeToLiveRequest',
      jsonName: 'LeaseTimeToLiveRequest',
      property: 'leaseTimeToLiveRequest',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => LeaseTimeToLiveRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface LeaseInternalResponse {
  leaseTimeToLiveResponse: LeaseTimeToLiveResponse | undefined;
}

export function newLeaseInternalResponse(init?: Partial<LeaseInternalResponse>): LeaseInternalResponse {
  if (init === undefined) {
    return {
      leaseTimeToLiveResponse: undefined,
    };
  }
  return {
    leaseTimeToLiveResponse: init.leaseTimeToLiveResponse,
  };
}

export function sizeLeaseInternalResponse(m: LeaseInternalResponse): number {
  let n = 0;
  if (m.leaseTimeToLiveResponse !== undefined) n += 1 + sizeBlock(sizeLeaseTimeToLiveResponse(m.leaseTimeToLiveResponse));
  return n;
}

export function prependLeaseInternalResponse(m: LeaseInternalResponse, w: Writer): void {
  if (m.leaseTimeToLiveResponse !== undefined) {
    const end = w.at;
    prependLeaseTimeToLiveResponse(m.leaseTimeToLiveResponse, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeLeaseInternalResponse(m: LeaseInternalResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeLeaseInternalResponse(m), arena);
  prependLeaseInternalResponse(m, w);
  return written(w);
}

export function writeLeaseInternalResponse(m: LeaseInternalResponse, w: Writer): void {
  const end = w.at + sizeLeaseInternalResponse(m);
  w.at = end;
  prependLeaseInternalResponse(m, w);
  w.at = end;
}

export function decodeLeaseInternalResponse(bytes: Uint8Array): LeaseInternalResponse {
  const m = newLeaseInternalResponse();
  mergeLeaseInternalResponse(m, new Reader(bytes));
  return m;
}

export function mergeLeaseInternalResponse(m: LeaseInternalResponse, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        const end = r.open();
        const value = m.leaseTimeToLiveResponse ?? newLeaseTimeToLiveResponse();
        m.leaseTimeToLiveResponse = value;
        mergeLeaseTimeToLiveResponse(value, r);
        r.close(end);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const LeaseInternalResponseDescription: DescriptionOf<LeaseInternalResponse> = /* @__PURE__ */ describeMessage({
  name: 'leasepb.LeaseInternalResponse',
  syntax: 'proto3',
  since: undefined,
  create: newLeaseInternalResponse,
  encode: encodeLeaseInternalResponse,
  decode: decodeLeaseInternalResponse,
  fields: () => [
    {
      number: 1,
      name: 'LeaseTimeToLiveResponse',
      jsonName: 'LeaseTimeToLiveResponse',
      property: 'leaseTimeToLiveResponse',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => LeaseTimeToLiveResponseDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});
