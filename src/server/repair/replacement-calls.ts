// The membership changes with which a damaged member replaces itself, through a donor.
//
// It adds its successor only after its own removal. An operator may have removed it while it was down,
// and then it stays out. So the plan records each removal before the request and after the response.

import { hex } from '../../base/units.js';
import type { RunningCluster } from '../../cluster/joining.js';
import { DiskError } from '../../host/host.js';
import type { PeerAnswer } from '../../peer/ports.js';
import type { MembershipCall, MembershipCalls } from '../boot/membership-calls.js';
import { clusterOf } from '../origin/peer-report.js';
import type { DonorClient } from './donor-client.js';
import { REMOVAL_UNKNOWN, REMOVED } from './protocol.js';
import type { ReplacementPlan } from '../examination/replacement-plan.js';

export class ReplacementCalls implements MembershipCalls {
  /** Set while the member cannot join because it was removed, or may have been. */
  removal: typeof REMOVED | typeof REMOVAL_UNKNOWN | undefined;
  private readonly donor: DonorClient;
  private readonly save: (plan: ReplacementPlan) => void;
  private plan: ReplacementPlan;

  /** `save` throws DiskError. */
  constructor(donor: DonorClient, plan: ReplacementPlan, save: (plan: ReplacementPlan) => void) {
    this.donor = donor;
    this.plan = plan;
    this.save = save;
  }

  list(_isLinearizable: boolean, { succeeded, failed }: MembershipCall<RunningCluster>): void {
    const parse = (response: PeerAnswer): void => {
      const cluster = clusterOf(response);
      if (cluster === undefined) failed('invalid member list');
      else succeeded(cluster);
    };
    this.donor.ask('list', {}, parse, (reason) => failed(reason));
  }

  addLearner(peerUrls: string[], { succeeded, failed }: MembershipCall): void {
    const { memberId, removal } = this.plan;
    const request = { memberId, peerUrls, isUnconfirmed: removal === 'requested' };
    const refused = (reason: string, body?: string): void => {
      this.removal = body === REMOVED || body === REMOVAL_UNKNOWN ? body : undefined;
      failed(body === REMOVED ? body : reason, body === REMOVED);
    };
    this.removal = undefined;
    if (removal === 'pending') refused(REMOVED, REMOVED);
    else this.donor.ask('add', request, succeeded, (reason, _, body) => refused(reason, body));
  }

  /** `id` is the damaged member, or a successor that an interrupted attempt has added. */
  remove(id: bigint, { succeeded, failed }: MembershipCall): void {
    const memberId = hex(id);
    const record = (removal: ReplacementPlan['removal'], next: () => void): void => {
      this.plan = { ...this.plan, memberId, removal };
      try {
        this.save(this.plan);
      } catch (error) {
        if (!(error instanceof DiskError)) throw error;
        failed(error.message, true);
        return;
      }
      next();
    };
    const removed = (response: PeerAnswer): void => record('done', () => succeeded(response));
    record('requested', () =>
      this.donor.ask('remove', { memberId }, removed, (reason) => failed(reason)),
    );
  }

  close(): void {
    this.donor.close();
  }
}
