// `npm run bench -- churn [--minutes 15]`: three members with automatic compaction and defragmentation,
// and no operator. Writes never pause, and every 45 s one request deletes those of the last 45 s.
// Fails if a write fails, or a member's file does not shrink after a deletion.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from '../../src/client/client.js';
import { threeMembersIn } from '../../test/harness/cluster-processes.js';
import { OUR_ETCD } from '../../test/harness/oracles.js';
import { dataFolder, parseFlags } from '../load/command-line.js';
import { sendAt } from '../load/paced-requests.js';

const MIB = 1_048_576;
const QUOTA_BYTES = 128 * MIB;
const VALUE = randomBytes(60_000);
const PUTS_PER_SECOND = 26;
const BURST_INTERVAL_MS = 45_000;
const { values } = parseFlags({ options: { minutes: { type: 'string', default: '15' } } });
const intervals = (Number(values.minutes) * 60_000) / BURST_INTERVAL_MS;

const folder = dataFolder();
const cluster = await threeMembersIn(folder, OUR_ETCD);
const fileMebibytes = (): number[] =>
  cluster.members.map(({ dataDir }) =>
    Math.round(statSync(join(dataDir, 'member', 'snap', 'db')).size / MIB),
  );

/** Returns whether every file became smaller than it was before the deletion. */
async function deleteBurst({ kv }: Client, prefix: string): Promise<boolean> {
  const endMs = performance.now() + BURST_INTERVAL_MS;
  const before = fileMebibytes();
  await kv.delete({ prefix });
  let smallest = before;
  for (; performance.now() < endMs; await sleep(100)) {
    smallest = fileMebibytes().map((size, i) => Math.min(size, smallest[i]));
  }
  console.log(`deleted ${prefix}: files of ${before} MiB shrank to ${smallest} MiB`);
  return smallest.every((size, i) => size < before[i]);
}

async function churn(client: Client): Promise<void> {
  let interval = 0;
  let written = 0;
  let shrunk = 0;
  const failures: string[] = [];
  const load = sendAt(
    PUTS_PER_SECOND,
    () => interval >= intervals,
    (key) =>
      client.kv.put(`${interval}/${key}`, VALUE).then(
        () => written++,
        (error) => failures.push(String(error)),
      ),
  );
  await sleep(BURST_INTERVAL_MS);
  while (interval < intervals) shrunk += Number(await deleteBurst(client, `${interval++}/`));
  await load;
  const quotas = ((written * VALUE.length) / QUOTA_BYTES).toFixed(1);
  console.log(`${written} puts (${quotas} times the quota), ${failures.length} failed`);
  console.log(`all files shrank after ${shrunk} of ${interval} deletions`);
  assert.deepEqual([failures, shrunk], [[], interval]);
}

try {
  await cluster.start([
    `--quota-backend-bytes=${QUOTA_BYTES}`,
    '--auto-compaction-retention=5s',
    '--auto-defrag-ratio=0.5',
    `--auto-defrag-min-bytes=${16 * MIB}`,
  ]);
  const client = new Client({ endpoints: cluster.endpoints.split(',') });
  await churn(client).finally(() => client.close());
} finally {
  await cluster.kill9();
  rmSync(folder, { recursive: true });
}
