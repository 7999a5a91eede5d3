// Requests about a downgrade: may the cluster go back to the minor version before its own, do so,
// and do not. What then happens is the business of versions.ts.
// Source: etcd server/etcdserver/v3_server.go (Downgrade), version/version.go.

import { type EtcdError, Errors, isEtcdError } from '../../base/errors.js';
import type { Logger } from '../../base/log.js';
import { parseTarget, type SemanticVersion, versionText } from '../../base/version.js';
import type { Membership } from '../../cluster/membership.js';
import { isDowngrade } from '../../cluster/version-rules.js';
import { encodeDowngradeInfoSetRequest } from '../../wire/gen/membershippb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import type { Proposals } from '../requests/propose.js';
import type { ReadAnswer } from '../requests/read.js';

export interface DowngradesPorts {
  readonly log: Logger;
  readonly membership: () => Membership;
  readonly proposals: Proposals;
  /** Until local state shows everything that is committed. */
  readonly read: (answer: ReadAnswer) => void;
}

type Done = (refusal: EtcdError | undefined) => void;

export class Downgrades {
  private readonly ports: DowngradesPorts;

  constructor(ports: DowngradesPorts) {
    this.ports = ports;
  }

  /** Could the cluster go to `version` (`3.6` or `3.6.0`) now? */
  validate(version: string, done: Done): void {
    const target = parseTarget(version);
    if (target === undefined) done(Errors.wrongDowngradeVersionFormat);
    else if (this.ports.membership().clusterVersion() === undefined) {
      done(Errors.clusterVersionUnavailable);
    } else this.ports.read((refusal) => done(refusal ?? this.refusalOf(target)));
  }

  enable(version: string, done: Done): void {
    this.validate(version, (refusal) => {
      const target = parseTarget(version);
      if (refusal === undefined && target !== undefined) {
        this.propose(true, versionText(target), done);
        return;
      }
      this.ports.log.warn('reject downgrade request', { error: refusal?.message });
      done(refusal);
    });
  }

  /** Never refused, as with etcd: what went wrong is logged. */
  cancel(done: () => void): void {
    const finish = (refusal: EtcdError | undefined): void => {
      if (refusal !== undefined) {
        this.ports.log.warn('failed to cancel downgrade', { error: refusal.message });
      }
      done();
    };
    this.ports.read((refusal) => {
      const { enabled } = this.ports.membership().downgrade();
      if (refusal !== undefined) finish(refusal);
      else if (enabled) this.propose(false, '', finish);
      else finish(Errors.noInflightDowngrade);
    });
  }

  private refusalOf(target: SemanticVersion): EtcdError | undefined {
    const membership = this.ports.membership();
    const current = membership.clusterVersion();
    if (current === undefined || !isDowngrade(current, target)) {
      return Errors.invalidDowngradeTargetVersion;
    }
    return membership.downgrade().enabled ? Errors.downgradeInProcess : undefined;
  }

  private propose(enabled: boolean, ver: string, done: Done): void {
    const bytes = encodeDowngradeInfoSetRequest({ enabled, ver });
    this.ports.proposals.submit({ kind: RequestKind.downgradeInfoSet, bytes }, (outcome) =>
      done(isEtcdError(outcome) ? outcome : undefined),
    );
  }
}
