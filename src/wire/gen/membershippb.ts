// Made by tools/generate/gen-proto.ts from proto/membershippb.proto: change those and run `npm run gen`.
//
// Per message M: newM, sizeM, encodeM, writeM, decodeM for everybody; mergeM and prependM for
// the other generated modules; MDescription for code that walks over fields.

import { type Arena } from '../../base/arena.js';
import { describeMessage, type MessageDescription as DescriptionOf } from '../description.js';
import { Reader, type Writer, writerOf, written } from '../protobuf.js';
import { sizeText } from '../utf8.js';
import { sizeBlock, sizeIdentity } from '../varint.js';

export interface RaftAttributes {
  peerUrls: string[];
  isLearner: boolean;
}

export function newRaftAttributes(init?: Partial<RaftAttributes>): RaftAttributes {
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

export function sizeRaftAttributes(m: RaftAttributes): number {
  let n = 0;
  for (let i = 0; i < m.peerUrls.length; i++) {
    n += 1 + sizeBlock(sizeText((m.peerUrls[i] as string)));
  }
  if (m.isLearner) n += 1 + 1;
  return n;
}

export function prependRaftAttributes(m: RaftAttributes, w: Writer): void {
  if (m.isLearner) {
    w.byte(m.isLearner ? 1 : 0);
    w.byte(16);
  }
  for (let i = m.peerUrls.length - 1; i >= 0; i--) {
    w.text(m.peerUrls[i] as string);
    w.byte(10);
  }
}

export function encodeRaftAttributes(m: RaftAttributes, arena?: Arena): Uint8Array {
  const w = writerOf(sizeRaftAttributes(m), arena);
  prependRaftAttributes(m, w);
  return written(w);
}

export function writeRaftAttributes(m: RaftAttributes, w: Writer): void {
  const end = w.at + sizeRaftAttributes(m);
  w.at = end;
  prependRaftAttributes(m, w);
  w.at = end;
}

export function decodeRaftAttributes(bytes: Uint8Array): RaftAttributes {
  const m = newRaftAttributes();
  mergeRaftAttributes(m, new Reader(bytes));
  return m;
}

export function mergeRaftAttributes(m: RaftAttributes, r: Reader): void {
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

export const RaftAttributesDescription: DescriptionOf<RaftAttributes> = /* @__PURE__ */ describeMessage({
  name: 'membershippb.RaftAttributes',
  syntax: 'proto3',
  since: '3.5',
  create: newRaftAttributes,
  encode: encodeRaftAttributes,
  decode: decodeRaftAttributes,
  fields: () => [
    {
      number: 1,
      name: 'peer_urls',
      jsonName: 'peerUrls',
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
      name: 'is_learner',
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
      since: undefined,
    },
  ],
});

export interface Attributes {
  name: string;
  clientUrls: string[];
}

export function newAttributes(init?: Partial<Attributes>): Attributes {
  if (init === undefined) {
    return {
      name: '',
      clientUrls: [],
    };
  }
  return {
    name: init.name ?? '',
    clientUrls: init.clientUrls ?? [],
  };
}

export function sizeAttributes(m: Attributes): number {
  let n = 0;
  if (m.name.length !== 0) n += 1 + sizeBlock(sizeText(m.name));
  for (let i = 0; i < m.clientUrls.length; i++) {
    n += 1 + sizeBlock(sizeText((m.clientUrls[i] as string)));
  }
  return n;
}

export function prependAttributes(m: Attributes, w: Writer): void {
  for (let i = m.clientUrls.length - 1; i >= 0; i--) {
    w.text(m.clientUrls[i] as string);
    w.byte(18);
  }
  if (m.name.length !== 0) {
    w.text(m.name);
    w.byte(10);
  }
}

export function encodeAttributes(m: Attributes, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAttributes(m), arena);
  prependAttributes(m, w);
  return written(w);
}

export function writeAttributes(m: Attributes, w: Writer): void {
  const end = w.at + sizeAttributes(m);
  w.at = end;
  prependAttributes(m, w);
  w.at = end;
}

export function decodeAttributes(bytes: Uint8Array): Attributes {
  const m = newAttributes();
  mergeAttributes(m, new Reader(bytes));
  return m;
}

export function mergeAttributes(m: Attributes, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.name = r.text();
        break;
      }
      case 18: {
        m.clientUrls.push(r.text());
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const AttributesDescription: DescriptionOf<Attributes> = /* @__PURE__ */ describeMessage({
  name: 'membershippb.Attributes',
  syntax: 'proto3',
  since: '3.5',
  create: newAttributes,
  encode: encodeAttributes,
  decode: decodeAttributes,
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
      name: 'client_urls',
      jsonName: 'clientUrls',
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
  ],
});

export interface Member {
  id: bigint;
  raftAttributes: RaftAttributes | undefined;
  memberAttributes: Attributes | undefined;
}

export function newMember(init?: Partial<Member>): Member {
  if (init === undefined) {
    return {
      id: 0n,
      raftAttributes: undefined,
      memberAttributes: undefined,
    };
  }
  return {
    id: init.id ?? 0n,
    raftAttributes: init.raftAttributes,
    memberAttributes: init.memberAttributes,
  };
}

export function sizeMember(m: Member): number {
  let n = 0;
  if (m.id !== 0n) n += 1 + sizeIdentity(m.id);
  if (m.raftAttributes !== undefined) n += 1 + sizeBlock(sizeRaftAttributes(m.raftAttributes));
  if (m.memberAttributes !== undefined) n += 1 + sizeBlock(sizeAttributes(m.memberAttributes));
  return n;
}

export function prependMember(m: Member, w: Writer): void {
  if (m.memberAttributes !== undefined) {
    const end = w.at;
    prependAttributes(m.memberAttributes, w);
    w.varint(end - w.at);
    w.byte(26);
  }
  if (m.raftAttributes !== undefined) {
    const end = w.at;
    prependRaftAttributes(m.raftAttributes, w);
    w.varint(end - w.at);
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
        const end = r.open();
        const value = m.raftAttributes ?? newRaftAttributes();
        m.raftAttributes = value;
        mergeRaftAttributes(value, r);
        r.close(end);
        break;
      }
      case 26: {
        const end = r.open();
        const value = m.memberAttributes ?? newAttributes();
        m.memberAttributes = value;
        mergeAttributes(value, r);
        r.close(end);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const MemberDescription: DescriptionOf<Member> = /* @__PURE__ */ describeMessage({
  name: 'membershippb.Member',
  syntax: 'proto3',
  since: '3.5',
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
      name: 'raft_attributes',
      jsonName: 'raftAttributes',
      property: 'raftAttributes',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => RaftAttributesDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
      name: 'member_attributes',
      jsonName: 'memberAttributes',
      property: 'memberAttributes',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => AttributesDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface ClusterVersionSetRequest {
  ver: string;
}

export function newClusterVersionSetRequest(init?: Partial<ClusterVersionSetRequest>): ClusterVersionSetRequest {
  if (init === undefined) {
    return {
      ver: '',
    };
  }
  return {
    ver: init.ver ?? '',
  };
}

export function sizeClusterVersionSetRequest(m: ClusterVersionSetRequest): number {
  let n = 0;
  if (m.ver.length !== 0) n += 1 + sizeBlock(sizeText(m.ver));
  return n;
}

export function prependClusterVersionSetRequest(m: ClusterVersionSetRequest, w: Writer): void {
  if (m.ver.length !== 0) {
    w.text(m.ver);
    w.byte(10);
  }
}

export function encodeClusterVersionSetRequest(m: ClusterVersionSetRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeClusterVersionSetRequest(m), arena);
  prependClusterVersionSetRequest(m, w);
  return written(w);
}

export function writeClusterVersionSetRequest(m: ClusterVersionSetRequest, w: Writer): void {
  const end = w.at + sizeClusterVersionSetRequest(m);
  w.at = end;
  prependClusterVersionSetRequest(m, w);
  w.at = end;
}

export function decodeClusterVersionSetRequest(bytes: Uint8Array): ClusterVersionSetRequest {
  const m = newClusterVersionSetRequest();
  mergeClusterVersionSetRequest(m, new Reader(bytes));
  return m;
}

export function mergeClusterVersionSetRequest(m: ClusterVersionSetRequest, r: Reader): void {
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

export const ClusterVersionSetRequestDescription: DescriptionOf<ClusterVersionSetRequest> = /* @__PURE__ */ describeMessage({
  name: 'membershippb.ClusterVersionSetRequest',
  syntax: 'proto3',
  since: '3.5',
  create: newClusterVersionSetRequest,
  encode: encodeClusterVersionSetRequest,
  decode: decodeClusterVersionSetRequest,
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

export interface ClusterMemberAttrSetRequest {
  memberId: bigint;
  memberAttributes: Attributes | undefined;
}

export function newClusterMemberAttrSetRequest(init?: Partial<ClusterMemberAttrSetRequest>): ClusterMemberAttrSetRequest {
  if (init === undefined) {
    return {
      memberId: 0n,
      memberAttributes: undefined,
    };
  }
  return {
    memberId: init.memberId ?? 0n,
    memberAttributes: init.memberAttributes,
  };
}

export function sizeClusterMemberAttrSetRequest(m: ClusterMemberAttrSetRequest): number {
  let n = 0;
  if (m.memberId !== 0n) n += 1 + sizeIdentity(m.memberId);
  if (m.memberAttributes !== undefined) n += 1 + sizeBlock(sizeAttributes(m.memberAttributes));
  return n;
}

export function prependClusterMemberAttrSetRequest(m: ClusterMemberAttrSetRequest, w: Writer): void {
  if (m.memberAttributes !== undefined) {
    const end = w.at;
    prependAttributes(m.memberAttributes, w);
    w.varint(end - w.at);
    w.byte(18);
  }
  if (m.memberId !== 0n) {
    w.identity(m.memberId);
    w.byte(8);
  }
}

export function encodeClusterMemberAttrSetRequest(m: ClusterMemberAttrSetRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeClusterMemberAttrSetRequest(m), arena);
  prependClusterMemberAttrSetRequest(m, w);
  return written(w);
}

export function writeClusterMemberAttrSetRequest(m: ClusterMemberAttrSetRequest, w: Writer): void {
  const end = w.at + sizeClusterMemberAttrSetRequest(m);
  w.at = end;
  prependClusterMemberAttrSetRequest(m, w);
  w.at = end;
}

export function decodeClusterMemberAttrSetRequest(bytes: Uint8Array): ClusterMemberAttrSetRequest {
  const m = newClusterMemberAttrSetRequest();
  mergeClusterMemberAttrSetRequest(m, new Reader(bytes));
  return m;
}

export function mergeClusterMemberAttrSetRequest(m: ClusterMemberAttrSetRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.memberId = r.uint64();
        break;
      }
      case 18: {
        const end = r.open();
        const value = m.memberAttributes ?? newAttributes();
        m.memberAttributes = value;
        mergeAttributes(value, r);
        r.close(end);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const ClusterMemberAttrSetRequestDescription: DescriptionOf<ClusterMemberAttrSetRequest> = /* @__PURE__ */ describeMessage({
  name: 'membershippb.ClusterMemberAttrSetRequest',
  syntax: 'proto3',
  since: '3.5',
  create: newClusterMemberAttrSetRequest,
  encode: encodeClusterMemberAttrSetRequest,
  decode: decodeClusterMemberAttrSetRequest,
  fields: () => [
    {
      number: 1,
      name: 'member_ID',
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
      name: 'member_attributes',
      jsonName: 'memberAttributes',
      property: 'memberAttributes',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => AttributesDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface DowngradeInfoSetRequest {
  enabled: boolean;
  ver: string;
}

export function newDowngradeInfoSetRequest(init?: Partial<DowngradeInfoSetRequest>): DowngradeInfoSetRequest {
  if (init === undefined) {
    return {
      enabled: false,
      ver: '',
    };
  }
  return {
    enabled: init.enabled ?? false,
    ver: init.ver ?? '',
  };
}

export function sizeDowngradeInfoSetRequest(m: DowngradeInfoSetRequest): number {
  let n = 0;
  if (m.enabled) n += 1 + 1;
  if (m.ver.length !== 0) n += 1 + sizeBlock(sizeText(m.ver));
  return n;
}

export function prependDowngradeInfoSetRequest(m: DowngradeInfoSetRequest, w: Writer): void {
  if (m.ver.length !== 0) {
    w.text(m.ver);
    w.byte(18);
  }
  if (m.enabled) {
    w.byte(m.enabled ? 1 : 0);
    w.byte(8);
  }
}

export function encodeDowngradeInfoSetRequest(m: DowngradeInfoSetRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeDowngradeInfoSetRequest(m), arena);
  prependDowngradeInfoSetRequest(m, w);
  return written(w);
}

export function writeDowngradeInfoSetRequest(m: DowngradeInfoSetRequest, w: Writer): void {
  const end = w.at + sizeDowngradeInfoSetRequest(m);
  w.at = end;
  prependDowngradeInfoSetRequest(m, w);
  w.at = end;
}

export function decodeDowngradeInfoSetRequest(bytes: Uint8Array): DowngradeInfoSetRequest {
  const m = newDowngradeInfoSetRequest();
  mergeDowngradeInfoSetRequest(m, new Reader(bytes));
  return m;
}

export function mergeDowngradeInfoSetRequest(m: DowngradeInfoSetRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.enabled = r.bool();
        break;
      }
      case 18: {
        m.ver = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const DowngradeInfoSetRequestDescription: DescriptionOf<DowngradeInfoSetRequest> = /* @__PURE__ */ describeMessage({
  name: 'membershippb.DowngradeInfoSetRequest',
  syntax: 'proto3',
  since: '3.5',
  create: newDowngradeInfoSetRequest,
  encode: encodeDowngradeInfoSetRequest,
  decode: decodeDowngradeInfoSetRequest,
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
