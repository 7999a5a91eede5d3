// Members of nothing but the way between them: the real transport and peer port, on a network in
// memory and virtual time, with a server side that only writes down what it is told.

import assert from 'node:assert/strict';
import { type Logger, loggerTo } from '../../src/base/log.js';
import { Registry } from '../../src/base/metrics.js';
import { VirtualTime } from './virtual-time.js';
import { peerMetrics } from '../../src/peer/metrics.js';
import type { PeerAddress, PeerHost, PeerTransport, SnapshotTarget } from '../../src/peer/ports.js';
import { RaftHttp } from '../../src/peer/raft-http.js';
import { HttpServer } from '../../src/rpc/http/http-server.js';
import { listenPort, type Port, type PortTls } from '../../src/rpc/port-sharing.js';
import type { Message } from '../../src/wire/gen/raftpb.js';
import { serverKeyPem, serverPem } from '../harness/certificates.js';
import { metricValues } from './metric-values.js';
import { SlowNetwork } from './slow-network.js';

/** What each event on the network takes. */
const DELAY_MS = 1;
const CLUSTER = 0xc1n;

export class PeerWorld {
  readonly time = new VirtualTime();
  private readonly slow = new SlowNetwork(this.time, () => DELAY_MS);
  readonly network = this.slow.network;
  readonly connections = this.slow.connections;

  member(id: bigint, scheme: 'http' | 'https' = 'http'): PeerMember {
    return new PeerMember(this, id, scheme);
  }

  /** Every connection to this member breaks. */
  reset(member: PeerMember): void {
    this.slow.reset(member.name);
  }

  runUntil(isDone: () => boolean, limitMs = 20_000): void {
    for (let ms = 0; ms < limitMs && !isDone(); ms++) this.time.advance(1);
    assert.ok(isDone(), `not within ${limitMs} ms`);
  }
}

export class PeerMember implements PeerHost {
  readonly localId: bigint;
  clusterId = CLUSTER;
  readonly name: string;
  readonly lines: string[] = [];
  private readonly registry = new Registry();
  readonly received: Message[] = [];
  readonly unreachable: bigint[] = [];
  readonly removed = new Set<bigint>();
  removals = 0;
  /** Of the time of this world. */
  wallAheadUs = 0;
  /** What `receive` says. */
  complaint: string | undefined;
  takeSnapshot: (message: Message) => SnapshotTarget | string = () => 'not wanted';
  readonly raftHttp: RaftHttp;
  readonly transport: PeerTransport;
  readonly http: HttpServer;
  /** With TLS: why it lets nobody in; and how often it has said so. */
  refusal: string | undefined;
  refusals = 0;
  private readonly scheme: 'http' | 'https';
  private port: Port | undefined;

  constructor(world: PeerWorld, id: bigint, scheme: 'http' | 'https', name = `m${id}`) {
    const { time, network } = world;
    this.localId = id;
    this.scheme = scheme;
    this.name = name;
    const clock = {
      monotonicUs: () => time.monotonicUs(),
      wallUs: () => time.wallUs() + this.wallAheadUs,
    };
    this.raftHttp = new RaftHttp({
      host: { clock, timers: time, network },
      log: this.log(),
      metrics: peerMetrics(this.registry),
      advertisePeerUrls: [this.url],
      connectTimeoutMs: 2000,
      silence: { readMs: 5000, writeMs: 5000 },
      queueBytesMax: 8_000_000,
      localHost: undefined,
      tls: (serverName) => ({ serverName, skipVerification: true, alpn: [] }),
    });
    this.http = new HttpServer({
      clock: time,
      timers: time,
      headerTimeoutMs: 5000,
      handle: (exchange) => {
        if (!this.raftHttp.handle(exchange)) exchange.abort();
      },
    });
    const port = { network, clock: time, timers: time, grpc: undefined, http: this.http };
    const tls = scheme === 'https' ? this.tls() : undefined;
    const options = { ...port, plain: tls === undefined, tls, connectionsMax: 1000 };
    listenPort(options, { kind: 'tcp', host: this.name, port: 2380 }, (error, opened) => {
      assert.ifError(error);
      this.port = opened;
    });
    this.transport = this.raftHttp.connect(this);
  }

  get url(): string {
    return `${this.scheme}://${this.name}:2380`;
  }

  get address(): PeerAddress {
    return { id: this.localId, peerUrls: [this.url] };
  }

  meet(...others: readonly PeerMember[]): void {
    this.transport.setPeers(others.map((other) => other.address));
  }

  /** Of one series on its page of metrics, without the prefix `etcd_network_`. */
  figure(series: string): number | undefined {
    return metricValues(this.registry.page()).get(`etcd_network_${series}`);
  }

  /** As the end of its process. */
  close(): void {
    this.port?.close();
    this.transport.stop();
    this.raftHttp.close();
    this.http.close();
  }

  receive(message: Message): string | undefined {
    if (this.complaint === undefined) this.received.push(message);
    return this.complaint;
  }

  receiveSnapshot(message: Message): SnapshotTarget | string {
    return this.takeSnapshot(message);
  }

  reportUnreachable(id: bigint): void {
    this.unreachable.push(id);
  }

  isRemoved(id: bigint): boolean {
    return this.removed.has(id);
  }

  onRemoved(): void {
    this.removals += 1;
  }

  private tls(): PortTls {
    const identity = { certificatePem: serverPem, keyPem: serverKeyPem };
    return {
      options: () => ({ ...identity, requireClientCertificate: false, alpn: ['http/1.1'] }),
      judge: (_peer, done) => done(this.refusal),
      refused: () => {
        this.refusals += 1;
      },
    };
  }

  private log(): Logger {
    return loggerTo((level, message, fields) => {
      this.lines.push(`${level} ${message} ${JSON.stringify(fields)}`);
    });
  }
}
