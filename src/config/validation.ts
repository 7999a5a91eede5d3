// How options must fit together: the first thing that is wrong, in etcd's order and words, and what
// is only worth a warning. Each value alone was looked at when it was read.
//
// etcd finds some mistakes only when it starts (`startComplaint`); they end the program in another
// line, which is why they are apart here. Source: etcd server/embed/config.go (Validate) and
// server/embed/etcd.go (StartEtcd).

import { WATCH_PROGRESS_INTERVAL_MS_MIN } from '../base/limits.js';
import type { Logger } from '../base/log.js';
import { quote } from '../base/quote.js';
import { backupFlagsError } from './backup-settings.js';
import { discoveryComplaint } from './cluster-settings.js';
import { durationText, sizeText } from '../base/quantities.js';
import { canReusePorts } from '../host/node/node-network.js';
import { gatesComplaint } from './gate-values.js';
import { bindComplaint, hostComplaint, portComplaint } from './listen-addresses.js';
import { splitComplaint } from './listen-settings.js';
import { ignoredLoginError } from './login-coverage.js';
import type { OptionReader } from './option-reader.js';
import { APPLICATION_SCHEME } from './option-values.js';
import { peerTlsComplaint } from './peer-tls-settings.js';
import { modeComplaint, retentionComplaint } from './retention.js';
import { scalingError } from './scaling-settings.js';
import { strayPathError } from './stray-paths.js';
import { ignoredTlsError } from './tls-coverage.js';
import { certificateComplaint, clientTlsComplaint, tlsComplaint } from './tls-settings.js';
import { oidcError, tokenComplaint } from './user-settings.js';

export const ELECTION_TIMEOUT_MS_MAX = 50_000;
const REQUEST_BYTES_USUAL_MAX = 10 * 1024 ** 2;
const QUOTA_BYTES_USUAL_MAX = 8 * 1024 ** 3;
const TRACES_PER_MILLION_MAX = 1_000_000;
/** An origin as browsers send it, or with `*` as its port. */
const MATCHABLE_ORIGIN = /^https?:\/\/([a-z\d._-]+|\[[a-f\d:]+\])(:(\d+|\*))?$/;
/** What tells etcd that nobody wrote an address for clients. */
export const ADVERTISE_MISSING =
  '--advertise-client-urls is required when --listen-client-urls is set explicitly';

export function settingsComplaint(read: OptionReader, log: Logger): string | undefined {
  return (
    bindComplaint(read.urls('listen-peer-urls')) ??
    bindComplaint(read.urls('listen-client-urls')) ??
    bindComplaint(read.urls('listen-client-http-urls')) ??
    warnOfOnePort(read, log) ??
    bindComplaint(read.urls('listen-metrics-urls')) ??
    hostsComplaint(read) ??
    clusterStateComplaint(read) ??
    discoveryComplaint(read) ??
    timingComplaint(read) ??
    avoidanceError(read) ??
    scalingError(read) ??
    backupFlagsError(read) ??
    oidcError(read) ??
    advertiseComplaint(read, log) ??
    modeComplaint(read) ??
    tracingComplaint(read) ??
    gatesComplaint(read.gates(), log) ??
    hashCheckComplaint(read) ??
    warnOfStandardName(read, log) ??
    tlsComplaint(read)
  );
}

/** What etcd complains of when it starts. */
export function startComplaint(read: OptionReader, log: Logger): string | undefined {
  return (
    certificateComplaint(read) ??
    portComplaint([...read.urls('listen-peer-urls'), ...read.urls('listen-client-urls')]) ??
    splitComplaint(read) ??
    peerTlsComplaint(read, log) ??
    clientTlsComplaint(read, log) ??
    ignoredTlsError(read) ??
    retentionComplaint(read) ??
    warnOfExtremes(read, log) ??
    warnOfPortReuse(read, log) ??
    warnOfUnmatchableOrigins(read, log) ??
    tokenComplaint(read, log) ??
    ignoredLoginError(read) ??
    strayPathError(read)
  );
}

function warnOfPortReuse(read: OptionReader, log: Logger): undefined {
  if (!read.boolean('socket-reuse-port') || canReusePorts()) return;
  log.warn(
    'ignoring --socket-reuse-port: SO_REUSEPORT requires Node 22.12 or newer, and is unavailable ' +
      'on macOS and Windows',
  );
}

function warnOfUnmatchableOrigins(read: OptionReader, log: Logger): undefined {
  for (const origin of read.urls('cors')) {
    if (origin === '*' || MATCHABLE_ORIGIN.test(origin)) continue;
    if (APPLICATION_SCHEME.test(origin) && !origin.includes('*')) continue;
    log.warn(
      'this --cors entry matches no origin; list each origin as SCHEME://HOST[:PORT] in lower-case ' +
        'ASCII, where only the port can be *',
      { origin },
    );
  }
}

function warnOfOnePort(read: OptionReader, log: Logger): undefined {
  if (read.urls('listen-client-http-urls').length > 0) return;
  log.warn('Running http and grpc server on single port. This is not recommended for production.');
}

