// Leases in data directories, both ways: one log with grants, attached keys, a revocation and a
// checkpoint is applied by the real server and by ours. Records, hashes, attached keys and the time
// that is left must be the same, also after each has taken the other's directory.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import {
  appendEntries,
  copyOf,
  databasePath,
  makeTemplate,
} from '../../harness/disks/data-directory.js';
import { GrpcConnection } from '../../harness/protocols/grpc-call.js';
import { putEntry, requestEntry } from '../../harness/disks/log-entries.js';
import type { MemberProcess } from '../../harness/member-process.js';
import {
  encodeLeaseGrantRequest,
  encodeLeaseKeepAliveRequest,
  type InternalRaftRequest,
  newLeaseCheckpoint,
  newLeaseCheckpointRequest,
  newLeaseGrantRequest,
  newLeaseRevokeRequest,
  newPutRequest,
} from '../../../src/wire/gen/etcdserverpb.js';
import {
  decodeLeaseInternalResponse,
  encodeLeaseInternalRequest,
} from '../../../src/wire/gen/leasepb.js';
import { OUR_ETCD } from '../../harness/oracles.js';
import { GO_BBOLT, GO_ETCD, goEtcdctl, skip } from '../../harness/go-etcd.js';
import { startServer } from '../../harness/built-server.js';

const LONG = 0x1234n;
const HALF_GONE = 0x7fffffff_00000002n;
const REVOKED = 77n;
const GRANTED_SECONDS = 100_000;
const LEFT_SECONDS = 5000;

function put(key: string, lease: bigint): Partial<InternalRaftRequest> {
  return { put: newPutRequest({ key, value: Buffer.from('v'), lease }) };
}

function grant(id: bigint): Partial<InternalRaftRequest> {
  return { leaseGrant: newLeaseGrantRequest({ id, ttl: GRANTED_SECONDS }) };
}

const HALF = newLeaseCheckpoint({ id: HALF_GONE, remainingTtl: LEFT_SECONDS });
const UNKNOWN = newLeaseCheckpoint({ id: 4711n, remainingTtl: 1 });
const REQUESTS: readonly Partial<InternalRaftRequest>[] = [
  ...[LONG, HALF_GONE, REVOKED].map(grant),
  ...['b', 'a\xff', 'c'].map((key) => put(key, REVOKED)),
  ...['x', 'y'].map((key) => put(key, LONG)),
  put('z', HALF_GONE),
  put('y', HALF_GONE),
  { leaseRevoke: newLeaseRevokeRequest({ id: REVOKED }) },
  { leaseRevoke: newLeaseRevokeRequest({ id: REVOKED }) },
  grant(LONG),
  { leaseCheckpoint: newLeaseCheckpointRequest({ checkpoints: [HALF, UNKNOWN] }) },
];

interface Seen {
  readonly hash: string;
  readonly leases: string;
  readonly keys: readonly string[];
}

/** What a client sees; the time that is left must be what the log says. */
function look(member: MemberProcess): Seen {
  const told = [LONG, HALF_GONE].map((id) => {
    const hex = BigInt.asUintN(64, id).toString(16);
    const text = goEtcdctl(member, 'lease', 'timetolive', hex, '--keys');
    const left = Number(/remaining\((\d+)s\)/.exec(text)?.[1]);
    const most = id === HALF_GONE ? LEFT_SECONDS : GRANTED_SECONDS;
    // An election timeout of one second is added after each start.
    assert.ok(left > most - 60 && left <= most + 1, text);
    const keys = /attached keys\(\[(.*)\]\)/.exec(text)?.[1] ?? text;
    return keys.split(' ').sort().join(' ');
  });
  return {
    hash: goEtcdctl(member, 'endpoint', 'hashkv').split(', ').slice(1).join(', '),
    leases: goEtcdctl(member, 'lease', 'list'),
    keys: told,
  };
}

/** The records of bucket `lease`, as the real bbolt reads them. */
function records(member: MemberProcess): string[] {
  const path = databasePath(member.dataDir);
  return [LONG, HALF_GONE, REVOKED].map((id) => {
    const key = BigInt.asUintN(64, id).toString(16).padStart(16, '0');
    const args = ['get', '--parse-format=hex', '--format=hex', path, 'lease', key];
    const result = spawnSync(GO_BBOLT, args, { encoding: 'utf8' });
    return `${result.status} ${result.stdout}`;
  });
}

