// The JSON gateway answers as the real one does: the same requests to both, and status, headers and
// bodies compared. Differences that we want are rows of test/interop/differences.yaml, and each must show.

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import http from 'node:http';
import { type TestContext, test } from 'node:test';
import { addedMemberId } from '../../../src/cluster/identity.js';
import { clientFrame, serverFrames } from '../../doubles/websocket-client.js';
import { GatewayClient } from '../../harness/protocols/gateway-client.js';
import { AFTER_LOGIN, BEFORE_LOGIN, type GatewayRequest } from './gateway-requests.js';
import { OUR_ETCD } from '../../harness/oracles.js';
import { GO_ETCD, skip } from '../../harness/go-etcd.js';
import { startServer } from '../../harness/built-server.js';
import { readDifferences } from '../../../tools/differential/accepted.js';

const DIFFERENCES = readDifferences().map(({ id }) => id);
const ANSWER_TIMEOUT_MS = 30_000;

interface Answer {
  readonly status: number;
  readonly headers: Readonly<Record<string, unknown>>;
  readonly body: string;
}

/** A server, and what is its own in its answers. */
interface Side {
  readonly url: string;
  /** Texts that stand for what differs from server to server. */
  readonly names: Map<string, string>;
}

/** An answer that says nothing in time counts as status 0. */
function ask(url: string, request: GatewayRequest): Promise<Answer> {
  const { path, method = 'POST', headers = {}, body, lines } = request;
  const target = path.startsWith('/') ? path : `/v3/${path}`;
  return new Promise((resolve, reject) => {
    const sent = http.request(`${url}${target}`, { method, headers }, (response) => {
      let text = '';
      const end = (): void => {
        clearTimeout(timer);
        resolve({ status: response.statusCode ?? 0, headers: response.headers, body: text });
        sent.destroy();
      };
      response.on('data', (piece: Buffer) => {
        text += piece.toString('utf8');
        if (lines !== undefined && text.split('\n').length > lines) end();
      });
      response.on('end', end);
    });
    const timer = setTimeout(() => {
      sent.destroy();
      resolve({ status: 0, headers: {}, body: '' });
    }, ANSWER_TIMEOUT_MS);
    sent.on('error', (error) => {
      clearTimeout(timer);
      reject(error);
    });
    sent.end(body);
  });
}

const HEADERS = [
  'access-control-allow-headers',
  'access-control-allow-methods',
  'access-control-allow-origin',
  'content-type',
  'grpc-metadata-content-type',
  'location',
  'www-authenticate',
  'x-content-type-options',
];

/** Numbers that depend on disks, elections and clocks. */
const OWN_NUMBERS =
  /"(raft_?[tT]erm|raftIndex|raftAppliedIndex|dbSize|dbSizeInUse|TTL|hash)":"?\d+"?/g;
const TEXT_OR_BLANKS = /("(?:[^"\\]|\\.)*")|\s+/g;
/** The fields that etcd-ts adds to an error for the clients of etcd 3.5. They repeat the others. */
const MESSAGE_AS_ERROR = /("message":("(?:[^"\\]|\\.)*")),"error":\2/g;
const STREAM_CODES = /,"grpc_code":\d+,"http_code":\d+/g;

function comparable(answer: Answer, { names }: Side): string {
  const headers = HEADERS.filter((name) => answer.headers[name] !== undefined);
  let body = answer.body.replaceAll('\u00a0', ' ');
  body = body.replace(MESSAGE_AS_ERROR, '$1').replace(STREAM_CODES, '');
  for (const [text, name] of names) body = body.replaceAll(text, name);
  // Their JSON has blanks behind commas, or none: each build has its way.
  body = body.replace(
    TEXT_OR_BLANKS,
    (blanks, text?: string) => text ?? (blanks === '\n' ? blanks : ''),
  );
  body = body.replace(/(?<="members":\[).*(?=\])/, (members) => {
    // In the order of their ids, which depend on ports.
    return members
      .split(/(?<=\}),(?=\{)/)
      .sort()
      .join();
  });
  body = body.replace(OWN_NUMBERS, '"$1":N').replace(/"token":"[^"]*"/, '"token":"T"');
  return [answer.status, ...headers.map((name) => `${name}: ${answer.headers[name]}`), body].join(
    '\n',
  );
}

async function start(t: TestContext, binary: string): Promise<Side> {
  const member = await startServer(t, { binary, flags: ['--bcrypt-cost', '4', '--cors=*'] });
  await member.untilStorageVersion();
  const { clientUrl: url, peerUrl } = member;
  const { body } = await ask(url, { path: 'cluster/member/list', body: '' });
  const { header } = JSON.parse(body) as { header: { cluster_id: string; member_id: string } };
  const names = new Map([
    [header.cluster_id, 'CLUSTER'],
    [header.member_id, 'MEMBER'],
    [url, 'CLIENT'],
    [peerUrl, 'PEER'],
  ]);
  return { url, names };
}

