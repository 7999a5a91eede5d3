// The published scenarios with one member.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from '../../src/client/client.js';
import { put, runTool } from '../load/benchmark-tool.js';
import type { Figures } from '../load/figures-table.js';
import { childrenCpuMs, exactCpuMs } from '../load/process-figures.js';
import { ServerProcess } from '../load/server-process.js';
import {
  type Context,
  eachRound,
  largestMib,
  median,
  onNewMember,
  RATE,
  type Scenario,
  withMemory,
} from './scenario.js';

const USERS = ['root', 'user1', 'user2', 'user3', 'user4', 'user5'];
const ETCDCTL_RUNS = 15;
const KEYS_PER_TXN = 125;
/** V8 continues to compile on other threads after a start or a response. */
const SETTLE_MS = 500;

const targetOf = ({ clientPort }: ServerProcess): string[] => [
  `--endpoints=127.0.0.1:${clientPort}`,
];

const randomPut = (valueBytes: number): string[] => [
  'put',
  '--key-size=32',
  '--key-space-size=1000000000',
  `--val-size=${valueBytes}`,
];

function list(variant: string, fill: readonly string[], flags: readonly string[] = []): Scenario {
  return {
    seconds: { setUp: 40, round: 20 },
    async setUp({ kind, folder, scaled }) {
      const member = new ServerProcess(kind, folder);
      await member.timedStart();
      const target = targetOf(member);
      await runTool(target, { command: fill, connections: 4, clients: 100, total: scaled(80_000) });
      const command = ['range', '', '--prefix', ...flags];
      const lists = { command, connections: 2, clients: 2, total: 12 };
      return async () => ({
        [`List 80,000 values of 2 KiB, ${variant}`]: await withMemory([member], async () => ({
          [RATE]: (await runTool(target, lists))[RATE],
        })),
      });
    },
  };
}

export const SEQUENTIAL_LIST = list('sequential keys', put(2048));
export const STREAMED_LIST = list('by `RangeStream`', put(2048), ['--stream']);
export const RANDOM_LIST = list('random keys', randomPut(2048));

export const SINGLE_STREAM: Scenario = {
  seconds: { setUp: 40, round: 12 },
  async setUp({ kind, folder, scaled }) {
    const member = new ServerProcess(kind, folder);
    await member.timedStart();
    const fill = { command: put(2048), connections: 4, clients: 100, total: scaled(80_000) };
    await runTool(targetOf(member), fill);
    const once = {
      command: ['range', '', '--prefix', '--stream'],
      connections: 1,
      clients: 1,
      total: 1,
    };
    await member.stop();
    return async () => {
      await member.timedStart();
      await sleep(SETTLE_MS);
      const figures = await withMemory([member], async () => ({
        'time, s': 1 / (await runTool(targetOf(member), once))[RATE],
      }));
      await member.stop();
      return { 'List 80,000 values of 2 KiB, once by `RangeStream`': figures };
    };
  },
};

export const FIRST_LIST: Scenario = {
  seconds: { round: 10 },
  setUp: onNewMember(async (member, { scaled }) => {
    const total = scaled(5000);
    await runTool(targetOf(member), {
      command: randomPut(2000),
      connections: 4,
      clients: 100,
      total,
    });
    await member.stop();
    await member.timedStart();
    await sleep(SETTLE_MS);
    await using client = new Client({ endpoints: member.clientUrl, timeoutMs: 60_000 });
    const beforeMs = exactCpuMs(member.pid);
    await client.kv.list({ prefix: '' });
    await sleep(SETTLE_MS);
    return {
      'First list of 5,000 values of 2 KB': { 'CPU, ms': exactCpuMs(member.pid) - beforeMs },
    };
  }),
};

export const MANY_CLIENTS: Scenario = {
  seconds: { round: 20 },
  setUp: onNewMember(async (member, { scaled }) => {
    const shape = { connections: 100, clients: 1000, total: scaled(30_000) };
    const warmRate = async (command: readonly string[]): Promise<Figures> => {
      await runTool(targetOf(member), { command, ...shape });
      return { [RATE]: (await runTool(targetOf(member), { command, ...shape }))[RATE] };
    };
    await using client = new Client({ endpoints: member.clientUrl, timeoutMs: 60_000 });
    await client.kv.put('key', new Uint8Array(256));
    return {
      'Puts of 1,000 clients, one member': await warmRate(put(256)),
      'Linearizable reads of 1,000 clients, one member': await warmRate(['range', 'key']),
    };
  }),
};

