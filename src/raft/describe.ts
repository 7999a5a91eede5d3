// Everything of the core as text, in the words of etcd's golden scenarios and log lines.
//
// Ids are hex in log lines and messages, decimal in a vote. The words are compared byte for byte by
// test/scenarios, so they only change when etcd's do. Source: etcd raft 3.7 util.go, tracker/,
// quorum/.

import { EMPTY_BYTES } from '../base/bytes.js';
import { quoteBytes } from '../base/quote.js';
import { hex } from '../base/units.js';
import {
  type ConfChangeSingle,
  ConfChangeTransitionDescription,
  ConfChangeTypeDescription,
  type ConfChangeV2,
  type ConfState,
  decodeConfChange,
  decodeConfChangeV2,
  type Entry,
  EntryTypeDescription,
  type HardState,
  type Message,
  type Snapshot,
} from '../wire/gen/raftpb.js';
import { changeAsV2 } from './confchange.js';
import {
  APPEND_THREAD,
  APPLY_THREAD,
  EntryKind,
  kindName,
  NOBODY,
  snapshotConfState,
  snapshotIndex,
  snapshotTerm,
} from './messages.js';
import type { Progress } from './progress.js';
import type { AckedBy } from './quorum.js';
import type { Configuration } from './tracker.js';

/** An enumeration of the schema, as the generated modules describe it. */
interface NamedValues {
  readonly values: readonly { readonly name: string }[];
}

/** By ConfChangeType. */
const CHANGE_LETTERS: readonly string[] = ['v', 'r', 'u', 'l'];

export function describeHardState(state: HardState): string {
  const vote = state.vote === NOBODY ? '' : ` Vote:${state.vote}`;
  return `Term:${state.term}${vote} Commit:${state.commit}`;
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

export function describeSnapshot(snapshot: Snapshot): string {
  const place = `Index:${snapshotIndex(snapshot)} Term:${snapshotTerm(snapshot)}`;
  return `${place} ConfState:${describeConfState(snapshotConfState(snapshot))}`;
}

/** `TERM/INDEX EntryNormal "data"`, or the changes that a configuration entry carries. */
function describeEntry(entry: Entry): string {
  const kind = entry.type ?? EntryKind.normal;
  const content = entryContent(kind, entry.data ?? EMPTY_BYTES);
  const name = nameIn(EntryTypeDescription, kind);
  return `${entry.term}/${entry.index} ${name}${content === '' ? '' : ` ${content}`}`;
}

/** One line each. */
export function describeEntries(entries: readonly Entry[]): string {
  return entries.map((entry) => `${describeEntry(entry)}\n`).join('');
}

/** One line, or several if it carries several entries, a snapshot or responses. */
export function describeMessage(message: Message, indent = ''): string {
  const { logTerm, index } = message;
  const way = `${indent}${describeTarget(message.from)}->${describeTarget(message.to)}`;
  let text = `${way} ${kindName(message.type)} Term:${message.term} Log:${logTerm}/${index}`;
  if (message.reject) text += ` Rejected (Hint: ${message.rejectHint})`;
  if (message.commit !== 0) text += ` Commit:${message.commit}`;
  if (message.vote !== NOBODY) text += ` Vote:${message.vote}`;
  text += describeMessageEntries(message.entries, indent);
  if (snapshotIndex(message.snapshot) !== 0 && message.snapshot !== undefined) {
    text += `\n${indent}  Snapshot: ${describeSnapshot(message.snapshot)}`;
  }
  if (message.responses.length > 0) {
    const lines = message.responses.map((one) => `\n${describeMessage(one, `${indent}  `)}`);
    text += ` Responses:[${lines.join('')}\n${indent}]`;
  }
  return text;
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

/** One line for each member, ids in decimal. */
export function describeMembers(members: readonly Readonly<Progress>[]): string {
  return members.map((one) => `${one.id}: ${describeProgress(one)}\n`).join('');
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

/** `v1 l2 r3 u4` */
function describeChanges(changes: readonly ConfChangeSingle[]): string {
  const letterOf = (kind: number) => CHANGE_LETTERS[kind] ?? 'unknown';
  return changes.map((one) => `${letterOf(one.type)}${one.nodeId}`).join(' ');
}

function describeIds(ids: readonly bigint[]): string {
  return `(${ids.map(hex).join(' ')})`;
}

/**
 * A table of what each voter acknowledged: the bar is its place in the order of indexes.
 *
 *        idx
 *   x>    100    (id=1)
 *   ?       0    (id=2)
 */
export function describeQuorum(voters: readonly bigint[], ackedBy: AckedBy): string {
  if (voters.length === 0) return '<empty majority quorum>';
  const count = voters.length;
  const acked = voters.map((id) => ackedBy(id) ?? 0);
  const rows = voters.map((id, at) => {
    const index = acked[at] ?? 0;
    const bar = acked.filter((other) => other < index).length;
    const known = ackedBy(id) !== undefined;
    const mark = known ? `${'x'.repeat(bar)}>${' '.repeat(count - bar)}` : `?${' '.repeat(count)}`;
    return `${mark} ${String(index).padStart(5)}    (id=${hex(id)})\n`;
  });
  return `${' '.repeat(count)}    idx\n${rows.join('')}`;
}

function entryContent(kind: number, data: Uint8Array): string {
  if (kind === EntryKind.normal) return quoteBytes(data);
  if (kind === EntryKind.confChange) {
    return describeChanges(changeAsV2(decodeConfChange(data)).changes);
  }
  if (kind === EntryKind.confChangeV2) return describeChanges(decodeConfChangeV2(data).changes);
  return '';
}

function describeMessageEntries(entries: readonly Entry[], indent: string): string {
  const first = entries[0];
  if (first === undefined) return '';
  if (entries.length === 1) return ` Entries:[${describeEntry(first)}]`;
  const lines = entries.map((entry) => `\n${indent}  ${describeEntry(entry)}`);
  return ` Entries:[${lines.join('')}\n${indent}]`;
}

function describeTarget(id: bigint): string {
  if (id === NOBODY) return 'None';
  if (id === APPEND_THREAD) return 'AppendThread';
  if (id === APPLY_THREAD) return 'ApplyThread';
  return hex(id);
}

function nameIn(enumeration: NamedValues, value: number): string {
  return enumeration.values[value]?.name ?? String(value);
}