test('one log with leases means the same to both servers', { skip }, async (t) => {
  const template = await makeTemplate(t);
  await appendEntries(template, ({ index, term }) => [
    putEntry({ index, term, key: 'first', value: '1' }),
    ...REQUESTS.map((request, i) => requestEntry({ index: index + 1 + i, term }, request)),
  ]);
  const theirs = await startServer(t, { binary: GO_ETCD, dataDir: copyOf(t, template) });
  const ours = await startServer(t, { dataDir: copyOf(t, template) });
  const expected = look(theirs);
  assert.deepEqual(expected.keys, ['x', 'y z']);
  assert.deepEqual(look(ours), expected);

  await Promise.all([theirs.stop(), ours.stop()]);
  const written = records(theirs);
  assert.deepEqual(
    written.map((line) => line.slice(0, 2)),
    ['0 ', '0 ', '1 '],
  );
  assert.deepEqual(records(ours), written);

  theirs.useBinary(OUR_ETCD);
  ours.useBinary(GO_ETCD);
  await Promise.all([theirs.start(), ours.start()]);
  assert.deepEqual([look(theirs), look(ours)], [expected, expected]);

  // What the checkpoint took is given back by a renewal, and stays so after the next start.
  const id = BigInt.asUintN(64, HALF_GONE).toString(16);
  assert.match(goEtcdctl(theirs, 'lease', 'keep-alive', '--once', id), /TTL\(100000\)/);
  await theirs.kill9();
  await theirs.start();
  assert.match(goEtcdctl(theirs, 'lease', 'timetolive', id), /remaining\((100000|99\d\d\d)s\)/);
});

interface Answer {
  readonly status: number;
  readonly type: string | null;
  readonly allow: string | null;
  readonly body: string;
}

/** As a member that does not lead asks the leader. */
async function askPeer(
  member: MemberProcess,
  path: string,
  request: { readonly method?: string; readonly body?: Uint8Array },
): Promise<Answer> {
  const response = await fetch(`${member.peerUrl}${path}`, { method: 'POST', ...request });
  const body = Buffer.from(await response.arrayBuffer());
  const { headers, status } = response;
  return {
    status,
    type: headers.get('content-type'),
    allow: headers.get('allow'),
    body: isList(body) ? withoutTimeLeft(body) : body.toString('latin1'),
  };
}

function isList(body: Buffer): boolean {
  return body[0] === 0x0a;
}

/** A second may end between the two servers. */
function withoutTimeLeft(body: Buffer): string {
  const { leaseTimeToLiveResponse } = decodeLeaseInternalResponse(body);
  const left = leaseTimeToLiveResponse?.ttl ?? 0;
  assert.ok(left > 590 && left <= 600, `${left} s left`);
  const hex = body.toString('hex');
  return hex.replace(/18[0-9a-f]{2}04/, '18<left>');
}

test('what members ask each other about leases', { skip }, async (t) => {
  const template = await makeTemplate(t);
  const theirs = await startServer(t, { binary: GO_ETCD, dataDir: copyOf(t, template) });
  const ours = await startServer(t, { dataDir: copyOf(t, template) });
  for (const member of [theirs, ours]) {
    const connection = new GrpcConnection(member.clientUrl);
    const grant = encodeLeaseGrantRequest({ id: 5n, ttl: 600 });
    await connection.unary('/etcdserverpb.Lease/LeaseGrant', grant);
    goEtcdctl(member, 'put', 'k', 'v', '--lease=5');
    connection.close();
  }
  const renewal = (id: bigint): Uint8Array => encodeLeaseKeepAliveRequest({ id });
  const internal = (id: bigint, keys: boolean): Uint8Array =>
    encodeLeaseInternalRequest({ leaseTimeToLiveRequest: { id, keys } });
  const questions: [string, Parameters<typeof askPeer>[2], number][] = [
    ['/leases', { body: renewal(5n) }, 200],
    ['/leases', { body: renewal(6n) }, 404],
    ['/leases', { body: Uint8Array.of(8) }, 400],
    ['/leases', { body: new Uint8Array(70_000) }, 413],
    ['/leases', { method: 'GET' }, 405],
    ['/leases/internal', { body: internal(5n, false) }, 200],
    ['/leases/internal', { body: internal(5n, true) }, 200],
    ['/leases/internal', { body: internal(6n, true) }, 404],
    ['/leases/internal', { body: Uint8Array.of(0x0a) }, 400],
    ['/leases/', { body: renewal(5n) }, 404],
  ];
  for (const [path, request, status] of questions) {
    const expected = await askPeer(theirs, path, request);
    assert.equal(expected.status, status, path);
    assert.deepEqual(await askPeer(ours, path, request), expected, `${path} ${status}`);
  }
});
