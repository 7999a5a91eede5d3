// /v2/members, /v2/machines and /v2/stats/self.

import { utf8 } from '../../base/bytes.js';
import { hex } from '../../base/units.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import { timeText } from '../../host/calendar.js';
import type { HttpExchange } from '../../rpc/http/http-exchange.js';
import { TEXT_TYPE } from '../../rpc/http/plain-error.js';
import { escapedForPages } from '../../wire/json/json-write.js';
import type { StatusView } from '../server-views.js';
import { JSON_TYPE } from './v2-call.js';

export function members(server: StatusView, exchange: HttpExchange): void {
  const all = voters(server).map(({ id, name, peerUrls, clientUrls }) => ({
    id: hex(id),
    name,
    peerURLs: peerUrls,
    clientURLs: clientUrls,
  }));
  const rest = exchange.path.slice('/v2/members/'.length);
  const leader = all.find(({ id }) => id === hex(server.lead));
  if (rest === '') respond(exchange, 200, { members: all });
  else if (rest !== 'leader') respond(exchange, 404, { message: 'Not found' });
  else respond(exchange, leader ? 200 : 503, leader ?? { message: 'During election' });
}

export function machines(server: StatusView, exchange: HttpExchange): void {
  const urls = voters(server).flatMap(({ clientUrls }) => clientUrls);
  exchange.respond(200, [TEXT_TYPE], utf8(urls.sort().join(', ')));
}

export function selfStats(server: StatusView, exchange: HttpExchange, startMs: number): void {
  respond(exchange, 200, {
    name: server.state.membership.members().find(({ id }) => id === server.localId)?.name,
    id: hex(server.localId),
    state: server.isLeader() ? 'StateLeader' : 'StateFollower',
    startTime: timeText(startMs),
    leaderInfo: { leader: server.lead === 0n ? '' : hex(server.lead) },
  });
}

/** Clients connect to what is listed, and a learner would refuse their writes. */
function voters(server: StatusView): readonly MemberRecord[] {
  return server.state.membership.members().filter(({ isLearner }) => !isLearner);
}

function respond(exchange: HttpExchange, status: number, message: object): void {
  exchange.respond(status, [JSON_TYPE], utf8(`${escapedForPages(JSON.stringify(message))}\n`));
}
