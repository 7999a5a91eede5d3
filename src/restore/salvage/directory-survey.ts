// Reads every file of a stopped member that holds data, and lists the damage. Nothing here writes.

import { DiskError, type DiskFile, type Host } from '../../host/host.js';
import { MemoryDisk } from '../../host/memory/memory-disk.js';
import { readChecksumFile, savedLoggedIndex } from '../../storage/backend/checksum-file.js';
import type { Meta } from '../../storage/bolt/page.js';
import { readChecksumStamp } from '../../storage/bolt/page-checksums.js';
import type { DataDirPaths } from '../../storage/datadir.js';
import { logReach } from '../../storage/log-reach.js';
import { readSnapshotFile } from '../../storage/snapshot-file.js';
import { type Damage, keyText, type OnProgress } from './damage.js';
import { PageSource } from './page-source.js';
import { type PageDamage, type Root, RootSurvey } from './root-survey.js';
import { SurvivingLog } from './surviving-log.js';

export interface Directory {
  readonly host: Host;
  readonly paths: DataDirPaths;
  /** Locked by the caller; undefined if it is missing. */
  readonly database: DiskFile | undefined;
  readonly progress: OnProgress;
}

export interface DirectorySurvey extends Directory {
  readonly log: SurvivingLog;
  readonly newest: RootSurvey;
  readonly older: Root | undefined;
  /** The member is known to have had the entries up to this one. */
  readonly lastIndex: number;
  /** Whether any other file shows how far the WAL had reached. */
  readonly hasLogWitness: boolean;
  readonly damage: readonly Damage[];
}

export function surveyDirectory(directory: Directory): DirectorySurvey {
  const { host, paths, progress } = directory;
  const log = new SurvivingLog(host.disk, paths.walDir, progress);
  const file = directory.database ?? new MemoryDisk(host.timers).open('/db', { mode: 'create' });
  const source = new PageSource(file, progress);
  const checksums = readChecksumFile(host.disk, paths.checksumsPath, source.pagesCount);
  const [root = rootAt(source, 0), older] = rootsOf(source, checksums);
  const newest = new RootSurvey(root);
  const { lastIndex, hasLogWitness } = logReachOf(directory, log, newest);
  const short = `the WAL ends at entry ${log.lastIndex}, but had reached entry ${lastIndex}`;
  const damage = [
    ...databaseProblems(newest).map((problem) => ({ file: paths.dbPath, problem })),
    ...snapFiles(directory, '.snap.db')
      .filter((path) => receivedIndexOf(path) > (newest.index ?? 0))
      .flatMap((path) => receivedDamage(directory, path)),
    ...log.damage,
    ...(lastIndex > log.lastIndex ? [{ file: paths.walDir, problem: short }] : []),
    ...snapFiles(directory, '.snap').flatMap((path) => snapshotDamage(host, path)),
  ];
  return { ...directory, hasLogWitness, log, newest, older, lastIndex, damage };
}

/** Without the WAL's header, the stamps name the member. */
function logReachOf(
  { host, paths }: Directory,
  log: SurvivingLog,
  { root: { source }, index }: RootSurvey,
): Pick<DirectorySurvey, 'lastIndex' | 'hasLogWitness'> {
  const stamps = metasOf(source).map((meta) => readChecksumStamp(source.file, meta));
  const memberId = log.memberId ?? BigInt(stamps.find(Boolean)?.logOwner ?? 0);
  const savedIndex = savedLoggedIndex(host.disk, paths.checksumsPath, memberId);
  const end = { memberId, lastIndex: log.lastIndex, commit: log.commit, isTorn: false };
  // A snapshot takes what the database has beyond the WAL, so that is no loss.
  const applied = { consistentIndex: index ?? 0, isOnlyVoter: false };
  const reach = logReach(end, { stamps, savedIndex }, applied);
  return { lastIndex: reach.index, hasLogWitness: index !== undefined || reach.isWitnessed };
}

/** Newest first. */
export function rootsOf(source: PageSource, checksums: Uint32Array | undefined): Root[] {
  return metasOf(source).map((meta) => {
    const digest = readChecksumStamp(source.file, meta)?.digest;
    return {
      source,
      page: meta.rootPage,
      digest,
      checksums: digest === undefined ? undefined : checksums,
    };
  });
}

/** A root that no meta page vouches for. It matches no digest, because its pages may have been reused. */
export function rootAt(source: PageSource, page: number): Root {
  return { source, page, digest: Number.NaN, checksums: undefined };
}

export function snapFiles({ host: { disk }, paths }: Directory, suffix: string): string[] {
  const names = disk.stat(paths.snapDir)?.kind === 'directory' ? disk.list(paths.snapDir) : [];
  return names.filter((name) => name.endsWith(suffix)).map((name) => `${paths.snapDir}/${name}`);
}

/** The index in the name of a .snap.db file, or 0. */
export function receivedIndexOf(path: string): number {
  return Number.parseInt(/\/([0-9a-f]{16})\.snap\.db$/.exec(path)?.[1] ?? '0', 16);
}

function receivedDamage({ host, progress }: Directory, path: string): Damage[] {
  const file = host.disk.open(path, { mode: 'read' });
  try {
    const source = new PageSource(file, progress);
    const [root = rootAt(source, 0)] = rootsOf(source, undefined);
    return databaseProblems(new RootSurvey(root)).map((problem) => ({ file: path, problem }));
  } finally {
    file.close();
  }
}

/** Newest first. */
export function metasOf({ metas }: PageSource): Meta[] {
  return metas.filter((meta) => typeof meta !== 'string').sort((a, b) => b.txid - a.txid);
}

function databaseProblems({ root: { source }, damage, verification }: RootSurvey): string[] {
  if (source.pagesCount === 0) return ['the file is missing or empty'];
  const problems = source.metas.flatMap((meta, page) =>
    typeof meta === 'string' ? `meta page ${page}: ${meta}` : [],
  );
  const meta = metasOf(source).at(0);
  if (meta === undefined) return problems;
  const [sizeBytes, neededBytes] = [source.file.sizeBytes(), meta.pagesEnd * meta.pageSizeBytes];
  if (sizeBytes < neededBytes) problems.push(`truncated to ${sizeBytes} of ${neededBytes} bytes`);
  if (verification === 'unlocated')
    problems.push('the pages fail their total checksum, and the checksum file cannot tell which');
  return [...problems, ...damage.map(damageText)];
}

const NAMED_KEYS_MAX = 100;

function damageText({ problem, keys }: PageDamage): string {
  if (keys.length === 0) return problem;
  const names = keys.slice(0, NAMED_KEYS_MAX).map(keyText).join(', ');
  return `${problem}, keys ${names}${keys.length > NAMED_KEYS_MAX ? ' and more' : ''}`;
}

function snapshotDamage({ disk }: Host, file: string): Damage[] {
  try {
    const snapshot = readSnapshotFile(disk, file);
    return 'kind' in snapshot ? [{ file, problem: snapshot.message }] : [];
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    return [{ file, problem: `cannot be read (${error.code})` }];
  }
}
