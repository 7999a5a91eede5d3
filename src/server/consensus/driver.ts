// The raft driver: joins the pure core with its log on disk, the other members and the apply loop.
//
// Everything that happens in a turn (messages, proposals, ticks, completed writes) is stepped into
// the core at once; at the end of the turn the core's output is taken and handed on:
//
//   ready ─┬─ messages ───────────────────────────────► peers, at once
//          ├─ append ──► WAL ── durable ──► core, then its messages to peers (votes, acks)
//          └─ apply  ──► apply loop ── applied ──► core, then the answers to clients
//
// A change of the members waits: what this member does and says of it comes when the commit index
// that covers it is durable, and no more output is taken until then. Whoever forgets such a commit
// goes by the old members, of whom the removed ones are gone: of two, the one that stays would wait
// for the other's vote for ever.
//
// Messages with new entries come first, for the others write while we write. When there are none,
// a few committed entries come first: the messages then tell the others of the commit, and a client
// need not wait until the sockets of all of them are written.
//
// What always holds: nothing that promises leaves before what it promises is durable; entries reach
// the apply loop only when they are committed (see apply-ahead.ts); `applied` never passes `committed`.
// The WAL keeps appends in order, so their completions come in order too. A snapshot of the leader
// comes as an append and has a way of its own; what follows it waits until its state serves.
//
// Proposals that others have sent to a leader that hands over wait for the next one: raft drops
// them, and whoever made them would wait for an answer until its time is over (as with etcd).
// Those that are bound to a term are dropped when it ends, and their proposer repeats them.

import { assert } from '../../base/assert.js';
import {
  APPLY_ENTRIES_PER_CLOCK_READ,
  PROPOSALS_PASSED_ON_MAX,
  PROPOSALS_PASSED_ON_TICKS_MAX,
  RAFT_OUTPUTS_PER_TURN_MAX,
} from '../../base/limits.js';
import type { Index, MemberId } from '../../base/units.js';
import type { PeerTransport } from '../../peer/ports.js';
import { MessageQueue } from '../../peer/message-queue.js';
import type { Raft, Ready, StorageAppend, StorageApply } from '../../raft/raft.js';
import type { Wal } from '../../storage/wal/wal.js';
import { EntryType, type Message, MessageType, type Snapshot } from '../../wire/gen/raftpb.js';
import type { ApplyAhead } from './apply-ahead.js';

export interface DriverPorts {
  readonly raft: Raft;
  readonly wal: Pick<Wal, 'append' | 'isBacklogged' | 'onRoom'>;
  readonly ahead: Pick<ApplyAhead, 'isAllowed' | 'onHandedOut' | 'onDurable'>;
  readonly transport: Pick<PeerTransport, 'send'>;
  /** Raft has received a proposal that this member forwarded. */
  readonly onForwarded?: (from: MemberId) => void;
  /** A MsgSnap: its database must be found first. */
  readonly sendSnapshot: (message: Message) => void;
  /** Writes the append and puts the snapshot in it into place; `done` when its state serves. */
  readonly installSnapshot: (append: StorageAppend, done: () => void) => void;
  /** Raft has been told of it. */
  readonly onInstalled: (snapshot: Snapshot) => void;
  readonly endOfTurn: (run: () => void) => void;
  /** Whether raft would take a proposal now, or pass it on to who does. */
  readonly takesProposals: () => boolean;
  /** Before the core's output is taken: proposals and read requests of this turn go in. */
  readonly flushRequests: () => void;
  readonly onLeadership: (ready: NonNullable<Ready['softState']>) => void;
  /** Of the proposals of other members that wait here. */
  readonly forwardedBytesMax: number;
  readonly onReadState: (context: Uint8Array, index: Index) => void;
  /** Committed entries, in order; calls `done` when all are applied. */
  readonly apply: (work: StorageApply, done: () => void) => void;
}

/** `then` runs when it is durable, and raft knows. */
interface Append {
  readonly append: StorageAppend;
  readonly then: () => void;
}

