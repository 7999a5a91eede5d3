// Publishes a client's calls on `diagnostics_channel`. Messages contain no keys, values or tokens.

import { Code } from '../../base/errors.js';
import { callEndChannel, callStartChannel } from '../../host/node/diagnostics.js';
import type { GrpcStatus } from '../../wire/grpc.js';
import type { ClientPort } from '../calls/call-port.js';
import type { EtcdError } from '../calls/etcd-error.js';
import { inCurrentContext } from '../../host/async-context.js';
import type { ClientStream } from '../../rpc/grpc/grpc-channel.js';

/** `etcd-ts:call:start` and `etcd-ts:call:end` receive the same object. */
export interface CallMessage {
  /** For example `/etcdserverpb.KV/Put`. */
  readonly method: string;
  readonly kind: 'unary' | 'stream';
  /** Set at the end; includes retries. */
  durationMs?: number;
  error?: EtcdError;
}

export function withDiagnostics(port: ClientPort): ClientPort {
  return {
    host: port.host,
    get endpointCount() {
      return port.endpointCount;
    },
    unary(target, request, options, done) {
      const end = publishStart(port, target.path, 'unary');
      if (end === undefined) return port.unary(target, request, options, done);
      return port.unary(target, request, options, (status, message) => {
        end(status);
        done(status, message);
      });
    },
    stream(path, options, events) {
      const end = publishStart(port, path, 'stream');
      if (end === undefined) return opaque(port.stream(path, options, events));
      const onStatus = (status: GrpcStatus): void => {
        end(status);
        events.onStatus(status);
      };
      return opaque(port.stream(path, options, { ...events, onStatus }));
    },
    renewsToken: (status, isRepeated) => port.renewsToken(status, isRepeated),
    errorOf: (status) => port.errorOf(status),
    setEndpoints: (endpoints) => port.setEndpoints(endpoints),
    close: () => port.close(),
  };
}

/** Handles keep their stream, whose fields lead to the credentials. `inspect` cannot follow a closure. */
function opaque(stream: ClientStream): ClientStream {
  return {
    send: (message) => stream.send(message),
    halfClose: () => stream.halfClose(),
    pause: () => stream.pause(),
    resume: () => stream.resume(),
    cancel: () => stream.cancel(),
  };
}

/** Returns the function that publishes the end, or undefined without subscribers. */
function publishStart(
  port: ClientPort,
  method: string,
  kind: CallMessage['kind'],
): ((status: GrpcStatus) => void) | undefined {
  if (!callStartChannel.hasSubscribers && !callEndChannel.hasSubscribers) return undefined;
  const { clock } = port.host;
  const startUs = clock.monotonicUs();
  const message: CallMessage = { method, kind };
  callStartChannel.publish(message);
  return inCurrentContext((status) => {
    message.durationMs = (clock.monotonicUs() - startUs) / 1000;
    if (status.code !== Code.ok) message.error = port.errorOf(status);
    callEndChannel.publish(message);
  });
}
