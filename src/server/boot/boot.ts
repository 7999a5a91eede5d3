// From a data directory to everything a member runs on: lock, database, log, raft, state.
//
// The order keeps refused data untouched: first everything is read and judged, and a refusal writes
// at most a verdict. The lock on the database comes first, because it keeps a second
// process (ours or Go's) away from the log too. A member without a log first asks who it is and who
// the others are (bootstrap.ts). That, and the wait for the lock, a signal can end.
// Source of order and words: etcd server/etcdserver/bootstrap.go.

import { isError } from '../../base/is-error.js';
import { createTokens } from '../../auth/token-options.js';
import type { Tokens } from '../../auth/tokens.js';
import { assert } from '../../base/assert.js';
import { utf8 } from '../../base/bytes.js';
import { RAFT_LOG_READ_BYTES } from '../../base/limits.js';
import type { LogLevel } from '../../base/log.js';
import { durationText } from '../../base/quantities.js';
import { type ClusterId, hex, type Index, type MemberId } from '../../base/units.js';
import type { Founding } from '../../cluster/founding.js';
import { clusterIdOf } from '../../cluster/identity.js';
import { type MemberRecord, memberJson } from '../../cluster/member-record.js';
import { configurationOf, Membership } from '../../cluster/membership.js';
import { DiskError } from '../../host/host.js';
import { MemoryStableLog, Raft } from '../../raft/raft.js';
import type { Restore } from '../../mvcc/restore.js';
import type { Backend } from '../../storage/backend/backend.js';
import {
  type DataDirPaths,
  dataDirPaths,
  entryPath,
  inspectDataDir,
  prepareDataDir,
} from '../../storage/datadir.js';
import { BOOTSTRAPPED } from '../../storage/bolt/history-stamp.js';
import { DataDamage } from '../../storage/data-damage.js';
import { walObserver } from '../../storage/metrics.js';
import { createWal, openWal, type Wal, type WalOptions } from '../../storage/wal/wal.js';
import type { WalReplay } from '../../storage/wal/wal-replay.js';
import { newConfState, newSnapshot, newSnapshotMetadata } from '../../wire/gen/raftpb.js';
import { checkWithoutWal } from '../examination/directory-checks.js';
import { type Examination, examine } from '../examination/examine.js';
import { type Decision, decide, type Finding } from '../examination/findings.js';
import { heal } from './healing.js';
import { bootstrap } from './bootstrap.js';
import type { BootstrapDone, BootstrapPorts } from './join.js';
import { examineForce, mayLackWrites, recordForceFlag } from './force-guard.js';
import { type ForcedData, saveForcedSnapshot } from './forced-snapshot.js';
import { type ForcedLog, forceNewCluster, membersAfter } from './force-new-cluster.js';
import { type CommittedRemovals, committedRemovals } from '../consensus/committed-removals.js';
import { findOrigin, type OriginStep, storeOrigin } from '../origin/database-origin.js';
import { LOADING } from '../origin/peer-report.js';
import { defragmentIfWorth } from '../maintenance/defragment.js';
import { electionTicks } from '../../config/member-options.js';
import type { MemberMetrics } from '../metrics/metrics.js';
import {
  databaseOptions,
  type Opened,
  type Resumed,
  openDatabase,
  revisionOf,
} from '../state/open-database.js';
import { repairMembership } from '../v2-store/membership-repair.js';
import { V2Store } from '../v2-store/v2-store.js';
import type { SwapRecord } from '../examination/swap-record.js';
import { continuingJoin, joinAddressError } from './prepared-join.js';
import { guardFirstStart, type LoneRestore } from './successor-guard.js';

/** Up to this --max-learners, the heartbeats of a ReadIndex also go to learners, as in Go etcd. */
const FEW_LEARNERS_MAX = 3;
const OTHER_FLAGS = 'an interrupted bootstrap of this member used different flags';
const AWAITED_LEADER_HINT =
  'If no leader contacts this member, check that "etcdctl member list" has it. If the cluster has never run, restart with the original flags';

