// `accept-damage`: takes new checksums of a database that is well-formed but fails its old ones.
//
// Every guard of a start runs before the first write. The verdict is removed last, so the member stays
// stopped if the command is interrupted.

import { silentLogger as logger } from '../../base/log.js';
import { configurationOf } from '../../cluster/membership.js';
import type { DirectorySurvey } from '../../restore/salvage/directory-survey.js';
import { findDamage } from '../../restore/salvage/reconciliation.js';
import { checkRestart } from '../../server/boot/directory-checks.js';
import { type Opened, openDatabase } from '../../server/state/open-database.js';
import { checkVerdict, readDamageVerdict, verdictPath } from '../../storage/verdict-file.js';
import { replayWal } from '../../storage/wal/wal-replay.js';
import { EntryType } from '../../wire/gen/raftpb.js';
import { ExitCode, Failure } from '../command/failure.js';
import type { Call } from './call.js';
import { damageLines, pathsOf, withSurvey } from './damaged-directory.js';
import { assertExists, diskWords, newHost } from './database-file.js';

export async function acceptDamage(call: Call): Promise<void> {
  assertExists(newHost(), pathsOf(call).memberDir);
  const survey = await withSurvey(call, 'accept damage', async (found) => ({
    ...found,
    damage: (await findDamage(found)).damage,
  }));
  const { host, paths, newest } = survey;
  for (const line of damageLines(survey.damage)) call.out.line(line);
  const verdict = readDamageVerdict(host.disk, paths);
  if (verdict?.part === 'log') throw beyondChecksums(survey, verdict.detail);
  const otherVerdict = verdict ? undefined : checkVerdict(host.disk, paths);
  if (otherVerdict !== undefined) throw new Failure(ExitCode.error, otherVerdict);
  if (newest.malformed.length > 0) throw beyondChecksums(survey, 'the database is malformed');
  if (verdict) call.out.line(`the member stopped for: ${verdict.detail}`);
  const isFailing = newest.verification === 'located' || newest.verification === 'unlocated';
  if (!(await restamp(call, survey, isFailing || verdict !== undefined))) {
    call.out.line('the database does not fail its checksums; nothing was changed');
    return;
  }
  if (verdict) {
    host.disk.removeNow(verdictPath(paths));
    host.disk.syncDirectoryNow(paths.memberDir);
  }
  call.out.line('accepted the database as it is; start the member and rewrite the affected keys');
}

function beyondChecksums({ paths }: DirectorySurvey, problem: string): Failure {
  const walFlag = paths.walDir === `${paths.memberDir}/wal` ? '' : ` --wal-dir ${paths.walDir}`;
  return new Failure(
    ExitCode.error,
    `cannot accept this damage: ${problem}. Without another copy of the data, run "etcdutl salvage --data-dir ${paths.dataDir}${walFlag} OUT.db"`,
  );
}

/** Runs the guards, and writes only if `isNeeded`, which it returns. */
function restamp(call: Call, survey: DirectorySurvey, isNeeded: boolean): Promise<boolean> {
  const { host, paths } = survey;
  const options = { path: paths.dbPath, logger, hashSeed: host.random.u32(), lockWaitMs: 1000 };
  return new Promise((resolve, onFatal) =>
    openDatabase(
      host,
      { ...options, onFatal, checksums: 'rebuild' },
      (text = '', opened, isDamaged) => {
        if (opened === undefined) {
          onFatal(
            isDamaged
              ? beyondChecksums(survey, text)
              : new Failure(ExitCode.error, diskWords(text)),
          );
          return;
        }
        const { backend } = opened;
        const isGuarded = isNeeded && !call.flags.boolean('force');
        const refusal =
          startRefusal(survey, opened) ?? (isGuarded ? risk(survey, opened) : undefined);
        if (refusal === undefined && isNeeded) {
          backend.commitStamp(() => backend.close(() => resolve(true)));
          return;
        }
        backend.abandon();
        if (refusal === undefined) resolve(false);
        else onFatal(refusal);
      },
    ),
  );
}

function startRefusal(survey: DirectorySurvey, opened: Opened): Failure | undefined {
  const { host, paths } = survey;
  if (host.disk.stat(paths.walDir) === undefined)
    return beyondChecksums(survey, `there is no WAL in ${paths.walDir}`);
  const replay = replayWal(host.disk, { directory: paths.walDir, logger });
  if (replay.kind === 'wal-error') return beyondChecksums(survey, replay.message);
  // The server's flags decide about v2 keys.
  const member = { servesV2: false, discardsV2Keys: true };
  const result = checkRestart({ host, paths, member }, opened, replay);
  return typeof result === 'string' ? beyondChecksums(survey, result) : undefined;
}

/** What --force overrides. */
function risk({ log, newest }: DirectorySurvey, { backend }: Opened): Failure | undefined {
  const { voters, learners } = configurationOf(backend);
  let hasOthers = [...voters, ...learners].some((id) => id !== log.memberId);
  for (const { type } of log.entries({ from: backend.consistentIndex() + 1, to: log.lastIndex }))
    hasOthers ||= type === EntryType.confChange;
  if (hasOthers) {
    return new Failure(
      ExitCode.error,
      'the cluster has other members, to which the damage could spread; start this member with --auto-repair, or pass --force if their data is lost',
    );
  }
  const isInDoubt = newest.verification === 'unlocated' || newest.incompleteBuckets.has('auth');
  const isEnabled = backend.get('auth', 'authEnabled')?.[0] === 1;
  if (!isInDoubt || isEnabled || backend.get('authUsers', 'root') === undefined) return undefined;
  return new Failure(
    ExitCode.error,
    'the damage may have turned authentication off; use "etcdutl salvage", or pass --force to start without authentication',
  );
}
