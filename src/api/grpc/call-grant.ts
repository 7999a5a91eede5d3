// Authorizes a call that stays open: a watch, an observer, a waiting lock or a snapshot. What its
// caller could not start now does not continue.
//
// The caller is identified once, so the call outlives its token's expiry and changes to other users.
// Each later check reads the current state, so it also sees a change that arrived in a snapshot.

import type { KeyRight } from '../../auth/auth-store.js';
import { type Identity, NOBODY } from '../../auth/identity.js';
import type { Tenant } from '../../auth/tenants.js';
import { type EtcdError, Errors, isEtcdError } from '../../base/errors.js';
import type { MemberView } from '../server-views.js';
import { type Caller, credentialOf, identityOf, rechecksOpenCalls } from './callers.js';

export class CallGrant {
  /** The call ends when its user leaves this tenant. */
  tenant: Tenant | undefined;
  private readonly server: MemberView;
  private readonly call: Caller;
  private login: Identity | undefined;
  private credential: ReturnType<typeof credentialOf> | undefined;

  constructor(server: MemberView, call: Caller) {
    this.server = server;
    this.call = call;
    this.bind();
  }

  /** Call it for each authorized request, because the caller may have become a user or joined a tenant. */
  bind(): void {
    const who = this.identity();
    if (isEtcdError(who) || who === NOBODY) return;
    const tenant = this.server.state.tenants.ofUser(who.username);
    if (!isEtcdError(tenant)) this.tenant ??= tenant;
  }

  /** The caller at the current auth revision. */
  identity(): Identity | EtcdError {
    const { auth } = this.server.state;
    if (!auth.isEnabled) return NOBODY;
    if (this.login === undefined) return this.identify();
    return this.loginEnd() ?? { username: this.login.username, authRevision: auth.revision };
  }

  /** Why the whole call must end, whichever permissions its user has or will get. */
  endReason(): EtcdError | undefined {
    return this.isEnforced() ? this.loginEnd() : undefined;
  }

  /** Since the last `bind`. The user's other calls then name different stored keys. */
  hasJoinedTenant(): boolean {
    if (this.tenant !== undefined) return false;
    if (this.login === undefined) this.identify();
    if (this.login === undefined) return false;
    return this.server.state.tenants.nameFor(this.login.username) !== undefined;
  }

  /** Takes stored keys, which include a tenant's prefix. */
  keyRefusal(right: KeyRight, key: string, rangeEnd: string): EtcdError | undefined {
    return this.refusal((who) => this.server.state.auth.keyRefusal(who, right, key, rangeEnd));
  }

  rootRefusal(): EtcdError | undefined {
    return this.refusal((who) => this.server.state.auth.rootRefusal(who));
  }

  private refusal(check: (who: Identity) => EtcdError | undefined): EtcdError | undefined {
    if (!this.isEnforced()) return undefined;
    const who = this.identity();
    return isEtcdError(who) ? who : check(who);
  }

  private isEnforced(): boolean {
    return this.tenant !== undefined || rechecksOpenCalls(this.server);
  }

  /** A call that began without authentication is identified at its first check with it. */
  private identify(): Identity | EtcdError {
    const { server, call } = this;
    const who = identityOf(server, call);
    if (isEtcdError(who) || who === NOBODY) return who;
    this.login = who;
    this.credential = credentialOf(server, call);
    return who;
  }

  private loginEnd(): EtcdError | undefined {
    const { login } = this;
    if (login === undefined) return undefined;
    const { auth } = this.server.state;
    const outer = this.call.peer.identify?.();
    if (isEtcdError(outer)) return outer;
    if (this.hasLeftTenant(login.username)) return Errors.permissionDenied;
    if (this.credential === 'login' && auth.isSuperseded(login)) {
      return auth.hasUser(login.username) ? Errors.invalidAuthToken : Errors.permissionDenied;
    }
    const isBarred = this.credential === 'id token' && auth.barsIdTokensOf(login.username);
    return isBarred ? Errors.invalidAuthToken : undefined;
  }

  private hasLeftTenant(username: string): boolean {
    if (this.tenant === undefined) return false;
    const current = this.server.state.tenants.ofUser(username);
    return isEtcdError(current) || current?.dataPrefix !== this.tenant.dataPrefix;
  }
}
