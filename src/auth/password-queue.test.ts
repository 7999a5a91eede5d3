// Logins wait instead of being refused, guessing stays slow, and neither reveals which users exist.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualTime } from '../../test/doubles/virtual-time.js';
import { bcryptUnits } from '../base/cost.js';
import { Errors } from '../base/errors.js';
import { createNodeCrypto } from '../host/node/node-crypto.js';
import { createMemoryPasswords } from '../sim/world/memory-passwords.js';
import { CredentialBudget } from './credential-budget.js';
import { hasSameHash, PasswordQueue } from './password-queue.js';
import { RIGHT_PASSWORD_MS } from './password-results.js';

const HASH_MS = 60;
const SENDER = { from: 'a', requestBytes: 0 };
const CALL_BYTES = 2048;

const times = (count, make) => Array.from({ length: count }, (_, i) => make(i));
const countOf = (logins, answer) => logins.filter((login) => login.answer === answer).length;

const budgetOf = (waitingBytesMax) => new CredentialBudget((waitingBytesMax * 4) / 3);

class World {
  time = new VirtualTime();
  comparisons = 0;
  hasThread = true;

  constructor(waitingBytesMax = 1e9) {
    const { time } = this;
    const crypto = createNodeCrypto();
    const { hash, compare } = createMemoryPasswords(time, crypto);
    const passwords = {
      hash: (password, cost, done) =>
        hash(password, cost, (result) => done(this.hasThread ? result : undefined)),
      compare: (password, stored, done) => {
        this.comparisons++;
        compare(password, stored, (result) => done(this.hasThread ? result : undefined));
      },
    };
    this.host = { clock: time, timers: time, crypto, passwords };
    this.queue = new PasswordQueue({
      host: this.host,
      bcryptCost: 10,
      budget: budgetOf(waitingBytesMax),
    });
    this.hash = this.hashOf('right');
  }

  hashOf(password) {
    return this.after((done) => this.queue.hash({ ...SENDER, password }, done)).answer;
  }

  begin(ask) {
    const startUs = this.time.monotonicUs();
    const pending = {};
    const work = ask((answer) => {
      assert.equal(pending.answer, undefined);
      Object.assign(pending, { answer, ms: (this.time.monotonicUs() - startUs) / 1000 });
    });
    return Object.assign(pending, work);
  }

  end(pending) {
    assert.ok(this.time.runUntil(() => pending.answer !== undefined));
    return { answer: pending.answer, ms: pending.ms };
  }

  after(ask) {
    return this.end(this.begin(ask));
  }

  send(name, password, more = {}) {
    const login = { ...SENDER, name, password, hash: this.hash, ...more };
    return this.begin((done) => this.queue.compare(login, done));
  }

  login(name, password, more = {}) {
    return this.end(this.send(name, password, more));
  }

  /** Logins that keep bcrypt busy, and are no guesses at a known password. */
  backlog(count, more = {}) {
    const logins = times(count, (i) => this.send(`user${i}`, 'x', { hash: undefined, ...more }));
    this.time.settle();
    return logins;
  }
}

test('a right password, a wrong one and an unknown user take equally long', () => {
  const world = new World();
  assert.deepEqual(world.login('ann', 'right'), { answer: true, ms: HASH_MS });
  assert.deepEqual(world.login('ann', 'wrong'), { answer: false, ms: HASH_MS });
  assert.deepEqual(world.login('bob', 'right', { hash: undefined }), { answer: false, ms: 60 });
});

test('a right password needs no bcrypt for five minutes, and only with its own hash', () => {
  const world = new World();
  const account = { workUnits: 0 };
  world.login('ann', 'right', { account });
  world.time.advance(RIGHT_PASSWORD_MS - 1);
  assert.deepEqual(world.login('ann', 'right', { account }), { answer: true, ms: 0 });
  assert.equal(account.workUnits, bcryptUnits(10));
  world.time.advance(1);
  assert.deepEqual(world.login('ann', 'right'), { answer: true, ms: HASH_MS });
  assert.equal(world.login('ann', 'right', { hash: world.hashOf('new') }).answer, false);
});

