// The same traced calls for two servers whose spans are compared: each kind of work, also what is
// refused before it begins, fails on its way, or is not traced.

import assert from 'node:assert/strict';
import { fromLatin1 } from '../../../../src/base/bytes.js';
import { Code } from '../../../../src/base/errors.js';
import { newUserAddOptions } from '../../../../src/wire/gen/authpb.js';
import {
  encodeAlarmRequest,
  encodeAuthenticateRequest,
  encodeAuthRoleAddRequest,
  encodeAuthUserAddRequest,
  encodeAuthUserGrantRoleRequest,
  encodeCompactionRequest,
  encodeDeleteRangeRequest,
  encodeLeaseGrantRequest,
  encodeLeaseKeepAliveRequest,
  encodeLeaseRevokeRequest,
  encodeLeaseTimeToLiveRequest,
  encodePutRequest,
  encodeRangeRequest,
  encodeTxnRequest,
  newAlarmRequest,
  newAuthUserAddRequest,
  newCompactionRequest,
  newCompare,
  newDeleteRangeRequest,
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
  type TxnRequest,
} from '../../../../src/wire/gen/etcdserverpb.js';
import { encodeLockRequest } from '../../../../src/wire/gen/v3lockpb.js';
import { framed, GrpcConnection } from '../../../harness/protocols/grpc-call.js';
import { WatchStream } from '../../../harness/protocols/watch-stream.js';

export const TRACE = '4bf92f3577b34da6a3ce929d0e0e4736';
const LEASE = 77n;
const VALUE = fromLatin1('value');
const NOTHING = new Uint8Array(0);

const put = (fields: Partial<PutRequest>): Uint8Array =>
  encodePutRequest(newPutRequest({ value: VALUE, ...fields }));
const range = (fields: Partial<RangeRequest>): Uint8Array =>
  encodeRangeRequest(newRangeRequest(fields));
const txn = (fields: Partial<TxnRequest>): Uint8Array => encodeTxnRequest(newTxnRequest(fields));
const requestPut = newPutRequest({ key: 'p', value: VALUE, lease: LEASE });
const requestRange = newRangeRequest({ key: 'r' });
const requestDeleteRange = newDeleteRangeRequest({ key: 'd' });

/** Method (of which package, if not etcd's own), request, and the code of the answer if it is not OK. */
type Call = readonly [path: string, request: Uint8Array, code?: number];

