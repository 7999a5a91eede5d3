// A mirror that resumes from a stored position, and resynchronizes by comparing both clusters when
// the source has compacted the changes that it needs.
//
// Each pass first inspects both clusters without writing, and either refuses or acts on what it saw.
// A new pass starts whenever the source may have been replaced: after a compaction or a reconnection.

import { Code } from '../base/errors.js';
import { hex } from '../base/units.js';
import { EtcdError } from '../client/client.js';
import { prefixRange } from '../client/calls/keys.js';
import type { KeyValue } from '../wire/gen/mvccpb.js';
import {
  type AuthorizationOptions,
  authorize,
  contradictionOf,
  type Inspection,
} from './authorization.js';
import type { Commit } from './batch-writer.js';
import { Checkpoint, runOf, STATE_PREFIX, Superseded } from './checkpoint.js';
import { changeOf, type Pair, Plan, pairKeys } from './comparison.js';
import { Continuity } from './continuity.js';
import { advanced, horizonOf, isSettled, type Position } from './position.js';
import { defaultStateKey, isLoop } from './endpoint-checks.js';
import { scanKeys } from './key-scan.js';
import { Mirror } from './mirror.js';
import { discontinuityOf, mayBeForced, sampleRaft } from './raft-mark.js';
import { Refusal } from './refusal.js';
import { hasReason } from '../client/calls/etcd-error.js';
import { InvalidTransfer, quoteKey, TransferError } from './transfer-error.js';

export interface MigrationOptions extends AuthorizationOptions {
  /** Empty: derived from the prefixes. */
  readonly stateKey: string;
  /** Unique to this process. */
  readonly writer: string;
  report(message: string): void;
}

/** What a pass has inspected is outdated. */
class Outdated extends Error {}

const PRUNE_AT_RUNS_MIN = 256;

export class Migration {
  readonly mirror: Mirror;
  phase: 'connecting' | 'comparing' | 'copying' | 'verifying' | 'following' = 'connecting';
  /** The source keys of the current or last scan. */
  counts = { total: 0, compared: 0 };
  private readonly options: MigrationOptions;
  private readonly checkpoint: Checkpoint;
  private position: Position;
  /** This process has written the position, and must not take it back from another one. */
  private hasClaimed = false;
  /** --resync applies to the history that the operator saw, and not to a later restore. */
  private acceptsSource: boolean;
  private hasSynchronized = false;
  /** The source revision up to which the watch has shown that nothing more is to be written. */
  private followedRevision = 0;
  private pruneAtRuns = PRUNE_AT_RUNS_MIN;

  constructor(options: MigrationOptions) {
    const { prefix, destinationPrefix, writer } = options;
    const stateKey = options.stateKey || defaultStateKey(prefix, destinationPrefix);
    this.options = { ...options, stateKey };
    this.acceptsSource = options.resyncs;
    this.checkpoint = new Checkpoint(options.destination, stateKey);
    this.position = { source: '', prefix, destinationPrefix, revision: 0, copying: true, writer };
    this.mirror = new Mirror(options, {
      commit: (set, pack) => this.commit(set, pack),
      mergesRevisions: true,
      isExcluded: (key) => this.isState(key),
    });
  }

  /** Copies and verifies the source's current revision. */
  once(): Promise<void> {
    return this.repeat(async (stored) => {
      const isProven = await this.prove(stored);
      const { revision } = await this.mirror.sourceHead();
      await this.verify(await this.synchronize(stored, revision, isProven));
      return true;
    });
  }

  /** Ends only with an error. */
  run(): Promise<void> {
    return this.repeat(async (stored) => {
      const mustCompare = this.options.deletesExtra && !this.hasSynchronized;
      const canResume =
        stored !== undefined && isSettled(stored) && !this.acceptsSource && !mustCompare;
      if (canResume && (await this.resume(stored))) return false;
      const isProven = !canResume && (await this.prove(stored));
      const { revision } = await this.mirror.sourceHead();
      await this.mirror.withWatch(revision, async (follow) => {
        await this.synchronize(stored, revision, isProven);
        await this.follow(follow);
      });
      return false;
    });
  }

