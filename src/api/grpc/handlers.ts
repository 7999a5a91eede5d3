// The types of a member's handlers, and their registration. The method's record supplies the path, the
// decoder and the backpressure.

import type {
  GrpcMethods,
  ServerCall,
  StreamRun,
  UnaryOptions,
  UnaryRun,
} from '../../rpc/server-call.js';
import type { MethodTypes } from '../../wire/gen/method-types.js';
import { type MethodRecord, RECORDS } from '../methods/records.js';
import type { MethodName } from '../methods/rules.js';
import { guardUnary, registerServerStream } from './answers.js';

/** `bytes` is the encoded request, which the handler may propose as it is. */
export type Handler<Request = object> = (
  call: ServerCall,
  request: Request,
  bytes: Uint8Array,
) => void;

type RequestHandler<Request> =
  | Handler<Request>
  | ({ readonly run: Handler<Request> } & UnaryOptions);

/** A handler for each method of these services; by default, of all. */
export type Handlers<Service extends string = string> = {
  readonly [Name in Extract<
    MethodName,
    `${Service}.${string}`
  >]: MethodTypes[Name]['kind'] extends 'stream'
    ? StreamRun
    : RequestHandler<MethodTypes[Name]['request']>;
};

export function registerHandlers(methods: GrpcMethods, handlers: Partial<Handlers>): void {
  for (const record of RECORDS) {
    const handler = handlers[record.name];
    if (handler === undefined) continue;
    // `Handlers` ties each handler to the kind and the request type of its record.
    if (record.clientStreaming) methods.stream(record.path, handler as StreamRun);
    else register(methods, record, handler as RequestHandler<object>);
  }
}

function register(
  methods: GrpcMethods,
  record: MethodRecord,
  handler: RequestHandler<object>,
): void {
  const { run, ...options } = 'run' in handler ? handler : { run: handler };
  const {
    path,
    request: { decode },
  } = record;
  // HOT: bench/load.
  const serve: UnaryRun = (call, bytes) => run(call, decode(bytes), bytes);
  if (record.serverStreaming) registerServerStream(methods, path, serve);
  else {
    const guarded = guardUnary(serve);
    methods.unary(
      path,
      record.backpressure === 'wait' ? withBackpressure(guarded) : guarded,
      options,
    );
  }
}

function withBackpressure(run: UnaryRun): UnaryRun {
  return function attempt(call, bytes) {
    if (call.reserve('write')) run(call, bytes);
    else call.whenRoom(() => attempt(call, bytes));
  };
}