export interface BootOptions extends BootstrapPorts {
  readonly metrics: MemberMetrics;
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
  readonly wal: Wal;
  readonly raft: Raft;
  readonly raftLog: MemoryStableLog;
  /** Entries up to here are in no log any more; the database holds them. */
  readonly snapshotIndex: Index;
  /** It had a log and a database; a founding that was broken off does not count. */
  readonly hasRunBefore: boolean;
  /** Members that the log may not have told of yet: whom a new member talks to at first. */
  readonly expectedMembers: readonly MemberRecord[];
  /** `etcdctl member join` has added it, so it completes that as with --join. */
  readonly isJoining?: boolean;
  /** Set at the first start of a member that was restored alone. */
  readonly loneRestore?: LoneRestore | undefined;
  readonly removals?: CommittedRemovals | undefined;
  readonly tokens: Tokens;
  readonly metrics: MemberMetrics;
}

export interface BootRefusal {
  readonly kind: Finding['kind'] | 'bootstrap' | 'second-cluster';
  /** One line that says why the member does not start. */
  readonly message: string;
  readonly remedy?: string | undefined;
  /** Set if an examination has led to it. A repair or a replacement may follow. */
  readonly decision?: Exclude<Decision, { kind: 'start' }>;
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
  private hasRaised = false;
  private opening: { cancel(): void } | undefined;
  private cancelled = false;
  private heals: readonly Finding[] = [];
  /** These two are released if the member does not start. */
  private examination: Examination | undefined;
  private created: Opened | undefined;
  private v2Store: V2Store | undefined;
  private loneRestore: LoneRestore | undefined;
  private swap: SwapRecord | undefined;
  private readonly tokens: Tokens | string;

  constructor(options: BootOptions, done: BootDone) {
    this.options = options;
    this.done = done;
    const { dataDir, walDir, tokens } = options.member;
    const { oidc, heldRequestsBytes } = options.member;
    this.tokens = createTokens(options.host, options.log, tokens, oidc, heldRequestsBytes);
    this.paths = dataDirPaths({ dataDir, walDir: walDir ?? '' });
  }

  start(): void {
    if (this.cancelled) return;
    if (typeof this.tokens === 'string') {
      this.refuse(this.tokens);
      return;
    }
    const { host, log, member, metrics, onFatal } = this.options;
    const ports = {
      ...{ host, log, member, paths: this.paths },
      database: { ...databaseOptions(member, log, metrics.storage), onFatal },
      checksRestore: member.checksRestore,
      forceNewCluster: member.forceNewCluster,
      // A forced cluster needs every entry that the database lacks.
      entriesBytesMax: member.forceNewCluster ? undefined : member.raftLogBytes,
    };
    this.guarded(() => {
      this.logPlace();
      this.opening = examine(ports, 'checkpoint', (found) => this.guarded(() => this.act(found)));
    });
  }

  cancel(): void {
    this.cancelled = true;
    this.opening?.cancel();
    this.release();
  }

  private logPlace(): void {
    const { host, log, member } = this.options;
    const { dataDir, walDir } = this.paths;
    const { kind, foreignNames } = inspectDataDir(host.disk, this.paths);
    for (const filename of foreignNames)
      log.warn('found invalid file under data directory', { filename, 'data-dir': dataDir });
    if (kind !== 'member') return;
    // A replacement keeps announcing its token.
    if (this.options.membershipCalls === undefined) this.options.announce?.(LOADING);
    log.info('server has already been initialized', { 'data-dir': dataDir, 'dir-type': 'member' });
    if (member.discovery?.kind === 'registry') {
      log.warn(
        'discovery token is ignored since cluster already initialized; valid logs are found',
        {
          'wal-dir': walDir,
        },
      );
    }
  }

