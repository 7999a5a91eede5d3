// Keeps the writes of all tenants out of the last part of the backend quota, so that they do not
// raise NOSPACE. The database's size shows a write only after its commit, so each write is charged
// from its admission until then.

import type { Index } from '../../base/units.js';
import type { ApiServer } from '../server-views.js';

/** The share of the backend quota that tenants cannot use, so that they do not raise NOSPACE. */
const TENANT_BACKEND_RESERVE = 0.1;

/** A commit copies the page that it appends to, and a page can hold four large values. */
const REWRITTEN_VALUES = 3;
/** Copied and partly filled pages make the file grow faster than its records. */
const GROWTH_FACTOR = 2;

export class BackendSpace {
  private readonly server: ApiServer;
  /** Of the writes in flight and in `applied`. */
  private pendingBytes = 0;
  private applied: { readonly index: Index; readonly sizeBytes: number }[] = [];

  constructor(server: ApiServer) {
    this.server = server;
  }

  /** 'later': it depends on the writes that are not committed yet. */
  fits(sizeBytes: number): 'yes' | 'no' | 'later' {
    const { server } = this;
    const reserveBytes = server.quotaBytesShown * TENANT_BACKEND_RESERVE;
    const ownBytes = sizeBytes + Math.min(REWRITTEN_VALUES * sizeBytes, reserveBytes);
    if (!server.hasRoomFor(reserveBytes + ownBytes)) return 'no';
    this.forgetCommitted();
    // Every other member may have admitted as much.
    const membersCount = server.state.membership.members().length;
    const pendingBytes = GROWTH_FACTOR * membersCount * this.pendingBytes;
    return server.hasRoomFor(reserveBytes + ownBytes + pendingBytes) ? 'yes' : 'later';
  }

  reserve(sizeBytes: number): void {
    this.pendingBytes += sizeBytes;
  }

  /** The write was applied, or never will be. */
  release(sizeBytes: number): void {
    this.applied.push({ index: this.server.state.backend.consistentIndex(), sizeBytes });
  }

  private forgetCommitted(): void {
    const durableIndex = this.server.state.backend.durableConsistentIndex();
    if (this.applied.length === 0 || this.applied[0].index > durableIndex) return;
    for (const { index, sizeBytes } of this.applied) {
      if (index <= durableIndex) this.pendingBytes -= sizeBytes;
    }
    this.applied = this.applied.filter(({ index }) => index > durableIndex);
  }
}
