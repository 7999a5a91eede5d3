// A log on a disk in memory with a clock that the test moves: what the tests of the WAL stand on.

import { loggerTo } from '../../src/base/log.js';
import type { Disk, DiskError } from '../../src/host/host.js';
import { MemoryDisk } from '../../src/host/memory/memory-disk.js';
import { VirtualTime } from './virtual-time.js';
import { createWal, openWal, type Wal, type WalOptions } from '../../src/storage/wal/wal.js';
import type { WalAppend } from '../../src/storage/wal/wal-log.js';
import { replayWal, type WalReplay } from '../../src/storage/wal/wal-replay.js';
import type { WalError } from '../../src/storage/wal/wal-segments.js';
import { type Entry, type HardState, newConfState, newEntry } from '../../src/wire/gen/raftpb.js';
import type { Snapshot as WalSnapshot } from '../../src/wire/gen/walpb.js';

export const WAL_DIR = '/data/member/wal';
export const IDENTITY = { nodeId: 0xa1d0975d607c310cn, clusterId: 0x3b4724535c52f6bbn };

export class WalWorld {
  readonly time = new VirtualTime();
  readonly disk: Disk;
  readonly logged: string[] = [];
  readonly failures: DiskError[] = [];
  wroteBytes = 0;
  syncs = 0;
  private readonly segmentBytes: number;

  constructor(options: { segmentBytes?: number; disk?: (time: VirtualTime) => Disk } = {}) {
    this.segmentBytes = options.segmentBytes ?? 64 * 1024;
    this.disk = options.disk?.(this.time) ?? new MemoryDisk(this.time);
    this.disk.makeDirectory('/data/member');
  }

  options(): WalOptions {
    return {
      directory: WAL_DIR,
      disk: this.disk,
      timers: this.time,
      clock: this.time,
      logger: loggerTo((level, message) => this.logged.push(`${level} ${message}`)),
      segmentBytes: this.segmentBytes,
      durableWrites: true,
      observer: {
        synced: () => this.syncs++,
        encoded: () => undefined,
        wrote: (bytes) => {
          this.wroteBytes += bytes;
        },
      },
      onFailure: (error) => this.failures.push(error),
    };
  }

  create(): Wal {
    return createWal(this.options(), IDENTITY);
  }

  replay(entriesBytesMax?: number): WalReplay | WalError {
    const { logger } = this.options();
    const bound = entriesBytesMax === undefined ? {} : { entriesBytesMax };
    return replayWal(this.disk, { directory: WAL_DIR, logger, ...bound });
  }

  /** The replay, which must be good. */
  replayed(entriesBytesMax?: number): WalReplay {
    const replay = this.replay(entriesBytesMax);
    if (replay.kind === 'wal-error') throw new Error(replay.message);
    return replay;
  }

  open(): Wal {
    return openWal(this.options(), this.replayed());
  }

  names(): string[] {
    return this.disk.list(WAL_DIR);
  }

  /** The bytes of a file, without the zeros at its end. */
  content(name: string): Uint8Array {
    const file = this.disk.open(`${WAL_DIR}/${name}`, { mode: 'read' });
    const bytes = new Uint8Array(file.sizeBytes());
    file.readAt(bytes, 0);
    file.close();
    let end = bytes.length;
    while (end > 0 && bytes[end - 1] === 0) end--;
    return bytes.subarray(0, end);
  }

  /** Changes bytes of a file, as damage or a crash would. */
  poke(name: string, position: number, bytes: Uint8Array): void {
    const file = this.disk.open(`${WAL_DIR}/${name}`, { mode: 'read-write' });
    file.writeNow(bytes, position);
    file.close();
  }

  truncate(name: string, sizeBytes: number): void {
    const file = this.disk.open(`${WAL_DIR}/${name}`, { mode: 'read-write' });
    file.truncateNow(sizeBytes);
    file.close();
  }

  /** Everything in the directory, to see that a refusal changed nothing. */
  image(): Map<string, string> {
    const image = new Map<string, string>();
    for (const name of this.names()) {
      const size = this.disk.stat(`${WAL_DIR}/${name}`)?.sizeBytes;
      image.set(name, `${size} ${Buffer.from(this.content(name)).toString('hex')}`);
    }
    return image;
  }
}

export function append(
  wal: Wal,
  write: Partial<WalAppend>,
  durable: () => void = () => undefined,
): void {
  wal.append({ entries: [], hardState: undefined, snapshot: undefined, ...write }, durable);
}

/** Appends entries one by one, settling in between. */
export function fill(
  world: WalWorld,
  wal: Wal,
  range: { from: number; to: number; size: number },
): void {
  for (let index = range.from; index < range.to; index++) {
    append(wal, { entries: [entry(index, 1, range.size)], hardState: state(1, 1n, index - 1) });
    world.time.settle();
  }
}

/** Entry `index` of `term`, its data made from both. */
export function entry(index: number, term: number, sizeBytes = 20): Entry {
  const data = new Uint8Array(sizeBytes);
  for (let i = 0; i < sizeBytes; i++) data[i] = ((index * 31 + term * 7 + i) % 255) + 1;
  return newEntry({ term, index, data });
}

export function entries(range: { from: number; to: number; term: number; size?: number }): Entry[] {
  const list: Entry[] = [];
  for (let index = range.from; index < range.to; index++) {
    list.push(entry(index, range.term, range.size));
  }
  return list;
}

export function state(term: number, vote: bigint, commit: number): HardState {
  return { term, vote, commit };
}

export function snapshotAt(index: number, term: number): WalSnapshot {
  return { index, term, confState: newConfState({ voters: [1n] }) };
}

export function segmentNames(wal: Wal): string[] {
  return wal.extentFrom(0).paths.map((path) => path.slice(WAL_DIR.length + 1));
}
