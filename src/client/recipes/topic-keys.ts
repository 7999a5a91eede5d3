// The keys of a topic.
//
//   NAME/head               the sequence number of the last message
//   NAME/retention          how many messages are kept
//   NAME/messages/SEQUENCE  a message
//   NAME/subscribers/NAME   the last message that this subscriber has acknowledged
//   NAME/tickets            empty; its version is the last ticket that a waiting publisher took
//   NAME/served             the last ticket that was used, with the head and the retention then

import { Code } from '../../base/errors.js';
import type { RequestOptions } from '../calls/calls.js';
import { clientError } from '../calls/etcd-error.js';
import type { KeyValue } from '../calls/key-value.js';
import type { Keys } from '../calls/keys.js';
import type { Kv } from '../keyspace/kv.js';

export const DEFAULT_RETENTION = 1000;

export class TopicKeys {
  readonly head: string;
  readonly retention: string;
  readonly messages: string;
  readonly subscribers: string;
  readonly tickets: string;
  readonly served: string;

  constructor(name: string) {
    this.head = `${name}/head`;
    this.retention = `${name}/retention`;
    this.messages = `${name}/messages/`;
    this.subscribers = `${name}/subscribers/`;
    this.tickets = `${name}/tickets`;
    this.served = `${name}/served`;
  }

  message(sequence: number): string {
    return this.messages + digits(sequence);
  }

  /** The messages after `after`, up to and including `last`. */
  range(after: number, last = Number.MAX_SAFE_INTEGER): Keys {
    return { from: this.message(Math.max(0, after) + 1), to: this.message(last + 1) };
  }

  sequenceOf({ key }: KeyValue): number {
    return parseNumber(key.slice(this.messages.length), key, 'end with');
  }

  /** The last message. It is above `head` if another client has deleted or lowered the head key. */
  async readLast(kv: Kv, head: number, options: RequestOptions): Promise<number> {
    const newest = { sortBy: 'key', descending: true, limit: 1, keysOnly: true } as const;
    const { kvs } = await kv.list(this.range(head), { ...options, ...newest });
    return kvs.length === 0 ? head : this.sequenceOf(kvs[0]);
  }
}

/** Padded, so that keys sort and values compare as numbers do. */
export function digits(number: number): string {
  return String(number).padStart(16, '0');
}

export function numberIn(kv: KeyValue | undefined, standard: number): number {
  return kv === undefined ? standard : parseNumber(kv.text, kv.key, 'hold');
}

function parseNumber(text: string, key: string, verb: 'hold' | 'end with'): number {
  if ((verb === 'hold' ? /^\d{1,16}$/ : /^\d{16}$/).test(text)) return Number(text);
  const message = `the key ${JSON.stringify(key)} does not ${verb} a number, so it is not part of a topic`;
  throw clientError(Code.failedPrecondition, 'failedPrecondition', message);
}
