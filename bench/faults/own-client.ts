// etcd-ts's client library and etcdctl with default settings, on the endpoints of all members.

import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Client } from '../../src/client/client.js';
import type { MemberProcess } from '../../test/harness/member-process.js';
import { ROOT } from '../../test/harness/oracles.js';
import type { Observations } from './observations.js';
import type { Stage } from './stage.js';

const KEY = 'own-client';
const INTERVAL_MS = 20;
/** A client picks its watch's member at random. Of this many, almost always one is on each. */
const CLIENTS = 15;

function endpointsFrom({ cluster }: Stage, first: MemberProcess): string[] {
  const others = cluster.members.filter((member) => member !== first);
  return [first, ...others].map(({ clientUrl }) => clientUrl);
}

/** All clients watch, and the first one puts. The result ends them. */
export function startOwnClients(stage: Stage): () => Promise<Observations> {
  const endpoints = endpointsFrom(stage, stage.leader);
  const clients = Array.from({ length: CLIENTS }, () => new Client({ endpoints }));
  const watches = clients.map((client) => client.watch(KEY));
  const watching = watches.map(async (watch) => {
    const timesMs: number[] = [];
    for await (const _event of watch) timesMs.push(Date.now());
    return timesMs;
  });
  const puts: Promise<Observations['puts'][number]>[] = [];
  const timer = setInterval(() => {
    const startMs = Date.now();
    const end = (isOk: boolean) => () => ({ startMs, endMs: Date.now(), isOk });
    puts.push(clients[0].kv.put(KEY, '').then(end(true), end(false)));
  }, INTERVAL_MS);
  return async () => {
    clearInterval(timer);
    const ended = await Promise.all(puts);
    for (const watch of watches) watch.cancel();
    const timesMs = await Promise.all(watching);
    for (const client of clients) client.close();
    return { puts: ended, eventsMs: Object.fromEntries(timesMs.entries()) };
  };
}

/** The duration of the whole process. Rejects if the put fails. */
export async function timeEtcdctlPut(stage: Stage, first: MemberProcess): Promise<number> {
  const startMs = Date.now();
  const args = [`--endpoints=${endpointsFrom(stage, first)}`, 'put', 'etcdctl', 'value'];
  await promisify(execFile)(join(ROOT, 'bin', 'etcdctl'), args);
  return Date.now() - startMs;
}
