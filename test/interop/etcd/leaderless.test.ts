// What a member says that has lost its leader: the same calls are under way, and begun anew, at one
// member of a cluster of real members and at one of ours, when the others are killed.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type CallResult, framed, GrpcConnection } from '../../harness/protocols/grpc-call.js';
import * as rpc from '../../../src/wire/gen/etcdserverpb.js';
import { encodeCampaignRequest, encodeLeaderRequest } from '../../../src/wire/gen/v3electionpb.js';
import { encodeLockRequest } from '../../../src/wire/gen/v3lockpb.js';
import { type ClusterProcesses, threeMembersIn } from '../../harness/cluster-processes.js';
import { temporaryFolder } from '../../harness/folders.js';
import { findOracles, OUR_ETCD, skipWithout } from '../../harness/oracles.js';

const oracles = findOracles();
const skip = skipWithout(oracles);

interface Question {
  readonly path: string;
  readonly message: Uint8Array;
  /** The client keeps its side open. */
  readonly isStream?: boolean;
  readonly needsLeader?: boolean;
  /** It has no server-side timeout, so the test stops waiting after WAIT_MS. */
  readonly mayHang?: boolean;
}

const WAIT_MS = 15_000;
/** In Go etcd, a read can wait for two ReadIndex rounds of 7 s each. */
const RESPONSE_TIMEOUT_MS = 60_000;

const LEASE = 77n;
const watched = rpc.encodeWatchRequest(
  rpc.newWatchRequest({ createRequest: rpc.newWatchCreateRequest({ key: 'k' }) }),
);

const STREAMS: readonly Question[] = [
  { path: 'etcdserverpb.Watch/Watch', message: watched, isStream: true },
  {
    path: 'etcdserverpb.Lease/LeaseKeepAlive',
    message: rpc.encodeLeaseKeepAliveRequest({ id: LEASE }),
    isStream: true,
  },
  { path: 'v3electionpb.Election/Observe', message: encodeLeaderRequest({ name: 'e' }) },
  { path: 'v3lockpb.Lock/Lock', message: encodeLockRequest({ name: 'l', lease: LEASE }) },
  {
    path: 'v3electionpb.Election/Campaign',
    message: encodeCampaignRequest({ name: 'e', lease: LEASE, value: new Uint8Array(0) }),
  },
];

const put = rpc.newPutRequest({ key: 'k' });
const range = { key: 'k' };
const learner = { isLearner: true, peerUrls: ['http://127.0.0.1:1'] };

const CALLS: readonly Question[] = [
  { path: 'etcdserverpb.KV/Put', message: rpc.encodePutRequest(put) },
  { path: 'etcdserverpb.KV/Range', message: rpc.encodeRangeRequest(rpc.newRangeRequest(range)) },
  {
    path: 'etcdserverpb.KV/Range',
    message: rpc.encodeRangeRequest(rpc.newRangeRequest({ ...range, serializable: true })),
  },
  {
    path: 'etcdserverpb.Lease/LeaseTimeToLive',
    message: rpc.encodeLeaseTimeToLiveRequest({ id: LEASE, keys: false }),
  },
  {
    path: 'etcdserverpb.Lease/LeaseKeepAlive',
    message: rpc.encodeLeaseKeepAliveRequest({ id: LEASE }),
  },
  {
    path: 'etcdserverpb.Cluster/MemberList',
    message: rpc.encodeMemberListRequest({ linearizable: true }),
  },
  {
    path: 'etcdserverpb.Cluster/MemberList',
    message: rpc.encodeMemberListRequest({ linearizable: false }),
  },
  { path: 'etcdserverpb.Cluster/MemberAdd', message: rpc.encodeMemberAddRequest(learner) },
  {
    path: 'etcdserverpb.Cluster/MemberPromote',
    message: rpc.encodeMemberPromoteRequest({ id: 7n }),
  },
  {
    path: 'etcdserverpb.Cluster/MemberRemove',
    message: rpc.encodeMemberRemoveRequest({ id: 7n }),
    mayHang: true,
  },
  {
    path: 'etcdserverpb.Maintenance/MoveLeader',
    message: rpc.encodeMoveLeaderRequest({ targetId: 7n }),
  },
  {
    path: 'etcdserverpb.Maintenance/Downgrade',
    message: rpc.encodeDowngradeRequest({ action: 0, version: '3.6' }),
  },
];

