// The checks of `diagnose` that concern the data: alarms, space, compaction and disks.

import { sizeText } from '../../base/quantities.js';
import type { ClusterFacts, MemberFacts, Observation } from './facts.js';
import { labelOf, NO_METRICS, notChecked, orPassed, secondsText, shellWord } from './wording.js';

const QUOTA_WARNING = 0.8;
const QUOTA_CRITICAL = 0.95;
const FRAGMENTED_BYTES = 100_000_000;
const HISTORY_REVISIONS = 10_000;
const COMPACTION_AGE_SECONDS = 2 * 86_400;
/** The limits are bucket bounds. Fewer samples than DISK_SAMPLES have no meaningful p99. */
const DISK_TIMES = [
  { what: 'WAL fsync', metric: 'etcd_disk_wal_fsync_duration_seconds', limit: 0.064 },
  { what: 'backend commit', metric: 'etcd_disk_backend_commit_duration_seconds', limit: 0.256 },
];
const DISK_SAMPLES = 100;
const RECENT_DISK_SAMPLES = 2;

function compactCommand(members: readonly MemberFacts[]): string {
  return `etcdctl compaction --physical ${Math.max(...members.map(({ status }) => status?.revision ?? 0))}`;
}

function defragCommand(endpoint: string | undefined): string {
  const target = endpoint === undefined ? '--cluster' : `--endpoints ${shellWord(endpoint)}`;
  return `etcdctl defrag ${target} --command-timeout 10m`;
}

export function alarms({ members }: ClusterFacts): Observation[] {
  const statuses = members.flatMap(({ status }) => status ?? []);
  const [newest] = statuses.sort((a, b) => b.appliedIndex - a.appliedIndex);
  const problems = newest.alarms.map(({ memberId: member, type }): Observation => {
    const label = labelOf(members.find(({ id }) => id === member) ?? { id: member, name: '' });
    const isFull = type === 'NOSPACE';
    const repair = isFull
      ? [compactCommand(members), defragCommand(undefined)]
      : [`etcdctl member remove ${member}`];
    return {
      severity: 'critical',
      member,
      message: `${label} has a ${type} alarm, so the cluster rejects writes.`,
      fix: isFull
        ? 'Discard the history, shrink the files and disarm the alarm:'
        : 'Confirm the mismatch with etcdctl endpoint hashkv --cluster, then replace the member:',
      commands: [...repair, 'etcdctl alarm disarm'],
    };
  });
  return orPassed(problems, 'No alarm is active.');
}

export function space({ members }: ClusterFacts): Observation[] {
  const problems = members.flatMap((one): Observation[] => {
    if (one.status === undefined) return [];
    const { dbBytes, dbInUseBytes, quotaBytes } = one.status;
    const shareOf = (bytes: number): number => (quotaBytes > 0 ? bytes / quotaBytes : 0);
    const share = shareOf(dbBytes);
    const freeBytes = dbBytes - dbInUseBytes;
    if (share < QUOTA_WARNING && freeBytes < Math.max(FRAGMENTED_BYTES, dbBytes / 2)) return [];
    const ofQuota = share > 0 ? ` (${Math.round(100 * share)}% of its quota)` : '';
    const isDefragEnough = shareOf(dbInUseBytes) < QUOTA_WARNING;
    return [
      {
        severity: share >= QUOTA_CRITICAL ? 'critical' : 'warning',
        member: one.id,
        message: `${labelOf(one)} has a ${sizeText(dbBytes)} database${ofQuota}, of which ${sizeText(freeBytes)} is free.`,
        fix: isDefragEnough
          ? 'Shrink the file. A Go etcd member blocks requests meanwhile:'
          : 'Raise --quota-backend-bytes, or delete keys and compact. To see what uses the space:',
        commands: [isDefragEnough ? defragCommand(one.endpoint) : 'etcdctl du --depth 2'],
      },
    ];
  });
  const largest = Math.max(...members.map(({ status }) => status?.dbBytes ?? 0));
  return orPassed(problems, `The largest database file is ${sizeText(largest)}.`);
}

export function compaction({ members, nowMs }: ClusterFacts): Observation[] {
  const all = members.flatMap(({ metrics }) => metrics ?? []);
  if (all.length === 0) return notChecked(NO_METRICS);
  const valuesOf = (name: string): number[] => all.map((metrics) => metrics.value(name) ?? 0);
  const highest = (name: string): number => Math.max(0, ...valuesOf(`etcd_debugging_mvcc_${name}`));
  const compacted = highest('compact_revision');
  const revisions = highest('current_revision') - compacted;
  // A restart resets the time of the last compaction.
  const sinceSeconds =
    highest('db_compaction_last') || Math.min(...valuesOf('process_start_time_seconds'));
  const isOverdue = sinceSeconds > 0 && nowMs / 1000 - sinceSeconds > COMPACTION_AGE_SECONDS;
  const isLong = revisions > HISTORY_REVISIONS + highest('keys_total');
  const message = `Revisions of history: ${revisions}.`;
  if (!isLong || (compacted > 0 && !isOverdue)) return [{ severity: 'ok', message }];
  return [
    {
      severity: 'warning',
      message: `${message} No compaction has ${compacted > 0 ? 'run for two days' : 'ever run'}.`,
      fix: 'Start the members with --auto-compaction-retention 1h. To discard the history now:',
      commands: [compactCommand(members)],
    },
  ];
}

function slowDiskTimes({ metrics, earlierMetrics = metrics }: MemberFacts): string[] {
  if (metrics === undefined) return [];
  return DISK_TIMES.flatMap(({ what, metric, limit }) => {
    const growth = (name: string): number =>
      (metrics.value(name) ?? 0) - (earlierMetrics?.value(name) ?? 0);
    // A long healthy past would hide a disk that has just become slow.
    const recentCount = growth(`${metric}_count`);
    const recent = growth(`${metric}_sum`) / recentCount;
    if (recentCount >= RECENT_DISK_SAMPLES && recent > limit) {
      return `a ${what} now takes ${secondsText(recent)}`;
    }
    const p99 = metrics.quantileAbove(metric, 0.99);
    if (p99 < limit || (metrics.value(`${metric}_count`) ?? 0) < DISK_SAMPLES) return [];
    return `the ${what} p99 since its start exceeds ${secondsText(p99)}`;
  });
}

export function disk({ members }: ClusterFacts): Observation[] {
  if (!members.some(({ metrics }) => metrics)) return notChecked(NO_METRICS);
  const problems = members.flatMap((one): Observation[] => {
    const times = slowDiskTimes(one);
    if (times.length === 0) return [];
    return [
      {
        severity: 'warning',
        member: one.id,
        message: `${labelOf(one)} has a slow disk: ${times.join(', and ')}.`,
        fix: 'Give it a faster or dedicated disk. On a shared one, raise its I/O priority:',
        commands: ['ionice -c2 -n0 -P PROCESS_GROUP'],
      },
    ];
  });
  return orPassed(problems, 'No slow fsync or commit times.');
}
