// Made by tools/generate/gen-proto.ts from proto/raftpb.proto: change those and run `npm run gen`.
//
// Per message M: newM, sizeM, encodeM, writeM, decodeM for everybody; mergeM and prependM for
// the other generated modules; MDescription for code that walks over fields.

import { type Arena } from '../../base/arena.js';
import { describeMessage, type EnumDescription, type MessageDescription as DescriptionOf } from '../description.js';
import { Reader, type Writer, writerOf, written } from '../protobuf.js';
import { sizeBlock, sizeIdentity, sizeVarint } from '../varint.js';

export const EntryType = {
  normal: 0,
  confChange: 1,
  confChangeV2: 2,
} as const;

export const EntryTypeDescription: EnumDescription = {
  name: 'raftpb.EntryType',
  since: undefined,
  values: [
    { name: 'EntryNormal', number: 0, since: undefined },
    { name: 'EntryConfChange', number: 1, since: undefined },
    { name: 'EntryConfChangeV2', number: 2, since: undefined },
  ],
};

export const MessageType = {
  hup: 0,
  beat: 1,
  prop: 2,
  app: 3,
  appResp: 4,
  vote: 5,
  voteResp: 6,
  snap: 7,
  heartbeat: 8,
  heartbeatResp: 9,
  unreachable: 10,
  snapStatus: 11,
  checkQuorum: 12,
  transferLeader: 13,
  timeoutNow: 14,
  readIndex: 15,
  readIndexResp: 16,
  preVote: 17,
  preVoteResp: 18,
  storageAppend: 19,
  storageAppendResp: 20,
  storageApply: 21,
  storageApplyResp: 22,
  forgetLeader: 23,
} as const;

export const MessageTypeDescription: EnumDescription = {
  name: 'raftpb.MessageType',
  since: undefined,
  values: [
    { name: 'MsgHup', number: 0, since: undefined },
    { name: 'MsgBeat', number: 1, since: undefined },
    { name: 'MsgProp', number: 2, since: undefined },
    { name: 'MsgApp', number: 3, since: undefined },
    { name: 'MsgAppResp', number: 4, since: undefined },
    { name: 'MsgVote', number: 5, since: undefined },
    { name: 'MsgVoteResp', number: 6, since: undefined },
    { name: 'MsgSnap', number: 7, since: undefined },
    { name: 'MsgHeartbeat', number: 8, since: undefined },
    { name: 'MsgHeartbeatResp', number: 9, since: undefined },
    { name: 'MsgUnreachable', number: 10, since: undefined },
    { name: 'MsgSnapStatus', number: 11, since: undefined },
    { name: 'MsgCheckQuorum', number: 12, since: undefined },
    { name: 'MsgTransferLeader', number: 13, since: undefined },
    { name: 'MsgTimeoutNow', number: 14, since: undefined },
    { name: 'MsgReadIndex', number: 15, since: undefined },
    { name: 'MsgReadIndexResp', number: 16, since: undefined },
    { name: 'MsgPreVote', number: 17, since: undefined },
    { name: 'MsgPreVoteResp', number: 18, since: undefined },
    { name: 'MsgStorageAppend', number: 19, since: undefined },
    { name: 'MsgStorageAppendResp', number: 20, since: undefined },
    { name: 'MsgStorageApply', number: 21, since: undefined },
    { name: 'MsgStorageApplyResp', number: 22, since: undefined },
    { name: 'MsgForgetLeader', number: 23, since: undefined },
  ],
};

export const ConfChangeTransition = {
  auto: 0,
  jointImplicit: 1,
  jointExplicit: 2,
} as const;

export const ConfChangeTransitionDescription: EnumDescription = {
  name: 'raftpb.ConfChangeTransition',
  since: undefined,
  values: [
    { name: 'ConfChangeTransitionAuto', number: 0, since: undefined },
    { name: 'ConfChangeTransitionJointImplicit', number: 1, since: undefined },
    { name: 'ConfChangeTransitionJointExplicit', number: 2, since: undefined },
  ],
};

export const ConfChangeType = {
  addNode: 0,
  removeNode: 1,
  updateNode: 2,
  addLearnerNode: 3,
} as const;

export const ConfChangeTypeDescription: EnumDescription = {
  name: 'raftpb.ConfChangeType',
  since: undefined,
  values: [
    { name: 'ConfChangeAddNode', number: 0, since: undefined },
    { name: 'ConfChangeRemoveNode', number: 1, since: undefined },
    { name: 'ConfChangeUpdateNode', number: 2, since: undefined },
    { name: 'ConfChangeAddLearnerNode', number: 3, since: undefined },
  ],
};

export interface Entry {
  type: number | undefined;
  term: number;
  index: number;
  data: Uint8Array | undefined;
}

export function newEntry(init?: Partial<Entry>): Entry {
  if (init === undefined) {
    return {
      type: undefined,
      term: 0,
      index: 0,
      data: undefined,
    };
  }
  return {
    type: init.type,
    term: init.term ?? 0,
    index: init.index ?? 0,
    data: init.data,
  };
}

