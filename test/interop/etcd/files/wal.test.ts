// Our log and etcd's own WAL package on the same directories, both ways: what one writes the other
// opens, repairs and appends to; the same steps leave the same bytes; and of damaged logs ours
// never takes more than Go takes. SEED chooses the random part.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { crc32c } from '../../../../src/base/crc32c.js';
import { createPrng, type Prng } from '../../../../src/host/prng.js';
import type { Wal } from '../../../../src/storage/wal/wal.js';
import { segmentsFrom } from '../../../../src/storage/wal/wal-segments.js';
import { encodeMetadata } from '../../../../src/wire/gen/etcdserverpb.js';
import type { Entry } from '../../../../src/wire/gen/raftpb.js';
import {
  append,
  entry,
  IDENTITY,
  segmentNames,
  snapshotAt,
  WAL_DIR,
  WalWorld,
} from '../../../doubles/wal-world.js';
import { findInteropProgram, skipWithout } from '../../../harness/oracles.js';
import { SEED } from '../../../harness/run-settings.js';

const program = findInteropProgram('walcheck');
const skip = skipWithout(program);
const SEGMENT_BYTES = 8192;
const METADATA = Buffer.from(encodeMetadata(IDENTITY)).toString('hex');

interface Step {
  save?: { state?: [number, number, number]; entries: [number, number, number, number][] };
  snapshot?: [number, number];
}

/** What walcheck answers. */
interface Found {
  readonly error: string;
  readonly repaired: boolean;
  readonly metadata: string;
  readonly state: number[];
  readonly snapshots: [number, number][];
  readonly entries: [number, number, number, number, number][] | null;
}

function go(command: string, directory: string, steps?: Step[], segmentBytes = SEGMENT_BYTES) {
  const result = spawnSync(program as string, [command, directory], {
    encoding: 'utf8',
    timeout: 120_000,
    input: steps === undefined ? '' : JSON.stringify(steps),
    env: { ...process.env, SEGMENT_BYTES: String(segmentBytes), METADATA },
  });
  assert.equal(result.status, 0, `walcheck ${command}: ${result.stderr}`);
  return JSON.parse(result.stdout) as Found;
}

function goWorks(command: string, directory: string, steps?: Step[]): Found {
  const found = go(command, directory, steps);
  assert.equal(found.error, '', `walcheck ${command} ${directory}`);
  return found;
}

