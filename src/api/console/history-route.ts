// GET /console/history: the charts' samples of this member, or of a peer that it queries.

import { Code, Errors, etcdError } from '../../base/errors.js';
import { CONSOLE_PEER_TIMEOUT_MS } from '../../base/limits.js';
import type { HttpExchange } from '../../rpc/http/http-exchange.js';
import { askMember } from '../../server/consensus/ask-member.js';
import type { HistoryMessage } from '../../wire/console-messages.js';
import type { UserRequest } from '../grpc/user-request.js';
import type { ConsoleServer } from '../server-views.js';
import { respondJson, respondStatus, sendJson, sendStatus } from './caller.js';
import type { MetricHistory } from './metric-history.js';
import { jsonOf, recipientHeader } from './peer-report.js';

export const PEER_HISTORY_PATH = '/members/console/history';

const CLOCK_HEADER = 'x-etcd-now-ms';
const QUERY = /^(?:after=(\d+)(?:&span=(hour|day))?(?:&member=(\d{1,20}))?)?$/;
const INVALID_QUERY = etcdError(
  Code.invalidArgument,
  'the query must be after=MILLISECONDS, then optionally &span=hour or &span=day, and &member=ID',
);

export function sendHistory(
  server: ConsoleServer,
  history: MetricHistory,
  request: UserRequest,
): void {
  const [query, after = '0', span = 'hour', digits] = QUERY.exec(request.exchange.query) ?? [];
  const id = digits === undefined ? server.localId : BigInt(digits);
  const urls = server.state.membership.member(id)?.peerUrls;
  if (query === undefined) sendStatus(request, INVALID_QUERY);
  else if (id === server.localId) sendJson(request, history.after(Number(after), span === 'day'));
  else if (urls === undefined) sendStatus(request, Errors.memberNotFound);
  else {
    const path = `${PEER_HISTORY_PATH}?after=${after}&span=${span}`;
    const nowMs = Math.floor(server.host.clock.wallUs() / 1000);
    const pending = askMember(
      { askPeer: server.askPeer, log: server.log, timeoutMs: CONSOLE_PEER_TIMEOUT_MS },
      { urls, path, headers: [recipientHeader(server, id), [CLOCK_HEADER, String(nowMs)]] },
      (response) => jsonOf<Partial<HistoryMessage>>(response)?.samples,
      (samples, reason) => {
        const message = `cannot query the member's peer URLs for its samples: ${reason}`;
        if (Array.isArray(samples)) sendJson(request, { samples });
        else sendStatus(request, { code: Code.unavailable, message });
      },
    );
    request.onClose(() => pending.cancel());
  }
}

export function sendHistoryToPeer(history: MetricHistory, exchange: HttpExchange): void {
  const [query, after = '0', span] = QUERY.exec(exchange.query) ?? [];
  const nowMs = /^\d{1,15}$/.exec(exchange.header(CLOCK_HEADER) ?? '')?.[0];
  if (query === undefined) respondStatus(exchange, INVALID_QUERY);
  else
    respondJson(exchange, history.after(Number(after), span === 'day', Number(nowMs) || undefined));
}
