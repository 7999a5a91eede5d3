// The way between simulated members on the seam of messages: a `PeerTransport` that hands raft's
// messages over, as the bytes that would go over the wire, along the lines of peer-links.ts.
//
// Who listens here sees every message in the moment in which it leaves: that is when a promise must
// have been kept. A snapshot's database travels in pieces, read from one drive and written to the
// other, and breaks off when either member dies or the line between them is cut.

import type { MemberId } from '../../base/units.js';
import type {
  PeerAddress,
  PeerHost,
  PeerTransport,
  SnapshotSource,
  SnapshotTarget,
} from '../../peer/ports.js';
import { decodeMessage, encodeMessage, type Message, MessageType } from '../../wire/gen/raftpb.js';
import type { PeerLinks } from './peer-links.js';
import type { SimHost } from './sim-host.js';
import { violation } from '../violation.js';
import { EventKind, type World } from './world.js';

export interface PeerNetworkOptions {
  readonly world: World;
  readonly links: PeerLinks;
  /** A message leaves its member. */
  readonly sent: (message: Message) => void;
}

/** A member that nobody reaches is told to be unreachable, at most so often. */
const REPORT_EACH_US = 20_000;
const PIECE_BYTES = 65_536;
/** A piece takes as long as a message, and this for its size. */
const PIECE_US = 600;

export class PeerNetwork {
  readonly options: PeerNetworkOptions;
  private readonly lines = new Map<MemberId, PeerLine>();

  constructor(options: PeerNetworkOptions) {
    this.options = options;
  }

  /** One life of a member joins; it leaves when its host is gone. */
  connect(host: SimHost, peerHost: PeerHost): PeerTransport {
    const line = new PeerLine(this, host, peerHost);
    this.lines.set(peerHost.localId, line);
    host.onGone(() => this.leave(line));
    return line;
  }

  lineOf(id: MemberId): PeerLine | undefined {
    return this.lines.get(id);
  }

  leave(line: PeerLine): void {
    const { localId } = line.peerHost;
    if (this.lines.get(localId) !== line) return;
    this.lines.delete(localId);
    this.reportExit(line);
  }

  private reportExit({ host, peerHost }: PeerLine): void {
    const { links, world } = this.options;
    const departure = { nowUs: world.nowUs, mayRepeat: false };
    for (const other of this.lines.values()) {
      const [arrivesUs] = links.arrivals(host.number, other.host.number, departure);
      if (arrivesUs === undefined) continue;
      other.host.schedule(EventKind.network, arrivesUs - world.nowUs, () => {
        const isConnected = this.lines.get(other.peerHost.localId) === other;
        if (isConnected) other.peerHost.reportExit?.(peerHost.localId);
      });
    }
  }
}

/** Messages of one turn to one member. */
interface Bundle {
  readonly messages: Uint8Array[];
  mayRepeat: boolean;
}

/** The transport of one life of a member. */
export class PeerLine implements PeerTransport {
  readonly host: SimHost;
  readonly peerHost: PeerHost;
  private readonly network: PeerNetwork;
  private peers: ReadonlySet<MemberId> = new Set();
  /** Senders that are not peers. As in the real transport, they get responses. */
  private readonly remotes = new Set<MemberId>();
  /** Since when each of the others is heard without a break, by this member's clock. */
  private readonly heardSinceUs = new Map<MemberId, number>();
  private readonly reportedUs = new Map<MemberId, number>();

  constructor(network: PeerNetwork, host: SimHost, peerHost: PeerHost) {
    this.network = network;
    this.host = host;
    this.peerHost = peerHost;
  }

  setPeers(peers: readonly PeerAddress[]): void {
    this.peers = new Set(peers.map((peer) => peer.id));
    for (const id of this.peers) this.remotes.delete(id);
    for (const id of this.heardSinceUs.keys()) if (!this.peers.has(id)) this.lose(id);
  }

  send(messages: readonly Message[]): void {
    const bundles = new Map<MemberId, Bundle>();
    for (const message of messages) {
      this.network.options.sent(message);
      if (!this.peers.has(message.to) && !this.remotes.has(message.to)) continue;
      const bundle = bundles.get(message.to) ?? { messages: [], mayRepeat: true };
      bundles.set(message.to, bundle);
      bundle.messages.push(encodeMessage(message));
      // No connection repeats anything. Raft would live with it, but not with a second proposal.
      if (message.type === MessageType.prop) bundle.mayRepeat = false;
    }
    for (const [to, bundle] of bundles) this.carry(to, bundle);
  }

  sendSnapshot(message: Message, database: SnapshotSource, done: (arrived: boolean) => void): void {
    this.network.options.sent(message);
    new SnapshotTransfer({ network: this.network, from: this, message, database, done }).start();
  }

  activeSinceUs(id: MemberId): number | undefined {
    return this.heardSinceUs.get(id);
  }

  stop(): void {
    this.network.leave(this);
  }

