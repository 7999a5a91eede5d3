// An open file of the simulated disk. The view changes when a call is issued, durability when it is
// answered (sim-inode.ts); between the two lie the latency and the verdict of the faults.

import { assert } from '../../base/assert.js';
import { bytesEqual } from '../../base/bytes.js';
import { type DiskDone, DiskError, type DiskFile } from '../../host/host.js';
import type { Prng } from '../../host/prng.js';
import {
  type DiskLoss,
  type DiskMoment,
  type DiskOperationKind,
  type DiskVerdict,
  errorOf,
} from './disk-faults.js';
import type { SimDrive } from './sim-drive.js';
import { type Change, PAGE_BYTES, SECTOR_BYTES, type SimInode, wholeUnits } from './sim-inode.js';

/** What a file needs of the disk that it was opened on. */
export interface DiskSession {
  readonly drive: SimDrive;
  readonly prng: Prng;
  /** Throws SimCrash once the member is dead. */
  assertAlive(): void;
  /** Counts an operation and asks for its verdict; a death before it happens here. */
  begin(
    kind: DiskOperationKind,
    path: string,
    range?: { positionBytes: number; sizeBytes: number },
  ): DiskVerdict | undefined;
  /** The member dies here if that is the verdict. */
  dieAfter(verdict: DiskVerdict | undefined): void;
  /**
   * After the latency of the operation, unless the member died: it `land`s on the platter, and is
   * `heard` of.
   */
  later(kind: DiskOperationKind, sizeBytes: number, land: () => void, heard: () => void): void;
  /** The operation begun last has come so far. */
  see(moment: DiskMoment): void;
  /** The event loop of the member stood still for one call. */
  billCall(kind: DiskOperationKind, sizeBytes: number): void;
  billPageRead(sizeBytes: number): void;
  traceBytes(bytes: Uint8Array): void;
  /** The member is about to hear that something it has written here is lost. */
  lost(loss: DiskLoss): void;
}

export interface SimFileOptions {
  readonly session: DiskSession;
  readonly path: string;
  readonly inode: SimInode;
  readonly isWritable: boolean;
  readonly isDsync: boolean;
  readonly isCached: (() => boolean) | undefined;
}

interface WriteInFlight {
  readonly startBytes: number;
  readonly endBytes: number;
}

export class SimFile implements DiskFile {
  readonly path: string;
  readonly isCached: (() => boolean) | undefined;
  private readonly disk: DiskSession;
  private readonly inode: SimInode;
  private readonly isWritable: boolean;
  private readonly isDsync: boolean;
  private readonly writesInFlight = new Set<WriteInFlight>();
  private isTruncating = false;
  private isClosed = false;

  constructor(options: SimFileOptions) {
    this.disk = options.session;
    this.path = options.path;
    this.inode = options.inode;
    this.isWritable = options.isWritable;
    this.isDsync = options.isDsync;
    this.isCached = options.isCached;
  }

  sizeBytes(): number {
    this.assertUsable();
    return this.inode.view.sizeBytes;
  }

  readAt(target: Uint8Array, positionBytes: number): number {
    this.assertUsable();
    const verdict = this.disk.begin('read', this.presentPath(), {
      positionBytes,
      sizeBytes: target.length,
    });
    this.disk.dieAfter(verdict);
    this.disk.billPageRead(target.length);
    this.disk.see('after');
    const error = errorOf(verdict, 'read', this.path);
    if (error !== undefined) throw error;
    return this.inode.view.read(target, positionBytes);
  }

  read(
    target: Uint8Array,
    positionBytes: number,
    done: (error: DiskError | undefined, bytes: Uint8Array) => void,
  ): void {
    this.assertUsable();
    const sizeBytes = target.length;
    const verdict = this.disk.begin('read', this.presentPath(), { positionBytes, sizeBytes });
    this.disk.dieAfter(verdict);
    const error = errorOf(verdict, 'read', this.path);
    const seen = new Uint8Array(sizeBytes);
    const count = error === undefined ? this.inode.view.read(seen, positionBytes) : 0;
    const land = (): void => undefined;
    this.disk.later('read', sizeBytes, land, () => {
      target.set(seen.subarray(0, count));
      done(error, target.subarray(0, count));
    });
  }

