// Distributed tracing of the built server: a collector that is not there or does not answer harms
// nobody, and an OpenTelemetry SDK that was loaded before gets the spans instead.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import {
  encodePutRequest,
  encodeTxnRequest,
  newPutRequest,
  newRequestOp,
  newTxnRequest,
} from '../../../src/wire/gen/etcdserverpb.js';
import { SpanCollector } from '../../doubles/span-collector.js';
import type { RecordedSpan } from '../../doubles/span-recorder.js';
import { temporaryFolder } from '../../harness/folders.js';
import { ROOT } from '../../harness/oracles.js';
import { put, startServer } from '../../harness/built-server.js';
import { framed, GrpcConnection } from '../../harness/protocols/grpc-call.js';
import { freePort, MemberProcess } from '../../harness/member-process.js';

const SWITCH = '--enable-distributed-tracing';
const ALL = [SWITCH, '--distributed-tracing-sampling-rate=1000000'];
const LOSS = /"spans-lost":(\d+)/g;

/** More than one batch. */
const PUTS = 600;

async function putMany(url: string): Promise<void> {
  const connection = new GrpcConnection(url);
  await Promise.all(Array.from({ length: PUTS }, (_, i) => put(connection, `k${i}`, 'v')));
  connection.close();
}

async function startTraced(t: TestContext, target: string): Promise<MemberProcess> {
  const member = await startServer(t, {
    flags: [...ALL, `--distributed-tracing-address=${target}`],
  });
  assert.match(member.logText, /distributed tracing setup enabled/);
  return member;
}

test('without a collector the server serves and stops as ever, and says so once', async (t) => {
  const member = await startTraced(t, `127.0.0.1:${await freePort()}`);
  await putMany(member.clientUrl);
  await member.untilLogged(/failed to export some spans/, 10_000);
  // More than may wait: each further span is lost.
  for (let i = 0; i < 3; i++) await putMany(member.clientUrl);
  assert.equal([...member.logText.matchAll(LOSS)].length, 1);
  assert.equal((await member.stop()).signal, 'SIGTERM');
  const [, last] = [...member.logText.matchAll(LOSS)];
  assert.ok(Number(last?.[1]) > PUTS, 'what is lost is counted at the end');
});

test('a collector that does not answer holds up nobody but a stop, and that for seconds', async (t) => {
  const collector = await SpanCollector.open();
  t.after(() => collector.close());
  collector.hold();
  const member = await startTraced(t, collector.target);
  for (let i = 0; i < 3; i++) await putMany(member.clientUrl);
  assert.equal(collector.requests.length, 1);
  assert.equal((await member.stop()).signal, 'SIGTERM');
});

test('an SDK that has registered itself gets the spans', async (t) => {
  const folder = temporaryFolder(t, 'tracing');
  const recorder = pathToFileURL(join(ROOT, 'dist', 'test', 'doubles', 'span-recorder.js'));
  const env = { NODE_OPTIONS: `--import=${recorder}`, SPANS: join(folder, 'spans.json') };
  const dataDir = join(folder, 'data');
  const member = await startServer(t, { dataDir, env, flags: [SWITCH] });
  const trace = '4bf92f3577b34da6a3ce929d0e0e4736';
  const caller = '00f067aa0ba902b7';
  const connection = new GrpcConnection(member.clientUrl);
  const call = async (method: string, request: Uint8Array, flags = '01'): Promise<number> => {
    const headers = { traceparent: `00-${trace}-${caller}-${flags}` };
    const path = `/etcdserverpb.KV/${method}`;
    return (await connection.call({ path, body: framed(request), headers })).code;
  };
  const requestPut = newPutRequest({ key: 'k\u00e4', value: new Uint8Array([1]) });
  await call('Put', encodePutRequest(requestPut));
  await call('Put', encodePutRequest(requestPut), '00');
  assert.notEqual(await call('Put', encodePutRequest(newPutRequest({}))), 0);
  const success = [newRequestOp({ requestPut })];
  await call('Txn', encodeTxnRequest(newTxnRequest({ success })));
  connection.close();
  await member.stop();

  const spans = JSON.parse(readFileSync(env.SPANS, 'utf8')) as RecordedSpan[];
  assert.ok(spans.every(({ hasEnded, traceId }) => hasEnded && traceId === trace));
  const proposal = ['Send raft proposal', 'Receive raft result'];
  assert.deepEqual(
    spans.map(({ name, parentId, kind, attributes, events }) => [
      ...[name, parentId, kind, events],
      attributes['rpc.response.status_code'] ?? attributes.key ?? attributes.success_first_type,
    ]),
    [
      ['etcdserverpb.KV/Put', caller, 1, [], 'OK'],
      ['put', '0000000000000001', 0, proposal, 'k\ufffd'],
      ['etcdserverpb.KV/Put', caller, 1, [], 'INVALID_ARGUMENT'],
      ['etcdserverpb.KV/Txn', caller, 1, [], 'OK'],
      ['txn', '0000000000000004', 0, proposal, 'put'],
    ],
  );
});
