// Raft's messages and entries as text, as the golden files of Go's Raft library have them.
// IDs are hexadecimal in messages, and decimal in a vote. Source: etcd raft 3.7 util.go, quorum/.

import { EMPTY_BYTES } from '../../../src/base/bytes.js';
import { quoteBytes } from '../../../src/base/quote.js';
import { hex } from '../../../src/base/units.js';
import { changeAsV2 } from '../../../src/raft/confchange.js';
import { describeConfState, describeProgress } from '../../../src/raft/describe.js';
import {
  APPEND_THREAD,
  APPLY_THREAD,
  EntryKind,
  kindName,
  NOBODY,
  snapshotConfState,
  snapshotIndex,
  snapshotTerm,
} from '../../../src/raft/messages.js';
import type { Progress } from '../../../src/raft/progress.js';
import type { AckedBy } from '../../../src/raft/quorum.js';
import {
  type ConfChangeSingle,
  decodeConfChange,
  decodeConfChangeV2,
  type Entry,
  EntryTypeDescription,
  type HardState,
  type Message,
  type Snapshot,
} from '../../../src/wire/gen/raftpb.js';

/** By ConfChangeType. */
const CHANGE_LETTERS: readonly string[] = ['v', 'r', 'u', 'l'];

export function describeHardState(state: HardState): string {
  const vote = state.vote === NOBODY ? '' : ` Vote:${state.vote}`;
  return `Term:${state.term}${vote} Commit:${state.commit}`;
}

export function describeSnapshot(snapshot: Snapshot): string {
  const place = `Index:${snapshotIndex(snapshot)} Term:${snapshotTerm(snapshot)}`;
  return `${place} ConfState:${describeConfState(snapshotConfState(snapshot))}`;
}

/** `TERM/INDEX EntryNormal "data"`, or the changes that a configuration entry carries. */
function describeEntry(entry: Entry): string {
  const kind = entry.type ?? EntryKind.normal;
  const content = entryContent(kind, entry.data ?? EMPTY_BYTES);
  const name = EntryTypeDescription.values[kind]?.name ?? kind;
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

/** One line for each member, ids in decimal. */
export function describeMembers(members: readonly Readonly<Progress>[]): string {
  return members.map((one) => `${one.id}: ${describeProgress(one)}\n`).join('');
}

/** `v1 l2 r3 u4` */
function describeChanges(changes: readonly ConfChangeSingle[]): string {
  const letterOf = (kind: number) => CHANGE_LETTERS[kind] ?? 'unknown';
  return changes.map((one) => `${letterOf(one.type)}${one.nodeId}`).join(' ');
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
