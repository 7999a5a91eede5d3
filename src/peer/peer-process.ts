// Which process a peer is: the one that responds when this member dials its peer URL.
//
// A copy of a data directory has the member's ID and history, and often its flags. Its requests would take
// over the member's streams. So etcd-ts processes name themselves in a header. Go etcd and earlier releases
// differ only in the URLs that they advertise. A member that has moved cannot be dialed, and is accepted as in Go etcd.

import { hex, type MemberId } from '../base/units.js';
import type { HttpExchange } from '../rpc/http/http-exchange.js';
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
  /** What the reader of this member's message stream advertises. */
  private readerUrls: readonly string[] = [];
  private probe: { cancel(): void } | undefined;

  constructor(local: LocalMember, id: MemberId, urls: UrlPicker) {
    this.local = local;
    this.id = id;
    this.urls = urls;
  }

  /** For a request that has this peer's ID. `isLinked`: message streams are open in both directions. */
  identify(name: string | undefined, advertisedUrls: readonly string[], isLinked: boolean): Sender {
    const { listener } = this;
    const isInPlace = this.isStored(advertisedUrls);
    if (name !== undefined && this.copies.includes(name)) return 'copy';
    if (name === undefined || listener === 'anonymous')
      return isLinked && this.isStored(this.readerUrls) && !isInPlace ? 'copy' : 'member';
    // Members that start together do not wait for each other's first dial.
    if (listener === 'undialed' ? isInPlace : listener.name === name) return 'member';
    if (this.probe === undefined) this.verify(name);
    return 'unverified';
  }

  /** A dial has failed, or its response has this PROCESS_HEADER. The URL may lead to another member. */
  onDialed(name: string | undefined): void {
    this.listener = name?.startsWith(`${hex(this.id)} `) ? { name } : 'anonymous';
    this.copies = this.copies.filter((copy) => copy !== name);
  }

  onReader(advertisedUrls: readonly string[]): void {
    this.readerUrls = advertisedUrls;
  }

  stop(): void {
    this.probe?.cancel();
  }

  private isStored(urls: readonly string[]): boolean {
    return urls.some((url) => this.urls.includes(url));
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

export function processOf(exchange: HttpExchange): string | undefined {
  return exchange.header(PROCESS_HEADER.toLowerCase());
}

export function advertisedUrlsOf(exchange: HttpExchange): string[] {
  return exchange.header('x-peerurls')?.split(',') ?? [];
}
