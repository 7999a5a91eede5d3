// Committed requests about users, roles and logins.
//
// The name in the entry's header decides, on every member alike, whether he who asked may do it:
// root may do all of it, a user may look at himself and at roles that he holds. A login was checked
// where it came in; here every member learns its token. Passwords come hashed, but for entries of
// members before 3.5, which are hashed by each member for itself, as those did.
// Source: etcd server/etcdserver/apply/{auth,uber_applier,backend}.go.

import type { AuthStore, StoredPassword } from '../../auth/auth-store.js';
import { type Identity, NOBODY } from '../../auth/identity.js';
import { fail } from '../../base/assert.js';
import { decodeBase64 } from '../../base/base64.js';
import { fromLatin1, utf8 } from '../../base/bytes.js';
import { type EtcdError, Errors, isEtcdError } from '../../base/errors.js';
import { PASSWORD_BYTES_MAX } from '../../base/limits.js';
import type { Passwords } from '../../host/host.js';
import type {
  InternalAuthenticateRequest,
  InternalRaftRequest,
} from '../../wire/gen/etcdserverpb.js';
import { DONE, type Outcome } from './applied.js';
import type { ApplyDone } from './apply-kv.js';
import type { State } from './state.js';

export interface AuthApplier {
  readonly state: State;
  readonly passwords: Passwords;
  readonly bcryptCost: number;
  /** Whether somebody here waits for the answer. */
  readonly isAsked: boolean;
}

/** False: the entry is about something else. */
export function applyAuth(
  applier: AuthApplier,
  request: InternalRaftRequest,
  done: ApplyDone,
): boolean {
  const { auth } = applier.state;
  const who = request.header ?? NOBODY;
  const open = applyOpen(applier, who, request);
  if (open !== undefined) {
    done(open);
    return true;
  }
  const apply =
    applyUser(applier, request) ?? applyRole(auth, request) ?? applySwitch(auth, request);
  if (apply === undefined) return false;
  const refusal = auth.rootRefusal(who);
  if (refusal === undefined) apply(done);
  else done(refusal);
  return true;
}

/** What others than root may ask. */
function applyOpen(
  applier: AuthApplier,
  who: Identity,
  request: InternalRaftRequest,
): Outcome | undefined {
  const { auth } = applier.state;
  const { authenticate, authStatus, authUserGet: user, authRoleGet: role } = request;
  if (authenticate !== undefined) return applyLogin(applier, authenticate);
  if (authStatus !== undefined) {
    return { kind: 'auth-status', isEnabled: auth.isEnabled, revision: auth.revision };
  }
  if (user !== undefined) {
    const refusal = who.username === user.name ? undefined : auth.rootRefusal(who);
    return refusal ?? names(auth.rolesOf(user.name));
  }
  if (role === undefined) return undefined;
  const refusal = auth.hasRole(who.username, role.role) ? undefined : auth.rootRefusal(who);
  if (refusal !== undefined) return refusal;
  const permissions = auth.permissionsOf(role.role);
  return isEtcdError(permissions) ? permissions : { kind: 'permissions', permissions };
}

function applyLogin(applier: AuthApplier, request: InternalAuthenticateRequest): Outcome {
  const { auth, backend } = applier.state;
  if (!auth.isEnabled) return Errors.authNotEnabled;
  const user = auth.login(request.name);
  // The password was right when it was checked; the user may have changed since.
  if (user === undefined || user.hasNoPassword) return Errors.authFailed;
  const token = auth.tokens.issue({
    username: request.name,
    prefix: request.simpleToken,
    index: backend.consistentIndex(),
    authRevision: auth.revision,
    isAsked: applier.isAsked,
  });
  return isEtcdError(token) ? token : { kind: 'token', token };
}

/** What only root may ask: nothing is done before that is known. */
type Apply = (done: ApplyDone) => void;

function applySwitch(auth: AuthStore, request: InternalRaftRequest): Apply | undefined {
  if (request.authEnable !== undefined) return (done) => done(auth.enable() ?? DONE);
  if (request.authDisable === undefined) return undefined;
  return (done) => {
    auth.disable();
    done(DONE);
  };
}

function applyUser(applier: AuthApplier, request: InternalRaftRequest): Apply | undefined {
  const { auth } = applier.state;
  const { authUserAdd: add, authUserChangePassword: change } = request;
  const { authUserGrantRole: grant, authUserRevokeRole: revoke, authUserDelete: remove } = request;
  if (add !== undefined) {
    if (add.options?.noPassword === true) {
      return (done) => done(auth.addUser(add.name, add.options, undefined) ?? DONE);
    }
    return (done) =>
      withPassword(applier, add, (password) =>
        done(auth.addUser(add.name, add.options, password) ?? DONE),
      );
  }
  if (change !== undefined) {
    return (done) =>
      withPassword(applier, change, (password) =>
        done(auth.changePassword(change.name, password) ?? DONE),
      );
  }
  if (remove !== undefined) return (done) => done(auth.deleteUser(remove.name) ?? DONE);
  if (grant !== undefined) return (done) => done(auth.grantRole(grant.user, grant.role) ?? DONE);
  if (revoke !== undefined)
    return (done) => done(auth.revokeRole(revoke.name, revoke.role) ?? DONE);
  return request.authUserList && ((done) => done(names(auth.userNames())));
}

function applyRole(auth: AuthStore, request: InternalRaftRequest): Apply | undefined {
  const { authRoleAdd: add, authRoleDelete: remove } = request;
  const { authRoleGrantPermission: grant, authRoleRevokePermission: revoke } = request;
  if (add !== undefined) return (done) => done(auth.addRole(add.name) ?? DONE);
  if (remove !== undefined) return (done) => done(auth.deleteRole(remove.role) ?? DONE);
  if (grant !== undefined) {
    return (done) => done(auth.grantPermission(grant.name, grant.perm) ?? DONE);
  }
  if (revoke !== undefined) {
    const { role, key, rangeEnd } = revoke;
    return (done) => done(auth.revokePermission(role, key, rangeEnd) ?? DONE);
  }
  return request.authRoleList && ((done) => done(names(auth.roleNames())));
}

function names(found: readonly string[] | EtcdError): Outcome {
  return isEtcdError(found) ? found : { kind: 'names', names: found };
}

function withPassword(
  { passwords, bcryptCost }: AuthApplier,
  request: { readonly password: string; readonly hashedPassword: string },
  then: (password: StoredPassword) => void,
): void {
  const { password, hashedPassword } = request;
  if (password === '' || hashedPassword !== '') {
    then(decodeBase64(hashedPassword, 'standard') ?? 'unreadable');
    return;
  }
  if (utf8(password).length > PASSWORD_BYTES_MAX) {
    then('unreadable');
    return;
  }
  passwords.hash(password, bcryptCost, (hash) => {
    if (hash === undefined) fail('an entry with a plaintext password cannot be applied');
    then(fromLatin1(hash));
  });
}
