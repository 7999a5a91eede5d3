// The data directory in which `etcdutl recover --in-place` or `etcdctl member join` works.

import { basename } from 'node:path';
import { WAL_SEGMENT_BYTES } from '../../../base/limits.js';
import { type MemberRecord, parseMembers } from '../../../cluster/member-record.js';
import { walDirComplaint } from '../../../config/wal-directory.js';
import type { DiskFile, Host } from '../../../host/host.js';
import { DirectorySwap } from '../../../restore/in-place/directory-swap.js';
import { storedMemberOf } from '../../../restore/in-place/stored-member.js';
import type { OnProgress } from '../../../restore/salvage/damage.js';
import {
  type DirectorySurvey,
  surveyDirectory,
} from '../../../restore/salvage/directory-survey.js';
import type { SwapRecord } from '../../../server/examination/swap-record.js';
import { spaceProblem } from '../../../server/repair/quarantine.js';
import { type DataDirPaths, dataDirPaths, holdsWal } from '../../../storage/datadir.js';
import { listContents, QUARANTINE } from '../../../storage/volume-entries.js';
import { ExitCode, Failure } from '../../command/failure.js';
import type { Call } from '../call.js';
import { newMemberHost, openForReading } from '../database-file.js';
import { withoutTrailingSeparators } from '../../../host/node/node-paths.js';

/** Segments, and what etcd leaves beside them. */
const WAL_ENTRY = /\.(wal|tmp|broken|touch)$/;

export class InPlaceTarget {
  readonly host: Host;
  readonly paths: DataDirPaths;
  readonly swap: DirectorySwap;
  /** Locked from `open` to `close`. Undefined if it is missing. */
  database: DiskFile | undefined;
  private readonly call: Call;
  private readonly isWalDirGiven: boolean;

  /** `walDir` is empty for the default. */
  constructor(call: Call, place: { readonly dataDir: string; readonly walDir: string }) {
    this.call = call;
    this.host = newMemberHost(place.dataDir, place.walDir);
    this.paths = dataDirPaths({ ...place, dataDir: withoutTrailingSeparators(place.dataDir) });
    this.swap = new DirectorySwap(this.host, this.paths);
    this.isWalDirGiven = place.walDir !== '';
  }

  /** Waits for the member to stop, and completes an interrupted swap. */
  async open(): Promise<void> {
    const error = this.placeError();
    if (error !== undefined) throw new Failure(ExitCode.error, error);
    await this.lock();
    const record = this.swap.record();
    if (record === undefined || record.phase === 'done') return;
    this.close();
    if (!this.swap.resume(record)) {
      const advice = `run it again with the same WAL directory, which was ${record.walDir}`;
      throw new Failure(ExitCode.error, `an earlier command was interrupted; ${advice}`);
    }
    await this.lock();
  }

  close(): void {
    this.database?.close();
    this.database = undefined;
  }

  survey(progress: OnProgress): DirectorySurvey {
    const { host, paths, database } = this;
    return surveyDirectory({ host, paths, database, progress });
  }

  member(survey: DirectorySurvey): MemberRecord | undefined {
    const join = this.swap.record()?.join;
    const joined = join && parseMembers(join.members);
    return storedMemberOf(survey) ?? joined?.find(({ id }) => id === BigInt(`0x${join?.memberId}`));
  }

  /** The space of a missing directory is known only once it exists. */
  prepare(peerUrls: readonly string[], databaseBytes: number): void {
    this.requireSpace(databaseBytes);
    this.swap.prepare(peerUrls);
    this.requireSpace(databaseBytes);
  }

  /** The old files stay, so the new member needs this space in addition. */
  requireSpace(databaseBytes: number): void {
    const needs = { databaseBytes, walBytes: 2 * WAL_SEGMENT_BYTES, hasNewWal: true };
    const problem = spaceProblem(this.host.disk, this.paths, needs);
    if (problem !== undefined) throw this.spaceFailure(problem);
  }

  spaceFailure(problem: string): Failure {
    return new Failure(
      ExitCode.error,
      `the new member does not fit beside the old data: ${problem}. Nothing was moved. Enlarge the volume, or move other files off it, such as ${this.paths.memberDir}/replaced-*`,
    );
  }

  /** In the form of a source of `etcdutl recover`. */
  keptLines(record: SwapRecord): string[] {
    const kept = this.swap.keptDirectories(record);
    return kept.length === 0 ? [] : [`The old data stays until you delete it: ${kept.join()}`];
  }

  private async lock(): Promise<void> {
    const { host, paths } = this;
    if (host.disk.stat(paths.dbPath))
      this.database = await openForReading(this.call, host, paths.dbPath);
  }

  /** The distributions keep the data one level below /var/lib/etcd. */
  private nestedDataDir(): string | undefined {
    const { disk } = this.host;
    const { dataDir } = this.paths;
    return listContents(disk, dataDir)
      .map((name) => `${dataDir}/${name}`)
      .find((path) => disk.stat(path)?.kind === 'directory' && disk.stat(`${path}/member`));
  }

  private placeError(): string | undefined {
    const { disk } = this.host;
    const { dataDir, memberDir, dbPath, walDir } = this.paths;
    if (disk.stat(dataDir)?.kind === 'file')
      return `${dataDir} is not a data directory; set --data-dir`;
    const isMemberDir = !disk.stat(memberDir) && disk.stat(`${dataDir}/snap`);
    if (isMemberDir || QUARANTINE.test(basename(dataDir)))
      return `${dataDir} is only a part of a data directory; set --data-dir to the data directory of the service`;
    const nested = disk.stat(dataDir) && !disk.stat(memberDir) ? this.nestedDataDir() : undefined;
    if (nested !== undefined)
      return `${dataDir} has no data, but ${nested} does. If the service uses that directory, pass it as --data-dir. Otherwise create ${memberDir}, owned by the service's user`;
    if (disk.stat(walDir) === undefined && disk.stat(dbPath) && !this.isWalDirGiven)
      return `${walDir} is missing. If the member has --wal-dir, pass it. If its WAL is lost, pass --wal-dir ${walDir}`;
    const names = disk.stat(walDir) && !holdsWal(disk, walDir) ? listContents(disk, walDir) : [];
    if (names.some((name) => !WAL_ENTRY.test(name)))
      return `${walDir} contains no WAL and is not an empty directory; check --wal-dir`;
    return walDirComplaint(this.paths);
  }
}
