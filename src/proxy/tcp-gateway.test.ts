// The gateway on a network in memory: who gets which client, what passes, and what waits.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromUtf8, utf8 } from '../base/bytes.js';
import {
  CLIENT_CONNECT_TIMEOUT_MS,
  CONNECTIONS_RESERVED,
  GATEWAY_PATIENCE_MS,
} from '../base/limits.js';
import { loggerTo } from '../base/log.js';
import type { Connection, Listener, Network } from '../host/host.js';
import { MemoryNetwork } from '../../test/doubles/memory-network.js';
import { VirtualTime } from '../../test/doubles/virtual-time.js';
import type { GatewayEndpoint } from './gateway-targets.js';
import { TcpGateway } from './tcp-gateway.js';

const PORT = 2379;
const RETRY_DELAY_MS = 60_000;
const PLACE = { kind: 'tcp', host: '127.0.0.1', port: 23_790 } as const;

/** One side of a connection, and what has come there. */
class Side {
  readonly connection: Connection;
  text = '';
  /** `end`, then `closed`, or the code of the error. */
  readonly heard: string[] = [];

  constructor(connection: Connection) {
    this.connection = connection;
    connection.start({
      onData: (bytes) => {
        this.text += fromUtf8(bytes);
      },
      onEnd: () => this.heard.push('end'),
      onDrain: () => this.heard.push('drain'),
      onClose: (error) => this.heard.push(error?.code ?? 'closed'),
    });
  }

  say(words: string): boolean {
    return this.connection.write([utf8(words)]);
  }
}

class World {
  readonly time = new VirtualTime();
  readonly memory = new MemoryNetwork(this.time);
  readonly log: string[] = [];
  /** Hosts that take every packet and answer none. */
  readonly silent = new Set<string>();
  /** Clients that each host has got. */
  readonly served = new Map<string, Side[]>();
  private readonly listeners = new Map<string, Listener>();

  constructor(endpoints: readonly (Partial<GatewayEndpoint> & { host: string })[], filesMax = 1e6) {
    const network: Pick<Network, 'listen' | 'connect'> = {
      listen: (address, accept, done) => this.memory.listen(address, accept, done),
      connect: (address, options, done) => {
        const isSilent = address.kind === 'tcp' && this.silent.has(address.host);
        if (!isSilent) this.memory.connect(address, options, done);
        else this.time.after(options.timeoutMs, () => done(undefined, undefined));
      },
    };
    const log = loggerTo((_level, message, { address }) => {
      if (address !== undefined) this.log.push(`${message} ${address}`);
    });
    const host = { timers: this.time, network, limits: { openFilesMax: () => filesMax } };
    const gateway = new TcpGateway(
      { host, log, retryDelayMs: RETRY_DELAY_MS },
      endpoints.map((endpoint) => ({ port: PORT, priority: 0, weight: 0, ...endpoint })),
    );
    for (const { host: name } of endpoints) this.begin(name);
    gateway.open(PLACE, (error) => assert.equal(error, undefined));
    this.time.settle();
    this.log.length = 0;
  }

  begin(host: string): void {
    const sides = this.served.get(host) ?? [];
    this.served.set(host, sides);
    this.memory.listen(
      { kind: 'tcp', host, port: PORT },
      (connection) => sides.push(new Side(connection)),
      (_error, listener) => {
        if (listener !== undefined) this.listeners.set(host, listener);
      },
    );
    this.time.settle();
  }

  end(host: string): void {
    this.listeners.get(host)?.close();
  }

  client(): Side {
    const made: Side[] = [];
    this.memory.connect(PLACE, { timeoutMs: 1000 }, (_error, connection) => {
      if (connection !== undefined) made.push(new Side(connection));
    });
    this.time.settle();
    return made[0] ?? assert.fail('the gateway takes nobody');
  }

  counts(): string {
    return [...this.served].map(([host, sides]) => `${host} ${sides.length}`).join(', ');
  }

  last(host: string): Side {
    return this.served.get(host)?.at(-1) ?? assert.fail(`nobody came to ${host}`);
  }
}

