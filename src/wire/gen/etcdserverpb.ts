// Made by tools/generate/gen-proto.ts from proto/etcdserverpb.proto, proto/wal-metadata.proto: change those and run `npm run gen`.
//
// Per message M: newM, sizeM, encodeM, writeM, decodeM for everybody; mergeM and prependM for
// the other generated modules; MDescription for code that walks over fields.

import { type Arena } from '../../base/arena.js';
import { EMPTY_BYTES } from '../../base/bytes.js';
import { describeMessage, type EnumDescription, type MessageDescription as DescriptionOf } from '../description.js';
import { Reader, type Writer, writerOf, written } from '../protobuf.js';
import { sizeText } from '../utf8.js';
import { sizeBlock, sizeIdentity, sizeVarint } from '../varint.js';
import { PermissionDescription, UserAddOptionsDescription, mergePermission, mergeUserAddOptions, newPermission, newUserAddOptions, prependPermission, prependUserAddOptions, sizePermission, sizeUserAddOptions, type Permission, type UserAddOptions } from './authpb.js';
import { ClusterMemberAttrSetRequestDescription, ClusterVersionSetRequestDescription, DowngradeInfoSetRequestDescription, mergeClusterMemberAttrSetRequest, mergeClusterVersionSetRequest, mergeDowngradeInfoSetRequest, newClusterMemberAttrSetRequest, newClusterVersionSetRequest, newDowngradeInfoSetRequest, prependClusterMemberAttrSetRequest, prependClusterVersionSetRequest, prependDowngradeInfoSetRequest, sizeClusterMemberAttrSetRequest, sizeClusterVersionSetRequest, sizeDowngradeInfoSetRequest, type ClusterMemberAttrSetRequest, type ClusterVersionSetRequest, type DowngradeInfoSetRequest } from './membershippb.js';
import { EventDescription, KeyValueDescription, mergeEvent, mergeKeyValue, newEvent, newKeyValue, prependEvent, prependKeyValue, sizeEvent, sizeKeyValue, type Event, type KeyValue } from './mvccpb.js';

export const SortOrder = {
  none: 0,
  ascend: 1,
  descend: 2,
} as const;

export const SortOrderDescription: EnumDescription = {
  name: 'etcdserverpb.RangeRequest.SortOrder',
  since: '3.0',
  values: [
    { name: 'NONE', number: 0, since: undefined },
    { name: 'ASCEND', number: 1, since: undefined },
    { name: 'DESCEND', number: 2, since: undefined },
  ],
};

export const SortTarget = {
  key: 0,
  version: 1,
  create: 2,
  mod: 3,
  value: 4,
} as const;

export const SortTargetDescription: EnumDescription = {
  name: 'etcdserverpb.RangeRequest.SortTarget',
  since: '3.0',
  values: [
    { name: 'KEY', number: 0, since: undefined },
    { name: 'VERSION', number: 1, since: undefined },
    { name: 'CREATE', number: 2, since: undefined },
    { name: 'MOD', number: 3, since: undefined },
    { name: 'VALUE', number: 4, since: undefined },
  ],
};

export const CompareResult = {
  equal: 0,
  greater: 1,
  less: 2,
  notEqual: 3,
} as const;

export const CompareResultDescription: EnumDescription = {
  name: 'etcdserverpb.Compare.CompareResult',
  since: '3.0',
  values: [
    { name: 'EQUAL', number: 0, since: undefined },
    { name: 'GREATER', number: 1, since: undefined },
    { name: 'LESS', number: 2, since: undefined },
    { name: 'NOT_EQUAL', number: 3, since: '3.1' },
  ],
};

export const CompareTarget = {
  version: 0,
  create: 1,
  mod: 2,
  value: 3,
  lease: 4,
} as const;

export const CompareTargetDescription: EnumDescription = {
  name: 'etcdserverpb.Compare.CompareTarget',
  since: '3.0',
  values: [
    { name: 'VERSION', number: 0, since: undefined },
    { name: 'CREATE', number: 1, since: undefined },
    { name: 'MOD', number: 2, since: undefined },
    { name: 'VALUE', number: 3, since: undefined },
    { name: 'LEASE', number: 4, since: '3.3' },
  ],
};

export const FilterType = {
  noput: 0,
  nodelete: 1,
} as const;

export const FilterTypeDescription: EnumDescription = {
  name: 'etcdserverpb.WatchCreateRequest.FilterType',
  since: '3.1',
  values: [
    { name: 'NOPUT', number: 0, since: undefined },
    { name: 'NODELETE', number: 1, since: undefined },
  ],
};

export const AlarmType = {
  none: 0,
  nospace: 1,
  corrupt: 2,
} as const;

export const AlarmTypeDescription: EnumDescription = {
  name: 'etcdserverpb.AlarmType',
  since: '3.0',
  values: [
    { name: 'NONE', number: 0, since: undefined },
    { name: 'NOSPACE', number: 1, since: undefined },
    { name: 'CORRUPT', number: 2, since: '3.3' },
  ],
};

export const AlarmAction = {
  get: 0,
  activate: 1,
  deactivate: 2,
} as const;

export const AlarmActionDescription: EnumDescription = {
  name: 'etcdserverpb.AlarmRequest.AlarmAction',
  since: '3.0',
  values: [
    { name: 'GET', number: 0, since: undefined },
    { name: 'ACTIVATE', number: 1, since: undefined },
    { name: 'DEACTIVATE', number: 2, since: undefined },
  ],
};

export const DowngradeAction = {
  validate: 0,
  enable: 1,
  cancel: 2,
} as const;

export const DowngradeActionDescription: EnumDescription = {
  name: 'etcdserverpb.DowngradeRequest.DowngradeAction',
  since: '3.5',
  values: [
    { name: 'VALIDATE', number: 0, since: undefined },
    { name: 'ENABLE', number: 1, since: undefined },
    { name: 'CANCEL', number: 2, since: undefined },
  ],
};

export interface ResponseHeader {
  clusterId: bigint;
  memberId: bigint;
  revision: number;
  raftTerm: number;
}

export function newResponseHeader(init?: Partial<ResponseHeader>): ResponseHeader {
  if (init === undefined) {
    return {
      clusterId: 0n,
      memberId: 0n,
      revision: 0,
      raftTerm: 0,
    };
  }
  return {
    clusterId: init.clusterId ?? 0n,
    memberId: init.memberId ?? 0n,
    revision: init.revision ?? 0,
    raftTerm: init.raftTerm ?? 0,
  };
}

export function sizeResponseHeader(m: ResponseHeader): number {
  let n = 0;
  if (m.clusterId !== 0n) n += 1 + sizeIdentity(m.clusterId);
  if (m.memberId !== 0n) n += 1 + sizeIdentity(m.memberId);
  if (m.revision !== 0) n += 1 + sizeVarint(m.revision);
  if (m.raftTerm !== 0) n += 1 + sizeVarint(m.raftTerm);
  return n;
}

export function prependResponseHeader(m: ResponseHeader, w: Writer): void {
  if (m.raftTerm !== 0) {
    w.varint(m.raftTerm);
    w.byte(32);
  }
  if (m.revision !== 0) {
    w.varint(m.revision);
    w.byte(24);
  }
  if (m.memberId !== 0n) {
    w.identity(m.memberId);
    w.byte(16);
  }
  if (m.clusterId !== 0n) {
    w.identity(m.clusterId);
    w.byte(8);
  }
}

export function encodeResponseHeader(m: ResponseHeader, arena?: Arena): Uint8Array {
  const w = writerOf(sizeResponseHeader(m), arena);
  prependResponseHeader(m, w);
  return written(w);
}

export function writeResponseHeader(m: ResponseHeader, w: Writer): void {
  const end = w.at + sizeResponseHeader(m);
  w.at = end;
  prependResponseHeader(m, w);
  w.at = end;
}

export function decodeResponseHeader(bytes: Uint8Array): ResponseHeader {
  const m = newResponseHeader();
  mergeResponseHeader(m, new Reader(bytes));
  return m;
}

export function mergeResponseHeader(m: ResponseHeader, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.clusterId = r.uint64();
        break;
      }
      case 16: {
        m.memberId = r.uint64();
        break;
      }
      case 24: {
        m.revision = r.counter();
        break;
      }
      case 32: {
        m.raftTerm = r.unsignedCounter();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const ResponseHeaderDescription: DescriptionOf<ResponseHeader> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.ResponseHeader',
  syntax: 'proto3',
  since: '3.0',
  create: newResponseHeader,
  encode: encodeResponseHeader,
  decode: decodeResponseHeader,
  fields: () => [
    {
      number: 1,
      name: 'cluster_id',
      jsonName: 'clusterId',
      property: 'clusterId',
      type: 'uint64',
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
      name: 'member_id',
      jsonName: 'memberId',
      property: 'memberId',
      type: 'uint64',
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
      name: 'revision',
      jsonName: 'revision',
      property: 'revision',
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
      name: 'raft_term',
      jsonName: 'raftTerm',
      property: 'raftTerm',
      type: 'uint64',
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

export interface RangeRequest {
  key: string;
  rangeEnd: string;
  limit: number;
  revision: number;
  sortOrder: number;
  sortTarget: number;
  serializable: boolean;
  keysOnly: boolean;
  countOnly: boolean;
  minModRevision: number;
  maxModRevision: number;
  minCreateRevision: number;
  maxCreateRevision: number;
}

export function newRangeRequest(init?: Partial<RangeRequest>): RangeRequest {
  if (init === undefined) {
    return {
      key: '',
      rangeEnd: '',
      limit: 0,
      revision: 0,
      sortOrder: 0,
      sortTarget: 0,
      serializable: false,
      keysOnly: false,
      countOnly: false,
      minModRevision: 0,
      maxModRevision: 0,
      minCreateRevision: 0,
      maxCreateRevision: 0,
    };
  }
  return {
    key: init.key ?? '',
    rangeEnd: init.rangeEnd ?? '',
    limit: init.limit ?? 0,
    revision: init.revision ?? 0,
    sortOrder: init.sortOrder ?? 0,
    sortTarget: init.sortTarget ?? 0,
    serializable: init.serializable ?? false,
    keysOnly: init.keysOnly ?? false,
    countOnly: init.countOnly ?? false,
    minModRevision: init.minModRevision ?? 0,
    maxModRevision: init.maxModRevision ?? 0,
    minCreateRevision: init.minCreateRevision ?? 0,
    maxCreateRevision: init.maxCreateRevision ?? 0,
  };
}

export function sizeRangeRequest(m: RangeRequest): number {
  let n = 0;
  if (m.key.length !== 0) n += 1 + sizeBlock(m.key.length);
  if (m.rangeEnd.length !== 0) n += 1 + sizeBlock(m.rangeEnd.length);
  if (m.limit !== 0) n += 1 + sizeVarint(m.limit);
  if (m.revision !== 0) n += 1 + sizeVarint(m.revision);
  if (m.sortOrder !== 0) n += 1 + sizeVarint(m.sortOrder);
  if (m.sortTarget !== 0) n += 1 + sizeVarint(m.sortTarget);
  if (m.serializable) n += 1 + 1;
  if (m.keysOnly) n += 1 + 1;
  if (m.countOnly) n += 1 + 1;
  if (m.minModRevision !== 0) n += 1 + sizeVarint(m.minModRevision);
  if (m.maxModRevision !== 0) n += 1 + sizeVarint(m.maxModRevision);
  if (m.minCreateRevision !== 0) n += 1 + sizeVarint(m.minCreateRevision);
  if (m.maxCreateRevision !== 0) n += 1 + sizeVarint(m.maxCreateRevision);
  return n;
}

export function prependRangeRequest(m: RangeRequest, w: Writer): void {
  if (m.maxCreateRevision !== 0) {
    w.varint(m.maxCreateRevision);
    w.byte(104);
  }
  if (m.minCreateRevision !== 0) {
    w.varint(m.minCreateRevision);
    w.byte(96);
  }
  if (m.maxModRevision !== 0) {
    w.varint(m.maxModRevision);
    w.byte(88);
  }
  if (m.minModRevision !== 0) {
    w.varint(m.minModRevision);
    w.byte(80);
  }
  if (m.countOnly) {
    w.byte(m.countOnly ? 1 : 0);
    w.byte(72);
  }
  if (m.keysOnly) {
    w.byte(m.keysOnly ? 1 : 0);
    w.byte(64);
  }
  if (m.serializable) {
    w.byte(m.serializable ? 1 : 0);
    w.byte(56);
  }
  if (m.sortTarget !== 0) {
    w.varint(m.sortTarget);
    w.byte(48);
  }
  if (m.sortOrder !== 0) {
    w.varint(m.sortOrder);
    w.byte(40);
  }
  if (m.revision !== 0) {
    w.varint(m.revision);
    w.byte(32);
  }
  if (m.limit !== 0) {
    w.varint(m.limit);
    w.byte(24);
  }
  if (m.rangeEnd.length !== 0) {
    w.key(m.rangeEnd);
    w.byte(18);
  }
  if (m.key.length !== 0) {
    w.key(m.key);
    w.byte(10);
  }
}

export function encodeRangeRequest(m: RangeRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeRangeRequest(m), arena);
  prependRangeRequest(m, w);
  return written(w);
}

export function writeRangeRequest(m: RangeRequest, w: Writer): void {
  const end = w.at + sizeRangeRequest(m);
  w.at = end;
  prependRangeRequest(m, w);
  w.at = end;
}

export function decodeRangeRequest(bytes: Uint8Array): RangeRequest {
  const m = newRangeRequest();
  mergeRangeRequest(m, new Reader(bytes));
  return m;
}

export function mergeRangeRequest(m: RangeRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.key = r.key();
        break;
      }
      case 18: {
        m.rangeEnd = r.key();
        break;
      }
      case 24: {
        m.limit = r.counter();
        break;
      }
      case 32: {
        m.revision = r.counter();
        break;
      }
      case 40: {
        m.sortOrder = r.int32();
        break;
      }
      case 48: {
        m.sortTarget = r.int32();
        break;
      }
      case 56: {
        m.serializable = r.bool();
        break;
      }
      case 64: {
        m.keysOnly = r.bool();
        break;
      }
      case 72: {
        m.countOnly = r.bool();
        break;
      }
      case 80: {
        m.minModRevision = r.counter();
        break;
      }
      case 88: {
        m.maxModRevision = r.counter();
        break;
      }
      case 96: {
        m.minCreateRevision = r.counter();
        break;
      }
      case 104: {
        m.maxCreateRevision = r.counter();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const RangeRequestDescription: DescriptionOf<RangeRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.RangeRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newRangeRequest,
  encode: encodeRangeRequest,
  decode: decodeRangeRequest,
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
      name: 'range_end',
      jsonName: 'rangeEnd',
      property: 'rangeEnd',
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
      name: 'limit',
      jsonName: 'limit',
      property: 'limit',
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
      name: 'revision',
      jsonName: 'revision',
      property: 'revision',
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
      name: 'sort_order',
      jsonName: 'sortOrder',
      property: 'sortOrder',
      type: 'enum',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: SortOrderDescription,
      since: undefined,
    },
    {
      number: 6,
      name: 'sort_target',
      jsonName: 'sortTarget',
      property: 'sortTarget',
      type: 'enum',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: SortTargetDescription,
      since: undefined,
    },
    {
      number: 7,
      name: 'serializable',
      jsonName: 'serializable',
      property: 'serializable',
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
      number: 8,
      name: 'keys_only',
      jsonName: 'keysOnly',
      property: 'keysOnly',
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
      name: 'count_only',
      jsonName: 'countOnly',
      property: 'countOnly',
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
      number: 10,
      name: 'min_mod_revision',
      jsonName: 'minModRevision',
      property: 'minModRevision',
      type: 'int64',
      kind: 'counter',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.1',
    },
    {
      number: 11,
      name: 'max_mod_revision',
      jsonName: 'maxModRevision',
      property: 'maxModRevision',
      type: 'int64',
      kind: 'counter',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.1',
    },
    {
      number: 12,
      name: 'min_create_revision',
      jsonName: 'minCreateRevision',
      property: 'minCreateRevision',
      type: 'int64',
      kind: 'counter',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.1',
    },
    {
      number: 13,
      name: 'max_create_revision',
      jsonName: 'maxCreateRevision',
      property: 'maxCreateRevision',
      type: 'int64',
      kind: 'counter',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.1',
    },
  ],
});

export interface RangeResponse {
  header: ResponseHeader | undefined;
  kvs: KeyValue[];
  more: boolean;
  count: number;
}

export function newRangeResponse(init?: Partial<RangeResponse>): RangeResponse {
  if (init === undefined) {
    return {
      header: undefined,
      kvs: [],
      more: false,
      count: 0,
    };
  }
  return {
    header: init.header,
    kvs: init.kvs ?? [],
    more: init.more ?? false,
    count: init.count ?? 0,
  };
}

export function sizeRangeResponse(m: RangeResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  for (let i = 0; i < m.kvs.length; i++) {
    n += 1 + sizeBlock(sizeKeyValue((m.kvs[i] as KeyValue)));
  }
  if (m.more) n += 1 + 1;
  if (m.count !== 0) n += 1 + sizeVarint(m.count);
  return n;
}

export function prependRangeResponse(m: RangeResponse, w: Writer): void {
  if (m.count !== 0) {
    w.varint(m.count);
    w.byte(32);
  }
  if (m.more) {
    w.byte(m.more ? 1 : 0);
    w.byte(24);
  }
  for (let i = m.kvs.length - 1; i >= 0; i--) {
    const end = w.at;
    prependKeyValue(m.kvs[i] as KeyValue, w);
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

export function encodeRangeResponse(m: RangeResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeRangeResponse(m), arena);
  prependRangeResponse(m, w);
  return written(w);
}

export function writeRangeResponse(m: RangeResponse, w: Writer): void {
  const end = w.at + sizeRangeResponse(m);
  w.at = end;
  prependRangeResponse(m, w);
  w.at = end;
}

export function decodeRangeResponse(bytes: Uint8Array): RangeResponse {
  const m = newRangeResponse();
  mergeRangeResponse(m, new Reader(bytes));
  return m;
}

export function mergeRangeResponse(m: RangeResponse, r: Reader): void {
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
        const value = newKeyValue();
        const end = r.open();
        mergeKeyValue(value, r);
        r.close(end);
        m.kvs.push(value);
        break;
      }
      case 24: {
        m.more = r.bool();
        break;
      }
      case 32: {
        m.count = r.counter();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const RangeResponseDescription: DescriptionOf<RangeResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.RangeResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newRangeResponse,
  encode: encodeRangeResponse,
  decode: decodeRangeResponse,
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
      name: 'kvs',
      jsonName: 'kvs',
      property: 'kvs',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => KeyValueDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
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
      number: 4,
      name: 'count',
      jsonName: 'count',
      property: 'count',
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

export interface PutRequest {
  key: string;
  value: Uint8Array;
  lease: bigint;
  prevKv: boolean;
  ignoreValue: boolean;
  ignoreLease: boolean;
}

export function newPutRequest(init?: Partial<PutRequest>): PutRequest {
  if (init === undefined) {
    return {
      key: '',
      value: EMPTY_BYTES,
      lease: 0n,
      prevKv: false,
      ignoreValue: false,
      ignoreLease: false,
    };
  }
  return {
    key: init.key ?? '',
    value: init.value ?? EMPTY_BYTES,
    lease: init.lease ?? 0n,
    prevKv: init.prevKv ?? false,
    ignoreValue: init.ignoreValue ?? false,
    ignoreLease: init.ignoreLease ?? false,
  };
}

export function sizePutRequest(m: PutRequest): number {
  let n = 0;
  if (m.key.length !== 0) n += 1 + sizeBlock(m.key.length);
  if (m.value.length !== 0) n += 1 + sizeBlock(m.value.length);
  if (m.lease !== 0n) n += 1 + sizeIdentity(m.lease);
  if (m.prevKv) n += 1 + 1;
  if (m.ignoreValue) n += 1 + 1;
  if (m.ignoreLease) n += 1 + 1;
  return n;
}

export function prependPutRequest(m: PutRequest, w: Writer): void {
  if (m.ignoreLease) {
    w.byte(m.ignoreLease ? 1 : 0);
    w.byte(48);
  }
  if (m.ignoreValue) {
    w.byte(m.ignoreValue ? 1 : 0);
    w.byte(40);
  }
  if (m.prevKv) {
    w.byte(m.prevKv ? 1 : 0);
    w.byte(32);
  }
  if (m.lease !== 0n) {
    w.identity(m.lease);
    w.byte(24);
  }
  if (m.value.length !== 0) {
    w.block(m.value);
    w.byte(18);
  }
  if (m.key.length !== 0) {
    w.key(m.key);
    w.byte(10);
  }
}

export function encodePutRequest(m: PutRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizePutRequest(m), arena);
  prependPutRequest(m, w);
  return written(w);
}

export function writePutRequest(m: PutRequest, w: Writer): void {
  const end = w.at + sizePutRequest(m);
  w.at = end;
  prependPutRequest(m, w);
  w.at = end;
}

export function decodePutRequest(bytes: Uint8Array): PutRequest {
  const m = newPutRequest();
  mergePutRequest(m, new Reader(bytes));
  return m;
}

export function mergePutRequest(m: PutRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.key = r.key();
        break;
      }
      case 18: {
        m.value = r.view();
        break;
      }
      case 24: {
        m.lease = r.int64();
        break;
      }
      case 32: {
        m.prevKv = r.bool();
        break;
      }
      case 40: {
        m.ignoreValue = r.bool();
        break;
      }
      case 48: {
        m.ignoreLease = r.bool();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const PutRequestDescription: DescriptionOf<PutRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.PutRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newPutRequest,
  encode: encodePutRequest,
  decode: decodePutRequest,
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
    {
      number: 3,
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
      number: 4,
      name: 'prev_kv',
      jsonName: 'prevKv',
      property: 'prevKv',
      type: 'bool',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.1',
    },
    {
      number: 5,
      name: 'ignore_value',
      jsonName: 'ignoreValue',
      property: 'ignoreValue',
      type: 'bool',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.2',
    },
    {
      number: 6,
      name: 'ignore_lease',
      jsonName: 'ignoreLease',
      property: 'ignoreLease',
      type: 'bool',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.2',
    },
  ],
});

export interface PutResponse {
  header: ResponseHeader | undefined;
  prevKv: KeyValue | undefined;
}

export function newPutResponse(init?: Partial<PutResponse>): PutResponse {
  if (init === undefined) {
    return {
      header: undefined,
      prevKv: undefined,
    };
  }
  return {
    header: init.header,
    prevKv: init.prevKv,
  };
}

export function sizePutResponse(m: PutResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  if (m.prevKv !== undefined) n += 1 + sizeBlock(sizeKeyValue(m.prevKv));
  return n;
}

export function prependPutResponse(m: PutResponse, w: Writer): void {
  if (m.prevKv !== undefined) {
    const end = w.at;
    prependKeyValue(m.prevKv, w);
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

export function encodePutResponse(m: PutResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizePutResponse(m), arena);
  prependPutResponse(m, w);
  return written(w);
}

export function writePutResponse(m: PutResponse, w: Writer): void {
  const end = w.at + sizePutResponse(m);
  w.at = end;
  prependPutResponse(m, w);
  w.at = end;
}

export function decodePutResponse(bytes: Uint8Array): PutResponse {
  const m = newPutResponse();
  mergePutResponse(m, new Reader(bytes));
  return m;
}

export function mergePutResponse(m: PutResponse, r: Reader): void {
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
        const value = m.prevKv ?? newKeyValue();
        m.prevKv = value;
        mergeKeyValue(value, r);
        r.close(end);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const PutResponseDescription: DescriptionOf<PutResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.PutResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newPutResponse,
  encode: encodePutResponse,
  decode: decodePutResponse,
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
      name: 'prev_kv',
      jsonName: 'prevKv',
      property: 'prevKv',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => KeyValueDescription,
      enumeration: undefined,
      since: '3.1',
    },
  ],
});

export interface DeleteRangeRequest {
  key: string;
  rangeEnd: string;
  prevKv: boolean;
}

export function newDeleteRangeRequest(init?: Partial<DeleteRangeRequest>): DeleteRangeRequest {
  if (init === undefined) {
    return {
      key: '',
      rangeEnd: '',
      prevKv: false,
    };
  }
  return {
    key: init.key ?? '',
    rangeEnd: init.rangeEnd ?? '',
    prevKv: init.prevKv ?? false,
  };
}

export function sizeDeleteRangeRequest(m: DeleteRangeRequest): number {
  let n = 0;
  if (m.key.length !== 0) n += 1 + sizeBlock(m.key.length);
  if (m.rangeEnd.length !== 0) n += 1 + sizeBlock(m.rangeEnd.length);
  if (m.prevKv) n += 1 + 1;
  return n;
}

export function prependDeleteRangeRequest(m: DeleteRangeRequest, w: Writer): void {
  if (m.prevKv) {
    w.byte(m.prevKv ? 1 : 0);
    w.byte(24);
  }
  if (m.rangeEnd.length !== 0) {
    w.key(m.rangeEnd);
    w.byte(18);
  }
  if (m.key.length !== 0) {
    w.key(m.key);
    w.byte(10);
  }
}

export function encodeDeleteRangeRequest(m: DeleteRangeRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeDeleteRangeRequest(m), arena);
  prependDeleteRangeRequest(m, w);
  return written(w);
}

export function writeDeleteRangeRequest(m: DeleteRangeRequest, w: Writer): void {
  const end = w.at + sizeDeleteRangeRequest(m);
  w.at = end;
  prependDeleteRangeRequest(m, w);
  w.at = end;
}

export function decodeDeleteRangeRequest(bytes: Uint8Array): DeleteRangeRequest {
  const m = newDeleteRangeRequest();
  mergeDeleteRangeRequest(m, new Reader(bytes));
  return m;
}

export function mergeDeleteRangeRequest(m: DeleteRangeRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.key = r.key();
        break;
      }
      case 18: {
        m.rangeEnd = r.key();
        break;
      }
      case 24: {
        m.prevKv = r.bool();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const DeleteRangeRequestDescription: DescriptionOf<DeleteRangeRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.DeleteRangeRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newDeleteRangeRequest,
  encode: encodeDeleteRangeRequest,
  decode: decodeDeleteRangeRequest,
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
      name: 'range_end',
      jsonName: 'rangeEnd',
      property: 'rangeEnd',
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
      name: 'prev_kv',
      jsonName: 'prevKv',
      property: 'prevKv',
      type: 'bool',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.1',
    },
  ],
});

export interface DeleteRangeResponse {
  header: ResponseHeader | undefined;
  deleted: number;
  prevKvs: KeyValue[];
}

export function newDeleteRangeResponse(init?: Partial<DeleteRangeResponse>): DeleteRangeResponse {
  if (init === undefined) {
    return {
      header: undefined,
      deleted: 0,
      prevKvs: [],
    };
  }
  return {
    header: init.header,
    deleted: init.deleted ?? 0,
    prevKvs: init.prevKvs ?? [],
  };
}

export function sizeDeleteRangeResponse(m: DeleteRangeResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  if (m.deleted !== 0) n += 1 + sizeVarint(m.deleted);
  for (let i = 0; i < m.prevKvs.length; i++) {
    n += 1 + sizeBlock(sizeKeyValue((m.prevKvs[i] as KeyValue)));
  }
  return n;
}

export function prependDeleteRangeResponse(m: DeleteRangeResponse, w: Writer): void {
  for (let i = m.prevKvs.length - 1; i >= 0; i--) {
    const end = w.at;
    prependKeyValue(m.prevKvs[i] as KeyValue, w);
    w.varint(end - w.at);
    w.byte(26);
  }
  if (m.deleted !== 0) {
    w.varint(m.deleted);
    w.byte(16);
  }
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeDeleteRangeResponse(m: DeleteRangeResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeDeleteRangeResponse(m), arena);
  prependDeleteRangeResponse(m, w);
  return written(w);
}

export function writeDeleteRangeResponse(m: DeleteRangeResponse, w: Writer): void {
  const end = w.at + sizeDeleteRangeResponse(m);
  w.at = end;
  prependDeleteRangeResponse(m, w);
  w.at = end;
}

export function decodeDeleteRangeResponse(bytes: Uint8Array): DeleteRangeResponse {
  const m = newDeleteRangeResponse();
  mergeDeleteRangeResponse(m, new Reader(bytes));
  return m;
}

export function mergeDeleteRangeResponse(m: DeleteRangeResponse, r: Reader): void {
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
        m.deleted = r.counter();
        break;
      }
      case 26: {
        const value = newKeyValue();
        const end = r.open();
        mergeKeyValue(value, r);
        r.close(end);
        m.prevKvs.push(value);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const DeleteRangeResponseDescription: DescriptionOf<DeleteRangeResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.DeleteRangeResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newDeleteRangeResponse,
  encode: encodeDeleteRangeResponse,
  decode: decodeDeleteRangeResponse,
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
      name: 'deleted',
      jsonName: 'deleted',
      property: 'deleted',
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
      name: 'prev_kvs',
      jsonName: 'prevKvs',
      property: 'prevKvs',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => KeyValueDescription,
      enumeration: undefined,
      since: '3.1',
    },
  ],
});

export interface RequestOp {
  requestRange: RangeRequest | undefined;
  requestPut: PutRequest | undefined;
  requestDeleteRange: DeleteRangeRequest | undefined;
  requestTxn: TxnRequest | undefined;
}

export function newRequestOp(init?: Partial<RequestOp>): RequestOp {
  if (init === undefined) {
    return {
      requestRange: undefined,
      requestPut: undefined,
      requestDeleteRange: undefined,
      requestTxn: undefined,
    };
  }
  return {
    requestRange: init.requestRange,
    requestPut: init.requestPut,
    requestDeleteRange: init.requestDeleteRange,
    requestTxn: init.requestTxn,
  };
}

export function sizeRequestOp(m: RequestOp): number {
  let n = 0;
  if (m.requestRange !== undefined) n += 1 + sizeBlock(sizeRangeRequest(m.requestRange));
  if (m.requestPut !== undefined) n += 1 + sizeBlock(sizePutRequest(m.requestPut));
  if (m.requestDeleteRange !== undefined) n += 1 + sizeBlock(sizeDeleteRangeRequest(m.requestDeleteRange));
  if (m.requestTxn !== undefined) n += 1 + sizeBlock(sizeTxnRequest(m.requestTxn));
  return n;
}

