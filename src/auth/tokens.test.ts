// Tokens of both kinds: who they name, until when, and what is none.

import assert from 'node:assert/strict';
import { generateKeyPairSync, type KeyObject } from 'node:crypto';
import { test } from 'node:test';
import { encodeBase64 } from '../base/base64.js';
import { Errors, isEtcdError } from '../base/errors.js';
import { JWT_KEYS_LOOK_MS } from '../base/limits.js';
import { loggerTo, silentLogger } from '../base/log.js';
import type { SignatureAlgorithm } from '../host/host.js';
import { MemoryDisk } from '../host/memory/memory-disk.js';
import { createNodeCrypto } from '../host/node/node-crypto.js';
import { VirtualTime } from '../../test/doubles/virtual-time.js';
import type { JwtOptions } from './jwt-tokens.js';
import { createTokens } from './token-options.js';
import type { Tokens } from './tokens.js';

class World {
  readonly time = new VirtualTime();
  readonly disk = new MemoryDisk(this.time);
  readonly lines: string[] = [];
  private readonly log = loggerTo((_level, message) => this.lines.push(message));

  file(path: string, bytes: Uint8Array | string): string {
    const file = this.disk.open(path, { mode: 'create' });
    file.truncateNow(0);
    file.writeNow(Buffer.from(bytes), 0);
    file.close();
    return path;
  }

  jwt(algorithm: SignatureAlgorithm, options: Partial<JwtOptions>): Tokens | string {
    const host = {
      clock: this.time,
      timers: this.time,
      disk: this.disk,
      crypto: createNodeCrypto(),
    };
    const paths = { privateKeyPath: '', publicKeyPath: '' };
    return createTokens(host, this.log, {
      ...{ kind: 'jwt', algorithm, ttlMs: 60_000 },
      ...{ ...paths, ...options },
    });
  }
}

function made<T>(value: T | string): T {
  if (typeof value === 'string') assert.fail(value);
  return value;
}

const LOGIN = { username: 'ann', prefix: '', index: 7, authRevision: 5, isAsked: true };

function issued(tokens: Tokens, login: Partial<typeof LOGIN> = {}): string {
  const token = tokens.issue({ ...LOGIN, ...login });
  if (isEtcdError(token)) assert.fail(token.message);
  return token;
}

function pem(key: KeyObject): string {
  const type = key.type === 'private' ? 'pkcs8' : 'spki';
  return key.export({ type, format: 'pem' }).toString();
}

const KEYS: Readonly<
  Record<string, { readonly privateKey: KeyObject; readonly publicKey: KeyObject }>
> = {
  RS: generateKeyPairSync('rsa', { modulusLength: 2048 }),
  Ed: generateKeyPairSync('ed25519'),
  ES256: generateKeyPairSync('ec', { namedCurve: 'P-256' }),
  ES384: generateKeyPairSync('ec', { namedCurve: 'P-384' }),
  ES512: generateKeyPairSync('ec', { namedCurve: 'P-521' }),
};

test('simple tokens: a use makes them live on, and only the whole text is one', () => {
  const time = new VirtualTime();
  const host = {
    clock: time,
    timers: time,
    disk: new MemoryDisk(time),
    crypto: createNodeCrypto(),
  };
  const tokens = made(createTokens(host, silentLogger, { kind: 'simple', ttlSeconds: 10 }));
  const prefix = tokens.newPrefix();
  assert.match(prefix, /^[a-zA-Z]{16}$/);
  const token = issued(tokens, { prefix, index: 131 });
  assert.equal(token, `${prefix}.131`);
  assert.equal(tokens.indexOf(token), 132);
  const ann = { username: 'ann', authRevision: 9 };
  for (const wrong of [
    '',
    prefix,
    '.131',
    `${prefix}.0131`,
    `${prefix}.132`,
    `${prefix}.131.`,
    `${prefix}x.131`,
  ]) {
    assert.equal(tokens.identify(wrong, 9), undefined, wrong);
  }
  time.advance(9000);
  assert.deepEqual(tokens.identify(token, 9), ann);
  time.advance(9000);
  assert.deepEqual(tokens.identify(token, 9), ann, 'used in time');
  time.advance(11_000);
  assert.equal(tokens.identify(token, 9), undefined);
  // As a member would write it that has other flags: everybody could guess it.
  assert.equal(tokens.identify(issued(tokens, { prefix: '', index: 140 }), 9), undefined);
});

