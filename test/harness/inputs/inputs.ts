// What the fuzzers of the layers share: broken bytes out of good ones, and the count of a run.
//
// Every input comes from a number: the seed of the run and the input's place in it. So one input is
// repeated alone: SEED=seed FUZZ_FIRST=place FUZZ_INPUTS=1. Nothing here looks at a clock;
// what one input may cost is asserted by counting (bytes, frames, records).

import assert from 'node:assert/strict';
import { createPrng, type Prng } from '../../../src/host/prng.js';
import { concatBytes } from '../../../src/base/bytes.js';
import { countFrom, SEED } from '../run-settings.js';

const FIRST = Number(process.env.FUZZ_FIRST ?? 0);
assert.ok(Number.isInteger(FIRST) && FIRST >= 0, 'FUZZ_FIRST must be the index of an input');
const INPUTS_DEFAULT = 15_000;
const INPUTS = countFrom('FUZZ_INPUTS', INPUTS_DEFAULT, { deep: 200_000 });
/** The share of inputs that pass says nothing in a shortened run, such as the repetition of one input. */
const IS_SHORTENED = INPUTS < INPUTS_DEFAULT;
const SHARE_MIN = 0.3;

/**
 * Runs `one` for every input; it says whether the input got past the first layer, which `passing`
 * names. At least 30 % must: else the fuzzer would only ever test the front door.
 */
export function fuzz(
  name: string,
  passing: string,
  one: (random: Prng, place: number) => boolean,
): void {
  let passed = 0;
  for (const [random, place] of inputsOf(name, INPUTS)) if (one(random, place)) passed++;
  report({ name, passing, passed, count: INPUTS });
}

/** Like `fuzz`, for an asynchronous input that costs as much as `cost` ordinary ones. */
export async function fuzzAsync(
  name: string,
  { passing, cost }: { readonly passing: string; readonly cost: number },
  one: (random: Prng) => Promise<boolean>,
): Promise<void> {
  const count = Math.ceil(INPUTS / cost);
  let passed = 0;
  for (const [random] of inputsOf(name, count)) if (await one(random)) passed++;
  report({ name, passing, passed, count });
}

/** Names the input at which the caller's loop ends early. */
function* inputsOf(name: string, count: number): Generator<[Prng, number]> {
  const base = createPrng(SEED).stream(name).u32();
  let place = FIRST;
  try {
    for (; place < FIRST + count; place++) yield [createPrng(base * 2 ** 20 + place), place];
  } finally {
    if (place < FIRST + count)
      console.log(`SEED=${SEED} FUZZ_FIRST=${place} FUZZ_INPUTS=1 repeats it`);
  }
}

function report({ name, passing, passed, count }): void {
  const share = ((100 * passed) / count).toFixed(1);
  console.log(`${name}: ran ${count} of ${count} inputs, ${share} % ${passing}`);
  assert.ok(IS_SHORTENED || passed >= SHARE_MIN * count, `only ${share} % ${passing}`);
}

const ODD_BYTES = [0x00, 0x01, 0x07, 0x08, 0x0a, 0x12, 0x22, 0x7f, 0x80, 0xfe, 0xff];
const PIECE_BYTES_MAX = 32;

/** One to three wounds: bits, odd bytes, pieces taken out, doubled, moved, or of another input. */
export function wound(good: Uint8Array, random: Prng, other: Uint8Array = good): Uint8Array {
  // A Buffer's `slice` is no copy.
  let bytes = new Uint8Array(good);
  for (let count = 1 + random.below(3); count > 0 && bytes.length > 0; count--) {
    const at = random.below(bytes.length);
    const end = Math.min(bytes.length, at + 1 + random.below(PIECE_BYTES_MAX));
    const kind = random.below(16);
    if (kind < 5) bytes[at] = (bytes[at] as number) ^ (1 << random.below(8));
    else if (kind < 8) bytes[at] = ODD_BYTES[random.below(ODD_BYTES.length)] as number;
    else if (kind < 10) bytes = joined(bytes.subarray(0, at), bytes.subarray(end));
    else if (kind < 12) bytes = joined(bytes.subarray(0, end), bytes.subarray(at));
    else if (kind < 13) bytes = bytes.slice(0, at);
    else if (kind < 15) {
      const from = random.below(other.length + 1);
      const piece = other.subarray(from, from + random.below(PIECE_BYTES_MAX));
      bytes = joined(bytes.subarray(0, at), piece, bytes.subarray(at));
    } else bytes = joined(bytes.subarray(end), bytes.subarray(0, end));
  }
  return bytes;
}

/** Parts of an input that each make sense: one left out, doubled, or two of them exchanged. */
export function shuffle<Part>(parts: Part[], random: Prng): void {
  if (parts.length === 0) return;
  const at = random.below(parts.length);
  const to = random.below(parts.length);
  const part = parts[at] as Part;
  const kind = random.below(3);
  if (kind === 0) parts.splice(at, 1);
  else if (kind === 1) parts.splice(to, 0, part);
  else {
    parts[at] = parts[to] as Part;
    parts[to] = part;
  }
}

export function pick<Item>(items: readonly Item[], random: Prng): Item {
  const item = items[random.below(items.length)];
  assert.ok(item !== undefined, 'nothing to pick from');
  return item;
}

export function joined(...parts: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  return concatBytes(parts) as Uint8Array<ArrayBuffer>;
}