export function prependRequestOp(m: RequestOp, w: Writer): void {
  if (m.requestTxn !== undefined) {
    const end = w.at;
    prependTxnRequest(m.requestTxn, w);
    w.varint(end - w.at);
    w.byte(34);
  }
  if (m.requestDeleteRange !== undefined) {
    const end = w.at;
    prependDeleteRangeRequest(m.requestDeleteRange, w);
    w.varint(end - w.at);
    w.byte(26);
  }
  if (m.requestPut !== undefined) {
    const end = w.at;
    prependPutRequest(m.requestPut, w);
    w.varint(end - w.at);
    w.byte(18);
  }
  if (m.requestRange !== undefined) {
    const end = w.at;
    prependRangeRequest(m.requestRange, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeRequestOp(m: RequestOp, arena?: Arena): Uint8Array {
  const w = writerOf(sizeRequestOp(m), arena);
  prependRequestOp(m, w);
  return written(w);
}

export function writeRequestOp(m: RequestOp, w: Writer): void {
  const end = w.at + sizeRequestOp(m);
  w.at = end;
  prependRequestOp(m, w);
  w.at = end;
}

export function decodeRequestOp(bytes: Uint8Array): RequestOp {
  const m = newRequestOp();
  mergeRequestOp(m, new Reader(bytes));
  return m;
}

export function mergeRequestOp(m: RequestOp, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        const end = r.open();
        m.requestPut = undefined;
        m.requestDeleteRange = undefined;
        m.requestTxn = undefined;
        const value = m.requestRange ?? newRangeRequest();
        m.requestRange = value;
        mergeRangeRequest(value, r);
        r.close(end);
        break;
      }
      case 18: {
        const end = r.open();
        m.requestRange = undefined;
        m.requestDeleteRange = undefined;
        m.requestTxn = undefined;
        const value = m.requestPut ?? newPutRequest();
        m.requestPut = value;
        mergePutRequest(value, r);
        r.close(end);
        break;
      }
      case 26: {
        const end = r.open();
        m.requestRange = undefined;
        m.requestPut = undefined;
        m.requestTxn = undefined;
        const value = m.requestDeleteRange ?? newDeleteRangeRequest();
        m.requestDeleteRange = value;
        mergeDeleteRangeRequest(value, r);
        r.close(end);
        break;
      }
      case 34: {
        const end = r.open();
        m.requestRange = undefined;
        m.requestPut = undefined;
        m.requestDeleteRange = undefined;
        const value = m.requestTxn ?? newTxnRequest();
        m.requestTxn = value;
        mergeTxnRequest(value, r);
        r.close(end);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const RequestOpDescription: DescriptionOf<RequestOp> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.RequestOp',
  syntax: 'proto3',
  since: '3.0',
  create: newRequestOp,
  encode: encodeRequestOp,
  decode: decodeRequestOp,
  fields: () => [
    {
      number: 1,
      name: 'request_range',
      jsonName: 'requestRange',
      property: 'requestRange',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'oneof',
      presenceBit: 0,
      oneof: 'request',
      message: () => RangeRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 2,
      name: 'request_put',
      jsonName: 'requestPut',
      property: 'requestPut',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'oneof',
      presenceBit: 0,
      oneof: 'request',
      message: () => PutRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
      name: 'request_delete_range',
      jsonName: 'requestDeleteRange',
      property: 'requestDeleteRange',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'oneof',
      presenceBit: 0,
      oneof: 'request',
      message: () => DeleteRangeRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 4,
      name: 'request_txn',
      jsonName: 'requestTxn',
      property: 'requestTxn',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'oneof',
      presenceBit: 0,
      oneof: 'request',
      message: () => TxnRequestDescription,
      enumeration: undefined,
      since: '3.3',
    },
  ],
});

export interface ResponseOp {
  responseRange: RangeResponse | undefined;
  responsePut: PutResponse | undefined;
  responseDeleteRange: DeleteRangeResponse | undefined;
  responseTxn: TxnResponse | undefined;
}

export function newResponseOp(init?: Partial<ResponseOp>): ResponseOp {
  if (init === undefined) {
    return {
      responseRange: undefined,
      responsePut: undefined,
      responseDeleteRange: undefined,
      responseTxn: undefined,
    };
  }
  return {
    responseRange: init.responseRange,
    responsePut: init.responsePut,
    responseDeleteRange: init.responseDeleteRange,
    responseTxn: init.responseTxn,
  };
}

export function sizeResponseOp(m: ResponseOp): number {
  let n = 0;
  if (m.responseRange !== undefined) n += 1 + sizeBlock(sizeRangeResponse(m.responseRange));
  if (m.responsePut !== undefined) n += 1 + sizeBlock(sizePutResponse(m.responsePut));
  if (m.responseDeleteRange !== undefined) n += 1 + sizeBlock(sizeDeleteRangeResponse(m.responseDeleteRange));
  if (m.responseTxn !== undefined) n += 1 + sizeBlock(sizeTxnResponse(m.responseTxn));
  return n;
}

export function prependResponseOp(m: ResponseOp, w: Writer): void {
  if (m.responseTxn !== undefined) {
    const end = w.at;
    prependTxnResponse(m.responseTxn, w);
    w.varint(end - w.at);
    w.byte(34);
  }
  if (m.responseDeleteRange !== undefined) {
    const end = w.at;
    prependDeleteRangeResponse(m.responseDeleteRange, w);
    w.varint(end - w.at);
    w.byte(26);
  }
  if (m.responsePut !== undefined) {
    const end = w.at;
    prependPutResponse(m.responsePut, w);
    w.varint(end - w.at);
    w.byte(18);
  }
  if (m.responseRange !== undefined) {
    const end = w.at;
    prependRangeResponse(m.responseRange, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeResponseOp(m: ResponseOp, arena?: Arena): Uint8Array {
  const w = writerOf(sizeResponseOp(m), arena);
  prependResponseOp(m, w);
  return written(w);
}

export function writeResponseOp(m: ResponseOp, w: Writer): void {
  const end = w.at + sizeResponseOp(m);
  w.at = end;
  prependResponseOp(m, w);
  w.at = end;
}

export function decodeResponseOp(bytes: Uint8Array): ResponseOp {
  const m = newResponseOp();
  mergeResponseOp(m, new Reader(bytes));
  return m;
}

export function mergeResponseOp(m: ResponseOp, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        const end = r.open();
        m.responsePut = undefined;
        m.responseDeleteRange = undefined;
        m.responseTxn = undefined;
        const value = m.responseRange ?? newRangeResponse();
        m.responseRange = value;
        mergeRangeResponse(value, r);
        r.close(end);
        break;
      }
      case 18: {
        const end = r.open();
        m.responseRange = undefined;
        m.responseDeleteRange = undefined;
        m.responseTxn = undefined;
        const value = m.responsePut ?? newPutResponse();
        m.responsePut = value;
        mergePutResponse(value, r);
        r.close(end);
        break;
      }
      case 26: {
        const end = r.open();
        m.responseRange = undefined;
        m.responsePut = undefined;
        m.responseTxn = undefined;
        const value = m.responseDeleteRange ?? newDeleteRangeResponse();
        m.responseDeleteRange = value;
        mergeDeleteRangeResponse(value, r);
        r.close(end);
        break;
      }
      case 34: {
        const end = r.open();
        m.responseRange = undefined;
        m.responsePut = undefined;
        m.responseDeleteRange = undefined;
        const value = m.responseTxn ?? newTxnResponse();
        m.responseTxn = value;
        mergeTxnResponse(value, r);
        r.close(end);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const ResponseOpDescription: DescriptionOf<ResponseOp> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.ResponseOp',
  syntax: 'proto3',
  since: '3.0',
  create: newResponseOp,
  encode: encodeResponseOp,
  decode: decodeResponseOp,
  fields: () => [
    {
      number: 1,
      name: 'response_range',
      jsonName: 'responseRange',
      property: 'responseRange',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'oneof',
      presenceBit: 0,
      oneof: 'response',
      message: () => RangeResponseDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 2,
      name: 'response_put',
      jsonName: 'responsePut',
      property: 'responsePut',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'oneof',
      presenceBit: 0,
      oneof: 'response',
      message: () => PutResponseDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
      name: 'response_delete_range',
      jsonName: 'responseDeleteRange',
      property: 'responseDeleteRange',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'oneof',
      presenceBit: 0,
      oneof: 'response',
      message: () => DeleteRangeResponseDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 4,
      name: 'response_txn',
      jsonName: 'responseTxn',
      property: 'responseTxn',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'oneof',
      presenceBit: 0,
      oneof: 'response',
      message: () => TxnResponseDescription,
      enumeration: undefined,
      since: '3.3',
    },
  ],
});

export interface Compare {
  result: number;
  target: number;
  key: string;
  rangeEnd: string;
  version: number | undefined;
  createRevision: number | undefined;
  modRevision: number | undefined;
  value: Uint8Array | undefined;
  lease: bigint | undefined;
}

export function newCompare(init?: Partial<Compare>): Compare {
  if (init === undefined) {
    return {
      result: 0,
      target: 0,
      key: '',
      rangeEnd: '',
      version: undefined,
      createRevision: undefined,
      modRevision: undefined,
      value: undefined,
      lease: undefined,
    };
  }
  return {
    result: init.result ?? 0,
    target: init.target ?? 0,
    key: init.key ?? '',
    rangeEnd: init.rangeEnd ?? '',
    version: init.version,
    createRevision: init.createRevision,
    modRevision: init.modRevision,
    value: init.value,
    lease: init.lease,
  };
}

export function sizeCompare(m: Compare): number {
  let n = 0;
  if (m.result !== 0) n += 1 + sizeVarint(m.result);
  if (m.target !== 0) n += 1 + sizeVarint(m.target);
  if (m.key.length !== 0) n += 1 + sizeBlock(m.key.length);
  if (m.rangeEnd.length !== 0) n += 2 + sizeBlock(m.rangeEnd.length);
  if (m.version !== undefined) n += 1 + sizeVarint(m.version);
  if (m.createRevision !== undefined) n += 1 + sizeVarint(m.createRevision);
  if (m.modRevision !== undefined) n += 1 + sizeVarint(m.modRevision);
  if (m.value !== undefined) n += 1 + sizeBlock(m.value.length);
  if (m.lease !== undefined) n += 1 + sizeIdentity(m.lease);
  return n;
}

export function prependCompare(m: Compare, w: Writer): void {
  if (m.lease !== undefined) {
    w.identity(m.lease);
    w.byte(64);
  }
  if (m.value !== undefined) {
    w.block(m.value);
    w.byte(58);
  }
  if (m.modRevision !== undefined) {
    w.varint(m.modRevision);
    w.byte(48);
  }
  if (m.createRevision !== undefined) {
    w.varint(m.createRevision);
    w.byte(40);
  }
  if (m.version !== undefined) {
    w.varint(m.version);
    w.byte(32);
  }
  if (m.rangeEnd.length !== 0) {
    w.key(m.rangeEnd);
    w.varint(514);
  }
  if (m.key.length !== 0) {
    w.key(m.key);
    w.byte(26);
  }
  if (m.target !== 0) {
    w.varint(m.target);
    w.byte(16);
  }
  if (m.result !== 0) {
    w.varint(m.result);
    w.byte(8);
  }
}

export function encodeCompare(m: Compare, arena?: Arena): Uint8Array {
  const w = writerOf(sizeCompare(m), arena);
  prependCompare(m, w);
  return written(w);
}

export function writeCompare(m: Compare, w: Writer): void {
  const end = w.at + sizeCompare(m);
  w.at = end;
  prependCompare(m, w);
  w.at = end;
}

export function decodeCompare(bytes: Uint8Array): Compare {
  const m = newCompare();
  mergeCompare(m, new Reader(bytes));
  return m;
}

export function mergeCompare(m: Compare, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.result = r.int32();
        break;
      }
      case 16: {
        m.target = r.int32();
        break;
      }
      case 26: {
        m.key = r.key();
        break;
      }
      case 514: {
        m.rangeEnd = r.key();
        break;
      }
      case 32: {
        m.createRevision = undefined;
        m.modRevision = undefined;
        m.value = undefined;
        m.lease = undefined;
        m.version = r.counter();
        break;
      }
      case 40: {
        m.version = undefined;
        m.modRevision = undefined;
        m.value = undefined;
        m.lease = undefined;
        m.createRevision = r.counter();
        break;
      }
      case 48: {
        m.version = undefined;
        m.createRevision = undefined;
        m.value = undefined;
        m.lease = undefined;
        m.modRevision = r.counter();
        break;
      }
      case 58: {
        m.version = undefined;
        m.createRevision = undefined;
        m.modRevision = undefined;
        m.lease = undefined;
        m.value = r.view();
        break;
      }
      case 64: {
        m.version = undefined;
        m.createRevision = undefined;
        m.modRevision = undefined;
        m.value = undefined;
        m.lease = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const CompareDescription: DescriptionOf<Compare> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.Compare',
  syntax: 'proto3',
  since: '3.0',
  create: newCompare,
  encode: encodeCompare,
  decode: decodeCompare,
  fields: () => [
    {
      number: 1,
      name: 'result',
      jsonName: 'result',
      property: 'result',
      type: 'enum',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: CompareResultDescription,
      since: undefined,
    },
    {
      number: 2,
      name: 'target',
      jsonName: 'target',
      property: 'target',
      type: 'enum',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: CompareTargetDescription,
      since: undefined,
    },
    {
      number: 3,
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
      number: 4,
      name: 'version',
      jsonName: 'version',
      property: 'version',
      type: 'int64',
      kind: 'counter',
      repeated: false,
      presence: 'oneof',
      presenceBit: 0,
      oneof: 'target_union',
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 5,
      name: 'create_revision',
      jsonName: 'createRevision',
      property: 'createRevision',
      type: 'int64',
      kind: 'counter',
      repeated: false,
      presence: 'oneof',
      presenceBit: 0,
      oneof: 'target_union',
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 6,
      name: 'mod_revision',
      jsonName: 'modRevision',
      property: 'modRevision',
      type: 'int64',
      kind: 'counter',
      repeated: false,
      presence: 'oneof',
      presenceBit: 0,
      oneof: 'target_union',
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 7,
      name: 'value',
      jsonName: 'value',
      property: 'value',
      type: 'bytes',
      kind: 'plain',
      repeated: false,
      presence: 'oneof',
      presenceBit: 0,
      oneof: 'target_union',
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 8,
      name: 'lease',
      jsonName: 'lease',
      property: 'lease',
      type: 'int64',
      kind: 'identity',
      repeated: false,
      presence: 'oneof',
      presenceBit: 0,
      oneof: 'target_union',
      message: undefined,
      enumeration: undefined,
      since: '3.3',
    },
    {
      number: 64,
      name: 'range_end',
      jsonName: 'rangeEnd',
      property: 'rangeEnd',
      type: 'bytes',
      kind: 'key',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.3',
    },
  ],
});

export interface TxnRequest {
  compare: Compare[];
  success: RequestOp[];
  failure: RequestOp[];
}

export function newTxnRequest(init?: Partial<TxnRequest>): TxnRequest {
  if (init === undefined) {
    return {
      compare: [],
      success: [],
      failure: [],
    };
  }
  return {
    compare: init.compare ?? [],
    success: init.success ?? [],
    failure: init.failure ?? [],
  };
}

export function sizeTxnRequest(m: TxnRequest): number {
  let n = 0;
  for (let i = 0; i < m.compare.length; i++) {
    n += 1 + sizeBlock(sizeCompare((m.compare[i] as Compare)));
  }
  for (let i = 0; i < m.success.length; i++) {
    n += 1 + sizeBlock(sizeRequestOp((m.success[i] as RequestOp)));
  }
  for (let i = 0; i < m.failure.length; i++) {
    n += 1 + sizeBlock(sizeRequestOp((m.failure[i] as RequestOp)));
  }
  return n;
}

export function prependTxnRequest(m: TxnRequest, w: Writer): void {
  for (let i = m.failure.length - 1; i >= 0; i--) {
    const end = w.at;
    prependRequestOp(m.failure[i] as RequestOp, w);
    w.varint(end - w.at);
    w.byte(26);
  }
  for (let i = m.success.length - 1; i >= 0; i--) {
    const end = w.at;
    prependRequestOp(m.success[i] as RequestOp, w);
    w.varint(end - w.at);
    w.byte(18);
  }
  for (let i = m.compare.length - 1; i >= 0; i--) {
    const end = w.at;
    prependCompare(m.compare[i] as Compare, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeTxnRequest(m: TxnRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeTxnRequest(m), arena);
  prependTxnRequest(m, w);
  return written(w);
}

export function writeTxnRequest(m: TxnRequest, w: Writer): void {
  const end = w.at + sizeTxnRequest(m);
  w.at = end;
  prependTxnRequest(m, w);
  w.at = end;
}

export function decodeTxnRequest(bytes: Uint8Array): TxnRequest {
  const m = newTxnRequest();
  mergeTxnRequest(m, new Reader(bytes));
  return m;
}

export function mergeTxnRequest(m: TxnRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        const value = newCompare();
        const end = r.open();
        mergeCompare(value, r);
        r.close(end);
        m.compare.push(value);
        break;
      }
      case 18: {
        const value = newRequestOp();
        const end = r.open();
        mergeRequestOp(value, r);
        r.close(end);
        m.success.push(value);
        break;
      }
      case 26: {
        const value = newRequestOp();
        const end = r.open();
        mergeRequestOp(value, r);
        r.close(end);
        m.failure.push(value);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const TxnRequestDescription: DescriptionOf<TxnRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.TxnRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newTxnRequest,
  encode: encodeTxnRequest,
  decode: decodeTxnRequest,
  fields: () => [
    {
      number: 1,
      name: 'compare',
      jsonName: 'compare',
      property: 'compare',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => CompareDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 2,
      name: 'success',
      jsonName: 'success',
      property: 'success',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => RequestOpDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
      name: 'failure',
      jsonName: 'failure',
      property: 'failure',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => RequestOpDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface TxnResponse {
  header: ResponseHeader | undefined;
  succeeded: boolean;
  responses: ResponseOp[];
}

export function newTxnResponse(init?: Partial<TxnResponse>): TxnResponse {
  if (init === undefined) {
    return {
      header: undefined,
      succeeded: false,
      responses: [],
    };
  }
  return {
    header: init.header,
    succeeded: init.succeeded ?? false,
    responses: init.responses ?? [],
  };
}

export function sizeTxnResponse(m: TxnResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  if (m.succeeded) n += 1 + 1;
  for (let i = 0; i < m.responses.length; i++) {
    n += 1 + sizeBlock(sizeResponseOp((m.responses[i] as ResponseOp)));
  }
  return n;
}

export function prependTxnResponse(m: TxnResponse, w: Writer): void {
  for (let i = m.responses.length - 1; i >= 0; i--) {
    const end = w.at;
    prependResponseOp(m.responses[i] as ResponseOp, w);
    w.varint(end - w.at);
    w.byte(26);
  }
  if (m.succeeded) {
    w.byte(m.succeeded ? 1 : 0);
    w.byte(16);
  }
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeTxnResponse(m: TxnResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeTxnResponse(m), arena);
  prependTxnResponse(m, w);
  return written(w);
}

export function writeTxnResponse(m: TxnResponse, w: Writer): void {
  const end = w.at + sizeTxnResponse(m);
  w.at = end;
  prependTxnResponse(m, w);
  w.at = end;
}

export function decodeTxnResponse(bytes: Uint8Array): TxnResponse {
  const m = newTxnResponse();
  mergeTxnResponse(m, new Reader(bytes));
  return m;
}

export function mergeTxnResponse(m: TxnResponse, r: Reader): void {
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
        m.succeeded = r.bool();
        break;
      }
      case 26: {
        const value = newResponseOp();
        const end = r.open();
        mergeResponseOp(value, r);
        r.close(end);
        m.responses.push(value);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const TxnResponseDescription: DescriptionOf<TxnResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.TxnResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newTxnResponse,
  encode: encodeTxnResponse,
  decode: decodeTxnResponse,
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
      name: 'succeeded',
      jsonName: 'succeeded',
      property: 'succeeded',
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
      number: 3,
      name: 'responses',
      jsonName: 'responses',
      property: 'responses',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => ResponseOpDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface CompactionRequest {
  revision: number;
  physical: boolean;
}

export function newCompactionRequest(init?: Partial<CompactionRequest>): CompactionRequest {
  if (init === undefined) {
    return {
      revision: 0,
      physical: false,
    };
  }
  return {
    revision: init.revision ?? 0,
    physical: init.physical ?? false,
  };
}

export function sizeCompactionRequest(m: CompactionRequest): number {
  let n = 0;
  if (m.revision !== 0) n += 1 + sizeVarint(m.revision);
  if (m.physical) n += 1 + 1;
  return n;
}

export function prependCompactionRequest(m: CompactionRequest, w: Writer): void {
  if (m.physical) {
    w.byte(m.physical ? 1 : 0);
    w.byte(16);
  }
  if (m.revision !== 0) {
    w.varint(m.revision);
    w.byte(8);
  }
}

export function encodeCompactionRequest(m: CompactionRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeCompactionRequest(m), arena);
  prependCompactionRequest(m, w);
  return written(w);
}

export function writeCompactionRequest(m: CompactionRequest, w: Writer): void {
  const end = w.at + sizeCompactionRequest(m);
  w.at = end;
  prependCompactionRequest(m, w);
  w.at = end;
}

export function decodeCompactionRequest(bytes: Uint8Array): CompactionRequest {
  const m = newCompactionRequest();
  mergeCompactionRequest(m, new Reader(bytes));
  return m;
}

export function mergeCompactionRequest(m: CompactionRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.revision = r.counter();
        break;
      }
      case 16: {
        m.physical = r.bool();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const CompactionRequestDescription: DescriptionOf<CompactionRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.CompactionRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newCompactionRequest,
  encode: encodeCompactionRequest,
  decode: decodeCompactionRequest,
  fields: () => [
    {
      number: 1,
      name: 'revision',
      jsonName: 'revision',
      property: 'revision',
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
      name: 'physical',
      jsonName: 'physical',
      property: 'physical',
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

export interface CompactionResponse {
  header: ResponseHeader | undefined;
}

export function newCompactionResponse(init?: Partial<CompactionResponse>): CompactionResponse {
  if (init === undefined) {
    return {
      header: undefined,
    };
  }
  return {
    header: init.header,
  };
}

export function sizeCompactionResponse(m: CompactionResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  return n;
}

export function prependCompactionResponse(m: CompactionResponse, w: Writer): void {
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeCompactionResponse(m: CompactionResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeCompactionResponse(m), arena);
  prependCompactionResponse(m, w);
  return written(w);
}

export function writeCompactionResponse(m: CompactionResponse, w: Writer): void {
  const end = w.at + sizeCompactionResponse(m);
  w.at = end;
  prependCompactionResponse(m, w);
  w.at = end;
}

export function decodeCompactionResponse(bytes: Uint8Array): CompactionResponse {
  const m = newCompactionResponse();
  mergeCompactionResponse(m, new Reader(bytes));
  return m;
}

export function mergeCompactionResponse(m: CompactionResponse, r: Reader): void {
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

export const CompactionResponseDescription: DescriptionOf<CompactionResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.CompactionResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newCompactionResponse,
  encode: encodeCompactionResponse,
  decode: decodeCompactionResponse,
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

export interface RangeStreamResponse {
  rangeResponse: RangeResponse | undefined;
}

export function newRangeStreamResponse(init?: Partial<RangeStreamResponse>): RangeStreamResponse {
  if (init === undefined) {
    return {
      rangeResponse: undefined,
    };
  }
  return {
    rangeResponse: init.rangeResponse,
  };
}

export function sizeRangeStreamResponse(m: RangeStreamResponse): number {
  let n = 0;
  if (m.rangeResponse !== undefined) n += 1 + sizeBlock(sizeRangeResponse(m.rangeResponse));
  return n;
}

export function prependRangeStreamResponse(m: RangeStreamResponse, w: Writer): void {
  if (m.rangeResponse !== undefined) {
    const end = w.at;
    prependRangeResponse(m.rangeResponse, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeRangeStreamResponse(m: RangeStreamResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeRangeStreamResponse(m), arena);
  prependRangeStreamResponse(m, w);
  return written(w);
}

export function writeRangeStreamResponse(m: RangeStreamResponse, w: Writer): void {
  const end = w.at + sizeRangeStreamResponse(m);
  w.at = end;
  prependRangeStreamResponse(m, w);
  w.at = end;
}

export function decodeRangeStreamResponse(bytes: Uint8Array): RangeStreamResponse {
  const m = newRangeStreamResponse();
  mergeRangeStreamResponse(m, new Reader(bytes));
  return m;
}

export function mergeRangeStreamResponse(m: RangeStreamResponse, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        const end = r.open();
        const value = m.rangeResponse ?? newRangeResponse();
        m.rangeResponse = value;
        mergeRangeResponse(value, r);
        r.close(end);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const RangeStreamResponseDescription: DescriptionOf<RangeStreamResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.RangeStreamResponse',
  syntax: 'proto3',
  since: '3.7',
  create: newRangeStreamResponse,
  encode: encodeRangeStreamResponse,
  decode: decodeRangeStreamResponse,
  fields: () => [
    {
      number: 1,
      name: 'range_response',
      jsonName: 'rangeResponse',
      property: 'rangeResponse',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => RangeResponseDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface WatchRequest {
  createRequest: WatchCreateRequest | undefined;
  cancelRequest: WatchCancelRequest | undefined;
  progressRequest: WatchProgressRequest | undefined;
}

export function newWatchRequest(init?: Partial<WatchRequest>): WatchRequest {
  if (init === undefined) {
    return {
      createRequest: undefined,
      cancelRequest: undefined,
      progressRequest: undefined,
    };
  }
  return {
    createRequest: init.createRequest,
    cancelRequest: init.cancelRequest,
    progressRequest: init.progressRequest,
  };
}

export function sizeWatchRequest(m: WatchRequest): number {
  let n = 0;
  if (m.createRequest !== undefined) n += 1 + sizeBlock(sizeWatchCreateRequest(m.createRequest));
  if (m.cancelRequest !== undefined) n += 1 + sizeBlock(sizeWatchCancelRequest(m.cancelRequest));
  if (m.progressRequest !== undefined) n += 1 + sizeBlock(sizeWatchProgressRequest(m.progressRequest));
  return n;
}

export function prependWatchRequest(m: WatchRequest, w: Writer): void {
  if (m.progressRequest !== undefined) {
    const end = w.at;
    prependWatchProgressRequest(m.progressRequest, w);
    w.varint(end - w.at);
    w.byte(26);
  }
  if (m.cancelRequest !== undefined) {
    const end = w.at;
    prependWatchCancelRequest(m.cancelRequest, w);
    w.varint(end - w.at);
    w.byte(18);
  }
  if (m.createRequest !== undefined) {
    const end = w.at;
    prependWatchCreateRequest(m.createRequest, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeWatchRequest(m: WatchRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeWatchRequest(m), arena);
  prependWatchRequest(m, w);
  return written(w);
}

export function writeWatchRequest(m: WatchRequest, w: Writer): void {
  const end = w.at + sizeWatchRequest(m);
  w.at = end;
  prependWatchRequest(m, w);
  w.at = end;
}

export function decodeWatchRequest(bytes: Uint8Array): WatchRequest {
  const m = newWatchRequest();
  mergeWatchRequest(m, new Reader(bytes));
  return m;
}

export function mergeWatchRequest(m: WatchRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        const end = r.open();
        m.cancelRequest = undefined;
        m.progressRequest = undefined;
        const value = m.createRequest ?? newWatchCreateRequest();
        m.createRequest = value;
        mergeWatchCreateRequest(value, r);
        r.close(end);
        break;
      }
      case 18: {
        const end = r.open();
        m.createRequest = undefined;
        m.progressRequest = undefined;
        const value = m.cancelRequest ?? newWatchCancelRequest();
        m.cancelRequest = value;
        mergeWatchCancelRequest(value, r);
        r.close(end);
        break;
      }
      case 26: {
        const end = r.open();
        m.createRequest = undefined;
        m.cancelRequest = undefined;
        const value = m.progressRequest ?? newWatchProgressRequest();
        m.progressRequest = value;
        mergeWatchProgressRequest(value, r);
        r.close(end);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const WatchRequestDescription: DescriptionOf<WatchRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.WatchRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newWatchRequest,
  encode: encodeWatchRequest,
  decode: decodeWatchRequest,
  fields: () => [
    {
      number: 1,
      name: 'create_request',
      jsonName: 'createRequest',
      property: 'createRequest',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'oneof',
      presenceBit: 0,
      oneof: 'request_union',
      message: () => WatchCreateRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 2,
      name: 'cancel_request',
      jsonName: 'cancelRequest',
      property: 'cancelRequest',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'oneof',
      presenceBit: 0,
      oneof: 'request_union',
      message: () => WatchCancelRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
      name: 'progress_request',
      jsonName: 'progressRequest',
      property: 'progressRequest',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'oneof',
      presenceBit: 0,
      oneof: 'request_union',
      message: () => WatchProgressRequestDescription,
      enumeration: undefined,
      since: '3.4',
    },
  ],
});

export interface WatchCreateRequest {
  key: string;
  rangeEnd: string;
  startRevision: number;
  progressNotify: boolean;
  filters: number[];
  prevKv: boolean;
  watchId: bigint;
  fragment: boolean;
}

export function newWatchCreateRequest(init?: Partial<WatchCreateRequest>): WatchCreateRequest {
  if (init === undefined) {
    return {
      key: '',
      rangeEnd: '',
      startRevision: 0,
      progressNotify: false,
      filters: [],
      prevKv: false,
      watchId: 0n,
      fragment: false,
    };
  }
  return {
    key: init.key ?? '',
    rangeEnd: init.rangeEnd ?? '',
    startRevision: init.startRevision ?? 0,
    progressNotify: init.progressNotify ?? false,
    filters: init.filters ?? [],
    prevKv: init.prevKv ?? false,
    watchId: init.watchId ?? 0n,
    fragment: init.fragment ?? false,
  };
}

export function sizeWatchCreateRequest(m: WatchCreateRequest): number {
  let n = 0;
  if (m.key.length !== 0) n += 1 + sizeBlock(m.key.length);
  if (m.rangeEnd.length !== 0) n += 1 + sizeBlock(m.rangeEnd.length);
  if (m.startRevision !== 0) n += 1 + sizeVarint(m.startRevision);
  if (m.progressNotify) n += 1 + 1;
  if (m.filters.length !== 0) {
    let packed = 0;
    for (const value of m.filters) packed += sizeVarint(value);
    n += 1 + sizeBlock(packed);
  }
  if (m.prevKv) n += 1 + 1;
  if (m.watchId !== 0n) n += 1 + sizeIdentity(m.watchId);
  if (m.fragment) n += 1 + 1;
  return n;
}

export function prependWatchCreateRequest(m: WatchCreateRequest, w: Writer): void {
  if (m.fragment) {
    w.byte(m.fragment ? 1 : 0);
    w.byte(64);
  }
  if (m.watchId !== 0n) {
    w.identity(m.watchId);
    w.byte(56);
  }
  if (m.prevKv) {
    w.byte(m.prevKv ? 1 : 0);
    w.byte(48);
  }
  if (m.filters.length !== 0) {
    const end = w.at;
    for (let i = m.filters.length - 1; i >= 0; i--) { w.varint(m.filters[i] as number); }
    w.varint(end - w.at);
    w.byte(42);
  }
  if (m.progressNotify) {
    w.byte(m.progressNotify ? 1 : 0);
    w.byte(32);
  }
  if (m.startRevision !== 0) {
    w.varint(m.startRevision);
    w.byte(24);
  }
  if (m.rangeEnd.length !== 0) {
    w.key(m.rangeEnd);
    w.byte(18);
  }
  if (m.key.length !== 0) {
    w.key(m.key);
    w.byte(10);
  }
}

export function encodeWatchCreateRequest(m: WatchCreateRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeWatchCreateRequest(m), arena);
  prependWatchCreateRequest(m, w);
  return written(w);
}

export function writeWatchCreateRequest(m: WatchCreateRequest, w: Writer): void {
  const end = w.at + sizeWatchCreateRequest(m);
  w.at = end;
  prependWatchCreateRequest(m, w);
  w.at = end;
}

export function decodeWatchCreateRequest(bytes: Uint8Array): WatchCreateRequest {
  const m = newWatchCreateRequest();
  mergeWatchCreateRequest(m, new Reader(bytes));
  return m;
}

export function mergeWatchCreateRequest(m: WatchCreateRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.key = r.key();
        break;
      }
      case 18: {
        m.rangeEnd = r.key();
        break;
      }
      case 24: {
        m.startRevision = r.counter();
        break;
      }
      case 32: {
        m.progressNotify = r.bool();
        break;
      }
      case 40: {
        m.filters.push(r.int32());
        break;
      }
      case 42: {
        const sizeBytes = r.length();
        const end = r.end;
        r.end = r.at + sizeBytes;
        while (r.at < r.end) m.filters.push(r.int32());
        r.end = end;
        break;
      }
      case 48: {
        m.prevKv = r.bool();
        break;
      }
      case 56: {
        m.watchId = r.int64();
        break;
      }
      case 64: {
        m.fragment = r.bool();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const WatchCreateRequestDescription: DescriptionOf<WatchCreateRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.WatchCreateRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newWatchCreateRequest,
  encode: encodeWatchCreateRequest,
  decode: decodeWatchCreateRequest,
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
      name: 'range_end',
      jsonName: 'rangeEnd',
      property: 'rangeEnd',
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
      name: 'start_revision',
      jsonName: 'startRevision',
      property: 'startRevision',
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
      name: 'progress_notify',
      jsonName: 'progressNotify',
      property: 'progressNotify',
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
      number: 5,
      name: 'filters',
      jsonName: 'filters',
      property: 'filters',
      type: 'enum',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: FilterTypeDescription,
      since: '3.1',
    },
    {
      number: 6,
      name: 'prev_kv',
      jsonName: 'prevKv',
      property: 'prevKv',
      type: 'bool',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.1',
    },
    {
      number: 7,
      name: 'watch_id',
      jsonName: 'watchId',
      property: 'watchId',
      type: 'int64',
      kind: 'identity',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.4',
    },
    {
      number: 8,
      name: 'fragment',
      jsonName: 'fragment',
      property: 'fragment',
      type: 'bool',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.4',
    },
  ],
});

export interface WatchCancelRequest {
  watchId: bigint;
}

export function newWatchCancelRequest(init?: Partial<WatchCancelRequest>): WatchCancelRequest {
  if (init === undefined) {
    return {
      watchId: 0n,
    };
  }
  return {
    watchId: init.watchId ?? 0n,
  };
}

export function sizeWatchCancelRequest(m: WatchCancelRequest): number {
  let n = 0;
  if (m.watchId !== 0n) n += 1 + sizeIdentity(m.watchId);
  return n;
}

export function prependWatchCancelRequest(m: WatchCancelRequest, w: Writer): void {
  if (m.watchId !== 0n) {
    w.identity(m.watchId);
    w.byte(8);
  }
}

export function encodeWatchCancelRequest(m: WatchCancelRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeWatchCancelRequest(m), arena);
  prependWatchCancelRequest(m, w);
  return written(w);
}

export function writeWatchCancelRequest(m: WatchCancelRequest, w: Writer): void {
  const end = w.at + sizeWatchCancelRequest(m);
  w.at = end;
  prependWatchCancelRequest(m, w);
  w.at = end;
}

export function decodeWatchCancelRequest(bytes: Uint8Array): WatchCancelRequest {
  const m = newWatchCancelRequest();
  mergeWatchCancelRequest(m, new Reader(bytes));
  return m;
}

export function mergeWatchCancelRequest(m: WatchCancelRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.watchId = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const WatchCancelRequestDescription: DescriptionOf<WatchCancelRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.WatchCancelRequest',
  syntax: 'proto3',
  since: '3.1',
  create: newWatchCancelRequest,
  encode: encodeWatchCancelRequest,
  decode: decodeWatchCancelRequest,
  fields: () => [
    {
      number: 1,
      name: 'watch_id',
      jsonName: 'watchId',
      property: 'watchId',
      type: 'int64',
      kind: 'identity',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.1',
    },
  ],
});

export interface WatchProgressRequest {
}

export function newWatchProgressRequest(_init?: Partial<WatchProgressRequest>): WatchProgressRequest {
  return {};
}

export function sizeWatchProgressRequest(_m: WatchProgressRequest): number {
  return 0;
}

export function prependWatchProgressRequest(_m: WatchProgressRequest, _w: Writer): void {}

export function encodeWatchProgressRequest(m: WatchProgressRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeWatchProgressRequest(m), arena);
  prependWatchProgressRequest(m, w);
  return written(w);
}

export function writeWatchProgressRequest(m: WatchProgressRequest, w: Writer): void {
  const end = w.at + sizeWatchProgressRequest(m);
  w.at = end;
  prependWatchProgressRequest(m, w);
  w.at = end;
}

export function decodeWatchProgressRequest(bytes: Uint8Array): WatchProgressRequest {
  const m = newWatchProgressRequest();
  mergeWatchProgressRequest(m, new Reader(bytes));
  return m;
}

export function mergeWatchProgressRequest(_m: WatchProgressRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    r.skip(tag);
  }
}

export const WatchProgressRequestDescription: DescriptionOf<WatchProgressRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.WatchProgressRequest',
  syntax: 'proto3',
  since: '3.4',
  create: newWatchProgressRequest,
  encode: encodeWatchProgressRequest,
  decode: decodeWatchProgressRequest,
  fields: () => [],
});

export interface WatchResponse {
  header: ResponseHeader | undefined;
  watchId: bigint;
  created: boolean;
  canceled: boolean;
  compactRevision: number;
  cancelReason: string;
  fragment: boolean;
  events: Event[];
}

export function newWatchResponse(init?: Partial<WatchResponse>): WatchResponse {
  if (init === undefined) {
    return {
      header: undefined,
      watchId: 0n,
      created: false,
      canceled: false,
      compactRevision: 0,
      cancelReason: '',
      fragment: false,
      events: [],
    };
  }
  return {
    header: init.header,
    watchId: init.watchId ?? 0n,
    created: init.created ?? false,
    canceled: init.canceled ?? false,
    compactRevision: init.compactRevision ?? 0,
    cancelReason: init.cancelReason ?? '',
    fragment: init.fragment ?? false,
    events: init.events ?? [],
  };
}

export function sizeWatchResponse(m: WatchResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  if (m.watchId !== 0n) n += 1 + sizeIdentity(m.watchId);
  if (m.created) n += 1 + 1;
  if (m.canceled) n += 1 + 1;
  if (m.compactRevision !== 0) n += 1 + sizeVarint(m.compactRevision);
  if (m.cancelReason.length !== 0) n += 1 + sizeBlock(sizeText(m.cancelReason));
  if (m.fragment) n += 1 + 1;
  for (let i = 0; i < m.events.length; i++) {
    n += 1 + sizeBlock(sizeEvent((m.events[i] as Event)));
  }
  return n;
}

export function prependWatchResponse(m: WatchResponse, w: Writer): void {
  for (let i = m.events.length - 1; i >= 0; i--) {
    const end = w.at;
    prependEvent(m.events[i] as Event, w);
    w.varint(end - w.at);
    w.byte(90);
  }
  if (m.fragment) {
    w.byte(m.fragment ? 1 : 0);
    w.byte(56);
  }
  if (m.cancelReason.length !== 0) {
    w.text(m.cancelReason);
    w.byte(50);
  }
  if (m.compactRevision !== 0) {
    w.varint(m.compactRevision);
    w.byte(40);
  }
  if (m.canceled) {
    w.byte(m.canceled ? 1 : 0);
    w.byte(32);
  }
  if (m.created) {
    w.byte(m.created ? 1 : 0);
    w.byte(24);
  }
  if (m.watchId !== 0n) {
    w.identity(m.watchId);
    w.byte(16);
  }
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeWatchResponse(m: WatchResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeWatchResponse(m), arena);
  prependWatchResponse(m, w);
  return written(w);
}

export function writeWatchResponse(m: WatchResponse, w: Writer): void {
  const end = w.at + sizeWatchResponse(m);
  w.at = end;
  prependWatchResponse(m, w);
  w.at = end;
}

export function decodeWatchResponse(bytes: Uint8Array): WatchResponse {
  const m = newWatchResponse();
  mergeWatchResponse(m, new Reader(bytes));
  return m;
}

export function mergeWatchResponse(m: WatchResponse, r: Reader): void {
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
        m.watchId = r.int64();
        break;
      }
      case 24: {
        m.created = r.bool();
        break;
      }
      case 32: {
        m.canceled = r.bool();
        break;
      }
      case 40: {
        m.compactRevision = r.counter();
        break;
      }
      case 50: {
        m.cancelReason = r.text();
        break;
      }
      case 56: {
        m.fragment = r.bool();
        break;
      }
      case 90: {
        const value = newEvent();
        const end = r.open();
        mergeEvent(value, r);
        r.close(end);
        m.events.push(value);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const WatchResponseDescription: DescriptionOf<WatchResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.WatchResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newWatchResponse,
  encode: encodeWatchResponse,
  decode: decodeWatchResponse,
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
      name: 'watch_id',
      jsonName: 'watchId',
      property: 'watchId',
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
      name: 'created',
      jsonName: 'created',
      property: 'created',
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
      number: 4,
      name: 'canceled',
      jsonName: 'canceled',
      property: 'canceled',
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
      number: 5,
      name: 'compact_revision',
      jsonName: 'compactRevision',
      property: 'compactRevision',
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
      name: 'cancel_reason',
      jsonName: 'cancelReason',
      property: 'cancelReason',
      type: 'string',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.4',
    },
    {
      number: 7,
      name: 'fragment',
      jsonName: 'fragment',
      property: 'fragment',
      type: 'bool',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.4',
    },
    {
      number: 11,
      name: 'events',
      jsonName: 'events',
      property: 'events',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => EventDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface LeaseGrantRequest {
  ttl: number;
  id: bigint;
}

export function newLeaseGrantRequest(init?: Partial<LeaseGrantRequest>): LeaseGrantRequest {
  if (init === undefined) {
    return {
      ttl: 0,
      id: 0n,
    };
  }
  return {
    ttl: init.ttl ?? 0,
    id: init.id ?? 0n,
  };
}

export function sizeLeaseGrantRequest(m: LeaseGrantRequest): number {
  let n = 0;
  if (m.ttl !== 0) n += 1 + sizeVarint(m.ttl);
  if (m.id !== 0n) n += 1 + sizeIdentity(m.id);
  return n;
}

export function prependLeaseGrantRequest(m: LeaseGrantRequest, w: Writer): void {
  if (m.id !== 0n) {
    w.identity(m.id);
    w.byte(16);
  }
  if (m.ttl !== 0) {
    w.varint(m.ttl);
    w.byte(8);
  }
}

export function encodeLeaseGrantRequest(m: LeaseGrantRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeLeaseGrantRequest(m), arena);
  prependLeaseGrantRequest(m, w);
  return written(w);
}

export function writeLeaseGrantRequest(m: LeaseGrantRequest, w: Writer): void {
  const end = w.at + sizeLeaseGrantRequest(m);
  w.at = end;
  prependLeaseGrantRequest(m, w);
  w.at = end;
}

export function decodeLeaseGrantRequest(bytes: Uint8Array): LeaseGrantRequest {
  const m = newLeaseGrantRequest();
  mergeLeaseGrantRequest(m, new Reader(bytes));
  return m;
}

export function mergeLeaseGrantRequest(m: LeaseGrantRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.ttl = r.counter();
        break;
      }
      case 16: {
        m.id = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const LeaseGrantRequestDescription: DescriptionOf<LeaseGrantRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.LeaseGrantRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newLeaseGrantRequest,
  encode: encodeLeaseGrantRequest,
  decode: decodeLeaseGrantRequest,
  fields: () => [
    {
      number: 1,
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
      number: 2,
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
  ],
});

export interface LeaseGrantResponse {
  header: ResponseHeader | undefined;
  id: bigint;
  ttl: number;
  error: string;
}

export function newLeaseGrantResponse(init?: Partial<LeaseGrantResponse>): LeaseGrantResponse {
  if (init === undefined) {
    return {
      header: undefined,
      id: 0n,
      ttl: 0,
      error: '',
    };
  }
  return {
    header: init.header,
    id: init.id ?? 0n,
    ttl: init.ttl ?? 0,
    error: init.error ?? '',
  };
}

export function sizeLeaseGrantResponse(m: LeaseGrantResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  if (m.id !== 0n) n += 1 + sizeIdentity(m.id);
  if (m.ttl !== 0) n += 1 + sizeVarint(m.ttl);
  if (m.error.length !== 0) n += 1 + sizeBlock(sizeText(m.error));
  return n;
}

export function prependLeaseGrantResponse(m: LeaseGrantResponse, w: Writer): void {
  if (m.error.length !== 0) {
    w.text(m.error);
    w.byte(34);
  }
  if (m.ttl !== 0) {
    w.varint(m.ttl);
    w.byte(24);
  }
  if (m.id !== 0n) {
    w.identity(m.id);
    w.byte(16);
  }
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeLeaseGrantResponse(m: LeaseGrantResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeLeaseGrantResponse(m), arena);
  prependLeaseGrantResponse(m, w);
  return written(w);
}

export function writeLeaseGrantResponse(m: LeaseGrantResponse, w: Writer): void {
  const end = w.at + sizeLeaseGrantResponse(m);
  w.at = end;
  prependLeaseGrantResponse(m, w);
  w.at = end;
}

export function decodeLeaseGrantResponse(bytes: Uint8Array): LeaseGrantResponse {
  const m = newLeaseGrantResponse();
  mergeLeaseGrantResponse(m, new Reader(bytes));
  return m;
}

export function mergeLeaseGrantResponse(m: LeaseGrantResponse, r: Reader): void {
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
        m.id = r.int64();
        break;
      }
      case 24: {
        m.ttl = r.counter();
        break;
      }
      case 34: {
        m.error = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const LeaseGrantResponseDescription: DescriptionOf<LeaseGrantResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.LeaseGrantResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newLeaseGrantResponse,
  encode: encodeLeaseGrantResponse,
  decode: decodeLeaseGrantResponse,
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
      number: 3,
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
      number: 4,
      name: 'error',
      jsonName: 'error',
      property: 'error',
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

export interface LeaseRevokeRequest {
  id: bigint;
}

export function newLeaseRevokeRequest(init?: Partial<LeaseRevokeRequest>): LeaseRevokeRequest {
  if (init === undefined) {
    return {
      id: 0n,
    };
  }
  return {
    id: init.id ?? 0n,
  };
}

export function sizeLeaseRevokeRequest(m: LeaseRevokeRequest): number {
  let n = 0;
  if (m.id !== 0n) n += 1 + sizeIdentity(m.id);
  return n;
}

export function prependLeaseRevokeRequest(m: LeaseRevokeRequest, w: Writer): void {
  if (m.id !== 0n) {
    w.identity(m.id);
    w.byte(8);
  }
}

export function encodeLeaseRevokeRequest(m: LeaseRevokeRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeLeaseRevokeRequest(m), arena);
  prependLeaseRevokeRequest(m, w);
  return written(w);
}

export function writeLeaseRevokeRequest(m: LeaseRevokeRequest, w: Writer): void {
  const end = w.at + sizeLeaseRevokeRequest(m);
  w.at = end;
  prependLeaseRevokeRequest(m, w);
  w.at = end;
}

export function decodeLeaseRevokeRequest(bytes: Uint8Array): LeaseRevokeRequest {
  const m = newLeaseRevokeRequest();
  mergeLeaseRevokeRequest(m, new Reader(bytes));
  return m;
}

export function mergeLeaseRevokeRequest(m: LeaseRevokeRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.id = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const LeaseRevokeRequestDescription: DescriptionOf<LeaseRevokeRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.LeaseRevokeRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newLeaseRevokeRequest,
  encode: encodeLeaseRevokeRequest,
  decode: decodeLeaseRevokeRequest,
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
  ],
});

export interface LeaseRevokeResponse {
  header: ResponseHeader | undefined;
}

export function newLeaseRevokeResponse(init?: Partial<LeaseRevokeResponse>): LeaseRevokeResponse {
  if (init === undefined) {
    return {
      header: undefined,
    };
  }
  return {
    header: init.header,
  };
}

export function sizeLeaseRevokeResponse(m: LeaseRevokeResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  return n;
}

export function prependLeaseRevokeResponse(m: LeaseRevokeResponse, w: Writer): void {
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeLeaseRevokeResponse(m: LeaseRevokeResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeLeaseRevokeResponse(m), arena);
  prependLeaseRevokeResponse(m, w);
  return written(w);
}

export function writeLeaseRevokeResponse(m: LeaseRevokeResponse, w: Writer): void {
  const end = w.at + sizeLeaseRevokeResponse(m);
  w.at = end;
  prependLeaseRevokeResponse(m, w);
  w.at = end;
}

export function decodeLeaseRevokeResponse(bytes: Uint8Array): LeaseRevokeResponse {
  const m = newLeaseRevokeResponse();
  mergeLeaseRevokeResponse(m, new Reader(bytes));
  return m;
}

export function mergeLeaseRevokeResponse(m: LeaseRevokeResponse, r: Reader): void {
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

export const LeaseRevokeResponseDescription: DescriptionOf<LeaseRevokeResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.LeaseRevokeResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newLeaseRevokeResponse,
  encode: encodeLeaseRevokeResponse,
  decode: decodeLeaseRevokeResponse,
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

export interface LeaseCheckpoint {
  id: bigint;
  remainingTtl: number;
}

export function newLeaseCheckpoint(init?: Partial<LeaseCheckpoint>): LeaseCheckpoint {
  if (init === undefined) {
    return {
      id: 0n,
      remainingTtl: 0,
    };
  }
  return {
    id: init.id ?? 0n,
    remainingTtl: init.remainingTtl ?? 0,
  };
}

export function sizeLeaseCheckpoint(m: LeaseCheckpoint): number {
  let n = 0;
  if (m.id !== 0n) n += 1 + sizeIdentity(m.id);
  if (m.remainingTtl !== 0) n += 1 + sizeVarint(m.remainingTtl);
  return n;
}

export function prependLeaseCheckpoint(m: LeaseCheckpoint, w: Writer): void {
  if (m.remainingTtl !== 0) {
    w.varint(m.remainingTtl);
    w.byte(16);
  }
  if (m.id !== 0n) {
    w.identity(m.id);
    w.byte(8);
  }
}

export function encodeLeaseCheckpoint(m: LeaseCheckpoint, arena?: Arena): Uint8Array {
  const w = writerOf(sizeLeaseCheckpoint(m), arena);
  prependLeaseCheckpoint(m, w);
  return written(w);
}

export function writeLeaseCheckpoint(m: LeaseCheckpoint, w: Writer): void {
  const end = w.at + sizeLeaseCheckpoint(m);
  w.at = end;
  prependLeaseCheckpoint(m, w);
  w.at = end;
}

export function decodeLeaseCheckpoint(bytes: Uint8Array): LeaseCheckpoint {
  const m = newLeaseCheckpoint();
  mergeLeaseCheckpoint(m, new Reader(bytes));
  return m;
}

export function mergeLeaseCheckpoint(m: LeaseCheckpoint, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.id = r.int64();
        break;
      }
      case 16: {
        m.remainingTtl = r.counter();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const LeaseCheckpointDescription: DescriptionOf<LeaseCheckpoint> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.LeaseCheckpoint',
  syntax: 'proto3',
  since: '3.4',
  create: newLeaseCheckpoint,
  encode: encodeLeaseCheckpoint,
  decode: decodeLeaseCheckpoint,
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
      name: 'remaining_TTL',
      jsonName: 'remainingTTL',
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

export interface LeaseCheckpointRequest {
  checkpoints: LeaseCheckpoint[];
}

export function newLeaseCheckpointRequest(init?: Partial<LeaseCheckpointRequest>): LeaseCheckpointRequest {
  if (init === undefined) {
    return {
      checkpoints: [],
    };
  }
  return {
    checkpoints: init.checkpoints ?? [],
  };
}

export function sizeLeaseCheckpointRequest(m: LeaseCheckpointRequest): number {
  let n = 0;
  for (let i = 0; i < m.checkpoints.length; i++) {
    n += 1 + sizeBlock(sizeLeaseCheckpoint((m.checkpoints[i] as LeaseCheckpoint)));
  }
  return n;
}

export function prependLeaseCheckpointRequest(m: LeaseCheckpointRequest, w: Writer): void {
  for (let i = m.checkpoints.length - 1; i >= 0; i--) {
    const end = w.at;
    prependLeaseCheckpoint(m.checkpoints[i] as LeaseCheckpoint, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeLeaseCheckpointRequest(m: LeaseCheckpointRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeLeaseCheckpointRequest(m), arena);
  prependLeaseCheckpointRequest(m, w);
  return written(w);
}

export function writeLeaseCheckpointRequest(m: LeaseCheckpointRequest, w: Writer): void {
  const end = w.at + sizeLeaseCheckpointRequest(m);
  w.at = end;
  prependLeaseCheckpointRequest(m, w);
  w.at = end;
}

export function decodeLeaseCheckpointRequest(bytes: Uint8Array): LeaseCheckpointRequest {
  const m = newLeaseCheckpointRequest();
  mergeLeaseCheckpointRequest(m, new Reader(bytes));
  return m;
}

export function mergeLeaseCheckpointRequest(m: LeaseCheckpointRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        const value = newLeaseCheckpoint();
        const end = r.open();
        mergeLeaseCheckpoint(value, r);
        r.close(end);
        m.checkpoints.push(value);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const LeaseCheckpointRequestDescription: DescriptionOf<LeaseCheckpointRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.LeaseCheckpointRequest',
  syntax: 'proto3',
  since: '3.4',
  create: newLeaseCheckpointRequest,
  encode: encodeLeaseCheckpointRequest,
  decode: decodeLeaseCheckpointRequest,
  fields: () => [
    {
      number: 1,
      name: 'checkpoints',
      jsonName: 'checkpoints',
      property: 'checkpoints',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => LeaseCheckpointDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface LeaseCheckpointResponse {
  header: ResponseHeader | undefined;
}

export function newLeaseCheckpointResponse(init?: Partial<LeaseCheckpointResponse>): LeaseCheckpointResponse {
  if (init === undefined) {
    return {
      header: undefined,
    };
  }
  return {
    header: init.header,
  };
}

export function sizeLeaseCheckpointResponse(m: LeaseCheckpointResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  return n;
}

export function prependLeaseCheckpointResponse(m: LeaseCheckpointResponse, w: Writer): void {
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeLeaseCheckpointResponse(m: LeaseCheckpointResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeLeaseCheckpointResponse(m), arena);
  prependLeaseCheckpointResponse(m, w);
  return written(w);
}

export function writeLeaseCheckpointResponse(m: LeaseCheckpointResponse, w: Writer): void {
  const end = w.at + sizeLeaseCheckpointResponse(m);
  w.at = end;
  prependLeaseCheckpointResponse(m, w);
  w.at = end;
}

export function decodeLeaseCheckpointResponse(bytes: Uint8Array): LeaseCheckpointResponse {
  const m = newLeaseCheckpointResponse();
  mergeLeaseCheckpointResponse(m, new Reader(bytes));
  return m;
}

export function mergeLeaseCheckpointResponse(m: LeaseCheckpointResponse, r: Reader): void {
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

export const LeaseCheckpointResponseDescription: DescriptionOf<LeaseCheckpointResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.LeaseCheckpointResponse',
  syntax: 'proto3',
  since: '3.4',
  create: newLeaseCheckpointResponse,
  encode: encodeLeaseCheckpointResponse,
  decode: decodeLeaseCheckpointResponse,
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

export interface LeaseKeepAliveRequest {
  id: bigint;
}

export function newLeaseKeepAliveRequest(init?: Partial<LeaseKeepAliveRequest>): LeaseKeepAliveRequest {
  if (init === undefined) {
    return {
      id: 0n,
    };
  }
  return {
    id: init.id ?? 0n,
  };
}

export function sizeLeaseKeepAliveRequest(m: LeaseKeepAliveRequest): number {
  let n = 0;
  if (m.id !== 0n) n += 1 + sizeIdentity(m.id);
  return n;
}

export function prependLeaseKeepAliveRequest(m: LeaseKeepAliveRequest, w: Writer): void {
  if (m.id !== 0n) {
    w.identity(m.id);
    w.byte(8);
  }
}

export function encodeLeaseKeepAliveRequest(m: LeaseKeepAliveRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeLeaseKeepAliveRequest(m), arena);
  prependLeaseKeepAliveRequest(m, w);
  return written(w);
}

export function writeLeaseKeepAliveRequest(m: LeaseKeepAliveRequest, w: Writer): void {
  const end = w.at + sizeLeaseKeepAliveRequest(m);
  w.at = end;
  prependLeaseKeepAliveRequest(m, w);
  w.at = end;
}

export function decodeLeaseKeepAliveRequest(bytes: Uint8Array): LeaseKeepAliveRequest {
  const m = newLeaseKeepAliveRequest();
  mergeLeaseKeepAliveRequest(m, new Reader(bytes));
  return m;
}

export function mergeLeaseKeepAliveRequest(m: LeaseKeepAliveRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.id = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const LeaseKeepAliveRequestDescription: DescriptionOf<LeaseKeepAliveRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.LeaseKeepAliveRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newLeaseKeepAliveRequest,
  encode: encodeLeaseKeepAliveRequest,
  decode: decodeLeaseKeepAliveRequest,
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
  ],
});

export interface LeaseKeepAliveResponse {
  header: ResponseHeader | undefined;
  id: bigint;
  ttl: number;
}

export function newLeaseKeepAliveResponse(init?: Partial<LeaseKeepAliveResponse>): LeaseKeepAliveResponse {
  if (init === undefined) {
    return {
      header: undefined,
      id: 0n,
      ttl: 0,
    };
  }
  return {
    header: init.header,
    id: init.id ?? 0n,
    ttl: init.ttl ?? 0,
  };
}

export function sizeLeaseKeepAliveResponse(m: LeaseKeepAliveResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  if (m.id !== 0n) n += 1 + sizeIdentity(m.id);
  if (m.ttl !== 0) n += 1 + sizeVarint(m.ttl);
  return n;
}

export function prependLeaseKeepAliveResponse(m: LeaseKeepAliveResponse, w: Writer): void {
  if (m.ttl !== 0) {
    w.varint(m.ttl);
    w.byte(24);
  }
  if (m.id !== 0n) {
    w.identity(m.id);
    w.byte(16);
  }
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeLeaseKeepAliveResponse(m: LeaseKeepAliveResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeLeaseKeepAliveResponse(m), arena);
  prependLeaseKeepAliveResponse(m, w);
  return written(w);
}

export function writeLeaseKeepAliveResponse(m: LeaseKeepAliveResponse, w: Writer): void {
  const end = w.at + sizeLeaseKeepAliveResponse(m);
  w.at = end;
  prependLeaseKeepAliveResponse(m, w);
  w.at = end;
}

export function decodeLeaseKeepAliveResponse(bytes: Uint8Array): LeaseKeepAliveResponse {
  const m = newLeaseKeepAliveResponse();
  mergeLeaseKeepAliveResponse(m, new Reader(bytes));
  return m;
}

export function mergeLeaseKeepAliveResponse(m: LeaseKeepAliveResponse, r: Reader): void {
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
        m.id = r.int64();
        break;
      }
      case 24: {
        m.ttl = r.counter();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const LeaseKeepAliveResponseDescription: DescriptionOf<LeaseKeepAliveResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.LeaseKeepAliveResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newLeaseKeepAliveResponse,
  encode: encodeLeaseKeepAliveResponse,
  decode: decodeLeaseKeepAliveResponse,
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
      number: 3,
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
  ],
});

export interface LeaseTimeToLiveRequest {
  id: bigint;
  keys: boolean;
}

export function newLeaseTimeToLiveRequest(init?: Partial<LeaseTimeToLiveRequest>): LeaseTimeToLiveRequest {
  if (init === undefined) {
    return {
      id: 0n,
      keys: false,
    };
  }
  return {
    id: init.id ?? 0n,
    keys: init.keys ?? false,
  };
}

export function sizeLeaseTimeToLiveRequest(m: LeaseTimeToLiveRequest): number {
  let n = 0;
  if (m.id !== 0n) n += 1 + sizeIdentity(m.id);
  if (m.keys) n += 1 + 1;
  return n;
}

export function prependLeaseTimeToLiveRequest(m: LeaseTimeToLiveRequest, w: Writer): void {
  if (m.keys) {
    w.byte(m.keys ? 1 : 0);
    w.byte(16);
  }
  if (m.id !== 0n) {
    w.identity(m.id);
    w.byte(8);
  }
}

export function encodeLeaseTimeToLiveRequest(m: LeaseTimeToLiveRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeLeaseTimeToLiveRequest(m), arena);
  prependLeaseTimeToLiveRequest(m, w);
  return written(w);
}

export function writeLeaseTimeToLiveRequest(m: LeaseTimeToLiveRequest, w: Writer): void {
  const end = w.at + sizeLeaseTimeToLiveRequest(m);
  w.at = end;
  prependLeaseTimeToLiveRequest(m, w);
  w.at = end;
}

export function decodeLeaseTimeToLiveRequest(bytes: Uint8Array): LeaseTimeToLiveRequest {
  const m = newLeaseTimeToLiveRequest();
  mergeLeaseTimeToLiveRequest(m, new Reader(bytes));
  return m;
}

export function mergeLeaseTimeToLiveRequest(m: LeaseTimeToLiveRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.id = r.int64();
        break;
      }
      case 16: {
        m.keys = r.bool();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const LeaseTimeToLiveRequestDescription: DescriptionOf<LeaseTimeToLiveRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.LeaseTimeToLiveRequest',
  syntax: 'proto3',
  since: '3.1',
  create: newLeaseTimeToLiveRequest,
  encode: encodeLeaseTimeToLiveRequest,
  decode: decodeLeaseTimeToLiveRequest,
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
      name: 'keys',
      jsonName: 'keys',
      property: 'keys',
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

export interface LeaseTimeToLiveResponse {
  header: ResponseHeader | undefined;
  id: bigint;
  ttl: number;
  grantedTtl: number;
  keys: string[];
}

export function newLeaseTimeToLiveResponse(init?: Partial<LeaseTimeToLiveResponse>): LeaseTimeToLiveResponse {
  if (init === undefined) {
    return {
      header: undefined,
      id: 0n,
      ttl: 0,
      grantedTtl: 0,
      keys: [],
    };
  }
  return {
    header: init.header,
    id: init.id ?? 0n,
    ttl: init.ttl ?? 0,
    grantedTtl: init.grantedTtl ?? 0,
    keys: init.keys ?? [],
  };
}

export function sizeLeaseTimeToLiveResponse(m: LeaseTimeToLiveResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  if (m.id !== 0n) n += 1 + sizeIdentity(m.id);
  if (m.ttl !== 0) n += 1 + sizeVarint(m.ttl);
  if (m.grantedTtl !== 0) n += 1 + sizeVarint(m.grantedTtl);
  for (let i = 0; i < m.keys.length; i++) {
    n += 1 + sizeBlock((m.keys[i] as string).length);
  }
  return n;
}

export function prependLeaseTimeToLiveResponse(m: LeaseTimeToLiveResponse, w: Writer): void {
  for (let i = m.keys.length - 1; i >= 0; i--) {
    w.key(m.keys[i] as string);
    w.byte(42);
  }
  if (m.grantedTtl !== 0) {
    w.varint(m.grantedTtl);
    w.byte(32);
  }
  if (m.ttl !== 0) {
    w.varint(m.ttl);
    w.byte(24);
  }
  if (m.id !== 0n) {
    w.identity(m.id);
    w.byte(16);
  }
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeLeaseTimeToLiveResponse(m: LeaseTimeToLiveResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeLeaseTimeToLiveResponse(m), arena);
  prependLeaseTimeToLiveResponse(m, w);
  return written(w);
}

export function writeLeaseTimeToLiveResponse(m: LeaseTimeToLiveResponse, w: Writer): void {
  const end = w.at + sizeLeaseTimeToLiveResponse(m);
  w.at = end;
  prependLeaseTimeToLiveResponse(m, w);
  w.at = end;
}

export function decodeLeaseTimeToLiveResponse(bytes: Uint8Array): LeaseTimeToLiveResponse {
  const m = newLeaseTimeToLiveResponse();
  mergeLeaseTimeToLiveResponse(m, new Reader(bytes));
  return m;
}

export function mergeLeaseTimeToLiveResponse(m: LeaseTimeToLiveResponse, r: Reader): void {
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
        m.id = r.int64();
        break;
      }
      case 24: {
        m.ttl = r.counter();
        break;
      }
      case 32: {
        m.grantedTtl = r.counter();
        break;
      }
      case 42: {
        m.keys.push(r.key());
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const LeaseTimeToLiveResponseDescription: DescriptionOf<LeaseTimeToLiveResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.LeaseTimeToLiveResponse',
  syntax: 'proto3',
  since: '3.1',
  create: newLeaseTimeToLiveResponse,
  encode: encodeLeaseTimeToLiveResponse,
  decode: decodeLeaseTimeToLiveResponse,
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
      number: 3,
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
      number: 4,
      name: 'grantedTTL',
      jsonName: 'grantedTTL',
      property: 'grantedTtl',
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
      name: 'keys',
      jsonName: 'keys',
      property: 'keys',
      type: 'bytes',
      kind: 'key',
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

export interface LeaseLeasesRequest {
}

export function newLeaseLeasesRequest(_init?: Partial<LeaseLeasesRequest>): LeaseLeasesRequest {
  return {};
}

export function sizeLeaseLeasesRequest(_m: LeaseLeasesRequest): number {
  return 0;
}

export function prependLeaseLeasesRequest(_m: LeaseLeasesRequest, _w: Writer): void {}

export function encodeLeaseLeasesRequest(m: LeaseLeasesRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeLeaseLeasesRequest(m), arena);
  prependLeaseLeasesRequest(m, w);
  return written(w);
}

export function writeLeaseLeasesRequest(m: LeaseLeasesRequest, w: Writer): void {
  const end = w.at + sizeLeaseLeasesRequest(m);
  w.at = end;
  prependLeaseLeasesRequest(m, w);
  w.at = end;
}

export function decodeLeaseLeasesRequest(bytes: Uint8Array): LeaseLeasesRequest {
  const m = newLeaseLeasesRequest();
  mergeLeaseLeasesRequest(m, new Reader(bytes));
  return m;
}

export function mergeLeaseLeasesRequest(_m: LeaseLeasesRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    r.skip(tag);
  }
}

export const LeaseLeasesRequestDescription: DescriptionOf<LeaseLeasesRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.LeaseLeasesRequest',
  syntax: 'proto3',
  since: '3.3',
  create: newLeaseLeasesRequest,
  encode: encodeLeaseLeasesRequest,
  decode: decodeLeaseLeasesRequest,
  fields: () => [],
});

export interface LeaseStatus {
  id: bigint;
}

export function newLeaseStatus(init?: Partial<LeaseStatus>): LeaseStatus {
  if (init === undefined) {
    return {
      id: 0n,
    };
  }
  return {
    id: init.id ?? 0n,
  };
}

export function sizeLeaseStatus(m: LeaseStatus): number {
  let n = 0;
  if (m.id !== 0n) n += 1 + sizeIdentity(m.id);
  return n;
}

export function prependLeaseStatus(m: LeaseStatus, w: Writer): void {
  if (m.id !== 0n) {
    w.identity(m.id);
    w.byte(8);
  }
}

export function encodeLeaseStatus(m: LeaseStatus, arena?: Arena): Uint8Array {
  const w = writerOf(sizeLeaseStatus(m), arena);
  prependLeaseStatus(m, w);
  return written(w);
}

export function writeLeaseStatus(m: LeaseStatus, w: Writer): void {
  const end = w.at + sizeLeaseStatus(m);
  w.at = end;
  prependLeaseStatus(m, w);
  w.at = end;
}

export function decodeLeaseStatus(bytes: Uint8Array): LeaseStatus {
  const m = newLeaseStatus();
  mergeLeaseStatus(m, new Reader(bytes));
  return m;
}

export function mergeLeaseStatus(m: LeaseStatus, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.id = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const LeaseStatusDescription: DescriptionOf<LeaseStatus> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.LeaseStatus',
  syntax: 'proto3',
  since: '3.3',
  create: newLeaseStatus,
  encode: encodeLeaseStatus,
  decode: decodeLeaseStatus,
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
  ],
});

export interface LeaseLeasesResponse {
  header: ResponseHeader | undefined;
  leases: LeaseStatus[];
}

export function newLeaseLeasesResponse(init?: Partial<LeaseLeasesResponse>): LeaseLeasesResponse {
  if (init === undefined) {
    return {
      header: undefined,
      leases: [],
    };
  }
  return {
    header: init.header,
    leases: init.leases ?? [],
  };
}

export function sizeLeaseLeasesResponse(m: LeaseLeasesResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  for (let i = 0; i < m.leases.length; i++) {
    n += 1 + sizeBlock(sizeLeaseStatus((m.leases[i] as LeaseStatus)));
  }
  return n;
}

export function prependLeaseLeasesResponse(m: LeaseLeasesResponse, w: Writer): void {
  for (let i = m.leases.length - 1; i >= 0; i--) {
    const end = w.at;
    prependLeaseStatus(m.leases[i] as LeaseStatus, w);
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

export function encodeLeaseLeasesResponse(m: LeaseLeasesResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeLeaseLeasesResponse(m), arena);
  prependLeaseLeasesResponse(m, w);
  return written(w);
}

export function writeLeaseLeasesResponse(m: LeaseLeasesResponse, w: Writer): void {
  const end = w.at + sizeLeaseLeasesResponse(m);
  w.at = end;
  prependLeaseLeasesResponse(m, w);
  w.at = end;
}

export function decodeLeaseLeasesResponse(bytes: Uint8Array): LeaseLeasesResponse {
  const m = newLeaseLeasesResponse();
  mergeLeaseLeasesResponse(m, new Reader(bytes));
  return m;
}

export function mergeLeaseLeasesResponse(m: LeaseLeasesResponse, r: Reader): void {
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
        const value = newLeaseStatus();
        const end = r.open();
        mergeLeaseStatus(value, r);
        r.close(end);
        m.leases.push(value);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const LeaseLeasesResponseDescription: DescriptionOf<LeaseLeasesResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.LeaseLeasesResponse',
  syntax: 'proto3',
  since: '3.3',
  create: newLeaseLeasesResponse,
  encode: encodeLeaseLeasesResponse,
  decode: decodeLeaseLeasesResponse,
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
      name: 'leases',
      jsonName: 'leases',
      property: 'leases',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => LeaseStatusDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface Member {
  id: bigint;
  name: string;
  peerUrls: string[];
  clientUrls: string[];
  isLearner: boolean;
}

export function newMember(init?: Partial<Member>): Member {
  if (init === undefined) {
    return {
      id: 0n,
      name: '',
      peerUrls: [],
      clientUrls: [],
      isLearner: false,
    };
  }
  return {
    id: init.id ?? 0n,
    name: init.name ?? '',
    peerUrls: init.peerUrls ?? [],
    clientUrls: init.clientUrls ?? [],
    isLearner: init.isLearner ?? false,
  };
}

export function sizeMember(m: Member): number {
  let n = 0;
  if (m.id !== 0n) n += 1 + sizeIdentity(m.id);
  if (m.name.length !== 0) n += 1 + sizeBlock(sizeText(m.name));
  for (let i = 0; i < m.peerUrls.length; i++) {
    n += 1 + sizeBlock(sizeText((m.peerUrls[i] as string)));
  }
  for (let i = 0; i < m.clientUrls.length; i++) {
    n += 1 + sizeBlock(sizeText((m.clientUrls[i] as string)));
  }
  if (m.isLearner) n += 1 + 1;
  return n;
}

export function prependMember(m: Member, w: Writer): void {
  if (m.isLearner) {
    w.byte(m.isLearner ? 1 : 0);
    w.byte(40);
  }
  for (let i = m.clientUrls.length - 1; i >= 0; i--) {
    w.text(m.clientUrls[i] as string);
    w.byte(34);
  }
  for (let i = m.peerUrls.length - 1; i >= 0; i--) {
    w.text(m.peerUrls[i] as string);
    w.byte(26);
  }
  if (m.name.length !== 0) {
    w.text(m.name);
    w.byte(18);
  }
  if (m.id !== 0n) {
    w.identity(m.id);
    w.byte(8);
  }
}

export function encodeMember(m: Member, arena?: Arena): Uint8Array {
  const w = writerOf(sizeMember(m), arena);
  prependMember(m, w);
  return written(w);
}

export function writeMember(m: Member, w: Writer): void {
  const end = w.at + sizeMember(m);
  w.at = end;
  prependMember(m, w);
  w.at = end;
}

export function decodeMember(bytes: Uint8Array): Member {
  const m = newMember();
  mergeMember(m, new Reader(bytes));
  return m;
}

export function mergeMember(m: Member, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.id = r.uint64();
        break;
      }
      case 18: {
        m.name = r.text();
        break;
      }
      case 26: {
        m.peerUrls.push(r.text());
        break;
      }
      case 34: {
        m.clientUrls.push(r.text());
        break;
      }
      case 40: {
        m.isLearner = r.bool();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const MemberDescription: DescriptionOf<Member> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.Member',
  syntax: 'proto3',
  since: '3.0',
  create: newMember,
  encode: encodeMember,
  decode: decodeMember,
  fields: () => [
    {
      number: 1,
      name: 'ID',
      jsonName: 'ID',
      property: 'id',
      type: 'uint64',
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
      number: 3,
      name: 'peerURLs',
      jsonName: 'peerURLs',
      property: 'peerUrls',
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
      number: 4,
      name: 'clientURLs',
      jsonName: 'clientURLs',
      property: 'clientUrls',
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
      number: 5,
      name: 'isLearner',
      jsonName: 'isLearner',
      property: 'isLearner',
      type: 'bool',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.4',
    },
  ],
});

export interface MemberAddRequest {
  peerUrls: string[];
  isLearner: boolean;
}

export function newMemberAddRequest(init?: Partial<MemberAddRequest>): MemberAddRequest {
  if (init === undefined) {
    return {
      peerUrls: [],
      isLearner: false,
    };
  }
  return {
    peerUrls: init.peerUrls ?? [],
    isLearner: init.isLearner ?? false,
  };
}

export function sizeMemberAddRequest(m: MemberAddRequest): number {
  let n = 0;
  for (let i = 0; i < m.peerUrls.length; i++) {
    n += 1 + sizeBlock(sizeText((m.peerUrls[i] as string)));
  }
  if (m.isLearner) n += 1 + 1;
  return n;
}

export function prependMemberAddRequest(m: MemberAddRequest, w: Writer): void {
  if (m.isLearner) {
    w.byte(m.isLearner ? 1 : 0);
    w.byte(16);
  }
  for (let i = m.peerUrls.length - 1; i >= 0; i--) {
    w.text(m.peerUrls[i] as string);
    w.byte(10);
  }
}

export function encodeMemberAddRequest(m: MemberAddRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeMemberAddRequest(m), arena);
  prependMemberAddRequest(m, w);
  return written(w);
}

export function writeMemberAddRequest(m: MemberAddRequest, w: Writer): void {
  const end = w.at + sizeMemberAddRequest(m);
  w.at = end;
  prependMemberAddRequest(m, w);
  w.at = end;
}

export function decodeMemberAddRequest(bytes: Uint8Array): MemberAddRequest {
  const m = newMemberAddRequest();
  mergeMemberAddRequest(m, new Reader(bytes));
  return m;
}

export function mergeMemberAddRequest(m: MemberAddRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.peerUrls.push(r.text());
        break;
      }
      case 16: {
        m.isLearner = r.bool();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const MemberAddRequestDescription: DescriptionOf<MemberAddRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.MemberAddRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newMemberAddRequest,
  encode: encodeMemberAddRequest,
  decode: decodeMemberAddRequest,
  fields: () => [
    {
      number: 1,
      name: 'peerURLs',
      jsonName: 'peerURLs',
      property: 'peerUrls',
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
      number: 2,
      name: 'isLearner',
      jsonName: 'isLearner',
      property: 'isLearner',
      type: 'bool',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.4',
    },
  ],
});

export interface MemberAddResponse {
  header: ResponseHeader | undefined;
  member: Member | undefined;
  members: Member[];
}

export function newMemberAddResponse(init?: Partial<MemberAddResponse>): MemberAddResponse {
  if (init === undefined) {
    return {
      header: undefined,
      member: undefined,
      members: [],
    };
  }
  return {
    header: init.header,
    member: init.member,
    members: init.members ?? [],
  };
}

export function sizeMemberAddResponse(m: MemberAddResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  if (m.member !== undefined) n += 1 + sizeBlock(sizeMember(m.member));
  for (let i = 0; i < m.members.length; i++) {
    n += 1 + sizeBlock(sizeMember((m.members[i] as Member)));
  }
  return n;
}

export function prependMemberAddResponse(m: MemberAddResponse, w: Writer): void {
  for (let i = m.members.length - 1; i >= 0; i--) {
    const end = w.at;
    prependMember(m.members[i] as Member, w);
    w.varint(end - w.at);
    w.byte(26);
  }
  if (m.member !== undefined) {
    const end = w.at;
    prependMember(m.member, w);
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

export function encodeMemberAddResponse(m: MemberAddResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeMemberAddResponse(m), arena);
  prependMemberAddResponse(m, w);
  return written(w);
}

export function writeMemberAddResponse(m: MemberAddResponse, w: Writer): void {
  const end = w.at + sizeMemberAddResponse(m);
  w.at = end;
  prependMemberAddResponse(m, w);
  w.at = end;
}

export function decodeMemberAddResponse(bytes: Uint8Array): MemberAddResponse {
  const m = newMemberAddResponse();
  mergeMemberAddResponse(m, new Reader(bytes));
  return m;
}

export function mergeMemberAddResponse(m: MemberAddResponse, r: Reader): void {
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
        const value = m.member ?? newMember();
        m.member = value;
        mergeMember(value, r);
        r.close(end);
        break;
      }
      case 26: {
        const value = newMember();
        const end = r.open();
        mergeMember(value, r);
        r.close(end);
        m.members.push(value);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const MemberAddResponseDescription: DescriptionOf<MemberAddResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.MemberAddResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newMemberAddResponse,
  encode: encodeMemberAddResponse,
  decode: decodeMemberAddResponse,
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
      name: 'member',
      jsonName: 'member',
      property: 'member',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => MemberDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
      name: 'members',
      jsonName: 'members',
      property: 'members',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => MemberDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface MemberRemoveRequest {
  id: bigint;
}

export function newMemberRemoveRequest(init?: Partial<MemberRemoveRequest>): MemberRemoveRequest {
  if (init === undefined) {
    return {
      id: 0n,
    };
  }
  return {
    id: init.id ?? 0n,
  };
}

export function sizeMemberRemoveRequest(m: MemberRemoveRequest): number {
  let n = 0;
  if (m.id !== 0n) n += 1 + sizeIdentity(m.id);
  return n;
}

export function prependMemberRemoveRequest(m: MemberRemoveRequest, w: Writer): void {
  if (m.id !== 0n) {
    w.identity(m.id);
    w.byte(8);
  }
}

export function encodeMemberRemoveRequest(m: MemberRemoveRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeMemberRemoveRequest(m), arena);
  prependMemberRemoveRequest(m, w);
  return written(w);
}

export function writeMemberRemoveRequest(m: MemberRemoveRequest, w: Writer): void {
  const end = w.at + sizeMemberRemoveRequest(m);
  w.at = end;
  prependMemberRemoveRequest(m, w);
  w.at = end;
}

export function decodeMemberRemoveRequest(bytes: Uint8Array): MemberRemoveRequest {
  const m = newMemberRemoveRequest();
  mergeMemberRemoveRequest(m, new Reader(bytes));
  return m;
}

export function mergeMemberRemoveRequest(m: MemberRemoveRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.id = r.uint64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const MemberRemoveRequestDescription: DescriptionOf<MemberRemoveRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.MemberRemoveRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newMemberRemoveRequest,
  encode: encodeMemberRemoveRequest,
  decode: decodeMemberRemoveRequest,
  fields: () => [
    {
      number: 1,
      name: 'ID',
      jsonName: 'ID',
      property: 'id',
      type: 'uint64',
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

export interface MemberRemoveResponse {
  header: ResponseHeader | undefined;
  members: Member[];
}

export function newMemberRemoveResponse(init?: Partial<MemberRemoveResponse>): MemberRemoveResponse {
  if (init === undefined) {
    return {
      header: undefined,
      members: [],
    };
  }
  return {
    header: init.header,
    members: init.members ?? [],
  };
}

export function sizeMemberRemoveResponse(m: MemberRemoveResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  for (let i = 0; i < m.members.length; i++) {
    n += 1 + sizeBlock(sizeMember((m.members[i] as Member)));
  }
  return n;
}

export function prependMemberRemoveResponse(m: MemberRemoveResponse, w: Writer): void {
  for (let i = m.members.length - 1; i >= 0; i--) {
    const end = w.at;
    prependMember(m.members[i] as Member, w);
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

export function encodeMemberRemoveResponse(m: MemberRemoveResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeMemberRemoveResponse(m), arena);
  prependMemberRemoveResponse(m, w);
  return written(w);
}

export function writeMemberRemoveResponse(m: MemberRemoveResponse, w: Writer): void {
  const end = w.at + sizeMemberRemoveResponse(m);
  w.at = end;
  prependMemberRemoveResponse(m, w);
  w.at = end;
}

export function decodeMemberRemoveResponse(bytes: Uint8Array): MemberRemoveResponse {
  const m = newMemberRemoveResponse();
  mergeMemberRemoveResponse(m, new Reader(bytes));
  return m;
}

export function mergeMemberRemoveResponse(m: MemberRemoveResponse, r: Reader): void {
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
        const value = newMember();
        const end = r.open();
        mergeMember(value, r);
        r.close(end);
        m.members.push(value);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const MemberRemoveResponseDescription: DescriptionOf<MemberRemoveResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.MemberRemoveResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newMemberRemoveResponse,
  encode: encodeMemberRemoveResponse,
  decode: decodeMemberRemoveResponse,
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
      name: 'members',
      jsonName: 'members',
      property: 'members',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => MemberDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface MemberUpdateRequest {
  id: bigint;
  peerUrls: string[];
}

export function newMemberUpdateRequest(init?: Partial<MemberUpdateRequest>): MemberUpdateRequest {
  if (init === undefined) {
    return {
      id: 0n,
      peerUrls: [],
    };
  }
  return {
    id: init.id ?? 0n,
    peerUrls: init.peerUrls ?? [],
  };
}

export function sizeMemberUpdateRequest(m: MemberUpdateRequest): number {
  let n = 0;
  if (m.id !== 0n) n += 1 + sizeIdentity(m.id);
  for (let i = 0; i < m.peerUrls.length; i++) {
    n += 1 + sizeBlock(sizeText((m.peerUrls[i] as string)));
  }
  return n;
}

export function prependMemberUpdateRequest(m: MemberUpdateRequest, w: Writer): void {
  for (let i = m.peerUrls.length - 1; i >= 0; i--) {
    w.text(m.peerUrls[i] as string);
    w.byte(18);
  }
  if (m.id !== 0n) {
    w.identity(m.id);
    w.byte(8);
  }
}

export function encodeMemberUpdateRequest(m: MemberUpdateRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeMemberUpdateRequest(m), arena);
  prependMemberUpdateRequest(m, w);
  return written(w);
}

export function writeMemberUpdateRequest(m: MemberUpdateRequest, w: Writer): void {
  const end = w.at + sizeMemberUpdateRequest(m);
  w.at = end;
  prependMemberUpdateRequest(m, w);
  w.at = end;
}

export function decodeMemberUpdateRequest(bytes: Uint8Array): MemberUpdateRequest {
  const m = newMemberUpdateRequest();
  mergeMemberUpdateRequest(m, new Reader(bytes));
  return m;
}

export function mergeMemberUpdateRequest(m: MemberUpdateRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.id = r.uint64();
        break;
      }
      case 18: {
        m.peerUrls.push(r.text());
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const MemberUpdateRequestDescription: DescriptionOf<MemberUpdateRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.MemberUpdateRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newMemberUpdateRequest,
  encode: encodeMemberUpdateRequest,
  decode: decodeMemberUpdateRequest,
  fields: () => [
    {
      number: 1,
      name: 'ID',
      jsonName: 'ID',
      property: 'id',
      type: 'uint64',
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
      name: 'peerURLs',
      jsonName: 'peerURLs',
      property: 'peerUrls',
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

export interface MemberUpdateResponse {
  header: ResponseHeader | undefined;
  members: Member[];
}

export function newMemberUpdateResponse(init?: Partial<MemberUpdateResponse>): MemberUpdateResponse {
  if (init === undefined) {
    return {
      header: undefined,
      members: [],
    };
  }
  return {
    header: init.header,
    members: init.members ?? [],
  };
}

export function sizeMemberUpdateResponse(m: MemberUpdateResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  for (let i = 0; i < m.members.length; i++) {
    n += 1 + sizeBlock(sizeMember((m.members[i] as Member)));
  }
  return n;
}

export function prependMemberUpdateResponse(m: MemberUpdateResponse, w: Writer): void {
  for (let i = m.members.length - 1; i >= 0; i--) {
    const end = w.at;
    prependMember(m.members[i] as Member, w);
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

export function encodeMemberUpdateResponse(m: MemberUpdateResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeMemberUpdateResponse(m), arena);
  prependMemberUpdateResponse(m, w);
  return written(w);
}

export function writeMemberUpdateResponse(m: MemberUpdateResponse, w: Writer): void {
  const end = w.at + sizeMemberUpdateResponse(m);
  w.at = end;
  prependMemberUpdateResponse(m, w);
  w.at = end;
}

export function decodeMemberUpdateResponse(bytes: Uint8Array): MemberUpdateResponse {
  const m = newMemberUpdateResponse();
  mergeMemberUpdateResponse(m, new Reader(bytes));
  return m;
}

export function mergeMemberUpdateResponse(m: MemberUpdateResponse, r: Reader): void {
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
        const value = newMember();
        const end = r.open();
        mergeMember(value, r);
        r.close(end);
        m.members.push(value);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const MemberUpdateResponseDescription: DescriptionOf<MemberUpdateResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.MemberUpdateResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newMemberUpdateResponse,
  encode: encodeMemberUpdateResponse,
  decode: decodeMemberUpdateResponse,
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
      name: 'members',
      jsonName: 'members',
      property: 'members',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => MemberDescription,
      enumeration: undefined,
      since: '3.1',
    },
  ],
});

export interface MemberListRequest {
  linearizable: boolean;
}

export function newMemberListRequest(init?: Partial<MemberListRequest>): MemberListRequest {
  if (init === undefined) {
    return {
      linearizable: false,
    };
  }
  return {
    linearizable: init.linearizable ?? false,
  };
}

export function sizeMemberListRequest(m: MemberListRequest): number {
  let n = 0;
  if (m.linearizable) n += 1 + 1;
  return n;
}

export function prependMemberListRequest(m: MemberListRequest, w: Writer): void {
  if (m.linearizable) {
    w.byte(m.linearizable ? 1 : 0);
    w.byte(8);
  }
}

export function encodeMemberListRequest(m: MemberListRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeMemberListRequest(m), arena);
  prependMemberListRequest(m, w);
  return written(w);
}

export function writeMemberListRequest(m: MemberListRequest, w: Writer): void {
  const end = w.at + sizeMemberListRequest(m);
  w.at = end;
  prependMemberListRequest(m, w);
  w.at = end;
}

export function decodeMemberListRequest(bytes: Uint8Array): MemberListRequest {
  const m = newMemberListRequest();
  mergeMemberListRequest(m, new Reader(bytes));
  return m;
}

export function mergeMemberListRequest(m: MemberListRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.linearizable = r.bool();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const MemberListRequestDescription: DescriptionOf<MemberListRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.MemberListRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newMemberListRequest,
  encode: encodeMemberListRequest,
  decode: decodeMemberListRequest,
  fields: () => [
    {
      number: 1,
      name: 'linearizable',
      jsonName: 'linearizable',
      property: 'linearizable',
      type: 'bool',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.5',
    },
  ],
});

export interface MemberListResponse {
  header: ResponseHeader | undefined;
  members: Member[];
}

export function newMemberListResponse(init?: Partial<MemberListResponse>): MemberListResponse {
  if (init === undefined) {
    return {
      header: undefined,
      members: [],
    };
  }
  return {
    header: init.header,
    members: init.members ?? [],
  };
}

export function sizeMemberListResponse(m: MemberListResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  for (let i = 0; i < m.members.length; i++) {
    n += 1 + sizeBlock(sizeMember((m.members[i] as Member)));
  }
  return n;
}

export function prependMemberListResponse(m: MemberListResponse, w: Writer): void {
  for (let i = m.members.length - 1; i >= 0; i--) {
    const end = w.at;
    prependMember(m.members[i] as Member, w);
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

export function encodeMemberListResponse(m: MemberListResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeMemberListResponse(m), arena);
  prependMemberListResponse(m, w);
  return written(w);
}

export function writeMemberListResponse(m: MemberListResponse, w: Writer): void {
  const end = w.at + sizeMemberListResponse(m);
  w.at = end;
  prependMemberListResponse(m, w);
  w.at = end;
}

export function decodeMemberListResponse(bytes: Uint8Array): MemberListResponse {
  const m = newMemberListResponse();
  mergeMemberListResponse(m, new Reader(bytes));
  return m;
}

export function mergeMemberListResponse(m: MemberListResponse, r: Reader): void {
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
        const value = newMember();
        const end = r.open();
        mergeMember(value, r);
        r.close(end);
        m.members.push(value);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const MemberListResponseDescription: DescriptionOf<MemberListResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.MemberListResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newMemberListResponse,
  encode: encodeMemberListResponse,
  decode: decodeMemberListResponse,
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
      name: 'members',
      jsonName: 'members',
      property: 'members',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => MemberDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface MemberPromoteRequest {
  id: bigint;
}

export function newMemberPromoteRequest(init?: Partial<MemberPromoteRequest>): MemberPromoteRequest {
  if (init === undefined) {
    return {
      id: 0n,
    };
  }
  return {
    id: init.id ?? 0n,
  };
}

export function sizeMemberPromoteRequest(m: MemberPromoteRequest): number {
  let n = 0;
  if (m.id !== 0n) n += 1 + sizeIdentity(m.id);
  return n;
}

export function prependMemberPromoteRequest(m: MemberPromoteRequest, w: Writer): void {
  if (m.id !== 0n) {
    w.identity(m.id);
    w.byte(8);
  }
}

export function encodeMemberPromoteRequest(m: MemberPromoteRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeMemberPromoteRequest(m), arena);
  prependMemberPromoteRequest(m, w);
  return written(w);
}

export function writeMemberPromoteRequest(m: MemberPromoteRequest, w: Writer): void {
  const end = w.at + sizeMemberPromoteRequest(m);
  w.at = end;
  prependMemberPromoteRequest(m, w);
  w.at = end;
}

export function decodeMemberPromoteRequest(bytes: Uint8Array): MemberPromoteRequest {
  const m = newMemberPromoteRequest();
  mergeMemberPromoteRequest(m, new Reader(bytes));
  return m;
}

export function mergeMemberPromoteRequest(m: MemberPromoteRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.id = r.uint64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const MemberPromoteRequestDescription: DescriptionOf<MemberPromoteRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.MemberPromoteRequest',
  syntax: 'proto3',
  since: '3.4',
  create: newMemberPromoteRequest,
  encode: encodeMemberPromoteRequest,
  decode: decodeMemberPromoteRequest,
  fields: () => [
    {
      number: 1,
      name: 'ID',
      jsonName: 'ID',
      property: 'id',
      type: 'uint64',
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

export interface MemberPromoteResponse {
  header: ResponseHeader | undefined;
  members: Member[];
}

export function newMemberPromoteResponse(init?: Partial<MemberPromoteResponse>): MemberPromoteResponse {
  if (init === undefined) {
    return {
      header: undefined,
      members: [],
    };
  }
  return {
    header: init.header,
    members: init.members ?? [],
  };
}

export function sizeMemberPromoteResponse(m: MemberPromoteResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  for (let i = 0; i < m.members.length; i++) {
    n += 1 + sizeBlock(sizeMember((m.members[i] as Member)));
  }
  return n;
}

export function prependMemberPromoteResponse(m: MemberPromoteResponse, w: Writer): void {
  for (let i = m.members.length - 1; i >= 0; i--) {
    const end = w.at;
    prependMember(m.members[i] as Member, w);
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

export function encodeMemberPromoteResponse(m: MemberPromoteResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeMemberPromoteResponse(m), arena);
  prependMemberPromoteResponse(m, w);
  return written(w);
}

export function writeMemberPromoteResponse(m: MemberPromoteResponse, w: Writer): void {
  const end = w.at + sizeMemberPromoteResponse(m);
  w.at = end;
  prependMemberPromoteResponse(m, w);
  w.at = end;
}

export function decodeMemberPromoteResponse(bytes: Uint8Array): MemberPromoteResponse {
  const m = newMemberPromoteResponse();
  mergeMemberPromoteResponse(m, new Reader(bytes));
  return m;
}

export function mergeMemberPromoteResponse(m: MemberPromoteResponse, r: Reader): void {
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
        const value = newMember();
        const end = r.open();
        mergeMember(value, r);
        r.close(end);
        m.members.push(value);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const MemberPromoteResponseDescription: DescriptionOf<MemberPromoteResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.MemberPromoteResponse',
  syntax: 'proto3',
  since: '3.4',
  create: newMemberPromoteResponse,
  encode: encodeMemberPromoteResponse,
  decode: decodeMemberPromoteResponse,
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
      name: 'members',
      jsonName: 'members',
      property: 'members',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => MemberDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface AlarmRequest {
  action: number;
  memberId: bigint;
  alarm: number;
}

export function newAlarmRequest(init?: Partial<AlarmRequest>): AlarmRequest {
  if (init === undefined) {
    return {
      action: 0,
      memberId: 0n,
      alarm: 0,
    };
  }
  return {
    action: init.action ?? 0,
    memberId: init.memberId ?? 0n,
    alarm: init.alarm ?? 0,
  };
}

export function sizeAlarmRequest(m: AlarmRequest): number {
  let n = 0;
  if (m.action !== 0) n += 1 + sizeVarint(m.action);
  if (m.memberId !== 0n) n += 1 + sizeIdentity(m.memberId);
  if (m.alarm !== 0) n += 1 + sizeVarint(m.alarm);
  return n;
}

export function prependAlarmRequest(m: AlarmRequest, w: Writer): void {
  if (m.alarm !== 0) {
    w.varint(m.alarm);
    w.byte(24);
  }
  if (m.memberId !== 0n) {
    w.identity(m.memberId);
    w.byte(16);
  }
  if (m.action !== 0) {
    w.varint(m.action);
    w.byte(8);
  }
}

export function encodeAlarmRequest(m: AlarmRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAlarmRequest(m), arena);
  prependAlarmRequest(m, w);
  return written(w);
}

export function writeAlarmRequest(m: AlarmRequest, w: Writer): void {
  const end = w.at + sizeAlarmRequest(m);
  w.at = end;
  prependAlarmRequest(m, w);
  w.at = end;
}

export function decodeAlarmRequest(bytes: Uint8Array): AlarmRequest {
  const m = newAlarmRequest();
  mergeAlarmRequest(m, new Reader(bytes));
  return m;
}

export function mergeAlarmRequest(m: AlarmRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.action = r.int32();
        break;
      }
      case 16: {
        m.memberId = r.uint64();
        break;
      }
      case 24: {
        m.alarm = r.int32();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const AlarmRequestDescription: DescriptionOf<AlarmRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AlarmRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newAlarmRequest,
  encode: encodeAlarmRequest,
  decode: decodeAlarmRequest,
  fields: () => [
    {
      number: 1,
      name: 'action',
      jsonName: 'action',
      property: 'action',
      type: 'enum',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: AlarmActionDescription,
      since: undefined,
    },
    {
      number: 2,
      name: 'memberID',
      jsonName: 'memberID',
      property: 'memberId',
      type: 'uint64',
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
      name: 'alarm',
      jsonName: 'alarm',
      property: 'alarm',
      type: 'enum',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: AlarmTypeDescription,
      since: undefined,
    },
  ],
});

export interface AlarmMember {
  memberId: bigint;
  alarm: number;
}

export function newAlarmMember(init?: Partial<AlarmMember>): AlarmMember {
  if (init === undefined) {
    return {
      memberId: 0n,
      alarm: 0,
    };
  }
  return {
    memberId: init.memberId ?? 0n,
    alarm: init.alarm ?? 0,
  };
}

export function sizeAlarmMember(m: AlarmMember): number {
  let n = 0;
  if (m.memberId !== 0n) n += 1 + sizeIdentity(m.memberId);
  if (m.alarm !== 0) n += 1 + sizeVarint(m.alarm);
  return n;
}

export function prependAlarmMember(m: AlarmMember, w: Writer): void {
  if (m.alarm !== 0) {
    w.varint(m.alarm);
    w.byte(16);
  }
  if (m.memberId !== 0n) {
    w.identity(m.memberId);
    w.byte(8);
  }
}

export function encodeAlarmMember(m: AlarmMember, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAlarmMember(m), arena);
  prependAlarmMember(m, w);
  return written(w);
}

export function writeAlarmMember(m: AlarmMember, w: Writer): void {
  const end = w.at + sizeAlarmMember(m);
  w.at = end;
  prependAlarmMember(m, w);
  w.at = end;
}

export function decodeAlarmMember(bytes: Uint8Array): AlarmMember {
  const m = newAlarmMember();
  mergeAlarmMember(m, new Reader(bytes));
  return m;
}

export function mergeAlarmMember(m: AlarmMember, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.memberId = r.uint64();
        break;
      }
      case 16: {
        m.alarm = r.int32();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const AlarmMemberDescription: DescriptionOf<AlarmMember> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AlarmMember',
  syntax: 'proto3',
  since: '3.0',
  create: newAlarmMember,
  encode: encodeAlarmMember,
  decode: decodeAlarmMember,
  fields: () => [
    {
      number: 1,
      name: 'memberID',
      jsonName: 'memberID',
      property: 'memberId',
      type: 'uint64',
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
      name: 'alarm',
      jsonName: 'alarm',
      property: 'alarm',
      type: 'enum',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: AlarmTypeDescription,
      since: undefined,
    },
  ],
});

export interface AlarmResponse {
  header: ResponseHeader | undefined;
  alarms: AlarmMember[];
}

export function newAlarmResponse(init?: Partial<AlarmResponse>): AlarmResponse {
  if (init === undefined) {
    return {
      header: undefined,
      alarms: [],
    };
  }
  return {
    header: init.header,
    alarms: init.alarms ?? [],
  };
}

export function sizeAlarmResponse(m: AlarmResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  for (let i = 0; i < m.alarms.length; i++) {
    n += 1 + sizeBlock(sizeAlarmMember((m.alarms[i] as AlarmMember)));
  }
  return n;
}

export function prependAlarmResponse(m: AlarmResponse, w: Writer): void {
  for (let i = m.alarms.length - 1; i >= 0; i--) {
    const end = w.at;
    prependAlarmMember(m.alarms[i] as AlarmMember, w);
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

export function encodeAlarmResponse(m: AlarmResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAlarmResponse(m), arena);
  prependAlarmResponse(m, w);
  return written(w);
}

export function writeAlarmResponse(m: AlarmResponse, w: Writer): void {
  const end = w.at + sizeAlarmResponse(m);
  w.at = end;
  prependAlarmResponse(m, w);
  w.at = end;
}

export function decodeAlarmResponse(bytes: Uint8Array): AlarmResponse {
  const m = newAlarmResponse();
  mergeAlarmResponse(m, new Reader(bytes));
  return m;
}

export function mergeAlarmResponse(m: AlarmResponse, r: Reader): void {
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
        const value = newAlarmMember();
        const end = r.open();
        mergeAlarmMember(value, r);
        r.close(end);
        m.alarms.push(value);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const AlarmResponseDescription: DescriptionOf<AlarmResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AlarmResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newAlarmResponse,
  encode: encodeAlarmResponse,
  decode: decodeAlarmResponse,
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
      name: 'alarms',
      jsonName: 'alarms',
      property: 'alarms',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => AlarmMemberDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface StatusRequest {
}

export function newStatusRequest(_init?: Partial<StatusRequest>): StatusRequest {
  return {};
}

export function sizeStatusRequest(_m: StatusRequest): number {
  return 0;
}

export function prependStatusRequest(_m: StatusRequest, _w: Writer): void {}

export function encodeStatusRequest(m: StatusRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeStatusRequest(m), arena);
  prependStatusRequest(m, w);
  return written(w);
}

export function writeStatusRequest(m: StatusRequest, w: Writer): void {
  const end = w.at + sizeStatusRequest(m);
  w.at = end;
  prependStatusRequest(m, w);
  w.at = end;
}

export function decodeStatusRequest(bytes: Uint8Array): StatusRequest {
  const m = newStatusRequest();
  mergeStatusRequest(m, new Reader(bytes));
  return m;
}

export function mergeStatusRequest(_m: StatusRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    r.skip(tag);
  }
}

export const StatusRequestDescription: DescriptionOf<StatusRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.StatusRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newStatusRequest,
  encode: encodeStatusRequest,
  decode: decodeStatusRequest,
  fields: () => [],
});

export interface StatusResponse {
  header: ResponseHeader | undefined;
  version: string;
  dbSize: number;
  leader: bigint;
  raftIndex: number;
  raftTerm: number;
  raftAppliedIndex: number;
  errors: string[];
  dbSizeInUse: number;
  isLearner: boolean;
  storageVersion: string;
  dbSizeQuota: number;
  downgradeInfo: DowngradeInfo | undefined;
}

export function newStatusResponse(init?: Partial<StatusResponse>): StatusResponse {
  if (init === undefined) {
    return {
      header: undefined,
      version: '',
      dbSize: 0,
      leader: 0n,
      raftIndex: 0,
      raftTerm: 0,
      raftAppliedIndex: 0,
      errors: [],
      dbSizeInUse: 0,
      isLearner: false,
      storageVersion: '',
      dbSizeQuota: 0,
      downgradeInfo: undefined,
    };
  }
  return {
    header: init.header,
    version: init.version ?? '',
    dbSize: init.dbSize ?? 0,
    leader: init.leader ?? 0n,
    raftIndex: init.raftIndex ?? 0,
    raftTerm: init.raftTerm ?? 0,
    raftAppliedIndex: init.raftAppliedIndex ?? 0,
    errors: init.errors ?? [],
    dbSizeInUse: init.dbSizeInUse ?? 0,
    isLearner: init.isLearner ?? false,
    storageVersion: init.storageVersion ?? '',
    dbSizeQuota: init.dbSizeQuota ?? 0,
    downgradeInfo: init.downgradeInfo,
  };
}

export function sizeStatusResponse(m: StatusResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  if (m.version.length !== 0) n += 1 + sizeBlock(sizeText(m.version));
  if (m.dbSize !== 0) n += 1 + sizeVarint(m.dbSize);
  if (m.leader !== 0n) n += 1 + sizeIdentity(m.leader);
  if (m.raftIndex !== 0) n += 1 + sizeVarint(m.raftIndex);
  if (m.raftTerm !== 0) n += 1 + sizeVarint(m.raftTerm);
  if (m.raftAppliedIndex !== 0) n += 1 + sizeVarint(m.raftAppliedIndex);
  for (let i = 0; i < m.errors.length; i++) {
    n += 1 + sizeBlock(sizeText((m.errors[i] as string)));
  }
  if (m.dbSizeInUse !== 0) n += 1 + sizeVarint(m.dbSizeInUse);
  if (m.isLearner) n += 1 + 1;
  if (m.storageVersion.length !== 0) n += 1 + sizeBlock(sizeText(m.storageVersion));
  if (m.dbSizeQuota !== 0) n += 1 + sizeVarint(m.dbSizeQuota);
  if (m.downgradeInfo !== undefined) n += 1 + sizeBlock(sizeDowngradeInfo(m.downgradeInfo));
  return n;
}

export function prependStatusResponse(m: StatusResponse, w: Writer): void {
  if (m.downgradeInfo !== undefined) {
    const end = w.at;
    prependDowngradeInfo(m.downgradeInfo, w);
    w.varint(end - w.at);
    w.byte(106);
  }
  if (m.dbSizeQuota !== 0) {
    w.varint(m.dbSizeQuota);
    w.byte(96);
  }
  if (m.storageVersion.length !== 0) {
    w.text(m.storageVersion);
    w.byte(90);
  }
  if (m.isLearner) {
    w.byte(m.isLearner ? 1 : 0);
    w.byte(80);
  }
  if (m.dbSizeInUse !== 0) {
    w.varint(m.dbSizeInUse);
    w.byte(72);
  }
  for (let i = m.errors.length - 1; i >= 0; i--) {
    w.text(m.errors[i] as string);
    w.byte(66);
  }
  if (m.raftAppliedIndex !== 0) {
    w.varint(m.raftAppliedIndex);
    w.byte(56);
  }
  if (m.raftTerm !== 0) {
    w.varint(m.raftTerm);
    w.byte(48);
  }
  if (m.raftIndex !== 0) {
    w.varint(m.raftIndex);
    w.byte(40);
  }
  if (m.leader !== 0n) {
    w.identity(m.leader);
    w.byte(32);
  }
  if (m.dbSize !== 0) {
    w.varint(m.dbSize);
    w.byte(24);
  }
  if (m.version.length !== 0) {
    w.text(m.version);
    w.byte(18);
  }
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeStatusResponse(m: StatusResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeStatusResponse(m), arena);
  prependStatusResponse(m, w);
  return written(w);
}

export function writeStatusResponse(m: StatusResponse, w: Writer): void {
  const end = w.at + sizeStatusResponse(m);
  w.at = end;
  prependStatusResponse(m, w);
  w.at = end;
}

export function decodeStatusResponse(bytes: Uint8Array): StatusResponse {
  const m = newStatusResponse();
  mergeStatusResponse(m, new Reader(bytes));
  return m;
}

export function mergeStatusResponse(m: StatusResponse, r: Reader): void {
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
        m.version = r.text();
        break;
      }
      case 24: {
        m.dbSize = r.counter();
        break;
      }
      case 32: {
        m.leader = r.uint64();
        break;
      }
      case 40: {
        m.raftIndex = r.unsignedCounter();
        break;
      }
      case 48: {
        m.raftTerm = r.unsignedCounter();
        break;
      }
      case 56: {
        m.raftAppliedIndex = r.unsignedCounter();
        break;
      }
      case 66: {
        m.errors.push(r.text());
        break;
      }
      case 72: {
        m.dbSizeInUse = r.counter();
        break;
      }
      case 80: {
        m.isLearner = r.bool();
        break;
      }
      case 90: {
        m.storageVersion = r.text();
        break;
      }
      case 96: {
        m.dbSizeQuota = r.counter();
        break;
      }
      case 106: {
        const end = r.open();
        const value = m.downgradeInfo ?? newDowngradeInfo();
        m.downgradeInfo = value;
        mergeDowngradeInfo(value, r);
        r.close(end);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const StatusResponseDescription: DescriptionOf<StatusResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.StatusResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newStatusResponse,
  encode: encodeStatusResponse,
  decode: decodeStatusResponse,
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
      name: 'version',
      jsonName: 'version',
      property: 'version',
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
      name: 'dbSize',
      jsonName: 'dbSize',
      property: 'dbSize',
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
      name: 'leader',
      jsonName: 'leader',
      property: 'leader',
      type: 'uint64',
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
      number: 5,
      name: 'raftIndex',
      jsonName: 'raftIndex',
      property: 'raftIndex',
      type: 'uint64',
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
      name: 'raftTerm',
      jsonName: 'raftTerm',
      property: 'raftTerm',
      type: 'uint64',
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
      name: 'raftAppliedIndex',
      jsonName: 'raftAppliedIndex',
      property: 'raftAppliedIndex',
      type: 'uint64',
      kind: 'counter',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.4',
    },
    {
      number: 8,
      name: 'errors',
      jsonName: 'errors',
      property: 'errors',
      type: 'string',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.4',
    },
    {
      number: 9,
      name: 'dbSizeInUse',
      jsonName: 'dbSizeInUse',
      property: 'dbSizeInUse',
      type: 'int64',
      kind: 'counter',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.4',
    },
    {
      number: 10,
      name: 'isLearner',
      jsonName: 'isLearner',
      property: 'isLearner',
      type: 'bool',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.4',
    },
    {
      number: 11,
      name: 'storageVersion',
      jsonName: 'storageVersion',
      property: 'storageVersion',
      type: 'string',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.6',
    },
    {
      number: 12,
      name: 'dbSizeQuota',
      jsonName: 'dbSizeQuota',
      property: 'dbSizeQuota',
      type: 'int64',
      kind: 'counter',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.6',
    },
    {
      number: 13,
      name: 'downgradeInfo',
      jsonName: 'downgradeInfo',
      property: 'downgradeInfo',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => DowngradeInfoDescription,
      enumeration: undefined,
      since: '3.6',
    },
  ],
});

export interface DowngradeInfo {
  enabled: boolean;
  targetVersion: string;
}

export function newDowngradeInfo(init?: Partial<DowngradeInfo>): DowngradeInfo {
  if (init === undefined) {
    return {
      enabled: false,
      targetVersion: '',
    };
  }
  return {
    enabled: init.enabled ?? false,
    targetVersion: init.targetVersion ?? '',
  };
}

export function sizeDowngradeInfo(m: DowngradeInfo): number {
  let n = 0;
  if (m.enabled) n += 1 + 1;
  if (m.targetVersion.length !== 0) n += 1 + sizeBlock(sizeText(m.targetVersion));
  return n;
}

export function prependDowngradeInfo(m: DowngradeInfo, w: Writer): void {
  if (m.targetVersion.length !== 0) {
    w.text(m.targetVersion);
    w.byte(18);
  }
  if (m.enabled) {
    w.byte(m.enabled ? 1 : 0);
    w.byte(8);
  }
}

export function encodeDowngradeInfo(m: DowngradeInfo, arena?: Arena): Uint8Array {
  const w = writerOf(sizeDowngradeInfo(m), arena);
  prependDowngradeInfo(m, w);
  return written(w);
}

export function writeDowngradeInfo(m: DowngradeInfo, w: Writer): void {
  const end = w.at + sizeDowngradeInfo(m);
  w.at = end;
  prependDowngradeInfo(m, w);
  w.at = end;
}

export function decodeDowngradeInfo(bytes: Uint8Array): DowngradeInfo {
  const m = newDowngradeInfo();
  mergeDowngradeInfo(m, new Reader(bytes));
  return m;
}

export function mergeDowngradeInfo(m: DowngradeInfo, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.enabled = r.bool();
        break;
      }
      case 18: {
        m.targetVersion = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const DowngradeInfoDescription: DescriptionOf<DowngradeInfo> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.DowngradeInfo',
  syntax: 'proto3',
  since: undefined,
  create: newDowngradeInfo,
  encode: encodeDowngradeInfo,
  decode: decodeDowngradeInfo,
  fields: () => [
    {
      number: 1,
      name: 'enabled',
      jsonName: 'enabled',
      property: 'enabled',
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
      number: 2,
      name: 'targetVersion',
      jsonName: 'targetVersion',
      property: 'targetVersion',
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

export interface DefragmentRequest {
}

export function newDefragmentRequest(_init?: Partial<DefragmentRequest>): DefragmentRequest {
  return {};
}

export function sizeDefragmentRequest(_m: DefragmentRequest): number {
  return 0;
}

export function prependDefragmentRequest(_m: DefragmentRequest, _w: Writer): void {}

export function encodeDefragmentRequest(m: DefragmentRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeDefragmentRequest(m), arena);
  prependDefragmentRequest(m, w);
  return written(w);
}

export function writeDefragmentRequest(m: DefragmentRequest, w: Writer): void {
  const end = w.at + sizeDefragmentRequest(m);
  w.at = end;
  prependDefragmentRequest(m, w);
  w.at = end;
}

export function decodeDefragmentRequest(bytes: Uint8Array): DefragmentRequest {
  const m = newDefragmentRequest();
  mergeDefragmentRequest(m, new Reader(bytes));
  return m;
}

export function mergeDefragmentRequest(_m: DefragmentRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    r.skip(tag);
  }
}

export const DefragmentRequestDescription: DescriptionOf<DefragmentRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.DefragmentRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newDefragmentRequest,
  encode: encodeDefragmentRequest,
  decode: decodeDefragmentRequest,
  fields: () => [],
});

export interface DefragmentResponse {
  header: ResponseHeader | undefined;
}

export function newDefragmentResponse(init?: Partial<DefragmentResponse>): DefragmentResponse {
  if (init === undefined) {
    return {
      header: undefined,
    };
  }
  return {
    header: init.header,
  };
}

export function sizeDefragmentResponse(m: DefragmentResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  return n;
}

export function prependDefragmentResponse(m: DefragmentResponse, w: Writer): void {
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeDefragmentResponse(m: DefragmentResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeDefragmentResponse(m), arena);
  prependDefragmentResponse(m, w);
  return written(w);
}

export function writeDefragmentResponse(m: DefragmentResponse, w: Writer): void {
  const end = w.at + sizeDefragmentResponse(m);
  w.at = end;
  prependDefragmentResponse(m, w);
  w.at = end;
}

export function decodeDefragmentResponse(bytes: Uint8Array): DefragmentResponse {
  const m = newDefragmentResponse();
  mergeDefragmentResponse(m, new Reader(bytes));
  return m;
}

export function mergeDefragmentResponse(m: DefragmentResponse, r: Reader): void {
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

export const DefragmentResponseDescription: DescriptionOf<DefragmentResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.DefragmentResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newDefragmentResponse,
  encode: encodeDefragmentResponse,
  decode: decodeDefragmentResponse,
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

export interface HashRequest {
}

export function newHashRequest(_init?: Partial<HashRequest>): HashRequest {
  return {};
}

export function sizeHashRequest(_m: HashRequest): number {
  return 0;
}

export function prependHashRequest(_m: HashRequest, _w: Writer): void {}

export function encodeHashRequest(m: HashRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeHashRequest(m), arena);
  prependHashRequest(m, w);
  return written(w);
}

export function writeHashRequest(m: HashRequest, w: Writer): void {
  const end = w.at + sizeHashRequest(m);
  w.at = end;
  prependHashRequest(m, w);
  w.at = end;
}

export function decodeHashRequest(bytes: Uint8Array): HashRequest {
  const m = newHashRequest();
  mergeHashRequest(m, new Reader(bytes));
  return m;
}

export function mergeHashRequest(_m: HashRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    r.skip(tag);
  }
}

export const HashRequestDescription: DescriptionOf<HashRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.HashRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newHashRequest,
  encode: encodeHashRequest,
  decode: decodeHashRequest,
  fields: () => [],
});

