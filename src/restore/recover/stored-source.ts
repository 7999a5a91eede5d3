// Reads a data directory or a snapshot file as a source of a recovery. Problems throw BackupError.

import { crc32c } from '../../base/crc32c.js';
import { fromLatin1 } from '../../base/bytes.js';
import { silentLogger } from '../../base/log.js';
import { hex } from '../../base/units.js';
import { recoverySourceOf } from '../../cluster/restore-source.js';
import { BackupError } from '../../host/object-store.js';
import { type Examination, examine } from '../../server/examination/examine.js';
import { checksumComplaint } from '../../server/snapshots/snapshot-copy.js';
import { revisionOf } from '../../server/state/open-database.js';
import { entryCrc, type History, readHistoryStamp } from '../../storage/bolt/history-stamp.js';
import { AlarmType, decodeAlarmMember } from '../../wire/gen/etcdserverpb.js';
import type { Damage } from '../salvage/damage.js';
import {
  type Directory,
  type DirectorySurvey,
  metasOf,
  surveyDirectory,
} from '../salvage/directory-survey.js';
import { KeyHistory } from '../salvage/key-history.js';
import type { RootSurvey } from '../salvage/root-survey.js';
import type { Span, SurvivingLog } from '../salvage/surviving-log.js';
import { type Sample, type Source, type SourceDatabase, samplesOfStamp } from './source.js';

export interface StoredSource extends Source {
  readonly kind: 'directory' | 'snapshot';
  readonly survey: DirectorySurvey;
}

/** What a start would find. */
interface Condition {
  /** Undefined unless the database is intact. */
  readonly revision: number | undefined;
  readonly damage: readonly Damage[];
}

/** The survey reads the WAL, so the examination need not keep it in memory. */
const ENTRIES_BYTES_MAX = 1_048_576;

export async function readDirectory(name: string, directory: Directory): Promise<StoredSource> {
  const condition = await conditionOf(directory);
  const survey = surveyDirectory(directory);
  const isIntact = survey.damage.every(({ file }) => file !== directory.paths.dbPath);
  return {
    ...sourceOf(name, survey, isIntact ? condition.revision : undefined),
    kind: 'directory',
    damage: survey.damage.length > 0 ? survey.damage : condition.damage,
  };
}

/** `directory` has only a database. Without a WAL, nothing could repair its damage. */
export function readSnapshot(name: string, directory: Directory): StoredSource {
  const { host, database, paths, progress } = directory;
  const survey = surveyDirectory(directory);
  if (metasOf(survey.newest.root.source).length === 0)
    throw new BackupError('the file is not a snapshot; if it is compressed, unpack it');
  progress('verifying the checksum');
  const problem =
    survey.damage.find(({ file }) => file === paths.dbPath)?.problem ??
    (database && checksumComplaint(database, host.crypto) && 'its checksum is wrong');
  if (problem !== undefined) throw new BackupError(`the file is damaged: ${problem}`);
  let revision = Math.max(1, survey.newest.compactRevision);
  for (const { main } of recordsOf(survey.newest)) revision = Math.max(revision, main);
  const source = sourceOf(name, survey, revision);
  return { ...source, kind: 'snapshot', damage: [], reachedIndex: source.last.index };
}

async function conditionOf({ host, paths, progress }: Directory): Promise<Condition> {
  progress('examining');
  const examination = await new Promise<Examination>((resolve, onFatal) => {
    const { checksumsPath } = paths;
    const ports = {
      host,
      paths,
      log: silentLogger,
      member: { servesV2: true, discardsV2Keys: true },
      database: { logger: silentLogger, checksums: 'verify', checksumsPath, onFatal },
      entriesBytesMax: ENTRIES_BYTES_MAX,
    } as const;
    examine(ports, 'read-only', resolve);
  });
  const { findings, opened } = examination;
  const revision = opened && revisionOf(opened);
  examination.close();
  const mismatch = findings.find(({ kind }) => kind === 'mismatched');
  if (mismatch !== undefined)
    throw new BackupError(`${mismatch.evidence}; to use only the database, pass that file`);
  const isSuspect = findings.some(
    ({ kind, part }) => part === 'database' || kind === 'received-database',
  );
  return {
    revision: isSuspect ? undefined : revision,
    damage: findings
      .filter(({ kind, part }) => part !== undefined || kind === 'stopped' || kind === 'replacing')
      .map(({ file, evidence }) => ({ file, problem: evidence })),
  };
}

