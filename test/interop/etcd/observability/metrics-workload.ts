// The same requests for two servers whose pages of metrics are compared: each kind of call, also
// those that are refused, in an order in which both do the same.

import assert from 'node:assert/strict';
import { EMPTY_BYTES, fromLatin1 } from '../../../../src/base/bytes.js';
import { Code } from '../../../../src/base/errors.js';
import {
  AlarmAction,
  AlarmType,
  decodeSnapshotResponse,
  encodeAlarmRequest,
  encodeCompactionRequest,
  encodeDeleteRangeRequest,
  encodeHashKVRequest,
  encodeLeaseGrantRequest,
  encodeLeaseKeepAliveRequest,
  encodeLeaseRevokeRequest,
  encodeLeaseTimeToLiveRequest,
  encodePutRequest,
  encodeRangeRequest,
  encodeTxnRequest,
  newAlarmRequest,
  newCompactionRequest,
  newCompare,
  newDeleteRangeRequest,
  newHashKVRequest,
  newLeaseGrantRequest,
  newLeaseKeepAliveRequest,
  newLeaseRevokeRequest,
  newLeaseTimeToLiveRequest,
  newPutRequest,
  newRangeRequest,
  newRequestOp,
  newTxnRequest,
  type PutRequest,
  type RangeRequest,
  type RequestOp,
} from '../../../../src/wire/gen/etcdserverpb.js';
import { framed, GrpcConnection } from '../../../harness/protocols/grpc-call.js';
import { WatchStream } from '../../../harness/protocols/watch-stream.js';

const LEASE = 77n;
const VALUE = fromLatin1('value');

const put = (fields: Partial<PutRequest>): Uint8Array =>
  encodePutRequest(newPutRequest({ value: VALUE, ...fields }));
const range = (fields: Partial<RangeRequest>): Uint8Array =>
  encodeRangeRequest(newRangeRequest(fields));
const operations = (...all: readonly Partial<RequestOp>[]): RequestOp[] => all.map(newRequestOp);
const putOperation = (key: string): Partial<RequestOp> => ({
  requestPut: newPutRequest({ key, value: VALUE }),
});
const rangeOperation = (key: string, rangeEnd = ''): Partial<RequestOp> => ({
  requestRange: newRangeRequest({ key, rangeEnd }),
});

/** Method, request, and the code of the answer if it is not OK. */
type Call = readonly [path: string, request: Uint8Array, code?: number];

