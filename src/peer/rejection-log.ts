// Logs Raft requests that a member rejects, on both sides. A wrong cluster ID, version or peer URL
// makes every retry fail, ten times per second, so the lines are throttled per peer.
// Source of the messages and fields: etcd rafthttp/{http,stream,util}.go.

import { hex, type MemberId } from '../base/units.js';
import { SERVER_VERSION, versionText } from '../base/version.js';
import type { HttpExchange } from '../rpc/http/http-exchange.js';
import { hostAndPort } from '../wire/ip-address.js';
import { type LocalMember, MIN_CLUSTER_VERSION } from './local-member.js';
import { OTHER_HISTORY, RECOVERED, SECOND_PROCESS } from './ports.js';

export interface Rejection {
  readonly request: 'stream' | 'post';
  readonly peer: MemberId;
  readonly url: string;
  readonly status: number;
  readonly body: string;
  readonly clusterId: string | undefined;
}

/** Both sides log it, because an old member may be Go etcd. */
export const RECOVERED_HINT =
  'The old member keeps its data, which may have writes that the recovered cluster lacks. To add it to the recovered cluster, run "etcdctl member join" on its data directory. For the way back, which is another recovery, see "The old members are back" in docs/operating/DISASTER_RECOVERY.md';

const FIELD_LENGTH_MAX = 256;
/** The peer is still starting. */
const UNAVAILABLE = 503;

/** By the body of the response. */
const RECEIVER_MESSAGES = new Map([
  ['incompatible version', 'failed version compatibility check'],
  ['cluster ID mismatch', 'request cluster ID mismatch'],
  ['invalid path', 'ignored unexpected streaming request path'],
  ['invalid from', 'failed to parse path into ID'],
  ['removed member', 'rejected stream from remote peer because it was removed'],
  ['error sender not found', 'failed to find remote peer in cluster'],
  ['to field mismatch', 'ignored streaming request; ID mismatch'],
  ['error reading raft message', 'failed to read Raft message'],
  ['error unmarshalling raft message', 'failed to unmarshal Raft message'],
  [OTHER_HISTORY, "rejected a second process that has a connected member's ID and another history"],
  [RECOVERED, 'stopped a member of the cluster from before the recovery'],
  [SECOND_PROCESS, "rejected a second process that has a member's ID"],
]);

const SENDER_MESSAGES = {
  stream: new Map([
    [
      'incompatible version',
      'request sent was ignored by remote peer due to server version incompatibility',
    ],
    ['cluster ID mismatch', 'request sent was ignored by remote peer due to cluster ID mismatch'],
  ]),
  post: new Map([
    ['incompatible version', 'request sent was ignored by peer'],
    ['cluster ID mismatch', 'request sent was ignored due to cluster ID mismatch'],
  ]),
};

/** This member rejects a request, with `body` as the response. */
export function logRejectedRequest(local: LocalMember, exchange: HttpExchange, body: string): void {
  const header = (name: string): string => (exchange.header(name) ?? '').slice(0, FIELD_LENGTH_MAX);
  const from = header('x-server-from');
  const { address } = exchange.peer;
  const message = RECEIVER_MESSAGES.get(body) ?? 'rejected request from remote peer';
  local.throttledLog.write({ message, source: from }, () => ({
    ...localFields(local),
    'local-member-server-version': versionText(SERVER_VERSION),
    'local-member-server-minimum-cluster-version': MIN_CLUSTER_VERSION,
    'remote-peer-server-name': from,
    'remote-peer-server-version': header('x-server-version'),
    'remote-peer-server-minimum-cluster-version': header('x-min-cluster-version'),
    'remote-peer-cluster-id': header('x-etcd-cluster-id'),
    'remote-peer-urls': header('x-peerurls'),
    ...(address.kind === 'tcp' && { 'remote-addr': hostAndPort(address) }),
    ...(header('x-raft-to') !== '' && {
      'remote-peer-id-from': from,
      'remote-peer-id-header': header('x-raft-to'),
    }),
    path: exchange.path.slice(0, FIELD_LENGTH_MAX),
    error: body,
    ...(body === RECOVERED && { hint: RECOVERED_HINT }),
  }));
}

/** A peer has rejected a request of this member. */
export function logRejection(local: LocalMember, rejection: Rejection): void {
  const { request, peer, url, status, clusterId = '' } = rejection;
  if (status === UNAVAILABLE) return;
  const body = rejection.body.slice(0, FIELD_LENGTH_MAX).trim();
  const known = SENDER_MESSAGES[request].get(body);
  const level = known !== undefined && request === 'post' ? 'error' : 'warn';
  const message =
    known ?? 'request sent was rejected by remote peer; check its peer URL and its log';
  local.throttledLog.write({ level, message, source: `${hex(peer)} ${url}` }, () => ({
    ...localFields(local),
    'remote-peer-id': hex(peer),
    'remote-peer-cluster-id': clusterId.slice(0, FIELD_LENGTH_MAX),
    'remote-peer-url': url,
    status,
    error: body,
  }));
}

function localFields({ host }: LocalMember): Readonly<Record<string, string>> {
  return { 'local-member-id': hex(host.localId), 'local-member-cluster-id': hex(host.clusterId) };
}
