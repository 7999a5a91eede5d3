// What one member's core may do with its commit and with its members, looked at each time it hands
// something out. A mistake here loses data only when several things go wrong at once; this sees it
// when it is made.
//
//   commit       a leader moves it only to an entry of its own term; what lies before comes along
//   one change   of the members is under way at a time: the next is proposed when it is applied
//   members      change with an applied entry or a received snapshot, and with nothing else
//   reads        are answered by a leader that has committed in its term, and when a majority has
//                confirmed since they came that it leads
//
// Source: Ongaro, Consensus: Bridging Theory and Practice, sections 3.6.2, 4.1 and 6.4.

import type { MemberId } from '../../base/units.js';
import type { Configuration, Raft, Ready } from '../../raft/raft.js';
import { EntryType, MessageType } from '../../wire/gen/raftpb.js';
import { violation } from '../violation.js';

/** How many reads of a leader's term a member has confirmed: what its last echo says. */
export type Confirmed = (term: number, id: MemberId) => number;

export class CoreRules {
  private readonly name: string;
  private readonly raft: Raft;
  private readonly confirmed: Confirmed;
  /** The term that it leads, or led last. */
  private term = 0;
  /** What was committed when it came to lead. */
  private inheritedCommit = 0;
  /** Index of the last change of the members that it has proposed as leader. */
  private changeIndex = 0;
  /** Reads that it has answered in this term. */
  private readsAnswered = 0;
  private configuration: Configuration;
  /** By which the last reads were counted. */
  private readers: Configuration;

  constructor(name: string, raft: Raft, confirmed: Confirmed) {
    this.name = name;
    this.raft = raft;
    this.confirmed = confirmed;
    this.readers = raft.configuration;
    this.configuration = raft.configuration;
  }

  /** A committed change has taken effect. */
  reconfigured(): void {
    this.configuration = this.raft.configuration;
  }

  /** HOT: each output of each member. */
  handedOut(output: Ready): void {
    const { raft, name } = this;
    if (raft.configuration !== this.configuration) {
      if (output.append?.snapshot === undefined) {
        violation(`${name} has other members, and has applied no change of them`);
      }
      this.configuration = raft.configuration;
    }
    if (raft.role !== 'StateLeader') return;
    this.checkCommit();
    this.checkReads(output);
    this.checkChanges(output);
  }

  private checkCommit(): void {
    const { term, committedIndex } = this.raft;
    if (this.term !== term) {
      this.term = term;
      this.inheritedCommit = committedIndex;
      this.readsAnswered = 0;
      // It may have been lost with the term in which it was proposed.
      this.changeIndex = 0;
    }
    if (committedIndex === this.inheritedCommit) return;
    const committedTerm = this.raft.termAt(committedIndex);
    if (committedTerm === term) return;
    violation(
      `${this.name} leads term ${term}, and commits entry ${committedIndex} of term ` +
        `${committedTerm} by counting`,
    );
  }

  private checkReads({ readStates, messages }: Ready): void {
    const { raft, name, term } = this;
    const { incoming: voters } = raft.configuration;
    const isSame = raft.configuration === this.readers;
    this.readers = raft.configuration;
    const passedOn = messages.filter(({ type }) => type === MessageType.readIndexResp);
    const count = readStates.length + passedOn.length;
    // Who is alone asks nobody; and in the turn of a change nobody can tell who was asked.
    if (count === 0 || voters.length === 1 || !isSame) return;
    if (raft.termAt(raft.committedIndex) !== term) {
      violation(`${name} answers a read before it has committed an entry of its term ${term}`);
    }
    // Of up to three voters, the leader and the sender of a read are a majority.
    const isSmall = voters.length <= 3 && voters.includes(raft.id);
    const confirmedBySender = passedOn.filter(({ to }) => isSmall && voters.includes(to)).length;
    // Earlier reads were checked against the voters of their time.
    if (count === confirmedBySender) return;
    this.readsAnswered += count - confirmedBySender;
    const others = voters.filter((id) => id !== raft.id);
    const sure = others.filter((id) => this.confirmed(term, id) >= this.readsAnswered).length;
    if (sure >= Math.floor(voters.length / 2)) return;
    violation(`${name} answers a read, and ${sure} others have confirmed that it leads`);
  }

  private checkChanges({ append }: Ready): void {
    for (const { type, term, index } of append?.entries ?? []) {
      if (type !== EntryType.confChange || term !== this.term) continue;
      if (this.changeIndex > this.raft.appliedIndex) {
        violation(
          `${this.name} proposes a change of the members at ${index}, ` +
            `and that at ${this.changeIndex} is not applied`,
        );
      }
      this.changeIndex = index;
    }
  }
}
