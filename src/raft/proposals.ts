// Proposals at the leader: from entries without a place to entries in the log.
//
// One configuration change may be under way at a time, and a joint configuration must be left
// before the next begins. A change that breaks this is not refused: it becomes an empty entry, so
// that whoever waits for its index is answered. Source: Raft thesis §4.1; etcd raft 3.7 raft.go.

import { EMPTY_BYTES } from '../base/bytes.js';
import {
  type ConfChangeV2,
  decodeConfChange,
  decodeConfChangeV2,
  type Entry,
} from '../wire/gen/raftpb.js';
import { changeAsV2 } from './confchange.js';
import { type Core, type StepRefusal, StepRefusals } from './core.js';
import { describeConfChange } from './describe.js';
import { entry, EntryKind, Kind, message, payloadBytes, Presence } from './messages.js';
import { broadcastAppend } from './replication.js';
import { hex } from '../base/units.js';

/** Puts the entries into the leader's log and sends them on. All of them, or a refusal. */
export function proposeAtLeader(core: Core, proposed: readonly Entry[]): StepRefusal | undefined {
  if (proposed.length === 0) core.panic(`${core.name} stepped empty MsgProp`);
  // Removed from the configuration, but still leading until that is everywhere.
  if (core.tracker.get(core.id) === undefined) return StepRefusals.proposalDropped;
  if (core.leadTransferee !== 0n) {
    const text = `transfer leadership to ${hex(core.leadTransferee)} is in progress`;
    core.debug(`${core.name} [term ${core.term}] ${text}; dropping proposal`);
    return StepRefusals.proposalDropped;
  }
  if (!appendEntries(core, admitted(core, proposed))) return StepRefusals.proposalDropped;
  broadcastAppend(core);
  return undefined;
}

/**
 * HOT: bench/load put. Entries without a place are stamped in place, others copied. The leader
 * acknowledges to itself like a follower, when they are durable.
 */
export function appendEntries(core: Core, proposed: readonly Entry[]): boolean {
  const sizeBytes = payloadBytes(proposed);
  if (!takeUncommitted(core, sizeBytes)) {
    const text = 'appending new entries to log would exceed uncommitted entry size limit';
    core.warn(`${core.name} ${text}; dropping proposal`);
    return false;
  }
  const { log, term } = core;
  const last = log.lastIndex();
  const placed: Entry[] = [];
  for (const one of proposed) placed.push(place(one, term, last + 1 + placed.length));
  log.append(placed);
  const own = message(Kind.appResp, core.id);
  own.presence = Presence.index;
  own.index = log.lastIndex();
  core.send(own);
  return true;
}

/** Entries of this leader were applied: there is room again. */
export function releaseUncommitted(core: Core, sizeBytes: number): void {
  core.uncommittedBytes = Math.max(0, core.uncommittedBytes - sizeBytes);
}

/** A single proposal is taken however big it is, and an empty one always (a leader's first). */
function takeUncommitted(core: Core, sizeBytes: number): boolean {
  const sum = core.uncommittedBytes + sizeBytes;
  const limit = core.settings.uncommittedBytesMax;
  if (core.uncommittedBytes > 0 && sizeBytes > 0 && sum > limit) return false;
  core.uncommittedBytes = sum;
  return true;
}

/** A message delivered twice must not move entries that are in the log already. */
function place(proposed: Entry, term: number, index: number): Entry {
  if (proposed.index !== 0) {
    return { type: proposed.type, term, index, data: proposed.data };
  }
  proposed.term = term;
  proposed.index = index;
  return proposed;
}

/** The entries, with changes that may not be made now replaced by empty entries. */
function admitted(core: Core, proposed: readonly Entry[]): readonly Entry[] {
  let changed: Entry[] | undefined;
  let position = 0;
  for (const one of proposed) {
    position += 1;
    const change = changeIn(one);
    if (change === undefined) continue;
    const refusal = changeRefusal(core, change);
    if (refusal === undefined || core.settings.disableConfChangeValidation) {
      core.pendingConfIndex = core.log.lastIndex() + position;
      continue;
    }
    const what = `conf change ${describeConfChange(change)} at config ${core.configurationText()}`;
    core.info(`${core.name} ignoring ${what}: ${refusal}`);
    changed ??= proposed.slice();
    changed[position - 1] = entry(EntryKind.normal, undefined);
  }
  return changed ?? proposed;
}

/** The change that an entry carries; undefined for ordinary data. */
function changeIn(proposed: Entry): ConfChangeV2 | undefined {
  if (proposed.type === undefined || proposed.type === EntryKind.normal) return undefined;
  const data = proposed.data ?? EMPTY_BYTES;
  if (proposed.type === EntryKind.confChange) return changeAsV2(decodeConfChange(data));
  if (proposed.type === EntryKind.confChangeV2) return decodeConfChangeV2(data);
  return undefined;
}

/** In the order in which etcd checks, since it says only the first reason. */
function changeRefusal(core: Core, change: ConfChangeV2): string | undefined {
  const { applied } = core.log;
  if (core.pendingConfIndex > applied) {
    const where = `at index ${core.pendingConfIndex} (applied to ${applied})`;
    return `possible unapplied conf change ${where}`;
  }
  const leaves = change.changes.length === 0;
  const joint = core.tracker.isJoint();
  if (joint && !leaves) return 'must transition out of joint config first';
  if (!joint && leaves) return 'not in joint state; refusing empty conf change';
  return undefined;
}