/** The ID of an added member depends on the second in which its server handles the request. */
function nameAddedMember({ names }: Side, sentMs: number): void {
  const sha1 = (bytes: Uint8Array): Uint8Array => createHash('sha1').update(bytes).digest();
  for (let second = Math.floor(sentMs / 1000); second <= Date.now() / 1000; second++) {
    const id = addedMemberId(sha1, { peerUrls: ['http://127.0.0.1:1'], wallUs: second * 1e6 });
    names.set(String(id), 'ADDED');
  }
}

async function login({ url }: Side, name: string, password: string): Promise<string> {
  const body = JSON.stringify({ name, password });
  const answer = await ask(url, { path: 'auth/authenticate', body });
  const { token } = JSON.parse(answer.body) as { token?: string };
  assert.ok(token !== undefined, answer.body);
  return token;
}

/** The requests, with each server's own tokens in them. */
async function withTokens(side: Side): Promise<GatewayRequest[]> {
  const root = await login(side, 'root', 'r');
  const ann = await login(side, 'ann <&>', 'a');
  return AFTER_LOGIN.map((request) => {
    const headers = Object.entries(request.headers ?? {}).map(([name, value]) => {
      return [name, value.replace('ROOT', root).replace('ANN', ann)];
    });
    return { ...request, headers: Object.fromEntries(headers) as Record<string, string> };
  });
}

test('the gateway says what 3.7.3 says', { skip }, async (t) => {
  const sides = await Promise.all([start(t, GO_ETCD), start(t, OUR_ETCD)]);
  const wrong: string[] = [];
  let count = 0;
  const compare = async (requests: readonly GatewayRequest[][]): Promise<void> => {
    const [first = []] = requests;
    for (const [i, { path, body, differs }] of first.entries()) {
      const answers = sides.map(async (side, at) => {
        const sentMs = Date.now();
        const answer = await ask(side.url, requests[at]?.[i] ?? assert.fail());
        if (path === 'cluster/member/add') nameAddedMember(side, sentMs);
        return comparable(answer, side);
      });
      const [theirs, ours] = await Promise.all(answers);
      count++;
      const line = `${path} ${body.slice(0, 200)}`;
      if (differs !== undefined) {
        if (theirs === ours) wrong.push(`${line}: no difference ${differs}`);
        if (!DIFFERENCES.includes(differs)) wrong.push(`${line}: no row ${differs}`);
      } else if (theirs !== ours) wrong.push(`${line}\n  theirs: ${theirs}\n  ours: ${ours}`);
    }
  };
  await compare(sides.map(() => [...BEFORE_LOGIN]));
  await compare(await Promise.all(sides.map(withTokens)));
  const all = BEFORE_LOGIN.length + AFTER_LOGIN.length;
  console.log(`gateway: ran ${count} of ${all} requests, ${wrong.length} differences`);
  assert.deepEqual(wrong, [], wrong.join('\n\n'));
});

/** What a page says to a stream, and how many messages it hears. */
const SOCKETS: readonly { path: string; says: readonly string[]; hears: number }[] = [
  { path: 'watch', says: ['{"create_request":{"key":"YQ==","start_revision":1}}'], hears: 2 },
  {
    path: 'watch',
    says: ['{"create_request":', '{}}{"create_request":{}}', '{"cancel_request":{"watch_id":1}}'],
    hears: 3,
  },
  { path: 'watch', says: ['', '{"create_request":{"watch_id":5}}'], hears: 1 },
  { path: 'lease/keepalive', says: ['{"ID":9}', '{"ID":7}'], hears: 2 },
  { path: 'election/leader', says: [], hears: 0 },
  { path: 'nowhere', says: [], hears: 1 },
];

async function converse(
  side: Side,
  { path, says, hears }: (typeof SOCKETS)[number],
): Promise<string> {
  const client = await GatewayClient.open(Number(new URL(side.url).port));
  await client.openSocket(path);
  await client.untilSaid(/\r\n\r\n/);
  const frames = () => {
    const start = client.text.indexOf('\r\n\r\n') + 4;
    return serverFrames(Buffer.from(client.text.slice(start), 'latin1')).frames;
  };
  for (const text of says) await client.send(clientFrame(1, text));
  await client.until(() => frames().length >= hears, `messages of ${path}`);
  client.close();
  const body = frames()
    .slice(0, hears)
    .map(({ opcode, payload }) => `${opcode} ${payload}`)
    .join('\n');
  return comparable({ status: Number(client.text.split(' ')[1]), headers: {}, body }, side);
}

test('over a WebSocket, too', { skip }, async (t) => {
  const sides = await Promise.all([start(t, GO_ETCD), start(t, OUR_ETCD)]);
  for (const side of sides) {
    await ask(side.url, { path: 'kv/put', body: '{"key":"YQ==","value":"YQ=="}' });
    await ask(side.url, { path: 'lease/grant', body: '{"ID":7,"TTL":100}' });
  }
  for (const socket of SOCKETS) {
    const [theirs, ours] = await Promise.all(sides.map((side) => converse(side, socket)));
    assert.equal(ours, theirs, `${socket.path} ${socket.says}`);
  }
  console.log(`WebSocket: ran ${SOCKETS.length} of ${SOCKETS.length} conversations`);
});
