// What the log tells of a start: where the member listens, every setting that it runs with, and
// that it serves. Scripts and test harnesses wait for these lines, so their words are etcd's.
// Source: etcd server/embed/{etcd,serve}.go.

import { join } from 'node:path';
import type { LogFields, Logger } from '../../base/log.js';
import { durationText } from '../../base/quantities.js';
import { hex, type MemberId } from '../../base/units.js';
import { RELEASE, SERVER_VERSION, versionText } from '../../base/version.js';
import { initialClusterText } from '../../cluster/initial-cluster.js';
import { GATES_STANDARD } from '../../config/feature-gates.js';
import type { MemberOptions } from '../../config/member-options.js';
import { MEMORY_LIMIT_BYTES_MIN } from '../../config/memory-budgets.js';
import { effectiveQuotaBytes } from '../../server/state/quota.js';
import { secureUrl } from '../../config/listen-addresses.js';
import type { Settings } from '../../config/settings.js';

const SECURE = 'serving client traffic securely';
const INSECURE = 'serving client traffic insecurely; this is strongly discouraged!';

export function logStart(log: Logger, { member, listener, urls }: Settings): void {
  const clientUrls = [...urls.client, ...urls.http];
  if (member.memoryLimitBytes < MEMORY_LIMIT_BYTES_MIN) {
    log.warn(
      'the memory limit is too low, so the kernel may kill this member under load; raise it',
      {
        'memory-limit-bytes': member.memoryLimitBytes,
        'minimum-bytes': MEMORY_LIMIT_BYTES_MIN,
      },
    );
  }
  log.info('configuring peer listeners', { 'listen-peer-urls': urls.peer });
  log.info('configuring client listeners', { 'listen-client-urls': clientUrls });
  log.info('starting an etcd server', {
    'etcd-version': versionText(SERVER_VERSION),
    'etcd-ts-release': RELEASE,
    'node-version': process.version,
    os: process.platform,
    arch: process.arch,
    name: member.name,
    'data-dir': member.dataDir,
    'wal-dir': member.walDir ?? '',
    'wal-dir-dedicated': member.walDir ?? '',
    'member-dir': join(member.dataDir, 'member'),
    'force-new-cluster': member.forceNewCluster,
    ...raftFields(member),
    'initial-advertise-peer-urls': member.advertisePeerUrls,
    'listen-peer-urls': urls.peer,
    'advertise-client-urls': member.advertiseClientUrls,
    'listen-client-urls': clientUrls,
    'listen-metrics-urls': urls.metrics,
    cors: listener.http?.corsOrigins ?? [],
    'host-whitelist': listener.http?.hostWhitelist ?? [],
    'initial-cluster': initialClusterText(member.initialCluster),
    'initial-cluster-state': member.initialClusterState,
    'initial-cluster-token': member.initialClusterToken,
    'quota-backend-bytes': effectiveQuotaBytes(member.quotaBackendBytes) ?? -1,
    'max-request-bytes': member.requestBytesMax,
    'max-concurrent-streams': listener.concurrentStreamsMax,
    'pre-vote': member.preVote,
    'feature-gates': gatesText(member),
    ...upkeepFields(member),
    ...discoveryFields(member),
    'v2-deprecation': 'write-only',
  });
}

function raftFields(member: MemberOptions): LogFields {
  return {
    'heartbeat-interval': durationOf(member.heartbeatIntervalMs),
    'election-timeout': durationOf(member.electionTimeoutMs),
    'initial-election-tick-advance': member.initialElectionTickAdvance,
    'snapshot-count': member.snapshotCount,
    'max-wals': member.walsMax,
    'max-snapshots': member.snapshotsMax,
    'snapshot-catchup-entries': member.snapshotCatchupEntries,
  };
}

function upkeepFields(member: MemberOptions): LogFields {
  const { retention } = member;
  const isPeriodic = retention?.kind !== 'revision';
  const period = durationOf(isPeriodic ? (retention?.periodMs ?? 0) : 0);
  return {
    'initial-corrupt-check': member.featureGates.InitialCorruptCheck,
    'corrupt-check-time-interval': durationOf(member.corruptCheckMs),
    'compact-check-time-interval': durationOf(member.compactHashCheckMs),
    'auto-compaction-mode': isPeriodic ? 'periodic' : 'revision',
    'auto-compaction-retention': isPeriodic ? period : `${retention.revisions}`,
    'auto-compaction-interval': period,
    'downgrade-check-interval': durationOf(member.downgradeCheckMs),
    'max-learners': member.learnersMax,
  };
}

function discoveryFields({ discovery }: MemberOptions): LogFields {
  if (discovery === undefined) return {};
  if (discovery.kind === 'srv') return { 'discovery-srv': discovery.domain };
  const { token, endpoints } = discovery;
  return { 'discovery-token': token, 'discovery-endpoints': endpoints.join(',') };
}

function durationOf(ms: number): string {
  return durationText(ms * 1000);
}

/** Those that are not as they come. */
function gatesText({ featureGates }: MemberOptions): string {
  const changed = Object.entries(featureGates).filter(
    ([name, isOn]) => isOn !== GATES_STANDARD[name as keyof typeof GATES_STANDARD],
  );
  return changed.map(([name, isOn]) => `${name}=${isOn}`).join(',');
}

export function logReady(log: Logger, settings: Settings, localId: MemberId): void {
  const { member, urls } = settings;
  const { peer, client, http, metrics } = urls;
  log.info('now serving peer/client/metrics', {
    'local-member-id': hex(localId),
    'initial-advertise-peer-urls': member.advertisePeerUrls,
    'listen-peer-urls': peer,
    'advertise-client-urls': member.advertiseClientUrls,
    'listen-client-urls': [...client, ...http],
    'listen-metrics-urls': metrics,
  });
  for (const url of peer) log.info('serving peer traffic', { address: hostOf(url) });
  for (const address of metrics) log.info('serving metrics', { address });
  const serving = (all: readonly string[], traffic: string): void => {
    for (const url of all) {
      log.info('ready to serve client requests');
      const isSecure = secureUrl([url]) !== undefined;
      log.info(isSecure ? SECURE : INSECURE, { traffic, address: hostOf(url) });
    }
  };
  serving(client, http.length === 0 ? 'grpc+http' : 'grpc');
  serving(http, 'http');
}

function hostOf(url: string): string {
  return url.replace(/^\w+:\/\//, '');
}
