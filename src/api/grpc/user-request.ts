// An HTTP request that carries a user's token but is not a gRPC call: a console route, or a
// promotion that another member forwards. It is identified like a gRPC call, and audited once.

import { type Identity, NOBODY } from '../../auth/identity.js';
import { Code, type EtcdError, Errors, isEtcdError } from '../../base/errors.js';
import type { HttpExchange } from '../../rpc/http/http-exchange.js';
import type { LocalCallOptions } from '../../rpc/grpc/local-call.js';
import type { Peer } from '../../rpc/server-call.js';
import type { GrpcStatus } from '../../wire/grpc.js';
import { type AuditLog, isRejection } from './audit/audit-log.js';
import { type Caller, identify, identityOf } from './callers.js';
import type { MemberView } from '../server-views.js';

export interface UserPorts {
  readonly server: MemberView;
  readonly audit?: AuditLog | undefined;
}

/**
 * As in the gateway, only the token counts. A browser sends its certificate with any site's request,
 * and a member's certificate does not name the user.
 */
export function metadataOf(exchange: Pick<HttpExchange, 'header'>): [string, string][] {
  const token = exchange.header('authorization');
  const mark: [string, string] = ['grpcgateway-accept', ''];
  return token === undefined ? [mark] : [['authorization', token], mark];
}

export function callerOf({ peer }: { readonly peer: Peer }, token: string | undefined): Caller {
  const metadata = new Map(metadataOf({ header: () => token }));
  return { peer, metadata: (name) => metadata.get(name) };
}

/** Audits an HTTP request that had no effect, or whose effects have the lines of their gRPC calls. */
export function auditRequest(
  { server, audit }: UserPorts,
  caller: Caller,
  { path, status, fields = '' }: { path: string; status: GrpcStatus; fields?: string },
): void {
  if (audit === undefined || !server.isRunning()) return;
  const identity = identityOf(server, caller);
  const user = isEtcdError(identity) ? '' : identity.username;
  const isAnonymous = user === '' && server.state.auth.isEnabled;
  const request = { request: undefined, description: undefined, fields, revision: 0 };
  const tenant = server.state.tenants.nameFor(user);
  const entry = { peer: caller.peer, path, user, tenant, isAnonymous, ...request };
  audit.record(entry, status, status.code !== Code.ok);
}

export class UserRequest {
  readonly exchange: HttpExchange;
  /** The member that the request acts on. */
  memberId: bigint | undefined;
  private readonly ports: UserPorts;
  private readonly route: string;
  private peer: Peer;
  private identity: Identity | undefined;
  private tenant: string | undefined;
  private isRecorded = false;
  private cancel: (() => void) | undefined;

  constructor(ports: UserPorts, exchange: HttpExchange, route: string) {
    this.ports = ports;
    this.exchange = exchange;
    this.route = route;
    this.peer = exchange.peer;
    exchange.onClose(() => {
      this.record({ code: Code.canceled, message: '' });
      this.cancel?.();
    });
  }

  /** Another member has authenticated the caller. That replaces the token. */
  actFor(caller: Identity): void {
    const { server } = this.ports;
    const { address, local, certificate, secure } = this.peer;
    const identify = (): Identity | EtcdError => {
      const { auth } = server.state;
      if (auth.isSuperseded(caller)) return Errors.invalidAuthToken;
      return { username: caller.username, authRevision: auth.revision };
    };
    this.peer = { address, certificate, secure, identify, ...(local && { local }) };
  }

  /** For a gRPC call in the caller's name. */
  callOptions(): LocalCallOptions {
    return { peer: this.peer, authority: this.exchange.host, metadata: metadataOf(this.exchange) };
  }

  /** May call back before it returns. Does not call back if the client has gone. */
  authorize(need: 'user' | 'root', done: (result: Identity | EtcdError) => void): void {
    const { server } = this.ports;
    const caller = callerOf({ peer: this.peer }, this.exchange.header('authorization'));
    identify(server, caller, (identity) => {
      if (this.isRecorded) return;
      if (isEtcdError(identity)) done(identity);
      else if (identity === NOBODY && server.state.auth.isEnabled) done(Errors.userEmpty);
      else {
        this.identity = identity;
        this.tenant = server.state.tenants.nameFor(identity.username);
        done(refusalOf(server, identity, need) ?? identity);
      }
    });
  }

  /** Use this instead of the exchange's `onClose`, which takes one listener. */
  onClose(cancel: () => void): void {
    this.cancel = cancel;
  }

  record(status: GrpcStatus): void {
    if (this.isRecorded) return;
    this.isRecorded = true;
    this.ports.audit?.record(
      {
        peer: this.exchange.peer,
        path: this.route,
        user: this.identity?.username ?? '',
        tenant: this.tenant,
        isAnonymous: this.identity === undefined,
        request: undefined,
        description: undefined,
        fields: this.memberId === undefined ? '' : `,"ID":"${this.memberId.toString(16)}"`,
        revision: 0,
      },
      status,
      isRejection(status),
    );
  }
}

function refusalOf(
  { state: { auth, tenants } }: MemberView,
  identity: Identity,
  need: 'user' | 'root',
): EtcdError | undefined {
  if (need === 'root') return auth.rootRefusal(identity);
  const tenant = tenants.areEnforced ? tenants.ofUser(identity.username) : undefined;
  return isEtcdError(tenant) ? tenant : undefined;
}