export class Driver {
  private readonly ports: DriverPorts;
  private turnScheduled = false;
  private awaitsWal = false;
  private stopped = false;
  /** Entries handed to the apply loop so far; for the assertion of their order. */
  private handedToApply: Index = 0;
  /** What came while a snapshot is put into place, to be written behind it. */
  private behindSnapshot: Append[] | undefined;
  /** The commit index of a change of the members is being written. */
  private storesChange = false;
  /** Proposals of other members, and for how many ticks they have waited. */
  private readonly passedOn: MessageQueue;
  private passedOnTicks = 0;

  constructor(ports: DriverPorts) {
    this.ports = ports;
    this.passedOn = new MessageQueue({
      messagesMax: PROPOSALS_PASSED_ON_MAX,
      bytesMax: ports.forwardedBytesMax,
    });
  }

  /** Makes sure that the core's output is looked at when this turn ends. */
  scheduleTurn(): void {
    if (this.turnScheduled || this.stopped) return;
    this.turnScheduled = true;
    this.ports.endOfTurn(() => this.turn());
  }

  tick(): void {
    if (this.stopped) return;
    this.ports.raft.tick();
    if (++this.passedOnTicks > PROPOSALS_PASSED_ON_TICKS_MAX) this.passedOn.takeAll();
    this.scheduleTurn();
  }

  /** A message of another member. */
  receive(message: Message): void {
    if (this.stopped) return;
    if (message.type !== MessageType.prop) this.ports.raft.step(message);
    else this.passedOn.push(message);
    this.scheduleTurn();
  }

  /** Whether Raft's output, including a change of leader, waits for a WAL write. */
  isBlocked(): boolean {
    return this.storesChange || this.ports.wal.isBacklogged();
  }

  /** No output is taken any more; completions that are still under way do nothing. */
  stop(): void {
    this.stopped = true;
  }

  /** HOT: bench/micro/server. */
  private turn(): void {
    this.turnScheduled = false;
    if (this.stopped) return;
    const { raft, wal } = this.ports;
    this.ports.flushRequests();
    this.flushPassedOn();
    for (let outputs = 0; !this.storesChange && this.hasOutput(); outputs++) {
      if (wal.isBacklogged()) break;
      if (outputs === RAFT_OUTPUTS_PER_TURN_MAX) {
        this.scheduleTurn();
        return;
      }
      this.handOut(raft.ready());
    }
    if (wal.isBacklogged()) this.awaitWal();
  }

  private awaitWal(): void {
    if (this.awaitsWal) return;
    this.awaitsWal = true;
    this.ports.wal.onRoom(() => {
      this.awaitsWal = false;
      this.scheduleTurn();
    });
  }

  private hasOutput(): boolean {
    const { raft, ahead } = this.ports;
    raft.allowApplyAhead(ahead.isAllowed());
    return raft.hasReady();
  }

  private flushPassedOn(): void {
    if (this.passedOn.length === 0) {
      this.passedOnTicks = 0;
      return;
    }
    if (!this.ports.takesProposals()) return;
    const proposals = this.passedOn.takeAll();
    const { raft } = this.ports;
    // Raft would ignore one that is bound to an earlier term too, but log a line for each.
    for (const one of proposals) {
      if (one.term !== 0 && one.term !== raft.term) continue;
      raft.step(one);
      this.ports.onForwarded?.(one.from);
    }
  }

  private handOut(ready: Ready): void {
    const ports = this.ports;
    if (ready.softState !== undefined) ports.onLeadership(ready.softState);
    for (const state of ready.readStates) ports.onReadState(state.context, state.index);
    const { messages, append, apply } = ready;
    if (apply !== undefined) ports.ahead.onHandedOut(apply.entries[apply.entries.length - 1].index);
    if (append?.commitsConfChange === true) {
      this.storesChange = true;
      this.append(withMessages(append, messages), () => {
        this.storesChange = false;
        if (apply !== undefined) this.apply(apply);
      });
      return;
    }
    const hasEntries = append !== undefined && append.entries.length > 0;
    const answersFirst = apply !== undefined && !hasEntries && isSmall(apply);
    if (answersFirst) this.apply(apply);
    if (append?.hardState !== undefined && asksForVotes(messages)) {
      this.append(withMessages(append, messages));
    } else {
      // failpoint: raftBeforeLeaderSend if hasEntries
      if (messages.length > 0) this.send(messages);
      if (append !== undefined) this.append(append);
    }
    if (apply !== undefined && !answersFirst) this.apply(apply);
  }