  /** Call periodically. Renews the Raft mark, and detects a restore that no watch event would reveal. */
  async poll(): Promise<void> {
    const { source, prefix } = this.options;
    const { raft } = this.position;
    if (this.phase !== 'following') return;
    const sample = await sampleRaft(source, prefix);
    if (this.phase !== 'following' || this.position.raft !== raft) return;
    const isSuspect =
      raft && sample && (discontinuityOf(raft, sample) !== undefined || mayBeForced(raft, sample));
    if (isSuspect) this.mirror.interrupt();
    else if (sample !== undefined) this.position = { ...this.position, raft: sample.mark };
    await this.checkpoint.checkCurrent().catch((error: unknown) => {
      if (!(error instanceof Superseded)) throw error;
      this.mirror.interrupt();
    });
  }

  /** Runs passes until one returns true. */
  private async repeat(pass: (stored: Position | undefined) => Promise<boolean>): Promise<void> {
    if (await isLoop(this.options)) {
      throw new InvalidTransfer(
        'the source and the destination are the same cluster, and the prefixes overlap',
      );
    }
    for (;;) {
      try {
        if (await pass(await this.load())) return;
      } catch (error) {
        if (!needsNewPass(error)) throw error;
        await this.mirror.writer.flush();
      }
    }
  }

  private async load(): Promise<Position | undefined> {
    if (this.hasClaimed) await this.checkpoint.checkCurrent();
    const stored = await this.checkpoint.load();
    if (this.hasClaimed && stored?.writer !== this.options.writer)
      throw new Superseded(this.options.stateKey);
    if (stored === undefined || !isSettled(stored)) return stored;
    return { ...stored, revision: Math.max(stored.revision, this.followedRevision) };
  }

  /** Follows from the position. Returns false if the source no longer has its revision. */
  private async resume(stored: Position): Promise<boolean> {
    const { report, writer } = this.options;
    let hasResumed = false;
    await this.mirror.withWatch(stored.revision, async (follow) => {
      const inspection = await this.inspectHorizon(stored);
      if (inspection === undefined) return;
      const { plan, sample } = inspection;
      const evidence = {
        keys: plan.sourceKeys,
        newest: plan.newest,
        versionMax: plan.versionMax,
        raft: sample?.mark ?? stored.raft,
      };
      await this.claim({ ...stored, ...evidence, witness: undefined, writer });
      report(`resuming after source revision ${stored.revision}`);
      hasResumed = true;
      await this.follow(follow);
    });
    return hasResumed;
  }

  private async follow(follow: () => Promise<void>): Promise<void> {
    this.phase = 'following';
    try {
      await follow();
    } finally {
      this.phase = 'connecting';
      this.followedRevision = this.mirror.revision;
    }
  }

  /** Whether the source's history, where it is still readable, proves that it continues `stored`. */
  private async prove(stored: Position | undefined): Promise<boolean> {
    if (stored === undefined || this.acceptsSource || horizonOf(stored) === 0) return false;
    return (await this.inspectHorizon(stored))?.continuity?.isProven ?? false;
  }

  /** Returns undefined if the source lacks the revision. Refuses if the source contradicts it. */
  private async inspectHorizon(stored: Position): Promise<Inspection | undefined> {
    try {
      const inspection = await this.inspect(stored, horizonOf(stored));
      const refusal = contradictionOf(this.options, inspection);
      if (refusal === undefined) return inspection;
      // The operator needs the effect of a synchronization with the current revision.
      const { plan } = await this.inspect(undefined, (await this.mirror.sourceHead()).revision);
      throw new Refusal(refusal.kind, refusal.message, plan);
    } catch (error) {
      const isGone = hasReason(error, 'compacted') || hasReason(error, 'futureRev');
      if (!isGone || error === this.options.destination.lastError) throw error;
      return undefined;
    }
  }

