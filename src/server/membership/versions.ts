// Which versions hold: the leader sets the cluster version, each member brings its storage to it.
//
// On the first commit of its term and every 4 s the leader asks what the others run, and proposes
// the cluster version that follows (cluster/version-rules.ts). The storage version in the database
// follows the cluster version up and down, one minor at a time. A downgrade is over when every
// member runs the older version: then the leader takes its mark away.
// Source: etcd server/etcdserver/server.go (monitorClusterVersions, …), version/monitor.go.

import { VERSION_CHECK_INTERVAL_MS } from '../../base/limits.js';
import type { Logger } from '../../base/log.js';
import type { MemberId } from '../../base/units.js';
import {
  compareVersions,
  minorOnly,
  minorText,
  parseVersion,
  SERVER_VERSION,
  type SemanticVersion,
  versionText,
} from '../../base/version.js';
import {
  CLUSTER_UNDECIDED,
  isAtLeast36,
  isReached,
  nextClusterVersion,
} from '../../cluster/version-rules.js';
import type { Clock, Timers } from '../../host/host.js';
import type { AskPeer } from '../../peer/ports.js';
import { migrateStorage, storageVersion } from '../../storage/schema.js';
import {
  encodeClusterVersionSetRequest,
  encodeDowngradeInfoSetRequest,
} from '../../wire/gen/membershippb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import { type MemberOptions, requestTimeoutMs } from '../../config/member-options.js';
import { askVersions } from './member-versions.js';
import type { Proposals } from '../requests/propose.js';
import { Publication } from './publish.js';
import type { State } from '../state/state.js';

/** The first pause between probes while the cluster version is undecided. It then grows. */
const VERSION_RETRY_MS = 50;

export interface VersionsPorts {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
  readonly options: MemberOptions;
  readonly state: () => State;
  readonly proposals: Proposals;
  readonly isLeader: () => boolean;
  readonly lead: () => MemberId;
  readonly askPeer: AskPeer;
}

type Asked = (versions: readonly (SemanticVersion | undefined)[]) => void;

export class Versions {
  private readonly ports: VersionsPorts;
  private publication: Publication | undefined;
  private stopped = false;
  /** The cluster version is being decided. */
  private isDeciding = false;
  private retryMs = VERSION_RETRY_MS;

  constructor(ports: VersionsPorts) {
    this.ports = ports;
  }

  /** `published` runs once, when the cluster knows this member's name and client URLs. */
  start(published: () => void): void {
    const { timers, options } = this.ports;
    const ports = { ...this.ports, isStopped: () => this.stopped };
    this.publication = new Publication(ports, published);
    this.publication.say();
    timers.after(VERSION_CHECK_INTERVAL_MS, () => this.check());
    this.endDowngradeLater(options.downgradeCheckMs);
  }

  stop(): void {
    this.stopped = true;
  }

  onNewLeader(): void {
    this.publication?.onNewLeader();
  }

  /** The first entry of a term is applied. */
  onTermOpened(): void {
    this.retryMs = VERSION_RETRY_MS;
    this.decideClusterVersion();
  }

  /** The last member of etcd 3.5 may be replaced or removed now, which v2 writes wait for. */
  onMembersChanged(): void {
    if (this.ports.state().v2.store !== undefined)
      this.ports.timers.endOfTurn(() => this.decideClusterVersion());
  }

  /** The cluster version was set: the storage follows, outside of the entry that set it. */
  onClusterVersion(): void {
    const version = this.ports.state().membership.clusterVersion();
    if (version !== undefined) {
      this.ports.log.info('cluster version is updated', { 'cluster-version': minorText(version) });
    }
    this.ports.timers.endOfTurn(() => this.followClusterVersion());
  }

  private check(): void {
    if (this.stopped) return;
    this.decideClusterVersion();
    this.followClusterVersion();
    this.ports.timers.after(VERSION_CHECK_INTERVAL_MS, () => this.check());
  }

