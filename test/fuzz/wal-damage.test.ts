// Logs with random damage, and files that are no logs at all: reading never throws, never runs
// away, never changes a byte, and what it takes are the entries that were written, cut short at
// most.
//
// SEED chooses the first seed, FUZZ_RUNS how many.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPrng, type Prng } from '../../src/host/prng.js';
import { openWal } from '../../src/storage/wal/wal.js';
import type { Entry } from '../../src/wire/gen/raftpb.js';
import { append, entry, snapshotAt, WAL_DIR, WalWorld } from '../doubles/wal-world.js';
import { countFrom, SEED } from '../harness/run-settings.js';

const RUNS = countFrom('FUZZ_RUNS', 400);

/** A log of some segments, and its entries; all of one term, none overridden. */
function grown(random: Prng): { world: WalWorld; all: Entry[] } {
  const world = new WalWorld({ segmentBytes: 4096 + 512 * random.below(8) });
  const wal = world.create();
  const all: Entry[] = [];
  for (let step = 4 + random.below(20); step > 0; step--) {
    const entries: Entry[] = [];
    for (let count = random.below(4); count > 0; count--) {
      entries.push(entry(all.length + entries.length + 1, 1, random.below(900)));
    }
    all.push(...entries);
    const commit = random.below(all.length + 1);
    append(wal, { entries, hardState: { term: 1, vote: 1n, commit } });
    world.time.settle();
    if (commit > 2 && random.below(6) === 0) {
      wal.saveSnapshot(snapshotAt(1 + random.below(commit - 1), 1), () => undefined);
      world.time.settle();
    }
  }
  return { world, all };
}

function damage(world: WalWorld, random: Prng): void {
  const names = world.names().filter((name) => name.endsWith('.wal'));
  const name = names[Math.max(0, names.length - 1 - random.below(2))];
  if (name === undefined) return;
  const size = Math.max(world.content(name).length, 1);
  const at = random.below(size + 64);
  const junk = (count: number) => Uint8Array.from({ length: count }, () => random.below(256));
  const kinds = [
    () => world.truncate(name, at),
    () => world.poke(name, at, junk(1)),
    () => world.poke(name, at, junk(1 + random.below(2000))),
    () => world.poke(name, at, new Uint8Array(1 + random.below(2000))),
    () => world.poke(name, at - (at % 512), new Uint8Array(512)),
    () => world.poke(name, at - (at % 8), junk(8)),
    () => world.poke(name, at, world.content(name).slice(random.below(size))),
    () => world.disk.removeNow(`${WAL_DIR}/${name}`),
  ];
  kinds[random.below(kinds.length)]?.();
}

function judged(seed: number): 'refused' | 'taken' {
  const random = createPrng(seed);
  const { world, all } = grown(random);
  for (let count = 1 + random.below(2); count > 0; count--) {
    damage(world, random);
  }
  const before = world.image();
  const replay = world.replay();
  assert.deepEqual(world.image(), before, 'reading changed something');
  if (replay.kind === 'wal-error') return 'refused';
  const { index } = replay.snapshot;
  assert.deepEqual(replay.entries, all.slice(index, replay.lastIndex));
  // And it goes on from there, to be read again.
  const wal = openWal(world.options(), replay);
  append(wal, { entries: [entry(replay.lastIndex + 1, 2, 100)] });
  world.time.settle();
  assert.equal(world.replayed().lastIndex, replay.lastIndex + 1);
  assert.equal(world.replayed().lastTerm, 2);
  return 'taken';
}

test('a damaged log is refused untouched, or taken as far as it is whole', () => {
  const counts = { refused: 0, taken: 0 };
  for (let run = 0; run < RUNS; run++) {
    const seed = SEED + run;
    try {
      counts[judged(seed)]++;
    } catch (error) {
      console.log(`SEED=${seed} FUZZ_RUNS=1`);
      throw error;
    }
  }
  // Both happen, or the damage is not of the kinds that matter.
  if (RUNS >= 100) assert.ok(counts.refused > RUNS / 20 && counts.taken > RUNS / 20);
});

test('a file that is no log is refused', () => {
  for (let seed = SEED; seed < SEED + 200; seed++) {
    const random = createPrng(seed);
    const world = new WalWorld();
    world.disk.makeDirectory(WAL_DIR);
    const name = '0000000000000000-0000000000000000.wal';
    const file = world.disk.open(`${WAL_DIR}/${name}`, { mode: 'create-new' });
    const bytes = Uint8Array.from({ length: random.below(3000) }, () => random.below(256));
    file.writeNow(bytes, 0);
    file.close();
    const replay = world.replay();
    assert.equal(replay.kind, 'wal-error', `seed ${seed}`);
  }
});
