// A member's log through power failures: random appends, snapshots, purges and reads, a crash at a
// random moment, a start on what is left, and on from there. After each crash the log must open,
// hold everything that was acknowledged, and nothing that was never written.
//
// SEED chooses the first seed, FUZZ_RUNS how many.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPrng, type Prng } from '../../src/host/prng.js';
import { VirtualTime } from '../doubles/virtual-time.js';
import { SimDisk } from '../../src/sim/world/sim-disk.js';
import { SimDrive } from '../../src/sim/world/sim-drive.js';
import { openWal, type Wal, type WalOptions } from '../../src/storage/wal/wal.js';
import { replayWal } from '../../src/storage/wal/wal-replay.js';
import type { Entry, HardState } from '../../src/wire/gen/raftpb.js';
import { entry, snapshotAt, WAL_DIR, WalWorld } from '../doubles/wal-world.js';
import { countFrom, SEED } from '../harness/run-settings.js';

const RUNS = countFrom('FUZZ_RUNS', 150);
const GENERATIONS = 5;

/** The log as it is after an append: what a start may find. */
interface Version {
  /** Entries behind the snapshot `base`. */
  readonly base: number;
  readonly entries: readonly Entry[];
  readonly hardState: HardState;
  /** Entries behind this many are new in this version, and may be cut short by a crash. */
  readonly stable: number;
}

class Member {
  readonly random: Prng;
  readonly drive = new SimDrive();
  time: VirtualTime;
  disk: SimDisk;
  wal: Wal;
  /** versions[k] is the log after k appends since the last start; the first `acked` are durable. */
  versions: Version[];
  acked = 0;
  private term = 1;
  private snapshotIndex = 0;
  /**
   * Terms of all snapshot records by index, lost ones too: a cluster commits one entry at an index,
   * so a second record of another term cannot come, and would be refused.
   */
  private readonly snapshotTerms = new Map<number, number>();

  constructor(seed: number) {
    this.random = createPrng(seed);
    const world = new WalWorld({
      segmentBytes: 512 * (8 + this.random.below(40)),
      disk: (time) => this.insert(time),
    });
    this.time = world.time;
    this.disk = world.disk as SimDisk;
    this.options = world.options();
    this.wal = world.create();
    const hardState = { term: 0, vote: 0n, commit: 0 };
    this.versions = [{ base: 0, entries: [], hardState, stable: 0 }];
  }

  private options: WalOptions;

  latest(): Version {
    return this.versions[this.versions.length - 1] as Version;
  }

  step(): void {
    const { random } = this;
    const choice = random.below(20);
    if (choice < 13) this.append();
    else if (choice === 13) this.ownSnapshot();
    else if (choice === 14) this.receivedSnapshot();
    else if (choice === 15) this.wal.purge(1 + random.below(3));
    else if (choice === 16) this.readBack();
    else this.time.advance(random.below(30));
  }

  /** The power fails; a new member starts on what is left. */
  crash(): void {
    this.disk.deafen();
    this.drive.crash(this.random);
    const time = new VirtualTime();
    this.disk = this.insert(time);
    this.time = time;
    this.options = { ...this.options, disk: this.disk, timers: time, clock: time };
    const replay = replayWal(this.disk, { directory: WAL_DIR, logger: this.options.logger });
    assert.ok(replay.kind === 'wal-replay', replay.kind === 'wal-error' ? replay.message : '');
    const found: Version = {
      base: replay.snapshot.index,
      entries: replay.entries,
      hardState: replay.hardState,
      stable: replay.entries.length,
    };
    this.checkFound(found);
    this.versions = [found];
    this.acked = 0;
    this.term = Math.max(this.term, found.hardState.term);
    this.snapshotIndex = found.base;
    this.wal = openWal(this.options, replay);
  }

  /** What was found is one of the versions that were not overtaken, perhaps cut short. */
  private checkFound(found: Version): void {
    const candidates = this.versions.slice(this.acked);
    assert.ok(
      candidates.some((version, k) => isVersion(found, version, k === 0)),
      `found ${describe(found)}, but expected one of ${candidates.map(describe).join(' | ')}`,
    );
    // States go down no later than with the next must-write, and never back behind an answer.
    const acked = this.versions[this.acked] as Version;
    const { term, vote } = acked.hardState;
    assert.ok(found.hardState.term >= term, 'a term was forgotten');
    if (found.hardState.term === term) assert.equal(found.hardState.vote, vote, 'a vote changed');
  }

  /** A new session on the drive; its answers come on `time`. */
  private insert(time: VirtualTime): SimDisk {
    return new SimDisk({
      drive: this.drive,
      prng: this.random,
      later: (delayUs, run) => time.after(Math.ceil(delayUs / 1000), run),
    });
  }

