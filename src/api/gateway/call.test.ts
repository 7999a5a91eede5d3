// A stream of requests that all came at once: some are taken in each turn, in order, and the client
// is held back meanwhile.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RpcWorld } from '../../../test/doubles/rpc-world.js';
import { GATEWAY_REQUESTS_PER_TURN } from '../../base/limits.js';
import { decodeLeaseKeepAliveRequest } from '../../wire/gen/etcdserverpb.js';
import { BodyBudget } from './body-budget.js';
import { GatewayCall } from './call.js';
import type { GatewayClient } from './client.js';
import { GATEWAY_METHODS } from './gateway.js';

test('many requests in one piece take many turns', () => {
  const method = GATEWAY_METHODS.get('/v3/lease/keepalive');
  assert.ok(method !== undefined);
  const world = new RpcWorld();
  const taken: number[] = [];
  world.methods.stream(method.path, (call) =>
    call.receive({
      onMessage: (message) => void taken.push(Number(decodeLeaseKeepAliveRequest(message).id)),
      onHalfClose: () => call.finish(0, ''),
    }),
  );
  const log: string[] = [];
  const client: GatewayClient = {
    isOpenEnded: false,
    receive: () => undefined,
    write: () => true,
    refuse: ({ message }) => log.push(message),
    end: () => log.push('end'),
    cut: () => log.push('cut'),
    pause: () => log.push('pause'),
    resume: () => log.push('resume'),
  };
  const peer = { address: { kind: 'tcp', host: 'a', port: 1 }, secure: false } as const;
  const call = new GatewayCall(
    { grpc: world.grpc, bodies: new BodyBudget(world.grpc.requests) },
    method,
    client,
    {
      peer: { ...peer, local: peer.address, certificate: undefined },
      authority: 'a',
      metadata: [],
    },
  );
  const ids = Array.from({ length: 1000 }, (_, i) => i);
  call.onBody(Buffer.from(ids.map((id) => `{"ID":${id}}`).join('')));
  call.onBodyEnd();
  assert.deepEqual([taken.length, log], [GATEWAY_REQUESTS_PER_TURN, ['pause']]);
  world.settle();
  assert.deepEqual(taken, ids);
  assert.deepEqual([log.at(-2), log.at(-1)], ['resume', 'end']);
});
