// The Disk port of a simulated member: one boot's session with its drive. The drive knows what is
// durable; this file adds what the member notices: answers that come later on virtual time and out
// of order, time that blocking calls cost, errors, and its own death.
//
// After a crash the session is deaf: no answer comes any more, and any call of the dead member
// throws SimCrash, which unwinds it to whoever runs it. The next boot opens a new session on the
// drive.
//
// It is stricter than a real disk where a mistake of the caller would go unnoticed there: a buffer
// that changes while the disk has it, overlapping writes in flight and use of a closed file all
// fail.

import { assert } from '../../base/assert.js';
import type { TreeNode } from '../../host/memory/file-tree.js';
import {
  type Disk,
  type DiskDone,
  DiskError,
  type DiskFile,
  type FileStat,
  type OpenOptions,
} from '../../host/host.js';
import type { Prng } from '../../host/prng.js';
import {
  type DiskFaults,
  type DiskLoss,
  type DiskMoment,
  type DiskOperation,
  type DiskOperationKind,
  type DiskVerdict,
  errorOf,
  NO_DISK_FAULTS,
  SimCrash,
} from './disk-faults.js';
import { type DiskLatency, pageReadLatencyUs, usualDiskLatency } from './disk-latency.js';
import type { SimDrive } from './sim-drive.js';
import { type DiskSession, SimFile } from './sim-file.js';
import type { SimInode } from './sim-inode.js';
import type { TraceHash } from './trace-hash.js';

const PERMISSIONS_DEFAULT = 0o600;

export interface SimDiskOptions {
  readonly drive: SimDrive;
  /** The stream of chance of this disk. */
  readonly prng: Prng;
  /** Runs `run` after virtual time has passed. */
  readonly later: (delayUs: number, run: () => void) => void;
  /** A blocking call cost the member this time; not given: it is free. */
  readonly bill?: (costUs: number) => void;
  readonly faults?: DiskFaults;
  readonly latency?: DiskLatency;
  readonly trace?: TraceHash;
  /** A verdict kills the member; called before SimCrash is thrown. */
  readonly onCrash?: () => void;
}

export class SimDisk implements Disk, DiskSession {
  readonly drive: SimDrive;
  faults: DiskFaults;
  private readonly options: SimDiskOptions;
  private readonly latency: DiskLatency;
  private operations = 0;
  /** The one that was begun last. */
  private operation: DiskOperation | undefined;
  private isDeaf = false;

  constructor(options: SimDiskOptions) {
    this.options = options;
    this.drive = options.drive;
    this.faults = options.faults ?? NO_DISK_FAULTS;
    this.latency = options.latency ?? usualDiskLatency;
  }

  /** Operations of this session so far: the range of a crash sweep. */
  get operationCount(): number {
    return this.operations;
  }

  /** The member is gone: nothing of this session is heard any more. */
  deafen(): void {
    this.isDeaf = true;
  }

  open(path: string, options: OpenOptions): DiskFile {
    const verdict = this.blocking('open', path);
    const place = this.drive.tree.place(path, 'open');
    const { mode } = options;
    let node: TreeNode<SimInode> | undefined = place.node;
    if (node === undefined) {
      if (mode === 'read' || mode === 'read-write') throw new DiskError('ENOENT', 'open', path);
      const { parent: directory, name } = place;
      const permissions = options.permissions ?? PERMISSIONS_DEFAULT;
      node = this.drive.createFile({ directory, name }, permissions);
    } else if (node.kind === 'file' && mode === 'create-new') {
      throw new DiskError('EEXIST', 'open', path);
    }
    this.dieAfter(verdict);
    this.see('after');
    if (node.kind === 'directory') throw new DiskError('EISDIR', 'open', path);
    const isDsync = options.dsync === true;
    return new SimFile({
      session: this,
      path,
      inode: node.content,
      isWritable: mode !== 'read',
      isDsync,
      isCached: this.drive.isCached,
    });
  }

  stat(path: string): FileStat | undefined {
    this.assertAlive();
    return this.drive.tree.stat(path, ({ view }) => ({
      sizeBytes: view.sizeBytes,
      allocatedBytes: view.allocatedBytes,
    }));
  }

  freeBytes(): number {
    return Number.POSITIVE_INFINITY;
  }

  list(path: string): string[] {
    this.assertAlive();
    return this.drive.tree.list(path);
  }

  makeDirectory(path: string): void {
    const verdict = this.blocking('make directory', path);
    this.drive.makeDirectory(path);
    this.dieAfter(verdict);
    this.see('after');
  }

  rename(from: string, to: string, done: DiskDone): void {
    this.change('rename', from, () => this.drive.rename(from, to), done);
  }

  remove(path: string, done: DiskDone): void {
    this.change('remove', path, () => this.drive.remove(path), done);
  }

  syncDirectory(path: string, done: DiskDone): void {
    const verdict = this.begin('sync directory', path);
    let error = errorOf(verdict, 'fsync', path);
    const directory = this.drive.tree.find(path);
    if (directory === undefined) error ??= new DiskError('ENOENT', 'open', path);
    else if (directory.kind === 'file') error ??= new DiskError('ENOTDIR', 'open', path);
    if (error !== undefined || directory?.kind !== 'directory') {
      this.later('sync directory', 0, NOTHING, () => done(error));
      return;
    }
    const covered = this.drive.changesOf(directory);
    if (verdict !== undefined) this.drive.finishSync(covered);
    this.dieAfter(verdict);
    const land = (): void => this.drive.finishSync(covered);
    this.later('sync directory', 0, land, () => done(undefined));
  }

