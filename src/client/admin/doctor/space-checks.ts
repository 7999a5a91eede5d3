// The checks of `diagnose` that concern the quota, and the NOSPACE alarm.
//
// The remedy is the least destructive one that is known to suffice: defragmentation, then a quota
// that another member already has, then compaction, and otherwise a higher quota.

import { sizeText } from '../../../base/quantities.js';
import { RECLAIM_OBSTACLES } from '../../../base/reclaim-obstacles.js';
import {
  defragCommands,
  disarmCommand,
  onHostOf,
  withCommands,
  servingVoters,
  stopCommand,
  urlsOf,
} from './commands.js';
import { consistencyOf } from './consistency.js';
import {
  alarmedIds,
  type ClusterFacts,
  hasLeader,
  type MemberFacts,
  type Observation,
} from './facts.js';
import { labelOf, labelsOf, namesOf, orPassed } from './wording.js';

const QUOTA_WARNING = 0.8;
const QUOTA_CRITICAL = 0.95;
const FRAGMENTED_BYTES = 100_000_000;
/** The default of --max-request-bytes. A write that does not fit raises the alarm again. */
const REQUEST_BYTES = 1_572_864;
/** Upper bounds: the metadata of a record, and file bytes per record byte after defragmentation. */
const RECORD_BYTES = 100;
const PAGE_FACTOR = 2;

const TENANT_REFUSALS = {
  database: {
    severity: 'critical',
    cause: 'the database has reached the 90% of the quota that tenants may use',
    fix: 'Raise --quota-backend-bytes, or see with etcdctl du whether old revisions or current keys fill it. Writes resume when a compaction has freed space.',
  },
  history: {
    severity: 'warning',
    cause: 'little space is left, and the tenants with the most old revisions are refused first',
    fix: 'Writes resume when a compaction has removed those revisions, or with --auto-reclaim within an hour. etcdctl du and etcdctl top show who fills the database. If the history is not needed, run etcdctl compaction. For the future, set a shorter --auto-compaction-retention, or raise --quota-backend-bytes.',
  },
} as const;

type Advice = Pick<Observation, 'fix' | 'commands' | 'isFullOfKeys'>;

/** Whether the advice depends on `usage`, which takes a scan of the database. */
export function needsUsage(members: readonly MemberFacts[]): boolean {
  return alarmedIds(members, 'NOSPACE').length > 0 && members.some(isFull);
}

export function noSpaceAlarm(facts: ClusterFacts): Observation[] {
  const { members } = facts;
  const ids = alarmedIds(members, 'NOSPACE');
  if (ids.length === 0) return [];
  const alarm = {
    severity: 'critical',
    alarm: 'NOSPACE',
    ...(ids.length === 1 && { member: ids[0] }),
    message: `${labelsOf(members, ids)} ${ids.length === 1 ? 'has' : 'have'} a NOSPACE alarm, so the cluster rejects writes.`,
  } as const;
  if (!hasLeader(members)) return [{ ...alarm, fix: 'Restore the quorum, then run doctor again.' }];
  // A compaction would discard what a repair may need, and `alarm disarm` ends every alarm.
  if (consistencyOf(facts).conflicts.length > 0 || alarmedIds(members, 'CORRUPT').length > 0)
    return [{ ...alarm, fix: 'Repair the inconsistency, then run doctor again.' }];
  const { fix, commands = [], ...cause } = remedy(facts, ids);
  const unknown = members.filter(({ status }) => status === undefined);
  const caveat =
    unknown.length > 0
      ? `The size of ${namesOf(unknown)} is unknown; if the alarm returns, run doctor again. `
      : '';
  return [
    {
      ...alarm,
      ...cause,
      fix: `${caveat}${prevention(members)}${fix}`,
      commands: [...commands, disarmCommand(members)],
    },
  ];
}

