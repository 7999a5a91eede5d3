// Which process a peer is: the one that responds when this member dials its peer URL.
//
// A copy of a data directory has the member's ID and history, and often its flags. Its requests would take
// over the member's streams. So etcd-ts processes name themselves in a header. Go etcd and earlier releases
// do not, and a member that has moved cannot be dialed. Their requests are accepted as in Go etcd.

import { hex, type MemberId } from '../base/units.js';
import { type LocalMember, PROCESS_HEADER } from './local-member.js';
import { placeOf, type UrlPicker } from './peer-url.js';

/** `unverified`: a dial is about to decide. The peer may have restarted without closing its connections. */
export type Sender = 'member' | 'copy' | 'unverified';

/** What responds at the peer URL. `anonymous` includes nothing at all. */
type Listener = 'undialed' | 'anonymous' | { readonly name: string };

const PROBE_LIMITS = { timeoutMs: 1000, bodyBytesMax: 1024 } as const;
const COPIES_MAX = 16;

export class PeerProcess {
  private readonly local: LocalMember;
  private readonly id: MemberId;
  private readonly urls: UrlPicker;
  private listener: Listener = 'undialed';
  /** Processes that have run beside the member, oldest first. They do not replace it while it restarts. */
  private copies: string[] = [];
  private probe: { cancel(): void } | undefined;

  constructor(local: LocalMember, id: MemberId, urls: UrlPicker) {
    this.local = local;
    this.id = id;
    this.urls = urls;
  }

  /** `name` is the PROCESS_HEADER of a request that has this peer's ID. */
  identify(name: string | undefined, advertisedUrls: readonly string[]): Sender {
    const { listener } = this;
    if (name === undefined) return 'member';
    if (typeof listener === 'object' && listener.name === name) return 'member';
    if (this.copies.includes(name)) return 'copy';
    if (listener === 'anonymous') return 'member';
    // Members that start together do not wait for each other's first dial.
    if (listener === 'undialed' && advertisedUrls.some((url) => this.urls.includes(url)))
      return 'member';
    if (this.probe === undefined) this.verify(name);
    return 'unverified';
  }

  /** A dial has failed, or its response has this PROCESS_HEADER. The URL may lead to another member. */
  onDialed(name: string | undefined): void {
    this.listener = name?.startsWith(`${hex(this.id)} `) ? { name } : 'anonymous';
    this.copies = this.copies.filter((copy) => copy !== name);
  }

  stop(): void {
    this.probe?.cancel();
  }

  private verify(sender: string): void {
    const { client, processName } = this.local;
    const place = placeOf(this.urls.current());
    if (place === undefined) return;
    const headers = [[PROCESS_HEADER, processName] as const];
    const request = { ...place, method: 'GET', target: '/raft/probing', headers };
    this.probe = client.request(request, PROBE_LIMITS, (_error, response) => {
      this.probe = undefined;
      // A busy member stays the member until its stream is lost too.
      if (response === undefined && this.listener !== 'undialed') return;
      const name = response?.headers.get(PROCESS_HEADER.toLowerCase());
      this.onDialed(name);
      if (this.listener !== 'anonymous' && name !== sender)
        this.copies = [...this.copies, sender].slice(-COPIES_MAX);
    });
  }
}
