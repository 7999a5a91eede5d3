// Logs and counts what a member does by itself to hide a fault from clients.

import type { LogFields, Logger } from '../../base/log.js';
import type { Clock } from '../../host/host.js';
import type { ServerMetrics } from './metrics.js';

const MESSAGES = {
  'leader-exited':
    'electing a new leader at once because a quorum saw its connections close and its port refuse',
  'leader-unreachable':
    'electing a new leader at once because a quorum gets no response from its machine',
  'leader-timed-out':
    'took over the leadership because the leader was silent for an election timeout',
  'link-broken':
    'transferring leadership because another voter reaches members that this one does not; check the network',
  'links-slow':
    'transferring leadership because another voter reaches a quorum much faster; check the network',
  'appends-blocked':
    'giving up leadership because heartbeats reach the followers but entries do not; check the MTU',
  'wal-behind':
    'transferring leadership because the WAL cannot keep up with a quorum; check the disk',
  'wal-stalled': 'transferring leadership because a WAL write is stalled; check the disk',
  'database-stalled': 'transferring leadership because a database write is stalled; check the disk',
  'clients-turned-away':
    'sending clients to the other members because the storage is stalled; check the disk',
  'wal-slow':
    'applying entries that a quorum has stored without waiting for the slow local WAL; check the disk',
  'leadership-avoided': 'transferring leadership because this member has --avoid-leadership',
  'proposals-repeated': 'proposing requests again because their term ended without them',
} as const;

export class FailoverActions {
  private readonly log: Logger;
  private readonly clock: Clock;
  private readonly metrics: ServerMetrics;

  constructor(log: Logger, clock: Clock, metrics: ServerMetrics) {
    this.log = log;
    this.clock = clock;
    this.metrics = metrics;
  }

  record(action: keyof typeof MESSAGES, evidence: LogFields): void {
    // A planned leadership transfer repeats proposals too.
    const level =
      action === 'proposals-repeated' || action === 'leadership-avoided' ? 'info' : 'warn';
    this.log[level](MESSAGES[action], { action, ...evidence });
    this.metrics.failoverActions.of(action).value += 1;
    this.metrics.lastFailoverAction.of(action).value = Math.floor(this.clock.wallUs() / 1e6);
  }
}
