// Passwords wait their turn; guessing takes ever longer, and tells nothing about who exists.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type EtcdError, Errors } from '../base/errors.js';
import { PASSWORDS_WAITING_MAX } from '../base/limits.js';
import { createMemoryPasswords } from '../sim/world/memory-passwords.js';
import { createNodeCrypto } from '../host/node/node-crypto.js';
import { VirtualTime } from '../../test/doubles/virtual-time.js';
import { hasSameHash, PasswordQueue } from './password-queue.js';

const HASH_MS = 60;

class World {
  readonly time = new VirtualTime();
  readonly queue = new PasswordQueue({
    host: {
      clock: this.time,
      timers: this.time,
      crypto: createNodeCrypto(),
      passwords: createMemoryPasswords(this.time, createNodeCrypto()),
    },
    bcryptCost: 10,
  });
  readonly hash = this.after<string | EtcdError>((done) =>
    this.queue.hash({ password: 'right', from: 'a' }, done),
  ).answer;

  after<Answer>(ask: (done: (answer: Answer) => void) => void): { answer: Answer; ms: number } {
    let answer: Answer | undefined;
    const startUs = this.time.monotonicUs();
    ask((told) => {
      answer = told;
    });
    while (answer === undefined) this.time.advance(1);
    return { answer, ms: (this.time.monotonicUs() - startUs) / 1000 };
  }

  login(
    name: string,
    password: string,
    exists = true,
    from = 'a',
  ): { answer: boolean | EtcdError; ms: number } {
    assert.ok(typeof this.hash === 'string');
    const hash = exists ? this.hash : undefined;
    return this.after((done) => this.queue.compare({ name, password, hash, from }, done));
  }
}

test('right, wrong, and nobody: each takes as long', () => {
  const world = new World();
  assert.deepEqual(world.login('ann', 'right'), { answer: true, ms: HASH_MS });
  assert.deepEqual(world.login('ann', 'wrong'), { answer: false, ms: HASH_MS });
  assert.deepEqual(world.login('bob', 'right', false), { answer: false, ms: HASH_MS });
});

test('the fourth wrong one in a row waits, the fifth longer; others do not', () => {
  const world = new World();
  const times = Array.from({ length: 9 }, (_, i) => world.login('ann', `wrong${i}`).ms - HASH_MS);
  assert.deepEqual(times, [0, 0, 0, 100, 200, 400, 800, 1600, 3200]);
  assert.equal(world.login('bob', 'right').ms, HASH_MS);
  assert.equal(world.login('ann', 'right').ms, 3200, 'the pause has run meanwhile');
  assert.equal(world.login('ann', 'wrong').ms, HASH_MS, 'all is forgiven');
});

test('whoever guesses a name many times at once takes no room from others', () => {
  const world = new World();
  for (let i = 0; i < 4; i++) world.login('ann', `wrong${i}`);
  const answers: unknown[] = [];
  for (let i = 0; i < PASSWORDS_WAITING_MAX + 20; i++) {
    const guess = { name: 'ann', password: 'wrong', hash: undefined, from: 'a' };
    world.queue.compare(guess, (answer) => answers.push(answer));
  }
  assert.deepEqual(world.login('bob', 'right'), { answer: true, ms: HASH_MS });
  assert.equal(answers.length, PASSWORDS_WAITING_MAX + 10);
  assert.ok(answers.every((answer) => answer === Errors.tooManyRequests));
});

test('whoever guesses a name locks it for nobody else', () => {
  const world = new World();
  for (let i = 0; i < 9; i++) world.login('ann', `wrong${i}`);
  const guess = { name: 'ann', password: 'wrong', hash: undefined, from: 'a' };
  for (let i = 0; i < 20; i++) world.queue.compare(guess, () => undefined);
  assert.deepEqual(world.login('ann', 'right', true, 'b'), { answer: true, ms: HASH_MS });
});

