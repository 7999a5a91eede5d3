// Chooses the member that `snapshot save` reads from.

import { Errors } from '../../../../base/errors.js';
import { type Client, EtcdError } from '../../../../client/client.js';
import { AlarmAction, AlarmType } from '../../../../wire/gen/etcdserverpb.js';
import { ExitCode, Failure } from '../../../command/failure.js';
import { explain } from '../../explain.js';
import type { Invocation } from '../../invocation.js';

export interface Source {
  readonly endpoint: string;
  readonly client: Client;
}

/** A single endpoint is used in any state, because it may have the only copy. */
export async function chooseSource(call: Invocation): Promise<Source> {
  await call.prepare(undefined);
  const endpoints = await call.endpoints();
  if (endpoints.length <= 1)
    return { endpoint: endpoints[0], client: await call.connect(undefined) };
  const sources: Source[] = [];
  for (const endpoint of endpoints)
    sources.push({ endpoint, client: await call.connect(undefined, [endpoint]) });
  const source = await Promise.any(sources.map((one) => requireHealthy(call, one))).catch(
    ({ errors }: AggregateError) => {
      const reasons = errors.map((error, at) => `\n  ${endpoints[at]}: ${reasonOf(error)}`);
      const fix = 'to save the data of one member in any state, give only its endpoint';
      throw new Failure(ExitCode.interrupted, `no endpoint is healthy; ${fix}${reasons.join('')}`);
    },
  );
  call.warn(`Saving from ${source.endpoint}, the first healthy one of the endpoints`);
  return source;
}

/** After a linearizable read, a member has every acknowledged write. NOSPACE does not affect its data. */
async function requireHealthy({ limit }: Invocation, source: Source): Promise<Source> {
  const { kv, maintenance } = source.client.rpc;
  await kv.range({ key: 'health' }, limit).catch((error) => {
    if (reasonOf(error) !== Errors.permissionDenied.message) throw error;
  });
  const { header, isLearner } = await maintenance.status({}, limit);
  if (isLearner) throw new Failure(ExitCode.error, 'the member is a learner');
  const { alarms } = await maintenance.alarm({ action: AlarmAction.get }, limit);
  const isCorrupt = alarms.some(
    ({ alarm, memberId }) =>
      alarm === AlarmType.corrupt && [0n, header?.memberId].includes(memberId),
  );
  if (isCorrupt) throw new Failure(ExitCode.error, 'a CORRUPT alarm is active');
  return source;
}

function reasonOf(error: unknown): string {
  if (error instanceof EtcdError) return explain(error);
  if (error instanceof Failure) return error.message;
  throw error;
}
