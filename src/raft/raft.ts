// The public face of the protocol core: what a driver calls, and what it gets to do.
//
// The core is pure: inputs (ticks, messages, proposals) change its state at once, and `ready` hands
// out everything that follows from them. The driver's turn:
//
//   step / propose / tick …             any number of inputs
//   ready = raft.ready()                once, at the end of the turn
//   send ready.messages                 at once, also while the write below is under way
//   write ready.append to the WAL   →   durable, in order: raft.appended(append),
//                                       send append.messages
//   apply ready.apply               →   applied, in order: raft.applied(apply)
//
// Several appends and applies may be under way. What promises something (votes, acknowledged
// appends, our own share of a commit) is in `append` and takes effect only when that is durable.
// Source: etcd raft 3.7 rawnode.go and doc.go, asynchronous storage writes; Raft thesis §10.2.1.

import { assert } from '../base/assert.js';
import {
  type ConfChange,
  type ConfChangeV2,
  type ConfState,
  encodeConfChange,
  encodeConfChangeV2,
  type Entry,
  type HardState,
  type Message,
  newConfChange,
  type Snapshot,
} from '../wire/gen/raftpb.js';
import { changeAsV2 } from './confchange.js';
import { Core, type ReadState, type Role, type StepRefusal, StepRefusals } from './core.js';
import { hupByTimeout } from './election.js';
import { resumeAppends } from './leader.js';
import { applyChange, restoreConfiguration } from './membership.js';
import {
  APPEND_THREAD,
  APPLY_THREAD,
  entry,
  EntryKind,
  hardState,
  isConfChange,
  isEmptyHardState,
  isLocalKind,
  isResponseKind,
  isThread,
  Kind,
  message,
  NOBODY,
  snapshotIndex,
} from './messages.js';
import type { RaftOptions } from './options.js';
import type { Progress } from './progress.js';
import { becomeFollower } from './roles.js';
import { step, tick } from './step.js';
import type { Configuration } from './tracker.js';

export {
  decodeConfChange,
  decodeConfChangeV2,
  decodeMessage,
  encodeMessage,
} from '../wire/gen/raftpb.js';
export { type ReadState, type Role, type StepRefusal, StepRefusals } from './core.js';
export { mayBePassedOn, peerMessageComplaint } from './messages.js';
export type { RaftOptions, RaftRandom } from './options.js';
export type { Progress, ProgressState } from './progress.js';
export {
  type LogRefusal,
  LogRefusals,
  type LogSlice,
  MemoryStableLog,
  type MemoryStableLogOptions,
  type ReadOlder,
  type StableLog,
} from './stable-log.js';
export type { Configuration } from './tracker.js';
export type { LogLine } from './unstable.js';

/** What is not written anywhere: who leads, and what we are. */
export interface SoftState {
  readonly lead: bigint;
  readonly role: Role;
}

/** Work for whoever writes the log. */
export interface StorageAppend {
  /** 1, 2, 3, …: they become durable in this order. */
  readonly sequence: number;
  readonly entries: readonly Entry[];
  /** Only when it changed. */
  readonly hardState: HardState | undefined;
  /** Received from a leader: it replaces the log before it. */
  readonly snapshot: Snapshot | undefined;
  /** Entries, term or vote: must be synced. Else it is done as soon as all earlier appends are. */
  readonly mustSync: boolean;
  /**
   * Its commit index is the first to cover a change of the members. It is to be durable before this
   * member acts on the change or tells of it: else it may restart among members that are gone.
   */
  readonly commitsConfChange: boolean;
  /** For other members, to be sent when this and all earlier appends are durable. */
  readonly messages: readonly Message[];
  /** The same and those for ourselves, in the order in which they came up. */
  readonly responses: readonly Message[];
}

/** Work for whoever applies committed entries. */
export interface StorageApply {
  /** 1, 2, 3, …: they are applied in this order. */
  readonly sequence: number;
  readonly entries: readonly Entry[];
  readonly responses: readonly Message[];
}

/** Everything that follows from the inputs since the last one. */
export interface Ready {
  /** Only when it changed. */
  readonly softState: SoftState | undefined;
  readonly readStates: readonly ReadState[];
  /** For other members, to be sent at once. */
  readonly messages: readonly Message[];
  readonly append: StorageAppend | undefined;
  readonly apply: StorageApply | undefined;
}

/** A member of a new cluster; the context is for whoever applies its entry. */
export interface BootstrapPeer {
  readonly id: bigint;
  readonly context: Uint8Array | undefined;
}

/** One member's core. Calls never nest: nothing here calls back, except the log lines. */
export class Raft {
  private readonly core: Core;
  private readonly options: RaftOptions;
  /** As last handed out: only what differs is handed out again. */
  private previousLead: bigint;
  private previousRole: Role;
  private previousHard: HardState;
  /** Handed out and done so far, of appends and of applies. */
  private appendsTaken = 0;
  private appendsDone = 0;
  private appliesTaken = 0;
  private appliesDone = 0;

