// What to do if a lost quorum cannot be brought back: continue from the survivor or the archive
// that has the most of the cluster's log. Where they cannot be ordered, the operator must choose.

import { jsonTime } from '../../../wire/http-text.js';
import {
  initialClusterOf,
  JOIN_CREDENTIALS,
  moveAsideCommand,
  onHostOf,
  PLACEHOLDERS,
  peerUrlsOf,
  rejoinCommands,
  stopCommand,
  urlsOf,
} from './commands.js';
import { canShareHistory, consistencyOf, type Position } from './consistency.js';
import {
  alarmedIds,
  type ArchiveFacts,
  type ClusterFacts,
  hasLeader,
  type MemberFacts,
  type MemberStatus,
  type Observation,
  type Step,
} from './facts.js';
import { namesOf, RECOVERY_PAGE, shellWord } from './wording.js';

type Source = Pick<ArchiveFacts, 'url' | 'timeline' | 'keyFile' | 'timeMs'>;
type Survivor = MemberFacts & { readonly status: MemberStatus };

export const CONDITION =
  'Only if the missing members are lost for good, and will never start with their data again';
const CONFIRMATION: Step = {
  text: 'Continue only if the missing members are lost for good, and will never start with their data again.',
  commands: [],
};
/** The missing members' WALs may have acknowledged writes that no survivor has. */
const LOSSLESS = `If a missing member has only a damaged database, first copy a survivor's, which loses nothing: see "Most members are damaged" in ${RECOVERY_PAGE}.`;
/** Above any number of writes that watchers may have seen after the archive's end. */
const REVISION_BUMP = 1_000_000_000;

export function recovery(facts: ClusterFacts): Observation[] {
  const { members } = facts;
  const voters = members.filter(({ isLearner }) => !isLearner);
  if (hasLeader(members) || 2 * voters.filter(({ isUp }) => isUp).length > voters.length) return [];
  const survivors = members
    .filter((member): member is Survivor => member.status !== undefined)
    .sort(
      (a, b) =>
        b.status.committedIndex - a.status.committedIndex ||
        (walLagOf(a) ?? Number.MAX_VALUE) - (walLagOf(b) ?? Number.MAX_VALUE) ||
        Number(a.isLearner) - Number(b.isLearner),
    );
  const archive = facts.archive ?? archiveInMetrics(members);
  if (survivors.length === 0 && archive === undefined) return [];
  const message = [
    ...survivors.map((one) => `Member ${namesOf([one])} has ${positionText(one.status)}.`),
    archiveText(archive),
    ...(survivors.length > 0 ? [LOSSLESS] : []),
  ].join(' ');
  const doubt = doubtOf(facts, survivors, archive);
  if (doubt !== undefined) {
    const fix = `It is unknown which copy loses least: ${doubt}. ${RECOVERY_PAGE} describes how to choose.`;
    return [{ severity: 'info', message, fix }];
  }
  const [best] = survivors;
  const isArchiveAhead =
    typeof archive === 'object' && archive.appliedIndex > best.status.committedIndex;
  const advice = isArchiveAhead ? restore(survivors, archive) : force(survivors, archive);
  return [{ severity: 'info', message, ...advice }];
}

/** A string says why the state of a configured backup is unknown. */
function archiveInMetrics(members: readonly MemberFacts[]): ArchiveFacts | string | undefined {
  const known = members.flatMap(({ metrics }): ArchiveFacts[] => {
    const value = (name: string): number => metrics?.value(`etcd_backup_restorable_${name}`) ?? 0;
    const [info] = metrics?.active('etcd_backup_restorable_info') ?? [];
    if (!info?.url || !info.timeline || value('index') === 0) return [];
    const url = info.url.replace(/\\(.)/g, (_, letter) => (letter === 'n' ? '\n' : letter));
    const position = { appliedIndex: value('index'), revision: value('revision') };
    const timeMs = 1000 * value('timestamp_seconds');
    return [{ url, timeline: info.timeline, ...position, timeMs, isReported: true }];
  });
  if (new Set(known.map(({ timeline }) => timeline)).size > 1)
    return 'the members report different timelines; run etcdctl doctor with --backup-url';
  if (known.length > 0) return known.sort((a, b) => b.appliedIndex - a.appliedIndex)[0];
  const isConfigured = members.some(({ metrics }) => metrics?.samples('etcd_backup_active').length);
  return isConfigured
    ? 'no member knows what is restorable; run etcdctl doctor with --backup-url'
    : undefined;
}

