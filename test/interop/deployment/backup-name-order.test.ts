// A member on an S3 mock that lists `a.x.y` before `a.x`, as Cloudflare R2 was reported to.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { startServer } from '../../harness/built-server.js';
import { eventually } from '../../harness/eventually.js';
import { useAzureVariables } from '../../harness/object-stores/azurite.js';
import { openClient } from '../../harness/open-client.js';
import { enterLoopbackNetwork } from '../../harness/own-namespaces.js';

const skip = enterLoopbackNetwork();
const PAGE_OBJECTS = 2;

/** A name sorts after the names that extend it. */
const rankOf = (name: string): string => `${name}\uffff`;

function listing(objects: Map<string, Buffer>, query: URLSearchParams): string {
  const after = query.get('start-after');
  const names = [...objects.keys()]
    .filter((name) => name.startsWith(query.get('prefix')))
    .filter((name) => after === null || rankOf(name) > rankOf(after))
    .sort((a, b) => (rankOf(a) < rankOf(b) ? -1 : 1));
  const contents = names
    .slice(0, PAGE_OBJECTS)
    .map((key) => `<Contents><Key>${key}</Key><Size>${objects.get(key).length}</Size></Contents>`);
  const more = `<IsTruncated>${names.length > PAGE_OBJECTS}</IsTruncated>`;
  return `<ListBucketResult>${more}${contents.join('')}</ListBucketResult>`;
}

async function startBucket(t): Promise<string> {
  const objects = new Map<string, Buffer>();
  const server = createServer(async (request, response) => {
    const { pathname, searchParams } = new URL(request.url, 'http://mock');
    const name = pathname.slice('/bucket/'.length);
    if (searchParams.has('list-type')) return response.end(listing(objects, searchParams));
    if (request.method === 'PUT') objects.set(name, await buffer(request));
    if (request.method !== 'GET') return response.end();
    const [first, last] = request.headers.range.match(/\d+/g).map(Number);
    response.writeHead(206).end(objects.get(name).subarray(first, last + 1));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return `s3://bucket?endpoint=http://127.0.0.1:${server.address().port}`;
}

test('a sound backup is read back to its end, and is not called damaged', { skip }, async (t) => {
  useAzureVariables({ AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'secret' });
  const member = await startServer(t, { flags: [`--backup-url=${await startBucket(t)}`] });
  const client = openClient(t, { endpoints: member.clientUrl });
  const untilMetric = (line: string) =>
    eventually(
      async () => {
        const page = await (await fetch(`${member.clientUrl}/metrics`)).text();
        assert.ok(page.includes(`\netcd_backup_${line}\n`), `${line}\n${member.logText}`);
      },
      200,
      30_000,
    );
  await untilMetric('restorable_verified 1');
  // Each segment ends one entry after the last, which is where a listing continues.
  for (const value of ['a', 'b']) {
    const { revision } = await client.kv.put('k', value);
    await untilMetric(`restorable_revision ${revision}`);
  }
  assert.doesNotMatch(member.logText, /damaged|backup failed/);
  assert.equal(member.logText.match(/began backup timeline|uploaded base snapshot/g).length, 2);
});
