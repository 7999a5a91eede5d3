// Three whole members that talk over their real peer ports, on a network in memory and virtual
// time: every byte between them is written and read by the real streams, while the network delays
// and breaks them. SEED repeats a run.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '../../src/base/log.js';
import { isEtcdError } from '../../src/base/errors.js';
import { Member } from '../../src/embed/member.js';
import type { Host } from '../../src/host/host.js';
import { createJobs } from '../../src/host/jobs.js';
import { MemoryDisk } from '../../src/host/memory/memory-disk.js';
import { createMemoryPasswords } from '../../src/sim/world/memory-passwords.js';
import { nodeCompression } from '../../src/host/node/node-compression.js';
import { createNodeCrypto } from '../../src/host/node/node-crypto.js';
import { createPrng } from '../../src/host/prng.js';
import { VirtualTime } from '../doubles/virtual-time.js';
import { MEMBER_DEFAULTS } from '../../src/config/member-options.js';
import type { Server } from '../../src/server/server.js';
import {
  encodeLeaseGrantRequest,
  encodePutRequest,
  newPutRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { RequestKind } from '../../src/wire/internal-raft-request.js';
import { SlowNetwork } from '../doubles/slow-network.js';
import { SEED } from '../harness/run-settings.js';

const NAMES = ['a', 'b', 'c'];
const PUTS = 300;

class Cluster {
  readonly time = new VirtualTime();
  readonly random = createPrng(SEED);
  readonly slow = new SlowNetwork(this.time, () => this.random.below(4));
  readonly members: readonly Member[];
  private readyCount = 0;

  constructor() {
    this.members = NAMES.map((name) => this.member(name));
    for (const member of this.members) member.start();
    this.runUntil(() => this.readyCount === NAMES.length);
  }

  private member(name: string): Member {
    const initialCluster = new Map(NAMES.map((one) => [one, [`http://${one}:2380`]]));
    return new Member({
      host: this.host(),
      log: silentLogger,
      options: {
        ...MEMBER_DEFAULTS,
        ...{ name, dataDir: '/data', walSegmentBytes: 1_048_576, initialCluster },
        advertisePeerUrls: [`http://${name}:2380`],
        advertiseClientUrls: [`http://${name}:2379`],
      },
      listener: {
        clientAddresses: [{ kind: 'tcp', host: name, port: 2379 }],
        peerAddresses: [{ kind: 'tcp', host: name, port: 2380 }],
        concurrentStreamsMax: 2 ** 32 - 1,
        keepalive: { minTimeMs: 5000, intervalMs: 7_200_000, timeoutMs: 20_000 },
      },
      ready: () => {
        this.readyCount += 1;
      },
      failed: (message) => assert.fail(message),
      fatal: (error) => assert.fail(error),
      removed: () => assert.fail('nobody was removed'),
    });
  }

  private host(): Host {
    const { time } = this;
    return {
      clock: time,
      timers: time,
      jobs: createJobs(time, time),
      random: createPrng(this.random.u32()),
      disk: new MemoryDisk(time),
      network: this.slow.network,
      crypto: createNodeCrypto(),
      compression: nodeCompression,
      passwords: createMemoryPasswords(time, createNodeCrypto()),
      limits: { openFilesMax: () => 1024 },
    };
  }

  runUntil(isDone: () => boolean): void {
    for (let ms = 0; ms < 60_000 && !isDone(); ms++) this.time.advance(1);
    assert.ok(isDone(), `not within a minute (SEED=${SEED})`);
  }

  server(at: number): Server {
    return this.members[at]?.server ?? assert.fail(`no member ${at}`);
  }

  write(server: Server, kind: number, bytes: Uint8Array): void {
    let isDone = false;
    server.write({ kind, bytes }, (outcome) => {
      assert.ok(!isEtcdError(outcome));
      isDone = true;
    });
    this.runUntil(() => isDone);
  }

  stop(): void {
    for (const member of this.members) member.stop(() => undefined);
    this.time.advance(20_000);
  }

  hashOf(server: Server): number {
    const hashes: number[] = [];
    server.read((refusal) => {
      assert.equal(refusal, undefined);
      server.state.store.hashKv(0, (result) => {
        assert.ok(!isEtcdError(result));
        hashes.push(result.hash);
      });
    });
    this.runUntil(() => hashes.length > 0);
    return hashes[0] ?? assert.fail();
  }
}

test(`three members over delayed and broken connections (SEED=${SEED})`, () => {
  const cluster = new Cluster();
  const { random, time } = cluster;
  let answered = 0;
  const acknowledged = new Set<string>();
  for (let i = 0; i < PUTS; i++) {
    const key = `k${i}`;
    const value = new Uint8Array(1 + random.below(20_000));
    const bytes = encodePutRequest(newPutRequest({ key, value }));
    cluster
      .server(random.below(NAMES.length))
      .write({ kind: RequestKind.put, bytes }, (outcome) => {
        answered += 1;
        if (outcome.kind === 'put') acknowledged.add(key);
      });
    time.advance(random.below(20));
    if (random.below(20) === 0) cluster.slow.reset(NAMES[random.below(NAMES.length)] ?? '');
  }
  cluster.runUntil(() => answered === PUTS);
  assert.ok(acknowledged.size > PUTS / 2, `only ${acknowledged.size} of ${PUTS} puts`);
  const hashes = cluster.members.map((_, at) => cluster.hashOf(cluster.server(at)));
  assert.equal(new Set(hashes).size, 1, hashes.join());
  cluster.stop();
});

test('a member that does not lead names all keys of a lease, however many', () => {
  const cluster = new Cluster();
  const servers = cluster.members.map((_, at) => cluster.server(at));
  const follower = servers.find((server) => !server.isLeader()) ?? assert.fail();
  cluster.write(follower, RequestKind.leaseGrant, encodeLeaseGrantRequest({ id: 7n, ttl: 60 }));
  const keys = ['a', 'b', 'c'].map((letter) => letter.repeat(500_000));
  for (const key of keys) {
    const bytes = encodePutRequest(newPutRequest({ key, lease: 7n }));
    cluster.write(follower, RequestKind.put, bytes);
  }
  let named: readonly string[] | undefined;
  const asked = { id: 7n, isRenewal: false, isFromPeer: false, wantsKeys: true };
  follower.leases.ask(asked, (lease) => {
    assert.ok(lease !== undefined && !isEtcdError(lease));
    named = [...lease.keys()];
  });
  cluster.runUntil(() => named !== undefined);
  assert.deepEqual(named?.toSorted(), keys);
  cluster.stop();
});

test(`a leader that stops takes no request of the others along (SEED=${SEED})`, () => {
  const cluster = new Cluster();
  // Until the members have their streams: single posts are few at a time.
  cluster.time.advance(1000);
  const leader = cluster.members.find((member) => member.server?.isLeader()) ?? assert.fail();
  const others = cluster.members.filter((member) => member !== leader);
  const answers: string[] = [];
  let isStopped = false;
  leader.stop(() => {
    isStopped = true;
  });
  for (let ms = 0; ms < 300; ms++) {
    for (const { server } of others) {
      const bytes = encodePutRequest(newPutRequest({ key: 'k' }));
      server?.write({ kind: RequestKind.put, bytes }, (outcome) =>
        answers.push(
          outcome.kind === 'etcd-error' ? `${outcome.message}, asked at ${ms}` : outcome.kind,
        ),
      );
    }
    cluster.time.advance(1);
  }
  cluster.runUntil(() => answers.length === 600);
  assert.deepEqual(new Set(answers), new Set(['put']));
  assert.ok(isStopped);
  for (const member of others) member.stop(() => undefined);
  cluster.time.advance(20_000);
});
