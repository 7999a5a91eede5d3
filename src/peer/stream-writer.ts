// One stream from us to another member: the answer to its request, which we write for as long as
// both live.
//
// What is sent in a turn leaves in one write, but for large frames, which leave at once. While the
// socket is full messages wait, up to a bound; beyond it they are dropped, and raft is told. The
// stream ends when the other member asks for a new one, without losing a proposal.
//
// A full socket does not show whether a slow link makes progress; only the reader sees that. An etcd-ts
// reader dials again when its stream is silent. Go etcd's does not, so its stream has a write timeout.
// Source: etcd rafthttp/stream.go (streamWriter).

import { concatBytes } from '../base/bytes.js';
import { PEER_HEARTBEAT_MS, PEER_STREAM_MESSAGES_MAX } from '../base/limits.js';
import { hex } from '../base/units.js';
import type { Address, TimerHandle } from '../host/host.js';
import { runningClock } from '../host/running-clock.js';
import type { HttpExchange } from '../rpc/http/http-exchange.js';
import { type Message, MessageType } from '../wire/gen/raftpb.js';
import { type Frame, REFERENCED_BYTES_MIN } from './append-frames.js';
import { acceptsLinkReports } from './link-report.js';
import type { LocalMember } from './local-member.js';
import { slowTransferMs } from './pipeline.js';
import type { FrameMemory, StreamKind } from './stream-kinds.js';
import type { StreamPeer } from './stream-reader.js';
import { MessageQueue } from './message-queue.js';

/** Frames are written without waiting for more once they have this size. */
const JOINED_BYTES_MAX = 65_536;

export class StreamWriter {
  private readonly local: LocalMember;
  private readonly remote: StreamPeer;
  private readonly kind: StreamKind;
  private readonly memory: FrameMemory;
  private exchange: HttpExchange | undefined = undefined;
  private encode: (message: Message) => Frame;
  /** Of this turn. */
  private frames: Uint8Array[] = [];
  private framesBytes = 0;
  /** Held back by a full socket. */
  private readonly waiting: MessageQueue;
  private isFull = false;
  private isEtcdTs = false;
  private attachedAtUs = 0;
  private heartbeat: TimerHandle | undefined = undefined;
  private stall: TimerHandle | undefined = undefined;

  constructor(local: LocalMember, remote: StreamPeer, kind: StreamKind, memory: FrameMemory) {
    this.local = local;
    this.remote = remote;
    this.kind = kind;
    this.memory = memory;
    this.waiting = new MessageQueue({
      messagesMax: PEER_STREAM_MESSAGES_MAX,
      bytesMax: local.queueBytesMax,
    });
    this.encode = kind.encoder(memory);
  }

  /** The other member reads from now on. */
  attach(exchange: HttpExchange): void {
    // Raft repeats every other kind of message.
    const proposals = this.waiting.takeAll().filter(({ type }) => type === MessageType.prop);
    this.flush();
    // The reader may still read the old stream. If not, the server's idle timeout closes it.
    this.exchange?.end();
    this.forget();
    this.exchange = exchange;
    this.isEtcdTs = acceptsLinkReports(exchange);
    this.attachedAtUs = this.local.clock.monotonicUs();
    this.encode = this.kind.encoder(this.memory);
    exchange.onDrain(() => {
      if (exchange === this.exchange) this.drained();
    });
    exchange.onClose(() => {
      if (exchange === this.exchange) this.lose('the peer closed the stream');
    });
    this.remote.status.succeeded();
    this.local.log.info('established TCP streaming connection with remote peer', this.fields());
    this.beat();
    for (const proposal of proposals) this.send(proposal);
  }

  get remoteAddress(): Address | undefined {
    return this.exchange?.peer.address;
  }

  isOpen(): boolean {
    return this.exchange !== undefined;
  }

  /** HOT: bench/load. False: dropped. */
  send(message: Message): boolean {
    if (this.isFull) return this.waiting.push(message);
    this.push(this.encode(message));
    return true;
  }

  /** A report describes the present, so it is dropped rather than queued. */
  sendReport(report: Message): void {
    if (this.isOpen() && this.isEtcdTs && !this.isFull) this.push(this.encode(report));
  }

