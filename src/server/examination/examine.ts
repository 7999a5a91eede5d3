// The one examination of a data directory, for a start, a repair and the offline tools. It only reads.
//
//   the place → the repair plan → the verdict → the database → the WAL
//     → how far the WAL had reached → their contents
//
// The database comes first, because its lock also keeps other processes away from the WAL. Damage to one
// part does not end the examination, and counts only if a second reading finds damage too.

import type { Logger } from '../../base/log.js';
import { JOIN_ADVICE } from '../../base/operator-advice.js';
import { durationText } from '../../base/quantities.js';
import { configurationOf } from '../../cluster/membership.js';
import { DiskError, type Host } from '../../host/host.js';
import type { Backend, BackendOptions } from '../../storage/backend/backend.js';
import { DamagedFile } from '../../storage/bolt/page.js';
import { type Damage, unreadablePart } from '../../storage/data-damage.js';
import { inspectDataDir, snapDbName } from '../../storage/datadir.js';
import {
  type LogReach,
  logEndOf,
  logReach,
  readStamps,
  readWitnesses,
} from '../../storage/log-reach.js';
import {
  checkVerdict,
  readDamageVerdict,
  verdictKind,
  verdictPath,
} from '../../storage/verdict-file.js';
import { replayWal, type WalReplay } from '../../storage/wal/wal-replay.js';
import {
  type Opened,
  type OpenedDone,
  openDatabase,
  resumeDatabase,
} from '../state/open-database.js';
import {
  checkDatabase,
  checkLog,
  checkPlace,
  checkSwap,
  checkWithoutWal,
  type Restartable,
  shortLogText,
} from './directory-checks.js';
import { checkRestoredDatabase, LogSample, MISMATCH_REMEDY } from './database-match.js';
import { replayForOutdated } from './earlier-snapshot.js';
import { type Finding, type Findings, isDamage } from './findings.js';
import type { CheckContext } from './older-release.js';
import { planPath, readPlan } from './replacement-plan.js';
import { rereadDatabase, rereadLog } from './stored-verdict.js';
import { type SwapRecord, readSwap } from './swap-record.js';

/** `checkpoint` may skip the pages that an index checkpoint covers. The others read every page in use. */
export type Depth = 'checkpoint' | 'full' | 'read-only';

export interface ExaminePorts extends CheckContext {
  readonly host: Host;
  readonly log: Logger;
  /** `onFatal` is for failures after the examination. With `read-only`, the caller holds the lock. */
  readonly database: Omit<BackendOptions, 'path'>;
  readonly entriesBytesMax?: number | undefined;
  /** False with --restore-check=false. */
  readonly checksRestore?: boolean;
  readonly forceNewCluster?: boolean;
}

export interface Examination extends Findings {
  /** It has the member's identity. Undefined if the WAL is missing or cannot be read. */
  readonly replay: WalReplay | undefined;
  /** The database to start on, which stays open and locked until `close`. */
  readonly opened: Opened | undefined;
  /** Set if nothing stands against a start on `replay`. */
  readonly restartable: Restartable | undefined;
  /** Set from a recovery in place or `etcdctl member join` until the member has served. */
  readonly swap: SwapRecord | undefined;
  /** Closes the databases, except for one that the caller takes over. */
  close(kept?: Opened): void;
}

const MISSING_SNAPSHOT_DATABASE =
  "failed to recover v3 backend from snapshot: failed to find database snapshot file (snap: snapshot file doesn't exist)";
const MISSING_DATABASE_REMEDY = `the WAL is there, but the database is not; check --data-dir and its mount. If the database is lost and the other members have a quorum, ${JOIN_ADVICE}`;

/** Calls `done` once, later, unless it is canceled. */
export function examine(
  ports: ExaminePorts,
  depth: Depth,
  done: (examination: Examination) => void,
): { cancel(): void } {
  let reading = new Reading(ports, depth, (first) => {
    const suspicion = first.findings.find((one) => isDamage(one) && one.kind !== 'verdict');
    if (suspicion === undefined) {
      done(first);
      return;
    }
    first.close();
    reading = new Reading(ports, depth === 'checkpoint' ? 'full' : depth, (second) => {
      if (!second.findings.some(isDamage))
        ports.log.warn('a read failed and then succeeded; check the disk', {
          error: suspicion.evidence,
        });
      done(second);
    });
    reading.start();
  });
  reading.start();
  return { cancel: () => reading.cancel() };
}

