// Broken protobuf messages that still look like messages: wounded as bytes, or taken apart into
// their fields and put together otherwise, with fields of other messages among them.

import type { Prng } from '../../../src/host/prng.js';
import { Reader } from '../../../src/wire/protobuf.js';
import { joined, pick, shuffle, wound } from './inputs.js';

/** `valid`: messages of the kind wanted; `others`: of any kind. */
export function brokenMessage(
  valid: readonly Uint8Array[],
  others: readonly Uint8Array[],
  random: Prng,
): Uint8Array {
  const good = pick(valid, random);
  const other = pick(others, random);
  if (random.chance(1, 2)) return wound(good, random, other);
  const fields = [...fieldsOf(good), ...fieldsOf(pick(valid, random))];
  if (random.chance(1, 2)) fields.push(...fieldsOf(other));
  for (let count = random.below(4); count > 0; count--) shuffle(fields, random);
  return joined(...fields);
}

/** The fields of a message, tags included. */
function fieldsOf(message: Uint8Array): Uint8Array[] {
  const fields: Uint8Array[] = [];
  const reader = new Reader(message);
  while (reader.at < reader.end) {
    const start = reader.at;
    reader.skip(reader.tag());
    fields.push(message.subarray(start, reader.at));
  }
  return fields;
}