export function sizeEntry(m: Entry): number {
  let n = 0;
  if (m.type !== undefined) n += 1 + sizeVarint(m.type);
  if (m.term !== 0) n += 1 + sizeVarint(m.term);
  if (m.index !== 0) n += 1 + sizeVarint(m.index);
  if (m.data !== undefined) n += 1 + sizeBlock(m.data.length);
  return n;
}

export function prependEntry(m: Entry, w: Writer): void {
  if (m.data !== undefined) {
    w.block(m.data);
    w.byte(34);
  }
  if (m.index !== 0) {
    w.varint(m.index);
    w.byte(24);
  }
  if (m.term !== 0) {
    w.varint(m.term);
    w.byte(16);
  }
  if (m.type !== undefined) {
    w.varint(m.type);
    w.byte(8);
  }
}

export function encodeEntry(m: Entry, arena?: Arena): Uint8Array {
  const w = writerOf(sizeEntry(m), arena);
  prependEntry(m, w);
  return written(w);
}

export function writeEntry(m: Entry, w: Writer): void {
  const end = w.at + sizeEntry(m);
  w.at = end;
  prependEntry(m, w);
  w.at = end;
}

export function decodeEntry(bytes: Uint8Array): Entry {
  const m = newEntry();
  mergeEntry(m, new Reader(bytes));
  return m;
}

