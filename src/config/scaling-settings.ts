// Validates and reads --initial-cluster-wait, and the --join and --read-replica flags.

import { JOIN_ADVICE } from '../base/operator-advice.js';
import { parseEndpoint } from '../client/calls/endpoint.js';
import { accountOf } from './cluster-settings.js';
import type { JoinOptions, MemberOptions, ReadReplicaOptions } from './member-options.js';
import type { OptionReader } from './option-reader.js';
import { SCALING_OPTIONS } from './options-scaling.js';

/** In election timeouts. A smaller limit would disconnect clients during every election. */
const LAG_DEFAULT = 5;
const LAG_MIN = 3;
const FEATURES = ['join', 'read-replica'] as const;

export function scalingError(read: OptionReader): string | undefined {
  const isOn = { join: read.text('join') !== '', 'read-replica': read.boolean('read-replica') };
  for (const { name, type, standard } of SCALING_OPTIONS) {
    const feature = FEATURES.find((prefix) => name.startsWith(prefix));
    const isSet = type === 'bool' ? read.boolean(name) : read.text(name) !== standard;
    if (isSet && feature && !isOn[feature]) return `--${name} requires --${feature}`;
    if (type === 'duration' && read.durationMs(name) < 0) return `--${name} must not be negative`;
  }
  return (
    (isOn.join ? joinError(read) : undefined) ??
    (isOn['read-replica'] ? replicaError(read) : undefined)
  );
}

function joinError(read: OptionReader): string | undefined {
  const conflict = (
    ['initial-cluster', 'discovery', 'discovery-srv', 'discovery-endpoints'] as const
  ).find((name) => read.isGiven(name) && read.text(name) !== '');
  if (conflict !== undefined)
    return `--join cannot be combined with --${conflict}; to join without a change to the configuration, leave out --join, and first ${JOIN_ADVICE}`;
  if (read.boolean('force-new-cluster'))
    return '--join cannot be combined with --force-new-cluster; to join, remove --force-new-cluster';
  const invalid = read.list('join').find((text) => parseEndpoint(text, undefined) === undefined);
  if (invalid !== undefined) return `--join has an invalid endpoint: ${JSON.stringify(invalid)}`;
  if (!read.isGiven('initial-advertise-peer-urls')) {
    return '--join requires --initial-advertise-peer-urls, where the other members reach this one';
  }
  if (read.text('name') === '') return '--join requires a --name that is not empty';
  if ((read.text('join-cert') === '') !== (read.text('join-key') === '')) {
    return '--join-cert and --join-key must be set together';
  }
  if (read.text('join-password') !== '' && read.text('join-user') === '') {
    return '--join-password requires --join-user';
  }
  return undefined;
}

function replicaError(read: OptionReader): string | undefined {
  const { lagMsMax, batchIntervalMs } = replicaOptions(read);
  const electionMs = read.integer('election-timeout');
  if (lagMsMax < LAG_MIN * electionMs) {
    return `--read-replica-max-lag must be at least ${LAG_MIN} election timeouts (${LAG_MIN * electionMs}ms)`;
  }
  if (batchIntervalMs > electionMs) {
    return `--read-replica-batch-interval must not exceed the election timeout (${electionMs}ms)`;
  }
  return undefined;
}

export function scalingOptions(
  read: OptionReader,
): Pick<MemberOptions, 'join' | 'readReplica' | 'waitsForInitialMembers'> {
  return {
    waitsForInitialMembers: read.boolean('initial-cluster-wait'),
    ...(read.text('join') !== '' && { join: joinOptions(read) }),
    ...(read.boolean('read-replica') && { readReplica: replicaOptions(read) }),
  };
}

function joinOptions(read: OptionReader): JoinOptions {
  const paths = {
    certPath: read.text('join-cert'),
    keyPath: read.text('join-key'),
    caPath: read.text('join-cacert'),
  };
  const hasTls = Object.values(paths).some((path) => path !== '');
  return {
    endpoints: read.list('join'),
    replaces: read.boolean('join-replace'),
    timeoutMs: read.durationMs('join-timeout'),
    tls: hasTls ? { ...paths, skipVerification: false } : undefined,
    account: accountOf(read, 'join'),
  };
}

function replicaOptions(read: OptionReader): ReadReplicaOptions {
  return {
    lagMsMax:
      read.durationMs('read-replica-max-lag') || LAG_DEFAULT * read.integer('election-timeout'),
    batchIntervalMs: read.durationMs('read-replica-batch-interval'),
  };
}
