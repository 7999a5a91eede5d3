// All watches of the cluster, and which client takes part in which: as few as there are different
// things that clients watch, and for a moment one more for who asks about the past.
//
// Whoever comes to a watch that others have opened needs two things from the server first: the
// right to read these keys, and, to watch "from now on", the revision that now is, since what he
// has seen happen before must not come. Both are in the answer to a transaction that would read the
// keys if it failed, and does not fail: so nothing is read.

import { NOT_SHAREABLE } from '../api/methods/sharing.js';
import { Code, codeName } from '../base/errors.js';
import { CLIENT_RETRY_PAUSE_MS } from '../base/limits.js';
import type { Registry } from '../base/metrics.js';
import type { Revision } from '../base/units.js';
import { callWith } from '../client/calls/call-port.js';
import { isRateLimited } from '../client/calls/transient.js';
import { isAheadOfRaised } from '../cluster/revision-floor.js';
import type { GrpcStatus } from '../rpc/grpc/grpc-channel.js';
import {
  decodeTxnResponse,
  encodeResponseHeader,
  encodeTxnRequest,
  newRangeRequest,
  newRequestOp,
  newTxnRequest,
} from '../wire/gen/etcdserverpb.js';
import {
  metadataOf,
  SharedWatch,
  type SharedWatchOwner,
  type SharedWatchPorts,
  type WatchOrigin,
  type WatchReceiver,
} from './shared-watch.js';

const TXN = { path: '/etcdserverpb.KV/Txn', isRepeatable: true };

/** One for all who have come before it was sent; who comes later has seen more. */
interface Question {
  readonly asked: Set<WatchReceiver>;
  readonly later: Set<WatchReceiver>;
}

export class WatchHub implements SharedWatchOwner {
  private readonly ports: SharedWatchPorts;
  /** By what is watched. */
  private readonly groups = new Map<string, SharedWatch[]>();
  /** Under way, by who asks and for what. */
  private readonly questions = new Map<string, Question>();

  constructor(ports: Omit<SharedWatchPorts, 'shared'>, registry: Registry) {
    const coalesced = registry.counter(
      'etcd_grpc_proxy_events_coalescing_total',
      'Total number of events coalescing',
    );
    this.ports = {
      ...ports,
      shared: (clients) => {
        coalesced.value += clients - 1;
      },
    };
    registry.sampled(
      'gauge',
      'etcd_grpc_proxy_watchers_coalescing_total',
      'Total number of current watchers coalescing',
      () => this.coalescedCount(),
    );
  }

  /** Begins to tell it of events, or goes on. */
  join(receiver: WatchReceiver): void {
    const group = this.groups.get(groupOf(receiver));
    if (group === undefined) return this.open(receiver);
    if (!receiver.mayRead || receiver.next === 0) return this.ask(receiver);
    const found = this.isAhead(receiver.next) ? undefined : nearestTo(receiver.next, group);
    if (found === undefined) this.open(receiver);
    else found.add(receiver);
  }

  leave(receiver: WatchReceiver): void {
    const question = this.questions.get(askerOf(receiver));
    question?.asked.delete(receiver);
    question?.later.delete(receiver);
    receiver.place?.remove(receiver);
  }

  onLive(watch: SharedWatch): void {
    for (const other of this.groups.get(groupOf(watch.origin)) ?? []) {
      if (other === watch || !other.isLive || other.told === 0) continue;
      if (this.isAhead(Math.max(watch.told, other.told))) continue;
      // Who is behind tells the others nothing twice: they know what they have heard.
      if (watch.told >= other.told) watch.moveTo(other);
      else other.moveTo(watch);
      return;
    }
  }

  onOver(watch: SharedWatch, left: readonly WatchReceiver[]): void {
    const name = groupOf(watch.origin);
    const others = this.groups.get(name)?.filter((one) => one !== watch) ?? [];
    if (others.length > 0) this.groups.set(name, others);
    else this.groups.delete(name);
    for (const receiver of left) this.join(receiver);
  }

