// One disk operation of a log fails, for each in turn, and the log is closed: at once, as its owner
// hears of it, or later. Whatever was under way then (a write that waits for zeros, the cut to the
// next segment, a segment that is removed), the close comes to its end, and nothing after it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPrng } from '../../src/host/prng.js';
import { DiskError } from '../../src/host/host.js';
import type { DiskOperation } from '../../src/sim/world/disk-faults.js';
import { SimDisk } from '../../src/sim/world/sim-disk.js';
import { SimDrive } from '../../src/sim/world/sim-drive.js';
import { createWal, type Wal } from '../../src/storage/wal/wal.js';
import { append, entries, IDENTITY, snapshotAt, state, WalWorld } from '../doubles/wal-world.js';

const APPENDS = 40;
const OPERATIONS_MAX = 1000;

class FailingLog {
  private readonly disks: SimDisk[] = [];
  private readonly world: WalWorld;
  private readonly wal: Wal;
  private isClosing = false;
  private isClosed = false;

  constructor(seed: number, closeAfterMs: number) {
    this.world = new WalWorld({
      disk: (time) => {
        const later = (delayUs: number, run: () => void) => void time.after(delayUs / 1000, run);
        const disk = new SimDisk({ drive: new SimDrive(), prng: createPrng(seed), later });
        this.disks.push(disk);
        return disk;
      },
    });
    const onFailure = (): void => {
      if (closeAfterMs === 0) this.close();
      else this.world.time.after(closeAfterMs, () => this.close());
    };
    this.wal = createWal({ ...this.world.options(), onFailure }, IDENTITY);
  }

  /** What has failed; undefined: the log has come to the end of its work before. */
  failAt(number: number): DiskOperation | undefined {
    const [disk] = this.disks;
    assert.ok(disk !== undefined);
    const failing = disk.operationCount + number;
    let failed: DiskOperation | undefined;
    disk.faults = {
      judge: (operation) => {
        if (operation.number !== failing) return undefined;
        failed = operation;
        return { kind: 'error', code: 'EIO' };
      },
    };
    try {
      this.work();
      this.close();
      this.world.time.advance(2000);
    } catch (error) {
      // What answers at once throws, and ends the process at the border of its host.
      if (error instanceof DiskError) return failed;
      throw error;
    }
    const where = `after a failed ${failed?.kind} of ${failed?.path}`;
    assert.ok(this.isClosed, `the close hangs ${where}`);
    const operations = disk.operationCount;
    this.world.time.advance(2000);
    assert.equal(disk.operationCount, operations, `it goes on when closed ${where}`);
    return failed;
  }

  private work(): void {
    const chance = createPrng(1);
    let from = 1;
    for (let i = 0; i < APPENDS && !this.isClosing; i++) {
      const to = from + 1 + chance.below(4);
      const written = entries({ from, to, term: 1, size: chance.below(6000) });
      append(this.wal, { entries: written, hardState: state(1, 0n, from) });
      from = to;
      if (i % 10 === 9) {
        this.wal.saveSnapshot(snapshotAt(from - 5, 1), () => undefined);
        this.wal.release(from - 5);
        this.wal.purge(1);
      }
      this.world.time.advance(chance.below(12));
    }
  }

  private close(): void {
    if (this.isClosing) return;
    this.isClosing = true;
    this.wal.close(() => {
      this.isClosed = true;
    });
  }
}

for (const closeAfterMs of [0, 1, 7]) {
  test(`a log that fails at any operation can be closed ${closeAfterMs} ms later`, () => {
    let number = 1;
    while (new FailingLog(number, closeAfterMs).failAt(number) !== undefined) number++;
    console.log(`${number - 1} operations`);
    assert.ok(number > 100 && number < OPERATIONS_MAX);
  });
}
