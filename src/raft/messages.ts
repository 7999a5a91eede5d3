// The messages of the protocol: their kinds, the special addresses, and how one is born.
//
// The numbers are raftpb's (etcd raft 3.7, raft.proto). A kind is *local* when it may not come over
// the network, and a *response* when its sender must be a known member. Unknown numbers are legal:
// they fall through every table and only take part in the term rules.
// Every message is made by `message`, with all fields, so that there is one shape of object.

import { EMPTY_BYTES } from '../base/bytes.js';
import { COUNTER_END } from '../base/units.js';
import {
  type ConfState,
  type Entry,
  EntryType,
  type HardState,
  type Message,
  MessageType,
  MessageTypeDescription,
  newConfState,
  newMessage,
  type Snapshot,
} from '../wire/gen/raftpb.js';

/** One name for it here: the kind of a message. */
export const Kind = MessageType;
export const EntryKind = EntryType;

/** Number of known kinds: the length of the dispatch tables. */
export const KINDS_COUNT = MessageTypeDescription.values.length;

/**
 * Bits of `Message.presence`: these fields go out even when they are 0, as a Go 3.7 member sends
 * them. Which kinds set which: etcd raft 3.7 raft.go.
 */
export const Presence = {
  logTerm: 16,
  index: 32,
  commit: 64,
  reject: 128,
  rejectHint: 256,
} as const;

/** Between parts of one program. */
const LOCAL_KINDS: ReadonlySet<number> = new Set([
  Kind.hup,
  Kind.beat,
  Kind.unreachable,
  Kind.snapStatus,
  Kind.checkQuorum,
  Kind.storageAppend,
  Kind.storageAppendResp,
  Kind.storageApply,
  Kind.storageApplyResp,
]);

/** Only a member that we know may send them. */
const RESPONSE_KINDS: ReadonlySet<number> = new Set([
  Kind.appResp,
  Kind.voteResp,
  Kind.heartbeatResp,
  Kind.unreachable,
  Kind.readIndexResp,
  Kind.preVoteResp,
  Kind.storageAppendResp,
  Kind.storageApplyResp,
]);

/**
 * A follower passes them on in the name of who asked: behind a change of leaders they may come back
 * to that member, which may lead by now.
 */
const FORWARDED_KINDS: ReadonlySet<number> = new Set([
  Kind.prop,
  Kind.readIndex,
  Kind.transferLeader,
]);

/** No member: no leader known, no vote cast, a message of our own program. */
export const NOBODY = 0n;
/** Address of whoever writes the log. */
export const APPEND_THREAD = 0xffff_ffff_ffff_ffffn;
/** Address of whoever applies committed entries. */
export const APPLY_THREAD = 0xffff_ffff_ffff_fffen;

/** Context of a vote request that a leader asked for: it overrides the lease. */
const TRANSFER_TEXT = 'CampaignTransfer';

/** As in log lines and scenarios; a number for kinds of a later release. */
export function kindName(kind: number): string {
  return MessageTypeDescription.values[kind]?.name ?? String(kind);
}

export function isLocalKind(kind: number): boolean {
  return LOCAL_KINDS.has(kind);
}

export function isResponseKind(kind: number): boolean {
  return RESPONSE_KINDS.has(kind);
}

/** Not a member: the two that write and apply, in scenarios with asynchronous storage. */
export function isThread(id: bigint): boolean {
  return id === APPEND_THREAD || id === APPLY_THREAD;
}

/** A message of a kind; `send` fills in sender and term. */
export function message(kind: number, to: bigint): Message {
  const born = newMessage();
  born.type = kind;
  born.to = to;
  return born;
}

/** An entry that has no place in a log yet. `kind` undefined is written as nothing, not as 0. */
export function entry(kind: number | undefined, data: Uint8Array | undefined): Entry {
  return { type: kind, term: 0, index: 0, data };
}

