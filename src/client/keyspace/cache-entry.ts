// One version of a key in a cache. Readers get the same `KeyValue` each time, so they can compare it by
// identity. Its `value` is copied on demand, so changing or transferring that leaves the cache intact.

import { bytesEqual, EMPTY_BYTES, fromUtf8 } from '../../base/bytes.js';
import type { KeyValue as Message } from '../../wire/gen/mvccpb.js';
import { KeyValue } from '../calls/key-value.js';

export class CacheEntry {
  readonly message: Message;
  private readonly prefix: string;
  private kv: KeyValue | undefined;
  private copy: Uint8Array | undefined;

  constructor(message: Message, prefix: string) {
    // A view would keep its whole network buffer alive.
    this.message = { ...message, value: new Uint8Array(message.value) };
    this.prefix = prefix;
  }

  read(): KeyValue {
    this.copy = undefined;
    this.kv ??= Object.defineProperties(
      new KeyValue({ ...this.message, value: EMPTY_BYTES }, this.prefix),
      {
        value: { get: () => this.bytes() },
        text: { get: () => fromUtf8(this.message.value) },
      },
    );
    return this.kv;
  }

  equals(stored: Message): boolean {
    const { modRevision, version, lease, value } = this.message;
    return (
      modRevision === stored.modRevision &&
      version === stored.version &&
      lease === stored.lease &&
      bytesEqual(value, stored.value)
    );
  }

  private bytes(): Uint8Array {
    const { value } = this.message;
    // A transferred copy is empty.
    if (this.copy?.length !== value.length) this.copy = value.slice();
    return this.copy;
  }
}