test('bytes pass both ways, and each direction ends by itself', () => {
  const world = new World([{ host: 'a' }]);
  const client = world.client();
  client.say('question');
  client.connection.end();
  world.time.settle();
  const server = world.last('a');
  assert.deepEqual([server.text, server.heard], ['question', ['end']]);
  server.say('a long answer');
  world.time.settle();
  assert.deepEqual([client.text, client.heard], ['a long answer', []]);
  server.connection.end();
  world.time.settle();
  assert.deepEqual(
    [client.heard, server.heard],
    [
      ['end', 'closed'],
      ['end', 'closed'],
    ],
  );
});

test('a side that breaks breaks the other', () => {
  const world = new World([{ host: 'a' }]);
  const [first, second] = [world.client(), world.client()];
  first.connection.reset();
  world.last('a').connection.reset();
  world.time.settle();
  assert.deepEqual(second.heard, ['ECONNRESET']);
  assert.deepEqual(world.served.get('a')?.[0]?.heard, ['ECONNRESET']);
});

test('who does not read holds up who writes', () => {
  const world = new World([{ host: 'a' }]);
  const client = world.client();
  client.connection.pause();
  const server = world.last('a');
  const piece = 'x'.repeat(65_536);
  let pieces = 0;
  while (server.say(piece) && pieces < 1000) {
    pieces += 1;
    world.time.settle();
  }
  // What fills two pipes: into the gateway, and out of it.
  assert.ok(pieces < 16, `${pieces} pieces of 64 KiB wait`);
  client.connection.resume();
  world.time.settle();
  assert.equal(client.text.length, (pieces + 1) * piece.length);
  assert.deepEqual(server.heard, ['drain']);
});

test('endpoints take turns, or as many clients as their weights say', () => {
  const equal = new World([{ host: 'a' }, { host: 'b' }, { host: 'c' }]);
  for (let i = 0; i < 9; i++) equal.client();
  assert.equal(equal.counts(), 'a 3, b 3, c 3');
  const weighted = new World([
    { host: 'a', priority: 1, weight: 30 },
    { host: 'b', priority: 1, weight: 10 },
    { host: 'c', priority: 1, weight: 0 },
    { host: 'd', priority: 2, weight: 50 },
  ]);
  for (let i = 0; i < 400; i++) weighted.client();
  assert.equal(weighted.counts(), 'a 300, b 100, c 0, d 0');
});

test('who refuses is out until the delay is over', () => {
  const world = new World([{ host: 'a' }, { host: 'b' }]);
  world.end('a');
  for (let i = 0; i < 4; i++) world.client();
  assert.equal(world.counts(), 'a 0, b 4');
  assert.deepEqual(world.log, ['deactivated endpoint a:2379']);
  world.begin('a');
  world.time.advance(RETRY_DELAY_MS);
  assert.deepEqual(world.log, ['deactivated endpoint a:2379', 'activated a:2379']);
  for (let i = 0; i < 4; i++) world.client();
  assert.ok((world.served.get('a')?.length ?? 0) > 2, 'it has its share, and the probe');
});

test('a cluster that comes back is reached at once', () => {
  const world = new World([{ host: 'a' }, { host: 'b' }]);
  world.end('a');
  world.end('b');
  assert.deepEqual(world.client().heard, ['ECONNRESET']);
  world.begin('b');
  assert.deepEqual(world.client().heard, []);
  assert.equal(world.counts(), 'a 0, b 1');
  const [gone, back] = ['deactivated endpoint', 'activated'];
  assert.deepEqual(world.log, [`${gone} a:2379`, `${gone} b:2379`, `${back} b:2379`]);
});

test('while an endpoint is silent the next one is asked', () => {
  const world = new World([{ host: 'a' }, { host: 'b' }]);
  world.silent.add('a');
  world.client();
  assert.equal(world.counts(), 'a 0, b 0');
  world.time.advance(GATEWAY_PATIENCE_MS);
  world.client();
  world.client();
  assert.equal(world.counts(), 'a 0, b 3');
  world.time.advance(CLIENT_CONNECT_TIMEOUT_MS);
  assert.deepEqual(world.log, ['deactivated endpoint a:2379']);
});

test('more clients than the process has descriptors for are sent away', () => {
  const world = new World([{ host: 'a' }], CONNECTIONS_RESERVED + 4);
  const clients = [world.client(), world.client(), world.client()];
  assert.deepEqual(
    clients.map(({ heard }) => heard),
    [[], [], ['ECONNRESET']],
  );
  clients[0]?.connection.reset();
  world.time.settle();
  assert.deepEqual(world.client().heard, []);
});
