// One whole member on one host: ports, boot, server, in the order that leaves nothing half open.
//
//   open ports (held) → boot the data directory → answer peers → join → ready: answer clients
//
// The command line, an embedding program and the simulator all start members through this class;
// they differ in the host that they give it. Everything ends in exactly one of the events `failed`
// (did not start), `fatal` (a disk failed), `restart` (for a repair), `removed` (by the others) or the
// callback of `stop`.

import { CONNECTIONS_RESERVED } from '../base/limits.js';
import type { Logger } from '../base/log.js';
import type { Registry } from '../base/metrics.js';
import { Listener, type ListenerOptions } from '../api/listener.js';
import { sampleState } from '../api/http/state-metrics.js';
import { requestTimeoutMs } from '../config/member-options.js';
import type { Host } from '../host/host.js';
import type { Publication } from '../mvcc/answers.js';
import type { Booted, BootOptions } from '../server/boot/boot.js';
import { damageAdvice } from '../server/repair/advice.js';
import { watchLoneRestore } from '../server/boot/lone-restore-watch.js';
import { RepairingBoot } from '../server/repair/repairing-boot.js';
import { DataDamage, unreadablePart } from '../storage/data-damage.js';
import { dataDirPaths } from '../storage/datadir.js';
import { storeDamageVerdict } from '../storage/verdict-file.js';
import type { MemberOptions } from '../config/member-options.js';
import { newMemberMetrics } from '../server/metrics/metrics.js';
import { localHostOf } from '../peer/peer-url.js';
import { DialingPeers } from '../peer/dialing-peers.js';
import { RaftHttp } from '../peer/raft-http.js';
import type { GrpcServer } from '../rpc/grpc/grpc-server.js';
import { ExpiryMonitor, type MonitoredSide } from '../rpc/tls/expiry-monitor.js';
import { removesAllPeers } from '../server/consensus/committed-removals.js';
import { Server } from '../server/server.js';
import { BackupError } from '../host/object-store.js';
import { Backup } from '../backup/backup.js';
import { BackupTarget } from '../backup/target.js';
import { backupMetrics } from '../server/metrics/backup-metrics.js';
import { reportListeners } from './listener-metrics.js';
import { PeerTls } from './peer-tls.js';
import type { PeerTlsOptions } from '../config/listen-options.js';

export interface MemberPorts {
  readonly host: Host;
  readonly log: Logger;
  readonly options: MemberOptions;
  readonly listener: Omit<
    ListenerOptions,
    | 'host'
    | 'log'
    | 'requestBytesMax'
    | 'handleRaft'
    | 'metrics'
    | 'areCallsTimed'
    | 'slowCallMs'
    | 'accountsTraffic'
    | 'peerTls'
  >;
  /** Without it the others are only reached where they speak without TLS. */
  readonly peerTls?: PeerTlsOptions | undefined;
  /** Adds the figures of what the member runs in, which is not its own: the process. */
  readonly sampleHost?: (registry: Registry) => void;
  /** The member serves clients. */
  readonly ready: () => void;
  /** It did not start; one line says why. Its ports are closed. */
  readonly failed: (message: string, isFlagError?: boolean, remedy?: string) => void;
  /** Takes the place of `failed` and `fatal` if its files are damaged. */
  readonly damaged?: (error: string, advice: string) => void;
  /** It stopped itself: a disk failed, or a bug was found. Nothing is answered any more. */
  readonly fatal: (error: Error) => void;
  /** It has stopped as for `fatal`. Close its host and start a new member, which repairs the data. */
  readonly restart?: () => void;
  /** The cluster has removed it, and it has stopped. */
  readonly removed: () => void;
  /** Each revision's changes, when they are visible. */
  readonly published?: (publication: Publication) => void;
}

/** What a connection to another member may take beyond an election timeout (etcd: the same). */
const CONNECT_MS = 1000;

export class Member {
  private readonly ports: MemberPorts;
  private readonly metrics = newMemberMetrics();
  private readonly peerTls: PeerTls | undefined;
  private readonly expiry: ExpiryMonitor;
  private readonly raftHttp: RaftHttp;
  private readonly dialingPeers = new DialingPeers();
  private restoreWatch: { cancel(): void } | undefined;
  private readonly listener: Listener;
  private booting: RepairingBoot | undefined;
  private isDamaged = false;
  private startedServer: Server | undefined;
  private backupTarget: BackupTarget | undefined;
  private backup: Backup | undefined;
  private stopping = false;
  /** Who waits for the end; undefined: nobody has asked for it. */
  private whenStopped: (() => void)[] | undefined;
  private isStopped = false;

