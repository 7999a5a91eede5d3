// Chance on Node: a fast generator that starts from the system's secure one. For election timeouts,
// request ids and the like; secrets come from node-crypto.ts.

import { randomBytes } from 'node:crypto';
import { createPrngFromBytes, type Prng } from '../prng.js';

const SEED_BYTES = 16;

export function createNodeRandom(): Prng {
  return createPrngFromBytes(randomBytes(SEED_BYTES));
}
