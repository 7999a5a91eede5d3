// One fault of a disk or a file system, in any file of a data directory.

import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const BLOCK = 4096;

function zeroed(size) {
  return ({ bytes, at }) => {
    const start = at - (at % size);
    return bytes.fill(0, start, Math.min(start + size, bytes.length));
  };
}

/** Each returns the new content of the file. */
const FAULTS = {
  'flipped bit': ({ bytes, at, random }) =>
    bytes.fill(bytes[at] ^ (1 << random.below(8)), at, at + 1),
  'zeroed sector': zeroed(512),
  'zeroed page': zeroed(BLOCK),
  'lost write': ({ bytes, at, earlier }) => {
    const start = at - (at % BLOCK);
    earlier.subarray(start, start + BLOCK).copy(zeroed(BLOCK)({ bytes, at }), start);
    return bytes;
  },
  'misplaced write': ({ bytes, at, random }) => {
    const from = BLOCK * random.below(Math.ceil(bytes.length / BLOCK));
    bytes.copy(bytes, at - (at % BLOCK), from, from + BLOCK);
    return bytes;
  },
  truncation: ({ bytes, at, random }) =>
    bytes.subarray(0, random.chance(1, 2) ? at : at - (at % BLOCK)),
  'missing file': () => undefined,
};

/** Changes at least one byte, and describes what it did. `earlierDir` has the content before a lost write. */
export function damageDirectory(dataDir, earlierDir, random) {
  const pick = (list) => list[random.below(list.length)];
  const names = readdirSync(dataDir, { recursive: true })
    .filter((name) => statSync(join(dataDir, name)).isFile())
    .sort();
  const segments = names.filter((name) => name.endsWith('.wal'));
  const database = names.filter((name) => name.endsWith('/db'));
  const others = names.filter((name) => ![...segments, ...database].includes(name));
  const groups = [database, database, database, segments, segments.slice(-2), others];
  const fault = pick(Object.keys(FAULTS));
  for (;;) {
    const name = pick(pick(groups.filter((group) => group.length > 0)));
    const [path, earlierPath] = [join(dataDir, name), join(earlierDir, name)];
    const original = readFileSync(path);
    const earlier = existsSync(earlierPath) ? readFileSync(earlierPath) : Buffer.alloc(0);
    const usedBytes = original.findLastIndex((byte) => byte !== 0) + 1 || original.length;
    if (usedBytes === 0) continue;
    // Meta pages and segment headers would be rare otherwise.
    const head = (BLOCK * random.below(2) + random.below(216)) % usedBytes;
    const at = random.chance(1, 8) ? head : random.below(usedBytes);
    const bytes = FAULTS[fault]({ bytes: Buffer.from(original), at, random, earlier });
    if (bytes?.equals(original)) continue;
    if (bytes === undefined) rmSync(path);
    else writeFileSync(path, bytes);
    return `${fault}, ${name}, byte ${at}`;
  }
}
