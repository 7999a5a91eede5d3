// Clients that ask for much and read nothing: megabytes of answers in every way that the API has,
// twice over on one connection. The server makes few of them, keeps the other requests waiting,
// serves everybody else, and still hears what the client cancels. One that reads on gets all.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  encodeLeaseGrantRequest,
  encodeLeaseTimeToLiveRequest,
  encodePutRequest,
  encodeRangeRequest,
  encodeTxnRequest,
  newLeaseTimeToLiveRequest,
  newPutRequest,
  newRangeRequest,
  newRequestOp,
  newTxnRequest,
} from '../../../src/wire/gen/etcdserverpb.js';
import { assertServes, put, residentBytes, startServer } from '../../harness/built-server.js';
import { assertDocumented } from '../../harness/documented.js';
import { framed, GrpcConnection } from '../../harness/protocols/grpc-call.js';
import type { MemberProcess } from '../../harness/member-process.js';
import {
  END_STREAM,
  FrameType,
  frame,
  HELLO,
  RawConnection,
  REQUEST,
  requestHeaders,
  settings,
  u32,
} from '../../harness/protocols/raw-http2.js';

const VALUE_BYTES = 1_000_000;
const KEYS = 10;
const LEASE = 7n;
const CALLS = 2000;
/** Go's server grows by 263 MB under the first row; the log of our server's own writes included. */
const GROWTH_BYTES_MAX = 200 * 1024 * 1024;
const WINDOW_END = 0x7fff_ffff;

interface Row {
  readonly name: string;
  /** Service and method. */
  readonly path: string;
  readonly request: Uint8Array;
  readonly calls: number;
  /** False: the socket is read, but no window is ever opened. */
  readonly opensWindows: boolean;
}

const ONE = newRangeRequest({ key: 'big0' });
const ALL = newRangeRequest({ key: 'big', rangeEnd: 'bih' });

const ROWS: readonly Row[] = [
  {
    name: '2,000 answers of a megabyte that nobody reads',
    path: 'KV/Range',
    request: encodeRangeRequest(newRangeRequest({ key: 'big0', serializable: true })),
    calls: CALLS,
    opensWindows: true,
  },
  {
    name: 'the same behind closed windows',
    path: 'KV/Range',
    request: encodeRangeRequest(ONE),
    calls: CALLS,
    opensWindows: false,
  },
  {
    name: '2,000 streams of ten megabytes that nobody reads',
    path: 'KV/RangeStream',
    request: encodeRangeRequest(ALL),
    calls: CALLS,
    opensWindows: true,
  },
  {
    name: '2,000 snapshots of the database that nobody reads',
    path: 'Maintenance/Snapshot',
    request: new Uint8Array(0),
    calls: CALLS,
    opensWindows: true,
  },
  {
    name: '2,000 transactions that read a megabyte for nobody',
    path: 'KV/Txn',
    request: encodeTxnRequest(
      newTxnRequest({
        success: [
          newRequestOp({ requestRange: ONE }),
          newRequestOp({ requestPut: newPutRequest({ key: 'small' }) }),
        ],
      }),
    ),
    calls: CALLS,
    opensWindows: true,
  },
  {
    name: "2,000 lists of a lease's keys, a megabyte each, that nobody reads",
    path: 'Lease/LeaseTimeToLive',
    request: encodeLeaseTimeToLiveRequest(newLeaseTimeToLiveRequest({ id: LEASE, keys: true })),
    calls: CALLS,
    opensWindows: true,
  },
];

/** A thousand keys of a thousand bytes on one lease. */
async function fillLease(writer: GrpcConnection): Promise<void> {
  const grant = encodeLeaseGrantRequest({ id: LEASE, ttl: 3600 });
  assert.equal((await writer.unary('/etcdserverpb.Lease/LeaseGrant', grant)).code, 0);
  const puts = Array.from({ length: 1000 }, (_, i) => {
    const key = `leased-${i}`.padEnd(1000, 'x');
    return writer.unary(
      '/etcdserverpb.KV/Put',
      encodePutRequest(newPutRequest({ key, lease: LEASE })),
    );
  });
  for (const answer of await Promise.all(puts)) assert.equal(answer.code, 0);
}