class Reading implements Examination {
  readonly findings: Finding[] = [];
  reach: LogReach | undefined;
  replay: WalReplay | undefined;
  opened: Opened | undefined;
  restartable: Restartable | undefined;
  swap: SwapRecord | undefined;
  private readonly ports: ExaminePorts;
  private readonly databases: Opened[] = [];
  private depth: Depth;
  private done: ((examination: Examination) => void) | undefined;
  private opening: { cancel(): void } | undefined;
  private verdict: Damage | undefined;
  private sample: LogSample | undefined;

  constructor(ports: ExaminePorts, depth: Depth, done: (examination: Examination) => void) {
    this.ports = ports;
    this.depth = depth;
    this.done = done;
  }

  start(): void {
    const { host, paths } = this.ports;
    this.step(() => {
      const facts = inspectDataDir(host.disk, paths);
      const swap = facts.hasMember ? readSwap(host.disk, paths) : undefined;
      const misplaced =
        checkSwap(host.disk, paths, facts, swap) ?? checkPlace(host.disk, paths, facts);
      this.swap = swap === 'damaged' ? undefined : swap;
      if (misplaced !== undefined)
        this.end({ kind: 'unusable', file: paths.dataDir, evidence: misplaced });
      else if ((!facts.hasMember || this.readPlan()) && this.readVerdict()) {
        this.open(paths.dbPath, () =>
          facts.kind === 'member' ? this.readLog() : this.checkUnused(),
        );
      }
    });
  }

  cancel(): void {
    this.done = undefined;
    this.opening?.cancel();
    this.close();
  }

  close(kept?: Opened): void {
    for (const opened of this.databases.splice(0)) if (opened !== kept) opened.backend.abandon();
  }

  /** Returns false if the examination has ended. */
  private readPlan(): boolean {
    const { host, paths } = this.ports;
    const file = planPath(paths);
    const plan = readPlan(host.disk, paths);
    if (typeof plan === 'string') this.end({ kind: 'unusable', file, evidence: plan });
    else if (plan !== undefined) {
      this.findings.push({ kind: 'replacing', file, evidence: 'a repair is unfinished', plan });
      if (plan.movesTo !== undefined) this.end();
    }
    return this.done !== undefined;
  }

  /** Returns false if the examination has ended. */
  private readVerdict(): boolean {
    const { host, paths, forceNewCluster, checksRestore } = this.ports;
    const evidence = checkVerdict(host.disk, paths);
    if (evidence === undefined) return true;
    const file = verdictPath(paths);
    const kind = verdictKind(host.disk, paths);
    if ((kind === 'copy' && forceNewCluster) || (kind === 'restored' && checksRestore === false)) {
      this.findings.push({ kind: 'lifted-verdict', file, evidence });
      return true;
    }
    this.verdict = readDamageVerdict(host.disk, paths);
    if (this.verdict === undefined) this.end({ kind: 'stopped', file, evidence });
    else this.findings.push({ kind: 'verdict', part: this.verdict.part, file, evidence });
    if (this.depth === 'checkpoint') this.depth = 'full';
    return this.verdict !== undefined;
  }

  /** An empty file is one that an interrupted start has left. */
  private holdsDatabase(path: string): boolean {
    const stat = this.ports.host.disk.stat(path);
    return stat?.kind === 'file' && stat.sizeBytes > 0;
  }

