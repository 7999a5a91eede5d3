// One member on simulated clock, disk and network, through all its lives: it boots from its drive,
// serves, is stopped, dies, and boots again.
//
// Two seams. 'network': the whole Member as the command line starts it, gRPC over the simulated
// network included. 'direct': the server and its API methods without listeners, requests handed
// over as bytes; a tenth of the events, so most runs use it. Everything below the API is the
// same.
//
// What happens to the drive at the end of a life is decided by whoever owns the member (`gone`).

import { assert } from '../base/assert.js';
import { Code } from '../base/errors.js';
import { type LogFields, type Logger, type LogLevel, loggerTo } from '../base/log.js';
import { peerRoutes } from '../api/http/http.js';
import { utf8 } from '../base/bytes.js';
import { registerMethods } from '../api/services.js';
import { Member } from '../embed/member.js';
import type { Host } from '../host/host.js';
import type { Publication } from '../mvcc/answers.js';
import { type AskPeer, BOOTSTRAPPING, type PeerHost, type PeerTransport } from '../peer/ports.js';
import type { HttpExchange } from '../rpc/http/http-exchange.js';
import { GrpcMethods } from '../rpc/server-call.js';
import { type Booted, boot } from '../server/boot/boot.js';
import type { MemberOptions } from '../config/member-options.js';
import { newMemberMetrics } from '../server/metrics/metrics.js';
import { askNobody, connectNobody } from './world/no-peers.js';
import { Server } from '../server/server.js';
import { decodeWatchResponse } from '../wire/gen/etcdserverpb.js';
import { checkCheckpoint } from './checkers/checkpoint-checker.js';
import type { MemberView } from './checkers/checkers.js';
import { type AskedCall, DirectCall, type DirectAnswer } from './world/direct-call.js';
import { DirectStream } from './world/direct-stream.js';
import type { DiskFaults } from './world/disk-faults.js';
import type { DiskLatency } from './world/disk-latency.js';
import type { SimDrive } from './world/sim-drive.js';
import { SimHost } from './world/sim-host.js';
import type { SimNetwork } from './world/sim-network.js';
import type { StillClocks } from './world/still-clocks.js';
import { EventKind, type World } from './world/world.js';

export type Seam = 'direct' | 'network';

/** Why a life ended. */
export type Gone =
  | { readonly kind: 'crashed' }
  | { readonly kind: 'stopped' }
  /** It did not start. */
  | { readonly kind: 'refused'; readonly message: string }
  /** It stopped itself: a disk failed. */
  | { readonly kind: 'stopped itself'; readonly message: string }
  /** An exception: a bug, or a violation that a checker found. */
  | { readonly kind: 'failed'; readonly error: unknown };

/** Faults that a test builds in to see a checker find them. */
export interface Sabotage {
  readonly host?: (host: Host) => Host;
  /** Direct seam only. */
  readonly booted?: (booted: Booted) => void;
  /** At the end of each life, when the drive shows what is left. */
  readonly drive?: (drive: SimDrive) => void;
  /** Direct seam only: what the client gets in place of the answer. */
  readonly answer?: (path: string, answer: DirectAnswer) => DirectAnswer;
}

export interface SimulatedMemberOptions {
  readonly world: World;
  readonly network: SimNetwork;
  readonly drive: SimDrive;
  readonly seam: Seam;
  /** Stands for the member in the trace. */
  readonly number: number;
  /** What others reach it by. */
  readonly hostName: string;
  readonly clientPort: number;
  readonly peerPort: number;
  readonly member: MemberOptions;
  readonly diskFaults: DiskFaults;
  readonly diskLatency: DiskLatency;
  readonly sabotage: Sabotage;
  readonly events: MemberEvents;
  /** Over the network seam clients may use the direct one all the same. */
  readonly isCalledDirectly?: boolean;
  /** --enable-v2 (network seam only). */
  readonly hasV2?: boolean;
  /** The member of another release (network seam only). */
  readonly release?: typeof Member | undefined;
  /** The way to the other members (direct seam only); not given: there are none. */
  readonly connectPeers?: (host: SimHost, peerHost: PeerHost) => PeerTransport;
  readonly askPeer?: (host: SimHost) => AskPeer;
  /** How much faster than the world its clocks run, in millionths. */
  readonly driftPpm?: number;
  readonly stillClocks?: StillClocks | undefined;
}

