// What a client knows of a gRPC method: its path, its codecs, and how it may be treated.
//
// `isRepeatable`: sent again when the answer is Unavailable, because a second time does no harm: the
// methods that etcd's own client repeats, and the plain reads that it has no rule for. `isQuick`: an
// answer is due soon, so the client's usual timeout holds; the others take as long as there is work
// or somebody else holds the lock.

export interface Codecs<Request, Response> {
  readonly path: string;
  create(init?: Partial<Request>): Request;
  encode(request: Request): Uint8Array;
  decode(bytes: Uint8Array): Response;
}

interface Treatment {
  readonly isRepeatable: boolean;
  readonly isQuick: boolean;
}

export interface UnaryMethod<Request, Response> extends Codecs<Request, Response>, Treatment {
  readonly kind: 'unary';
}

/** One request, many responses. */
export interface ServerStreamMethod<Request, Response> extends Codecs<Request, Response> {
  readonly kind: 'server-stream';
}

/** Both sides send as long as they like. */
export interface StreamMethod<Request, Response> extends Codecs<Request, Response> {
  readonly kind: 'stream';
}

export function unary<Q, A>(
  path: string,
  create: (init?: Partial<Q>) => Q,
  encode: (request: Q) => Uint8Array,
  decode: (bytes: Uint8Array) => A,
  treatment: Treatment,
): UnaryMethod<Q, A> {
  return { kind: 'unary', path, create, encode, decode, ...treatment };
}

export function many<Q, A>(
  path: string,
  create: (init?: Partial<Q>) => Q,
  encode: (request: Q) => Uint8Array,
  decode: (bytes: Uint8Array) => A,
): ServerStreamMethod<Q, A> {
  return { kind: 'server-stream', path, create, encode, decode };
}

export function both<Q, A>(
  path: string,
  create: (init?: Partial<Q>) => Q,
  encode: (request: Q) => Uint8Array,
  decode: (bytes: Uint8Array) => A,
): StreamMethod<Q, A> {
  return { kind: 'stream', path, create, encode, decode };
}
