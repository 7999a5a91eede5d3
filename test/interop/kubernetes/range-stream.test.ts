// kube-apiserver 1.37 lists by RangeStream. It falls back to Range without an error, so the test
// checks the member's metrics.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startServer } from '../../harness/built-server.js';
import { temporaryFolder } from '../../harness/folders.js';
import { ApiServer, CONFIG_MAPS } from '../../harness/kube-apiserver.js';
import { KUBERNETES_1_37, rangeStreamCount } from '../../harness/kubernetes-releases.js';

const program = KUBERNETES_1_37.findProgram();
const skip = !program && 'needs kube-apiserver';
/** Together, they exceed the 2 MiB of one message several times. */
const NAMES = [...'abcdefghijkl'];
const textOf = (name) => name.repeat(600_000);

test('kube-apiserver 1.37 lists by RangeStream, in several messages', { skip }, async (t) => {
  const member = await startServer(t);
  const start = (flags) =>
    ApiServer.start(t, temporaryFolder(t, 'range-stream'), member.clientUrl, flags, program);
  const assertListed = async (api, query) => {
    const { items } = JSON.parse((await api.call('GET', CONFIG_MAPS + query)).text);
    const intact = items.filter(({ metadata, data }) => data.text === textOf(metadata.name));
    assert.deepEqual(
      intact.map(({ metadata }) => metadata.name),
      NAMES,
    );
  };
  const surplusMessages = async () =>
    (await rangeStreamCount(member, 'msg_sent')) - (await rangeStreamCount(member, 'started'));

  const uncached = await start({ 'watch-cache-sizes': 'configmaps#0' });
  for (const name of NAMES)
    await uncached.call('POST', CONFIG_MAPS, { metadata: { name }, data: { text: textOf(name) } });
  const beforeList = await surplusMessages();
  await assertListed(uncached, '');
  await uncached.kill();
  const afterList = await surplusMessages();
  assert.ok(afterList >= beforeList + 2, 'a list without the watch cache is streamed');

  await assertListed(await start({}), '?resourceVersion=0');
  assert.ok((await surplusMessages()) >= afterList + 2, 'the watch cache is filled from a stream');
});
