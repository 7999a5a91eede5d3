// The window of Traffic.Top, and how it groups watchers.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Code } from '../../base/errors.js';
import { decodeTopResponse } from '../../wire/gen/etcdts.js';
import { trafficHandlers } from './service.js';

const METER = { report: (seconds) => ({ windowMs: 1000 * seconds }) };

/** Returns the response, or the code of the error. */
function top({ streams = [], windowSeconds = 0, meter = METER }) {
  const server = {
    header: () => new Uint8Array(),
    state: { store: { currentRevision: 1 } },
    watch: { lagOf: ({ lag = 0 }) => lag },
  };
  const results = [];
  const call = {
    fail: ({ code }) => results.push(code),
    respondChunks: ([bytes]) => results.push(decodeTopResponse(bytes)),
  };
  trafficHandlers({ server, streams }, meter ?? undefined)['Traffic.Top'](call, { windowSeconds });
  assert.equal(results.length, 1);
  return results[0];
}

function stream(port, ...watchers) {
  const origin = {
    path: '',
    user: 'u',
    peer: { address: { kind: 'tcp', host: `h${port}`, port } },
  };
  return { call: { origin }, watchers: watchers.map((it) => ({ key: 'k', end: '', ...it })) };
}

test('the window is one minute by default and five at most, and needs the meter', () => {
  assert.deepEqual(
    [0, 1, 300].map((windowSeconds) => top({ windowSeconds }).windowMs),
    [60_000, 1000, 300_000],
  );
  assert.equal(top({ windowSeconds: 301 }), Code.invalidArgument);
  assert.equal(top({ meter: null }), Code.failedPrecondition);
});

const keys = (...list) => list.map((key) => ({ key }));

for (const [name, streams, groups, watcherCount] of [
  [
    'the streams of a client form a group',
    [stream(1, {}), stream(2, {}), stream(2, {})],
    ['2 key k 2 0 0', '1 key k 1 0 0'],
    3,
  ],
  [
    'its key is what all have in common',
    [stream(1, ...keys('a/b/c', 'a/b/d', 'a/b/e', 'a/x/a/b/'))],
    ['1 below a/ 4 0 0'],
    4,
  ],
  ['a key below the first widens it', [stream(1, ...keys('a', 'ab'))], ['1 below a 2 0 0'], 2],
  ['its lag is the largest', [stream(1, { lag: 5 }, { lag: 1 }, {})], ['1 key k 3 2 5'], 3],
  [
    'ended and internal ones do not count',
    [stream(1, { isOver: true }), { ...stream(2, {}), call: {} }],
    [],
    0,
  ],
]) {
  test(`watchers: ${name}`, () => {
    const response = top({ streams });
    const textOf = ({ subject, watchers, lagging, lagRevisions }) =>
      [subject.port, subject.scope, subject.key, watchers, lagging, lagRevisions].join(' ');
    assert.deepEqual(
      [response.watchers.map(textOf), response.watcherCount],
      [groups, watcherCount],
    );
  });
}

test("a client's connections are summed, except for its main directories and one that lags", () => {
  const many = (count, key) => Array(count).fill({ key });
  const streams = [
    ...['pods', 'secrets', 'roles'].map((kind, i) => stream(1 + i, { key: `/registry/${kind}/` })),
    stream(4, { key: '/registry/events/', lag: 9 }),
    stream(5, ...many(2, '/flags/a'), ...many(1, '/registry/jobs/')),
    stream(6, ...many(2, '/flags/b')),
  ];
  for (const { call } of streams) call.origin.peer.address.host = 'h';
  assert.deepEqual(
    top({ streams }).watchers.map(({ subject, watchers }) => [subject.port, subject.key, watchers]),
    [
      [0, '/flags/', 4],
      [0, '/registry/', 4],
      [4, '/registry/events/', 1],
    ],
  );
});

test('of 50 listed groups, half have the most watchers and the rest the most lag', () => {
  const streams = Array.from({ length: 80 }, (_, i) =>
    i < 40 ? stream(1 + i, { lag: 1 + i }) : stream(1 + i, {}, {}),
  );
  const ports = top({ streams }).watchers.map(({ subject }) => subject.port);
  assert.deepEqual([ports.length, ports[0], ports[24], ports[25], ports[49]], [50, 41, 65, 40, 16]);
});
