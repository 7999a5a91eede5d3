// etcdserverpb.Auth: users, roles, permissions, logins.
//
// All of it but the check of a password goes through raft, also what only reads: who may ask is
// decided by every member alike when the entry is applied. Passwords are hashed before that, and
// never leave this member. What etcd accepts and cannot mean is mended here: an empty new password
// (nobody could log in any more) is hashed like any other, and a password that is sent for a user
// without one does not get into the log.
// Source: etcd server/etcdserver/api/v3rpc/auth.go, server/etcdserver/v3_server.go.

import type { Tenants } from '../../auth/tenants.js';
import { isNameTooLong } from '../../auth/auth-store.js';
import type { Sender } from '../../auth/password-queue.js';
import { fail } from '../../base/assert.js';
import { type EtcdError, Errors, isEtcdError } from '../../base/errors.js';
import { LOGIN_BYTES_MAX } from '../../base/limits.js';
import type { ServerCall } from '../../rpc/server-call.js';
import type { Answer, Applied } from '../../server/state/applied.js';
import { Authentication, isTooLong } from '../../server/requests/authentication.js';
import type { Proposal } from '../../server/requests/propose.js';
import {
  encodeAuthenticateResponse,
  encodeAuthRoleGetResponse,
  encodeAuthStatusResponse,
  encodeAuthUserAddRequest,
  encodeAuthUserChangePasswordRequest,
  encodeAuthUserListResponse,
  newAuthenticateResponse,
  newAuthRoleGetResponse,
  newAuthStatusResponse,
  newAuthUserListResponse,
} from '../../wire/gen/etcdserverpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import { answer, endWithCall } from './answers.js';
import { callerRefusal, hostOf, writeFor } from './callers.js';
import { grantPermission } from './grant-permission.js';
import type { Handler, Handlers } from './handlers.js';
import { headerOnly, withHeader } from './headers.js';
import { loginError } from './clientv3/login-errors.js';
import { writeTraced } from './traced-work.js';
import type { WriteServer } from '../server-views.js';
import { type LogIn, SaslService } from './sasl.js';

export function authHandlers(server: WriteServer): Handlers<'Auth' | 'Sasl'> {
  const authentication = new Authentication(server);
  const logIn = logInWith(server, authentication);
  /** Requests that are proposed without further checks. */
  const plain =
    (kind: number): Handler =>
    (call, _request, bytes) =>
      propose(server, call, kind, bytes);
  /** For requests that could break a tenant. They are validated against current definitions. */
  const guarded =
    <Request>(
      kind: number,
      validate: (tenants: Tenants, request: Request) => EtcdError | undefined,
      run: Handler<Request> = (call, _request, bytes) => propose(server, call, kind, bytes),
    ): Handler<Request> =>
    (call, request, bytes) => {
      if (server.state.tenants.count === 0) return run(call, request, bytes);
      server.read((error) => {
        const refusal =
          error ?? callerRefusal(server, call, 'root') ?? validate(server.state.tenants, request);
        if (refusal === undefined) run(call, request, bytes);
        else call.fail(refusal);
      });
    };
  return {
    ...new SaslService(server, logIn).handlers(),
    'Auth.AuthEnable': plain(RequestKind.authEnable),
    'Auth.AuthStatus': plain(RequestKind.authStatus),
    'Auth.UserGet': plain(RequestKind.authUserGet),
    'Auth.UserList': plain(RequestKind.authUserList),
    'Auth.UserDelete': plain(RequestKind.authUserDelete),
    'Auth.UserRevokeRole': plain(RequestKind.authUserRevokeRole),
    'Auth.RoleGet': plain(RequestKind.authRoleGet),
    'Auth.RoleList': plain(RequestKind.authRoleList),
    'Auth.RoleGrantPermission': guarded(
      RequestKind.authRoleGrantPermission,
      (tenants, { name, perm }) => tenants.validatePermission(name, perm),
      (call, { name: role, perm: permission }, bytes) => {
        const done: Answer = (outcome) => reply(server, call, outcome);
        if (permission === undefined)
          propose(server, call, RequestKind.authRoleGrantPermission, bytes);
        else grantPermission(server, call, { role, permission, bytes }, done);
      },
    ),
    'Auth.RoleRevokePermission': guarded(RequestKind.authRoleRevokePermission, (tenants, request) =>
      tenants.validatePermission(request.role, request),
    ),
    'Auth.AuthDisable': guarded(RequestKind.authDisable, (tenants) =>
      tenants.validateAuthDisable(),
    ),
    'Auth.RoleDelete': guarded(RequestKind.authRoleDelete, (tenants, { role }) =>
      tenants.validateRoleDelete(role),
    ),
    'Auth.UserGrantRole': guarded(RequestKind.authUserGrantRole, (tenants, { user, role }) =>
      tenants.validateGrantRole(user, role),
    ),
    'Auth.Authenticate': (call, { name, password }, bytes) => {
      if (bytes.length > LOGIN_BYTES_MAX) {
        call.fail(Errors.authFailed);
        return;
      }
      logIn(call, { name, password }, (outcome) =>
        reply(server, call, isEtcdError(outcome) ? loginError(call, outcome) : outcome),
      );
    },
    'Auth.RoleAdd': (call, { name }, bytes) => {
      if (isNameTooLong(name)) call.fail(Errors.requestTooLarge);
      else propose(server, call, RequestKind.authRoleAdd, bytes);
    },
    'Auth.UserAdd': (call, request) => {
      if (isNameTooLong(request.name)) {
        call.fail(Errors.requestTooLarge);
        return;
      }
      const go = (hashedPassword: string): void => {
        const whole = encodeAuthUserAddRequest({ ...request, password: '', hashedPassword });
        propose(server, call, RequestKind.authUserAdd, whole);
      };
      if (request.options?.noPassword === true) go('');
      else hashFor(server, call, { authentication, password: request.password }, go);
    },
    'Auth.UserChangePassword': (call, request) => {
      const go = (hashedPassword: string): void => {
        const whole = encodeAuthUserChangePasswordRequest({
          ...request,
          password: '',
          hashedPassword,
        });
        propose(server, call, RequestKind.authUserChangePassword, whole);
      };
      const { password, hashedPassword } = request;
      // As in Go etcd, a client may send its own hash, and an empty hash matches no password.
      if (password === '') go(hashedPassword);
      else {
        readPassword(server, call, request.name, (current) =>
          hashFor(server, call, { authentication, password, current }, go),
        );
      }
    },
  };
}

