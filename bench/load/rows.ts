// The workloads of the main benchmark. All but `grow` run on a server with 10,000 keys.

import type { Figures } from './figures-table.js';
import type { LoadShape } from './generator.js';
import { Load } from './generator.js';
import {
  FILL_LEASE,
  FILL_ROWS,
  grantLease,
  PUT_RANDOM,
  prefixLimitOne,
  rangeOne,
  rangeThousand,
  renewLease,
  ROW_KEYS,
} from './requests.js';
import type { ServerProcess } from './server-process.js';

export const LOAD_ROWS: Readonly<Record<string, () => Omit<LoadShape, 'requestsMax'>>> = {
  'put-100x10': () => ({ connections: 100, streams: 10, request: FILL_ROWS() }),
  'put-1': () => ({ connections: 1, streams: 1, request: FILL_ROWS() }),
  'range-100x10': () => ({ connections: 100, streams: 10, request: rangeOne(false) }),
  'range-1': () => ({ connections: 1, streams: 1, request: rangeOne(false) }),
  'serializable-100x10': () => ({ connections: 100, streams: 10, request: rangeOne(true) }),
  'serializable-1': () => ({ connections: 1, streams: 1, request: rangeOne(true) }),
  'range-1000-keys': () => ({ connections: 10, streams: 1, request: rangeThousand() }),
  'prefix-limit-1': () => ({ connections: 10, streams: 1, request: prefixLimitOne() }),
  'grant-100x10': () => ({ connections: 100, streams: 10, request: grantLease() }),
  'renew-100x10': () => ({ connections: 100, streams: 10, request: renewLease() }),
};

export const GROWN_KEYS = 1_000_000;
const WARM_UP_MS = 1000;

export function pause(delayMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, delayMs));
}

/** Every key of the rows exists, and the lease: the order of the generator visits each once. */
export async function fillRows(server: Pick<ServerProcess, 'clientPort'>): Promise<void> {
  const keys = { connections: 10, streams: 10, request: FILL_ROWS(), requestsMax: ROW_KEYS };
  const lease = { connections: 1, streams: 1, request: FILL_LEASE(), requestsMax: 1 };
  for (const shape of [keys, lease]) {
    const load = new Load(server.clientPort, shape);
    await load.finished;
    load.close();
  }
}

export async function runLoad(
  server: ServerProcess,
  row: string,
  measuredMs: number,
): Promise<Figures> {
  const load = new Load(server.clientPort, { ...LOAD_ROWS[row](), isSecure: server.isSecure });
  await pause(WARM_UP_MS);
  load.reset();
  return measure(server, load, pause(measuredMs));
}

/** From an empty server to GROWN_KEYS random keys. */
export function grow(server: ServerProcess): Promise<Figures> {
  const shape = { connections: 100, streams: 10, request: PUT_RANDOM(), requestsMax: GROWN_KEYS };
  const load = new Load(server.clientPort, shape);
  return measure(server, load, load.finished);
}

async function measure(server: ServerProcess, load: Load, end: Promise<unknown>): Promise<Figures> {
  const cpuMs = server.cpuMs();
  await server.takeLongest();
  await end;
  const { requests, perSecond, p50Ms, p99Ms } = load.figures();
  const usedMs = server.cpuMs() - cpuMs;
  load.close();
  const longest = await server.takeLongest();
  return {
    'ops/s': perSecond,
    'p50, ms': p50Ms,
    'p99, ms': p99Ms,
    'CPU per request, µs': (usedMs * 1000) / requests,
    ...(longest && { 'max event-loop delay, ms': longest.loopDelayMs }),
  };
}
