// `downgrade`: prepares a cluster for the minor version before its own.

import { DowngradeAction } from '../../../../wire/gen/etcdserverpb.js';
import { badArguments } from '../../../command/failure.js';
import type { Invocation } from '../../invocation.js';

export function validate(call: Invocation): Promise<void> {
  return run(call, 'validate', versionOf(call));
}

export function enable(call: Invocation): Promise<void> {
  return run(call, 'enable', versionOf(call));
}

export function cancel(call: Invocation): Promise<void> {
  return run(call, 'cancel', '');
}

function versionOf(call: Invocation): string {
  const [version, ...more] = call.operands;
  if (version === undefined) throw badArguments('TARGET_VERSION not provided');
  if (more.length > 0) throw badArguments('too many arguments');
  if (version === '') throw badArguments('target version not provided');
  return version;
}

async function run(
  call: Invocation,
  action: keyof typeof DowngradeAction,
  version: string,
): Promise<void> {
  const client = await call.connect('downgrade');
  const response = await client.rpc.maintenance.downgrade(
    { action: DowngradeAction[action], version },
    call.limit,
  );
  call.print('downgrade', { action, response });
}
