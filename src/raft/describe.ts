// Raft's state as text, in the words of etcd's log lines.
//
// Ids are hex in log lines. The words are compared byte for byte by test/scenarios, so they only
// change when etcd's do. Source: etcd raft 3.7 util.go, tracker/.

import { EMPTY_BYTES } from '../base/bytes.js';
import { quoteBytes } from '../base/quote.js';
import { hex } from '../base/units.js';
import {
  ConfChangeTransitionDescription,
  ConfChangeTypeDescription,
  type ConfChangeV2,
  type ConfState,
} from '../wire/gen/raftpb.js';
import type { Progress } from './progress.js';
import type { Configuration } from './tracker.js';

/** An enumeration of the schema, as the generated modules describe it. */
interface NamedValues {
  readonly values: readonly { readonly name: string }[];
}

export function describeConfState(state: ConfState): string {
  const list = (ids: readonly bigint[]) => `[${ids.join(' ')}]`;
  const voters = `Voters:${list(state.voters)} VotersOutgoing:${list(state.votersOutgoing)}`;
  const learners = `Learners:${list(state.learners)} LearnersNext:${list(state.learnersNext)}`;
  return `${voters} ${learners} AutoLeave:${state.autoLeave}`;
}

/** The form in which protobuf prints it. */
export function describeConfStateFields(state: ConfState): string {
  const fields = [
    ...state.voters.map((id) => `voters:${id}`),
    ...state.learners.map((id) => `learners:${id}`),
    ...state.votersOutgoing.map((id) => `voters_outgoing:${id}`),
    ...state.learnersNext.map((id) => `learners_next:${id}`),
  ];
  if (state.presence !== 0) fields.push(`auto_leave:${state.autoLeave}`);
  return fields.join(' ');
}

/** `voters=(1 2)&&(2 3) learners=(4) learners_next=(1) autoleave`, ids in hex. */
export function describeConfiguration(configuration: Configuration): string {
  const { incoming, outgoing, learners, learnersNext, autoLeave } = configuration;
  let text = `voters=${describeIds(incoming)}`;
  if (outgoing.length > 0) text += `&&${describeIds(outgoing)}`;
  if (learners.length > 0) text += ` learners=${describeIds(learners)}`;
  if (learnersNext.length > 0) text += ` learners_next=${describeIds(learnersNext)}`;
  return autoLeave ? `${text} autoleave` : text;
}

/** `StateReplicate match=5 next=9 paused inflight=2[full]` */
export function describeProgress(progress: Readonly<Progress>): string {
  let text = `${progress.state} match=${progress.match} next=${progress.next}`;
  if (progress.isLearner) text += ' learner';
  if (progress.isPaused()) text += ' paused';
  if (progress.pendingSnapshot > 0) text += ` pendingSnap=${progress.pendingSnapshot}`;
  if (!progress.recentActive) text += ' inactive';
  const inflight = progress.inflights.count();
  if (inflight === 0) return text;
  return `${text} inflight=${inflight}${progress.inflights.isFull() ? '[full]' : ''}`;
}

/** A proposed change in full, as the line about a refused one prints it. */
export function describeConfChange(change: ConfChangeV2): string {
  let text = `transition:${nameIn(ConfChangeTransitionDescription, change.transition)}`;
  for (const single of change.changes) {
    const kind = nameIn(ConfChangeTypeDescription, single.type);
    text += ` changes:{type:${kind} node_id:${single.nodeId}}`;
  }
  const context = change.context ?? EMPTY_BYTES;
  return context.length === 0 ? text : `${text} context:${quoteBytes(context)}`;
}

function describeIds(ids: readonly bigint[]): string {
  return `(${ids.map(hex).join(' ')})`;
}

function nameIn(enumeration: NamedValues, value: number): string {
  return enumeration.values[value]?.name ?? String(value);
}