export interface MemberEvents {
  log(level: LogLevel, message: string, fields: LogFields): void;
  /** Its parts are there, and do nothing yet (direct seam only). */
  booted?(booted: Booted): void;
  /** The drive was read; nothing is applied yet. */
  restored(view: MemberView): void;
  published(publication: Publication, view: MemberView): void;
  /** Clients are answered from now on. */
  ready(): void;
  /** An answer leaves, or the first message of a watch (direct seam only). */
  answered(answer: DirectAnswer, call: AskedCall, view: MemberView): void;
  /** A later message of a watch leaves (direct seam only). */
  streamed?(message: Uint8Array, call: AskedCall, view: MemberView): void;
  gone(gone: Gone, view: MemberView | undefined): void;
}

/** Said in `start`, when the drive was read and nothing is applied. */
const RESTORED_LINE = 'starting etcd server';
const KEEPALIVE = { minTimeMs: 5000, intervalMs: 7_200_000, timeoutMs: 20_000 };
const STREAMS_MAX = 1000;

export const RESTARTS_FOR_REPAIR = 'it restarts for a repair';

export class SimulatedMember {
  /** Lives so far. */
  boots = 0;
  private options: SimulatedMemberOptions;
  private life: Life | undefined;

  constructor(options: SimulatedMemberOptions) {
    this.options = options;
  }

  get isRunning(): boolean {
    return this.life !== undefined;
  }

  get isServing(): boolean {
    return this.life?.isReady === true;
  }

  /** Changes the flags of its later starts. */
  reconfigure(changes: Partial<MemberOptions>): void {
    this.options = { ...this.options, member: { ...this.options.member, ...changes } };
  }

  /** Boots from the drive as it is. */
  start(): void {
    assert(this.life === undefined, 'a member has one life at a time');
    this.boots++;
    const life: Life = new Life(this.options, this.boots, (gone, view) => {
      if (this.life === life) this.life = undefined;
      this.options.events.gone(gone, view);
    });
    this.life = life;
    life.start();
  }

  /** Power loss, or SIGKILL: nothing of this life runs any more. */
  crash(): void {
    this.life?.crash();
  }

  /** SIGTERM; `gone` tells when it is over. */
  stop(): void {
    this.life?.stop();
  }

  /** Its thread stands still: a long collection, a stopped machine. */
  stall(durationUs: number): void {
    this.life?.stall(durationUs);
  }

  stepWallClock(stepUs: number): void {
    this.life?.stepWallClock(stepUs);
  }

  /**
   * A call over the direct seam. `answered` runs at most once, in the moment in which the answer
   * leaves; never, if the member dies. undefined: it does not serve.
   */
  call(
    request: DirectCallOptions,
    answered: (answer: DirectAnswer) => void,
  ): DirectRequest | undefined {
    return this.life?.call(request, answered);
  }

  /** Another member asks (direct seam only); one without a server says nothing. */
  answerPeer(exchange: HttpExchange): void {
    this.life?.answerPeer(exchange);
  }

  /** A stream over the direct seam; undefined: it does not serve, or not over this seam. */
  stream(path: string, token?: string): MemberStream | undefined {
    return this.life?.stream(path, token);
  }
}

/** The client's end of a stream. */
export interface MemberStream {
  /** False: the stream has ended, or the member is gone. */
  isOpen(): boolean;
  request(bytes: Uint8Array): void;
  /** Messages that have come since; those of a member that is gone are still there. */
  take(): Uint8Array[];
  cancel(): void;
}

interface DirectCallOptions {
  readonly path: string;
  readonly bytes: Uint8Array;
  readonly timeoutMs: number;
  readonly token?: string | undefined;
}

/** A call under way on the direct seam. */
export interface DirectRequest {
  /** The client is gone or tired. */
  cancel(): void;
}

/** From one boot to its end. */
class Life {
  isReady = false;
  private readonly options: SimulatedMemberOptions;
  private readonly host: SimHost;
  private readonly ports: Host;
  private readonly log: Logger;
  private readonly methods = new GrpcMethods();
  private member: Member | undefined;
  private booting: { cancel(): void } | undefined;
  private directServer: Server | undefined;
  /** What the boot has announced to peers. */
  private startingText: string | undefined;
  private isStopping = false;
  private gone: Gone = { kind: 'crashed' };

