// The manual's pack is read only on request, and a missing or damaged one is reported.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import { fromUtf8 } from '../../base/bytes.js';
import { nodeCompression } from '../../host/node/node-compression.js';
import { HttpRoutes } from '../../rpc/http/http-routes.js';
import { addConsole } from '../http/console.js';

const [PAGES, IMAGE] = [gzipSync('{"texts":{}}'), gzipSync('image')];
const INDEX = `[["manual.json",${PAGES.length}],["manual-a.png",${IMAGE.length}]]\n`;
const PACK = Buffer.concat([Buffer.from(INDEX), PAGES, IMAGE]);

/** Returns a function that requests a file of the console. */
function consoleWith(readPack) {
  const time = new VirtualTime();
  const server = {
    host: { clock: time, timers: time, compression: nodeCompression },
    isRunning: () => false,
    state: { membership: { members: () => [] } },
  };
  const routes = new HttpRoutes();
  addConsole(routes, server, { 'index.html': '<html>' }, readPack);
  return (name, { method = 'GET', encoding = 'identity' } = {}) => {
    const path = `/console/${name}`;
    let response = {};
    routes.answer({
      method,
      path,
      encodedPath: path,
      header: (header) => (header === 'accept-encoding' ? encoding : undefined),
      respond: (status, headers, body) => {
        response = { status, ...Object.fromEntries(headers), body, text: fromUtf8(body) };
      },
    });
    return response;
  };
}

test('the pack is read once, at the first request for the manual', () => {
  let reads = 0;
  const get = consoleWith(() => {
    reads++;
    return PACK;
  });
  assert.equal(get('').status, 200);
  assert.equal(get('other.js').status, 404);
  assert.equal(get('manual.pack').status, 404);
  assert.equal(get('manual.json', { method: 'POST' }).status, 405);
  assert.equal(reads, 0);
  assert.equal(get('manual.json').text, '{"texts":{}}');
  assert.equal(get('manual-a.png').text, 'image');
  assert.equal(get('manual-b.png').status, 404);
  assert.equal(reads, 1);
});

test("a file of the manual has its type and the console's policy, and is not compressed again", () => {
  const get = consoleWith(() => PACK);
  const pages = get('manual.json', { encoding: 'gzip' });
  assert.deepEqual([pages['Content-Encoding'], pages.body], ['gzip', PAGES]);
  assert.equal(pages['Content-Type'], 'application/json');
  assert.equal(pages['Content-Security-Policy'], get('')['Content-Security-Policy']);
  assert.equal(get('manual-a.png')['Content-Type'], 'image/png');
});

test('a missing or damaged pack is reported, and read again', () => {
  const truncated = [0, 10, PACK.length - 1].map((size) => PACK.subarray(0, size));
  const packs = [new Error('cannot read it'), ...truncated, PACK];
  const get = consoleWith(() => packs.shift());
  const { status, text } = get('manual.json');
  assert.deepEqual([status, text], [404, 'the manual is unavailable: cannot read it\n']);
  for (const _ of truncated) assert.match(get('manual.json').text, /manual\.pack is damaged/);
  assert.equal(get('manual.json').status, 200);

  const overwritten = Buffer.from(PACK).fill(0, PACK.length - 12);
  assert.match(consoleWith(() => overwritten)('manual-a.png').text, /manual\.pack is damaged/);
});
