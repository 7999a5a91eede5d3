// The maintenance benchmark's "keys lost" counts exactly the acknowledged keys that are missing.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { countLostKeys } from '../../../bench/load/lost-keys.js';
import { OpenLoad } from '../../../bench/load/open-load.js';
import { PUT_RANDOM } from '../../../bench/load/requests.js';
import { startEtcd } from '../../../src/embed/etcd.js';
import { decodePutRequest } from '../../../src/wire/gen/etcdserverpb.js';

test('unacknowledged keys neither count as lost nor hide a lost key', async (t) => {
  const etcd = await startEtcd();
  t.after(() => etcd.stop());
  const keys: string[] = [];
  let responses = 0;
  const load = new OpenLoad(Number(new URL(etcd.endpoints[0] ?? '').port), {
    connections: 2,
    perSecond: 500,
    request: PUT_RANDOM(),
    tally: {
      answered: () => responses++,
      acknowledged: (message) => keys.push(decodePutRequest(message).key),
      lost: assert.fail,
    },
  });
  while (responses < 20) await pause(10);
  load.close();
  assert.equal(new Set(keys).size, responses);

  await etcd.client.kv.put('unacknowledged', '');
  assert.equal(await countLostKeys(etcd.client, keys), 0);
  await etcd.client.kv.delete(Buffer.from(keys[0] ?? '', 'latin1'));
  assert.equal(await countLostKeys(etcd.client, keys), 1);
});
