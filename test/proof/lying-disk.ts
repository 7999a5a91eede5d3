// A disk that leaves out one kind of sync and says it was done. Each lie breaks one step of the
// order in which the server makes things durable; everything else is the real disk.

import { mkdirSync } from 'node:fs';
import type { Disk, DiskDone, DiskFile, OpenOptions } from '../../src/host/host.js';

/** What is left out, and nothing else. */
export const LIES = [
  'log writes are not synchronous',
  'log writes zero their first byte',
  'a full segment is not synced',
  'a new segment is not synced',
  'the log directory is not synced',
  'the directory of a new log is not synced',
  'the name of a new log is not synced',
  'the log is not synced at a restart',
  'new directories are not synced',
  'database pages are not synced',
  'database metas are not synced',
  'the database is not synced at a restart',
  'pages in use are written over',
  'snapshot files are not synced',
  'the snapshot directory is not synced',
] as const;

export type Lie = (typeof LIES)[number];

const PAGE_BYTES = 4096;
const META_ROOT = 32;

export class LyingDisk implements Disk {
  private readonly disk: Disk;
  private readonly lie: Lie | undefined;

  constructor(disk: Disk, lie: Lie | undefined) {
    this.disk = disk;
    this.lie = lie;
  }

  open(path: string, options: OpenOptions): DiskFile {
    const isSynchronous = options.dsync === true && this.lie !== 'log writes are not synchronous';
    const file = this.disk.open(path, { ...options, dsync: isSynchronous });
    return new LyingFile(file, this.lie);
  }

  syncDirectory(path: string, done: DiskDone): void {
    // Asking for a stat instead takes as long as it must: the answer comes later.
    if (this.hides(path)) setImmediate(() => done(undefined));
    else this.disk.syncDirectory(path, done);
  }

  syncDirectoryNow(path: string): void {
    if (!this.hides(path)) this.disk.syncDirectoryNow(path);
  }

  makeDirectory(path: string): void {
    if (this.lie === 'new directories are not synced') mkdirSync(path, { recursive: true });
    else this.disk.makeDirectory(path);
  }

  lock(file: DiskFile, done: Parameters<Disk['lock']>[1]): void {
    this.disk.lock(realFile(file), done);
  }

  lockNow(file: DiskFile): 'locked' | 'busy' | 'unsupported' {
    return this.disk.lockNow(realFile(file));
  }

  stat(path: string): ReturnType<Disk['stat']> {
    return this.disk.stat(path);
  }

  freeBytes(path: string): number {
    return this.disk.freeBytes(path);
  }

  list(path: string): string[] {
    return this.disk.list(path);
  }

  rename(from: string, to: string, done: DiskDone): void {
    this.disk.rename(from, to, done);
  }

  remove(path: string, done: DiskDone): void {
    this.disk.remove(path, done);
  }

  renameNow(from: string, to: string): void {
    this.disk.renameNow(from, to);
  }

  removeNow(path: string): void {
    this.disk.removeNow(path);
  }

  removeTreeNow(path: string): void {
    this.disk.removeTreeNow(path);
  }

  private hides(path: string): boolean {
    switch (this.lie) {
      case 'the log directory is not synced':
        return path.endsWith('/wal');
      case 'the directory of a new log is not synced':
        return path.endsWith('/wal.tmp');
      case 'the name of a new log is not synced':
        return path.endsWith('/member');
      case 'the snapshot directory is not synced':
        return path.endsWith('/snap');
      // Each start makes them durable once more.
      case 'new directories are not synced':
        return !/\/(member|snap|wal|wal\.tmp)$/.test(path);
      default:
        return false;
    }
  }
}

function realFile(file: DiskFile): DiskFile {
  return file instanceof LyingFile ? file.real : file;
}

class LyingFile implements DiskFile {
  readonly real: DiskFile;
  private readonly lie: Lie | undefined;
  /** Since the last sync. */
  private truncations = 0;
  private wrotePages = false;
  private wroteMeta = false;
  private syncs = 0;

