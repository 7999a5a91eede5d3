// The checks of `diagnose` that concern the data: alarms, compaction and disks.

import { AUDIT_WAITING_BYTES_MAX } from '../../../base/limits.js';
import { corruptAlarm } from './consistency-checks.js';
import { consistencyOf } from './consistency.js';
import { onHostOf } from './commands.js';
import {
  type ClusterFacts,
  hasLeader,
  type MemberFacts,
  type Observation,
  stalledParts,
} from './facts.js';
import { compactCommand, noSpaceAlarm, reclaims } from './space-checks.js';
import { labelOf, NO_METRICS, notChecked, orPassed, secondsText } from './wording.js';

const HISTORY_REVISIONS = 10_000;
const COMPACTION_AGE_SECONDS = 2 * 86_400;
/**
 * The limits are bucket bounds. A mean needs `samples` recent operations. Steady small writes are
 * committed once a second, so doctor's window of a second rarely holds two commits.
 */
const DISK_TIMES = [
  { what: 'WAL fsync', metric: 'etcd_disk_wal_fsync_duration_seconds', limit: 0.064, samples: 2 },
  {
    what: 'backend commit',
    metric: 'etcd_disk_backend_commit_duration_seconds',
    limit: 0.256,
    samples: 1,
  },
];
/** Fewer have no meaningful p99. */
const DISK_SAMPLES = 100;
const AUDIT_BACKLOG_BYTES = 1_048_576;

export function alarms(facts: ClusterFacts): Observation[] {
  return orPassed([...corruptAlarm(facts), ...noSpaceAlarm(facts)], 'No alarm is active.');
}

export function compaction(facts: ClusterFacts): Observation[] {
  const { members, nowMs } = facts;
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
  if (!isLong || members.some(reclaims) || (compacted > 0 && !isOverdue))
    return [{ severity: 'ok', message }];
  // The history may be needed to repair an incident, and the NOSPACE advice has its own compaction.
  const isCalm =
    hasLeader(members) &&
    members.every(({ status }) => !status?.alarms.length) &&
    consistencyOf(facts).conflicts.length === 0;
  const fix = 'Start the members with --auto-compaction-retention 1h';
  return [
    {
      severity: 'warning',
      message: `${message} No compaction has ${compacted > 0 ? 'run for two days' : 'ever run'}.`,
      ...(isCalm
        ? { fix: `${fix}. To discard the history now:`, commands: [compactCommand(members)] }
        : { fix: `${fix}, once the critical findings are resolved.` }),
    },
  ];
}

/** The times since the start only lower the evidence that the present needs. */
function slowDiskTimes({
  metrics,
  earlierMetrics = metrics,
}: MemberFacts): Record<'now' | 'past', string[]> {
  const times: Record<'now' | 'past', string[]> = { now: [], past: [] };
  if (metrics === undefined) return times;
  for (const { what, metric, limit, samples } of DISK_TIMES) {
    const growth = (name: string): number =>
      (metrics.value(name) ?? 0) - (earlierMetrics?.value(name) ?? 0);
    const recentCount = growth(`${metric}_count`);
    const mean = growth(`${metric}_sum`) / recentCount;
    const p99 = metrics.quantileAbove(metric, 0.99);
    const wasSlow = p99 >= limit && (metrics.value(`${metric}_count`) ?? 0) >= DISK_SAMPLES;
    const recentP99 = metrics.quantileAbove(metric, 0.99, earlierMetrics);
    if (recentCount >= samples && mean > limit)
      times.now.push(`a ${what} now takes ${secondsText(mean)}`);
    else if (recentP99 >= limit && recentCount >= (wasSlow ? 1 : DISK_SAMPLES))
      times.now.push(`the ${what} p99 now exceeds ${secondsText(recentP99)}`);
    else if (wasSlow)
      times.past.push(`the ${what} p99 since its start exceeds ${secondsText(p99)}`);
  }
  return times;
}

export function disk({ members }: ClusterFacts): Observation[] {
  if (!members.some(({ metrics }) => metrics)) return notChecked(NO_METRICS);
  const problems = members.flatMap((one): Observation[] => {
    const stalled = stalledParts(one).join(' and ');
    if (stalled !== '') {
      const message = `${labelOf(one)} has a stalled disk: writes to its ${stalled} hang or cannot keep up.`;
      const fix =
        'It catches up by itself when the disk recovers. If the disk is lost, replace the member. Check its volume and the kernel log:';
      return [
        {
          severity: 'critical',
          member: one.id,
          message,
          fix,
          commands: [onHostOf(one, 'dmesg | tail')],
        },
      ];
    }
    const { now, past } = slowDiskTimes(one);
    if (now.length === 0) {
      const message = `${labelOf(one)} completed no slow write during this check, but ${past.join(', and ')}.`;
      return past.length === 0 ? [] : [{ severity: 'info', member: one.id, message }];
    }
    return [
      {
        severity: 'warning',
        member: one.id,
        message: `${labelOf(one)} has a slow disk: ${now.join(', and ')}.`,
        fix: 'Overload also raises these times, so check etcdctl top first. Otherwise give it a faster or dedicated disk. On a shared one, raise its I/O priority:',
        commands: [onHostOf(one, 'ionice -c2 -n0 -p $(ls /proc/PROCESS_ID/task)')],
      },
    ];
  });
  return orPassed(
    [...problems, ...members.flatMap(auditBacklog)],
    'No slow fsync or commit times.',
  );
}

/** A pipe's reader is often a little behind. */
function auditBacklog(one: MemberFacts): Observation[] {
  const waitingBytes = one.metrics?.value('etcd_server_audit_log_waiting_bytes') ?? 0;
  if (waitingBytes < AUDIT_BACKLOG_BYTES) return [];
  const isFull = waitingBytes >= AUDIT_WAITING_BYTES_MAX;
  const effect = isFull
    ? 'it refuses changes'
    : `at ${mebibytes(AUDIT_WAITING_BYTES_MAX)} it will refuse changes`;
  return [
    {
      severity: isFull ? 'critical' : 'warning',
      member: one.id,
      message: `${labelOf(one)} cannot write its audit log: ${mebibytes(waitingBytes)} of lines wait, and ${effect}.`,
      fix: 'Free disk space for --audit-log, or restart the reader of its pipe. A restart of the member loses the waiting lines.',
    },
  ];
}

function mebibytes(bytes: number): string {
  return `${Math.floor(bytes / 1_048_576)} MiB`;
}
