// One other member: every way to it, and which message takes which.
//
//   appends             their stream, else the other one, else a post
//   everything else     the message stream, else a post
//
// Source: etcd rafthttp/peer.go.

import { hex } from '../base/units.js';
import type { HttpExchange } from '../rpc/http/http-exchange.js';
import { type Message, MessageType, MessageTypeDescription } from '../wire/gen/raftpb.js';
import { LINK_REPORT } from './link-report.js';
import type { LocalMember } from './local-member.js';
import { machineProbe } from './machine-probe.js';
import { figuresOf, type PeerFigures } from './metrics.js';
import { advertisedUrlsOf, PeerProcess, processOf, type Sender } from './peer-process.js';
import { PeerStatus } from './peer-status.js';
import { UrlPicker } from './peer-url.js';
import { Pipeline } from './pipeline.js';
import { Prober } from './prober.js';
import type { MachineProbe, PeerAddress, SnapshotSource } from './ports.js';
import { SnapshotSender } from './snapshot-sender.js';
import {
  APPEND_STREAM,
  type FrameMemory,
  MESSAGE_STREAM,
  type StreamKind,
} from './stream-kinds.js';
import { type StreamPeer, StreamReader } from './stream-reader.js';
import { StreamWriter } from './stream-writer.js';

export class Peer implements StreamPeer {
  readonly id: bigint;
  readonly urls: UrlPicker;
  readonly identity: PeerProcess;
  readonly status: PeerStatus;
  readonly figures: PeerFigures;
  private readonly local: LocalMember;
  private readonly appends: StreamWriter;
  private readonly messages: StreamWriter;
  private readonly pipeline: Pipeline;
  private readonly readers: readonly StreamReader[];
  private readonly prober: Prober;
  private readonly snapshots = new Set<SnapshotSender>();
  private isDropping = false;
  private isExitReported = true;

  constructor(local: LocalMember, address: PeerAddress, memory: FrameMemory) {
    this.local = local;
    this.id = address.id;
    this.urls = new UrlPicker(address.peerUrls);
    this.identity = new PeerProcess(local, this.id, this.urls);
    this.figures = figuresOf(local.metrics, { local: local.host.localId, remote: address.id });
    this.status = new PeerStatus(address.id, local, this.figures);
    local.log.info('starting remote peer', { 'remote-peer-id': hex(address.id) });
    this.appends = new StreamWriter(local, this, APPEND_STREAM, memory);
    this.messages = new StreamWriter(local, this, MESSAGE_STREAM, memory);
    this.pipeline = new Pipeline(local, this, () => this.unreachable());
    this.readers = [APPEND_STREAM, MESSAGE_STREAM].map(
      (kind) => new StreamReader(local, this, kind),
    );
    this.prober = new Prober(local, this, (isReceiving) => {
      for (const snapshot of this.snapshots) snapshot.onProbe(isReceiving);
    });
  }

  /** HOT: bench/load. */
  send(message: Message): void {
    const { appends, messages, pipeline } = this;
    if (message.type === LINK_REPORT) {
      messages.sendReport(message);
      return;
    }
    let isTaken: boolean;
    if (message.type === MessageType.app && appends.isOpen()) isTaken = appends.send(message);
    else if (messages.isOpen()) isTaken = messages.send(message);
    else isTaken = pipeline.send(message);
    if (!isTaken) this.drop(message);
    // A post that is taken says little: the next one may find no place again.
    else if (messages.isOpen()) this.isDropping = false;
  }

  sendSnapshot(message: Message, database: SnapshotSource, done: (arrived: boolean) => void): void {
    const sender = new SnapshotSender(this.local, this, { message, database }, (arrived) => {
      this.snapshots.delete(sender);
      done(arrived);
    });
    this.snapshots.add(sender);
  }

  identify(exchange: HttpExchange): Sender {
    const isLinked = this.hasDialed() && this.heardUs() !== undefined;
    return this.identity.identify(processOf(exchange), advertisedUrlsOf(exchange), isLinked);
  }

  /** It has opened a stream to read what we send. */
  attach(kind: StreamKind, exchange: HttpExchange): void {
    if (kind === MESSAGE_STREAM) this.identity.onReader(advertisedUrlsOf(exchange));
    (kind === APPEND_STREAM ? this.appends : this.messages).attach(exchange);
  }

  /** A restarting proxy in front of the peer leaves open the streams that the peer has dialed. */
  onStreamChange(): void {
    const { readers, appends, messages } = this;
    if (readers.some(({ state }) => state === 'open')) this.isExitReported = false;
    if (this.isExitReported || appends.isOpen() || messages.isOpen()) return;
    if (!readers.every(({ state }) => state === 'refused')) return;
    this.isExitReported = true;
    this.local.host.reportExit?.(this.id);
  }

  onSilence(): void {
    this.appends.onPeerSilent();
    this.messages.onPeerSilent();
  }

  hasDialed(): boolean {
    return this.messages.isOpen();
  }

  /** It serves Raft to this member in plaintext, and has not managed to dial back. */
  lacksTls(): boolean {
    const [, messages] = this.readers;
    return messages.state === 'open' && messages.isPlaintext && !this.hasDialed();
  }

  bulkReceivedUs(): number | undefined {
    return this.readers[1].bulkAtUs;
  }

  appendSilenceUs(): number {
    const [appends, messages] = this.readers;
    return appends.state === 'open' ? Math.max(0, messages.heardAtUs - appends.heardAtUs) : 0;
  }

  heardUs(): number | undefined {
    const [appends, messages] = this.readers;
    return messages.state === 'open' ? Math.max(appends.heardAtUs, messages.heardAtUs) : undefined;
  }

  receivedBytes(): number {
    return this.readers.reduce((sum, { socket }) => sum + (socket?.receivedBytes?.() ?? 0), 0);
  }

  machineProbe(): MachineProbe | undefined {
    const ends = { listener: this.readers[1].socket?.remote, dialer: this.messages.remoteAddress };
    return machineProbe(this.local.client.options, ends);
  }

  stop(): void {
    this.prober.stop();
    this.identity.stop();
    for (const reader of this.readers) reader.stop();
    for (const snapshot of this.snapshots) snapshot.cancel();
    this.appends.stop();
    this.messages.stop();
    this.pipeline.stop();
    this.local.log.info('stopped remote peer', { 'remote-peer-id': hex(this.id) });
  }

  /** Told once, not for each of thousands. */
  private drop(message: Message): void {
    if (!this.isDropping) {
      this.local.log.warn('dropped internal Raft message since sending buffer is full', {
        'message-type': MessageTypeDescription.values[message.type]?.name,
        'local-member-id': hex(this.local.host.localId),
        'remote-peer-id': hex(this.id),
        'remote-peer-active': this.status.activeSinceUs !== undefined,
      });
    }
    this.isDropping = true;
    this.figures.sentFailures.value += 1;
    this.unreachable();
  }

  private unreachable(): void {
    this.local.host.reportUnreachable(this.id);
  }
}