export function hardState(term: number, vote: bigint, commit: number): HardState {
  return { term, vote, commit };
}

export function isEmptyHardState(state: HardState): boolean {
  return state.term === 0 && state.vote === NOBODY && state.commit === 0;
}

/** Data bytes of an entry: what size limits count. */
export function payloadBytes(entries: readonly Entry[]): number {
  let sum = 0;
  for (const { data } of entries) if (data !== undefined) sum += data.length;
  return sum;
}

export function isConfChange(candidate: Entry): boolean {
  return candidate.type === EntryKind.confChange || candidate.type === EntryKind.confChangeV2;
}

/**
 * Members before 3.6 send an empty snapshot with every message: presence says nothing, index does.
 */
export function snapshotIndex(snapshot: Snapshot | undefined): number {
  return snapshot?.metadata?.index ?? 0;
}

export function snapshotTerm(snapshot: Snapshot | undefined): number {
  return snapshot?.metadata?.term ?? 0;
}

export function snapshotConfState(snapshot: Snapshot | undefined): ConfState {
  return snapshot?.metadata?.confState ?? newConfState();
}

/** The context of a vote request that was caused by a leader's transfer. */
export function transferContext(): Uint8Array {
  const bytes = new Uint8Array(TRANSFER_TEXT.length);
  for (let i = 0; i < bytes.length; i++) bytes[i] = TRANSFER_TEXT.charCodeAt(i);
  return bytes;
}

export function isTransferContext(context: Uint8Array | undefined): boolean {
  const bytes = context ?? EMPTY_BYTES;
  if (bytes.length !== TRANSFER_TEXT.length) return false;
  for (let i = 0; i < bytes.length; i++) {
    if (bytes[i] !== TRANSFER_TEXT.charCodeAt(i)) return false;
  }
  return true;
}

/** Whether somebody else than its sender may have handed a message to us. */
export function mayBePassedOn({ type }: Message): boolean {
  return FORWARDED_KINDS.has(type);
}

/**
 * What is wrong with a message that came over the network, or undefined. Go's core trusts its peers
 * here: a forged thread address or a message "from ourselves" would stop it (raft 3.7 rawnode.go).
 */
export function peerMessageComplaint(candidate: Message, self: bigint): string | undefined {
  if (isLocalKind(candidate.type)) return 'local-only message type';
  if (candidate.from === NOBODY) return 'no sender';
  if (isThread(candidate.from) || isThread(candidate.to))
    return 'sender or recipient is a local storage thread';
  if (candidate.from === self && !FORWARDED_KINDS.has(candidate.type)) {
    return 'sender is the local member';
  }
  if (candidate.to !== self) return 'recipient is another member';
  if (hasUnsafeCounter(candidate)) return 'term or index is 2^53 or more';
  return entriesComplaint(candidate);
}

/** Entries that no leader sends, and that would stop the one who takes them. */
function entriesComplaint(candidate: Message): string | undefined {
  const { type, entries } = candidate;
  if (type === Kind.prop && entries.length === 0) return 'proposal has no entries';
  if (type !== Kind.app) return undefined;
  let before = candidate.index;
  for (const { index } of entries) {
    if (index !== before + 1) return 'entries are not contiguous';
    before = index;
  }
  return undefined;
}

function hasUnsafeCounter(candidate: Message): boolean {
  if (
    isUnsafe(candidate.term) ||
    isUnsafe(candidate.logTerm) ||
    isUnsafe(candidate.index) ||
    isUnsafe(candidate.commit) ||
    isUnsafe(candidate.rejectHint) ||
    isUnsafe(snapshotIndex(candidate.snapshot)) ||
    isUnsafe(snapshotTerm(candidate.snapshot))
  ) {
    return true;
  }
  return candidate.entries.some((one) => isUnsafe(one.term) || isUnsafe(one.index));
}

function isUnsafe(counter: number): boolean {
  return !(counter >= 0 && counter < COUNTER_END);
}
