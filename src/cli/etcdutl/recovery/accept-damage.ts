// `accept-damage`: takes new checksums of a database that is well-formed but fails its old ones.
//
// Every guard of a start runs before the first write. The verdict is removed last, so the member stays
// stopped if the command is interrupted.

import { configurationOf } from '../../../cluster/membership.js';
import { DiskError } from '../../../host/host.js';
import type { DirectorySurvey } from '../../../restore/salvage/directory-survey.js';
import { findDamage } from '../../../restore/salvage/reconciliation.js';
import type { Examination } from '../../../server/examination/examine.js';
import { decide } from '../../../server/examination/findings.js';
import {
  type StoppedMember,
  saveOfflineSnapshot,
} from '../../../server/snapshots/offline-snapshot.js';
import type { Opened } from '../../../server/state/open-database.js';
import { readDamageVerdict, removeVerdict } from '../../../storage/verdict-file.js';
import { EntryType } from '../../../wire/gen/raftpb.js';
import { ExitCode, Failure } from '../../command/failure.js';
import type { Call } from '../call.js';
import { damageLines, examineOffline, pathsOf, withSurvey } from './damaged-directory.js';
import { assertExists, diskWords, newHost } from '../database-file.js';

export async function acceptDamage(call: Call): Promise<void> {
  assertExists(newHost(), pathsOf(call).memberDir);
  const survey = await withSurvey(call, 'accept damage', async (found) => ({
    ...found,
    damage: (await findDamage(found)).damage,
  }));
  const { host, paths, newest } = survey;
  for (const line of damageLines(survey.damage)) call.out.line(line);
  if (newest.malformed.length > 0) throw beyondChecksums(survey, 'the database is malformed');
  const verdict = readDamageVerdict(host.disk, paths);
  const isFailing = newest.verification === 'located' || newest.verification === 'unlocated';
  if (verdict) call.out.line(`the member stopped for: ${verdict.detail}`);
  if (!(await restamp(call, survey, isFailing || verdict?.part === 'database'))) {
    call.out.line('the database does not fail its checksums; nothing was changed');
    return;
  }
  if (verdict) removeVerdict(host.disk, paths);
  call.out.line('accepted the database as it is; start the member and rewrite the affected keys');
}

function beyondChecksums({ paths }: DirectorySurvey, problem: string): Failure {
  const walFlag = paths.walDir === `${paths.memberDir}/wal` ? '' : ` --wal-dir ${paths.walDir}`;
  return new Failure(
    ExitCode.error,
    `cannot accept this damage: ${problem}. If the other members are healthy, start this one with --auto-repair. Without another copy of the data, run "etcdutl salvage --data-dir ${paths.dataDir}${walFlag} OUT.db"`,
  );
}

/** Runs the guards, and writes only if `isNeeded`, which it returns. */
function restamp(call: Call, survey: DirectorySurvey, isNeeded: boolean): Promise<boolean> {
  // The server's flags decide about v2 keys.
  const member = { servesV2: false, discardsV2Keys: true };
  return new Promise((resolve, reject) => {
    const write = (examination: Examination): void => {
      const { opened, replay, restartable } = examination;
      const isGuarded = isNeeded && !call.flags.boolean('force');
      const refusal =
        startRefusal(survey, examination) ??
        (isGuarded && opened ? risk(survey, opened) : undefined);
      if (refusal === undefined && isNeeded && opened && replay) {
        const { backend } = opened;
        const stopped = { paths: survey.paths, backend, replay, v2Store: restartable?.v2Store };
        snapshotIfOnlyVoter(call, survey, stopped)
          .then(() => backend.commitStamp(() => backend.close(() => resolve(true))))
          .catch(reject);
        return;
      }
      examination.close();
      if (refusal === undefined) resolve(false);
      else reject(refusal);
    };
    examineOffline(call, 'full', member, reject).then(write).catch(reject);
  });
}

/** Another voter that lags would receive the snapshot in place of its own intact values. */
async function snapshotIfOnlyVoter(
  call: Call,
  { host }: DirectorySurvey,
  stopped: StoppedMember,
): Promise<void> {
  const { voters } = configurationOf(stopped.backend);
  if (voters.some((id) => id !== stopped.replay.nodeId)) return;
  try {
    await new Promise<void>((resolve, reject) =>
      saveOfflineSnapshot(host, stopped, (error) => (error ? reject(error) : resolve())),
    );
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    call.out.line(
      `warning: cannot save a Raft snapshot (${diskWords(error.message)}); members that you add later may receive the original values, until you rewrite the affected keys`,
    );
  }
}

/** Whatever would refuse a start afterwards. --force does not override it. */
function startRefusal(
  survey: DirectorySurvey,
  { findings, reach }: Examination,
): Failure | undefined {
  const remaining = findings.filter(({ kind, part }) => kind !== 'verdict' || part === 'log');
  const decision = decide({ findings: remaining, reach }, { autoRepair: false, isReplacing: true });
  if (decision.kind !== 'refuse')
    return reach ? undefined : beyondChecksums(survey, `there is no WAL in ${survey.paths.walDir}`);
  return ['stopped', 'unusable', 'mismatched'].includes(decision.cause)
    ? new Failure(ExitCode.error, diskWords(decision.reason))
    : beyondChecksums(survey, decision.reason);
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