export function mergeEntry(m: Entry, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.type = r.int32();
        break;
      }
      case 16: {
        m.term = r.index();
        break;
      }
      case 24: {
        m.index = r.index();
        break;
      }
      case 34: {
        m.data = r.view();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const EntryDescription: DescriptionOf<Entry> = /* @__PURE__ */ describeMessage({
  name: 'raftpb.Entry',
  syntax: 'proto2',
  since: undefined,
  create: newEntry,
  encode: encodeEntry,
  decode: decodeEntry,
  fields: () => [
    {
      number: 1,
      name: 'Type',
      jsonName: 'Type',
      property: 'type',
      type: 'enum',
      kind: 'plain',
      repeated: false,
      presence: 'optional',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: EntryTypeDescription,
      since: undefined,
    },
    {
      number: 2,
      name: 'Term',
      jsonName: 'Term',
      property: 'term',
      type: 'uint64',
      kind: 'index',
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
      name: 'Index',
      jsonName: 'Index',
      property: 'index',
      type: 'uint64',
      kind: 'index',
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
      name: 'Data',
      jsonName: 'Data',
      property: 'data',
      type: 'bytes',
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

export interface SnapshotMetadata {
  confState: ConfState | undefined;
  index: number;
  term: number;
  presence: number;
}

export function newSnapshotMetadata(init?: Partial<SnapshotMetadata>): SnapshotMetadata {
  if (init === undefined) {
    return {
      confState: undefined,
      index: 0,
      term: 0,
      presence: 0,
    };
  }
  return {
    confState: init.confState,
    index: init.index ?? 0,
    term: init.term ?? 0,
    presence:
      init.presence ??
      ((init.index !== undefined ? 1 : 0) |
        (init.term !== undefined ? 2 : 0)),
  };
}

export function sizeSnapshotMetadata(m: SnapshotMetadata): number {
  let n = 0;
  if (m.confState !== undefined) n += 1 + sizeBlock(sizeConfState(m.confState));
  if (m.index !== 0 || (m.presence & 1) !== 0) n += 1 + sizeVarint(m.index);
  if (m.term !== 0 || (m.presence & 2) !== 0) n += 1 + sizeVarint(m.term);
  return n;
}

export function prependSnapshotMetadata(m: SnapshotMetadata, w: Writer): void {
  if (m.term !== 0 || (m.presence & 2) !== 0) {
    w.varint(m.term);
    w.byte(24);
  }
  if (m.index !== 0 || (m.presence & 1) !== 0) {
    w.varint(m.index);
    w.byte(16);
  }
  if (m.confState !== undefined) {
    const end = w.at;
    prependConfState(m.confState, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeSnapshotMetadata(m: SnapshotMetadata, arena?: Arena): Uint8Array {
  const w = writerOf(sizeSnapshotMetadata(m), arena);
  prependSnapshotMetadata(m, w);
  return written(w);
}

export function writeSnapshotMetadata(m: SnapshotMetadata, w: Writer): void {
  const end = w.at + sizeSnapshotMetadata(m);
  w.at = end;
  prependSnapshotMetadata(m, w);
  w.at = end;
}

export function decodeSnapshotMetadata(bytes: Uint8Array): SnapshotMetadata {
  const m = newSnapshotMetadata();
  mergeSnapshotMetadata(m, new Reader(bytes));
  return m;
}

export function mergeSnapshotMetadata(m: SnapshotMetadata, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        const end = r.open();
        const value = m.confState ?? newConfState();
        m.confState = value;
        mergeConfState(value, r);
        r.close(end);
        break;
      }
      case 16: {
        m.index = r.index();
        m.presence |= 1;
        break;
      }
      case 24: {
        m.term = r.index();
        m.presence |= 2;
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const SnapshotMetadataDescription: DescriptionOf<SnapshotMetadata> = /* @__PURE__ */ describeMessage({
  name: 'raftpb.SnapshotMetadata',
  syntax: 'proto2',
  since: undefined,
  create: newSnapshotMetadata,
  encode: encodeSnapshotMetadata,
  decode: decodeSnapshotMetadata,
  fields: () => [
    {
      number: 1,
      name: 'conf_state',
      jsonName: 'confState',
      property: 'confState',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'optional',
      presenceBit: 0,
      oneof: undefined,
      message: () => ConfStateDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 2,
      name: 'index',
      jsonName: 'index',
      property: 'index',
      type: 'uint64',
      kind: 'index',
      repeated: false,
      presence: 'bits',
      presenceBit: 1,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
      name: 'term',
      jsonName: 'term',
      property: 'term',
      type: 'uint64',
      kind: 'index',
      repeated: false,
      presence: 'bits',
      presenceBit: 2,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface Snapshot {
  data: Uint8Array | undefined;
  metadata: SnapshotMetadata | undefined;
}

export function newSnapshot(init?: Partial<Snapshot>): Snapshot {
  if (init === undefined) {
    return {
      data: undefined,
      metadata: undefined,
    };
  }
  return {
    data: init.data,
    metadata: init.metadata,
  };
}

export function sizeSnapshot(m: Snapshot): number {
  let n = 0;
  if (m.data !== undefined) n += 1 + sizeBlock(m.data.length);
  if (m.metadata !== undefined) n += 1 + sizeBlock(sizeSnapshotMetadata(m.metadata));
  return n;
}

export function prependSnapshot(m: Snapshot, w: Writer): void {
  if (m.metadata !== undefined) {
    const end = w.at;
    prependSnapshotMetadata(m.metadata, w);
    w.varint(end - w.at);
    w.byte(18);
  }
  if (m.data !== undefined) {
    w.block(m.data);
    w.byte(10);
  }
}

export function encodeSnapshot(m: Snapshot, arena?: Arena): Uint8Array {
  const w = writerOf(sizeSnapshot(m), arena);
  prependSnapshot(m, w);
  return written(w);
}

export function writeSnapshot(m: Snapshot, w: Writer): void {
  const end = w.at + sizeSnapshot(m);
  w.at = end;
  prependSnapshot(m, w);
  w.at = end;
}

export function decodeSnapshot(bytes: Uint8Array): Snapshot {
  const m = newSnapshot();
  mergeSnapshot(m, new Reader(bytes));
  return m;
}

export function mergeSnapshot(m: Snapshot, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.data = r.view();
        break;
      }
      case 18: {
        const end = r.open();
        const value = m.metadata ?? newSnapshotMetadata();
        m.metadata = value;
        mergeSnapshotMetadata(value, r);
        r.close(end);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const SnapshotDescription: DescriptionOf<Snapshot> = /* @__PURE__ */ describeMessage({
  name: 'raftpb.Snapshot',
  syntax: 'proto2',
  since: undefined,
  create: newSnapshot,
  encode: encodeSnapshot,
  decode: decodeSnapshot,
  fields: () => [
    {
      number: 1,
      name: 'data',
      jsonName: 'data',
      property: 'data',
      type: 'bytes',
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
      number: 2,
      name: 'metadata',
      jsonName: 'metadata',
      property: 'metadata',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'optional',
      presenceBit: 0,
      oneof: undefined,
      message: () => SnapshotMetadataDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface Message {
  type: number;
  to: bigint;
  from: bigint;
  term: number;
  logTerm: number;
  index: number;
  entries: Entry[];
  commit: number;
  snapshot: Snapshot | undefined;
  reject: boolean;
  rejectHint: number;
  context: Uint8Array | undefined;
  vote: bigint;
  responses: Message[];
  presence: number;
}

export function newMessage(init?: Partial<Message>): Message {
  if (init === undefined) {
    return {
      type: 0,
      to: 0n,
      from: 0n,
      term: 0,
      logTerm: 0,
      index: 0,
      entries: [],
      commit: 0,
      snapshot: undefined,
      reject: false,
      rejectHint: 0,
      context: undefined,
      vote: 0n,
      responses: [],
      presence: 0,
    };
  }
  return {
    type: init.type ?? 0,
    to: init.to ?? 0n,
    from: init.from ?? 0n,
    term: init.term ?? 0,
    logTerm: init.logTerm ?? 0,
    index: init.index ?? 0,
    entries: init.entries ?? [],
    commit: init.commit ?? 0,
    snapshot: init.snapshot,
    reject: init.reject ?? false,
    rejectHint: init.rejectHint ?? 0,
    context: init.context,
    vote: init.vote ?? 0n,
    responses: init.responses ?? [],
    presence:
      init.presence ??
      ((init.type !== undefined ? 1 : 0) |
        (init.to !== undefined ? 2 : 0) |
        (init.from !== undefined ? 4 : 0) |
        (init.term !== undefined ? 8 : 0) |
        (init.logTerm !== undefined ? 16 : 0) |
        (init.index !== undefined ? 32 : 0) |
        (init.commit !== undefined ? 64 : 0) |
        (init.reject !== undefined ? 128 : 0) |
        (init.rejectHint !== undefined ? 256 : 0) |
        (init.vote !== undefined ? 512 : 0)),
  };
}

export function sizeMessage(m: Message): number {
  let n = 0;
  if (m.type !== 0 || (m.presence & 1) !== 0) n += 1 + sizeVarint(m.type);
  if (m.to !== 0n || (m.presence & 2) !== 0) n += 1 + sizeIdentity(m.to);
  if (m.from !== 0n || (m.presence & 4) !== 0) n += 1 + sizeIdentity(m.from);
  if (m.term !== 0 || (m.presence & 8) !== 0) n += 1 + sizeVarint(m.term);
  if (m.logTerm !== 0 || (m.presence & 16) !== 0) n += 1 + sizeVarint(m.logTerm);
  if (m.index !== 0 || (m.presence & 32) !== 0) n += 1 + sizeVarint(m.index);
  for (let i = 0; i < m.entries.length; i++) {
    n += 1 + sizeBlock(sizeEntry((m.entries[i] as Entry)));
  }
  if (m.commit !== 0 || (m.presence & 64) !== 0) n += 1 + sizeVarint(m.commit);
  if (m.snapshot !== undefined) n += 1 + sizeBlock(sizeSnapshot(m.snapshot));
  if (m.reject || (m.presence & 128) !== 0) n += 1 + 1;
  if (m.rejectHint !== 0 || (m.presence & 256) !== 0) n += 1 + sizeVarint(m.rejectHint);
  if (m.context !== undefined) n += 1 + sizeBlock(m.context.length);
  if (m.vote !== 0n || (m.presence & 512) !== 0) n += 1 + sizeIdentity(m.vote);
  for (let i = 0; i < m.responses.length; i++) {
    n += 1 + sizeBlock(sizeMessage((m.responses[i] as Message)));
  }
  return n;
}

export function prependMessage(m: Message, w: Writer): void {
  for (let i = m.responses.length - 1; i >= 0; i--) {
    const end = w.at;
    prependMessage(m.responses[i] as Message, w);
    w.varint(end - w.at);
    w.byte(114);
  }
  if (m.vote !== 0n || (m.presence & 512) !== 0) {
    w.identity(m.vote);
    w.byte(104);
  }
  if (m.context !== undefined) {
    w.block(m.context);
    w.byte(98);
  }
  if (m.rejectHint !== 0 || (m.presence & 256) !== 0) {
    w.varint(m.rejectHint);
    w.byte(88);
  }
  if (m.reject || (m.presence & 128) !== 0) {
    w.byte(m.reject ? 1 : 0);
    w.byte(80);
  }
  if (m.snapshot !== undefined) {
    const end = w.at;
    prependSnapshot(m.snapshot, w);
    w.varint(end - w.at);
    w.byte(74);
  }
  if (m.commit !== 0 || (m.presence & 64) !== 0) {
    w.varint(m.commit);
    w.byte(64);
  }
  for (let i = m.entries.length - 1; i >= 0; i--) {
    const end = w.at;
    prependEntry(m.entries[i] as Entry, w);
    w.varint(end - w.at);
    w.byte(58);
  }
  if (m.index !== 0 || (m.presence & 32) !== 0) {
    w.varint(m.index);
    w.byte(48);
  }
  if (m.logTerm !== 0 || (m.presence & 16) !== 0) {
    w.varint(m.logTerm);
    w.byte(40);
  }
  if (m.term !== 0 || (m.presence & 8) !== 0) {
    w.varint(m.term);
    w.byte(32);
  }
  if (m.from !== 0n || (m.presence & 4) !== 0) {
    w.identity(m.from);
    w.byte(24);
  }
  if (m.to !== 0n || (m.presence & 2) !== 0) {
    w.identity(m.to);
    w.byte(16);
  }
  if (m.type !== 0 || (m.presence & 1) !== 0) {
    w.varint(m.type);
    w.byte(8);
  }
}

export function encodeMessage(m: Message, arena?: Arena): Uint8Array {
  const w = writerOf(sizeMessage(m), arena);
  prependMessage(m, w);
  return written(w);
}

export function writeMessage(m: Message, w: Writer): void {
  const end = w.at + sizeMessage(m);
  w.at = end;
  prependMessage(m, w);
  w.at = end;
}

export function decodeMessage(bytes: Uint8Array): Message {
  const m = newMessage();
  mergeMessage(m, new Reader(bytes));
  return m;
}

export function mergeMessage(m: Message, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.type = r.int32();
        m.presence |= 1;
        break;
      }
      case 16: {
        m.to = r.uint64();
        m.presence |= 2;
        break;
      }
      case 24: {
        m.from = r.uint64();
        m.presence |= 4;
        break;
      }
      case 32: {
        m.term = r.index();
        m.presence |= 8;
        break;
      }
      case 40: {
        m.logTerm = r.index();
        m.presence |= 16;
        break;
      }
      case 48: {
        m.index = r.index();
        m.presence |= 32;
        break;
      }
      case 58: {
        const value = newEntry();
        const end = r.open();
        mergeEntry(value, r);
        r.close(end);
        m.entries.push(value);
        break;
      }
      case 64: {
        m.commit = r.index();
        m.presence |= 64;
        break;
      }
      case 74: {
        const end = r.open();
        const value = m.snapshot ?? newSnapshot();
        m.snapshot = value;
        mergeSnapshot(value, r);
        r.close(end);
        break;
      }
      case 80: {
        m.reject = r.bool();
        m.presence |= 128;
        break;
      }
      case 88: {
        m.rejectHint = r.index();
        m.presence |= 256;
        break;
      }
      case 98: {
        m.context = r.view();
        break;
      }
      case 104: {
        m.vote = r.uint64();
        m.presence |= 512;
        break;
      }
      case 114: {
        const value = newMessage();
        const end = r.open();
        mergeMessage(value, r);
        r.close(end);
        m.responses.push(value);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const MessageDescription: DescriptionOf<Message> = /* @__PURE__ */ describeMessage({
  name: 'raftpb.Message',
  syntax: 'proto2',
  since: undefined,
  create: newMessage,
  encode: encodeMessage,
  decode: decodeMessage,
  fields: () => [
    {
      number: 1,
      name: 'type',
      jsonName: 'type',
      property: 'type',
      type: 'enum',
      kind: 'plain',
      repeated: false,
      presence: 'bits',
      presenceBit: 1,
      oneof: undefined,
      message: undefined,
      enumeration: MessageTypeDescription,
      since: undefined,
    },
    {
      number: 2,
      name: 'to',
      jsonName: 'to',
      property: 'to',
      type: 'uint64',
      kind: 'identity',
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
      name: 'from',
      jsonName: 'from',
      property: 'from',
      type: 'uint64',
      kind: 'identity',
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
      name: 'term',
      jsonName: 'term',
      property: 'term',
      type: 'uint64',
      kind: 'index',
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
      name: 'logTerm',
      jsonName: 'logTerm',
      property: 'logTerm',
      type: 'uint64',
      kind: 'index',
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
      name: 'index',
      jsonName: 'index',
      property: 'index',
      type: 'uint64',
      kind: 'index',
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
      name: 'entries',
      jsonName: 'entries',
      property: 'entries',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => EntryDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 8,
      name: 'commit',
      jsonName: 'commit',
      property: 'commit',
      type: 'uint64',
      kind: 'index',
      repeated: false,
      presence: 'bits',
      presenceBit: 64,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 9,
      name: 'snapshot',
      jsonName: 'snapshot',
      property: 'snapshot',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'optional',
      presenceBit: 0,
      oneof: undefined,
      message: () => SnapshotDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 10,
      name: 'reject',
      jsonName: 'reject',
      property: 'reject',
      type: 'bool',
      kind: 'plain',
      repeated: false,
      presence: 'bits',
      presenceBit: 128,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 11,
      name: 'rejectHint',
      jsonName: 'rejectHint',
      property: 'rejectHint',
      type: 'uint64',
      kind: 'index',
      repeated: false,
      presence: 'bits',
      presenceBit: 256,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 12,
      name: 'context',
      jsonName: 'context',
      property: 'context',
      type: 'bytes',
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
      number: 13,
      name: 'vote',
      jsonName: 'vote',
      property: 'vote',
      type: 'uint64',
      kind: 'identity',
      repeated: false,
      presence: 'bits',
      presenceBit: 512,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 14,
      name: 'responses',
      jsonName: 'responses',
      property: 'responses',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => MessageDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface HardState {
  term: number;
  vote: bigint;
  commit: number;
}

export function newHardState(init?: Partial<HardState>): HardState {
  if (init === undefined) {
    return {
      term: 0,
      vote: 0n,
      commit: 0,
    };
  }
  return {
    term: init.term ?? 0,
    vote: init.vote ?? 0n,
    commit: init.commit ?? 0,
  };
}

export function sizeHardState(m: HardState): number {
  let n = 0;
  n += 1 + sizeVarint(m.term);
  n += 1 + sizeIdentity(m.vote);
  n += 1 + sizeVarint(m.commit);
  return n;
}

export function prependHardState(m: HardState, w: Writer): void {
  w.varint(m.commit);
  w.byte(24);
  w.identity(m.vote);
  w.byte(16);
  w.varint(m.term);
  w.byte(8);
}

export function encodeHardState(m: HardState, arena?: Arena): Uint8Array {
  const w = writerOf(sizeHardState(m), arena);
  prependHardState(m, w);
  return written(w);
}

export function writeHardState(m: HardState, w: Writer): void {
  const end = w.at + sizeHardState(m);
  w.at = end;
  prependHardState(m, w);
  w.at = end;
}

export function decodeHardState(bytes: Uint8Array): HardState {
  const m = newHardState();
  mergeHardState(m, new Reader(bytes));
  return m;
}

export function mergeHardState(m: HardState, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.term = r.index();
        break;
      }
      case 16: {
        m.vote = r.uint64();
        break;
      }
      case 24: {
        m.commit = r.index();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const HardStateDescription: DescriptionOf<HardState> = /* @__PURE__ */ describeMessage({
  name: 'raftpb.HardState',
  syntax: 'proto2',
  since: undefined,
  create: newHardState,
  encode: encodeHardState,
  decode: decodeHardState,
  fields: () => [
    {
      number: 1,
      name: 'term',
      jsonName: 'term',
      property: 'term',
      type: 'uint64',
      kind: 'index',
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
      name: 'vote',
      jsonName: 'vote',
      property: 'vote',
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
      number: 3,
      name: 'commit',
      jsonName: 'commit',
      property: 'commit',
      type: 'uint64',
      kind: 'index',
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

export interface ConfState {
  voters: bigint[];
  learners: bigint[];
  votersOutgoing: bigint[];
  learnersNext: bigint[];
  autoLeave: boolean;
  presence: number;
}

export function newConfState(init?: Partial<ConfState>): ConfState {
  if (init === undefined) {
    return {
      voters: [],
      learners: [],
      votersOutgoing: [],
      learnersNext: [],
      autoLeave: false,
      presence: 0,
    };
  }
  return {
    voters: init.voters ?? [],
    learners: init.learners ?? [],
    votersOutgoing: init.votersOutgoing ?? [],
    learnersNext: init.learnersNext ?? [],
    autoLeave: init.autoLeave ?? false,
    presence:
      init.presence ??
      ((init.autoLeave !== undefined ? 1 : 0)),
  };
}

export function sizeConfState(m: ConfState): number {
  let n = 0;
  for (let i = 0; i < m.voters.length; i++) {
    n += 1 + sizeIdentity((m.voters[i] as bigint));
  }
  for (let i = 0; i < m.learners.length; i++) {
    n += 1 + sizeIdentity((m.learners[i] as bigint));
  }
  for (let i = 0; i < m.votersOutgoing.length; i++) {
    n += 1 + sizeIdentity((m.votersOutgoing[i] as bigint));
  }
  for (let i = 0; i < m.learnersNext.length; i++) {
    n += 1 + sizeIdentity((m.learnersNext[i] as bigint));
  }
  if (m.autoLeave || (m.presence & 1) !== 0) n += 1 + 1;
  return n;
}

export function prependConfState(m: ConfState, w: Writer): void {
  if (m.autoLeave || (m.presence & 1) !== 0) {
    w.byte(m.autoLeave ? 1 : 0);
    w.byte(40);
  }
  for (let i = m.learnersNext.length - 1; i >= 0; i--) {
    w.identity(m.learnersNext[i] as bigint);
    w.byte(32);
  }
  for (let i = m.votersOutgoing.length - 1; i >= 0; i--) {
    w.identity(m.votersOutgoing[i] as bigint);
    w.byte(24);
  }
  for (let i = m.learners.length - 1; i >= 0; i--) {
    w.identity(m.learners[i] as bigint);
    w.byte(16);
  }
  for (let i = m.voters.length - 1; i >= 0; i--) {
    w.identity(m.voters[i] as bigint);
    w.byte(8);
  }
}

export function encodeConfState(m: ConfState, arena?: Arena): Uint8Array {
  const w = writerOf(sizeConfState(m), arena);
  prependConfState(m, w);
  return written(w);
}

export function writeConfState(m: ConfState, w: Writer): void {
  const end = w.at + sizeConfState(m);
  w.at = end;
  prependConfState(m, w);
  w.at = end;
}

export function decodeConfState(bytes: Uint8Array): ConfState {
  const m = newConfState();
  mergeConfState(m, new Reader(bytes));
  return m;
}

export function mergeConfState(m: ConfState, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.voters.push(r.uint64());
        break;
      }
      case 10: {
        const sizeBytes = r.length();
        const end = r.end;
        r.end = r.at + sizeBytes;
        while (r.at < r.end) m.voters.push(r.uint64());
        r.end = end;
        break;
      }
      case 16: {
        m.learners.push(r.uint64());
        break;
      }
      case 18: {
        const sizeBytes = r.length();
        const end = r.end;
        r.end = r.at + sizeBytes;
        while (r.at < r.end) m.learners.push(r.uint64());
        r.end = end;
        break;
      }
      case 24: {
        m.votersOutgoing.push(r.uint64());
        break;
      }
      case 26: {
        const sizeBytes = r.length();
        const end = r.end;
        r.end = r.at + sizeBytes;
        while (r.at < r.end) m.votersOutgoing.push(r.uint64());
        r.end = end;
        break;
      }
      case 32: {
        m.learnersNext.push(r.uint64());
        break;
      }
      case 34: {
        const sizeBytes = r.length();
        const end = r.end;
        r.end = r.at + sizeBytes;
        while (r.at < r.end) m.learnersNext.push(r.uint64());
        r.end = end;
        break;
      }
      case 40: {
        m.autoLeave = r.bool();
        m.presence |= 1;
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const ConfStateDescription: DescriptionOf<ConfState> = /* @__PURE__ */ describeMessage({
  name: 'raftpb.ConfState',
  syntax: 'proto2',
  since: undefined,
  create: newConfState,
  encode: encodeConfState,
  decode: decodeConfState,
  fields: () => [
    {
      number: 1,
      name: 'voters',
      jsonName: 'voters',
      property: 'voters',
      type: 'uint64',
      kind: 'identity',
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
      name: 'learners',
      jsonName: 'learners',
      property: 'learners',
      type: 'uint64',
      kind: 'identity',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
      name: 'voters_outgoing',
      jsonName: 'votersOutgoing',
      property: 'votersOutgoing',
      type: 'uint64',
      kind: 'identity',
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
      name: 'learners_next',
      jsonName: 'learnersNext',
      property: 'learnersNext',
      type: 'uint64',
      kind: 'identity',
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
      name: 'auto_leave',
      jsonName: 'autoLeave',
      property: 'autoLeave',
      type: 'bool',
      kind: 'plain',
      repeated: false,
      presence: 'bits',
      presenceBit: 1,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface ConfChange {
  id: bigint;
  type: number;
  nodeId: bigint;
  context: Uint8Array | undefined;
  presence: number;
}

export function newConfChange(init?: Partial<ConfChange>): ConfChange {
  if (init === undefined) {
    return {
      id: 0n,
      type: 0,
      nodeId: 0n,
      context: undefined,
      presence: 0,
    };
  }
  return {
    id: init.id ?? 0n,
    type: init.type ?? 0,
    nodeId: init.nodeId ?? 0n,
    context: init.context,
    presence:
      init.presence ??
      ((init.id !== undefined ? 1 : 0) |
        (init.type !== undefined ? 2 : 0) |
        (init.nodeId !== undefined ? 4 : 0)),
  };
}

export function sizeConfChange(m: ConfChange): number {
  let n = 0;
  if (m.id !== 0n || (m.presence & 1) !== 0) n += 1 + sizeIdentity(m.id);
  if (m.type !== 0 || (m.presence & 2) !== 0) n += 1 + sizeVarint(m.type);
  if (m.nodeId !== 0n || (m.presence & 4) !== 0) n += 1 + sizeIdentity(m.nodeId);
  if (m.context !== undefined) n += 1 + sizeBlock(m.context.length);
  return n;
}

export function prependConfChange(m: ConfChange, w: Writer): void {
  if (m.context !== undefined) {
    w.block(m.context);
    w.byte(34);
  }
  if (m.nodeId !== 0n || (m.presence & 4) !== 0) {
    w.identity(m.nodeId);
    w.byte(24);
  }
  if (m.type !== 0 || (m.presence & 2) !== 0) {
    w.varint(m.type);
    w.byte(16);
  }
  if (m.id !== 0n || (m.presence & 1) !== 0) {
    w.identity(m.id);
    w.byte(8);
  }
}

export function encodeConfChange(m: ConfChange, arena?: Arena): Uint8Array {
  const w = writerOf(sizeConfChange(m), arena);
  prependConfChange(m, w);
  return written(w);
}

export function writeConfChange(m: ConfChange, w: Writer): void {
  const end = w.at + sizeConfChange(m);
  w.at = end;
  prependConfChange(m, w);
  w.at = end;
}

export function decodeConfChange(bytes: Uint8Array): ConfChange {
  const m = newConfChange();
  mergeConfChange(m, new Reader(bytes));
  return m;
}

export function mergeConfChange(m: ConfChange, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.id = r.uint64();
        m.presence |= 1;
        break;
      }
      case 16: {
        m.type = r.int32();
        m.presence |= 2;
        break;
      }
      case 24: {
        m.nodeId = r.uint64();
        m.presence |= 4;
        break;
      }
      case 34: {
        m.context = r.view();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const ConfChangeDescription: DescriptionOf<ConfChange> = /* @__PURE__ */ describeMessage({
  name: 'raftpb.ConfChange',
  syntax: 'proto2',
  since: undefined,
  create: newConfChange,
  encode: encodeConfChange,
  decode: decodeConfChange,
  fields: () => [
    {
      number: 1,
      name: 'id',
      jsonName: 'id',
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
      name: 'type',
      jsonName: 'type',
      property: 'type',
      type: 'enum',
      kind: 'plain',
      repeated: false,
      presence: 'bits',
      presenceBit: 2,
      oneof: undefined,
      message: undefined,
      enumeration: ConfChangeTypeDescription,
      since: undefined,
    },
    {
      number: 3,
      name: 'node_id',
      jsonName: 'nodeId',
      property: 'nodeId',
      type: 'uint64',
      kind: 'identity',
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
      name: 'context',
      jsonName: 'context',
      property: 'context',
      type: 'bytes',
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

export interface ConfChangeSingle {
  type: number;
  nodeId: bigint;
  presence: number;
}

export function newConfChangeSingle(init?: Partial<ConfChangeSingle>): ConfChangeSingle {
  if (init === undefined) {
    return {
      type: 0,
      nodeId: 0n,
      presence: 0,
    };
  }
  return {
    type: init.type ?? 0,
    nodeId: init.nodeId ?? 0n,
    presence:
      init.presence ??
      ((init.type !== undefined ? 1 : 0) |
        (init.nodeId !== undefined ? 2 : 0)),
  };
}

export function sizeConfChangeSingle(m: ConfChangeSingle): number {
  let n = 0;
  if (m.type !== 0 || (m.presence & 1) !== 0) n += 1 + sizeVarint(m.type);
  if (m.nodeId !== 0n || (m.presence & 2) !== 0) n += 1 + sizeIdentity(m.nodeId);
  return n;
}

export function prependConfChangeSingle(m: ConfChangeSingle, w: Writer): void {
  if (m.nodeId !== 0n || (m.presence & 2) !== 0) {
    w.identity(m.nodeId);
    w.byte(16);
  }
  if (m.type !== 0 || (m.presence & 1) !== 0) {
    w.varint(m.type);
    w.byte(8);
  }
}

export function encodeConfChangeSingle(m: ConfChangeSingle, arena?: Arena): Uint8Array {
  const w = writerOf(sizeConfChangeSingle(m), arena);
  prependConfChangeSingle(m, w);
  return written(w);
}

export function writeConfChangeSingle(m: ConfChangeSingle, w: Writer): void {
  const end = w.at + sizeConfChangeSingle(m);
  w.at = end;
  prependConfChangeSingle(m, w);
  w.at = end;
}

export function decodeConfChangeSingle(bytes: Uint8Array): ConfChangeSingle {
  const m = newConfChangeSingle();
  mergeConfChangeSingle(m, new Reader(bytes));
  return m;
}

export function mergeConfChangeSingle(m: ConfChangeSingle, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.type = r.int32();
        m.presence |= 1;
        break;
      }
      case 16: {
        m.nodeId = r.uint64();
        m.presence |= 2;
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const ConfChangeSingleDescription: DescriptionOf<ConfChangeSingle> = /* @__PURE__ */ describeMessage({
  name: 'raftpb.ConfChangeSingle',
  syntax: 'proto2',
  since: undefined,
  create: newConfChangeSingle,
  encode: encodeConfChangeSingle,
  decode: decodeConfChangeSingle,
  fields: () => [
    {
      number: 1,
      name: 'type',
      jsonName: 'type',
      property: 'type',
      type: 'enum',
      kind: 'plain',
      repeated: false,
      presence: 'bits',
      presenceBit: 1,
      oneof: undefined,
      message: undefined,
      enumeration: ConfChangeTypeDescription,
      since: undefined,
    },
    {
      number: 2,
      name: 'node_id',
      jsonName: 'nodeId',
      property: 'nodeId',
      type: 'uint64',
      kind: 'identity',
      repeated: false,
      presence: 'bits',
      presenceBit: 2,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface ConfChangeV2 {
  transition: number;
  changes: ConfChangeSingle[];
  context: Uint8Array | undefined;
  presence: number;
}

export function newConfChangeV2(init?: Partial<ConfChangeV2>): ConfChangeV2 {
  if (init === undefined) {
    return {
      transition: 0,
      changes: [],
      context: undefined,
      presence: 0,
    };
  }
  return {
    transition: init.transition ?? 0,
    changes: init.changes ?? [],
    context: init.context,
    presence:
      init.presence ??
      ((init.transition !== undefined ? 1 : 0)),
  };
}

export function sizeConfChangeV2(m: ConfChangeV2): number {
  let n = 0;
  if (m.transition !== 0 || (m.presence & 1) !== 0) n += 1 + sizeVarint(m.transition);
  for (let i = 0; i < m.changes.length; i++) {
    n += 1 + sizeBlock(sizeConfChangeSingle((m.changes[i] as ConfChangeSingle)));
  }
  if (m.context !== undefined) n += 1 + sizeBlock(m.context.length);
  return n;
}

export function prependConfChangeV2(m: ConfChangeV2, w: Writer): void {
  if (m.context !== undefined) {
    w.block(m.context);
    w.byte(26);
  }
  for (let i = m.changes.length - 1; i >= 0; i--) {
    const end = w.at;
    prependConfChangeSingle(m.changes[i] as ConfChangeSingle, w);
    w.varint(end - w.at);
    w.byte(18);
  }
  if (m.transition !== 0 || (m.presence & 1) !== 0) {
    w.varint(m.transition);
    w.byte(8);
  }
}

export function encodeConfChangeV2(m: ConfChangeV2, arena?: Arena): Uint8Array {
  const w = writerOf(sizeConfChangeV2(m), arena);
  prependConfChangeV2(m, w);
  return written(w);
}

export function writeConfChangeV2(m: ConfChangeV2, w: Writer): void {
  const end = w.at + sizeConfChangeV2(m);
  w.at = end;
  prependConfChangeV2(m, w);
  w.at = end;
}

export function decodeConfChangeV2(bytes: Uint8Array): ConfChangeV2 {
  const m = newConfChangeV2();
  mergeConfChangeV2(m, new Reader(bytes));
  return m;
}

export function mergeConfChangeV2(m: ConfChangeV2, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.transition = r.int32();
        m.presence |= 1;
        break;
      }
      case 18: {
        const value = newConfChangeSingle();
        const end = r.open();
        mergeConfChangeSingle(value, r);
        r.close(end);
        m.changes.push(value);
        break;
      }
      case 26: {
        m.context = r.view();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const ConfChangeV2Description: DescriptionOf<ConfChangeV2> = /* @__PURE__ */ describeMessage({
  name: 'raftpb.ConfChangeV2',
  syntax: 'proto2',
  since: undefined,
  create: newConfChangeV2,
  encode: encodeConfChangeV2,
  decode: decodeConfChangeV2,
  fields: () => [
    {
      number: 1,
      name: 'transition',
      jsonName: 'transition',
      property: 'transition',
      type: 'enum',
      kind: 'plain',
      repeated: false,
      presence: 'bits',
      presenceBit: 1,
      oneof: undefined,
      message: undefined,
      enumeration: ConfChangeTransitionDescription,
      since: undefined,
    },
    {
      number: 2,
      name: 'changes',
      jsonName: 'changes',
      property: 'changes',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => ConfChangeSingleDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
      name: 'context',
      jsonName: 'context',
      property: 'context',
      type: 'bytes',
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
