// How a method answers a call: with chunks of a response, or with a refusal from the table of
// errors. And the border where bytes that are no message end: the decoder throws, the call is
// refused in the words of Go's gRPC server, which differ between unary calls and streams.

import { Code, type EtcdError, isEtcdError } from '../../base/errors.js';
import type { CallEvents, GrpcMethods, ServerCall } from '../../rpc/server-call.js';
import { ProtobufError } from '../../wire/protobuf.js';

/** The response's chunks, in order, or why there is none. */
export function answer(call: ServerCall, outcome: readonly Uint8Array[] | EtcdError): void {
  if (isEtcdError(outcome)) call.fail(outcome);
  else call.respondChunks(outcome);
}

/**
 * Long work ends with the call that wants its answer: a client that gives up and asks again must
 * not pile up work for nobody. Work that was done at once is undefined.
 */
export function endWithCall(call: ServerCall, work: { cancel(): void } | undefined): void {
  if (work !== undefined) call.onCancel(() => work.cancel());
}

/**
 * Long work for one answer: a connection may have few of these under way, the others are given up
 * at their start and begin anew when there is room. Work that was done at once is undefined.
 */
export function goOnIfRoom(
  call: ServerCall,
  work: { cancel(): void } | undefined,
  again: () => void,
): void {
  if (work === undefined || call.reserve('read')) {
    endWithCall(call, work);
    return;
  }
  work.cancel();
  call.whenRoom(again);
}

/** `request` belongs to the method: it may end up in the log. */
export type UnaryMethod = (call: ServerCall, request: Uint8Array) => void;

export function registerUnary(methods: GrpcMethods, path: string, run: UnaryMethod): void {
  methods.unary(path, guardUnary(run));
}

/** Fails the call if `run` cannot decode the request. */
export function guardUnary(run: UnaryMethod): UnaryMethod {
  return (call, request) => {
    try {
      run(call, request);
    } catch (error) {
      if (!(error instanceof ProtobufError)) throw error;
      call.finish(Code.internal, `grpc: error unmarshalling request: ${error.message}`);
    }
  };
}

export function registerServerStream(methods: GrpcMethods, path: string, run: UnaryMethod): void {
  methods.serverStream(path, (call, request) => {
    endOnBadMessage(call, () => run(call, request));
  });
}

/** The same border for the messages of a client's stream; `broken` hears of its end. */
export function guardStream(call: ServerCall, events: CallEvents, broken: () => void): CallEvents {
  return {
    onMessage: (message) => {
      if (!endOnBadMessage(call, () => events.onMessage(message))) broken();
    },
    onHalfClose: () => events.onHalfClose(),
  };
}

/** False: it was one. */
function endOnBadMessage(call: ServerCall, run: () => void): boolean {
  try {
    run();
    return true;
  } catch (error) {
    if (!(error instanceof ProtobufError)) throw error;
    const words = 'grpc: failed to unmarshal the received message';
    call.finish(Code.internal, `${words}: ${error.message}`);
    return false;
  }
}
