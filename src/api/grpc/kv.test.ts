// Long reads and the calls that want them, over a store that never answers.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RpcWorld } from '../../../test/doubles/rpc-world.js';
import { silentLogger } from '../../base/log.js';
import { latin1 } from '../../base/bytes.js';
import {
  encodeHashKVRequest,
  encodeRangeRequest,
  encodeTxnRequest,
  newHashKVRequest,
  newRangeRequest,
  newRequestOp,
  newTxnRequest,
} from '../../wire/gen/etcdserverpb.js';
import { registerHandlers } from './handlers.js';
import { HealthService } from './health.js';
import { kvHandlers } from './kv.js';
import { maintenanceHandlers } from './maintenance.js';
import type { ApiServer } from '../server-views.js';

/** A server whose reads are long: what was begun, and what was given up. */
class LongReads {
  readonly begun: string[] = [];
  readonly cancelled: string[] = [];
  readonly waiting: (() => void)[] = [];

  /** Only what the reading methods ask for. */
  server(): ApiServer {
    const long = (name: string) => () => {
      this.begun.push(name);
      return { cancel: () => this.cancelled.push(name) };
    };
    const store = {
      coldRecords: () => undefined,
      range: long('Range'),
      readOnlyTxn: long('Txn'),
      hashNewest: long('HashKV'),
      rangeStream: () => ({ next: long('RangeStream') }),
    };
    return {
      options: { requestBytesMax: 1_572_864, txnOpsMax: 128 },
      state: { store, auth: { isEnabled: false } },
      requests: { times: { nowUs: () => 0, ended: () => undefined } },
      hasRoomFor: () => true,
      read: (then: (refusal: undefined) => void) => this.waiting.push(() => then(undefined)),
    } as unknown as ApiServer;
  }

  afterBarrier(): void {
    for (const run of this.waiting.splice(0)) run();
  }
}

const RANGE = newRangeRequest({ key: 'a', rangeEnd: 'b' });
const TXN = newTxnRequest({ success: [newRequestOp({ requestRange: RANGE })] });
const CALLS: readonly [string, Uint8Array][] = [
  ['KV/Range', encodeRangeRequest(RANGE)],
  ['KV/Txn', encodeTxnRequest(TXN)],
  ['KV/RangeStream', encodeRangeRequest(RANGE)],
  ['Maintenance/HashKV', encodeHashKVRequest(newHashKVRequest())],
];

function called(extra: readonly string[] = []) {
  const world = new RpcWorld();
  const reads = new LongReads();
  registerHandlers(world.methods, kvHandlers(reads.server()));
  registerHandlers(
    world.methods,
    maintenanceHandlers(reads.server(), new HealthService(silentLogger)),
  );
  const raw = world.raw().open();
  CALLS.forEach(([name, message], at) =>
    raw.call(1 + 2 * at, `/etcdserverpb.${name}`, latin1(message), [...extra]),
  );
  world.settle();
  return { world, reads, raw };
}

const NAMES = CALLS.map(([name]) => name.replace(/.*\//, '')).sort();

test('a read that takes long ends with its call: reset, deadline, lost connection', () => {
  const ends: Record<string, (calls: ReturnType<typeof called>) => void> = {
    reset: ({ raw }) => CALLS.forEach((_, at) => raw.reset(1 + 2 * at, 8)),
    deadline: ({ world }) => world.time.advance(1000),
    lost: ({ raw }) => raw.connection.reset(),
  };
  for (const [what, end] of Object.entries(ends)) {
    const calls = called(what === 'deadline' ? ['grpc-timeout', '500m'] : []);
    calls.reads.afterBarrier();
    assert.deepEqual(calls.reads.begun.sort(), NAMES, what);
    assert.deepEqual(calls.reads.cancelled, [], what);
    end(calls);
    calls.world.settle();
    assert.deepEqual(calls.reads.cancelled.sort(), NAMES, what);
  }
});

test('a read whose call ended while it waited for the barrier does not begin', () => {
  const { world, reads, raw } = called();
  raw.connection.reset();
  world.settle();
  reads.afterBarrier();
  assert.deepEqual(reads.begun, ['HashKV'], 'it needs no barrier');
});
