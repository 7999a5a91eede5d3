// Log analysers read the warnings about slow requests. With thresholds that every request exceeds, both
// servers get the same requests, and must log the same fields with the same values.

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { OUR_ETCD, startServer } from '../../../harness/built-server.js';
import { until } from '../../../harness/eventually.js';
import { freePort } from '../../../harness/free-port.js';
import { GO_ETCD, skip } from '../../../harness/go-etcd.js';
import { clientOf } from '../../../harness/open-client.js';

const THRESHOLDS = ['--warning-apply-duration=1ns', '--warning-unary-request-duration=1ns'];
/** Both servers derive the same IDs from it, so that their headers have the same size. */
const PEER_URL = 'http://127.0.0.1:1';
/** Only the form of these values can be equal. */
const FORMS = {
  'start time': /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}(Z|[+-]\d{4})$/,
  'time spent': /^[\d.]+[nµm]?s$/,
  took: /^[\d.]+[nµm]?s$/,
  'expected-duration': /^[\d.]+[nµ]?s$/,
  'sent-request-id': /^\d+$/,
  error: /future revision|lease not found/,
};

const value = Buffer.from('secret');
const REQUESTS = [
  ({ kv }) => kv.put({ key: 'a', value }),
  ({ kv }) => kv.put({ key: 'b', value, prevKv: true }),
  ({ kv }) => kv.put({ key: 'a', value, lease: 5n }),
  ({ kv }) => kv.range({ key: 'a', rangeEnd: 'z', limit: 1 }),
  ({ kv }) => kv.range({ key: 'a', revision: 99 }),
  ({ kv }) =>
    kv.txn({
      compare: [
        { key: 'a', target: 3, value },
        { key: 'b', target: 2, result: 1, modRevision: 1 },
      ],
      success: [{ requestPut: { key: 'c', value } }, { requestRange: { key: 'a' } }],
      failure: [{ requestTxn: { success: [{ requestDeleteRange: { key: 'a' } }] } }],
    }),
  ({ kv }) =>
    kv.txn({
      compare: [{ key: 'none', target: 3, value }],
      failure: [{ requestRange: { key: 'a' } }, { requestRange: { key: 'a', rangeEnd: 'z' } }],
    }),
  ({ kv }) => kv.deleteRange({ key: 'a', rangeEnd: 'c' }),
  ...Array.from(
    { length: 20 },
    (_, at) =>
      ({ kv }) =>
        kv.put({ key: `l${at}`, value: Buffer.alloc(1_000_000) }),
  ),
  // This list is sent while it is being read.
  ({ kv }) => kv.range({ key: 'l', rangeEnd: 'm', limit: 19 }),
  ({ lease }) => lease.leaseGrant({ id: 255n, ttl: 100 }),
  ({ auth }) => auth.userAdd({ name: 'u', password: 'secret' }),
];

function linesOf(logText: string, message: string) {
  const lines = logText.split('\n').filter((line) => line.includes(`"msg":"${message}`));
  return lines.map((line) => {
    const { ts, level: _level, caller: _caller, ...fields } = JSON.parse(line);
    if ('start time' in fields) {
      const ageMs = Date.parse(ts) - Date.parse(fields['start time']);
      assert.ok(ageMs >= 0 && ageMs < 10_000, line);
    }
    for (const [name, form] of Object.entries(FORMS)) {
      if (!(name in fields)) continue;
      assert.match(String(fields[name]), form);
      fields[name] = typeof fields[name];
    }
    // etcd-ts adds these.
    if ('took' in fields)
      for (const name of ['request-count', 'last-key', 'remote']) delete fields[name];
    // Go's protobuf library chooses one or two spaces for each build.
    const text = JSON.stringify(fields)
      .replace(/ID:\d+|127\.0\.0\.1:\d+/g, '')
      .replace(/ +/g, ' ');
    return JSON.parse(text);
  });
}

const distinct = (lines) => [...new Map(lines.map((one) => [JSON.stringify(one), one])).values()];

async function slowLines(t: TestContext, binary: string) {
  // Debug logging turns etcd-ts's summaries of repeated lines off.
  const flags = [
    ...THRESHOLDS,
    '--bcrypt-cost=4',
    `--initial-advertise-peer-urls=${PEER_URL}`,
    ...(binary === GO_ETCD ? [] : ['--log-level=debug']),
  ];
  const member = await startServer(t, { binary, flags, initialCluster: `m1=${PEER_URL}` });
  const { rpc } = clientOf(t, member);
  const loggedCount = () => linesOf(member.logText, 'request stats').length;
  for (const request of REQUESTS) {
    const before = loggedCount();
    // For etcd-ts, a read within one event-loop iteration takes no time. A write is always logged.
    await until(async () => {
      await request(rpc).catch(() => undefined);
      return loggedCount() > before;
    });
  }
  await member.untilLogged(/UserAdd/, 10_000);
  const fromFirstPut = (lines) =>
    lines.slice(lines.findIndex((one) => /value_size/.test(JSON.stringify(one))));
  const stats = fromFirstPut(linesOf(member.logText, 'request stats'));
  const applies = fromFirstPut(linesOf(member.logText, 'apply request took too long'))
    .filter(({ request }) => !/cluster_version_set/.test(request))
    .map((line) =>
      /lease_grant|auth_user_add/.test(line.request) ? { ...line, response: '' } : line,
    );
  assert.doesNotMatch(JSON.stringify([stats, applies]), /secret/);
  return { stats: distinct(stats), applies: distinct(applies) };
}

test('slow requests are logged as by Go etcd', { skip }, async (t) => {
  const [theirs, ours] = await Promise.all([slowLines(t, GO_ETCD), slowLines(t, OUR_ETCD)]);
  assert.deepEqual([theirs.stats.length, theirs.applies.length], [31, 31]);
  assert.deepEqual(ours, theirs);
});

async function readIndexLines(t: TestContext, binary: string) {
  const member = await startServer(t, { binary, flags: ['--election-timeout=500'] });
  const { rpc } = clientOf(t, member);
  // A second voter that never starts takes the quorum.
  await rpc.cluster.memberAdd({ peerUrls: [`http://127.0.0.1:${await freePort()}`] });
  await assert.rejects(rpc.kv.range({ key: 'a' }, { timeoutMs: 1000 }), { name: 'EtcdError' });
  await member.untilLogged(/timed out waiting for read index/, 20_000);
  const messages = ['waiting for ReadIndex response', 'timed out waiting for read index'];
  return messages.map((message) => linesOf(member.logText, message)[0]);
}

test('a read without a quorum is logged as by Go etcd', { skip }, async (t) => {
  const [theirs, ours] = await Promise.all(
    [GO_ETCD, OUR_ETCD].map((one) => readIndexLines(t, one)),
  );
  assert.equal(theirs[0]['retry-timeout'], '500ms');
  assert.deepEqual(ours, theirs);
});