const CALLS: readonly Call[] = [
  ['KV/Put', put({ key: 'a' })],
  ['KV/Put', put({ key: 'k\u00c3\u00a4' })],
  ['KV/Put', put({}), Code.invalidArgument],
  ['KV/Put', put({ key: 'a', lease: 5n }), Code.notFound],
  ['KV/Put', put({ key: 'a', value: new Uint8Array(1_600_000) }), Code.invalidArgument],
  ['KV/Range', range({ key: 'a', limit: 7, keysOnly: true })],
  ['KV/Range', range({ key: 'a', rangeEnd: 'b', revision: 2, serializable: true })],
  ['KV/Range', range({ key: 'a', rangeEnd: '\0', countOnly: true })],
  ['KV/Range', range({ key: 'a', revision: 999 }), Code.outOfRange],
  ['KV/Range', range({}), Code.invalidArgument],
  ['KV/RangeStream', range({ key: 'a', rangeEnd: 'z', limit: 3 })],
  ['Lease/LeaseGrant', encodeLeaseGrantRequest(newLeaseGrantRequest({ id: LEASE, ttl: 600 }))],
  [
    'Lease/LeaseGrant',
    encodeLeaseGrantRequest(newLeaseGrantRequest({ id: LEASE, ttl: 600 })),
    Code.failedPrecondition,
  ],
  ['Lease/LeaseGrant', encodeLeaseGrantRequest(newLeaseGrantRequest({ ttl: 600 }))],
  ['Lease/LeaseKeepAlive', encodeLeaseKeepAliveRequest(newLeaseKeepAliveRequest({ id: LEASE }))],
  ['Lease/LeaseTimeToLive', encodeLeaseTimeToLiveRequest(newLeaseTimeToLiveRequest({ id: LEASE }))],
  ['KV/Txn', txn({ success: [newRequestOp({ requestPut }), newRequestOp({ requestRange })] })],
  [
    'KV/Txn',
    txn({
      compare: [newCompare({ key: 'c' }), newCompare({ key: 'e' })],
      success: [newRequestOp({ requestRange })],
      failure: [newRequestOp({ requestRange }), newRequestOp({ requestRange })],
    }),
  ],
  ['KV/Txn', txn({ success: [newRequestOp({ requestDeleteRange })] })],
  ['KV/Txn', txn({ success: [newRequestOp({ requestTxn: newTxnRequest({}) })] })],
  ['KV/Txn', txn({})],
  // What it does within belongs to it.
  ['/v3lockpb.Lock/Lock', encodeLockRequest({ name: 'l', lease: LEASE })],
  ['KV/DeleteRange', encodeDeleteRangeRequest(newDeleteRangeRequest({ key: 'a', rangeEnd: 'b' }))],
  ['Lease/LeaseRevoke', encodeLeaseRevokeRequest(newLeaseRevokeRequest({ id: LEASE }))],
  ['Lease/LeaseRevoke', encodeLeaseRevokeRequest(newLeaseRevokeRequest({ id: 5n })), Code.notFound],
  ['KV/Compact', encodeCompactionRequest(newCompactionRequest({ revision: 3, physical: true }))],
  ['KV/Compact', encodeCompactionRequest(newCompactionRequest({ revision: 2 })), Code.outOfRange],
  ['Maintenance/Alarm', encodeAlarmRequest(newAlarmRequest({}))],
  ['Maintenance/Status', NOTHING],
  ['Cluster/MemberList', NOTHING],
  [
    'Auth/UserAdd',
    encodeAuthUserAddRequest(
      newAuthUserAddRequest({ name: 'u', options: newUserAddOptions({ noPassword: true }) }),
    ),
  ],
  ['Auth/AuthEnable', NOTHING, Code.failedPrecondition],
  [
    'Auth/Authenticate',
    encodeAuthenticateRequest({ name: 'u', password: 'p' }),
    Code.failedPrecondition,
  ],
];

/** From then on strangers are refused: by us before their writes get into the log. */
const LOGIN: readonly Call[] = [
  [
    'Auth/UserAdd',
    encodeAuthUserAddRequest(newAuthUserAddRequest({ name: 'root', password: 'p' })),
  ],
  ['Auth/RoleAdd', encodeAuthRoleAddRequest({ name: 'root' })],
  ['Auth/UserGrantRole', encodeAuthUserGrantRoleRequest({ user: 'root', role: 'root' })],
  ['Auth/AuthEnable', NOTHING],
  ['Auth/Authenticate', encodeAuthenticateRequest({ name: 'root', password: 'p' })],
  ['KV/Range', range({ key: 'a' }), Code.invalidArgument],
];

/** What the caller says; the number of a call is its span there. */
function traceparent(number: number, flags = '01'): Record<string, string> {
  return { traceparent: `00-${TRACE}-${number.toString(16).padStart(16, '0')}-${flags}` };
}

export async function makeTracedCalls(url: string): Promise<void> {
  const connection = new GrpcConnection(url);
  const call = async (
    [path, request, wanted = 0]: Call,
    headers: Record<string, string>,
  ): Promise<void> => {
    const body = framed(request);
    const { code, message } = await connection.call({
      path: path.startsWith('/') ? path : `/etcdserverpb.${path}`,
      body,
      headers,
    });
    assert.equal(code, wanted, `${path}: ${code} ${message}`);
  };
  for (const [i, each] of CALLS.entries()) await call(each, traceparent(i + 1));
  await call(['KV/Put', put({ key: 'untraced' })], traceparent(900, '00'));
  await call(['KV/Put', put({ key: 'untraced' })], {});

  const watch = new WatchStream(url, traceparent(901));
  watch.create({ key: 'w', progressNotify: true });
  const { watchId } = await watch.next();
  watch.create({ key: '', rangeEnd: '\0', startRevision: 99, prevKv: true, fragment: true });
  await watch.next();
  watch.create({ key: 'b', rangeEnd: 'a' });
  assert.equal((await watch.next()).canceled, true);
  watch.cancel(watchId);
  await watch.next();
  watch.close();
  for (const [i, each] of LOGIN.entries()) await call(each, traceparent(i + 1000));
  connection.close();
}
