// `npm run bench -- reclaim`: three members with --auto-reclaim, and live data at half the quota, take
// many times the quota in writes. One member is down for the middle third. Fails if a write fails.

import assert from 'node:assert/strict';
import { randomBytes, randomInt } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from '../../src/client/client.js';
import { statusOf, threeMembersIn } from '../../test/harness/cluster-processes.js';
import { ApiServer, CONFIG_MAPS } from '../../test/harness/kube-apiserver.js';
import { OUR_ETCD } from '../../test/harness/oracles.js';
import { dataFolder, parseFlags } from '../load/command-line.js';

const { values } = parseFlags({
  options: {
    'quota-mib': { type: 'string', default: '32' },
    quotas: { type: 'string', default: '50' },
    'value-bytes': { type: 'string', default: '30000' },
    writers: { type: 'string', default: '64' },
    kubernetes: { type: 'boolean', default: false },
    backup: { type: 'boolean', default: false },
    /** Another program for one follower, without --auto-reclaim and with twice the quota. */
    follower: { type: 'string' },
  },
});
const quotaBytes = Number(values['quota-mib']) * 1_048_576;
const valueBytes = Number(values['value-bytes']);
const keysCount = Math.floor(quotaBytes / 2 / (valueBytes + 60));
const writesCount = Math.ceil((Number(values.quotas) * quotaBytes) / valueBytes);
const padding = randomBytes(valueBytes / 2).toString('hex');

type Write = (key: string, value: string, isNew: boolean) => Promise<unknown>;

const folder = dataFolder();
const cluster = await threeMembersIn(folder, [OUR_ETCD, values.follower ?? OUR_ETCD, OUR_ETCD]);
const cleanUps: (() => unknown)[] = [];
const failures: string[] = [];
const peakBytes = [0, 0, 0];
let written = 0;
let slowestMs = 0;

async function connect(): Promise<Write> {
  // A request in flight on the member that stops could fail for that reason. Go etcd delays no burst.
  const endpoints = cluster.endpoints.split(',').slice(0, values.follower === undefined ? 2 : 1);
  if (!values.kubernetes) {
    const client = new Client({ endpoints });
    cleanUps.push(() => client.close());
    return (key, value) => client.kv.put(key, value);
  }
  const server = await ApiServer.start(
    { after: (run) => cleanUps.push(run) },
    folder,
    `${endpoints}`,
    {
      'etcd-compaction-interval': '20s',
    },
  );
  return async (name, value, isNew) => {
    const body = { metadata: { name }, data: { value } };
    const path = isNew ? CONFIG_MAPS : `${CONFIG_MAPS}/${name}`;
    const { status, text } = await server.call(isNew ? 'POST' : 'PUT', path, body);
    assert.ok(status === 200 || status === 201, text);
  };
}

async function writeUntil(write: Write, end: number): Promise<void> {
  const writer = async (): Promise<void> => {
    while (written < end && failures.length === 0) {
      const isNew = written < keysCount;
      const key = `k${isNew ? written : randomInt(keysCount)}`;
      const startMs = performance.now();
      await write(key, `${written++}${padding}`, isNew).catch((error) => failures.push(`${error}`));
      slowestMs = Math.max(slowestMs, performance.now() - startMs);
    }
  };
  await Promise.all(Array.from({ length: Number(values.writers) }, writer));
}

async function sampleSizes(): Promise<void> {
  for (; written < writesCount && failures.length === 0; await sleep(500))
    for (const [i, member] of cluster.members.entries()) {
      const status = await statusOf(member).catch(() => undefined);
      peakBytes[i] = Math.max(peakBytes[i], status?.dbSize ?? 0);
    }
}

function report(seconds: number): void {
  const quotas = ((written * valueBytes) / quotaBytes).toFixed(1);
  console.log(`${written} writes (${quotas} times the quota) in ${seconds.toFixed(0)} s`);
  console.log(`${failures.length} failed; the slowest took ${slowestMs.toFixed(0)} ms`);
  const rows = cluster.members.map(({ name, logText }, i) => ({
    member: name,
    'largest file, % of quota': Math.round((100 * peakBytes[i]) / quotaBytes),
    'compactions proposed': logText.split('compacted the oldest history').length - 1,
    defragmentations: logText.split('starting automatic defragmentation').length - 1,
  }));
  console.table(rows);
}

try {
  for (const { binary, lastingFlags } of cluster.members) {
    lastingFlags.push(`--quota-backend-bytes=${(binary === OUR_ETCD ? 1 : 2) * quotaBytes}`);
    if (binary !== OUR_ETCD) continue;
    lastingFlags.push('--auto-reclaim');
    if (values.backup) lastingFlags.push(`--backup-url=file://${join(folder, 'backup')}`);
  }
  await cluster.start();
  await cluster.lead('a');
  const write = await connect();
  const startMs = performance.now();
  const sampling = sampleSizes();
  await writeUntil(write, keysCount);
  await writeUntil(write, writesCount / 3);
  await cluster.member(2).kill9();
  await writeUntil(write, (2 * writesCount) / 3);
  await Promise.all([cluster.member(2).start(), writeUntil(write, writesCount), sampling]);
  report((performance.now() - startMs) / 1000);
  assert.equal(failures[0], undefined);
} finally {
  for (const cleanUp of cleanUps) await cleanUp();
  await cluster.kill9();
  rmSync(folder, { recursive: true });
}
