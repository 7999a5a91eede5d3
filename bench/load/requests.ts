// The requests of the load bench: the bytes of each kind, and how their keys vary.
//
// In every message the key comes first (tag, length, eight bytes), so it is written in place.

import { randomBytes, randomInt } from 'node:crypto';
import {
  encodeLeaseGrantRequest,
  encodeLeaseKeepAliveRequest,
  encodePutRequest,
  encodeRangeRequest,
  encodeTxnRequest,
  newPutRequest,
  newRangeRequest,
  newRequestOp,
  newTxnRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import type { RequestShape } from './connection.js';

const PUT = '/etcdserverpb.KV/Put';
const RANGE = '/etcdserverpb.KV/Range';
const VALUE = new Uint8Array(256).fill(0x76);
const KEY_BYTES = 8;
/** Tag and length before the key. */
const KEY_AT = 2;

/** Keys that exist before the rows start: `k` and seven digits. */
export const ROW_KEYS = 10_000;

/** Numbers 0, 1, … of the rows' keys in an order that is neither ascending nor repeating soon. */
function scatteredKeys(): (target: Uint8Array, at: number) => void {
  let number = 0;
  return (target, at) => {
    number = (number + 6_133) % ROW_KEYS;
    writeRowKey(target, at + KEY_AT, number);
  };
}

function writeRowKey(target: Uint8Array, at: number, number: number): void {
  target[at] = 0x6b;
  let rest = number;
  for (let i = KEY_BYTES - 1; i > 0; i--) {
    target[at + i] = 0x30 + (rest % 10);
    rest = Math.floor(rest / 10);
  }
}

/** Random bytes: a linear congruential generator with the full period of 2^32, twice. */
function randomKeys(): (target: Uint8Array, at: number) => void {
  let state = 12_345;
  return (target, at) => {
    for (let i = 0; i < KEY_BYTES; i++) {
      state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
      target[at + KEY_AT + i] = state >>> 24;
    }
  };
}

const EIGHT = 'k0000000';

function put(vary: RequestShape['vary']): RequestShape {
  const message = encodePutRequest(newPutRequest({ key: EIGHT, value: VALUE }));
  return { path: PUT, message, ...(vary === undefined ? {} : { vary }) };
}

/** A transaction that puts `count` keys, each request the next ones in ascending order. */
export function putMany(count: number, valueBytes = VALUE.length): RequestShape {
  const value = new Uint8Array(valueBytes).fill(0x76);
  const requestPut = newPutRequest({ key: EIGHT, value });
  const success = Array.from({ length: count }, () => newRequestOp({ requestPut }));
  const message = encodeTxnRequest(newTxnRequest({ success }));
  const places: number[] = [];
  const bytes = Buffer.from(message);
  for (let at = bytes.indexOf(EIGHT); at >= 0; at = bytes.indexOf(EIGHT, at + 1)) places.push(at);
  let number = 0;
  const vary = (target: Uint8Array, at: number): void => {
    for (const place of places) writeRowKey(target, at + place, number++);
  };
  return { path: '/etcdserverpb.KV/Txn', message, vary };
}

/** Puts each of `count` keys once, in a scattered order. */
export function putShuffled(count: number, valueBytes: number): RequestShape {
  const prime = 982_451_653;
  const message = encodePutRequest(newPutRequest({ key: EIGHT, value: randomBytes(valueBytes) }));
  let number = 0;
  const vary = (target: Uint8Array, at: number): void => {
    number = (number + prime) % count;
    writeRowKey(target, at + KEY_AT, number);
  };
  return { path: PUT, message, vary };
}

/** Reads a random one of those keys. */
export function rangeRandom(count: number): RequestShape {
  const vary = (target: Uint8Array, at: number): void =>
    writeRowKey(target, at + KEY_AT, randomInt(count));
  return { ...rangeOne(false), vary };
}

export const FILL_ROWS: () => RequestShape = () => put(scatteredKeys());
export const PUT_RANDOM: () => RequestShape = () => put(randomKeys());

/** Random keys, with consecutive pieces of `pool` as their values. */
export function putFrom(pool: Buffer): RequestShape {
  const writeKey = randomKeys();
  const valueAt = put(undefined).message.length - VALUE.length;
  let offset = 0;
  return put((target, at) => {
    writeKey(target, at);
    offset = (offset + VALUE.length) % (pool.length - VALUE.length);
    pool.copy(target, at + valueAt, offset, offset + VALUE.length);
  });
}

export function rangeOne(serializable: boolean): RequestShape {
  const message = encodeRangeRequest(newRangeRequest({ key: EIGHT, serializable }));
  return { path: RANGE, message, vary: scatteredKeys() };
}

/** The first 1,000 keys. */
export function rangeThousand(): RequestShape {
  const request = newRangeRequest({ key: EIGHT, rangeEnd: 'k0001000' });
  return { path: RANGE, message: encodeRangeRequest(request) };
}

/** One key of the prefix `k`, which has 10,000: the count must not cost a walk. */
export function prefixLimitOne(): RequestShape {
  const request = newRangeRequest({ key: 'k', rangeEnd: 'l', limit: 1 });
  return { path: RANGE, message: encodeRangeRequest(request) };
}

const LEASE_SECONDS = 3600;
/** The lease that is renewed: there before the rows start. */
const ROW_LEASE = 5n;

/** The server chooses the ids. */
export function grantLease(id = 0n): RequestShape {
  const message = encodeLeaseGrantRequest({ id, ttl: LEASE_SECONDS });
  return { path: '/etcdserverpb.Lease/LeaseGrant', message };
}

export const FILL_LEASE: () => RequestShape = () => grantLease(ROW_LEASE);

/** A stream for each renewal, as it is the shape that this generator knows. */
export function renewLease(): RequestShape {
  const message = encodeLeaseKeepAliveRequest({ id: ROW_LEASE });
  return { path: '/etcdserverpb.Lease/LeaseKeepAlive', message };
}

/** What a server is asked to see whether it serves. */
export const RANGE_ONE: RequestShape = {
  path: RANGE,
  message: encodeRangeRequest(newRangeRequest({ key: 'a' })),
};