export interface HashResponse {
  header: ResponseHeader | undefined;
  hash: number;
}

export function newHashResponse(init?: Partial<HashResponse>): HashResponse {
  if (init === undefined) {
    return {
      header: undefined,
      hash: 0,
    };
  }
  return {
    header: init.header,
    hash: init.hash ?? 0,
  };
}

export function sizeHashResponse(m: HashResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  if (m.hash !== 0) n += 1 + sizeVarint(m.hash);
  return n;
}

export function prependHashResponse(m: HashResponse, w: Writer): void {
  if (m.hash !== 0) {
    w.varint(m.hash);
    w.byte(16);
  }
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeHashResponse(m: HashResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeHashResponse(m), arena);
  prependHashResponse(m, w);
  return written(w);
}

export function writeHashResponse(m: HashResponse, w: Writer): void {
  const end = w.at + sizeHashResponse(m);
  w.at = end;
  prependHashResponse(m, w);
  w.at = end;
}

export function decodeHashResponse(bytes: Uint8Array): HashResponse {
  const m = newHashResponse();
  mergeHashResponse(m, new Reader(bytes));
  return m;
}

export function mergeHashResponse(m: HashResponse, r: Reader): void {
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
        m.hash = r.uint32();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const HashResponseDescription: DescriptionOf<HashResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.HashResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newHashResponse,
  encode: encodeHashResponse,
  decode: decodeHashResponse,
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
      name: 'hash',
      jsonName: 'hash',
      property: 'hash',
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

export interface HashKVRequest {
  revision: number;
}

export function newHashKVRequest(init?: Partial<HashKVRequest>): HashKVRequest {
  if (init === undefined) {
    return {
      revision: 0,
    };
  }
  return {
    revision: init.revision ?? 0,
  };
}

export function sizeHashKVRequest(m: HashKVRequest): number {
  let n = 0;
  if (m.revision !== 0) n += 1 + sizeVarint(m.revision);
  return n;
}

export function prependHashKVRequest(m: HashKVRequest, w: Writer): void {
  if (m.revision !== 0) {
    w.varint(m.revision);
    w.byte(8);
  }
}

export function encodeHashKVRequest(m: HashKVRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeHashKVRequest(m), arena);
  prependHashKVRequest(m, w);
  return written(w);
}