  private followClusterVersion(): void {
    if (this.stopped) return;
    const { log } = this.ports;
    const { membership, backend } = this.ports.state();
    const cluster = membership.clusterVersion();
    if (cluster === undefined || compareVersions(cluster, CLUSTER_UNDECIDED) === 0) return;
    const before = storageVersion(backend);
    if (compareVersions(before, minorOnly(cluster)) === 0) return;
    log.info('cluster version differs from storage version.', {
      'cluster-version': versionText(cluster),
      'storage-version': versionText(before),
    });
    migrateStorage(backend, cluster, (version) => {
      log.info('updated storage version', { 'new-storage-version': versionText(version) });
    });
    const { enabled, targetVersion } = membership.downgrade();
    if (!enabled) return;
    log.info('The server is ready to downgrade', {
      'target-version': targetVersion,
      'server-version': versionText(SERVER_VERSION),
    });
  }

  // ---------------------------------------------------------------------------- as the leader

  private askMembers(asked: Asked): void {
    const { askPeer, log, options } = this.ports;
    const { membership } = this.ports.state();
    askVersions({ askPeer, log, timeoutMs: requestTimeoutMs(options) }, membership, asked);
  }

  private decideClusterVersion(): void {
    if (this.isDeciding || this.stopped || !this.ports.isLeader()) return;
    this.isDeciding = true;
    this.askMembers((servers) => {
      this.isDeciding = false;
      if (this.stopped || !this.ports.isLeader()) return;
      const { membership } = this.ports.state();
      const cluster = membership.clusterVersion();
      const next = nextClusterVersion({ cluster, servers, target: this.downgradeTarget() });
      if (next === 'refused') {
        const error = 'invalid downgrade target';
        this.ports.log.error('Failed to monitor cluster version', { error });
      } else if (next !== undefined) this.setClusterVersion(cluster, next);
      else this.retryIfUndecided();
    });
  }

  /** A member that starts with the leader often misses its first probe. */
  private retryIfUndecided(): void {
    const cluster = this.ports.state().membership.clusterVersion();
    const isUndecided = cluster === undefined || compareVersions(cluster, CLUSTER_UNDECIDED) === 0;
    if (!isUndecided || this.retryMs >= VERSION_CHECK_INTERVAL_MS / 2) return;
    this.ports.timers.after(this.retryMs, () => this.decideClusterVersion());
    this.retryMs *= 1.5;
  }

  private setClusterVersion(before: SemanticVersion | undefined, next: SemanticVersion): void {
    const { log, proposals } = this.ports;
    const reason = isAtLeast36(next) ? this.ports.state().v2.beginUpgrade() : undefined;
    if (reason !== undefined) {
      log.warn('not updating the cluster version, which would drop the v2 store', { reason });
      return;
    }
    if (before === undefined) {
      const version = { 'cluster-version': minorText(next) };
      log.info('setting up initial cluster version using v3 API', version);
    } else {
      const change = { from: minorText(before), to: minorText(next) };
      log.info('updating cluster version using v3 API', change);
    }
    this.isDeciding = true;
    const bytes = encodeClusterVersionSetRequest({ ver: versionText(next) });
    proposals.submit({ kind: RequestKind.clusterVersionSet, bytes }, () => {
      this.isDeciding = false;
      if (!this.stopped) this.retryIfUndecided();
    });
  }

  /** undefined: no downgrade is under way. */
  private downgradeTarget(): SemanticVersion | undefined {
    const { enabled, targetVersion } = this.ports.state().membership.downgrade();
    return enabled ? parseVersion(targetVersion) : undefined;
  }

  /** `--downgrade-check-time`; 0 leaves the mark to whoever set it. */
  private endDowngradeLater(delayMs: number): void {
    if (delayMs === 0) return;
    this.ports.timers.after(delayMs, () => {
      if (this.stopped) return;
      this.endDowngradeLater(delayMs);
      const target = this.downgradeTarget();
      if (target === undefined || !this.ports.isLeader()) return;
      this.askMembers((servers) => {
        if (!this.stopped && isReached(target, servers)) this.endDowngrade(target);
      });
    });
  }

  private endDowngrade(target: SemanticVersion): void {
    const { log, proposals } = this.ports;
    log.info('the cluster has been downgraded', { 'cluster-version': versionText(target) });
    const bytes = encodeDowngradeInfoSetRequest({ enabled: false, ver: '' });
    proposals.submit({ kind: RequestKind.downgradeInfoSet, bytes }, () => undefined);
  }
}
