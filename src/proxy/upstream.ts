// The way to the cluster: a client's call goes on to whichever member is ready, and the answer
// comes back, in bytes. Only a namespace changes them.
//
// A call that may be made twice is repeated when its member dies; so are all that no member has
// seen. When the client gives up, so does the call behind it: its deadline need not be passed on.

import { type Translation, translationsOf } from '../api/methods/translation.js';
import { EMPTY_BYTES } from '../base/bytes.js';
import { Code, isEtcdError } from '../base/errors.js';
import {
  type CallPort,
  decodeFor,
  type Target,
  type UnaryDone,
} from '../client/calls/call-port.js';
import type {
  CallOptions,
  ClientCall,
  ClientStream,
  GrpcStatus,
} from '../rpc/grpc/grpc-channel.js';
import type { ServerCall } from '../rpc/server-call.js';
import type { CallerMetadata } from './caller-metadata.js';
import type { Namespace } from '../api/methods/namespace.js';

export interface UpstreamPorts {
  readonly port: CallPort;
  readonly callers: CallerMetadata;
  readonly namespace: Namespace;
}

const NO_OPTIONS: CallOptions = {};

export class Upstream {
  readonly ports: UpstreamPorts;
  private readonly translations: ReadonlyMap<string, Translation>;

  constructor(ports: UpstreamPorts) {
    this.ports = ports;
    this.translations = translationsOf(ports.namespace);
  }

  /** HOT: makes the client's call, and answers it. `hear` is told before the client. */
  forward(call: ServerCall, target: Target, request: Uint8Array, hear?: UnaryDone): void {
    const upstream = this.ask(this.optionsOf(call), target, request, (status, answer) => {
      hear?.(status, answer);
      answerWith(call, status, answer);
    });
    call.onCancel(() => upstream.cancel());
  }

  /** A call for whoever these options name. A request that is no message is thrown at. */
  ask(options: CallOptions, target: Target, request: Uint8Array, done: UnaryDone): ClientCall {
    const { port } = this.ports;
    const translation = this.translations.get(target.path);
    if (translation === undefined) return port.unary(target, request, options, done);
    const inside = translation.request(request);
    if (isEtcdError(inside)) {
      port.host.timers.endOfTurn(() => done(inside, EMPTY_BYTES));
      return { cancel: () => undefined };
    }
    return port.unary(target, inside, options, (status, answer) => {
      if (status.code !== Code.ok) done(status, answer);
      else
        decodeFor(translation.response, answer, (end, outside) =>
          done(end, outside ?? EMPTY_BYTES),
        );
    });
  }

  /** One request, many answers, which come as fast as the client reads. */
  forwardMany(call: ServerCall, path: string, request: Uint8Array): void {
    const { port } = this.ports;
    const translation = this.translations.get(path);
    const inside = translation === undefined ? request : translation.request(request);
    if (isEtcdError(inside)) return call.fail(inside);
    const change = (bytes: Uint8Array) => translation?.response(bytes) ?? bytes;
    const upstream: ClientStream = port.stream(path, this.optionsOf(call), {
      onMessage: (message) => {
        decodeFor(change, message, (status, outside) => {
          if (outside === undefined) {
            call.finish(status.code, status.message);
            upstream.cancel();
          } else if (!call.send(outside)) upstream.pause();
        });
      },
      onStatus: ({ code, message, retryAfterMs }) => call.finish(code, message, retryAfterMs),
    });
    call.onDrain(() => upstream.resume());
    call.onCancel(() => upstream.cancel());
    upstream.send(inside);
    upstream.halfClose();
  }

  optionsOf(call: ServerCall): CallOptions {
    const metadata = this.ports.callers.of(call);
    return metadata === undefined ? NO_OPTIONS : { metadata };
  }
}

export function answerWith(call: ServerCall, status: GrpcStatus, answer: Uint8Array): void {
  if (status.code === Code.ok) call.respond(answer);
  else call.finish(status.code, status.message, status.retryAfterMs);
}
