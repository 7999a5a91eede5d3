// What a gRPC server is made with; its calls read the same options.

import type { EtcdError } from '../../base/errors.js';
import type { Clock, Compression, Timers } from '../../host/host.js';
import type { OnDisconnect } from '../disconnect-log.js';
import type {
  CallKind,
  CallOrigin,
  GrpcMethods,
  GrpcObserver,
  RunningCall,
} from '../server-call.js';
import type { SlowCallsOptions } from './slow-calls.js';
import type { CallMeter } from '../call-meter.js';

export interface GrpcServerOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly compression: Compression;
  readonly methods: GrpcMethods;
  /** Largest message that is taken (etcd: 2097152). */
  readonly receiveBytesMax: number;
  /** What may wait to be sent on all connections; HTTP2_OUTPUT_BYTES_MAX otherwise. */
  readonly outputBytesMax?: number;
  /** See `BudgetOptions`. */
  readonly largestReaderBytes?: number;
  /** What requests without an answer may take on all of them; REQUESTS_HELD_BYTES_MAX otherwise. */
  readonly requestsBytesMax?: number;
  /** A call of this connection has been rejected because of that limit. */
  readonly onOverBudget?: (source: object, deadlineUs: number) => void;
  /** Announced as SETTINGS_MAX_CONCURRENT_STREAMS (etcd: 4294967295). */
  readonly concurrentStreamsMax: number;
  /** Least distance of the clients' pings; our own pings and how long we wait for an answer. */
  readonly keepalive: {
    readonly minTimeMs: number;
    readonly intervalMs: number;
    readonly timeoutMs: number;
  };
  /**
   * Asked before a handler runs (unary: once the message is there); a returned error is the answer.
   */
  readonly intercept?: (
    call: RunningCall,
    kind: CallKind,
    request: Uint8Array | undefined,
  ) => EtcdError | undefined;
  /** Runs before any response leaves the server, after the observer has seen the call's end. */
  readonly beforeResponse?: (() => void) | undefined;
  readonly onDisconnect?: OnDisconnect;
  readonly observer?: GrpcObserver;
  readonly slowCalls?: SlowCallsOptions;
  /** It needs `slowCalls`, which times the calls. */
  readonly meter?: CallMeter<CallOrigin> | undefined;
}
