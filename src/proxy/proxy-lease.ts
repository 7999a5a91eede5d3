// etcdserverpb.Lease/LeaseKeepAlive for clients of the proxy. Each request has its answer; a
// refusal ends the client's stream, as a member would.

import { guardStream } from '../api/grpc/answers.js';
import { Code } from '../base/errors.js';
import { PROXY_RENEWALS_PER_STREAM_MAX } from '../base/limits.js';
import type { GrpcStatus } from '../rpc/grpc/grpc-channel.js';
import type { CallEvents, GrpcMethods, ServerCall } from '../rpc/server-call.js';
import { decodeLeaseKeepAliveRequest } from '../wire/gen/etcdserverpb.js';
import { leaseMethods } from '../wire/gen/methods.js';
import type { CallerMetadata, Metadata } from './caller-metadata.js';
import type { Renewals, RenewalWaiter } from './renewals.js';

export function registerKeepAlive(
  methods: GrpcMethods,
  renewals: Renewals,
  callers: CallerMetadata,
): void {
  methods.stream(leaseMethods.leaseKeepAlive.path, (call) => {
    const client = new KeepAlive(renewals, call, callers);
    call.receive(guardStream(call, client, () => undefined));
  });
}

class KeepAlive implements CallEvents, RenewalWaiter {
  private readonly renewals: Renewals;
  private readonly call: ServerCall;
  private readonly caller: Metadata | undefined;
  readonly requiresLeader: boolean;
  private underWay = 0;
  private isEnding = false;

  constructor(renewals: Renewals, call: ServerCall, callers: CallerMetadata) {
    this.renewals = renewals;
    this.call = call;
    this.caller = callers.identityOf(call);
    this.requiresLeader = callers.requiresLeader(call);
    call.onDrain(() => this.goOn());
  }

  onMessage(message: Uint8Array): void {
    const { id } = decodeLeaseKeepAliveRequest(message);
    this.underWay += 1;
    this.renewals.renew(this.caller, id, this);
    if (this.isFull()) this.call.pause();
  }

  onHalfClose(): void {
    this.isEnding = true;
    this.endIfDone();
  }

  isGone(): boolean {
    return this.call.isOver();
  }

  onRenewed(answer: Uint8Array): void {
    this.underWay -= 1;
    if (this.call.send(answer)) this.goOn();
    else this.call.pause();
    this.endIfDone();
  }

  private goOn(): void {
    if (!this.isFull()) this.call.resume();
  }

  /** clientv3 renews all its leases on one stream, and may need thousands for each round trip. */
  private isFull(): boolean {
    return this.renewals.isBusy && this.underWay >= PROXY_RENEWALS_PER_STREAM_MAX;
  }

  onRefused({ code, message }: GrpcStatus): void {
    this.call.finish(code, message);
  }

  private endIfDone(): void {
    if (this.isEnding && this.underWay === 0) this.call.finish(Code.ok, '');
  }
}