for (const hosts of [1, 5000]) {
  test(`a burst with one password from ${hosts} hosts takes one bcrypt`, () => {
    const world = new World(6250 * CALL_BYTES);
    const logins = times(5000, (i) => world.send('ann', 'right', { from: `${i % hosts}` }));
    world.time.advance(HASH_MS);
    assert.deepEqual([countOf(logins, true), world.comparisons], [5000, 1]);
  });
}

test('the logins of thousands of users all wait, and later need no bcrypt', () => {
  const world = new World();
  const hashes = times(1500, () => world.hashOf('right'));
  for (const ms of [1500 * HASH_MS, 0]) {
    const logins = hashes.map((hash, i) => world.send(`user${i}`, 'right', { hash }));
    world.time.advance(ms);
    assert.deepEqual([countOf(logins, true), world.comparisons], [1500, 1500]);
  }
});

test('the fourth wrong password in a row waits, and later ones longer; other users do not', () => {
  const world = new World();
  const pauses = times(10, (i) => world.login('ann', `wrong${i}`).ms - HASH_MS);
  assert.deepEqual(pauses, [0, 0, 0, 100, 200, 400, 800, 1600, 3200, 3200]);
  assert.equal(world.login('bob', 'right').ms, HASH_MS);
  assert.equal(world.login('ann', 'right').ms, 3200 - HASH_MS, 'a known password waits too');
  assert.deepEqual([world.login('ann', 'a').ms, world.login('ann', 'b').ms], [HASH_MS, HASH_MS]);
});

test('a right password that needs bcrypt also ends the pauses', () => {
  const world = new World();
  for (const password of ['a', 'b', 'c', 'right']) world.login('ann', password);
  assert.deepEqual([world.login('ann', 'd').ms, world.login('ann', 'e').ms], [HASH_MS, HASH_MS]);
});

test('parallel guesses are checked ten per pause, and delay no other user or host', () => {
  const world = new World();
  const guesses = times(2000, (i) => world.send('ann', `wrong${i}`));
  world.time.advance(10 * (3200 + 10 * HASH_MS));
  assert.deepEqual([world.comparisons, countOf(guesses, false)], [101, 101]);
  assert.equal(countOf(guesses, undefined), 2000 - 101);
  world.time.advance(1000);
  assert.ok(world.login('bob', 'right').ms <= 2 * HASH_MS);
  assert.deepEqual(world.login('ann', 'right', { from: 'b' }), { answer: true, ms: 0 });
});

test('leaving does not shorten a pause', () => {
  const world = new World();
  for (let i = 0; i < 8; i++) world.login('ann', `wrong${i}`);
  const guess = world.send('ann', 'left');
  world.time.advance(1000);
  guess.cancel();
  assert.equal(world.login('ann', 'next').ms, 2200 + HASH_MS);
  assert.equal(world.comparisons, 9);
});

test('hosts are served round-robin, and so are the users of a host', () => {
  const world = new World();
  world.backlog(100);
  assert.deepEqual(world.login('ann', 'right', { from: 'b' }), { answer: true, ms: 3 * HASH_MS });
  const other = new World();
  const hash = other.hashOf('other');
  times(10, (i) => other.send('ann', `wrong${i}`));
  other.time.advance(2 * HASH_MS);
  assert.deepEqual(other.login('bob', 'other', { hash }), { answer: true, ms: 2 * HASH_MS });
});

test('an endless stream of repetitions does not keep the turn', () => {
  const world = new World();
  world.login('ann', 'right');
  let served = 0;
  const login = { ...SENDER, name: 'ann', password: 'right', hash: world.hash };
  const repeat = () => world.queue.compare(login, () => ++served < 5000 && repeat());
  times(2, repeat);
  const other = world.send('bob', 'x', { from: 'b' });
  let servedBefore: number | undefined;
  world.time.after(0, () => world.time.after(0, () => world.time.after(0, check)));
  const check = () => {
    servedBefore = world.comparisons === 2 ? served : undefined;
  };
  world.end(other);
  assert.ok(servedBefore < 2000, `${servedBefore}`);
});

test('a known password and a SASL proof pass the logins that wait for bcrypt', () => {
  const world = new World();
  world.login('ann', 'right');
  world.backlog(100);
  world.queue.hash({ ...SENDER, password: 'x' }, () => undefined);
  const logins = times(1000, () => world.send('ann', 'right'));
  logins.push(world.send('bob', '', { proof: true, hash: undefined }));
  world.time.settle();
  assert.equal(countOf(logins, true), 1001);
});

