// `move-leader`: finds the leader among the endpoints and asks it to hand over.

import { badArguments, onlyOperand } from '../../../command/failure.js';
import { parseInteger } from '../../../command/go-text.js';
import type { Invocation } from '../../invocation.js';

export async function moveLeader(call: Invocation): Promise<void> {
  const operand = onlyOperand(call, 'move-leader command needs 1 argument');
  const target = parseInteger(operand, { base: 16, unsigned: true });
  if (typeof target === 'string') throw badArguments(target);
  await call.prepare('moveLeader');
  const { limit } = call;
  const endpoints = call.flags.list('endpoints').map((endpoint) => endpoint.trim());
  for (const endpoint of endpoints) {
    const { maintenance } = (await call.connect('moveLeader', [endpoint])).rpc;
    const { leader, header } = await maintenance.status({}, limit);
    if (leader !== header?.memberId) continue;
    const response = await maintenance.moveLeader({ targetId: target }, limit);
    call.print('moveLeader', { from: leader, to: target, response });
    return;
  }
  throw badArguments(`no leader endpoint given at [${endpoints.join(' ')}]`);
}