  writeAt(bytes: Uint8Array, positionBytes: number, done: DiskDone): void {
    this.assertUsable();
    assert(!this.isTruncating, 'a write waits for the truncation before it');
    const range = { positionBytes, sizeBytes: bytes.length };
    const verdict = this.disk.begin('write', this.presentPath(), range);
    this.disk.traceBytes(bytes);
    const flight = { startBytes: positionBytes, endBytes: positionBytes + bytes.length };
    for (const other of this.writesInFlight) {
      const isApart = other.endBytes <= flight.startBytes || other.startBytes >= flight.endBytes;
      assert(isApart, 'writes in flight do not overlap');
    }
    this.writesInFlight.add(flight);
    const copy = bytes.slice();
    const { error, change } = this.issueWrite(copy, positionBytes, verdict);
    const land = (): void => {
      this.writesInFlight.delete(flight);
      assert(bytesEqual(copy, bytes), 'a buffer belongs to the disk until its write is done');
      if (change !== undefined) this.inode.finish(change, this.isDsync && error === undefined);
    };
    this.disk.later('write', bytes.length, land, () => {
      // Zeros ahead of a log hold nothing yet.
      if (error !== undefined && copy.some((byte) => byte !== 0)) {
        this.tellLost({ kind: 'write', code: error.code, ...range });
      }
      done(error);
    });
  }

  sync(done: DiskDone): void {
    this.assertUsable();
    const verdict = this.disk.begin('sync', this.presentPath());
    const covered = this.inode.finishedChanges();
    this.dieInSync(verdict, covered);
    const error = errorOf(verdict, 'fdatasync', this.path);
    const land = (): void => {
      if (error === undefined) this.inode.finishSync(covered);
      else this.inode.failSync(covered);
    };
    this.disk.later('sync', 0, land, () => {
      if (error !== undefined) {
        this.tellLost({ kind: 'sync', code: error.code, positionBytes: 0, sizeBytes: 0 });
      }
      done(error);
    });
  }

  truncate(sizeBytes: number, done: DiskDone): void {
    this.assertUsable();
    assert(this.writesInFlight.size === 0, 'a truncation waits for the writes before it');
    const verdict = this.disk.begin('truncate', this.presentPath(), {
      positionBytes: sizeBytes,
      sizeBytes,
    });
    const error = errorOf(verdict, 'ftruncate', this.path) ?? this.refusal('EINVAL', 'ftruncate');
    const change = error === undefined ? this.inode.issueTruncate(sizeBytes) : undefined;
    this.disk.dieAfter(verdict);
    this.isTruncating = true;
    const land = (): void => {
      this.isTruncating = false;
      if (change !== undefined) this.inode.finish(change, false);
    };
    this.disk.later('truncate', 0, land, () => done(error));
  }

  close(): void {
    this.assertUsable();
    this.isClosed = true;
    if (this.inode.lockedBy === this) this.inode.lockedBy = undefined;
  }

  writeNow(bytes: Uint8Array, positionBytes: number): void {
    this.assertUsable();
    const range = { positionBytes, sizeBytes: bytes.length };
    const verdict = this.disk.begin('write', this.presentPath(), range);
    this.disk.traceBytes(bytes);
    this.disk.billCall('write', bytes.length);
    const { error, change } = this.issueWrite(bytes.slice(), positionBytes, verdict);
    this.disk.see('under way');
    if (change !== undefined) this.inode.finish(change, this.isDsync && error === undefined);
    this.disk.see('after');
    if (error !== undefined) throw error;
  }

  syncNow(): void {
    this.assertUsable();
    const verdict = this.disk.begin('sync', this.presentPath());
    const covered = this.inode.finishedChanges();
    this.dieInSync(verdict, covered);
    this.disk.billCall('sync', 0);
    const error = errorOf(verdict, 'fdatasync', this.path);
    if (error === undefined) this.inode.finishSync(covered);
    else this.inode.failSync(covered);
    this.disk.see('after');
    if (error !== undefined) throw error;
  }

