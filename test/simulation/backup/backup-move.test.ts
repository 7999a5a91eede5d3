// A change of --backup-url. The simulated bucket's objects are swapped to stand for each URL's archive.

import assert from 'node:assert/strict';
import { scenarioIn } from './backup-scenario.js';

/** Restarts the members with `url`, where they find `objects`. Returns the previous archive. */
async function move(cluster, url: string, objects = new Map()) {
  const restarted = cluster.restartAll({ backup: cluster.backupOptions({ url }) });
  await cluster.sleep(200);
  const previous = new Map(cluster.bucket.objects);
  cluster.bucket.objects.clear();
  for (const [name, bytes] of objects) cluster.bucket.objects.set(name, bytes);
  await restarted;
  await cluster.sleep(3000);
  // More uploads than a member remembers, and more changes than its buffer keeps.
  await cluster.write('v'.repeat(5000), 70, 1100);
  return previous;
}

function alarmsOf(cluster): string[] {
  const alarms: string[] = [];
  cluster.onLog = (text) => /disappeared|does not continue/.test(text) && alarms.push(text);
  return alarms;
}

scenarioIn('uncompressed', 'a move to an empty URL and back raises no alarm', async (cluster) => {
  await cluster.begin(1);
  await cluster.write('old', 5);
  // The proof of a timeline's end comes from a survey.
  await cluster.sleep(30_000);
  const alarms = alarmsOf(cluster);
  const old = await move(cluster, 'sim://new');
  assert.deepEqual(await cluster.spans(), ['1: 6-76']);
  await move(cluster, 'sim://', old);
  assert.deepEqual(alarms, []);
  assert.equal((await cluster.restore({})).revision, 146);
});

scenarioIn('uncompressed', 'a copied archive continues, and its loss counts', async (cluster) => {
  await cluster.begin(1);
  await cluster.write('old', 5);
  const alarms = alarmsOf(cluster);
  await move(cluster, 'sim://new', new Map(cluster.bucket.objects));
  assert.deepEqual([await cluster.spans(), alarms], [['1: 1-76'], []]);
  await move(cluster, 'sim://new');
  assert.match(alarms.join(), /has disappeared/);
});
