// `auth`: switches authentication on and off.

import { EtcdError } from '../../../../client/client.js';
import { badArguments } from '../../../command/failure.js';
import type { Invocation } from '../../invocation.js';

/** The user root must have the role root; who has not given it gets it given. */
export async function enable(call: Invocation): Promise<void> {
  refuseOperands(call, 'enable');
  const { auth } = (await call.connect(undefined)).rpc;
  const { limit } = call;
  try {
    await auth.authEnable({}, limit);
  } catch (error) {
    if (error instanceof EtcdError && error.reason === 'rootUserNotExist')
      call.warn('Hint: run "etcdctl user add root" first');
    if (!(error instanceof EtcdError) || error.reason !== 'rootRoleNotExist') throw error;
    await auth.roleAdd({ name: 'root' }, limit);
    await auth.userGrantRole({ user: 'root', role: 'root' }, limit);
    await auth.authEnable({}, limit);
  }
  call.say('Authentication Enabled');
}

export async function disable(call: Invocation): Promise<void> {
  refuseOperands(call, 'disable');
  const client = await call.connect(undefined);
  await client.rpc.auth.authDisable({}, call.limit);
  call.say('Authentication Disabled');
}

export async function status(call: Invocation): Promise<void> {
  refuseOperands(call, 'status');
  const client = await call.connect('authStatus');
  call.print('authStatus', { response: await client.rpc.auth.authStatus({}, call.limit) });
}

function refuseOperands(call: Invocation, name: string): void {
  if (call.operands.length > 0) {
    throw badArguments(`auth ${name} command does not accept any arguments`);
  }
}
