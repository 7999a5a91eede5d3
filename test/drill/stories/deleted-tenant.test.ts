// An operator deletes a tenant by mistake, and follows the advice of the commands.

import assert from 'node:assert/strict';
import { story } from './stage.js';
import { APP, follow, openShop, ROOT, restoreAsAdvised, VIEWER } from './tenants.js';

for (const token of ['simple', 'jwt,sign-method=HS256,priv-key=secret']) {
  story(`the commands that tenant delete prints undo it (${token})`, async (stage) => {
    const [a] = stage.hosts('a');
    a.machine.write('secret', Buffer.from('s'.repeat(32)));
    await stage.start([a], `--bcrypt-cost=4 --auth-token=${token}`);
    await openShop(a);
    const before = await a.run(`${ROOT} tenant get shop`);
    assert.match(before, /Read-only: viewer\n/);
    const { tenant } = JSON.parse(await a.run(`${ROOT} tenant get shop -w json`));
    assert.deepEqual([tenant.users, tenant.readers], [['app', 'viewer'], ['viewer']]);
    for (let round = 0; round < 2; round++) {
      const [, lease] = (await a.run(`${APP} lease grant 600`)).split(' ');
      await a.run(`${APP} put lock held --lease=${lease}`);
      await follow(a, await a.run(`${ROOT} tenant delete shop`));
      assert.equal(await a.run(`${ROOT} tenant get shop`), before);
      assert.equal(await a.run(`${VIEWER} get a z --print-value-only`), 'a\nb\nc');
    }
  });
}

for (const isAddedAgain of [false, true]) {
  story(`a rollback writes no orphans (added again: ${isAddedAgain})`, async (stage) => {
    const [a] = stage.hosts('a');
    await stage.start([a], '--bcrypt-cost=4');
    await openShop(a);
    await a.run(`${ROOT} tenant delete shop`);
    if (isAddedAgain) await a.run(`${ROOT} tenant add shop`);
    await restoreAsAdvised(a, 'rollback __tenants/shop/ --revision=4 --yes');
  });
}
