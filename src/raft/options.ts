// What a core is built from: identity, timing in ticks, limits, the log, chance.
//
// Chance and log lines come from outside, so that equal inputs give equal traces. A wrong option is
// a mistake of the program that builds the core: it stops, in etcd's words (etcd raft 3.7 raft.go).

import { fail } from '../base/assert.js';
import { isThread, NOBODY } from './messages.js';
import type { StableLog } from './stable-log.js';
import type { LogLine } from './unstable.js';

/** The only thing that is random: how long a follower waits for its leader. */
export interface RaftRandom {
  /** A whole number in [0, limit). */
  below(limit: number): number;
}

export interface RaftOptions {
  readonly id: bigint;
  /** A follower campaigns after electionTicks … 2 * electionTicks - 1 ticks without a leader. */
  readonly electionTicks: number;
  /** A leader sends heartbeats this often; less than electionTicks. */
  readonly heartbeatTicks: number;
  /** What the boot found on disk; the core reads from it all its life. */
  readonly log: StableLog;
  readonly random: RaftRandom;
  readonly logLine: LogLine;
  /** When a committed entry is handed out: once it is durable here too, or at once (scenarios). */
  readonly committedFrom: 'durable' | 'log';
  /** Encoded bytes of entries in one append; 0: one entry, Infinity: no limit. */
  readonly messageBytesMax: number;
  /** Appends with entries to one member without an answer. */
  readonly inflightMessagesMax: number;
  /** Payload bytes in flight to one member; 0: no limit. */
  readonly inflightBytesMax?: number | undefined;
  /** Encoded bytes handed out for applying and not yet applied; 0: the same as messageBytesMax. */
  readonly committedBytesMax?: number | undefined;
  /** Payload bytes that the leader holds uncommitted before it drops proposals; 0: no limit. */
  readonly uncommittedBytesMax?: number | undefined;
  /** A leader that hears no quorum for electionTicks steps down; followers keep a lease. */
  readonly checkQuorum: boolean;
  /** Ask before raising the term (Raft thesis §9.6). */
  readonly preVote: boolean;
  /** Answer reads from the leader's lease, without a round; needs checkQuorum and sane clocks. */
  readonly leaseReads?: boolean | undefined;
  /** Answer reads at once where there is one voter, as Go's leader does (scenarios); read-index.ts. */
  readonly trustsOneVoter?: boolean | undefined;
  /** Send the heartbeats that confirm a read only to voters. Go's leader also sends them to learners. */
  readonly readsSkipLearners?: boolean | undefined;
  /** Do not acknowledge an append that only advances the commit index. Go's follower does. */
  readonly skipsCommitAcks?: boolean | undefined;
  /** Answer a voter's read without heartbeats if that voter and the leader are a quorum. */
  readonly readsCountSender?: boolean | undefined;
  /**
   * Forward this member's proposals with the current term, so that they enter the log in that term or
   * never. Go's follower sends no term. Configuration changes are not bound.
   */
  readonly bindsProposals?: boolean | undefined;
  /** Payload bytes in an append that probes a member's log; 0: the same as in other appends. */
  readonly probeBytesMax?: number | undefined;
  readonly disableProposalForwarding?: boolean | undefined;
  readonly disableConfChangeValidation?: boolean | undefined;
  /** A leader that removes or demotes itself becomes a follower at once. */
  readonly stepDownOnRemoval?: boolean | undefined;
  /** Newest index that is applied already; 0: what the log's snapshot says. */
  readonly applied?: number | undefined;
}

/** Options with every default filled in and every "0: no limit" turned into Infinity. */
export interface Settings {
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  readonly messageBytesMax: number;
  readonly uncommittedBytesMax: number;
  readonly checkQuorum: boolean;
  readonly preVote: boolean;
  readonly leaseReads: boolean;
  readonly trustsOneVoter: boolean;
  readonly readsSkipLearners: boolean;
  readonly skipsCommitAcks: boolean;
  readonly readsCountSender: boolean;
  readonly bindsProposals: boolean;
  readonly probeBytesMax: number;
  readonly disableProposalForwarding: boolean;
  readonly disableConfChangeValidation: boolean;
  readonly stepDownOnRemoval: boolean;
}

export function settingsOf(options: RaftOptions): Settings {
  const complaint = optionsComplaint(options);
  if (complaint !== undefined) fail(complaint);
  return {
    electionTicks: options.electionTicks,
    heartbeatTicks: options.heartbeatTicks,
    messageBytesMax: options.messageBytesMax,
    uncommittedBytesMax: options.uncommittedBytesMax || Infinity,
    checkQuorum: options.checkQuorum,
    preVote: options.preVote,
    leaseReads: options.leaseReads ?? false,
    trustsOneVoter: options.trustsOneVoter ?? false,
    readsSkipLearners: options.readsSkipLearners ?? false,
    skipsCommitAcks: options.skipsCommitAcks ?? false,
    readsCountSender: options.readsCountSender ?? false,
    bindsProposals: options.bindsProposals ?? false,
    probeBytesMax: options.probeBytesMax || Infinity,
    disableProposalForwarding: options.disableProposalForwarding ?? false,
    disableConfChangeValidation: options.disableConfChangeValidation ?? false,
    stepDownOnRemoval: options.stepDownOnRemoval ?? false,
  };
}

function optionsComplaint(options: RaftOptions): string | undefined {
  const inflightBytesMax = options.inflightBytesMax ?? 0;
  if (options.id === NOBODY) return 'cannot use none as id';
  if (isThread(options.id)) return 'cannot use local target as id';
  if (!(options.heartbeatTicks > 0)) return 'heartbeat tick must be greater than 0';
  if (!(options.electionTicks > options.heartbeatTicks)) {
    return 'election tick must be greater than heartbeat tick';
  }
  if (!(options.inflightMessagesMax > 0)) return 'max inflight messages must be greater than 0';
  if (inflightBytesMax !== 0 && inflightBytesMax < options.messageBytesMax) {
    return 'max inflight bytes must be >= max message size';
  }
  if (options.leaseReads === true && !options.checkQuorum) {
    return 'CheckQuorum must be enabled when ReadOnlyOption is ReadOnlyLeaseBased';
  }
  return undefined;
}
