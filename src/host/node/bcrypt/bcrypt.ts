// bcrypt on one instance of hash-wasm's WebAssembly module, in about 60 % of the time of JavaScript.
//
// hash-wasm's own API creates an instance per hash, and each instance reserves 8 GiB of address space.
// So this file calls the module directly, and package.json pins its version. bcryptjs takes over where
// WebAssembly cannot run: with --jitless, or under a limit on address space.
// Source: hash-wasm src/bcrypt.c.

import { randomBytes } from 'node:crypto';
import { compareSync, encodeBase64, hashSync } from 'bcryptjs';
import { assert } from '../../../base/assert.js';
import { BCRYPT_LIBRARY } from './bcrypt-library.js';

/** Both functions read a salt or a hash from the buffer, followed by the password. */
interface BcryptModule {
  readonly memory: { readonly buffer: ArrayBuffer };
  Hash_GetBuffer(): number;
  /** Leaves the hash in the buffer. */
  bcrypt(passwordBytes: number, cost: number, isEncoded: 1): void;
  bcrypt_verify(passwordBytes: number): number;
}

declare const WebAssembly: {
  Module: new (bytes: Uint8Array) => object;
  Instance: new (module: object) => { exports: BcryptModule };
};

const SALT_BYTES = 16;
const HASH_BYTES = 60;
/** bcrypt ignores the rest. */
const PASSWORD_BYTES_MAX = 72;
/** The module does not validate its input, and a client may have stored any text as a hash. */
const VALID_HASH = /^\$2[aby]\$(0[4-9]|[12]\d|3[01])\$[./A-Za-z0-9]{53}$/;
/** bcryptjs encodes it as three bytes of its own, and Buffer as U+FFFD. */
const UNPAIRED_SURROGATE = /[\ud800-\udfff]/u;

export class Bcrypt {
  private readonly instance = createInstance();

  /** Go etcd accepts `$2a$`, `$2b$` and `$2y$`, and writes the first. `cost` is 4 to 31. */
  hash(password: string, cost: number): string {
    const salt = randomBytes(SALT_BYTES);
    if (this.instance === undefined || UNPAIRED_SURROGATE.test(password)) {
      const digits = String(cost).padStart(2, '0');
      return hashSync(password, `$2a$${digits}$${encodeBase64(Array.from(salt), SALT_BYTES)}`);
    }
    return this.instance.hash(password, salt, cost);
  }

  matches(password: string, hash: string): boolean {
    if (!VALID_HASH.test(hash)) return false;
    if (this.instance === undefined || UNPAIRED_SURROGATE.test(password))
      return compareSync(password, hash);
    return this.instance.matches(password, hash);
  }
}

function createInstance(): BcryptInstance | undefined {
  const base64 = /"(AGFzbQ[^"]+)"/.exec(BCRYPT_LIBRARY)?.[1];
  assert(base64 !== undefined, 'the bcrypt build of hash-wasm contains a WebAssembly module');
  try {
    const module = new WebAssembly.Module(Buffer.from(base64, 'base64'));
    return new BcryptInstance(new WebAssembly.Instance(module).exports);
  } catch {
    return undefined;
  }
}

class BcryptInstance {
  private readonly module: BcryptModule;
  private readonly memory: Uint8Array;
  private readonly initialMemory: Uint8Array;
  private readonly buffer: Buffer;

  constructor(module: BcryptModule) {
    this.module = module;
    this.memory = new Uint8Array(module.memory.buffer);
    this.initialMemory = this.memory.slice();
    this.buffer = Buffer.from(module.memory.buffer, module.Hash_GetBuffer());
  }

  hash(password: string, salt: Uint8Array, cost: number): string {
    this.module.bcrypt(this.writeInput(salt, password), cost, 1);
    const hash = this.buffer.toString('latin1', 0, HASH_BYTES);
    this.reset();
    return hash;
  }

  matches(password: string, hash: string): boolean {
    const isEqual = this.module.bcrypt_verify(this.writeInput(Buffer.from(hash), password)) === 1;
    this.reset();
    return isEqual;
  }

  /** Returns the length of the password in bytes. */
  private writeInput(prefix: Uint8Array, password: string): number {
    this.buffer.set(prefix);
    return Buffer.from(password).copy(this.buffer, prefix.length, 0, PASSWORD_BYTES_MAX);
  }

  /** A hash overwrites Blowfish's initial tables, which the next one needs. This also erases the password. */
  private reset(): void {
    this.memory.set(this.initialMemory);
  }
}