function inFolder(run: (directory: string) => void): void {
  const folder = mkdtempSync(join(tmpdir(), 'wal-interop-'));
  try {
    run(join(folder, 'wal'));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Copies a log from the disk in memory to a real directory. */
function save(world: WalWorld, directory: string): void {
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory);
  for (const name of world.names()) {
    const bytes = new Uint8Array(world.disk.stat(`${WAL_DIR}/${name}`)?.sizeBytes ?? 0);
    const file = world.disk.open(`${WAL_DIR}/${name}`, { mode: 'read' });
    file.readAt(bytes, 0);
    file.close();
    writeFileSync(join(directory, name), bytes);
  }
}

function load(directory: string): WalWorld {
  const world = new WalWorld({ segmentBytes: SEGMENT_BYTES });
  world.disk.makeDirectory(WAL_DIR);
  for (const name of readdirSync(directory)) {
    const file = world.disk.open(`${WAL_DIR}/${name}`, { mode: 'create-new' });
    file.writeNow(readFileSync(join(directory, name)), 0);
    file.close();
  }
  return world;
}

/** Steps as a raft node would make them: a log that grows and is overridden, states, snapshots. */
class Steps {
  private readonly random: Prng;
  lastIndex = 0;
  private term = 1;
  private commit = 0;
  private snapshot = 0;
  private highestIndex = 0;
  private lastState = '';
  private readonly terms = new Map<number, number>();

  constructor(random: Prng) {
    this.random = random;
  }

  next(): Step {
    const { random } = this;
    // etcd would start with overridden entries that lie behind a snapshot and were not replaced.
    this.highestIndex = Math.max(this.highestIndex, this.lastIndex);
    const isWhole = this.lastIndex === this.highestIndex;
    if (isWhole && this.commit > this.snapshot && random.below(12) === 0) {
      this.snapshot += 1 + random.below(this.commit - this.snapshot);
      return { snapshot: [this.snapshot, this.terms.get(this.snapshot) ?? 1] };
    }
    if (random.below(6) === 0) this.term++;
    if (random.below(5) === 0) {
      this.lastIndex = this.commit + random.below(this.lastIndex - this.commit + 1);
    }
    const entries: [number, number, number, number][] = [];
    for (let count = 1 + random.below(4); count > 0; count--) {
      const index = ++this.lastIndex;
      this.terms.set(index, this.term);
      const size = random.below(10) === 0 ? -1 : random.below(1200);
      entries.push([index, this.term, size, size < 0 ? -1 : random.below(3) - 1]);
    }
    // As raft does, a state is given when it changed.
    const state: [number, number, number] = [this.term, this.term % 3, this.commit];
    const changed = state.join() !== this.lastState;
    this.lastState = state.join();
    this.commit += random.below(this.lastIndex - this.commit + 1);
    return { save: changed ? { state, entries } : { entries } };
  }

  some(count: number): Step[] {
    return Array.from({ length: count }, () => this.next());
  }
}

function entryOf([index, term, size, type]: [number, number, number, number]): Entry {
  const made = entry(index, term, Math.max(size, 0));
  return {
    type: type < 0 ? undefined : type,
    term,
    index,
    data: size < 0 ? undefined : made.data,
  };
}

function write(world: WalWorld, wal: Wal, steps: readonly Step[]): void {
  for (const step of steps) {
    if (step.save !== undefined) {
      const entries = step.save.entries.map(entryOf);
      if (step.save.state === undefined) append(wal, { entries });
      else {
        const [term, vote, commit] = step.save.state;
        append(wal, { entries, hardState: { term, vote: BigInt(vote), commit } });
      }
    } else if (step.snapshot !== undefined) {
      const [index, term] = step.snapshot;
      if (wal.lastHardState().commit >= index) wal.saveSnapshot(snapshotAt(index, term), () => {});
    }
    world.time.settle();
  }
}

function close(world: WalWorld, wal: Wal): void {
  wal.close(() => undefined);
  world.time.advance(10_000);
  assert.deepEqual(world.failures, []);
}

/** Our reading of a log, in the form of walcheck's answer. */
function ours(world: WalWorld): Omit<Found, 'repaired' | 'snapshots'> {
  const replay = world.replay();
  if (replay.kind === 'wal-error') {
    return { error: replay.message, metadata: '', state: [], entries: null };
  }
  const { term, vote, commit } = replay.hardState;
  return {
    error: '',
    metadata: Buffer.from(replay.metadata).toString('hex'),
    state: [term, Number(vote), commit],
    entries: replay.entries.map((one) => [
      one.index,
      one.term,
      one.type ?? -1,
      one.data?.length ?? 0,
      one.data === undefined ? 0 : crc32c(0, one.data),
    ]),
  };
}

function same(world: WalWorld, found: Found, what: string): void {
  const { repaired: _repaired, snapshots: _snapshots, ...rest } = found;
  assert.deepEqual(ours(world), { ...rest, entries: found.entries ?? [] }, what);
}

const withoutTemporary = (names: string[]) => names.filter((name) => name.endsWith('.wal'));

test('Go reads and opens what we wrote', { skip }, () => {
  for (let round = 0; round < 12; round++) {
    const random = createPrng(SEED + round);
    const world = new WalWorld({ segmentBytes: SEGMENT_BYTES });
    const wal = world.create();
    write(world, wal, new Steps(random).some(5 + random.below(40)));
    // Half of them as a crash leaves them, with the spare and without the last commit.
    if (round % 2 === 0) close(world, wal);
    inFolder((directory) => {
      save(world, directory);
      same(world, goWorks('read', directory), `seed ${SEED + round}`);
      same(world, goWorks('start', directory), `seed ${SEED + round}`);
      same(load(directory), goWorks('read', directory), `seed ${SEED + round}`);
    });
  }
});

test('the same steps leave the same bytes', { skip }, () => {
  for (let round = 0; round < 8; round++) {
    const random = createPrng(SEED + 100 + round);
    const steps = new Steps(random).some(30).filter((step) => step.save !== undefined);
    // One segment: Go cuts one batch later than we do, for it does not count what it has in memory.
    const segmentBytes = 1 << 20;
    const world = new WalWorld({ segmentBytes });
    const wal = world.create();
    write(world, wal, steps);
    inFolder((directory) => {
      assert.equal(go('create', directory, steps, segmentBytes).error, '');
      const theirs = load(directory);
      const names = withoutTemporary(theirs.names());
      assert.deepEqual(segmentNames(wal), names);
      for (const name of names) {
        const [a, b] = [world.content(name), theirs.content(name)];
        assert.ok(Buffer.compare(a, b) === 0, `seed ${SEED + 100 + round}: ${name} differs`);
      }
      const sizes = (one: WalWorld) =>
        names.map((name) => one.disk.stat(`${WAL_DIR}/${name}`)?.sizeBytes);
      assert.deepEqual(sizes(world), sizes(theirs));
    });
  }
});

test('a log goes back and forth between both, growing', { skip }, () => {
  for (let round = 0; round < 5; round++) {
    const random = createPrng(SEED + 200 + round);
    const steps = new Steps(random);
    inFolder((directory) => {
      goWorks(
        'create',
        directory,
        steps.some(3).filter((step) => step.save !== undefined),
      );
      for (let turn = 0; turn < 6; turn++) {
        const world = load(directory);
        same(world, goWorks('read', directory), `seed ${SEED + 200 + round}`);
        const wal = world.open();
        write(
          world,
          wal,
          steps.some(8).filter((step) => step.save !== undefined),
        );
        if (turn % 2 === 0) close(world, wal);
        save(world, directory);
        goWorks(
          'append',
          directory,
          steps.some(8).filter((step) => step.save !== undefined),
        );
      }
      const found = goWorks('read', directory);
      same(load(directory), found, `seed ${SEED + 200 + round}`);
      assert.equal(found.entries?.at(-1)?.[0], steps.lastIndex);
    });
  }
});

test('of a torn log both keep the same, whoever repairs it', { skip }, () => {
  let repairs = 0;
  for (let round = 0; round < 20; round++) {
    const random = createPrng(SEED + 300 + round);
    const world = new WalWorld({ segmentBytes: 1 << 16 });
    const wal = world.create();
    write(
      world,
      wal,
      new Steps(random).some(4).filter((step) => step.save !== undefined),
    );
    const [name] = segmentNames(wal).slice(-1);
    const size = world.content(name).length;
    world.truncate(name, size - random.below(Math.min(size - 80, 600)));
    inFolder((directory) => {
      save(world, directory);
      const found = goWorks('start', directory);
      same(world, found, `seed ${SEED + 300 + round}`);
      if (!found.repaired) return;
      repairs++;
      // Go's repair, then our append; our repair, then Go's append.
      const theirs = load(directory);
      const index = (found.entries?.at(-1)?.[0] ?? 0) + 1;
      const more: Step[] = [{ save: { state: [99, 1, 0], entries: [[index, 99, 50, -1]] } }];
      write(theirs, theirs.open(), more);
      save(theirs, directory);
      assert.equal(goWorks('start', directory).entries?.at(-1)?.[0], index);
      const again = world.open();
      close(world, again);
      save(world, directory);
      assert.equal(goWorks('append', directory, more).repaired, false);
      assert.equal(ours(load(directory)).entries?.at(-1)?.[0], index);
    });
  }
  assert.ok(repairs > 3, `only ${repairs} repairs were seen`);
});

/** Go reads all segments at start, we only those from the snapshot on. */
function isNeeded(world: WalWorld, name: string): boolean {
  const { segments, snapshot } = world.replayed();
  const needed = segmentsFrom(segments, snapshot.index);
  return !('kind' in needed) && needed.some((segment) => segment.name === name);
}

test('of a damaged log we never take what Go refuses, nor anything else than it takes', {
  skip,
}, () => {
  const counts = { both: 0, neither: 0, onlyGo: 0, unneeded: 0 };
  for (let round = 0; round < 40; round++) {
    const seed = SEED + 400 + round;
    const random = createPrng(seed);
    const world = new WalWorld({ segmentBytes: SEGMENT_BYTES });
    const wal = world.create();
    write(world, wal, new Steps(random).some(8 + random.below(10)));
    const names = segmentNames(wal);
    // Mostly the last segment: there a crash and damage must be told apart.
    const name = names[Math.max(0, names.length - 1 - random.below(3) * random.below(2))];
    const size = world.content(name).length;
    const kind = random.below(4);
    const at = random.below(size);
    if (kind === 0) world.truncate(name, at);
    else if (kind === 1) world.poke(name, at - (at % 512), new Uint8Array(512));
    else if (kind === 2) world.poke(name, at, new Uint8Array([random.below(256)]));
    else
      world.poke(
        name,
        at,
        Uint8Array.from({ length: 64 }, () => random.below(256)),
      );
    inFolder((directory) => {
      save(world, directory);
      const mine = ours(world);
      const found = go('start', directory);
      if (mine.error === '' && !isNeeded(world, name)) counts.unneeded++;
      else if (mine.error === '') {
        assert.equal(
          found.error,
          '',
          `seed ${seed}: only we take it (${kind} at ${at} in ${name})`,
        );
        assert.deepEqual(mine.entries, found.entries ?? [], `seed ${seed}`);
        counts.both++;
      } else if (found.error === '') {
        // The cases where etcd drops durable records in silence.
        assert.match(
          mine.error,
          /cannot be repaired|do not increase continuously|malformed length|missing its header records/,
          `seed ${seed}`,
        );
        counts.onlyGo++;
      } else counts.neither++;
    });
  }
  console.log(`damaged logs: ${JSON.stringify(counts)}`);
  assert.ok(counts.neither > 0);
});
