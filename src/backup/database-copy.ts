// A downloaded base snapshot, to which archived changes are applied with the server's own apply loop,
// without Raft or a WAL. Restores and the checks of base snapshots both use it.
//
// It is an error boundary. The file may be damaged in ways that break the store's invariants, and that
// must fail the current operation instead of the process. One operation runs at a time.

import { isError } from '../base/is-error.js';
import { createTokens } from '../auth/token-options.js';
import type { Tokens } from '../auth/tokens.js';
import { AssertionError, assert, fail } from '../base/assert.js';
import { silentLogger as log } from '../base/log.js';
import { MEMBER_DEFAULTS, type MemberOptions } from '../config/member-options.js';
import type { DiskFile, Host } from '../host/host.js';
import { BackupError, type StoreDone } from '../host/object-store.js';
import { DamagedRecord } from '../mvcc/damaged-record.js';
import {
  type ArchiveObject,
  dataBytesOf,
  type TimelineSettings,
} from '../storage/archive/names.js';
import type { ChangeRecord } from '../storage/archive/records.js';
import type { BackendOptions } from '../storage/backend/backend.js';
import { DamagedFile } from '../storage/bolt/page.js';
import { newEntry } from '../wire/gen/raftpb.js';
import { ProtobufError } from '../wire/protobuf.js';
import { checkBackend, checkRevisions } from '../server/examination/boot-checks.js';
import { newMemberMetrics } from '../server/metrics/metrics.js';
import type { ApplyLoop } from '../server/state/apply.js';
import { offlineApplyLoop } from '../server/state/offline-apply.js';
import { type Opened, openDatabase } from '../server/state/open-database.js';
import { closeState, type State, StateBuilding } from '../server/state/state.js';
import { guardedFile, guardedHost } from './guarded-host.js';
import { StateSummary } from './state-summary.js';

const CACHE_BYTES_MIN = 262_144;
const CACHE_BYTES_MAX = 16 * 1_048_576;
const DAMAGE_ERRORS = [AssertionError, DamagedFile, DamagedRecord, ProtobufError, SyntaxError];

export class DatabaseCopy {
  /** Runs after each applied revision, before a later compaction can remove what it replaced. */
  onRevision: (revision: number) => void = ignore;
  private readonly outerHost: Host;
  private readonly host: Host;
  private readonly file: DiskFile;
  private readonly base: ArchiveObject;
  private readonly member: MemberOptions;
  private readonly metrics = newMemberMetrics();
  private readonly tokens: Tokens;
  private opening: { cancel(): void } | undefined;
  private opened: Opened | undefined;
  private running: { readonly state: State; readonly loop: ApplyLoop } | undefined;
  private failure: BackupError | undefined;
  /** Ends the current operation. */
  private interrupt: ((error: BackupError) => void) | undefined;

  /** Takes over the file. Writes are not synced. */
  constructor(host: Host, file: DiskFile, base: ArchiveObject, settings: TimelineSettings) {
    this.outerHost = host;
    this.host = guardedHost(host, (step) => this.guard(step));
    this.file = guardedFile(file, (step) => this.guard(step));
    this.base = base;
    this.member = { ...MEMBER_DEFAULTS, ...NO_IDENTITY, ...settings, compactionSleepMs: 0 };
    const tokens = createTokens(host, log, this.member.tokens, undefined);
    assert(typeof tokens !== 'string', 'simple tokens need no configuration');
    this.tokens = tokens;
  }

  get state(): State {
    return this.running?.state ?? fail('the copy is open');
  }

  /** Runs the checks of a boot. A database that fails them gives an error of kind `unsound`. */
  open(done: StoreDone, memory?: Pick<BackendOptions, 'cacheBytes' | 'openBytesMax'>): void {
    const options = {
      path: 'the database',
      file: this.file,
      logger: log,
      hashSeed: this.host.random.u32(),
      cacheBytes: Math.min(Math.max(dataBytesOf(this.base), CACHE_BYTES_MIN), CACHE_BYTES_MAX),
      ...memory,
      unsafeNoSync: true,
      onFatal: (error: Error) => this.stopWith(error),
    };
    this.run((finish) => {
      this.opening = openDatabase(this.host, options, (refusal, opened, isDamaged) => {
        this.opened = opened;
        // The backend's own error boundary would hide what `build` throws.
        if (opened !== undefined) this.guard(() => this.build(opened, finish));
        else this.stopWith(isDamaged ? new DamagedFile(refusal) : new BackupError(refusal));
      });
    }, done);
  }

