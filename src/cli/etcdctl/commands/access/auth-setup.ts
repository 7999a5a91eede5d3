// `auth setup`: creates the user and role root, and enables authentication.
//
// With root's client certificate no password is asked for. Root gets a random one, which lets this
// command undo its work if the cluster turns out to ignore certificate names. Unlike a user
// without a password, root can also be given a real one later, for the console.

import { randomBytes, X509Certificate } from 'node:crypto';
import { normalizePem } from '../../../../base/pem.js';
import { type Client, EtcdError } from '../../../../client/client.js';
import { badArguments, ExitCode, Failure } from '../../../command/failure.js';
import { isAuthEnabled, isDenied } from '../../auth-status.js';
import { tlsOf } from '../../connect.js';
import type { Invocation } from '../../invocation.js';
import { newPassword } from './user.js';

export async function setup(call: Invocation): Promise<void> {
  const client = await call.connect(undefined);
  const { auth } = client.rpc;
  const { limit } = call;
  if (await isAuthEnabled(client, limit)) {
    call.say('Authentication is already enabled; nothing was changed');
    return;
  }
  if ((await auth.userList({}, limit)).users.includes('root')) {
    const fix = 'set its password with "etcdctl user passwd root" unless you know it';
    throw new Failure(ExitCode.error, `user root exists; ${fix}, and run "etcdctl auth enable"`);
  }
  const chosen = await chosenPassword(call);
  if (chosen === '') throw badArguments('empty password');
  const password = chosen ?? randomBytes(32).toString('base64url');
  if (!(await auth.roleList({}, limit)).roles.includes('root'))
    await auth.roleAdd({ name: 'root' }, limit);
  await auth.userAdd({ name: 'root', password }, limit);
  await auth.userGrantRole({ user: 'root', role: 'root' }, limit);
  await auth.authEnable({}, limit);
  if (chosen === undefined && !(await actsAsRoot(call, client))) await undo(call, password);
  call.say(`User root created${chosen ? '' : '; it logs in with this client certificate'}`);
  call.say('Authentication Enabled');
}

/** Undefined if root needs none. */
async function chosenPassword(call: Invocation): Promise<string | undefined> {
  const { flags } = call;
  if (flags.isGiven('new-user-password')) return flags.text('new-user-password');
  const pem = tlsOf(flags, '')?.certificatePem;
  const name = pem && new X509Certificate(normalizePem(pem)).toLegacyObject().subject?.CN;
  const wantsPassword = ['interactive', 'user', 'auth-jwt-token'].some((one) => flags.isGiven(one));
  if (name === 'root' && !wantsPassword) return undefined;
  if (flags.boolean('interactive')) return newPassword(call, 'root');
  // `user add` reads only the first word, as in Go's etcdctl.
  const line = await call.surroundings.input.password();
  if (line.includes('\0') || line.includes('\ufffd'))
    throw badArguments('the password is not UTF-8; if it comes from a UTF-16 file, convert that');
  return line.trim();
}

/** Each member may deny one request, which it received before it had applied AuthEnable. */
async function actsAsRoot(call: Invocation, client: Client): Promise<boolean> {
  for (let denials = 0; denials <= client.endpoints.length; denials++) {
    try {
      await client.rpc.auth.userList({}, call.limit);
      return true;
    } catch (error) {
      if (!(error instanceof EtcdError && isDenied(error))) throw error;
    }
  }
  return false;
}

async function undo(call: Invocation, password: string): Promise<never> {
  call.flags.set('user', 'root');
  call.flags.set('password', password);
  const { auth } = (await call.connect(undefined)).rpc;
  await auth.authDisable({}, call.limit);
  await auth.userDelete({ name: 'root' }, call.limit);
  throw new Failure(
    ExitCode.error,
    'the cluster does not identify users by certificate, so authentication stays disabled; use https and start the members with --client-cert-auth, or add --interactive to choose a password',
  );
}
