// Log entries in the format of the v2 API, which etcd 3.5 still writes.
//
// A 3.5 member publishes its attributes and the cluster version as v2 PUTs, whether or not v2 is
// enabled. Those two have v3 equivalents. Every other v2 request changes only the v2 store, which
// is not served. etcd-ts never proposes such an entry, and Go etcd 3.7 panics on one.
// Source: etcd 3.5 api/etcdserverpb/etcdserver.proto (Request), server/etcdserver/apply_v2.go.

import { fromUtf8 } from '../../base/bytes.js';
import { parseMember } from '../../cluster/member-record.js';
import { type InternalRaftRequest, newInternalRaftRequest } from '../../wire/gen/etcdserverpb.js';
import { type Entry, EntryType } from '../../wire/gen/raftpb.js';
import { cleanPath } from '../../wire/http-target.js';
import { ProtobufError, Reader } from '../../wire/protobuf.js';

const TAG_ID = 0x08;
const TAG_METHOD = 0x12;
const TAG_PATH = 0x1a;
const TAG_VALUE = 0x22;
const TAG_DIR = 0x28;
const TAG_PREV_VALUE = 0x32;
const TAG_PREV_INDEX = 0x38;
const TAG_PREV_EXIST = 0x40;
const TAG_EXPIRATION = 0x48;
const TAG_RECURSIVE = 0x60;
const TAG_TIME = 0x78;
const TAG_REFRESH = 0x88;
const METHODS = ['PUT', 'POST', 'DELETE', 'QGET', 'SYNC'];
const ATTRIBUTES_PATH = /^\/0\/members\/([0-9a-f]{1,16})\/attributes$/;

export interface V2Request {
  method: string;
  /** Cleaned as by the store: v2 authentication proposes paths with a trailing slash. */
  path: string;
  value: string;
  dir: boolean;
  prevValue: string;
  prevIndex: number;
  prevExist: boolean | undefined;
  expirationNs: bigint;
  recursive: boolean;
  /** A SYNC deletes what has expired by then. */
  timeNs: bigint;
  refresh: boolean;
}

/** Returns undefined for any other entry; for an ordinary one after a look at its first byte. */
export function decodeV2Request({ type, data }: Entry): V2Request | undefined {
  if (data?.[0] !== TAG_ID || (type ?? EntryType.normal) !== EntryType.normal) return undefined;
  const request: V2Request = {
    method: '',
    path: '',
    value: '',
    dir: false,
    prevValue: '',
    prevIndex: 0,
    prevExist: undefined,
    expirationNs: 0n,
    recursive: false,
    timeNs: 0n,
    refresh: false,
  };
  const reader = new Reader(data);
  try {
    while (reader.at < reader.end) {
      const tag = reader.tag();
      if (tag === TAG_METHOD) request.method = reader.key();
      else if (tag === TAG_PATH) request.path = cleanPath(`/${fromUtf8(reader.view())}`);
      else if (tag === TAG_VALUE) request.value = fromUtf8(reader.view());
      else if (tag === TAG_DIR) request.dir = reader.bool();
      else if (tag === TAG_PREV_VALUE) request.prevValue = fromUtf8(reader.view());
      else if (tag === TAG_PREV_INDEX) request.prevIndex = Number(reader.uint64());
      else if (tag === TAG_PREV_EXIST) request.prevExist = reader.bool();
      else if (tag === TAG_EXPIRATION) request.expirationNs = reader.int64();
      else if (tag === TAG_RECURSIVE) request.recursive = reader.bool();
      else if (tag === TAG_TIME) request.timeNs = reader.int64();
      else if (tag === TAG_REFRESH) request.refresh = reader.bool();
      else reader.skip(tag);
    }
  } catch (error) {
    if (error instanceof ProtobufError) return undefined;
    throw error;
  }
  return METHODS.includes(request.method) ? request : undefined;
}

/** Returns undefined if the request has no effect on the v3 state. */
export function v3Equivalent({ method, path, value }: V2Request): InternalRaftRequest | undefined {
  if (method !== 'PUT') return undefined;
  if (path === '/0/version') return newInternalRaftRequest({ clusterVersionSet: { ver: value } });
  const id = ATTRIBUTES_PATH.exec(path)?.[1];
  if (id === undefined) return undefined;
  // The attributes are a member's JSON without its ID.
  const member = parseMember(value.replace('{', `{"id":${BigInt(`0x${id}`)},`));
  if (member === undefined) return undefined;
  const memberAttributes = { name: member.name, clientUrls: [...member.clientUrls] };
  return newInternalRaftRequest({
    clusterMemberAttrSet: { memberId: member.id, memberAttributes },
  });
}
