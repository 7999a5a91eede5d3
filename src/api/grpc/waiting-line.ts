// What Lock and Campaign have in common: a place in a line under the caller's lease, or under one
// of its own (60 s, as etcd's). The caller renews its own lease, so that a hung caller drops out of
// the wait queue. A lease granted here is renewed while the call waits, as the caller cannot know it.

import type { EtcdError } from '../../base/errors.js';
import type { CallOptions } from '../../rpc/grpc/grpc-channel.js';
import type { ServerCall } from '../../rpc/server-call.js';
import { type CallPort, callWith } from '../../client/calls/call-port.js';
import { keyOf, type Place, PlaceInLine } from '../../client/streams/line.js';
import { Renewal } from '../../client/streams/renewal.js';
import { decodeLeaseGrantResponse, encodeLeaseGrantRequest } from '../../wire/gen/etcdserverpb.js';
import type { CallerPort, InProcess } from './in-process.js';

const GRANT = { path: '/etcdserverpb.Lease/LeaseGrant', isRepeatable: false };
const OWN_LEASE_SECONDS = 60;
const NO_OPTIONS: CallOptions = {};

interface LineRequest {
  readonly name: string;
  readonly lease: bigint;
  readonly value: Uint8Array;
  readonly replacesValue: boolean;
}

/** The call is answered with `answerOf` when it is at the head, or refused. */
export function waitInLine(
  inProcess: InProcess,
  call: ServerCall,
  request: LineRequest,
  answerOf: (place: Place, lease: bigint) => Uint8Array,
): void {
  const port = inProcess.portOf(call);
  const stand = (lease: bigint): void => {
    if (!call.isOver()) new Waiting(inProcess, call, port, request, lease, answerOf);
  };
  if (request.lease !== 0n) {
    stand(request.lease);
    return;
  }
  const bytes = encodeLeaseGrantRequest({ ttl: OWN_LEASE_SECONDS, id: 0n });
  callWith(port, GRANT, bytes, NO_OPTIONS, decodeLeaseGrantResponse, (status, granted) => {
    if (granted === undefined) inProcess.end(call, status);
    else stand(granted.id);
  });
}

class Waiting {
  private readonly port: CallPort;
  private readonly lease: bigint;
  private readonly place: PlaceInLine;
  private renewal: Renewal | undefined = undefined;

  constructor(
    inProcess: InProcess,
    call: ServerCall,
    port: CallerPort,
    request: LineRequest,
    lease: bigint,
    answerOf: (place: Place, lease: bigint) => Uint8Array,
  ) {
    const { name, value, replacesValue } = request;
    this.port = port;
    this.lease = lease;
    const line = { prefix: `${name}/`, lease, value, replacesValue, call: NO_OPTIONS };
    // Waiting only reads, but a caller that could not join the queue now must not win.
    let refusal: EtcdError | undefined;
    const isAbandoned = (): boolean => {
      refusal = port.keyRefusal('write', keyOf(line), '');
      return refusal !== undefined || call.isAbandoned?.() === true;
    };
    this.place = new PlaceInLine(
      port,
      { ...line, isInProcess: true, isAbandoned },
      {
        onWait: () => {
          if (request.lease === 0n) this.keepAlive();
        },
        onEnd: (status, place) => {
          this.renewal?.stop();
          inProcess.end(call, place === undefined ? (refusal ?? status) : answerOf(place, lease));
        },
      },
    );
    inProcess.begin(call, this);
  }

  cancel(): void {
    this.renewal?.stop();
    this.place.leave();
  }

  private keepAlive(): void {
    const { lease: id, port } = this;
    this.renewal ??= new Renewal(
      port,
      { id, ttlSeconds: 0, grantedUs: 0 },
      {
        // The call fails when its key is deleted.
        onLost: () => undefined,
      },
    );
  }
}
