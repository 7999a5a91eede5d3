// The compaction of "The database is full" beside a client that has stopped reading.

import assert from 'node:assert/strict';
import { story } from './stage.js';

story('a physical compaction outlasts a watcher that froze in a large delete', async (stage) => {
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
