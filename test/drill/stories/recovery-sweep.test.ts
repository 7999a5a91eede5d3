// `etcdutl recover` is killed, loses power or meets a disk error at each write, sync and rename.
// Afterwards the directory is whole, or no member starts on it and the same command succeeds.

import assert from 'node:assert/strict';
import { recoverLine } from './recoveries.js';
import { story } from './stage.js';
import { countFrom } from '../../harness/run-settings.js';

const EFFECTS = ['power-loss', 'EIO', 'kill', 'ENOSPC'];
const EFFECTS_PER_CALL = countFrom('EFFECTS_PER_CALL', 1, { deep: EFFECTS.length });

async function assertWhole(host) {
  await host.stage.start([host]);
  assert.equal(await host.get('key'), 'value');
  await host.stop('SIGKILL');
}

/** Returns false if the command makes fewer calls. */
async function interrupt(host, line, fault) {
  const { machine } = host;
  machine.remove('data');
  const process = machine.start('etcdutl', line.split(' ').slice(1), { fault });
  const exitCode = await process.exited;
  const where = `${JSON.stringify(fault)}: ${process.stderr}`;
  assert.ok(exitCode === 0 || process.hasFaulted, where);
  const files = machine.list('data');
  if (exitCode === 1) assert.deepEqual(files, [], where);
  else assert.ok(exitCode === 0 || exitCode === 137, where);
  assert.doesNotMatch(process.stderr, /^ +at /m, where);
  if (exitCode !== 0 && files.length === 0) return process.hasFaulted;
  if (exitCode !== 0 && !files.includes('member/snap/db')) {
    host.start();
    await host.refuses(/unfinished restore/);
    await host.run(line);
  }
  await assertWhole(host);
  return process.hasFaulted;
}

for (const kind of ['old', 'saved.db', 'the archive']) {
  story(`an interrupted recovery from ${kind} leaves nothing that starts`, async (stage) => {
    const [host] = stage.hosts('a');
    const { backupUrl } = stage.site;
    await stage.start([host], `--data-dir=old --backup-url=${backupUrl}`);
    await host.run('etcdctl put key value');
    await host.run('etcdctl snapshot save saved.db');
    await stage.site.sleep(15_000);
    await host.stop();
    const line = recoverLine(host, kind === 'the archive' ? backupUrl : kind);
    // The sources lose their unsynced files now, and must not change afterwards.
    await interrupt(host, line, { call: 'write', nth: 1, effect: 'power-loss' });
    const before = host.machine.fingerprint('old');
    let count = 0;
    for (const call of ['write', 'sync', 'rename']) {
      for (let nth = 1, hasFaulted = true; hasFaulted; nth++) {
        for (let i = 0; i < EFFECTS_PER_CALL; i++) {
          const effect = EFFECTS[count++ % EFFECTS.length];
          hasFaulted = await interrupt(host, line, { call, nth, effect });
        }
      }
    }
    assert.ok(count > 15, `${count} faults`);
    assert.equal(host.machine.fingerprint('old'), before);
  });
}