test('clients that repeat an old password delay no other login from their host', () => {
  const world = new World();
  const stale = { name: 'ann', password: 'old', hash: world.hash, from: 'a' };
  const results = [];
  const retry = () =>
    world.queue.compare(stale, (result) => {
      results.push(result);
      world.time.after(1, retry);
    });
  for (let i = 0; i < 50; i++) retry();
  for (let i = 0; i < 2000; i++) world.time.advance(1);
  for (const name of ['bob', 'ann', 'ann']) {
    const { answer, ms } = world.login(name, 'right');
    assert.equal(answer, true);
    assert.ok(ms <= 3 * HASH_MS, `${ms} ms`);
  }
  assert.deepEqual([...new Set(results)], [false]);
  assert.ok(results.length < 1300, `${results.length} retries`);
});

test('a repeated password is checked again when the stored one has changed', () => {
  const world = new World();
  assert.equal(world.login('ann', 'right', false).answer, false);
  assert.equal(world.login('ann', 'right').answer, true);
});

test('repetitions neither reset the delay nor apply to SASL proofs', () => {
  const world = new World();
  for (const password of 'aabbccd') world.login('ann', password);
  assert.equal(world.login('ann', 'e').ms, 200 + HASH_MS);
  const login = { name: 'bob', password: '', hash: world.hash, from: 'a' };
  const prove = (proof) => world.after((done) => world.queue.compare({ ...login, proof }, done));
  for (let i = 0; i < 4; i++) prove(false);
  assert.equal(prove(false).ms, 200 + HASH_MS);
  assert.equal(prove(true).answer, true);
});

test('hosts take turns, and the longest line makes room', () => {
  const world = new World();
  let refusedCount = 0;
  const flood = (count: number, from: string): void => {
    for (let i = 0; i < count; i++) {
      const guess = { name: `${from}${i}`, password: 'wrong', hash: undefined, from };
      world.queue.compare(guess, (answer) => {
        if (answer === Errors.tooManyRequests) refusedCount++;
      });
    }
  };
  flood(PASSWORDS_WAITING_MAX + 1, 'a');
  // Behind the one under way, and the next one of the other host.
  assert.deepEqual(world.login('ann', 'right', true, 'b'), { answer: true, ms: 3 * HASH_MS });
  assert.equal(refusedCount, 1, 'the last of the long line');
  flood(PASSWORDS_WAITING_MAX, 'c');
  world.time.advance(1);
  assert.ok(refusedCount > PASSWORDS_WAITING_MAX - 10, 'each of the two has half of the places');
  assert.deepEqual(world.login('ann', 'right', true, 'b'), { answer: true, ms: 4 * HASH_MS - 1 });
});

test('one at a time; who finds no room is told at once, who gives up makes some', () => {
  const world = new World();
  const answers: (string | EtcdError)[] = [];
  const ask = (): { cancel(): void } =>
    world.queue.hash({ password: 'x', from: 'a' }, (hash) => answers.push(hash));
  const first = ask();
  const waiting = Array.from({ length: PASSWORDS_WAITING_MAX }, ask);
  ask();
  world.time.advance(1);
  assert.deepEqual(answers, [Errors.tooManyRequests]);
  first.cancel();
  for (const one of waiting.slice(2)) one.cancel();
  world.time.advance(3 * HASH_MS);
  assert.equal(answers.length, 3, 'the first was cancelled under way, two were left');
});

test('the same password keeps its hash unless the cost differs, and gets the current verifier', () => {
  const world = new World();
  const { time, hash } = world;
  const crypto = createNodeCrypto();
  const host = {
    clock: time,
    timers: time,
    crypto,
    passwords: createMemoryPasswords(time, crypto),
  };
  const set = (password, current, options = {}) => {
    const queue = new PasswordQueue({ host, bcryptCost: 10, ...options });
    return world.after((done) => queue.hash({ password, current, from: 'a' }, done)).answer;
  };
  const withVerifier = set('right', hash, { suffixOf: (_password, done) => done('$SCRAM') });
  assert.deepEqual([set('right', hash), withVerifier], [hash, `${hash}$SCRAM`]);
  assert.equal(set('right', withVerifier), hash);
  assert.match(set('right', hash, { bcryptCost: 11 }), /^\$2a\$11\$/);
  assert.ok(hasSameHash(hash, withVerifier) && hasSameHash(withVerifier, hash));
  assert.ok(!hasSameHash(set('other', hash), hash) && !hasSameHash('', hash));
});