  constructor(options: RaftOptions) {
    this.options = options;
    this.core = new Core(options);
    this.start();
    this.previousLead = this.core.lead;
    this.previousRole = this.core.role;
    this.previousHard = this.hardState();
  }

  // --- inputs

  /** One tick of the clock: heartbeats, election timeouts, the quorum check. */
  tick(): void {
    tick(this.core);
  }

  /** A message of another member (or, in scenarios, of a storage thread). */
  step(received: Message): StepRefusal | undefined {
    const { type, from } = received;
    if (!isThread(from)) {
      // What only we tell ourselves must not come from outside.
      if (isLocalKind(type)) return StepRefusals.localMessage;
      const isStranger = this.core.tracker.get(from) === undefined;
      if (isResponseKind(type) && isStranger) return StepRefusals.peerNotFound;
    }
    return step(this.core, received);
  }

  /** A message of our own that never left the program: nothing is checked. */
  stepOwn(own: Message): StepRefusal | undefined {
    return step(this.core, own);
  }

  /** False: dropped (no leader, a transfer under way, too much uncommitted). `data` is kept. */
  propose(data: Uint8Array): boolean {
    return this.proposeEntries([entry(undefined, data)]);
  }

  /** HOT: bench/load put. Everything that came up in a turn; all of it is taken or none. */
  proposeBatch(datas: readonly Uint8Array[]): boolean {
    if (datas.length === 0) return true;
    const entries = new Array<Entry>(datas.length);
    for (let i = 0; i < datas.length; i++) entries[i] = entry(undefined, datas[i]);
    return this.proposeEntries(entries);
  }

  /** A change that may not be made now becomes an empty entry, and true: it was proposed. */
  proposeConfChange(change: ConfChange | ConfChangeV2): boolean {
    const proposed =
      'changes' in change
        ? entry(EntryKind.confChangeV2, encodeConfChangeV2(change))
        : entry(EntryKind.confChange, encodeConfChange(change));
    return this.proposeEntries([proposed]);
  }

  /** A committed change takes effect: when its entry is applied, before `applied`. */
  applyConfChange(change: ConfChange | ConfChangeV2): ConfState {
    return applyChange(this.core, changeAsV2(change));
  }

  /** The answer is a ReadState with the same context; or none, then ask again with another. */
  readIndex(context: Uint8Array): void {
    const request = message(Kind.readIndex, NOBODY);
    request.entries = [entry(undefined, context)];
    step(this.core, request);
  }

  /** Stands for election now, with a pre-vote if that is on. */
  campaign(): void {
    hupByTimeout(this.core);
  }

  /** Given up after an election timeout; proposals are dropped meanwhile. */
  transferLeadership(to: bigint): void {
    this.report(Kind.transferLeader, to, false);
  }

  forgetLeader(): void {
    step(this.core, message(Kind.forgetLeader, NOBODY));
  }

  /**
   * While allowed, committed entries are handed out before they are durable on this member. The caller
   * must then store nothing that it derives from them until they are.
   */
  allowApplyAhead(isAllowed: boolean): void {
    this.core.log.appliesAhead = isAllowed;
  }

  /** A message to the member was lost or not even sent. */
  reportUnreachable(id: bigint): void {
    this.report(Kind.unreachable, id, false);
  }

  /** How a MsgSnap ended: owed for each of them, or its member may wait for ever. */
  reportSnapshot(id: bigint, ok: boolean): void {
    this.report(Kind.snapStatus, id, !ok);
  }

  /** Entries that the stable log did not have in memory are there now. */
  logLoaded(): void {
    this.core.log.loaded();
    if (this.core.role === 'StateLeader') resumeAppends(this.core);
  }

  /** First start of a new cluster: its members as if a leader of term 1 had added them. */
  bootstrap(peers: readonly BootstrapPeer[]): void {
    assert(peers.length > 0, 'no peers given; use RestartNode instead');
    const { core } = this;
    assert(core.log.lastIndex() === 0, "can't bootstrap a nonempty Storage");
    // So that the first `ready` hands out the state that this makes, to be written.
    this.previousHard = hardState(0, NOBODY, 0);
    becomeFollower(core, 1, NOBODY);
    const changes = peers.map(({ id, context }) => newConfChange({ type: 0, nodeId: id, context }));
    const entries = changes.map((change, at) => ({
      type: EntryKind.confChange,
      term: 1,
      index: at + 1,
      data: encodeConfChange(change),
    }));
    core.log.append(entries);
    // They are handed out as committed too; here they make the members known at once.
    core.log.committed = entries.length;
    for (const change of changes) applyChange(core, changeAsV2(change));
  }