const withAndWithoutLeader = (questions: readonly Question[]): Question[] =>
  questions.flatMap((question) => [question, { ...question, needsLeader: true }]);

/** What was answered, without the parts that differ between any two members. */
async function ask(connection: GrpcConnection, question: Question): Promise<string> {
  const { path, message, isStream = false, needsLeader = false } = question;
  const headers = needsLeader ? { hasleader: 'true' } : {};
  const line = `${path}${needsLeader ? ' hasleader' : ''}`;
  const call = { path: `/${path}`, headers, body: framed(message), holdsOpen: isStream };
  const timeoutMs = question.mayHang ? WAIT_MS : RESPONSE_TIMEOUT_MS;
  return connection.call({ ...call, timeoutMs }).then(
    ({ code, message: words }: CallResult) => `${line}: ${code} ${words}`,
    () => `${line}: goes on`,
  );
}

/** Lock and campaign have their keys; what they do next takes them no longer than some reads. */
async function untilInLine(connection: GrpcConnection): Promise<void> {
  for (const key of [`l/${LEASE.toString(16)}`, `e/${LEASE.toString(16)}`]) {
    const read = rpc.encodeRangeRequest(rpc.newRangeRequest({ key }));
    for (let reads = 0; reads < 5; ) {
      const { messages } = await connection.unary('/etcdserverpb.KV/Range', read);
      const [answer] = messages;
      if (answer !== undefined && rpc.decodeRangeResponse(answer).count > 0) reads += 1;
    }
  }
}

async function answersOf(cluster: ClusterProcesses, survivor: number): Promise<string[]> {
  const member = cluster.members[survivor] ?? assert.fail();
  const connection = new GrpcConnection(member.clientUrl);
  const grant = rpc.encodeLeaseGrantRequest({ id: LEASE, ttl: 600 });
  await connection.unary('/etcdserverpb.Lease/LeaseGrant', grant);
  // Both places are taken, so that others wait for them.
  const first = { ...rpc.newPutRequest({ key: 'l/1' }) };
  for (const key of ['l/1', 'e/1']) {
    await connection.unary('/etcdserverpb.KV/Put', rpc.encodePutRequest({ ...first, key }));
  }
  const running = withAndWithoutLeader(STREAMS).map((question) =>
    ask(connection, { ...question, mayHang: true }),
  );
  await untilInLine(connection);
  await Promise.all(cluster.members.filter((one) => one !== member).map((one) => one.kill9()));
  const early = await Promise.all(CALLS.map((question) => ask(connection, question)));
  const late = await Promise.all(
    withAndWithoutLeader(CALLS).map((question) => ask(connection, question)),
  );
  const ended = await Promise.all(running);
  connection.close();
  return [
    ...ended.map((line) => `under way: ${line}`),
    ...early.map((line) => `at once: ${line}`),
    ...late.map((line) => `later: ${line}`),
  ];
}

/** Member 0 stays; before that it leads, or does not. */
async function compare(t: TestContext, leader: 'a' | 'b'): Promise<void> {
  const folder = temporaryFolder(t, 'leaderless');
  const binaries = [oracles?.etcd ?? '', OUR_ETCD];
  const clusters = await Promise.all(
    binaries.map((one, i) => threeMembersIn(join(folder, `${i}`), one)),
  );
  t.after(() => Promise.all(clusters.map((cluster) => cluster.kill9())));
  const [theirs, ours] = await Promise.all(
    clusters.map(async (cluster) => {
      await cluster.start();
      await cluster.lead(leader);
      return answersOf(cluster, 0);
    }),
  );
  assert.deepEqual(ours, theirs);
}

test('a follower whose leader is gone says what a real one says', { skip }, (t) => compare(t, 'b'));

test('a leader that is left alone says what a real one says', { skip }, (t) => compare(t, 'a'));
