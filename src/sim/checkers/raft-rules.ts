// What raft promises, checked in every message that leaves a member and in every entry that one is
// given to apply, against what lies durable on the drives.
//
//   one leader a term        who sends appends or heartbeats has that term for itself
//   votes                    a vote is on disk before it is told, and there is one a term
//   acknowledged appends     are on disk before they are told
//   log matching             the same index and term: the same entry, behind the same entries
//   leader completeness      who leads has everything that earlier terms have committed
//   committed entries        never change, come without gaps, are durable on a majority
//   the database             never passes the member's own durable log; nor does a membership change
//   configurations           are the same behind the same entry, also in a snapshot that is sent
//                            and at a start, and differ by one voter
//
// What a member's own core may do beside that: core-rules.ts.
//
// Source: Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm, figure 3.

import { crc32c } from '../../base/crc32c.js';
import type { MemberId } from '../../base/units.js';
import type { Raft } from '../../raft/raft.js';
import { type ConfState, type Entry, type Message, MessageType } from '../../wire/gen/raftpb.js';
import { CoreRules } from './core-rules.js';
import type { DurableLog } from './durable-log.js';
import { ReplicaLog } from './replica-log.js';
import { RequestNames } from './request-names.js';
import { demand, violation } from '../violation.js';

/** A member as the rules see it, through all its lives. */
export interface Replica {
  readonly name: string;
  readonly id: MemberId;
  /** What a power loss could not take now. */
  readonly durable: () => DurableLog;
  /** Of the last entry that was applied. */
  readonly appliedIndex: () => number;
  /** Whether it may apply an entry that only a quorum of others has stored. */
  readonly appliesAhead?: boolean;
}

/** What happens once a term. */
export interface TermEvents {
  /** Somebody leads. */
  elected?(leader: MemberId): void;
  /** The first entry of the leader is committed. */
  opened?(): void;
  /** A leader is asked to send its database, and has not begun. */
  snapshotWanted?(): void;
}

interface StoredEntry {
  readonly term: number;
  readonly sum: number;
  readonly termBefore: number;
}

interface CommittedEntry {
  readonly term: number;
  readonly sum: number;
  /** Committed in this term or an earlier one. */
  readonly seenTerm: number;
}

const NO_BYTES = new Uint8Array(0);
/** Older configurations by which the leader may still have counted. */
const CONFIGURATIONS_RECENT = 3;

export class RaftRules {
  private readonly replicas = new Map<MemberId, Replica>();
  private readonly logs = new Map<MemberId, ReplicaLog>();
  private readonly leaders = new Map<number, MemberId>();
  /** `term voter` → for whom. */
  private readonly votes = new Map<string, MemberId>();
  /** How many reads of the leader of a term a member has confirmed (see raft/reads.ts). */
  private readonly confirmed = new Map<MemberId, Map<number, number>>();
  /** By index: every entry that was ever durable somewhere. */
  private readonly stored: StoredEntry[][] = [];
  /** By index; the first is none. */
  private readonly committed: CommittedEntry[] = [{ term: 0, sum: 0, seenTerm: 0 }];
  /** By the index of the entry that made them. */
  private readonly configurations = new Map<number, string>();
  private recentVoters: (readonly MemberId[])[] = [];
  private newestConfigurationIndex = 0;
  private readonly names = new RequestNames();
  private readonly founders: number;
  private readonly events: TermEvents;

  /** The first entries, one for each founder, are committed by all of them without a word. */
  constructor(founders: number, events: TermEvents = {}) {
    this.founders = founders;
    this.events = events;
  }

  /** Entries that are committed, as far as anybody was told. */
  get committedIndex(): number {
    return this.committed.length - 1;
  }

  // ------------------------------------------------------------------------------- the drives

  add(replica: Replica): void {
    this.replicas.set(replica.id, replica);
    this.logs.set(replica.id, new ReplicaLog(replica.name));
  }