function sourceOf(
  name: string,
  survey: DirectorySurvey,
  revision: number | undefined,
): Omit<StoredSource, 'kind' | 'damage'> {
  const { log, newest } = survey;
  const history = stampOf(newest);
  const applied = { index: newest.index ?? 0, term: newest.counter('term') ?? 0 };
  const termAt = (index: number): number =>
    (index === applied.index && applied.term) || (log.termAt(index) ?? 0);
  const lastIndex = Math.max(log.lastIndex, applied.index);
  const commitIndex = Math.min(lastIndex, Math.max(log.commit, log.snapshotIndex, applied.index));
  const samples = samplesOfStamp(history);
  const lastWriteUpTo = (end: number): number => {
    let index = end;
    while (sampleOf(log, index)?.crc === 0) index--;
    const isOnlyApplied = index <= applied.index && sampleOf(log, index) === undefined;
    return isOnlyApplied ? Math.min(index, history.last?.index ?? index) : index;
  };
  return {
    name,
    survey,
    clusterId: log.clusterId === undefined ? undefined : hex(log.clusterId),
    history,
    last: { index: lastIndex, term: termAt(lastIndex) },
    commit: { index: commitIndex, term: termAt(commitIndex) },
    lastWriteIndex: lastWriteUpTo(lastIndex),
    committedWriteIndex: lastWriteUpTo(commitIndex),
    logFromIndex: (log.missing({ from: 1, to: lastIndex }).at(-1)?.to ?? 0) + 1,
    reachedIndex: Math.max(survey.lastIndex, lastIndex),
    database: revision === undefined ? undefined : databaseOf(newest, revision),
    raise: recoverySourceOf({ get: (bucket, key) => newest.buckets.get(bucket)?.get(key) }),
    hasCorruptAlarm: alarmsOf(newest).includes(AlarmType.corrupt),
    samples,
    async sample(indexes) {
      for (const index of indexes) {
        const sample = sampleOf(log, index);
        if (sample !== undefined) samples.set(index, sample);
      }
    },
  };
}

function stampOf({ root: { source } }: RootSurvey): History {
  const meta = metasOf(source).at(0);
  return meta === undefined ? { terms: [] } : readHistoryStamp(source.file, meta);
}

function sampleOf(log: SurvivingLog, index: number): Sample | undefined {
  const [entry] = log.entries({ from: index, to: index });
  if (entry === undefined) return undefined;
  const { term, type, data } = entry;
  return { term, crc: type || !data?.length ? 0 : entryCrc(data) };
}

function alarmsOf({ buckets }: RootSurvey): number[] {
  const keys = [...(buckets.get('alarm')?.keys() ?? [])];
  return keys.map((key) => decodeAlarmMember(fromLatin1(key)).alarm);
}

function recordsOf(root: RootSurvey): ReturnType<KeyHistory['records']> {
  return new KeyHistory(root, { usesOrphans: false }).records('reading the revisions');
}

function databaseOf(root: RootSurvey, revision: number): SourceDatabase {
  const digestOf = ({ from, to }: Span): number => {
    let digest = 0;
    for (const { main, bytes } of recordsOf(root)) {
      if (main > to) break;
      if (main >= from) digest = crc32c(digest, bytes);
    }
    return digest;
  };
  // Revision 1 has no record.
  const records = { compactRevision: Math.max(1, root.compactRevision), digestOf };
  return { index: root.index ?? 0, revision, records };
}
