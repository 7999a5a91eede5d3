// 50 puts and 50 linearizable reads a second through one member, without retries. All puts go to one
// key, whose version shows how many were applied.

import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { decodeRangeResponse } from '../../../src/wire/gen/etcdserverpb.js';
import { framed, GrpcConnection } from './grpc-call.js';

export interface Outcome {
  readonly method: 'Put' | 'Range';
  readonly startMs: number;
  readonly endMs: number;
  readonly isOk: boolean;
}

const INTERVAL_MS = 20;
/** The key "k", which is the first field of both requests. */
const BODY = framed(Uint8Array.of(0x0a, 1, 0x6b));

/** Sends requests until `during` has finished, and waits for their outcomes. */
export async function steadyRequests(
  url: string,
  during: () => Promise<unknown>,
  timeout = '5S',
): Promise<Outcome[]> {
  const connection = new GrpcConnection(url);
  const calls: Promise<Outcome>[] = [];
  let puts = 0;
  const call = async (method: Outcome['method']): Promise<Outcome> => {
    const startMs = performance.now();
    const path = `/etcdserverpb.KV/${method}`;
    const headers = { 'grpc-timeout': timeout };
    const { code, messages } = await connection.call({ path, headers, body: BODY });
    if (code === 0 && method === 'Range') {
      const version = decodeRangeResponse(messages[0]).kvs[0]?.version ?? 0;
      assert.ok(version <= puts, `${puts} puts were applied ${version} times`);
    }
    return { method, startMs, endMs: performance.now(), isOk: code === 0 };
  };
  const timer = setInterval(() => {
    puts++;
    calls.push(
      call('Put'),
      pause(INTERVAL_MS / 2).then(() => call('Range')),
    );
  }, INTERVAL_MS);
  try {
    await during().finally(() => clearInterval(timer));
    return await Promise.all(calls);
  } finally {
    connection.close();
  }
}