/**
 * A restart loses these entries, although the member's status includes them. Undefined if that is
 * unknown. Only etcd-ts, which reports 3.7 or later, applies ahead of its WAL, and then has the metric.
 */
function walLagOf({ metrics, status }: Survivor): number | undefined {
  if (metrics === undefined) return /^3\.[0-6]\./.test(status.version) ? 0 : undefined;
  return metrics.value('etcd_server_wal_lag_entries') ?? 0;
}

function positionText({ revision, appliedIndex }: Position): string {
  return `revision ${revision} (index ${appliedIndex})`;
}

function archiveText(archive: ArchiveFacts | string | undefined): string {
  if (archive === undefined)
    return 'No survivor reports a backup, but a lost member may have uploaded a newer one.';
  if (typeof archive === 'string') return `The state of the backup is unknown: ${archive}.`;
  const source = archive.isReported ? ', as the members last saw it' : '';
  return `The backup has ${positionText(archive)} of ${jsonTime(archive.timeMs * 1000)}${source}.`;
}

function doubtOf(
  facts: ClusterFacts,
  survivors: readonly Survivor[],
  archive: ArchiveFacts | string | undefined,
): string | undefined {
  const { members, clusterId, foreignEndpoints = [] } = facts;
  const [best] = survivors;
  if (best === undefined) return 'no member responded, and their disks may have newer data';
  if (foreignEndpoints.length > 0)
    return `another history waits at ${foreignEndpoints.join(', ')}. If you restored it on purpose, stop ${namesOf(survivors)}: it then starts without their newer writes`;
  const silent = members.filter(({ isUp, status }) => isUp && status === undefined);
  if (silent.length > 0) return `${namesOf(silent)} is running but reported no status`;
  const isOrdered = survivors.every(({ status }) => canShareHistory(status, best.status));
  if (!isOrdered || consistencyOf(facts).conflicts.length > 0)
    return 'the survivors have different data';
  if (alarmedIds(members, 'CORRUPT').length > 0) return 'a survivor may be damaged';
  const walLag = walLagOf(best);
  if (walLag !== undefined && walLag > 0)
    return `the disk of ${namesOf([best])} lacks its latest entries`;
  if (typeof archive === 'string') return 'the backup may be newer than every survivor';
  if (archive !== undefined) {
    const isOurs = clusterId === undefined || archive.timeline.split('-')[2] === clusterId;
    if (!isOurs || !canShareHistory(archive, best.status))
      return `timeline ${archive.timeline} is of another history; run etcdctl doctor with --backup-url and --timeline to select one`;
    if (archive.appliedIndex > best.status.committedIndex) return undefined;
  }
  if (walLag === undefined)
    return `the metrics of ${namesOf([best])} are unreadable, so its disk may lack its latest entries (see etcd_server_wal_lag_entries)`;
  return best.isLearner && !best.isEtcdTs
    ? `${namesOf([best])} is the most recent, but Go etcd cannot force a learner; restore its snapshot`
    : undefined;
}

function force(
  survivors: readonly Survivor[],
  archive: ArchiveFacts | string | undefined,
): Partial<Observation> {
  const [best] = survivors;
  const known = typeof archive === 'object' ? archive : undefined;
  let check = 'If there is a backup, first run etcdctl doctor with --backup-url. ';
  if (known?.isReported)
    check = `First run etcdctl doctor with --backup-url ${shellWord(known.url)}. `;
  else if (known !== undefined) check = '';
  const name = namesOf([best]);
  const steps = forceSteps(survivors);
  const comparison = {
    text: 'If there is a backup, it may be newer: run etcdctl doctor with --backup-url, and follow its advice instead.',
    commands: [
      `etcdctl doctor --endpoints ${urlsOf(survivors)} --backup-url ${shellWord(known?.url ?? 'URL')}`,
    ],
  };
  return {
    member: best.id,
    fix: `${check}${CONDITION}, continue from ${name}, which loses least. Drop --force-new-cluster after this start. ${PLACEHOLDERS}; ${JOIN_CREDENTIALS}:`,
    commands: steps.flatMap(({ commands }) => commands),
    steps: [CONFIRMATION, ...(check ? [comparison] : []), ...steps],
  };
}

