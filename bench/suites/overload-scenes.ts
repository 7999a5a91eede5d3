// The scenes of the overload bench: more puts than three members can do, two hundred
// logins at a time, ten thousand connections that do nothing.

import assert from 'node:assert/strict';
import { performance } from 'node:perf_hooks';
import { Client } from '../../src/client/client.js';
import { foundersIn } from '../../test/harness/cluster-processes.js';
import { leaderChanges } from './cluster-loads.js';
import type { Figures } from '../load/figures-table.js';
import { Load } from '../load/generator.js';
import { Latencies } from '../load/latencies.js';
import type { OpenTally } from '../load/connection.js';
import { OpenLoad } from '../load/open-load.js';
import { memoryBytes } from '../load/process-figures.js';
import { FILL_ROWS, RANGE_ONE, renewLease } from '../load/requests.js';
import { fillRows, LOAD_ROWS, pause } from '../load/rows.js';
import type { Scene } from '../load/scene-bench.js';
import type { ServerProcess } from '../load/server-process.js';

const MIB = 1_048_576;
const SECOND_MS = 1000;

// -------------------------------------------------------------------------------------- overload

const CAPACITY_MS = 6000;
/** Of a lease, by other clients. */
const RENEWALS_A_SECOND = 100;
/** Normal is a second in which half the capacity was asked for, and all of it was done in time. */
const NORMAL_SHARE = 0.5;
const NORMAL_P99_MS = 250;
const NORMAL_WAIT_S = 60;

class Answers implements OpenTally {
  readonly accepted = new Latencies();
  refused = 0;
  lostConnections = 0;
  private readonly timeoutMs: number;

  /** A response after `timeoutMs` has failed, because its caller has left. */
  constructor(timeoutMs = Infinity) {
    this.timeoutMs = timeoutMs;
  }

  answered(code: number, tookMs: number): void {
    if (code === 0 && tookMs <= this.timeoutMs) this.accepted.add(tookMs);
    else this.refused++;
  }

  lost(): void {
    this.lostConnections++;
  }

  reset(): void {
    this.accepted.reset();
    this.refused = 0;
  }
}

export interface OverloadShape {
  readonly seconds: number;
  readonly timesCapacity: number;
  /** Puts per second, instead of a multiple of the measured capacity. */
  readonly rate: number | undefined;
  readonly timeoutMs: number | undefined;
}

export function overload({ seconds, timesCapacity, rate, timeoutMs }: OverloadShape): Scene {
  return async (kind, folder) => {
    const binary = kind.command.at(-1) ?? assert.fail('no program');
    // A fast machine fills the default quota within the run.
    const flags = ['--log-level=warn', '--quota-backend-bytes=8000000000'];
    const options = { binaries: [binary, binary, binary], flags };
    const cluster = await foundersIn(folder, options);
    try {
      await cluster.start();
      const leader = await cluster.leader();
      await fillRows(leader);
      const capacity = await capacityOf(leader.clientPort);
      const changes = await leaderChanges(cluster);
      const memory = (): number => memoryBytes(leader.pid ?? 0, 'VmRSS') / MIB;
      const beforeMib = memory();
      const answers = new Answers(timeoutMs);
      const load = new OpenLoad(leader.clientPort, {
        connections: 100,
        perSecond: rate ?? capacity * timesCapacity,
        request: { ...FILL_ROWS(), ...(timeoutMs !== undefined && { timeoutMs }) },
        tally: answers,
      });
      const renewals = new Answers();
      const renewing = new OpenLoad(leader.clientPort, {
        ...{ connections: 10, perSecond: RENEWALS_A_SECOND, request: renewLease() },
        tally: renewals,
      });
      let mostMib = 0;
      for (let second = 0; second < seconds; second++) {
        await pause(SECOND_MS);
        mostMib = Math.max(mostMib, memory());
      }
      const { accepted, refused } = answers;
      const figures = {
        'capacity, puts/s': capacity,
        'accepted puts/s': accepted.count / seconds,
        'rejected or failed puts/s': refused / seconds,
        'accepted, p50, ms': accepted.percentileMs(0.5),
        'accepted, p99, ms': accepted.percentileMs(0.99),
        'keep-alives, p99, ms': renewals.accepted.percentileMs(0.99),
        'failed keep-alives': renewals.refused,
        'leader RSS growth, MiB': mostMib - beforeMib,
      };
      renewing.close();
      load.perSecond = capacity * NORMAL_SHARE;
      const normalAfterS = await untilNormal(load, answers);
      load.close();
      const rest = {
        'recovery time, s': normalAfterS,
        'connections lost': answers.lostConnections,
        'leader changes': await changes(),
      };
      return { overload: { ...figures, ...rest } };
    } finally {
      await cluster.kill9();
    }
  };
}

