// Random scenarios of the interaction kind, for comparing our core with Go's.
//
// A scenario is made while our own core runs it, so that directives hit what is interesting (the
// leader, an index that can be compacted, a member with work waiting); what it printed is kept
// beside it. The only thing that chance decides inside a core is the election timeout: it is set
// before every tick. Everything else must be equal, byte for byte.

import { AssertionError } from '../../../src/base/assert.js';
import { createPrng, type Prng } from '../../../src/host/prng.js';
import type { RaftOptions } from '../../../src/raft/raft.js';
import { parseDirectives } from './raft-datadriven.js';
import { ELECTION_TICKS, type Member } from './raft-environment.js';
import { type Interaction, openInteraction } from './raft-interaction.js';

export interface GeneratedScenario {
  readonly seed: number;
  /** A first line of options, then directives without expectations. */
  readonly text: string;
  readonly directives: readonly string[];
  /** What our core printed, per directive. */
  readonly outputs: readonly string[];
  /** Our core stopped at the directive after the last output. */
  readonly stopped: string | undefined;
}

const MEMBERS_MAX = 7;
const NONEXISTENT_ID = MEMBERS_MAX + 1;
const SNAPSHOT_CLASH = "can't apply snapshot and entries";

interface Draft {
  readonly prng: Prng;
  readonly interaction: Interaction;
  readonly directives: string[];
  readonly outputs: string[];
  readonly isAsync: boolean;
  stopped: string | undefined;
}

export function generateScenario(seed: number, directivesMin: number): GeneratedScenario {
  const prng = createPrng(seed);
  const { header, base } = drawBase(prng);
  const draft: Draft = {
    prng,
    interaction: openInteraction(base),
    directives: [],
    outputs: [],
    isAsync: prng.chance(1, 2),
    stopped: undefined,
  };
  addInitialMembers(draft);
  if (prng.chance(5, 6)) settle(draft);
  while (draft.directives.length < directivesMin && draft.stopped === undefined) oneStep(draft);
  const text = draft.directives.map((one) => `${one}\n----\n\n`).join('');
  const { directives, outputs, stopped } = draft;
  return { seed, text: `${header}\n${text}`, directives, outputs, stopped };
}

/** Options that the scenario language cannot set. */
function drawBase(prng: Prng): { header: string; base: Partial<RaftOptions> } {
  const base: { -readonly [K in keyof RaftOptions]?: RaftOptions[K] } = {};
  let header = '#!';
  const set = (key: string, value: number) => {
    header += ` ${key}=${value}`;
    return value;
  };
  if (prng.chance(1, 2)) {
    base.messageBytesMax = set('max-size-per-msg', prng.between(1, 60));
    if (prng.chance(1, 2)) {
      const inflight = base.messageBytesMax + prng.below(60);
      base.inflightBytesMax = set('max-inflight-bytes', inflight);
    }
  }
  if (prng.chance(1, 3)) {
    base.uncommittedBytesMax = set('max-uncommitted-size', prng.between(1, 60));
  }
  if (prng.chance(1, 8)) {
    base.disableProposalForwarding = set('disable-proposal-forwarding', 1) === 1;
  }
  return { header, base };
}

function addInitialMembers(draft: Draft): void {
  const { prng } = draft;
  const count = prng.between(1, 5);
  if (prng.chance(1, 3)) run(draft, `log-level ${pick(prng, ['info', 'debug', 'warn'])}`);
  const voters = prng.between(1, count);
  const idsFrom = (from: number, end: number) =>
    Array.from({ length: end - from }, (_, at) => from + at).join(',');
  const learners = voters < count ? ` learners=(${idsFrom(voters + 1, count + 1)})` : '';
  const start = `voters=(${idsFrom(1, voters + 1)})${learners} index=${prng.between(2, 12)}`;
  const shared = memberOptions(draft);
  // Usually alike; now and then each member has options of its own.
  if (prng.chance(3, 4)) {
    run(draft, `add-nodes ${count} ${start}${shared}`);
    return;
  }
  for (let i = 0; i < count; i++) run(draft, `add-nodes 1 ${start}${memberOptions(draft)}`);
}

