// The members of a scenario, their storage, and the messages between them.
//
// A member with synchronous storage does everything of a turn before the next message; one with
// asynchronous storage has two queues of work that scenarios run by hand. Messages are delivered in
// the order in which they were sent, whenever the scenario says so.
//
// Synchronous storage on our core, which only knows the asynchronous kind (ARCHITECTURE §7): take
// the output and print it; fix what will be stepped; persist; apply configuration changes; step.

import { EMPTY_BYTES } from '../../../src/base/bytes.js';
import { describeMessage } from './raft-describe.js';
import {
  APPEND_THREAD,
  APPLY_THREAD,
  EntryKind,
  isEmptyHardState,
  isThread,
  Kind,
  message,
  snapshotConfState,
  snapshotIndex,
} from '../../../src/raft/messages.js';
import {
  MemoryStableLog,
  Raft,
  type RaftOptions,
  type Ready,
  type StorageAppend,
} from '../../../src/raft/raft.js';
import {
  type ConfState,
  decodeConfChange,
  decodeConfChangeV2,
  type Entry,
  type HardState,
  type Message,
  newSnapshot,
  newSnapshotMetadata,
  type Snapshot,
} from '../../../src/wire/gen/raftpb.js';
import { describeReady, ScenarioOutput } from './raft-output.js';

export const ELECTION_TICKS = 3;
export const HEARTBEAT_TICKS = 1;

/** What a command answers instead of doing its work; it becomes part of the output. */
export class CommandError extends Error {
  override readonly name = 'CommandError';
}

export interface Member {
  readonly id: number;
  readonly raft: Raft;
  readonly log: MemoryStableLog;
  readonly asyncStorage: boolean;
  appendWork: Message[];
  applyWork: Message[];
  /** The state machine after each applied entry: its data appended to what was there. */
  readonly history: Snapshot[];
}

export interface Recipient {
  readonly id: number;
  readonly drop: boolean;
}

/** What `add-nodes` may set; the rest is the same in all scenarios. */
export interface MemberOptions extends Partial<RaftOptions> {
  asyncStorage: boolean;
}

export class Environment {
  readonly output = new ScenarioOutput();
  readonly members: Member[] = [];
  messages: Message[] = [];
  private readonly base: Partial<RaftOptions>;

  constructor(base: Partial<RaftOptions>) {
    this.base = base;
  }

  addMember(options: MemberOptions, snapshot: Snapshot, isBootstrapped: boolean): void {
    const id = this.members.length + 1;
    const history = [snapshot];
    const log = new MemoryStableLog({ snapshot: () => history[history.length - 1] });
    if (isBootstrapped) log.restore({ snapshot });
    const { asyncStorage, ...rest } = options;
    const raft = new Raft({
      electionTicks: ELECTION_TICKS,
      heartbeatTicks: HEARTBEAT_TICKS,
      messageBytesMax: Infinity,
      inflightMessagesMax: 2 ** 31 - 1,
      checkQuorum: false,
      preVote: false,
      trustsOneVoter: true,
      ...this.base,
      ...rest,
      id: BigInt(id),
      log,
      // Scenarios in which the timeout matters set it.
      random: { below: () => 0 },
      logLine: (level, text) => this.output.logLine(level, text),
      committedFrom: asyncStorage ? 'durable' : 'log',
    });
    this.members.push({
      id,
      raft,
      log,
      asyncStorage,
      appendWork: [],
      applyWork: [],
      history,
    });
  }

  member(id: number): Member {
    const member = this.members[id - 1];
    if (member === undefined) throw new CommandError(`no node ${id}`);
    return member;
  }

  processReady(member: Member): void {
    const ready = member.raft.ready();
    if (member.asyncStorage) this.queueReady(member, ready);
    else this.finishReady(member, ready);
  }

  processAppend(member: Member): void {
    const work = member.appendWork.shift();
    if (work === undefined) {
      this.output.write('no append work to perform');
      return;
    }
    const { responses } = work;
    work.responses = [];
    this.output.write(`Processing:\n${describeMessage(work)}\n`);
    const { term, vote, commit, entries, snapshot } = work;
    persist(member, { hardState: { term, vote, commit }, entries, snapshot });
    this.respond(responses);
  }

  processApply(member: Member): void {
    const work = member.applyWork.shift();
    if (work === undefined) {
      this.output.write('no apply work to perform');
      return;
    }
    const { responses } = work;
    work.responses = [];
    this.output.write(`Processing:\n${describeMessage(work)}\n`);
    applyEntries(member, work.entries);
    this.respond(responses);
  }

  /** The number of messages that were delivered or dropped. */
  deliver(recipients: readonly Recipient[], kind: number | undefined): number {
    let handled = 0;
    for (const { id, drop } of recipients) {
      const taken = this.takeMessages(id, kind, drop);
      handled += taken.length;
      for (const one of taken) {
        this.output.write(`${drop ? 'dropped: ' : ''}${describeMessage(one)}\n`);
        if (drop) continue;
        const refusal = this.member(id).raft.step(one);
        if (refusal !== undefined) this.output.write(`${refusal}\n`);
      }
    }
    return handled;
  }

