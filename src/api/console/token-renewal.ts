// Keeps the simple token of an open console alive on the other members. Each member expires it
// separately, and a load balancer may move the tab to any of them when no login is possible.

import { CONSOLE_PEER_TIMEOUT_MS } from '../../base/limits.js';
import type { HttpExchange } from '../../rpc/http/http-exchange.js';
import { askMember } from '../../server/consensus/ask-member.js';
import { callerOf, metadataOf } from '../grpc/user-request.js';
import { identityOf } from '../grpc/callers.js';
import type { ConsoleServer } from '../server-views.js';
import { respondJson } from './caller.js';
import { recipientHeader } from './peer-report.js';

export const PEER_RENEWAL_PATH = '/members/console/renewal';

const RENEWALS_PER_TTL = 10;

export class TokenRenewal {
  private readonly server: ConsoleServer;
  private readonly recentTokens = new Set<string>();

  constructor(server: ConsoleServer) {
    this.server = server;
  }

  /** This member must have accepted the exchange's token. */
  spread(exchange: HttpExchange): void {
    const { askPeer, log, host, options, state, localId } = this.server;
    const token = exchange.header('authorization') ?? '';
    const isSimple = state.auth.isEnabled && state.auth.tokens.indexOf(token) > 0;
    if (!isSimple || options.tokens.kind !== 'simple' || this.recentTokens.has(token)) return;
    this.recentTokens.add(token);
    const pauseMs = (1000 * options.tokens.ttlSeconds) / RENEWALS_PER_TTL;
    host.timers.after(pauseMs, () => this.recentTokens.delete(token));
    for (const { id, peerUrls: urls } of state.membership.members()) {
      if (id === localId) continue;
      const headers = [recipientHeader(this.server, id), ...metadataOf(exchange)];
      askMember(
        { askPeer, log, timeoutMs: CONSOLE_PEER_TIMEOUT_MS },
        { urls, path: PEER_RENEWAL_PATH, headers },
        (response) => response,
        () => undefined,
      );
    }
  }

  /** Checking a token renews it. The response does not reveal whether it is valid. */
  renew(exchange: HttpExchange): void {
    identityOf(this.server, callerOf(exchange, exchange.header('authorization')));
    respondJson(exchange, {});
  }
}
