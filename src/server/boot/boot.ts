// From a data directory to everything a member runs on: lock, database, log, raft, state.
//
// The order keeps a refused directory untouched: first everything is read and judged, and only a
// member that will start writes. The lock on the database comes first, because it keeps a second
// process (ours or Go's) away from the log too. A member without a log first asks who it is and who
// the others are (bootstrap.ts). That, and the wait for the lock, a signal can end.
// Source of order and words: etcd server/etcdserver/bootstrap.go.

import { createTokens } from '../../auth/token-options.js';
import type { Tokens } from '../../auth/tokens.js';
import { assert } from '../../base/assert.js';
import { utf8 } from '../../base/bytes.js';
import { RAFT_LOG_READ_BYTES } from '../../base/limits.js';
import type { Logger, LogLevel } from '../../base/log.js';
import { durationText } from '../../base/quantities.js';
import { type ClusterId, hex, type Index, type MemberId } from '../../base/units.js';
import type { Founding } from '../../cluster/founding.js';
import { type MemberRecord, memberJson } from '../../cluster/member-record.js';
import { configurationOf, Membership } from '../../cluster/membership.js';
import { DiskError, type Host } from '../../host/host.js';
import { MemoryStableLog, Raft } from '../../raft/raft.js';
import type { Restore } from '../../mvcc/restore.js';
import type { AskPeer } from '../../peer/ports.js';
import type { Backend } from '../../storage/backend/backend.js';
import {
  type DataDirPaths,
  dataDirPaths,
  inspectDataDir,
  prepareDataDir,
  snapDbName,
} from '../../storage/datadir.js';
import {
  type Damage,
  type DamagedPart,
  DataDamage,
  unreadablePart,
} from '../../storage/data-damage.js';
import { readDamageVerdict } from '../../storage/verdict-file.js';
import { walObserver } from '../../storage/metrics.js';
import {
  createWal,
  makeReplayedDurable,
  openWal,
  type Wal,
  type WalOptions,
} from '../../storage/wal/wal.js';
import { replayWal, type WalReplay } from '../../storage/wal/wal-replay.js';
import { newConfState, newSnapshot, newSnapshotMetadata } from '../../wire/gen/raftpb.js';
import {
  checkPlace,
  checkRestart,
  checkWithoutWal,
  damagedPart,
  MISSING_SNAPSHOT_DATABASE,
} from './directory-checks.js';
import { bootstrap } from './bootstrap.js';
import type { MembershipCalls } from './membership-calls.js';
import { decideForce, recordForceFlag } from './force-guard.js';
import { forceNewCluster, membersAfter } from './force-new-cluster.js';
import { checkRestore, type OpenedMember } from './restored-start.js';
import type { RestoreCheck } from '../origin/restore-check.js';
import { defragmentIfWorth } from '../maintenance/defragment.js';
import { electionTicks, type MemberOptions } from '../../config/member-options.js';
import type { MemberMetrics } from '../metrics/metrics.js';
import {
  databaseOptions,
  type Opened,
  type Resumed,
  resumeDatabase,
} from '../state/open-database.js';
import { repairMembership } from '../v2-store/membership-repair.js';
import { V2Store } from '../v2-store/v2-store.js';

/** Up to this --max-learners, the heartbeats of a ReadIndex also go to learners, as in Go etcd. */
const FEW_LEARNERS_MAX = 3;

export interface BootOptions {
  readonly host: Host;
  readonly log: Logger;
  readonly member: MemberOptions;
  readonly metrics: MemberMetrics;
  /** A member without a log asks the others who it is. */
  readonly askPeer: AskPeer;
  readonly onBootstrapWait?: () => void;
  /** Sets the body of the 503 that the peer port responds with until the member has booted. */
  readonly announce?: (text: string) => void;
  readonly membershipCalls?: MembershipCalls;
  /** A disk failed while the member runs: it must stop before any further answer. */
  readonly onFatal: (error: Error) => void;
  /** Older entries were read back from the log: raft may go on. */
  readonly onLogLoaded: () => void;
}