export function space(facts: ClusterFacts): Observation[] {
  const { members } = facts;
  const hasAlarm = alarmedIds(members, 'NOSPACE').length > 0;
  const problems = members.flatMap((one): Observation[] => {
    if (one.status === undefined) return [];
    if (reclaims(one)) return reclaimObstacles(one);
    const { dbBytes, dbInUseBytes, quotaBytes } = one.status;
    const share = quotaBytes > 0 ? dbBytes / quotaBytes : 0;
    const freeBytes = dbBytes - dbInUseBytes;
    if (share < QUOTA_WARNING && freeBytes < Math.max(FRAGMENTED_BYTES, dbBytes / 2)) return [];
    const ofQuota = share > 0 ? ` (${Math.round(100 * share)}% of its quota)` : '';
    let advice: Advice = { fix: shrinkText([one]), commands: defragCommands(one) };
    if (hasAlarm) advice = { fix: 'Follow the alarms finding.' };
    else if (isFull(one)) advice = raiseQuota(members);
    if (!hasAlarm && share >= QUOTA_WARNING)
      advice = { ...advice, fix: prevention([one]) + advice.fix };
    return [
      {
        severity: share >= QUOTA_CRITICAL ? 'critical' : 'warning',
        member: one.id,
        message: `${labelOf(one)} has a ${sizeText(dbBytes)} database${ofQuota}, of which ${sizeText(freeBytes)} is free.`,
        ...advice,
      },
    ];
  });
  const largest = Math.max(...members.map(({ status }) => status?.dbBytes ?? 0));
  const refusals = hasAlarm ? [] : refusedTenants(members);
  return orPassed([...refusals, ...problems], `The largest database file is ${sizeText(largest)}.`);
}

/** Tenants are refused below the quota, so there is no alarm. */
function refusedTenants(members: readonly MemberFacts[]): Observation[] {
  return Object.entries(TENANT_REFUSALS).flatMap(([reason, { severity, cause, fix }]) => {
    const refusedBy = ({ metrics }: MemberFacts): string[] =>
      (metrics?.active('etcd_tenant_writes_refused') ?? [])
        .filter((labels) => labels.reason === reason)
        .map(({ tenant }) => tenant);
    const tenants = [...new Set(members.flatMap(refusedBy))];
    if (tenants.length === 0) return [];
    const subject = tenants.includes('')
      ? 'one or more tenants, whose names only root sees,'
      : `${tenants.length === 1 ? 'tenant' : 'tenants'} ${tenants.join(', ')}`;
    const refusing = namesOf(members.filter((one) => refusedBy(one).length > 0));
    const message = `The writes of ${subject} are refused by ${refusing}: ${cause}.`;
    return [{ severity, message, fix }];
  });
}

/** Such a member keeps its file near the quota on purpose. */
export function reclaims({ metrics }: MemberFacts): boolean {
  return metrics?.value('etcd_server_reclaim_actions_total') !== undefined;
}

function reclaimObstacles(one: MemberFacts): Observation[] {
  const present = one.metrics?.active('etcd_server_reclaim_obstacle') ?? [];
  return Object.entries(RECLAIM_OBSTACLES)
    .filter(([name]) => present.some(({ reason }) => reason === name))
    .map(([, { cause, remedy }]) => ({
      severity: 'warning',
      member: one.id,
      message: `${labelOf(one)} cannot free enough space with --auto-reclaim: ${cause}.`,
      fix: remedy,
    }));
}

function prevention(members: readonly MemberFacts[]): string {
  const lacking = members.filter((one) => one.isEtcdTs && one.metrics && !reclaims(one));
  return lacking.length > 0
    ? `To keep history from filling the quota in future, add --auto-reclaim to ${namesOf(lacking)}. `
    : '';
}

export function compactCommand(members: readonly MemberFacts[]): string {
  const newest = Math.max(...members.map(({ status }) => status?.revision ?? 0));
  const urls = urlsOf(servingVoters(members));
  return `etcdctl compaction --physical ${newest} --endpoints ${urls} --command-timeout 10m`;
}

