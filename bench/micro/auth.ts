// What authentication costs a request: one look at who may do what, for a user with many
// permissions and for root, and recognizing a token of either kind. A whole put takes some 30 µs.
//
//   npm run bench -- micro/auth

import { performance } from 'node:perf_hooks';
import { AuthStore } from '../../src/auth/auth-store.js';
import { createTokens } from '../../src/auth/token-options.js';
import type { Tokens } from '../../src/auth/tokens.js';
import { isEtcdError } from '../../src/base/errors.js';
import { silentLogger } from '../../src/base/log.js';
import { MemoryDisk } from '../../src/host/memory/memory-disk.js';
import { createNodeCrypto } from '../../src/host/node/node-crypto.js';
import { VirtualTime } from '../../src/host/memory/virtual-time.js';
import { memoryBackends } from '../../test/harness/memory-backend.js';

const PERMISSIONS = 100;
const ROUNDS = 1_000_000;

const time = new VirtualTime();
const disk = new MemoryDisk(time);
const secret = disk.open('/secret', { mode: 'create' });
secret.writeNow(Buffer.from('secret'), 0);
const host = { clock: time, timers: time, crypto: createNodeCrypto(), disk };

function made(tokens: Tokens | string): Tokens {
  if (typeof tokens === 'string') throw new Error(tokens);
  return tokens;
}

const simple = made(createTokens(host, silentLogger, { kind: 'simple', ttlSeconds: 300 }));
const signed = made(
  createTokens(host, silentLogger, {
    ...{ kind: 'jwt', algorithm: 'HS256', ttlMs: 300_000 },
    ...{ privateKeyPath: '/secret', publicKeyPath: '' },
  }),
);

const auth = new AuthStore({
  backend: memoryBackends.open(time),
  tokens: simple,
  log: silentLogger,
});
for (const name of ['root', 'user']) auth.addUser(name, { noPassword: true }, undefined);
auth.addRole('role');
for (let i = 0; i < PERMISSIONS; i++) {
  const key = `/app/${String(i).padStart(3, '0')}/`;
  auth.grantPermission('role', { permType: 2, key, rangeEnd: `${key.slice(0, -1)}0` });
}
auth.grantRole('user', 'role');
auth.grantRole('root', 'root');
auth.enable();

function measure(name: string, run: () => boolean): void {
  for (const isWarm of [false, true]) {
    const startMs = performance.now();
    let count = 0;
    for (let i = 0; i < ROUNDS; i++) if (run()) count++;
    const ns = ((performance.now() - startMs) * 1e6) / ROUNDS;
    if (count !== ROUNDS) throw new Error(`${name} was refused`);
    if (isWarm) console.log(`${name}: ${ns.toFixed(0)} ns`);
  }
}

function tokenOf(tokens: Tokens): string {
  const login = { username: 'user', prefix: tokens.newPrefix(), index: 1, authRevision: 1 };
  const token = tokens.issue({ ...login, isAsked: true });
  if (isEtcdError(token)) throw new Error(token.message);
  return token;
}

const [user, root] = ['user', 'root'].map((username) => ({
  username,
  authRevision: auth.revision,
}));
measure('a key of a user with 100 permissions', () => {
  return auth.keyRefusal(user, 'write', '/app/042/x', '') === undefined;
});
measure('a range of his', () => {
  return auth.keyRefusal(user, 'read', '/app/042/a', '/app/042/b') === undefined;
});
measure('a key of root', () => auth.keyRefusal(root, 'write', 'x', '') === undefined);
const [simpleToken, signedToken] = [tokenOf(simple), tokenOf(signed)];
measure('a simple token', () => simple.identify(simpleToken, 1) !== undefined);
measure('a signed token', () => signed.identify(signedToken, 1) !== undefined);
signed.stop();