export function writeHashKVRequest(m: HashKVRequest, w: Writer): void {
  const end = w.at + sizeHashKVRequest(m);
  w.at = end;
  prependHashKVRequest(m, w);
  w.at = end;
}

export function decodeHashKVRequest(bytes: Uint8Array): HashKVRequest {
  const m = newHashKVRequest();
  mergeHashKVRequest(m, new Reader(bytes));
  return m;
}

export function mergeHashKVRequest(m: HashKVRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.revision = r.counter();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const HashKVRequestDescription: DescriptionOf<HashKVRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.HashKVRequest',
  syntax: 'proto3',
  since: '3.3',
  create: newHashKVRequest,
  encode: encodeHashKVRequest,
  decode: decodeHashKVRequest,
  fields: () => [
    {
      number: 1,
      name: 'revision',
      jsonName: 'revision',
      property: 'revision',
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

export interface HashKVResponse {
  header: ResponseHeader | undefined;
  hash: number;
  compactRevision: number;
  hashRevision: number;
}

export function newHashKVResponse(init?: Partial<HashKVResponse>): HashKVResponse {
  if (init === undefined) {
    return {
      header: undefined,
      hash: 0,
      compactRevision: 0,
      hashRevision: 0,
    };
  }
  return {
    header: init.header,
    hash: init.hash ?? 0,
    compactRevision: init.compactRevision ?? 0,
    hashRevision: init.hashRevision ?? 0,
  };
}

export function sizeHashKVResponse(m: HashKVResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  if (m.hash !== 0) n += 1 + sizeVarint(m.hash);
  if (m.compactRevision !== 0) n += 1 + sizeVarint(m.compactRevision);
  if (m.hashRevision !== 0) n += 1 + sizeVarint(m.hashRevision);
  return n;
}

export function prependHashKVResponse(m: HashKVResponse, w: Writer): void {
  if (m.hashRevision !== 0) {
    w.varint(m.hashRevision);
    w.byte(32);
  }
  if (m.compactRevision !== 0) {
    w.varint(m.compactRevision);
    w.byte(24);
  }
  if (m.hash !== 0) {
    w.varint(m.hash);
    w.byte(16);
  }
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeHashKVResponse(m: HashKVResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeHashKVResponse(m), arena);
  prependHashKVResponse(m, w);
  return written(w);
}

export function writeHashKVResponse(m: HashKVResponse, w: Writer): void {
  const end = w.at + sizeHashKVResponse(m);
  w.at = end;
  prependHashKVResponse(m, w);
  w.at = end;
}

export function decodeHashKVResponse(bytes: Uint8Array): HashKVResponse {
  const m = newHashKVResponse();
  mergeHashKVResponse(m, new Reader(bytes));
  return m;
}

export function mergeHashKVResponse(m: HashKVResponse, r: Reader): void {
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
        m.hash = r.uint32();
        break;
      }
      case 24: {
        m.compactRevision = r.counter();
        break;
      }
      case 32: {
        m.hashRevision = r.counter();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const HashKVResponseDescription: DescriptionOf<HashKVResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.HashKVResponse',
  syntax: 'proto3',
  since: '3.3',
  create: newHashKVResponse,
  encode: encodeHashKVResponse,
  decode: decodeHashKVResponse,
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
      name: 'hash',
      jsonName: 'hash',
      property: 'hash',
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
      name: 'compact_revision',
      jsonName: 'compactRevision',
      property: 'compactRevision',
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
      name: 'hash_revision',
      jsonName: 'hashRevision',
      property: 'hashRevision',
      type: 'int64',
      kind: 'counter',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.6',
    },
  ],
});

