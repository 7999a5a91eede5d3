// The scripted run that the sweeps stop everywhere: one member from its first start on, in two
// lives, with everything in it between which much must be in order.
//
//   first life    founding; three clients write; a compaction is under way when it is killed
//   between       the database file is cut to its pages, as a defragmentation leaves it
//   second life   the compaction goes on; the file grows; a reader pins a root while pages are used
//                 again; the log is cut, its first segment is purged and becomes the spare, and the
//                 next cut takes that; a clean stop
//
// What it really contained is counted, on the disk and not by the script's word.

import assert from 'node:assert/strict';
import { fail } from '../../../src/base/assert.js';
import { DiskError } from '../../../src/host/host.js';
import { createPrng } from '../../../src/host/prng.js';
import type { RootPin } from '../../../src/storage/backend/backend.js';
import type { Booted } from '../../../src/server/boot/boot.js';
import type { MemberOptions } from '../../../src/config/member-options.js';
import { OrderRules } from '../../../src/sim/checkers/checkers.js';
import type { DirectAnswer } from '../../../src/sim/world/direct-call.js';
import type { DiskFaults, DiskMoment, DiskOperation } from '../../../src/sim/world/disk-faults.js';
import { decodeResponse, type Request } from '../../../src/sim/checkers/history.js';
import { SimDisk } from '../../../src/sim/world/sim-disk.js';
import { SimDrive } from '../../../src/sim/world/sim-drive.js';
import type { SimInode } from '../../../src/sim/world/sim-inode.js';
import { checkFile } from '../../../src/storage/bolt/check.js';
import { readMeta } from '../../../src/storage/bolt/meta.js';
import {
  newCompactionRequest,
  newDeleteRangeRequest,
  newPutRequest,
  newRequestOp,
  newTxnRequest,
} from '../../../src/wire/gen/etcdserverpb.js';
import { Ledger } from './ledger.js';
import { PATHS, Session } from './session.js';

const CLIENTS = 3;
/** A request may have 1.5 MB. */
const VALUE_BYTES_MAX = 1_400_000;
/** At once, where only the number of entries counts. */
const CLIENTS_IN_CROWD = 10;
const THINK_US_MAX = 3000;
/** Behind so many the log in memory is cut, and with it goes the oldest segment. */
const CROWD_REQUESTS = 150;
const KEYS = 16;
const SECOND_US = 1_000_000;
/** Segments are purged every 30 s. */
const PURGE_US = 31 * SECOND_US;
/** A compaction goes over many batches; it is in the middle then. */
const COMPACTING_US = 60_000;

export interface ScriptOptions {
  readonly seed: number;
  readonly member?: Partial<MemberOptions>;
  /** Larger segments are filled by larger values, not by more. */
  readonly valueFactor?: number;
  /** Operations are numbered over both lives. */
  readonly faults?: DiskFaults;
  readonly answered?: (answer: DirectAnswer) => void;
}

/** What the script did to the disk. */
export interface ScriptCounters {
  operations: number;
  /** Writes of the log while a commit of the database was on its way. */
  logWritesDuringCommits: number;
  /** Pages of the database written again that a pinned reader could name. */
  pagesReusedUnderPin: number;
  growths: number;
  logCuts: number;
  logCutsIntoRecycled: number;
  snapshots: number;
  resumedCompactions: number;
}

/** One run in six lacks something: a disk is slow just then, and nothing is recycled. */
const SEEDS_MAX = 12;

/** The first seed from this one on whose run has everything in it that is counted. */
export function completeSeed(from: number, options: Omit<ScriptOptions, 'seed'> = {}): number {
  for (let seed = from; seed < from + SEEDS_MAX; seed++) {
    const script = new Script({ ...options, seed });
    assert.ok(script.run(), 'the script runs to its end');
    if (Object.values(script.counters).every((count) => count > 0)) return seed;
  }
  return fail('no script contains all that it is for');
}

/** The member is gone, and the script did not want it. */
class LifeEnded extends Error {}

export class Script {
  readonly drive = new SimDrive();
  readonly ledger = new Ledger();
  readonly session: Session;
  readonly counters: ScriptCounters = {
    operations: 0,
    logWritesDuringCommits: 0,
    pagesReusedUnderPin: 0,
    growths: 0,
    logCuts: 0,
    logCutsIntoRecycled: 0,
    snapshots: 0,
    resumedCompactions: 0,
  };
  isStopping = false;
  private readonly options: ScriptOptions;
  private readonly prng;
  private readonly rules = new OrderRules(this.drive, PATHS);
  private readonly recycled = new Set<SimInode>();
  private readonly lines: string[] = [];
  private booted: Booted | undefined;
  private pin: RootPin | undefined;
  private underWay = 0;
  /** In earlier lives. */
  private operationsBefore = 0;

