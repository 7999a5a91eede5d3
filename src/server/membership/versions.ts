// Which versions hold: the leader sets the cluster version, each member brings its storage to it.
//
// On the first commit of its term and every 4 s the leader asks what the others run, and proposes
// the cluster version that follows (cluster/version-rules.ts). The storage version in the database
// follows the cluster version up and down, one minor at a time. A downgrade is over when every
// member runs the older version: then the leader takes its mark away.
//
// Operators replace the binary as soon as a member reports the older storage version. So it is reported
// only after its commit, and is lowered only after a snapshot: Go etcd panics if it replays an entry that
// sets a cluster version above its own.
// Source: etcd server/etcdserver/server.go (monitorClusterVersions, …), version/monitor.go.

import { VERSION_CHECK_INTERVAL_MS } from '../../base/limits.js';
import type { Logger } from '../../base/log.js';
import type { Index, MemberId } from '../../base/units.js';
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
import type { Backend } from '../../storage/backend/backend.js';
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
  readonly snapshotIndex: () => Index;
  /** It may not call back, so the periodic check repeats it. */
  readonly forceSnapshot: (done: () => void) => void;
}

type Asked = (versions: readonly (SemanticVersion | undefined)[]) => void;

export class Versions {
  private readonly ports: VersionsPorts;
  private publication: Publication | undefined;
  private stopped = false;
  /** The cluster version is being decided. */
  private isDeciding = false;
  private retryMs = VERSION_RETRY_MS;
  /** A snapshot must reach this index before the storage version changes. */
  private loweredIndex: Index = 0;
  /** Set until the commit of a new storage version. */
  private migration: { readonly backend: Backend; readonly from: SemanticVersion } | undefined;

  constructor(ports: VersionsPorts) {
    this.ports = ports;
  }

  /** `published` runs once, when the cluster knows this member's name and client URLs. */
  start(published: () => void): void {
    const { timers, options } = this.ports;
    const ports = { ...this.ports, isStopped: () => this.stopped };
    this.publication = new Publication(ports, published);
    this.publication.say();
    this.resumeDowngrade();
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

  durableStorageVersion(): SemanticVersion {
    const { backend } = this.ports.state();
    return this.migration?.backend === backend ? this.migration.from : storageVersion(backend);
  }

  /** The entry after the consistent index sets the cluster version. The storage follows, outside of it. */
  onClusterVersion(isLowered: boolean): void {
    if (isLowered) this.loweredIndex = this.ports.state().backend.consistentIndex() + 1;
    const version = this.ports.state().membership.clusterVersion();
    if (version !== undefined) {
      this.ports.log.info('cluster version is updated', { 'cluster-version': minorText(version) });
    }
    this.ports.timers.endOfTurn(() => this.followClusterVersion());
  }

  /** A crash may have come between the lowering of the cluster version and its snapshot. */
  private resumeDowngrade(): void {
    const { membership, backend } = this.ports.state();
    if (membership.downgrade().enabled) this.loweredIndex = backend.consistentIndex();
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
    if (this.ports.snapshotIndex() < this.loweredIndex) {
      this.ports.forceSnapshot(() => this.followClusterVersion());
      return;
    }
    const before = storageVersion(backend);
    if (compareVersions(before, minorOnly(cluster)) === 0) return;
    log.info('cluster version differs from storage version.', {
      'cluster-version': versionText(cluster),
      'storage-version': versionText(before),
    });
    const migration = { backend, from: this.durableStorageVersion() };
    const steps: SemanticVersion[] = [];
    this.migration = migration;
    migrateStorage(backend, cluster, (version) => steps.push(version));
    backend.commit(() => {
      if (this.migration === migration) this.migration = undefined;
      this.logMigration(steps);
    });
  }

  private logMigration(steps: readonly SemanticVersion[]): void {
    const { log } = this.ports;
    for (const version of steps)
      log.info('updated storage version', { 'new-storage-version': versionText(version) });
    const { enabled, targetVersion } = this.ports.state().membership.downgrade();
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
