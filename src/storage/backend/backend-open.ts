// Opening the db: take the lock, make a new file if there is none, read it once, hand over a
// Backend.
//
//   open ─ lock ─ busy: close, wait 50 ms, again (etcd waits for ever, and says so after 10 s)
//             └─ locked: create if empty, metas, one pass over the file in slices
//
// The file is closed and opened again between tries, because a Go member's defragmentation
// renames a new file over the one we would be waiting on. Nothing is written to a file that is
// refused. Source: bbolt db.go Open, flock; etcd server/storage/backend.

import { NEW_PAGE_BYTES, PAGE_CACHE_BYTES } from '../../base/limits.js';
import { DiskError, type DiskFile, type Job, type TimerHandle } from '../../host/host.js';
import {
  type Backend,
  type BackendHost,
  type BackendOptions,
  type BackendRefusal,
  type BootVisitors,
  BUCKETS,
  type KnownPages,
  type OpenDone,
} from './backend.js';
import { Store } from './backend-store.js';
import { readChecksumFile } from './checksum-file.js';
import { damageText } from './damage-text.js';
import { Opening } from '../bolt/database.js';
import { isUnborn } from '../bolt/meta.js';
import { DamagedFile, newFileImage } from '../bolt/page.js';
import type { ElementVisitor } from '../bolt/walk.js';
import { parentOf } from '../datadir.js';

/** As bbolt waits (flockRetryTimeout), and when etcd says so. */
const LOCK_RETRY_MS = 50;
const LOCK_NOTICE_US = 10_000_000;

/** `cancel` ends a wait for the lock or the pass over the file; `done` then gets a refusal. */
export function openBackend(
  host: BackendHost,
  options: BackendOptions,
  visitors: BootVisitors,
  done: OpenDone,
): { cancel(): void } {
  const opener = new Opener(host, options, visitors, done);
  opener.start();
  return opener;
}

class Opener {
  private readonly host: BackendHost;
  private readonly options: BackendOptions;
  private readonly visitors: ReadonlyMap<string, ElementVisitor>;
  private readonly done: OpenDone;
  private readonly startUs: number;
  private file: DiskFile | undefined;
  private timer: TimerHandle | undefined;
  private job: Job | undefined;
  private isOver = false;
  private hasNoticed = false;

  constructor(host: BackendHost, options: BackendOptions, visitors: BootVisitors, done: OpenDone) {
    this.host = host;
    this.options = options;
    this.done = done;
    this.startUs = host.clock.monotonicUs();
    const byName = new Map<string, ElementVisitor>();
    for (const [name, visitor] of Object.entries(visitors)) {
      if (visitor !== undefined) byName.set(name, visitor);
    }
    this.visitors = byName;
  }

  start(): void {
    // Later, so that `done` never runs inside `openBackend`.
    this.timer = this.host.timers.after(0, () => this.step(() => this.begin()));
  }

  cancel(): void {
    this.refuse('canceled', `opening ${this.options.path} was canceled`);
  }

  private begin(): void {
    if (this.options.file !== undefined) {
      this.file = this.options.file;
      this.boot(this.file);
      return;
    }
    this.tryLock();
  }

  // ---------------------------------------------------------------------------------------- lock

  private tryLock(): void {
    const { path, unsafeNoLock } = this.options;
    // Opening creates: the lock is taken on the file itself, there must be one.
    const file = this.host.disk.open(path, { mode: 'create', permissions: 0o600 });
    this.file = file;
    this.host.disk.lock(file, (error, result) =>
      this.step(() => {
        if (error !== undefined) throw error;
        if (result === 'busy') this.wait(file);
        else if (result === 'unsupported' && unsafeNoLock !== true) this.refuseUnlockable();
        else this.boot(file);
      }),
    );
  }

  private wait(file: DiskFile): void {
    file.close();
    this.file = undefined;
    const tookUs = this.host.clock.monotonicUs() - this.startUs;
    const { lockWaitMs = Number.POSITIVE_INFINITY, path } = this.options;
    if (tookUs >= lockWaitMs * 1000) {
      this.refuse('locked-out', `${path} is in use: another member has locked it`);
      return;
    }
    if (tookUs >= LOCK_NOTICE_US && !this.hasNoticed) {
      this.hasNoticed = true;
      this.options.logger.info('db file is flocked by another process, or taking too long', {
        path,
        took: `${tookUs / 1_000_000}s`,
      });
    }
    this.timer = this.host.timers.after(LOCK_RETRY_MS, () => this.step(() => this.tryLock()));
  }

