// The seed and the sizes of randomized tests, which come from the environment.

/** Generators derive further seeds from this one, and fast-check keeps only 32 bits. */
const SEED_MAX = 1_000_000_000;

/** Every randomized test derives its inputs from this seed. */
export const SEED = parseCount('SEED', process.env.SEED ?? '1', SEED_MAX);

/**
 * The number of inputs or rounds that the environment variable `name` sets. The deep tier repeats
 * each test file that passes `deep`, with that number.
 */
export function countFrom(name: string, standard: number, { deep = standard } = {}): number {
  const text = process.env[name];
  if (text !== undefined) return parseCount(name, text);
  return process.env.TEST_TIER === 'deep' ? deep : standard;
}

/** Rejects zero and typos, with which a loop would run nothing and pass. */
export function parseCount(name: string, text: string, max = Number.MAX_SAFE_INTEGER): number {
  const count = Number(text);
  if (!Number.isInteger(count) || count < 1)
    throw new Error(`${name} must be a positive integer, not "${text}"`);
  if (count > max) throw new Error(`${name} must be at most ${max}, not ${text}`);
  return count;
}