function memberOptions({ prng, isAsync }: Draft): string {
  let options = '';
  if (isAsync) options += ' async-storage-writes=true';
  if (prng.chance(1, 2)) options += ' prevote=true';
  const checkQuorum = prng.chance(1, 2);
  if (checkQuorum) options += ' checkquorum=true';
  if (checkQuorum && prng.chance(1, 5)) options += ' read-only=lease-based';
  if (prng.chance(1, 2)) options += ` inflight=${prng.between(1, 4)}`;
  if (prng.chance(1, 3)) options += ` max-committed-size-per-ready=${prng.between(1, 80)}`;
  if (prng.chance(1, 5)) options += ' step-down-on-removal=true';
  if (prng.chance(1, 20)) options += ' disable-conf-change-validation=true';
  return options;
}

type Step = (draft: Draft) => void;

/** Each with its weight. */
const STEPS: readonly (readonly [number, Step])[] = [
  [10, stabilize],
  [12, (draft) => run(draft, `process-ready ${someIds(draft)}`)],
  [14, deliver],
  [8, processWork],
  [14, propose],
  [7, proposeConfChange],
  [5, (draft) => tick(draft, 'tick-election')],
  [8, (draft) => tick(draft, 'tick-heartbeat')],
  [8, campaign],
  [4, leaveBehind],
  [5, nudge],
  [3, transfer],
  [1, (draft) => run(draft, `forget-leader ${anyId(draft)}`)],
  [3, (draft) => run(draft, `report-unreachable ${leaderId(draft)} ${anyId(draft)}`)],
  [3, reportSnapshot],
  [6, (draft) => run(draft, `read-index ${anyId(draft)} r${draft.prng.below(100)}`)],
  [2, sendSnapshot],
  [4, compact],
  [3, (draft) => run(draft, `raft-log ${anyId(draft)}`)],
  [3, (draft) => run(draft, 'raft-state')],
  [4, (draft) => run(draft, `status ${leaderId(draft)}`)],
  [1, setLevel],
  [1, addMember],
];
const WEIGHTS_SUM = STEPS.reduce((sum, [weight]) => sum + weight, 0);

function oneStep(draft: Draft): void {
  let at = draft.prng.below(WEIGHTS_SUM);
  for (const [weight, step] of STEPS) {
    if (at < weight) {
      step(draft);
      return;
    }
    at -= weight;
  }
}

/** A leader that everybody knows: where most of what is interesting begins. */
function settle(draft: Draft): void {
  run(draft, `campaign ${anyId(draft)}`);
  run(draft, 'stabilize');
}

/** Without a leader little happens: mostly, get one. */
function campaign(draft: Draft): void {
  const hasLeader = members(draft).some(({ raft }) => raft.role === 'StateLeader');
  if (!hasLeader && draft.prng.chance(1, 2)) settle(draft);
  else if (!hasLeader || draft.prng.chance(1, 3)) run(draft, `campaign ${anyId(draft)}`);
}

/** One member hears nothing, the others go on and forget what it would need. */
function leaveBehind(draft: Draft): void {
  const { prng } = draft;
  const left = anyId(draft);
  const others = members(draft).filter(({ id }) => id !== left);
  if (others.length === 0) return;
  const ids = others.map(({ id }) => id).join(' ');
  const leader = leaderId(draft);
  for (let i = prng.between(1, 3); i > 0; i--) run(draft, `propose ${leader} lost${i}`);
  run(draft, `stabilize ${ids}`);
  run(draft, `deliver-msgs drop=(${left})`);
  if (prng.chance(1, 2)) run(draft, `stabilize ${ids}`);
  for (const { id, raft, log } of others) {
    const end = Math.min(raft.appliedIndex, log.lastIndex());
    if (end > log.firstIndex()) run(draft, `compact ${id} ${end}`);
  }
  if (prng.chance(1, 3)) {
    // Its entries clash with the others' when it returns.
    run(draft, `campaign ${left}`);
    run(draft, `process-ready ${left}`);
  }
}