  private open(path: string, next: () => void): void {
    const { host, log, paths, database } = this.ports;
    this.opened = undefined;
    if (!this.holdsDatabase(path)) {
      next();
      return;
    }
    const options = {
      ...{ ...database, path, hashSeed: host.random.u32(), directory: paths.indexDir },
      ...(this.depth === 'read-only' && { file: host.disk.open(path, { mode: 'read' }) }),
      onFatal: (error: DiskError | DamagedFile) =>
        this.done ? this.end(this.failure(path, error, true)) : database.onFatal(error),
    };
    const startUs = host.clock.monotonicUs();
    const finish: OpenedDone = (refusal = '', opened, isDamaged, cause) => {
      this.opening = undefined;
      this.opened = opened;
      if (opened === undefined)
        this.findings.push(this.failure(path, cause ?? new Error(refusal), isDamaged));
      else {
        log.info('opened backend db', {
          path,
          took: durationText(host.clock.monotonicUs() - startUs),
        });
        this.databases.push(opened);
      }
      if (this.done === undefined) this.close();
      else if (this.findings.at(-1)?.kind === 'unusable') this.end();
      else this.step(next);
    };
    this.opening = (this.depth === 'checkpoint' ? resumeDatabase : openDatabase)(
      host,
      options,
      finish,
    );
  }

  private checkUnused(): void {
    const { paths } = this.ports;
    const evidence = this.opened && checkWithoutWal(this.opened.backend, paths);
    this.end(
      evidence === undefined ? undefined : { kind: 'unusable', file: paths.walDir, evidence },
    );
  }

  private readLog(): void {
    const { host, log: logger, paths, entriesBytesMax } = this.ports;
    this.sample = this.opened && new LogSample(this.opened.backend.history());
    const options = {
      directory: paths.walDir,
      logger,
      onAnyEntry: this.sample?.add,
      ...(entriesBytesMax !== undefined && { entriesBytesMax }),
    };
    const replay = replayWal(host.disk, options);
    if (replay.kind === 'wal-error') {
      this.end({ kind: 'damaged', part: 'log', file: paths.walDir, evidence: replay.message });
      return;
    }
    this.replay = replay;
    const backend = this.opened?.backend;
    const received = `${paths.snapDir}/${snapDbName(replay.snapshot.index)}`;
    if (this.isDamaged() || replay.snapshot.index <= (backend?.consistentIndex() ?? 0)) {
      this.checkContents(replay, paths.dbPath);
    } else if (this.holdsDatabase(received)) {
      const evidence = `the installation of snapshot ${replay.snapshot.index} was interrupted`;
      this.findings.push({ kind: 'received-database', file: received, evidence });
      this.open(received, () => this.checkContents(replay, received));
    } else {
      const names = host.disk.stat(paths.snapDir) ? host.disk.list(paths.snapDir) : [];
      const snapNames = names.filter((name) => /\w\.snap$/.test(name));
      const earlier =
        backend &&
        replayForOutdated(host.disk, { backend, snapNames }, { newest: replay, options });
      this.findings.push(this.outdated(replay, earlier !== undefined, snapNames.length > 0));
      this.replay = earlier ?? replay;
      this.checkContents(this.replay, paths.dbPath);
    }
  }

  /** A directory without any snapshot file may be a volume that is not mounted. */
  private outdated({ snapshot }: WalReplay, canCatchUp: boolean, isMounted: boolean): Finding {
    const file = this.ports.paths.dbPath;
    const evidence = `${file} is older than snapshot ${snapshot.index}, and the WAL has the entries in between`;
    if (canCatchUp) return { kind: 'outdated-database', file, evidence };
    return isMounted
      ? { kind: 'damaged', part: 'database', file, evidence: MISSING_SNAPSHOT_DATABASE }
      : {
          kind: 'unusable',
          file,
          evidence: MISSING_SNAPSHOT_DATABASE,
          remedy: MISSING_DATABASE_REMEDY,
        };
  }

