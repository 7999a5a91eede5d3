// Lets a member send a console request to a peer in its caller's name.
//
// The peer may not know the caller's token, because a restart forgets simple tokens. So the request also
// carries a random ticket. The peer redeems it at the sender's registered peer URL, and learns the user.
// The peer port may be open to other hosts, but only that member responds at that URL.

import { type Identity, NOBODY } from '../../auth/identity.js';
import { encodeBase64 } from '../../base/base64.js';
import { Code, Errors, etcdError } from '../../base/errors.js';
import { CONSOLE_PEER_TIMEOUT_MS } from '../../base/limits.js';
import type { MemberId } from '../../base/units.js';
import type { HttpExchange } from '../../rpc/http/http-exchange.js';
import { askMember } from '../../server/consensus/ask-member.js';
import type { GrpcStatus } from '../../wire/grpc.js';
import { metadataOf, type UserRequest } from '../grpc/user-request.js';
import { type ConsolePorts, respondJson, respondStatus } from './caller.js';
import { jsonOf, recipientHeader } from './peer-report.js';

export const PEER_TICKET_PATH = '/members/console/ticket';
export const UNCONFIRMED = etcdError(
  Code.failedPrecondition,
  'the request could not be confirmed at the peer URL of the querying member',
);

const TICKET_HEADER = 'x-etcd-console-ticket';
/** A traffic query also names its sender in the URL. */
const SENDER_HEADER = 'x-etcd-console-sender';
const TICKET_BYTES = 18;
const LOGIN_ERRORS = [Errors.invalidAuthToken, Errors.authOldRevision, Errors.userEmpty];
const LOGIN_UNKNOWN = etcdError(
  Code.failedPrecondition,
  'that member does not know this login, and could not confirm it with this member. Log in again, or use its own console',
);

interface Redemption {
  readonly isRedeemed?: boolean;
  readonly caller?: Identity | undefined;
}

export interface Ticket {
  readonly headers: readonly (readonly [string, string])[];
  /** Call it when the request has ended. */
  discard(): void;
}

export class Relay {
  private readonly ports: ConsolePorts;
  /** The callers of the requests in flight, by ticket. */
  private readonly callers = new Map<string, Identity>();

  constructor(ports: ConsolePorts) {
    this.ports = ports;
  }

  issue(request: UserRequest, caller: Identity, recipient: MemberId): Ticket {
    const { server } = this.ports;
    const secret = new Uint8Array(TICKET_BYTES);
    server.host.crypto.secureRandom(secret);
    const ticket = encodeBase64(secret, 'url');
    this.callers.set(ticket, caller);
    return {
      headers: [
        recipientHeader(server, recipient),
        [TICKET_HEADER, ticket],
        [SENDER_HEADER, String(server.localId)],
        ...metadataOf(request.exchange),
      ],
      discard: () => void this.callers.delete(ticket),
    };
  }

  redeem(exchange: HttpExchange): void {
    const ticket = exchange.header(TICKET_HEADER) ?? '';
    const caller = this.callers.get(ticket);
    this.callers.delete(ticket);
    if (caller === undefined) {
      respondStatus(exchange, UNCONFIRMED);
      return;
    }
    // A starting member may have missed changes to users.
    const isVouched = caller !== NOBODY && !this.ports.isStarting?.();
    const redemption: Redemption = { isRedeemed: true, caller: isVouched ? caller : undefined };
    respondJson(exchange, redemption);
  }

  /** Redeems the request's ticket. Unless that names the user, the request's token counts. */
  confirm(request: UserRequest, done: (isConfirmed: boolean) => void): void {
    const { server } = this.ports;
    const ticket = request.exchange.header(TICKET_HEADER) ?? '';
    const senderId =
      request.exchange.header(SENDER_HEADER) ?? /^member=(\d+)&/.exec(request.exchange.query)?.[1];
    const sender = server.state.membership.members().find(({ id }) => String(id) === senderId);
    if (sender === undefined || !/^[\w-]{1,64}$/.test(ticket)) {
      done(false);
      return;
    }
    const pending = askMember(
      { askPeer: server.askPeer, log: server.log, timeoutMs: CONSOLE_PEER_TIMEOUT_MS },
      {
        urls: sender.peerUrls,
        path: PEER_TICKET_PATH,
        headers: [recipientHeader(server, sender.id), [TICKET_HEADER, ticket]],
      },
      (response) => jsonOf<Redemption>(response),
      (redemption) => {
        if (!server.isRunning()) return respondStatus(request.exchange, Errors.stopped);
        if (redemption?.caller !== undefined) request.actFor(redemption.caller);
        done(redemption?.isRedeemed === true);
      },
    );
    request.onClose(() => pending.cancel());
  }
}

/** A peer's refusal of a login must not read as this member's, on which a console ends its session. */
export function relayedStatus(status: GrpcStatus): GrpcStatus {
  return LOGIN_ERRORS.some(({ message }) => message === status.message) ? LOGIN_UNKNOWN : status;
}
