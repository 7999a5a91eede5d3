// Who calls, and whether he may: the door in front of every method while authentication is on. What
// a method needs is in its record (methods/records.ts).
//
// A client is whom its token names, else whom its certificate names. A member that has not yet
// applied the login behind a token waits until it has: one round of a linearizable read tells,
// also that a token is invented. From then on everybody can be recognized at once, at any time, and
// is: tokens end, and users change, while a stream goes on.
// Source: etcd server/auth/store.go (AuthInfoFromCtx, AuthInfoFromTLS), api/v3rpc/auth.go.

import { type Identity, NOBODY } from '../../auth/identity.js';
import { type EtcdError, Errors, isEtcdError } from '../../base/errors.js';
import { AUTH_CHANGES_OUTLIVED_MAX } from '../../base/limits.js';
import type { CallOrigin, GrpcMethod, GrpcMethods, ServerCall } from '../../rpc/server-call.js';
import type { Proposal } from '../../server/requests/propose.js';
import type { Answer } from '../../server/state/applied.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import { recordOf } from '../methods/records.js';
import type { Need } from '../methods/rules.js';
import { NOT_SHAREABLE, SHARED_MARK } from '../methods/sharing.js';
import { writeTraced } from './traced-work.js';
import type { MemberView, WriteServer } from '../server-views.js';

/** How often an open stream checks whether its OIDC token is due for verification. */
const STREAM_TOKEN_CHECK_MS = 5000;

/** What tells who somebody is. */
export type Caller = Pick<ServerCall, 'metadata' | 'peer' | 'origin'>;

const BEARER = 'Bearer ';
/** The JSON gateway calls with a certificate of its own, which says nothing about its client. */
const GATEWAY_MARK = 'grpcgateway-accept';

/** Puts the table before all methods that are there by now. */
export function guardMethods(methods: GrpcMethods, server: MemberView): void {
  methods.replaceAll((path, method) => guarded(server, path, method));
}

function guarded(server: MemberView, path: string, method: GrpcMethod): GrpcMethod {
  const need = recordOf(path)?.access;
  if (need === undefined) {
    const run = (call: ServerCall): void => call.fail(Errors.permissionDenied);
    return { kind: method.kind, run };
  }
  if (method.kind === 'stream') {
    return {
      kind: 'stream',
      run: (call) => {
        if (!server.state.auth.isEnabled) method.run(call);
        else admitStream(server, call, need, () => method.run(call));
      },
    };
  }
  return {
    ...method,
    run: (call, request) => {
      if (!server.state.auth.isEnabled) method.run(call, request);
      else admit(server, call, need, () => method.run(call, request));
    },
  };
}

/** Its messages wait with it. */
function admitStream(server: MemberView, call: ServerCall, need: Need, run: () => void): void {
  let isWaiting = true;
  let isHeld = false;
  admit(server, call, need, () => {
    isWaiting = false;
    keepVerified(server, call);
    run();
    if (isHeld) call.resume();
  });
  if (!isWaiting || call.isOver()) return;
  isHeld = true;
  call.pause();
}

function admit(server: MemberView, call: ServerCall, need: Need, run: () => void): void {
  if (call.metadata(SHARED_MARK[0]) !== undefined && rechecksOpenCalls(server)) {
    call.fail(NOT_SHAREABLE);
    return;
  }
  const check = (error?: EtcdError): void => {
    if (call.isOver()) return;
    const isAskedNow = need === 'credential' || need === 'user' || need === 'root';
    const refusal = error ?? (isAskedNow ? callerRefusal(server, call, need) : undefined);
    if (refusal === undefined) run();
    else call.fail(refusal);
  };
  const decide = (): void => {
    const needsUser = need === 'user' || need === 'late user';
    // The user may have just been added through another member.
    if (needsUser && callerRefusal(server, call, need) === Errors.permissionDenied)
      server.read(check);
    else check();
  };
  const isWaiting = awaitToken(server, call, (error) => {
    if (call.isOver()) return;
    const identity = error ?? identityOf(server, call);
    call.noteUser?.(isEtcdError(identity) ? '' : identity.username);
    if (error === undefined) decide();
    else call.fail(error);
  });
  if (!isWaiting) decide();
}

