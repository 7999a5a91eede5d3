// `auth setup`: creates the user and role root, and enables authentication.
//
// With root's client certificate no password is asked for. Whether the cluster accepts certificate
// names shows only once authentication is enabled. Until then root has a temporary password that is
// derived from the certificate's key, so that this run can undo its work, and another run can finish
// it. It ends with a random one, because a revoked key must give no access. Unlike a user without a
// password, root can be given a real one later, for the console.

import { createHmac, createPrivateKey, randomBytes } from 'node:crypto';
import { normalizePem } from '../../../../base/pem.js';
import { type Client, EtcdError } from '../../../../client/client.js';
import { hasReason } from '../../../../client/calls/etcd-error.js';
import { badArguments, ExitCode, Failure } from '../../../command/failure.js';
import { isAuthEnabled, isDenied } from '../../auth-status.js';
import { tlsOf } from '../../connect.js';
import type { Invocation } from '../../invocation.js';
import { commonNameOf } from './caller-name.js';
import { pipedPassword, refuseFurtherLines } from './piped-password.js';
import { newPassword } from './user.js';

export async function setup(call: Invocation): Promise<void> {
  const client = await call.connect(undefined);
  const { auth } = client.rpc;
  const { limit } = call;
  const isEnabled = await isAuthEnabled(client, limit);
  const temporary = temporaryPassword(call);
  if (isEnabled) {
    if (temporary !== undefined && (await isRootPassword(call, client, temporary)))
      await resume(call, client, temporary);
    else call.say('Authentication is already enabled; nothing was changed');
    return;
  }
  if ((await auth.userList({}, limit)).users.includes('root')) {
    const fix = 'set its password with "etcdctl user passwd root" unless you know it';
    throw new Failure(ExitCode.error, `user root exists; ${fix}, and run "etcdctl auth enable"`);
  }
  const usesCertificate = temporary !== undefined && !wantsPassword(call);
  const password = usesCertificate ? temporary : await chosenPassword(call);
  if (!(await auth.roleList({}, limit)).roles.includes('root'))
    await auth.roleAdd({ name: 'root' }, limit);
  await auth.userAdd({ name: 'root', password }, limit);
  await auth.userGrantRole({ user: 'root', role: 'root' }, limit);
  await auth.authEnable({}, limit);
  if (usesCertificate && !(await discardPassword(call, client))) await undo(call, password);
  report(call, usesCertificate);
}

/** It never disables authentication, on which the cluster may have relied since the first run. */
async function resume(call: Invocation, client: Client, temporary: string): Promise<void> {
  const usesCertificate = !wantsPassword(call);
  if (!usesCertificate) {
    const password = await chosenPassword(call);
    const { auth } = (await logIn(call, temporary)).rpc;
    await auth.userChangePassword({ name: 'root', password }, call.limit);
  } else if (!(await discardPassword(call, client))) {
    throw new Failure(
      ExitCode.error,
      'an earlier setup was interrupted after it had enabled authentication, and the cluster does not identify users by certificate; add --interactive to choose a password for root',
    );
  }
  report(call, usesCertificate);
}

function report(call: Invocation, usesCertificate: boolean): void {
  call.say(
    `User root created${usesCertificate ? '; it logs in with this client certificate' : ''}`,
  );
  call.say('Authentication Enabled');
}

/** Undefined without root's certificate. */
function temporaryPassword({ flags }: Invocation): string | undefined {
  const { certificatePem, keyPem } = tlsOf(flags, '') ?? {};
  if (!certificatePem || !keyPem) return undefined;
  if (commonNameOf(certificatePem) !== 'root') return undefined;
  const key = createPrivateKey(normalizePem(keyPem)).export({ type: 'pkcs8', format: 'der' });
  return createHmac('sha256', key).update('etcdctl auth setup').digest('base64url');
}

async function isRootPassword(
  call: Invocation,
  client: Client,
  password: string,
): Promise<boolean> {
  try {
    await client.rpc.auth.authenticate({ name: 'root', password }, call.limit);
    return true;
  } catch (error) {
    if (hasReason(error, 'authFailed', 'noPasswordUser')) return false;
    throw error;
  }
}

function wantsPassword({ flags }: Invocation): boolean {
  return ['new-user-password', 'interactive', 'user', 'auth-jwt-token'].some((name) =>
    flags.isGiven(name),
  );
}

async function chosenPassword(call: Invocation): Promise<string> {
  const password = await readPassword(call);
  if (password === '') throw badArguments('empty password');
  return password;
}

async function readPassword(call: Invocation): Promise<string> {
  const { flags } = call;
  if (flags.isGiven('new-user-password')) return flags.text('new-user-password');
  if (flags.boolean('interactive')) return newPassword(call, 'root');
  const password = await pipedPassword(call);
  await refuseFurtherLines(call, password);
  return password;
}

/**
 * Sets a random password. Returns false if the certificate does not identify root. Each member may
 * deny one request, which it received before it had applied AuthEnable.
 */
async function discardPassword(call: Invocation, client: Client): Promise<boolean> {
  const password = randomBytes(32).toString('base64url');
  for (let denials = 0; denials <= client.endpoints.length; denials++) {
    try {
      await client.rpc.auth.userChangePassword({ name: 'root', password }, call.limit);
      return true;
    } catch (error) {
      if (!(error instanceof EtcdError && isDenied(error))) throw error;
    }
  }
  return false;
}

function logIn(call: Invocation, password: string): Promise<Client> {
  call.flags.set('user', 'root');
  call.flags.set('password', password);
  return call.connect(undefined);
}

async function undo(call: Invocation, password: string): Promise<never> {
  const { auth } = (await logIn(call, password)).rpc;
  await auth.authDisable({}, call.limit);
  await auth.userDelete({ name: 'root' }, call.limit);
  throw new Failure(
    ExitCode.error,
    'the cluster does not identify users by certificate, so authentication stays disabled; use https and start the members with --client-cert-auth, or add --interactive to choose a password',
  );
}
