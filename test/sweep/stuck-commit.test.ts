// A commit of the database is stuck in its disk for ten seconds, while clients go on writing: the
// open batch and the entries that wait for their apply stay bounded, further requests wait without
// being proposed, and when the disk comes back everything that was taken is answered.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Errors } from '../../src/base/errors.js';
import { APPLY_BACKLOG_ENTRIES_MAX, OPEN_BATCH_BYTES_MAX } from '../../src/base/limits.js';
import type { Booted } from '../../src/server/boot/boot.js';
import { usualDiskLatency } from '../../src/sim/world/disk-latency.js';
import { NO_DISK_FAULTS } from '../../src/sim/world/disk-faults.js';
import { decodeResponse } from '../../src/sim/checkers/history.js';
import { SimDrive } from '../../src/sim/world/sim-drive.js';
import { newPutRequest } from '../../src/wire/gen/etcdserverpb.js';
import { Ledger } from '../harness/crashes/ledger.js';
import { judgeRemains } from '../harness/crashes/remains.js';
import { nameOf, PATHS, Session } from '../harness/crashes/session.js';

const STUCK_US = 10_000_000;
const LARGE_BYTES = 1_000_000;
const LARGE_REQUESTS = 80;
/** The log has all of them by then, and apply has come to its end. */
const SETTLING_US = 1_000_000;
/** Between two requests: one turn of the member takes few of them. */
const PAUSE_US = 100;

class Test {
  readonly drive = new SimDrive();
  readonly ledger = new Ledger();
  readonly session: Session;
  /** Highest marks while the disk is stuck. */
  batchBytes = 0;
  backlogEntries = 0;
  taken = 0;
  /** Never proposed. */
  refused = 0;
  /** Told so after seven seconds; written all the same, as with etcd. */
  timedOut = 0;
  private stuckUntilUs = 0;
  private booted: Booted | undefined;
  private asked = 0;

  constructor() {
    const { drive, ledger } = this;
    this.session = new Session({
      ...{ seed: 1, drive, faults: NO_DISK_FAULTS },
      member: { walSegmentBytes: 64_000_000, snapshotCount: 10_000 },
      latency: (kind, sizeBytes, prng, path) => {
        const usualUs = usualDiskLatency(kind, sizeBytes, prng);
        const isStuck = kind === 'sync' && path === PATHS.dbPath;
        return isStuck ? Math.max(usualUs, this.stuckUntilUs - this.session.world.nowUs) : usualUs;
      },
      booted: (booted) => {
        this.booted = booted;
      },
      events: { published: ({ revision, changes }) => ledger.publish(revision, changes) },
    });
    this.session.start();
  }

  stick(): void {
    this.stuckUntilUs = this.session.world.nowUs + STUCK_US;
  }

  put(valueBytes: number): void {
    const value = new Uint8Array(valueBytes).fill(this.asked);
    const message = newPutRequest({ key: `key ${this.asked++ % 50}`, value });
    this.session.ask({ kind: 'put', message }, (answer) => {
      if (answer.message === 'context deadline exceeded') {
        this.refused++;
        return;
      }
      if (answer.message === Errors.timeout.message) {
        this.timedOut++;
        return;
      }
      assert.equal(answer.message, '');
      this.taken++;
      const revision = decodeResponse('put', answer.bytes).message.header?.revision ?? 0;
      this.ledger.acknowledgedRevision = Math.max(this.ledger.acknowledgedRevision, revision);
    });
    this.session.world.run(PAUSE_US);
    this.measure();
  }

  /** All that were asked have their answer. */
  settle(): void {
    const open = (): number => this.asked - this.taken - this.refused - this.timedOut;
    this.session.advance(() => open() === 0 || this.session.gone !== undefined, 'the backlog');
    assert.equal(open(), 0, nameOf(this.session.gone));
  }

  private measure(): void {
    const { booted } = this;
    assert.ok(booted !== undefined);
    this.batchBytes = Math.max(this.batchBytes, booted.backend.openBatchBytes());
    const backlog = booted.raft.committedIndex - booted.raft.appliedIndex;
    this.backlogEntries = Math.max(this.backlogEntries, backlog);
  }
}

test('a commit that is stuck for ten seconds bounds memory and loses nothing', () => {
  const run = new Test();
  run.stick();
  for (let i = 0; i < LARGE_REQUESTS; i++) run.put(LARGE_BYTES);
  run.session.world.run(SETTLING_US);
  const takenBefore = run.taken;
  for (let i = 0; i < 2 * APPLY_BACKLOG_ENTRIES_MAX; i++) run.put(10);
  console.log(
    `stuck: open batch ${run.batchBytes} bytes, backlog ${run.backlogEntries} entries, ` +
      `${run.taken} answered, ${run.refused} refused`,
  );
  assert.equal(run.taken, takenBefore, 'apply pauses');
  assert.ok(run.batchBytes > OPEN_BATCH_BYTES_MAX, 'the batch is full');
  assert.ok(run.batchBytes < OPEN_BATCH_BYTES_MAX + 2 * LARGE_BYTES, 'and grows no further');
  assert.equal(run.refused, 0, 'requests wait');
  assert.ok(run.backlogEntries < 1000, 'the backlog is bounded');
  run.settle();
  assert.ok(run.refused > 0, 'until the request timeout');
  run.session.world.run(STUCK_US);
  const { refused } = run;
  run.put(10);
  run.settle();
  assert.equal(run.refused, refused, 'it goes on');
  // One revision for each request that was not refused, and the first one.
  assert.equal(run.ledger.acknowledgedRevision, 1 + run.taken + run.timedOut);
  console.log(`then: ${run.taken} answered, ${run.timedOut} written after their time was up`);
  run.session.member.crash();
  run.session.advance(() => run.session.gone !== undefined, 'the end');
  run.drive.crash(run.session.world.streams.disk);
  judgeRemains({ drive: run.drive, ledger: run.ledger, seed: 2, where: 'after it was stuck' });
});
