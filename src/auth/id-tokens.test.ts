// A burst of ID tokens waits for the host, and is refused only for lack of memory.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualTime } from '../../test/doubles/virtual-time.js';
import { Errors } from '../base/errors.js';
import { silentLogger } from '../base/log.js';
import { IdTokens } from './id-tokens.js';

const OIDC = { issuer: 'https://id.invalid', usernameClaim: 'sub', usernamePrefix: '' };
const MIB = 1_048_576;

function newWorld(heldRequestsBytes) {
  const time = new VirtualTime();
  const exp = time.wallUs() / 1e6 + 100;
  const verifyOnHost = (token, done) =>
    time.after(1000, () => done({ kind: 'valid', claims: { sub: token, exp } }));
  const tokens = new IdTokens(OIDC, time, silentLogger, verifyOnHost, heldRequestsBytes);
  const verify = (list, host = 'a') => {
    const results = [];
    for (const token of list) tokens.verify(token, host, (error) => results.push(error));
    return results;
  };
  return { time, tokens, verify };
}

const distinct = (count, chars = 0) =>
  Array.from({ length: count }, (_, i) => String(i).padEnd(chars, '.'));

test('12,000 tokens at once are verified in batches, and all stay cached', () => {
  const { time, tokens, verify } = newWorld(64 * MIB);
  verify(['known']);
  time.advance(1000);
  const results = verify(distinct(12_000));
  assert.deepEqual(verify(['known']), [undefined], 'a verified token does not wait for the burst');
  for (const count of [4096, 8192, 12_000]) {
    time.advance(1000);
    assert.equal(results.length, count);
  }
  assert.deepEqual([...new Set(results)], [undefined]);
  assert.ok(distinct(12_000).every((token) => tokens.usernameOf(token) === token));
  assert.deepEqual(verify(['known']), [], 'without a burst, it is verified again');
});

test("a host's token does not wait for the burst of another", () => {
  const { time, verify } = newWorld(64 * MIB);
  verify(distinct(12_000));
  const results = verify(['single'], 'b');
  time.advance(2000);
  assert.deepEqual(results, [undefined]);
});

test('the waiting calls and the cache stay within their parts of the budget', () => {
  const { time, tokens, verify } = newWorld(MIB);
  const known = 'known'.padEnd(14_336, '.');
  verify([known]);
  time.advance(1000);
  const large = distinct(100, 14_336);
  const results = verify(large);
  assert.deepEqual(results, new Array(100 - 38).fill(Errors.tooManyRequests));
  assert.deepEqual(verify([known]), [undefined]);
  time.advance(1000);
  assert.equal(verify(large.slice(38, 77)).length, 1, 'the calls have returned their memory');
  time.advance(1000);
  assert.equal(large.filter((token) => tokens.isCached(token)).length, 23);
});

test('a token leaves the cache a minute or two after it has expired', () => {
  const { time, tokens, verify } = newWorld(MIB);
  const isCachedAfter = (seconds, token) => {
    verify([token]);
    time.advance(seconds * 1000);
    return tokens.isCached('first');
  };
  const steps = [isCachedAfter(150, 'first'), isCachedAfter(30, 'b'), isCachedAfter(30, 'c')];
  assert.deepEqual([...steps, isCachedAfter(1, 'd')], [true, true, true, false]);
});