  /** An entry is durable on the drive of a member. */
  entryDurable(id: MemberId, { index, term, data }: Entry): void {
    const log = this.logOf(id);
    const termBefore = log.termAt(index - 1);
    // A founding that was broken off is begun again.
    if (index > this.founders && log.wouldTakeBack(index, term)) {
      const { name, lastIndex } = log;
      violation(`${name} writes entry ${index} again, and takes back those up to ${lastIndex}`);
    }
    log.put(index, term);
    const sum = crc32c(0, data ?? NO_BYTES);
    const others = this.stored[index] ?? [];
    this.stored[index] = others;
    const same = others.find((other) => other.term === term);
    if (same === undefined) {
      others.push({ term, sum, termBefore });
      return;
    }
    const isBeforeKnown = termBefore !== 0 && same.termBefore !== 0;
    if (same.sum !== sum || (isBeforeKnown && same.termBefore !== termBefore)) {
      violation(`log matching: ${log.name} has another entry ${index} of term ${term}`);
    }
  }

  snapshotDurable(id: MemberId, { index, term }: { index: number; term: number }): void {
    this.logOf(id).snapshotRecorded(index, term);
  }

  /** A start has read its drive: the log begins anew, and must hold what it held. */
  restored(id: MemberId, readAgain: () => void): void {
    const before = this.logOf(id);
    const found = new ReplicaLog(before.name);
    this.logs.set(id, found);
    readAgain();
    const { snapshots } = this.replicaOf(id).durable();
    for (const { index } of snapshots) found.installed(index);
    before.checkSurvival(found);
  }

  // ----------------------------------------------------------------------------- the messages

  /** HOT: each message, in the moment in which it leaves. */
  sent(message: Message): void {
    const { type, from, term, reject } = message;
    switch (type) {
      case MessageType.app:
      case MessageType.heartbeat:
      case MessageType.snap:
      case MessageType.timeoutNow:
        if (type === MessageType.snap) this.checkSnapshot(message);
        if (this.leaders.get(term) !== from) this.leads(from, term);
        return;
      case MessageType.vote:
        // Elected by the others, it could die without a trace of the term, and win it again.
        this.checkVote(from, term, from);
        return;
      case MessageType.voteResp:
        if (!reject) this.checkVote(from, term, message.to);
        return;
      case MessageType.heartbeatResp:
        this.noteConfirmed(message);
        return;
      case MessageType.appResp:
        if (!reject) this.checkAcknowledged(message);
    }
  }

  private noteConfirmed({ term, from, context }: Message): void {
    if (context?.length !== 8) return;
    const view = new DataView(context.buffer, context.byteOffset, 8);
    const count = Number(view.getBigUint64(0, true));
    const ofMember = this.confirmed.get(from) ?? new Map<number, number>();
    this.confirmed.set(from, ofMember);
    ofMember.set(term, Math.max(ofMember.get(term) ?? 0, count));
  }

  private leads(id: MemberId, term: number): void {
    const other = this.leaders.get(term);
    const { name } = this.logOf(id);
    if (other !== undefined) {
      violation(`two leaders in term ${term}: ${this.logOf(other).name} and ${name}`);
    }
    this.leaders.set(term, id);
    this.events.elected?.(id);
    this.checkVote(id, term, id);
    const index = this.committed.findLastIndex(({ seenTerm }) => seenTerm < term);
    const entry = this.committed[index];
    if (entry !== undefined && index > 0 && !this.holds(id, index, entry.term)) {
      violation(`leader completeness: ${name} leads term ${term} without entry ${index}`);
    }
  }

  private checkVote(voter: MemberId, term: number, candidate: MemberId): void {
    const { name } = this.logOf(voter);
    const key = `${term} ${voter}`;
    const before = this.votes.get(key) ?? candidate;
    this.votes.set(key, candidate);
    if (before !== candidate) violation(`${name} has voted twice in term ${term}`);
    const durable = this.replicaOf(voter).durable();
    durable.catchUp();
    const { state } = durable;
    const isDurable = state.term > term || (state.term === term && state.vote === candidate);
    if (!isDurable) violation(`rule 1: ${name} tells a vote of term ${term} that is not durable`);
  }