export interface Booted {
  readonly paths: DataDirPaths;
  readonly localId: MemberId;
  readonly clusterId: ClusterId;
  readonly backend: Backend;
  /** The keys of the database, seen in the one pass over it. */
  readonly records: Restore;
  readonly resumed?: Resumed | undefined;
  readonly v2Store?: V2Store | undefined;
  /** Set for a member that was restored with others. */
  readonly restoreCheck?: RestoreCheck | undefined;
  readonly wal: Wal;
  readonly raft: Raft;
  readonly raftLog: MemoryStableLog;
  /** Entries up to here are in no log any more; the database holds them. */
  readonly snapshotIndex: Index;
  /** It had a log and a database; a founding that was broken off does not count. */
  readonly hasRunBefore: boolean;
  /** Members that the log may not have told of yet: whom a new member talks to at first. */
  readonly expectedMembers: readonly MemberRecord[];
  readonly tokens: Tokens;
  readonly metrics: MemberMetrics;
}

/** One line that says why the member does not start. */
export interface BootRefusal {
  readonly message: string;
  readonly damage?: Damage;
  /** What to do about damage that was not repaired. */
  readonly advice?: string;
}

export type BootDone = (refusal: BootRefusal | undefined, booted: Booted | undefined) => void;

/** `cancel` ends a wait for the lock; `done` is then not called. */
export function boot(options: BootOptions, done: BootDone): { cancel(): void } {
  const machine = new Boot(options, done);
  options.host.timers.endOfTurn(() => machine.start());
  return machine;
}

class Boot {
  private readonly options: BootOptions;
  private readonly done: BootDone;
  private readonly paths: DataDirPaths;
  private opening: { cancel(): void } | undefined;
  private cancelled = false;
  /** A database that a received one is about to replace. */
  private outdated: Backend | undefined;
  private v2Store: V2Store | undefined;
  private restoreCheck: RestoreCheck | undefined;
  private readonly tokens: Tokens | string;

  constructor(options: BootOptions, done: BootDone) {
    this.options = options;
    this.done = done;
    const { dataDir, walDir, tokens } = options.member;
    this.tokens = createTokens(options.host, options.log, tokens, options.member.oidc);
    this.paths = dataDirPaths({ dataDir, walDir: walDir ?? '' });
  }

  start(): void {
    if (this.cancelled) return;
    if (typeof this.tokens === 'string') {
      this.refuse(this.tokens);
      return;
    }
    this.guarded(() => {
      const { disk } = this.options.host;
      const facts = inspectDataDir(disk, this.paths);
      const complaint = checkPlace(disk, this.paths, facts);
      if (complaint !== undefined) {
        this.refuse(complaint, readDamageVerdict(disk, this.paths)?.part);
        return;
      }
      for (const filename of facts.foreignNames) {
        const place = { filename, 'data-dir': this.paths.dataDir };
        this.options.log.warn('found invalid file under data directory', place);
      }
      if (facts.kind === 'member') this.restart();
      else this.found(facts.kind === 'db-without-wal');
    });
  }

  cancel(): void {
    this.cancelled = true;
    this.opening?.cancel();
    this.restoreCheck?.stop();
    this.dropOutdated();
  }

  // -------------------------------------------------------------------------- a new member

  /** Nothing is written before the member knows who it is. */
  private found(hasDatabase: boolean): void {
    const { host, log } = this.options;
    const place = { 'data-dir': this.paths.dataDir, 'dir-type': 'empty' };
    log.info('Initialize and start etcd server', place);
    this.decide((founding) => {
      if (!hasDatabase) prepareDataDir(host.disk, this.paths, log);
      this.openDatabase(this.paths.dbPath, (opened) => {
        const { backend } = opened;
        const complaint = checkWithoutWal(backend, this.paths);
        if (complaint !== undefined) {
          backend.abandon();
          this.refuse(complaint);
          return;
        }
        if (hasDatabase) prepareDataDir(host.disk, this.paths, log);
        // The log is then prepared inside --wal-dir, and nothing next to it is touched.
        if (this.options.member.walDir !== undefined) host.disk.makeDirectory(this.paths.walDir);
        const { localId: nodeId, clusterId } = founding;
        this.startNew(opened, createWal(this.walOptions(), { nodeId, clusterId }), founding);
      });
    });
  }

