// `undo` for tenants, its operands, and `--time` as a duration.

import assert from 'node:assert/strict';
import { story } from './stage.js';
import { APP, openShop, ROOT, refusal, restoreAsAdvised, VIEWER } from './tenants.js';

story('a tenant undoes its own delete, and sees no other', async (stage) => {
  const [a] = stage.hosts('a');
  await stage.start([a], '--bcrypt-cost=4');
  await openShop(a);
  await a.run(`${APP} del a c`);
  await a.run(`${ROOT} put a root`);
  await a.run(`${ROOT} del a`);
  assert.match(await a.run(`${APP} undo a`), /^revision 5 deleted "a" \(2 B\)\nto preview/);
  assert.match(await a.run(`${APP} undo 7 --yes`), /^no key under "" is affected by revision 7/);
  await refusal(a, `${VIEWER} undo 5 --yes`, /permission denied/);
  await a.run(`${APP} undo 5 --yes`);
  assert.equal(await a.run(`${VIEWER} get a z --print-value-only`), 'a\nb\nc');
});

story('an undo writes no keys for a deleted tenant', async (stage) => {
  const [a] = stage.hosts('a');
  await stage.start([a], '--bcrypt-cost=4');
  await openShop(a);
  await a.run(`${ROOT} tenant delete shop`);
  await restoreAsAdvised(a, 'undo 5 --yes');
});

story('undo rejects operands that it would have to guess', async (stage) => {
  const [a] = stage.hosts('a');
  for (const [operands, cause] of [
    ['', /takes a prefix, or a revision/],
    ['app/ 5', /takes a prefix, or a revision/],
    ['5 a b', /takes a prefix, or a revision/],
    ['app/ --yes', /--yes requires a revision/],
    ['0', /0 is not a valid revision/],
    ['9..5', /9\.\.5 is not a valid revision/],
    ['3..', /3\.\. is not a valid revision/],
    ['3...5', /is not a valid revision/],
    ['9007199254740993', /is not a valid revision/],
    ['5 --timeline=1', /--timeline requires --from-backup/],
  ])
    await refusal(a, `etcdctl undo ${operands}`, cause);
});

story('--time takes a duration', async (stage) => {
  const [a] = stage.hosts('a');
  const { site } = stage;
  await stage.start([a], `--backup-url=${site.backupUrl}`);
  for (const write of ['put k/a old', 'put k/b old', 'del k/a', 'put k/b new', 'put k/c new']) {
    await a.run(`etcdctl ${write}`);
    await site.sleep(20_000);
  }
  const rollback = `etcdctl rollback k/ --from-backup=${site.backupUrl}`;
  assert.deepEqual((await a.run(`${rollback} --time 1m10s`)).split('\n').slice(-2), [
    'nothing was written; replace --time with --revision 3 and add --yes to roll back to revision 3',
    '1 to create, 1 to change, 1 to delete, 0 skipped, 0 unchanged',
  ]);
  const restore = `etcdutl backup restore ${site.backupUrl} --data-dir=restored --time=50s`;
  assert.match(await a.run(restore), /restored revision 4 /);
  for (const time of ['5', '-5m', '1d'])
    await refusal(a, `${rollback} --time=${time}`, /or a positive duration such as 5m/);
});