function remedy(facts: ClusterFacts, alarmed: readonly string[]): Advice {
  // Learners come last: they cannot be asked to finish a compaction before they are stopped.
  const up = facts.members
    .filter(({ isUp }) => isUp)
    .sort((a, b) => Number(a.isLearner) - Number(b.isLearner));
  // History fills the quota of a member with --auto-reclaim on purpose.
  const copes = (one: MemberFacts): boolean =>
    reclaims(one) && !alarmed.includes(one.id) && reclaimObstacles(one).length === 0;
  if (!up.some((one) => isFull(one) && !copes(one))) {
    const large = up.filter(({ id, status }) =>
      status ? !fits(status.dbBytes, status.quotaBytes) : alarmed.includes(id),
    );
    if (large.length === 0)
      return { fix: 'The databases are below their quotas. Disarm the alarm:' };
    return { fix: shrinkText(large), commands: large.flatMap(defragCommands) };
  }
  const compacted = compactedBytes(facts);
  const isEnough = up.every(({ status }) => !status || fits(compacted, status.quotaBytes));
  if (!isEnough || sufficientQuota(up) !== undefined) {
    const { fix, commands } = raiseQuota(up);
    const reason = isEnough
      ? ''
      : `Compaction is not known to free enough${facts.usage ? `: the current keys take ${sizeText(facts.usage.liveBytes)}` : ''}. `;
    const isFullOfKeys = !isEnough && facts.usage !== undefined;
    return { fix: `${reason}${fix}`, commands, ...(isFullOfKeys && { isFullOfKeys }) };
  }
  return {
    fix: `Old revisions fill the database. Discard them, unless you prefer to raise --quota-backend-bytes. ${shrinkText(up)}`,
    commands: [compactCommand(up), ...up.flatMap(defragCommands)],
  };
}

function shrinkText(members: readonly MemberFacts[]): string {
  const isOffline = members.some((one) => defragCommands(one).length > 1);
  const placeholder = isOffline ? ' DATA_DIR is the data directory.' : '';
  return `Shrink the file.${placeholder} A Go etcd member blocks requests meanwhile:`;
}

function raiseQuota(members: readonly MemberFacts[]): Advice {
  const sizes = members.flatMap(({ status }) =>
    status ? [status.dbBytes, status.quotaBytes] : [],
  );
  const quota = sufficientQuota(members) ?? 2 * Math.max(...sizes);
  const restart = (member: MemberFacts): string[] => {
    const role = member.isReadReplica ? ' --read-replica' : '';
    const start = onHostOf(member, `etcd FLAGS --quota-backend-bytes ${quota}${role}`);
    return [stopCommand(member), start];
  };
  const below = members.filter(
    ({ status }) => status && status.quotaBytes > 0 && status.quotaBytes < quota,
  );
  return withCommands(
    `Raise the quota to ${sizeText(quota)} if the disks allow it, and keep the flag on every member. Or find keys to delete with etcdctl du, and compact.`,
    below.flatMap(restart),
  );
}

/** The highest quota among the members, if every file fits it. */
function sufficientQuota(members: readonly MemberFacts[]): number | undefined {
  const statuses = members.flatMap(({ status }) => status ?? []);
  const quota = Math.max(...statuses.map(({ quotaBytes }) => quotaBytes));
  return quota > 0 && statuses.every(({ dbBytes }) => fits(dbBytes, quota)) ? quota : undefined;
}

/** An upper estimate of the file after a compaction and a defragmentation. */
function compactedBytes({ members, usage }: ClusterFacts): number {
  const inUse = Math.max(...members.map(({ status }) => status?.dbInUseBytes ?? 0));
  const revision = Math.max(...members.map(({ status }) => status?.revision ?? 0));
  const isCompacted = members.some(
    ({ metrics }) => metrics?.value('etcd_debugging_mvcc_compact_revision') === revision,
  );
  if (usage === undefined || usage.historyBytes === 0 || isCompacted) return inUse;
  const live = PAGE_FACTOR * (usage.liveBytes + RECORD_BYTES * usage.keys);
  return Math.min(live, inUse - (usage.historyBytes ?? 0));
}

/** Defragmentation alone would not help. */
function isFull({ status }: MemberFacts): boolean {
  return status !== undefined && !fits(status.dbInUseBytes, status.quotaBytes);
}

function fits(bytes: number, quotaBytes: number): boolean {
  const roomForRequest = Math.max(quotaBytes / 2, quotaBytes - REQUEST_BYTES);
  return quotaBytes <= 0 || bytes < Math.min(QUOTA_WARNING * quotaBytes, roomForRequest);
}