  /** `startedAs`: who a log says that we are, of a first start that was broken off. */
  private decide(
    then: (founding: Founding) => void,
    refused: () => void = ignore,
    startedAs?: MemberId,
  ): void {
    this.options.log.info('bootstrapping cluster');
    const ports = { ...this.options, ...(startedAs !== undefined && { startedAs }) };
    this.opening = bootstrap(ports, (result) => {
      this.opening = undefined;
      if (typeof result !== 'string') {
        this.guarded(() => then(result));
        return;
      }
      refused();
      this.refuse(result);
    });
  }

  private startNew(opened: Opened, wal: Wal, founding: Founding): void {
    const { localId, clusterId, members } = founding;
    const ids = { 'local-member-id': hex(localId), 'cluster-id': hex(clusterId) };
    this.options.log.info('starting local member', ids);
    const raftLog = this.raftLog(wal);
    const raft = this.raft(localId, raftLog);
    this.v2Store = new V2Store(localId);
    if (!founding.isJoining) {
      raft.bootstrap(members.map((one) => ({ id: one.id, context: utf8(memberJson(one)) })));
    }
    this.finish({
      ...{ ...opened, wal, raft, raftLog, localId, clusterId },
      ...{ snapshotIndex: 0, hasRunBefore: false, expectedMembers: members },
    });
  }

  // ------------------------------------------------------------------ a member that ran before

  private restart(): void {
    const place = { 'data-dir': this.paths.dataDir, 'dir-type': 'member' };
    this.options.log.info('server has already been initialized', place);
    if (this.options.member.discovery?.kind === 'registry') {
      this.options.log.warn(
        'discovery token is ignored since cluster already initialized; valid logs are found',
        { 'wal-dir': this.paths.walDir },
      );
    }
    const { dbPath } = this.paths;
    if (this.holdsSomething(dbPath)) this.openDatabase(dbPath, (opened) => this.restartOn(opened));
    else this.restartWithoutDatabase();
  }

  /** An empty file is one that a broken off start has left: it would be written at once. */
  private holdsSomething(path: string): boolean {
    const database = this.options.host.disk.stat(path);
    return database?.kind === 'file' && database.sizeBytes > 0;
  }

  /** The log alone, from its first entry, rebuilds the database. */
  private restartWithoutDatabase(): void {
    const replay = this.replay();
    if (replay === undefined) return;
    if (replay.snapshot.index > 0) {
      this.finishInstallation(replay, undefined);
      return;
    }
    if (!this.isFit(undefined, replay)) return;
    this.whenFounded(replay, undefined, (founding) => {
      prepareDataDir(this.options.host.disk, this.paths, this.options.log);
      this.openDatabase(this.paths.dbPath, (opened) => this.startAgain(opened, replay, founding));
    });
  }

  private restartOn(opened: Opened): void {
    const replay = this.replay();
    if (replay === undefined) opened.backend.abandon();
    else if (replay.snapshot.index > opened.backend.consistentIndex()) {
      this.finishInstallation(replay, opened.backend);
    } else if (this.isFit(opened, replay)) {
      this.whenFounded(replay, opened.backend, (founding) => {
        this.startAgain(opened, replay, founding);
      });
    }
  }

