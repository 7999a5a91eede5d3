// Listings as Azure documents them, including those that Azurite cannot produce.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { firstPageAfter, simplified } from './azure-listing.js';

const blob = (name) => ({ name, properties: { contentLength: 1 } });
const directory = (name) => ({ name, properties: {}, metadata: { hdi_isfolder: 'true' } });

async function* pagesOf(blobs, size) {
  for (let at = 0; at < blobs.length; at += size) {
    const continuationToken = at + size < blobs.length ? 'marker' : '';
    yield { segment: { blobItems: blobs.slice(at, at + size) }, continuationToken };
  }
}

/** `from` returns what the server lists for a `startFrom`. */
async function listAll(from, size, after = '') {
  const { objects, hasMore } = await firstPageAfter(pagesOf(from(after), size), after);
  const names = objects.map(({ name }) => name);
  return hasMore ? [...names, ...(await listAll(from, size, names.at(-1)))] : names;
}

const NAMES = ['t/a-copy/1', 't/a.txt', 't/a/1', 't/a/2', 't/b/1'];

test('each blob is listed once, whether startFrom is inclusive or ignored', async () => {
  const blobs = NAMES.map(blob);
  const inclusive = (start) => blobs.filter(({ name }) => name >= start);
  for (const size of [1, 2, 3, 9]) {
    assert.deepEqual(await listAll(inclusive, size), NAMES);
    assert.deepEqual(await listAll(() => blobs.slice(2), size), NAMES.slice(2));
  }
  assert.deepEqual(await listAll(inclusive, 1, 't/b/1'), []);
});

test('a hierarchical namespace loses no blob to its order, and shows no directory', async () => {
  const blobs = [
    ...[directory('t/a'), blob('t/a/1'), blob('t/a/2'), directory('t/a-copy'), blob('t/a-copy/1')],
    ...[blob('t/a.txt'), directory('t/b'), blob('t/b/1'), directory('t/empty')],
  ];
  const from = (start) => blobs.slice(start ? blobs.findIndex(({ name }) => name === start) : 0);
  for (const size of [1, 2, 3, 9]) assert.deepEqual((await listAll(from, size)).sort(), NAMES);
});

test('a listing in any other order is an error', async () => {
  await assert.rejects(
    firstPageAfter(pagesOf([blob('b'), blob('a')], 2), ''),
    /listed "a" after "b"/,
  );
});

test('a simplified response keeps every blob, its size and its metadata', () => {
  const size = '<Content-Length>12</Content-Length>';
  const metadata = '<Metadata><Name>x</Name><Properties>x</Properties></Metadata>';
  const xmlWith = (tag, properties) =>
    `<Blob>${tag}&lt;Properties&gt;</Name><Properties>${properties}</Properties>${metadata}</Blob>`.repeat(
      2,
    );
  const all = `<Etag>1</Etag>\n${size}<Content-MD5/>`;
  const encoded = '<Name Encoded="true">';
  assert.equal(simplified(xmlWith('<Name>', all)), xmlWith('<Name Encoded="false">', size));
  assert.equal(simplified(xmlWith(encoded, all)), xmlWith(encoded, size));
});