/** The leader and one other exchange what is due, step by step, and may be told of a transfer. */
function nudge(draft: Draft): void {
  const { prng } = draft;
  const leader = leaderId(draft);
  const other = anyId(draft);
  if (other === leader) return;
  tick(draft, 'tick-heartbeat', leader);
  for (let i = prng.between(1, 3); i > 0; i--) {
    for (const id of [leader, other]) {
      run(draft, `process-ready ${id}`);
      while (prng.chance(2, 3) && memberOf(draft, id).appendWork.length > 0) {
        run(draft, `process-append-thread ${id}`);
      }
      if (prng.chance(1, 3)) reportSnapshot(draft);
      run(draft, `deliver-msgs ${id === leader ? other : leader}`);
    }
  }
}

function stabilize(draft: Draft): void {
  const { prng } = draft;
  const level = prng.chance(1, 8) ? ` log-level=${pick(prng, ['none', 'warn', 'debug'])}` : '';
  run(draft, `stabilize${prng.chance(2, 3) ? '' : ` ${someIds(draft)}`}${level}`);
}

function deliver(draft: Draft): void {
  const { prng } = draft;
  const to = members(draft).map(({ id }) => id);
  const dropped = prng.chance(1, 4) ? [pick(prng, [...to, NONEXISTENT_ID])] : [];
  const kept = to.filter((id) => !dropped.includes(id) && prng.chance(1, 2));
  if (kept.length + dropped.length === 0) return;
  const drop = dropped.length > 0 ? ` drop=(${dropped.join(',')})` : '';
  const kinds = ['MsgApp', 'MsgAppResp', 'MsgHeartbeat', 'MsgVote', 'MsgSnap'];
  const type = prng.chance(1, 6) ? ` type=${pick(prng, kinds)}` : '';
  run(draft, `deliver-msgs ${kept.join(' ')}${drop}${type}`.replace('  ', ' '));
}

function processWork(draft: Draft): void {
  const { prng } = draft;
  const thread = prng.chance(1, 2) ? 'append' : 'apply';
  const due = members(draft).filter(
    (one) => (thread === 'append' ? one.appendWork : one.applyWork).length > 0,
  );
  if (due.length === 0 && !prng.chance(1, 10)) return;
  const id = due.length > 0 ? pick(prng, due).id : anyId(draft);
  run(draft, `process-${thread}-thread ${id}`);
}

function propose(draft: Draft): void {
  const { prng } = draft;
  const id = prng.chance(3, 4) ? leaderId(draft) : anyId(draft);
  for (let i = prng.between(1, 3); i > 0; i--) {
    run(draft, `propose ${id} ${'data'.repeat(prng.below(6))}${draft.directives.length}`);
  }
}

function proposeConfChange(draft: Draft): void {
  const { prng } = draft;
  const id = prng.chance(5, 6) ? leaderId(draft) : anyId(draft);
  // Not the last ones: some scenario should go on having a quorum.
  const target = () => (prng.chance(1, 12) ? 0 : prng.between(1, MEMBERS_MAX - 1));
  const operation = () => `${pick(prng, ['v', 'v', 'l', 'r', 'u'])}${target()}`;
  if (prng.chance(1, 3)) {
    run(draft, `propose-conf-change ${id} v1=true\n${operation()}`);
    return;
  }
  const transition = prng.chance(1, 2)
    ? ` transition=${pick(prng, ['auto', 'implicit', 'explicit'])}`
    : '';
  const operations = Array.from({ length: prng.below(4) }, operation).join(' ');
  run(draft, `propose-conf-change ${id}${transition}${operations ? `\n${operations}` : ''}`);
}

