// Signed tokens (JSON Web Tokens): whoever has the public key can tell whose they are, until when,
// and of which auth revision.
//
// A token names the revision at which it was made: once users or roles change, its rights on keys
// are old and the client logs in again. A member that has only the public key verifies what others,
// or another program, have signed. Verified tokens are remembered for a while: a client shows the
// same one with each call, and RSA takes longer than the call.
//
// Keys are read again and again, so that they can be replaced under way; a file that holds no key
// leaves the old one in force. Source: etcd server/auth/jwt.go, options.go; golang-jwt v5.

import { decodeBase64, encodeBase64 } from '../base/base64.js';
import { bytesEqual, fromUtf8, latin1, utf8 } from '../base/bytes.js';
import { type EtcdError, Errors } from '../base/errors.js';
import { JWT_KEY_BYTES_MAX, JWT_KEYS_LOOK_MS, JWT_REMEMBERED_MAX } from '../base/limits.js';
import type { Logger } from '../base/log.js';
import { encryptedKeyError } from '../base/pem.js';
import { COUNTER_END } from '../base/units.js';
import {
  DiskError,
  type Host,
  type SignatureAlgorithm,
  type SignatureKeys,
  type Signer,
  type TimerHandle,
} from '../host/host.js';
import type { Identity } from './identity.js';
import type { Login, Tokens } from './tokens.js';

export interface JwtOptions {
  readonly kind: 'jwt';
  readonly algorithm: SignatureAlgorithm;
  /** '': there is none. */
  readonly privateKeyPath: string;
  readonly publicKeyPath: string;
  readonly ttlMs: number;
}

type JwtHost = Pick<Host, 'clock' | 'timers' | 'crypto' | 'disk'>;

/** What a verified token says. */
interface Claims extends Identity {
  /** Seconds since 1970; Infinity: for ever. */
  readonly endSeconds: number;
  readonly beginSeconds: number;
}

/** A text says why the keys are none. */
export function createJwtTokens(host: JwtHost, log: Logger, options: JwtOptions): Tokens | string {
  const keys = readKeys(host, options);
  if (typeof keys === 'string') return keys;
  const signer = host.crypto.signer(options.algorithm, keys);
  return typeof signer === 'string' ? signer : new JwtTokens(host, log, options, { keys, signer });
}

class JwtTokens implements Tokens {
  private readonly host: JwtHost;
  private readonly log: Logger;
  private readonly options: JwtOptions;
  private current: { readonly keys: SignatureKeys; readonly signer: Signer };
  /** Tokens whose signature was found right; the oldest makes room. */
  private readonly verified = new Map<string, Claims>();
  private timer: TimerHandle | undefined;

  constructor(host: JwtHost, log: Logger, options: JwtOptions, current: JwtTokens['current']) {
    this.host = host;
    this.log = log;
    this.options = options;
    this.current = current;
    this.lookLater();
  }

  newPrefix(): string {
    return '';
  }

  issue({ username, authRevision, isAsked }: Login): string | EtcdError {
    const { sign } = this.current.signer;
    if (sign === undefined) return Errors.verifyOnlyKey;
    // All members apply the login; only one of them answers.
    if (!isAsked) return '';
    const header = { alg: this.options.algorithm, typ: 'JWT' };
    const exp = Math.floor(this.nowSeconds() + this.options.ttlMs / 1000);
    const claims = { exp, revision: authRevision, username };
    const text = [header, claims]
      .map((part) => encodeBase64(utf8(JSON.stringify(part)), 'url'))
      .join('.');
    return `${text}.${encodeBase64(sign(utf8(text)), 'url')}`;
  }

  identify(token: string): Identity | undefined {
    const claims = this.verified.get(token) ?? this.verify(token);
    const nowSeconds = this.nowSeconds();
    if (claims === undefined) return undefined;
    if (nowSeconds >= claims.endSeconds || nowSeconds < claims.beginSeconds) return undefined;
    return claims;
  }

