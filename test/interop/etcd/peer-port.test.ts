// Wrong requests on the peer port, asked of the real server and of ours: status, words and headers
// must be the same, or the one in which ours is better on purpose.

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import {
  askPeerPort,
  type Ids,
  PEER_REQUESTS,
  type PeerAnswer,
  prepareIds,
} from '../../harness/protocols/peer-requests.js';
import { OUR_ETCD } from '../../harness/oracles.js';
import { GO_ETCD, skip } from '../../harness/go-etcd.js';
import { startServer } from '../../harness/built-server.js';

interface Asked {
  readonly port: number;
  readonly ids: Ids;
}

async function start(t: TestContext, binary: string): Promise<Asked> {
  const member = await startServer(t, { binary });
  return { port: member.peerPort, ids: await prepareIds(member) };
}

async function answerOf({ port, ids }: Asked, request: (ids: Ids) => Buffer): Promise<PeerAnswer> {
  const { says, headers } = await askPeerPort(port, request(ids));
  return { says, headers: headers.map((line) => line.replace(ids.cluster, 'CLUSTER')) };
}

test('the peer port says what 3.7.3 says', { skip }, async (t) => {
  const real = await start(t, GO_ETCD);
  const ours = await start(t, OUR_ETCD);
  const differences: string[] = [];
  for (const { name, request, says, realSays } of PEER_REQUESTS) {
    const theirs = await answerOf(real, request);
    const own = await answerOf(ours, request);
    if (theirs.says !== (realSays ?? says)) differences.push(`${name}: 3.7.3 says ${theirs.says}`);
    if (own.says !== says) differences.push(`${name}: ours says ${own.says}`);
    if (realSays !== undefined || own.headers.join() === theirs.headers.join()) continue;
    differences.push(`${name}: ${own.headers.join('; ')} instead of ${theirs.headers.join('; ')}`);
  }
  assert.deepEqual(differences, []);
});
