// Names the keys that a loss may have affected, as far as any file still knows them.

import type { OfflineState } from '../offline-state.js';
import { LISTED_MAX } from './damage.js';
import { type KeyRange, operationsOf, requestOf } from './logged-requests.js';
import type { SalvagePlan } from './salvage-plan.js';
import type { SurvivingLog } from './surviving-log.js';

/** In the order of their likelihood. */
export const KEY_RISKS = {
  disputed: 'may be wrong or missing: the database and the WAL disagree',
  rejected:
    'may be wrong or missing: the replay rejects a write that an older etcd may have applied',
  missing: 'may be missing: named by lost data, and not in the snapshot',
  changed: 'probably stale or deleted: named by lost data, and not written since',
  replayed: 'may be wrong: a conditional write was replayed on incomplete data',
  leaseless: 'will not expire: the lease is lost',
  older: 'may be stale or deleted: not written since the loss',
} as const;

export type KeyRisk = keyof typeof KEY_RISKS;

export interface AffectedKey extends KeyRange {
  readonly risk: KeyRisk;
}

const CANDIDATES_MAX = 100_000;
const PAGE_KEYS = 1000;

export class AffectedKeys {
  /** Risks that have more than LISTED_MAX keys. */
  readonly truncated = new Set<KeyRisk>();
  private readonly found = new Map<string, AffectedKey>();
  private readonly counts = new Map<KeyRisk, number>();

  list(): AffectedKey[] {
    return [...this.found.values()];
  }

  add({ key, rangeEnd }: KeyRange, risk: KeyRisk): void {
    const name = JSON.stringify([key, rangeEnd ?? '']);
    if (this.found.has(name)) return;
    const count = (this.counts.get(risk) ?? 0) + 1;
    this.counts.set(risk, count);
    if (count > LISTED_MAX) this.truncated.add(risk);
    else this.found.set(name, rangeEnd ? { key, rangeEnd, risk } : { key, risk });
  }

  /** The keys on damaged pages, and those in the entries of lost revisions. */
  async addNamed(database: OfflineState, plan: SalvagePlan, log: SurvivingLog): Promise<void> {
    const lastGap = plan.gaps.at(-1);
    if (lastGap === undefined) return;
    const lostUpTo = new Map(plan.legibleKeys.map((key) => [key, lastGap.to]));
    for (const { indexes, to } of plan.gaps) {
      for (const entry of log.entries(indexes)) {
        if (lostUpTo.size > CANDIDATES_MAX) break;
        const { puts, deletes } = operationsOf(requestOf(entry));
        for (const { key } of [...puts, ...deletes.filter(({ rangeEnd }) => !rangeEnd)])
          lostUpTo.set(key, Math.max(to, lostUpTo.get(key) ?? 0));
      }
    }
    if (lostUpTo.size > CANDIDATES_MAX) this.truncated.add('missing').add('changed');
    for (const [key, revision] of lostUpTo) {
      const stored = (await database.range(key, '', { keysOnly: true })).at(0);
      if (stored === undefined) this.add({ key }, 'missing');
      else if (stored.modRevision <= Math.min(revision, plan.staleRevision))
        this.add({ key }, 'changed');
    }
  }

  async addStored(
    database: OfflineState,
    { staleRevision, lacksLeases }: { staleRevision: number; lacksLeases: boolean },
  ): Promise<void> {
    const hasMore = (): boolean =>
      (staleRevision > 0 && !this.truncated.has('older')) ||
      (lacksLeases && !this.truncated.has('leaseless'));
    // A keys-only range does not return leases.
    const options = lacksLeases ? { limit: 64 } : { keysOnly: true, limit: PAGE_KEYS };
    for (let from = '\0'; hasMore(); ) {
      const page = await database.range(from, '\0', options);
      if (page.length === 0) return;
      for (const { key, modRevision, lease } of page) {
        if (lease !== 0n && !database.state.lessor.exists(lease)) this.add({ key }, 'leaseless');
        if (modRevision <= staleRevision) this.add({ key }, 'older');
        from = `${key}\0`;
      }
    }
  }
}
