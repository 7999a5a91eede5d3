// What an operator does to a cluster before and during a switch.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { startCluster } from '../../../harness/cluster-processes.js';
import { eventually } from '../../../harness/eventually.js';
import { OUR_ETCD, ROOT } from '../../../harness/oracles.js';

const QUICK = [
  '--heartbeat-interval=50',
  '--election-timeout=500',
  '--strict-reconfig-check=false',
];
export const run = promisify(execFile);
export const etcdctl = (member, ...args) =>
  run(join(ROOT, 'bin', 'etcdctl'), [
    `--endpoints=${member.clientUrl}`,
    '--command-timeout=30s',
    ...args,
  ]);

export async function start(t, binaries, flags = []) {
  const cluster = await startCluster(t, { binaries, flags: [...QUICK, ...flags] });
  await untilUpgraded(cluster.members);
  return cluster;
}

export async function versionsOf(member) {
  return (await fetch(`${member.peerUrl}/version`)).json();
}

/** Waits until the cluster version is that of the members. */
export async function untilUpgraded(members) {
  for (const member of members)
    await eventually(async () => {
      const { etcdserver, etcdcluster } = await versionsOf(member);
      assert.equal(etcdcluster.slice(0, 3), etcdserver.slice(0, 3));
    });
}

export async function v3(member, path, request = {}, token = undefined) {
  const response = await fetch(`${member.clientUrl}/v3/${path}`, {
    method: 'POST',
    body: JSON.stringify(request),
    headers: { Connection: 'close', ...(token && { Authorization: token }) },
  });
  const body = await response.json();
  assert.equal(response.status, 200, `${path}: ${JSON.stringify(body)}`);
  return body;
}

export async function v2(member, method, target, options = {}) {
  const headers = { Connection: 'close', ...options.headers };
  const response = await fetch(`${member.clientUrl}/v2/${target}`, { ...options, method, headers });
  return { status: response.status, ...JSON.parse((await response.text()) || '{}') };
}

export async function enableAuthentication(member) {
  await v3(member, 'auth/user/add', { name: 'root', password: 'secret' });
  await v3(member, 'auth/role/add', { name: 'root' });
  await v3(member, 'auth/user/grant', { user: 'root', role: 'root' });
  await v3(member, 'auth/enable');
}

export async function membersOf(member) {
  return (await fetch(`${member.peerUrl}/members`, { headers: { Connection: 'close' } })).text();
}

/** Raft drops a change that follows another too closely, so it is repeated until it has happened. */
export function reconfigure(member, verb, request, happened) {
  return eventually(async () => {
    if (!happened(await membersOf(member))) await v3(member, `cluster/member/${verb}`, request);
  });
}

export async function idAt(member, peerUrl) {
  return new RegExp(`"id":(\\d+),"peerURLs":\\["${peerUrl}"`).exec(await membersOf(member))[1];
}

/** As kubeadm does: first as a learner. */
export async function addMember(cluster, name, { binary, flags = [], isLearner = true } = {}) {
  const first = cluster.member(0);
  const member = await cluster.joining(name);
  const { peerUrl } = member;
  member.useBinary(binary ?? first.binary);
  member.lastingFlags.push(...QUICK, ...flags);
  await reconfigure(first, 'add', { peerURLs: [peerUrl], isLearner }, (all) =>
    all.includes(peerUrl),
  );
  for (const other of cluster.members.slice(0, -1)) await eventually(() => idAt(other, peerUrl));
  member.spawn();
  const ID = await idAt(first, peerUrl);
  await reconfigure(first, 'promote', { ID }, (all) => !all.includes('isLearner'));
  await member.untilServing();
  return member;
}

export async function swap(member, binary, flags = []) {
  await member.stop();
  member.useBinary(binary);
  await member.start(flags);
}

/** Stops the member and returns the report of `etcdutl check`, which must change nothing. */
export async function check(member, ...flags) {
  await member.stop();
  const before = filesOf(member);
  const args = ['check', `--data-dir=${member.dataDir}`, '-w', 'json', ...flags];
  const result = await run(join(ROOT, 'bin', 'etcdutl'), args).catch((error) => error);
  assert.notEqual(result.stdout, '', result.stderr);
  const report = JSON.parse(result.stdout);
  assert.equal(result.code ?? 0, report.wouldStart ? 0 : 1);
  assert.deepEqual(filesOf(member), before);
  return report;
}

/** Both the check and the start must refuse. The member is left stopped, with its old binary. */
export async function assertRefused(member, reason, flags = []) {
  const { binary } = member;
  await member.stop();
  const before = filesOf(member);
  member.useBinary(OUR_ETCD);
  member.spawn(flags);
  assert.equal((await member.ended(30_000)).code, 1);
  const { error } = JSON.parse(member.logText.trimEnd().split('\n').at(-1));
  assert.match(error, reason);
  assert.deepEqual(filesOf(member), before);
  assert.equal((await check(member, ...flags)).reason, error);
  member.useBinary(binary);
}

function filesOf({ dataDir }) {
  return readdirSync(dataDir, { recursive: true }).map((name) => {
    const { size, mtimeNs } = statSync(join(dataDir, name), { bigint: true });
    return `${name} ${size} ${mtimeNs}`;
  });
}