test('after a guess ahead of the queue, no password passes until that guess has had its bcrypt', () => {
  const world = new World();
  world.login('ann', 'right');
  world.backlog(10);
  const guess = world.send('ann', 'wrong');
  world.backlog(100, { password: 'y' });
  times(100, (i) => world.send(`late${i}`, 'x', { hash: undefined }));
  assert.deepEqual(world.login('eve', 'right'), { answer: true, ms: 10 * HASH_MS });
  assert.deepEqual(world.end(guess), { answer: false, ms: 11 * HASH_MS }, 'as for an unknown user');
});

test('a guesser that leaves before each rejection gets one lookup in five minutes', () => {
  const world = new World();
  const hash = world.hashOf('right');
  world.login('ann', 'right');
  world.backlog(5200);
  const isRevealed = (name, password, more) => {
    const guess = world.send(name, password, more);
    world.time.settle();
    guess.cancel();
    return guess.answer === true;
  };
  assert.equal(isRevealed('ann', 'wrong', { from: 'b' }), false);
  assert.equal(isRevealed('ann', 'right', { from: 'c' }), false);
  world.time.advance(RIGHT_PASSWORD_MS - 1000);
  world.login('bob', 'right', { from: 'b', hash });
  assert.equal(isRevealed('bob', 'right', { hash }), false);
  world.time.advance(1000);
  assert.equal(isRevealed('bob', 'right', { hash }), true);
});

test('a repeated wrong password neither passes the queue nor stops others from passing', () => {
  const world = new World();
  world.login('ann', 'right');
  world.login('ann', 'old');
  world.backlog(10);
  const repetition = world.send('ann', 'old');
  assert.deepEqual(world.login('ann', 'right', { from: 'b' }), { answer: true, ms: 0 });
  assert.deepEqual(world.end(repetition), { answer: false, ms: 10 * HASH_MS + 100 });
});

test('clients that retry any number of outdated passwords delay no rightful login of their host', () => {
  const world = new World();
  let hash = world.hash;
  const results = new Set();
  const retry = (password) =>
    world.queue.compare({ ...SENDER, name: 'ann', password, hash }, (result) => {
      results.add(result);
      world.time.after(900, () => retry(password));
    });
  for (let version = 1; version <= 15; version++) {
    hash = world.hashOf(`password${version}`);
    times(8, () => retry(`password${version - 1}`));
    for (let second = 0; second < 3; second++) {
      const { answer, ms } = world.login('ann', `password${version}`, { hash });
      assert.equal(answer, true);
      assert.ok(ms <= (version + 1) * HASH_MS, `${ms} ms after change ${version}`);
      world.time.advance(1000);
    }
  }
  const { comparisons } = world;
  world.time.advance(5000);
  assert.deepEqual([world.comparisons, [...results]], [comparisons, [false]]);
});

test('a repeated wrong password is checked again when the stored one has changed', () => {
  const world = new World();
  assert.equal(world.login('ann', 'right', { hash: undefined }).answer, false);
  assert.deepEqual(world.login('ann', 'right', { hash: undefined }), { answer: false, ms: 100 });
  assert.equal(world.login('ann', 'right').answer, true);
});

test('repetitions neither reset the pause nor apply to SASL proofs', () => {
  const world = new World();
  for (const password of 'aabbccd') world.login('ann', password);
  assert.equal(world.login('ann', 'e').ms, 200 + HASH_MS);
  const prove = (proof) => world.login('bob', '', { proof });
  times(4, () => prove(false));
  assert.deepEqual(prove(false), { answer: false, ms: 200 + HASH_MS });
  assert.equal(prove(true).answer, true);
  assert.equal(world.login('bob', '', { hash: undefined }).ms, HASH_MS);
  assert.equal(world.login('bob', 'right', { proof: false }).answer, false);
});

test('a caller that has left gets no bcrypt and no response, and takes no memory', () => {
  const world = new World(1130 * CALL_BYTES);
  world.login('ann', 'old');
  const logins = [world.send('ann', 'old'), ...world.backlog(1000)];
  for (const login of logins) login.cancel();
  const later = world.backlog(10, { password: 'y' });
  world.time.advance(5000);
  assert.deepEqual([countOf(logins, undefined), countOf(later, false)], [1001, 10]);
  assert.equal(world.comparisons, 12);
});

