// The compaction of "The database is full" beside a client that has stopped reading.

import assert from 'node:assert/strict';
import { story } from './stage.js';

async function freezeWatcher(stage) {
  const [a] = stage.hosts('a');
  await stage.bootstrap([a]);
  const { kv } = stage.site.client({ endpoints: [a.clientUrl] });
  for (let count = 0; count < 40; count++) await kv.put(`k${count}`, new Uint8Array(1_000_000));
  const args = [`--endpoints=${a.clientUrl}`, 'watch', '--prefix', '--prev-kv', 'k'];
  const watcher = a.machine.start('etcdctl', args);
  await stage.site.sleep(1000);
  watcher.kill('SIGSTOP');
  await a.run('etcdctl del --prefix k');
  const { revision } = await kv.put('last', '');
  return { a, revision };
}

story('a physical compaction outlasts a watcher that froze in a large delete', async (stage) => {
  const { a, revision } = await freezeWatcher(stage);
  const startMs = stage.site.nowMs();
  assert.match(await a.run(`etcdctl compaction --physical ${revision}`), /^compacted revision/);
  assert.ok(stage.site.nowMs() - startMs > 5000, 'it has waited for the watcher');
});

story('it still times out if the member is frozen or down', async (stage) => {
  const [a] = stage.hosts('a');
  await stage.bootstrap([a]);
  for (const signal of ['SIGSTOP', 'SIGKILL']) {
    a.process.kill(signal);
    const args = [`--endpoints=${a.clientUrl}`, 'compaction', '--physical', '1'];
    const command = a.machine.start('etcdctl', args);
    await stage.site.sleep(10_000);
    assert.equal(command.exitCode, 1);
  }
});

story('it times out if the member hangs after its first response', async (stage) => {
  const { a, revision } = await freezeWatcher(stage);
  // A member with a hung disk responds to keepalives.
  const line = `--endpoints=${a.clientUrl} --keepalive-time=1h compaction --physical ${revision}`;
  const command = a.machine.start('etcdctl', line.split(' '));
  await stage.site.sleep(2000);
  a.process.kill('SIGSTOP');
  await stage.site.sleep(25_000);
  assert.equal(command.exitCode, undefined);
  await stage.site.sleep(10_000);
  assert.equal(command.exitCode, 1);
  assert.match(command.stderr, /context deadline exceeded/);
});
