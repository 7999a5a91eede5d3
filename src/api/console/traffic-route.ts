// GET /console/traffic: the traffic report of this member, or of a peer that it queries.
//
// A report contains keys, and the peer port may be open to hosts that the client port is not, so a
// root token is not enough there: without authentication, none is needed. The querying member also
// sends a random ticket, which the recipient redeems at that member's registered peer URL.

import { encodeBase64 } from '../../base/base64.js';
import { Code, Errors, etcdError } from '../../base/errors.js';
import { CONSOLE_PEER_TIMEOUT_MS } from '../../base/limits.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import { callLocally } from '../../rpc/grpc/local-call.js';
import type { HttpExchange } from '../../rpc/http/http-exchange.js';
import { askMember } from '../../server/consensus/ask-member.js';
import { decodeTopResponse, encodeTopRequest } from '../../wire/gen/etcdts.js';
import { trafficMethods } from '../../wire/gen/methods.js';
import type { GrpcStatus } from '../../wire/grpc.js';
import { metadataOf, type UserRequest } from '../grpc/user-request.js';
import { type ConsolePorts, respondJson, respondStatus, sendJson, sendStatus } from './caller.js';
import { jsonOf, recipientHeader } from './peer-report.js';

export const PEER_TRAFFIC_PATH = '/members/console/traffic';
export const PEER_TICKET_PATH = '/members/console/ticket';

const TICKET_HEADER = 'x-etcd-console-ticket';
const TICKET_BYTES = 18;
/** On the peer port, `member` is the one that queries. */
const QUERY = /^member=(\d{1,20})&window=(\d{1,6})$/;
const INVALID_QUERY = etcdError(
  Code.invalidArgument,
  'the query must be member=ID&window=SECONDS, in decimal',
);
const UNCONFIRMED = etcdError(
  Code.failedPrecondition,
  'the request could not be confirmed at the peer URL of the querying member',
);
const UNSUPPORTED = etcdError(
  Code.unimplemented,
  'it runs Go etcd or etcd-ts before 0.4.0, or its gateway is off',
);

export class TrafficRoute {
  private readonly ports: ConsolePorts;
  /** Of the queries in flight. */
  private readonly tickets = new Set<string>();

  constructor(ports: ConsolePorts) {
    this.ports = ports;
  }

  send(request: UserRequest): void {
    this.parse(request, (member, windowSeconds) => {
      if (member.id === this.ports.server.localId) this.sendLocal(request, windowSeconds);
      else this.relay(request, member, windowSeconds);
    });
  }

  sendToPeer(request: UserRequest): void {
    const { server } = this.ports;
    const ticket = request.exchange.header(TICKET_HEADER) ?? '';
    if (!/^[\w-]{1,64}$/.test(ticket)) {
      sendStatus(request, UNCONFIRMED);
      return;
    }
    this.parse(request, ({ id, peerUrls: urls }, windowSeconds) => {
      const pending = askMember(
        { askPeer: server.askPeer, log: server.log, timeoutMs: CONSOLE_PEER_TIMEOUT_MS },
        {
          urls,
          path: PEER_TICKET_PATH,
          headers: [recipientHeader(server, id), [TICKET_HEADER, ticket]],
        },
        (response) => jsonOf<{ isRedeemed?: boolean }>(response)?.isRedeemed,
        (isRedeemed) => {
          if (isRedeemed === true && server.isRunning()) this.sendLocal(request, windowSeconds);
          else sendStatus(request, UNCONFIRMED);
        },
      );
      request.onClose(() => pending.cancel());
    });
  }

  redeem(exchange: HttpExchange): void {
    if (this.tickets.delete(exchange.header(TICKET_HEADER) ?? ''))
      respondJson(exchange, { isRedeemed: true });
    else respondStatus(exchange, UNCONFIRMED);
  }

  private parse(
    request: UserRequest,
    run: (member: MemberRecord, windowSeconds: number) => void,
  ): void {
    const [, id, seconds] = QUERY.exec(request.exchange.query) ?? [];
    const member = id && this.ports.server.state.membership.member(BigInt(id));
    if (member) run(member, Number(seconds));
    else sendStatus(request, id ? Errors.memberNotFound : INVALID_QUERY);
  }

  private sendLocal(request: UserRequest, windowSeconds: number): void {
    const { exchange } = request;
    const options = {
      peer: exchange.peer,
      authority: exchange.host,
      metadata: metadataOf(exchange),
    };
    const call = callLocally(this.ports.grpc, trafficMethods.top.path, options, {
      onMessage: (message) =>
        sendJson(request, { ...decodeTopResponse(message), header: undefined }),
      onStatus: (status) => {
        if (status.code !== Code.ok) sendStatus(request, status);
      },
    });
    request.onClose(() => call.cancel());
    call.send(encodeTopRequest({ windowSeconds }));
    call.halfClose();
  }

  private relay(
    request: UserRequest,
    { id, peerUrls: urls }: MemberRecord,
    windowSeconds: number,
  ): void {
    const { server } = this.ports;
    const secret = new Uint8Array(TICKET_BYTES);
    server.host.crypto.secureRandom(secret);
    const ticket = encodeBase64(secret, 'url');
    this.tickets.add(ticket);
    const path = `${PEER_TRAFFIC_PATH}?member=${server.localId}&window=${windowSeconds}`;
    const pending = askMember(
      { askPeer: server.askPeer, log: server.log, timeoutMs: 2 * CONSOLE_PEER_TIMEOUT_MS },
      {
        urls,
        path,
        headers: [
          recipientHeader(server, id),
          [TICKET_HEADER, ticket],
          ...metadataOf(request.exchange),
        ],
      },
      (response): Partial<GrpcStatus & { windowMs: number }> | undefined =>
        jsonOf(response) ?? (response.status === 404 ? UNSUPPORTED : undefined),
      (result, reason) => {
        this.tickets.delete(ticket);
        const { code = Code.unavailable, message = reason } = result ?? {};
        if (result?.windowMs !== undefined) sendJson(request, result);
        else sendStatus(request, { code, message });
      },
    );
    request.onClose(() => {
      this.tickets.delete(ticket);
      pending.cancel();
    });
  }
}
