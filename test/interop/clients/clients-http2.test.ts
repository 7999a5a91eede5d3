// General HTTP/2 clients on our server, both from nghttp2's family and none of them made for gRPC:
// h2load posts thousands of Range bodies over several connections, curl speaks HTTP/2 with prior
// knowledge and gets, byte for byte, what the real etcd answers.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import {
  encodePutRequest,
  encodeRangeRequest,
  newPutRequest,
  newRangeRequest,
} from '../../../src/wire/gen/etcdserverpb.js';
import { framed } from '../../harness/protocols/grpc-call.js';
import { freePort } from '../../harness/member-process.js';
import { AnswerTap } from '../etcd/answer-tap.js';
import { temporaryFolder } from '../../harness/folders.js';
import { OUR_ETCD } from '../../harness/oracles.js';
import { requireTool } from '../../harness/required-tools.js';
import { GO_ETCD, skip } from '../../harness/go-etcd.js';
import { startServer } from '../../harness/built-server.js';

const run = promisify(execFile);

const PUT = framed(encodePutRequest(newPutRequest({ key: 'a', value: Buffer.from('b') })));
const RANGE = framed(encodeRangeRequest(newRangeRequest({ key: 'a' })));
/** A revision that is yet to come: status 11. */
const LATER = framed(encodeRangeRequest(newRangeRequest({ key: 'a', revision: 1_000_000 })));
const GRPC = ['-H', 'content-type: application/grpc', '-H', 'te: trailers'];

const REQUESTS = 20_000;
const CONNECTIONS = 10;
const STREAMS = 20;

test('h2load posts Range bodies', { skip: requireTool('h2load') }, async (t) => {
  const folder = temporaryFolder(t, 'h2load');
  const member = await startServer(t, { dataDir: join(folder, 'data') });
  const load = async (body: Buffer, requests: number): Promise<Map<string, number>> => {
    const tap = await AnswerTap.open(member.clientPort);
    t.after(() => tap.close());
    const path = join(folder, 'body');
    writeFileSync(path, body);
    const size = ['-n', requests, '-c', CONNECTIONS, '-m', STREAMS].map(String);
    const url = `http://127.0.0.1:${tap.port}/etcdserverpb.KV/Range`;
    const { stdout } = await run('h2load', [...size, '-d', path, ...GRPC, url]);
    assert.match(stdout, new RegExp(`${requests} succeeded, 0 failed, 0 errored`), stdout);
    console.log(/finished in .*/.exec(stdout)?.[0]);
    return tap.answers;
  };
  assert.deepEqual(await load(RANGE, REQUESTS), new Map([['0', REQUESTS]]));
  // HTTP's status is 200 all the same.
  assert.deepEqual(await load(LATER, 200), new Map([['11', 200]]));
});

interface Exchange {
  readonly name: string;
  readonly path: string;
  readonly flags: readonly string[];
  readonly body?: Buffer;
}

const PRIOR = '--http2-prior-knowledge';
const RANGE_PATH = '/etcdserverpb.KV/Range';

const EXCHANGES: readonly Exchange[] = [
  { name: 'version', path: '/version', flags: ['--http1.1'] },
  { name: 'health', path: '/health', flags: ['--http1.1'] },
  { name: 'may I ask', path: '/v3/any', flags: ['--http1.1', '-X', 'OPTIONS'] },
  { name: 'no such page', path: '/v1/keys', flags: ['--http1.1'] },
  { name: 'wrong method', path: '/version', flags: ['--http1.1', '-X', 'DELETE'] },
  // HTTP/2 on the client port is gRPC's, and etcd says so.
  { name: 'version over HTTP/2', path: '/version', flags: [PRIOR] },
  { name: 'health over HTTP/2', path: '/health', flags: [PRIOR] },
  { name: 'put', path: '/etcdserverpb.KV/Put', flags: [PRIOR, ...GRPC], body: PUT },
  { name: 'range', path: RANGE_PATH, flags: [PRIOR, ...GRPC], body: RANGE },
  { name: 'range later', path: RANGE_PATH, flags: [PRIOR, ...GRPC], body: LATER },
];

/** What curl printed, without the hour, the header lines in the order of their names. */
function inOrder(answer: string): string {
  const [head = '', ...rest] = answer.split('\r\n\r\n');
  const [status, ...lines] = head.split('\r\n');
  const sorted = lines.filter((line) => !/^date:/i.test(line)).sort();
  return [[status, ...sorted].join('\r\n'), ...rest].join('\r\n\r\n');
}

/** Head, body and trailers of each exchange. */
async function answersOf(
  t: TestContext,
  options: { readonly binary: string; readonly ports: readonly [number, number] },
): Promise<Map<string, string>> {
  const folder = temporaryFolder(t, 'curl');
  const [clientPort, peerPort] = options.ports;
  const dataDir = join(folder, 'data');
  // Go etcd's default, which etcd-ts does not share.
  const flags = ['--cors=*'];
  const member = await startServer(t, {
    binary: options.binary,
    dataDir,
    clientPort,
    peerPort,
    flags,
  });
  await member.untilStorageVersion();
  const answers = new Map<string, string>();
  for (const { name, path, flags, body } of EXCHANGES) {
    const bodyPath = join(folder, 'body');
    if (body !== undefined) writeFileSync(bodyPath, body);
    const data = body === undefined ? [] : ['--data-binary', `@${bodyPath}`];
    const args = ['-s', '-i', ...flags, ...data, `${member.clientUrl}${path}`];
    const { stdout } = await run('curl', args, { encoding: 'latin1' });
    answers.set(name, inOrder(stdout));
  }
  await member.stop();
  return answers;
}

const skipCurl = requireTool('curl') || skip;

test('curl gets the bytes of etcd', { skip: skipCurl }, async (t) => {
  // One after the other on the same ports: the ids of cluster and member follow from them.
  const ports = [await freePort(), await freePort()] as const;
  const expected = await answersOf(t, { binary: GO_ETCD, ports });
  assert.match(expected.get('range') ?? '', /grpc-status: 0/);
  assert.deepEqual(await answersOf(t, { binary: OUR_ETCD, ports }), expected);
  console.log(`curl: ${expected.size} of ${EXCHANGES.length} answers equal`);
});
