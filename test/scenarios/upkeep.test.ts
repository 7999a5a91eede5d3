// Everything that keeps a database in order, at once and at random: defragmentations, snapshots for
// slow readers, compactions, hashes, stops in the midst of them; beside writes.
//
// Each snapshot must hold what the member held in the moment that it is of. A stop, a killed
// process or a lost power supply at any time leaves all that was acknowledged, and a stop no file
// besides.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isEtcdError } from '../../src/base/errors.js';
import { silentLogger } from '../../src/base/log.js';
import { MemoryDisk } from '../../src/host/memory/memory-disk.js';
import { createPrng, type Prng } from '../../src/host/prng.js';
import { VirtualTime } from '../doubles/virtual-time.js';
import { type HashKvResult, HashWork } from '../../src/mvcc/hash.js';
import { KeyValueFields } from '../../src/mvcc/key-value.js';
import { Slice } from '../../src/mvcc/work.js';
import { type Opened, openDatabase } from '../../src/server/state/open-database.js';
import { SimDisk } from '../../src/sim/world/sim-disk.js';
import { SimDrive } from '../../src/sim/world/sim-drive.js';
import type { RootPin } from '../../src/storage/backend/backend.js';
import { compactionRevision } from '../../src/storage/schema.js';
import {
  encodeCompactionRequest,
  encodeDeleteRangeRequest,
  encodePutRequest,
  newCompactionRequest,
  newDeleteRangeRequest,
  newPutRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { RequestKind } from '../../src/wire/internal-raft-request.js';
import {
  type MemberOnVirtualTime,
  startedMember,
} from '../harness/virtual/member-on-virtual-time.js';
import { SEED } from '../harness/run-settings.js';

const STEPS = 200;
const KEYS = 25;
const VALUE_BYTES = 12_000;
const PIECE_BYTES = 16_384;
const OPTIONS = {
  ...{ pageCacheBytes: 262_144, walSegmentBytes: 262_144, snapshotCount: 50 },
  ...{ compactionBatchEntries: 7, compactionSleepMs: 2 },
};

class Upkeep {
  readonly done = { defragmentations: 0, givenUp: 0, snapshots: 0, deaths: 0, stops: 0 };
  private readonly prng: Prng;
  private readonly drive = new SimDrive();
  private readonly time = new VirtualTime();
  /** Number of the last write of each key that was acknowledged. */
  private readonly written = new Map<string, number>();
  private writesCount = 0;
  private underWay = 0;
  /** Those of the running member. A backend that closes does not finish its reads. */
  private readonly snapshots = new Set<object>();
  private member: MemberOnVirtualTime;

  constructor(seed: number) {
    this.prng = createPrng(seed);
    this.member = this.started(this.drive, this.time);
  }

  private started(drive: SimDrive, time: VirtualTime): MemberOnVirtualTime {
    const later = (delayUs: number, run: () => void): void => void time.after(delayUs / 1000, run);
    const disk = new SimDisk({ drive, prng: createPrng(this.prng.u32()), later });
    const member = startedMember(OPTIONS, { time, disk });
    for (const [key, number] of this.written) {
      const found = Number(member.get(key)?.split(' ')[0]);
      assert.ok(found >= number, `${key} is of write ${found}, ${number} was acknowledged`);
    }
    return member;
  }

  step(): void {
    const kind = this.prng.below(100);
    if (kind < 60) this.put();
    else if (kind < 65) this.delete();
    else if (kind < 72) this.compact();
    else if (kind < 85) this.defragment();
    else if (kind < 95) this.snapshot();
    else if (kind < 98) this.die();
    else this.restart();
    this.time.advance(this.prng.below(6));
  }

  private put(): void {
    const number = ++this.writesCount;
    const key = `k${this.prng.below(KEYS)}`;
    const value = Buffer.from(`${number} `.padEnd(this.prng.below(VALUE_BYTES), 'x'));
    const bytes = encodePutRequest(newPutRequest({ key, value }));
    this.member.running().write({ kind: RequestKind.put, bytes }, (outcome) => {
      if (isEtcdError(outcome)) return;
      this.written.set(key, Math.max(number, this.written.get(key) ?? 0));
    });
  }

  private delete(): void {
    const bytes = encodeDeleteRangeRequest(newDeleteRangeRequest({ key: 'k', rangeEnd: 'l' }));
    // What is deleted was not acknowledged, for this purpose.
    this.written.clear();
    this.member.write(RequestKind.deleteRange, bytes);
    this.written.clear();
  }

  private compact(): void {
    const revision = this.member.running().state.store.currentRevision;
    const bytes = encodeCompactionRequest(newCompactionRequest({ revision }));
    this.member.running().write({ kind: RequestKind.compaction, bytes }, () => undefined);
  }

  private defragment(): void {
    this.member.running().housekeeping.defragmentations.run((complaint) => {
      if (complaint === undefined) this.done.defragmentations++;
      else this.done.givenUp++;
    });
  }

  private die(): void {
    const copy = this.drive.copy();
    if (this.prng.chance(1, 2)) copy.crash(this.prng);
    else copy.kill(this.prng);
    this.started(copy, new VirtualTime()).stop();
    this.done.deaths++;
  }

  private restart(): void {
    this.member.stop();
    this.snapshots.clear();
    const { disk } = this.member;
    const names = ['snap', 'wal'].flatMap((name) => disk.list(`/data/member/${name}`));
    assert.deepEqual(
      names.filter((name) => name.includes('tmp')),
      [],
    );
    this.member = this.started(this.drive, this.time);
    this.done.stops++;
  }

  // ------------------------------------------------------------------------------------ snapshots

  private snapshot(): void {
    const member = this.member.running();
    const { backend, store } = member.state;
    let expected: HashKvResult | undefined;
    const snapshot = {};
    this.snapshots.add(snapshot);
    const sealed = (): void => {
      if (!member.isRunning()) return;
      store.hashNewest((hash) => {
        expected = hash;
      });
    };
    backend.pinRoot((pin) => {
      const image = new Uint8Array(pin.sizeBytes);
      this.read(pin, image, () => {
        this.snapshots.delete(snapshot);
        if (!member.isRunning()) return;
        this.done.snapshots++;
        this.check(image, expected ?? assert.fail('a hash is faster'));
      });
    }, sealed);
  }

  /** As slowly as it likes. */
  private read(pin: RootPin, image: Uint8Array, done: () => void, at = 0): void {
    const isOver = at === image.length || !this.member.running().isRunning();
    if (isOver) {
      pin.release();
      done();
      return;
    }
    pin.read(image.subarray(at, at + PIECE_BYTES), at, (bytes) => {
      this.time.after(this.prng.below(3), () => this.read(pin, image, done, at + bytes.length));
    });
  }

  private check(image: Uint8Array, expected: HashKvResult): void {
    const disk = new MemoryDisk(this.time);
    const path = '/db';
    const file = disk.open(path, { mode: 'create-new' });
    file.writeNow(image, 0);
    const host = { ...this.member.host(), disk };
    const options = { path, file, logger: silentLogger, hashSeed: 1, onFatal: assert.fail };
    this.underWay++;
    openDatabase(host, options, (refusal, opened) => {
      this.underWay--;
      assert.ok(opened !== undefined, refusal);
      assert.equal(hashOf(opened, expected), expected.hash);
    });
  }

  finish(): void {
    const { backend } = this.member.running().state;
    this.member.runUntil(() => this.underWay + this.snapshots.size + backend.pinCount() === 0);
    this.time.advance(1000);
    assert.equal(backend.pendingPages(), 0);
    this.die();
    this.restart();
    this.member.stop();
  }
}

function hashOf({ backend, records }: Opened, { hashRevision }: HashKvResult): number {
  records.finish();
  const compacted = (['finishedCompactRev', 'scheduledCompactRev'] as const).map(
    (name) => compactionRevision(backend, name) ?? -1,
  );
  const source = { backend, index: records.index, fields: new KeyValueFields() };
  const work = new HashWork(source, Math.max(...compacted), hashRevision);
  while (work.run(new Slice(() => false)) !== 'done') continue;
  backend.abandon();
  return work.digest();
}

test('a database is kept in order in any order', () => {
  const upkeep = new Upkeep(SEED);
  for (let i = 0; i < STEPS; i++) upkeep.step();
  upkeep.finish();
  console.log(JSON.stringify(upkeep.done));
  assert.ok(upkeep.done.defragmentations > 0 && upkeep.done.snapshots > 0);
});
