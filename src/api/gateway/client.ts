// The client of a call through the gateway, over plain HTTP or a WebSocket, and the texts that it
// is sent besides answers.
// Source: texts and HTTP statuses of grpc-gateway, as etcd 3.7 uses it.

import { Code, type StatusCode } from '../../base/errors.js';
import type { GrpcStatus } from '../../wire/grpc.js';
import { quotedForPages } from '../../wire/json/json-write.js';

export interface GatewayClientEvents {
  /** Bytes of the request; only valid during the call. */
  onBody(bytes: Uint8Array): void;
  onBodyEnd(): void;
  /** After `write` said false. */
  onDrain(): void;
  onGone(): void;
}

export interface GatewayClient {
  /** Nobody ends its body: a request is whole when its JSON is. */
  readonly isOpenEnded: boolean;
  /** Who gets the events; none comes before this returns. */
  receive(events: GatewayClientEvents): void;
  /** Present if the client needs the size of a message's text before its first piece. */
  readonly announce?: ((sizeBytes: number) => void) | undefined;
  /** A piece of a message's text. False: much waits to be sent. */
  write(text: string, isLast: boolean): boolean;
  /** Says what is wrong with the call; nothing follows. */
  refuse(status: GrpcStatus, isOfStream: boolean): void;
  end(): void;
  /** It does not take what it asked for. */
  cut(): void;
  /** No more of the request until `resume`. */
  pause(): void;
  resume(): void;
}

const RETRY_INFO = 'type.googleapis.com/google.rpc.RetryInfo';

const HTTP_STATUSES: Readonly<Record<StatusCode, number>> = {
  [Code.ok]: 200,
  [Code.canceled]: 499,
  [Code.unknown]: 500,
  [Code.invalidArgument]: 400,
  [Code.deadlineExceeded]: 504,
  [Code.notFound]: 404,
  [Code.alreadyExists]: 409,
  [Code.permissionDenied]: 403,
  [Code.resourceExhausted]: 429,
  [Code.failedPrecondition]: 400,
  [Code.aborted]: 409,
  [Code.outOfRange]: 400,
  [Code.unimplemented]: 501,
  [Code.internal]: 500,
  [Code.unavailable]: 503,
  [Code.dataLoss]: 500,
  [Code.unauthenticated]: 401,
};

export function httpStatusOf(code: StatusCode): number {
  return HTTP_STATUSES[code];
}

/**
 * `isOfStream`: of a call that answers with many messages, once it was made.
 * The fields of etcd 3.7 come first. The others are those that clients of etcd 3.5 read.
 */
export function refusalText(status: GrpcStatus, isOfStream: boolean): string {
  const { code, message, retryAfterMs } = status;
  const details =
    retryAfterMs === undefined
      ? ''
      : `,"details":[{"@type":"${RETRY_INFO}","retryDelay":"${(retryAfterMs / 1000).toFixed(3)}s"}]`;
  const quoted = quotedForPages(message);
  const fields = `"code":${code},"message":${quoted}${details}`;
  return isOfStream
    ? `{"error":{${fields},"grpc_code":${code},"http_code":${httpStatusOf(code)}}}`
    : `{${fields},"error":${quoted}}`;
}