  lock(
    file: DiskFile,
    done: (error: DiskError | undefined, result: 'locked' | 'busy' | 'unsupported') => void,
  ): void {
    const result = this.lockNow(file);
    this.answerLater('open', 0, () => done(undefined, result));
  }

  renameNow(from: string, to: string): void {
    this.changeNow('rename', from, () => this.drive.rename(from, to));
  }

  removeNow(path: string): void {
    this.changeNow('remove', path, () => this.drive.remove(path));
  }

  removeTreeNow(path: string): void {
    this.changeNow('remove', path, () => this.drive.removeTree(path));
  }

  syncDirectoryNow(path: string): void {
    const verdict = this.blocking('sync directory', path);
    const directory = this.drive.tree.directory(path, 'open');
    this.drive.finishSync(this.drive.changesOf(directory));
    this.dieAfter(verdict);
    this.see('after');
  }

  lockNow(file: DiskFile): 'locked' | 'busy' | 'unsupported' {
    this.assertAlive();
    assert(file instanceof SimFile, 'a lock is taken on a file of this disk');
    return file.lock() ? 'locked' : 'busy';
  }

  begin(
    kind: DiskOperationKind,
    path: string,
    range: { positionBytes: number; sizeBytes: number } = NO_RANGE,
  ): DiskVerdict | undefined {
    this.assertAlive();
    const { positionBytes, sizeBytes } = range;
    const number = ++this.operations;
    this.options.trace?.mix(number);
    this.options.trace?.mixText(kind);
    this.options.trace?.mix(sizeBytes);
    this.operation = { number, kind, path, positionBytes, sizeBytes };
    this.see('before');
    const verdict = this.faults.judge(this.operation);
    if (verdict?.kind === 'crash' && verdict.when === 'before') this.die();
    return verdict;
  }

  /** As `begin`, for a call that answers at once: it costs time, and its error is thrown. */
  blocking(kind: DiskOperationKind, path: string, range = NO_RANGE): DiskVerdict | undefined {
    const verdict = this.begin(kind, path, range);
    this.billCall(kind, range.sizeBytes);
    const error = errorOf(verdict, kind, path);
    if (error === undefined) return verdict;
    this.see('after');
    throw error;
  }

  /** The event loop of the member stood still for one call. */
  billCall(kind: DiskOperationKind, sizeBytes: number): void {
    this.bill(this.latencyUs(kind, sizeBytes));
  }

  billPageRead(sizeBytes: number): void {
    this.bill(pageReadLatencyUs(() => this.latencyUs('read', sizeBytes), this.prng));
  }

  later(kind: DiskOperationKind, sizeBytes: number, land: () => void, heard: () => void): void {
    const { operation } = this;
    this.answerLater(kind, sizeBytes, () => {
      this.see('under way', operation);
      land();
      this.see('after', operation);
      heard();
    });
  }

  answerLater(kind: DiskOperationKind, sizeBytes: number, run: () => void): void {
    this.options.later(this.latencyUs(kind, sizeBytes), () => {
      if (!this.isDeaf) run();
    });
  }

  see(moment: DiskMoment, operation = this.operation): void {
    if (operation !== undefined) this.faults.see?.(operation, moment);
  }

  lost(loss: DiskLoss): void {
    this.faults.lost?.(loss);
  }

  /** The member dies here if that is the verdict. */
  dieAfter(verdict: DiskVerdict | undefined): void {
    if (verdict?.kind === 'crash') this.die();
  }

  get prng(): Prng {
    return this.options.prng;
  }

  traceBytes(bytes: Uint8Array): void {
    this.options.trace?.mixBytes(bytes);
  }

  assertAlive(): void {
    if (this.isDeaf) throw new SimCrash('a dead member goes on');
  }

  private die(): never {
    this.isDeaf = true;
    this.options.onCrash?.();
    throw new SimCrash('the member dies at a disk operation');
  }

  private latencyUs(kind: DiskOperationKind, sizeBytes: number): number {
    return this.latency(kind, sizeBytes, this.prng, this.operation?.path ?? '');
  }

  private bill(costUs: number): void {
    this.options.bill?.(costUs);
  }

  /** A change of names: it happens at once, the answer comes later. */
  private change(kind: 'rename' | 'remove', path: string, work: () => void, done: DiskDone): void {
    const verdict = this.begin(kind, path);
    let error = errorOf(verdict, kind, path);
    if (error === undefined) {
      try {
        work();
      } catch (thrown) {
        if (!(thrown instanceof DiskError)) throw thrown;
        error = thrown;
      }
    }
    this.dieAfter(verdict);
    this.later(kind, 0, NOTHING, () => done(error));
  }

  private changeNow(kind: 'rename' | 'remove', path: string, work: () => void): void {
    const verdict = this.blocking(kind, path);
    work();
    this.dieAfter(verdict);
    this.see('after');
  }
}

const NOTHING = (): void => undefined;
const NO_RANGE = { positionBytes: 0, sizeBytes: 0 };