const CALLS: readonly Call[] = [
  ['KV/Put', put({ key: 'a' })],
  ['KV/Put', put({ key: 'b', prevKv: true })],
  ['KV/Put', put({ key: 'a', ignoreValue: true, value: EMPTY_BYTES })],
  ['KV/Put', put({ key: '' }), 3],
  ['KV/Put', put({ key: 'c', lease: 1n }), 5],
  ['KV/Range', range({ key: 'a' })],
  ['KV/Range', range({ key: 'a', rangeEnd: 'z', serializable: true })],
  ['KV/Range', range({ key: '' }), 3],
  ['KV/Range', range({ key: 'a', revision: 1000 }), 11],
  ['KV/RangeStream', range({ key: 'a', rangeEnd: 'z' })],
  [
    'KV/Txn',
    encodeTxnRequest(
      newTxnRequest({
        compare: [newCompare({ key: 'a', version: 0 })],
        success: operations(putOperation('never')),
        failure: operations(putOperation('x'), putOperation('y'), rangeOperation('a', 'z')),
      }),
    ),
  ],
  ['KV/Txn', encodeTxnRequest(newTxnRequest({ success: operations(putOperation('one')) }))],
  [
    'KV/Txn',
    encodeTxnRequest(
      newTxnRequest({ success: operations(rangeOperation('a'), rangeOperation('b')) }),
    ),
  ],
  [
    'KV/Txn',
    encodeTxnRequest(
      newTxnRequest({
        success: operations({ requestDeleteRange: newDeleteRangeRequest({ key: 'x' }) }),
      }),
    ),
  ],
  ['KV/DeleteRange', encodeDeleteRangeRequest(newDeleteRangeRequest({ key: 'y', prevKv: true }))],
  ['KV/DeleteRange', encodeDeleteRangeRequest(newDeleteRangeRequest({ key: 'none' }))],
  ['KV/Compact', encodeCompactionRequest(newCompactionRequest({ revision: 4, physical: true }))],
  ['KV/Compact', encodeCompactionRequest(newCompactionRequest({ revision: 4 })), 11],
  ['KV/Range', range({ key: 'a', revision: 2 }), 11],
  ['Lease/LeaseGrant', encodeLeaseGrantRequest(newLeaseGrantRequest({ ttl: 500, id: LEASE }))],
  ['Lease/LeaseGrant', encodeLeaseGrantRequest(newLeaseGrantRequest({ ttl: 5, id: LEASE })), 9],
  ['KV/Put', put({ key: 'leased', lease: LEASE })],
  [
    'Lease/LeaseTimeToLive',
    encodeLeaseTimeToLiveRequest(newLeaseTimeToLiveRequest({ id: LEASE, keys: true })),
  ],
  ['Lease/LeaseLeases', EMPTY_BYTES],
  ['Lease/LeaseKeepAlive', encodeLeaseKeepAliveRequest(newLeaseKeepAliveRequest({ id: LEASE }))],
  ['Lease/LeaseRevoke', encodeLeaseRevokeRequest(newLeaseRevokeRequest({ id: LEASE }))],
  ['Lease/LeaseRevoke', encodeLeaseRevokeRequest(newLeaseRevokeRequest({ id: LEASE })), 5],
  ['Cluster/MemberList', EMPTY_BYTES],
  ['Maintenance/Status', EMPTY_BYTES],
  ['Maintenance/HashKV', encodeHashKVRequest(newHashKVRequest())],
  ['Maintenance/Hash', EMPTY_BYTES],
  ['Maintenance/Snapshot', EMPTY_BYTES],
  ['Maintenance/Defragment', EMPTY_BYTES],
  ['Maintenance/Alarm', alarm(AlarmAction.activate)],
  ['KV/Put', put({ key: 'full' }), 8],
  ['Maintenance/Alarm', alarm(AlarmAction.deactivate)],
  ['Auth/AuthStatus', EMPTY_BYTES],
  ['Auth/UserList', EMPTY_BYTES],
  ['Auth/AuthEnable', EMPTY_BYTES, 9],
];

function alarm(action: number): Uint8Array {
  return encodeAlarmRequest(newAlarmRequest({ action, alarm: AlarmType.nospace }));
}

/** Each call is over before the next one begins. Returns the size of the snapshot's database. */
export async function runWorkload(url: string): Promise<number> {
  const connection = new GrpcConnection(url);
  let databaseBytes = 0;
  try {
    for (const [method, request, code = 0] of CALLS) {
      const path = `/etcdserverpb.${method}`;
      const headers = { 'client-api-version': '3.7' };
      const result = await connection.call({ path, headers, body: framed(request) });
      assert.equal(result.code, code, `${method}: ${result.message}`);
      if (method === 'Maintenance/Snapshot') {
        const { blob, remainingBytes } = decodeSnapshotResponse(result.messages[0]);
        databaseBytes = blob.length + Number(remainingBytes);
      }
      // Whoever looks while it is raised sees the alarm, and later that it is not.
      if (code === Code.resourceExhausted) await fetch(`${url}/metrics`);
    }
    await watch(url, connection);
    await connection.unary('/grpc.health.v1.Health/Check', EMPTY_BYTES);
    await connection.unary('/etcdserverpb.KV/Nothing', EMPTY_BYTES);
    for (const path of ['health', 'livez', 'readyz']) await fetch(`${url}/${path}`);
    return databaseBytes;
  } finally {
    connection.close();
  }
}

/** Two watchers, of which one sees something; one is cancelled, the other goes with its stream. */
async function watch(url: string, connection: GrpcConnection): Promise<void> {
  const stream = new WatchStream(url);
  for (const key of ['a', 'b']) {
    stream.create({ key });
    await stream.next();
  }
  await connection.unary('/etcdserverpb.KV/Put', put({ key: 'a' }));
  assert.equal((await stream.next()).events.length, 1);
  stream.cancel(0n);
  assert.ok((await stream.next()).canceled);
  stream.close();
}
