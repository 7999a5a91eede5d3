// Reads both clusters of a migration side by side. It never writes.

import { hex } from '../base/units.js';
import { hasReason } from '../client/calls/etcd-error.js';
import { prefixRange } from '../client/calls/keys.js';
import type { KeyValue } from '../wire/gen/mvccpb.js';
import type { Anchors } from './anchor.js';
import { type AuthorizationOptions, contradictionOf, type Inspection } from './authorization.js';
import { type Pair, Plan, pairKeys } from './comparison.js';
import { Continuity } from './continuity.js';
import type { Mirror } from './mirror.js';
import { horizonOf, type Position } from './position.js';
import type { PositionStore } from './position-store.js';
import { sampleRaft } from './raft-mark.js';
import { Refusal } from './refusal.js';
import { Outdated } from './transfer-error.js';

/** What the parts of one migration share. */
export interface MigrationContext extends AuthorizationOptions {
  readonly mirror: Mirror;
  readonly store: PositionStore;
  readonly anchors: Anchors;
}

export class Inspector {
  /** The source keys of the current or last scan. */
  readonly counts = { total: 0, compared: 0 };
  private readonly context: MigrationContext;

  constructor(context: MigrationContext) {
    this.context = context;
  }

  /** Reads the destination as of `load`, because an earlier process may still be writing to it. */
  async inspect(
    stored: Position | undefined,
    revision: number,
    deletesExtra = this.context.deletesExtra,
  ): Promise<Inspection> {
    const { source, prefix, store, anchors } = this.context;
    const { header, count } = await source.range({
      ...prefixRange(prefix),
      revision,
      countOnly: true,
    });
    this.counts.total = count;
    const plan = new Plan(deletesExtra);
    const continuity = stored && new Continuity(stored, revision);
    for await (const pairs of this.pairs(revision, store.checkpoint.loadedAt)) {
      for (const pair of pairs) {
        plan.add(pair);
        continuity?.add(pair);
      }
    }
    if (continuity?.isProven === false) continuity.anchor = await anchors.find(stored?.anchor);
    const sample = await sampleRaft(source, prefix);
    return { revision, source: hex(header.clusterId), plan, sample, continuity };
  }

  /** Returns undefined if the source lacks the revision. Refuses if the source contradicts it. */
  async inspectHorizon(stored: Position): Promise<Inspection | undefined> {
    const { mirror, destination } = this.context;
    const inspection = await this.inspect(stored, horizonOf(stored), false).catch(
      (error: unknown) => {
        if (!hasReason(error, 'compacted', 'futureRev') || error === destination.lastError)
          throw error;
        return undefined;
      },
    );
    const refusal = inspection && contradictionOf(this.context, inspection);
    if (refusal === undefined) return inspection;
    // The operator needs the effect of a synchronization with the current revision.
    for (;;) {
      try {
        const { plan } = await this.inspect(undefined, (await mirror.sourceHead()).revision);
        throw new Refusal(refusal.kind, refusal.message, plan);
      } catch (error) {
        // A compaction meanwhile may remove the evidence, and must not lift the refusal.
        if (!hasReason(error, 'compacted', 'futureRev')) throw error;
        await this.context.store.load();
      }
    }
  }

  /** With a plan, ends before the first source key that differs from the planned one. */
  async *pairs(
    revision: number,
    destinationRevision: number,
    plan?: Plan,
  ): AsyncGenerator<Pair[], undefined> {
    const { store } = this.context;
    const runs = await store.checkpoint.allRuns(destinationRevision);
    const copies = store.destinationKeys({ revision: destinationRevision });
    yield* pairKeys({ originals: this.sourceKeys(revision, plan), copies }, runs);
  }

  private async *sourceKeys(revision: number, plan?: Plan): AsyncGenerator<KeyValue[], undefined> {
    const { counts } = this;
    counts.compared = 0;
    for await (const kvs of this.context.mirror.sourceKeys(revision)) {
      const unplanned = plan ? kvs.findIndex((kv, at) => !plan.has(counts.compared + at, kv)) : -1;
      const planned = unplanned < 0 ? kvs : kvs.slice(0, unplanned);
      counts.compared += planned.length;
      yield planned;
      if (unplanned >= 0) throw new Outdated();
    }
    if (plan?.has(counts.compared, undefined) === false) throw new Outdated();
  }
}
