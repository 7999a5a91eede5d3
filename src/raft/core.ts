// The state of one member's protocol core, and the few acts that every role shares.
//
// The roles (follower, candidate, leader) are files of functions over this state; which of them is
// asked is decided by a table (step.ts). Nothing here waits, reads a clock or does I/O: messages go
// into two lists that the driver takes at the end of its turn.
//   messages             may leave at once
//   messagesAfterAppend  promise something (a vote, an acknowledged append) and leave only when
//                        what they promise is durable; they may be addressed to ourselves
// Source: Raft thesis fig. 3.1; etcd raft 3.7 raft.go.

import { assert, fail } from '../base/assert.js';
import { hex } from '../base/units.js';
import type { Message } from '../wire/gen/raftpb.js';
import { describeConfiguration } from './describe.js';
import { RaftLog } from './log.js';
import { Kind, kindName, NOBODY } from './messages.js';
import { type RaftOptions, type RaftRandom, type Settings, settingsOf } from './options.js';
import { ReadQueue } from './reads.js';
import { Tracker } from './tracker.js';
import type { LogLine } from './unstable.js';

export type Role = 'StateFollower' | 'StateCandidate' | 'StateLeader' | 'StatePreCandidate';

/** The answer to a read: once `index` is applied, the read may be served. */
export interface ReadState {
  readonly index: number;
  /** What `readIndex` was called with. */
  readonly context: Uint8Array;
}

/** Why a message was not taken, in etcd's words. */
export const StepRefusals = {
  proposalDropped: 'raft proposal dropped',
  localMessage: 'raft: cannot step raft local message',
  peerNotFound: 'raft: cannot step as peer not found',
} as const;
export type StepRefusal = (typeof StepRefusals)[keyof typeof StepRefusals];

/** Takes in one message of one kind, in one role. */
export type Handler = (core: Core, message: Message) => StepRefusal | undefined;

export class Core {
  readonly id: bigint;
  /** The id as log lines print it. */
  readonly name: string;
  /** Everything about timing and limits that does not change. */
  readonly settings: Settings;
  readonly log: RaftLog;
  /** Who is in the cluster, and what the leader knows of each. */
  readonly tracker: Tracker;
  readonly reads = new ReadQueue();
  readonly logLine: LogLine;
  private readonly random: RaftRandom;

  term = 0;
  /** Whom we voted for in this term. */
  vote = NOBODY;
  lead = NOBODY;
  /** Which table of handlers is asked; changed by roles.ts only. */
  role: Role = 'StateFollower';
  isLearner = false;
  /** To others, may leave at once. Taken and replaced by `ready`. */
  messages: Message[] = [];
  /** To others and ourselves, leave when the next append is durable. */
  messagesAfterAppend: Message[] = [];
  /** Reads that may be served once their index is applied. */
  readStates: ReadState[] = [];
  /** Reads that came before the first commit of our term; they survive a change of role. */
  pendingReads: Message[] = [];
  /** Whom we are handing the leadership to; proposals are dropped meanwhile. */
  leadTransferee = NOBODY;
  /** A configuration change may only be proposed when this index is applied. */
  pendingConfIndex = 0;
  /** Payload bytes appended by this leader and not applied yet. */
  uncommittedBytes = 0;
  /** Ticks since we heard of a leader, or (as leader) since the last quorum check. */
  electionElapsed = 0;
  heartbeatElapsed = 0;
  electionTimeout = 0;

  constructor(options: RaftOptions) {
    this.settings = settingsOf(options);
    this.id = options.id;
    this.name = hex(options.id);
    this.logLine = options.logLine;
    this.random = options.random;
    const applyingBytesMax = options.committedBytesMax || options.messageBytesMax;
    const { committedFrom } = options;
    this.log = new RaftLog(options.log, { committedFrom, applyingBytesMax }, options.logLine);
    this.tracker = new Tracker({
      inflightMessagesMax: options.inflightMessagesMax,
      inflightBytesMax: options.inflightBytesMax ?? 0,
    });
  }

  /** Fills in sender and term, and puts the message where its promise allows it to leave from. */
  send(message: Message): void {
    if (message.from === NOBODY) message.from = this.id;
    const { type } = message;
    if (isVoteKind(type)) {
      if (message.term === 0) this.panic(`term should be set when sending ${kindName(type)}`);
    } else {
      if (message.term !== 0) {
        const text = `term should not be set when sending ${kindName(type)}`;
        this.panic(`${text} (was ${message.term})`);
      }
      // Proposals and reads are for whoever leads, in whatever term.
      if (type !== Kind.prop && type !== Kind.readIndex) message.term = this.term;
    }
    // A rejection promises nothing, and a member that applies ahead needs the missing entries now.
    const waitsForDisk = type === Kind.appResp && !(message.reject && this.log.appliesAhead);
    if (waitsForDisk || type === Kind.voteResp || type === Kind.preVoteResp) {
      this.messagesAfterAppend.push(message);
      return;
    }
    if (message.to === this.id) {
      this.panic(`message should not be self-addressed when sending ${kindName(type)}`);
    }
    this.messages.push(message);
  }

  /** A new term, or a new role in the old one. Reads that wait for a first commit stay. */
  reset(term: number): void {
    assert(term >= this.term, 'the term never goes back');
    if (this.term !== term) {
      this.term = term;
      this.vote = NOBODY;
    }
    this.lead = NOBODY;
    this.electionElapsed = 0;
    this.heartbeatElapsed = 0;
    const { electionTicks } = this.settings;
    this.electionTimeout = electionTicks + this.random.below(electionTicks);
    this.leadTransferee = NOBODY;
    this.tracker.restart(this.id, this.log.lastIndex());
    this.pendingConfIndex = 0;
    this.uncommittedBytes = 0;
    this.reads.clear();
  }

  /** May we campaign? Not as learner, not as stranger, not while a snapshot is being taken in. */
  isPromotable(): boolean {
    const own = this.tracker.get(this.id);
    return own !== undefined && !own.isLearner && this.log.unstable.snapshot() === undefined;
  }

  /** Before that a leader does not know how far its predecessors committed (thesis §6.4). */
  hasCommittedInTerm(): boolean {
    return this.log.term(this.log.committed) === this.term;
  }

  configurationText(): string {
    return describeConfiguration(this.tracker.configuration);
  }

  debug(text: string): void {
    this.logLine('debug', text);
  }

  info(text: string): void {
    this.logLine('info', text);
  }

  warn(text: string): void {
    this.logLine('warn', text);
  }

  /** A promise of the protocol is broken: the member must not go on. */
  panic(text: string): never {
    this.logLine('panic', text);
    return fail(text);
  }
}

/** Their term is part of the question: it may not be ours. */
function isVoteKind(kind: number): boolean {
  return (
    kind === Kind.vote ||
    kind === Kind.voteResp ||
    kind === Kind.preVote ||
    kind === Kind.preVoteResp
  );
}
