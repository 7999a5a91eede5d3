// Leases on the built server: what it says to bad requests about them, and lease entries that a
// killed member has left in its log alone, which the next start applies.

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import {
  decodeLeaseGrantResponse,
  decodeLeaseKeepAliveResponse,
  decodeLeaseLeasesResponse,
  decodeLeaseTimeToLiveResponse,
  encodeLeaseGrantRequest,
  encodeLeaseKeepAliveRequest,
  encodeLeaseRevokeRequest,
  encodeLeaseTimeToLiveRequest,
  encodePutRequest,
  type InternalRaftRequest,
  newLeaseCheckpoint,
  newLeaseCheckpointRequest,
  newLeaseGrantRequest,
  newLeaseRevokeRequest,
  newLeaseTimeToLiveRequest,
  newPutRequest,
} from '../../../src/wire/gen/etcdserverpb.js';
import { assertServes, get, put, startServer } from '../../harness/built-server.js';
import { appendEntries, copyOf, makeTemplate } from '../../harness/disks/data-directory.js';
import { assertDocumented } from '../../harness/documented.js';
import { type CallResult, framed, GrpcConnection } from '../../harness/protocols/grpc-call.js';
import { requestEntry } from '../../harness/disks/log-entries.js';

const TTL_MAX_SECONDS = 9_000_000_000;

interface Row {
  readonly name: string;
  readonly ask: (connection: GrpcConnection) => Promise<CallResult>;
  readonly code: number;
  readonly words?: string;
  /** Of an answer that is OK. */
  readonly check?: (messages: readonly Uint8Array[]) => void;
}

function lease(method: string, ...messages: Uint8Array[]): Row['ask'] {
  const path = `/etcdserverpb.Lease/Lease${method}`;
  const body = Buffer.concat(messages.map((message) => framed(message)));
  return (connection) => connection.call({ path, body });
}

function grant(id: bigint, ttl: number): Row['ask'] {
  return lease('Grant', encodeLeaseGrantRequest({ id, ttl }));
}

function renewals(...ids: bigint[]): Row['ask'] {
  return lease('KeepAlive', ...ids.map((id) => encodeLeaseKeepAliveRequest({ id })));
}

function grants(ttlSeconds: number, id?: bigint): Row['check'] {
  return ([message]) => {
    const response = decodeLeaseGrantResponse(message ?? assert.fail('no response'));
    assert.equal(response.ttl, ttlSeconds);
    if (id !== undefined) assert.equal(response.id, id);
    else assert.ok(response.id > 0n);
  };
}

function renews(...ttls: number[]): Row['check'] {
  return (messages) => {
    assert.deepEqual(
      messages.map((message) => decodeLeaseKeepAliveResponse(message).ttl),
      ttls,
    );
  };
}

const NOT_FOUND = 'etcdserver: requested lease not found';
const TOO_LARGE = 'etcdserver: too large lease TTL';

/** In this order on one server, which has the lease 7 already. */
const ROWS: readonly Row[] = [
  { name: 'a lease without id and time', ask: grant(0n, 0), code: 0, check: grants(2) },
  { name: 'a lease of negative time', ask: grant(-3n, -5), code: 0, check: grants(2, -3n) },
  {
    name: 'a lease of more than 285 years',
    ask: grant(8n, TTL_MAX_SECONDS + 1),
    code: 11,
    words: TOO_LARGE,
  },
  {
    name: 'a lease id that is taken',
    ask: grant(7n, 60),
    code: 9,
    words: 'etcdserver: lease already exists',
  },
  {
    name: 'revoking an unknown lease',
    ask: lease('Revoke', encodeLeaseRevokeRequest({ id: 4711n })),
    code: 5,
    words: NOT_FOUND,
  },
  {
    name: 'time left of an unknown lease',
    ask: lease(
      'TimeToLive',
      encodeLeaseTimeToLiveRequest(newLeaseTimeToLiveRequest({ id: 4711n, keys: true })),
    ),
    code: 0,
    check: ([message]) => {
      const response = decodeLeaseTimeToLiveResponse(message ?? assert.fail('no response'));
      assert.deepEqual([response.id, response.ttl, response.grantedTtl], [4711n, -1, 0]);
    },
  },
  {
    name: 'renewing unknown leases between known ones',
    ask: renewals(7n, 4711n, 0n, 7n),
    code: 0,
    check: renews(3600, 0, 0, 3600),
  },
  {
    name: 'a renewal that is no message',
    ask: lease('KeepAlive', Uint8Array.of(0x08)),
    code: 13,
    words:
      'grpc: failed to unmarshal the received message: proto: cannot parse invalid wire-format data',
  },
  {
    name: 'a renewal stream without a renewal',
    ask: renewals(),
    code: 0,
    check: renews(),
  },
  {
    name: 'revoking a lease',
    ask: lease('Revoke', encodeLeaseRevokeRequest({ id: 7n })),
    code: 0,
  },
  {
    name: 'revoking a lease twice',
    ask: lease('Revoke', encodeLeaseRevokeRequest({ id: 7n })),
    code: 5,
    words: NOT_FOUND,
  },
  { name: 'renewing a revoked lease', ask: renewals(7n), code: 0, check: renews(0) },
  {
    name: 'a put on a revoked lease',
    ask: (connection) =>
      connection.unary(
        '/etcdserverpb.KV/Put',
        encodePutRequest(newPutRequest({ key: 'late', lease: 7n })),
      ),
    code: 5,
    words: NOT_FOUND,
  },
];

