// The checks of `diagnose` that concern the members: quorum, lag and versions.

import { QUORUM_LOSS_SECTION } from '../../../base/operator-advice.js';
import { firstStartCommand, servingVoters, startCommand, urlsOf } from './commands.js';
import {
  type ClusterFacts,
  hasLeader as isLed,
  type MemberFacts,
  type Observation,
  releaseOf,
  stalledParts,
} from './facts.js';
import { labelOf, notChecked, orPassed } from './wording.js';

const LAG_ENTRIES = 100;
/** The default of --read-replica-max-lag. */
const REPLICA_LAG_SECONDS = 5;
const STATUS = 'etcdctl endpoint status --cluster -w table';

export function quorum({ members }: ClusterFacts): Observation[] {
  const hasLeader = isLed(members);
  return [
    margin(members, hasLeader),
    ...members.flatMap((one) => contact(one, members, hasLeader)),
  ];
}

function margin(members: readonly MemberFacts[], hasLeader: boolean): Observation {
  const voters = members.filter(({ isLearner }) => !isLearner);
  const working = voters.filter((one) => stalledParts(one).length === 0);
  const up = working.filter(
    ({ isUp, status }) => isUp && !(hasLeader && status?.hasLeader === false),
  );
  const needed = Math.floor(voters.length / 2) + 1;
  const spare = up.length - needed;
  const count = `${up.length} of ${voters.length} voters up, ${needed} needed`;
  const starts = voters
    .filter((one) => !one.isUp && !isUntrusted(one))
    .map((one) => firstStartCommand(one, members) ?? startCommand(one));
  if (working.length < voters.length && spare <= 0) {
    return {
      severity: 'critical',
      message: `${count}, not counting those with a stalled disk; ${spare < 0 ? 'writes fail' : 'the next failure stops the cluster'}.`,
      fix: 'Follow the disk finding.',
    };
  }
  if (!hasLeader && spare < 0) {
    // With authentication, the member list needs a quorum.
    const mayBeNew = voters.some(({ isUp, peerUrls }) => !isUp && !peerUrls?.length);
    const added = '. One that has never started needs the flags that "member add" printed instead';
    return {
      severity: 'critical',
      message: `No quorum: ${count}.`,
      fix: `Start or reconnect the missing members with their data, which loses nothing (if that is impossible, ${QUORUM_LOSS_SECTION})${mayBeNew ? added : ''}:`,
      commands: starts,
    };
  }
  if (!hasLeader || spare < 0) {
    return {
      severity: 'critical',
      message: `${hasLeader ? 'The quorum cannot be confirmed' : 'No leader'}: ${count}.`,
      fix: 'An election may be in progress. If this persists, check the peer network and the disks:',
      commands: ['etcdctl doctor'],
    };
  }
  if (spare > 0) return { severity: 'ok', message: `${count}; ${spare} more may fail.` };
  const message = `${count}; the next failure stops the cluster.`;
  if (up.length < voters.length) {
    return {
      severity: 'critical',
      message,
      fix: 'Start or reconnect the missing members with their data:',
      commands: starts.length > 0 ? starts : ['etcdctl member list'],
    };
  }
  return {
    severity: voters.length === 1 ? 'info' : 'warning',
    message,
    fix: `For fault tolerance, run three voters, with URLs that the other hosts can reach. FLAGS give each new one its own name, URLs and data directory; --join may need --join-user and TLS flags:`,
    commands: Array(3 - voters.length).fill(
      `etcd FLAGS --join ${urlsOf(servingVoters(voters))}  # on a new host`,
    ),
  };
}