  /**
   * The log has a snapshot that the database does not have: a received one, whose installation was
   * broken off. Its own database lies beside, whole, and takes its place.
   */
  private finishInstallation(replay: WalReplay, before: Backend | undefined): void {
    const { host, log } = this.options;
    const { snapDir, dbPath } = this.paths;
    const path = `${snapDir}/${snapDbName(replay.snapshot.index)}`;
    // Its lock keeps others away until the other one has a lock.
    this.outdated = before;
    if (!this.holdsSomething(path)) {
      // A directory without any snapshot file may be a volume that is not mounted.
      const names = host.disk.stat(snapDir) ? host.disk.list(snapDir) : [];
      const isMounted = names.some((name) => /\w\.snap$/.test(name));
      this.refuse(MISSING_SNAPSHOT_DATABASE, isMounted ? 'database' : undefined);
      return;
    }
    this.openDatabase(path, (opened) => {
      if (!this.isFit(opened, replay)) return;
      // The log must still have the snapshot when this database has taken the place of the old one.
      makeReplayedDurable(host.disk, replay);
      host.disk.renameNow(path, dbPath);
      host.disk.syncDirectoryNow(snapDir);
      this.dropOutdated();
      log.info('recovered v3 backend from snapshot', { 'snapshot-index': replay.snapshot.index });
      this.startAgain(opened, replay, undefined);
    });
  }

  private dropOutdated(): void {
    this.outdated?.abandon();
    this.outdated = undefined;
  }

  /** false: refused already, and closed. */
  private isFit(opened: Opened | undefined, replay: WalReplay): boolean {
    const context = { ...this.options, paths: this.paths };
    const result = checkRestart(context, opened, replay);
    if (typeof result !== 'string') {
      this.v2Store = result.v2Store;
      return true;
    }
    const part = damagedPart(context, opened, replay);
    opened?.backend.abandon();
    this.refuse(result, part);
    return false;
  }

  /** A founding that was broken off is begun again, by the same flags only. */
  private whenFounded(
    replay: WalReplay,
    backend: Backend | undefined,
    then: (founding: Founding | undefined) => void,
  ): void {
    if (!isUnfounded(replay, backend?.consistentIndex() ?? 0)) {
      then(undefined);
      return;
    }
    const release = (): void => backend?.abandon();
    this.decide(
      (founding) => {
        if (founding.localId === replay.nodeId && founding.clusterId === replay.clusterId) {
          then(founding);
          return;
        }
        release();
        this.refuse(
          'an interrupted bootstrap of this member used different flags; restart with the ' +
            'original flags',
        );
      },
      release,
      replay.nodeId,
    );
  }

  /** undefined: refused already. */
  private replay(): WalReplay | undefined {
    const { member } = this.options;
    const replay = replayWal(this.options.host.disk, {
      directory: this.paths.walDir,
      logger: this.options.log,
      // A forced cluster needs every entry that the database lacks.
      ...(!member.forceNewCluster && { entriesBytesMax: member.raftLogBytes }),
    });
    if (replay.kind === 'wal-replay') return replay;
    this.refuse(replay.message, 'log');
    return undefined;
  }

  /** `founding`: its first start was broken off. */
  private startAgain(opened: Opened, replay: WalReplay, founding: Founding | undefined): void {
    const { log, member } = this.options;
    const { backend } = opened;
    const ids = { clusterId: replay.clusterId, localId: replay.nodeId };
    const membership = new Membership({ store: backend, ...ids, learnersMax: member.learnersMax });
    repairMembership(this.v2Store, membership, log);
    const stored = { opened, replay, membership };
    if (founding !== undefined) this.resume(stored, founding, false);
    else if (!member.forceNewCluster) this.compareWithPeers(stored);
    else {
      const forced = { paths: this.paths, ...ids, members: membersAfter(backend, replay) };
      this.awaitPeers(backend, (proceed) =>
        decideForce(this.options, forced, (decision) => {
          if (decision.kind === 'force') proceed(() => this.resume(stored, undefined, true));
          else if (decision.kind === 'refuse') proceed(decision.reason);
          else {
            log.warn('ignoring --force-new-cluster', { reason: decision.reason });
            proceed(() => this.compareWithPeers(stored));
          }
        }),
      );
    }
  }