export const LOGIN: Scenario = {
  seconds: { round: 22 },
  setUp: onNewMember(async (member) => {
    const options = { endpoints: member.clientUrl, timeoutMs: 60_000 };
    const admin = new Client(options);
    for (const name of USERS) await admin.rpc.auth.userAdd({ name, password: name });
    await admin.rpc.auth.userGrantRole({ user: 'root', role: 'root' });
    await admin.rpc.auth.authEnable();
    admin.close();
    const cpuPerLogin = async (names: readonly string[]): Promise<Figures> => {
      await using client = new Client(options);
      const beforeMs = exactCpuMs(member.pid);
      for (const name of names) await client.rpc.auth.authenticate({ name, password: name });
      await sleep(SETTLE_MS);
      return { 'CPU, ms': (exactCpuMs(member.pid) - beforeMs) / names.length };
    };
    const firstLoginAfter = async (waitMs: number): Promise<Figures> => {
      await member.stop();
      await member.timedStart();
      await sleep(waitMs);
      return cpuPerLogin(USERS.slice(0, 1));
    };
    return {
      'First login, right after a start': await firstLoginAfter(0),
      'First login, 3 s after a start': await firstLoginAfter(3000),
      'First login of each further user': await cpuPerLogin(USERS.slice(1)),
    };
  }),
};

function runTimeMs([program, ...args]: readonly string[]): number {
  const startMs = performance.now();
  execFileSync(program, args);
  return performance.now() - startMs;
}

function commandFigures(command: readonly string[], emptyScript: string): Figures {
  const runs = Array.from({ length: ETCDCTL_RUNS }, () => ({
    putMs: runTimeMs(command),
    emptyMs: runTimeMs([process.execPath, emptyScript]),
  }));
  const beforeMs = childrenCpuMs();
  for (let run = 0; run < ETCDCTL_RUNS; run++) runTimeMs(command);
  const putMs = median(runs.map((run) => run.putMs));
  const emptyMs = median(runs.map((run) => run.emptyMs));
  return {
    'time, ms': putMs,
    'CPU, ms': (childrenCpuMs() - beforeMs) / ETCDCTL_RUNS,
    'time, in empty Node.js scripts': putMs / emptyMs,
  };
}

export const ETCDCTL: Scenario = {
  isStandalone: true,
  seconds: { round: 20 },
  setUp: onNewMember(async (member, { etcdctl, folder }) => {
    const script = join(folder, 'empty.cjs');
    writeFileSync(script, '');
    const command = [...etcdctl, ...targetOf(member), 'put', 'key', 'value'];
    delete process.env.XDG_RUNTIME_DIR;
    const uncached = commandFigures(command, script);
    process.env.XDG_RUNTIME_DIR = folder;
    runTimeMs(command);
    return {
      'One `etcdctl put`': commandFigures(command, script),
      'One `etcdctl put`, without a code cache': uncached,
    };
  }),
};

async function startFigures({ kind, folder }: Context): Promise<Figures> {
  const member = new ServerProcess(kind, mkdtempSync(join(folder, 'member-')));
  const startMs = await member.timedStart();
  await sleep(2 * SETTLE_MS);
  const figures = {
    'time, ms': startMs,
    'CPU, ms': member.cpuMs(),
    'idle RSS, MiB': largestMib([member], 'VmRSS'),
  };
  await member.kill9();
  return figures;
}

export const START: Scenario = {
  isStandalone: true,
  seconds: { round: 8 },
  setUp: eachRound(async (context) => {
    process.env.NODE_COMPILE_CACHE = context.folder;
    return {
      'First start, without a code cache': await startFigures(context),
      'Start of an empty member': await startFigures(context),
    };
  }),
};

export const RESTART: Scenario = {
  seconds: { setUp: 60, round: 22 },
  async setUp({ kind, folder, scaled }) {
    const member = new ServerProcess(kind, folder);
    await member.timedStart();
    const total = scaled(1_000_000 / KEYS_PER_TXN);
    const keys = ['--key-size=32', '--key-space-size=100000000', '--val-size=256'];
    const command = ['txn-put', `--txn-ops=${KEYS_PER_TXN}`, ...keys];
    await runTool(targetOf(member), { command, connections: 4, clients: 16, total });
    await member.stop();
    return async () => {
      const startMs = await member.timedStart();
      await using client = new Client({ endpoints: member.clientUrl, timeoutMs: 60_000 });
      assert.equal(await client.kv.count({ prefix: '' }), total * KEYS_PER_TXN);
      await member.stop();
      return { 'Restart with 1,000,000 keys': { 'time, s': startMs / 1000 } };
    };
  },
};
