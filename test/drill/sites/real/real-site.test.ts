// The real site starts programs, injects faults, fills volumes, switches users and cleans up.

import assert from 'node:assert/strict';
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { until } from '../../../harness/eventually.js';
import { requireTool } from '../../../harness/required-tools.js';
import type { Launch, Machine, Process } from '../site.js';
import { IS_ROOT, SERVICE_USER } from './programs.js';
import { realSite } from './real-site.js';

const skip = requireTool('strace') || requireTool('setpriv') || requireTool('root', IS_ROOT);

function startMember(machine: Machine, how?: Launch): Process {
  const { host, clientPort, peerPort } = machine.addresses[0];
  const [client, peer] = [`http://${host}:${clientPort}`, `http://${host}:${peerPort}`];
  const args = [
    ...['--data-dir=data', `--listen-client-urls=${client}`, `--advertise-client-urls=${client}`],
    ...[`--listen-peer-urls=${peer}`, `--initial-advertise-peer-urls=${peer}`],
    `--initial-cluster=default=${peer}`,
  ];
  return machine.start('etcd', args, how);
}

async function serve(machine: Machine, how?: Launch): Promise<Process> {
  const member = startMember(machine, how);
  await until(() => /ready to serve/.test(member.stderr) || member.exitCode !== undefined);
  assert.equal(member.exitCode, undefined, member.stderr);
  return member;
}

test('a real site runs programs with faults, and leaves nothing behind', { skip }, async (t) => {
  const site = await realSite(['current']);
  const machine = site.machine('a');
  const survivor = await site.run(async () => {
    assert.throws(() => machine.start('etcd', []), /needs --listen-client-urls/);
    assert.throws(() => machine.read('../../../other'), /outside the site/);

    const member = await serve(machine, { fault: { call: 'rename', nth: 999, effect: 'kill' } });
    assert.equal(await machine.start('etcdctl', ['put', 'k'], { stdin: 'v' }).exited, 0);
    const save = ['snapshot', 'save', 'saved.db'];
    // The member would stop if its commit of that put found the disk full.
    await site.sleep(1000);
    machine.setFull(true);
    const full = machine.start('etcdctl', save);
    assert.notEqual(await full.exited, 0);
    assert.match(full.stderr, /no space left/i);
    machine.setFull(false);
    assert.equal(await machine.start('etcdctl', save).exited, 0);
    member.kill('SIGKILL');
    assert.deepEqual([await member.exited, member.hasFaulted], [137, false]);

    const restore = ['snapshot', 'restore', 'saved.db', '--data-dir'];
    const failed = machine.start('etcdutl', [...restore, 'failed'], {
      fault: { call: 'write', nth: 1, effect: 'EIO' },
    });
    const killed = machine.start('etcdutl', [...restore, 'killed'], {
      fault: { call: 'sync', nth: 1, effect: 'kill' },
    });
    assert.deepEqual([await failed.exited, failed.hasFaulted], [1, true]);
    assert.match(failed.stderr, /input\/output error|EIO/i);
    assert.deepEqual([await killed.exited, killed.hasFaulted], [137, true]);

    const before = machine.fingerprint('data');
    if (!site.capabilities.has('users')) {
      t.diagnostic('skipped: the service user, who cannot read this checkout');
      return serve(machine);
    }
    const refused = startMember(machine, { asServiceUser: true });
    assert.equal(await refused.exited, 1);
    assert.match(refused.stderr, /EACCES; etcd runs as .*uid 65534/);
    assert.equal(machine.fingerprint('data'), before);
    machine.giveToServiceUser('data');
    assert.notEqual(machine.fingerprint('data'), before);
    assert.equal(statSync(join(machine.home, 'data/member/snap/db')).uid, SERVICE_USER.uid);
    return serve(machine, { asServiceUser: true });
  });
  assert.equal(survivor.exitCode, 137);
  assert.equal(existsSync(machine.home), false);
});
