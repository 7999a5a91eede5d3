// The WebAssembly path must agree with bcryptjs, which checked the passwords of earlier releases.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { compareSync, hashSync } from 'bcryptjs';
import { Bcrypt } from './bcrypt.js';

const PASSWORDS = [
  ...['', '\0', 'a', 'a\0b', 'a\0c', 'pässwörd', 'ÿÿÿ', '\u{1f511}', '\ud800', '\ufffd'],
  ...[71, 72, 73, 200_000].map((length) => 'x'.repeat(length)),
  `${'x'.repeat(71)}é`,
];

test('every password matches the same hashes as with bcryptjs', () => {
  const bcrypt = new Bcrypt();
  const hashes = PASSWORDS.map((password) => bcrypt.hash(password, 4));
  for (const [at, hash] of hashes.entries()) {
    assert.match(hash, /^\$2a\$04\$/);
    assert.equal(hash, hashSync(PASSWORDS[at], hash.slice(0, 29)));
    for (const typed of PASSWORDS.slice(Math.max(0, at - 1), at + 2))
      assert.equal(bcrypt.matches(typed, hash), compareSync(typed, hash), `password ${at}`);
  }
});

test('the versions of a hash match, and malformed hashes do not', () => {
  const bcrypt = new Bcrypt();
  const hash = hashSync('e', '$2a$04$abcdefghijklmnopqrstuu');
  const variants = [
    ...['$2a', '$2b', '$2y', '$2x', '$2c', '$3a'].map((version) => version + hash.slice(3)),
    ...['$03', '$32'].map((cost) => hash.replace('$04', cost)),
    ...[hash.replace('tuu', 'tuv'), hash.replace('a', 'ä'), hash.slice(1), `${hash}.`, ''],
  ];
  const matches = variants.map((variant) => bcrypt.matches('e', variant));
  assert.deepEqual(matches, [true, true, true, ...Array(10).fill(false)]);
});

test('all hashes run on one WebAssembly instance', (t) => {
  const { Instance } = globalThis.WebAssembly;
  const counted = [];
  t.mock.method(globalThis.WebAssembly, 'Instance', function Counting(module) {
    const exports = { ...new Instance(module).exports };
    for (const name of ['bcrypt', 'bcrypt_verify']) counted.push(t.mock.method(exports, name));
    return { exports };
  });
  const bcrypt = new Bcrypt();
  assert.ok(bcrypt.matches('a', bcrypt.hash('a', 4)));
  assert.deepEqual(
    counted.map(({ mock }) => mock.callCount()),
    [1, 1],
  );
});

test('it works if no instance can be created', (t) => {
  t.mock.method(globalThis.WebAssembly, 'Instance', function Failing() {
    throw new RangeError('Out of memory: Cannot allocate Wasm memory for new instance');
  });
  const bcrypt = new Bcrypt();
  assert.ok(bcrypt.matches('a', bcrypt.hash('a', 4)));
});

test('it works without WebAssembly', () => {
  const script = `const b = new (await import('${new URL('./bcrypt.js', import.meta.url)}')).Bcrypt();
    console.log(typeof WebAssembly, b.matches('a', b.hash('a', 4)))`;
  const args = ['--jitless', '--input-type=module', '-e', script];
  const printed = execFileSync(process.execPath, args, { encoding: 'utf8', stdio: 'pipe' });
  assert.equal(printed, 'undefined true\n');
});
