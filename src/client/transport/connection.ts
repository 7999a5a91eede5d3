// The client's connection to a cluster: calls in bytes, with callbacks, over whatever endpoint is
// ready. Everything else in this room stands on it, and so does the simulator.
//
// A unary call may be sent several times (retry.ts says when); a stream is opened once, and who
// needs it longer opens the next. Callbacks come once, never before the call that asked for them
// returns (a cancelled stream excepted: its status comes from within `cancel`).

import { EMPTY_BYTES } from '../../base/bytes.js';
import { Code } from '../../base/errors.js';
import type {
  CallOptions,
  ClientCall,
  ClientStream,
  ClientStreamEvents,
  GrpcStatus,
} from '../../rpc/grpc/grpc-channel.js';
import { Access, type AccessOptions } from './access.js';
import type { ChannelDone } from './balance.js';
import type { ClientPort, StreamOptions, Target, UnaryDone } from '../calls/call-port.js';
import { connectionHint, type ConnectionFailure, OPTION_NAMES } from '../calls/connection-hint.js';
import type { Endpoint } from '../calls/endpoint.js';
import { EtcdError } from '../calls/etcd-error.js';
import { LaterStream } from './later-stream.js';
import { RetriedCall } from './retry.js';

export class Connection implements ClientPort {
  private readonly access: Access;
  private readonly sendBytesMax: number;

  constructor(options: AccessOptions) {
    this.access = new Access(options);
    this.sendBytesMax = options.sendBytesMax ?? Number.POSITIVE_INFINITY;
  }

  /** `timeoutMs` counts from now on, with all waiting and repeating in it. */
  unary(target: Target, request: Uint8Array, options: CallOptions, done: UnaryDone): ClientCall {
    if (request.length > this.sendBytesMax) return this.refuse(request.length, done);
    const call = new RetriedCall(this.access, target, request, options, done);
    call.begin();
    return call;
  }

  private refuse(requestBytes: number, done: UnaryDone): ClientCall {
    const sizes = `${requestBytes} vs. ${this.sendBytesMax}`;
    const message = `trying to send message larger than max (${sizes})`;
    this.host.timers.endOfTurn(() => done({ code: Code.resourceExhausted, message }, EMPTY_BYTES));
    return { cancel: () => undefined };
  }

  stream(path: string, options: StreamOptions, events: ClientStreamEvents): ClientStream {
    const call = new LaterStream(this.access, path, options, events);
    call.begin();
    return call;
  }

  /** Waits for a ready channel, for calls that must all reach one member. */
  channel(done: ChannelDone): { cancel(): void } {
    return this.access.wait(Number.POSITIVE_INFINITY, undefined, done);
  }

  /** The ports that the connection lives on. */
  get host(): AccessOptions['host'] {
    return this.access.balance.options.host;
  }

  /** The token of the last login. */
  get token(): string | undefined {
    return this.access.credentials.metadata.find(([name]) => name === 'token')?.[1];
  }

  get endpointCount(): number {
    return this.access.balance.endpointCount;
  }

  renewsToken(status: GrpcStatus, isRepeated = false): boolean {
    const { credentials } = this.access;
    if (!credentials.refuses(status)) return false;
    credentials.forget();
    return !isRepeated || credentials.temporaryFailure(status) !== undefined;
  }

  errorOf(status: GrpcStatus): EtcdError {
    if (status instanceof EtcdError) return new EtcdError(status, status.cause);
    const mayBeLost = status.code === Code.unavailable || status.code === Code.deadlineExceeded;
    if (!mayBeLost) return new EtcdError(status);
    const hints = this.failures().map((failure) => connectionHint(failure, OPTION_NAMES));
    const hint = hints.length > 0 ? hints.join('\n') : undefined;
    return new EtcdError({ ...status, hint }, this.access.balance.lastError);
  }

  failures(): ConnectionFailure[] {
    return this.access.balance.failures();
  }

  get hasConnected(): boolean {
    return this.access.balance.hasConnected;
  }

  /** Becomes the cause of the calls that time out for lack of endpoints. */
  reportDiscoveryFailure(error: Error): void {
    this.access.balance.lastError ??= error;
  }

  setEndpoints(endpoints: readonly Endpoint[]): void {
    this.access.balance.setEndpoints(endpoints);
  }

  close(): void {
    this.access.credentials.close();
    this.access.balance.close();
  }
}
