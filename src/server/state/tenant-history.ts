// How many bytes of history each tenant has: the records that its keys had before they were
// overwritten or deleted. Like usage, it is derived from the store and never written to it.
//
// Writes are counted as they are applied. History from before this state was opened is measured only
// on demand, because that reads all of it.

import { TENANTS_PREFIX, type Tenants } from '../../auth/tenants.js';
import type { Revision } from '../../base/units.js';
import type { Clock } from '../../host/host.js';
import type { HistoryObserver } from '../../mvcc/history-sizes.js';
import type { Store } from '../../mvcc/store.js';

/** A full quota has this many steps. A step is forgotten as a whole. */
const STEPS_PER_QUOTA = 256;

/** Bytes of records. */
class Sizes {
  totalBytes = 0;
  /** By data prefix. */
  readonly byTenant = new Map<string, number>();

  add(dataPrefix: string, sizeBytes: number): void {
    const sum = (this.byTenant.get(dataPrefix) ?? 0) + sizeBytes;
    if (sum === 0) this.byTenant.delete(dataPrefix);
    else this.byTenant.set(dataPrefix, sum);
    this.totalBytes += sizeBytes;
  }
}

/** The history after the previous step, up to `revision`, which was counted at `atUs`. */
interface Step {
  revision: Revision;
  atUs: number;
  readonly sizes: Sizes;
}

/** History is forgotten if it was counted longer ago, or is not above the revision. */
interface Expiry {
  readonly ageMsMax: number;
  readonly oldRevision: Revision;
}

const NO_EXPIRY: Expiry = { ageMsMax: Infinity, oldRevision: 0 };

interface TenantHistoryOptions {
  readonly store: Store;
  readonly tenants: Tenants;
  readonly clock: Clock;
  readonly quotaBytes: number;
}

export class TenantHistory implements HistoryObserver {
  private readonly options: TenantHistoryOptions;
  private readonly sum = new Sizes();
  /** Both are oldest first. The older steps end at `openedRevision`. */
  private readonly olderSteps: Step[] = [];
  private readonly steps: Step[] = [];
  private readonly openedRevision: Revision;
  private older: 'unknown' | 'measuring' | 'measured' = 'unknown';

  constructor(options: TenantHistoryOptions) {
    this.options = options;
    this.openedRevision = options.store.currentRevision;
    options.store.historyObserver = this;
  }

  /** HOT: mvcc.put. */
  onHistory(key: string, revision: Revision, sizeBytes: number): void {
    if (key.startsWith(TENANTS_PREFIX)) this.count(this.steps, key, revision, sizeBytes);
  }

  /** The history of one tenant and of all. */
  sizesOf(dataPrefix: string, expiry: Expiry): { ownBytes: number; totalBytes: number } {
    this.forget(this.olderSteps, expiry);
    this.forget(this.steps, expiry);
    return { ownBytes: this.sum.byTenant.get(dataPrefix) ?? 0, totalBytes: this.sum.totalBytes };
  }

  /** Starts to measure the history from before this state was opened. True once that is done, or all of it is old. */
  measureOlder(oldRevision: Revision): boolean {
    if (oldRevision >= this.openedRevision) return true;
    if (this.older === 'unknown') {
      this.older = 'measuring';
      const observer: HistoryObserver = {
        onHistory: (...change) => this.count(this.olderSteps, ...change),
      };
      this.options.store.scanHistory(this.openedRevision, observer, () => {
        this.older = 'measured';
      });
    }
    return this.older === 'measured';
  }

  private count(steps: Step[], key: string, revision: Revision, sizeBytes: number): void {
    const { tenants, clock, quotaBytes } = this.options;
    const tenant = tenants.ownerOf(key);
    if (tenant === undefined) return;
    let step = steps.at(-1);
    if (step === undefined || step.sizes.totalBytes >= quotaBytes / STEPS_PER_QUOTA) {
      // A member that no tenant uses never asks for the sizes.
      this.forget(steps, NO_EXPIRY);
      step = { revision, atUs: 0, sizes: new Sizes() };
      steps.push(step);
    }
    step.revision = revision;
    step.atUs = clock.monotonicUs();
    step.sizes.add(tenant.dataPrefix, sizeBytes);
    this.sum.add(tenant.dataPrefix, sizeBytes);
  }

  private forget(steps: Step[], { ageMsMax, oldRevision }: Expiry): void {
    const { store, clock } = this.options;
    const oldestUs = clock.monotonicUs() - 1000 * ageMsMax;
    const isOver = ({ atUs, revision }: Step): boolean =>
      atUs < oldestUs || revision <= oldRevision || store.hasFreed(revision);
    while (steps.length > 0 && isOver(steps[0])) {
      for (const [dataPrefix, sizeBytes] of steps[0].sizes.byTenant)
        this.sum.add(dataPrefix, -sizeBytes);
      steps.shift();
    }
  }
}