  /** Reads the destination as of `load`, because an earlier process may still be writing to it. */
  private async inspect(stored: Position | undefined, revision: number): Promise<Inspection> {
    const { source, prefix, deletesExtra } = this.options;
    const { header, count } = await source.range({
      ...prefixRange(prefix),
      revision,
      countOnly: true,
    });
    this.phase = 'comparing';
    this.counts.total = count;
    const plan = new Plan(deletesExtra);
    const continuity = stored && new Continuity(stored, revision);
    for await (const pair of this.pairs(revision, this.checkpoint.loadedAt)) {
      plan.add(pair);
      continuity?.add(pair);
    }
    const sample = await sampleRaft(source, prefix);
    return { revision, source: hex(header?.clusterId ?? 0n), plan, sample, continuity };
  }

  /** Writes the position, which fences every earlier process. */
  private async claim(position: Position): Promise<void> {
    this.position = position;
    try {
      await this.savePosition();
      this.hasClaimed = true;
    } catch (error) {
      if (!(error instanceof Superseded) || this.hasClaimed) throw error;
      await this.fence();
      throw new Outdated();
    }
  }

  /** Stops a process that advances the position faster than this one can inspect it. */
  private async fence(): Promise<void> {
    while (!this.hasClaimed) {
      const stored = await this.checkpoint.load();
      if (stored === undefined) return;
      this.position = { ...stored, writer: this.options.writer };
      try {
        await this.savePosition();
        this.hasClaimed = true;
      } catch (error) {
        if (!(error instanceof Superseded)) throw error;
      }
    }
  }

  private async savePosition(): Promise<void> {
    await this.mirror.writer.add({ changes: [] });
    await this.mirror.writer.flush();
  }

  /** Makes the destination match the source at `revision`, or refuses. */
  private async synchronize(
    stored: Position | undefined,
    revision: number,
    isProven: boolean,
  ): Promise<Plan> {
    const { prefix, destinationPrefix, writer, report } = this.options;
    const base = this.acceptsSource ? undefined : stored;
    const inspection = await this.inspect(base, revision);
    const { plan, source, sample } = inspection;
    await authorize({ ...this.options, resyncs: this.acceptsSource }, inspection, isProven);
    const start = {
      source,
      prefix,
      destinationPrefix,
      writer,
      newest: plan.newest,
      versionMax: plan.versionMax,
      raft: sample?.mark ?? base?.raft,
    };
    // Until the copy is complete, the destination may hold any revision from the old position to the target.
    await this.claim({
      ...start,
      revision: base?.revision ?? 0,
      keys: base?.keys,
      copying: true,
      target: revision,
    });
    if (base !== undefined && isSettled(base) && !isProven) {
      report(`resuming after source revision ${base.revision}`);
      report('the required revision has been compacted; resynchronizing');
    }
    if (plan.isDestructive)
      report(
        `deleting ${plan.deleted} and overwriting ${plan.overwritten} of ${plan.destinationKeys} destination keys`,
      );
    this.acceptsSource = false;
    this.followedRevision = 0;
    await this.copy(plan, revision);
    this.position = { ...start, revision, keys: plan.sourceKeys, copying: false };
    await this.savePosition();
    this.hasSynchronized = true;
    return plan;
  }

  private async copy(plan: Plan, revision: number): Promise<void> {
    const { prefix, deletesExtra, report, warn } = this.options;
    const { writer } = this.mirror;
    const done = { written: 0, deleted: 0 };
    this.phase = 'copying';
    for await (const pair of plan.written + plan.deleted > 0 ? this.pairs(revision, 0, plan) : []) {
      const change = changeOf(pair, deletesExtra);
      if (change === undefined) continue;
      // Other clients have added keys since the plan was authorized.
      if (change.value === undefined && done.deleted === plan.deleted) throw new Outdated();
      await writer.add({ changes: [change] });
      done[change.value === undefined ? 'deleted' : 'written']++;
    }
    await writer.flush();
    const { sourceKeys, extra, leased } = plan;
    report(
      `synchronized ${sourceKeys} keys at source revision ${revision} (${done.written} written, ${done.deleted} deleted)`,
    );
    if (sourceKeys === 0) warn(`the source has no keys under ${quoteKey(prefix)}`);
    if (extra > 0 && !deletesExtra)
      warn(
        `kept ${extra} destination keys that migrate did not write; --delete-extra deletes them`,
      );
    if (leased > 0)
      warn(
        `${leased} keys have a lease at the source; their copies expire only while migrate runs`,
      );
  }

