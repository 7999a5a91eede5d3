// After kill -9, the last acknowledged write is only in the WAL, beyond its stored commit index.

import assert from 'node:assert/strict';
import { overwrite, recoverInPlace, recoverOn } from './recoveries.js';
import { story } from './stage.js';

story('each pair of sources keeps the entries beyond the commit index', async (stage) => {
  const [a, spare] = stage.hosts('ab');
  const { backupUrl } = stage.site;
  await stage.bootstrap([a]);
  await a.run(`etcdctl put first only-in-the-database${'.'.repeat(9000)}`);
  for (const key of 'vwxyz') await a.run(`etcdctl put ${key} ${'.'.repeat(3000)}`);
  await a.stop();
  // The new WAL lacks those writes, so it cannot repair a damaged database by itself.
  a.flags = `--backup-url=${backupUrl}`;
  await recoverInPlace(a);
  await a.run('etcdctl put key committed');
  await stage.site.sleep(15_000);
  await a.run('etcdctl snapshot save saved.db');
  const copy = (from, to) => a.machine.copy(from, to, spare.machine);
  copy('saved.db', 'saved.db');
  copy('data', 'older');
  await a.run('etcdctl put key acknowledged');
  await a.stop('SIGKILL');
  for (const name of ['killed', 'damaged']) copy('data', name);
  overwrite(spare, 'damaged/member/snap/db', 'only-in-the-database');

  const assertRecovers = async (sources, value) => {
    await recoverOn(spare, sources);
    assert.equal(await spare.get('key'), value, sources);
    assert.match(await spare.get('first'), /^only-in-the-database/, sources);
    await spare.stop();
    spare.machine.remove('data');
  };
  await assertRecovers('killed', 'acknowledged');
  await assertRecovers('killed/member/snap/db', 'committed');
  for (const other of ['older', 'saved.db', 'older/member/snap/db', backupUrl]) {
    await assertRecovers(other, 'committed');
    for (const killed of ['killed', 'damaged'])
      for (const sources of [`${killed} ${other}`, `${other} ${killed}`])
        await assertRecovers(sources, 'acknowledged');
  }
});
