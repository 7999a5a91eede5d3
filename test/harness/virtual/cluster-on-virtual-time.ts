// Several whole members on one virtual time, each with its own disk; messages between them are
// handed over after a moment, unless one of them is cut off. Questions of one member to another
// reach the real handler of the peer port.

import assert from 'node:assert/strict';
import { peerRoutes } from '../../../src/api/http/http.js';
import type { Disk } from '../../../src/host/host.js';
import { VirtualTime } from '../../doubles/virtual-time.js';
import type {
  PeerAddress,
  PeerAnswer,
  PeerHost,
  PeerQuestion,
  PeerTransport,
  SnapshotSource,
} from '../../../src/peer/ports.js';
import { BOOTSTRAPPING } from '../../../src/peer/ports.js';
import type { HttpExchange } from '../../../src/rpc/http/http-exchange.js';
import type { MemberOptions } from '../../../src/config/member-options.js';
import { decodeMessage, encodeMessage, type Message } from '../../../src/wire/gen/raftpb.js';
import { MemberOnVirtualTime } from './member-on-virtual-time.js';

const DELAY_MS = 1;
const SNAPSHOT_PIECE_BYTES = 8192;

/** A cluster whose members are all ready. */
export function startedCluster(
  names: readonly string[] = ['a', 'b', 'c'],
  options: Partial<MemberOptions> = {},
): ClusterOnVirtualTime {
  const cluster = new ClusterOnVirtualTime(names, options);
  cluster.start();
  return cluster;
}

export class ClusterOnVirtualTime {
  readonly time = new VirtualTime();
  readonly members = new Map<string, MemberOnVirtualTime>();
  /** Who hears nobody and is heard by nobody. */
  private readonly cutOff = new Set<bigint>();
  /** Since when each is heard. */
  private readonly heardSinceUs = new Map<bigint, number>();
  private readonly hosts = new Map<bigint, PeerHost>();
  /** By recipient: the senders that have reached it. As in the real transport, it can respond to them. */
  private readonly senders = new Map<bigint, Set<bigint>>();
  private readonly options = new Map<string, Partial<MemberOptions>>();
  /** Sees what leaves a member, whether it arrives or not. */
  onSent: (message: Message) => void = () => undefined;
  /** Selects messages that are lost although their members are connected. */
  loses: (message: Message) => boolean = () => false;
  snapshotsSent = 0;
  /** Sees what leaves of a snapshot, and may spoil it. */
  onSnapshotPiece: (bytes: Uint8Array) => void = () => undefined;

  private readonly peerUrlOf: (name: string) => string;

  constructor(names: readonly string[], options: Partial<MemberOptions> = {}, peerUrlOf = urlOf) {
    this.peerUrlOf = peerUrlOf;
    const initialCluster = new Map(names.map((name) => [name, [peerUrlOf(name)]]));
    for (const name of names) this.add(name, { ...options, initialCluster });
  }

  /** A member that has its options and was not started; `disk`: of an earlier life. */
  add(name: string, options: Partial<MemberOptions>, disk?: Disk): MemberOnVirtualTime {
    this.options.set(name, { ...options, name, advertisePeerUrls: [this.peerUrlOf(name)] });
    return this.renew(name, disk);
  }

  /** The member as it is before a start; with another disk it has another past. */
  renew(name: string, disk?: Disk): MemberOnVirtualTime {
    const before = { time: this.time, ...(disk && { disk }) };
    const member = new MemberOnVirtualTime(this.options.get(name), before);
    member.connectPeers = (host) => this.connect(host);
    member.askPeer = (question, done) => this.ask(member, question, done);
    this.members.set(name, member);
    return member;
  }

  start(): void {
    for (const member of this.members.values()) member.begin();
    const all = [...this.members.values()];
    all[0]?.runUntil(() => all.every((member) => member.isReady));
  }

  member(name: string): MemberOnVirtualTime {
    return this.members.get(name) ?? assert.fail(`no member ${name}`);
  }

  leader(): MemberOnVirtualTime {
    const all = [...this.members.values()];
    return all.find((member) => member.server?.isLeader()) ?? assert.fail('nobody leads');
  }

  /** A member that does not lead. */
  follower(): MemberOnVirtualTime {
    const all = [...this.members.values()];
    return all.find((member) => !member.running().isLeader()) ?? assert.fail('all lead');
  }

  cut(member: MemberOnVirtualTime): void {
    this.cutOff.add(member.running().localId);
  }

  /** The others see the member's connections close, as after `kill -9`. */
  reportExit(member: MemberOnVirtualTime): void {
    const { localId } = member.running();
    this.cut(member);
    for (const [id, host] of this.hosts) if (id !== localId) host.reportExit?.(localId);
  }

  /** Everybody hears everybody again. */
  mend(): void {
    for (const id of this.cutOff) this.heardSinceUs.set(id, this.time.monotonicUs());
    this.cutOff.clear();
  }