/** Identifies a caller outside gRPC by the rules of `admit`. May call back before it returns. */
export function identify(
  server: MemberView,
  caller: Caller,
  done: (identity: Identity | EtcdError) => void,
): void {
  const decide = (error?: EtcdError): void => done(error ?? identityOf(server, caller));
  if (!server.state.auth.isEnabled || !awaitToken(server, caller, decide)) decide();
}

/**
 * Every entry point passes this before it uses `identityOf`. It waits for a login that this member
 * has not applied yet, or verifies an OIDC token. Returns false, without a callback, if neither is
 * needed.
 */
function awaitToken(
  server: MemberView,
  caller: Caller,
  done: (error: EtcdError | undefined) => void,
): boolean {
  const token = tokenOf(caller);
  if (token === undefined) return false;
  const { tokens } = server.state.auth;
  // Without a leader, the token stays unknown and is rejected as invalid.
  if (tokens.indexOf(token) > server.appliedIndex) server.read(() => done(undefined));
  else if (tokens.idTokens?.needsVerification(token)) {
    tokens.idTokens.verify(token, hostOf(caller), (error) =>
      done(server.isRunning() ? error : Errors.stopped),
    );
  } else return false;
  return true;
}

/** Each message of a stream is authorized from the cache of OIDC tokens, which must stay fresh. */
function keepVerified(server: MemberView, call: ServerCall): void {
  const token = tokenOf(call);
  if (token === undefined || !server.state.auth.tokens.idTokens?.isCached(token)) return;
  server.host.timers.after(STREAM_TOKEN_CHECK_MS, () => {
    if (call.isOver() || !server.isRunning()) return;
    const again = (): void => {
      if (server.isRunning()) keepVerified(server, call);
    };
    if (!awaitToken(server, call, again)) again();
  });
}

export function hostOf({ peer: { address } }: Caller): string {
  return address.kind === 'tcp' ? address.host : address.kind;
}

function tokenOf(call: Caller): string | undefined {
  const token = call.metadata('token') ?? call.metadata('authorization');
  return token?.startsWith(BEARER) === true ? token.slice(BEARER.length) : token;
}

/** Only a login depends on the user's password. */
export function credentialOf(server: MemberView, call: Caller): 'login' | 'id token' | 'no token' {
  const token = tokenOf(call);
  if (token === undefined) return 'no token';
  return server.state.auth.tokens.idTokens?.isCached(token) ? 'id token' : 'login';
}

/** The isolation of tenants does not depend on the flag. */
export function rechecksOpenCalls({ options, state }: MemberView): boolean {
  return state.auth.isEnabled && (options.hasStrictRevocation || state.tenants.areEnforced);
}

/** NOBODY: the caller has not said who he is, or nobody asks. */
export function identityOf(server: MemberView, call: Caller): Identity | EtcdError {
  const { auth } = server.state;
  if (!auth.isEnabled) return NOBODY;
  if (call.peer.identify !== undefined) return call.peer.identify();
  const token = tokenOf(call);
  if (token !== undefined) {
    const identity = auth.identify(token);
    const { origin } = call;
    if (origin !== undefined) origin.user ||= identity?.username ?? '';
    if (identity === undefined) return Errors.invalidAuthToken;
    if (!server.options.hasStrictRevocation || !auth.isSuperseded(identity)) return identity;
    // These are Go etcd's errors for the same JWT on a key.
    return identity.authRevision === 0 ? Errors.userEmpty : Errors.authOldRevision;
  }
  const isOwn = server.options.clientCertAuth && call.metadata(GATEWAY_MARK) === undefined;
  const certificate = isOwn ? call.peer.certificate : undefined;
  if (certificate === undefined) return NOBODY;
  return { username: certificate.commonName, authRevision: auth.revision };
}

/**
 * The caller's name for reports: its token's user, or else its certificate's common name. Checking a
 * token renews it, so a call that has been identified is not checked again.
 */
export function userOf(server: MemberView | undefined, call: CallOrigin): string {
  const isUnchecked = call.user === undefined && recordOf(call.path)?.access !== 'nothing';
  if (isUnchecked && server?.isRunning()) identityOf(server, call);
  return call.user ?? call.peer.certificate?.commonName ?? '';
}

