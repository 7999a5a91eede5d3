// The caller of a console route: its identity, its permissions, and calls in its name.

import type { Identity } from '../../auth/identity.js';
import { encodeBase64 } from '../../base/base64.js';
import { fromLatin1, utf8 } from '../../base/bytes.js';
import { Code, type EtcdError, isEtcdError } from '../../base/errors.js';
import type { GrpcServer } from '../../rpc/grpc/grpc-server.js';
import type { HttpExchange, HttpHeader } from '../../rpc/http/http-exchange.js';
import { NO_SNIFF } from '../../rpc/http/plain-error.js';
import type { PermissionMessage, SessionMessage } from '../../wire/console-messages.js';
import type { GrpcStatus } from '../../wire/grpc.js';
import { httpStatusOf } from '../gateway/client.js';
import type { UserPorts, UserRequest } from '../grpc/user-request.js';
import type { ConsoleServer } from '../server-views.js';

export interface ConsolePorts extends UserPorts {
  readonly server: ConsoleServer;
  readonly grpc: GrpcServer;
  readonly isStarting?: () => boolean;
}

const HEADERS: readonly HttpHeader[] = [
  ['Content-Type', 'application/json'],
  ['Cache-Control', 'no-store'],
  NO_SNIFF,
];
const PERMISSION_TYPES = ['READ', 'WRITE', 'READWRITE'] as const;
const ALL_KEYS: PermissionMessage = { permType: 'READWRITE', key: 'AA==', range_end: 'AA==' };

export function respondJson(exchange: HttpExchange, message: object, status = 200): void {
  exchange.respond(status, HEADERS, utf8(JSON.stringify(message)));
}

export function respondStatus(exchange: HttpExchange, { code, message }: GrpcStatus): void {
  respondJson(exchange, { code, message }, httpStatusOf(code) ?? 500);
}

export function sendJson(request: UserRequest, message: object): void {
  request.record({ code: Code.ok, message: '' });
  respondJson(request.exchange, message);
}

export function sendStatus(request: UserRequest, status: GrpcStatus): void {
  request.record(status);
  respondStatus(request.exchange, status);
}

/** Runs `run` for a caller that meets the need, and responds to all others with the error. */
export function authorize(
  request: UserRequest,
  need: 'user' | 'root',
  run: (identity: Identity) => void,
): void {
  request.authorize(need, (caller) => {
    if (isEtcdError(caller)) sendStatus(request, caller);
    else run(caller);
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
  if (tenant && tenants.isReader(tenant, user))
    return { ...session, tenant: tenant.name, permissions: [{ ...ALL_KEYS, permType: 'READ' }] };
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
