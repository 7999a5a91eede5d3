// The check of `diagnose` that concerns the continuous backup.

import { shellWord } from '../../../base/operator-advice.js';
import { jsonTime } from '../../../wire/http-text.js';
import { expirySeverity } from './certificate-checks.js';
import { servingVoters, urlsOf } from './commands.js';
import type { ClusterFacts, MemberFacts, Observation } from './facts.js';
import { restoreAdvice } from './recovery-checks.js';
import { labelOf, NO_METRICS, notChecked, secondsText } from './wording.js';

const BACKUP_LAG_SECONDS = 60;
const STALE_CHECK_SECONDS = 30;
/** A lost timeline is a warning for this long. After that, and for lost objects, it is advice. */
const LOSS_WARNING_SECONDS = 3600;

/** A leader that cannot reach the target stays active while another member uploads in its place. */
export function uploaderOf<Member extends Pick<MemberFacts, 'metrics'>>(
  members: readonly Member[],
): Member | undefined {
  const lagOf = ({ metrics }: Member): number => metrics?.value('etcd_backup_lag_seconds') ?? 0;
  const active = members.filter(({ metrics }) => metrics?.value('etcd_backup_active') === 1);
  return active.sort((a, b) => lagOf(a) - lagOf(b))[0];
}

export function backup({ members, nowMs }: ClusterFacts): Observation[] {
  if (!members.some(({ metrics }) => metrics)) return notChecked(NO_METRICS);
  const uploader = uploaderOf(members);
  const tokens = members.flatMap((one) => tokenExpiry(one, nowMs));
  if (uploader === undefined) return [...tokens, ...upload(members, nowMs)];
  const problems = [...tokens, ...baseProblems(uploader)];
  return [
    ...problems,
    ...upload(members, nowMs).filter(({ severity }) => severity !== 'ok' || problems.length === 0),
    ...losses(uploader, nowMs),
    ...heldTimelines(uploader, members),
  ];
}

function read({ metrics }: MemberFacts, name: string): number | undefined {
  return metrics?.value(`etcd_backup_${name}`);
}

/** Every member counts, because any can become the uploader. */
function tokenExpiry(member: MemberFacts, nowMs: number): Observation[] {
  const [expiresMs, dueMs] = ['expiry', 'renewal_due'].map(
    (name) => 1000 * (read(member, `token_${name}_timestamp_seconds`) ?? 0),
  );
  const severity = expirySeverity({ expiresMs, dueMs }, nowMs);
  if (expiresMs === 0 || severity === 'ok') return [];
  const when = `${expiresMs < nowMs ? 'expired' : 'expires'} at ${jsonTime(expiresMs * 1000)}`;
  return [
    {
      severity,
      member: member.id,
      message: `${labelOf(member)} has a SAS token for the backup that ${when}.`,
      fix: 'Put a new token in AZURE_STORAGE_SAS_TOKEN, and restart the members one at a time.',
    },
  ];
}

function baseProblems(uploader: MemberFacts): Observation[] {
  const { id: member } = uploader;
  if (read(uploader, 'snapshot_rejected')) {
    const revision = read(uploader, 'restorable_revision');
    const reach = revision
      ? `An earlier one restores up to revision ${revision}.`
      : 'The latest state cannot be restored.';
    return [
      {
        severity: 'critical',
        member,
        message: `The newest base snapshot of the backup comes from a damaged database. ${reach}`,
        fix: `${labelOf(uploader)} uploads the backup, and logs the difference as "rejected a base snapshot". Keep the archive, and follow "Recover from a rejected base snapshot" in docs/operating/BACKUP.md.`,
      },
    ];
  }
  if (!read(uploader, 'retention_blocked')) return [];
  return [
    {
      severity: 'warning',
      member,
      message: 'The base snapshots of the backup cannot be verified or expired.',
      fix: `${labelOf(uploader)} logs the cause as "backup failed". It needs permission to read and delete objects, disk space for one more copy of its database, and memory for a second key index.`,
    },
  ];
}

function upload(members: readonly MemberFacts[], nowMs: number): Observation[] {
  const source = urlsOf(servingVoters(members).slice(0, 1));
  const commands = [`etcdctl snapshot save backup.db --endpoints ${source}`];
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
    const state = staleCheckText(uploader, nowMs) ?? message;
    if (!revision) return [{ severity: 'ok', message: state }];
    const how = read(uploader, 'restorable_verified') ? 'read back' : 'listed, but not read back,';
    return [{ severity: 'ok', message: `${state} It was ${how} up to revision ${revision}.` }];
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
        ? 'A member with --backup-url takes over within 35s of the next write, which needs a quorum. If none does, search its log for "backup failed", and take snapshots:'
        : 'Set --backup-url on all voters or on a read replica, or take regular snapshots:',
      commands,
    },
  ];
}