  private compareWithPeers(stored: OpenedMember): void {
    this.awaitPeers(stored.opened.backend, (proceed) =>
      checkRestore({ ...this.options, paths: this.paths }, stored, (result) => {
        if (typeof result !== 'string') this.restoreCheck = result;
        proceed(typeof result === 'string' ? result : () => this.resume(stored, undefined, false));
      }),
    );
  }

  /** `ask` calls `proceed`, at once or later, with the next step or the reason for a refusal. */
  private awaitPeers(
    backend: Backend,
    ask: (proceed: (next: string | (() => void)) => void) => { cancel(): void } | undefined,
  ): void {
    let question: { cancel(): void } | undefined;
    this.opening = {
      cancel: () => {
        question?.cancel();
        backend.abandon();
      },
    };
    question = ask((next) => {
      this.opening = undefined;
      if (typeof next !== 'string') this.guarded(next);
      else {
        backend.abandon();
        this.refuse(next);
      }
    });
  }

  private resume(
    { opened, replay }: OpenedMember,
    founding: Founding | undefined,
    isForced: boolean,
  ): void {
    const { host, log } = this.options;
    const { backend } = opened;
    const forced = isForced ? forceNewCluster(backend, replay, log) : undefined;
    if (typeof forced === 'string') {
      backend.abandon();
      this.refuse(forced);
      return;
    }
    prepareDataDir(host.disk, this.paths, log);
    const wal = openWal(this.walOptions(), replay);
    if (founding !== undefined && !founding.isJoining) {
      this.startNew(opened, wal, founding);
      return;
    }
    const raftLog = this.raftLog(wal);
    const { snapshot } = replay;
    const { hardState, entries } = forced ?? replay;
    // The members of the database are the configuration; replayed changes up to the consistent
    // index are not applied to raft again.
    const metadata = newSnapshotMetadata({
      confState: newConfState({ ...configurationOf(backend), autoLeave: false }),
      index: snapshot.index,
      term: snapshot.term,
    });
    raftLog.restore({
      hardState,
      snapshot: newSnapshot({ metadata }),
      older: { terms: replay.olderTerms, end: replay.entries[0]?.index ?? 0 },
    });
    raftLog.append(entries);
    log.info('restarting local member', {
      'cluster-id': hex(replay.clusterId),
      'local-member-id': hex(replay.nodeId),
      'commit-index': hardState.commit,
    });
    const finish = (): void =>
      this.finish({
        ...opened,
        wal,
        raft: this.raft(replay.nodeId, raftLog),
        raftLog,
        localId: replay.nodeId,
        clusterId: replay.clusterId,
        ...{ snapshotIndex: snapshot.index, hasRunBefore: true },
        expectedMembers: founding?.members ?? [],
      });
    if (forced === undefined) finish();
    else wal.append({ entries: forced.added, hardState, snapshot: undefined }, finish);
  }

  // ------------------------------------------------------------------------------- the parts

  private openDatabase(path: string, opened: (database: Opened) => void): void {
    const { host, member, log, metrics, onFatal } = this.options;
    const kept = databaseOptions(member, log, metrics.storage);
    const options = { ...kept, path, onFatal, hashSeed: host.random.u32() };
    const startUs = host.clock.monotonicUs();
    this.opening = resumeDatabase(
      host,
      { ...options, directory: this.paths.indexDir },
      (refusal, database, isDamaged, cause) => {
        this.opening = undefined;
        const took = durationText(host.clock.monotonicUs() - startUs);
        if (database !== undefined) log.info('opened backend db', { path, took });
        if (this.cancelled) database?.backend.abandon();
        else if (database !== undefined) this.guarded(() => opened(database));
        else if (refusal !== undefined)
          this.refuse(refusal, isDamaged ? 'database' : unreadablePart(cause, this.paths)?.part);
      },
    );
  }

