// The flags by which a member finds its cluster: the founders by name, by DNS or by a v2 or v3
// discovery service. Only one of them may be given. Source: etcd server/embed/config.go.

import { initialClusterText, parseInitialCluster } from '../cluster/initial-cluster.js';
import type { DiscoveryOptions, RegistryDiscovery } from './discovery-options.js';
import { secureUrl } from './listen-addresses.js';
import type { MemberOptions } from './member-options.js';
import type { OptionReader } from './option-reader.js';

/** What etcd calls a member that nobody has named. */
const STANDARD_NAME = 'default';
const STANDARD_CLUSTER = 'default=http://localhost:2380';

export function discoveryComplaint(read: OptionReader): string | undefined {
  const endpoints = read.set('discovery-endpoints');
  const isRegistry = endpoints.length > 0;
  const ways = [initialClusterOf(read) !== '', read.text('discovery-srv') !== '', isRegistry];
  if (read.text('discovery') !== '' && ways.includes(true))
    return '--discovery cannot be combined with --initial-cluster, --discovery-endpoints or --discovery-srv';
  if (/^[^/]*\/\/[^/]*@/.test(read.text('discovery')))
    return '--discovery takes no credentials; for a service with authentication, use --discovery-endpoints and --discovery-user';
  if (ways.filter((isSet) => isSet).length > 1) {
    return 'multiple discovery or bootstrap flags are set. Choose one of "initial-cluster", "discovery-endpoints" or "discovery-srv"';
  }
  if ((read.text('discovery-token') !== '') !== isRegistry) {
    return 'both --discovery-token and --discovery-endpoints must be set';
  }
  return endpoints.some((endpoint) => endpoint.trim() === '')
    ? '--discovery-endpoints must not contain empty endpoints'
    : undefined;
}

export function clusterOptions(
  read: OptionReader,
): Pick<
  MemberOptions,
  | 'initialCluster'
  | 'initialClusterComplaint'
  | 'initialClusterState'
  | 'initialClusterToken'
  | 'discovery'
  | 'forceNewCluster'
> {
  const cluster = parseInitialCluster(initialClusterOf(read));
  const isWrong = typeof cluster === 'string';
  const hint = /\S\s+\S/.test(initialClusterOf(read))
    ? ' (separate the members in --initial-cluster with commas, without spaces)'
    : '';
  return {
    initialCluster: isWrong ? new Map() : cluster,
    initialClusterComplaint: isWrong
      ? `error setting up initial cluster: ${cluster}${hint}`
      : undefined,
    initialClusterState: read.text('initial-cluster-state') === 'existing' ? 'existing' : 'new',
    initialClusterToken: read.text('initial-cluster-token'),
    discovery: discoveryOf(read),
    forceNewCluster: read.boolean('force-new-cluster'),
  };
}

/** As a text: its default is there only if nothing says where the founders are found. */
function initialClusterOf(read: OptionReader): string {
  if (read.text('join') !== '') return '';
  const given = read.text('initial-cluster');
  const isStandard = given === STANDARD_CLUSTER;
  // A flag says what it says; in a file the default is as good as nothing.
  const isOpen = read.isFile ? isStandard : !read.isGiven('initial-cluster');
  const isSrv =
    read.text('discovery-srv') !== '' || (read.text('discovery-srv-name') !== '' && !read.isFile);
  if (isOpen && read.text('discovery') !== '') return '';
  if (isOpen && (isSrv || read.set('discovery-endpoints').length > 0)) return '';
  const name = read.text('name');
  // A member that was only given a name founds a cluster of itself.
  const hasTls = secureUrl(read.urls('initial-advertise-peer-urls')) !== undefined;
  if ((name === STANDARD_NAME && !hasTls) || !isStandard) return given;
  return initialClusterText(new Map([[name, read.urls('initial-advertise-peer-urls')]]));
}

function discoveryOf(read: OptionReader): DiscoveryOptions | undefined {
  const domain = read.text('discovery-srv');
  if (domain !== '') {
    return { kind: 'srv', domain, serviceName: read.text('discovery-srv-name') };
  }
  const endpoints = read.set('discovery-endpoints');
  const url = read.text('discovery');
  if (endpoints.length === 0 && url === '') return undefined;
  const intervalMs = read.durationMs('discovery-keepalive-time');
  const timeoutMs = read.durationMs('discovery-keepalive-timeout');
  return {
    kind: 'registry',
    token: url || read.text('discovery-token'),
    ...(url !== '' && { isUrl: true }),
    endpoints,
    dialTimeoutMs: read.durationMs('discovery-dial-timeout'),
    requestTimeoutMs: read.durationMs('discovery-request-timeout'),
    keepalive: intervalMs > 0 && timeoutMs > 0 ? { intervalMs, timeoutMs } : undefined,
    tls: tlsOf(read),
    account: accountOf(read, 'discovery'),
  };
}

function tlsOf(read: OptionReader): RegistryDiscovery['tls'] {
  const [certPath, keyPath, caPath] = [
    read.text('discovery-cert'),
    read.text('discovery-key'),
    read.text('discovery-cacert'),
  ];
  const skipVerification = read.boolean('discovery-insecure-skip-tls-verify');
  const hasFiles = certPath !== '' || keyPath !== '' || caPath !== '';
  const isPlain = read.boolean('discovery-insecure-transport') && !skipVerification && !hasFiles;
  return isPlain ? undefined : { certPath, keyPath, caPath, skipVerification };
}

/** `name:password`, or both apart. */
export function accountOf(
  read: OptionReader,
  prefix: 'discovery' | 'join',
): RegistryDiscovery['account'] {
  const given = read.text(`${prefix}-user`);
  const password = read.text(`${prefix}-password`);
  if (given === '') return undefined;
  const colon = given.indexOf(':');
  if (password !== '' || colon < 0) return { user: given, password };
  return { user: given.slice(0, colon), password: given.slice(colon + 1) };
}
