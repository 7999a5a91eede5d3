// Finds endpoints that keep their connection open but cannot serve: members that are frozen, cut
// off from their peers or blocked on their disk, and learners. HTTP/2 pings detect only the first.
//
// The probe is a linearizable MemberList, which every user may call and which needs a quorum and
// an up-to-date state machine. All endpoints are probed together. One is unhealthy only if another
// passes the same round, so an election or a cluster-wide overload moves no calls.

import { CLIENT_PROBE_TIMEOUT_MS } from '../../base/limits.js';
import { Code } from '../../base/errors.js';
import type { Address, TimerHandle, Timers } from '../../host/host.js';
import type { CallOptions, GrpcChannel, GrpcStatus } from '../../rpc/grpc/grpc-channel.js';
import { encodeMemberListRequest } from '../../wire/gen/etcdserverpb.js';
import { isFromLearner } from '../calls/transient.js';
import { ClusterCheck } from './cluster-check.js';

/** A client with several endpoints probes them at this interval while it has calls in flight. */
const CLIENT_PROBE_INTERVAL_MS = 5000;
/** A unary call without a response for one to two of these periods triggers a probe. */
const CLIENT_SLOW_CALL_MS = 500;

const PATH = '/etcdserverpb.Cluster/MemberList';
const PROBE = encodeMemberListRequest({ linearizable: true });

/** A call in flight whose endpoint is monitored. */
export interface MonitoredCall {
  readonly address: Address;
  /** The tick after which a missing response triggers a probe. */
  readonly dueTick: number;
  readonly onUnhealthy: () => void;
  index: number;
}

export class EndpointHealth {
  readonly clusters: ClusterCheck;
  private readonly timers: Timers;
  private readonly channels: () => readonly GrpcChannel[];
  /** Unordered; each call knows its index. A Set would allocate on the hot path. */
  private readonly calls: MonitoredCall[] = [];
  private unhealthy = new Set<Address>();
  private timer: TimerHandle | undefined = undefined;
  private ticks = 0;
  private probedTick = 0;
  private isProbeWanted = false;
  private isProbing = false;
  private isEnabled = false;
  /** The credentials that probes carry. */
  metadata: CallOptions['metadata'] = undefined;

  /** `channels` returns those that are ready. */
  constructor(timers: Timers, channels: () => readonly GrpcChannel[]) {
    this.timers = timers;
    this.channels = channels;
    this.clusters = new ClusterCheck(channels);
  }

  /** Only the first response on each connection is decoded. */
  onResponse(channel: GrpcChannel, response: Uint8Array): void {
    if (!this.isEnabled || this.clusters.knows(channel)) return;
    if (!this.clusters.record(channel, response)) return;
    this.isProbeWanted = true;
    if (!this.isProbing) this.probe();
  }

  isHealthy(address: Address): boolean {
    return !this.unhealthy.has(address);
  }

  monitor(address: Address, kind: 'unary' | 'stream', onUnhealthy: () => void): MonitoredCall {
    const dueTick = kind === 'unary' ? this.ticks + 1 : Number.POSITIVE_INFINITY;
    const call = { address, dueTick, onUnhealthy, index: this.calls.length };
    this.calls.push(call);
    this.schedule();
    return call;
  }

  /** Call once when a monitored call has ended. */
  release(call: MonitoredCall, status: GrpcStatus): void {
    this.isProbeWanted ||= status.code === Code.deadlineExceeded || isFromLearner(status);
    const last = this.calls.pop();
    if (last === undefined || last === call) return;
    last.index = call.index;
    this.calls[call.index] = last;
  }

  /** Probing is useful only while the client is open and has several endpoints. */
  setEnabled(isEnabled: boolean): void {
    this.isEnabled = isEnabled;
    this.timer?.cancel();
    this.timer = undefined;
    if (this.calls.length > 0 || this.clusters.isSplit) this.schedule();
  }

  private schedule(): void {
    if (this.timer !== undefined || !this.isEnabled) return;
    this.timer = this.timers.after(CLIENT_SLOW_CALL_MS, () => this.tick());
  }

  private tick(): void {
    this.timer = undefined;
    this.ticks++;
    if (this.calls.length > 0) this.schedule();
    if (this.isProbing) return;
    const isDue = (this.ticks - this.probedTick) * CLIENT_SLOW_CALL_MS >= CLIENT_PROBE_INTERVAL_MS;
    const isSlow = this.calls.some((call) => call.dueTick < this.ticks);
    if (isDue || isSlow || this.isProbeWanted || this.clusters.isSplit) this.probe();
  }

  private probe(): void {
    const channels = this.channels();
    this.probedTick = this.ticks;
    this.isProbeWanted = false;
    if (channels.length < 2) return;
    this.isProbing = true;
    const options = { timeoutMs: CLIENT_PROBE_TIMEOUT_MS, metadata: this.metadata ?? [] };
    const failed = new Set<Address>();
    const probes = new Map<GrpcChannel, GrpcStatus>();
    for (const channel of channels) {
      channel.unary(PATH, PROBE, options, (status, response) => {
        probes.set(channel, status);
        this.clusters.record(channel, response);
        if (isFailure(status)) failed.add(channel.address);
        else this.unhealthy.delete(channel.address);
        if (probes.size < channels.length) return;
        this.isProbing = false;
        this.clusters.endRound(probes);
        if (this.clusters.isSplit) this.schedule();
        if (failed.size < channels.length) this.evict(failed);
        else this.isProbeWanted = true;
      });
    }
  }

  private evict(failed: Set<Address>): void {
    this.unhealthy = failed;
    this.moveCalls(failed);
  }

  moveCalls(failed: ReadonlySet<Address>): void {
    for (const call of this.calls.filter(({ address }) => failed.has(address))) {
      if (this.calls[call.index] === call) call.onUnhealthy();
    }
  }
}

/** An authentication error is a pass: members check the caller after the linearizable read. */
function isFailure(status: GrpcStatus): boolean {
  return FAILURES.includes(status.code) || isFromLearner(status);
}

/** Go etcd reports a deadline that it notices first as Unknown, or by resetting the stream. */
const FAILURES: readonly number[] = [
  Code.deadlineExceeded,
  Code.unavailable,
  Code.unknown,
  Code.canceled,
];
