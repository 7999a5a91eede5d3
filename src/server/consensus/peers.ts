// The other members as the server sees them: whom the transport talks to, and what it may hand in.
//
// The list is the membership table's, and until the log has told of everyone, also those that the
// member was started with: a founder must reach the others to elect a leader, and that comes before
// anything is applied. A real member lets any text into the log as a peer URL and panics at it;
// here the member stays where it was.

import type { Logger } from '../../base/log.js';
import { type ClusterId, hex, type Index, type MemberId } from '../../base/units.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import type { Membership } from '../../cluster/membership.js';
import { canonicalUrls } from '../../cluster/peer-urls.js';
import type { GreetingSource, PeerHost, PeerTransport, SnapshotTarget } from '../../peer/ports.js';
import { mayBePassedOn, peerMessageComplaint } from '../../raft/raft.js';
import type { Message } from '../../wire/gen/raftpb.js';
import type { CommittedRemovals } from './committed-removals.js';

const REMOVED_SENDER = 'the sender was removed from the cluster';

export interface PeersPorts {
  readonly log: Logger;
  readonly membership: () => Membership;
  readonly expectedMembers: readonly MemberRecord[];
  readonly removals?: CommittedRemovals | undefined;
  readonly connect: (host: PeerHost) => PeerTransport;
  readonly receive: (message: Message) => void;
  readonly receiveSnapshot: (message: Message) => SnapshotTarget | string;
  readonly reportUnreachable: (id: MemberId) => void;
  readonly reportExit: (id: MemberId) => void;
  readonly onRemoved: (successorUrl?: string) => void;
  /** False with --restore-check=false. */
  readonly stopsPredecessors: boolean;
  readonly admission: PeerAdmission;
}

interface PeerAdmission extends Required<Pick<PeerHost, 'greeting' | 'onGreeting' | 'blocks'>> {
  admits(message: Message): boolean;
  acceptsRemovalBy(id: MemberId): boolean;
  sparesRestored(id: MemberId, greeting: string | undefined): boolean;
}

export class Peers implements PeerHost {
  readonly localId: MemberId;
  readonly clusterId: ClusterId;
  readonly transport: PeerTransport;
  private readonly ports: PeersPorts;
  /** Those the log has not told of yet. */
  private readonly expected: Map<MemberId, MemberRecord>;
  /** The last URLs of each that are some. */
  private goodUrls = new Map<MemberId, readonly string[]>();
  private removals: CommittedRemovals | undefined;

  constructor(ports: PeersPorts) {
    this.ports = ports;
    this.removals = ports.removals;
    const { localId, clusterId } = ports.membership();
    this.localId = localId;
    this.clusterId = clusterId;
    this.expected = new Map(ports.expectedMembers.map((member) => [member.id, member]));
    this.transport = ports.connect(this);
  }

  /** Closes the streams of this peer, and dials it again. */
  reconnect(id: MemberId): void {
    this.update(id);
    this.update();
  }

  /** The membership may have changed. */
  update(without?: MemberId): void {
    const membership = this.ports.membership();
    for (const id of [...this.expected.keys()]) {
      if (membership.member(id) !== undefined || membership.isRemoved(id)) this.expected.delete(id);
    }
    const members = [...membership.members(), ...this.expected.values()];
    const others = members.filter(
      ({ id }) => id !== this.localId && id !== without && !this.isLeaving(id),
    );
    const addresses = others.map(({ id, peerUrls }) => ({
      id,
      peerUrls: this.urlsOf(id, peerUrls),
    }));
    this.goodUrls = new Map(addresses.map(({ id, peerUrls }) => [id, peerUrls]));
    this.transport.setPeers(addresses);
  }

  onApplied(index: Index): void {
    if (this.removals === undefined || index < this.removals.lastIndex) return;
    this.removals = undefined;
    this.update();
  }

  private isLeaving(id: MemberId): boolean {
    return this.removals?.ids.has(id) === true;
  }

  private urlsOf(id: MemberId, peerUrls: readonly string[]): readonly string[] {
    const good = canonicalUrls(peerUrls);
    if (good !== undefined) return good;
    const urls = this.goodUrls.get(id) ?? [];
    const fields = { 'remote-peer-id': hex(id), 'bad-peer-urls': peerUrls, 'peer-urls': urls };
    this.ports.log.error('member has invalid peer URLs; keeping its previous URLs', fields);
    return urls;
  }

  receive(message: Message): string | undefined {
    if (this.isRemoved(message.from) || this.isLeaving(message.from)) {
      // What it has asked for may come from a member in good standing, which led before: nobody
      // waits for it any more, and the connection is worth keeping.
      return mayBePassedOn(message) ? undefined : REMOVED_SENDER;
    }
    const complaint = peerMessageComplaint(message, this.localId);
    // The leader of another history may know another ID at this URL, so such a message counts too.
    const isValid = complaint === undefined || !peerMessageComplaint(message, message.to);
    const isAdmitted = isValid && this.ports.admission.admits(message);
    if (isAdmitted && complaint === undefined) this.ports.receive(message);
    return complaint;
  }

  receiveSnapshot(message: Message): SnapshotTarget | string {
    if (this.isLeaving(message.from)) return REMOVED_SENDER;
    if (!this.ports.admission.admits(message)) return 'the sender may have another history';
    return this.ports.receiveSnapshot(message);
  }

  greeting(): string | undefined {
    return this.ports.admission.greeting();
  }

  onGreeting(
    id: MemberId,
    greeting: string | undefined,
    source: GreetingSource,
    url?: string,
  ): boolean {
    return this.ports.admission.onGreeting(id, greeting, source, url);
  }

  blocks(id: MemberId): boolean {
    return this.isLeaving(id) || this.ports.admission.blocks(id);
  }

  reportUnreachable(id: MemberId): void {
    this.ports.reportUnreachable(id);
  }

  reportExit(id: MemberId): void {
    this.ports.reportExit(id);
  }

  isRemoved(id: MemberId): boolean {
    return this.ports.membership().isRemoved(id);
  }

  succeeds(id: MemberId, greeting: string | undefined): boolean {
    const { stopsPredecessors, membership, admission } = this.ports;
    return (
      stopsPredecessors && membership().succeeds(id) && !admission.sparesRestored(id, greeting)
    );
  }

  onRemoved(from?: MemberId, successorUrl?: string): void {
    const { admission, onRemoved } = this.ports;
    if (from === undefined || successorUrl || admission.acceptsRemovalBy(from))
      onRemoved(successorUrl);
  }
}
