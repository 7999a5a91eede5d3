// Go etcd ignores the index checkpoint, and each of its writes to the database makes it stale.

import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { test } from 'node:test';
import { Client, put } from '../../../../src/client/client.js';
import { newMember } from '../../../harness/installed-package.js';
import { findOracles, OUR_ETCD, skipWithout } from '../../../harness/oracles.js';

const oracles = findOracles();
/** The fewest that get a checkpoint, with a margin. */
const KEYS = 265_000;
const PER_TXN = 5000;

test('a swap to Go etcd and back', { skip: skipWithout(oracles) }, async (t) => {
  const member = await newMember(t, OUR_ETCD);
  member.lastingFlags.push(`--max-txn-ops=${PER_TXN}`, '--log-level=info', '--snapshot-count=10');
  const indexDir = `${member.dataDir}/member/index`;
  /** Runs one binary on the directory, and returns its log. */
  const runWith = async (binary: string, act: (client: Client) => Promise<unknown>) => {
    const fromBytes = member.hasData ? member.logBytes : 0;
    member.binary = binary;
    await member.start();
    const client = new Client({ endpoints: member.clientUrl, timeoutMs: 60_000 });
    await act(client).finally(() => client.close());
    await member.stop();
    return Buffer.from(member.logText).subarray(fromBytes).toString();
  };
  const hasKeys = (count: number) => async (client: Client) =>
    assert.equal(await client.kv.count({ prefix: 'k' }), count);

  await runWith(OUR_ETCD, async (client) => {
    for (let first = 0; first < KEYS; first += PER_TXN) {
      const then = Array.from({ length: PER_TXN }, (_, i) => put(`k${first + i}`, ''));
      await client.kv.txn({ then });
    }
  });
  assert.match(await runWith(OUR_ETCD, hasKeys(KEYS)), /loaded index checkpoint/);

  const names = readdirSync(indexDir);
  const goLog = await runWith(oracles?.etcd ?? '', async (client) => {
    await hasKeys(KEYS)(client);
    await client.kv.delete('k7');
  });
  assert.doesNotMatch(goLog, /member\/index|\.keys|\.pages|unexpected|invalid file/);
  assert.deepEqual(readdirSync(indexDir), names);

  const log = await runWith(OUR_ETCD, hasKeys(KEYS - 1));
  assert.match(log, /ignored the index checkpoint.*does not name a checkpoint/);
  assert.match(log, /saved index checkpoint/);
  assert.ok(readdirSync(indexDir).every((name) => !names.includes(name)));
});
