// A member's surroundings for the tests of the backend: virtual time, a disk in memory, and
// shorthand for what takes several turns. Only tests use this.

import assert from 'node:assert/strict';
import { silentLogger } from '../../src/base/log.js';
import type { DiskError } from '../../src/host/host.js';
import { createJobs } from '../../src/host/jobs.js';
import { MemoryDisk } from '../../src/host/memory/memory-disk.js';
import { VirtualTime } from './virtual-time.js';
import type {
  Backend,
  BackendHost,
  BackendOptions,
  BackendRefusal,
  BootVisitors,
} from '../../src/storage/backend/backend.js';
import { openBackend } from '../../src/storage/backend/backend-open.js';
import { checkFile } from '../../src/storage/bolt/check.js';
import type { DamagedFile } from '../../src/storage/bolt/page.js';

export const PATH = '/data/db';

export class World implements BackendHost {
  readonly time = new VirtualTime();
  readonly clock = this.time;
  readonly timers = this.time;
  readonly jobs = createJobs(this.time, this.time);
  readonly disk: MemoryDisk;
  readonly fatal: (DiskError | DamagedFile)[] = [];

  /** Without a latency the disk answers in no time, so that nothing comes between two answers. */
  constructor(latencyMs: () => number = () => 0) {
    const { time } = this;
    this.disk = new MemoryDisk({
      after: (delayMs, run) => time.after(delayMs + latencyMs(), run),
      endOfTurn: (run) => time.endOfTurn(run),
    });
    this.disk.makeDirectory('/data');
  }

  options(extra: Partial<BackendOptions> = {}): BackendOptions {
    return {
      path: PATH,
      logger: silentLogger,
      onFatal: (error) => this.fatal.push(error),
      cacheBytes: 32 * 4096,
      ...extra,
    };
  }

  tryOpen(
    extra: Partial<BackendOptions> = {},
    visitors: BootVisitors = {},
  ): Backend | BackendRefusal {
    let result: Backend | BackendRefusal | undefined;
    openBackend(this, this.options(extra), visitors, (refusal, backend) => {
      result = refusal ?? backend;
    });
    this.time.runUntil(() => result !== undefined);
    assert.ok(result !== undefined);
    return result;
  }

  open(extra: Partial<BackendOptions> = {}, visitors: BootVisitors = {}): Backend {
    const result = this.tryOpen(extra, visitors);
    assert.ok(!('kind' in result), 'kind' in result ? result.message : '');
    return result;
  }

  close(backend: Backend): void {
    let isClosed = false;
    backend.close(() => {
      isClosed = true;
    });
    this.time.runUntil(() => isClosed);
    assert.ok(isClosed);
  }

  commit(backend: Backend): void {
    let isDurable = false;
    backend.commit(() => {
      isDurable = true;
    });
    assert.equal(isDurable, false, 'never before the call returns');
    this.time.runUntil(() => isDurable);
    assert.ok(isDurable);
  }

  assertSound(): void {
    const file = this.disk.open(PATH, { mode: 'read' });
    assert.deepEqual(checkFile(file).findings, []);
    file.close();
  }

  bytes(path = PATH): Uint8Array {
    const file = this.disk.open(path, { mode: 'read' });
    const bytes = new Uint8Array(file.sizeBytes());
    file.readAt(bytes, 0);
    file.close();
    return bytes;
  }

  write(bytes: Uint8Array, path = PATH): void {
    const file = this.disk.open(path, { mode: 'create' });
    file.truncateNow(0);
    file.writeNow(bytes, 0);
    file.close();
  }
}