  private send(messages: readonly Message[]): void {
    const { transport, sendSnapshot } = this.ports;
    for (const message of messages) {
      if (message.type !== MessageType.snap) continue;
      transport.send(messages.filter(({ type }) => type !== MessageType.snap));
      for (const one of messages) if (one.type === MessageType.snap) sendSnapshot(one);
      return;
    }
    transport.send(messages);
  }

  private append(append: StorageAppend, then: () => void = nothing): void {
    if (this.behindSnapshot !== undefined) {
      this.behindSnapshot.push({ append, then });
      return;
    }
    if (append.snapshot !== undefined) {
      this.install(append, append.snapshot);
      return;
    }
    const { entries, hardState, commitsConfChange: isCommitDue } = append;
    // failpoint: raftBeforeSave
    this.ports.wal.append({ entries, hardState, isCommitDue, snapshot: undefined }, () => {
      if (this.stopped) {
        // The last database commit waits for this.
        this.ports.ahead.onDurable(append);
        return;
      }
      this.appended(append);
      then();
    });
  }

  private appended(append: StorageAppend): void {
    // failpoint: raftAfterSave
    this.ports.raft.appended(append);
    // failpoint: raftBeforeFollowerSend
    if (append.messages.length > 0) this.send(append.messages);
    this.ports.ahead.onDurable(append);
    this.scheduleTurn();
  }

  private install(append: StorageAppend, snapshot: Snapshot): void {
    this.behindSnapshot = [];
    this.ports.installSnapshot(append, () => {
      if (this.stopped) return;
      this.handedToApply = snapshot.metadata?.index ?? 0;
      this.appended(append);
      this.ports.onInstalled(snapshot);
      const later = this.behindSnapshot ?? [];
      this.behindSnapshot = undefined;
      for (const { append, then } of later) this.append(append, then);
    });
  }

  private apply(work: StorageApply): void {
    const first = work.entries[0];
    const last = work.entries[work.entries.length - 1];
    if (first !== undefined && last !== undefined) {
      assert(
        this.handedToApply === 0 || first.index === this.handedToApply + 1,
        'entries reach the apply loop without gap or repetition',
      );
      assert(last.index <= this.ports.raft.committedIndex, 'only committed entries are applied');
      this.handedToApply = last.index;
    }
    // failpoint: beforeWritebackBuf
    this.ports.apply(work, () => {
      if (this.stopped) return;
      // failpoint: afterWritebackBuf
      this.ports.raft.applied(work);
      this.scheduleTurn();
    });
  }
}

function nothing(): void {}

/** They leave when the append is durable. */
function withMessages(append: StorageAppend, messages: readonly Message[]): StorageAppend {
  return { ...append, messages: [...messages, ...append.messages] };
}

/** Whoever leaves the cluster hears of that before it is cut off: such an entry is not small. */
function isSmall({ entries }: StorageApply): boolean {
  if (entries.length > APPLY_ENTRIES_PER_CLOCK_READ) return false;
  for (const { type } of entries) if (type === EntryType.confChange) return false;
  return true;
}

/**
 * A candidate asks for votes when its own is durable. Raft counts the votes of the others alone, if
 * they are enough: a leader that dies before its own is written forgets the term, can win it again,
 * and then puts other entries under an index and term that a follower has already.
 */
function asksForVotes(messages: readonly Message[]): boolean {
  for (const { type } of messages) if (type === MessageType.vote) return true;
  return false;
}