export interface SnapshotRequest {
}

export function newSnapshotRequest(_init?: Partial<SnapshotRequest>): SnapshotRequest {
  return {};
}

export function sizeSnapshotRequest(_m: SnapshotRequest): number {
  return 0;
}

export function prependSnapshotRequest(_m: SnapshotRequest, _w: Writer): void {}

export function encodeSnapshotRequest(m: SnapshotRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeSnapshotRequest(m), arena);
  prependSnapshotRequest(m, w);
  return written(w);
}

export function writeSnapshotRequest(m: SnapshotRequest, w: Writer): void {
  const end = w.at + sizeSnapshotRequest(m);
  w.at = end;
  prependSnapshotRequest(m, w);
  w.at = end;
}

export function decodeSnapshotRequest(bytes: Uint8Array): SnapshotRequest {
  const m = newSnapshotRequest();
  mergeSnapshotRequest(m, new Reader(bytes));
  return m;
}

export function mergeSnapshotRequest(_m: SnapshotRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    r.skip(tag);
  }
}

export const SnapshotRequestDescription: DescriptionOf<SnapshotRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.SnapshotRequest',
  syntax: 'proto3',
  since: '3.3',
  create: newSnapshotRequest,
  encode: encodeSnapshotRequest,
  decode: decodeSnapshotRequest,
  fields: () => [],
});

export interface SnapshotResponse {
  header: ResponseHeader | undefined;
  remainingBytes: number;
  blob: Uint8Array;
  version: string;
}

export function newSnapshotResponse(init?: Partial<SnapshotResponse>): SnapshotResponse {
  if (init === undefined) {
    return {
      header: undefined,
      remainingBytes: 0,
      blob: EMPTY_BYTES,
      version: '',
    };
  }
  return {
    header: init.header,
    remainingBytes: init.remainingBytes ?? 0,
    blob: init.blob ?? EMPTY_BYTES,
    version: init.version ?? '',
  };
}

export function sizeSnapshotResponse(m: SnapshotResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  if (m.remainingBytes !== 0) n += 1 + sizeVarint(m.remainingBytes);
  if (m.blob.length !== 0) n += 1 + sizeBlock(m.blob.length);
  if (m.version.length !== 0) n += 1 + sizeBlock(sizeText(m.version));
  return n;
}

export function prependSnapshotResponse(m: SnapshotResponse, w: Writer): void {
  if (m.version.length !== 0) {
    w.text(m.version);
    w.byte(34);
  }
  if (m.blob.length !== 0) {
    w.block(m.blob);
    w.byte(26);
  }
  if (m.remainingBytes !== 0) {
    w.varint(m.remainingBytes);
    w.byte(16);
  }
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeSnapshotResponse(m: SnapshotResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeSnapshotResponse(m), arena);
  prependSnapshotResponse(m, w);
  return written(w);
}

export function writeSnapshotResponse(m: SnapshotResponse, w: Writer): void {
  const end = w.at + sizeSnapshotResponse(m);
  w.at = end;
  prependSnapshotResponse(m, w);
  w.at = end;
}

export function decodeSnapshotResponse(bytes: Uint8Array): SnapshotResponse {
  const m = newSnapshotResponse();
  mergeSnapshotResponse(m, new Reader(bytes));
  return m;
}

export function mergeSnapshotResponse(m: SnapshotResponse, r: Reader): void {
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
        m.remainingBytes = r.unsignedCounter();
        break;
      }
      case 26: {
        m.blob = r.view();
        break;
      }
      case 34: {
        m.version = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const SnapshotResponseDescription: DescriptionOf<SnapshotResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.SnapshotResponse',
  syntax: 'proto3',
  since: '3.3',
  create: newSnapshotResponse,
  encode: encodeSnapshotResponse,
  decode: decodeSnapshotResponse,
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
      name: 'remaining_bytes',
      jsonName: 'remainingBytes',
      property: 'remainingBytes',
      type: 'uint64',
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
      name: 'blob',
      jsonName: 'blob',
      property: 'blob',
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
      name: 'version',
      jsonName: 'version',
      property: 'version',
      type: 'string',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.6',
    },
  ],
});

export interface MoveLeaderRequest {
  targetId: bigint;
}

export function newMoveLeaderRequest(init?: Partial<MoveLeaderRequest>): MoveLeaderRequest {
  if (init === undefined) {
    return {
      targetId: 0n,
    };
  }
  return {
    targetId: init.targetId ?? 0n,
  };
}

export function sizeMoveLeaderRequest(m: MoveLeaderRequest): number {
  let n = 0;
  if (m.targetId !== 0n) n += 1 + sizeIdentity(m.targetId);
  return n;
}

export function prependMoveLeaderRequest(m: MoveLeaderRequest, w: Writer): void {
  if (m.targetId !== 0n) {
    w.identity(m.targetId);
    w.byte(8);
  }
}

export function encodeMoveLeaderRequest(m: MoveLeaderRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeMoveLeaderRequest(m), arena);
  prependMoveLeaderRequest(m, w);
  return written(w);
}

export function writeMoveLeaderRequest(m: MoveLeaderRequest, w: Writer): void {
  const end = w.at + sizeMoveLeaderRequest(m);
  w.at = end;
  prependMoveLeaderRequest(m, w);
  w.at = end;
}

export function decodeMoveLeaderRequest(bytes: Uint8Array): MoveLeaderRequest {
  const m = newMoveLeaderRequest();
  mergeMoveLeaderRequest(m, new Reader(bytes));
  return m;
}

export function mergeMoveLeaderRequest(m: MoveLeaderRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.targetId = r.uint64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const MoveLeaderRequestDescription: DescriptionOf<MoveLeaderRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.MoveLeaderRequest',
  syntax: 'proto3',
  since: '3.3',
  create: newMoveLeaderRequest,
  encode: encodeMoveLeaderRequest,
  decode: decodeMoveLeaderRequest,
  fields: () => [
    {
      number: 1,
      name: 'targetID',
      jsonName: 'targetID',
      property: 'targetId',
      type: 'uint64',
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

export interface MoveLeaderResponse {
  header: ResponseHeader | undefined;
}

export function newMoveLeaderResponse(init?: Partial<MoveLeaderResponse>): MoveLeaderResponse {
  if (init === undefined) {
    return {
      header: undefined,
    };
  }
  return {
    header: init.header,
  };
}

export function sizeMoveLeaderResponse(m: MoveLeaderResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  return n;
}

export function prependMoveLeaderResponse(m: MoveLeaderResponse, w: Writer): void {
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeMoveLeaderResponse(m: MoveLeaderResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeMoveLeaderResponse(m), arena);
  prependMoveLeaderResponse(m, w);
  return written(w);
}

export function writeMoveLeaderResponse(m: MoveLeaderResponse, w: Writer): void {
  const end = w.at + sizeMoveLeaderResponse(m);
  w.at = end;
  prependMoveLeaderResponse(m, w);
  w.at = end;
}

export function decodeMoveLeaderResponse(bytes: Uint8Array): MoveLeaderResponse {
  const m = newMoveLeaderResponse();
  mergeMoveLeaderResponse(m, new Reader(bytes));
  return m;
}

export function mergeMoveLeaderResponse(m: MoveLeaderResponse, r: Reader): void {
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

export const MoveLeaderResponseDescription: DescriptionOf<MoveLeaderResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.MoveLeaderResponse',
  syntax: 'proto3',
  since: '3.3',
  create: newMoveLeaderResponse,
  encode: encodeMoveLeaderResponse,
  decode: decodeMoveLeaderResponse,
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

export interface DowngradeRequest {
  action: number;
  version: string;
}

export function newDowngradeRequest(init?: Partial<DowngradeRequest>): DowngradeRequest {
  if (init === undefined) {
    return {
      action: 0,
      version: '',
    };
  }
  return {
    action: init.action ?? 0,
    version: init.version ?? '',
  };
}

export function sizeDowngradeRequest(m: DowngradeRequest): number {
  let n = 0;
  if (m.action !== 0) n += 1 + sizeVarint(m.action);
  if (m.version.length !== 0) n += 1 + sizeBlock(sizeText(m.version));
  return n;
}

export function prependDowngradeRequest(m: DowngradeRequest, w: Writer): void {
  if (m.version.length !== 0) {
    w.text(m.version);
    w.byte(18);
  }
  if (m.action !== 0) {
    w.varint(m.action);
    w.byte(8);
  }
}

export function encodeDowngradeRequest(m: DowngradeRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeDowngradeRequest(m), arena);
  prependDowngradeRequest(m, w);
  return written(w);
}

export function writeDowngradeRequest(m: DowngradeRequest, w: Writer): void {
  const end = w.at + sizeDowngradeRequest(m);
  w.at = end;
  prependDowngradeRequest(m, w);
  w.at = end;
}

export function decodeDowngradeRequest(bytes: Uint8Array): DowngradeRequest {
  const m = newDowngradeRequest();
  mergeDowngradeRequest(m, new Reader(bytes));
  return m;
}

export function mergeDowngradeRequest(m: DowngradeRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.action = r.int32();
        break;
      }
      case 18: {
        m.version = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const DowngradeRequestDescription: DescriptionOf<DowngradeRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.DowngradeRequest',
  syntax: 'proto3',
  since: '3.5',
  create: newDowngradeRequest,
  encode: encodeDowngradeRequest,
  decode: decodeDowngradeRequest,
  fields: () => [
    {
      number: 1,
      name: 'action',
      jsonName: 'action',
      property: 'action',
      type: 'enum',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: DowngradeActionDescription,
      since: undefined,
    },
    {
      number: 2,
      name: 'version',
      jsonName: 'version',
      property: 'version',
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

export interface DowngradeResponse {
  header: ResponseHeader | undefined;
  version: string;
}

export function newDowngradeResponse(init?: Partial<DowngradeResponse>): DowngradeResponse {
  if (init === undefined) {
    return {
      header: undefined,
      version: '',
    };
  }
  return {
    header: init.header,
    version: init.version ?? '',
  };
}

export function sizeDowngradeResponse(m: DowngradeResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  if (m.version.length !== 0) n += 1 + sizeBlock(sizeText(m.version));
  return n;
}

export function prependDowngradeResponse(m: DowngradeResponse, w: Writer): void {
  if (m.version.length !== 0) {
    w.text(m.version);
    w.byte(18);
  }
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeDowngradeResponse(m: DowngradeResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeDowngradeResponse(m), arena);
  prependDowngradeResponse(m, w);
  return written(w);
}

export function writeDowngradeResponse(m: DowngradeResponse, w: Writer): void {
  const end = w.at + sizeDowngradeResponse(m);
  w.at = end;
  prependDowngradeResponse(m, w);
  w.at = end;
}

export function decodeDowngradeResponse(bytes: Uint8Array): DowngradeResponse {
  const m = newDowngradeResponse();
  mergeDowngradeResponse(m, new Reader(bytes));
  return m;
}

export function mergeDowngradeResponse(m: DowngradeResponse, r: Reader): void {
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
        m.version = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const DowngradeResponseDescription: DescriptionOf<DowngradeResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.DowngradeResponse',
  syntax: 'proto3',
  since: '3.5',
  create: newDowngradeResponse,
  encode: encodeDowngradeResponse,
  decode: decodeDowngradeResponse,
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
      name: 'version',
      jsonName: 'version',
      property: 'version',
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

export interface AuthEnableRequest {
}

export function newAuthEnableRequest(_init?: Partial<AuthEnableRequest>): AuthEnableRequest {
  return {};
}

export function sizeAuthEnableRequest(_m: AuthEnableRequest): number {
  return 0;
}

export function prependAuthEnableRequest(_m: AuthEnableRequest, _w: Writer): void {}

export function encodeAuthEnableRequest(m: AuthEnableRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthEnableRequest(m), arena);
  prependAuthEnableRequest(m, w);
  return written(w);
}

export function writeAuthEnableRequest(m: AuthEnableRequest, w: Writer): void {
  const end = w.at + sizeAuthEnableRequest(m);
  w.at = end;
  prependAuthEnableRequest(m, w);
  w.at = end;
}

export function decodeAuthEnableRequest(bytes: Uint8Array): AuthEnableRequest {
  const m = newAuthEnableRequest();
  mergeAuthEnableRequest(m, new Reader(bytes));
  return m;
}

export function mergeAuthEnableRequest(_m: AuthEnableRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    r.skip(tag);
  }
}

export const AuthEnableRequestDescription: DescriptionOf<AuthEnableRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthEnableRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthEnableRequest,
  encode: encodeAuthEnableRequest,
  decode: decodeAuthEnableRequest,
  fields: () => [],
});

export interface AuthDisableRequest {
}

export function newAuthDisableRequest(_init?: Partial<AuthDisableRequest>): AuthDisableRequest {
  return {};
}

export function sizeAuthDisableRequest(_m: AuthDisableRequest): number {
  return 0;
}

export function prependAuthDisableRequest(_m: AuthDisableRequest, _w: Writer): void {}

export function encodeAuthDisableRequest(m: AuthDisableRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthDisableRequest(m), arena);
  prependAuthDisableRequest(m, w);
  return written(w);
}

export function writeAuthDisableRequest(m: AuthDisableRequest, w: Writer): void {
  const end = w.at + sizeAuthDisableRequest(m);
  w.at = end;
  prependAuthDisableRequest(m, w);
  w.at = end;
}

export function decodeAuthDisableRequest(bytes: Uint8Array): AuthDisableRequest {
  const m = newAuthDisableRequest();
  mergeAuthDisableRequest(m, new Reader(bytes));
  return m;
}

export function mergeAuthDisableRequest(_m: AuthDisableRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    r.skip(tag);
  }
}

export const AuthDisableRequestDescription: DescriptionOf<AuthDisableRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthDisableRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthDisableRequest,
  encode: encodeAuthDisableRequest,
  decode: decodeAuthDisableRequest,
  fields: () => [],
});

export interface AuthStatusRequest {
}

export function newAuthStatusRequest(_init?: Partial<AuthStatusRequest>): AuthStatusRequest {
  return {};
}

export function sizeAuthStatusRequest(_m: AuthStatusRequest): number {
  return 0;
}

export function prependAuthStatusRequest(_m: AuthStatusRequest, _w: Writer): void {}

export function encodeAuthStatusRequest(m: AuthStatusRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthStatusRequest(m), arena);
  prependAuthStatusRequest(m, w);
  return written(w);
}

export function writeAuthStatusRequest(m: AuthStatusRequest, w: Writer): void {
  const end = w.at + sizeAuthStatusRequest(m);
  w.at = end;
  prependAuthStatusRequest(m, w);
  w.at = end;
}

export function decodeAuthStatusRequest(bytes: Uint8Array): AuthStatusRequest {
  const m = newAuthStatusRequest();
  mergeAuthStatusRequest(m, new Reader(bytes));
  return m;
}

export function mergeAuthStatusRequest(_m: AuthStatusRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    r.skip(tag);
  }
}

export const AuthStatusRequestDescription: DescriptionOf<AuthStatusRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthStatusRequest',
  syntax: 'proto3',
  since: '3.5',
  create: newAuthStatusRequest,
  encode: encodeAuthStatusRequest,
  decode: decodeAuthStatusRequest,
  fields: () => [],
});

export interface AuthenticateRequest {
  name: string;
  password: string;
}

export function newAuthenticateRequest(init?: Partial<AuthenticateRequest>): AuthenticateRequest {
  if (init === undefined) {
    return {
      name: '',
      password: '',
    };
  }
  return {
    name: init.name ?? '',
    password: init.password ?? '',
  };
}

export function sizeAuthenticateRequest(m: AuthenticateRequest): number {
  let n = 0;
  if (m.name.length !== 0) n += 1 + sizeBlock(sizeText(m.name));
  if (m.password.length !== 0) n += 1 + sizeBlock(sizeText(m.password));
  return n;
}

export function prependAuthenticateRequest(m: AuthenticateRequest, w: Writer): void {
  if (m.password.length !== 0) {
    w.text(m.password);
    w.byte(18);
  }
  if (m.name.length !== 0) {
    w.text(m.name);
    w.byte(10);
  }
}

export function encodeAuthenticateRequest(m: AuthenticateRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthenticateRequest(m), arena);
  prependAuthenticateRequest(m, w);
  return written(w);
}

export function writeAuthenticateRequest(m: AuthenticateRequest, w: Writer): void {
  const end = w.at + sizeAuthenticateRequest(m);
  w.at = end;
  prependAuthenticateRequest(m, w);
  w.at = end;
}

export function decodeAuthenticateRequest(bytes: Uint8Array): AuthenticateRequest {
  const m = newAuthenticateRequest();
  mergeAuthenticateRequest(m, new Reader(bytes));
  return m;
}

export function mergeAuthenticateRequest(m: AuthenticateRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.name = r.text();
        break;
      }
      case 18: {
        m.password = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const AuthenticateRequestDescription: DescriptionOf<AuthenticateRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthenticateRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthenticateRequest,
  encode: encodeAuthenticateRequest,
  decode: decodeAuthenticateRequest,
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
      name: 'password',
      jsonName: 'password',
      property: 'password',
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

export interface AuthUserAddRequest {
  name: string;
  password: string;
  options: UserAddOptions | undefined;
  hashedPassword: string;
}

export function newAuthUserAddRequest(init?: Partial<AuthUserAddRequest>): AuthUserAddRequest {
  if (init === undefined) {
    return {
      name: '',
      password: '',
      options: undefined,
      hashedPassword: '',
    };
  }
  return {
    name: init.name ?? '',
    password: init.password ?? '',
    options: init.options,
    hashedPassword: init.hashedPassword ?? '',
  };
}

export function sizeAuthUserAddRequest(m: AuthUserAddRequest): number {
  let n = 0;
  if (m.name.length !== 0) n += 1 + sizeBlock(sizeText(m.name));
  if (m.password.length !== 0) n += 1 + sizeBlock(sizeText(m.password));
  if (m.options !== undefined) n += 1 + sizeBlock(sizeUserAddOptions(m.options));
  if (m.hashedPassword.length !== 0) n += 1 + sizeBlock(sizeText(m.hashedPassword));
  return n;
}

export function prependAuthUserAddRequest(m: AuthUserAddRequest, w: Writer): void {
  if (m.hashedPassword.length !== 0) {
    w.text(m.hashedPassword);
    w.byte(34);
  }
  if (m.options !== undefined) {
    const end = w.at;
    prependUserAddOptions(m.options, w);
    w.varint(end - w.at);
    w.byte(26);
  }
  if (m.password.length !== 0) {
    w.text(m.password);
    w.byte(18);
  }
  if (m.name.length !== 0) {
    w.text(m.name);
    w.byte(10);
  }
}

export function encodeAuthUserAddRequest(m: AuthUserAddRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthUserAddRequest(m), arena);
  prependAuthUserAddRequest(m, w);
  return written(w);
}

export function writeAuthUserAddRequest(m: AuthUserAddRequest, w: Writer): void {
  const end = w.at + sizeAuthUserAddRequest(m);
  w.at = end;
  prependAuthUserAddRequest(m, w);
  w.at = end;
}

export function decodeAuthUserAddRequest(bytes: Uint8Array): AuthUserAddRequest {
  const m = newAuthUserAddRequest();
  mergeAuthUserAddRequest(m, new Reader(bytes));
  return m;
}

export function mergeAuthUserAddRequest(m: AuthUserAddRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.name = r.text();
        break;
      }
      case 18: {
        m.password = r.text();
        break;
      }
      case 26: {
        const end = r.open();
        const value = m.options ?? newUserAddOptions();
        m.options = value;
        mergeUserAddOptions(value, r);
        r.close(end);
        break;
      }
      case 34: {
        m.hashedPassword = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const AuthUserAddRequestDescription: DescriptionOf<AuthUserAddRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthUserAddRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthUserAddRequest,
  encode: encodeAuthUserAddRequest,
  decode: decodeAuthUserAddRequest,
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
      name: 'password',
      jsonName: 'password',
      property: 'password',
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
      name: 'options',
      jsonName: 'options',
      property: 'options',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => UserAddOptionsDescription,
      enumeration: undefined,
      since: '3.4',
    },
    {
      number: 4,
      name: 'hashedPassword',
      jsonName: 'hashedPassword',
      property: 'hashedPassword',
      type: 'string',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.5',
    },
  ],
});

export interface AuthUserGetRequest {
  name: string;
}

export function newAuthUserGetRequest(init?: Partial<AuthUserGetRequest>): AuthUserGetRequest {
  if (init === undefined) {
    return {
      name: '',
    };
  }
  return {
    name: init.name ?? '',
  };
}

export function sizeAuthUserGetRequest(m: AuthUserGetRequest): number {
  let n = 0;
  if (m.name.length !== 0) n += 1 + sizeBlock(sizeText(m.name));
  return n;
}