  private connect(host: PeerHost): PeerTransport {
    this.hosts.set(host.localId, host);
    this.heardSinceUs.set(host.localId, this.time.monotonicUs());
    let peers = new Set<bigint>();
    const senders = new Set<bigint>();
    this.senders.set(host.localId, senders);
    return {
      setPeers: (addresses: readonly PeerAddress[]) => {
        peers = new Set(addresses.map((address) => address.id));
      },
      send: (messages) => {
        for (const message of messages) {
          this.onSent(message);
          const isRemote = senders.has(message.to) && !host.isRemoved(message.to);
          if (peers.has(message.to) || isRemote) this.carry(message);
        }
      },
      sendSnapshot: (message, database, done) => {
        this.snapshotsSent++;
        // Nobody is told how a snapshot to a member that has left came to an end.
        const tell = (hasArrived: boolean): void => {
          if (peers.has(message.to)) done(hasArrived);
        };
        this.time.after(DELAY_MS, () => this.carrySnapshot(message, database, tell));
      },
      activeSinceUs: (id) => this.activeSinceUs(host.localId, id),
      stop: () => this.hosts.delete(host.localId),
    };
  }

  private activeSinceUs(from: bigint, to: bigint): number | undefined {
    if (this.areApart(from, to) || !this.hosts.has(to)) return undefined;
    return Math.max(this.heardSinceUs.get(from) ?? 0, this.heardSinceUs.get(to) ?? 0);
  }

  private areApart(one: bigint, other: bigint): boolean {
    return this.cutOff.has(one) || this.cutOff.has(other);
  }

  private carry(message: Message): void {
    if (this.loses(message)) return;
    this.time.after(DELAY_MS, () => {
      if (this.areApart(message.from, message.to)) return;
      const host = this.hosts.get(message.to);
      this.senders.get(message.to)?.add(message.from);
      // The real transport refuses its streams.
      if (host?.isRemoved(message.from)) this.hosts.get(message.from)?.onRemoved();
      else host?.receive(message);
    });
  }

  /** Bit by bit, as a connection would; a cut in between ends it for both. */
  private carrySnapshot(
    message: Message,
    database: SnapshotSource,
    done: (arrived: boolean) => void,
  ): void {
    const end = (hasArrived: boolean): void => {
      database.release();
      done(hasArrived);
    };
    const host = this.hosts.get(message.to);
    const decoded = decodeMessage(encodeMessage(message));
    const target = this.areApart(message.from, message.to)
      ? 'nobody there'
      : (host?.receiveSnapshot(decoded) ?? 'nobody there');
    if (typeof target === 'string') {
      end(false);
      return;
    }
    let at = 0;
    const next = (): void => {
      if (this.areApart(message.from, message.to)) {
        target.abort();
        end(false);
        return;
      }
      if (at === database.sizeBytes) {
        target.end((refusal) => end(refusal === undefined));
        return;
      }
      database.read(new Uint8Array(SNAPSHOT_PIECE_BYTES), at, (bytes) => {
        at += bytes.length;
        this.onSnapshotPiece(bytes);
        target.write(bytes, (refusal) => {
          if (refusal === undefined) this.time.after(DELAY_MS, next);
          else end(false);
        });
      });
    };
    next();
  }

  private ask(
    asking: MemberOnVirtualTime,
    question: PeerQuestion,
    done: (answer: PeerAnswer | undefined) => void,
  ): { cancel(): void } {
    const asked = [...this.members].find(([name]) => this.peerUrlOf(name) === question.url)?.[1];
    const late = this.time.after(question.timeoutMs, () => done(undefined));
    this.time.after(DELAY_MS, () => {
      const server = asked?.server;
      if (server === undefined && asked?.isAwaitingBootstrap) {
        late.cancel();
        done({ status: 503, header: () => undefined, body: Buffer.from(BOOTSTRAPPING) });
      }
      // Who asks before it has a server hears everybody.
      const askingId = asking.server?.localId ?? 0n;
      if (server === undefined || this.areApart(askingId, server.localId)) return;
      peerRoutes(server).answer(
        exchangeOf(question, (answer) => {
          late.cancel();
          this.time.after(DELAY_MS, () => done(answer));
        }),
      );
    });
    return late;
  }
}

export function urlOf(name: string): string {
  return `http://${name}:2380`;
}

/** A request as the listener of the peer port hands it on. */
function exchangeOf(question: PeerQuestion, done: (answer: PeerAnswer) => void): HttpExchange {
  const exchange: Partial<HttpExchange> = {
    peer: { address: { kind: 'unix', path: '' }, certificate: undefined, secure: false },
    method: question.method,
    path: question.path,
    encodedPath: question.path,
    query: '',
    header: (name) => question.headers?.find(([each]) => each.toLowerCase() === name)?.[1],
    readBody: (_limitBytes, ready) => ready(question.body ?? new Uint8Array(0)),
    respond: (status, headers, body) => {
      const named = new Map(headers.map(([name, value]) => [name.toLowerCase(), value]));
      done({ status, header: (name) => named.get(name), body });
    },
    onClose: () => undefined,
    abort: () => undefined,
  };
  return exchange as HttpExchange;
}
