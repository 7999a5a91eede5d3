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

interface Candidate extends Source {
  clusterId?: bigint;
  /** Undefined if it is healthy. */
  error: unknown;
}

/** A single endpoint is used in any state, because it may have the only copy. */
export async function chooseSource(call: Invocation): Promise<Source> {
  await call.prepare(undefined);
  const endpoints = await call.endpoints();
  if (endpoints.length <= 1)
    return { endpoint: endpoints[0], client: await call.connect(undefined) };
  const all: Candidate[] = [];
  for (const endpoint of endpoints) {
    const client = await call.connect(undefined, [endpoint]);
    all.push({ endpoint, client, error: refusal('it did not respond in time') });
  }
  const checks = all.map((one) =>
    check(call, one).catch((error) => {
      one.error = error;
      throw error;
    }),
  );
  const othersWaited = Promise.any(checks).then(() => pause(OTHERS_WAIT_MS));
  await Promise.race([Promise.allSettled(checks), othersWaited.catch(() => undefined)]);
  const source = decide(all);
  for (const { endpoint, error } of all)
    if (error !== undefined) call.warn(`Skipping ${endpoint}: ${reasonOf(error)}`);
  call.warn(`Saving from ${source.endpoint}, the first healthy one of the endpoints`);
  return source;
}

function decide(all: readonly Candidate[]): Source {
  // An endpoint that rejects the user may be the intended cluster, and the others a mistake.
  const denied = all.find(({ error }) => error instanceof EtcdError && LOGIN.has(error.reason));
  if (denied !== undefined) throw denied.error;
  const known = all.filter(({ clusterId }) => clusterId !== undefined);
  if (known.some(({ clusterId }) => clusterId !== known[0].clusterId)) {
    const lines = known.map((one) => `\n  ${one.endpoint}: ${one.clusterId?.toString(16)}`);
    throw refusal(`the endpoints belong to different clusters; give those of one${lines.join('')}`);
  }
  const healthy = all.find(({ error }) => error === undefined);
  if (healthy !== undefined) return healthy;
  const reasons = all.map(({ endpoint, error }) => `\n  ${endpoint}: ${reasonOf(error)}`);
  const fix =
    'to save one member in any state, give only its endpoint, in ETCDCTL_ENDPOINTS if that is set';
  throw refusal(`no endpoint is healthy; ${fix}${reasons.join('')}`);
}

/** After a linearizable read, a member has every acknowledged write. NOSPACE does not affect its data. */
async function check({ limit }: Invocation, candidate: Candidate): Promise<void> {
  const { kv, maintenance } = candidate.client.rpc;
  const { header, isLearner } = await maintenance.status({}, limit);
  if (header !== undefined) candidate.clusterId = header.clusterId;
  if (isLearner) throw refusal('the member is a learner');
  await kv.range({ key: 'health' }, limit).catch((error) => {
    if (reasonOf(error) !== Errors.permissionDenied.message) throw error;
  });
  const { alarms } = await maintenance.alarm({ action: AlarmAction.get }, limit);
  const isCorrupt = alarms.some(
    ({ alarm, memberId }) =>
      alarm === AlarmType.corrupt && [0n, header?.memberId].includes(memberId),
  );
  if (isCorrupt) throw refusal('a CORRUPT alarm is active');
  candidate.error = undefined;
}

function refusal(message: string): Failure {
  return new Failure(ExitCode.interrupted, message);
}

function reasonOf(error: unknown): string {
  if (error instanceof EtcdError) return explain(error);
  if (error instanceof Failure) return error.message;
  throw error;
}