  /** The entries are numbered from the stored index, so that damage to it cannot skip any. */
  apply(records: readonly ChangeRecord[], done: StoreDone): void {
    this.run((finish) => {
      const first = this.state.backend.consistentIndex() + 1;
      const entries = records.map(({ term, data }, i) =>
        newEntry({ index: first + i, term, data }),
      );
      this.running?.loop.push({ entries }, () => finish(undefined));
    }, done);
  }

  /** Describes the state as it is after a compaction at `compactRevision`, if that is later. */
  summarize(compactRevision: number, done: StoreDone<StateSummary>): void {
    this.run((finish) => {
      const { index } = this.opened?.records ?? fail('the copy is open');
      const summary = new StateSummary(this.state, compactRevision);
      this.inSlices(summary.reader(this.state, index, this.member), () => finish(summary));
    }, done);
  }

  /** Runs an operation inside the error boundary. `done` runs outside it. */
  run<Result>(operation: (finish: StoreDone<Result>) => void, done: StoreDone<Result>): void {
    assert(this.interrupt === undefined, 'a copy runs one operation at a time');
    const finish: StoreDone<Result> = (result) => {
      if (this.interrupt !== finish) return;
      this.interrupt = undefined;
      this.outerHost.timers.after(0, () => done(result));
    };
    this.interrupt = finish;
    if (this.failure === undefined) this.guard(() => operation(finish));
    else finish(this.failure);
  }

  /** Writes what has been applied. An unfinished compaction resumes when a server starts. */
  close(done: StoreDone): void {
    this.stop();
    this.run((finish) => this.state.backend.close(() => finish(undefined)), done);
  }

  abandon(): void {
    this.stopWith(new BackupError('the database copy is closed'));
    this.stop();
    this.opening?.cancel();
    this.opened?.backend.abandon();
    this.file.close();
  }

  private stop(): void {
    this.tokens.stop();
    if (this.running === undefined) return;
    this.running.loop.stop();
    closeState(this.running.state);
  }

  private guard(step: () => void): void {
    if (this.failure !== undefined) return;
    try {
      step();
    } catch (error) {
      if (!isError(error)) throw error;
      this.stopWith(error);
    }
  }

  private stopWith(error: Error): void {
    this.failure ??= DAMAGE_ERRORS.some((type) => error instanceof type)
      ? new BackupError(`${this.base.name} is not usable: ${error.message}`, 'unsound')
      : new BackupError(error.message);
    this.interrupt?.(this.failure);
  }

  private inSlices(advance: (pastBudget: () => boolean) => boolean, next: () => void): void {
    this.host.jobs.start('low', (pastBudget) => {
      if (!advance(pastBudget)) return 'again';
      next();
      return 'done';
    });
  }

  private build(opened: Opened, finish: StoreDone): void {
    const { host, metrics, member, tokens, base } = this;
    const { backend, records } = opened;
    const problem = checkBackend(backend, 0n) ?? checkRevisions(backend, records.newestMissing);
    if (problem !== undefined) throw new DamagedFile(problem);
    if (backend.consistentIndex() < base.index)
      throw new DamagedFile(`it is at index ${backend.consistentIndex()} instead of ${base.index}`);
    const building = new StateBuilding({
      ...opened,
      ...{ host, log, metrics, member, tokens },
      ...{ clusterId: 0n, localId: 0n },
      published: ({ revision }) => this.onRevision(revision),
    });
    const built = (): void => {
      const state = building.finish();
      this.running = { state, loop: this.newLoop(state) };
      const revision = state.store.currentRevision;
      if (revision !== base.revision)
        throw new DamagedFile(`it is at revision ${revision} instead of ${base.revision}`);
      finish(undefined);
    };
    this.inSlices((pastBudget) => building.advance(pastBudget), built);
  }

  private newLoop(state: State): ApplyLoop {
    return offlineApplyLoop(state, {
      host: this.host,
      metrics: this.metrics.server,
      bcryptCost: this.member.bcryptCost,
      applyConfChange: () => fail('an archive has no configuration changes'),
    });
  }
}

const NO_IDENTITY = {
  name: '',
  dataDir: '',
  initialCluster: new Map(),
  advertisePeerUrls: [],
  advertiseClientUrls: [],
};

function ignore(): undefined {}
