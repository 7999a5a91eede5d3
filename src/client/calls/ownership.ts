// Copies the bytes that cross the public API. A decoded value is a view of a buffer that many responses
// share, and an argument may be changed or transferred as soon as its call has returned.

import { asBytes, isRecord } from './arguments.js';
import type { Unchecked } from './unchecked.js';

/** A `Uint8Array` with an `ArrayBuffer` of its own, which you may change or transfer. */
export interface Bytes extends Uint8Array {
  // Web APIs require an ArrayBuffer, but a variable of this type must accept every Uint8Array.
  readonly buffer: Unchecked;
  subarray(begin?: number, end?: number): Bytes;
}

/** An option of etcdctl's clients, which only read their raw responses, and need no copy of them. */
export const SHARES_BYTES = Symbol('sharesBytes');

/** Replaces all bytes in a decoded message with copies. The schema's decoder bounds the depth. */
export function withOwnBytes<Message>(message: Message): Message {
  const fields = message as Record<string, unknown>;
  for (const name of Array.isArray(message) ? message.keys() : Object.keys(fields)) {
    const field = fields[name];
    if (ArrayBuffer.isView(field)) fields[name] = new Uint8Array(field as Uint8Array);
    else if (typeof field === 'object' && field !== null) withOwnBytes(field);
  }
  return message;
}

/** A copy of a key, value or range that is used later. An invalid one is rejected by that use. */
export function retained<Argument>(argument: Argument): Argument {
  if (!isRecord(argument) || !('prefix' in argument || 'from' in argument)) return copied(argument);
  const range = Object.create(argument);
  for (const [name, bound] of Object.entries(argument)) {
    Object.defineProperty(range, name, { value: copied(bound), enumerable: true });
  }
  return range;
}

function copied<Argument>(argument: Argument): Argument {
  if (argument instanceof ArrayBuffer) return argument.slice(0) as Argument;
  if (!ArrayBuffer.isView(argument)) return argument;
  try {
    return new Uint8Array(asBytes(argument, 'value')) as Argument;
  } catch {
    return argument;
  }
}