  private checkContents(replay: WalReplay, file: string): void {
    const { opened, findings } = this;
    const { host, paths } = this.ports;
    const finding = opened && checkDatabase(file, opened, replay.nodeId);
    if (finding !== undefined) findings.push(finding);
    else if (opened !== undefined && file === paths.dbPath) this.checkMatch(opened, replay);
    const applied = opened && {
      consistentIndex: opened.backend.consistentIndex(),
      isOnlyVoter: isOnlyVoter(opened.backend, replay.nodeId),
    };
    if (file !== paths.dbPath && applied && applied.consistentIndex < replay.snapshot.index) {
      const evidence = `database file (${paths.dbPath} index ${applied.consistentIndex}) does not match with snapshot (index ${replay.snapshot.index})`;
      findings.push({ kind: 'damaged', part: 'database', file, evidence });
    }
    const witnesses = readWitnesses(host.disk, paths, replay.nodeId, !this.isDamaged());
    this.reach = logReach(logEndOf(replay), witnesses, applied);
    if (this.reach.state === 'short') {
      const evidence = shortLogText(paths, replay.lastIndex, this.reach);
      findings.push({ kind: 'short-log', part: 'log', file: paths.walDir, evidence });
    }
    if (witnesses.savedIndex === undefined && this.reach.state === 'unknown' && !this.isDamaged()) {
      const evidence = `cannot read ${paths.checksumsPath}, which shows whether the WAL is complete when the database has lost a meta page or is missing. Make it readable, or delete it to start without that check`;
      findings.push({ kind: 'unusable', file: paths.checksumsPath, evidence });
    }
    if (
      this.isDamaged() ||
      findings.some(({ kind }) => ['incompatible', 'unusable', 'mismatched'].includes(kind))
    )
      this.end();
    else {
      const result = checkLog(this.ports, opened, replay);
      if (typeof result === 'string')
        findings.push({ kind: 'incompatible', file: paths.walDir, evidence: result });
      else this.restartable = result;
      this.reviewVerdict(replay);
    }
  }

  private checkMatch(opened: Opened, replay: WalReplay): void {
    const { paths, checksRestore = true } = this.ports;
    const reason =
      this.sample?.difference(replay) ?? checkRestoredDatabase(opened, replay, !checksRestore);
    if (reason === undefined) return;
    const evidence = `${paths.dbPath} belongs to another history than the WAL in ${paths.walDir}: ${reason}`;
    this.findings.push({
      kind: 'mismatched',
      file: paths.dbPath,
      evidence,
      remedy: MISMATCH_REMEDY,
    });
  }

  /** Only checksums can clear a database. One that is gone is rebuilt from the WAL. */
  private reviewVerdict(replay: WalReplay): void {
    const { verdict, opened } = this;
    const { host, paths, database } = this.ports;
    const review = (isContradicted: boolean): void => {
      const evidence = `the damage that an earlier run recorded is gone: ${verdict?.detail}`;
      const at = this.findings.findIndex(({ kind }) => kind === 'verdict');
      if (isContradicted)
        this.findings[at] = { kind: 'stale-verdict', file: verdictPath(paths), evidence };
      this.end();
    };
    const isVerified = (database.checksums ?? 'verify') === 'verify';
    if (verdict === undefined) this.end();
    else if (verdict.part === 'log') rereadLog(host.disk, replay, verdict.detail, review);
    else if (opened === undefined) review(true);
    else if (isVerified && readStamps(host.disk, paths)[0])
      rereadDatabase(opened.backend, () => review(true));
    else this.end();
  }

  private isDamaged(): boolean {
    return this.findings.some((one) => isDamage(one) && one.kind !== 'verdict');
  }

  private failure(file: string, error: Error, isDamaged = false): Finding {
    const isDatabase = isDamaged && !(error instanceof DiskError);
    const part = isDatabase ? 'database' : unreadablePart(error, this.ports.paths)?.part;
    return {
      kind: part === undefined ? 'unusable' : 'damaged',
      part,
      file,
      evidence: error.message,
    };
  }

  private step(run: () => void): void {
    try {
      run();
    } catch (error) {
      // A backend reports its failure to `onFatal` before it throws.
      if (error instanceof DiskError) this.end(this.failure(error.path, error));
      else if (!(error instanceof DamagedFile) || this.done !== undefined) throw error;
    }
  }

  /** The caller continues outside `step`, which must not catch its errors. */
  private end(finding?: Finding): void {
    const { done } = this;
    if (done === undefined) return;
    this.done = undefined;
    if (finding !== undefined) this.findings.push(finding);
    this.opening = this.ports.host.timers.after(0, () => done(this));
  }
}

/** A learner of a single voter is not, and may have received a database that is ahead of its WAL. */
function isOnlyVoter(backend: Backend, memberId: bigint): boolean {
  const { voters } = configurationOf(backend);
  return voters.length === 1 && voters[0] === memberId;
}