/** An idle member lists the archive only every few minutes. */
function staleCheckText(uploader: MemberFacts, nowMs: number): string | undefined {
  const checkedSeconds = read(uploader, 'last_success_timestamp_seconds');
  if (!checkedSeconds || read(uploader, 'lag_seconds')) return undefined;
  const ageSeconds = Math.floor(nowMs / 1000 - checkedSeconds);
  if (ageSeconds < STALE_CHECK_SECONDS) return undefined;
  return `The backup was complete at its last check, ${secondsText(ageSeconds)} ago.`;
}

function urlOf(label = ''): string {
  return label.replace(/\\(.)/g, '$1');
}

function losses(uploader: MemberFacts, nowMs: number): Observation[] {
  const { id: member, metrics } = uploader;
  const [info] = metrics?.active('etcd_backup_restorable_info') ?? [];
  if (info === undefined || read(uploader, 'damaged')) return [];
  const samples = metrics?.samples('etcd_backup_last_loss_timestamp_seconds') ?? [];
  return samples.map(({ labels: { what }, value }) => {
    const ageSeconds = Math.max(0, Math.round(nowMs / 1000 - value));
    const isWhole = what === 'timeline';
    return {
      severity: isWhole && ageSeconds < LOSS_WARNING_SECONDS ? 'warning' : 'info',
      member,
      message: `The backup lost ${isWhole ? 'its whole timeline' : 'objects'} ${secondsText(ageSeconds)} ago. A new base snapshot covers the current state, but earlier points may be gone.`,
      fix: 'Check that the target is mounted, and that nothing else deletes from it. This shows what remains:',
      commands: [`etcdutl backup list ${shellWord(urlOf(info.url))}`],
    };
  });
}

/** Prints a release only for a timeline that cannot be the cluster's lost past. */
function heldTimelines(
  { id: member, metrics, status }: MemberFacts,
  members: readonly MemberFacts[],
): Observation[] {
  const numberOf = (timeline = ''): number => Number(timeline.split('-')[1]);
  const ownNumber = numberOf(metrics?.active('etcd_backup_restorable_info')[0]?.timeline);
  const held = metrics?.samples('etcd_backup_held_timeline_revision') ?? [];
  const restored = held.filter(({ labels }) => labels.reason === 'restored');
  return held.map(({ labels: { reason, timeline, url }, value: revision }): Observation => {
    const subject = `Timeline ${numberOf(timeline)} of the backup, which ends at revision ${revision},`;
    const commands = [
      `etcdutl backup release ${shellWord(urlOf(url))} --timeline ${shellWord(timeline)}`,
    ];
    if (reason === 'restored') {
      const message = `${subject} is from before this cluster's timeline, which replaced it.`;
      const fix =
        'It does not expire. If this cluster is not a drill, and you no longer need that timeline, release it:';
      return { severity: 'info', member, message, fix, commands };
    }
    const message = `${subject} holds a history that this cluster does not continue.`;
    const isSmallerThanSource = restored.some(
      ({ labels, value }) => numberOf(labels.timeline) < numberOf(timeline) && revision < value,
    );
    if (revision === 1 || numberOf(timeline) > ownNumber || isSmallerThanSource) {
      const fix =
        "It began after this cluster's history, as a drill or an empty start does, and a restore needs --timeline while it is there. If no cluster writes to it and you do not need it, release it:";
      return { severity: 'warning', member, message, fix, commands };
    }
    const introduction = `The timeline does not expire; "Release a timeline" in docs/operating/BACKUP.md describes how to release it if you left it on purpose. Only if the cluster should have that data instead of its current keys, restore it`;
    const archive = { url: urlOf(url), timeline };
    const later = held.find(
      ({ labels, value }) => numberOf(labels.timeline) > numberOf(timeline) && value > revision,
    );
    const caution = later
      ? ` Timeline ${numberOf(later.labels.timeline)} is newer and may have replaced it; compare them with "etcdutl backup list" first.`
      : '';
    return {
      severity: revision > (status?.revision ?? 0) ? 'critical' : 'warning',
      member,
      message: `${message} The cluster may have restarted without its data.${caution}`,
      ...restoreAdvice(introduction, members, archive),
    };
  });
}