  /** Such a watch is not shared, because the member may have to cancel it. */
  private isAhead(next: Revision): boolean {
    return isAheadOfRaised(next, this.ports.newest.revision);
  }

  private open(receiver: WatchReceiver): void {
    const name = groupOf(receiver);
    const watch = new SharedWatch(this.ports, this, receiver);
    this.groups.set(name, [...(this.groups.get(name) ?? []), watch]);
  }

  private ask(receiver: WatchReceiver): void {
    const name = askerOf(receiver);
    const underWay = this.questions.get(name);
    if (underWay !== undefined) underWay.later.add(receiver);
    else this.send(name, receiver, { asked: new Set([receiver]), later: new Set() });
  }

  private send(name: string, origin: WatchOrigin, question: Question): void {
    this.questions.set(name, question);
    const { key, rangeEnd } = origin.watched;
    const requestRange = newRangeRequest({ key: key === '' ? '\0' : key, rangeEnd });
    const request = newTxnRequest({ failure: [newRequestOp({ requestRange })] });
    const options = { metadata: metadataOf(origin) };
    const bytes = encodeTxnRequest(request);
    callWith(this.ports.port, TXN, bytes, options, decodeTxnResponse, (status, answer) => {
      const { newest } = this.ports;
      const header = answer?.header;
      if (header !== undefined && header.revision > newest.revision) {
        newest.revision = header.revision;
        newest.bytes = encodeResponseHeader(header);
      }
      this.hear(name, question, status, header?.revision);
    });
  }

  private hear(name: string, question: Question, status: GrpcStatus, now?: Revision): void {
    const { asked, later } = question;
    // A tenant's rate limit delays a watch instead of ending it.
    const isLost = status.code === Code.unavailable || isRateLimited(status);
    const [next] = isLost ? [...asked, ...later] : later;
    if (next === undefined) this.questions.delete(name);
    else if (isLost) {
      const again = { asked: new Set([...asked, ...later]), later: new Set<WatchReceiver>() };
      this.questions.set(name, again);
      const { timers } = this.ports.port.host;
      timers.after(CLIENT_RETRY_PAUSE_MS, () => this.send(name, next, again));
      return;
    } else this.send(name, next, { asked: later, later: new Set() });
    if (now !== undefined) {
      for (const receiver of asked) this.admit(receiver, now);
    } else if (status.message === NOT_SHAREABLE.message) {
      for (const receiver of asked) receiver.onFailed(status);
    } else {
      const cancelReason = `rpc error: code = ${codeName(status.code)} desc = ${status.message}`;
      for (const receiver of asked) receiver.onRefused({ cancelReason, compactRevision: 0 });
    }
  }

  private admit(receiver: WatchReceiver, now: Revision): void {
    receiver.mayRead = true;
    if (receiver.next === 0) {
      // What has come since went to the others; he begins behind it, rather than alone.
      const live = this.groups.get(groupOf(receiver))?.find((watch) => watch.isLive);
      receiver.next = Math.max(now, live?.reached ?? 0) + 1;
    }
    this.join(receiver);
  }

  /** Clients that have no watch of the cluster to themselves. */
  private coalescedCount(): number {
    let count = 0;
    for (const watch of [...this.groups.values()].flat()) count += watch.receiversCount() - 1;
    return Math.max(0, count);
  }
}

function groupOf({ watched, caller, isPrivate }: WatchOrigin): string {
  const { key, rangeEnd, prevKv, filters } = watched;
  const owner = isPrivate ? JSON.stringify(caller) : '';
  return `${owner}${[prevKv, [...filters].sort(), key.length].join()} ${key}${rangeEnd}`;
}

function askerOf(receiver: WatchReceiver): string {
  return `${receiver.caller?.flat().join('\n') ?? ''}\n${groupOf(receiver)}`;
}

/** The watch that is nearest to what comes next, and not past it. */
function nearestTo(next: Revision, group: readonly SharedWatch[]): SharedWatch | undefined {
  let found: SharedWatch | undefined;
  for (const watch of group) {
    if (watch.told === 0 || watch.told > next) continue;
    if (found === undefined || watch.told > found.told) found = watch;
  }
  return found;
}
