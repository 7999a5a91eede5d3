// One file of the simulated disk, in two states: what the program sees, and what would be there
// after a power loss. Between the two stand the changes that are not durable yet, in the order of
// issue.
//
//   view      all changes issued so far: what reads answer
//   durable   what is surely on the platter
//   changes   those since `durable`; each is in flight, done (in the page cache), or known durable
//
// A change that became durable while an earlier one has not stays in the list, so that a crash lays
// the survivors over one another in the order in which they were issued.
//
// A crash keeps of each change that is not durable a seeded part: all, nothing, the first sectors,
// or any of its sectors. A sector (512 bytes, aligned) is written whole or not at all.

import type { Prng } from '../../host/prng.js';
import { SparseBytes } from '../../host/memory/sparse-bytes.js';

export const SECTOR_BYTES = 512;
/** A killed process leaves whole pages of the write it was in. */
export const PAGE_BYTES = 4096;

interface Change {
  /** undefined: a truncation to `positionBytes`. */
  readonly bytes: Uint8Array | undefined;
  readonly positionBytes: number;
  state: 'in flight' | 'done' | 'durable' | 'dropped';
}

/** What a crash keeps of one write. */
export type Survival = 'all' | 'none' | 'first sectors' | 'some sectors';

/** What a crash keeps of what was not durable; drawn for each change where nothing is said. */
export interface Leftovers {
  /** Of changes that the program took for done, and of names. */
  readonly done?: 'all' | 'none';
  /** Of changes that were under way. */
  readonly underWay?: Survival;
}

export class SimInode {
  view: SparseBytes;
  /** In its directory; the last one, of a file that is removed. */
  name = '';
  /** Who holds the advisory lock: an open file of the running member. */
  lockedBy: unknown;
  /** Grows when more of it is durable than before. */
  durableVersion = 0;
  private durable: SparseBytes;
  private changes: Change[] = [];

  constructor(zeros: Uint8Array<ArrayBuffer>) {
    this.view = new SparseBytes(zeros);
    this.durable = new SparseBytes(zeros);
  }

  /** The same file on a copy of the drive. */
  copy(zeros: Uint8Array<ArrayBuffer>): SimInode {
    const twin = new SimInode(zeros);
    twin.name = this.name;
    twin.view = this.view.copy();
    twin.durable = this.durable.copy();
    twin.changes = this.changes.map((change) => ({ ...change }));
    return twin;
  }

  /** The write is visible at once. `bytes` must not change later: the caller made a copy. */
  issueWrite(bytes: Uint8Array, positionBytes: number): Change {
    this.view.write(bytes, positionBytes);
    return this.issue({ bytes, positionBytes, state: 'in flight' });
  }

  issueTruncate(sizeBytes: number): Change {
    this.view.truncate(sizeBytes);
    return this.issue({ bytes: undefined, positionBytes: sizeBytes, state: 'in flight' });
  }

  /** The disk has answered; with O_DSYNC the change is durable. */
  finish(change: Change, isDurable: boolean): void {
    change.state = isDurable ? 'durable' : 'done';
    if (!isDurable) return;
    this.durableVersion++;
    this.settle();
  }

  /** The changes that a sync issued now would cover. */
  finishedChanges(): Change[] {
    return this.changes.filter(({ state }) => state === 'done');
  }

  finishSync(covered: readonly Change[]): void {
    for (const change of covered) if (change.state === 'done') change.state = 'durable';
    this.durableVersion++;
    this.settle();
  }

  /**
   * A sync failed: as Linux does, the pages count as clean afterwards, so no later sync writes them
   * either, though reads go on showing them. This is why a failed sync is never tried again.
   */
  failSync(covered: readonly Change[]): void {
    for (const change of covered) if (change.state === 'done') change.state = 'dropped';
  }

  /** The power fails during this write: its first sectors are on the platter, the rest is not. */
  tear(change: Change, prng: Prng): void {
    const { bytes, positionBytes } = change;
    this.changes = this.changes.filter((other) => other !== change);
    if (bytes !== undefined) {
      keepSectors(this.durable, { bytes, positionBytes, prng, survival: 'first sectors' });
    }
  }

  /** What is left after a power loss is both the view and the platter of the next boot. */
  crash(prng: Prng, leftovers: Leftovers): void {
    const left = this.durable;
    for (const { bytes, positionBytes, state } of this.changes) {
      const said = state === 'in flight' ? leftovers.underWay : leftovers.done;
      const survival = state === 'durable' ? 'all' : (said ?? drawSurvival(prng));
      if (bytes !== undefined) keepSectors(left, { bytes, positionBytes, prng, survival });
      else if (survival === 'all') left.truncate(positionBytes);
    }
    this.changes = [];
    this.view = left.copy();
    this.lockedBy = undefined;
  }