  private walOptions(): WalOptions {
    const { host, member, log, metrics, onFatal } = this.options;
    return {
      directory: this.paths.walDir,
      logger: log,
      clock: host.clock,
      timers: host.timers,
      disk: host.disk,
      segmentBytes: member.walSegmentBytes,
      durableWrites: !member.unsafeNoFsync,
      observer: walObserver(metrics.storage, !member.unsafeNoFsync),
      onFailure: onFatal,
    };
  }

  private raftLog(wal: Wal): MemoryStableLog {
    const { onFatal, onLogLoaded } = this.options;
    return new MemoryStableLog({
      entriesBytesMax: this.options.member.raftLogBytes,
      readOlder: (from, to, done) =>
        wal.readEntries({ from, to, bytesMax: RAFT_LOG_READ_BYTES }, (error, entries) => {
          if (error === undefined) done(entries);
          else onFatal(error instanceof Error ? error : new DataDamage('log', error.message));
        }),
      onLoaded: onLogLoaded,
    });
  }

  private raft(id: MemberId, log: MemoryStableLog): Raft {
    const { host, member } = this.options;
    return new Raft({
      id,
      electionTicks: electionTicks(member),
      heartbeatTicks: 1,
      log,
      random: host.random,
      logLine: (level, text) => this.logRaft(level, text),
      committedFrom: 'durable',
      messageBytesMax: 1_048_576,
      // A follower with a slow disk acknowledges late, and still needs each entry at once.
      inflightMessagesMax: 4096,
      inflightBytesMax: 512 * 1_048_576,
      checkQuorum: true,
      preVote: member.preVote,
      readsSkipLearners: member.learnersMax > FEW_LEARNERS_MAX,
      readsCountSender: true,
      skipsCommitAcks: true,
      bindsProposals: member.fastFailover,
      probeBytesMax: 1024,
    });
  }

  private logRaft(level: LogLevel, text: string): void {
    const { log } = this.options;
    // Two appends on their way may vouch for one entry; raft tells of the second each time, which
    // under load is every tenth put.
    const isRoutine = text.endsWith('; ignoring');
    log[level === 'panic' ? 'fatal' : isRoutine ? 'debug' : level](text, { logger: 'raft' });
  }

  private finish(parts: Omit<Booted, 'paths' | 'tokens' | 'metrics'>): void {
    const { paths, tokens, v2Store, restoreCheck } = this;
    const { host, log, member, metrics } = this.options;
    assert(typeof tokens !== 'string', 'a boot without tokens is refused at once');
    const { backend, wal } = parts;
    recordForceFlag(host.disk, log, paths, member.forceNewCluster);
    this.opening = { cancel: () => backend.keepPlace(ignore) };
    defragmentIfWorth({ host, log, metrics: metrics.storage, dbPath: paths.dbPath }, backend, {
      thresholdMebibytes: member.bootstrapDefragMebibytes,
      done: () => {
        this.opening = undefined;
        if (this.cancelled) wal.close(() => backend.abandon());
        else this.done(undefined, { ...parts, paths, tokens, metrics, v2Store, restoreCheck });
      },
    });
  }

  private refuse(message: string, part?: DamagedPart): void {
    if (typeof this.tokens !== 'string') this.tokens.stop();
    this.restoreCheck?.stop();
    this.dropOutdated();
    this.done({ message, ...(part && { damage: { part, detail: message } }) }, undefined);
  }

  /** Boot's border: what the disk says ends the boot in one line. */
  private guarded(step: () => void): void {
    try {
      step();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.refuse(error.message, unreadablePart(error, this.paths)?.part);
    }
  }
}

/**
 * A log without a commit, and a database without an index: the first start was broken off before
 * its first write was durable. Nobody was promised anything, and the configuration is not in it:
 * etcd waits for a leader for ever then.
 */
function isUnfounded(replay: WalReplay, consistentIndex: Index): boolean {
  return replay.snapshot.index === 0 && replay.hardState.commit === 0 && consistentIndex === 0;
}

function ignore(): void {}
