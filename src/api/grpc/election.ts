// v3electionpb.Election: elections for clients that cannot keep a line themselves (client/streams/line.ts
// tells how it works). Campaign answers when the caller leads; Proclaim and Resign change or remove
// the leader's key as long as it is the one that was won; Observe tells each leader and value.
//
// Unlike etcd's, a campaign whose lease ended while it waited is refused, Observe tells why it ends,
// and Proclaim without a lease leaves the key under the one it has.
// Source: etcd server/etcdserver/api/v3election.

import { Code, etcdError } from '../../base/errors.js';
import { callWith } from '../../client/calls/call-port.js';
import { prefixEnd } from '../../client/calls/keys.js';
import { LeaderWatch } from '../../client/streams/leader-watch.js';
import { guarded, headRequest, removal } from '../../client/streams/line.js';
import type { ServerCall } from '../../rpc/server-call.js';
import {
  decodeRangeResponse,
  encodeRangeRequest,
  newPutRequest,
  newRequestOp,
} from '../../wire/gen/etcdserverpb.js';
import { kvMethods } from '../../wire/gen/methods.js';
import {
  type CampaignRequest,
  encodeCampaignResponse,
  encodeLeaderResponse,
  encodeProclaimResponse,
  encodeResignResponse,
  type LeaderRequest,
  type ProclaimRequest,
  type ResignRequest,
} from '../../wire/gen/v3electionpb.js';
import type { Handlers } from './handlers.js';
import type { InProcess } from './in-process.js';
import { waitInLine } from './waiting-line.js';

const OBSERVE_RESERVATION_MS = 1000;
const NO_LEADER = etcdError(Code.unknown, 'election: no leader');
const NOT_LEADER = etcdError(Code.unknown, 'election: not leader');
const LEADER_MISSING = etcdError(Code.unknown, '"leader" field must be provided');

export function electionHandlers(inProcess: InProcess): Handlers<'Election'> {
  return {
    'Election.Campaign': (call, request) => campaign(inProcess, call, request),
    'Election.Proclaim': (call, request) => proclaim(inProcess, call, request),
    'Election.Leader': (call, request) => leader(inProcess, call, request),
    'Election.Resign': (call, request) => resign(inProcess, call, request),
    'Election.Observe': (call, request) => observe(inProcess, call, request),
  };
}

function campaign(
  inProcess: InProcess,
  call: ServerCall,
  { name, lease: asked, value }: CampaignRequest,
): void {
  const request = { name, lease: asked, value, replacesValue: true };
  waitInLine(inProcess, call, request, ({ key, revision: rev, joined: header }, lease) =>
    encodeCampaignResponse({ header, leader: { name, key, rev, lease } }),
  );
}

function proclaim(
  inProcess: InProcess,
  call: ServerCall,
  { leader: place, value }: ProclaimRequest,
): void {
  if (place === undefined) {
    call.fail(LEADER_MISSING);
    return;
  }
  const { key, rev: revision, lease } = place;
  const put = newPutRequest({ key, value, lease, ignoreLease: lease === 0n });
  const operation = newRequestOp({ requestPut: put });
  guarded(inProcess.portOf(call), { key, revision }, operation, {}, (status, answer) => {
    if (answer === undefined) inProcess.end(call, status);
    else if (!answer.succeeded) inProcess.end(call, NOT_LEADER);
    else inProcess.end(call, encodeProclaimResponse({ header: answer.header }));
  });
}

/** That it leads no more is fine. */
function resign(inProcess: InProcess, call: ServerCall, { leader: place }: ResignRequest): void {
  if (place === undefined) {
    call.fail(LEADER_MISSING);
    return;
  }
  const { key, rev: revision } = place;
  guarded(inProcess.portOf(call), { key, revision }, removal(key), {}, (status, answer) => {
    const response = answer && encodeResignResponse({ header: answer.header });
    inProcess.end(call, response ?? status);
  });
}

function leader(inProcess: InProcess, call: ServerCall, { name }: LeaderRequest): void {
  const request = encodeRangeRequest(headRequest(`${name}/`));
  const port = inProcess.portOf(call);
  callWith(port, kvMethods.range, request, {}, decodeRangeResponse, (status, answer) => {
    const kv = answer?.kvs[0];
    if (answer === undefined) inProcess.end(call, status);
    else if (kv === undefined) inProcess.end(call, NO_LEADER);
    else inProcess.end(call, encodeLeaderResponse({ header: answer.header, kv }));
  });
}

function observe(inProcess: InProcess, call: ServerCall, { name }: LeaderRequest): void {
  // The first response may be large, so the lookup waits for a client that does not read.
  if (!call.reserve('read')) {
    call.whenRoom(() => observe(inProcess, call, { name }));
    return;
  }
  const port = inProcess.portOf(call);
  // Without a Raft leader the lookup takes long, and must not block serializable reads.
  port.host.timers.after(OBSERVE_RESERVATION_MS, () => call.release?.());
  const watch = new LeaderWatch(
    port,
    `${name}/`,
    {},
    {
      onLeader: (header, kv) => {
        // The inner watch covers only the leader's key.
        const refusal = port.keyRefusal('read', `${name}/`, prefixEnd(`${name}/`));
        if (refusal !== undefined) {
          watch.cancel();
          inProcess.end(call, refusal);
        } else if (!call.send(encodeLeaderResponse({ header, kv }))) watch.pause();
      },
      onVacant: () => call.release?.(),
      onEnd: (status) => inProcess.end(call, status),
    },
  );
  call.onDrain(() => watch.resume());
  inProcess.begin(call, watch);
}
