// Finds out whether a client's endpoints belong to several clusters that all serve.
//
// Different cluster IDs alone prove nothing: after a recovery, an old member can respond without a
// quorum. They only start a round of endpoint-health.ts's probes, which need a quorum.

import { Code } from '../../base/errors.js';
import { hex } from '../../base/units.js';
import type { GrpcChannel, GrpcStatus } from '../../rpc/grpc/grpc-channel.js';
import { decodeCompactionResponse } from '../../wire/gen/etcdserverpb.js';
import type { ClientStatus } from '../calls/etcd-error.js';

/** Members check the caller after the linearizable read, and a token is valid in one cluster only. */
const QUORUM_CODES: readonly number[] = [Code.ok, Code.unauthenticated, Code.invalidArgument];

export class ClusterCheck {
  private readonly channels: () => readonly GrpcChannel[];
  private readonly ids = new WeakMap<GrpcChannel, bigint>();
  /** Those that passed the last round, if they are of several clusters. */
  private serving: readonly GrpcChannel[] = [];

  /** `channels` returns those that are ready. */
  constructor(channels: () => readonly GrpcChannel[]) {
    this.channels = channels;
  }

  get isSplit(): boolean {
    return this.serving.length > 0;
  }

  knows(channel: GrpcChannel): boolean {
    return this.ids.has(channel);
  }

  /** Returns whether the response has a cluster ID, and another channel a different one. */
  record(channel: GrpcChannel, response: Uint8Array): boolean {
    const id = clusterIdOf(response);
    if (!id) return false;
    this.ids.set(channel, id);
    return this.differ(this.channels());
  }

  endRound(probes: ReadonlyMap<GrpcChannel, GrpcStatus>): void {
    const passed = [...probes].filter(([, { code }]) => QUORUM_CODES.includes(code));
    const serving = passed.map(([channel]) => channel).filter((channel) => this.knows(channel));
    // Without a valid token, no probe would notice that a proxy has moved to the other cluster.
    const isCurrent = passed.some(([, { code }]) => code === Code.ok);
    this.serving = isCurrent && this.differ(serving) ? serving : [];
  }

  /** Unavailable, so that sessions, locks and caches retry until one cluster is left. */
  refusal(): ClientStatus | undefined {
    if (!this.isSplit) return undefined;
    const serving = this.channels().filter((channel) => this.serving.includes(channel));
    if (!this.differ(serving)) return undefined;
    const places = serving.map((channel) => {
      const { address } = channel;
      const name = address.kind === 'tcp' ? `${address.host}:${address.port}` : address.path;
      return [name, this.ids.get(channel) ?? 0n] as const;
    });
    const message = `etcdclient: ${differentClustersText(places)}`;
    return { code: Code.unavailable, reason: 'differentClusters', message };
  }

  private differ(channels: readonly GrpcChannel[]): boolean {
    return new Set(channels.flatMap((channel) => this.ids.get(channel) ?? [])).size > 1;
  }
}

/** Takes endpoints with their cluster IDs. */
export function differentClustersText(places: Iterable<readonly [string, bigint]>): string {
  const list = Array.from(places, ([endpoint, id]) => `${endpoint} to ${hex(id)}`).sort();
  return `the endpoints belong to different clusters (${list.join(', ')}); use the endpoints of only one`;
}

/** Every response of etcd starts with the header, and this type has nothing else. */
function clusterIdOf(response: Uint8Array): bigint | undefined {
  try {
    return decodeCompactionResponse(response).header?.clusterId;
  } catch {
    // The caller's own decoder reports a malformed response.
    return undefined;
  }
}
