// One message comes in: the rules of terms, then the table of the role; and the clock's ticks.
//
// A message with a newer term makes us a follower of that term, one with an older term is a stray.
// Exceptions keep a stray member from deposing a leader that a quorum hears of (lease, pre-vote).
// Messages without a term are local, or a proposal or read for whoever leads.
// Source: Raft thesis §3.3, §4.2.3, §9.6; etcd raft 3.7 raft.go Step.

import { hex } from '../base/units.js';
import type { Message } from '../wire/gen/raftpb.js';
import { CANDIDATE, PRE_CANDIDATE } from './candidate.js';
import type { Core, Handler, Role, StepRefusal } from './core.js';
import {
  answerVoteRequest,
  hupByTimeout,
  ignoreVoteRequest,
  rejectVoteRequest,
} from './election.js';
import { FOLLOWER } from './follower.js';
import { beat, checkQuorum, LEADER } from './leader.js';
import { isTransferContext, Kind, KINDS_COUNT, kindName, message, NOBODY } from './messages.js';
import { becomeFollower } from './roles.js';
import { takeAppendDone, takeApplyDone, takeLateAppendDone } from './storage-answers.js';

/** Kinds that every role treats alike. */
const ANY_ROLE: readonly (Handler | undefined)[] = anyRoleTable();

const TABLES: Readonly<Record<Role, readonly (Handler | undefined)[]>> = {
  StateFollower: FOLLOWER,
  StateCandidate: CANDIDATE,
  StatePreCandidate: PRE_CANDIDATE,
  StateLeader: LEADER,
};

function anyRoleTable(): (Handler | undefined)[] {
  const table = new Array<Handler | undefined>(KINDS_COUNT).fill(undefined);
  table[Kind.hup] = (core) => {
    hupByTimeout(core);
    return undefined;
  };
  table[Kind.vote] = answerVoteRequest;
  table[Kind.preVote] = answerVoteRequest;
  table[Kind.storageAppendResp] = takeAppendDone;
  table[Kind.storageApplyResp] = takeApplyDone;
  return table;
}

/** HOT: bench/load put. */
export function step(core: Core, received: Message): StepRefusal | undefined {
  const { term, type } = received;
  if (term !== 0 && term < core.term) {
    takeLowerTerm(core, received);
    return undefined;
  }
  if (term > core.term && !takeHigherTerm(core, received)) return undefined;
  const handler = ANY_ROLE[type] ?? TABLES[core.role][type];
  return handler?.(core, received);
}

/** One tick of the clock. */
export function tick(core: Core): void {
  if (core.role === 'StateLeader') tickLeader(core);
  else tickElection(core);
}

/** A learner or stranger lets the time pass: it may be promoted. */
function tickElection(core: Core): void {
  core.electionElapsed += 1;
  if (!core.isPromotable() || core.electionElapsed < core.electionTimeout) return;
  core.electionElapsed = 0;
  hupByTimeout(core);
}

/** The quorum check runs on the fixed timeout: followers wait at least as long. */
function tickLeader(core: Core): void {
  core.heartbeatElapsed += 1;
  core.electionElapsed += 1;
  const { settings } = core;
  if (core.electionElapsed >= settings.electionTicks) {
    core.electionElapsed = 0;
    if (settings.checkQuorum) checkQuorum(core);
    // A transfer that takes longer than an election would have is given up.
    core.leadTransferee = NOBODY;
  }
  if (core.role !== 'StateLeader' || core.heartbeatElapsed < settings.heartbeatTicks) return;
  core.heartbeatElapsed = 0;
  beat(core);
}

/** False: the message is not to be looked at further. */
function takeHigherTerm(core: Core, received: Message): boolean {
  const { type } = received;
  const isRequest = type === Kind.vote || type === Kind.preVote;
  if (isRequest && hasLease(core) && !isTransferContext(received.context)) {
    ignoreVoteRequest(core, received);
    return false;
  }
  // Nobody's term changes by a question, nor by the "yes" that still has to become a majority.
  if (type === Kind.preVote) return true;
  if (type === Kind.preVoteResp && !received.reject) return true;
  const what = `received a ${kindName(type)} message with higher term`;
  const from = `from ${hex(received.from)} [term: ${received.term}]`;
  core.info(`${core.name} [term: ${core.term}] ${what} ${from}`);
  const isLeaders = type === Kind.app || type === Kind.heartbeat || type === Kind.snap;
  becomeFollower(core, received.term, isLeaders ? received.from : NOBODY);
  return true;
}

/** We hear of a leader, or are one: a vote request must be a stray's. */
function hasLease(core: Core): boolean {
  const { checkQuorum: isOn, electionTicks } = core.settings;
  return isOn && core.lead !== NOBODY && core.electionElapsed < electionTicks;
}

/** Mostly strays of an earlier term; some of their senders have to be told. */
function takeLowerTerm(core: Core, received: Message): void {
  const { type } = received;
  const guarded = core.settings.checkQuorum || core.settings.preVote;
  if (guarded && (type === Kind.heartbeat || type === Kind.app)) {
    // A leader of an older term whose lease or pre-vote keeps us from deposing it: our term, in any
    // answer, makes it step down.
    core.send(message(Kind.appResp, received.from));
    return;
  }
  if (type === Kind.preVote) {
    // Else two members that count on different terms could wait for each other for ever.
    rejectVoteRequest(core, received);
    return;
  }
  if (type === Kind.storageAppendResp) {
    takeLateAppendDone(core, received);
    return;
  }
  const what = `ignored a ${kindName(type)} message with lower term`;
  const from = `from ${hex(received.from)} [term: ${received.term}]`;
  core.info(`${core.name} [term: ${core.term}] ${what} ${from}`);
}
