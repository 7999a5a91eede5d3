// Runs the disk contract against every implementation of the port.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { createBorder } from '../../src/host/node/border.js';
import type { Disk } from '../../src/host/host.js';
import { MemoryDisk } from '../../src/host/memory/memory-disk.js';
import { NodeDisk } from '../../src/host/node/node-disk.js';
import { createPrng } from '../../src/host/prng.js';
import { VirtualTime } from '../doubles/virtual-time.js';
import { SimDisk } from '../../src/sim/world/sim-disk.js';
import { SimDrive } from '../../src/sim/world/sim-drive.js';
import { type DiskUnderTest, diskContract } from './disk.js';

function nodeDisk(): DiskUnderTest {
  const root = mkdtempSync(join(tmpdir(), 'etcd-ts-disk-'));
  let thrown: unknown;
  const border = createBorder((error) => {
    thrown = error;
  });
  return {
    disk: new NodeDisk(border),
    root,
    async until(isDone) {
      while (!isDone() && thrown === undefined) await nextTurn();
      if (thrown !== undefined) throw thrown;
    },
    dispose: () => rmSync(root, { recursive: true, force: true }),
  };
}

function memoryDisk(): DiskUnderTest {
  const time = new VirtualTime();
  return onVirtualTime(time, new MemoryDisk(time));
}

function simDisk(): DiskUnderTest {
  const time = new VirtualTime();
  const later = (delayUs: number, run: () => void) => time.after(delayUs / 1000, run);
  const disk = new SimDisk({ drive: new SimDrive(), prng: createPrng(5), later });
  return onVirtualTime(time, disk);
}

function onVirtualTime(time: VirtualTime, disk: Disk): DiskUnderTest {
  disk.makeDirectory('/data');
  return {
    disk,
    root: '/data',
    async until(isDone) {
      if (!time.runUntil(isDone)) throw new Error('nothing is left to run');
    },
    dispose: () => undefined,
  };
}

diskContract('Node', nodeDisk);
diskContract('memory', memoryDisk);
diskContract('simulated', simDisk);
