// Both ways to hash a password keep the same promises; Node's is bcrypt, as others know it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createBorder } from './node/border.js';
import type { Passwords } from './host.js';
import { createMemoryPasswords } from '../sim/world/memory-passwords.js';
import { createNodeCrypto } from './node/node-crypto.js';
import { createNodePasswords } from './node/node-passwords.js';

/** At the least cost: 1 ms. */
const COST = 4;

const hashOf = (passwords: Passwords, password: string): Promise<string | undefined> =>
  new Promise((done) => passwords.hash(password, COST, done));
const isRight = (passwords: Passwords, password: string, hash: string): Promise<unknown> =>
  new Promise((done) => passwords.compare(password, hash, done));

async function keepsPromises(passwords: Passwords): Promise<void> {
  const hash = (await hashOf(passwords, 'pä ss')) ?? assert.fail('no thread');
  assert.match(hash, /^\$2a\$04\$.{53}$/);
  assert.notEqual(await hashOf(passwords, 'pä ss'), hash, 'salted');
  assert.equal(await isRight(passwords, 'pä ss', hash), true);
  assert.equal(await isRight(passwords, 'pa ss', hash), false);
  assert.equal(await isRight(passwords, '', 'no hash'), false);
  assert.equal(await isRight(passwords, '', (await hashOf(passwords, '')) ?? ''), true);
  // A login, while an old log is applied.
  const both = await Promise.all([isRight(passwords, 'pä ss', hash), hashOf(passwords, 'x')]);
  assert.deepEqual([both[0], both[1]?.length], [true, 60]);
}

test('on a thread of Node', async () => {
  const passwords = createNodePasswords(createBorder((error) => assert.fail(String(error))));
  await keepsPromises(passwords);
  // Made by Go's golang.org/x/crypto/bcrypt.
  const known = '$2a$10$XajjQvNhvvRt5GSeFk1xFeyqRrsxkhBkUiQeg0dt.wU1qD4aFDcga';
  assert.equal(await isRight(passwords, 'allmine', known), true);
  passwords.close();
});

test('without cryptography', async () => {
  const timers = { after: (ms: number, run: () => void) => clearable(setTimeout(run, ms / 100)) };
  await keepsPromises(createMemoryPasswords(timers, createNodeCrypto()));
});

function clearable(timer: NodeJS.Timeout): { cancel(): void } {
  return { cancel: () => clearTimeout(timer) };
}