  private act(examination: Examination): void {
    const { replay, opened, restartable } = examination;
    this.examination = examination;
    this.swap = examination.swap;
    this.opening = undefined;
    const { member, membershipCalls } = this.options;
    const decision = decide(examination, { ...member, isReplacing: membershipCalls !== undefined });
    if (decision.kind === 'start') this.heals = decision.heals;
    if (decision.kind === 'refuse')
      this.refuse(decision.reason, { kind: decision.cause, remedy: decision.remedy, decision });
    else if (decision.kind === 'repair')
      this.refuse(decision.damage.detail, { kind: 'damaged', decision });
    else if (decision.kind === 'replace')
      this.refuse('a repair is unfinished', { kind: 'replacing', decision });
    else if (replay === undefined) {
      examination.close();
      this.found();
    } else {
      this.v2Store = restartable?.v2Store;
      this.whenFounded(replay, opened?.backend, (founding) => {
        const next = (database: Opened): void => this.startAgain(database, replay, founding);
        if (opened !== undefined) next(opened);
        else {
          // The log alone, from its first entry, rebuilds the database.
          this.prepare(replay);
          this.openDatabase(next);
        }
      });
    }
  }

  /** The first writes of a member that has a log. */
  private prepare(replay: WalReplay): void {
    const { host, log } = this.options;
    const { examination, paths } = this;
    for (const finding of this.heals) heal({ host, log, paths }, finding, replay);
    this.heals = [];
    prepareDataDir(host.disk, paths, log, replay.uninstalledIndexes);
    this.examination = undefined;
    // The lock of a replaced database has kept other processes away until now.
    examination?.close(examination.opened);
  }

  // -------------------------------------------------------------------------- a new member

  /** Nothing is written before the member knows who it is. */
  private found(): void {
    const { host, log } = this.options;
    const place = { 'data-dir': this.paths.dataDir, 'dir-type': 'empty' };
    log.info('Initialize and start etcd server', place);
    this.identify((founding, remedy) => {
      if (typeof founding === 'string') {
        this.refuse(founding, { kind: 'bootstrap', remedy });
        return;
      }
      prepareDataDir(host.disk, this.paths, log);
      this.openDatabase((opened) => {
        // Another process may have used the directory while this one asked its peers.
        const complaint = checkWithoutWal(opened.backend, this.paths);
        if (complaint !== undefined) {
          this.refuse(complaint);
          return;
        }
        // The log is then prepared inside --wal-dir, and nothing next to it is touched.
        if (this.options.member.walDir !== undefined) host.disk.makeDirectory(this.paths.walDir);
        const { localId: nodeId, clusterId } = founding;
        this.startNew(opened, createWal(this.walOptions(), { nodeId, clusterId }), founding);
      });
    });
  }

