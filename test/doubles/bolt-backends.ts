// The real backend over a disk in memory, for worlds of rooms above it.

import assert from 'node:assert/strict';
import { silentLogger } from '../../src/base/log.js';
import { createJobs } from '../../src/host/jobs.js';
import { MemoryDisk } from '../../src/host/memory/memory-disk.js';
import { createPrng } from '../../src/host/prng.js';
import type { VirtualTime } from './virtual-time.js';
import type { Backend } from '../../src/storage/backend/backend.js';
import { openBackend } from '../../src/storage/backend/backend-open.js';
import type { BackendMaker } from './mvcc-world.js';

const PATH = '/data/db';

/** Each call makes a new disk. A small cache: pages are read again and again. */
export function boltBackends(): BackendMaker {
  let disk: MemoryDisk | undefined;
  const open = (time: VirtualTime): Backend => {
    if (disk === undefined) {
      disk = new MemoryDisk(time);
      disk.makeDirectory('/data');
    }
    const jobs = createJobs(time, time);
    const host = { clock: time, timers: time, jobs, random: createPrng(1), disk };
    const options = {
      path: PATH,
      logger: silentLogger,
      onFatal: (error: Error) => assert.fail(error),
      cacheBytes: 64 * 4096,
    };
    let opened: Backend | undefined;
    openBackend(host, options, {}, (refusal, backend) => {
      assert.equal(refusal, undefined);
      opened = backend;
    });
    time.runUntil(() => opened !== undefined);
    assert(opened !== undefined);
    return opened;
  };
  return {
    open,
    reopen(time, old) {
      old.abandon();
      return open(time);
    },
  };
}