  constructor(ports: MemberPorts) {
    this.ports = ports;
    const { host, log, options } = ports;
    ports.sampleHost?.(this.metrics.registry);
    reportListeners(this.metrics.registry, ports.listener, ports.peerTls);
    const { discovery } = options;
    const domain = discovery?.kind === 'srv' ? discovery.domain : undefined;
    this.peerTls = ports.peerTls && new PeerTls({ host, log }, ports.peerTls, domain);
    this.raftHttp = new RaftHttp({
      host,
      log,
      metrics: this.metrics.peers,
      advertisePeerUrls: options.advertisePeerUrls,
      connectTimeoutMs: CONNECT_MS + options.electionTimeoutMs,
      silence: { readMs: options.peerReadTimeoutMs, writeMs: options.peerWriteTimeoutMs },
      queueBytesMax: options.heldRequestsBytes,
      localHost: options.featureGates.SetMemberLocalAddr
        ? localHostOf(options.advertisePeerUrls)
        : undefined,
      tls: this.peerTls?.client,
      triesTls: options.listenPeerUrls?.every((url) => url.startsWith('https:')),
    });
    this.listener = new Listener({
      ...ports.listener,
      host,
      log,
      onPeerRequest: (exchange) => this.dialingPeers.onRequest(exchange),
      handleRaft: (exchange) => this.raftHttp.handle(exchange),
      hasPeerWithoutTls: () => this.raftHttp.hasPeerWithoutTls(),
      requestBytesMax: options.requestBytesMax,
      metrics: this.metrics.registry,
      areCallsTimed: options.hasExtensiveMetrics,
      budgets: {
        requestsBytesMax: options.heldRequestsBytes,
        outputBytesMax: options.unreadResponsesBytes,
        largestReaderBytes: options.largestReaderBytes,
      },
      slowCallMs: options.warningCallMs,
      accountsTraffic: options.accountsTraffic,
      peerTls: this.peerTls?.port,
    });
    this.expiry = new ExpiryMonitor(host.timers, this.secureSides());
    this.expiry.exportTo(this.metrics.registry);
  }

  /** Certificates that no listener uses may expire. */
  private secureSides(): MonitoredSide[] {
    const {
      clientAddresses,
      httpAddresses = [],
      metricsAddresses = [],
      peerAddresses,
    } = this.ports.listener;
    const sides = [
      ['', this.listener.clientTls, [...clientAddresses, ...httpAddresses, ...metricsAddresses]],
      ['peer-', this.peerTls?.credentials, peerAddresses],
    ] as const;
    return sides.flatMap(([prefix, credentials, addresses]) => {
      const isSecure = addresses.some(({ traffic = 'plain' }) => traffic !== 'plain');
      return credentials && isSecure ? [{ prefix, credentials }] : [];
    });
  }

  start(): void {
    const openFilesMax = this.ports.host.limits.openFilesMax();
    if (openFilesMax <= CONNECTIONS_RESERVED) {
      this.fail(
        'file descriptor limit of etcd process is too low; please set higher ' +
          `(limit ${openFilesMax}, recommended above ${CONNECTIONS_RESERVED})`,
      );
      return;
    }
    const complaint = this.peerTls?.complaint();
    if (complaint !== undefined) {
      this.fail(complaint);
      return;
    }
    const backupError = this.openBackupTarget();
    if (backupError !== undefined) {
      this.fail(backupError, true);
      return;
    }
    this.listener.open((error) => {
      if (this.stopping) return;
      if (error !== undefined) this.fail(error.message);
      else this.boot();
    });
  }

  /**
   * Graceful; `done` when every file and port is closed. A member that is starting is cancelled.
   * May be asked for more than once: the cluster removes a member, and a signal follows.
   */
  stop(done: () => void): void {
    if (this.isStopped) this.ports.host.timers.endOfTurn(done);
    else if (this.whenStopped !== undefined) this.whenStopped.push(done);
    else {
      this.whenStopped = [done];
      this.stopOnce(() => {
        this.isStopped = true;
        for (const tell of this.whenStopped ?? []) tell();
      });
    }
  }

  private stopOnce(done: () => void): void {
    this.stopping = true;
    this.booting?.cancel();
    this.restoreWatch?.cancel();
    const end = (): void => {
      this.raftHttp.close();
      this.expiry.close();
      this.listener.stopPeers(done);
    };
    this.listener.stop(requestTimeoutMs(this.ports.options), () => {
      const server = this.startedServer;
      if (server === undefined) end();
      else if (this.backup === undefined) server.stop(end);
      else this.backup.stop(() => server.stop(end));
    });
  }

  /** Anything that must stop the member at once, from wherever it was noticed. */
  crash(error: Error): void {
    if (this.startedServer !== undefined) this.startedServer.fail(error);
    else if (!this.stopIfDamaged(error)) this.fail(error.message);
  }

  /** What clients call, for who needs no network: only while it is ready. */
  get methods(): GrpcServer {
    return this.listener.grpc;
  }

  /** undefined before the data directory is open. */
  get server(): Server | undefined {
    return this.startedServer;
  }

  /** Returns the error message for an invalid URL or key file. */
  private openBackupTarget(): string | undefined {
    const { host, options } = this.ports;
    try {
      this.backupTarget = options.backup && new BackupTarget(host, options.backup);
      return undefined;
    } catch (error) {
      if (error instanceof BackupError) return error.message;
      throw error;
    }
  }

