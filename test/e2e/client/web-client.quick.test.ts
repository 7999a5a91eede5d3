// The unary calls and the errors of `etcd-ts/web`, from source and from both bundles.

import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { test } from 'node:test';
import * as bundle from 'etcd-ts/web';
import * as source from '../../../src/client/web/web.js';
import { startEtcd } from '../../../src/embed/etcd.js';

const required = createRequire(import.meta.url)('etcd-ts/web');

for (const [name, { Client }] of Object.entries({ source, bundle, required })) {
  test(name, async (t) => {
    const etcd = await startEtcd();
    t.after(() => etcd.stop());
    using client = new Client({ endpoints: etcd.endpoints, timeoutMs: 60_000 });
    const text = '配置'.repeat(5000);
    await client.kv.put(text, text, { ttlSeconds: 300 });
    assert.deepEqual(
      (await client.kv.get(text)).toJSON(),
      (await etcd.client.kv.get(text)).toJSON(),
    );
    assert.deepEqual(
      [await client.kv.increment('n', 2), await client.kv.increment('n', -3)],
      [2n, -1n],
    );

    for (const endpoints of [[], '', 'unix:///a', 5]) {
      assert.throws(() => new Client({ endpoints }), /TypeError: etcdclient: options.endpoints/);
    }
    await assert.rejects(client.call('../metrics'), TypeError);
    await assert.rejects(client.call('lease/revoke', { ID: 2n ** 60n }), {
      reason: 'leaseNotFound',
    });
    await assert.rejects(client.call('kv/range', {}, { signal: AbortSignal.abort() }), {
      name: 'AbortError',
    });
    using misdirected = new Client({ endpoints: `${etcd.endpoints[0]}/wrong`, timeoutMs: 60_000 });
    await assert.rejects(misdirected.kv.get('a'), /wrong\/v3\/kv\/range responded with HTTP 404/);

    await etcd.stop();
    await assert.rejects(client.kv.put('a', ''), { reason: 'unavailable' });
    await assert.rejects(
      client.kv.get('a', { timeoutMs: 1500 }),
      ({ reason, cause }) => reason === 'deadlineExceeded' && /fetch failed/.test(cause.message),
    );
  });
}
