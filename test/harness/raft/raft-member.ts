// Members of the core for unit tests: each does all the work of its turn at once, messages between
// them travel as bytes, and a test says which of them are lost.

import assert from 'node:assert/strict';
import { kindName } from '../../../src/raft/messages.js';
import {
  MemoryStableLog,
  type MemoryStableLogOptions,
  Raft,
  type RaftOptions,
  type Ready,
} from '../../../src/raft/raft.js';
import {
  decodeMessage,
  encodeMessage,
  type Message,
  newConfState,
  newSnapshot,
  newSnapshotMetadata,
} from '../../../src/wire/gen/raftpb.js';

export const BOOT_INDEX = 3;

export interface Member {
  readonly raft: Raft;
  readonly log: MemoryStableLog;
  readonly readStates: { index: number; context: string }[];
  readonly applied: string[];
  readonly lines: string[];
}

export function text(bytes: Uint8Array | undefined): string {
  return Buffer.from(bytes ?? []).toString();
}

export function bytes(value: string): Uint8Array {
  return new Uint8Array(Buffer.from(value));
}

export function openMember(
  id: bigint,
  voters: readonly bigint[],
  options: Partial<RaftOptions> = {},
  logOptions: MemoryStableLogOptions = {},
): Member {
  const log = new MemoryStableLog(logOptions);
  if (voters.length > 0) {
    const confState = newConfState({ voters: [...voters] });
    const metadata = newSnapshotMetadata({ index: BOOT_INDEX, term: 1, confState });
    log.restore({ snapshot: newSnapshot({ metadata }) });
  }
  const lines: string[] = [];
  const raft = new Raft({
    id,
    electionTicks: 10,
    heartbeatTicks: 1,
    log,
    random: { below: () => 0 },
    logLine: (level, line) => lines.push(`${level} ${line}`),
    committedFrom: 'durable',
    messageBytesMax: 1_048_576,
    inflightMessagesMax: 512,
    checkQuorum: true,
    preVote: false,
    ...options,
  });
  return { raft, log, readStates: [], applied: [], lines };
}

/** Does all work of a member's turn at once; the messages that leave. */
export function turn(member: Member): Message[] {
  const sent: Message[] = [];
  for (let ready = next(member); ready !== undefined; ready = next(member)) {
    sent.push(...ready.messages);
    for (const { index, context } of ready.readStates) {
      member.readStates.push({ index, context: text(context) });
    }
    if (ready.append !== undefined) {
      member.raft.appended(ready.append);
      sent.push(...ready.append.messages);
    }
    if (ready.apply !== undefined) {
      for (const one of ready.apply.entries) {
        if (one.data !== undefined) member.applied.push(text(one.data));
      }
      member.raft.applied(ready.apply);
    }
  }
  return sent;
}

export function next(member: Member): Ready | undefined {
  return member.raft.hasReady() ? member.raft.ready() : undefined;
}

/** Runs turns and delivers messages, as they would arrive over the wire, until nothing is left. */
export function settle(
  members: readonly Member[],
  lost: (one: Message) => boolean = () => false,
): void {
  for (let isDone = false; !isDone; ) {
    const sent = members.flatMap(turn);
    isDone = sent.length === 0;
    for (const one of sent.filter((each) => !lost(each))) {
      const to = members.find(({ raft }) => raft.id === one.to);
      to?.raft.step(decodeMessage(encodeMessage(one)));
    }
  }
}

/** A member of a cluster is asked to lead; its messages that nobody has answered are `open`. */
export function openCluster(count: number, options: Partial<RaftOptions> = {}): Member[] {
  const ids = Array.from({ length: count }, (_, at) => BigInt(at + 1));
  const members = ids.map((id) => openMember(id, ids, options));
  at(members, 0).raft.campaign();
  settle(members);
  assert.equal(at(members, 0).raft.role, 'StateLeader');
  return members;
}

export function at<T>(list: readonly T[], index: number): T {
  const found = list[index];
  assert.ok(found !== undefined, `element ${index}`);
  return found;
}

export function kinds(messages: readonly Message[]): string {
  return messages.map((one) => `${one.to} ${kindName(one.type)}`).join(', ');
}

export function hexOf(one: Message): string {
  return Buffer.from(encodeMessage(one)).toString('hex');
}
