// An open file of Node.
//
// The view: a read sees every write that was issued before it through this file, though the thread
// pool may not have carried it out yet and works in any order. `readAt` lays the writes in flight
// over what the disk says; whether a write has reached the disk in between makes no difference
// then. The bulk `read` cannot do that, because the buffer of a write belongs to its owner again as
// soon as that write is done; it waits for the writes that it overlaps, and then asks the disk.
//
// Short counts are continued until all bytes are written. EINTR and EAGAIN are tried again a
// bounded number of times (libuv repeats EINTR for writes by itself, but not for reads).

import {
  close,
  closeSync,
  constants,
  fdatasync,
  fdatasyncSync,
  fstatSync,
  ftruncate,
  ftruncateSync,
  read,
  readSync,
  write,
  writeSync,
} from 'node:fs';
import { assert } from '../../base/assert.js';
import { DISK_BLOCK_BYTES } from '../../base/limits.js';
import type { Border } from './border.js';
import { CachedReads } from './cached-reads.js';
import { AlignedBuffers, isBlockAligned, openDirect } from './direct-writes.js';
import type { DiskCalls } from './disk-calls.js';
import { atOnce, toDiskError } from './disk-error.js';
import { type DiskDone, DiskError, type DiskFile } from '../host.js';
import { LoopWait, nodeEventLoop } from './loop-wait.js';

/** A regular file that says "try again" this often in a row is broken. */
const RETRIES_MAX = 100;

const READ_BUFFERS = new AlignedBuffers();

type ReadDone = (error: DiskError | undefined, bytes: Uint8Array) => void;

interface WriteInFlight {
  readonly bytes: Uint8Array;
  readonly startBytes: number;
  readonly endBytes: number;
  readonly done: DiskDone;
  /** The aligned copy of `bytes`, while a direct write has it. */
  aligned: Uint8Array | undefined;
  /** Bytes that the disk has taken so far. */
  written: number;
  retries: number;
  /** Reads that wait for this write. */
  waiting: WaitingRead[] | undefined;
}

interface WaitingRead {
  /** Overlapping writes that are still in flight. */
  writesLeft: number;
  readonly start: () => void;
}

interface ReadInFlight {
  readonly target: Uint8Array;
  readonly positionBytes: number;
  /** Size of the file in our view when the read was issued. */
  readonly fileSizeBytes: number;
  readonly done: ReadDone;
  count: number;
  retries: number;
}

export interface NodeFileOptions {
  readonly border: Border;
  readonly calls: DiskCalls;
  readonly path: string;
  readonly fd: number;
  readonly direct?: { readonly fd: number; readonly buffers: AlignedBuffers } | undefined;
}

export class NodeFile implements DiskFile {
  readonly path: string;
  /** Changes only on Windows, while the file is idle (windows-disk.ts). */
  fd: number;
  onClosed: (() => void) | undefined;
  private readonly border: Border;
  private readonly calls: DiskCalls;
  private readonly direct: NodeFileOptions['direct'];
  private readonly loopWait = new LoopWait(nodeEventLoop);
  private isDirect = true;
  private readonly writes: WriteInFlight[] = [];
  /** Calls that need the descriptor; a close waits for them. */
  private callsInFlight = 0;
  private pausedReads: Parameters<DiskFile['read']>[] | undefined;
  private readonly cachedReads = new CachedReads();
  private isTruncating = false;
  private isClosed = false;

  constructor(options: NodeFileOptions) {
    this.border = options.border;
    this.calls = options.calls;
    this.path = options.path;
    this.fd = options.fd;
    this.calls.opened(this.fd);
    this.direct = options.direct;
    if (this.direct !== undefined) this.calls.opened(this.direct.fd);
  }

  get loopWaitUs(): number {
    return this.loopWait.totalUs;
  }

  sizeBytes(): number {
    this.assertOpen();
    let sizeBytes = atOnce('fstat', this.path, () => fstatSync(this.fd).size);
    for (const { endBytes } of this.writes) sizeBytes = Math.max(sizeBytes, endBytes);
    return sizeBytes;
  }

