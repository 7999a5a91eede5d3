// What the leader does about time: it revokes leases that have expired, and writes down what is
// left of long ones, both through raft.
//
// Twice a second the lessor is asked what is due. Revocations go through raft like a client's, so
// that all members delete the same keys at the same revision; at most 16 are on their way at once
// and at most 500 are begun in a round, so that twenty thousand leases that end together leave room
// for everybody else. A lease that is still there after the time of a request is listed again.
//
// Both are decisions of a leader. They must not wait for the next one, which has promised holders
// new time: so they are proposed in the moment in which raft takes them here, or not at all.
// Source: etcd server/etcdserver/server.go (revokeExpiredLeases), server/lease/lessor.go (runLoop).

import type { Identity } from '../../auth/identity.js';
import { type EtcdError, Errors, isEtcdError } from '../../base/errors.js';
import {
  LEASE_CHECKPOINTS_PER_ENTRY,
  LEASE_REVOKES_PENDING_MAX,
  LEASE_REVOKES_PER_ROUND,
  LEASE_ROUND_MS,
} from '../../base/limits.js';
import type { Logger } from '../../base/log.js';
import { hex, type LeaseId } from '../../base/units.js';
import type { Host, TimerHandle } from '../../host/host.js';
import { runningClock } from '../../host/running-clock.js';
import type { Lessor } from '../../lease/lessor.js';
import type { LeaseMetrics } from '../../lease/metrics.js';
import {
  encodeLeaseCheckpointRequest,
  encodeLeaseRevokeRequest,
  newLeaseCheckpointRequest,
} from '../../wire/gen/etcdserverpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import type { Proposals } from '../requests/propose.js';

export interface LeaseKeeperPorts {
  readonly host: Pick<Host, 'clock' | 'timers' | 'jobs'>;
  readonly log: Logger;
  readonly metrics: LeaseMetrics;
  /** What a new leader adds to every lease: an election timeout. */
  readonly graceMs: number;
  /** After so long a revocation that was not applied is taken for lost. */
  readonly retryMs: number;
  readonly lessor: () => Lessor;
  readonly proposals: Proposals;
  /** In whose name leases are revoked. */
  readonly author: () => Identity;
  /** Whether this member leads, also in the eyes of the others. */
  readonly confirmLeadership: (done: (leads: boolean) => void) => void;
  /** Whether raft leads here at this moment, and does not hand over. */
  readonly mayDecide: () => boolean;
  readonly scheduleTurn: () => void;
}

export class LeaseKeeper {
  private readonly ports: LeaseKeeperPorts;
  /** Expired, and not proposed yet; at most a round's. */
  private readonly expired: LeaseId[] = [];
  /** Revocations on their way. */
  private pendingCount = 0;
  private isCheckpointDue = false;
  private isCheckpointing = false;
  private timer: TimerHandle | undefined;

  constructor(ports: LeaseKeeperPorts) {
    this.ports = ports;
  }

  start(): void {
    this.timer = this.ports.host.timers.after(LEASE_ROUND_MS, () => {
      this.start();
      if (!this.ports.lessor().isPrimary) return;
      this.collectExpired();
      this.isCheckpointDue = true;
      this.ports.scheduleTurn();
    });
  }

  stop(): void {
    this.timer?.cancel();
    this.forget();
  }

  private forget(): void {
    this.expired.length = 0;
    this.isCheckpointDue = false;
  }

  /** What is proposed here leaves in the same moment. */
  flush(): void {
    if ((this.expired.length > 0 || this.isCheckpointDue) && this.ports.mayDecide()) {
      this.revoke();
      this.writeCheckpoints();
    }
  }

  /** This member leads, and has applied all that was committed before. */
  promote(extraGraceUs = 0): void {
    const { host, graceMs } = this.ports;
    const lessor = this.ports.lessor();
    lessor.promote(runningClock(host).monotonicUs(), graceMs * 1000 + extraGraceUs);
    host.jobs.start('normal', (pastBudget) =>
      lessor.continuePromotion(pastBudget) ? 'done' : 'again',
    );
  }

  demote(): void {
    this.forget();
    this.ports.lessor().demote();
  }

  // ------------------------------------------------------------------------------- revocations

  private collectExpired(): void {
    const { host, retryMs, log } = this.ports;
    const lessor = this.ports.lessor();
    const max = LEASE_REVOKES_PER_ROUND - this.expired.length;
    const limits = { max, retryUs: retryMs * 1000 };
    const found = lessor.takeExpired(runningClock(host).monotonicUs(), limits);
    if (found.length === 0) return;
    this.ports.confirmLeadership((leads) => {
      if (!leads)
        log.warn("Ignore the lease revoking request because current member isn't a leader");
      else if (this.ports.lessor().isPrimary)
        for (const lease of found) this.expired.push(lease.id);
      this.ports.scheduleTurn();
    });
  }

  /** Proposes as many as may be on their way. */
  private revoke(): void {
    while (this.pendingCount < LEASE_REVOKES_PENDING_MAX) {
      const id = this.expired.shift();
      if (id === undefined) break;
      this.pendingCount += 1;
      const bytes = encodeLeaseRevokeRequest({ id });
      const proposal = { kind: RequestKind.leaseRevoke, bytes, author: this.ports.author() };
      this.ports.proposals.submit({ ...proposal, endsWithTerm: true }, (outcome) => {
        this.pendingCount -= 1;
        if (isEtcdError(outcome)) this.complain(id, outcome);
        else this.ports.metrics.expired.value += 1;
        if (this.expired.length > 0) this.ports.scheduleTurn();
      });
    }
  }

  /** Its holder was faster, or the member stops: nothing to tell. */
  private complain(id: LeaseId, error: EtcdError): void {
    if (error === Errors.leaseNotFound || error === Errors.stopped) return;
    const fields = { 'lease-id': hex(id).padStart(16, '0'), error: error.message };
    this.ports.log.warn('failed to revoke lease', fields);
  }

  // ------------------------------------------------------------------------------- checkpoints

  /** One entry after the other while there are full ones. */
  private writeCheckpoints(): void {
    if (!this.isCheckpointDue || this.isCheckpointing) return;
    this.isCheckpointDue = false;
    const { host, proposals } = this.ports;
    const nowUs = runningClock(host).monotonicUs();
    const checkpoints = this.ports.lessor().takeCheckpoints(nowUs, LEASE_CHECKPOINTS_PER_ENTRY);
    if (checkpoints.length === 0) return;
    this.isCheckpointing = true;
    const bytes = encodeLeaseCheckpointRequest(newLeaseCheckpointRequest({ checkpoints }));
    proposals.submit({ kind: RequestKind.leaseCheckpoint, bytes, endsWithTerm: true }, () => {
      this.isCheckpointing = false;
      if (checkpoints.length < LEASE_CHECKPOINTS_PER_ENTRY) return;
      this.isCheckpointDue = true;
      this.ports.scheduleTurn();
    });
  }
}