  private async verify(plan: Plan): Promise<void> {
    const { revision } = this.position;
    this.phase = 'verifying';
    for await (const pair of this.pairs(revision, 0, plan)) {
      if (changeOf(pair, this.options.deletesExtra) === undefined) continue;
      throw new TransferError(
        `verification failed: another client has changed ${quoteKey(pair.key)} at the destination`,
      );
    }
    await this.checkpoint.checkCurrent();
    this.options.report(`verified ${plan.sourceKeys} keys at source revision ${revision}`);
  }

  /** With a plan, ends before the first source key that differs from the planned one. */
  private async *pairs(
    revision: number,
    destinationRevision: number,
    plan?: Plan,
  ): AsyncGenerator<Pair, undefined> {
    const runs = await this.checkpoint.allRuns(destinationRevision);
    const originals = this.sourceKeys(revision, plan);
    yield* pairKeys(
      { originals, copies: this.destinationKeys({ revision: destinationRevision }) },
      runs,
    );
  }

  private async *sourceKeys(
    revision: number,
    plan: Plan | undefined,
  ): AsyncGenerator<KeyValue, undefined> {
    const { counts } = this;
    counts.compared = 0;
    for await (const kv of this.mirror.sourceKeys(revision)) {
      if (plan?.has(counts.compared, kv) === false) throw new Outdated();
      counts.compared++;
      yield kv;
    }
    if (plan?.has(counts.compared, undefined) === false) throw new Outdated();
  }

  /** Without a revision, each page is read at the latest one, so that a compaction is harmless. */
  private async *destinationKeys({
    keysOnly = false,
    revision = 0,
  }): AsyncGenerator<KeyValue, undefined> {
    const { destination, destinationPrefix } = this.options;
    const keys = scanKeys(
      (page) => destination.range({ ...page, keysOnly, revision }),
      prefixRange(destinationPrefix),
    );
    for await (const kv of keys) if (!this.isState(kv.key)) yield kv;
  }

  private isState(key: string): boolean {
    return key.startsWith(STATE_PREFIX) || this.checkpoint.contains(key);
  }

  private async commit(...[set, pack]: Parameters<Commit>): Promise<void> {
    if (this.checkpoint.storedRunCount >= this.pruneAtRuns) await this.pruneRuns();
    const position = advanced(this.position, set);
    await this.checkpoint.commit(position, (state) => pack([...set.changes, ...state]));
    this.position = { ...position, raft: this.position.raft };
  }

  /** Deletes runs that no key refers to. The threshold grows with the keys, which amortizes the scan. */
  private async pruneRuns(): Promise<void> {
    const { checkpoint, mirror } = this;
    this.pruneAtRuns = Number.POSITIVE_INFINITY;
    const runs = await checkpoint.storedRuns();
    const used = new Set<unknown>();
    let keys = 0;
    for await (const kv of this.destinationKeys({ keysOnly: true })) {
      used.add(runOf(runs, kv.modRevision)).add(runOf(runs, kv.createRevision));
      keys++;
    }
    for (const run of runs) {
      if (used.has(run)) continue;
      await mirror.writer.add({ changes: [{ key: checkpoint.keyOf(run), value: undefined }] });
      checkpoint.storedRunCount--;
    }
    await mirror.writer.flush();
    this.pruneAtRuns = checkpoint.storedRunCount + Math.max(PRUNE_AT_RUNS_MIN, keys / 8);
  }
}

function needsNewPass(error: unknown): boolean {
  // The watch has its own check for a restored cluster. The next pass finds the evidence again.
  const isRestored =
    error instanceof EtcdError &&
    error.code === Code.dataLoss &&
    error.message.startsWith('etcdclient:');
  return (
    error instanceof Outdated ||
    isRestored ||
    hasReason(error, 'compacted') ||
    hasReason(error, 'futureRev')
  );
}