  stabilize(members: readonly Member[]): void {
    const { output } = this;
    for (let isDone = false; !isDone; ) {
      isDone = true;
      const each = (isDue: (one: Member) => boolean, title: string, run: (one: Member) => void) => {
        for (const one of members) {
          if (!isDue(one)) continue;
          output.write(`> ${one.id} ${title}\n`);
          run(one);
          isDone = false;
        }
      };
      const nested = (run: () => void) => output.indented(run);
      each(
        (one) => one.raft.hasReady(),
        'handling Ready',
        (one) => nested(() => this.processReady(one)),
      );
      each(
        (one) => this.messages.some(({ to }) => to === BigInt(one.id)),
        'receiving messages',
        (one) => nested(() => this.deliver([{ id: one.id, drop: false }], undefined)),
      );
      each(
        (one) => one.appendWork.length > 0,
        'processing append thread',
        (one) => {
          while (one.appendWork.length > 0) nested(() => this.processAppend(one));
        },
      );
      each(
        (one) => one.applyWork.length > 0,
        'processing apply thread',
        (one) => {
          while (one.applyWork.length > 0) nested(() => this.processApply(one));
        },
      );
    }
  }

  private queueReady(member: Member, ready: Ready): void {
    const { append, apply } = ready;
    const toThreads: Message[] = [];
    if (append !== undefined) toThreads.push(appendMessage(member, append));
    if (apply !== undefined) {
      const work = message(Kind.storageApply, APPLY_THREAD);
      work.from = BigInt(member.id);
      work.entries = [...apply.entries];
      work.responses = [...apply.responses];
      toThreads.push(work);
    }
    this.output.write(describeReady(ready, [...ready.messages, ...toThreads]));
    for (const work of toThreads) {
      if (work.type === Kind.storageAppend) member.appendWork.push(work);
      else member.applyWork.push(work);
    }
    this.messages.push(...ready.messages);
  }

  private finishReady(member: Member, ready: Ready): void {
    const { append, apply } = ready;
    const messages = [...ready.messages, ...(append?.messages ?? [])];
    this.output.write(describeReady(ready, messages));
    const own = append?.responses.filter((one) => one.to === BigInt(member.id)) ?? [];
    const steps = [...own, ...(apply?.responses ?? [])];
    if (append !== undefined) persist(member, append);
    if (apply !== undefined) applyEntries(member, apply.entries);
    this.messages.push(...messages);
    for (const one of steps) member.raft.stepOwn(one);
  }

  private respond(responses: readonly Message[]): void {
    this.output.write('Responses:\n');
    for (const one of responses) this.output.write(`${describeMessage(one)}\n`);
    this.messages.push(...responses);
  }

  private takeMessages(id: number, kind: number | undefined, drop: boolean): Message[] {
    const taken: Message[] = [];
    const rest: Message[] = [];
    for (const one of this.messages) {
      const isMeant = one.to === BigInt(id) && (kind === undefined || one.type === kind);
      // What goes between a member and its own storage is never lost.
      (isMeant && !(drop && isLocal(one)) ? taken : rest).push(one);
    }
    this.messages = rest;
    return taken;
  }
}

function isLocal(one: Message): boolean {
  return one.from === one.to || isThread(one.from) || isThread(one.to);
}

function appendMessage(member: Member, append: StorageAppend): Message {
  const work = message(Kind.storageAppend, APPEND_THREAD);
  work.from = BigInt(member.id);
  work.entries = [...append.entries];
  if (append.hardState !== undefined) {
    work.term = append.hardState.term;
    work.vote = append.hardState.vote;
    work.commit = append.hardState.commit;
  }
  work.snapshot = append.snapshot;
  work.responses = [...append.responses];
  return work;
}

function persist(
  member: Member,
  work: {
    readonly hardState: HardState | undefined;
    readonly entries: readonly Entry[];
    readonly snapshot: Snapshot | undefined;
  },
): void {
  const { hardState, entries, snapshot } = work;
  if (hardState !== undefined && !isEmptyHardState(hardState)) member.log.setHardState(hardState);
  if (snapshot === undefined || snapshotIndex(snapshot) === 0) {
    member.log.append(entries);
    return;
  }
  if (entries.length > 0) {
    throw new CommandError("can't apply snapshot and entries at the same time");
  }
  const refusal = member.log.applySnapshot(snapshot);
  if (refusal !== undefined) throw new CommandError(refusal);
}

function applyEntries(member: Member, entries: readonly Entry[]): void {
  for (const one of entries) {
    const last = member.history[member.history.length - 1] ?? newSnapshot();
    const { update, confState } = applyEntry(member, one);
    const before = last.data ?? EMPTY_BYTES;
    const data = new Uint8Array(before.length + update.length);
    data.set(before, 0);
    data.set(update, before.length);
    const metadata = newSnapshotMetadata({
      index: one.index,
      term: one.term,
      confState: confState ?? snapshotConfState(last),
    });
    member.history.push(newSnapshot({ data, metadata }));
  }
}

function applyEntry(
  member: Member,
  one: Entry,
): { update: Uint8Array; confState: ConfState | undefined } {
  const data = one.data ?? EMPTY_BYTES;
  if (one.type === EntryKind.confChange) {
    const change = decodeConfChange(data);
    const confState = member.raft.applyConfChange(change);
    return { update: change.context ?? EMPTY_BYTES, confState };
  }
  if (one.type === EntryKind.confChangeV2) {
    const change = decodeConfChangeV2(data);
    const confState = member.raft.applyConfChange(change);
    return { update: change.context ?? EMPTY_BYTES, confState };
  }
  return { update: data, confState: undefined };
}

/** For `send-snapshot`: what the member would send now. */
export function snapshotMessage(member: Member, to: number): Message {
  const install = message(Kind.snap, BigInt(to));
  install.from = BigInt(member.id);
  install.term = member.raft.term;
  install.snapshot = member.log.snapshot();
  return install;
}

export function bootSnapshot(made: {
  readonly index: number;
  readonly confState: ConfState;
  readonly data: Uint8Array | undefined;
}): Snapshot {
  const { index, confState, data } = made;
  return newSnapshot({ data, metadata: newSnapshotMetadata({ index, term: 1, confState }) });
}
