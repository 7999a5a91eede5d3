// The gRPC proxy in front of a member with authentication, and with raised size limits.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OUR_ETCD, startServer } from '../../harness/built-server.js';
import { GO_ETCD, goEtcdctl, skip } from '../../harness/go-etcd.js';
import { clientOf } from '../../harness/open-client.js';
import { startProxy } from '../../harness/proxy-process.js';

for (const [name, binary] of Object.entries({ 'etcd-ts': OUR_ETCD, 'Go etcd': GO_ETCD })) {
  test(`health probes need no login at a member of ${name}`, { skip }, async (t) => {
    const member = await startServer(t, { binary, flags: ['--bcrypt-cost=4'] });
    goEtcdctl(member, 'user', 'add', 'root:secret');
    goEtcdctl(member, 'user', 'grant-role', 'root', 'root');
    goEtcdctl(member, 'auth', 'enable');
    const proxy = await startProxy(t, OUR_ETCD, {
      kind: 'grpc-proxy',
      endpoints: [member.clientUrl],
    });
    const statuses = () =>
      Promise.all(
        ['/health', '/proxy/health'].map(async (path) => (await fetch(proxy.url + path)).status),
      );
    assert.deepEqual(await statuses(), [200, 200]);
    // A second voter that never starts takes the quorum.
    goEtcdctl(member, '--user=root:secret', 'member', 'add', 'b', `--peer-urls=${proxy.url}`);
    assert.deepEqual(await statuses(), [503, 503]);
  });
}

test('requests up to --max-send-bytes pass, in both directions', async (t) => {
  const member = await startServer(t, { flags: ['--max-request-bytes=10000000'] });
  const flags = ['--max-send-bytes=6000000'];
  const proxy = await startProxy(t, OUR_ETCD, {
    kind: 'grpc-proxy',
    endpoints: [member.clientUrl],
    flags,
  });
  const { kv } = clientOf(t, { clientUrl: proxy.url });
  const watch = clientOf(t, { clientUrl: proxy.url }).watch('k');
  await watch.begun;
  await kv.put('k', Buffer.alloc(5_000_000));
  assert.equal((await kv.get('k')).value.length, 5_000_000);
  const { value } = await watch[Symbol.asyncIterator]().next();
  assert.equal(value.events[0].kv.value.length, 5_000_000);
  await assert.rejects(kv.put('k', Buffer.alloc(7_000_000)), /larger than max .* 6000000/);
});