  indexOf(): number {
    return 0;
  }

  forgetUser(): void {}

  clear(): void {}

  stop(): void {
    this.timer?.cancel();
  }

  private nowSeconds(): number {
    return this.host.clock.wallUs() / 1_000_000;
  }

  private verify(token: string): Claims | undefined {
    const parts = token.split('.');
    const [header, body, signature] = parts.map((part) => decodeBase64(part, 'url'));
    if (parts.length !== 3 || !header || !body || !signature) return undefined;
    if (parseObject(header)?.alg !== this.options.algorithm) return undefined;
    const text = utf8(token.slice(0, token.lastIndexOf('.')));
    if (!this.current.signer.verify(text, signature)) return undefined;
    const claims = claimsOf(parseObject(body));
    if (claims === undefined) return undefined;
    const oldest = this.verified.keys().next();
    if (this.verified.size >= JWT_REMEMBERED_MAX && !oldest.done)
      this.verified.delete(oldest.value);
    this.verified.set(token, claims);
    return claims;
  }

  private lookLater(): void {
    this.timer = this.host.timers.after(JWT_KEYS_LOOK_MS, () => {
      this.lookLater();
      this.look();
    });
  }

  private look(): void {
    const keys = readKeys(this.host, this.options);
    if (typeof keys !== 'string' && areEqual(keys, this.current.keys)) return;
    const signer =
      typeof keys === 'string' ? keys : this.host.crypto.signer(this.options.algorithm, keys);
    if (typeof keys === 'string' || typeof signer === 'string') {
      this.log.warn('failed to reload the changed JWT keys', { error: signer });
      return;
    }
    this.current = { keys, signer };
    this.verified.clear();
    this.log.info('reloaded the JWT keys');
  }
}

function readKeys({ disk }: Pick<Host, 'disk'>, options: JwtOptions): SignatureKeys | string {
  const read = (path: string): Uint8Array | undefined => {
    if (path === '') return undefined;
    const file = disk.open(path, { mode: 'read' });
    const bytes = new Uint8Array(Math.min(file.sizeBytes(), JWT_KEY_BYTES_MAX));
    const sizeBytes = file.readAt(bytes, 0);
    file.close();
    return bytes.subarray(0, sizeBytes);
  };
  try {
    const keys = {
      privateKey: read(options.privateKeyPath),
      publicKey: read(options.publicKeyPath),
    };
    // An HMAC secret is any bytes.
    if (keys.privateKey === undefined || options.algorithm.startsWith('HS')) return keys;
    return encryptedKeyError(latin1(keys.privateKey), options.privateKeyPath) ?? keys;
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    return error.message;
  }
}

function areEqual(one: SignatureKeys, other: SignatureKeys): boolean {
  const same = (a: Uint8Array | undefined, b: Uint8Array | undefined): boolean =>
    a === undefined || b === undefined ? a === b : bytesEqual(a, b);
  return same(one.privateKey, other.privateKey) && same(one.publicKey, other.publicKey);
}

function parseObject(bytes: Uint8Array): Readonly<Record<string, unknown>> | undefined {
  try {
    const value: unknown = JSON.parse(fromUtf8(bytes));
    return typeof value === 'object' && value !== null ? { ...value } : undefined;
  } catch {
    return undefined;
  }
}

/** `exp` and `nbf` may be missing, or 0, which says the same; the other two must be there. */
function claimsOf(claims: Readonly<Record<string, unknown>> | undefined): Claims | undefined {
  const { username, revision, exp = 0, nbf = 0 } = claims ?? {};
  if (typeof username !== 'string' || typeof revision !== 'number' || revision < 0)
    return undefined;
  if (typeof exp !== 'number' || typeof nbf !== 'number') return undefined;
  return {
    username,
    authRevision: Math.min(Math.floor(revision), COUNTER_END - 1),
    endSeconds: exp === 0 ? Number.POSITIVE_INFINITY : Math.floor(exp),
    beginSeconds: Math.floor(nbf),
  };
}
