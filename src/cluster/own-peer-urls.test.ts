// Which flags count as a move away from the stored peer URL.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { movedUrls, peerUrlMismatch } from './own-peer-urls.js';

const DEFAULT = 'http://localhost:2380';
const A = 'http://10.0.0.1:2380';
const B = 'http://10.0.0.2:2380';
const ANY = 'http://0.0.0.0:2380';
const TLS = 'https://10.0.0.1:2380';

test('the flags are compared with the stored peer URL', () => {
  for (const [stored, advertised, listened, configured, isInPlace] of [
    [A, A, A, undefined, true],
    [A, A, ANY, undefined, true],
    [A, DEFAULT, A, undefined, true],
    [A, DEFAULT, 'http://[::]:2380', undefined, true],
    ['http://etcd-0:2380', DEFAULT, B, undefined, true],
    [DEFAULT, DEFAULT, 'http://127.0.0.1:2380', undefined, true],
    ['http://[::1]:2380', 'http://[0::1]:2380', 'http://[0::1]:2380', undefined, true],
    ['unix://a:1', 'unix://a:1', 'unix://a:1', undefined, true],
    [A, B, ANY, B, false],
    [DEFAULT, A, ANY, A, false],
    [A, DEFAULT, B, B, false],
    [A, DEFAULT, DEFAULT, DEFAULT, false],
    [A, DEFAULT, 'http://0.0.0.0:7001', 'http://10.0.0.1:7001', false],
    ['unix://a:1', DEFAULT, 'unix://b:1', 'unix://b:1', false],
    [A, A, B, B, true],
    [A, TLS, TLS, TLS, true],
    [TLS, A, A, A, false],
  ]) {
    const flags = { advertisePeerUrls: [advertised], listenPeerUrls: [listened] };
    assert.deepEqual(
      [peerUrlMismatch(flags, [stored])?.configured[0], !movedUrls(flags, [stored])],
      [configured, isInPlace],
      `${stored} ${advertised} ${listened}`,
    );
  }
});