  /** `startedAs`: who a log says that we are, of a first start that was broken off. */
  private identify(then: BootstrapDone, startedAs?: MemberId): void {
    this.options.log.info('bootstrapping cluster');
    const ports = { ...this.options, ...(startedAs !== undefined && { startedAs }) };
    const join = this.swap?.join;
    const isPrepared = startedAs !== undefined && hex(startedAs) === join?.memberId;
    const error = isPrepared ? joinAddressError(ports.member, join) : undefined;
    if (error !== undefined) {
      this.refuse(error, { kind: 'bootstrap' });
      return;
    }
    this.opening = bootstrap(isPrepared ? continuingJoin(ports, join) : ports, (result, remedy) => {
      this.opening = undefined;
      this.guarded(() => then(result, remedy));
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
      opened.backend.beginHistory(BOOTSTRAPPED);
      raft.bootstrap(members.map((one) => ({ id: one.id, context: utf8(memberJson(one)) })));
    }
    this.finish({
      ...{ ...opened, wal, raft, raftLog, localId, clusterId },
      ...{ snapshotIndex: 0, hasRunBefore: false, expectedMembers: members },
    });
  }

  // ------------------------------------------------------------------ a member that ran before

  /** Repeats an interrupted bootstrap if the flags lead to the same IDs. Otherwise a leader completes it. */
  private whenFounded(
    replay: WalReplay,
    backend: Backend | undefined,
    then: (founding: Founding | undefined) => void,
  ): void {
    if (!isUnfounded(replay, backend?.consistentIndex() ?? 0)) {
      then(undefined);
      return;
    }
    const { nodeId: localId, clusterId } = replay;
    const awaitLeader = (reason: string): void => {
      this.options.log.warn('waiting for a leader to send the membership', {
        reason,
        hint: AWAITED_LEADER_HINT,
      });
      then({ localId, clusterId, members: [], isJoining: true });
    };
    // A bootstrap would forget its term and its vote. --join keeps them, and notices a removal.
    if (replay.hardState.term > 0 && this.options.member.join === undefined) {
      awaitLeader('this member stopped before it had received a committed entry');
      return;
    }
    this.identify((result, remedy) => {
      const isFailed = typeof result === 'string';
      if (!isFailed && result.localId === localId && result.clusterId === clusterId) then(result);
      else if (!this.needsBootstrap(replay)) awaitLeader(isFailed ? result : OTHER_FLAGS);
      else if (isFailed) this.refuse(result, { kind: 'bootstrap', remedy });
      else this.refuse(`${OTHER_FLAGS}; restart with the original flags`);
    }, localId);
  }

  /** No leader contacts the only initial member of a cluster, and the checks of a join must pass. */
  private needsBootstrap({ nodeId, clusterId }: WalReplay): boolean {
    const { host, member } = this.options;
    const isAlone = clusterId === clusterIdOf((bytes) => host.crypto.sha1(bytes), [nodeId]);
    return isAlone || member.join !== undefined || this.swap?.join !== undefined;
  }

  /** `founding`: its first start was broken off. */
  private startAgain(opened: Opened, replay: WalReplay, founding: Founding | undefined): void {
    const { log, member } = this.options;
    const { backend } = opened;
    const ids = { clusterId: replay.clusterId, localId: replay.nodeId };
    const membership = new Membership({ store: backend, ...ids, learnersMax: member.learnersMax });
    repairMembership(this.v2Store, membership, log);
    const resume = (isForced: boolean, raises = false): void => {
      const forced = isForced ? forceNewCluster(backend, replay, log) : undefined;
      if (typeof forced === 'string') this.refuse(forced, { kind: 'second-cluster' });
      else {
        this.prepare(replay);
        this.run(storeOrigin, opened, () => {
          if (forced && raises) this.raise({ opened, replay, forced, v2Store: this.v2Store });
          else this.resume(opened, replay, { founding, forced });
        });
      }
    };
    const mayForce = founding === undefined && member.forceNewCluster;
    const next = (): void => (mayForce ? this.decideForce(opened, replay, resume) : resume(false));
    const recovered = { paths: this.paths, opened, replay, swap: this.swap };
    this.run(findOrigin, opened, () => {
      this.opening = guardFirstStart(this.options, recovered, (refusal, loneRestore) => {
        this.loneRestore = loneRestore;
        if (refusal === undefined) this.guarded(next);
        else this.refuse(refusal, { kind: 'second-cluster' });
      });
      if (this.opening === undefined) next();
    });
  }

  private decideForce(
    opened: Opened,
    replay: WalReplay,
    next: (isForced: boolean, raises: boolean) => void,
  ): void {
    const { backend } = opened;
    const committed = replay.entries.filter(({ index }) => index <= replay.hardState.commit);
    const forced = {
      ...{ paths: this.paths, replay, revision: revisionOf(opened) },
      ...{ history: backend.history(), members: membersAfter(backend, replay) },
      committedMembers: membersAfter(backend, { ...replay, entries: committed }),
    };
    this.opening = examineForce(this.options, forced, (result) => {
      if (typeof result === 'string') this.refuse(result, { kind: 'second-cluster' });
      else this.guarded(() => next(result, mayLackWrites(forced, this.forceFacts())));
    });
  }

  private forceFacts(): Parameters<typeof mayLackWrites>[1] {
    const { host, member } = this.options;
    const hasMarker = host.disk.stat(entryPath(this.paths, 'forced')) !== undefined;
    return { checksRestore: member.checksRestore, wasForced: this.hasRaised || hasMarker };
  }

  /** The boot then begins again, and finds a single member with a snapshot to install. */
  private raise(data: ForcedData): void {
    const { paths, tokens } = this;
    assert(typeof tokens !== 'string', 'a boot without tokens is refused at once');
    this.created = data.opened;
    const ports = { ...this.options, paths, tokens, wal: this.walOptions() };
    this.opening = saveForcedSnapshot(ports, data, (error) => {
      this.opening = undefined;
      this.release();
      this.created = undefined;
      this.hasRaised = error === undefined;
      if (error === undefined) this.start();
      else this.refuse(error);
    });
  }

  private run(step: OriginStep, opened: Opened, next: () => void): void {
    this.opening = step({ ...this.options, paths: this.paths }, opened, () => this.guarded(next));
    if (this.opening === undefined) next();
  }

  private resume(
    opened: Opened,
    replay: WalReplay,
    { founding, forced }: { founding: Founding | undefined; forced: ForcedLog | undefined },
  ): void {
    const { log } = this.options;
    const { backend } = opened;
    this.opening = undefined;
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
        loneRestore: this.loneRestore,
        removals: committedRemovals(entries, {
          applied: backend.consistentIndex(),
          committed: hardState.commit,
        }),
      });
    if (forced === undefined) finish();
    else wal.append({ entries: forced.added, hardState, snapshot: undefined }, finish);
  }

  // ------------------------------------------------------------------------------- the parts

  /** Creates it, if it is missing. */
  private openDatabase(opened: (database: Opened) => void): void {
    const { host, member, log, metrics, onFatal } = this.options;
    const path = this.paths.dbPath;
    const kept = databaseOptions(member, log, metrics.storage);
    const options = { ...kept, path, onFatal, hashSeed: host.random.u32() };
    const startUs = host.clock.monotonicUs();
    this.opening = openDatabase(host, options, (refusal = '', database) => {
      this.opening = undefined;
      const took = durationText(host.clock.monotonicUs() - startUs);
      if (database !== undefined) log.info('opened backend db', { path, took });
      this.created = database;
      if (this.cancelled) this.release();
      else if (database !== undefined) this.guarded(() => opened(database));
      else this.refuse(refusal);
    });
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
          else onFatal(isError(error) ? error : new DataDamage('log', error.message));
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
      // A follower whose WAL hangs acknowledges nothing, and still applies what it receives.
      inflightMessagesMax: 32_768,
      inflightBytesMax: member.inflightBytes,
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
    const { paths, tokens, v2Store } = this;
    const { host, log, member, metrics } = this.options;
    assert(typeof tokens !== 'string', 'a boot without tokens is refused at once');
    const { backend, wal } = parts;
    const isJoining = this.swap?.join !== undefined;
    this.created = undefined;
    recordForceFlag(host.disk, log, paths, member.forceNewCluster);
    this.opening = { cancel: () => backend.keepPlace(() => undefined) };
    defragmentIfWorth({ host, log, metrics: metrics.storage, dbPath: paths.dbPath }, backend, {
      thresholdMebibytes: member.bootstrapDefragMebibytes,
      done: () => {
        this.opening = undefined;
        if (this.cancelled) wal.close(() => backend.abandon());
        else this.done(undefined, { ...parts, paths, tokens, metrics, v2Store, isJoining });
      },
    });
  }

  private refuse(
    message: string,
    details: Omit<BootRefusal, 'message'> = { kind: 'unusable' },
  ): void {
    if (typeof this.tokens !== 'string') this.tokens.stop();
    this.release();
    this.done({ message, ...details }, undefined);
  }

  private release(): void {
    this.examination?.close();
    this.created?.backend.abandon();
  }

  /** Boot's border: what the disk says ends the boot in one line. */
  private guarded(step: () => void): void {
    try {
      step();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.refuse(error.message);
    }
  }
}

/**
 * Neither the log nor the database has a configuration. Go etcd then waits for a leader, even in a
 * cluster that can never elect one.
 */
function isUnfounded(replay: WalReplay, consistentIndex: Index): boolean {
  return replay.snapshot.index === 0 && replay.hardState.commit === 0 && consistentIndex === 0;
}
