// The renewal of Entra tokens.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { TokenCache } from './azure-token-cache.js';

const HOUR_MS = 3_600_000;

function setUp() {
  const world = { nowMs: 0, requests: 0, isDown: false };
  const source = {
    async getToken() {
      world.requests++;
      if (world.isDown) throw new Error('down');
      return { token: `token${world.requests}`, expiresOnTimestamp: world.nowMs + HOUR_MS };
    },
  };
  const cache = new TokenCache(source, () => world.nowMs);
  const tokenAt = async (nowMs) => {
    world.nowMs = nowMs;
    const { token, expiresOnTimestamp } = await cache.getToken('scope');
    assert.equal(expiresOnTimestamp, 0, 'the SDK must not renew by itself');
    await setImmediate();
    return token;
  };
  return { world, tokenAt };
}

test('callers share a token, which is renewed in the background before it expires', async () => {
  const { world, tokenAt } = setUp();
  assert.deepEqual(await Promise.all([tokenAt(0), tokenAt(0)]), ['token1', 'token1']);
  assert.equal(await tokenAt(HOUR_MS - 300_001), 'token1');
  assert.equal(world.requests, 1);
  assert.equal(await tokenAt(HOUR_MS - 300_000), 'token1');
  assert.equal(await tokenAt(HOUR_MS - 300_000), 'token2');
});

test('an outage of the identity endpoint fails requests only once the token expires', async () => {
  const { world, tokenAt } = setUp();
  await tokenAt(0);
  world.isDown = true;
  assert.equal(await tokenAt(HOUR_MS - 30_001), 'token1');
  await assert.rejects(tokenAt(HOUR_MS - 30_000), /down/);
  world.isDown = false;
  assert.equal(await tokenAt(HOUR_MS), 'token4');
});

test('a response without a token is an error', async () => {
  const cache = new TokenCache({ getToken: async () => null }, () => 0);
  await assert.rejects(cache.getToken('scope'), /no token/);
});