async function capacityOf(port: number): Promise<number> {
  const shape = LOAD_ROWS['put-100x10']?.() ?? assert.fail('the row is gone');
  const load = new Load(port, shape);
  await pause(CAPACITY_MS / 3);
  load.reset();
  await pause(CAPACITY_MS);
  const { perSecond } = load.figures();
  load.close();
  return perSecond;
}

async function untilNormal(load: OpenLoad, answers: Answers): Promise<number> {
  for (let second = 1; second < NORMAL_WAIT_S; second++) {
    answers.reset();
    await pause(SECOND_MS);
    const { accepted, refused } = answers;
    const isAll = refused === 0 && accepted.count >= 0.9 * load.perSecond;
    if (isAll && accepted.percentileMs(0.99) <= NORMAL_P99_MS) return second;
  }
  return NORMAL_WAIT_S;
}

// ---------------------------------------------------------------------------------------- logins

const LOGINS = 200;
const WRITERS = 10;
const LOGINS_MS = 6000;
const ACCOUNT = { user: 'root', password: 'root' };

/** Each password costs some 60 ms of CPU. */
export async function logins(server: ServerProcess): Promise<Record<string, Figures>> {
  const endpoints = `http://127.0.0.1:${server.clientPort}`;
  const first = new Client({ endpoints });
  await first.rpc.auth.userAdd({ name: ACCOUNT.user, password: ACCOUNT.password });
  await first.rpc.auth.userGrantRole({ user: ACCOUNT.user, role: 'root' });
  await first.rpc.auth.authEnable({});
  first.close();
  const client = new Client({ endpoints, account: ACCOUNT });
  await putsFor(client);
  const alone = await putsFor(client);
  let isOver = false;
  const startMs = performance.now();
  const loggingIn = keepLoggingIn(endpoints, () => isOver);
  const beside = await putsFor(client);
  isOver = true;
  const seconds = (performance.now() - startMs) / SECOND_MS;
  const count = await loggingIn;
  client.close();
  const [aloneMs, besideMs] = [alone, beside].map((tookMs) => tookMs.percentileMs(0.99));
  const figures = {
    'baseline puts, p99, ms': aloneMs ?? 0,
    'puts during logins, p99, ms': besideMs ?? 0,
    'p99 slowdown factor': (besideMs ?? 0) / (aloneMs ?? 0),
    'logins/s': count / seconds,
  };
  return { logins: figures };
}

async function putsFor(client: Client): Promise<Latencies> {
  const latencies = new Latencies();
  const endMs = performance.now() + LOGINS_MS;
  const write = async (): Promise<void> => {
    while (performance.now() < endMs) {
      const startMs = performance.now();
      await client.kv.put('k', 'v');
      latencies.add(performance.now() - startMs);
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, write));
  return latencies;
}

/** So many are always under way. Tells how many were done before the end. */
async function keepLoggingIn(endpoints: string, isOver: () => boolean): Promise<number> {
  const client = new Client({ endpoints });
  let count = 0;
  const work = async (): Promise<void> => {
    while (!isOver()) {
      const request = { name: ACCOUNT.user, password: ACCOUNT.password };
      await client.rpc.auth.authenticate(request, { timeoutMs: 60_000 });
      if (!isOver()) count++;
    }
  };
  await Promise.all(Array.from({ length: LOGINS }, work));
  client.close();
  return count;
}

// ------------------------------------------------------------------------------ idle connections

const IDLE = 10_000;
const CONNECTED_TOGETHER = 500;
const SETTLING_MS = 5000;

/** Each has asked once, as a client does that looks whether the server is there. */
export async function idleConnections(server: ServerProcess): Promise<Record<string, Figures>> {
  const connect = async (): Promise<Load> => {
    const shape = { connections: CONNECTED_TOGETHER, streams: 1, request: RANGE_ONE };
    const load = new Load(server.clientPort, { ...shape, requestsMax: CONNECTED_TOGETHER });
    await load.finished;
    return load;
  };
  // What the first ones leave behind is not theirs.
  for (let i = 0; i < 2; i++) (await connect()).close();
  await pause(SETTLING_MS);
  const beforeBytes = server.residentBytes();
  const loads: Load[] = [];
  for (let i = 0; i < IDLE; i += CONNECTED_TOGETHER) loads.push(await connect());
  await pause(SETTLING_MS);
  const grownBytes = server.residentBytes() - beforeBytes;
  for (const load of loads) load.close();
  return { 'idle-connections': { 'memory per connection, KiB': grownBytes / 1024 / IDLE } };
}