  // HOT: one page, from the page cache of the system: about 2 µs.
  readAt(target: Uint8Array, positionBytes: number): number {
    this.assertOpen();
    const startMs = this.cachedReads.nowMs();
    const count = this.readFromDisk(target, positionBytes);
    this.cachedReads.record(target.length, startMs);
    return this.writes.length === 0 ? count : this.overlay(target, positionBytes, count);
  }

  /** Half of libuv's thread pool. */
  get readsInFlightMax(): number {
    return Math.max(1, Number(process.env.UV_THREADPOOL_SIZE ?? 4) >> 1);
  }

  isCached(): boolean {
    return this.cachedReads.isCached();
  }

  read(target: Uint8Array, positionBytes: number, done: ReadDone): void {
    this.assertOpen();
    this.callsInFlight++;
    if (this.pausedReads === undefined) this.startRead(target, positionBytes, done);
    else this.pausedReads.push([target, positionBytes, done]);
  }

  readUncached(target: Uint8Array, positionBytes: number, done: ReadDone): void {
    // The file's own path may name another file by now.
    const fd = openDirect(`/proc/self/fd/${this.fd}`, constants.O_RDONLY);
    if (fd === undefined) {
      this.read(target, positionBytes, done);
      return;
    }
    this.beginCall();
    const sizeBytes = Math.ceil(target.length / DISK_BLOCK_BYTES) * DISK_BLOCK_BYTES;
    const aligned = READ_BUFFERS.take(sizeBytes);
    read(fd, aligned, 0, sizeBytes, positionBytes, (error, got) => {
      closeSync(fd);
      const count = error === null ? Math.min(got, target.length) : 0;
      target.set(aligned.subarray(0, count));
      READ_BUFFERS.release(aligned);
      const call = { target, positionBytes, fileSizeBytes: 0, done, count, retries: 0 };
      if (error?.code === 'EIO') this.endRead(call, toDiskError(error, 'read', this.path));
      else if (count === target.length) this.endRead(call, undefined);
      // A buffered read handles the end of the file, and a position that is not aligned.
      else this.continueRead(call);
    });
  }

  /** Queues new bulk reads, so that overlapping ones cannot keep the file busy indefinitely. */
  pauseReads(): void {
    this.pausedReads ??= [];
  }

  resumeReads(): void {
    for (const args of this.pausedReads ?? []) this.startRead(...args);
    this.pausedReads = undefined;
  }

  /** Whether the thread pool has no call on the descriptor. */
  isIdle(): boolean {
    return this.callsInFlight === (this.pausedReads?.length ?? 0);
  }

  private startRead(target: Uint8Array, positionBytes: number, done: ReadDone): void {
    this.calls.begin();
    const call: ReadInFlight = {
      target,
      positionBytes,
      // Asking for the size costs a call of the system: only when writes could have changed it.
      fileSizeBytes: this.writes.length === 0 ? 0 : this.sizeBytes(),
      done,
      count: 0,
      retries: 0,
    };
    const waiting: WaitingRead = { writesLeft: 0, start: () => this.continueRead(call) };
    for (const write of this.writes) {
      if (write.startBytes >= positionBytes + target.length) continue;
      if (write.endBytes <= positionBytes) continue;
      write.waiting ??= [];
      write.waiting.push(waiting);
      waiting.writesLeft++;
    }
    if (waiting.writesLeft === 0) waiting.start();
  }

  writeAt(bytes: Uint8Array, positionBytes: number, done: DiskDone): void {
    this.beginCall();
    assert(!this.isTruncating, 'a write waits for the truncation before it');
    this.isDirect &&= isBlockAligned(positionBytes, bytes.length);
    const call: WriteInFlight = {
      bytes,
      startBytes: positionBytes,
      endBytes: positionBytes + bytes.length,
      done,
      aligned: this.isDirect ? this.direct?.buffers.copyOf(bytes) : undefined,
      written: 0,
      retries: 0,
      waiting: undefined,
    };
    this.loopWait.begin();
    this.writes.push(call);
    // failpoint: raftBeforeSave if /\/wal\b/.test(this.path) defers this.continueWrite(call)
    this.continueWrite(call);
  }