function tick(draft: Draft, command: 'tick-election' | 'tick-heartbeat', id = anyId(draft)): void {
  const timeout = draft.prng.between(ELECTION_TICKS, 2 * ELECTION_TICKS - 1);
  run(draft, `set-randomized-election-timeout ${id} timeout=${timeout}`);
  run(draft, `${command} ${id}`);
}

function transfer(draft: Draft): void {
  const from = draft.prng.chance(3, 4) ? leaderId(draft) : anyId(draft);
  run(draft, `transfer-leadership from=${from} to=${anyId(draft)}`);
}

function reportSnapshot(draft: Draft): void {
  const { prng } = draft;
  const leader = members(draft).find(({ raft }) => raft.role === 'StateLeader');
  const waiting = leader?.raft.members.filter((one) => one.state === 'StateSnapshot') ?? [];
  if (waiting.length === 0 && !prng.chance(1, 10)) return;
  const about = waiting.length > 0 ? pick(prng, waiting).id : anyId(draft);
  const how = pick(prng, ['finish', 'failure']);
  run(draft, `report-snapshot ${leader?.id ?? anyId(draft)} ${about} ${how}`);
}

/** Only a leader's: a snapshot "from" a follower makes two of them each other's leader. */
function sendSnapshot(draft: Draft): void {
  const to = anyId(draft);
  const leaders = members(draft).filter(({ raft }) => raft.role === 'StateLeader');
  const from = leaders.find(({ id }) => id !== to)?.id;
  if (from !== undefined) run(draft, `send-snapshot ${from} ${to}`);
}

function compact(draft: Draft): void {
  const { log, raft, id } = pick(draft.prng, members(draft));
  const end = Math.min(raft.appliedIndex, log.lastIndex());
  if (end < log.firstIndex()) return;
  run(draft, `compact ${id} ${draft.prng.between(log.firstIndex() - 1, end)}`);
}

function setLevel(draft: Draft): void {
  run(draft, `log-level ${pick(draft.prng, ['debug', 'info', 'none', 'error', 'loud'])}`);
}

function addMember(draft: Draft): void {
  if (members(draft).length >= MEMBERS_MAX) return;
  run(draft, `add-nodes 1${memberOptions(draft)}`);
}

function run(draft: Draft, directive: string): void {
  if (draft.stopped !== undefined) return;
  draft.directives.push(directive);
  const [parsed] = parseDirectives(`${directive}\n----\n\n`);
  if (parsed === undefined) throw new Error(`not a directive: ${directive}`);
  try {
    const output = draft.interaction.run(parsed);
    draft.outputs.push(output);
    // Go's harness does not survive this error of its own: the next turn panics.
    if (output.includes(SNAPSHOT_CLASH)) draft.stopped = SNAPSHOT_CLASH;
  } catch (error) {
    if (!(error instanceof AssertionError)) throw error;
    draft.stopped = error.message;
  }
}

function members(draft: Draft): readonly Member[] {
  return draft.interaction.environment.members;
}

function memberOf(draft: Draft, id: number): Member {
  return draft.interaction.environment.member(id);
}

function anyId(draft: Draft): number {
  return pick(draft.prng, members(draft)).id;
}

/** The leader's if there is one. */
function leaderId(draft: Draft): number {
  const leaders = members(draft).filter(({ raft }) => raft.role === 'StateLeader');
  return leaders.length > 0 ? pick(draft.prng, leaders).id : anyId(draft);
}

function someIds(draft: Draft): string {
  const ids = members(draft)
    .map(({ id }) => id)
    .filter(() => draft.prng.chance(1, 2));
  return ids.length > 0 ? ids.join(' ') : String(anyId(draft));
}

function pick<T>(prng: Prng, from: readonly T[]): T {
  const picked = from[prng.below(from.length)];
  if (picked === undefined) throw new Error('nothing to pick from');
  return picked;
}