test('signed tokens, by every algorithm of etcd', () => {
  const secret = 'not told to anybody';
  const algorithms: SignatureAlgorithm[] = [
    ...(['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512', 'ES256', 'ES384', 'ES512'] as const),
    ...(['HS256', 'HS384', 'HS512', 'EdDSA'] as const),
  ];
  for (const algorithm of algorithms) {
    const world = new World();
    const pair = KEYS[algorithm] ?? KEYS[algorithm.slice(0, 2).replace('PS', 'RS')];
    const privateKeyPath = world.file('/private', pair ? pem(pair.privateKey) : secret);
    const tokens = made(world.jwt(algorithm, { privateKeyPath }));
    const token = issued(tokens);
    const [head, body, signature] = token.split('.');
    assert.equal(Buffer.from(head, 'base64url').toString(), `{"alg":"${algorithm}","typ":"JWT"}`);
    const exp = Math.floor(world.time.wallUs() / 1e6 + 60);
    const claims = `{"exp":${exp},"revision":5,"username":"ann"}`;
    assert.equal(Buffer.from(body, 'base64url').toString(), claims);
    const known = tokens.identify(token, 9);
    assert.deepEqual([known?.username, known?.authRevision], ['ann', 5], algorithm);
    const other = encodeBase64(Buffer.from(claims.replace('ann', 'bob')), 'url');
    for (const wrong of [
      `${head}.${other}.${signature}`,
      `${head}.${body}.`,
      `${head}.${body}`,
      '..',
      '',
    ]) {
      assert.equal(tokens.identify(wrong, 9), undefined, `${algorithm} ${wrong}`);
    }
    world.time.advance(61_000);
    assert.equal(tokens.identify(token, 9), undefined, 'its time is over');
    if (pair === undefined) continue;
    const publicKeyPath = world.file('/public', pem(pair.publicKey));
    const verifier = made(world.jwt(algorithm, { publicKeyPath }));
    assert.equal(verifier.identify(issued(tokens), 9)?.username, 'ann', 'by the public key alone');
    assert.equal(verifier.issue(LOGIN), Errors.verifyOnlyKey);
  }
});

test('claims: what must be there, and what may be missing', () => {
  const world = new World();
  const privateKeyPath = world.file('/secret', 'secret');
  const tokens = made(world.jwt('HS256', { privateKeyPath }));
  const signer = createNodeCrypto().signer('HS256', {
    privateKey: Buffer.from('secret'),
    publicKey: undefined,
  });
  if (typeof signer === 'string') assert.fail(signer);
  const now = Math.floor(world.time.wallUs() / 1e6);
  const signed = (head: string, body: string): string => {
    const text = [head, body].map((part) => encodeBase64(Buffer.from(part), 'url')).join('.');
    return `${text}.${encodeBase64(signer.sign?.(Buffer.from(text)) ?? assert.fail(), 'url')}`;
  };
  const HEAD = '{"alg":"HS256"}';
  const rows: [string, string, boolean][] = [
    [HEAD, '{"username":"u","revision":1}', true],
    [HEAD, '{"username":"u","revision":1,"exp":0}', true],
    [HEAD, `{"username":"u","revision":1,"exp":${now}}`, false],
    [HEAD, `{"username":"u","revision":1,"nbf":${now + 5}}`, false],
    [HEAD, `{"username":"u","revision":1,"iat":${now + 5}}`, true],
    [HEAD, '{"username":"u","revision":1,"exp":"soon"}', false],
    [HEAD, '{"username":"u"}', false],
    [HEAD, '{"revision":1}', false],
    [HEAD, '{"username":7,"revision":1}', false],
    [HEAD, '["username"]', false],
    [HEAD, 'null', false],
    [HEAD, '{', false],
    ['{"alg":"HS512"}', '{"username":"u","revision":1}', false],
    ['{"alg":"none"}', '{"username":"u","revision":1}', false],
    ['{}', '{"username":"u","revision":1}', false],
  ];
  for (const [head, body, isToken] of rows) {
    assert.equal(tokens.identify(signed(head, body), 9) !== undefined, isToken, `${head} ${body}`);
  }
});

test('keys that do not fit are refused, without a word of what is in them', () => {
  const world = new World();
  const rsa = world.file('/rsa', pem(KEYS.RS.privateKey));
  const ecPublic = world.file('/ec', pem(KEYS.ES256.publicKey));
  const otherRsa = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const other = world.file('/other', pem(otherRsa.publicKey));
  const garbage = world.file('/garbage', 'hunter2');
  const shortRsa = generateKeyPairSync('rsa', { modulusLength: 1024 });
  const short = world.file('/short', pem(shortRsa.privateKey));
  const rows: [SignatureAlgorithm, Partial<JwtOptions>, RegExp][] = [
    ['RS256', {}, /^auth: missing key data$/],
    ['HS256', {}, /^auth: missing key data$/],
    ['RS256', { privateKeyPath: '/none' }, /ENOENT/],
    ['RS256', { privateKeyPath: garbage }, /^failed to parse the key: expected PEM$/],
    ['ES256', { privateKeyPath: rsa }, /^the key type does not match ES256$/],
    ['ES512', { publicKeyPath: ecPublic }, /^the key type does not match ES512$/],
    ['PS512', { privateKeyPath: short }, /^the key is too short for PS512$/],
    [
      'RS256',
      { privateKeyPath: rsa, publicKeyPath: other },
      /^auth: public and private keys don't match$/,
    ],
  ];
  for (const [algorithm, options, words] of rows) {
    const refusal = world.jwt(algorithm, options);
    assert.ok(typeof refusal === 'string', algorithm);
    assert.match(refusal, words);
  }
});

test('keys are replaced under way; what is no key leaves the old one', () => {
  const world = new World();
  const path = world.file('/secret', 'first');
  const tokens = made(world.jwt('HS256', { privateKeyPath: path }));
  const token = issued(tokens, { authRevision: 1 });
  world.file(path, '');
  world.time.advance(JWT_KEYS_LOOK_MS);
  assert.match(world.lines.join(), /failed to reload the changed JWT keys/);
  assert.equal(tokens.identify(token, 1)?.username, 'ann');
  world.file(path, 'second');
  world.time.advance(JWT_KEYS_LOOK_MS);
  assert.equal(tokens.identify(token, 1), undefined);
  assert.equal(tokens.identify(issued(tokens), 1)?.username, 'ann');
  tokens.stop();
});
