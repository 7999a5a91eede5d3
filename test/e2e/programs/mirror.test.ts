// `etcdctl make-mirror` between two servers: everything first, then each change.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { Client, put } from '../../../src/client/client.js';
import { ROOT } from '../../harness/oracles.js';
import { newMember } from '../../harness/built-server.js';
import { temporaryFolder } from '../../harness/folders.js';

const KEYS = 2500;

test('a mirror has all keys of the prefix, and follows', async (t) => {
  const folder = temporaryFolder(t, 'mirror');
  const members = ['from', 'to'].map((name) => newMember(t, { dataDir: join(folder, name) }));
  await Promise.all(members.map((member) => member.start()));
  const [from, to] = members.map((member) => new Client({ endpoints: member.clientUrl }));
  assert.ok(from !== undefined && to !== undefined);
  t.after(() => [from, to].forEach((client) => client.close()));
  // More than two pages of 1000.
  for (let at = 0; at < KEYS; at += 100) {
    const keys = Array.from({ length: 100 }, (_, i) => `a/${at + i}`);
    await from.kv.txn({ then: keys.map((key) => put(key, `value of ${key}`)) });
  }
  await from.kv.put('b/other', 'stays');
  const changes = to.watch({ prefix: '' }, { fromRevision: 2 });
  const mirror = spawn(join(ROOT, 'bin', 'etcdctl'), [
    ...['--endpoints', members[0]?.clientUrl ?? '', 'make-mirror', members[1]?.clientUrl ?? ''],
    ...['--prefix', 'a/', '--dest-prefix', 'copy/'],
  ]);
  t.after(() => mirror.kill());
  const seen = new Map<string, string>();
  let batches = 0;
  for await (const { events } of changes) {
    for (const { type, kv } of events) seen.set(kv.key, type === 'put' ? kv.text : 'deleted');
    batches++;
    if (seen.size === KEYS && !seen.has('copy/new')) {
      assert.equal(seen.get('copy/2499'), 'value of a/2499');
      await from.kv.txn({ then: [put('a/new', '1'), put('a/0', 'changed')] });
      await from.kv.delete('a/1');
    }
    if (seen.get('copy/1') === 'deleted') break;
  }
  assert.deepEqual([seen.get('copy/new'), seen.get('copy/0')], ['1', 'changed']);
  assert.equal(seen.size, KEYS + 1);
  // The transaction is one change at the destination, too.
  assert.equal(batches > 2, true);
});
