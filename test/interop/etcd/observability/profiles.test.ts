// What a member tells of its process: Go's own tool reads our profiles, and /debug/vars has the names
// that the real etcd's has.

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { temporaryFolder } from '../../../harness/folders.js';
import { OUR_ETCD } from '../../../harness/oracles.js';
import { GO_ETCD, skip } from '../../../harness/go-etcd.js';
import { startServer } from '../../../harness/built-server.js';
import { outputOf } from '../../../harness/program-output.js';

/** The table that `go tool pprof` makes of it. */
async function topOf(t: TestContext, url: string): Promise<string> {
  const answer = await fetch(url);
  assert.equal(answer.status, 200, url);
  const path = join(temporaryFolder(t, 'profile'), 'profile');
  writeFileSync(path, new Uint8Array(await answer.arrayBuffer()));
  const args = ['tool', 'pprof', '-top', '-nodecount=500', path];
  return outputOf('go', args);
}

test('go tool pprof reads our profiles', { skip }, async (t) => {
  const member = await startServer(t, { flags: ['--enable-pprof'] });
  const url = `${member.clientUrl}/debug/pprof`;
  assert.match(await (await fetch(url)).text(), /href="heap"/);
  let isOver = false;
  const profile = topOf(t, `${url}/profile?seconds=1`).finally(() => {
    isOver = true;
  });
  // Something to be seen, and to be refused.
  const body = JSON.stringify({ key: 'YQ==', value: 'YQ==' });
  while (!isOver) await fetch(`${member.clientUrl}/v3/kv/put`, { method: 'POST', body });
  const cpu = await profile;
  assert.match(cpu, /^Type: cpu\n/m);
  assert.match(cpu, /% +answerClient/);
  assert.match(await topOf(t, `${url}/heap`), /^Type: inuse_space\n/m);

  const two = ['1', '1'].map((seconds) => fetch(`${url}/profile?seconds=${seconds}`));
  const statuses = (await Promise.all(two)).map(({ status }) => status);
  assert.deepEqual(statuses.sort(), [200, 500]);

  const gone = fetch(`${url}/profile?seconds=300`, { signal: AbortSignal.timeout(100) });
  await assert.rejects(gone, { name: 'TimeoutError' });
  const next = (): Promise<Response> => fetch(`${url}/profile?seconds=1`);
  while ((await next()).status !== 200);
});

test('/debug/vars has the names of the real one', { skip }, async (t) => {
  const pages = [GO_ETCD, OUR_ETCD].map(async (binary) => {
    const member = await startServer(t, { binary });
    const answer = await fetch(`${member.clientUrl}/debug/vars`);
    const page: Record<string, object> = JSON.parse(await answer.text());
    const status = Object.entries(page['raft.status'] ?? {});
    return {
      type: answer.headers.get('content-type'),
      names: Object.keys(page),
      status: status.map(([name, value]) => [name, typeof value]),
    };
  });
  const [theirs, ours] = await Promise.all(pages);
  assert.deepEqual(ours, theirs);
});