  sync(done: DiskDone): void {
    this.beginCall();
    this.loopWait.begin();
    fdatasync(this.fd, (error) => this.endWith(error, 'fdatasync', done));
  }

  truncate(sizeBytes: number, done: DiskDone): void {
    this.beginCall();
    assert(this.writes.length === 0, 'a truncation waits for the writes before it');
    this.isTruncating = true;
    this.loopWait.begin();
    ftruncate(this.fd, sizeBytes, (error) => {
      this.isTruncating = false;
      this.endWith(error, 'ftruncate', done);
    });
  }

  close(): void {
    this.assertOpen();
    this.isClosed = true;
    if (this.callsInFlight === 0) this.closeDescriptor();
  }

  writeNow(bytes: Uint8Array, positionBytes: number): void {
    this.assertOpen();
    let retries = 0;
    for (let written = 0; written < bytes.length; ) {
      try {
        const left = bytes.length - written;
        const count = writeSync(this.fd, bytes, written, left, positionBytes + written);
        if (count === 0) throw new DiskError('EIO', 'write', this.path);
        written += count;
        retries = 0;
      } catch (error) {
        if (!isPassing(error) || ++retries > RETRIES_MAX) {
          throw error instanceof DiskError ? error : toDiskError(error, 'write', this.path);
        }
      }
    }
  }

  syncNow(): void {
    this.assertOpen();
    atOnce('fdatasync', this.path, () => fdatasyncSync(this.fd));
  }

  truncateNow(sizeBytes: number): void {
    this.assertOpen();
    assert(this.writes.length === 0, 'a truncation waits for the writes before it');
    atOnce('ftruncate', this.path, () => ftruncateSync(this.fd, sizeBytes));
  }

  /** A call has begun that needs the descriptor: it stays open until `endCall`. */
  beginCall(): void {
    this.assertOpen();
    this.callsInFlight++;
    this.calls.begin();
  }

  endCall(): void {
    this.callsInFlight--;
    if (this.isClosed && this.callsInFlight === 0) this.closeDescriptor();
    this.calls.end();
  }

  private endWith(error: NodeJS.ErrnoException | null, call: string, done: DiskDone): void {
    this.loopWait.end();
    this.endCall();
    this.border.run1(done, error === null ? undefined : toDiskError(error, call, this.path));
  }

  private readFromDisk(target: Uint8Array, positionBytes: number): number {
    let count = 0;
    for (let retries = 0; count < target.length; ) {
      try {
        const left = target.length - count;
        const got = readSync(this.fd, target, count, left, positionBytes + count);
        // The end of the file.
        if (got === 0) break;
        count += got;
      } catch (error) {
        if (!isPassing(error) || ++retries > RETRIES_MAX) {
          throw toDiskError(error, 'read', this.path);
        }
      }
    }
    return count;
  }

  /** Lays the writes in flight over `count` bytes read from the disk; returns the new count. */
  private overlay(target: Uint8Array, positionBytes: number, count: number): number {
    const targetEnd = positionBytes + target.length;
    let end = positionBytes + count;
    for (const { endBytes } of this.writes) end = Math.max(end, Math.min(endBytes, targetEnd));
    // Between the end on disk and a write that lies behind it there is a hole.
    target.fill(0, count, end - positionBytes);
    for (const { bytes, startBytes, endBytes } of this.writes) {
      if (startBytes >= targetEnd || endBytes <= positionBytes) continue;
      const from = Math.max(startBytes, positionBytes);
      const to = Math.min(endBytes, targetEnd);
      target.set(bytes.subarray(from - startBytes, to - startBytes), from - positionBytes);
    }
    return end - positionBytes;
  }

