// `npm run bench -- soak`: clientv3 and grpc-js on long-lived connections to three members with TLS,
// authentication, compaction and backup. Fails on any error, reconnect or election, and on growing
// memory or descriptors. Needs Go and OpenSSL.
//
//   --minutes N   30. In less than ten, memory is still warming up and can fail the run.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Client } from '../../src/client/client.js';
import { Authority } from '../../test/harness/authority.js';
import { foundersIn } from '../../test/harness/cluster-processes.js';
import type { MemberProcess } from '../../test/harness/member-process.js';
import { findInteropProgram, OUR_ETCD } from '../../test/harness/oracles.js';
import { dataFolder, parseFlags } from '../load/command-line.js';
import type { Figures } from '../load/figures-table.js';
import { loadWithGrpcJs } from '../load/grpc-js-load.js';
import { memoryBytes } from '../load/process-figures.js';
import { mediansOf } from '../load/scene-bench.js';

const ACCOUNT = { name: 'soak', password: 'secret' };
const SAMPLES = 120;
/** How far the median of the last quarter may exceed that of the second. */
const GROWTH_MAX = { memory: 1.15, descriptors: 8 };
const TROUBLE =
  /"level":"(error|fatal)"|became (pre-)?candidate|lost TCP streaming|closed a connection/;

const { values } = parseFlags({ options: { minutes: { type: 'string', default: '30' } } });
const durationMs = Number(values.minutes) * 60_000;
assert.ok(durationMs >= 60_000, '--minutes must be at least 1');
const program = findInteropProgram('soak') ?? assert.fail('the soak needs Go');
const run = promisify(execFile);
const folder = dataFolder();
const backupUrl = `file://${folder}/backup`;
const authority = new Authority(join(folder, 'ca'));
const binaries = [OUR_ETCD, OUR_ETCD, OUR_ETCD];
const cluster = await foundersIn(folder, { binaries, peerScheme: 'https' });
const secureUrl = ({ clientUrl }: MemberProcess): string => clientUrl.replace('http', 'https');

/** Returns the members with the leader first. */
async function start(): Promise<MemberProcess[]> {
  const extensions = ['subjectAltName=IP:127.0.0.1,DNS:localhost'];
  const { cert, key } = authority.issue('member', { subject: '/CN=member', extensions });
  mkdirSync(join(folder, 'backup'));
  await cluster.start(
    [
      ...[`--cert-file=${cert}`, `--key-file=${key}`],
      ...[`--peer-cert-file=${cert}`, `--peer-key-file=${key}`],
      ...['--peer-client-cert-auth', `--peer-trusted-ca-file=${authority.cert}`],
      ...['--auto-compaction-retention=20s', `--backup-url=${backupUrl}`],
      ...['--backup-snapshot-interval=2m', '--backup-retention=5m'],
    ],
    // The harness probes without TLS.
    cluster.members.map((one) => [`--listen-client-urls=${one.clientUrl},${secureUrl(one)}`]),
  );
  const leader = await cluster.leader();
  await using client = new Client({ endpoints: leader.clientUrl, timeoutMs: 60_000 });
  const { auth } = client.rpc;
  for (const name of ['root', ACCOUNT.name]) {
    await auth.userAdd({ ...ACCOUNT, name });
    await auth.roleAdd({ name });
    await auth.userGrantRole({ user: name, role: name });
  }
  const perm = { permType: 2, key: '/soak/', rangeEnd: '/soak0' };
  await auth.roleGrantPermission({ name: ACCOUNT.name, perm });
  await auth.authEnable();
  return [leader, ...cluster.members.filter((member) => member !== leader)];
}

async function observe(member: MemberProcess): Promise<Figures[]> {
  const { pid = 0, logBytes } = member;
  const samples: Figures[] = [];
  while (samples.length < SAMPLES) {
    await pause(durationMs / SAMPLES, undefined, { ref: false });
    const lines = member.logFrom(logBytes).split('\n');
    assert.equal(
      lines.find((line) => TROUBLE.test(line)),
      undefined,
    );
    const descriptors = readdirSync(`/proc/${pid}/fd`).length;
    samples.push({ memory: Math.round(memoryBytes(pid, 'RssAnon') / 2 ** 20), descriptors });
  }
  assert.match(member.logText, /finished scheduled compaction/);
  return [0, 1, 2, 3].map(() => mediansOf(samples.splice(0, SAMPLES / 4)));
}

const ending = new AbortController();
try {
  const members = await start();
  const go = run(program, [
    authority.cert,
    ACCOUNT.name,
    ACCOUNT.password,
    ...members.map(secureUrl),
  ]);
  ending.signal.addEventListener('abort', () => go.child.stdin?.end());
  go.child.stderr?.pipe(process.stderr);
  const caPem = readFileSync(authority.cert);
  const loads = members.flatMap(({ clientPort }) =>
    [
      { workers: 1, pauseMs: 10 },
      { workers: 16, pauseMs: 500 },
    ].map((pattern) =>
      loadWithGrpcJs(
        { address: `127.0.0.1:${clientPort}`, caPem, account: ACCOUNT },
        pattern,
        ending.signal,
      ),
    ),
  );
  const observed = Promise.all(members.map(observe)).finally(() => ending.abort());
  const [quarters, { stdout }, ...counts] = await Promise.all([observed, go, ...loads]);
  const calls: Figures = { ...JSON.parse(stdout), 'grpc-js': counts.reduce((a, b) => a + b) };
  for (const [kind, count] of Object.entries(calls))
    console.log(`${kind}: ${count} (${Math.round((1000 * count) / durationMs)} per second)`);
  for (const [at, all] of quarters.entries()) {
    const listed = (name: string): string => all.map((quarter) => quarter[name]).join(', ');
    console.log(
      `${members[at].name}, by quarter: ${listed('memory')} MiB; ${listed('descriptors')} descriptors`,
    );
  }
  await cluster.kill9();
  console.log((await run(`${OUR_ETCD}utl`, ['backup', 'verify', backupUrl])).stdout.trim());
  for (const [, second, , last] of quarters) {
    assert.ok(last.memory <= GROWTH_MAX.memory * second.memory, 'memory grows');
    assert.ok(last.descriptors <= GROWTH_MAX.descriptors + second.descriptors, 'descriptors grow');
  }
  console.log('passed: no error, reconnect, election or growth');
} finally {
  ending.abort();
  await cluster.kill9();
}