/** Calls `first` to `first + count` of a connection; several at a time, in as few writes. */
async function ask(
  connection: RawConnection,
  row: Row,
  calls: { readonly first: number; readonly count: number },
): Promise<void> {
  const path = `/etcdserverpb.${row.path}`;
  const fields = REQUEST.map(([name, value]) => [name, name === ':path' ? path : value] as const);
  const message = framed(row.request);
  const parts: Uint8Array[] = [];
  for (let i = calls.first; i < calls.first + calls.count; i += 1) {
    const streamId = 1 + 2 * i;
    parts.push(
      requestHeaders(streamId, { fields }),
      frame(FrameType.data, END_STREAM, streamId, message),
    );
  }
  await connection.send(...parts);
}

async function openUnread(server: MemberProcess, row: Row): Promise<RawConnection> {
  const connection = await RawConnection.open(server.clientPort);
  await connection.send(HELLO);
  if (!row.opensWindows) return connection;
  connection.stopReading();
  await connection.send(settings(4, WINDOW_END));
  await connection.send(frame(FrameType.windowUpdate, 0, 0, u32(WINDOW_END - 65_535)));
  return connection;
}

test('answers that nobody reads are not made', async (t) => {
  const server = await startServer(t);
  const writer = new GrpcConnection(server.clientUrl);
  for (let i = 0; i < KEYS; i += 1) await put(writer, `big${i}`, Buffer.alloc(VALUE_BYTES, 0x61));
  await fillLease(writer);
  writer.close();
  for (const row of ROWS) {
    await t.test(row.name, async () => {
      const beforeBytes = residentBytes(server.pid ?? 0);
      const connection = await openUnread(server, row);
      for (const round of [0, 1]) {
        await ask(connection, row, { first: round * row.calls, count: row.calls });
        for (let i = 0; i < 5; i += 1) await assertServes(server, `${row.name}, round ${round}`);
        const grownBytes = residentBytes(server.pid ?? 0) - beforeBytes;
        t.diagnostic(`${row.name}, round ${round}: +${Math.round(grownBytes / 1e6)} MB`);
        assert.ok(grownBytes < GROWTH_BYTES_MAX, `it grew by ${Math.round(grownBytes / 1e6)} MB`);
      }
      connection.close();
      await assertServes(server, row.name);
    });
  }
});

test('who reads on gets every answer, and small ones pass the large', async (t) => {
  const server = await startServer(t);
  const writer = new GrpcConnection(server.clientUrl);
  await put(writer, 'big0', Buffer.alloc(VALUE_BYTES, 0x61));
  await put(writer, 'small', 'small');
  writer.close();
  const large = ROWS[1];
  assert.ok(large !== undefined);
  const COUNT = 50;
  const connection = await openUnread(server, large);
  await connection.send(frame(FrameType.windowUpdate, 0, 0, u32(WINDOW_END - 65_535)));
  await ask(connection, large, { first: 0, count: COUNT });
  const small = { ...large, request: encodeRangeRequest(newRangeRequest({ key: 'small' })) };
  await ask(connection, small, { first: COUNT, count: 1 });
  const ends = (streamId: number): boolean =>
    connection.frames.some((one) => one.streamId === streamId && (one.flags & END_STREAM) !== 0);
  await connection.until(() => ends(1 + 2 * COUNT), 'the small answer');
  assert.ok(!ends(1), 'the large ones wait for their windows');
  const answeredBytes = (): number =>
    connection.of(FrameType.data).reduce((sum, one) => sum + one.payload.length, 0);
  for (let i = 0; i < COUNT; i += 1) {
    await connection.send(frame(FrameType.windowUpdate, 0, 1 + 2 * i, u32(2 * VALUE_BYTES)));
  }
  await connection.until(() => answeredBytes() > COUNT * VALUE_BYTES, 'all answers');
  await connection.until(() => ends(2 * COUNT - 1), 'the end of the last');
  connection.close();
});

test('the cases are counted in test/e2e/BAD_INPUT.md', () => {
  assertDocumented(import.meta.url, ROWS);
});
