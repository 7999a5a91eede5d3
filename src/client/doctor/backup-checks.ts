// The check of `diagnose` that concerns the continuous backup.

import type { ClusterFacts, MemberFacts, Observation } from './facts.js';
import { labelOf, NO_METRICS, notChecked, secondsText, shellWord } from './wording.js';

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
  const uploader = uploaderOf(members);
  return [...upload(members), ...(uploader === undefined ? [] : heldTimelines(uploader))];
}

function read({ metrics }: MemberFacts, name: string): number | undefined {
  return metrics?.value(`etcd_backup_${name}`);
}

function upload(members: readonly MemberFacts[]): Observation[] {
  const commands = ['etcdctl snapshot save backup.db'];
  const uploader = uploaderOf(members);
  if (uploader !== undefined) {
    const lagSeconds = read(uploader, 'lag_seconds') ?? 0;
    const message = `The backup is ${secondsText(lagSeconds)} behind.`;
    const fix = `${labelOf(uploader)} logs the cause as "backup failed". Until that is fixed, take snapshots:`;
    const advice = { member: uploader.id, fix, commands };
    const revision = read(uploader, 'restorable_revision');
    if (read(uploader, 'damaged')) {
      const reach = revision
        ? `can be restored only up to revision ${revision}`
        : 'cannot be restored';
      return [
        {
          ...advice,
          severity: 'critical',
          message: `The backup has a missing or damaged object, and ${reach}.`,
          fix: `${labelOf(uploader)} names the object in its log, and takes a new base snapshot. Until that succeeds, take snapshots:`,
        },
      ];
    }
    if (lagSeconds >= BACKUP_LAG_SECONDS) return [{ severity: 'critical', message, ...advice }];
    // The lag restarts with the member, so a low one does not prove that a backup exists.
    if (read(uploader, 'failures_total') && !read(uploader, 'last_success_timestamp_seconds')) {
      const failure = `${labelOf(uploader)} has failed to back up since it started.`;
      return [{ severity: 'warning', message: failure, ...advice }];
    }
    if (!revision) return [{ severity: 'ok', message }];
    const how = read(uploader, 'restorable_verified') ? 'read back' : 'listed, but not read back,';
    return [{ severity: 'ok', message: `${message} It was ${how} up to revision ${revision}.` }];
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

/** Prints a release only for a timeline that cannot be the cluster's lost past. */
function heldTimelines({ id: member, metrics, status }: MemberFacts): Observation[] {
  const numberOf = (timeline = ''): number => Number(timeline.split('-')[1]);
  const ownNumber = numberOf(metrics?.active('etcd_backup_restorable_info')[0]?.timeline);
  const held = metrics?.samples('etcd_backup_held_timeline_revision') ?? [];
  return held.map(({ labels: { reason, timeline, url }, value: revision }): Observation => {
    const command = (verb: string): string =>
      `etcdutl backup ${verb} ${shellWord(url.replace(/\\(.)/g, '$1'))} --timeline ${shellWord(timeline)}`;
    const subject = `Timeline ${numberOf(timeline)} of the backup, which ends at revision ${revision},`;
    if (reason === 'restored') {
      const message = `${subject} is from before this cluster's restore, or from release 0.2.0.`;
      const fix = 'It does not expire. When you no longer need it, release it:';
      return { severity: 'info', member, message, fix, commands: [command('release')] };
    }
    if (revision === 1 || numberOf(timeline) > ownNumber) {
      const message = `${subject} was written by another cluster, such as a restore drill.`;
      const fix =
        'A restore needs --timeline while it is there. Stop that cluster or give it another --backup-url, and release the timeline:';
      return { severity: 'warning', member, message, fix, commands: [command('release')] };
    }
    const isAhead = revision > (status?.revision ?? 0);
    return {
      severity: isAhead ? 'critical' : 'warning',
      member,
      message: `${subject} holds a history that this cluster does not continue. The cluster may have restarted without its data.`,
      fix: `The timeline does not expire. If you do not need it, run "${command('release')}". Otherwise restore it, with --backup-key-file if it is encrypted, and see docs/DISASTER_RECOVERY.md:`,
      commands: [`${command('restore')} --data-dir restored.etcd`],
    };
  });
}
