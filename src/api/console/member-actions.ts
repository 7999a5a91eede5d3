// The console's actions that a particular member must perform. The browser may reach only one member,
// so that member relays them, and the recipient authorizes the caller again.

import type { Identity } from '../../auth/identity.js';
import { EMPTY_BYTES } from '../../base/bytes.js';
import { Code, Errors, etcdError } from '../../base/errors.js';
import { hex, type MemberId } from '../../base/units.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import { callLocally } from '../../rpc/grpc/local-call.js';
import {
  encodeMemberPromoteRequest,
  encodeMoveLeaderRequest,
} from '../../wire/gen/etcdserverpb.js';
import { clusterMethods, maintenanceMethods } from '../../wire/gen/methods.js';
import type { GrpcStatus } from '../../wire/grpc.js';
import type { UserRequest } from '../grpc/user-request.js';
import { type ConsolePorts, sendStatus } from './caller.js';
import { jsonOf } from './peer-report.js';
import { type Relay, relayedStatus } from './relay.js';

export interface MemberAction {
  readonly name: string;
  /** Otherwise the member that it concerns performs it. */
  readonly isForLeader: boolean;
  readonly methodPath: string;
  message(id: MemberId): Uint8Array;
}

export const MEMBER_ACTIONS: readonly MemberAction[] = [
  {
    name: 'defragment',
    isForLeader: false,
    methodPath: maintenanceMethods.defragment.path,
    message: () => EMPTY_BYTES,
  },
  {
    name: 'move-leader',
    isForLeader: true,
    methodPath: maintenanceMethods.moveLeader.path,
    message: (targetId) => encodeMoveLeaderRequest({ targetId }),
  },
  {
    name: 'promote',
    isForLeader: true,
    methodPath: clusterMethods.memberPromote.path,
    message: (id) => encodeMemberPromoteRequest({ id }),
  },
];

/** How long a member waits for a defragmentation that it has relayed. */
const RELAY_TIMEOUT_MS = 3_600_000;
const NO_MEMBER = etcdError(Code.invalidArgument, 'the query must be member=ID, in decimal');

export function peerPathOf({ name }: MemberAction): string {
  return `/members/console/${name}`;
}

export class MemberActions {
  private readonly ports: ConsolePorts;
  private readonly relay: Relay;

  constructor(ports: ConsolePorts, relay: Relay) {
    this.ports = ports;
    this.relay = relay;
  }

  /** Performs the action, or relays it to the member that must. */
  start(action: MemberAction, request: UserRequest, caller: Identity): void {
    const { server } = this.ports;
    const id = this.memberIdOf(request);
    if (id === undefined) return;
    const recipient = server.state.membership.member(action.isForLeader ? server.lead : id);
    if (recipient === undefined) sendStatus(request, Errors.noLeader);
    else if (recipient.id === server.localId) this.perform(action, request);
    else this.send(request, caller, recipient, `${peerPathOf(action)}?member=${id}`);
  }

  private send(
    request: UserRequest,
    caller: Identity,
    recipient: MemberRecord,
    path: string,
  ): void {
    const { headers, discard } = this.relay.issue(request, caller, recipient.id);
    const relayed = {
      url: recipient.peerUrls[0] ?? '',
      method: 'POST' as const,
      path,
      headers,
      body: EMPTY_BYTES,
      timeoutMs: RELAY_TIMEOUT_MS,
    };
    const pending = this.ports.server.askPeer(relayed, (response, reason) => {
      discard();
      const status = response && jsonOf<GrpcStatus>(response);
      if (typeof status?.code === 'number') return sendStatus(request, relayedStatus(status));
      const code = response?.status === 404 ? Code.unimplemented : Code.unavailable;
      const cause = reason ?? `HTTP status ${response?.status}`;
      const message = `cannot relay the request to member ${hex(recipient.id)}: ${cause}`;
      sendStatus(request, { code, message });
    });
    request.onClose(() => {
      discard();
      pending.cancel();
    });
  }

  /** Calls this member's gRPC method, which authorizes and audits it as usual. */
  perform(action: MemberAction, request: UserRequest): void {
    const id = this.memberIdOf(request);
    if (id === undefined) return;
    const call = callLocally(this.ports.grpc, action.methodPath, request.callOptions(), {
      onMessage: () => undefined,
      onStatus: (status) => sendStatus(request, status),
    });
    request.onClose(() => call.cancel());
    call.send(action.message(id));
    call.halfClose();
  }

  /** Responds with the error if the query names no member. */
  private memberIdOf(request: UserRequest): MemberId | undefined {
    const digits = /^member=(\d{1,20})$/.exec(request.exchange.query)?.[1];
    const id = digits === undefined ? undefined : BigInt(digits);
    request.memberId = id;
    if (id !== undefined && this.ports.server.state.membership.member(id)) return id;
    sendStatus(request, id === undefined ? NO_MEMBER : Errors.memberNotFound);
    return undefined;
  }
}
