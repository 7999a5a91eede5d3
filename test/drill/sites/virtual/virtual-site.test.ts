// The virtual site runs the real programs, and gives them the behavior of a machine.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Launch, Machine, Process, Site } from '../site.js';
import { virtualSite } from './virtual-site.js';

type Program = Parameters<Machine['start']>[0];

const clientUrl = ({ addresses: [usual] }: Machine) => `http://${usual.host}:${usual.clientPort}`;
const peerUrl = ({ addresses: [usual] }: Machine) => `http://${usual.host}:${usual.peerPort}`;

function memberFlags(machine: Machine, cluster = [machine]) {
  const peers = cluster.map((one) => `${one.name}=${peerUrl(one)}`);
  return `--name=${machine.name} --initial-cluster=${peers} --initial-advertise-peer-urls=${peerUrl(machine)}`;
}

function startMember(machine: Machine, flags: string, how?: Launch) {
  const urls = [
    `--listen-peer-urls=${peerUrl(machine)}`,
    `--listen-client-urls=${clientUrl(machine)}`,
    `--advertise-client-urls=${clientUrl(machine)}`,
  ];
  return machine.start('etcd', [...urls, ...flags.split(' ')], how);
}

async function run(machine: Machine, line: string, how?: Launch) {
  const [program, ...args] = line.split(' ');
  const process = machine.start(program as Program, args, how);
  await process.exited;
  return process;
}

async function succeed(machine: Machine, line: string, how?: Launch) {
  const { exitCode, stdout, stderr } = await run(machine, line, how);
  assert.equal(exitCode, 0, `${line}\n${stdout}${stderr}`);
  return stdout;
}

async function assertFails(process: Process, exitCode: number, message: RegExp) {
  assert.equal(await process.exited, exitCode, process.stderr);
  assert.match(process.stderr, message);
}

/** Returns everything that depends on the seed. */
async function backUpAndRestore(site: Site) {
  const cluster = ['a', 'b', 'c'].map((name) => site.machine(name));
  const [a] = cluster;
  const backup = `--backup-url=${site.backupUrl}`;
  const members = cluster.map((one) =>
    startMember(one, `${memberFlags(one, cluster)} --data-dir=data --wal-dir=wal ${backup}`),
  );
  const etcdctl = `etcdctl --endpoints=${clientUrl(a)}`;
  await succeed(a, `${etcdctl} put key`, { stdin: 'in the snapshot' });
  await succeed(a, `${etcdctl} snapshot save saved.db`);
  await site.client({ endpoints: cluster.map(clientUrl) }).kv.put('key', 'in the backup');
  await site.sleep(30_000);
  const doctor = await succeed(a, `${etcdctl} doctor`);
  for (const member of members) member.kill('SIGTERM');
  for (const member of members) await assertFails(member, 143, /"msg":"closed etcd server"/);

  const [d, e] = [site.machine('d'), site.machine('e')];
  a.copy('saved.db', 'copy.db', d);
  await succeed(d, `etcdutl snapshot restore copy.db --data-dir=data ${memberFlags(d)}`);
  await succeed(e, `etcdutl backup restore ${site.backupUrl} --data-dir=data ${memberFlags(e)}`);
  const values = [];
  for (const one of [d, e]) {
    members.push(startMember(one, `${memberFlags(one)} --data-dir=data`));
    values.push(await succeed(one, `etcdctl --endpoints=${clientUrl(one)} get key`));
  }
  assert.deepEqual(values, ['key\nin the snapshot\n', 'key\nin the backup\n']);
  return [doctor, ...members.map(({ stderr }) => stderr), a.fingerprint('.'), site.nowMs()];
}

test('a cluster is backed up and restored, with the same output for the same seed', async () => {
  const outputs = [];
  for (const seed of [1, 1, 2]) {
    const site = await virtualSite(seed);
    outputs.push(await site.run(() => backUpAndRestore(site)));
  }
  assert.deepEqual(outputs[0], outputs[1]);
  assert.notDeepEqual(outputs[0], outputs[2]);
});

test('processes on one machine share ports, locks and disk space', async () => {
  const site = await virtualSite(3);
  await site.run(async () => {
    const a = site.machine('a');
    const flags = `${memberFlags(a)} --data-dir=data`;
    const save = `etcdctl --endpoints=${clientUrl(a)} snapshot save saved.db`;
    const member = startMember(a, flags);
    await succeed(a, `etcdctl --endpoints=${clientUrl(a)} put key value`);
    await assertFails(startMember(a, `${flags}2`), 1, /address already in use/);
    const defrag = 'etcdutl defrag --data-dir=data';
    await assertFails(await run(a, defrag), 1, /data\/member\/snap\/db: timeout/);
    a.setFull(true);
    await assertFails(await run(a, save), 5, /no space left on device/);
    a.setFull(false);
    await succeed(a, save);
    member.kill('SIGKILL');
    assert.equal(await member.exited, 137);

    const before = a.fingerprint('data');
    a.copy('data', 'copy');
    assert.equal(a.fingerprint('copy'), before);
    await succeed(a, defrag);
    assert.notEqual(a.fingerprint('data'), before);

    const killed = await run(a, defrag, { fault: { call: 'rename', nth: 1, effect: 'kill' } });
    assert.deepEqual([killed.exitCode, killed.hasFaulted], [137, true]);
    // Not a write, because the first may be to the checksum cache, which a member can do without.
    const failing = startMember(a, flags, { fault: { call: 'sync', nth: 1, effect: 'EIO' } });
    await assertFails(failing, 1, /"level":"fatal".*EIO/);
  });
});

test('a run fails if its script cannot end, or a program uses what is not simulated', async () => {
  const idle = await virtualSite(4);
  await assert.rejects(
    idle.run(() => new Promise(() => undefined)),
    /no event is left/,
  );
  const site = await virtualSite(5);
  await assert.rejects(
    site.run(() => run(site.machine('a'), 'etcd --log-outputs=etcd.log')),
    /does not support openSync of node:fs/,
  );
});