  /**
   * The process is killed, the machine goes on: what was written stays in the page cache, durable
   * or not. A write under way was made, cut short at a page, or not begun.
   */
  kill(prng: Prng): void {
    this.lockedBy = undefined;
    if (!this.changes.some(({ state }) => state === 'in flight')) return;
    const view = this.durable.copy();
    const left: Change[] = [];
    for (const change of this.changes) {
      const made = change.state === 'in flight' ? partMade(change, prng) : change;
      if (made === undefined) continue;
      left.push(made);
      if (made.bytes !== undefined) view.write(made.bytes, made.positionBytes);
      else view.truncate(made.positionBytes);
    }
    this.changes = left;
    this.view = view;
  }

  /** As `view.read`, of what would be there after a power loss for sure. */
  readDurable(target: Uint8Array, positionBytes: number): number {
    let { sizeBytes } = this.durable;
    target.fill(0);
    this.durable.read(target, positionBytes);
    for (const { bytes, positionBytes: at, state } of this.changes) {
      if (state !== 'durable') continue;
      sizeBytes = bytes === undefined ? at : Math.max(sizeBytes, at + bytes.length);
      const from = Math.max(0, at - positionBytes);
      if (bytes === undefined) target.fill(0, Math.min(from, target.length));
      else lay(bytes, at - positionBytes, target);
    }
    return Math.max(0, Math.min(target.length, sizeBytes - positionBytes));
  }

  /** True when a crash could lose nothing of this file. */
  isDurable(): boolean {
    return this.changes.length === 0;
  }

  /** Damage at rest, for tests of what finds it. */
  overwriteEverywhere(bytes: Uint8Array, positionBytes: number): void {
    this.view.write(bytes, positionBytes);
    this.durable.write(bytes, positionBytes);
  }

  private issue(change: Change): Change {
    this.changes.push(change);
    return change;
  }

  /** Moves the durable changes at the head of the list down to the platter. */
  private settle(): void {
    let count = 0;
    for (const { bytes, positionBytes, state } of this.changes) {
      if (state !== 'durable') break;
      if (bytes !== undefined) this.durable.write(bytes, positionBytes);
      else this.durable.truncate(positionBytes);
      count++;
    }
    if (count > 0) this.changes.splice(0, count);
  }
}

export type { Change };

const SURVIVALS: readonly Survival[] = ['all', 'none', 'first sectors', 'some sectors'];

function drawSurvival(prng: Prng): Survival {
  return SURVIVALS[prng.below(SURVIVALS.length)] ?? 'none';
}

/** Lays what fits of `bytes` into `target`, the first byte at `at`, which may be negative. */
function lay(bytes: Uint8Array, at: number, target: Uint8Array): void {
  const from = Math.max(0, -at);
  const to = Math.min(bytes.length, target.length - at);
  if (to > from) target.set(bytes.subarray(from, to), at + from);
}

/** What the kernel made of a write (or truncation) when the process was killed. */
function partMade(change: Change, prng: Prng): Change | undefined {
  const { bytes, positionBytes } = change;
  const fate = prng.below(3);
  if (fate === 0) return undefined;
  if (fate === 1 || bytes === undefined) return { ...change, state: 'done' };
  const made = wholeUnits(bytes, positionBytes, { prng, unitBytes: PAGE_BYTES });
  return made.length === 0 ? undefined : { bytes: made, positionBytes, state: 'done' };
}

/** What a write may have done when it was broken off: it stops at a unit of the file. */
export function wholeUnits(
  bytes: Uint8Array,
  positionBytes: number,
  { prng, unitBytes }: { readonly prng: Prng; readonly unitBytes: number },
): Uint8Array {
  const firstUnit = Math.floor(positionBytes / unitBytes);
  const endUnit = Math.floor((positionBytes + bytes.length) / unitBytes);
  const cut = prng.between(firstUnit, endUnit) * unitBytes - positionBytes;
  return bytes.subarray(0, Math.max(0, cut));
}

interface SectorChoice {
  readonly bytes: Uint8Array;
  readonly positionBytes: number;
  readonly prng: Prng;
  readonly survival: Survival;
}

/** Writes the surviving part of a write. */
function keepSectors(target: SparseBytes, choice: SectorChoice): void {
  const { bytes, positionBytes, prng, survival } = choice;
  if (survival === 'none' || bytes.length === 0) return;
  if (survival === 'all') {
    target.write(bytes, positionBytes);
    return;
  }
  const firstSector = Math.floor(positionBytes / SECTOR_BYTES);
  const lastSector = Math.floor((positionBytes + bytes.length - 1) / SECTOR_BYTES);
  const cut = prng.between(firstSector, lastSector);
  for (let sector = firstSector; sector <= lastSector; sector++) {
    const isKept = survival === 'first sectors' ? sector < cut : prng.chance(1, 2);
    if (!isKept) continue;
    const from = Math.max(sector * SECTOR_BYTES - positionBytes, 0);
    const to = Math.min((sector + 1) * SECTOR_BYTES - positionBytes, bytes.length);
    target.write(bytes.subarray(from, to), positionBytes + from);
  }
}