export function prependAuthUserGetRequest(m: AuthUserGetRequest, w: Writer): void {
  if (m.name.length !== 0) {
    w.text(m.name);
    w.byte(10);
  }
}

export function encodeAuthUserGetRequest(m: AuthUserGetRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthUserGetRequest(m), arena);
  prependAuthUserGetRequest(m, w);
  return written(w);
}

export function writeAuthUserGetRequest(m: AuthUserGetRequest, w: Writer): void {
  const end = w.at + sizeAuthUserGetRequest(m);
  w.at = end;
  prependAuthUserGetRequest(m, w);
  w.at = end;
}

export function decodeAuthUserGetRequest(bytes: Uint8Array): AuthUserGetRequest {
  const m = newAuthUserGetRequest();
  mergeAuthUserGetRequest(m, new Reader(bytes));
  return m;
}

export function mergeAuthUserGetRequest(m: AuthUserGetRequest, r: Reader): void {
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

export const AuthUserGetRequestDescription: DescriptionOf<AuthUserGetRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthUserGetRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthUserGetRequest,
  encode: encodeAuthUserGetRequest,
  decode: decodeAuthUserGetRequest,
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

export interface AuthUserDeleteRequest {
  name: string;
}

export function newAuthUserDeleteRequest(init?: Partial<AuthUserDeleteRequest>): AuthUserDeleteRequest {
  if (init === undefined) {
    return {
      name: '',
    };
  }
  return {
    name: init.name ?? '',
  };
}

export function sizeAuthUserDeleteRequest(m: AuthUserDeleteRequest): number {
  let n = 0;
  if (m.name.length !== 0) n += 1 + sizeBlock(sizeText(m.name));
  return n;
}

export function prependAuthUserDeleteRequest(m: AuthUserDeleteRequest, w: Writer): void {
  if (m.name.length !== 0) {
    w.text(m.name);
    w.byte(10);
  }
}

export function encodeAuthUserDeleteRequest(m: AuthUserDeleteRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthUserDeleteRequest(m), arena);
  prependAuthUserDeleteRequest(m, w);
  return written(w);
}

export function writeAuthUserDeleteRequest(m: AuthUserDeleteRequest, w: Writer): void {
  const end = w.at + sizeAuthUserDeleteRequest(m);
  w.at = end;
  prependAuthUserDeleteRequest(m, w);
  w.at = end;
}

export function decodeAuthUserDeleteRequest(bytes: Uint8Array): AuthUserDeleteRequest {
  const m = newAuthUserDeleteRequest();
  mergeAuthUserDeleteRequest(m, new Reader(bytes));
  return m;
}

export function mergeAuthUserDeleteRequest(m: AuthUserDeleteRequest, r: Reader): void {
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

export const AuthUserDeleteRequestDescription: DescriptionOf<AuthUserDeleteRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthUserDeleteRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthUserDeleteRequest,
  encode: encodeAuthUserDeleteRequest,
  decode: decodeAuthUserDeleteRequest,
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

export interface AuthUserChangePasswordRequest {
  name: string;
  password: string;
  hashedPassword: string;
}

export function newAuthUserChangePasswordRequest(init?: Partial<AuthUserChangePasswordRequest>): AuthUserChangePasswordRequest {
  if (init === undefined) {
    return {
      name: '',
      password: '',
      hashedPassword: '',
    };
  }
  return {
    name: init.name ?? '',
    password: init.password ?? '',
    hashedPassword: init.hashedPassword ?? '',
  };
}

export function sizeAuthUserChangePasswordRequest(m: AuthUserChangePasswordRequest): number {
  let n = 0;
  if (m.name.length !== 0) n += 1 + sizeBlock(sizeText(m.name));
  if (m.password.length !== 0) n += 1 + sizeBlock(sizeText(m.password));
  if (m.hashedPassword.length !== 0) n += 1 + sizeBlock(sizeText(m.hashedPassword));
  return n;
}

export function prependAuthUserChangePasswordRequest(m: AuthUserChangePasswordRequest, w: Writer): void {
  if (m.hashedPassword.length !== 0) {
    w.text(m.hashedPassword);
    w.byte(26);
  }
  if (m.password.length !== 0) {
    w.text(m.password);
    w.byte(18);
  }
  if (m.name.length !== 0) {
    w.text(m.name);
    w.byte(10);
  }
}

export function encodeAuthUserChangePasswordRequest(m: AuthUserChangePasswordRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthUserChangePasswordRequest(m), arena);
  prependAuthUserChangePasswordRequest(m, w);
  return written(w);
}

export function writeAuthUserChangePasswordRequest(m: AuthUserChangePasswordRequest, w: Writer): void {
  const end = w.at + sizeAuthUserChangePasswordRequest(m);
  w.at = end;
  prependAuthUserChangePasswordRequest(m, w);
  w.at = end;
}

export function decodeAuthUserChangePasswordRequest(bytes: Uint8Array): AuthUserChangePasswordRequest {
  const m = newAuthUserChangePasswordRequest();
  mergeAuthUserChangePasswordRequest(m, new Reader(bytes));
  return m;
}

export function mergeAuthUserChangePasswordRequest(m: AuthUserChangePasswordRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.name = r.text();
        break;
      }
      case 18: {
        m.password = r.text();
        break;
      }
      case 26: {
        m.hashedPassword = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const AuthUserChangePasswordRequestDescription: DescriptionOf<AuthUserChangePasswordRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthUserChangePasswordRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthUserChangePasswordRequest,
  encode: encodeAuthUserChangePasswordRequest,
  decode: decodeAuthUserChangePasswordRequest,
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
      name: 'password',
      jsonName: 'password',
      property: 'password',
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
      name: 'hashedPassword',
      jsonName: 'hashedPassword',
      property: 'hashedPassword',
      type: 'string',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.5',
    },
  ],
});

export interface AuthUserGrantRoleRequest {
  user: string;
  role: string;
}

export function newAuthUserGrantRoleRequest(init?: Partial<AuthUserGrantRoleRequest>): AuthUserGrantRoleRequest {
  if (init === undefined) {
    return {
      user: '',
      role: '',
    };
  }
  return {
    user: init.user ?? '',
    role: init.role ?? '',
  };
}

export function sizeAuthUserGrantRoleRequest(m: AuthUserGrantRoleRequest): number {
  let n = 0;
  if (m.user.length !== 0) n += 1 + sizeBlock(sizeText(m.user));
  if (m.role.length !== 0) n += 1 + sizeBlock(sizeText(m.role));
  return n;
}

export function prependAuthUserGrantRoleRequest(m: AuthUserGrantRoleRequest, w: Writer): void {
  if (m.role.length !== 0) {
    w.text(m.role);
    w.byte(18);
  }
  if (m.user.length !== 0) {
    w.text(m.user);
    w.byte(10);
  }
}

export function encodeAuthUserGrantRoleRequest(m: AuthUserGrantRoleRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthUserGrantRoleRequest(m), arena);
  prependAuthUserGrantRoleRequest(m, w);
  return written(w);
}

export function writeAuthUserGrantRoleRequest(m: AuthUserGrantRoleRequest, w: Writer): void {
  const end = w.at + sizeAuthUserGrantRoleRequest(m);
  w.at = end;
  prependAuthUserGrantRoleRequest(m, w);
  w.at = end;
}

export function decodeAuthUserGrantRoleRequest(bytes: Uint8Array): AuthUserGrantRoleRequest {
  const m = newAuthUserGrantRoleRequest();
  mergeAuthUserGrantRoleRequest(m, new Reader(bytes));
  return m;
}

export function mergeAuthUserGrantRoleRequest(m: AuthUserGrantRoleRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.user = r.text();
        break;
      }
      case 18: {
        m.role = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const AuthUserGrantRoleRequestDescription: DescriptionOf<AuthUserGrantRoleRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthUserGrantRoleRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthUserGrantRoleRequest,
  encode: encodeAuthUserGrantRoleRequest,
  decode: decodeAuthUserGrantRoleRequest,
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
      name: 'role',
      jsonName: 'role',
      property: 'role',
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

export interface AuthUserRevokeRoleRequest {
  name: string;
  role: string;
}

export function newAuthUserRevokeRoleRequest(init?: Partial<AuthUserRevokeRoleRequest>): AuthUserRevokeRoleRequest {
  if (init === undefined) {
    return {
      name: '',
      role: '',
    };
  }
  return {
    name: init.name ?? '',
    role: init.role ?? '',
  };
}

export function sizeAuthUserRevokeRoleRequest(m: AuthUserRevokeRoleRequest): number {
  let n = 0;
  if (m.name.length !== 0) n += 1 + sizeBlock(sizeText(m.name));
  if (m.role.length !== 0) n += 1 + sizeBlock(sizeText(m.role));
  return n;
}

export function prependAuthUserRevokeRoleRequest(m: AuthUserRevokeRoleRequest, w: Writer): void {
  if (m.role.length !== 0) {
    w.text(m.role);
    w.byte(18);
  }
  if (m.name.length !== 0) {
    w.text(m.name);
    w.byte(10);
  }
}

export function encodeAuthUserRevokeRoleRequest(m: AuthUserRevokeRoleRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthUserRevokeRoleRequest(m), arena);
  prependAuthUserRevokeRoleRequest(m, w);
  return written(w);
}

export function writeAuthUserRevokeRoleRequest(m: AuthUserRevokeRoleRequest, w: Writer): void {
  const end = w.at + sizeAuthUserRevokeRoleRequest(m);
  w.at = end;
  prependAuthUserRevokeRoleRequest(m, w);
  w.at = end;
}

export function decodeAuthUserRevokeRoleRequest(bytes: Uint8Array): AuthUserRevokeRoleRequest {
  const m = newAuthUserRevokeRoleRequest();
  mergeAuthUserRevokeRoleRequest(m, new Reader(bytes));
  return m;
}

export function mergeAuthUserRevokeRoleRequest(m: AuthUserRevokeRoleRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.name = r.text();
        break;
      }
      case 18: {
        m.role = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const AuthUserRevokeRoleRequestDescription: DescriptionOf<AuthUserRevokeRoleRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthUserRevokeRoleRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthUserRevokeRoleRequest,
  encode: encodeAuthUserRevokeRoleRequest,
  decode: decodeAuthUserRevokeRoleRequest,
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
      name: 'role',
      jsonName: 'role',
      property: 'role',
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

export interface AuthRoleAddRequest {
  name: string;
}

export function newAuthRoleAddRequest(init?: Partial<AuthRoleAddRequest>): AuthRoleAddRequest {
  if (init === undefined) {
    return {
      name: '',
    };
  }
  return {
    name: init.name ?? '',
  };
}

export function sizeAuthRoleAddRequest(m: AuthRoleAddRequest): number {
  let n = 0;
  if (m.name.length !== 0) n += 1 + sizeBlock(sizeText(m.name));
  return n;
}

export function prependAuthRoleAddRequest(m: AuthRoleAddRequest, w: Writer): void {
  if (m.name.length !== 0) {
    w.text(m.name);
    w.byte(10);
  }
}

export function encodeAuthRoleAddRequest(m: AuthRoleAddRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthRoleAddRequest(m), arena);
  prependAuthRoleAddRequest(m, w);
  return written(w);
}

export function writeAuthRoleAddRequest(m: AuthRoleAddRequest, w: Writer): void {
  const end = w.at + sizeAuthRoleAddRequest(m);
  w.at = end;
  prependAuthRoleAddRequest(m, w);
  w.at = end;
}

export function decodeAuthRoleAddRequest(bytes: Uint8Array): AuthRoleAddRequest {
  const m = newAuthRoleAddRequest();
  mergeAuthRoleAddRequest(m, new Reader(bytes));
  return m;
}

export function mergeAuthRoleAddRequest(m: AuthRoleAddRequest, r: Reader): void {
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

export const AuthRoleAddRequestDescription: DescriptionOf<AuthRoleAddRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthRoleAddRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthRoleAddRequest,
  encode: encodeAuthRoleAddRequest,
  decode: decodeAuthRoleAddRequest,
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

export interface AuthRoleGetRequest {
  role: string;
}

export function newAuthRoleGetRequest(init?: Partial<AuthRoleGetRequest>): AuthRoleGetRequest {
  if (init === undefined) {
    return {
      role: '',
    };
  }
  return {
    role: init.role ?? '',
  };
}

export function sizeAuthRoleGetRequest(m: AuthRoleGetRequest): number {
  let n = 0;
  if (m.role.length !== 0) n += 1 + sizeBlock(sizeText(m.role));
  return n;
}

export function prependAuthRoleGetRequest(m: AuthRoleGetRequest, w: Writer): void {
  if (m.role.length !== 0) {
    w.text(m.role);
    w.byte(10);
  }
}

export function encodeAuthRoleGetRequest(m: AuthRoleGetRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthRoleGetRequest(m), arena);
  prependAuthRoleGetRequest(m, w);
  return written(w);
}

export function writeAuthRoleGetRequest(m: AuthRoleGetRequest, w: Writer): void {
  const end = w.at + sizeAuthRoleGetRequest(m);
  w.at = end;
  prependAuthRoleGetRequest(m, w);
  w.at = end;
}

export function decodeAuthRoleGetRequest(bytes: Uint8Array): AuthRoleGetRequest {
  const m = newAuthRoleGetRequest();
  mergeAuthRoleGetRequest(m, new Reader(bytes));
  return m;
}

export function mergeAuthRoleGetRequest(m: AuthRoleGetRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.role = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const AuthRoleGetRequestDescription: DescriptionOf<AuthRoleGetRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthRoleGetRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthRoleGetRequest,
  encode: encodeAuthRoleGetRequest,
  decode: decodeAuthRoleGetRequest,
  fields: () => [
    {
      number: 1,
      name: 'role',
      jsonName: 'role',
      property: 'role',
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

export interface AuthUserListRequest {
}

export function newAuthUserListRequest(_init?: Partial<AuthUserListRequest>): AuthUserListRequest {
  return {};
}

export function sizeAuthUserListRequest(_m: AuthUserListRequest): number {
  return 0;
}

export function prependAuthUserListRequest(_m: AuthUserListRequest, _w: Writer): void {}

export function encodeAuthUserListRequest(m: AuthUserListRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthUserListRequest(m), arena);
  prependAuthUserListRequest(m, w);
  return written(w);
}

export function writeAuthUserListRequest(m: AuthUserListRequest, w: Writer): void {
  const end = w.at + sizeAuthUserListRequest(m);
  w.at = end;
  prependAuthUserListRequest(m, w);
  w.at = end;
}

export function decodeAuthUserListRequest(bytes: Uint8Array): AuthUserListRequest {
  const m = newAuthUserListRequest();
  mergeAuthUserListRequest(m, new Reader(bytes));
  return m;
}

export function mergeAuthUserListRequest(_m: AuthUserListRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    r.skip(tag);
  }
}

export const AuthUserListRequestDescription: DescriptionOf<AuthUserListRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthUserListRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthUserListRequest,
  encode: encodeAuthUserListRequest,
  decode: decodeAuthUserListRequest,
  fields: () => [],
});

export interface AuthRoleListRequest {
}

export function newAuthRoleListRequest(_init?: Partial<AuthRoleListRequest>): AuthRoleListRequest {
  return {};
}

export function sizeAuthRoleListRequest(_m: AuthRoleListRequest): number {
  return 0;
}

export function prependAuthRoleListRequest(_m: AuthRoleListRequest, _w: Writer): void {}

export function encodeAuthRoleListRequest(m: AuthRoleListRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthRoleListRequest(m), arena);
  prependAuthRoleListRequest(m, w);
  return written(w);
}

export function writeAuthRoleListRequest(m: AuthRoleListRequest, w: Writer): void {
  const end = w.at + sizeAuthRoleListRequest(m);
  w.at = end;
  prependAuthRoleListRequest(m, w);
  w.at = end;
}

export function decodeAuthRoleListRequest(bytes: Uint8Array): AuthRoleListRequest {
  const m = newAuthRoleListRequest();
  mergeAuthRoleListRequest(m, new Reader(bytes));
  return m;
}

export function mergeAuthRoleListRequest(_m: AuthRoleListRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    r.skip(tag);
  }
}

export const AuthRoleListRequestDescription: DescriptionOf<AuthRoleListRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthRoleListRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthRoleListRequest,
  encode: encodeAuthRoleListRequest,
  decode: decodeAuthRoleListRequest,
  fields: () => [],
});

export interface AuthRoleDeleteRequest {
  role: string;
}

export function newAuthRoleDeleteRequest(init?: Partial<AuthRoleDeleteRequest>): AuthRoleDeleteRequest {
  if (init === undefined) {
    return {
      role: '',
    };
  }
  return {
    role: init.role ?? '',
  };
}

export function sizeAuthRoleDeleteRequest(m: AuthRoleDeleteRequest): number {
  let n = 0;
  if (m.role.length !== 0) n += 1 + sizeBlock(sizeText(m.role));
  return n;
}

export function prependAuthRoleDeleteRequest(m: AuthRoleDeleteRequest, w: Writer): void {
  if (m.role.length !== 0) {
    w.text(m.role);
    w.byte(10);
  }
}

export function encodeAuthRoleDeleteRequest(m: AuthRoleDeleteRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthRoleDeleteRequest(m), arena);
  prependAuthRoleDeleteRequest(m, w);
  return written(w);
}

export function writeAuthRoleDeleteRequest(m: AuthRoleDeleteRequest, w: Writer): void {
  const end = w.at + sizeAuthRoleDeleteRequest(m);
  w.at = end;
  prependAuthRoleDeleteRequest(m, w);
  w.at = end;
}

export function decodeAuthRoleDeleteRequest(bytes: Uint8Array): AuthRoleDeleteRequest {
  const m = newAuthRoleDeleteRequest();
  mergeAuthRoleDeleteRequest(m, new Reader(bytes));
  return m;
}