  constructor(
    options: SimulatedMemberOptions,
    number: number,
    ended: (gone: Gone, view: MemberView | undefined) => void,
  ) {
    this.options = options;
    const { world, sabotage } = options;
    this.host = new SimHost({
      world,
      number: options.number,
      boot: number,
      drive: options.drive,
      ...(options.driftPpm !== undefined && { driftPpm: options.driftPpm }),
      ...(options.stillClocks && { wallStillUs: options.stillClocks.begin(options.number) }),
      network: (host) => options.network.attach(options.hostName, host),
      diskFaults: options.diskFaults,
      diskLatency: options.diskLatency,
      onFatal: (error) => {
        this.gone = { kind: 'failed', error };
      },
      // The cause is known when the event that ended it is over.
      onCrash: () => {
        this.isReady = false;
        world.after(0, () => ended(this.gone, this.view()));
      },
    });
    this.ports = sabotage.host?.(this.host) ?? this.host;
    this.log = loggerTo((level, message, fields) => {
      options.events.log(level, message, fields);
      const view = message === RESTORED_LINE ? this.view() : undefined;
      if (view !== undefined) options.events.restored(view);
    });
  }

  start(): void {
    this.host.deliver(EventKind.boot, () => {
      if (this.options.seam === 'direct') this.bootServer();
      else this.bootMember();
    });
  }

  crash(): void {
    this.host.crash();
  }

  stall(durationUs: number): void {
    this.host.bill(durationUs);
  }

  stepWallClock(stepUs: number): void {
    this.host.wallStepUs += stepUs;
  }

  stop(): void {
    if (this.isStopping) return;
    this.isStopping = true;
    this.isReady = false;
    this.host.deliver(EventKind.boot, () => {
      const stopped = (): void => this.end({ kind: 'stopped' });
      if (this.member !== undefined) this.member.stop(stopped);
      else if (this.directServer !== undefined) this.directServer.stop(stopped);
      else {
        this.booting?.cancel();
        stopped();
      }
    });
  }

  /** Who calls directly does not see the listener close, when the member stops by itself. */
  private get isAnswering(): boolean {
    const server = this.directServer ?? this.member?.server;
    return this.isReady && server?.isRunning() === true;
  }

  call(
    request: DirectCallOptions,
    answered: (answer: DirectAnswer) => void,
  ): DirectRequest | undefined {
    const method = this.methods.find(request.path);
    if (!this.isAnswering || method === undefined) return undefined;
    const { sabotage } = this.options;
    const deadlineUs = this.host.clock.monotonicUs() + request.timeoutMs * 1000;
    const { path, bytes } = request;
    const asked = this.asked(request);
    const call = new DirectCall(asked, deadlineUs, (answer) => {
      this.answered(answer, asked);
      answered(sabotage.answer?.(path, answer) ?? answer);
    });
    this.host.deliver(EventKind.network, () => method.run(call, bytes));
    return { cancel: () => this.host.deliver(EventKind.network, () => call.cancel('canceled')) };
  }

  private asked({ path, bytes, token }: Omit<DirectCallOptions, 'timeoutMs'>): AskedCall {
    return { path, bytes, token, arrivedIndex: this.view()?.appliedIndex() ?? 0 };
  }

  private answered(answer: DirectAnswer, call: AskedCall): void {
    const view = this.view();
    assert(view !== undefined, 'a server answers');
    this.options.events.answered(answer, call, view);
  }

  stream(path: string, token: string | undefined): MemberStream | undefined {
    const method = this.methods.find(path);
    if (!this.isAnswering || method?.kind !== 'stream') return undefined;
    let asked: AskedCall | undefined;
    const stream = new DirectStream(path, token, (bytes, message) => {
      const view = this.view();
      if (asked === undefined) {
        asked = this.asked({ path, bytes, token });
        this.answered(watchAnswer(message), asked);
      } else if (view !== undefined) this.options.events.streamed?.(message, asked, view);
    });
    const deliver = (run: () => void): void => this.host.deliver(EventKind.network, run);
    deliver(() => method.run(stream));
    return {
      isOpen: () => this.isReady && !stream.isOver(),
      request: (bytes) => deliver(() => stream.request(bytes)),
      take: () => {
        const taken = stream.take();
        deliver(() => stream.drained());
        return taken;
      },
      cancel: () => deliver(() => stream.cancel()),
    };
  }

