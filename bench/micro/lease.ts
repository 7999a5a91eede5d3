// How late the event loop gets with a hundred thousand leases: while they are granted, while twenty
// thousand of them end in one second, when all others are renewed in one go, when all are listed,
// and when a new start gives them their time. Heartbeats must not wait 50 ms for what goes on by
// itself. One renewal costs what is shown for all of them, divided by their number.
//
//   npm run bench -- micro/lease

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { monitorEventLoopDelay, performance } from 'node:perf_hooks';
import { isEtcdError } from '../../src/base/errors.js';
import { silentLogger } from '../../src/base/log.js';
import { createNodeHost } from '../../src/host/node/node-host.js';
import { boot } from '../../src/server/boot/boot.js';
import { MEMBER_DEFAULTS, type MemberOptions } from '../../src/config/member-options.js';
import { newMemberMetrics } from '../../src/server/metrics/metrics.js';
import { askNobody, connectNobody } from '../../src/server/consensus/peers.js';
import { Server } from '../../src/server/server.js';
import {
  encodeLeaseGrantRequest,
  encodePutRequest,
  newPutRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { RequestKind } from '../../src/wire/internal-raft-request.js';

const LEASES = 100_000;
const SHORT = 20_000;
const SHORT_SECONDS = 15;
const AT_ONCE = 1000;

const folder = mkdtempSync(join(tmpdir(), 'lease-bench-'));
const peerUrls = ['http://127.0.0.1:2380'];
const options: MemberOptions = {
  ...MEMBER_DEFAULTS,
  name: 'm1',
  dataDir: join(folder, 'data'),
  advertisePeerUrls: peerUrls,
  advertiseClientUrls: ['http://127.0.0.1:2379'],
  initialCluster: new Map([['m1', peerUrls]]),
};

function fail(error: Error): never {
  throw error;
}

function start(): Promise<Server> {
  const host = createNodeHost({ onFatal: (error) => fail(error as Error) });
  const ports = { host, log: silentLogger, onFatal: fail };
  return new Promise((resolve) => {
    const askPeer = askNobody(host.timers);
    boot(
      {
        ...{ ...ports, member: options, metrics: newMemberMetrics(), askPeer },
        onLogLoaded: () => undefined,
      },
      (refusal, booted) => {
        if (booted === undefined) throw new Error(refusal?.message);
        const nothing = (): void => undefined;
        const peers = { connectPeers: connectNobody, askPeer, onRemoved: nothing };
        const rest = { options, ...peers, published: nothing };
        const server = new Server({ ...ports, ...rest }, booted);
        server.start(() => resolve(server));
      },
    );
  });
}

function write(server: Server, kind: number, bytes: Uint8Array): Promise<void> {
  return new Promise((resolve, reject) => {
    server.write({ kind, bytes }, (outcome) => {
      if (isEtcdError(outcome)) reject(new Error(outcome.message));
      else resolve();
    });
  });
}

/** The long ones first, so that the short ones end together. */
async function grantAll(server: Server): Promise<void> {
  for (let first = 1; first <= LEASES; first += AT_ONCE) {
    const ttl = first > LEASES - SHORT ? SHORT_SECONDS : 3600;
    const ids = Array.from({ length: AT_ONCE }, (_, i) => BigInt(first + i));
    await Promise.all(
      ids.map((id) => write(server, RequestKind.leaseGrant, encodeLeaseGrantRequest({ id, ttl }))),
    );
    const puts = ids.map((lease) => encodePutRequest(newPutRequest({ key: `l/${lease}`, lease })));
    await Promise.all(puts.map((bytes) => write(server, RequestKind.put, bytes)));
  }
}

async function watched(name: string, run: () => unknown): Promise<void> {
  const delay = monitorEventLoopDelay({ resolution: 1 });
  const startMs = performance.now();
  delay.enable();
  await run();
  await pause(20);
  delay.disable();
  const ms = (nanoseconds: number): string => (nanoseconds / 1e6).toFixed(1).padStart(6);
  console.log(
    `${name.padEnd(34)} ${((performance.now() - startMs) / 1000).toFixed(1).padStart(5)} s  ` +
      `loop late: p99 ${ms(delay.percentile(99))} ms, most ${ms(delay.max)} ms`,
  );
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

function renewed(lease: unknown): void {
  if (lease === undefined || isEtcdError(lease)) throw new Error('a lease is gone');
}

const server = await start();
await watched('granting 100,000, a key on each', () => grantAll(server));
const { lessor } = server.state;
await watched('until the first of 20,000 ends', async () => {
  while (lessor.size === LEASES) await pause(10);
});
await watched('until all 20,000 are gone', async () => {
  while (lessor.size > LEASES - SHORT) await pause(10);
});
await watched('renewing the 80,000 others', () => {
  for (let id = 1; id <= LEASES - SHORT; id++) {
    server.leases.ask({ id: BigInt(id), isRenewal: true, isFromPeer: false }, renewed);
  }
});
await watched('all in order', () => lessor.all());
await new Promise<void>((resolve) => server.stop(resolve));
const again = await start();
await watched('the first second of a new start', () => pause(1000));
await new Promise<void>((resolve) => again.stop(resolve));
rmSync(folder, { recursive: true });
process.exit(0);
