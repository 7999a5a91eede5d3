// The check of `diagnose` that concerns the continuous backup.

import type { ClusterFacts, MemberFacts, Observation } from './facts.js';
import { labelOf, NO_METRICS, notChecked, secondsText } from './wording.js';

const BACKUP_LAG_SECONDS = 60;

/** A leader that cannot reach the target stays active while another member uploads in its place. */
export function uploaderOf<Member extends Pick<MemberFacts, 'metrics'>>(
  members: readonly Member[],
): Member | undefined {
  const lagOf = ({ metrics }: Member): number => metrics?.value('etcd_backup_lag_seconds') ?? 0;
  const active = members.filter(({ metrics }) => metrics?.value('etcd_backup_active') === 1);
  return active.sort((a, b) => lagOf(a) - lagOf(b))[0];
}

export function backup({ members }: ClusterFacts): Observation[] {
  if (!members.some(({ metrics }) => metrics)) return notChecked(NO_METRICS);
  const read = ({ metrics }: MemberFacts, name: string): number | undefined =>
    metrics?.value(`etcd_backup_${name}`);
  const commands = ['etcdctl snapshot save backup.db'];
  const uploader = uploaderOf(members);
  if (uploader !== undefined) {
    const lagSeconds = read(uploader, 'lag_seconds') ?? 0;
    const message = `The backup is ${secondsText(lagSeconds)} behind.`;
    const fix = `${labelOf(uploader)} logs the cause as "backup failed". Until that is fixed, take snapshots:`;
    const advice = { member: uploader.id, fix, commands };
    if (lagSeconds >= BACKUP_LAG_SECONDS) return [{ severity: 'critical', message, ...advice }];
    // The lag restarts with the member, so a low one does not prove that a backup exists.
    if (read(uploader, 'failures_total') && !read(uploader, 'last_success_timestamp_seconds')) {
      const failure = `${labelOf(uploader)} has failed to back up since it started.`;
      return [{ severity: 'warning', message: failure, ...advice }];
    }
    return [{ severity: 'ok', message }];
  }
  if (members.some(({ isUp, metrics }) => isUp && metrics === undefined)) {
    return notChecked(
      'the metrics of some members are unavailable, and one of them may be uploading',
    );
  }
  const isConfigured = members.some((one) => read(one, 'active') !== undefined);
  return [
    {
      severity: isConfigured ? 'warning' : 'info',
      message: 'No member is uploading a continuous backup.',
      fix: isConfigured
        ? 'A member with --backup-url takes over within 35s of the next write. If none does, search its log for "backup failed", and take snapshots:'
        : 'Set --backup-url on all voters or on a read replica, or take regular snapshots:',
      commands,
    },
  ];
}