  private continueRead(call: ReadInFlight): void {
    const { target, positionBytes, count } = call;
    const left = target.length - count;
    read(this.fd, target, count, left, positionBytes + count, (error, got) => {
      if (error !== null) {
        if (isPassing(error) && ++call.retries <= RETRIES_MAX) this.continueRead(call);
        else this.endRead(call, toDiskError(error, 'read', this.path));
        return;
      }
      call.count += got;
      if (got > 0 && call.count < target.length) this.continueRead(call);
      else this.endRead(call, undefined);
    });
  }

  private endRead(call: ReadInFlight, error: DiskError | undefined): void {
    const { target, positionBytes, fileSizeBytes, count } = call;
    // A write that was in flight behind our end had made the file longer in the view.
    const end = Math.max(count, Math.min(target.length, fileSizeBytes - positionBytes));
    if (end > count) target.fill(0, count, end);
    this.endCall();
    const readBytes = error === undefined ? end : 0;
    const bytes = readBytes === target.length ? target : target.subarray(0, readBytes);
    this.border.run2(call.done, error, bytes);
  }

  private continueWrite(call: WriteInFlight): void {
    const { bytes, aligned, startBytes, written } = call;
    const left = bytes.length - written;
    const fd = (aligned && this.direct?.fd) ?? this.fd;
    write(fd, aligned ?? bytes, written, left, startBytes + written, (error, count) => {
      // EINVAL: the device needs a larger alignment, or a short write has left an unaligned rest.
      const needsBuffering = aligned !== undefined && error?.code === 'EINVAL';
      if (needsBuffering) {
        this.isDirect = false;
        this.releaseAligned(call);
        this.continueWrite(call);
        return;
      }
      if (error !== null) {
        if (isPassing(error) && ++call.retries <= RETRIES_MAX) this.continueWrite(call);
        else this.endWrite(call, toDiskError(error, 'write', this.path));
        return;
      }
      call.written += count;
      call.retries = 0;
      // failpoint: raftAfterSave if count === left && /\/wal\b/.test(this.path) defers this.endWrite(call)
      if (call.written === bytes.length) this.endWrite(call, undefined);
      else if (count > 0) this.continueWrite(call);
      else this.endWrite(call, new DiskError('EIO', 'write', this.path));
    });
  }

  private releaseAligned(call: WriteInFlight): void {
    if (call.aligned !== undefined) this.direct?.buffers.release(call.aligned);
    call.aligned = undefined;
  }

  private endWrite(call: WriteInFlight, error: DiskError | undefined): void {
    this.releaseAligned(call);
    const at = this.writes.indexOf(call);
    // Order does not matter: writes in flight never overlap (the caller's promise).
    const last = this.writes.pop();
    if (last !== undefined && last !== call) this.writes[at] = last;
    for (const waiting of call.waiting ?? []) {
      waiting.writesLeft--;
      if (waiting.writesLeft === 0) waiting.start();
    }
    this.loopWait.end();
    this.endCall();
    this.border.run1(call.done, error);
  }

  /**
   * The last close of a removed file frees its blocks, which takes long for a big one: that is left
   * to the thread pool. Any other close is done here and now, so that a lock is free at once.
   */
  private closeDescriptor(): void {
    if (this.direct !== undefined && this.calls.mayClose(this.direct.fd)) closeSync(this.direct.fd);
    if (!this.calls.mayClose(this.fd)) return;
    if (fstatSync(this.fd).nlink > 0) closeSync(this.fd);
    // What matters was synced before; a late error of close has nobody to tell.
    else close(this.fd, () => undefined);
    this.onClosed?.();
  }

  private assertOpen(): void {
    assert(!this.isClosed, 'a closed file is not used');
  }
}

/** Errors after which the same call may succeed. */
function isPassing(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'EINTR' || code === 'EAGAIN';
}