function logInWith(server: WriteServer, authentication: Authentication): LogIn {
  // No object spread: adding a property to a copy makes V8 11 create a hidden class on every call.
  return (call, { name, password, isProven }, done) => {
    const write = ({ kind, bytes }: Proposal, applied: Answer): void => {
      // Traffic reports name only a user whose password was right: another name may be a password.
      if (call.origin !== undefined) call.origin.user = name;
      writeTraced(server, call, { kind, bytes, deadlineUs: call.deadlineUs }, applied);
    };
    call.noteUser?.(name);
    const { from, requestBytes, account } = senderOf(call);
    const request = { name, password, isProven, write, from, requestBytes, account };
    endWithCall(call, authentication.login(request, done));
  };
}

/**
 * Yields the user's password field, so that setting the same password keeps its hash and its open calls.
 * Only root gets it, because the duration of the comparison reveals whether a password is right.
 */
function readPassword(
  server: WriteServer,
  call: ServerCall,
  name: string,
  then: (current: string | undefined) => void,
): void {
  if (!server.state.auth.isEnabled || callerRefusal(server, call, 'root') !== undefined) {
    then(undefined);
    return;
  }
  server.read((error) => {
    if (error !== undefined) call.fail(error);
    else if (!call.isOver()) then(server.state.auth.login(name)?.hash);
  });
}

/** Strangers do not make us hash anything. */
function hashFor(
  server: WriteServer,
  call: ServerCall,
  asked: {
    readonly authentication: Authentication;
    readonly password: string;
    readonly current?: string | undefined;
  },
  then: (hashedPassword: string) => void,
): void {
  const { authentication, password, current } = asked;
  const refusal = isTooLong(password)
    ? Errors.passwordTooLong
    : callerRefusal(server, call, 'credential');
  if (refusal !== undefined) {
    call.fail(refusal);
    return;
  }
  const request = { password, current, ...senderOf(call) };
  const work = authentication.hash(request, (hashed) => {
    if (isEtcdError(hashed)) call.fail(hashed);
    else then(hashed);
  });
  endWithCall(call, work);
}

function senderOf(call: ServerCall): Sender {
  const { origin } = call;
  return { from: hostOf(call), requestBytes: origin?.request?.length ?? 0, account: origin };
}

function propose(server: WriteServer, call: ServerCall, kind: number, bytes: Uint8Array): void {
  writeFor(server, call, { kind, bytes }, (outcome) => reply(server, call, outcome));
}

function reply(server: WriteServer, call: ServerCall, outcome: Applied | EtcdError): void {
  if (isEtcdError(outcome)) {
    call.fail(outcome);
    return;
  }
  const header = server.header(server.state.store.currentRevision);
  const body = bodyOf(outcome);
  answer(call, body === undefined ? headerOnly(header) : withHeader(header, body));
}

/** undefined: the header is the whole answer. */
function bodyOf(outcome: Applied): Uint8Array | undefined {
  switch (outcome.kind) {
    case 'done':
      return undefined;
    case 'token':
      return encodeAuthenticateResponse(newAuthenticateResponse({ token: outcome.token }));
    case 'auth-status': {
      const { isEnabled: enabled, revision: authRevision } = outcome;
      return encodeAuthStatusResponse(newAuthStatusResponse({ enabled, authRevision }));
    }
    case 'names':
      // Users, roles, and the roles of a user: all are texts in field 2.
      return encodeAuthUserListResponse(newAuthUserListResponse({ users: [...outcome.names] }));
    case 'permissions':
      return encodeAuthRoleGetResponse(newAuthRoleGetResponse({ perm: [...outcome.permissions] }));
    default:
      return fail('an auth request must return a result of the same kind');
  }
}
