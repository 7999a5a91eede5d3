// The envelope of a request in the raft log: etcdserverpb.InternalRaftRequest around a client's
// bytes.
//
// A put travels from the client's socket into the log without being encoded again: the envelope is
// the header (who asks) plus one length-delimited field whose content is the canonical request.
// The receiving end finds header and request in one pass and leaves the request's bytes alone, so
// that apply decodes them straight from the log.
//
// Whoever wraps bytes has decoded them before (to validate them), which is what makes them safe: a
// Go member dies of an entry that it cannot decode, and our decoder accepts nothing that Go's
// refuses.
//
//   put k1=v1:   22 08 0a026b31 12027631   a206 0a 08<id>       fields 4, then 100
//   attributes:  a206 0a 08<id>   a251 29 08<member> 12..       fields 100, then 1301
//
// Source: etcd api/etcdserverpb/raft_internal.proto, server/etcdserver/v3_server.go.

import type { Arena } from '../base/arena.js';
import { assert } from '../base/assert.js';
import { claimRoom } from './envelope-room.js';
import { Reader, Writer, writerOf } from './protobuf.js';
import { sizeText } from './utf8.js';
import { sizeBlock, sizeHalves, sizeVarint } from './varint.js';

/** Field numbers of InternalRaftRequest: the kinds of request that the log can hold. */
export const RequestKind = {
  range: 3,
  put: 4,
  deleteRange: 5,
  txn: 6,
  compaction: 7,
  leaseGrant: 8,
  leaseRevoke: 9,
  alarm: 10,
  leaseCheckpoint: 11,
  authEnable: 1000,
  authDisable: 1011,
  authenticate: 1012,
  authStatus: 1013,
  authUserAdd: 1100,
  authUserDelete: 1101,
  authUserGet: 1102,
  authUserChangePassword: 1103,
  authUserGrantRole: 1104,
  authUserRevokeRole: 1105,
  authUserList: 1106,
  authRoleList: 1107,
  authRoleAdd: 1200,
  authRoleDelete: 1201,
  authRoleGet: 1202,
  authRoleGrantPermission: 1203,
  authRoleRevokePermission: 1204,
  clusterVersionSet: 1300,
  clusterMemberAttrSet: 1301,
  downgradeInfoSet: 1302,
  downgradeVersionTest: 9900,
} as const;

export interface RequestHeaderFields {
  /** The request's id: origin member and time in the high half, counter in the low one. */
  readonly idHigh: number;
  readonly idLow: number;
  /** Empty while authentication is off. */
  readonly username: string;
  readonly authRevision: number;
}

export interface RequestEnvelope {
  idHigh: number;
  idLow: number;
  username: string;
  authRevision: number;
  /** Field number of the request (RequestKind), 0 when there is none that we know. */
  kind: number;
  /** The request's bytes are bytes[start, end). */
  bytes: Uint8Array;
  start: number;
  end: number;
}

const TAG_ID = 8;
const TAG_HEADER = 100 * 8 + 2;
const HEADER_NUMBER = 100;
const HEADER_TAG_ID = 8;
const HEADER_TAG_USERNAME = 18;
const HEADER_TAG_AUTH_REVISION = 24;

/**
 * The log entry's data for `request`, which is encoded already: one allocation and one copy, or
 * neither where the request has room around it.
 */
export function wrapInternalRaftRequest(
  header: RequestHeaderFields,
  kind: number,
  request: Uint8Array,
  arena?: Arena,
): Uint8Array {
  assert(kind !== HEADER_NUMBER && kind > 1, 'a request has a field number of its own');
  const headerBytes = sizeHeader(header);
  const tag = kind * 8 + 2;
  const headerFieldBytes = 2 + sizeBlock(headerBytes);
  const isLast = kind > HEADER_NUMBER;
  const frontBytes = sizeVarint(tag) + sizeBlock(request.length) - request.length;
  const around = isLast ? undefined : claimRoom(request, frontBytes, headerFieldBytes);
  const wholeBytes = headerFieldBytes + frontBytes + request.length;
  const w = around === undefined ? writerOf(wholeBytes, arena) : new Writer(around, wholeBytes);
  // Fields ascend, as Go writes them; the Writer goes from the last to the first.
  if (!isLast) prependHeader(header, headerBytes, w);
  if (around === undefined) w.block(request);
  else {
    w.at -= request.length;
    w.varint(request.length);
  }
  w.varint(tag);
  if (isLast) prependHeader(header, headerBytes, w);
  assert(w.at === 0, 'the envelope is as long as computed');
  return w.bytes;
}

