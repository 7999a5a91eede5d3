// The first start on an existing --wal-dir, with a crash at each disk operation.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPrng } from '../../src/host/prng.js';
import { type DiskFaults, NO_DISK_FAULTS } from '../../src/sim/world/disk-faults.js';
import { SimDrive } from '../../src/sim/world/sim-drive.js';
import { newPutRequest } from '../../src/wire/gen/etcdserverpb.js';
import { crash, nameOf, REMAINDERS } from '../harness/crashes/crash-sweep.js';
import { Session } from '../harness/crashes/session.js';

/** Starts a member, writes a key and returns the revision. */
function startAndPut(drive: SimDrive, where: string, faults = NO_DISK_FAULTS): number {
  const session = new Session({ seed: 1, drive, faults, member: { walDir: '/log' } });
  session.start();
  assert.equal(session.gone, undefined, where);
  const message = newPutRequest({ key: 'k' });
  return session.answerTo({ kind: 'put', message }).message.header?.revision ?? 0;
}

test('a member recovers from any crash while it creates its WAL on a volume', () => {
  const drive = new SimDrive();
  drive.makeDirectory('/log/lost+found');
  let crashes = 0;
  const see: DiskFaults['see'] = (operation, moment) => {
    if (!operation.path.startsWith('/log') || moment === 'before') return;
    for (const remainder of REMAINDERS) {
      const where = `${nameOf(operation, moment)}, unsynced ${remainder}`;
      const prng = createPrng(crashes++);
      const copy = drive.copy();
      crash(copy, prng, { operation, moment, remainder });
      const revision = startAndPut(copy, where);
      copy.crash(prng, { underWay: 'none', done: 'none' });
      assert.equal(startAndPut(copy, where), revision + 1, where);
      assert.ok(copy.tree.find('/log/lost+found'), where);
    }
  };
  startAndPut(drive, 'first start', { judge: () => undefined, see });
  assert.ok(crashes > 30);
  drive.crash(createPrng(0), { underWay: 'none', done: 'none' });
  assert.equal(startAndPut(drive, 'restart'), 3);
});