export function mergeAuthRoleDeleteRequest(m: AuthRoleDeleteRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.role = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const AuthRoleDeleteRequestDescription: DescriptionOf<AuthRoleDeleteRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthRoleDeleteRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthRoleDeleteRequest,
  encode: encodeAuthRoleDeleteRequest,
  decode: decodeAuthRoleDeleteRequest,
  fields: () => [
    {
      number: 1,
      name: 'role',
      jsonName: 'role',
      property: 'role',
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

export interface AuthRoleGrantPermissionRequest {
  name: string;
  perm: Permission | undefined;
}

export function newAuthRoleGrantPermissionRequest(init?: Partial<AuthRoleGrantPermissionRequest>): AuthRoleGrantPermissionRequest {
  if (init === undefined) {
    return {
      name: '',
      perm: undefined,
    };
  }
  return {
    name: init.name ?? '',
    perm: init.perm,
  };
}

export function sizeAuthRoleGrantPermissionRequest(m: AuthRoleGrantPermissionRequest): number {
  let n = 0;
  if (m.name.length !== 0) n += 1 + sizeBlock(sizeText(m.name));
  if (m.perm !== undefined) n += 1 + sizeBlock(sizePermission(m.perm));
  return n;
}

export function prependAuthRoleGrantPermissionRequest(m: AuthRoleGrantPermissionRequest, w: Writer): void {
  if (m.perm !== undefined) {
    const end = w.at;
    prependPermission(m.perm, w);
    w.varint(end - w.at);
    w.byte(18);
  }
  if (m.name.length !== 0) {
    w.text(m.name);
    w.byte(10);
  }
}

export function encodeAuthRoleGrantPermissionRequest(m: AuthRoleGrantPermissionRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthRoleGrantPermissionRequest(m), arena);
  prependAuthRoleGrantPermissionRequest(m, w);
  return written(w);
}

export function writeAuthRoleGrantPermissionRequest(m: AuthRoleGrantPermissionRequest, w: Writer): void {
  const end = w.at + sizeAuthRoleGrantPermissionRequest(m);
  w.at = end;
  prependAuthRoleGrantPermissionRequest(m, w);
  w.at = end;
}

export function decodeAuthRoleGrantPermissionRequest(bytes: Uint8Array): AuthRoleGrantPermissionRequest {
  const m = newAuthRoleGrantPermissionRequest();
  mergeAuthRoleGrantPermissionRequest(m, new Reader(bytes));
  return m;
}

export function mergeAuthRoleGrantPermissionRequest(m: AuthRoleGrantPermissionRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.name = r.text();
        break;
      }
      case 18: {
        const end = r.open();
        const value = m.perm ?? newPermission();
        m.perm = value;
        mergePermission(value, r);
        r.close(end);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const AuthRoleGrantPermissionRequestDescription: DescriptionOf<AuthRoleGrantPermissionRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthRoleGrantPermissionRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthRoleGrantPermissionRequest,
  encode: encodeAuthRoleGrantPermissionRequest,
  decode: decodeAuthRoleGrantPermissionRequest,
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
      name: 'perm',
      jsonName: 'perm',
      property: 'perm',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => PermissionDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface AuthRoleRevokePermissionRequest {
  role: string;
  key: string;
  rangeEnd: string;
}

export function newAuthRoleRevokePermissionRequest(init?: Partial<AuthRoleRevokePermissionRequest>): AuthRoleRevokePermissionRequest {
  if (init === undefined) {
    return {
      role: '',
      key: '',
      rangeEnd: '',
    };
  }
  return {
    role: init.role ?? '',
    key: init.key ?? '',
    rangeEnd: init.rangeEnd ?? '',
  };
}

export function sizeAuthRoleRevokePermissionRequest(m: AuthRoleRevokePermissionRequest): number {
  let n = 0;
  if (m.role.length !== 0) n += 1 + sizeBlock(sizeText(m.role));
  if (m.key.length !== 0) n += 1 + sizeBlock(m.key.length);
  if (m.rangeEnd.length !== 0) n += 1 + sizeBlock(m.rangeEnd.length);
  return n;
}

export function prependAuthRoleRevokePermissionRequest(m: AuthRoleRevokePermissionRequest, w: Writer): void {
  if (m.rangeEnd.length !== 0) {
    w.key(m.rangeEnd);
    w.byte(26);
  }
  if (m.key.length !== 0) {
    w.key(m.key);
    w.byte(18);
  }
  if (m.role.length !== 0) {
    w.text(m.role);
    w.byte(10);
  }
}

export function encodeAuthRoleRevokePermissionRequest(m: AuthRoleRevokePermissionRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthRoleRevokePermissionRequest(m), arena);
  prependAuthRoleRevokePermissionRequest(m, w);
  return written(w);
}

export function writeAuthRoleRevokePermissionRequest(m: AuthRoleRevokePermissionRequest, w: Writer): void {
  const end = w.at + sizeAuthRoleRevokePermissionRequest(m);
  w.at = end;
  prependAuthRoleRevokePermissionRequest(m, w);
  w.at = end;
}

export function decodeAuthRoleRevokePermissionRequest(bytes: Uint8Array): AuthRoleRevokePermissionRequest {
  const m = newAuthRoleRevokePermissionRequest();
  mergeAuthRoleRevokePermissionRequest(m, new Reader(bytes));
  return m;
}

export function mergeAuthRoleRevokePermissionRequest(m: AuthRoleRevokePermissionRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.role = r.text();
        break;
      }
      case 18: {
        m.key = r.key();
        break;
      }
      case 26: {
        m.rangeEnd = r.key();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const AuthRoleRevokePermissionRequestDescription: DescriptionOf<AuthRoleRevokePermissionRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthRoleRevokePermissionRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthRoleRevokePermissionRequest,
  encode: encodeAuthRoleRevokePermissionRequest,
  decode: decodeAuthRoleRevokePermissionRequest,
  fields: () => [
    {
      number: 1,
      name: 'role',
      jsonName: 'role',
      property: 'role',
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
      name: 'range_end',
      jsonName: 'rangeEnd',
      property: 'rangeEnd',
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

export interface AuthEnableResponse {
  header: ResponseHeader | undefined;
}

export function newAuthEnableResponse(init?: Partial<AuthEnableResponse>): AuthEnableResponse {
  if (init === undefined) {
    return {
      header: undefined,
    };
  }
  return {
    header: init.header,
  };
}

export function sizeAuthEnableResponse(m: AuthEnableResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  return n;
}

export function prependAuthEnableResponse(m: AuthEnableResponse, w: Writer): void {
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeAuthEnableResponse(m: AuthEnableResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthEnableResponse(m), arena);
  prependAuthEnableResponse(m, w);
  return written(w);
}

export function writeAuthEnableResponse(m: AuthEnableResponse, w: Writer): void {
  const end = w.at + sizeAuthEnableResponse(m);
  w.at = end;
  prependAuthEnableResponse(m, w);
  w.at = end;
}

export function decodeAuthEnableResponse(bytes: Uint8Array): AuthEnableResponse {
  const m = newAuthEnableResponse();
  mergeAuthEnableResponse(m, new Reader(bytes));
  return m;
}

export function mergeAuthEnableResponse(m: AuthEnableResponse, r: Reader): void {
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

export const AuthEnableResponseDescription: DescriptionOf<AuthEnableResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthEnableResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthEnableResponse,
  encode: encodeAuthEnableResponse,
  decode: decodeAuthEnableResponse,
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

export interface AuthDisableResponse {
  header: ResponseHeader | undefined;
}

export function newAuthDisableResponse(init?: Partial<AuthDisableResponse>): AuthDisableResponse {
  if (init === undefined) {
    return {
      header: undefined,
    };
  }
  return {
    header: init.header,
  };
}

export function sizeAuthDisableResponse(m: AuthDisableResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  return n;
}

export function prependAuthDisableResponse(m: AuthDisableResponse, w: Writer): void {
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeAuthDisableResponse(m: AuthDisableResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthDisableResponse(m), arena);
  prependAuthDisableResponse(m, w);
  return written(w);
}

export function writeAuthDisableResponse(m: AuthDisableResponse, w: Writer): void {
  const end = w.at + sizeAuthDisableResponse(m);
  w.at = end;
  prependAuthDisableResponse(m, w);
  w.at = end;
}

export function decodeAuthDisableResponse(bytes: Uint8Array): AuthDisableResponse {
  const m = newAuthDisableResponse();
  mergeAuthDisableResponse(m, new Reader(bytes));
  return m;
}

export function mergeAuthDisableResponse(m: AuthDisableResponse, r: Reader): void {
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

export const AuthDisableResponseDescription: DescriptionOf<AuthDisableResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthDisableResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthDisableResponse,
  encode: encodeAuthDisableResponse,
  decode: decodeAuthDisableResponse,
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

export interface AuthStatusResponse {
  header: ResponseHeader | undefined;
  enabled: boolean;
  authRevision: number;
}

export function newAuthStatusResponse(init?: Partial<AuthStatusResponse>): AuthStatusResponse {
  if (init === undefined) {
    return {
      header: undefined,
      enabled: false,
      authRevision: 0,
    };
  }
  return {
    header: init.header,
    enabled: init.enabled ?? false,
    authRevision: init.authRevision ?? 0,
  };
}

export function sizeAuthStatusResponse(m: AuthStatusResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  if (m.enabled) n += 1 + 1;
  if (m.authRevision !== 0) n += 1 + sizeVarint(m.authRevision);
  return n;
}

export function prependAuthStatusResponse(m: AuthStatusResponse, w: Writer): void {
  if (m.authRevision !== 0) {
    w.varint(m.authRevision);
    w.byte(24);
  }
  if (m.enabled) {
    w.byte(m.enabled ? 1 : 0);
    w.byte(16);
  }
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeAuthStatusResponse(m: AuthStatusResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthStatusResponse(m), arena);
  prependAuthStatusResponse(m, w);
  return written(w);
}

export function writeAuthStatusResponse(m: AuthStatusResponse, w: Writer): void {
  const end = w.at + sizeAuthStatusResponse(m);
  w.at = end;
  prependAuthStatusResponse(m, w);
  w.at = end;
}

export function decodeAuthStatusResponse(bytes: Uint8Array): AuthStatusResponse {
  const m = newAuthStatusResponse();
  mergeAuthStatusResponse(m, new Reader(bytes));
  return m;
}

export function mergeAuthStatusResponse(m: AuthStatusResponse, r: Reader): void {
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
        m.enabled = r.bool();
        break;
      }
      case 24: {
        m.authRevision = r.unsignedCounter();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const AuthStatusResponseDescription: DescriptionOf<AuthStatusResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthStatusResponse',
  syntax: 'proto3',
  since: '3.5',
  create: newAuthStatusResponse,
  encode: encodeAuthStatusResponse,
  decode: decodeAuthStatusResponse,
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
      name: 'enabled',
      jsonName: 'enabled',
      property: 'enabled',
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
      number: 3,
      name: 'authRevision',
      jsonName: 'authRevision',
      property: 'authRevision',
      type: 'uint64',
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

export interface AuthenticateResponse {
  header: ResponseHeader | undefined;
  token: string;
}

export function newAuthenticateResponse(init?: Partial<AuthenticateResponse>): AuthenticateResponse {
  if (init === undefined) {
    return {
      header: undefined,
      token: '',
    };
  }
  return {
    header: init.header,
    token: init.token ?? '',
  };
}

export function sizeAuthenticateResponse(m: AuthenticateResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  if (m.token.length !== 0) n += 1 + sizeBlock(sizeText(m.token));
  return n;
}

export function prependAuthenticateResponse(m: AuthenticateResponse, w: Writer): void {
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

export function encodeAuthenticateResponse(m: AuthenticateResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthenticateResponse(m), arena);
  prependAuthenticateResponse(m, w);
  return written(w);
}

export function writeAuthenticateResponse(m: AuthenticateResponse, w: Writer): void {
  const end = w.at + sizeAuthenticateResponse(m);
  w.at = end;
  prependAuthenticateResponse(m, w);
  w.at = end;
}

export function decodeAuthenticateResponse(bytes: Uint8Array): AuthenticateResponse {
  const m = newAuthenticateResponse();
  mergeAuthenticateResponse(m, new Reader(bytes));
  return m;
}

export function mergeAuthenticateResponse(m: AuthenticateResponse, r: Reader): void {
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
      default:
        r.skip(tag);
    }
  }
}

export const AuthenticateResponseDescription: DescriptionOf<AuthenticateResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthenticateResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthenticateResponse,
  encode: encodeAuthenticateResponse,
  decode: decodeAuthenticateResponse,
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
  ],
});

export interface AuthUserAddResponse {
  header: ResponseHeader | undefined;
}

export function newAuthUserAddResponse(init?: Partial<AuthUserAddResponse>): AuthUserAddResponse {
  if (init === undefined) {
    return {
      header: undefined,
    };
  }
  return {
    header: init.header,
  };
}

export function sizeAuthUserAddResponse(m: AuthUserAddResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  return n;
}

export function prependAuthUserAddResponse(m: AuthUserAddResponse, w: Writer): void {
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeAuthUserAddResponse(m: AuthUserAddResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthUserAddResponse(m), arena);
  prependAuthUserAddResponse(m, w);
  return written(w);
}

export function writeAuthUserAddResponse(m: AuthUserAddResponse, w: Writer): void {
  const end = w.at + sizeAuthUserAddResponse(m);
  w.at = end;
  prependAuthUserAddResponse(m, w);
  w.at = end;
}

export function decodeAuthUserAddResponse(bytes: Uint8Array): AuthUserAddResponse {
  const m = newAuthUserAddResponse();
  mergeAuthUserAddResponse(m, new Reader(bytes));
  return m;
}

export function mergeAuthUserAddResponse(m: AuthUserAddResponse, r: Reader): void {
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

export const AuthUserAddResponseDescription: DescriptionOf<AuthUserAddResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthUserAddResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthUserAddResponse,
  encode: encodeAuthUserAddResponse,
  decode: decodeAuthUserAddResponse,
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

export interface AuthUserGetResponse {
  header: ResponseHeader | undefined;
  roles: string[];
}

export function newAuthUserGetResponse(init?: Partial<AuthUserGetResponse>): AuthUserGetResponse {
  if (init === undefined) {
    return {
      header: undefined,
      roles: [],
    };
  }
  return {
    header: init.header,
    roles: init.roles ?? [],
  };
}

export function sizeAuthUserGetResponse(m: AuthUserGetResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  for (let i = 0; i < m.roles.length; i++) {
    n += 1 + sizeBlock(sizeText((m.roles[i] as string)));
  }
  return n;
}

export function prependAuthUserGetResponse(m: AuthUserGetResponse, w: Writer): void {
  for (let i = m.roles.length - 1; i >= 0; i--) {
    w.text(m.roles[i] as string);
    w.byte(18);
  }
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeAuthUserGetResponse(m: AuthUserGetResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthUserGetResponse(m), arena);
  prependAuthUserGetResponse(m, w);
  return written(w);
}

export function writeAuthUserGetResponse(m: AuthUserGetResponse, w: Writer): void {
  const end = w.at + sizeAuthUserGetResponse(m);
  w.at = end;
  prependAuthUserGetResponse(m, w);
  w.at = end;
}

export function decodeAuthUserGetResponse(bytes: Uint8Array): AuthUserGetResponse {
  const m = newAuthUserGetResponse();
  mergeAuthUserGetResponse(m, new Reader(bytes));
  return m;
}

export function mergeAuthUserGetResponse(m: AuthUserGetResponse, r: Reader): void {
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
        m.roles.push(r.text());
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const AuthUserGetResponseDescription: DescriptionOf<AuthUserGetResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthUserGetResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthUserGetResponse,
  encode: encodeAuthUserGetResponse,
  decode: decodeAuthUserGetResponse,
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
      name: 'roles',
      jsonName: 'roles',
      property: 'roles',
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

export interface AuthUserDeleteResponse {
  header: ResponseHeader | undefined;
}

export function newAuthUserDeleteResponse(init?: Partial<AuthUserDeleteResponse>): AuthUserDeleteResponse {
  if (init === undefined) {
    return {
      header: undefined,
    };
  }
  return {
    header: init.header,
  };
}

export function sizeAuthUserDeleteResponse(m: AuthUserDeleteResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  return n;
}

export function prependAuthUserDeleteResponse(m: AuthUserDeleteResponse, w: Writer): void {
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeAuthUserDeleteResponse(m: AuthUserDeleteResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthUserDeleteResponse(m), arena);
  prependAuthUserDeleteResponse(m, w);
  return written(w);
}

export function writeAuthUserDeleteResponse(m: AuthUserDeleteResponse, w: Writer): void {
  const end = w.at + sizeAuthUserDeleteResponse(m);
  w.at = end;
  prependAuthUserDeleteResponse(m, w);
  w.at = end;
}

export function decodeAuthUserDeleteResponse(bytes: Uint8Array): AuthUserDeleteResponse {
  const m = newAuthUserDeleteResponse();
  mergeAuthUserDeleteResponse(m, new Reader(bytes));
  return m;
}

export function mergeAuthUserDeleteResponse(m: AuthUserDeleteResponse, r: Reader): void {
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

export const AuthUserDeleteResponseDescription: DescriptionOf<AuthUserDeleteResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthUserDeleteResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthUserDeleteResponse,
  encode: encodeAuthUserDeleteResponse,
  decode: decodeAuthUserDeleteResponse,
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

export interface AuthUserChangePasswordResponse {
  header: ResponseHeader | undefined;
}

export function newAuthUserChangePasswordResponse(init?: Partial<AuthUserChangePasswordResponse>): AuthUserChangePasswordResponse {
  if (init === undefined) {
    return {
      header: undefined,
    };
  }
  return {
    header: init.header,
  };
}

export function sizeAuthUserChangePasswordResponse(m: AuthUserChangePasswordResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  return n;
}

export function prependAuthUserChangePasswordResponse(m: AuthUserChangePasswordResponse, w: Writer): void {
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeAuthUserChangePasswordResponse(m: AuthUserChangePasswordResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthUserChangePasswordResponse(m), arena);
  prependAuthUserChangePasswordResponse(m, w);
  return written(w);
}

export function writeAuthUserChangePasswordResponse(m: AuthUserChangePasswordResponse, w: Writer): void {
  const end = w.at + sizeAuthUserChangePasswordResponse(m);
  w.at = end;
  prependAuthUserChangePasswordResponse(m, w);
  w.at = end;
}

export function decodeAuthUserChangePasswordResponse(bytes: Uint8Array): AuthUserChangePasswordResponse {
  const m = newAuthUserChangePasswordResponse();
  mergeAuthUserChangePasswordResponse(m, new Reader(bytes));
  return m;
}

export function mergeAuthUserChangePasswordResponse(m: AuthUserChangePasswordResponse, r: Reader): void {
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

export const AuthUserChangePasswordResponseDescription: DescriptionOf<AuthUserChangePasswordResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthUserChangePasswordResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthUserChangePasswordResponse,
  encode: encodeAuthUserChangePasswordResponse,
  decode: decodeAuthUserChangePasswordResponse,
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

export interface AuthUserGrantRoleResponse {
  header: ResponseHeader | undefined;
}

export function newAuthUserGrantRoleResponse(init?: Partial<AuthUserGrantRoleResponse>): AuthUserGrantRoleResponse {
  if (init === undefined) {
    return {
      header: undefined,
    };
  }
  return {
    header: init.header,
  };
}

export function sizeAuthUserGrantRoleResponse(m: AuthUserGrantRoleResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  return n;
}

export function prependAuthUserGrantRoleResponse(m: AuthUserGrantRoleResponse, w: Writer): void {
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeAuthUserGrantRoleResponse(m: AuthUserGrantRoleResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthUserGrantRoleResponse(m), arena);
  prependAuthUserGrantRoleResponse(m, w);
  return written(w);
}

export function writeAuthUserGrantRoleResponse(m: AuthUserGrantRoleResponse, w: Writer): void {
  const end = w.at + sizeAuthUserGrantRoleResponse(m);
  w.at = end;
  prependAuthUserGrantRoleResponse(m, w);
  w.at = end;
}

export function decodeAuthUserGrantRoleResponse(bytes: Uint8Array): AuthUserGrantRoleResponse {
  const m = newAuthUserGrantRoleResponse();
  mergeAuthUserGrantRoleResponse(m, new Reader(bytes));
  return m;
}

export function mergeAuthUserGrantRoleResponse(m: AuthUserGrantRoleResponse, r: Reader): void {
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

export const AuthUserGrantRoleResponseDescription: DescriptionOf<AuthUserGrantRoleResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthUserGrantRoleResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthUserGrantRoleResponse,
  encode: encodeAuthUserGrantRoleResponse,
  decode: decodeAuthUserGrantRoleResponse,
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

export interface AuthUserRevokeRoleResponse {
  header: ResponseHeader | undefined;
}

export function newAuthUserRevokeRoleResponse(init?: Partial<AuthUserRevokeRoleResponse>): AuthUserRevokeRoleResponse {
  if (init === undefined) {
    return {
      header: undefined,
    };
  }
  return {
    header: init.header,
  };
}

export function sizeAuthUserRevokeRoleResponse(m: AuthUserRevokeRoleResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  return n;
}

export function prependAuthUserRevokeRoleResponse(m: AuthUserRevokeRoleResponse, w: Writer): void {
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeAuthUserRevokeRoleResponse(m: AuthUserRevokeRoleResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthUserRevokeRoleResponse(m), arena);
  prependAuthUserRevokeRoleResponse(m, w);
  return written(w);
}

export function writeAuthUserRevokeRoleResponse(m: AuthUserRevokeRoleResponse, w: Writer): void {
  const end = w.at + sizeAuthUserRevokeRoleResponse(m);
  w.at = end;
  prependAuthUserRevokeRoleResponse(m, w);
  w.at = end;
}

export function decodeAuthUserRevokeRoleResponse(bytes: Uint8Array): AuthUserRevokeRoleResponse {
  const m = newAuthUserRevokeRoleResponse();
  mergeAuthUserRevokeRoleResponse(m, new Reader(bytes));
  return m;
}

export function mergeAuthUserRevokeRoleResponse(m: AuthUserRevokeRoleResponse, r: Reader): void {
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

export const AuthUserRevokeRoleResponseDescription: DescriptionOf<AuthUserRevokeRoleResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthUserRevokeRoleResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthUserRevokeRoleResponse,
  encode: encodeAuthUserRevokeRoleResponse,
  decode: decodeAuthUserRevokeRoleResponse,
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

export interface AuthRoleAddResponse {
  header: ResponseHeader | undefined;
}

export function newAuthRoleAddResponse(init?: Partial<AuthRoleAddResponse>): AuthRoleAddResponse {
  if (init === undefined) {
    return {
      header: undefined,
    };
  }
  return {
    header: init.header,
  };
}

export function sizeAuthRoleAddResponse(m: AuthRoleAddResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  return n;
}

export function prependAuthRoleAddResponse(m: AuthRoleAddResponse, w: Writer): void {
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeAuthRoleAddResponse(m: AuthRoleAddResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthRoleAddResponse(m), arena);
  prependAuthRoleAddResponse(m, w);
  return written(w);
}

export function writeAuthRoleAddResponse(m: AuthRoleAddResponse, w: Writer): void {
  const end = w.at + sizeAuthRoleAddResponse(m);
  w.at = end;
  prependAuthRoleAddResponse(m, w);
  w.at = end;
}

export function decodeAuthRoleAddResponse(bytes: Uint8Array): AuthRoleAddResponse {
  const m = newAuthRoleAddResponse();
  mergeAuthRoleAddResponse(m, new Reader(bytes));
  return m;
}

export function mergeAuthRoleAddResponse(m: AuthRoleAddResponse, r: Reader): void {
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

export const AuthRoleAddResponseDescription: DescriptionOf<AuthRoleAddResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthRoleAddResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthRoleAddResponse,
  encode: encodeAuthRoleAddResponse,
  decode: decodeAuthRoleAddResponse,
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

export interface AuthRoleGetResponse {
  header: ResponseHeader | undefined;
  perm: Permission[];
}

export function newAuthRoleGetResponse(init?: Partial<AuthRoleGetResponse>): AuthRoleGetResponse {
  if (init === undefined) {
    return {
      header: undefined,
      perm: [],
    };
  }
  return {
    header: init.header,
    perm: init.perm ?? [],
  };
}

export function sizeAuthRoleGetResponse(m: AuthRoleGetResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  for (let i = 0; i < m.perm.length; i++) {
    n += 1 + sizeBlock(sizePermission((m.perm[i] as Permission)));
  }
  return n;
}

export function prependAuthRoleGetResponse(m: AuthRoleGetResponse, w: Writer): void {
  for (let i = m.perm.length - 1; i >= 0; i--) {
    const end = w.at;
    prependPermission(m.perm[i] as Permission, w);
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

export function encodeAuthRoleGetResponse(m: AuthRoleGetResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthRoleGetResponse(m), arena);
  prependAuthRoleGetResponse(m, w);
  return written(w);
}

export function writeAuthRoleGetResponse(m: AuthRoleGetResponse, w: Writer): void {
  const end = w.at + sizeAuthRoleGetResponse(m);
  w.at = end;
  prependAuthRoleGetResponse(m, w);
  w.at = end;
}

export function decodeAuthRoleGetResponse(bytes: Uint8Array): AuthRoleGetResponse {
  const m = newAuthRoleGetResponse();
  mergeAuthRoleGetResponse(m, new Reader(bytes));
  return m;
}

export function mergeAuthRoleGetResponse(m: AuthRoleGetResponse, r: Reader): void {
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
        const value = newPermission();
        const end = r.open();
        mergePermission(value, r);
        r.close(end);
        m.perm.push(value);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const AuthRoleGetResponseDescription: DescriptionOf<AuthRoleGetResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthRoleGetResponse',
  syntax: 'proto3',
  since: undefined,
  create: newAuthRoleGetResponse,
  encode: encodeAuthRoleGetResponse,
  decode: decodeAuthRoleGetResponse,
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
      since: '3.0',
    },
    {
      number: 2,
      name: 'perm',
      jsonName: 'perm',
      property: 'perm',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => PermissionDescription,
      enumeration: undefined,
      since: '3.0',
    },
  ],
});

export interface AuthRoleListResponse {
  header: ResponseHeader | undefined;
  roles: string[];
}

export function newAuthRoleListResponse(init?: Partial<AuthRoleListResponse>): AuthRoleListResponse {
  if (init === undefined) {
    return {
      header: undefined,
      roles: [],
    };
  }
  return {
    header: init.header,
    roles: init.roles ?? [],
  };
}

export function sizeAuthRoleListResponse(m: AuthRoleListResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  for (let i = 0; i < m.roles.length; i++) {
    n += 1 + sizeBlock(sizeText((m.roles[i] as string)));
  }
  return n;
}

export function prependAuthRoleListResponse(m: AuthRoleListResponse, w: Writer): void {
  for (let i = m.roles.length - 1; i >= 0; i--) {
    w.text(m.roles[i] as string);
    w.byte(18);
  }
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeAuthRoleListResponse(m: AuthRoleListResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthRoleListResponse(m), arena);
  prependAuthRoleListResponse(m, w);
  return written(w);
}

export function writeAuthRoleListResponse(m: AuthRoleListResponse, w: Writer): void {
  const end = w.at + sizeAuthRoleListResponse(m);
  w.at = end;
  prependAuthRoleListResponse(m, w);
  w.at = end;
}

export function decodeAuthRoleListResponse(bytes: Uint8Array): AuthRoleListResponse {
  const m = newAuthRoleListResponse();
  mergeAuthRoleListResponse(m, new Reader(bytes));
  return m;
}

export function mergeAuthRoleListResponse(m: AuthRoleListResponse, r: Reader): void {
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
        m.roles.push(r.text());
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const AuthRoleListResponseDescription: DescriptionOf<AuthRoleListResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthRoleListResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthRoleListResponse,
  encode: encodeAuthRoleListResponse,
  decode: decodeAuthRoleListResponse,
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
      name: 'roles',
      jsonName: 'roles',
      property: 'roles',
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

export interface AuthUserListResponse {
  header: ResponseHeader | undefined;
  users: string[];
}

export function newAuthUserListResponse(init?: Partial<AuthUserListResponse>): AuthUserListResponse {
  if (init === undefined) {
    return {
      header: undefined,
      users: [],
    };
  }
  return {
    header: init.header,
    users: init.users ?? [],
  };
}

export function sizeAuthUserListResponse(m: AuthUserListResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  for (let i = 0; i < m.users.length; i++) {
    n += 1 + sizeBlock(sizeText((m.users[i] as string)));
  }
  return n;
}

export function prependAuthUserListResponse(m: AuthUserListResponse, w: Writer): void {
  for (let i = m.users.length - 1; i >= 0; i--) {
    w.text(m.users[i] as string);
    w.byte(18);
  }
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeAuthUserListResponse(m: AuthUserListResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthUserListResponse(m), arena);
  prependAuthUserListResponse(m, w);
  return written(w);
}

export function writeAuthUserListResponse(m: AuthUserListResponse, w: Writer): void {
  const end = w.at + sizeAuthUserListResponse(m);
  w.at = end;
  prependAuthUserListResponse(m, w);
  w.at = end;
}

export function decodeAuthUserListResponse(bytes: Uint8Array): AuthUserListResponse {
  const m = newAuthUserListResponse();
  mergeAuthUserListResponse(m, new Reader(bytes));
  return m;
}

export function mergeAuthUserListResponse(m: AuthUserListResponse, r: Reader): void {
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
        m.users.push(r.text());
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const AuthUserListResponseDescription: DescriptionOf<AuthUserListResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthUserListResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthUserListResponse,
  encode: encodeAuthUserListResponse,
  decode: decodeAuthUserListResponse,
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
  ],
});

export interface AuthRoleDeleteResponse {
  header: ResponseHeader | undefined;
}

export function newAuthRoleDeleteResponse(init?: Partial<AuthRoleDeleteResponse>): AuthRoleDeleteResponse {
  if (init === undefined) {
    return {
      header: undefined,
    };
  }
  return {
    header: init.header,
  };
}

export function sizeAuthRoleDeleteResponse(m: AuthRoleDeleteResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  return n;
}

export function prependAuthRoleDeleteResponse(m: AuthRoleDeleteResponse, w: Writer): void {
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeAuthRoleDeleteResponse(m: AuthRoleDeleteResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthRoleDeleteResponse(m), arena);
  prependAuthRoleDeleteResponse(m, w);
  return written(w);
}

export function writeAuthRoleDeleteResponse(m: AuthRoleDeleteResponse, w: Writer): void {
  const end = w.at + sizeAuthRoleDeleteResponse(m);
  w.at = end;
  prependAuthRoleDeleteResponse(m, w);
  w.at = end;
}

export function decodeAuthRoleDeleteResponse(bytes: Uint8Array): AuthRoleDeleteResponse {
  const m = newAuthRoleDeleteResponse();
  mergeAuthRoleDeleteResponse(m, new Reader(bytes));
  return m;
}

export function mergeAuthRoleDeleteResponse(m: AuthRoleDeleteResponse, r: Reader): void {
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

export const AuthRoleDeleteResponseDescription: DescriptionOf<AuthRoleDeleteResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthRoleDeleteResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthRoleDeleteResponse,
  encode: encodeAuthRoleDeleteResponse,
  decode: decodeAuthRoleDeleteResponse,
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

export interface AuthRoleGrantPermissionResponse {
  header: ResponseHeader | undefined;
}

export function newAuthRoleGrantPermissionResponse(init?: Partial<AuthRoleGrantPermissionResponse>): AuthRoleGrantPermissionResponse {
  if (init === undefined) {
    return {
      header: undefined,
    };
  }
  return {
    header: init.header,
  };
}

export function sizeAuthRoleGrantPermissionResponse(m: AuthRoleGrantPermissionResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  return n;
}

export function prependAuthRoleGrantPermissionResponse(m: AuthRoleGrantPermissionResponse, w: Writer): void {
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeAuthRoleGrantPermissionResponse(m: AuthRoleGrantPermissionResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthRoleGrantPermissionResponse(m), arena);
  prependAuthRoleGrantPermissionResponse(m, w);
  return written(w);
}

export function writeAuthRoleGrantPermissionResponse(m: AuthRoleGrantPermissionResponse, w: Writer): void {
  const end = w.at + sizeAuthRoleGrantPermissionResponse(m);
  w.at = end;
  prependAuthRoleGrantPermissionResponse(m, w);
  w.at = end;
}

export function decodeAuthRoleGrantPermissionResponse(bytes: Uint8Array): AuthRoleGrantPermissionResponse {
  const m = newAuthRoleGrantPermissionResponse();
  mergeAuthRoleGrantPermissionResponse(m, new Reader(bytes));
  return m;
}

export function mergeAuthRoleGrantPermissionResponse(m: AuthRoleGrantPermissionResponse, r: Reader): void {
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

export const AuthRoleGrantPermissionResponseDescription: DescriptionOf<AuthRoleGrantPermissionResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthRoleGrantPermissionResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthRoleGrantPermissionResponse,
  encode: encodeAuthRoleGrantPermissionResponse,
  decode: decodeAuthRoleGrantPermissionResponse,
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

export interface AuthRoleRevokePermissionResponse {
  header: ResponseHeader | undefined;
}

export function newAuthRoleRevokePermissionResponse(init?: Partial<AuthRoleRevokePermissionResponse>): AuthRoleRevokePermissionResponse {
  if (init === undefined) {
    return {
      header: undefined,
    };
  }
  return {
    header: init.header,
  };
}

export function sizeAuthRoleRevokePermissionResponse(m: AuthRoleRevokePermissionResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeBlock(sizeResponseHeader(m.header));
  return n;
}

export function prependAuthRoleRevokePermissionResponse(m: AuthRoleRevokePermissionResponse, w: Writer): void {
  if (m.header !== undefined) {
    const end = w.at;
    prependResponseHeader(m.header, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeAuthRoleRevokePermissionResponse(m: AuthRoleRevokePermissionResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAuthRoleRevokePermissionResponse(m), arena);
  prependAuthRoleRevokePermissionResponse(m, w);
  return written(w);
}

export function writeAuthRoleRevokePermissionResponse(m: AuthRoleRevokePermissionResponse, w: Writer): void {
  const end = w.at + sizeAuthRoleRevokePermissionResponse(m);
  w.at = end;
  prependAuthRoleRevokePermissionResponse(m, w);
  w.at = end;
}

export function decodeAuthRoleRevokePermissionResponse(bytes: Uint8Array): AuthRoleRevokePermissionResponse {
  const m = newAuthRoleRevokePermissionResponse();
  mergeAuthRoleRevokePermissionResponse(m, new Reader(bytes));
  return m;
}

export function mergeAuthRoleRevokePermissionResponse(m: AuthRoleRevokePermissionResponse, r: Reader): void {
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

export const AuthRoleRevokePermissionResponseDescription: DescriptionOf<AuthRoleRevokePermissionResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.AuthRoleRevokePermissionResponse',
  syntax: 'proto3',
  since: '3.0',
  create: newAuthRoleRevokePermissionResponse,
  encode: encodeAuthRoleRevokePermissionResponse,
  decode: decodeAuthRoleRevokePermissionResponse,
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

export interface RequestHeader {
  id: bigint;
  username: string;
  authRevision: number;
}

export function newRequestHeader(init?: Partial<RequestHeader>): RequestHeader {
  if (init === undefined) {
    return {
      id: 0n,
      username: '',
      authRevision: 0,
    };
  }
  return {
    id: init.id ?? 0n,
    username: init.username ?? '',
    authRevision: init.authRevision ?? 0,
  };
}

export function sizeRequestHeader(m: RequestHeader): number {
  let n = 0;
  if (m.id !== 0n) n += 1 + sizeIdentity(m.id);
  if (m.username.length !== 0) n += 1 + sizeBlock(sizeText(m.username));
  if (m.authRevision !== 0) n += 1 + sizeVarint(m.authRevision);
  return n;
}

export function prependRequestHeader(m: RequestHeader, w: Writer): void {
  if (m.authRevision !== 0) {
    w.varint(m.authRevision);
    w.byte(24);
  }
  if (m.username.length !== 0) {
    w.text(m.username);
    w.byte(18);
  }
  if (m.id !== 0n) {
    w.identity(m.id);
    w.byte(8);
  }
}

export function encodeRequestHeader(m: RequestHeader, arena?: Arena): Uint8Array {
  const w = writerOf(sizeRequestHeader(m), arena);
  prependRequestHeader(m, w);
  return written(w);
}

export function writeRequestHeader(m: RequestHeader, w: Writer): void {
  const end = w.at + sizeRequestHeader(m);
  w.at = end;
  prependRequestHeader(m, w);
  w.at = end;
}

export function decodeRequestHeader(bytes: Uint8Array): RequestHeader {
  const m = newRequestHeader();
  mergeRequestHeader(m, new Reader(bytes));
  return m;
}

export function mergeRequestHeader(m: RequestHeader, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.id = r.uint64();
        break;
      }
      case 18: {
        m.username = r.text();
        break;
      }
      case 24: {
        m.authRevision = r.unsignedCounter();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const RequestHeaderDescription: DescriptionOf<RequestHeader> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.RequestHeader',
  syntax: 'proto3',
  since: '3.0',
  create: newRequestHeader,
  encode: encodeRequestHeader,
  decode: decodeRequestHeader,
  fields: () => [
    {
      number: 1,
      name: 'ID',
      jsonName: 'ID',
      property: 'id',
      type: 'uint64',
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
      name: 'username',
      jsonName: 'username',
      property: 'username',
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
      name: 'auth_revision',
      jsonName: 'authRevision',
      property: 'authRevision',
      type: 'uint64',
      kind: 'counter',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: '3.1',
    },
  ],
});

export interface InternalRaftRequest {
  id: bigint;
  range: RangeRequest | undefined;
  put: PutRequest | undefined;
  deleteRange: DeleteRangeRequest | undefined;
  txn: TxnRequest | undefined;
  compaction: CompactionRequest | undefined;
  leaseGrant: LeaseGrantRequest | undefined;
  leaseRevoke: LeaseRevokeRequest | undefined;
  alarm: AlarmRequest | undefined;
  leaseCheckpoint: LeaseCheckpointRequest | undefined;
  header: RequestHeader | undefined;
  authEnable: AuthEnableRequest | undefined;
  authDisable: AuthDisableRequest | undefined;
  authenticate: InternalAuthenticateRequest | undefined;
  authStatus: AuthStatusRequest | undefined;
  authUserAdd: AuthUserAddRequest | undefined;
  authUserDelete: AuthUserDeleteRequest | undefined;
  authUserGet: AuthUserGetRequest | undefined;
  authUserChangePassword: AuthUserChangePasswordRequest | undefined;
  authUserGrantRole: AuthUserGrantRoleRequest | undefined;
  authUserRevokeRole: AuthUserRevokeRoleRequest | undefined;
  authUserList: AuthUserListRequest | undefined;
  authRoleList: AuthRoleListRequest | undefined;
  authRoleAdd: AuthRoleAddRequest | undefined;
  authRoleDelete: AuthRoleDeleteRequest | undefined;
  authRoleGet: AuthRoleGetRequest | undefined;
  authRoleGrantPermission: AuthRoleGrantPermissionRequest | undefined;
  authRoleRevokePermission: AuthRoleRevokePermissionRequest | undefined;
  clusterVersionSet: ClusterVersionSetRequest | undefined;
  clusterMemberAttrSet: ClusterMemberAttrSetRequest | undefined;
  downgradeInfoSet: DowngradeInfoSetRequest | undefined;
  downgradeVersionTest: DowngradeVersionTestRequest | undefined;
}

export function newInternalRaftRequest(init?: Partial<InternalRaftRequest>): InternalRaftRequest {
  if (init === undefined) {
    return {
      id: 0n,
      range: undefined,
      put: undefined,
      deleteRange: undefined,
      txn: undefined,
      compaction: undefined,
      leaseGrant: undefined,
      leaseRevoke: undefined,
      alarm: undefined,
      leaseCheckpoint: undefined,
      header: undefined,
      authEnable: undefined,
      authDisable: undefined,
      authenticate: undefined,
      authStatus: undefined,
      authUserAdd: undefined,
      authUserDelete: undefined,
      authUserGet: undefined,
      authUserChangePassword: undefined,
      authUserGrantRole: undefined,
      authUserRevokeRole: undefined,
      authUserList: undefined,
      authRoleList: undefined,
      authRoleAdd: undefined,
      authRoleDelete: undefined,
      authRoleGet: undefined,
      authRoleGrantPermission: undefined,
      authRoleRevokePermission: undefined,
      clusterVersionSet: undefined,
      clusterMemberAttrSet: undefined,
      downgradeInfoSet: undefined,
      downgradeVersionTest: undefined,
    };
  }
  return {
    id: init.id ?? 0n,
    range: init.range,
    put: init.put,
    deleteRange: init.deleteRange,
    txn: init.txn,
    compaction: init.compaction,
    leaseGrant: init.leaseGrant,
    leaseRevoke: init.leaseRevoke,
    alarm: init.alarm,
    leaseCheckpoint: init.leaseCheckpoint,
    header: init.header,
    authEnable: init.authEnable,
    authDisable: init.authDisable,
    authenticate: init.authenticate,
    authStatus: init.authStatus,
    authUserAdd: init.authUserAdd,
    authUserDelete: init.authUserDelete,
    authUserGet: init.authUserGet,
    authUserChangePassword: init.authUserChangePassword,
    authUserGrantRole: init.authUserGrantRole,
    authUserRevokeRole: init.authUserRevokeRole,
    authUserList: init.authUserList,
    authRoleList: init.authRoleList,
    authRoleAdd: init.authRoleAdd,
    authRoleDelete: init.authRoleDelete,
    authRoleGet: init.authRoleGet,
    authRoleGrantPermission: init.authRoleGrantPermission,
    authRoleRevokePermission: init.authRoleRevokePermission,
    clusterVersionSet: init.clusterVersionSet,
    clusterMemberAttrSet: init.clusterMemberAttrSet,
    downgradeInfoSet: init.downgradeInfoSet,
    downgradeVersionTest: init.downgradeVersionTest,
  };
}

export function sizeInternalRaftRequest(m: InternalRaftRequest): number {
  let n = 0;
  if (m.id !== 0n) n += 1 + sizeIdentity(m.id);
  if (m.range !== undefined) n += 1 + sizeBlock(sizeRangeRequest(m.range));
  if (m.put !== undefined) n += 1 + sizeBlock(sizePutRequest(m.put));
  if (m.deleteRange !== undefined) n += 1 + sizeBlock(sizeDeleteRangeRequest(m.deleteRange));
  if (m.txn !== undefined) n += 1 + sizeBlock(sizeTxnRequest(m.txn));
  if (m.compaction !== undefined) n += 1 + sizeBlock(sizeCompactionRequest(m.compaction));
  if (m.leaseGrant !== undefined) n += 1 + sizeBlock(sizeLeaseGrantRequest(m.leaseGrant));
  if (m.leaseRevoke !== undefined) n += 1 + sizeBlock(sizeLeaseRevokeRequest(m.leaseRevoke));
  if (m.alarm !== undefined) n += 1 + sizeBlock(sizeAlarmRequest(m.alarm));
  if (m.leaseCheckpoint !== undefined) n += 1 + sizeBlock(sizeLeaseCheckpointRequest(m.leaseCheckpoint));
  if (m.header !== undefined) n += 2 + sizeBlock(sizeRequestHeader(m.header));
  if (m.authEnable !== undefined) n += 2 + sizeBlock(sizeAuthEnableRequest(m.authEnable));
  if (m.authDisable !== undefined) n += 2 + sizeBlock(sizeAuthDisableRequest(m.authDisable));
  if (m.authenticate !== undefined) n += 2 + sizeBlock(sizeInternalAuthenticateRequest(m.authenticate));
  if (m.authStatus !== undefined) n += 2 + sizeBlock(sizeAuthStatusRequest(m.authStatus));
  if (m.authUserAdd !== undefined) n += 2 + sizeBlock(sizeAuthUserAddRequest(m.authUserAdd));
  if (m.authUserDelete !== undefined) n += 2 + sizeBlock(sizeAuthUserDeleteRequest(m.authUserDelete));
  if (m.authUserGet !== undefined) n += 2 + sizeBlock(sizeAuthUserGetRequest(m.authUserGet));
  if (m.authUserChangePassword !== undefined) n += 2 + sizeBlock(sizeAuthUserChangePasswordRequest(m.authUserChangePassword));
  if (m.authUserGrantRole !== undefined) n += 2 + sizeBlock(sizeAuthUserGrantRoleRequest(m.authUserGrantRole));
  if (m.authUserRevokeRole !== undefined) n += 2 + sizeBlock(sizeAuthUserRevokeRoleRequest(m.authUserRevokeRole));
  if (m.authUserList !== undefined) n += 2 + sizeBlock(sizeAuthUserListRequest(m.authUserList));
  if (m.authRoleList !== undefined) n += 2 + sizeBlock(sizeAuthRoleListRequest(m.authRoleList));
  if (m.authRoleAdd !== undefined) n += 2 + sizeBlock(sizeAuthRoleAddRequest(m.authRoleAdd));
  if (m.authRoleDelete !== undefined) n += 2 + sizeBlock(sizeAuthRoleDeleteRequest(m.authRoleDelete));
  if (m.authRoleGet !== undefined) n += 2 + sizeBlock(sizeAuthRoleGetRequest(m.authRoleGet));
  if (m.authRoleGrantPermission !== undefined) n += 2 + sizeBlock(sizeAuthRoleGrantPermissionRequest(m.authRoleGrantPermission));
  if (m.authRoleRevokePermission !== undefined) n += 2 + sizeBlock(sizeAuthRoleRevokePermissionRequest(m.authRoleRevokePermission));
  if (m.clusterVersionSet !== undefined) n += 2 + sizeBlock(sizeClusterVersionSetRequest(m.clusterVersionSet));
  if (m.clusterMemberAttrSet !== undefined) n += 2 + sizeBlock(sizeClusterMemberAttrSetRequest(m.clusterMemberAttrSet));
  if (m.downgradeInfoSet !== undefined) n += 2 + sizeBlock(sizeDowngradeInfoSetRequest(m.downgradeInfoSet));
  if (m.downgradeVersionTest !== undefined) n += 3 + sizeBlock(sizeDowngradeVersionTestRequest(m.downgradeVersionTest));
  return n;
}

export function prependInternalRaftRequest(m: InternalRaftRequest, w: Writer): void {
  if (m.downgradeVersionTest !== undefined) {
    const end = w.at;
    prependDowngradeVersionTestRequest(m.downgradeVersionTest, w);
    w.varint(end - w.at);
    w.varint(79202);
  }
  if (m.downgradeInfoSet !== undefined) {
    const end = w.at;
    prependDowngradeInfoSetRequest(m.downgradeInfoSet, w);
    w.varint(end - w.at);
    w.varint(10418);
  }
  if (m.clusterMemberAttrSet !== undefined) {
    const end = w.at;
    prependClusterMemberAttrSetRequest(m.clusterMemberAttrSet, w);
    w.varint(end - w.at);
    w.varint(10410);
  }
  if (m.clusterVersionSet !== undefined) {
    const end = w.at;
    prependClusterVersionSetRequest(m.clusterVersionSet, w);
    w.varint(end - w.at);
    w.varint(10402);
  }
  if (m.authRoleRevokePermission !== undefined) {
    const end = w.at;
    prependAuthRoleRevokePermissionRequest(m.authRoleRevokePermission, w);
    w.varint(end - w.at);
    w.varint(9634);
  }
  if (m.authRoleGrantPermission !== undefined) {
    const end = w.at;
    prependAuthRoleGrantPermissionRequest(m.authRoleGrantPermission, w);
    w.varint(end - w.at);
    w.varint(9626);
  }
  if (m.authRoleGet !== undefined) {
    const end = w.at;
    prependAuthRoleGetRequest(m.authRoleGet, w);
    w.varint(end - w.at);
    w.varint(9618);
  }
  if (m.authRoleDelete !== undefined) {
    const end = w.at;
    prependAuthRoleDeleteRequest(m.authRoleDelete, w);
    w.varint(end - w.at);
    w.varint(9610);
  }
  if (m.authRoleAdd !== undefined) {
    const end = w.at;
    prependAuthRoleAddRequest(m.authRoleAdd, w);
    w.varint(end - w.at);
    w.varint(9602);
  }
  if (m.authRoleList !== undefined) {
    const end = w.at;
    prependAuthRoleListRequest(m.authRoleList, w);
    w.varint(end - w.at);
    w.varint(8858);
  }
  if (m.authUserList !== undefined) {
    const end = w.at;
    prependAuthUserListRequest(m.authUserList, w);
    w.varint(end - w.at);
    w.varint(8850);
  }
  if (m.authUserRevokeRole !== undefined) {
    const end = w.at;
    prependAuthUserRevokeRoleRequest(m.authUserRevokeRole, w);
    w.varint(end - w.at);
    w.varint(8842);
  }
  if (m.authUserGrantRole !== undefined) {
    const end = w.at;
    prependAuthUserGrantRoleRequest(m.authUserGrantRole, w);
    w.varint(end - w.at);
    w.varint(8834);
  }
  if (m.authUserChangePassword !== undefined) {
    const end = w.at;
    prependAuthUserChangePasswordRequest(m.authUserChangePassword, w);
    w.varint(end - w.at);
    w.varint(8826);
  }
  if (m.authUserGet !== undefined) {
    const end = w.at;
    prependAuthUserGetRequest(m.authUserGet, w);
    w.varint(end - w.at);
    w.varint(8818);
  }
  if (m.authUserDelete !== undefined) {
    const end = w.at;
    prependAuthUserDeleteRequest(m.authUserDelete, w);
    w.varint(end - w.at);
    w.varint(8810);
  }
  if (m.authUserAdd !== undefined) {
    const end = w.at;
    prependAuthUserAddRequest(m.authUserAdd, w);
    w.varint(end - w.at);
    w.varint(8802);
  }
  if (m.authStatus !== undefined) {
    const end = w.at;
    prependAuthStatusRequest(m.authStatus, w);
    w.varint(end - w.at);
    w.varint(8106);
  }
  if (m.authenticate !== undefined) {
    const end = w.at;
    prependInternalAuthenticateRequest(m.authenticate, w);
    w.varint(end - w.at);
    w.varint(8098);
  }
  if (m.authDisable !== undefined) {
    const end = w.at;
    prependAuthDisableRequest(m.authDisable, w);
    w.varint(end - w.at);
    w.varint(8090);
  }
  if (m.authEnable !== undefined) {
    const end = w.at;
    prependAuthEnableRequest(m.authEnable, w);
    w.varint(end - w.at);
    w.varint(8002);
  }
  if (m.header !== undefined) {
    const end = w.at;
    prependRequestHeader(m.header, w);
    w.varint(end - w.at);
    w.varint(802);
  }
  if (m.leaseCheckpoint !== undefined) {
    const end = w.at;
    prependLeaseCheckpointRequest(m.leaseCheckpoint, w);
    w.varint(end - w.at);
    w.byte(90);
  }
  if (m.alarm !== undefined) {
    const end = w.at;
    prependAlarmRequest(m.alarm, w);
    w.varint(end - w.at);
    w.byte(82);
  }
  if (m.leaseRevoke !== undefined) {
    const end = w.at;
    prependLeaseRevokeRequest(m.leaseRevoke, w);
    w.varint(end - w.at);
    w.byte(74);
  }
  if (m.leaseGrant !== undefined) {
    const end = w.at;
    prependLeaseGrantRequest(m.leaseGrant, w);
    w.varint(end - w.at);
    w.byte(66);
  }
  if (m.compaction !== undefined) {
    const end = w.at;
    prependCompactionRequest(m.compaction, w);
    w.varint(end - w.at);
    w.byte(58);
  }
  if (m.txn !== undefined) {
    const end = w.at;
    prependTxnRequest(m.txn, w);
    w.varint(end - w.at);
    w.byte(50);
  }
  if (m.deleteRange !== undefined) {
    const end = w.at;
    prependDeleteRangeRequest(m.deleteRange, w);
    w.varint(end - w.at);
    w.byte(42);
  }
  if (m.put !== undefined) {
    const end = w.at;
    prependPutRequest(m.put, w);
    w.varint(end - w.at);
    w.byte(34);
  }
  if (m.range !== undefined) {
    const end = w.at;
    prependRangeRequest(m.range, w);
    w.varint(end - w.at);
    w.byte(26);
  }
  if (m.id !== 0n) {
    w.identity(m.id);
    w.byte(8);
  }
}

export function encodeInternalRaftRequest(m: InternalRaftRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeInternalRaftRequest(m), arena);
  prependInternalRaftRequest(m, w);
  return written(w);
}

export function writeInternalRaftRequest(m: InternalRaftRequest, w: Writer): void {
  const end = w.at + sizeInternalRaftRequest(m);
  w.at = end;
  prependInternalRaftRequest(m, w);
  w.at = end;
}

export function decodeInternalRaftRequest(bytes: Uint8Array): InternalRaftRequest {
  const m = newInternalRaftRequest();
  mergeInternalRaftRequest(m, new Reader(bytes));
  return m;
}

export function mergeInternalRaftRequest(m: InternalRaftRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.id = r.uint64();
        break;
      }
      case 26: {
        const end = r.open();
        const value = m.range ?? newRangeRequest();
        m.range = value;
        mergeRangeRequest(value, r);
        r.close(end);
        break;
      }
      case 34: {
        const end = r.open();
        const value = m.put ?? newPutRequest();
        m.put = value;
        mergePutRequest(value, r);
        r.close(end);
        break;
      }
      case 42: {
        const end = r.open();
        const value = m.deleteRange ?? newDeleteRangeRequest();
        m.deleteRange = value;
        mergeDeleteRangeRequest(value, r);
        r.close(end);
        break;
      }
      case 50: {
        const end = r.open();
        const value = m.txn ?? newTxnRequest();
        m.txn = value;
        mergeTxnRequest(value, r);
        r.close(end);
        break;
      }
      case 58: {
        const end = r.open();
        const value = m.compaction ?? newCompactionRequest();
        m.compaction = value;
        mergeCompactionRequest(value, r);
        r.close(end);
        break;
      }
      case 66: {
        const end = r.open();
        const value = m.leaseGrant ?? newLeaseGrantRequest();
        m.leaseGrant = value;
        mergeLeaseGrantRequest(value, r);
        r.close(end);
        break;
      }
      case 74: {
        const end = r.open();
        const value = m.leaseRevoke ?? newLeaseRevokeRequest();
        m.leaseRevoke = value;
        mergeLeaseRevokeRequest(value, r);
        r.close(end);
        break;
      }
      case 82: {
        const end = r.open();
        const value = m.alarm ?? newAlarmRequest();
        m.alarm = value;
        mergeAlarmRequest(value, r);
        r.close(end);
        break;
      }
      case 90: {
        const end = r.open();
        const value = m.leaseCheckpoint ?? newLeaseCheckpointRequest();
        m.leaseCheckpoint = value;
        mergeLeaseCheckpointRequest(value, r);
        r.close(end);
        break;
      }
      case 802: {
        const end = r.open();
        const value = m.header ?? newRequestHeader();
        m.header = value;
        mergeRequestHeader(value, r);
        r.close(end);
        break;
      }
      case 8002: {
        const end = r.open();
        const value = m.authEnable ?? newAuthEnableRequest();
        m.authEnable = value;
        mergeAuthEnableRequest(value, r);
        r.close(end);
        break;
      }
      case 8090: {
        const end = r.open();
        const value = m.authDisable ?? newAuthDisableRequest();
        m.authDisable = value;
        mergeAuthDisableRequest(value, r);
        r.close(end);
        break;
      }
      case 8098: {
        const end = r.open();
        const value = m.authenticate ?? newInternalAuthenticateRequest();
        m.authenticate = value;
        mergeInternalAuthenticateRequest(value, r);
        r.close(end);
        break;
      }
      case 8106: {
        const end = r.open();
        const value = m.authStatus ?? newAuthStatusRequest();
        m.authStatus = value;
        mergeAuthStatusRequest(value, r);
        r.close(end);
        break;
      }
      case 8802: {
        const end = r.open();
        const value = m.authUserAdd ?? newAuthUserAddRequest();
        m.authUserAdd = value;
        mergeAuthUserAddRequest(value, r);
        r.close(end);
        break;
      }
      case 8810: {
        const end = r.open();
        const value = m.authUserDelete ?? newAuthUserDeleteRequest();
        m.authUserDelete = value;
        mergeAuthUserDeleteRequest(value, r);
        r.close(end);
        break;
      }
      case 8818: {
        const end = r.open();
        const value = m.authUserGet ?? newAuthUserGetRequest();
        m.authUserGet = value;
        mergeAuthUserGetRequest(value, r);
        r.close(end);
        break;
      }
      case 8826: {
        const end = r.open();
        const value = m.authUserChangePassword ?? newAuthUserChangePasswordRequest();
        m.authUserChangePassword = value;
        mergeAuthUserChangePasswordRequest(value, r);
        r.close(end);
        break;
      }
      case 8834: {
        const end = r.open();
        const value = m.authUserGrantRole ?? newAuthUserGrantRoleRequest();
        m.authUserGrantRole = value;
        mergeAuthUserGrantRoleRequest(value, r);
        r.close(end);
        break;
      }
      case 8842: {
        const end = r.open();
        const value = m.authUserRevokeRole ?? newAuthUserRevokeRoleRequest();
        m.authUserRevokeRole = value;
        mergeAuthUserRevokeRoleRequest(value, r);
        r.close(end);
        break;
      }
      case 8850: {
        const end = r.open();
        const value = m.authUserList ?? newAuthUserListRequest();
        m.authUserList = value;
        mergeAuthUserListRequest(value, r);
        r.close(end);
        break;
      }
      case 8858: {
        const end = r.open();
        const value = m.authRoleList ?? newAuthRoleListRequest();
        m.authRoleList = value;
        mergeAuthRoleListRequest(value, r);
        r.close(end);
        break;
      }
      case 9602: {
        const end = r.open();
        const value = m.authRoleAdd ?? newAuthRoleAddRequest();
        m.authRoleAdd = value;
        mergeAuthRoleAddRequest(value, r);
        r.close(end);
        break;
      }
      case 9610: {
        const end = r.open();
        const value = m.authRoleDelete ?? newAuthRoleDeleteRequest();
        m.authRoleDelete = value;
        mergeAuthRoleDeleteRequest(value, r);
        r.close(end);
        break;
      }
      case 9618: {
        const end = r.open();
        const value = m.authRoleGet ?? newAuthRoleGetRequest();
        m.authRoleGet = value;
        mergeAuthRoleGetRequest(value, r);
        r.close(end);
        break;
      }
      case 9626: {
        const end = r.open();
        const value = m.authRoleGrantPermission ?? newAuthRoleGrantPermissionRequest();
        m.authRoleGrantPermission = value;
        mergeAuthRoleGrantPermissionRequest(value, r);
        r.close(end);
        break;
      }
      case 9634: {
        const end = r.open();
        const value = m.authRoleRevokePermission ?? newAuthRoleRevokePermissionRequest();
        m.authRoleRevokePermission = value;
        mergeAuthRoleRevokePermissionRequest(value, r);
        r.close(end);
        break;
      }
      case 10402: {
        const end = r.open();
        const value = m.clusterVersionSet ?? newClusterVersionSetRequest();
        m.clusterVersionSet = value;
        mergeClusterVersionSetRequest(value, r);
        r.close(end);
        break;
      }
      case 10410: {
        const end = r.open();
        const value = m.clusterMemberAttrSet ?? newClusterMemberAttrSetRequest();
        m.clusterMemberAttrSet = value;
        mergeClusterMemberAttrSetRequest(value, r);
        r.close(end);
        break;
      }
      case 10418: {
        const end = r.open();
        const value = m.downgradeInfoSet ?? newDowngradeInfoSetRequest();
        m.downgradeInfoSet = value;
        mergeDowngradeInfoSetRequest(value, r);
        r.close(end);
        break;
      }
      case 79202: {
        const end = r.open();
        const value = m.downgradeVersionTest ?? newDowngradeVersionTestRequest();
        m.downgradeVersionTest = value;
        mergeDowngradeVersionTestRequest(value, r);
        r.close(end);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const InternalRaftRequestDescription: DescriptionOf<InternalRaftRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.InternalRaftRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newInternalRaftRequest,
  encode: encodeInternalRaftRequest,
  decode: decodeInternalRaftRequest,
  fields: () => [
    {
      number: 100,
      name: 'header',
      jsonName: 'header',
      property: 'header',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => RequestHeaderDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 1,
      name: 'ID',
      jsonName: 'ID',
      property: 'id',
      type: 'uint64',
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
      name: 'range',
      jsonName: 'range',
      property: 'range',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => RangeRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 4,
      name: 'put',
      jsonName: 'put',
      property: 'put',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => PutRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 5,
      name: 'delete_range',
      jsonName: 'deleteRange',
      property: 'deleteRange',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => DeleteRangeRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 6,
      name: 'txn',
      jsonName: 'txn',
      property: 'txn',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => TxnRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 7,
      name: 'compaction',
      jsonName: 'compaction',
      property: 'compaction',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => CompactionRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 8,
      name: 'lease_grant',
      jsonName: 'leaseGrant',
      property: 'leaseGrant',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => LeaseGrantRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 9,
      name: 'lease_revoke',
      jsonName: 'leaseRevoke',
      property: 'leaseRevoke',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => LeaseRevokeRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 10,
      name: 'alarm',
      jsonName: 'alarm',
      property: 'alarm',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => AlarmRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 11,
      name: 'lease_checkpoint',
      jsonName: 'leaseCheckpoint',
      property: 'leaseCheckpoint',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => LeaseCheckpointRequestDescription,
      enumeration: undefined,
      since: '3.4',
    },
    {
      number: 1000,
      name: 'auth_enable',
      jsonName: 'authEnable',
      property: 'authEnable',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => AuthEnableRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 1011,
      name: 'auth_disable',
      jsonName: 'authDisable',
      property: 'authDisable',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => AuthDisableRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 1013,
      name: 'auth_status',
      jsonName: 'authStatus',
      property: 'authStatus',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => AuthStatusRequestDescription,
      enumeration: undefined,
      since: '3.5',
    },
    {
      number: 1012,
      name: 'authenticate',
      jsonName: 'authenticate',
      property: 'authenticate',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => InternalAuthenticateRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 1100,
      name: 'auth_user_add',
      jsonName: 'authUserAdd',
      property: 'authUserAdd',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => AuthUserAddRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 1101,
      name: 'auth_user_delete',
      jsonName: 'authUserDelete',
      property: 'authUserDelete',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => AuthUserDeleteRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 1102,
      name: 'auth_user_get',
      jsonName: 'authUserGet',
      property: 'authUserGet',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => AuthUserGetRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 1103,
      name: 'auth_user_change_password',
      jsonName: 'authUserChangePassword',
      property: 'authUserChangePassword',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => AuthUserChangePasswordRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 1104,
      name: 'auth_user_grant_role',
      jsonName: 'authUserGrantRole',
      property: 'authUserGrantRole',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => AuthUserGrantRoleRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 1105,
      name: 'auth_user_revoke_role',
      jsonName: 'authUserRevokeRole',
      property: 'authUserRevokeRole',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => AuthUserRevokeRoleRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 1106,
      name: 'auth_user_list',
      jsonName: 'authUserList',
      property: 'authUserList',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => AuthUserListRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 1107,
      name: 'auth_role_list',
      jsonName: 'authRoleList',
      property: 'authRoleList',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => AuthRoleListRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 1200,
      name: 'auth_role_add',
      jsonName: 'authRoleAdd',
      property: 'authRoleAdd',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => AuthRoleAddRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 1201,
      name: 'auth_role_delete',
      jsonName: 'authRoleDelete',
      property: 'authRoleDelete',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => AuthRoleDeleteRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 1202,
      name: 'auth_role_get',
      jsonName: 'authRoleGet',
      property: 'authRoleGet',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => AuthRoleGetRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 1203,
      name: 'auth_role_grant_permission',
      jsonName: 'authRoleGrantPermission',
      property: 'authRoleGrantPermission',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => AuthRoleGrantPermissionRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 1204,
      name: 'auth_role_revoke_permission',
      jsonName: 'authRoleRevokePermission',
      property: 'authRoleRevokePermission',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => AuthRoleRevokePermissionRequestDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 1300,
      name: 'cluster_version_set',
      jsonName: 'clusterVersionSet',
      property: 'clusterVersionSet',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => ClusterVersionSetRequestDescription,
      enumeration: undefined,
      since: '3.5',
    },
    {
      number: 1301,
      name: 'cluster_member_attr_set',
      jsonName: 'clusterMemberAttrSet',
      property: 'clusterMemberAttrSet',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => ClusterMemberAttrSetRequestDescription,
      enumeration: undefined,
      since: '3.5',
    },
    {
      number: 1302,
      name: 'downgrade_info_set',
      jsonName: 'downgradeInfoSet',
      property: 'downgradeInfoSet',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => DowngradeInfoSetRequestDescription,
      enumeration: undefined,
      since: '3.5',
    },
    {
      number: 9900,
      name: 'downgrade_version_test',
      jsonName: 'downgradeVersionTest',
      property: 'downgradeVersionTest',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => DowngradeVersionTestRequestDescription,
      enumeration: undefined,
      since: '3.6',
    },
  ],
});

export interface EmptyResponse {
}

export function newEmptyResponse(_init?: Partial<EmptyResponse>): EmptyResponse {
  return {};
}

export function sizeEmptyResponse(_m: EmptyResponse): number {
  return 0;
}

export function prependEmptyResponse(_m: EmptyResponse, _w: Writer): void {}

export function encodeEmptyResponse(m: EmptyResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeEmptyResponse(m), arena);
  prependEmptyResponse(m, w);
  return written(w);
}

export function writeEmptyResponse(m: EmptyResponse, w: Writer): void {
  const end = w.at + sizeEmptyResponse(m);
  w.at = end;
  prependEmptyResponse(m, w);
  w.at = end;
}

export function decodeEmptyResponse(bytes: Uint8Array): EmptyResponse {
  const m = newEmptyResponse();
  mergeEmptyResponse(m, new Reader(bytes));
  return m;
}

export function mergeEmptyResponse(_m: EmptyResponse, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    r.skip(tag);
  }
}

export const EmptyResponseDescription: DescriptionOf<EmptyResponse> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.EmptyResponse',
  syntax: 'proto3',
  since: undefined,
  create: newEmptyResponse,
  encode: encodeEmptyResponse,
  decode: decodeEmptyResponse,
  fields: () => [],
});

export interface InternalAuthenticateRequest {
  name: string;
  password: string;
  simpleToken: string;
}

export function newInternalAuthenticateRequest(init?: Partial<InternalAuthenticateRequest>): InternalAuthenticateRequest {
  if (init === undefined) {
    return {
      name: '',
      password: '',
      simpleToken: '',
    };
  }
  return {
    name: init.name ?? '',
    password: init.password ?? '',
    simpleToken: init.simpleToken ?? '',
  };
}

export function sizeInternalAuthenticateRequest(m: InternalAuthenticateRequest): number {
  let n = 0;
  if (m.name.length !== 0) n += 1 + sizeBlock(sizeText(m.name));
  if (m.password.length !== 0) n += 1 + sizeBlock(sizeText(m.password));
  if (m.simpleToken.length !== 0) n += 1 + sizeBlock(sizeText(m.simpleToken));
  return n;
}

export function prependInternalAuthenticateRequest(m: InternalAuthenticateRequest, w: Writer): void {
  if (m.simpleToken.length !== 0) {
    w.text(m.simpleToken);
    w.byte(26);
  }
  if (m.password.length !== 0) {
    w.text(m.password);
    w.byte(18);
  }
  if (m.name.length !== 0) {
    w.text(m.name);
    w.byte(10);
  }
}

export function encodeInternalAuthenticateRequest(m: InternalAuthenticateRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeInternalAuthenticateRequest(m), arena);
  prependInternalAuthenticateRequest(m, w);
  return written(w);
}

export function writeInternalAuthenticateRequest(m: InternalAuthenticateRequest, w: Writer): void {
  const end = w.at + sizeInternalAuthenticateRequest(m);
  w.at = end;
  prependInternalAuthenticateRequest(m, w);
  w.at = end;
}

export function decodeInternalAuthenticateRequest(bytes: Uint8Array): InternalAuthenticateRequest {
  const m = newInternalAuthenticateRequest();
  mergeInternalAuthenticateRequest(m, new Reader(bytes));
  return m;
}

export function mergeInternalAuthenticateRequest(m: InternalAuthenticateRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.name = r.text();
        break;
      }
      case 18: {
        m.password = r.text();
        break;
      }
      case 26: {
        m.simpleToken = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const InternalAuthenticateRequestDescription: DescriptionOf<InternalAuthenticateRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.InternalAuthenticateRequest',
  syntax: 'proto3',
  since: '3.0',
  create: newInternalAuthenticateRequest,
  encode: encodeInternalAuthenticateRequest,
  decode: decodeInternalAuthenticateRequest,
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
      name: 'password',
      jsonName: 'password',
      property: 'password',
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
      name: 'simple_token',
      jsonName: 'simpleToken',
      property: 'simpleToken',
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

export interface DowngradeVersionTestRequest {
  ver: string;
}

export function newDowngradeVersionTestRequest(init?: Partial<DowngradeVersionTestRequest>): DowngradeVersionTestRequest {
  if (init === undefined) {
    return {
      ver: '',
    };
  }
  return {
    ver: init.ver ?? '',
  };
}

export function sizeDowngradeVersionTestRequest(m: DowngradeVersionTestRequest): number {
  let n = 0;
  if (m.ver.length !== 0) n += 1 + sizeBlock(sizeText(m.ver));
  return n;
}

export function prependDowngradeVersionTestRequest(m: DowngradeVersionTestRequest, w: Writer): void {
  if (m.ver.length !== 0) {
    w.text(m.ver);
    w.byte(10);
  }
}

export function encodeDowngradeVersionTestRequest(m: DowngradeVersionTestRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeDowngradeVersionTestRequest(m), arena);
  prependDowngradeVersionTestRequest(m, w);
  return written(w);
}

export function writeDowngradeVersionTestRequest(m: DowngradeVersionTestRequest, w: Writer): void {
  const end = w.at + sizeDowngradeVersionTestRequest(m);
  w.at = end;
  prependDowngradeVersionTestRequest(m, w);
  w.at = end;
}

export function decodeDowngradeVersionTestRequest(bytes: Uint8Array): DowngradeVersionTestRequest {
  const m = newDowngradeVersionTestRequest();
  mergeDowngradeVersionTestRequest(m, new Reader(bytes));
  return m;
}

export function mergeDowngradeVersionTestRequest(m: DowngradeVersionTestRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.ver = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const DowngradeVersionTestRequestDescription: DescriptionOf<DowngradeVersionTestRequest> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.DowngradeVersionTestRequest',
  syntax: 'proto3',
  since: '3.6',
  create: newDowngradeVersionTestRequest,
  encode: encodeDowngradeVersionTestRequest,
  decode: decodeDowngradeVersionTestRequest,
  fields: () => [
    {
      number: 1,
      name: 'ver',
      jsonName: 'ver',
      property: 'ver',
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

export interface Metadata {
  nodeId: bigint;
  clusterId: bigint;
}

export function newMetadata(init?: Partial<Metadata>): Metadata {
  if (init === undefined) {
    return {
      nodeId: 0n,
      clusterId: 0n,
    };
  }
  return {
    nodeId: init.nodeId ?? 0n,
    clusterId: init.clusterId ?? 0n,
  };
}

export function sizeMetadata(m: Metadata): number {
  let n = 0;
  n += 1 + sizeIdentity(m.nodeId);
  n += 1 + sizeIdentity(m.clusterId);
  return n;
}

export function prependMetadata(m: Metadata, w: Writer): void {
  w.identity(m.clusterId);
  w.byte(16);
  w.identity(m.nodeId);
  w.byte(8);
}

export function encodeMetadata(m: Metadata, arena?: Arena): Uint8Array {
  const w = writerOf(sizeMetadata(m), arena);
  prependMetadata(m, w);
  return written(w);
}

export function writeMetadata(m: Metadata, w: Writer): void {
  const end = w.at + sizeMetadata(m);
  w.at = end;
  prependMetadata(m, w);
  w.at = end;
}

export function decodeMetadata(bytes: Uint8Array): Metadata {
  const m = newMetadata();
  mergeMetadata(m, new Reader(bytes));
  return m;
}

export function mergeMetadata(m: Metadata, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.nodeId = r.uint64();
        break;
      }
      case 16: {
        m.clusterId = r.uint64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const MetadataDescription: DescriptionOf<Metadata> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.Metadata',
  syntax: 'proto2',
  since: undefined,
  create: newMetadata,
  encode: encodeMetadata,
  decode: decodeMetadata,
  fields: () => [
    {
      number: 1,
      name: 'NodeID',
      jsonName: 'NodeID',
      property: 'nodeId',
      type: 'uint64',
      kind: 'identity',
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
      name: 'ClusterID',
      jsonName: 'ClusterID',
      property: 'clusterId',
      type: 'uint64',
      kind: 'identity',
      repeated: false,
      presence: 'always',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface Request {
  id: bigint;
  method: string;
  path: string;
  val: string;
  dir: boolean;
  prevValue: string;
  prevIndex: number;
  prevExist: boolean | undefined;
  expiration: number;
  wait: boolean;
  since: number;
  recursive: boolean;
  sorted: boolean;
  quorum: boolean;
  time: number;
  stream: boolean;
  refresh: boolean | undefined;
  presence: number;
}

export function newRequest(init?: Partial<Request>): Request {
  if (init === undefined) {
    return {
      id: 0n,
      method: '',
      path: '',
      val: '',
      dir: false,
      prevValue: '',
      prevIndex: 0,
      prevExist: undefined,
      expiration: 0,
      wait: false,
      since: 0,
      recursive: false,
      sorted: false,
      quorum: false,
      time: 0,
      stream: false,
      refresh: undefined,
      presence: 0,
    };
  }
  return {
    id: init.id ?? 0n,
    method: init.method ?? '',
    path: init.path ?? '',
    val: init.val ?? '',
    dir: init.dir ?? false,
    prevValue: init.prevValue ?? '',
    prevIndex: init.prevIndex ?? 0,
    prevExist: init.prevExist,
    expiration: init.expiration ?? 0,
    wait: init.wait ?? false,
    since: init.since ?? 0,
    recursive: init.recursive ?? false,
    sorted: init.sorted ?? false,
    quorum: init.quorum ?? false,
    time: init.time ?? 0,
    stream: init.stream ?? false,
    refresh: init.refresh,
    presence:
      init.presence ??
      ((init.id !== undefined ? 1 : 0) |
        (init.method !== undefined ? 2 : 0) |
        (init.path !== undefined ? 4 : 0) |
        (init.val !== undefined ? 8 : 0) |
        (init.dir !== undefined ? 16 : 0) |
        (init.prevValue !== undefined ? 32 : 0) |
        (init.prevIndex !== undefined ? 64 : 0) |
        (init.expiration !== undefined ? 128 : 0) |
        (init.wait !== undefined ? 256 : 0) |
        (init.since !== undefined ? 512 : 0) |
        (init.recursive !== undefined ? 1024 : 0) |
        (init.sorted !== undefined ? 2048 : 0) |
        (init.quorum !== undefined ? 4096 : 0) |
        (init.time !== undefined ? 8192 : 0) |
        (init.stream !== undefined ? 16384 : 0)),
  };
}

export function sizeRequest(m: Request): number {
  let n = 0;
  if (m.id !== 0n || (m.presence & 1) !== 0) n += 1 + sizeIdentity(m.id);
  if (m.method.length !== 0 || (m.presence & 2) !== 0) n += 1 + sizeBlock(sizeText(m.method));
  if (m.path.length !== 0 || (m.presence & 4) !== 0) n += 1 + sizeBlock(sizeText(m.path));
  if (m.val.length !== 0 || (m.presence & 8) !== 0) n += 1 + sizeBlock(sizeText(m.val));
  if (m.dir || (m.presence & 16) !== 0) n += 1 + 1;
  if (m.prevValue.length !== 0 || (m.presence & 32) !== 0) n += 1 + sizeBlock(sizeText(m.prevValue));
  if (m.prevIndex !== 0 || (m.presence & 64) !== 0) n += 1 + sizeVarint(m.prevIndex);
  if (m.prevExist !== undefined) n += 1 + 1;
  if (m.expiration !== 0 || (m.presence & 128) !== 0) n += 1 + sizeVarint(m.expiration);
  if (m.wait || (m.presence & 256) !== 0) n += 1 + 1;
  if (m.since !== 0 || (m.presence & 512) !== 0) n += 1 + sizeVarint(m.since);
  if (m.recursive || (m.presence & 1024) !== 0) n += 1 + 1;
  if (m.sorted || (m.presence & 2048) !== 0) n += 1 + 1;
  if (m.quorum || (m.presence & 4096) !== 0) n += 1 + 1;
  if (m.time !== 0 || (m.presence & 8192) !== 0) n += 1 + sizeVarint(m.time);
  if (m.stream || (m.presence & 16384) !== 0) n += 2 + 1;
  if (m.refresh !== undefined) n += 2 + 1;
  return n;
}

export function prependRequest(m: Request, w: Writer): void {
  if (m.refresh !== undefined) {
    w.byte(m.refresh ? 1 : 0);
    w.varint(136);
  }
  if (m.stream || (m.presence & 16384) !== 0) {
    w.byte(m.stream ? 1 : 0);
    w.varint(128);
  }
  if (m.time !== 0 || (m.presence & 8192) !== 0) {
    w.varint(m.time);
    w.byte(120);
  }
  if (m.quorum || (m.presence & 4096) !== 0) {
    w.byte(m.quorum ? 1 : 0);
    w.byte(112);
  }
  if (m.sorted || (m.presence & 2048) !== 0) {
    w.byte(m.sorted ? 1 : 0);
    w.byte(104);
  }
  if (m.recursive || (m.presence & 1024) !== 0) {
    w.byte(m.recursive ? 1 : 0);
    w.byte(96);
  }
  if (m.since !== 0 || (m.presence & 512) !== 0) {
    w.varint(m.since);
    w.byte(88);
  }
  if (m.wait || (m.presence & 256) !== 0) {
    w.byte(m.wait ? 1 : 0);
    w.byte(80);
  }
  if (m.expiration !== 0 || (m.presence & 128) !== 0) {
    w.varint(m.expiration);
    w.byte(72);
  }
  if (m.prevExist !== undefined) {
    w.byte(m.prevExist ? 1 : 0);
    w.byte(64);
  }
  if (m.prevIndex !== 0 || (m.presence & 64) !== 0) {
    w.varint(m.prevIndex);
    w.byte(56);
  }
  if (m.prevValue.length !== 0 || (m.presence & 32) !== 0) {
    w.text(m.prevValue);
    w.byte(50);
  }
  if (m.dir || (m.presence & 16) !== 0) {
    w.byte(m.dir ? 1 : 0);
    w.byte(40);
  }
  if (m.val.length !== 0 || (m.presence & 8) !== 0) {
    w.text(m.val);
    w.byte(34);
  }
  if (m.path.length !== 0 || (m.presence & 4) !== 0) {
    w.text(m.path);
    w.byte(26);
  }
  if (m.method.length !== 0 || (m.presence & 2) !== 0) {
    w.text(m.method);
    w.byte(18);
  }
  if (m.id !== 0n || (m.presence & 1) !== 0) {
    w.identity(m.id);
    w.byte(8);
  }
}

export function encodeRequest(m: Request, arena?: Arena): Uint8Array {
  const w = writerOf(sizeRequest(m), arena);
  prependRequest(m, w);
  return written(w);
}

export function writeRequest(m: Request, w: Writer): void {
  const end = w.at + sizeRequest(m);
  w.at = end;
  prependRequest(m, w);
  w.at = end;
}

export function decodeRequest(bytes: Uint8Array): Request {
  const m = newRequest();
  mergeRequest(m, new Reader(bytes));
  return m;
}

export function mergeRequest(m: Request, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.id = r.uint64();
        m.presence |= 1;
        break;
      }
      case 18: {
        m.method = r.uncheckedText();
        m.presence |= 2;
        break;
      }
      case 26: {
        m.path = r.uncheckedText();
        m.presence |= 4;
        break;
      }
      case 34: {
        m.val = r.uncheckedText();
        m.presence |= 8;
        break;
      }
      case 40: {
        m.dir = r.bool();
        m.presence |= 16;
        break;
      }
      case 50: {
        m.prevValue = r.uncheckedText();
        m.presence |= 32;
        break;
      }
      case 56: {
        m.prevIndex = r.unsignedCounter();
        m.presence |= 64;
        break;
      }
      case 64: {
        m.prevExist = r.bool();
        break;
      }
      case 72: {
        m.expiration = r.counter();
        m.presence |= 128;
        break;
      }
      case 80: {
        m.wait = r.bool();
        m.presence |= 256;
        break;
      }
      case 88: {
        m.since = r.unsignedCounter();
        m.presence |= 512;
        break;
      }
      case 96: {
        m.recursive = r.bool();
        m.presence |= 1024;
        break;
      }
      case 104: {
        m.sorted = r.bool();
        m.presence |= 2048;
        break;
      }
      case 112: {
        m.quorum = r.bool();
        m.presence |= 4096;
        break;
      }
      case 120: {
        m.time = r.counter();
        m.presence |= 8192;
        break;
      }
      case 128: {
        m.stream = r.bool();
        m.presence |= 16384;
        break;
      }
      case 136: {
        m.refresh = r.bool();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const RequestDescription: DescriptionOf<Request> = /* @__PURE__ */ describeMessage({
  name: 'etcdserverpb.Request',
  syntax: 'proto2',
  since: undefined,
  create: newRequest,
  encode: encodeRequest,
  decode: decodeRequest,
  fields: () => [
    {
      number: 1,
      name: 'ID',
      jsonName: 'ID',
      property: 'id',
      type: 'uint64',
      kind: 'identity',
      repeated: false,
      presence: 'bits',
      presenceBit: 1,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 2,
      name: 'Method',
      jsonName: 'Method',
      property: 'method',
      type: 'string',
      kind: 'plain',
      repeated: false,
      presence: 'bits',
      presenceBit: 2,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
      name: 'Path',
      jsonName: 'Path',
      property: 'path',
      type: 'string',
      kind: 'plain',
      repeated: false,
      presence: 'bits',
      presenceBit: 4,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 4,
      name: 'Val',
      jsonName: 'Val',
      property: 'val',
      type: 'string',
      kind: 'plain',
      repeated: false,
      presence: 'bits',
      presenceBit: 8,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 5,
      name: 'Dir',
      jsonName: 'Dir',
      property: 'dir',
      type: 'bool',
      kind: 'plain',
      repeated: false,
      presence: 'bits',
      presenceBit: 16,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 6,
      name: 'PrevValue',
      jsonName: 'PrevValue',
      property: 'prevValue',
      type: 'string',
      kind: 'plain',
      repeated: false,
      presence: 'bits',
      presenceBit: 32,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 7,
      name: 'PrevIndex',
      jsonName: 'PrevIndex',
      property: 'prevIndex',
      type: 'uint64',
      kind: 'counter',
      repeated: false,
      presence: 'bits',
      presenceBit: 64,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 8,
      name: 'PrevExist',
      jsonName: 'PrevExist',
      property: 'prevExist',
      type: 'bool',
      kind: 'plain',
      repeated: false,
      presence: 'optional',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 9,
      name: 'Expiration',
      jsonName: 'Expiration',
      property: 'expiration',
      type: 'int64',
      kind: 'counter',
      repeated: false,
      presence: 'bits',
      presenceBit: 128,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 10,
      name: 'Wait',
      jsonName: 'Wait',
      property: 'wait',
      type: 'bool',
      kind: 'plain',
      repeated: false,
      presence: 'bits',
      presenceBit: 256,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 11,
      name: 'Since',
      jsonName: 'Since',
      property: 'since',
      type: 'uint64',
      kind: 'counter',
      repeated: false,
      presence: 'bits',
      presenceBit: 512,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 12,
      name: 'Recursive',
      jsonName: 'Recursive',
      property: 'recursive',
      type: 'bool',
      kind: 'plain',
      repeated: false,
      presence: 'bits',
      presenceBit: 1024,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 13,
      name: 'Sorted',
      jsonName: 'Sorted',
      property: 'sorted',
      type: 'bool',
      kind: 'plain',
      repeated: false,
      presence: 'bits',
      presenceBit: 2048,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 14,
      name: 'Quorum',
      jsonName: 'Quorum',
      property: 'quorum',
      type: 'bool',
      kind: 'plain',
      repeated: false,
      presence: 'bits',
      presenceBit: 4096,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 15,
      name: 'Time',
      jsonName: 'Time',
      property: 'time',
      type: 'int64',
      kind: 'counter',
      repeated: false,
      presence: 'bits',
      presenceBit: 8192,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 16,
      name: 'Stream',
      jsonName: 'Stream',
      property: 'stream',
      type: 'bool',
      kind: 'plain',
      repeated: false,
      presence: 'bits',
      presenceBit: 16384,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 17,
      name: 'Refresh',
      jsonName: 'Refresh',
      property: 'refresh',
      type: 'bool',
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