  constructor(options: ScriptOptions) {
    this.options = options;
    this.prng = createPrng(options.seed).stream('script');
    const { drive, rules, ledger } = this;
    this.session = new Session({
      ...{ seed: options.seed, drive, faults: this.faults() },
      ...(options.member && { member: options.member }),
      booted: (booted) => {
        this.booted = booted;
      },
      events: {
        log: (_level, message) => this.lines.push(message),
        restored: (view) => rules.restored(view),
        published: ({ revision, changes }, view) => {
          ledger.publish(revision, changes);
          rules.published(revision, view);
        },
        answered: (answer) => options.answered?.(answer),
        gone: (_gone, view) => {
          if (view !== undefined) rules.ending(view);
        },
      },
    });
  }

  /** True: all of it. False: the member ended before, as faults make it. */
  run(): boolean {
    try {
      this.firstLife();
      this.cutDatabaseToPages();
      this.secondLife();
      return true;
    } catch (error) {
      if (!(error instanceof LifeEnded)) throw error;
      const { gone } = this.session;
      // What the order rules found came out of the member.
      if (gone?.kind === 'failed' && !(gone.error instanceof DiskError)) throw gone.error;
      return false;
    }
  }

  private firstLife(): void {
    this.start();
    let requests = 45;
    this.write(1500, () => requests-- <= 0);
    this.compact();
    this.session.world.run(COMPACTING_US);
    if (this.session.gone !== undefined) throw new LifeEnded();
    this.session.member.crash();
    this.session.advance(() => this.session.gone !== undefined, 'the kill');
    this.drive.kill(this.session.world.streams.disk);
  }

  private cutDatabaseToPages(): void {
    const later = (): never => fail('nothing is waited for between two lives');
    const disk = new SimDisk({ drive: this.drive, prng: this.prng, later });
    const file = disk.open(PATHS.dbPath, { mode: 'read-write' });
    const { pagesEnd, pageSizeBytes } = readMeta(file, 4096);
    file.truncateNow(pagesEnd * pageSizeBytes);
    file.syncNow();
  }

  private secondLife(): void {
    const { counters } = this;
    this.start();
    this.until(() => this.lines.includes('finished scheduled compaction'), 'the compaction');
    if (this.lines.includes('resume scheduled compaction')) counters.resumedCompactions++;
    this.pinRoot();
    this.write(4000, () => counters.logCuts >= 1);
    this.releaseRoot();
    this.writeUntilReleased();
    this.session.world.run(PURGE_US);
    this.write(9000, () => counters.logCuts >= 2);
    this.compact();
    let requests = 10;
    this.write(300, () => requests-- <= 0);
    this.isStopping = true;
    this.session.member.stop();
    this.session.advance(() => this.session.gone !== undefined, 'the stop');
    if (this.session.gone?.kind !== 'stopped') throw new LifeEnded();
  }

  // ------------------------------------------------------------------------------------- steps

  private start(): void {
    this.operationsBefore = this.counters.operations;
    this.session.start();
    if (this.session.gone !== undefined) throw new LifeEnded();
  }

  private until(isDone: () => boolean, what: string): void {
    this.session.advance(() => isDone() || this.session.gone !== undefined, what);
    if (this.session.gone !== undefined) throw new LifeEnded();
  }

  /** Several clients at once, each with its next request when it has its answer. */
  private write(valueBytesMax: number, isEnough: () => boolean, clients = CLIENTS): void {
    const next = (): void => {
      if (isEnough()) return;
      this.underWay++;
      this.session.world.after(this.prng.below(THINK_US_MAX), () => {
        this.underWay--;
        if (this.session.gone === undefined) this.ask(this.request(valueBytesMax), next);
      });
    };
    for (let i = 0; i < clients; i++) next();
    this.until(() => this.underWay === 0, 'the writes');
  }

  /** Many small entries: the log in memory is cut behind the first segment, which may go then. */
  private writeUntilReleased(): void {
    const log = this.booted?.raftLog ?? fail('a member that serves has a log');
    const lastIndex = log.lastIndex();
    let requests = CROWD_REQUESTS;
    this.write(30, () => requests-- <= 0 && log.firstIndex() > lastIndex, CLIENTS_IN_CROWD);
    // Segments go with a snapshot that was begun after that; one may be under way.
    const { snapshots } = this.counters;
    this.write(30, () => this.counters.snapshots > snapshots + 1, CLIENTS_IN_CROWD);
  }