/** Whether an entry's data is a put, a delete or a transaction. Their field comes first. */
export function isKeyWrite(data: Uint8Array): boolean {
  const kind = data[0] >> 3;
  return kind === RequestKind.put || kind === RequestKind.deleteRange || kind === RequestKind.txn;
}

function sizeHeader(header: RequestHeaderFields): number {
  let sizeBytes = 0;
  if (header.idHigh !== 0 || header.idLow !== 0) {
    sizeBytes += 1 + sizeHalves(header.idHigh >>> 0, header.idLow >>> 0);
  }
  if (header.username.length !== 0) sizeBytes += 1 + sizeBlock(sizeText(header.username));
  if (header.authRevision !== 0) sizeBytes += 1 + sizeVarint(header.authRevision);
  return sizeBytes;
}

function prependHeader(header: RequestHeaderFields, headerBytes: number, w: Writer): void {
  if (header.authRevision !== 0) {
    w.varint(header.authRevision);
    w.byte(HEADER_TAG_AUTH_REVISION);
  }
  if (header.username.length !== 0) {
    w.text(header.username);
    w.byte(HEADER_TAG_USERNAME);
  }
  if (header.idHigh !== 0 || header.idLow !== 0) {
    w.halves(header.idHigh >>> 0, header.idLow >>> 0);
    w.byte(HEADER_TAG_ID);
  }
  w.varint(headerBytes);
  w.varint(TAG_HEADER);
}

/**
 * Finds header and request in an entry's data; throws ProtobufError where Go could not decode the
 * envelope. The request itself is not looked into.
 *
 * Protobuf merges a field that occurs twice, which equals decoding the joined contents, so those
 * are joined here. Of several different requests, which nobody writes, the first counts.
 */
export function unwrapInternalRaftRequest(data: Uint8Array): RequestEnvelope {
  const envelope: RequestEnvelope = {
    idHigh: 0,
    idLow: 0,
    username: '',
    authRevision: 0,
    kind: 0,
    bytes: data,
    start: 0,
    end: 0,
  };
  // Requests before etcd 3.1's header carry the id in a field of the envelope itself.
  let plainIdHigh = 0;
  let plainIdLow = 0;
  const r = new Reader(data);
  while (r.at < r.end) {
    const tag = r.tag();
    if (tag === TAG_HEADER) readHeader(envelope, r);
    else if (tag === TAG_ID) {
      r.varint();
      plainIdHigh = r.high >>> 0;
      plainIdLow = r.low >>> 0;
    } else if ((tag & 7) === 2 && isRequestNumber(tag >>> 3)) readRequest(envelope, tag >>> 3, r);
    else r.skip(tag);
  }
  if (envelope.idHigh === 0 && envelope.idLow === 0) {
    envelope.idHigh = plainIdHigh;
    envelope.idLow = plainIdLow;
  }
  return envelope;
}

function readHeader(envelope: RequestEnvelope, r: Reader): void {
  const outerEnd = r.open();
  while (r.at < r.end) {
    const tag = r.tag();
    if (tag === HEADER_TAG_ID) {
      r.varint();
      envelope.idHigh = r.high >>> 0;
      envelope.idLow = r.low >>> 0;
    } else if (tag === HEADER_TAG_USERNAME) envelope.username = r.text();
    else if (tag === HEADER_TAG_AUTH_REVISION) envelope.authRevision = r.unsignedCounter();
    else r.skip(tag);
  }
  r.close(outerEnd);
}

function readRequest(envelope: RequestEnvelope, kind: number, r: Reader): void {
  const sizeBytes = r.length();
  const start = r.at;
  const end = start + sizeBytes;
  r.at = end;
  if (envelope.kind === 0) {
    envelope.kind = kind;
    envelope.start = start;
    envelope.end = end;
  } else if (envelope.kind === kind) {
    const first = envelope.bytes.subarray(envelope.start, envelope.end);
    const joined = new Uint8Array(first.length + sizeBytes);
    joined.set(first);
    joined.set(r.bytes.subarray(start, end), first.length);
    envelope.bytes = joined;
    envelope.start = 0;
    envelope.end = joined.length;
  }
}

function isRequestNumber(number: number): boolean {
  if (number <= 11) return number >= 3;
  if (number < 1100) return number === 1000 || (number >= 1011 && number <= 1013);
  if (number < 1200) return number <= 1107;
  if (number < 1300) return number <= 1204;
  return number <= 1302 || number === 9900;
}