  private append(): void {
    const { random } = this;
    const before = this.latest();
    const { commit } = before.hardState;
    if (random.below(8) === 0) this.term++;
    let kept = before.entries.length;
    const lastIndex = before.base + kept;
    if (random.below(6) === 0) kept -= random.below(lastIndex - Math.max(commit, before.base) + 1);
    const entries: Entry[] = [];
    for (let count = random.below(5); count > 0; count--) {
      const size = random.below(12) === 0 ? 5000 : random.below(700);
      entries.push(entry(before.base + kept + entries.length + 1, this.term, size));
    }
    if (entries.length === 0) kept = before.entries.length;
    const all = [...before.entries.slice(0, kept), ...entries];
    // A cluster never commits an entry that contradicts one of its snapshots.
    const conflict = all.find(
      ({ index, term }) => term !== (this.snapshotTerms.get(index) ?? term),
    );
    const top = conflict === undefined ? before.base + all.length : conflict.index - 1;
    const raised = commit + random.below(Math.max(top - commit, 0) + 1);
    const hardState = { term: this.term, vote: BigInt(this.term % 3), commit: raised };
    const after = { base: before.base, entries: all, hardState, stable: kept };
    this.hand({ entries, hardState, snapshot: undefined }, after);
  }

  private receivedSnapshot(): void {
    const before = this.latest();
    if (this.random.below(3) > 0) return;
    // Of a later term, so that it replaces what the log holds there, if anything.
    this.term++;
    const index = before.hardState.commit + 1 + this.random.below(20);
    if (!this.maySnapshot(index, this.term)) return;
    const entries = [entry(index + 1, this.term, 30), entry(index + 2, this.term, 400)];
    const hardState = { term: this.term, vote: BigInt(this.term % 3), commit: index };
    const after = { base: index, entries, hardState, stable: 0 };
    this.snapshotIndex = index;
    this.hand({ entries, hardState, snapshot: snapshotAt(index, this.term) }, after);
  }

  private hand(write: Parameters<Wal['append']>[0], after: Version): void {
    this.versions.push(after);
    const count = this.versions.length - 1;
    const time = this.time;
    this.wal.append(write, () => {
      assert.equal(time, this.time, 'an answer of a member that crashed');
      assert.equal(count, this.acked + 1, 'answers out of order');
      this.acked = count;
    });
  }

  /** Takes a snapshot somewhere below the commit; it counts from when its record is durable. */
  private ownSnapshot(): void {
    const before = this.latest();
    const { commit } = before.hardState;
    if (commit <= this.snapshotIndex || commit <= before.base) return;
    const floor = Math.max(this.snapshotIndex, before.base);
    const index = floor + 1 + this.random.below(commit - floor);
    const at = before.entries[index - before.base - 1] as Entry;
    if (!this.maySnapshot(index, at.term)) return;
    this.snapshotIndex = index;
    const after = {
      base: index,
      entries: before.entries.slice(index - before.base),
      hardState: before.hardState,
      stable: before.entries.length - (index - before.base),
    };
    this.versions.push(after);
    const count = this.versions.length - 1;
    this.wal.saveSnapshot(snapshotAt(index, at.term), () => {
      this.acked = count;
      this.wal.release(index);
    });
  }

  private maySnapshot(index: number, term: number): boolean {
    const known = this.snapshotTerms.get(index) ?? term;
    this.snapshotTerms.set(index, known);
    return known === term;
  }

  private readBack(): void {
    const { base, entries } = this.versions[this.acked] as Version;
    const from = Math.max(this.wal.firstReadableIndex(), base + 1);
    const to = base + entries.length + 1;
    if (from >= to || this.latest().base !== base || this.latest().entries.length < entries.length)
      return;
    if (this.versions.length - 1 !== this.acked) return;
    const expected = entries.slice(from - base - 1);
    const version = this.latest();
    this.wal.readEntries({ from, to, bytesMax: 1e9 }, (error, found) => {
      // Overridden or purged meanwhile: whoever asked for it does not need it any more.
      if (this.latest() !== version) return;
      assert.equal(error, undefined);
      assert.deepEqual(found, expected);
    });
  }
}

function isVersion(found: Version, version: Version, isAcked: boolean): boolean {
  if (found.base > version.base) return false;
  const lead = version.base - found.base;
  const { entries } = version;
  // The record of an own snapshot may be missing: then more entries come before.
  if (lead > found.entries.length) return false;
  const mine = found.entries.slice(lead);
  const least = isAcked ? entries.length : version.stable;
  if (mine.length < least || mine.length > entries.length) return false;
  return mine.every((one, i) => one.index === entries[i]?.index && one.term === entries[i]?.term);
}

function describe(version: Version): string {
  const { base, entries, hardState, stable } = version;
  const terms = entries.map((one) => `${one.index}.${one.term}`).join(' ');
  return `[${base}: ${terms} (${stable}) T${hardState.term} C${hardState.commit}]`;
}

test('whatever moment the power fails, the log opens and holds what was promised', () => {
  for (let run = 0; run < RUNS; run++) {
    const seed = SEED + run;
    try {
      const member = new Member(seed);
      for (let generation = 0; generation < GENERATIONS; generation++) {
        const steps = member.random.below(80);
        for (let i = 0; i < steps; i++) member.step();
        if (member.random.below(4) === 0) member.time.advance(3000);
        member.crash();
      }
    } catch (error) {
      console.log(`SEED=${seed} FUZZ_RUNS=1`);
      throw error;
    }
  }
});