function contact(
  facts: MemberFacts,
  all: readonly MemberFacts[],
  hasLeader: boolean,
): Observation[] {
  const { id: member, isUp, error, status, sharedUrls } = facts;
  const warn = (text: string, fix: string, command: string): Observation[] => [
    {
      severity: 'warning',
      member,
      message: `${labelOf(facts)} ${text}.`,
      fix,
      commands: [command],
    },
  ];
  if (isUntrusted(facts)) {
    const fix =
      "Its certificate is from a CA that this client does not trust. Run doctor with --certs-dir or --cacert and the current CA file, or copy the member's current certificate to it:";
    return warn(`is running but could not be checked: ${error}`, fix, 'etcdctl member list');
  }
  if (!isUp) {
    const text = `is unreachable${error ? `: ${error}` : ''}`;
    const firstStart = firstStartCommand(facts, all);
    if (firstStart !== undefined) {
      const fix =
        'It was added, but has never joined. After etcdctl member join, start it as usual. Otherwise FLAGS set its NAME, URLs and data directory, and include no --join:';
      return warn(text, fix, firstStart);
    }
    // Silence does not show that its data is lost. A replacement needs a quorum.
    const replace = hasLeader
      ? ' If its log says that its data is damaged or of another history, or the data is lost, first run etcdctl member join on its data directory. That keeps the old files, which may have writes that the others lack.'
      : '';
    return warn(text, `Start it, but only with its data.${replace}`, startCommand(facts));
  }
  if (stalledParts(facts).length > 0) return [];
  if (sharedUrls !== undefined) {
    return [
      {
        severity: 'info',
        member,
        message: `Not checked: the status and metrics of ${labelOf(facts)}. It is connected to its peers, but several members advertise its client URL ${sharedUrls.join()}.`,
        fix: 'Run doctor on its host, or add a URL at which it is reachable to --endpoints.',
      },
    ];
  }
  if (error !== undefined) {
    const fix = /^https:.*(ECONNRESET|EPIPE|remote error: tls)/.test(error)
      ? "It may have rejected this client's certificate, and its log says why. Check its ca.crt and ca.crl, or the files that --trusted-ca-file and --client-crl-file name:"
      : 'Check its --advertise-client-urls, or add a reachable URL to --endpoints:';
    return warn(
      `is connected to its peers but did not respond: ${error}`,
      fix,
      'etcdctl member list',
    );
  }
  if (!hasLeader || status?.hasLeader !== false) return [];
  return warn(
    'is cut off from the leader',
    'Check the network between these peer URLs:',
    'etcdctl member list',
  );
}

/** Something serves TLS at its client URL, so starting or replacing the member would not help. */
function isUntrusted({ error }: MemberFacts): boolean {
  return error?.includes('unknown authority') === true;
}

export function lag({ members }: ClusterFacts): Observation[] {
  const problems = members.flatMap((one): Observation[] => {
    const text = lagText(one);
    if (text === undefined) return [];
    return [
      {
        severity: 'warning',
        member: one.id,
        message: `${labelOf(one)} ${text}.`,
        fix: 'If it does not catch up, check its disk, CPU and peer network:',
        commands: [STATUS],
      },
    ];
  });
  if (problems.length === 0 && members.every(({ lagEntries }) => lagEntries === undefined)) {
    return notChecked("the members' progress is unknown");
  }
  return orPassed(problems, 'The reachable members are up to date.');
}

function lagText(member: MemberFacts): string | undefined {
  const { lagEntries = 0, metrics, status, earlierStatus } = member;
  const seconds = metrics?.value('etcd_server_read_replica_lag_seconds') ?? 0;
  if (seconds >= REPLICA_LAG_SECONDS)
    return `is a read replica that has been cut off or behind for ${Math.floor(seconds)}s`;
  if (lagEntries >= LAG_ENTRIES) return `is ${lagEntries} entries behind`;
  // In a quiet cluster, a member that is stuck takes long to fall that far behind.
  const isStuck = status?.hasLeader && status.appliedIndex === earlierStatus?.appliedIndex;
  return lagEntries > 0 && isStuck ? 'is behind, and has stopped applying entries' : undefined;
}

export function versions({ members }: ClusterFacts): Observation[] {
  const all = members.flatMap(({ status, version }) => status?.version || version || []);
  const distinct = [...new Set(all)].sort();
  const releases = [...new Set(members.flatMap(({ metrics }) => releaseOf(metrics) ?? []))].sort();
  const runners = releases.map((release) => {
    const named = members.filter(({ metrics }) => releaseOf(metrics) === release);
    const names =
      named.length === members.length ? ['all'] : named.map(({ id, name }) => name || id);
    return ` etcd-ts ${release} on ${names.join(', ')}.`;
  });
  const message = `Members run ${distinct.join(', ')}.${runners.join('')}`;
  if (distinct.length === 1) return [{ severity: releases.length > 1 ? 'info' : 'ok', message }];
  const minors = new Set(all.map((version) => version.split('.', 2).join('.')));
  const fix = 'Finish the upgrade, one member at a time. To find the older members:';
  return [{ severity: minors.size > 1 ? 'warning' : 'info', message, fix, commands: [STATUS] }];
}
