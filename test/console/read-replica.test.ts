// A voter's console distinguishes a read replica from a learner that awaits promotion.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { OUR_ETCD, startServer } from '../e2e/built-server.js';
import { MemberProcess } from '../e2e/member-process.js';
import { temporaryFolder } from '../interop/folders.js';
import { ConsolePage, openBrowser, skip } from './console-page.js';

test('a read replica is labeled, and has no Promote button', { skip }, async (t) => {
  const voter = await startServer(t);
  t.after(() => replica.kill9());
  const dataDir = join(temporaryFolder(t, 'replica'), 'data');
  const replica = new MemberProcess({ binary: OUR_ETCD, name: 'm2', dataDir, discovery: [] });
  await replica.start([`--join=${voter.clientUrl}`, '--read-replica']);
  const page = await ConsolePage.open(openBrowser(t), `${voter.clientUrl}/console/#cluster`);
  await page.read('tr', 'Read replica');
  assert.doesNotMatch(await page.read('tr', 'Remove'), /Promote|Learner/);
  await page.close();
});