function hostsComplaint(read: OptionReader): string | undefined {
  const peers = read.urls('initial-advertise-peer-urls');
  const peerHost = hostComplaint(peers);
  if (peerHost !== undefined) {
    return `--initial-advertise-peer-urls ${quote(peers.join(','))} must be "host:port" (${peerHost})`;
  }
  const clients = read.urls('advertise-client-urls');
  const clientHost = hostComplaint(clients);
  if (clientHost === undefined) return undefined;
  return `--advertise-client-urls ${quote(clients.join(','))} must be in the format "host:port", "unix:/path/to/socket" or "unixs:/path/to/socket" (${clientHost})`;
}

/** The flag takes nothing else; a configuration file says any word. */
function clusterStateComplaint(read: OptionReader): string | undefined {
  const state = read.text('initial-cluster-state');
  if (state === '' || state === 'new' || state === 'existing') return undefined;
  return `unexpected clusterState ${quote(state)}`;
}

function timingComplaint(read: OptionReader): string | undefined {
  const heartbeatMs = read.integer('heartbeat-interval');
  const electionMs = read.integer('election-timeout');
  if (heartbeatMs === 0) return '--heartbeat-interval must be >0 (set to 0ms)';
  if (electionMs === 0) return '--election-timeout must be >0 (set to 0ms)';
  // A follower must miss several heartbeats before it may think that the leader is gone.
  if (5 * heartbeatMs > electionMs) {
    return `--election-timeout[${electionMs}ms] should be at least as 5 times as --heartbeat-interval[${heartbeatMs}ms]`;
  }
  if (electionMs > ELECTION_TIMEOUT_MS_MAX) {
    return `--election-timeout[${electionMs}ms] is too long, and should be set less than ${ELECTION_TIMEOUT_MS_MAX}ms`;
  }
  return undefined;
}

/** Without link reports, two members with the flag would hand the leadership back and forth. */
function avoidanceError(read: OptionReader): string | undefined {
  if (!read.boolean('avoid-leadership') || read.boolean('fast-failover')) return undefined;
  return '--avoid-leadership cannot be combined with --fast-failover=false; remove one of them';
}

/** Clients would be told the default address, which nobody listens on. */
function advertiseComplaint(read: OptionReader, log: Logger): string | undefined {
  const isMissing = read.isGiven('listen-client-urls') && !read.isGiven('advertise-client-urls');
  if (!isMissing) return undefined;
  if (!read.isFile) return ADVERTISE_MISSING;
  // etcd takes this from a file without a word.
  log.warn(
    'the configuration file sets listen-client-urls without advertise-client-urls; ' +
      'advertising the default URL',
    {
      'advertise-client-urls': read.urls('advertise-client-urls'),
    },
  );
  return undefined;
}

function tracingComplaint(read: OptionReader): string | undefined {
  if (!read.boolean('enable-distributed-tracing')) return undefined;
  const rate = read.integer('distributed-tracing-sampling-rate');
  if (rate >= 0 && rate <= TRACES_PER_MILLION_MAX) return undefined;
  const bound = rate < 0 ? 'positive' : `less than ${TRACES_PER_MILLION_MAX}`;
  return `distributed tracing configurition is not valid: (tracing sampling rate must be ${bound})`;
}

function hashCheckComplaint(read: OptionReader): string | undefined {
  const intervalMs = read.durationMs('compact-hash-check-time');
  if (intervalMs > 0) return undefined;
  const shown = intervalMs === 0 ? '0s' : `-${durationText(-intervalMs * 1000)}`;
  return `--compact-hash-check-time must be >0 (set to ${shown})`;
}

function warnOfStandardName(read: OptionReader, log: Logger): undefined {
  const name = read.text('name');
  if (name !== 'default') return;
  log.warn(
    "it isn't recommended to use default name, please set a value for --name. Note that etcd might run into issue when multiple members have the same default name",
    { name },
  );
}

/** Values that are taken, but rarely meant. */
function warnOfExtremes(read: OptionReader, log: Logger): undefined {
  const requestBytes = read.integer('max-request-bytes');
  if (requestBytes > REQUEST_BYTES_USUAL_MAX) {
    log.warn('exceeded recommended request limit', {
      'max-request-bytes': requestBytes,
      'max-request-size': sizeText(requestBytes),
      'recommended-request-bytes': REQUEST_BYTES_USUAL_MAX,
      'recommended-request-size': sizeText(REQUEST_BYTES_USUAL_MAX),
    });
  }
  const quotaBytes = read.integer('quota-backend-bytes');
  if (quotaBytes < 0 && read.boolean('auto-reclaim'))
    log.warn('--auto-reclaim has no effect, because --quota-backend-bytes disables the quota');
  if (quotaBytes > QUOTA_BYTES_USUAL_MAX) {
    log.warn('quota exceeds the maximum value', {
      'quota-name': 'v3-applier',
      'quota-size-bytes': quotaBytes,
      'quota-size': sizeText(quotaBytes),
      'quota-maximum-size-bytes': QUOTA_BYTES_USUAL_MAX,
      'quota-maximum-size': sizeText(QUOTA_BYTES_USUAL_MAX),
    });
  }
  const progressMs = read.durationMs('watch-progress-notify-interval');
  if (progressMs !== 0 && progressMs < WATCH_PROGRESS_INTERVAL_MS_MIN) {
    log.warn('adjusting watch progress notify interval to minimum period', {
      'min-watch-progress-notify-interval': `${WATCH_PROGRESS_INTERVAL_MS_MIN}ms`,
    });
  }
}
