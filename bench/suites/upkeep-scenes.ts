// What a member does for its data, and what its clients may ask of it, while a thousand puts a
// second go on: they come by the clock, and count from the moment when they were due.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { statSync } from 'node:fs';
import net from 'node:net';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { Client } from '../../src/client/client.js';
import { ROOT } from '../../test/harness/oracles.js';
import {
  decodePutRequest,
  encodeCompactionRequest,
  encodeDefragmentRequest,
  encodeDeleteRangeRequest,
  encodeHashKVRequest,
  encodeRangeRequest,
  encodeSnapshotRequest,
  newCompactionRequest,
  newDeleteRangeRequest,
  newHashKVRequest,
  newRangeRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { firstRequest, type OpenTally, preface, type RequestShape } from '../load/connection.js';
import type { Figures } from '../load/figures-table.js';
import { Load } from '../load/generator.js';
import { Latencies } from '../load/latencies.js';
import { countLostKeys } from '../load/lost-keys.js';
import { OpenLoad } from '../load/open-load.js';
import { FILL_ROWS, PUT_RANDOM, putMany, rangeOne } from '../load/requests.js';
import { pause } from '../load/rows.js';
import type { ServerProcess } from '../load/server-process.js';

const PUTS_A_SECOND = 1000;
const READS_A_SECOND = 1000;
const IDLE_MS = 5000;
const MIB = 1_048_576;
const EVERYTHING = { key: '\0', rangeEnd: '\0' };

/** Requests that come by the clock, and how long each took. */
class Steady implements OpenTally {
  readonly done = new Latencies();
  readonly acknowledged: OpenTally['acknowledged'];
  failed = 0;
  private readonly load: OpenLoad;

  constructor(
    port: number,
    request: RequestShape,
    perSecond: number,
    acknowledged?: OpenTally['acknowledged'],
  ) {
    this.acknowledged = acknowledged;
    this.load = new OpenLoad(port, { connections: 10, perSecond, request, tally: this });
  }

  answered(code: number, tookMs: number): void {
    if (code === 0) this.done.add(tookMs);
    else this.failed++;
  }

  lost(): void {
    this.failed++;
  }

  /** Waits for the answers that are due. */
  async stop(): Promise<void> {
    this.load.perSecond = 0;
    while (this.load.open > 0) await pause(1);
    this.load.close();
  }
}

async function besidePuts(
  server: ServerProcess,
  act: () => Promise<unknown>,
  request = FILL_ROWS(),
  acknowledged?: OpenTally['acknowledged'],
): Promise<Figures> {
  const puts = new Steady(server.clientPort, request, PUTS_A_SECOND, acknowledged);
  server.forgetPeak();
  const beforeBytes = server.residentBytes();
  const startMs = performance.now();
  await act();
  const tookMs = performance.now() - startMs;
  await puts.stop();
  return {
    'duration, s': tookMs / 1000,
    'failed puts': puts.failed,
    ...(puts.done.count > 0 && {
      'puts, p99, ms': puts.done.percentileMs(0.99),
      'puts, max, ms': puts.done.longestMs,
    }),
    'RSS growth, MiB': (server.peakBytes() - beforeBytes) / MIB,
    'peak RSS, MiB': server.peakBytes() / MIB,
  };
}

/** One request, whatever its answer is like: that is looked at only as frames. */
async function ask(server: ServerProcess, path: string, message: Uint8Array): Promise<void> {
  const request = { path: `/etcdserverpb.${path}`, message };
  const load = new Load(server.clientPort, { connections: 1, streams: 1, request, requestsMax: 1 });
  await load.finished;
  load.close();
}

async function fill(server: ServerProcess, request: RequestShape, count: number): Promise<void> {
  const load = new Load(server.clientPort, {
    // One request of 14 kB at a time leaves room in the 64 KiB that a connection may send.
    connections: 16,
    streams: 1,
    request,
    requestsMax: count,
  });
  await load.finished;
  load.close();
}

// ------------------------------------------------------------------------------------------ acts

const ACTS = [
  'nothing',
  'hash',
  'snapshot',
  'range',
  'log',
  'compaction',
  'delete',
  'defragment',
  'unread-snapshot',
] as const;

const KEYS_TOGETHER = 50;
const DELETED_KEYS = 100_000;
/** Three segments of the log and more. */
const LOG_BYTES = 256 * MIB;
const LOG_REQUEST_BYTES = 15_000;

export interface ActsOptions {
  readonly keys: number;
  readonly unreadSeconds: number;
}

/** All on one server, one after the other. */
export function actsOn({ keys, unreadSeconds }: ActsOptions) {
  return async (server: ServerProcess): Promise<Record<string, Figures>> => {
    const client = new Client({ endpoints: `http://127.0.0.1:${server.clientPort}` });
    for (let i = 0; i < 2; i++)
      await fill(server, putMany(KEYS_TOGETHER), Math.round(keys / KEYS_TOGETHER));
    const results: Record<string, Figures> = {};
    const run = async (name: (typeof ACTS)[number], act: () => Promise<unknown>) => {
      results[name] = await besidePuts(server, act);
    };
    await run('nothing', () => pause(IDLE_MS));
    await run('hash', () =>
      ask(server, 'Maintenance/HashKV', encodeHashKVRequest(newHashKVRequest())),
    );
    await run('snapshot', () => ask(server, 'Maintenance/Snapshot', encodeSnapshotRequest({})));
    await run('range', () =>
      ask(server, 'KV/Range', encodeRangeRequest(newRangeRequest(EVERYTHING))),
    );
    await run('log', () => {
      const large = putMany(1, LOG_REQUEST_BYTES);
      return fill(server, large, Math.round(LOG_BYTES / LOG_REQUEST_BYTES));
    });
    const revision = (await client.rpc.maintenance.status({})).header?.revision ?? 0;
    const compaction = newCompactionRequest({ revision, physical: true });
    await run('compaction', () => ask(server, 'KV/Compact', encodeCompactionRequest(compaction)));
    // Others come after the delete in the log, and wait for it as puts do.
    const reads = new Steady(server.clientPort, rangeOne(true), READS_A_SECOND);
    await run('delete', () => deleteMany(server, keys));
    await reads.stop();
    results.delete = { ...results.delete, 'reads, max, ms': reads.done.longestMs };
    await run('defragment', () =>
      ask(server, 'Maintenance/Defragment', encodeDefragmentRequest({})),
    );
    await run('unread-snapshot', () => leaveUnread(server, unreadSeconds));
    client.close();
    return results;
  };
}

function keyOf(number: number): string {
  return `k${String(number).padStart(7, '0')}`;
}

/** The last ones: the first are those that are put and read meanwhile. */
function deleteMany(server: ServerProcess, keys: number): Promise<void> {
  const from = keys - Math.min(DELETED_KEYS, keys / 2);
  const key = keyOf(from);
  const request = newDeleteRangeRequest({ key, rangeEnd: 'l' });
  return ask(server, 'KV/DeleteRange', encodeDeleteRangeRequest(request));
}

/** A client that asks for the whole database and reads none of it. */
async function leaveUnread(server: ServerProcess, seconds: number): Promise<void> {
  const path = '/etcdserverpb.Maintenance/Snapshot';
  const socket = net.connect({ port: server.clientPort, host: '127.0.0.1' });
  socket.write(preface());
  socket.write(firstRequest({ path, message: encodeSnapshotRequest({}) }).bytes);
  await pause(seconds * 1000);
  socket.destroy();
}

// ------------------------------------------------------------------------------ a large database

const LARGE_VALUE_BYTES = 1000;
const LARGE_VALUES_TOGETHER = 15;
/** So much of it is free when it is defragmented. */
const FREED_SHARE = 0.25;

export function defragmentLarge(mebibytes: number) {
  return async (server: ServerProcess): Promise<Record<string, Figures>> => {
    const client = new Client({ endpoints: `http://127.0.0.1:${server.clientPort}` });
    const requests = Math.round((mebibytes * MIB) / LARGE_VALUE_BYTES / LARGE_VALUES_TOGETHER);
    await fill(server, putMany(LARGE_VALUES_TOGETHER, LARGE_VALUE_BYTES), requests);
    const keys = requests * LARGE_VALUES_TOGETHER;
    const freed = Math.round(keys * FREED_SHARE);
    const rangeEnd = keyOf(freed);
    const unlimited = { timeoutMs: 600_000 };
    const { header } = await client.rpc.kv.deleteRange({ key: 'k', rangeEnd }, unlimited);
    await client.rpc.kv.compact({ revision: header?.revision ?? 0, physical: true }, unlimited);
    const expected: string[] = [];
    const defragment = (): Promise<void> =>
      ask(server, 'Maintenance/Defragment', encodeDefragmentRequest({}));
    const figures = await besidePuts(server, defragment, PUT_RANDOM(), (message) => {
      expected.push(decodePutRequest(message).key);
    });
    for (let i = freed; i < keys; i++) expected.push(keyOf(i));
    const lost = await countLostKeys(client, expected);
    client.close();
    await server.stop();
    const row = {
      ...figures,
      'keys lost': lost,
      'size vs. etcdutl defrag': againstEtcdutl(server),
    };
    return { 'defragment-large': row };
  };
}

/** The database beside what the real etcdutl makes of it. */
function againstEtcdutl({ dataDir }: ServerProcess): number {
  const sizeOf = (): number => statSync(join(dataDir, 'member', 'snap', 'db')).size;
  const ours = sizeOf();
  const etcdutl = join(ROOT, 'interop', 'bin', 'etcdutl');
  const { status, stderr } = spawnSync(etcdutl, ['defrag', '--data-dir', dataDir]);
  assert.equal(status, 0, `etcdutl defrag: ${stderr}`);
  return ours / sizeOf();
}
