// A lease without keys at the source, which proves after a compaction that the source's history
// includes a revision.
//
// Once every replicated key is gone and compacted, reads cannot distinguish ordinary traffic from a
// re-created cluster. A lease survives compactions and elections, and is missing from every backup
// taken before its grant. Its ID is a series number, followed by the low 40 bits of a revision that
// preceded the grant. The higher bits, which a restore sets, are added to its TTL.

import { hex } from '../base/units.js';
import { hasReason } from '../client/calls/etcd-error.js';
import { isTemporary } from '../client/calls/transient.js';
import { EtcdError } from '../client/client.js';
import type { Remote } from './remote.js';
import { hashKey } from './witnesses.js';

export type Anchor =
  | { readonly kind: 'found'; readonly id: bigint; readonly revision: number; readonly ttl: number }
  | { readonly kind: 'missing' | 'unknown' };

export interface AnchorOptions {
  readonly source: Remote;
  /** Unique to this process. */
  readonly writer: string;
  readonly leasesAtSource?: boolean;
  warn(message: string): void;
}

interface Renewal {
  /** The ID in the position, in hexadecimal. */
  readonly stored: string | undefined;
  readonly revision: number;
  /** The stored anchor may belong to another history. */
  readonly startsSeries?: boolean;
  /** Whether the source is still the one that `revision` was read from. */
  isSameSource(): Promise<boolean>;
  save(id: string | undefined): Promise<void>;
  /** The ID in the destination's position now. */
  readSaved(): Promise<string | undefined>;
}

/** About 30 days, and unusual, so that another client's lease is not mistaken for an anchor. */
const TTL_SECONDS = 2_592_127;
const RENEW_BELOW_SECONDS = TTL_SECONDS - 86_400;
const REVISIONS = 2n ** 40n;
/** Revisions are below 2^53. */
const HIGH_REVISIONS = 2 ** 13;
const SERIES_COUNT = 2 ** 23;

export class Anchors {
  private readonly options: AnchorOptions;
  private hasWarned = false;

  constructor(options: AnchorOptions) {
    this.options = options;
  }

  /** A restored destination names an old anchor, so a later one of its series counts too. */
  async find(stored: string | undefined): Promise<Anchor> {
    const { source } = this.options;
    if (stored === undefined) return { kind: 'unknown' };
    const first = BigInt(`0x${stored}`);
    try {
      let anchor = await this.read(first);
      if (anchor.kind === 'found') return anchor;
      const { leases } = await source.retry((limit) =>
        source.client.rpc.lease.leaseLeases({}, limit),
      );
      for (const { id } of leases) {
        const isLater = id > first && id / REVISIONS === first / REVISIONS;
        if (isLater && anchor.kind !== 'found') anchor = await this.read(id);
      }
      return anchor;
    } catch (error) {
      this.tolerate(error);
      return { kind: 'unknown' };
    }
  }

  /** Calls `save` once, with the best anchor that is available, and then revokes a replaced one. */
  async renew(renewal: Renewal): Promise<void> {
    const { stored, revision, startsSeries, save } = renewal;
    const { writer, leasesAtSource = true } = this.options;
    const old = await this.find(stored);
    const kept = old.kind === 'found' && leasesAtSource && !startsSeries ? old : undefined;
    const isFresh = kept !== undefined && kept.ttl > RENEW_BELOW_SECONDS;
    if (isFresh && kept.revision >= revision) return save(hex(kept.id));
    const series =
      kept !== undefined && kept.revision < revision
        ? kept.id / REVISIONS
        : BigInt(hashKey(`${writer} ${stored} ${revision}`) % SERIES_COUNT);
    const wanted = series * REVISIONS + (BigInt(revision) % REVISIONS);
    const isGranted = leasesAtSource && (await this.grant(wanted, renewal));
    const id = isGranted ? wanted : kept?.id;
    try {
      await save(id === undefined ? undefined : hex(id));
    } catch (error) {
      // If a cluster is unreachable, both leases stay, and the first error is the one to report.
      if (isGranted) await this.revokeUnsaved(wanted, old, renewal).catch(() => undefined);
      throw error;
    }
    if (old.kind === 'found' && old.id !== id) await this.revoke(old.id);
  }

  /** A failed save may have been applied: Go etcd applies the write that exceeds its quota. */
  private async revokeUnsaved(granted: bigint, old: Anchor, { readSaved }: Renewal): Promise<void> {
    if ((await readSaved()) !== hex(granted)) await this.revoke(granted);
    else if (old.kind === 'found') await this.revoke(old.id);
  }

  private async read(id: bigint): Promise<Anchor> {
    const { source } = this.options;
    const { ttl, grantedTtl } = await source.retry((limit) =>
      source.client.rpc.lease.leaseTimeToLive({ id }, limit),
    );
    const high = Number(grantedTtl) - TTL_SECONDS;
    if (high < 0 || high >= HIGH_REVISIONS) return { kind: 'missing' };
    return {
      kind: 'found',
      id,
      revision: Number(BigInt(high) * REVISIONS + (id % REVISIONS)),
      ttl,
    };
  }

  /** A grant that has reached a restored source would vouch for it, so it is checked on both sides. */
  private async grant(id: bigint, { revision, isSameSource }: Renewal): Promise<boolean> {
    const { source } = this.options;
    const ttl = TTL_SECONDS + Number(BigInt(revision) / REVISIONS);
    let isNew = false;
    try {
      await source.retry(async (limit) => {
        if (!(await isSameSource())) return;
        await source.client.rpc.lease.leaseGrant({ id, ttl }, limit);
        isNew = true;
      });
    } catch (error) {
      if (!hasReason(error, 'leaseExist')) this.tolerate(error);
    }
    const anchor = await this.read(id).catch((error: unknown) => this.tolerate(error));
    if (anchor?.kind === 'found' && (await isSameSource())) return true;
    if (isNew || anchor?.kind === 'found') await this.revoke(id);
    return false;
  }

  private async revoke(id: bigint): Promise<void> {
    const { source } = this.options;
    try {
      await source.retry((limit) => source.client.rpc.lease.leaseRevoke({ id }, limit));
    } catch (error) {
      if (!hasReason(error, 'leaseNotFound')) this.tolerate(error);
    }
  }

  /** A source that is full or read-only can still be copied. */
  private tolerate(error: unknown): undefined {
    if (!(error instanceof EtcdError) || isTemporary(error)) throw error;
    if (this.hasWarned) return;
    this.hasWarned = true;
    this.options.warn(
      `cannot use a lease at the source (${error.message}); after a compaction, migrate may stop and ask for --resync`,
    );
  }
}
