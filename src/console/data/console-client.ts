// The `etcd-ts/web` client, with calls in etcd's own messages. Unlike `kv` and `watch`, they are
// never repeated or resumed: the console shows a failure at once instead of waiting for a recovery.

import type { ResponseStream } from '../../client/calls/response-stream.js';
import { fromJson, toJson } from '../../client/web/json-messages.js';
import { Client } from '../../client/web/web.js';
import {
  type WatchRequest,
  WatchRequestDescription,
  type WatchResponse,
  WatchResponseDescription,
} from '../../wire/gen/etcdserverpb.js';
import { watchMethods } from '../../wire/gen/methods.js';
import type { UnaryMethod } from '../../wire/method.js';
import type { Pacer } from './pacer.js';

export class ConsoleClient extends Client {
  /** tools/build/build-console.mjs leaves the code of these out of the bundle. */
  declare readonly watch: never;
  declare readonly cache: never;
  declare readonly grantLease: never;
  declare readonly openSession: never;
  declare readonly keepAliveResponses: never;
  declare readonly [Symbol.asyncDispose]: never;
  pacer: Pacer | undefined;

  async once<Q, A>(
    method: UnaryMethod<Q, A>,
    request: Partial<Q>,
    signal?: AbortSignal,
  ): Promise<A> {
    await this.pacer?.admit(signal);
    return this.caller.unary({ ...method, isRepeatable: false }, method.create(request), {
      signal,
    });
  }

  /** Over a WebSocket. */
  openWatch(): ResponseStream<WatchRequest, WatchResponse> {
    return this.caller.open(watchMethods.watch);
  }

  /** Over plain HTTP. Ends with a progress notification when the watch has reached the present. */
  async *catchUp(request: WatchRequest, signal: AbortSignal): AsyncGenerator<WatchResponse> {
    await this.pacer?.admit(signal);
    const json = toJson(WatchRequestDescription, request);
    for await (const result of this.stream('watch/catchup', json, { signal })) {
      yield fromJson(WatchResponseDescription, result) as WatchResponse;
    }
  }
}
