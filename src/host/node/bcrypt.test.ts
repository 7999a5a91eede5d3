// The WebAssembly path must agree with bcryptjs, which checked the passwords of earlier releases.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { compareSync, hashSync } from 'bcryptjs';
import { hashPassword, matchesHash } from './bcrypt.js';

const PASSWORDS = [
  ...['', 'a', 'a\0b', 'a\0c', 'pässwörd', '\u{1f511}', '\ud800', '\ufffd'],
  ...[71, 72, 73].map((length) => 'x'.repeat(length)),
];

test('every password matches the same hashes as with bcryptjs', async () => {
  for (const stored of PASSWORDS) {
    const hash = await hashPassword(stored, 4);
    assert.equal(hash, hashSync(stored, hash.slice(0, 29)));
    assert.match(hash, /^\$2a\$04\$/);
    for (const typed of PASSWORDS)
      assert.equal(await matchesHash(typed, hash), compareSync(typed, hash), `${stored}, ${typed}`);
  }
});

test('the versions of a hash match, and malformed hashes do not', async () => {
  const hash = hashSync('é', '$2a$04$abcdefghijklmnopqrstuu');
  const variants = [
    ...['$2a', '$2b', '$2y', '$2c', '$3a'].map((version) => version + hash.slice(3)),
    ...[hash.replace('tuu', 'tuv'), hash.replace('$04', '$03'), hash.slice(1), `${hash}.`, ''],
  ];
  const matches = await Promise.all(variants.map((variant) => matchesHash('é', variant)));
  assert.deepEqual(matches, [true, true, true, ...Array(7).fill(false)]);
});

test('it works without WebAssembly', () => {
  const script = `const b = await import('${new URL('./bcrypt.js', import.meta.url)}');
    console.log(typeof WebAssembly, await b.matchesHash('a', await b.hashPassword('a', 4)))`;
  const args = ['--jitless', '--input-type=module', '-e', script];
  const printed = execFileSync(process.execPath, args, { encoding: 'utf8', stdio: 'pipe' });
  assert.equal(printed, 'undefined true\n');
});