/** Why he may not call; `need`: what the table says, where a request does not need more. */
export function callerRefusal(
  server: MemberView,
  call: Caller & Pick<ServerCall, 'path'>,
  need: Need | undefined = recordOf(call.path)?.access,
): EtcdError | undefined {
  const { auth } = server.state;
  if (!auth.isEnabled) return undefined;
  const who = identityOf(server, call);
  if (isEtcdError(who)) return who;
  if (need === 'root' || need === 'late root') return auth.rootRefusal(who);
  if (need === 'user' || need === 'late user') return userRefusal(server, who);
  return who === NOBODY ? Errors.userEmpty : undefined;
}

/** A caller that is not a user changes nothing, even with a valid certificate or JWT. */
export function userRefusal({ options, state }: MemberView, who: Identity): EtcdError | undefined {
  if (!state.auth.isEnabled) return undefined;
  if (who === NOBODY) return Errors.userEmpty;
  const isUnknown = options.hasStrictRevocation && !state.auth.hasUser(who.username);
  return isUnknown ? Errors.permissionDenied : undefined;
}

/** Whether users or roles have changed since he was recognized: what he was given may be too much. */
export function hasAged(server: MemberView, who: Identity): boolean {
  return who.authRevision !== 0 && who.authRevision !== server.state.auth.revision;
}

/**
 * Proposes a request in the name of the caller, whose rights are looked at when it is applied. If
 * users or roles change on its way, or authentication is turned on, it has no effect and is
 * proposed again for who he is then. Of a stranger only empty requests get into the log: he could
 * fill it.
 */
export function writeFor(
  server: WriteServer,
  call: ServerCall,
  request: Pick<Proposal, 'kind' | 'bytes' | 'response'>,
  answer: Answer,
): void {
  const { kind, bytes, response } = request;
  const attemptsLeft = AUTH_CHANGES_OUTLIVED_MAX;
  const write = { server, call, kind, bytes, response, answer, attemptsLeft, isUpToDate: false };
  // These entries are authorized by name alone, so a lagging member would accept an old password's token.
  const needsRead =
    isAboutUsers(kind) && kind !== RequestKind.authStatus && rechecksOpenCalls(server);
  if (needsRead) attemptAfterRead(write);
  else attempt(write);
}

/** A record instead of closures, because garbage collection copies it while the write waits. */
interface CallerWrite extends Pick<Proposal, 'kind' | 'bytes' | 'response'> {
  readonly server: WriteServer;
  readonly call: ServerCall;
  readonly answer: Answer;
  attemptsLeft: number;
  isUpToDate: boolean;
}

function isAboutUsers(kind: number): boolean {
  return kind >= RequestKind.authEnable;
}

function attempt(write: CallerWrite): void {
  const { server, call, kind, bytes, response, answer } = write;
  const author = identityOf(server, call);
  if (isEtcdError(author)) return answer(author);
  const refusal = bytes.length === 0 ? undefined : userRefusal(server, author);
  if (refusal === undefined) {
    const proposal = { kind, bytes, deadlineUs: call.deadlineUs, author, response };
    writeTraced(server, call, proposal, (outcome) => {
      const isOld = outcome === Errors.authOldRevision || outcome === Errors.userEmpty;
      if (isOld && mayRepeat(write, author)) {
        write.attemptsLeft--;
        attempt(write);
      } else write.answer(outcome);
    });
  } else if (write.isUpToDate) {
    answer((isAboutUsers(kind) ? server.state.auth.rootRefusal(author) : undefined) ?? refusal);
  } else {
    // This member may not know yet that the user was added, or authentication turned off.
    attemptAfterRead(write);
  }
}

function mayRepeat({ server, call, attemptsLeft }: CallerWrite, author: Identity): boolean {
  const now = identityOf(server, call);
  // A signed token names the revision that it was made at, for ever.
  const isNewer = !isEtcdError(now) && now.authRevision > author.authRevision;
  return isNewer && attemptsLeft > 0 && !call.isOver();
}

function attemptAfterRead(write: CallerWrite): void {
  write.isUpToDate = true;
  write.server.read((error) => (error === undefined ? attempt(write) : write.answer(error)));
}
