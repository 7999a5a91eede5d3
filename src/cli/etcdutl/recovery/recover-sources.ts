// Opens and locks the sources that the command line of `recover` names.

import { basename, resolve } from 'node:path';
import type { Disk, DiskFile, Host } from '../../../host/host.js';
import { BackupError } from '../../../host/object-store.js';
import { type Archive, readHistories } from '../../../restore/archive-reader.js';
import { readArchive } from '../../../restore/recover/archive-source.js';
import type { AnySource } from '../../../restore/recover/recovered-database.js';
import { readDirectory, readSnapshot } from '../../../restore/recover/stored-source.js';
import type { OnProgress } from '../../../restore/salvage/damage.js';
import {
  type DataDirPaths,
  dataDirPaths,
  holdsWal,
  memberPaths,
} from '../../../storage/datadir.js';
import { QUARANTINE } from '../../../storage/volume-entries.js';
import { Failure } from '../../command/failure.js';
import { goalOf, openArchive, warnOfReplaced } from '../backup-source.js';
import type { Call } from '../call.js';
import { fileWords, newHost, openForReading } from '../database-file.js';
import { openUnpacked } from '../packed/packed-snapshot.js';
import type { StepProgress } from '../step-progress.js';
import { namesBelow } from '../../../host/node/node-paths.js';
import type { InPlaceTarget } from './in-place-target.js';

export function isArchiveUrl(name: string): boolean {
  return /^[a-z][a-z0-9]+:\/\//i.test(name);
}

export function isSamePath(one: string, other: string): boolean {
  return namesBelow(one, other)?.length === 0;
}

/** A second lock on one file would wait for the first. */
export function distinctNames(names: readonly string[]): string[] {
  return [...new Map(names.map((name) => [resolve(name), name])).values()];
}

/** `name` is a data directory or a copy of its `member`, and may end in a comma and the WAL directory. */
export function pathsOfSource(disk: Disk, name: string): DataDirPaths {
  const [dataDir, walDir = ''] = disk.stat(name) === undefined ? name.split(',') : [name];
  if (disk.stat(dataDir)?.kind === 'file') return { ...NO_PATHS, dataDir, dbPath: dataDir };
  const isMemberDir = !disk.stat(`${dataDir}/member`) && disk.stat(`${dataDir}/snap`);
  const options = { dataDir, walDir };
  return isMemberDir ? memberPaths(dataDir, options) : dataDirPaths(options);
}

const NO_PATHS = { memberDir: '', snapDir: '', indexDir: '', checksumsPath: '', walDir: '' };

export class SourceReader {
  private readonly host: Host = newHost();
  private readonly call: Call;
  private readonly progress: StepProgress;
  private readonly target: InPlaceTarget | undefined;
  private readonly opened: { close(): void }[] = [];

  /** `target` already holds the lock of its database. */
  constructor(call: Call, progress: StepProgress, target: InPlaceTarget | undefined) {
    this.target = target;
    this.call = call;
    this.progress = progress;
  }

  /** A string says why it is unusable. No member can start on the source until `close`. */
  async read(name: string): Promise<AnySource | string> {
    const progress: OnProgress = (step, done, total) =>
      this.progress.report(`${name}: ${step}`, done, total);
    try {
      return await (isArchiveUrl(name) ? this.archive(name) : this.stored(name, progress));
    } catch (error) {
      const problem = error instanceof BackupError ? error.message : fileWords(error);
      if (problem === undefined) throw error;
      return problem;
    }
  }

  close(): void {
    for (const each of this.opened.splice(0)) each.close();
    this.target?.close();
  }

  includesTarget(): boolean {
    const stored = this.call.operands.filter((name) => !isArchiveUrl(name));
    return stored.some((name) => this.targetAt(pathsOfSource(this.host.disk, name).dbPath));
  }

  private targetAt(dbPath: string): InPlaceTarget | undefined {
    const { target } = this;
    return target && isSamePath(target.paths.dbPath, dbPath) ? target : undefined;
  }

  private async archive(url: string): Promise<AnySource> {
    const { call, progress } = this;
    const display = { tell: progress.report, end: () => progress.clear() };
    const archive: Archive = openArchive(call, url, display);
    this.opened.push(archive.store);
    const histories = await readHistories(archive, call.flags.text('timeline'));
    const goal = goalOf(call);
    const source = await readArchive(archive, histories, goal);
    if (Object.keys(goal).length === 0) warnOfReplaced(archive, histories, source.range);
    return source;
  }

  private async stored(name: string, progress: OnProgress): Promise<AnySource> {
    const { host } = this;
    const named = pathsOfSource(host.disk, name);
    const target = this.targetAt(named.dbPath);
    // --wal-dir also applies to the old files of the target.
    const paths = target && named.walDir === `${named.memberDir}/wal` ? target.paths : named;
    const { dataDir, dbPath, walDir } = paths;
    if (host.disk.stat(dataDir) === undefined) throw new BackupError('no such file or directory');
    const database = target?.database ?? (host.disk.stat(dbPath) && (await this.lock(dbPath)));
    const directory = { host, paths, database, progress };
    if (database !== undefined && dbPath === dataDir)
      return readSnapshot(name, {
        ...directory,
        database: await this.unpacked(database, progress),
      });
    if (holdsWal(host.disk, walDir)) return readDirectory(name, directory);
    // Old files that were moved aside have their WAL in a directory of the same name.
    const ownWal = QUARANTINE.test(basename(dataDir)) ? `WAL_DIR/${basename(dataDir)}` : 'WAL_DIR';
    throw new BackupError(
      database === undefined
        ? 'it has no member/snap/db and no WAL; pass a data directory, a snapshot file, or a backup as a file://, s3:// or azblob:// URL'
        : `there is no WAL in ${walDir}. If the member has --wal-dir, pass ${dataDir},${ownWal}. If the WAL is lost, pass ${dbPath}`,
    );
  }

  private async unpacked(file: DiskFile, progress: OnProgress): Promise<DiskFile> {
    const dataDir = this.target?.paths.dataDir ?? this.call.flags.text('data-dir');
    const unpacked = await openUnpacked(this.host, file, { dataDir, progress });
    if (unpacked !== undefined) this.opened.push(unpacked);
    return unpacked ?? file;
  }

  private async lock(path: string): Promise<DiskFile> {
    try {
      const file = await openForReading(this.call, this.host, path);
      this.opened.push(file);
      return file;
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      throw new BackupError(`${path} is in use; stop the member first`);
    }
  }
}