/** Continues from the first of them. */
export function forceSteps(survivors: readonly MemberFacts[]): Step[] {
  const [best, ...others] = survivors;
  const name = namesOf([best]);
  return [
    // Members that wait for the best one would elect a leader while it is down.
    { text: 'Stop the surviving members.', commands: [...others, best].map(stopCommand) },
    {
      text: `Copy the data of member ${name}.`,
      commands: [onHostOf(best, `cp -a DATA_DIR DATA_DIR.${best.id}.copy`)],
    },
    {
      text: 'Delete the record of an earlier forced start, if there is one.',
      commands: [onHostOf(best, 'rm -f DATA_DIR/member/forced')],
    },
    {
      text: `Start member ${name} as a new cluster. Drop --force-new-cluster after this start.`,
      commands: [onHostOf(best, 'etcd FLAGS --force-new-cluster')],
    },
    ...rejoinSteps(rejoinCommands(others, [best], urlsOf([best]))),
  ];
}

function restore(survivors: readonly Survivor[], archive: ArchiveFacts): Partial<Observation> {
  const advice = restoreAdvice(
    `${CONDITION}, restore the backup, which loses least`,
    survivors,
    archive,
  );
  return { ...advice, steps: [CONFIRMATION, ...restoreSteps(survivors, archive)] };
}

function rejoinSteps(commands: readonly string[]): Step[] {
  const text = `Add the other survivors again, without their data; ${JOIN_CREDENTIALS}.`;
  return commands.length === 0 ? [] : [{ text, commands }];
}

/** Replaces the cluster of `survivors` with a restored one. Their data is only moved aside. */
export function restoreAdvice(
  introduction: string,
  survivors: readonly MemberFacts[],
  archive: Source,
): Pick<Observation, 'fix' | 'commands'> {
  return {
    fix: `${introduction}. ${verificationText(archive)}. ${PLACEHOLDERS}; ${JOIN_CREDENTIALS}:`,
    commands: restoreSteps(survivors, archive).flatMap(({ commands }) => commands),
  };
}

function verificationText({ keyFile }: Source): string {
  return `Stop if it does not verify, unless the latest state can still be restored${keyFile ? '' : '; an encrypted one needs --backup-key-file'}`;
}

function restoreSteps(survivors: readonly MemberFacts[], archive: Source): Step[] {
  const first = survivors.find(({ isLearner }) => !isLearner) ?? survivors[0];
  const others = survivors.filter((member) => member !== first);
  const named = { ...first, name: first.name || 'NAME' };
  const key = archive.keyFile ? ` --backup-key-file ${shellWord(archive.keyFile)}` : '';
  const source = `${shellWord(archive.url)} --timeline ${shellWord(archive.timeline)}${key}`;
  const identity = [
    `--name ${shellWord(named.name)}`,
    `--initial-cluster ${initialClusterOf([named])}`,
    `--initial-advertise-peer-urls ${shellWord(peerUrlsOf(first).join())}`,
    // New IDs keep a returning member out.
    `--initial-cluster-token restored-${Math.round(archive.timeMs)}`,
  ].join(' ');
  const bump = `--bump-revision ${REVISION_BUMP} --mark-compacted`;
  const restoration = `etcdutl backup restore ${source} --data-dir DATA_DIR ${identity} ${bump}`;
  return [
    {
      text: `Verify the backup. ${verificationText(archive)}.`,
      commands: [onHostOf(first, `etcdutl backup verify ${source}`)],
    },
    { text: 'Stop the surviving members.', commands: survivors.map(stopCommand) },
    {
      text: 'Move the old data aside, and restore the backup.',
      commands: [moveAsideCommand(first), onHostOf(first, restoration)],
    },
    { text: 'Start the restored member.', commands: [onHostOf(first, 'etcd FLAGS')] },
    ...rejoinSteps(rejoinCommands(others, [named], urlsOf([first]))),
  ];
}
