// `alarm`: lists what members have raised, and takes it back.

import { AlarmAction, newAlarmResponse } from '../../../../wire/gen/etcdserverpb.js';
import { badArguments } from '../../../command/failure.js';
import type { Invocation } from '../../invocation.js';

export async function list(call: Invocation): Promise<void> {
  refuseOperands(call, 'list');
  const client = await call.connect('alarm');
  const response = await client.rpc.maintenance.alarm({ action: AlarmAction.get }, call.limit);
  call.print('alarm', { response });
}

/** One by one, and shows those that were taken back. */
export async function disarm(call: Invocation): Promise<void> {
  refuseOperands(call, 'disarm');
  const { maintenance } = (await call.connect('alarm')).rpc;
  const { limit } = call;
  const raised = await maintenance.alarm({ action: AlarmAction.get }, limit);
  const response = newAlarmResponse();
  for (const { memberId, alarm } of raised.alarms) {
    const { alarms } = await maintenance.alarm(
      { action: AlarmAction.deactivate, memberId, alarm },
      limit,
    );
    response.alarms.push(...alarms);
  }
  call.print('alarm', { response });
}

function refuseOperands(call: Invocation, name: string): void {
  if (call.operands.length > 0) {
    throw badArguments(`alarm ${name} command accepts no arguments`);
  }
}
