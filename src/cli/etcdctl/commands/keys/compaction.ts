// `compaction`: forgets the history of keys before a revision.

import { ExitCode, Failure, onlyOperand } from '../../../command/failure.js';
import { parseInteger } from '../../../command/go-text.js';
import type { Invocation } from '../../invocation.js';

/** The removal may first wait ten seconds for a stalled watcher. */
const PHYSICAL_LIMIT = { timeoutMs: 30_000 };

export async function compaction(call: Invocation): Promise<void> {
  const operand = onlyOperand(call, 'compaction command needs 1 argument');
  const revision = parseInteger(operand, { base: 10 });
  if (typeof revision === 'string') {
    const hint =
      'compaction takes a revision number and applies to all keys: type "etcdctl compaction REVISION". ' +
      '"etcdctl endpoint status -w fields" prints the current revision.';
    throw new Failure(ExitCode.error, `${revision}\n${hint}`);
  }
  const client = await call.connect(undefined);
  const physical = call.flags.boolean('physical');
  // Another request has to show within the usual timeout that the endpoint responds.
  if (physical) await client.rpc.cluster.memberList({}, call.limit);
  const limit = physical && !call.flags.isGiven('command-timeout') ? PHYSICAL_LIMIT : call.limit;
  await client.rpc.kv.compact({ revision: Number(revision), physical }, limit);
  call.say(`compacted revision ${revision}`);
}
