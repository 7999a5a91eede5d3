// `check`: runs the guards of a start on a data directory, and lists all its damage. It opens every file
// read-only.

import { hex } from '../../../base/units.js';
import { minorText, SERVER_VERSION } from '../../../base/version.js';
import { Membership } from '../../../cluster/membership.js';
import { isDecided } from '../../../cluster/version-rules.js';
import { DiskError } from '../../../host/host.js';
import { findDamage } from '../../../restore/salvage/reconciliation.js';
import { NO_CHECKSUMS } from '../../../restore/salvage/salvage-plan.js';
import type { Restartable } from '../../../server/examination/directory-checks.js';
import { decide } from '../../../server/examination/findings.js';
import type { Opened } from '../../../server/state/open-database.js';
import { membershipDrift } from '../../../server/v2-store/membership-repair.js';
import type { WalReplay } from '../../../storage/wal/wal-replay.js';
import { ConfChangeType, decodeConfChange, EntryType } from '../../../wire/gen/raftpb.js';
import { ExitCode, Failure } from '../../command/failure.js';
import type { Call } from '../call.js';
import {
  damageLines,
  examineOffline,
  isJsonWanted,
  pathsOf,
  withLock,
  withSurvey,
} from './damaged-directory.js';

interface Report {
  readonly wouldStart: boolean;
  readonly reason?: string;
  /** The member is replacing itself, and has no WAL under its new ID yet. */
  readonly continuesRepair?: boolean;
  readonly memberId?: string;
  readonly clusterVersion?: string;
  readonly corrections?: readonly string[];
  /** What a start would recover from, with the member's own files. */
  readonly heals?: readonly string[];
  /** Whether the previous version can run on the directory after etcd-ts was started on it. */
  readonly rollback: keyof typeof ROLLBACKS;
}

const ROLLBACKS = {
  unchanged: 'as before, because a refused start changes nothing',
  yes: 'yes',
  'while-mixed': 'yes, but only while another member still runs that version',
  no: 'no, a single member upgrades at its first start; copy the data directory beforehand',
  unknown:
    'unknown, because the database has no cluster version; copy the data directory beforehand',
};

const REPAIRING: Report = { wouldStart: true, continuesRepair: true, rollback: 'unknown' };

export async function check(call: Call): Promise<void> {
  const isJson = isJsonWanted(call, 'check');
  const result = await inspect(call).catch(ioRefusal);
  const report: Report =
    typeof result === 'string'
      ? { wouldStart: false, reason: result, rollback: 'unchanged' }
      : result;
  const { damage, hasChecksums, wrong } = report.continuesRepair
    ? { damage: [], hasChecksums: undefined, wrong: [] }
    : await withSurvey(call, 'check', findDamage);
  const lines = isJson
    ? [JSON.stringify({ ...report, damage, hasChecksums })]
    : [
        ...linesOf(report),
        ...damageLines(damage),
        ...(hasChecksums === false ? [NO_CHECKSUMS] : []),
      ];
  for (const line of lines) call.out.line(line);
  const reason = report.reason ?? wrong.at(0)?.problem;
  if (reason !== undefined) throw new Failure(ExitCode.error, reason);
}

function ioRefusal(error: unknown): string {
  if (error instanceof DiskError && error.code === 'EIO') return error.message;
  throw error;
}

function linesOf(report: Report): string[] {
  if (report.continuesRepair) {
    return [
      'etcd-ts would start: yes, if the other voters are a healthy quorum',
      'an unfinished repair continues at the next start; it keeps the old files in member/damaged-*, and they were not checked',
    ];
  }
  const { memberId, clusterVersion = 'unknown', corrections = [], heals = [] } = report;
  return [
    ...(memberId === undefined ? [] : [`member ${memberId}, cluster version ${clusterVersion}`]),
    `etcd-ts would start: ${report.wouldStart ? 'yes' : 'no'}`,
    ...corrections.map((change) => `it would correct ${change}`),
    ...heals.map((finding) => `it would recover by itself: ${finding}`),
    `the previous version could start afterwards: ${ROLLBACKS[report.rollback]}`,
  ];
}

/** Returns the reason if the start would be refused, and throws if it cannot tell. */
async function inspect(call: Call): Promise<Report | string> {
  const { flags } = call;
  const paths = pathsOf(call);
  const member = {
    servesV2: flags.boolean('enable-v2'),
    discardsV2Keys: flags.boolean('discard-v2-keys'),
  };
  const examination = await withLock(call, 'check', () =>
    examineOffline(call, 'read-only', member),
  );
  try {
    const decision = decide(examination, { autoRepair: false, isReplacing: true });
    if (decision.kind === 'refuse')
      return [decision.reason, decision.remedy ?? []].flat().join('; ');
    if (decision.kind !== 'start') return REPAIRING;
    const heals = decision.heals.map(({ evidence }) => evidence);
    const { replay, restartable, opened } = examination;
    if (replay && restartable)
      return { ...reportOn(restartable, opened, replay), ...(heals.length > 0 && { heals }) };
    if (examination.findings.some(({ kind }) => kind === 'replacing')) return REPAIRING;
    const message = `nothing to check: there is no WAL in ${paths.walDir}; correct --data-dir or --wal-dir`;
    throw new Failure(ExitCode.error, message);
  } finally {
    examination.close();
  }
}

function reportOn(result: Restartable, opened: Opened | undefined, replay: WalReplay): Report {
  const { nodeId: localId, clusterId } = replay;
  const report = { wouldStart: true, memberId: hex(localId), rollback: 'unknown' } as const;
  if (opened === undefined) return report;
  const stored = new Membership({ store: opened.backend, clusterId, localId, learnersMax: 0 });
  const removedIds = removalsIn(result);
  const corrections = membershipDrift(result.v2Store, stored, removedIds);
  const version = stored.clusterVersion();
  if (version === undefined || !isDecided(version)) return { ...report, corrections };
  const staysAtVersion = version.minor === SERVER_VERSION.minor || stored.downgrade().enabled;
  const members = (result.v2Store?.membership ?? stored).members();
  const hasOthers = members.some(({ id }) => id !== localId && !removedIds.includes(id));
  const upgrade = hasOthers ? 'while-mixed' : 'no';
  const rollback = staysAtVersion ? 'yes' : upgrade;
  return { ...report, clusterVersion: minorText(version), corrections, rollback };
}

/** The database may not have applied the last removals yet. */
function removalsIn({ entries }: Restartable): bigint[] {
  return entries
    .flatMap(({ type, data }) =>
      type === EntryType.confChange && data ? decodeConfChange(data) : [],
    )
    .filter(({ type }) => type === ConfChangeType.removeNode)
    .map(({ nodeId }) => nodeId);
}