test('bad requests about leases', async (t) => {
  const server = await startServer(t);
  const connection = new GrpcConnection(server.clientUrl);
  t.after(() => connection.close());
  assert.equal((await grant(7n, 3600)(connection)).code, 0);
  for (const row of ROWS) {
    const answer = await row.ask(connection);
    assert.equal(answer.code, row.code, `${row.name}: ${answer.code} ${answer.message}`);
    assert.equal(answer.message, row.words ?? '', row.name);
    row.check?.(answer.messages);
    await assertServes(server, row.name);
  }
  assert.equal(await get(connection, 'late'), undefined);
});

/** So many at a time as any member takes, busy as it may be. */
async function inGroups<T>(all: readonly T[], call: (one: T) => Promise<CallResult>) {
  for (let from = 0; from < all.length; from += 250) {
    const results = await Promise.all(all.slice(from, from + 250).map(call));
    for (const { code, message } of results) assert.equal(code, 0, message);
  }
}

test('lists longer than a slice: leases by their end, and all keys of one', async (t) => {
  const server = await startServer(t);
  const connection = new GrpcConnection(server.clientUrl);
  t.after(() => connection.close());
  const ids = Array.from({ length: 3000 }, (_, i) => BigInt(1 + ((i * 7) % 3000)));
  // A thousand seconds apart, however long the grants take; their order is another one.
  await inGroups(ids, (id) => grant(id, 1000 * (10 + Number(id)))(connection));
  const listed = await lease('Leases', new Uint8Array(0))(connection);
  assert.deepEqual(
    decodeLeaseLeasesResponse(listed.messages[0] ?? assert.fail('no response')).leases,
    ids.sort((a, b) => (a < b ? -1 : 1)).map((id) => ({ id })),
  );
  const keys = ids.map((id) => `key-${id}`);
  await inGroups(keys, (key) =>
    connection.unary('/etcdserverpb.KV/Put', encodePutRequest(newPutRequest({ key, lease: 7n }))),
  );
  const asked = encodeLeaseTimeToLiveRequest(newLeaseTimeToLiveRequest({ id: 7n, keys: true }));
  const told = await lease('TimeToLive', asked)(connection);
  const response = decodeLeaseTimeToLiveResponse(told.messages[0] ?? assert.fail('no response'));
  assert.deepEqual(response.keys.sort(), keys.sort());
  assert.equal(response.grantedTtl, 17_000);
});

// ------------------------------------------------------------------------- entries in the log

const LEASE = 7n;

interface Logged {
  readonly name: string;
  readonly requests: readonly Partial<InternalRaftRequest>[];
  /** Leases and the key `on-lease` after the start. */
  readonly leases: readonly bigint[];
  readonly value: string | undefined;
}

const GRANTED = { leaseGrant: newLeaseGrantRequest({ id: LEASE, ttl: 3600 }) };
const ATTACHED = {
  put: newPutRequest({ key: 'on-lease', value: Buffer.from('v'), lease: LEASE }),
};
const LEFT = newLeaseCheckpoint({ id: LEASE, remainingTtl: 1800 });

const LOGGED: readonly Logged[] = [
  {
    name: 'a lease grant in the log',
    requests: [GRANTED, ATTACHED],
    leases: [LEASE],
    value: 'v',
  },
  {
    name: 'a lease revocation in the log',
    requests: [GRANTED, ATTACHED, { leaseRevoke: newLeaseRevokeRequest({ id: LEASE }) }],
    leases: [],
    value: undefined,
  },
  {
    name: 'a lease checkpoint in the log',
    requests: [
      GRANTED,
      ATTACHED,
      { leaseCheckpoint: newLeaseCheckpointRequest({ checkpoints: [LEFT] }) },
    ],
    leases: [LEASE],
    value: 'v',
  },
  {
    name: 'a revocation of an unknown lease in the log',
    requests: [{ leaseRevoke: newLeaseRevokeRequest({ id: 4711n }) }],
    leases: [],
    value: undefined,
  },
];

async function applied(t: TestContext, template: string, row: Logged): Promise<void> {
  const dataDir = copyOf(t, template);
  await appendEntries(dataDir, ({ index, term }) =>
    row.requests.map((request, i) => requestEntry({ index: index + i, term }, request)),
  );
  const server = await startServer(t, { dataDir });
  const connection = new GrpcConnection(server.clientUrl);
  t.after(() => connection.close());
  assert.equal(await get(connection, 'on-lease'), row.value);
  const { messages } = await lease('Leases', new Uint8Array(0))(connection);
  const found = decodeLeaseLeasesResponse(messages[0] ?? assert.fail('no response')).leases;
  assert.deepEqual(
    found.map(({ id }) => id),
    row.leases,
  );
  await put(connection, 'after', row.name);
}

test('lease entries in the log are applied', async (t) => {
  const template = await makeTemplate(t);
  for (const row of LOGGED) {
    await t.test(row.name, (subtest) => applied(subtest, template, row));
  }
});

test('the cases are counted in test/e2e/BAD_INPUT.md', () => {
  assertDocumented(import.meta.url, ROWS, LOGGED);
});
