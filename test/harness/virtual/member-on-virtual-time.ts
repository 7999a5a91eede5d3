// A whole member below its ports, on virtual time and a disk in memory: what the scenarios start,
// stop and ask. Requests go in as bytes, as the gRPC listener would hand them on.

import { BOOTSTRAPPING } from '../../../src/peer/ports.js';
import assert from 'node:assert/strict';
import { isEtcdError } from '../../../src/base/errors.js';
import { type Logger, loggerTo } from '../../../src/base/log.js';
import type { Disk, Host } from '../../../src/host/host.js';
import { createJobs } from '../../../src/host/jobs.js';
import { MemoryDisk } from '../../../src/host/memory/memory-disk.js';
import { createMemoryPasswords } from '../../../src/sim/world/memory-passwords.js';
import { nodeCompression } from '../../../src/host/node/node-compression.js';
import { createNodeCrypto } from '../../../src/host/node/node-crypto.js';
import { createPrng } from '../../../src/host/prng.js';
import { VirtualTime } from '../../doubles/virtual-time.js';
import { keyValuesOf } from '../../../src/mvcc/response.js';
import type { Answer, Outcome } from '../../../src/server/state/applied.js';
import { type Booted, boot } from '../../../src/server/boot/boot.js';
import { MEMBER_DEFAULTS, type MemberOptions } from '../../../src/config/member-options.js';
import { newMemberMetrics } from '../../../src/server/metrics/metrics.js';
import type { AskPeer, PeerHost, PeerTransport } from '../../../src/peer/ports.js';
import { askNobody, connectNobody } from '../../../src/sim/world/no-peers.js';
import { Server } from '../../../src/server/server.js';
import {
  encodeCompactionRequest,
  encodePutRequest,
  newCompactionRequest,
  newPutRequest,
  newRangeRequest,
} from '../../../src/wire/gen/etcdserverpb.js';
import { RequestKind } from '../../../src/wire/internal-raft-request.js';

export class MemberOnVirtualTime {
  readonly time: VirtualTime;
  readonly disk: Disk;
  readonly lines: string[] = [];
  /** What the clock on the wall says at every look; undefined: it runs with the time. */
  wallUs: number | undefined;
  refusal: string | undefined;
  fatal: Error | undefined;
  isReady = false;
  onReady: () => void = ignore;
  /** The data directory is open, nothing is applied and nobody was talked to. */
  onBooted: (booted: Booted) => void = ignore;
  /** The oldest entry that it could send. */
  logFirstIndex: () => number = () => 0;
  logResidentIndex = (): number => 0;
  server: Server | undefined;
  /** The way to the other members. */
  connectPeers: (host: PeerHost) => PeerTransport = connectNobody;
  askPeer: AskPeer | undefined;
  /** The others have removed it: a process would end now. */
  isRemoved = false;
  isAwaitingBootstrap = false;
  private readonly options: Partial<MemberOptions>;
  private booting: { cancel(): void } | undefined;

  /** `before`: the member whose time (and disk, unless it is another's) it goes on with. */
  constructor(
    options: Partial<MemberOptions> = {},
    before?: { readonly time: VirtualTime; readonly disk?: Disk },
  ) {
    this.options = options;
    this.time = before?.time ?? new VirtualTime();
    this.disk = before?.disk ?? new MemoryDisk(this.time);
  }

  /** Boots and runs until the member serves, or says why it does not. */
  start(): void {
    this.begin();
    this.runUntil(() => this.isReady || this.refusal !== undefined || this.fatal !== undefined);
  }

  begin(): void {
    const host = this.host();
    const log = this.log();
    const options = memberOptions(this.options);
    this.isReady = false;
    this.refusal = undefined;
    this.fatal = undefined;
    const onFatal = (error: Error): void => {
      this.fatal = error;
    };
    const onLogLoaded = (): void => this.server?.logLoaded();
    const askPeer = this.askPeer ?? askNobody(this.time);
    const metrics = newMemberMetrics();
    const ports = { host, log, member: options, metrics, askPeer, onFatal, onLogLoaded };
    const announce = (text: string): void => {
      if (text !== BOOTSTRAPPING) return;
      this.isAwaitingBootstrap = true;
    };
    this.booting = boot({ ...ports, announce }, (refusal, booted) => {
      this.refusal = refusal?.message;
      if (booted === undefined) return;
      this.logFirstIndex = () => booted.raftLog.firstIndex();
      this.logResidentIndex = () => booted.raftLog.residentFirstIndex();
      this.onBooted(booted);
      const { connectPeers } = this;
      const onRemoved = (): void => {
        this.isRemoved = true;
      };
      const peers = { connectPeers, askPeer, onRemoved };
      const ofServer = { host, log, options, ...peers, published: ignore, onFatal };
      this.server = new Server(ofServer, booted);
      this.server.start(() => {
        this.isReady = true;
        this.onReady();
      });
    });
  }

