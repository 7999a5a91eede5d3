// This member as its connections to the others need it: who it is, and what they all run on.

import type { Logger } from '../base/log.js';
import type { ThrottledLog } from '../base/throttled-log.js';
import { hex } from '../base/units.js';
import { SERVER_VERSION, versionText } from '../base/version.js';
import type { Clock, Timers } from '../host/host.js';
import type { HttpClient } from '../rpc/http/http-client.js';
import type { HttpHeader } from '../rpc/http/http-exchange.js';
import type { PeerMetrics } from './metrics.js';
import { HISTORY_HEADER, type PeerHost } from './ports.js';

/** The oldest cluster that this version may be in (etcd: MinClusterVersion). */
export const MIN_CLUSTER_VERSION = '3.0.0';

export const PROCESS_HEADER = 'X-Etcd-Process';

/** How long a stream may bring nothing, or take nothing, before it is given up. */
export interface StreamSilence {
  readonly readMs: number;
  readonly writeMs: number;
}

export interface LocalMember {
  readonly host: PeerHost;
  /** For PROCESS_HEADER: the member ID and the time of this start. */
  readonly processName: string;
  readonly log: Logger;
  /** For failures that recur with every retry. */
  readonly throttledLog: ThrottledLog;
  readonly metrics: PeerMetrics;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly client: HttpClient;
  readonly silence: StreamSilence;
  /** The entries that may wait for one stream or pipeline. */
  readonly queueBytesMax: number;
  /** Where the others may answer, as they are told with each request. */
  readonly peerUrls: readonly string[];
  /** See `withTlsForms`. */
  readonly triesTls?: boolean | undefined;
}

/** On every request about raft, in Go's letters. */
export function identityHeaders(local: LocalMember): HttpHeader[] {
  const headers: HttpHeader[] = [
    ['X-Server-From', hex(local.host.localId)],
    ['X-Server-Version', versionText(SERVER_VERSION)],
    ['X-Min-Cluster-Version', MIN_CLUSTER_VERSION],
    ['X-Etcd-Cluster-Id', hex(local.host.clusterId)],
    [PROCESS_HEADER, local.processName],
  ];
  if (local.peerUrls.length > 0) headers.push(['X-Peerurls', local.peerUrls.join(',')]);
  return [...headers, ...historyHeaders(local)];
}

export function historyHeaders({ host }: LocalMember): HttpHeader[] {
  const greeting = host.greeting?.();
  return greeting === undefined ? [] : [[HISTORY_HEADER, greeting]];
}