  /**
   * Its log must hold what a member acknowledges, unless a later leader has replaced the end of it
   * in the same turn. That one was elected by a majority without those entries: none of its voters
   * had acknowledged them, or ever will, so they cannot be committed by this answer.
   */
  private checkAcknowledged({ from: id, index, term }: Message): void {
    const log = this.logOf(id);
    if (log.lastIndex < index) this.replicaOf(id).durable().catchUp();
    this.noteSnapshots(id);
    const isReplaced = log.termAt(log.lastIndex) > term;
    if (log.lastIndex < index && !isReplaced) {
      violation(
        `rule 1: ${log.name} acknowledges entry ${index}, ${log.lastIndex} is durable in its log`,
      );
    }
  }

  // ------------------------------------------------------------------------------ the entries

  /** A member has read its drive, and its database is so far: it knows the members of that entry. */
  started(id: MemberId, raft: Raft, consistentIndex: number): void {
    const expected = this.configurationAt(consistentIndex);
    const text = membersText(raft.confState());
    if (consistentIndex >= this.founders && expected !== undefined && expected !== text) {
      violation(
        `${this.nameOf(id)} starts at entry ${consistentIndex} with ${text}; there were ${expected}`,
      );
    }
    this.observe(id, raft);
  }

  /** The member does something with a committed entry that needs it in its own durable log. */
  demandLogged(id: MemberId, index: number, action: string): void {
    const entry = this.committed[index];
    if (index === 0 || entry === undefined || this.holds(id, index, entry.term)) return;
    violation(
      `rule 3: ${this.nameOf(id)} ${action} entry ${index}, which is not durable in its log`,
    );
  }

  /** Watches what a member's core hands out, and what configuration it comes to. */
  private observe(id: MemberId, raft: Raft): void {
    const rules = new CoreRules(this.nameOf(id), raft, (term, from) => {
      return this.confirmed.get(from)?.get(term) ?? 0;
    });
    const ready = raft.ready.bind(raft);
    raft.ready = () => {
      const output = ready();
      rules.handedOut(output);
      const { snapshotWanted } = this.events;
      if (snapshotWanted !== undefined && output.messages.some(isSnapshot)) snapshotWanted();
      if (output.apply !== undefined) this.handedOut(id, raft, output.apply.entries);
      return output;
    };
    const applyConfChange = raft.applyConfChange.bind(raft);
    raft.applyConfChange = (change) => {
      const configuration = applyConfChange(change);
      rules.reconfigured();
      const index = this.replicaOf(id).appliedIndex() + 1;
      this.demandLogged(id, index, 'applies the membership change of');
      this.configured(id, index, configuration);
      return configuration;
    };
  }

  private handedOut(id: MemberId, raft: Raft, entries: readonly Entry[]): void {
    const { name } = this.logOf(id);
    let newest: Entry | undefined;
    for (const entry of entries) {
      const { index, term, data } = entry;
      const sum = crc32c(0, data ?? NO_BYTES);
      const known = this.committed[index];
      if (known === undefined) {
        demand(index === this.committed.length, `${name} applies entry ${index} behind a gap`);
        if (term !== this.committed.at(-1)?.term) this.events.opened?.();
        this.committed.push({ term, sum, seenTerm: raft.term });
        this.names.committed(entry);
        newest = entry;
      } else if (known.term !== term || known.sum !== sum) {
        violation(`committed entry ${index} of term ${known.term} is another one on ${name}`);
      }
    }
    const last = entries.at(-1);
    const { appliesAhead } = this.replicaOf(id);
    if (last !== undefined && !appliesAhead && !this.holds(id, last.index, last.term)) {
      violation(`rule 3: ${name} applies entry ${last.index}, which is not durable in its log`);
    }
    if (newest === undefined || newest.index <= this.founders) return;
    this.checkMajority(newest, raft.confState().voters);
  }

