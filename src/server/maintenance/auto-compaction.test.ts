// Compactions that nobody asks for, on virtual time: etcd's rules for both modes.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type EtcdError, Errors } from '../../base/errors.js';
import { silentLogger } from '../../base/log.js';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import { decodeCompactionRequest } from '../../wire/gen/etcdserverpb.js';
import { AutoCompaction } from './auto-compaction.js';
import { HistoryAges } from './history-ages.js';
import type { Retention } from '../../config/member-options.js';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;

class Fixture {
  readonly time = new VirtualTime();
  /** [minute, revision] */
  readonly compactions: [number, number][] = [];
  currentRevision = 1;
  isLeader = true;
  refusal: EtcdError | undefined;
  readonly compaction: AutoCompaction;
  readonly ages: HistoryAges;

  constructor(retention: Retention) {
    const { time } = this;
    const member = {
      options: { retention },
      host: { clock: time, timers: time },
      log: silentLogger,
      state: { store: this },
      isLeader: () => this.isLeader,
      write: ({ bytes }, answer) => {
        const { revision } = decodeCompactionRequest(bytes);
        this.compactions.push([time.monotonicUs() / 1000 / MINUTE_MS, revision]);
        time.after(0, () => answer({ kind: 'compaction', refusal: this.refusal }));
      },
    };
    this.ages = new HistoryAges(member, {
      load: () => [],
      save: () => undefined,
      close: () => undefined,
    });
    this.compaction = new AutoCompaction(member, this.ages, retention);
    this.ages.start(() => this.compaction.tick());
    this.compaction.start();
  }

  /** A revision each minute. */
  write(minutes: number): void {
    for (let i = 0; i < minutes; i++) {
      this.time.advance(MINUTE_MS);
      this.currentRevision++;
    }
  }
}

test('by time: the first after a whole period, then each period, to what was a tick before', () => {
  const f = new Fixture({ kind: 'periodic', periodMs: 10 * MINUTE_MS });
  f.write(35);
  assert.deepEqual(f.compactions, [
    [10, 1],
    [20, 9],
    [30, 19],
  ]);
});

test('by time: a period of hours is looked at each hour', () => {
  const f = new Fixture({ kind: 'periodic', periodMs: 3 * HOUR_MS });
  f.write(310);
  assert.deepEqual(f.compactions, [
    [180, 1],
    [240, 54],
    [300, 114],
  ]);
});

test('by count: every five minutes, if there is something new', () => {
  const f = new Fixture({ kind: 'revision', revisions: 7 });
  f.write(15);
  f.time.advance(HOUR_MS);
  assert.deepEqual(f.compactions, [
    [10, 3],
    [15, 8],
    [20, 9],
  ]);
});

test('only the leader compacts, and a new one knows what was long ago', () => {
  const f = new Fixture({ kind: 'periodic', periodMs: 10 * MINUTE_MS });
  f.isLeader = false;
  f.write(30);
  assert.deepEqual(f.compactions, []);
  f.isLeader = true;
  f.write(1);
  assert.deepEqual(f.compactions, [[31, 20]]);
});

test('a refused one is tried again a tick later, one that others made counts', () => {
  const f = new Fixture({ kind: 'periodic', periodMs: 10 * MINUTE_MS });
  f.refusal = Errors.timeout;
  f.write(11);
  f.refusal = Errors.compacted;
  f.write(9);
  assert.deepEqual(f.compactions, [
    [10, 1],
    [11, 1],
    [12, 1],
  ]);
  f.compaction.stop();
  f.ages.stop();
  f.write(100);
  assert.equal(f.compactions.length, 3);
});