  /** As a signal does while it opens its data directory. */
  cancelStart(): void {
    this.booting?.cancel();
  }

  stop(): void {
    let isStopped = false;
    this.server?.stop(() => {
      isStopped = true;
    });
    this.runUntil(() => isStopped);
  }

  /** Stops without a last commit, as a crash after everything was synced would. */
  abandon(): void {
    const { server } = this;
    server?.fail(new Error('abandoned by the scenario'));
    server?.state.backend.abandon();
    this.time.settle();
  }

  put(key: string, value: string): Outcome {
    const bytes = encodePutRequest(newPutRequest({ key, value: Buffer.from(value) }));
    return this.write(RequestKind.put, bytes);
  }

  compact(revision: number): Outcome {
    const bytes = encodeCompactionRequest(newCompactionRequest({ revision }));
    return this.write(RequestKind.compaction, bytes);
  }

  write(kind: number, bytes: Uint8Array): Outcome {
    return this.awaited((server, answer) => server.write({ kind, bytes }, answer));
  }

  /** Runs until what was begun is answered. */
  awaited(begin: (server: Server, answer: Answer) => unknown): Outcome {
    let outcome: Outcome | undefined;
    begin(this.running(), (answer) => {
      outcome = answer;
    });
    this.runUntil(() => outcome !== undefined);
    return outcome ?? assert.fail('no answer');
  }

  /** A linearizable read of one key; undefined: no such key. */
  get(key: string): string | undefined {
    let answer: string | undefined;
    let isOver = false;
    this.running().read((refusal) => {
      assert.equal(refusal, undefined);
      this.running().state.store.range(newRangeRequest({ key }), (result) => {
        assert.ok(!isEtcdError(result));
        const [kv] = keyValuesOf(result);
        answer = kv === undefined ? undefined : Buffer.from(kv.value).toString();
        isOver = true;
      });
    });
    this.runUntil(() => isOver);
    return answer;
  }

  hash(revision = 0): number {
    let hash: number | undefined;
    this.running().state.store.hashKv(revision, (result) => {
      assert.ok(!isEtcdError(result));
      hash = result.hash;
    });
    this.runUntil(() => hash !== undefined);
    return hash ?? assert.fail('no hash');
  }

  running(): Server {
    return this.server ?? assert.fail('the member does not run');
  }

  runUntil(isDone: () => boolean): void {
    for (let steps = 0; steps < 20_000 && !isDone(); steps++) this.time.advance(1);
    assert.ok(isDone(), `not within 20 s:\n${this.lines.slice(-20).join('\n')}`);
  }

  /** Every port but the network. */
  host(): Host {
    const { time } = this;
    const notHere = (): never => assert.fail('the member below its ports has no network');
    return {
      clock: {
        monotonicUs: () => time.monotonicUs(),
        wallUs: () => this.wallUs ?? time.wallUs(),
      },
      timers: time,
      jobs: createJobs(time, time),
      random: createPrng(this.options.name?.charCodeAt(0) ?? 1),
      disk: this.disk,
      network: { listen: notHere, connect: notHere, resolve: notHere, tlsComplaint: notHere },
      crypto: createNodeCrypto(),
      compression: nodeCompression,
      passwords: createMemoryPasswords(time, createNodeCrypto()),
      limits: { openFilesMax: () => 1024 },
    };
  }

  private log(): Logger {
    return loggerTo((level, message, fields) => {
      this.lines.push(`${level} ${message} ${JSON.stringify(fields, bigints)}`);
    });
  }
}

function memberOptions(options: Partial<MemberOptions>): MemberOptions {
  const peerUrls = ['http://127.0.0.1:2380'];
  return {
    ...MEMBER_DEFAULTS,
    name: 'n1',
    dataDir: '/data',
    advertisePeerUrls: peerUrls,
    advertiseClientUrls: ['http://127.0.0.1:2379'],
    initialCluster: new Map([['n1', peerUrls]]),
    walSegmentBytes: 1_048_576,
    ...options,
  };
}

function bigints(_key: string, value: unknown): unknown {
  return typeof value === 'bigint' ? value.toString(16) : value;
}

/** A member that has booted and serves. */
export function startedMember(
  ...args: ConstructorParameters<typeof MemberOnVirtualTime>
): MemberOnVirtualTime {
  const member = new MemberOnVirtualTime(...args);
  member.start();
  assert.equal(member.refusal, undefined);
  return member;
}

function ignore(): void {}