  /** The leader has counted by its own configuration, which may be a little older or newer. */
  private checkMajority({ index, term }: Entry, voters: readonly MemberId[]): void {
    if (this.isOnMajority(index, term, voters)) return;
    if (this.recentVoters.some((each) => this.isOnMajority(index, term, each))) return;
    const names = voters.filter((id) => this.holds(id, index, term)).map((id) => this.nameOf(id));
    violation(`entry ${index} is committed, and durable on ${names.join(', ') || 'nobody'} only`);
  }

  private isOnMajority(index: number, term: number, voters: readonly MemberId[]): boolean {
    const needed = Math.floor(voters.length / 2) + 1;
    let holders = 0;
    for (const id of voters) {
      if (this.holds(id, index, term)) holders++;
      if (holders === needed) return true;
    }
    return false;
  }

  private configured(id: MemberId, index: number, configuration: ConfState): void {
    // A start replays the founding one by one.
    if (index < this.founders) return;
    const { voters } = configuration;
    const text = membersText(configuration);
    const known = this.configurations.get(index) ?? text;
    if (known !== text) {
      violation(
        `behind entry ${index} ${this.nameOf(id)} has ${text}; another member has ${known}`,
      );
    }
    this.configurations.set(index, text);
    if (index <= this.newestConfigurationIndex) return;
    this.newestConfigurationIndex = index;
    const before = this.recentVoters.at(-1);
    const changed = before === undefined ? 0 : differences(before, voters);
    if (changed > 1) violation(`entry ${index} changes ${changed} voters at once: ${text}`);
    this.recentVoters = [...this.recentVoters, [...voters]].slice(-CONFIGURATIONS_RECENT);
  }

  /** Whoever takes it in gets its members from there, and goes on behind its index. */
  private checkSnapshot({ from, snapshot }: Message): void {
    const { index = 0, confState } = snapshot?.metadata ?? {};
    const expected = this.configurationAt(index);
    const text = confState === undefined ? 'nobody' : membersText(confState);
    if (expected === undefined || expected === text) return;
    violation(
      `${this.nameOf(from)} sends a snapshot of entry ${index} with ${text}; there were ${expected}`,
    );
  }

  // ------------------------------------------------------------------------------------ inside

  private configurationAt(index: number): string | undefined {
    const behind = Math.max(...[...this.configurations.keys()].filter((at) => at <= index));
    return this.configurations.get(behind);
  }

  private holds(id: MemberId, index: number, term: number): boolean {
    const log = this.logs.get(id);
    if (log === undefined) return false;
    if (log.holds(index, term)) return true;
    this.replicaOf(id).durable().catchUp();
    this.noteSnapshots(id);
    return log.holds(index, term);
  }

  private noteSnapshots(id: MemberId): void {
    const newest = this.replicaOf(id).durable().snapshots.at(-1);
    if (newest !== undefined) this.logOf(id).installed(newest.index);
  }

  private nameOf(id: MemberId): string {
    return this.logs.get(id)?.name ?? id.toString(16);
  }

  private logOf(id: MemberId): ReplicaLog {
    const log = this.logs.get(id);
    demand(log !== undefined, `nobody has the id ${id.toString(16)}`);
    return log;
  }

  private replicaOf(id: MemberId): Replica {
    const replica = this.replicas.get(id);
    demand(replica !== undefined, `nobody has the id ${id.toString(16)}`);
    return replica;
  }
}

function isSnapshot({ type }: Message): boolean {
  return type === MessageType.snap;
}

function membersText({ voters, learners }: ConfState): string {
  return `voters ${textOf(voters)}, learners ${textOf(learners)}`;
}

function textOf(ids: readonly MemberId[]): string {
  return ids
    .map((id) => id.toString(16))
    .sort()
    .join(' ');
}

function differences(a: readonly MemberId[], b: readonly MemberId[]): number {
  return a.filter((id) => !b.includes(id)).length + b.filter((id) => !a.includes(id)).length;
}
