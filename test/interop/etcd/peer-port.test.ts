// Wrong requests on the peer port, asked of the real server and of ours: status, words and headers
// must be the same, or the one in which ours is better on purpose.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { MemberProcess } from '../../harness/member-process.js';
import {
  askPeerPort,
  type Ids,
  PEER_REQUESTS,
  type PeerAnswer,
  prepareIds,
} from '../../harness/protocols/peer-requests.js';
import { temporaryFolder } from '../../harness/folders.js';
import { findOracles, OUR_ETCD, skipWithout } from '../../harness/oracles.js';

const oracles = findOracles();

interface Asked {
  readonly port: number;
  readonly ids: Ids;
}

async function start(t: TestContext, binary: string): Promise<Asked> {
  const member = new MemberProcess({ binary, dataDir: join(temporaryFolder(t, 'peers'), 'data') });
  t.after(() => member.kill9());
  await member.start();
  return { port: member.peerPort, ids: await prepareIds(member) };
}

async function answerOf({ port, ids }: Asked, request: (ids: Ids) => Buffer): Promise<PeerAnswer> {
  const { says, headers } = await askPeerPort(port, request(ids));
  return { says, headers: headers.map((line) => line.replace(ids.cluster, 'CLUSTER')) };
}

test('the peer port says what 3.7.3 says', { skip: skipWithout(oracles) }, async (t) => {
  const real = await start(t, oracles?.etcd ?? '');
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