  /** Something of that member has arrived. */
  heard(id: MemberId): void {
    if (!this.peers.has(id) && !this.peerHost.isRemoved(id)) this.remotes.add(id);
    if (!this.heardSinceUs.has(id) && this.peers.has(id)) {
      this.heardSinceUs.set(id, this.host.clock.monotonicUs());
    }
  }

  private lose(id: MemberId): void {
    this.heardSinceUs.delete(id);
  }

  private carry(to: MemberId, bundle: Bundle): void {
    const { world, links } = this.network.options;
    const target = this.network.lineOf(to);
    if (target === undefined) {
      this.notReached(to);
      return;
    }
    const departure = { nowUs: world.nowUs, mayRepeat: bundle.mayRepeat };
    const arrivals = links.arrivals(this.host.number, target.host.number, departure);
    if (arrivals.length === 0) this.notReached(to);
    for (const arrivesUs of arrivals) {
      world.after(arrivesUs - world.nowUs, () => {
        target.host.deliver(EventKind.network, () => target.take(this, bundle.messages));
      });
    }
  }

  private take(from: PeerLine, messages: readonly Uint8Array[]): void {
    const { peerHost } = this;
    const id = from.peerHost.localId;
    if (peerHost.isRemoved(id)) {
      from.host.deliver(EventKind.network, () => from.peerHost.onRemoved());
      return;
    }
    this.heard(id);
    for (const bytes of messages) {
      const complaint = peerHost.receive(decodeMessage(bytes));
      if (complaint !== undefined) violation(`a member sends what none may send: ${complaint}`);
    }
  }

  /** The real way notices a closed port at once, and a cut line when its time is up. */
  private notReached(id: MemberId): void {
    const { nowUs } = this.network.options.world;
    this.lose(id);
    if (nowUs - (this.reportedUs.get(id) ?? Number.NEGATIVE_INFINITY) < REPORT_EACH_US) return;
    this.reportedUs.set(id, nowUs);
    this.host.schedule(EventKind.network, 1, () => this.peerHost.reportUnreachable(id));
  }
}

/** A MsgSnap and its database on their way from one drive to the other. */
class SnapshotTransfer {
  private readonly network: PeerNetwork;
  private readonly from: PeerLine;
  private readonly message: Message;
  private readonly database: SnapshotSource;
  private readonly done: (arrived: boolean) => void;
  private readonly buffer = new Uint8Array(PIECE_BYTES);
  private to: PeerLine | undefined;
  private target: SnapshotTarget | undefined;
  private positionBytes = 0;
  private isOver = false;

  constructor(options: {
    readonly network: PeerNetwork;
    readonly from: PeerLine;
    readonly message: Message;
    readonly database: SnapshotSource;
    readonly done: (arrived: boolean) => void;
  }) {
    this.network = options.network;
    this.from = options.from;
    this.message = options.message;
    this.database = options.database;
    this.done = options.done;
  }

  start(): void {
    const to = this.network.lineOf(this.message.to);
    if (to === undefined) {
      this.end(false);
      return;
    }
    this.to = to;
    to.host.onGone(() => this.end(false));
    this.from.host.onGone(() => this.breakOff());
    const bytes = encodeMessage(this.message);
    this.atReceiver(() => {
      const target = to.peerHost.receiveSnapshot(decodeMessage(bytes));
      if (typeof target === 'string') {
        this.end(false);
        return;
      }
      this.target = target;
      this.atSender(() => this.readOn());
    });
  }

  private readOn(): void {
    if (this.positionBytes >= this.database.sizeBytes) {
      this.atReceiver(() => this.target?.end((refusal) => this.end(refusal === undefined)));
      return;
    }
    this.database.read(this.buffer, this.positionBytes, (bytes) => {
      if (this.isOver) return;
      const piece = bytes.slice();
      this.positionBytes += piece.length;
      this.atReceiver(() => this.write(piece));
    });
  }

  private write(piece: Uint8Array): void {
    this.target?.write(piece, (refusal) => {
      if (refusal !== undefined) this.end(false);
      else this.atSender(() => this.readOn());
    });
  }

  private atReceiver(run: () => void): void {
    const { from, to } = this;
    if (to !== undefined) this.pass(from, to, run);
  }

  private atSender(run: () => void): void {
    const { from, to } = this;
    if (to !== undefined) this.pass(to, from, run);
  }

  private pass(from: PeerLine, to: PeerLine, run: () => void): void {
    if (this.isOver) return;
    const { links, world } = this.network.options;
    if (!links.carries(from.host.number, to.host.number)) {
      this.breakOff();
      return;
    }
    world.after(PIECE_US * links.slowFactor, () => {
      to.host.deliver(EventKind.network, () => {
        if (!this.isOver) run();
      });
    });
  }

  /** The connection is gone: both ends hear of it, if they live. */
  private breakOff(): void {
    if (this.isOver) return;
    const { target } = this;
    this.to?.host.deliver(EventKind.network, () => target?.abort());
    this.end(false);
  }

  private end(arrived: boolean): void {
    if (this.isOver) return;
    this.isOver = true;
    this.from.host.schedule(EventKind.network, 1, () => {
      this.database.release();
      this.done(arrived);
    });
  }
}
