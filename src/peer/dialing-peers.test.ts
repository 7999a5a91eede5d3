// Which URLs are kept from the requests on the peer port.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DialingPeers } from './dialing-peers.js';

test('it keeps each advertised URL once, and at most 16', () => {
  const peers = new DialingPeers();
  const dial = (urls) => peers.onRequest({ header: (name) => ({ 'x-peerurls': urls })[name] });
  for (const urls of [undefined, '', 'no URL', 'http://a:1,http://b:1', 'http://a:1']) dial(urls);
  assert.deepEqual([...peers.urls], ['http://a:1', 'http://b:1']);
  for (let port = 1; port < 100; port++) dial(`http://c:${port}`);
  assert.equal(peers.urls.size, 16);
});