  private bootOptions(): BootOptions {
    const { host, log, options } = this.ports;
    return {
      host,
      log,
      member: options,
      metrics: this.metrics,
      askPeer: this.raftHttp.ask,
      dialingUrls: this.dialingPeers.urls,
      announce: (text, isLive) => this.listener.announce(text, isLive),
      onFatal: (error) => this.crash(error),
      onLogLoaded: () => this.startedServer?.logLoaded(),
    };
  }

  private boot(): void {
    this.expiry.start();
    this.booting = new RepairingBoot(this.bootOptions(), (refusal, booted) => {
      if (this.isDamaged) return;
      if (refusal?.kind === 'damaged') this.refuseDamage(refusal.message, refusal.remedy ?? '');
      else if (refusal !== undefined) this.fail(refusal.message, false, refusal.remedy);
      else if (booted !== undefined) this.serve(booted);
    });
    this.booting.start();
  }

  private serve(booted: Booted): void {
    const { host, log, published } = this.ports;
    const options = this.booting?.memberOptions ?? this.ports.options;
    this.listener.keepCertificates();
    this.peerTls?.opened(booted);
    const target = this.backupTarget;
    const server: Server = new Server(
      {
        host,
        log,
        options,
        connectPeers: (peerHost) => this.raftHttp.connect(peerHost),
        askPeer: this.raftHttp.ask,
        published: published ?? ignore,
        onEntry:
          target &&
          ((entry, revision) => target.buffer.append(entry, revision, target.clock.wallMs())),
        onFatal: (error) => {
          if (this.stopIfDamaged(error)) return;
          this.cut();
          this.ports.fatal(error);
        },
        onRemoved: () => {
          if (!this.stopping) this.stop(() => this.ports.removed());
        },
      },
      booted,
    );
    this.startedServer = server;
    this.backup =
      target && new Backup(server, target, backupMetrics(this.metrics.registry), this.raftHttp.ask);
    sampleState(this.metrics.registry, server);
    this.watchRestore(server, booted);
    // A member that has just been founded or forced has nothing to compare.
    const isChecked = options.featureGates.InitialCorruptCheck && booted.hasRunBefore;
    if (!isChecked || removesAllPeers(booted.removals, server.state.membership)) this.join(server);
    else {
      server.housekeeping.corruption.checkInitially((complaint) => {
        if (this.stopping) return;
        if (complaint === undefined) this.join(server);
        else server.stop(() => this.fail(complaint));
      });
    }
  }

  private watchRestore(server: Server, { loneRestore, paths, clusterId }: Booted): void {
    if (loneRestore === undefined) return;
    const memberCount = (): number => server.state.membership.members().length;
    const ports = { ...this.bootOptions(), paths, clusterId, memberCount };
    this.restoreWatch = watchLoneRestore(ports, loneRestore);
  }

  private join(server: Server): void {
    this.listener.serve(server);
    server.start(() => {
      if (this.stopping) return;
      this.booting?.complete();
      this.backup?.start();
      this.listener.release();
      this.ports.ready();
    });
  }

  /**
   * Confirmed damage is stored, because the next boot may read a good copy from the kernel's cache. For
   * other damage, that boot is the second read.
   */
  private stopIfDamaged(error: Error): boolean {
    const { host, log, options, restart, damaged, fatal } = this.ports;
    const paths = dataDirPaths({ dataDir: options.dataDir, walDir: options.walDir ?? '' });
    const unreadable = options.autoRepair ? unreadablePart(error, paths) : undefined;
    const damage = error instanceof DataDamage ? error : unreadable;
    if (this.isDamaged || damage === undefined) return this.isDamaged;
    this.isDamaged = true;
    this.cut();
    const advice = damageAdvice(damage, options);
    if (error instanceof DataDamage && error.isConfirmed)
      storeDamageVerdict(host.disk, paths, damage);
    if (options.autoRepair && !this.stopping && restart !== undefined) {
      log.error('the data directory is damaged; restarting the member', { error: damage.detail });
      restart();
    } else if (damaged !== undefined) damaged(damage.detail, advice);
    else fatal(new Error(`${damage.detail}. ${advice}`, { cause: error }));
    return true;
  }

  private refuseDamage(error: string, advice: string): void {
    this.stopping = true;
    this.cut();
    if (this.ports.damaged === undefined) this.ports.failed(`${error}. ${advice}`);
    else this.ports.damaged(error, advice);
  }

  private cut(): void {
    this.backup?.close();
    this.restoreWatch?.cancel();
    this.raftHttp.close();
    this.expiry.close();
    this.listener.cut();
  }

  private fail(message: string, isFlagError = false, remedy?: string): void {
    this.stopping = true;
    this.cut();
    this.ports.failed(message, isFlagError, remedy);
  }
}

function ignore(): void {}