  private refuseUnlockable(): void {
    this.refuse(
      'unlockable',
      `cannot lock ${this.options.path}: neither flock nor perl is installed (install one, ` +
        'or skip locking with --unsafe-no-lock)',
    );
  }

  // ---------------------------------------------------------------------------------------- boot

  private boot(file: DiskFile): void {
    if (this.options.file === undefined) {
      this.createIfUnborn(file);
    }
    let opening: Opening | undefined;
    this.job = this.host.jobs.start('normal', (pastBudget) => {
      this.step(() => {
        if (opening === undefined) {
          const known = this.options.resumption?.load(file, pastBudget);
          if (known === 'again') return;
          opening = this.beginPass(file, known);
        }
        if (opening.advance(pastBudget)) this.finish(opening, file);
      });
      return this.isOver ? 'done' : 'again';
    });
  }

  private beginPass(file: DiskFile, known: KnownPages | undefined): Opening {
    const { clock, timers, disk } = this.host;
    const { checksums, checksumsPath: path, writtenChecksums: written, source } = this.options;
    const saved = (pagesEnd: number): Uint32Array | undefined =>
      path === undefined ? undefined : readChecksumFile(disk, path, pagesEnd);
    const isOff = checksums === 'off';
    return new Opening(
      {
        file,
        timers,
        clock,
        cacheBytes: this.options.cacheBytes ?? PAGE_CACHE_BYTES,
        unsafeNoSync: this.options.unsafeNoSync === true,
        flatBuckets: new Set<string>(BUCKETS),
        known,
        // Checksums cannot be taken from a source that omits bytes.
        source: isOff || written ? source : undefined,
        checksums: isOff ? undefined : { ignoresStamp: checksums === 'rebuild', saved, written },
      },
      this.visitors,
    );
  }

  private finish(opening: Opening, file: DiskFile): void {
    const database = opening.finish();
    // Some foreign buckets beside ours are let be; a file without any of ours is not etcd's.
    const foreign = database.bucketsAtOpen.filter((name) => !isOurs(name));
    if (foreign.length > 0 && foreign.length === database.bucketsAtOpen.length) {
      this.refuse(
        'damaged',
        `${this.options.path} is not an etcd database: unexpected bucket "${foreign[0]}"`,
      );
      return;
    }
    const renamed = BUCKETS.find(
      (name) => !database.bucketsAtOpen.includes(name) && foreign.some((one) => isNear(one, name)),
    );
    if (renamed !== undefined) {
      this.refuse('damaged', `${this.options.path} is corrupt: invalid bucket name "${renamed}"`);
      return;
    }
    const { host, options } = this;
    this.makeDurable(file);
    const backend: Backend = new Store({ host, options, file, database });
    this.isOver = true;
    this.done(undefined, backend);
  }

  /** Under the lock: nobody else creates it meanwhile. */
  private createIfUnborn(file: DiskFile): void {
    if (!isUnborn(file, NEW_PAGE_BYTES)) return;
    file.writeNow(newFileImage(NEW_PAGE_BYTES), 0);
  }

  /**
   * What was read counts as durable from now on: the log is released behind it, and its free pages
   * are written over. A killed process may have left its last commit, and the name of a new file,
   * in the page cache alone.
   */
  private makeDurable(file: DiskFile): void {
    if (this.options.unsafeNoSync === true || this.options.file !== undefined) return;
    file.syncNow();
    this.host.disk.syncDirectoryNow(parentOf(this.options.path));
  }

  // ------------------------------------------------------------------------------------- refusal

  /** The border of this room for what the world throws while a file is opened. */
  private step(act: () => void): void {
    if (this.isOver) return;
    try {
      act();
    } catch (error) {
      if (error instanceof DamagedFile) {
        // Once it is open, the backend reports damage itself, and its owner may have closed the file.
        if (!this.isOver) this.refuse('damaged', damageText(this.options.path, this.file, error));
      } else if (error instanceof DiskError) {
        this.refuse('disk', error.message, error);
      } else {
        throw error;
      }
    }
  }

  private refuse(kind: BackendRefusal['kind'], message: string, cause?: Error): void {
    if (this.isOver) return;
    this.isOver = true;
    this.timer?.cancel();
    this.job?.cancel();
    this.file?.close();
    this.done({ kind, message, ...(cause && { cause }) }, undefined);
  }
}

/** The names differ in one character: a flipped bit, not somebody else's bucket. */
function isNear(a: string, b: string): boolean {
  if (a.length !== b.length) return false;
  let differing = 0;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) differing++;
  return differing === 1;
}

function isOurs(bucket: string): boolean {
  return BUCKETS.some((name) => name === bucket);
}
