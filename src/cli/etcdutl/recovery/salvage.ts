// `salvage`: writes a snapshot from a damaged data directory, and prints what it lacks.

import { dirname } from 'node:path';
import type { Disk, DiskFile } from '../../../host/host.js';
import { BackupError } from '../../../host/object-store.js';
import { namesBelow } from '../../../host/node/node-paths.js';
import { KEY_RISKS } from '../../../restore/salvage/affected-keys.js';
import { keyText } from '../../../restore/salvage/damage.js';
import { type SalvageReport, salvage as writeSnapshot } from '../../../restore/salvage/salvage.js';
import type { Span } from '../../../restore/salvage/surviving-log.js';
import { badArguments, ExitCode, Failure } from '../../command/failure.js';
import { keyCountText } from '../../command/key-count.js';
import type { Call } from '../call.js';
import { damageLines, isJsonWanted, pathsOf, withSurvey } from './damaged-directory.js';
import { assertExists, diskWords, newHost } from '../database-file.js';

export const RESULTS = {
  complete: { exitCode: 0, text: 'nothing was lost' },
  incomplete: { exitCode: 2, text: 'data was lost' },
  unverified: { exitCode: 3, text: 'data may be lost or wrong' },
};

const SHOWN_KEYS_MAX = 50;

export async function salvage(call: Call): Promise<void> {
  const isJson = isJsonWanted(call, 'salvage');
  const [path] = call.operands;
  const report = await save(call, path);
  for (const line of isJson ? [jsonOf(report)] : linesOf(report, path)) call.out.line(line);
  if (report.result !== 'complete') throw new Failure(RESULTS[report.result].exitCode, '');
}

async function save(call: Call, target: string): Promise<SalvageReport> {
  const host = newHost();
  const { disk } = host;
  const { dataDir, memberDir, walDir } = pathsOf(call);
  if (target === '' || [dataDir, walDir].some((each) => namesBelow(each, target) !== undefined))
    throw badArguments('the snapshot must be a file outside the data and WAL directories');
  assertExists(host, call.flags.text('wal-dir') || memberDir);
  const path = `${target}.part`;
  if (disk.stat(target) !== undefined)
    throw new Failure(ExitCode.error, `${target} exists; remove it or choose another name`);
  // An interrupted run leaves its file, but not its lock.
  if (disk.stat(path)?.kind === 'file') {
    (await locked(disk, disk.open(path, { mode: 'read' }))).close();
    disk.removeNow(path);
  }
  const part = await locked(disk, disk.open(path, { mode: 'create-new', permissions: 0o600 }));
  try {
    const options = { path, allowsAuthOff: call.flags.boolean('allow-auth-off') };
    const report = await withSurvey(call, 'salvage', (survey) => writeSnapshot(survey, options));
    disk.renameNow(path, target);
    disk.syncDirectoryNow(dirname(target));
    return report;
  } catch (error) {
    disk.removeTreeNow(path);
    throw error instanceof BackupError
      ? new Failure(ExitCode.error, diskWords(error.message))
      : error;
  } finally {
    part.close();
  }
}

async function locked(disk: Disk, file: DiskFile): Promise<DiskFile> {
  const result = await new Promise((resolve) => disk.lock(file, (_error, each) => resolve(each)));
  if (result !== 'busy') return file;
  file.close();
  throw new Failure(ExitCode.error, `another salvage is writing ${file.path}; choose another name`);
}

/** Keys are base64, as in etcd's other JSON output. An infinite revision becomes null. */
function jsonOf(report: SalvageReport): string {
  return JSON.stringify(report, (name, value) =>
    name === 'key' || name === 'rangeEnd' ? btoa(value) : value,
  );
}

function linesOf(report: SalvageReport, path: string): string[] {
  const { source, replayedEntries, revision, keyCount, authentication, result } = report;
  return [
    ...damageLines(report.damage),
    `source: ${source}, and ${replayedEntries} entries of the WAL`,
    ...findingLines(report),
    ...report.doubts.map((doubt) => `unverified: ${doubt}`),
    authentication === 'turned-off'
      ? 'authentication: TURNED OFF; enable it before clients can reach the restored cluster'
      : `authentication: ${authentication}`,
    `wrote ${path} with ${keyCountText(keyCount)} at revision ${revision}: ${RESULTS[result].text}`,
  ];
}

export function findingLines(report: SalvageReport): string[] {
  return [
    ...report.repairs.map((repair) => `repaired: ${repair}`),
    ...lossesOf(report).map((loss) => `lost: ${loss}`),
    ...keyLines(report),
  ];
}

function lossesOf(report: SalvageReport): string[] {
  const text = ({ from, to }: Span): string =>
    `${from} to ${Number.isFinite(to) ? to : 'the last'}`;
  const { staleRevision } = report;
  return [
    ...report.missingRevisions.map((span) => `changes in revisions ${text(span)}`),
    ...report.missingEntries.map((span) => `log entries ${text(span)}; later revisions may shift`),
    ...report.incompleteBuckets.map((bucket) => `records of bucket ${bucket}`),
    report.hasUnlocatedDamage && 'the damage could not be located, so any key may be wrong',
    staleRevision > 1 &&
      `any key with a mod revision up to ${staleRevision} may be stale, or its deletion undone`,
  ].filter((loss) => loss !== false);
}

function keyLines({ keys }: SalvageReport): string[] {
  return Object.entries(KEY_RISKS).flatMap(([risk, title]) => {
    const names = keys
      .filter((each) => each.risk === risk)
      .map(({ key, rangeEnd }) => `  ${keyText(key)}${rangeEnd ? ` to ${keyText(rangeEnd)}` : ''}`);
    const more = names.length > SHOWN_KEYS_MAX ? ['  and more; see etcdutl salvage -w json'] : [];
    return names.length === 0 ? [] : [title, ...names.slice(0, SHOWN_KEYS_MAX), ...more];
  });
}
