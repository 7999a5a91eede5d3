// The permissions of a role lie in the order of the real auth store, and permit the same ranges,
// also those that end before they begin: a member of the other kind applies the same entries.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { AuthStore } from '../../../src/auth/auth-store.js';
import { SimpleTokens } from '../../../src/auth/simple-tokens.js';
import { isEtcdError } from '../../../src/base/errors.js';
import { silentLogger } from '../../../src/base/log.js';
import { createNodeCrypto } from '../../../src/host/node/node-crypto.js';
import { createPrng } from '../../../src/host/prng.js';
import { VirtualTime } from '../../doubles/virtual-time.js';
import { memoryBackends } from '../../harness/memory-backend.js';
import { findInteropProgram, skipWithout } from '../../harness/oracles.js';
import { SEED } from '../../harness/run-settings.js';

interface Span {
  readonly Type: number;
  readonly Key: string;
  readonly End: string;
}

const CASES = 1000;
const GRANTS_MAX = 60;
const QUESTIONS = 40;
const READ = 0;
const WRITE = 1;

const program = findInteropProgram('permissions');

function openStore(): AuthStore {
  const time = new VirtualTime();
  const tokens = new SimpleTokens({ clock: time, crypto: createNodeCrypto() }, 300);
  const backend = memoryBackends.open(time);
  const auth = new AuthStore({ backend, tokens, log: silentLogger });
  auth.begin();
  for (const name of ['root', 'user']) auth.addUser(name, { noPassword: true }, undefined);
  auth.grantRole('root', 'root');
  assert.equal(auth.enable(), undefined);
  return auth;
}

const text = (hex: string): string => Buffer.from(hex, 'hex').toString('latin1');
const hex = (key: string): string => Buffer.from(key, 'latin1').toString('hex');

function judge(auth: AuthStore, asked: { readonly Granted: Span[]; readonly Asked: Span[] }) {
  auth.addRole('role');
  for (const { Type, Key, End } of asked.Granted) {
    const permission = { permType: Type, key: text(Key), rangeEnd: text(End) };
    assert.equal(auth.grantPermission('role', permission), undefined);
  }
  auth.grantRole('user', 'role');
  const order = auth.permissionsOf('role');
  assert.ok(!isEtcdError(order));
  const who = { username: 'user', authRevision: auth.revision };
  const permitted = asked.Asked.map(({ Type, Key, End }) => {
    const right = Type === WRITE ? 'write' : 'read';
    return auth.keyRefusal(who, right, text(Key), text(End)) === undefined;
  });
  auth.deleteRole('role');
  return {
    Order: order.map((one) => ({
      Type: one.permType,
      Key: hex(one.key),
      End: hex(one.rangeEnd),
    })),
    Permitted: permitted,
  };
}

test('the real auth store agrees about random permissions', { skip: skipWithout(program) }, () => {
  const seed = SEED;
  const random = createPrng(seed);
  const cases = Array.from({ length: CASES }, () => {
    // Few different keys make many equal ones, whose order is what Go's sort leaves.
    const letters = 2 + random.below(24);
    const key = (): string => String.fromCharCode(97 + random.below(letters));
    const span = (mayBeInverted: boolean): Span => {
      const [one, other] = [key(), key() + (random.below(2) === 0 ? '' : key())];
      const kind = random.below(10);
      const isRange = kind > 3 && (one < other || mayBeInverted);
      const end = kind === 0 ? '\0' : isRange ? other : '';
      return { Type: random.below(mayBeInverted ? 2 : 3), Key: hex(one), End: hex(end) };
    };
    return {
      Granted: Array.from({ length: random.below(GRANTS_MAX) }, () => span(false)),
      Asked: Array.from({ length: QUESTIONS }, () => span(true)),
    };
  });
  const input = cases.map((one) => JSON.stringify(one)).join('\n');
  const options = { encoding: 'utf8', maxBuffer: 2 ** 28 } as const;
  const told = spawnSync(program ?? '', { ...options, input });
  assert.equal(told.status, 0, told.stderr);
  const answers = told.stdout.trim().split('\n');
  const auth = openStore();
  let inverted = 0;
  cases.forEach((one, at) => {
    const theirs = JSON.parse(answers[at] ?? 'null');
    assert.deepEqual(judge(auth, one), theirs, `seed ${seed}, case ${at}`);
    one.Asked.forEach(({ Key, End }, i) => {
      if (theirs.Permitted[i] && End !== '' && End !== '00' && text(End) <= text(Key)) inverted++;
    });
  });
  assert.equal(answers.length, CASES);
  assert.ok(inverted > 0, 'some ranges that end before they begin were permitted');
  assert.ok(cases.some((one) => one.Asked.some(({ Type }) => Type === READ)));
});
