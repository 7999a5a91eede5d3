// Decides whether a watch stream with a stale token ends with Unavailable, so that clientv3 logs in again.
//
// clientv3 logs in before each stream. A restart, a snapshot or a change of roles can make that token
// stale before the stream opens. Go etcd then cancels each watcher, which clientv3 never retries.
// A client with a fixed token would retry Unavailable without end, so it gets that cancellation after a second.
// Source: etcd client/v3/{watch,retry_interceptor}.go.

import { fromLatin1 } from '../../../base/bytes.js';
import { crc32c } from '../../../base/crc32c.js';
import type { Clock } from '../../../host/host.js';
import type { Peer, ServerCall } from '../../../rpc/server-call.js';

/** All streams that waited for a connection with the same token arrive within this time. */
const RETRY_US = 1_000_000;
const RECORD_US = 10_000_000;
const RECORD_TOKENS_MAX = 1024;

/** The stale tokens that one connection has sent lately. */
interface TokenRecord {
  readonly endUs: number;
  /** When each token first arrived, by its checksum. */
  readonly arrivalsUs: Map<number, number>;
}

export class StaleTokens {
  private readonly clock: Pick<Clock, 'monotonicUs'>;
  private readonly records = new WeakMap<Peer, TokenRecord>();

  constructor(clock: Pick<Clock, 'monotonicUs'>) {
    this.clock = clock;
  }

  /** Whether the client may log in again if this call, whose token is stale, ends with Unavailable. */
  expectsLogin(call: Pick<ServerCall, 'metadata' | 'peer'>): boolean {
    const token = call.metadata('token');
    if (token === undefined || !isClientV3(call)) return false;
    const nowUs = this.clock.monotonicUs();
    const { arrivalsUs } = this.recordOf(call.peer, nowUs);
    if (arrivalsUs.size === RECORD_TOKENS_MAX) return false;
    const checksum = crc32c(0, fromLatin1(token));
    const arrivalUs = arrivalsUs.get(checksum) ?? nowUs;
    arrivalsUs.set(checksum, arrivalUs);
    return nowUs - arrivalUs < RETRY_US;
  }

  private recordOf(peer: Peer, nowUs: number): TokenRecord {
    const current = this.records.get(peer);
    if (current !== undefined && nowUs < current.endUs) return current;
    const record = { endUs: nowUs + RECORD_US, arrivalsUs: new Map<number, number>() };
    this.records.set(peer, record);
    return record;
  }
}

/** The client library of etcd-ts sends the version too, and logs in again after the cancellation. */
function isClientV3(call: Pick<ServerCall, 'metadata'>): boolean {
  const isGo = call.metadata('user-agent')?.includes('grpc-go/') === true;
  return isGo && call.metadata('client-api-version') !== undefined;
}
