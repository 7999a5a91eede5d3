// Counts lost keys by name. Comparing totals does not work: a put that times out may still be
// applied, and would cancel out an acknowledged key that is missing.

import type { Client } from '../../src/client/client.js';

/** `expected` holds byte strings, one character per byte. */
export async function countLostKeys(client: Client, expected: Iterable<string>): Promise<number> {
  const missing = new Set(expected);
  for await (const batch of client.kv.scan({ prefix: '' }, { keysOnly: true })) {
    for (const { keyBytes } of batch) missing.delete(Buffer.from(keyBytes).toString('latin1'));
  }
  return missing.size;
}
