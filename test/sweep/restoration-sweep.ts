// A snapshot is restored, and the machine stops, or the disk fails, at each operation on the way.
//
// After a stop either nothing has the final name, and the same restoration succeeds, or everything
// is there: then a member starts from it and holds what the snapshot's member held. After a failure
// that was told of nothing is left.

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { silentLogger } from '../../src/base/log.js';
import { foundingMembers } from '../../src/cluster/founding.js';
import { clusterIdOf } from '../../src/cluster/identity.js';
import { createPrng } from '../../src/host/prng.js';
import { VirtualTime } from '../doubles/virtual-time.js';
import { restoreSnapshot } from '../../src/server/snapshots/snapshot-restoration.js';
import type { DiskFaults, DiskMoment, DiskOperation } from '../../src/sim/world/disk-faults.js';
import { SimDisk } from '../../src/sim/world/sim-disk.js';
import { SimDrive } from '../../src/sim/world/sim-drive.js';
import { readMeta } from '../../src/storage/bolt/meta.js';
import { MemberOnVirtualTime } from '../harness/virtual/member-on-virtual-time.js';
import { crash, nameOf, REMAINDERS } from '../harness/crashes/crash-sweep.js';

const SNAPSHOT_PATH = '/backup/s.db';
const DATA_DIR = '/new';
const SEGMENT_BYTES = 65_536;
const MEMBER = { walSegmentBytes: SEGMENT_BYTES, pageCacheBytes: 262_144 };
const WRITES = 40;
const BUMP = 100;

export interface RestorationStops {
  /** Restored again after the stop, and found complete. */
  readonly again: number;
  readonly complete: number;
}

export class RestorationSweep {
  private readonly time = new VirtualTime();
  private readonly walDir: string | undefined;
  /** Pages and their checksum. */
  readonly snapshot: Uint8Array;

  /** `walDir`: the log lies outside. `lost`: a revision that the member's database has not. */
  constructor(walDir: string | undefined, lost?: number) {
    this.walDir = walDir;
    this.snapshot = this.save(lost);
  }

  /** Why nothing is restored of these bytes; undefined: it is. */
  refusal(snapshot = this.snapshot): string | undefined {
    const disk = this.diskOn(this.drive(snapshot));
    const complaint = this.restore(disk);
    assert.equal(this.isInPlace(disk), complaint === undefined);
    return complaint;
  }

  /** What `etcdctl snapshot save` would have written. */
  private save(lost: number | undefined): Uint8Array {
    const member = new MemberOnVirtualTime(MEMBER);
    member.start();
    for (let i = 0; i < WRITES; i++) member.put(`k${i % 30}`, 'v'.repeat(i * 10));
    if (lost !== undefined) member.running().state.backend.deleteRevision(lost, 0, false);
    member.stop();
    const file = member.disk.open('/data/member/snap/db', { mode: 'read' });
    const { pagesEnd, pageSizeBytes } = readMeta(file, 4096);
    const pages = new Uint8Array(pagesEnd * pageSizeBytes);
    file.readAt(pages, 0);
    return Buffer.concat([pages, createHash('sha256').update(pages).digest()]);
  }

  private drive(snapshot = this.snapshot): SimDrive {
    const drive = new SimDrive();
    const disk = this.diskOn(drive);
    disk.makeDirectory('/backup');
    const file = disk.open(SNAPSHOT_PATH, { mode: 'create-new' });
    file.writeNow(snapshot, 0);
    file.syncNow();
    file.close();
    disk.syncDirectoryNow('/backup');
    return drive;
  }

  private diskOn(drive: SimDrive, faults?: DiskFaults): SimDisk {
    const later = (delayUs: number, run: () => void): void => {
      this.time.after(delayUs / 1000, run);
    };
    return new SimDisk({ drive, prng: createPrng(1), later, ...(faults && { faults }) });
  }