  // --- outputs

  /** Would `ready` hand out anything? */
  hasReady(): boolean {
    const { core } = this;
    return (
      core.lead !== this.previousLead ||
      core.role !== this.previousRole ||
      core.messages.length > 0 ||
      core.messagesAfterAppend.length > 0 ||
      core.readStates.length > 0 ||
      core.log.unstable.hasNextEntries() ||
      core.log.unstable.nextSnapshot() !== undefined ||
      core.log.hasNextCommitted() ||
      this.hardStateChanged()
    );
  }

  /** HOT: bench/load put. Everything since the last call; taking it is accepting it. */
  ready(): Ready {
    const { core } = this;
    const committed = core.log.nextCommitted();
    const { messages, readStates } = core;
    const softState = this.takeSoftState();
    const append = this.takeAppend(committed);
    if (messages.length > 0) core.messages = [];
    if (readStates.length > 0) core.readStates = [];
    core.log.acceptApplying(committed);
    return { softState, readStates, messages, append, apply: this.applyOf(committed) };
  }

  /** `append` and all before it are durable: it is in the stable log, and counts. */
  appended(append: StorageAppend): void {
    this.appendsDone += 1;
    assert(append.sequence === this.appendsDone, 'appends become durable in their order');
    const stable = this.core.log.stable;
    if (append.hardState !== undefined) stable.setHardState(append.hardState);
    if (append.snapshot !== undefined) {
      const refusal = stable.applySnapshot(append.snapshot);
      assert(refusal === undefined, 'a received snapshot is newer than the one we have');
    }
    stable.append(append.entries);
    for (const response of append.responses) {
      if (response.to === this.core.id) step(this.core, response);
    }
  }

  /** All entries of `apply` (and of those before it) are applied. */
  applied(apply: StorageApply): void {
    this.appliesDone += 1;
    assert(apply.sequence === this.appliesDone, 'applies are done in their order');
    for (const response of apply.responses) step(this.core, response);
  }

  // --- state

  get id(): bigint {
    return this.core.id;
  }

  get term(): number {
    return this.core.term;
  }

  get vote(): bigint {
    return this.core.vote;
  }

  get lead(): bigint {
    return this.core.lead;
  }

  get role(): Role {
    return this.core.role;
  }

  get isLearner(): boolean {
    return this.core.isLearner;
  }

  get committedIndex(): number {
    return this.core.log.committed;
  }

  get appliedIndex(): number {
    return this.core.log.applied;
  }

  /** Of a leader's snapshot that is taken in and not durable yet; 0: there is none. */
  get receivedSnapshotIndex(): number {
    return snapshotIndex(this.core.log.unstable.snapshot());
  }

  get firstIndex(): number {
    return this.core.log.firstIndex();
  }

  get lastIndex(): number {
    return this.core.log.lastIndex();
  }

  /** The last entry that is known to be durable, or that a received snapshot covers. */
  get stableIndex(): number {
    return this.core.log.unstable.offset - 1;
  }

  /** The size of the entries that this leader has appended and not yet applied; 0 on other members. */
  get uncommittedBytes(): number {
    return this.core.uncommittedBytes;
  }

  /** undefined: compacted away, or beyond the end. */
  termAt(index: number): number | undefined {
    return this.core.log.term(index);
  }

  /** Undefined unless the entry is in memory. */
  entryAt(index: number): Entry | undefined {
    const slice = this.core.log.entriesFrom(index, 0);
    return typeof slice === 'string' ? undefined : slice[0];
  }

  get leadTransferee(): bigint {
    return this.core.leadTransferee;
  }

  /** A change is proposed in vain until this index is applied. */
  get pendingConfIndex(): number {
    return this.core.pendingConfIndex;
  }

  get configuration(): Configuration {
    return this.core.tracker.configuration;
  }

  /** All members, learners too, ascending by id. Only a leader knows how far they are. */
  get members(): readonly Readonly<Progress>[] {
    return this.core.tracker.members;
  }

  isVoter(id: bigint): boolean {
    return this.core.tracker.isVoter(id);
  }

  confState(): ConfState {
    return this.core.tracker.confState();
  }

  hardState(): HardState {
    return hardState(this.core.term, this.core.vote, this.core.log.committed);
  }

  /** Sets the randomized timeout until the next change of role. */
  setElectionTimeout(ticks: number): void {
    this.core.electionTimeout = ticks;
  }

  // --- inside

