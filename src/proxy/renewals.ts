// Renewals of leases for all clients of the proxy: few streams to the cluster, however many clients
// keep leases alive, and one renewal where several keep the same.
//
// A member answers the renewals of a stream in order. A stream lives as long as there are any under
// way on it; when it breaks or stalls they are sent to another member. A refusal ends the stream: it
// concerns the oldest, and the others go on. Nothing is renewed that no client has asked for: the
// leases of clients that are gone end, and those of a proxy that is gone.

import { Errors } from '../base/errors.js';
import { CLIENT_RETRY_PAUSE_MS, PROXY_RENEWALS_PER_STREAM_MAX } from '../base/limits.js';
import type { LeaseId } from '../base/units.js';
import type { CallPort, Tried } from '../client/calls/call-port.js';
import { isTransient } from '../client/calls/transient.js';
import type { TimerHandle } from '../host/host.js';
import type { ClientStream, GrpcStatus } from '../rpc/grpc/grpc-channel.js';
import { encodeLeaseKeepAliveRequest } from '../wire/gen/etcdserverpb.js';
import { HAS_LEADER, type Metadata } from './caller-metadata.js';

/** The proxy resends unanswered renewals to the next member after this time, doubled per round. */
const PROXY_RENEWAL_RESEND_MS = 400;

/** With this many unanswered renewals, the proxy holds back each stream that has many. */
const BUSY_RENEWALS_MIN = 4096;

const PATH = '/etcdserverpb.Lease/LeaseKeepAlive';

/** Who waits for an answer; after a refusal it is gone. */
export interface RenewalWaiter {
  /** It is refused as soon as a member has no leader; the others wait for one. */
  readonly requiresLeader: boolean;
  isGone(): boolean;
  onRenewed(answer: Uint8Array): void;
  onRefused(status: GrpcStatus): void;
}

/** One lease, and everybody who has asked since it was sent. */
interface Renewal {
  /** Of whom, and which. */
  readonly name: string;
  readonly id: LeaseId;
  readonly waiters: RenewalWaiter[];
}

export class Renewals {
  private readonly port: CallPort;
  private readonly underWay = new Map<string, Renewal>();
  /** By who asks: rights are the server's to judge. */
  private readonly lines = new Map<string, RenewalLine[]>();
  private waitersCount = 0;

  constructor(port: CallPort) {
    this.port = port;
  }

  get isBusy(): boolean {
    return this.waitersCount >= BUSY_RENEWALS_MIN;
  }

  renew(caller: Metadata | undefined, id: LeaseId, waiter: RenewalWaiter): void {
    this.waitersCount++;
    const who = caller?.flat().join('\n') ?? '';
    const name = `${who}\n${id}`;
    const known = this.underWay.get(name);
    if (known !== undefined) {
      known.waiters.push(waiter);
      return;
    }
    const renewal = { name, id, waiters: [waiter] };
    this.underWay.set(name, renewal);
    const line = this.lines.get(who)?.find((one) => one.hasRoom()) ?? this.open(who, caller);
    line.send(renewal);
  }

  /** It is answered, or nobody waits for it any more. */
  forget({ name, waiters }: Renewal): void {
    this.waitersCount -= waiters.length;
    this.underWay.delete(name);
  }

  private open(name: string, caller: Metadata | undefined): RenewalLine {
    const line: RenewalLine = new RenewalLine({ port: this.port, renewals: this }, caller, () => {
      const others = this.lines.get(name)?.filter((one) => one !== line) ?? [];
      if (others.length > 0) this.lines.set(name, others);
      else this.lines.delete(name);
    });
    this.lines.set(name, [...(this.lines.get(name) ?? []), line]);
    return line;
  }
}

interface LinePorts {
  readonly port: CallPort;
  readonly renewals: Renewals;
}

class RenewalLine {
  private readonly ports: LinePorts;
  private readonly caller: Metadata | undefined;
  private readonly ended: () => void;
  /** Sent and not answered, oldest first. */
  private underWay: Renewal[] = [];
  private stream: ClientStream | undefined = undefined;
  /** All are sent anew in a moment. */
  private isBroken = false;
  private readonly tried: Tried = new Set();
  private stallTimer: TimerHandle | undefined = undefined;
  /** Streams that were abandoned since the last response. */
  private stalls = 0;

  constructor(ports: LinePorts, caller: Metadata | undefined, ended: () => void) {
    this.ports = ports;
    this.caller = caller;
    this.ended = ended;
  }

  hasRoom(): boolean {
    return this.underWay.length < PROXY_RENEWALS_PER_STREAM_MAX;
  }

  send(renewal: Renewal): void {
    this.underWay.push(renewal);
    if (this.isBroken) return;
    this.stream ??= this.open();
    this.stream.send(encodeLeaseKeepAliveRequest({ id: renewal.id }));
  }

  private open(): ClientStream {
    const options = {
      metadata: [...(this.caller ?? []), HAS_LEADER],
      tried: this.tried,
      failsFast: true,
    };
    this.expectResponse();
    const stream = this.ports.port.stream(PATH, options, {
      onMessage: (answer) => {
        if (stream === this.stream) this.onAnswer(answer);
      },
      onStatus: (status) => {
        if (stream === this.stream) this.onBroken(status);
      },
    });
    return stream;
  }

  /** Moves to the next member unless the oldest renewal is answered in time. */
  private expectResponse(): void {
    const { host, endpointCount = 1 } = this.ports.port;
    if (endpointCount === 1) return;
    const rounds = Math.floor(this.stalls / endpointCount);
    const [oldest] = this.underWay;
    this.stallTimer = host.timers.after(PROXY_RENEWAL_RESEND_MS * 2 ** rounds, () => {
      if (this.underWay[0] !== oldest) {
        this.expectResponse();
        return;
      }
      const { stream } = this;
      this.stalls++;
      this.stream = undefined;
      stream?.cancel();
      this.sendAgain();
    });
  }

  private onAnswer(answer: Uint8Array): void {
    this.stalls = 0;
    const renewal = this.takeOldest();
    if (this.underWay.length === 0) {
      this.stallTimer?.cancel();
      this.stream?.halfClose();
      this.stream = undefined;
      this.ended();
    }
    for (const waiter of renewal?.waiters ?? []) waiter.onRenewed(answer);
  }

  private onBroken(status: GrpcStatus): void {
    this.stream = undefined;
    this.stallTimer?.cancel();
    this.isBroken = true;
    const isLost = isTransient(this.ports.port, status);
    const refused = isLost ? undefined : this.takeOldest();
    this.ports.port.host.timers.after(CLIENT_RETRY_PAUSE_MS, () => this.sendAgain());
    for (const waiter of refused?.waiters ?? []) waiter.onRefused(status);
    if (status.message !== Errors.noLeader.message) return;
    for (const waiter of this.underWay.flatMap(({ waiters }) => waiters)) {
      if (waiter.requiresLeader) waiter.onRefused(status);
    }
  }

  private takeOldest(): Renewal | undefined {
    const renewal = this.underWay.shift();
    if (renewal !== undefined) this.ports.renewals.forget(renewal);
    return renewal;
  }

  private sendAgain(): void {
    const all = this.underWay;
    const left = all.filter(({ waiters }) => !waiters.every((one) => one.isGone()));
    for (const renewal of all) if (!left.includes(renewal)) this.ports.renewals.forget(renewal);
    this.underWay = [];
    this.isBroken = false;
    if (left.length === 0) this.ended();
    for (const renewal of left) this.send(renewal);
  }
}