  /** The complaint, if there is one. */
  private restore(disk: SimDisk): string | undefined {
    const member = this.memberOn(disk);
    const host = member.host();
    const sha1 = (bytes: Uint8Array): Uint8Array => host.crypto.sha1(bytes);
    const initialCluster = new Map([['n1', ['http://127.0.0.1:2380']]]);
    const members = foundingMembers(sha1, { initialCluster, token: 't' });
    const ids = members.map((one) => one.id);
    const founding = {
      ...{ localId: ids[0] ?? 0n, clusterId: clusterIdOf(sha1, ids) },
      ...{ members, isJoining: false },
    };
    let end: { readonly complaint: string | undefined } | undefined;
    restoreSnapshot(
      { host, log: silentLogger, copied: () => undefined },
      {
        ...{ snapshotPath: SNAPSHOT_PATH, dataDir: DATA_DIR, founding, skipHashCheck: false },
        walDir: this.walDir ?? `${DATA_DIR}/member/wal`,
        walInMember: this.walDir === undefined ? 'wal' : undefined,
        ...{ bumpRevision: BUMP, walSegmentBytes: SEGMENT_BYTES },
      },
      (complaint) => {
        end = { complaint };
      },
    );
    member.runUntil(() => end !== undefined);
    return end?.complaint;
  }

  private memberOn(disk: SimDisk): MemberOnVirtualTime {
    const { walDir, time } = this;
    const options = {
      dataDir: DATA_DIR,
      walSegmentBytes: SEGMENT_BYTES,
      ...(walDir && { walDir }),
    };
    return new MemberOnVirtualTime(options, { time, disk });
  }

  private assertServes(disk: SimDisk, where: string): void {
    const member = this.memberOn(disk);
    member.start();
    assert.equal(member.refusal, undefined, where);
    assert.equal(member.get('k29'), 'v'.repeat(290), where);
    const { currentRevision, keysCount } = member.running().state.store;
    assert.deepEqual([currentRevision, keysCount], [WRITES + 1 + BUMP, 30], where);
    member.stop();
  }

  private isInPlace(disk: SimDisk): boolean {
    return disk.stat(`${DATA_DIR}/member`) !== undefined;
  }

  sweepStops(): RestorationStops {
    const counts = { again: 0, complete: 0 };
    const drive = this.drive();
    const stops: { readonly where: string; readonly drive: SimDrive }[] = [];
    const see = (operation: DiskOperation, moment: DiskMoment): void => {
      // Before an operation the drive is as it was after the last one.
      if (operation.kind === 'read' || moment === 'before') return;
      for (const remainder of REMAINDERS) {
        const where = `${nameOf(operation, moment)}, unsynced ${remainder}`;
        const copy = drive.copy();
        crash(copy, createPrng(2).stream(where), { operation, moment, remainder });
        stops.push({ where, drive: copy });
      }
    };
    assert.equal(this.restore(this.diskOn(drive, { judge: () => undefined, see })), undefined);
    for (const stop of stops) {
      const disk = this.diskOn(stop.drive);
      const isComplete = this.isInPlace(disk);
      if (isComplete) counts.complete++;
      else {
        counts.again++;
        this.restoreAgain(disk, stop.where);
      }
      // A restoration from the start is one like the other.
      if (isComplete || counts.again % 20 === 0) this.assertServes(disk, stop.where);
    }
    return counts;
  }

  /** A log outside that has its name already is whole, and must be removed by hand. */
  private restoreAgain(disk: SimDisk, where: string): void {
    const complaint = this.restore(disk);
    if (complaint === undefined) return;
    assert.equal(complaint, `wal-dir "${this.walDir}" exists`, where);
    disk.removeTreeNow(this.walDir ?? '');
    assert.equal(this.restore(disk), undefined, where);
  }

  /** Returns how many operations there were to fail. */
  sweepFaults(code: 'EIO' | 'ENOSPC'): number {
    for (let number = 1; ; number++) {
      let isReached = false;
      const judge = (operation: DiskOperation) => {
        if (operation.number !== number) return undefined;
        isReached = true;
        return { kind: 'error', code } as const;
      };
      const drive = this.drive();
      const complaint = this.restore(this.diskOn(drive, { judge }));
      if (!isReached) return number - 1;
      const disk = this.diskOn(drive);
      const where = `${code} at operation ${number}: ${complaint}`;
      if (complaint === undefined) this.assertServes(disk, where);
      else {
        assert.equal(disk.stat(DATA_DIR), undefined, where);
        if (this.walDir !== undefined) assert.equal(disk.stat(this.walDir), undefined, where);
      }
    }
  }
}