  truncateNow(sizeBytes: number): void {
    this.assertUsable();
    const verdict = this.disk.begin('truncate', this.presentPath(), {
      positionBytes: sizeBytes,
      sizeBytes,
    });
    this.disk.billCall('truncate', 0);
    const error = errorOf(verdict, 'ftruncate', this.path) ?? this.refusal('EINVAL', 'ftruncate');
    if (error === undefined) this.inode.finish(this.inode.issueTruncate(sizeBytes), false);
    this.disk.dieAfter(verdict);
    this.disk.see('after');
    if (error !== undefined) throw error;
  }

  lock(): boolean {
    this.assertUsable();
    if (this.inode.lockedBy !== undefined && this.inode.lockedBy !== this) return false;
    this.inode.lockedBy = this;
    return true;
  }

  /** Issues what the verdict lets through: all, the part before an error, or a death. */
  private issueWrite(
    bytes: Uint8Array,
    positionBytes: number,
    verdict: DiskVerdict | undefined,
  ): { error: DiskError | undefined; change: Change | undefined } {
    const refusal = this.refusal('EBADF', 'write');
    if (refusal !== undefined) return { error: refusal, change: undefined };
    const { drive, prng } = this.disk;
    const needed = this.inode.view.holeBytes(positionBytes, bytes.length);
    const isFull = needed > 0 && needed > drive.capacityBytes - usedBytesIfBounded(drive);
    const error = isFull
      ? new DiskError('ENOSPC', 'write', this.path)
      : errorOf(verdict, 'write', this.path);
    // A failing write may have written some of it, as after a short count.
    const part = error === undefined ? bytes : partWritten(bytes, positionBytes, verdict, prng);
    const fits = isFull ? bytes.subarray(0, 0) : part;
    const change = this.inode.issueWrite(fits, positionBytes);
    if (verdict?.kind === 'crash') {
      if (verdict.when === 'torn') this.inode.tear(change, prng);
      else this.inode.finish(change, this.isDsync);
      this.disk.dieAfter(verdict);
    }
    return { error, change };
  }

  private dieInSync(verdict: DiskVerdict | undefined, covered: readonly Change[]): void {
    if (verdict?.kind !== 'crash') return;
    const isTorn = verdict.when === 'torn';
    this.inode.finishSync(isTorn ? covered.filter(() => this.disk.prng.chance(1, 2)) : covered);
    this.disk.dieAfter(verdict);
  }

  /** A log segment is opened under one name and written under another. */
  private presentPath(): string {
    return this.path.slice(0, this.path.lastIndexOf('/') + 1) + this.inode.name;
  }

  /** A file that another one has replaced, or that is removed, concerns nobody. */
  private tellLost(loss: Omit<DiskLoss, 'path'>): void {
    const path = this.presentPath();
    if (this.disk.drive.inodeAt(path) === this.inode) this.disk.lost({ ...loss, path });
  }

  private refusal(code: string, call: string): DiskError | undefined {
    return this.isWritable ? undefined : new DiskError(code, call, this.path);
  }

  private assertUsable(): void {
    this.disk.assertAlive();
    assert(!this.isClosed, 'a closed file is not used');
  }
}

/** Linux stops at a page; a full disk or a limit of file sizes may stop a write at a sector. */
function partWritten(
  bytes: Uint8Array,
  positionBytes: number,
  verdict: DiskVerdict | undefined,
  prng: Prng,
): Uint8Array {
  const isShort = verdict?.kind === 'error' && verdict.isShortWrite === true;
  return isShort
    ? wholeUnits(bytes, positionBytes, { prng, unitBytes: SECTOR_BYTES })
    : wholeUnits(bytes, positionBytes, { prng, unitBytes: PAGE_BYTES });
}

/** Counting is only worth it on a drive that can be full. */
function usedBytesIfBounded(drive: SimDrive): number {
  return Number.isFinite(drive.capacityBytes) ? drive.usedBytes() : 0;
}
