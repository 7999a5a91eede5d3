// The client's core against a whole member, both in this process on virtual time, a network in
// memory and one disk: the member can be killed and started again, seconds pass at once, and a run
// is the same each time.

import assert from 'node:assert/strict';
import { silentLogger } from '../../../src/base/log.js';
import { Connection } from '../../../src/client/transport/connection.js';
import { callWith } from '../../../src/client/calls/call-port.js';
import { parseEndpoint } from '../../../src/client/calls/endpoint.js';
import { kvMethods, leaseMethods } from '../../../src/wire/gen/methods.js';
import type { UnaryMethod } from '../../../src/wire/method.js';
import { Member } from '../../../src/embed/member.js';
import type { Host, Timers } from '../../../src/host/host.js';
import { createJobs } from '../../../src/host/jobs.js';
import { MemoryDisk } from '../../../src/host/memory/memory-disk.js';
import { MemoryNetwork } from '../../doubles/memory-network.js';
import { createMemoryPasswords } from '../../../src/sim/world/memory-passwords.js';
import { nodeCompression } from '../../../src/host/node/node-compression.js';
import { createNodeCrypto } from '../../../src/host/node/node-crypto.js';
import { createPrng } from '../../../src/host/prng.js';
import { VirtualTime } from '../../doubles/virtual-time.js';
import { MEMBER_DEFAULTS } from '../../../src/config/member-options.js';

const PEER_URLS = ['http://127.0.0.1:2380'];

export function figureOn(page: string, name: string): number {
  const line = page.split('\n').find((one) => one.startsWith(`${name} `));
  return Number(line?.slice(name.length) ?? Number.NaN);
}

export class ClientAndMember {
  readonly time = new VirtualTime();
  readonly connection: Connection;
  readonly host: Host;
  private member: Member | undefined;
  private isReady = false;
  /** How many members there have been. */
  private lives = 0;

  constructor() {
    const { time } = this;
    this.host = {
      clock: time,
      timers: time,
      jobs: createJobs(time, time),
      random: createPrng(1),
      disk: new MemoryDisk(time),
      network: new MemoryNetwork(time),
      crypto: createNodeCrypto(),
      compression: nodeCompression,
      passwords: createMemoryPasswords(time, createNodeCrypto()),
      limits: { openFilesMax: () => 1024 },
    };
    this.connection = new Connection({
      host: this.host,
      endpoints: [parseEndpoint('127.0.0.1:2379', undefined) ?? assert.fail()],
      connectTimeoutMs: 1000,
      receiveBytesMax: 100_000_000,
      keepalive: undefined,
      account: undefined,
    });
    this.start();
  }

  start(): void {
    this.isReady = false;
    this.member = new Member({
      host: { ...this.host, timers: this.mortalTimers() },
      log: silentLogger,
      options: {
        ...MEMBER_DEFAULTS,
        ...{ name: 'n1', dataDir: '/data', walSegmentBytes: 1_048_576 },
        advertisePeerUrls: PEER_URLS,
        advertiseClientUrls: ['http://127.0.0.1:2379'],
        initialCluster: new Map([['n1', PEER_URLS]]),
      },
      listener: {
        clientAddresses: [{ kind: 'tcp', host: '127.0.0.1', port: 2379 }],
        peerAddresses: [{ kind: 'tcp', host: '127.0.0.1', port: 2380 }],
        concurrentStreamsMax: 2 ** 32 - 1,
        keepalive: { minTimeMs: 5000, intervalMs: 7_200_000, timeoutMs: 20_000 },
      },
      ready: () => {
        this.isReady = true;
      },
      failed: (message) => assert.fail(message),
      fatal: () => undefined,
      removed: () => undefined,
    });
    this.member.start();
    this.runUntil(() => this.isReady);
  }

  stop(done: () => void): void {
    this.member?.stop(done);
  }

  /** As by kill -9 after the last sync: connections break, nothing is said or written any more. */
  kill(): void {
    const { server } = this.member ?? {};
    this.member?.crash(new Error('killed by the scenario'));
    server?.state.backend.abandon();
    this.time.settle();
    this.lives += 1;
  }

  /** They end with the member: a dead one would write zeros into the log of the next. */
  private mortalTimers(): Timers {
    const { time, lives } = this;
    const alive = (run: () => void) => () => {
      if (lives === this.lives) run();
    };
    return {
      after: (delayMs, run) => time.after(delayMs, alive(run)),
      endOfTurn: (run) => time.endOfTurn(alive(run)),
    };
  }

  /** What the member counts, as on its page of metrics. */
  figure(name: string): number {
    return figureOn(this.member?.server?.metrics.registry.page() ?? '', name);
  }

  runUntil(isDone: () => boolean, limitMs = 20_000): void {
    for (let ms = 0; ms < limitMs && !isDone(); ms++) this.time.advance(1);
    assert.ok(isDone(), `not within ${limitMs} ms`);
  }

  call<Q, A>(method: UnaryMethod<Q, A>, request: Partial<Q>): A {
    const answers: A[] = [];
    const bytes = method.encode(method.create(request));
    callWith(this.connection, method, bytes, {}, method.decode, (status, answer) => {
      answers.push(answer ?? assert.fail(status.message));
    });
    this.runUntil(() => answers.length > 0);
    return answers[0] ?? assert.fail();
  }

  /** The revision that holds it. */
  put(key: string, value: string, lease = 0n): number {
    const answer = this.call(kvMethods.put, { key, lease, value: Buffer.from(value) });
    return answer.header?.revision ?? 0;
  }

  keys(prefix: string): string[] {
    const range = { key: prefix, rangeEnd: `${prefix}\xff` };
    return this.call(kvMethods.range, range).kvs.map(({ key }) => key);
  }

  grant(ttlSeconds: number): bigint {
    return this.call(leaseMethods.leaseGrant, { ttl: ttlSeconds }).id;
  }
}
