// Broken messages for fuzzing: valid bytes with a few wounds, chosen by a seed.

import { createPrng } from '../../../src/host/prng.js';

/** Whole numbers below a limit. */
export function randomFrom(seed: number): (limit: number) => number {
  const prng = createPrng(seed);
  return (limit) => prng.below(limit);
}

const INTERESTING = [0x00, 0x01, 0x07, 0x0b, 0x0c, 0x0d, 0x7f, 0x80, 0xff, 0x08, 0x0a, 0x12, 0x22];

/** `bytes` with one to three wounds: some changed, put in, taken out, doubled, or cut off. */
export function mutate(bytes: Uint8Array, random: (limit: number) => number): Uint8Array {
  let mutant = [...bytes];
  for (let count = 1 + random(3); count > 0; count--) {
    const at = random(mutant.length + 1);
    switch (random(6)) {
      case 0:
        mutant[Math.min(at, mutant.length)] = random(256);
        break;
      case 1:
        mutant.splice(at, 0, INTERESTING[random(INTERESTING.length)] ?? 0);
        break;
      case 2:
        mutant.splice(at, 1 + random(3));
        break;
      case 3:
        mutant = mutant.slice(0, at);
        break;
      case 4:
        mutant.splice(at, 0, ...mutant.slice(at, at + 1 + random(16)));
        break;
      default:
        mutant[Math.min(at, mutant.length)] = (mutant[at] ?? 0) ^ (1 << random(8));
    }
  }
  return Uint8Array.from(mutant);
}