test('a flood loses its own newest logins, and leaves memory for other users and hosts', () => {
  const world = new World(1000 * CALL_BYTES);
  for (let i = 0; i < 9; i++) world.login('ann', `wrong${i}`);
  const flood = times(2000, (i) => world.send('ann', `guess${i}`));
  const others = [...world.backlog(80), ...world.backlog(80, { from: 'b', password: 'y' })];
  world.time.advance(1);
  const keptCount = flood.findIndex(({ answer }) => answer === Errors.tooManyRequests);
  assert.deepEqual([keptCount, countOf(flood, Errors.tooManyRequests)], [800, 1200]);
  assert.equal(countOf(others, Errors.tooManyRequests), 0);
  const large = world.send('bob', 'x', { requestBytes: 30 * CALL_BYTES });
  assert.equal(world.end(large).answer, Errors.tooManyRequests);
});

test("a host's first login passes when the memory is used up, and all of it is returned", () => {
  const world = new World(10 * CALL_BYTES);
  for (const password of ['x', 'y']) {
    const logins = times(40, (i) => world.send(`user${i}`, password, { from: `${i % 20}` }));
    world.time.advance(60_000);
    assert.deepEqual([countOf(logins, false), countOf(logins, Errors.tooManyRequests)], [20, 20]);
  }
  const later = world.backlog(9, { password: 'z' });
  world.time.advance(60_000);
  assert.equal(countOf(later, false), 9);
});

test('a new password is charged, and fails if its verifier cannot be derived', () => {
  const world = new World();
  const account = { workUnits: 0 };
  const suffixOf = (_password, done) => done(undefined);
  const queue = new PasswordQueue({
    host: world.host,
    bcryptCost: 10,
    budget: budgetOf(1e9),
    suffixOf,
  });
  const { answer } = world.after((done) => queue.hash({ ...SENDER, password: 'x', account }, done));
  assert.deepEqual([answer, account.workUnits], [Errors.tooManyRequests, bcryptUnits(10)]);
});

test('a password that has been right is no longer remembered as wrong', () => {
  const world = new World();
  for (const hash of [undefined, world.hash]) world.login('ann', 'right', { hash });
  assert.equal(world.login('ann', 'right', { hash: undefined }).ms, HASH_MS);
});

test('a host with many users cannot take the memory share of a host with one', () => {
  const world = new World(360 * CALL_BYTES);
  for (let i = 0; i < 9; i++) world.login('ann', `wrong${i}`, { from: 'b' });
  const flood = world.backlog(1000);
  const fleet = times(30, () => world.send('ann', 'right', { from: 'b' }));
  world.time.advance(4000);
  assert.equal(countOf(fleet, true), 30);
  assert.equal(countOf(flood, Errors.tooManyRequests), 1000 - 320);
});

test('without a thread a request fails, and is neither remembered nor counted', () => {
  const world = new World();
  world.hasThread = false;
  assert.equal(world.hashOf('x'), Errors.tooManyRequests);
  for (let i = 0; i < 5; i++)
    assert.deepEqual(world.login('ann', 'right'), { answer: Errors.tooManyRequests, ms: HASH_MS });
  world.hasThread = true;
  assert.equal(world.login('ann', 'right').answer, true);
});

test('the same password keeps its hash unless the cost differs, and gets the current verifier', () => {
  const world = new World();
  const { host, hash } = world;
  const set = (password, current, options = {}) => {
    const queue = new PasswordQueue({ host, bcryptCost: 10, budget: budgetOf(1e9), ...options });
    return world.after((done) => queue.hash({ ...SENDER, password, current }, done)).answer;
  };
  const withVerifier = set('right', hash, { suffixOf: (_password, done) => done('$SCRAM') });
  assert.deepEqual([set('right', hash), withVerifier], [hash, `${hash}$SCRAM`]);
  assert.equal(set('right', withVerifier), hash);
  assert.match(set('right', hash, { bcryptCost: 11 }), /^\$2a\$11\$/);
  assert.ok(hasSameHash(hash, withVerifier) && hasSameHash(withVerifier, hash));
  assert.ok(!hasSameHash(set('other', hash), hash) && !hasSameHash('', hash));
});