  constructor(real: DiskFile, lie: Lie | undefined) {
    this.real = real;
    this.lie = lie;
  }

  get path(): string {
    return this.real.path;
  }

  sizeBytes(): number {
    return this.real.sizeBytes();
  }

  readAt(target: Uint8Array, positionBytes: number): number {
    return this.real.readAt(target, positionBytes);
  }

  read(...args: Parameters<DiskFile['read']>): void {
    this.real.read(...args);
  }

  writeAt(bytes: Uint8Array, positionBytes: number, done: DiskDone): void {
    if (positionBytes < 2 * PAGE_BYTES) this.wroteMeta = true;
    else this.wrotePages = true;
    const isDatabase = this.path.endsWith('/db');
    if (isDatabase && positionBytes >= 2 * PAGE_BYTES) this.writeOverRoot();
    const isZeroed = this.lie === 'log writes zero their first byte' && this.path.includes('/wal/');
    this.real.writeAt(isZeroed ? bytes.with(0, 0) : bytes, positionBytes, done);
  }

  sync(done: DiskDone): void {
    const isHidden = this.hidesSync();
    this.truncations = 0;
    this.wrotePages = false;
    this.wroteMeta = false;
    this.syncs++;
    if (isHidden) setImmediate(() => done(undefined));
    else this.real.sync(done);
  }

  truncate(sizeBytes: number, done: DiskDone): void {
    this.truncations++;
    this.real.truncate(sizeBytes, done);
  }

  close(): void {
    this.real.close();
  }

  writeNow(bytes: Uint8Array, positionBytes: number): void {
    this.real.writeNow(bytes, positionBytes);
  }

  syncNow(): void {
    const { lie, path } = this;
    const isLog = path.endsWith('.wal') && !path.includes('/wal.tmp/');
    if (isLog && lie === 'the log is not synced at a restart') return;
    if (lie === 'the database is not synced at a restart' && this.isOldDatabase()) return;
    this.real.syncNow();
  }

  truncateNow(sizeBytes: number): void {
    this.real.truncateNow(sizeBytes);
  }

  private hidesSync(): boolean {
    const isDatabase = this.path.endsWith('/db');
    const isLog = this.path.includes('/wal/');
    switch (this.lie) {
      // A full one is cut at its end; a new one is cut and made longer again.
      case 'a full segment is not synced':
        return isLog && this.truncations === 1;
      case 'a new segment is not synced':
        return isLog && this.truncations === 2;
      case 'database pages are not synced':
        return isDatabase && this.wrotePages;
      case 'database metas are not synced':
        return isDatabase && this.wroteMeta;
      case 'the database is not synced at a restart':
        return this.syncs === 0 && this.isOldDatabase();
      case 'snapshot files are not synced':
        return this.path.endsWith('.snap');
      default:
        return false;
    }
  }

  /** A new one has four pages. */
  private isOldDatabase(): boolean {
    return this.path.endsWith('/db') && this.real.sizeBytes() > 4 * PAGE_BYTES;
  }

  /** With the bytes that are there: only a power failure in the middle would do harm. */
  private writeOverRoot(): void {
    if (this.lie !== 'pages in use are written over') return;
    const metas = [0, 1].map((page) => {
      const meta = Buffer.alloc(PAGE_BYTES);
      this.real.readAt(meta, page * PAGE_BYTES);
      return { txid: meta.readBigUInt64LE(64), root: Number(meta.readBigUInt64LE(META_ROOT)) };
    });
    const newest = (metas[0]?.txid ?? 0n) > (metas[1]?.txid ?? 0n) ? metas[0] : metas[1];
    const root = Buffer.alloc(PAGE_BYTES);
    const position = (newest?.root ?? 0) * PAGE_BYTES;
    this.real.readAt(root, position);
    this.real.writeNow(root, position);
  }
}