  /** Cuts the stream if it predates the silence, and is full or has a reader that would not redial. */
  onPeerSilent(): void {
    const { clock, silence } = this.local;
    const ageMs = (clock.monotonicUs() - this.attachedAtUs) / 1000;
    const isSuspect = ageMs >= silence.readMs && (this.isFull || !this.isEtcdTs);
    if (this.isOpen() && isSuspect) this.lose('the peer is silent');
  }

  /**
   * What was sent in this turn still leaves: it tells a member that is removed that its removal is
   * committed, and a client may wait there for that.
   */
  stop(): void {
    this.flush();
    if (!this.isFull) this.exchange?.end();
    this.cut();
  }

  private push(frame: Frame): void {
    const isFirst = this.frames.length === 0;
    for (const piece of frame) {
      this.frames.push(piece);
      this.framesBytes += piece.length;
    }
    // A large one travels while our own log encodes the same entries, which takes a millisecond.
    if (this.framesBytes >= JOINED_BYTES_MAX) this.flush();
    else if (isFirst) this.local.timers.endOfTurn(this.flush);
  }

  private readonly flush = (): void => {
    const { frames, framesBytes } = this;
    if (this.exchange === undefined || frames.length === 0) return;
    this.remote.figures.sentBytes.value += this.framesBytes;
    this.frames = [];
    this.framesBytes = 0;
    if (!this.exchange.write(...joinSmall(frames))) this.waitForRoom(framesBytes);
  };

  private waitForRoom(writtenBytes: number): void {
    this.isFull = true;
    const { silence } = this.local;
    const limitMs = silence.writeMs + slowTransferMs(writtenBytes);
    this.stall?.cancel();
    this.stall = runningClock(this.local).after(limitMs, () => {
      const wouldRedial = this.isEtcdTs && this.remote.status.activeSinceUs !== undefined;
      if (wouldRedial) this.waitForRoom(0);
      else this.lose(`the peer read no data for ${limitMs} ms`);
    });
  }

  /** What has waited goes first, as much as the socket takes now. */
  private drained(): void {
    this.stall?.cancel();
    const { waiting } = this;
    this.isFull = false;
    while (waiting.length > 0 && !this.isFull) this.push(this.encode(waiting.shift() as Message));
    this.flush();
  }

  /** At once, and then regularly: the reader gives up a silent stream. */
  private beat(): void {
    if (!this.isFull) this.push([this.kind.heartbeat]);
    this.heartbeat = this.local.timers.after(PEER_HEARTBEAT_MS, () => this.beat());
  }

  /** What was on its way is gone. */
  private lose(reason: string): void {
    const { remote, local, kind } = this;
    this.cut();
    local.log.warn('lost TCP streaming connection with remote peer', this.fields());
    remote.figures.sentFailures.value += 1;
    remote.status.failed({ action: 'write', way: kind.title, reason });
    local.host.reportUnreachable(remote.id);
    remote.onStreamChange();
  }

  private cut(): void {
    this.exchange?.abort();
    this.forget();
  }

  private forget(): void {
    this.exchange = undefined;
    this.frames = [];
    this.framesBytes = 0;
    this.waiting.takeAll();
    this.isFull = false;
    this.heartbeat?.cancel();
    this.stall?.cancel();
  }

  private fields(): Readonly<Record<string, string>> {
    return {
      'stream-writer-type': this.kind.title,
      'local-member-id': hex(this.local.host.localId),
      'remote-peer-id': hex(this.remote.id),
    };
  }
}

/** Copies each run of small pieces into one, which is cheaper than passing them to the socket. */
function joinSmall(pieces: Frame): Frame {
  if (pieces.length === 1) return pieces;
  const joined: Uint8Array[] = [];
  let start = 0;
  for (let at = 0; at <= pieces.length; at++) {
    if (at < pieces.length && pieces[at].length < REFERENCED_BYTES_MIN) continue;
    if (at > start)
      joined.push(at === start + 1 ? pieces[start] : concatBytes(pieces.slice(start, at)));
    if (at < pieces.length) joined.push(pieces[at]);
    start = at + 1;
  }
  return joined;
}
