// Gathers the facts for reclaim/tenant-rules, and reports which tenants are refused. The database's size
// shows a write only after its commit, so each write is charged from its admission until then.

import { rangeUnder, TENANTS_PREFIX, type Tenant } from '../../auth/tenants.js';
import type { Index, Revision } from '../../base/units.js';
import { type LiveEstimate, QUOTA_SHARES } from '../reclaim/space-plan.js';
import { decideSpace, type HistoryFacts, type Shortage } from '../reclaim/tenant-rules.js';
import { type HistoryAges, HOUR_MS } from './history-ages.js';
import type { MaintainedMember } from './maintained-member.js';
import type { SpaceControl } from './space-control.js';

/**
 * With --auto-reclaim, tenants may displace older history. Only a full quota discards it, so a tenant
 * could otherwise be refused for ever.
 */
const PROTECTED_HISTORY_MS = HOUR_MS;
/** A tenant's small writes may still fit, so a refusal is reported for this long. */
const REPORTED_MS = 300_000;

interface Refusal {
  readonly shortage: Shortage;
  readonly untilUs: number;
  readonly compactRevision: Revision;
}

export class TenantSpace {
  private readonly member: MaintainedMember;
  private readonly space: SpaceControl;
  private readonly ages: HistoryAges;
  /** Of the writes in flight and in `applied`. */
  private pendingBytes = 0;
  private applied: { readonly index: Index; readonly sizeBytes: number }[] = [];
  /** The latest one, which also serves while a defragmented database is measured again. */
  private estimate: LiveEstimate | undefined;
  /** The last one of each tenant, by data prefix. */
  private readonly refusals = new Map<string, Refusal>();

  constructor(member: MaintainedMember, space: SpaceControl, ages: HistoryAges) {
    this.member = member;
    this.space = space;
    this.ages = ages;
  }

  decide(tenant: Tenant, sizeBytes: number): 'fits' | 'later' | Shortage {
    const verdict = this.verdictOn(tenant, sizeBytes);
    if (verdict === 'fits' || verdict === 'later') return verdict;
    const { host, state } = this.member;
    this.refusals.set(tenant.dataPrefix, {
      shortage: verdict,
      untilUs: host.clock.monotonicUs() + 1000 * REPORTED_MS,
      compactRevision: state.store.compactRevision,
    });
    return verdict;
  }

  /** Why a write of the tenant was refused lately, with no compaction since, or why any would be now. */
  shortageOf(tenant: Tenant): Shortage | undefined {
    const { host, state } = this.member;
    const last = this.refusals.get(tenant.dataPrefix);
    const isUncompacted = last?.compactRevision === state.store.compactRevision;
    if (isUncompacted && host.clock.monotonicUs() < last.untilUs) return last.shortage;
    const verdict = this.verdictOn(tenant, 1);
    return verdict === 'fits' || verdict === 'later' ? undefined : verdict;
  }

  reserve(sizeBytes: number): void {
    this.pendingBytes += sizeBytes;
  }

  /** The write was applied, or never will be. */
  release(sizeBytes: number): void {
    this.applied.push({ index: this.member.state.backend.consistentIndex(), sizeBytes });
  }

  private verdictOn(tenant: Tenant, sizeBytes: number): 'fits' | 'later' | Shortage {
    const { member, space } = this;
    const { backend, membership, tenants } = member.state;
    this.forgetCommitted();
    if (space.quotaBytes === Infinity) return 'fits';
    const inUseBytes = backend.sizeInUseBytes();
    const facts = {
      quotaBytes: space.quotaBytes,
      inUseBytes,
      // Every other member may have admitted as much.
      pendingBytes: membership.members().length * this.pendingBytes,
      history: tenants.count > 1 ? this.historyOf(tenant, inUseBytes) : undefined,
      hasRoomFor: (costBytes: number) => space.fits(costBytes),
    };
    return decideSpace(facts, sizeBytes);
  }

  private historyOf({ dataPrefix }: Tenant, inUseBytes: number): HistoryFacts | undefined {
    const { options, state } = this.member;
    const { autoReclaim: reclaims, retention } = options;
    const isRetentionShort =
      retention?.kind === 'periodic' && retention.periodMs <= PROTECTED_HISTORY_MS;
    const protectsAll = !reclaims || isRetentionShort;
    const isLarge = inUseBytes >= QUOTA_SHARES.pressure * this.space.quotaBytes;
    const oldRevision = protectsAll ? 0 : this.ages.oldRevision(PROTECTED_HISTORY_MS);
    const isMeasured = !isLarge || state.tenantHistory.measureOlder(oldRevision);
    const ageMsMax = protectsAll ? Infinity : PROTECTED_HISTORY_MS;
    const expiry = { ageMsMax, oldRevision };
    const { ownBytes, totalBytes } = state.tenantHistory.sizesOf(dataPrefix, expiry);
    if (!reclaims) return { ownBytes, keptBytes: inUseBytes, isMeasured, reclaims };
    // Empty tenants have no history to lose, and --auto-reclaim makes space for their writes.
    if (isLarge && ownBytes === totalBytes && this.hasAllKeys(dataPrefix)) return undefined;
    this.estimate = this.space.estimate ?? this.estimate;
    const { liveBytes = 0, overhead = 1 } = this.estimate ?? {};
    return {
      ownBytes,
      keptBytes: Math.min(inUseBytes, liveBytes + overhead * totalBytes),
      isMeasured: isMeasured && this.estimate !== undefined,
      reclaims,
    };
  }

  private hasAllKeys(dataPrefix: string): boolean {
    const [own, all] = [dataPrefix, TENANTS_PREFIX]
      .map(rangeUnder)
      .map(({ key, rangeEnd }) => this.member.state.store.countKeys(key, rangeEnd));
    return own === all;
  }

  private forgetCommitted(): void {
    const durableIndex = this.member.state.backend.durableConsistentIndex();
    if (this.applied.length === 0 || this.applied[0].index > durableIndex) return;
    for (const { index, sizeBytes } of this.applied) {
      if (index <= durableIndex) this.pendingBytes -= sizeBytes;
    }
    this.applied = this.applied.filter(({ index }) => index > durableIndex);
  }
}
