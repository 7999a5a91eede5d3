// Decides whether the source continues the history that the destination was copied from.
//
// A cluster ID and a revision survive a restore, so the evidence is the Raft relations and the data.
// In one history, a source key that was last written at or before the position equals its copy, and a
// key that was created by then has a copy. A contradiction always stops the migration. Where a
// compaction has removed the revisions that would prove continuity, the anchor proves it. If that is
// older than the newest write, the Raft relations must hold, and `doubt` names where they are too weak.

import { bytesEqual } from '../base/bytes.js';
import { crc32c } from '../base/crc32c.js';
import type { KeyValue } from '../wire/gen/mvccpb.js';
import type { Anchor } from './anchor.js';
import { horizonOf, isSettled, type Position } from './position.js';
import { isConflict, type Pair, type Plan } from './comparison.js';
import { BOOTSTRAP_MARK, discontinuityOf, mayBeForced, type RaftSample } from './raft-mark.js';
import { isMassDeletion } from './refusal.js';
import { quoteKey } from './transfer-error.js';
import { canBecome, hashKey } from './witnesses.js';

const CONFLICTS_NAMED_MAX = 10;

/** The evidence of one scan of the source. */
export class Continuity {
  readonly position: Position;
  /** Must be looked up after the scan. */
  anchor: Anchor = { kind: 'unknown' };
  /** Copies that another client has deleted. */
  lostCopies = 0;
  /** Keys with another client's value that replication would destroy, and the first of their names. */
  readonly conflicts: { count: number; keys: string[] } = { count: 0, keys: [] };
  /** The scan reads the very revision of the position. */
  private readonly isExact: boolean;
  private difference: string | undefined;
  /** The newest revision in which the source has a write that the destination also knows. */
  private sharedRevision = 0;
  private ownKeys = 0;
  /** Source keys that should have a copy and have none, and the first of them. */
  private missingKeys = 0;
  private firstMissing: KeyValue | undefined;

  constructor(position: Position, scannedRevision: number) {
    this.position = position;
    this.isExact = isSettled(position) && scannedRevision === position.revision;
  }

  /** The source still has the newest write that the destination holds, and so all earlier ones. */
  get isProven(): boolean {
    const { newest, witness } = this.position;
    const lastWrite = newest?.[0]?.[2] ?? witness?.revision;
    const anchored = this.anchor.kind === 'found' ? this.anchor.revision : 0;
    return (
      this.isExact ||
      Math.max(anchored, this.sharedRevision) >= (lastWrite ?? horizonOf(this.position))
    );
  }

  add(pair: Pair): void {
    const { key, original, isOwn, isIntact } = pair;
    const { conflicts, position } = this;
    // An unfinished copy has added keys that `position.keys` does not count.
    const isOld = original !== undefined && original.createRevision <= this.position.revision;
    if (isOwn && (isOld || !this.position.copying)) this.ownKeys++;
    // The copy of a leased key may have expired.
    if (isOld && pair.copy === undefined && original.lease === 0n) this.lostCopies++;
    if (isConflict(pair, position.accepted ?? 0) && conflicts.count++ < CONFLICTS_NAMED_MAX)
      conflicts.keys.push(key);
    if (original !== undefined) {
      this.checkVersion(original);
      this.checkWitness(original);
      this.checkCopy(original, pair);
    } else if (isIntact && this.isExact) {
      this.difference ??= `it lacks ${quoteKey(key)} at revision ${this.position.revision}`;
    }
  }

  /** Evidence that the source has another history. `sample` must be taken after the scan. */
  contradiction(sample: RaftSample | undefined): string | undefined {
    const { raft, keys } = this.position;
    const broken = raft && sample && discontinuityOf(raft, sample);
    // Other clients may have deleted copies, but no more than the destination is short of.
    const isExplained = keys === undefined || this.missingKeys <= Math.max(0, keys - this.ownKeys);
    return broken ?? this.difference ?? (isExplained ? undefined : this.missingText());
  }

  /** Why the absence of a contradiction does not justify `plan`, if continuity is not proven. */
  doubt(sample: RaftSample | undefined, plan: Plan): string | undefined {
    const { raft, keys } = this.position;
    if (this.sharedRevision === 0 && this.anchor.kind !== 'found')
      return 'none of the replicated keys is left at the source';
    if (sample === undefined) return 'the source does not show its Raft status to this user';
    if (keys === undefined && this.firstMissing !== undefined) return this.missingText();
    if (raft === undefined && discontinuityOf(BOOTSTRAP_MARK, sample) !== undefined)
      return 'the source was restored from a backup at an unknown time';
    if (raft !== undefined && mayBeForced(raft, sample))
      return 'at most one of its members remains, as after --force-new-cluster';
    const hasNewTerm = raft !== undefined && sample.reached.term !== raft.term;
    if (hasNewTerm && isMassDeletion(plan.deletedOwn, plan))
      return 'the newest replicated keys are gone from the source, and its Raft term has changed';
    return undefined;
  }

  /** Each revision since the position has raised the version by at most one. */
  private checkVersion(original: KeyValue): void {
    const { versionMax = Number.POSITIVE_INFINITY, copying, revision } = this.position;
    const since = copying ? horizonOf(this.position) : revision;
    if (original.version > versionMax + Math.max(0, original.modRevision - since))
      this.differ(original);
  }

  private checkWitness(original: KeyValue): void {
    const {
      newest = [],
      witness: old,
      copying,
      revision,
      prefix,
      destinationPrefix,
    } = this.position;
    const keyHash = hashKey(original.key);
    const witness = newest.find(([hash]) => hash === keyHash);
    if (witness !== undefined) {
      // A witness may predate the missing part of a split revision.
      const at = Math.max(witness[2], copying ? horizonOf(this.position) : revision);
      if (canBecome(witness, at, original)) this.share(original, at);
      else this.differ(original);
    } else if (old?.key === prefix + original.key.slice(destinationPrefix.length)) {
      const isUnchanged = original.modRevision <= old.revision;
      if (isUnchanged && crc32c(0, original.value) !== old.crc) this.differ(original);
    }
  }

  private checkCopy(original: KeyValue, { copy, isIntact }: Pair): void {
    const { revision } = this.position;
    if (original.createRevision > revision) return;
    if (copy === undefined) {
      this.missingKeys++;
      this.firstMissing ??= original;
    } else if (isIntact) {
      if (original.modRevision > revision || bytesEqual(original.value, copy.value))
        this.share(original, revision);
      else this.differ(original);
    }
  }

  private share({ createRevision, modRevision }: KeyValue, revision: number): void {
    const known = modRevision <= revision ? modRevision : createRevision;
    if (known <= revision) this.sharedRevision = Math.max(this.sharedRevision, known);
  }

  private differ({ key }: KeyValue): void {
    this.difference ??= `its history of ${quoteKey(key)} differs from what was replicated`;
  }

  private missingText(): string | undefined {
    const kv = this.firstMissing;
    return (
      kv &&
      `it created ${quoteKey(kv.key)} at revision ${kv.createRevision}, which was replicated without that key`
    );
  }
}
