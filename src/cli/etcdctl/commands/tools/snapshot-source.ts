// Chooses the member that `snapshot save` reads from.

import { setTimeout as pause } from 'node:timers/promises';
import { Errors } from '../../../../base/errors.js';
import { type Client, EtcdError } from '../../../../client/client.js';
import { AlarmAction, AlarmType } from '../../../../wire/gen/etcdserverpb.js';
import { ExitCode, Failure } from '../../../command/failure.js';
import { explain } from '../../explain.js';
import type { Invocation } from '../../invocation.js';

/** After the first healthy response. A member that is down must not delay the backup by a timeout. */
const OTHERS_WAIT_MS = 1000;
const LOGIN = new Set<unknown>(['authFailed', 'noPasswordUser', 'userEmpty', 'permissionDenied']);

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
  const clusterIds = new Map<Source, bigint | undefined>();
  const checks = sources.map(async (one) => clusterIds.set(one, await requireHealthy(call, one)));
  await Promise.any(checks).catch(({ errors }: AggregateError) => {
    throw noneHealthy(endpoints, errors);
  });
  await Promise.race([Promise.allSettled(checks), pause(OTHERS_WAIT_MS)]);
  const healthy = sources.filter((one) => clusterIds.has(one));
  if (new Set(clusterIds.values()).size > 1) {
    const lines = healthy.map((one) => `\n  ${one.endpoint}: ${clusterIds.get(one)?.toString(16)}`);
    const error = `the endpoints belong to different clusters; give those of one${lines.join('')}`;
    throw new Failure(ExitCode.interrupted, error);
  }
  call.warn(`Saving from ${healthy[0].endpoint}, the first healthy one of the endpoints`);
  return healthy[0];
}

function noneHealthy(endpoints: readonly string[], errors: readonly unknown[]): unknown {
  const denial = errors.find((error) => error instanceof EtcdError && LOGIN.has(error.reason));
  if (denial !== undefined) return denial;
  const reasons = errors.map((error, at) => `\n  ${endpoints[at]}: ${reasonOf(error)}`);
  const fix =
    'to save one member in any state, give only its endpoint, in ETCDCTL_ENDPOINTS if that is set';
  return new Failure(ExitCode.interrupted, `no endpoint is healthy; ${fix}${reasons.join('')}`);
}

/** Returns the cluster ID. After a linearizable read, a member has every acknowledged write. NOSPACE does no harm. */
async function requireHealthy({ limit }: Invocation, source: Source): Promise<bigint | undefined> {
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
  return header?.clusterId;
}

function reasonOf(error: unknown): string {
  if (error instanceof EtcdError) return explain(error);
  if (error instanceof Failure) return error.message;
  throw error;
}