  private compact(): void {
    const revision = this.ledger.acknowledgedRevision - 2;
    this.ask({ kind: 'compaction', message: newCompactionRequest({ revision }) }, () => {
      this.ledger.acknowledgedCompaction = revision;
    });
    this.until(() => this.underWay === 0, 'the acceptance of a compaction');
  }

  private ask(request: Request, then: () => void): void {
    this.underWay++;
    this.session.ask(request, ({ code, message, bytes }) => {
      this.underWay--;
      // A member that stops refuses; anything else would be a bug of the script.
      if (code !== 0) {
        assert.match(message, /stopped/);
        return;
      }
      const revision = decodeResponse(request.kind, bytes).message.header?.revision ?? 0;
      this.ledger.acknowledgedRevision = Math.max(this.ledger.acknowledgedRevision, revision);
      then();
    });
  }

  private request(valueBytesMax: number): Request {
    const { prng } = this;
    const key = (): string => `key ${prng.below(KEYS)}`;
    const put = () => {
      const { valueFactor = 1 } = this.options;
      const value = new Uint8Array(
        prng.between(1, Math.min(valueBytesMax * valueFactor, VALUE_BYTES_MAX)),
      );
      prng.fill(value);
      return newPutRequest({ key: key(), value });
    };
    if (prng.chance(1, 10)) {
      return { kind: 'delete-range', message: newDeleteRangeRequest({ key: key() }) };
    }
    if (prng.chance(8, 10)) return { kind: 'put', message: put() };
    const second = newPutRequest({ key: 'beside', value: Uint8Array.of(1) });
    const success = [put(), second].map((requestPut) => newRequestOp({ requestPut }));
    return { kind: 'txn', message: newTxnRequest({ success }) };
  }

  private pinRoot(): void {
    this.booted?.backend.pinRoot((pin) => {
      this.pin = pin;
    });
    this.until(() => this.pin !== undefined, 'the pin');
  }

  /** What the pinned reader sees is a sound database still. */
  private releaseRoot(): void {
    const { pin } = this;
    assert.ok(pin !== undefined, 'a root is pinned');
    let image: Uint8Array | undefined;
    pin.read(new Uint8Array(pin.sizeBytes), 0, (bytes) => {
      image = bytes;
    });
    this.until(() => image !== undefined, 'reading the pinned root');
    pin.release();
    this.pin = undefined;
    const drive = new SimDrive();
    const later = (): never => fail('a copy at rest waits for nothing');
    const disk = new SimDisk({ drive, prng: this.prng, later });
    const file = disk.open('/db', { mode: 'create' });
    file.writeNow(image ?? fail('an image was read'), 0);
    assert.deepEqual(checkFile(file).findings, []);
  }

  // ------------------------------------------------------------------------------------ counting

  private faults(): DiskFaults {
    const { faults } = this.options;
    const numbered = (operation: DiskOperation): DiskOperation => ({
      ...operation,
      number: this.operationsBefore + operation.number,
    });
    return {
      judge: (operation) => faults?.judge(numbered(operation)),
      see: (operation, moment) => {
        this.count(operation, moment);
        faults?.see?.(numbered(operation), moment);
      },
    };
  }

  private count({ kind, path, positionBytes }: DiskOperation, moment: DiskMoment): void {
    const { counters, drive, pin } = this;
    const isDatabase = path === PATHS.dbPath;
    if (moment === 'before') {
      counters.operations++;
      const database = drive.inodeAt(PATHS.dbPath);
      const isCommitting = database !== undefined && !database.isDurable();
      if (kind === 'write' && path.endsWith('.wal') && isCommitting) {
        counters.logWritesDuringCommits++;
      }
      if (kind === 'rename') this.countRename(path);
      if (kind === 'sync' && path.endsWith('.snap')) counters.snapshots++;
      if (kind === 'truncate' && isDatabase) {
        if (positionBytes > (database?.view.sizeBytes ?? 0)) counters.growths++;
      }
      return;
    }
    if (moment !== 'after' || kind !== 'write' || !isDatabase || pin === undefined) return;
    if (positionBytes >= 2 * pin.pageSizeBytes && positionBytes < pin.sizeBytes) {
      counters.pagesReusedUnderPin++;
    }
  }

  private countRename(path: string): void {
    const { counters } = this;
    const inode = this.drive.inodeAt(path);
    if (inode === undefined) return;
    if (path.endsWith('.wal')) this.recycled.add(inode);
    if (path.endsWith('/spare.tmp')) {
      counters.logCuts++;
      if (this.recycled.has(inode)) counters.logCutsIntoRecycled++;
    }
  }
}
