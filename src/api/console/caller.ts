// The caller of a console route: its identity, its permissions, and calls in its name.

import { type Identity, NOBODY } from '../../auth/identity.js';
import { encodeBase64 } from '../../base/base64.js';
import { EMPTY_BYTES, fromLatin1, utf8 } from '../../base/bytes.js';
import { Code, type EtcdError, Errors, isEtcdError } from '../../base/errors.js';
import type { GrpcServer } from '../../rpc/grpc/grpc-server.js';
import { callLocally } from '../../rpc/grpc/local-call.js';
import type { HttpExchange, HttpHeader } from '../../rpc/http/http-exchange.js';
import { NO_SNIFF } from '../../rpc/http/plain-error.js';
import type { PermissionMessage, SessionMessage } from '../../wire/console-messages.js';
import type { GrpcStatus } from '../../wire/grpc.js';
import { httpStatusOf } from '../gateway/client.js';
import { identityOf } from '../grpc/callers.js';
import type { ConsoleServer } from '../server-views.js';

export interface ConsolePorts {
  readonly server: ConsoleServer;
  readonly grpc: GrpcServer;
}

const HEADERS: readonly HttpHeader[] = [
  ['Content-Type', 'application/json'],
  ['Cache-Control', 'no-store'],
  NO_SNIFF,
];
const PERMISSION_TYPES = ['READ', 'WRITE', 'READWRITE'] as const;
const ALL_KEYS: PermissionMessage = { permType: 'READWRITE', key: 'AA==', range_end: 'AA==' };

export function sendJson(exchange: HttpExchange, message: object, status = 200): void {
  exchange.respond(status, HEADERS, utf8(JSON.stringify(message)));
}

export function sendStatus(exchange: HttpExchange, { code, message }: GrpcStatus): void {
  sendJson(exchange, { code, message }, httpStatusOf(code) ?? 500);
}

export function tokenHeaders(exchange: HttpExchange): [string, string][] {
  const token = exchange.header('authorization');
  return token === undefined ? [] : [['authorization', token]];
}

/** As in the gateway, only the token counts: a browser sends its certificate to any site's request. */
function metadataOf(exchange: HttpExchange): [string, string][] {
  return [...tokenHeaders(exchange), ['grpcgateway-accept', '']];
}

/** Calls a Maintenance method of this member, which authorizes and audits it as usual. */
export function callMaintenance(
  grpc: GrpcServer,
  exchange: HttpExchange,
  { method, request }: { readonly method: string; readonly request: Uint8Array },
  onStatus: (status: GrpcStatus) => void,
): void {
  const options = { peer: exchange.peer, authority: exchange.host, metadata: metadataOf(exchange) };
  const events = { onMessage: () => undefined, onStatus };
  const call = callLocally(grpc, `/etcdserverpb.Maintenance/${method}`, options, events);
  exchange.onClose(() => call.cancel());
  call.send(request);
  call.halfClose();
}

/** Admits the callers that may call Status, and responds to all others with the error. */
export function authenticate(
  { server, grpc }: ConsolePorts,
  exchange: HttpExchange,
  run: (identity: Identity) => void,
): void {
  const metadata = new Map(metadataOf(exchange));
  const caller = { peer: exchange.peer, metadata: (name: string) => metadata.get(name) };
  const decide = (identity: Identity | EtcdError): void => {
    if (isEtcdError(identity)) sendStatus(exchange, identity);
    else if (identity === NOBODY && server.state.auth.isEnabled)
      sendStatus(exchange, Errors.userEmpty);
    else run(identity);
  };
  const identity = identityOf(server, caller);
  if (!isEtcdError(identity)) {
    decide(identity);
    return;
  }
  // A call waits for a login that this member has not applied yet, and verifies an OIDC token.
  callMaintenance(grpc, exchange, { method: 'Status', request: EMPTY_BYTES }, (status) => {
    if (status.code !== Code.ok) sendStatus(exchange, status);
    else decide(server.isRunning() ? identityOf(server, caller) : Errors.stopped);
  });
}

/** From local state, because UserGet and RoleGet go through Raft. */
export function sessionOf(server: ConsoleServer, identity: Identity): SessionMessage {
  const { auth, tenants } = server.state;
  const user = identity.username;
  const roles = orNone(auth.rolesOf(user));
  const isRoot = auth.rootRefusal(identity) === undefined;
  const session = {
    authEnabled: auth.isEnabled,
    hasLeader: server.lead !== 0n,
    user,
    isRoot,
    roles,
  };
  const tenant = tenants.ofUser(user);
  if (isEtcdError(tenant)) return { ...session, permissions: [] };
  if (isRoot || tenant) return { ...session, tenant: tenant?.name, permissions: [ALL_KEYS] };
  const permissions = roles
    .flatMap((role) => orNone(auth.permissionsOf(role)))
    .filter(({ permType }) => permType in PERMISSION_TYPES)
    .map(({ permType, key, rangeEnd }) => ({
      permType: PERMISSION_TYPES[permType],
      key: encodeBase64(fromLatin1(key), 'standard'),
      range_end: encodeBase64(fromLatin1(rangeEnd), 'standard'),
    }));
  return { ...session, permissions };
}

function orNone<Item>(items: readonly Item[] | EtcdError): readonly Item[] {
  return isEtcdError(items) ? [] : items;
}