  /** From what the log says of the last run to a follower that knows no leader. */
  private start(): void {
    const { core, options } = this;
    const { log } = core;
    const found = options.log.initialState();
    const lastIndex = log.lastIndex();
    const lastTerm = log.lastTerm();
    restoreConfiguration(core, found.confState);
    if (!isEmptyHardState(found.hardState)) this.loadHardState(found.hardState);
    if (options.applied !== undefined && options.applied > 0) log.appliedTo(options.applied, 0);
    becomeFollower(core, core.term, NOBODY);
    const peers = core.tracker
      .voters()
      .map((id) => id.toString(16))
      .join(',');
    const cursors = `term: ${core.term}, commit: ${log.committed}, applied: ${log.applied}`;
    const last = `lastindex: ${lastIndex}, lastterm: ${lastTerm}`;
    core.info(`newRaft ${core.name} [peers: [${peers}], ${cursors}, ${last}]`);
  }

  /** A commit index that the log does not reach means that one of them is damaged. */
  private loadHardState(state: HardState): void {
    const { core } = this;
    const { log } = core;
    if (state.commit < log.committed || state.commit > log.lastIndex()) {
      const range = `[${log.committed}, ${log.lastIndex()}]`;
      core.panic(`${core.name} state.commit ${state.commit} is out of range ${range}`);
    }
    log.committed = state.commit;
    core.term = state.term;
    core.vote = state.vote;
  }

  private proposeEntries(entries: Entry[]): boolean {
    const proposal = message(Kind.prop, NOBODY);
    proposal.from = this.core.id;
    proposal.entries = entries;
    return step(this.core, proposal) === undefined;
  }

  private report(kind: number, about: bigint, reject: boolean): void {
    const report = message(kind, NOBODY);
    report.from = about;
    report.reject = reject;
    step(this.core, report);
  }

  private hardStateChanged(): boolean {
    const { core, previousHard } = this;
    return (
      core.log.committed !== previousHard.commit ||
      core.term !== previousHard.term ||
      core.vote !== previousHard.vote
    );
  }

  private takeSoftState(): SoftState | undefined {
    const { lead, role } = this.core;
    if (lead === this.previousLead && role === this.previousRole) return undefined;
    this.previousLead = lead;
    this.previousRole = role;
    return { lead, role };
  }

  /** Everything for the disk in one piece: it becomes durable together or not at all. */
  private takeAppend(toApply: readonly Entry[]): StorageAppend | undefined {
    const { core } = this;
    const { unstable } = core.log;
    const changed = this.hardStateChanged();
    const snapshot = unstable.nextSnapshot();
    const promises = core.messagesAfterAppend;
    const hasEntries = unstable.hasNextEntries();
    if (!hasEntries && !changed && snapshot === undefined && promises.length === 0) {
      return undefined;
    }
    const { previousHard } = this;
    // A commit that was forgotten is learned again; a term or vote that was forgotten is a lie.
    const mustSync =
      hasEntries || core.term !== previousHard.term || core.vote !== previousHard.vote;
    const commitsConfChange = snapshot === undefined && this.commitsConfChange(toApply);
    const state = changed ? this.hardState() : undefined;
    if (state !== undefined) this.previousHard = state;
    const messages = promises.filter((one) => one.to !== core.id);
    // Behind the promises: what became durable counts after they have been given.
    if (unstable.count() > 0 || snapshot !== undefined) promises.push(this.appendDone(snapshot));
    core.messagesAfterAppend = [];
    const entries = unstable.nextEntries();
    unstable.acceptInProgress();
    this.appendsTaken += 1;
    return {
      sequence: this.appendsTaken,
      entries,
      hardState: state,
      snapshot,
      mustSync,
      commitsConfChange,
      messages,
      responses: promises,
    };
  }

  private commitsConfChange(toApply: readonly Entry[]): boolean {
    const { committed } = this.core.log;
    const known = this.previousHard.commit;
    if (committed === known) return false;
    // What is committed is mostly handed out in the same turn: then there is no need to look twice.
    const first = toApply[0];
    const isSame = first?.index === known + 1 && toApply.length === committed - known;
    return isSame ? toApply.some(isConfChange) : this.core.log.hasConfChange(known);
  }

  /** What we tell ourselves when the append is durable; the term guards against late answers. */
  private appendDone(snapshot: Snapshot | undefined): Message {
    const { core } = this;
    const done = message(Kind.storageAppendResp, core.id);
    done.from = APPEND_THREAD;
    done.term = core.term;
    if (core.log.unstable.count() > 0) {
      done.index = core.log.lastIndex();
      done.logTerm = core.log.lastTerm();
    }
    done.snapshot = snapshot;
    return done;
  }

  private applyOf(entries: Entry[]): StorageApply | undefined {
    if (entries.length === 0) return undefined;
    const done = message(Kind.storageApplyResp, this.core.id);
    done.from = APPLY_THREAD;
    done.entries = entries;
    this.appliesTaken += 1;
    return { sequence: this.appliesTaken, entries, responses: [done] };
  }
}
