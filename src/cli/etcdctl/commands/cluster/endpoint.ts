// `endpoint` and `defrag`: asks each endpoint by itself, through a client of its own.
//
// One that fails is told on stderr, the others are shown all the same, and the exit code says that
// something was wrong. Health is asked of all at once, the rest one after another.

import { Errors } from '../../../../base/errors.js';
import { type Client, EtcdError } from '../../../../client/client.js';
import { differentClustersText } from '../../../../client/transport/cluster-check.js';
import { AlarmAction, type AlarmResponse, AlarmType } from '../../../../wire/gen/etcdserverpb.js';
import { findEndpoints, usableUrls } from '../../endpoints.js';
import { explain } from '../../explain.js';
import { ExitCode, Failure } from '../../../command/failure.js';
import { Progress } from '../../../command/progress.js';
import { durationText } from '../../../../base/quantities.js';
import type { Invocation } from '../../invocation.js';
import type { EndpointHealth, OfEndpoint, ResultKind } from '../../../printers/results.js';

/** Where the cluster is said to be, or with --cluster those that the members name. */
async function endpointsOf(
  call: Invocation,
  prints: ResultKind | undefined,
): Promise<readonly string[]> {
  await call.prepare(prints);
  // An empty item fails, as in Go: it may be the unset variable of a member.
  if (!call.flags.boolean('cluster')) return findEndpoints(call);
  const client = await call.connect(prints);
  try {
    const { members } = await client.rpc.cluster.memberList({ linearizable: true }, call.limit);
    return members.flatMap((member) => usableUrls(call, member.clientUrls));
  } catch (error) {
    const words = `failed to fetch endpoints from etcd cluster member list: ${wordsOf(error)}`;
    throw new Failure(ExitCode.error, words);
  }
}

/** Whatever is no answer of etcd is a fault of ours, and not caught here. */
function wordsOf(error: unknown): string {
  if (!(error instanceof EtcdError)) throw error;
  return explain(error);
}

function elapsedText(startedMs: number): string {
  return durationText((performance.now() - startedMs) * 1000);
}

const ALARMS: Readonly<Record<number, string>> = {
  [AlarmType.nospace]: 'NOSPACE ',
  [AlarmType.corrupt]: 'CORRUPT ',
};

interface Outcome {
  readonly error: string;
  readonly clusterId?: bigint | undefined;
}

export async function health(call: Invocation): Promise<void> {
  const endpoints = await endpointsOf(call, 'endpointHealth');
  if (endpoints.length === 0)
    throw new Failure(ExitCode.badConnection, 'etcdclient: no available endpoints');
  const results: EndpointHealth[] = [];
  const clusterIds = new Map<string, bigint>();
  const asked = endpoints.map(async (endpoint) => {
    const { clusterId, ...result } = await healthOf(call, endpoint);
    results.push(result);
    if (clusterId) clusterIds.set(endpoint, clusterId);
  });
  await Promise.all(asked);
  call.print('endpointHealth', results);
  if (new Set(clusterIds.values()).size > 1)
    throw new Failure(ExitCode.error, `unhealthy cluster: ${differentClustersText(clusterIds)}`);
  if (results.some((result) => result.error !== '')) {
    throw new Failure(ExitCode.error, 'unhealthy cluster');
  }
}

/** A member is healthy if it reads through the leader and no alarm is raised. */
async function healthOf(call: Invocation, endpoint: string): Promise<EndpointHealth & Outcome> {
  const client = await call.connect('endpointHealth', [endpoint]).catch(wordsOf);
  if (typeof client === 'string') return { endpoint, isHealthy: false, took: '', error: client };
  const { limit } = call;
  const startedMs = performance.now();
  let error = '';
  try {
    await client.rpc.kv.range({ key: 'health' }, limit);
  } catch (thrown) {
    // Who may not read the key got that answer from the cluster all the same.
    const words = wordsOf(thrown);
    if (words !== Errors.permissionDenied.message) error = words;
  }
  const took = elapsedText(startedMs);
  const outcome = error === '' ? await alarmsOf(client, limit) : { error };
  return { endpoint, isHealthy: outcome.error === '', took, ...outcome };
}

async function alarmsOf(client: Client, limit: { timeoutMs: number }): Promise<Outcome> {
  let response: AlarmResponse;
  try {
    response = await client.rpc.maintenance.alarm({ action: AlarmAction.get }, limit);
  } catch (error) {
    wordsOf(error);
    return { error: 'Unable to fetch the alarm list' };
  }
  const names = response.alarms.map(({ alarm }) => ALARMS[alarm] ?? 'UNKNOWN ');
  const error = names.length === 0 ? '' : `Active Alarm(s): ${names.join('')}`;
  return { error, clusterId: response.header?.clusterId };
}

export async function status(call: Invocation): Promise<void> {
  const { answers, lastError } = await askEach(call, {
    prints: 'endpointStatus',
    what: 'status',
    ask: (client) => client.rpc.maintenance.status({}, call.limit),
  });
  call.print('endpointStatus', answers);
  if (lastError !== undefined) throw new Failure(ExitCode.error, '');
}

export async function hashKv(call: Invocation): Promise<void> {
  const revision = call.flags.integer('rev');
  const { answers, lastError } = await askEach(call, {
    prints: 'endpointHashKv',
    what: 'hash',
    ask: (client) => client.rpc.maintenance.hashKv({ revision }, call.limit),
  });
  call.print('endpointHashKv', answers);
  if (lastError !== undefined) throw new Failure(ExitCode.error, lastError);
}

interface Question<M> {
  readonly prints: ResultKind;
  readonly what: string;
  readonly ask: (client: Client) => Promise<M>;
}

async function askEach<M>(
  call: Invocation,
  { prints, what, ask }: Question<M>,
): Promise<{ readonly answers: OfEndpoint<M>[]; readonly lastError: string | undefined }> {
  const answers: OfEndpoint<M>[] = [];
  let lastError: string | undefined;
  for (const endpoint of await endpointsOf(call, prints)) {
    let client: Client | undefined;
    try {
      client = await call.connect(prints, [endpoint]);
      answers.push({ endpoint, response: await ask(client) });
    } catch (error) {
      lastError = wordsOf(error);
      call.warn(`Failed to get the ${what} of endpoint ${endpoint} (${lastError})`);
    }
    client?.close();
  }
  return { answers, lastError };
}

export async function defrag(call: Invocation): Promise<void> {
  let hasFailed = false;
  for (const endpoint of await endpointsOf(call, undefined)) {
    let client: Client | undefined;
    let startedMs = performance.now();
    try {
      client = await call.connect(undefined, [endpoint]);
      // The time of a password prompt does not count.
      startedMs = performance.now();
      const progress = new Progress(`defragmenting ${endpoint}`);
      progress.tick();
      await client.rpc.maintenance.defragment({}, call.limit).finally(() => progress.end());
      const took = elapsedText(startedMs);
      call.say(`Finished defragmenting etcd member[${endpoint}]. took ${took}`);
    } catch (error) {
      hasFailed = true;
      const words = `took ${elapsedText(startedMs)}. (${wordsOf(error)})`;
      call.warn(`Failed to defragment etcd member[${endpoint}]. ${words}`);
    }
    client?.close();
  }
  if (hasFailed) throw new Failure(ExitCode.error, '');
}