  answerPeer(exchange: HttpExchange): void {
    const { directServer, startingText } = this;
    if (directServer !== undefined)
      this.host.deliver(EventKind.network, () => peerRoutes(directServer).answer(exchange));
    else if (startingText === BOOTSTRAPPING)
      this.host.deliver(EventKind.network, () => exchange.respond(503, [], utf8(startingText)));
  }

  private bootServer(): void {
    const { member, sabotage, events } = this.options;
    const { ports: host, log } = this;
    const onFatal = (error: Error): void => {
      if (this.directServer === undefined) this.refuse(error.message);
      else this.directServer.fail(error);
    };
    const onLogLoaded = (): void => this.directServer?.logLoaded();
    const askPeer = this.options.askPeer?.(this.host) ?? askNobody(host.timers);
    const metrics = newMemberMetrics();
    const announce = (text: string): void => {
      this.startingText = text;
    };
    const ports = { host, log, member, metrics, askPeer, announce, onFatal, onLogLoaded };
    this.booting = boot(ports, (refusal, booted) => {
      this.booting = undefined;
      if (refusal !== undefined) this.refuse(refusal.message);
      if (booted === undefined) return;
      checkCheckpoint(this.options.drive, booted);
      sabotage.booted?.(booted);
      events.booted?.(booted);
      const server = new Server(
        {
          host,
          log,
          options: member,
          connectPeers: (peerHost) =>
            this.options.connectPeers?.(this.host, peerHost) ?? connectNobody(),
          askPeer,
          published: (publication) => this.published(publication),
          onFatal: (error) => this.stoppedItself(error),
          onRemoved: () => this.stop(),
        },
        booted,
      );
      this.directServer = server;
      registerMethods(this.methods, server);
      server.start(() => {
        this.isReady = !this.isStopping;
        if (this.isReady) events.ready();
      });
    });
  }

  private bootMember(): void {
    const { hostName, clientPort, peerPort, member, events, release = Member } = this.options;
    const address = (port: number) => ({ kind: 'tcp', host: hostName, port }) as const;
    this.member = new release({
      host: this.ports,
      log: this.log,
      options: member,
      listener: {
        clientAddresses: [address(clientPort)],
        peerAddresses: [address(peerPort)],
        concurrentStreamsMax: STREAMS_MAX,
        keepalive: KEEPALIVE,
        http: { hasV2: this.options.hasV2 === true },
      },
      ready: () => {
        const server = this.member?.server;
        if (this.options.isCalledDirectly && server) registerMethods(this.methods, server);
        this.isReady = true;
        events.ready();
      },
      failed: (message) => this.refuse(message),
      fatal: (error) => this.stoppedItself(error),
      restart: () => this.end({ kind: 'stopped itself', message: RESTARTS_FOR_REPAIR }),
      removed: () => this.end({ kind: 'stopped' }),
      published: (publication) => this.published(publication),
    });
    this.member.start();
  }

  private published(publication: Publication): void {
    const view = this.view();
    assert(view !== undefined, 'a server publishes');
    this.options.events.published(publication, view);
  }

  private refuse(message: string): void {
    this.end({ kind: 'refused', message });
  }

  private stoppedItself(error: Error): void {
    this.end({ kind: 'stopped itself', message: error.message });
  }

  /** The process exits. */
  private end(gone: Gone): void {
    this.gone = gone;
    this.host.crash();
  }

  private view(): MemberView | undefined {
    const server = this.directServer ?? this.member?.server;
    if (server === undefined) return undefined;
    return {
      appliedIndex: () => server.appliedIndex,
      consistentIndex: () => server.state.backend.consistentIndex(),
      durableConsistentIndex: () => server.state.backend.durableConsistentIndex(),
      currentRevision: () => server.state.store.currentRevision,
      authRevision: () => server.state.auth.revision,
      backend: () => server.state.backend,
      metricsPage: () => server.metrics.registry.page(),
      isLeader: () => server.isLeader(),
    };
  }
}

/** What the first message of a watch would be as the answer of a call. */
function watchAnswer(bytes: Uint8Array): DirectAnswer {
  const { created, canceled, cancelReason } = decodeWatchResponse(bytes);
  if (!created || !canceled) return { code: Code.ok, message: '', bytes };
  return { code: Code.unknown, message: cancelReason.replace(/^.* desc = /, ''), bytes };
}
