// PeerTransport between processes: the other members, each with its streams, and those who are no
// members but want an answer.
//
// "Remotes" are senders that the membership table does not hold: a new member that has not read the
// log yet must answer a leader it has never heard of. They told their URLs with a request, and are
// only ever posted to. They are few, or the oldest makes room. Source: etcd rafthttp/transport.go.

import { Arena } from '../base/arena.js';
import { PEER_REMOTES_MAX } from '../base/limits.js';
import { hex, type MemberId } from '../base/units.js';
import { type Message, MessageType } from '../wire/gen/raftpb.js';
import { EntriesFrames } from './append-frames.js';
import { LINK_REPORT } from './link-report.js';
import type { LocalMember } from './local-member.js';
import { figuresOf } from './metrics.js';
import { Peer } from './peer.js';
import { PeerStatus } from './peer-status.js';
import { UrlPicker, withTlsForms } from './peer-url.js';
import { Pipeline } from './pipeline.js';
import type { MachineProbe, PeerAddress, PeerTransport, SnapshotSource } from './ports.js';
import type { FrameMemory } from './stream-kinds.js';

export class Transport implements PeerTransport {
  private readonly local: LocalMember;
  private readonly memory: FrameMemory;
  private readonly peers = new Map<MemberId, Peer>();
  /** In the order in which they came. */
  private readonly remotes = new Map<MemberId, Pipeline>();

  constructor(local: LocalMember) {
    this.local = local;
    const arena = new Arena();
    this.memory = { arena, entries: new EntriesFrames(arena) };
  }

  setPeers(addresses: readonly PeerAddress[]): void {
    const ids = new Set(addresses.map((address) => address.id));
    for (const [id, peer] of this.peers) {
      if (ids.has(id)) continue;
      peer.stop();
      this.peers.delete(id);
      this.tell('removed remote peer', { 'removed-remote-peer-id': hex(id) });
    }
    for (const address of addresses) this.setPeer(address);
  }

  private setPeer({ id, peerUrls }: PeerAddress): void {
    const address = { id, peerUrls: this.local.triesTls ? withTlsForms(peerUrls) : peerUrls };
    const fields = { 'remote-peer-id': hex(id), 'remote-peer-urls': peerUrls };
    const known = this.peers.get(id);
    if (known !== undefined) {
      if (known.urls.update(address.peerUrls)) this.tell('updated remote peer', fields);
      return;
    }
    this.dropRemote(id);
    this.peers.set(id, new Peer(this.local, address, this.memory));
    this.tell('added remote peer', fields);
  }

  /** HOT: bench/load. */
  send(messages: readonly Message[]): void {
    const lastAck = messages.length === 1 ? 0 : lastAcknowledgement(messages);
    for (let at = 0; at < messages.length; at++) {
      const message = messages[at] as Message;
      // Each acknowledges all before it.
      if (message.type === MessageType.appResp && at < lastAck) continue;
      if (this.local.host.blocks?.(message.to)) continue;
      const peer = this.peers.get(message.to);
      if (peer !== undefined) peer.send(message);
      else if (message.type !== LINK_REPORT) this.remotes.get(message.to)?.send(message);
    }
  }

  sendSnapshot(message: Message, database: SnapshotSource, done: (arrived: boolean) => void): void {
    const peer = this.peers.get(message.to);
    if (peer !== undefined) {
      peer.sendSnapshot(message, database, done);
      return;
    }
    database.release();
    this.local.timers.after(0, () => done(false));
  }

  activeSinceUs(id: MemberId): number | undefined {
    return this.peers.get(id)?.status.activeSinceUs;
  }

  isDialedBy(id: MemberId): boolean {
    return this.peers.get(id)?.hasDialed() ?? false;
  }

  hasPeerWithoutTls(): boolean {
    return [...this.peers.values()].some((peer) => peer.lacksTls());
  }

  bulkReceivedUs(id: MemberId): number | undefined {
    return this.peers.get(id)?.bulkReceivedUs();
  }

  appendSilenceUs(id: MemberId): number {
    return this.peers.get(id)?.appendSilenceUs() ?? 0;
  }

  heardUs(id: MemberId): number | undefined {
    return this.peers.get(id)?.heardUs();
  }

  receivedBytes(id: MemberId): number | undefined {
    return this.peers.get(id)?.receivedBytes();
  }

  machineProbe(id: MemberId): MachineProbe | undefined {
    return this.peers.get(id)?.machineProbe();
  }

  stop(): void {
    for (const peer of this.peers.values()) peer.stop();
    for (const remote of this.remotes.values()) remote.stop();
    this.peers.clear();
    this.remotes.clear();
  }

  // -------------------------------------------------------------------------- for the handler

  peer(id: MemberId): Peer | undefined {
    return this.peers.get(id);
  }

  /** A sender that is no member has told where it is. */
  addRemote(id: MemberId, urls: readonly string[]): void {
    const { host, log } = this.local;
    if (this.peers.has(id) || this.remotes.has(id) || id === host.localId || id === 0n) return;
    // It may not come back; what it has to know its stream is told.
    if (host.isRemoved(id)) return;
    if (this.remotes.size >= PEER_REMOTES_MAX) this.dropRemote([...this.remotes.keys()][0] ?? id);
    const figures = figuresOf(this.local.metrics, { local: host.localId, remote: id });
    const status = new PeerStatus(id, this.local, figures);
    const remote = { id, urls: new UrlPicker(urls), status, figures };
    this.remotes.set(id, new Pipeline(this.local, remote, () => undefined));
    log.info('added new remote peer', {
      'local-member-id': hex(host.localId),
      'remote-peer-id': hex(id),
      'remote-peer-urls': urls,
    });
  }

  private dropRemote(id: MemberId): void {
    this.remotes.get(id)?.stop();
    this.remotes.delete(id);
  }

  private tell(what: string, fields: Readonly<Record<string, unknown>>): void {
    this.local.log.info(what, { 'local-member-id': hex(this.local.host.localId), ...fields });
  }
}

function lastAcknowledgement(messages: readonly Message[]): number {
  for (let at = messages.length - 1; at > 0; at--) {
    if (messages[at]?.type === MessageType.appResp) return at;
  }
  return 0;
}
