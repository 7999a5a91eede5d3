// The client knows every method that the schema has, by its path and kind, with the codecs of its
// messages; and repeats only what etcd's own client repeats.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { METHOD_TABLES } from './gen/methods.js';
import { METHODS } from './gen/services.js';

const KNOWN = Object.values(METHOD_TABLES).flatMap((table) => Object.entries(table));

test('every method of every service', () => {
  const expected = METHODS.map(({ path, request, response, clientStreaming, serverStreaming }) => ({
    path,
    kind: clientStreaming ? 'stream' : serverStreaming ? 'server-stream' : 'unary',
    codecs: [request.create, request.encode, response.decode],
  }));
  const found = KNOWN.map(([, { path, kind, create, encode, decode }]) => ({
    path,
    kind,
    codecs: [create, encode, decode],
  }));
  const byPath = (a: { path: string }, b: { path: string }): number => (a.path < b.path ? -1 : 1);
  assert.deepEqual(found.sort(byPath), expected.sort(byPath));
});

test('what is repeated after Unavailable', () => {
  const repeated = KNOWN.filter(([, method]) => 'isRepeatable' in method && method.isRepeatable);
  assert.deepEqual(
    repeated.map(([name]) => name).sort(),
    [
      ...['range', 'leaseGrant', 'leaseRevoke', 'leaseTimeToLive', 'leaseLeases', 'check', 'list'],
      ...['leader', 'memberList', 'alarm', 'status', 'hash', 'hashKv', 'moveLeader', 'authStatus'],
      ...[
        'userGet',
        'userList',
        'roleGet',
        'roleList',
        'tenantGet',
        'tenantList',
        'mechanisms',
        'keyUsage',
        'top',
      ],
    ].sort(),
  );
});
