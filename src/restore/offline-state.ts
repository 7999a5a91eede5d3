// Applies log entries to a database file with the server's own apply loop, without Raft or a WAL.

import { createTokens } from '../auth/token-options.js';
import type { Tokens } from '../auth/tokens.js';
import { assert, fail } from '../base/assert.js';
import { concatBytes } from '../base/bytes.js';
import { type EtcdError, isEtcdError } from '../base/errors.js';
import { silentLogger as log } from '../base/log.js';
import { MEMBER_DEFAULTS, type MemberOptions } from '../config/member-options.js';
import type { DiskFile, Host } from '../host/host.js';
import { BackupError } from '../host/object-store.js';
import type { RangeResult } from '../mvcc/answers.js';
import { newMemberMetrics } from '../server/metrics/metrics.js';
import { ApplyLoop } from '../server/state/apply.js';
import { type Opened, openDatabase } from '../server/state/open-database.js';
import { RequestIds } from '../server/state/request-ids.js';
import { closeState, type State, StateBuilding } from '../server/state/state.js';
import type { TimelineSettings } from '../storage/archive/names.js';
import { decodeRangeResponse, newRangeRequest } from '../wire/gen/etcdserverpb.js';
import type { KeyValue } from '../wire/gen/mvccpb.js';
import type { Entry } from '../wire/gen/raftpb.js';

const CACHE_BYTES = 16 * 1_048_576;

/** Runs an operation of the backend, and rejects if the disk fails before it completes. */
type Guard = <Result = void>(run: (done: (result: Result) => void) => void) => Promise<Result>;

export class OfflineState {
  readonly state: State;
  private readonly tokens: Tokens;
  private readonly loop: ApplyLoop;
  private readonly guard: Guard;

  /** Takes over the file. Writes are not synced. */
  static async open(host: Host, file: DiskFile, settings: TimelineSettings): Promise<OfflineState> {
    let failure: Error | undefined;
    let interrupt: (error: Error) => void = ignore;
    const guard: Guard = (run) =>
      new Promise((resolve, reject) => {
        interrupt = reject;
        if (failure === undefined) run(resolve);
        else reject(failure);
      });
    const onFatal = (error: Error): void => {
      failure = error;
      interrupt(error);
    };
    const options = {
      path: file.path,
      file,
      logger: log,
      hashSeed: host.random.u32(),
      cacheBytes: CACHE_BYTES,
      unsafeNoSync: true,
      onFatal,
    };
    const opened = await guard<Opened>((done) =>
      openDatabase(host, options, (refusal, result) =>
        result ? done(result) : onFatal(new BackupError(refusal)),
      ),
    );
    return new OfflineState(host, opened, settings, guard);
  }

  private constructor(host: Host, opened: Opened, settings: TimelineSettings, guard: Guard) {
    const member: MemberOptions = {
      ...MEMBER_DEFAULTS,
      ...NO_IDENTITY,
      ...settings,
      compactionSleepMs: 0,
    };
    const metrics = newMemberMetrics();
    const tokens = createTokens(host, log, member.tokens, undefined);
    assert(typeof tokens !== 'string', 'simple tokens need no configuration');
    this.guard = guard;
    this.tokens = tokens;
    this.state = new StateBuilding({
      ...opened,
      host,
      log,
      metrics,
      member,
      tokens,
      clusterId: 0n,
      localId: 0n,
      published: ignore,
    }).finish();
    this.loop = new ApplyLoop({
      host,
      log,
      metrics: metrics.server,
      slowMs: Number.POSITIVE_INFINITY,
      ids: new RequestIds(0n, 0),
      state: () => this.state,
      quotaBytes: undefined,
      bcryptCost: member.bcryptCost,
      applyConfChange: () => fail('an archive has no configuration changes'),
      responseOf: () => undefined,
      isWaiting: () => false,
      resolve: ignore,
      onReconfigured: ignore,
      raiseNoSpace: ignore,
      onTermOpened: ignore,
      onMembersChanged: ignore,
      onClusterVersion: ignore,
      onLeaseRevoked: ignore,
      txnObserver: ignore,
      onApplied: ignore,
    });
  }

  get revision(): number {
    return this.state.store.currentRevision;
  }

  apply(entries: readonly Entry[]): Promise<void> {
    return this.guard((done) => this.loop.push({ entries }, done));
  }

  async range(key: string, rangeEnd: string): Promise<readonly KeyValue[]> {
    const request = newRangeRequest({ key, rangeEnd });
    const result = await this.guard<RangeResult | EtcdError>((done) =>
      this.state.store.range(request, done),
    );
    assert(!isEtcdError(result), 'the current revision is readable');
    return decodeRangeResponse(concatBytes(result.kvs)).kvs;
  }

  /** Writes what has been applied. An unfinished compaction resumes when a server starts. */
  async close(): Promise<void> {
    this.stop();
    await this.guard((done) => this.state.backend.close(done));
  }

  abandon(): void {
    this.stop();
    this.state.backend.abandon();
  }

  private stop(): void {
    this.loop.stop();
    this.tokens.stop();
    closeState(this.state);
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
