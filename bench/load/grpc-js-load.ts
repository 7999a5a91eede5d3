// Sequential and concurrent calls of grpc-js on one connection, without retries.

import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import grpc from '@grpc/grpc-js';
import { authMethods, kvMethods } from '../../src/wire/gen/methods.js';
import type { Codecs } from '../../src/wire/method.js';

interface Target {
  readonly address: string;
  readonly caPem: Buffer;
  readonly account: { readonly name: string; readonly password: string };
}

/** Resolves with the number of calls once `signal` aborts. Rejects on an error or a lost connection. */
export async function loadWithGrpcJs(
  { address, caPem, account }: Target,
  { workers, pauseMs }: { workers: number; pauseMs: number },
  signal: AbortSignal,
): Promise<number> {
  const client = new grpc.Client(address, grpc.credentials.createSsl(caPem), {
    'grpc.enable_retries': 0,
    'grpc.enable_http_proxy': 0,
    'grpc.use_local_subchannel_pool': 1,
    'grpc.ssl_target_name_override': 'localhost',
    'grpc.keepalive_time_ms': 10_000,
  });
  const metadata = new grpc.Metadata();
  let calls = 0;
  const call = <Request, Response>(method: Codecs<Request, Response>, fields: Partial<Request>) =>
    new Promise<Response>((resolve, reject) => {
      calls++;
      client.makeUnaryRequest(
        method.path,
        (request: Request) => Buffer.from(method.encode(request)),
        (bytes) => method.decode(bytes),
        method.create(fields),
        metadata,
        { deadline: Date.now() + 10_000 },
        (error, response) => (response === undefined ? reject(error) : resolve(response)),
      );
    });
  const work = async (_: unknown, worker: number): Promise<void> => {
    const key = `/soak/grpc-js/${address}/${workers}/${worker}`;
    for (; !signal.aborted; await pause(pauseMs)) {
      const { header } = await call(kvMethods.put, { key, value: new Uint8Array(1000) });
      assert.equal((await call(kvMethods.range, { key })).kvs[0].modRevision, header?.revision);
    }
  };
  try {
    metadata.set('token', (await call(authMethods.authenticate, account)).token);
    await new Promise((resolve, reject) => {
      const lost = (): void => reject(new Error(`grpc-js lost the connection to ${address}`));
      client.getChannel().watchConnectivityState(grpc.connectivityState.READY, Infinity, lost);
      Promise.all(Array.from({ length: workers }, work)).then(resolve, reject);
    });
    return calls;
  } finally {
    client.close();
  }
}
