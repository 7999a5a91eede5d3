// The JSON gateway and those who do not keep to it: broken bodies, large ones, slow ones, clients
// that close a side or read nothing. Each hears what is wrong, or waits at its own expense; the
// server's memory stays bounded, and everybody else is served.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clientFrame } from '../../doubles/websocket-client.js';
import { assertServes, put, residentBytes, startServer } from '../../harness/built-server.js';
import { assertDocumented } from '../../harness/documented.js';
import { GatewayClient } from '../../harness/protocols/gateway-client.js';
import { GrpcConnection } from '../../harness/protocols/grpc-call.js';
import type { MemberProcess } from '../../harness/member-process.js';

const TEXT_FRAME = 1;
const PING_FRAME = 9;
const MEGABYTE = 1_048_576;
const GROWTH_BYTES_MAX = 160 * MEGABYTE;

interface Row {
  readonly name: string;
  readonly path?: string;
  readonly body: string;
  readonly answer: RegExp;
}

const levels = (count: number, open: string, close: string): string =>
  `${open.repeat(count)}${close.repeat(count)}`;

const BODIES: readonly Row[] = [
  { name: 'no JSON', body: 'key=1', answer: /400 .*"invalid character 'k' looking for/s },
  { name: 'JSON that is cut off', body: '{"key":"YQ', answer: /400 .*"unexpected EOF"/s },
  { name: 'a list', body: '[]', answer: /400 .*"proto: syntax error \(line 1:1\): unexpected/s },
  {
    name: 'bytes that are no base64',
    body: '{"key":"a b"}',
    answer: /400 .*value for bytes field/s,
  },
  { name: 'a field twice', body: '{"key":"","key":""}', answer: /400 .*duplicate field/s },
  {
    name: 'an unknown field 100 levels deep',
    body: `{"key":"YQ==","x":${levels(100, '[', ']')}}`,
    answer: / 200 .*"revision"/s,
  },
  {
    name: 'brackets 10,001 levels deep',
    body: `{"x":${levels(10_001, '[', ']')}}`,
    answer: /400 .*exceeded max depth/s,
  },
  {
    name: 'a transaction 100 levels deep',
    path: 'kv/txn',
    body: levels(100, '{"success":[{"request_txn":', '}]}').replace(':}', ':{}}'),
    answer: / 200 .*"response_txn"/s,
  },
  {
    name: 'a transaction of 140,000 empty comparisons',
    path: 'kv/txn',
    body: `{"compare":[${Array(140_000).fill('{}').join()}]}`,
    answer: /400 .*"too many values in a request"/s,
  },
  {
    name: 'a watch with 2,000,000 filters',
    path: 'watch',
    body: `{"create_request":{"filters":[${'0,'.repeat(2_000_000)}0]}}`,
    answer: /400 .*"too many values in a request"/s,
  },
  {
    name: 'a stream without a request',
    path: 'watch',
    body: '',
    answer: /400 .*contains no message/s,
  },
];

async function toldOff(server: MemberProcess, { path, body, answer }: Row): Promise<void> {
  const client = await GatewayClient.open(server.clientPort);
  await client.ask(path ?? 'kv/range', body);
  await client.untilSaid(answer);
  client.close();
}

interface Burden {
  readonly name: string;
  /** What it is compared with. */
  readonly prepare?: (server: MemberProcess) => Promise<void>;
  readonly run: (server: MemberProcess) => Promise<void>;
  readonly growthBytesMax?: number;
}

/** Sends up to 100 MB, or until the server has had enough. */
async function pour(client: GatewayClient, pieceOf: () => Uint8Array | string): Promise<void> {
  const piece = pieceOf();
  for (let i = 0; i < 100 && !client.isClosed && client.receivedBytes === 0; i++) {
    await client.send(piece);
  }
}

async function largeBody(server: MemberProcess): Promise<void> {
  const client = await GatewayClient.open(server.clientPort);
  await client.post('kv/put', 100 * MEGABYTE);
  await client.send('{"key":"YQ==","value":"');
  await pour(client, () => 'A'.repeat(MEGABYTE));
  await client.untilSaid(/429 .*"grpc: received message larger than max/s);
  client.close();
}

/** Three megabytes in as many chunks. Its end never comes: the server keeps what there is. */
async function tinyChunks(server: MemberProcess): Promise<void> {
  const client = await GatewayClient.open(server.clientPort);
  await client.post('kv/put');
  await client.send('a\r\n{"value":"\r\n');
  await pour(client, () => '1\r\nA\r\n'.repeat(30_000));
  assert.equal(client.receivedBytes, 0);
}

async function blanks(server: MemberProcess): Promise<void> {
  const client = await GatewayClient.open(server.clientPort);
  await client.post('lease/keepalive');
  const chunk = `100000\r\n${' '.repeat(MEGABYTE)}\r\n`;
  await pour(client, () => chunk);
  await client.send('8\r\n{"ID":1}\r\n0\r\n\r\n');
  await client.untilSaid(/ 200 .*"result".*\r\n0\r\n/s);
  client.close();
}

async function largeMessage(server: MemberProcess): Promise<void> {
  const client = await GatewayClient.open(server.clientPort);
  await client.openSocket('kv/put');
  await client.untilSaid(/101 /);
  client.text = '';
  client.receivedBytes = 0;
  const begin = clientFrame(TEXT_FRAME, '{"key":"', { isFinal: false });
  await client.send(begin);
  await pour(client, () => clientFrame(0, 'A'.repeat(MEGABYTE), { isFinal: false }));
  await client.untilSaid(/received message larger than max/);
  client.close();
}

/** 1,200 MB of requests that never end. */
async function halfBodies(server: MemberProcess): Promise<void> {
  const clients: GatewayClient[] = [];
  const half = `{"key":"YQ==","value":"${'A'.repeat(3 * MEGABYTE)}`;
  for (let i = 0; i < 400; i++) {
    const client = await GatewayClient.open(server.clientPort);
    await client.post('kv/put', 4 * MEGABYTE);
    await client.send(half);
    clients.push(client);
  }
  const [oldest, latest] = [clients[0], clients.at(-1)];
  await oldest?.untilSaid(/429 .*"etcdserver: too many requests"/s);
  const waiting = (): number => clients.filter(({ receivedBytes }) => receivedBytes === 0).length;
  // The rejections arrive on many connections, so no single one signals the last of them.
  for (let i = 0; i < 500 && waiting() >= 45; i++) await assertServes(server, 'rejected bodies');
  assert.ok(waiting() < 45, `${waiting()} bodies are still held`);
  assert.equal(latest?.receivedBytes, 0, 'who came last may go on');
  await assertServes(server, 'while bodies wait');
  for (const client of clients) client.close();
}

async function slowBody(server: MemberProcess): Promise<void> {
  const client = await GatewayClient.open(server.clientPort);
  const body = '{"key":"YQ=="}';
  await client.post('kv/range', body.length);
  for (const character of body) {
    await client.send(character);
    await assertServes(server, 'while a body comes byte by byte');
  }
  await client.untilSaid(/ 200 .*"revision"/s);
  client.close();
}

async function halfClosed(server: MemberProcess): Promise<void> {
  const client = await GatewayClient.open(server.clientPort);
  await client.ask('watch', '{"create_request":{"key":"c2lnbi1vZi1saWZl"}}');
  client.closeHalf();
  await client.until(() => client.isClosed || client.text.includes('"created"'), 'an answer');
  client.close();
}

/** Ten megabytes for each of 100 clients that read nothing: these share a tenth of that. */
async function unreadSnapshots(server: MemberProcess): Promise<void> {
  const writer = new GrpcConnection(server.clientUrl);
  for (let i = 0; i < 10; i++) await put(writer, `big${i}`, Buffer.alloc(1_000_000, 0x61));
  writer.close();
  const clients: GatewayClient[] = [];
  for (let i = 0; i < 100; i++) {
    const client = await GatewayClient.open(server.clientPort);
    client.stopReading();
    await client.ask('maintenance/snapshot', '{}');
    clients.push(client);
  }
  await assertServes(server, 'snapshots that nobody reads');
  const last = clients.at(-1);
  last?.readAgain();
  await last?.untilSaid(/429 .*"etcdserver: too many concurrent snapshot streams"/s);
  for (const client of clients) client.close();
}

const WATCH = '{"create_request":{"key":"d2F0Y2hlZA=="}}';
const EVENTS = 5000;
const EVENTS_AT_ONCE = 50;

async function putEvents(server: MemberProcess, key: string): Promise<void> {
  const writer = new GrpcConnection(server.clientUrl);
  const value = Buffer.alloc(20_000, 0x61);
  for (let i = 0; i < EVENTS; i += EVENTS_AT_ONCE) {
    await Promise.all(Array.from({ length: EVENTS_AT_ONCE }, () => put(writer, key, value)));
  }
  writer.close();
}

/** 100 clients and 100 MB of events, which none of them reads. Then two read on, and miss none. */
async function unreadWatches(server: MemberProcess): Promise<void> {
  const clients: GatewayClient[] = [];
  for (let i = 0; i < 100; i++) {
    const client = await GatewayClient.open(server.clientPort);
    if (i % 2 === 0) await client.ask('watch', WATCH);
    else {
      await client.openSocket('watch');
      await client.send(clientFrame(TEXT_FRAME, WATCH));
    }
    await client.untilSaid(/"created":true/);
    client.stopReading();
    clients.push(client);
  }
  await putEvents(server, 'watched');
  await assertServes(server, 'events that nobody reads');
  for (const client of clients.splice(0, 2)) {
    client.readAgain();
    await client.until(() => client.versions.at(-1) === EVENTS, 'the last event');
    const all = Array.from({ length: EVENTS }, (_, i) => i + 1);
    assert.deepEqual(client.versions, all);
    client.close();
  }
  for (const client of clients) client.close();
}

async function unreadPongs(server: MemberProcess): Promise<void> {
  const client = await GatewayClient.open(server.clientPort);
  await client.openSocket('watch');
  await client.untilSaid(/101 /);
  client.stopReading();
  const pings = Buffer.concat(Array(5000).fill(clientFrame(PING_FRAME, 'x'.repeat(125))));
  // 65 MB, of which the server takes no more once its answers are not taken.
  const pieces = 100;
  let sent = 0;
  for (let i = 0; i < pieces; i++) void client.send(pings).then(() => sent++);
  for (let i = 0; i < 20; i++) await assertServes(server, 'pings without a reader');
  assert.ok(sent < pieces / 2, `${sent} of ${pieces} pieces were taken`);
  client.close();
}

const BURDENS: readonly Burden[] = [
  { name: 'a body of 100 MB', run: largeBody },
  { name: 'a body of three million chunks', run: tinyChunks },
  { name: '100 MB of blanks before a request', run: blanks },
  { name: 'a message of 100 MB over a WebSocket', run: largeMessage },
  // 128 MiB may wait.
  { name: '400 bodies of 4 MB that never end', run: halfBodies, growthBytesMax: 320 * MEGABYTE },
  { name: 'a body that comes byte by byte', run: slowBody },
  { name: 'a watch whose client closes its side', run: halfClosed },
  { name: '100 snapshots that nobody reads', run: unreadSnapshots },
  {
    name: '100 watches, and 100 MB of events that nobody reads',
    prepare: (server) => putEvents(server, 'unwatched'),
    run: unreadWatches,
    // As text for each it would be 13 GB.
    growthBytesMax: 320 * MEGABYTE,
  },
  { name: 'pings over a WebSocket by who reads nothing', run: unreadPongs },
];

test('broken bodies are told off', async (t) => {
  const server = await startServer(t);
  for (const row of BODIES) await toldOff(server, row);
  await assertServes(server, 'broken bodies');
});

for (const { name, prepare, run, growthBytesMax = GROWTH_BYTES_MAX } of BURDENS) {
  test(name, async (t) => {
    const server = await startServer(t);
    await prepare?.(server);
    const beforeBytes = residentBytes(server.pid ?? 0);
    await run(server);
    await assertServes(server, name);
    const grownBytes = residentBytes(server.pid ?? 0) - beforeBytes;
    t.diagnostic(`${name}: +${Math.round(grownBytes / 1e6)} MB`);
    assert.ok(grownBytes < growthBytesMax, `it grew by ${Math.round(grownBytes / 1e6)} MB`);
  });
}

test('the cases are counted in test/e2e/BAD_INPUT.md', () => {
  assertDocumented(import.meta.url, BODIES, BURDENS);
});
