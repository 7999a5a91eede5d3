// v3electionpb.Election: elections for clients that cannot keep a line themselves (client/streams/line.ts
// tells how it works). Campaign answers when the caller leads; Proclaim and Resign change or remove
// the leader's key as long as it is the one that was won; Observe tells each leader and value.
//
// Unlike etcd's, a campaign whose lease ended while it waited is refused, Observe tells why it ends,
// and Proclaim without a lease leaves the key under the one it has.
// Source: etcd server/etcdserver/api/v3election.

import { Code, etcdError } from '../../base/errors.js';
import { callWith } from '../../client/calls/call-port.js';
import { LeaderWatch } from '../../client/streams/leader-watch.js';
import { guarded, headRequest, removal } from '../../client/streams/line.js';
import type { GrpcMethods, ServerCall } from '../../rpc/server-call.js';
import {
  decodeRangeResponse,
  encodeRangeRequest,
  newPutRequest,
  newRequestOp,
} from '../../wire/gen/etcdserverpb.js';
import {
  decodeCampaignRequest,
  decodeLeaderRequest,
  decodeProclaimRequest,
  decodeResignRequest,
  encodeCampaignResponse,
  encodeLeaderResponse,
  encodeProclaimResponse,
  encodeResignResponse,
} from '../../wire/gen/v3electionpb.js';
import { registerServerStream, registerUnary, type UnaryMethod } from './answers.js';
import type { InProcess } from './in-process.js';
import { waitInLine } from './waiting-line.js';

const RANGE = { path: '/etcdserverpb.KV/Range', isRepeatable: true };
const OBSERVE_RESERVATION_MS = 1000;
const NO_LEADER = etcdError(Code.unknown, 'election: no leader');
const NOT_LEADER = etcdError(Code.unknown, 'election: not leader');
const LEADER_MISSING = etcdError(Code.unknown, '"leader" field must be provided');

export function registerElection(methods: GrpcMethods, inProcess: InProcess): void {
  const unary: readonly (readonly [string, UnaryMethod])[] = [
    ['Campaign', (call, request) => campaign(inProcess, call, request)],
    ['Proclaim', (call, request) => proclaim(inProcess, call, request)],
    ['Leader', (call, request) => leader(inProcess, call, request)],
    ['Resign', (call, request) => resign(inProcess, call, request)],
  ];
  for (const [name, run] of unary) registerUnary(methods, `/v3electionpb.Election/${name}`, run);
  registerServerStream(methods, '/v3electionpb.Election/Observe', (call, request) =>
    observe(inProcess, call, request),
  );
}

function campaign(inProcess: InProcess, call: ServerCall, bytes: Uint8Array): void {
  const { name, lease: asked, value } = decodeCampaignRequest(bytes);
  const request = { name, lease: asked, value, replacesValue: true };
  waitInLine(inProcess, call, request, ({ key, revision: rev, joined: header }, lease) =>
    encodeCampaignResponse({ header, leader: { name, key, rev, lease } }),
  );
}

function proclaim(inProcess: InProcess, call: ServerCall, bytes: Uint8Array): void {
  const { leader: place, value } = decodeProclaimRequest(bytes);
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
function resign(inProcess: InProcess, call: ServerCall, bytes: Uint8Array): void {
  const { leader: place } = decodeResignRequest(bytes);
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

function leader(inProcess: InProcess, call: ServerCall, bytes: Uint8Array): void {
  const { name } = decodeLeaderRequest(bytes);
  const request = encodeRangeRequest(headRequest(`${name}/`));
  const port = inProcess.portOf(call);
  callWith(port, RANGE, request, {}, decodeRangeResponse, (status, answer) => {
    const kv = answer?.kvs[0];
    if (answer === undefined) inProcess.end(call, status);
    else if (kv === undefined) inProcess.end(call, NO_LEADER);
    else inProcess.end(call, encodeLeaderResponse({ header: answer.header, kv }));
  });
}

function observe(inProcess: InProcess, call: ServerCall, bytes: Uint8Array): void {
  const { name } = decodeLeaderRequest(bytes);
  // The first response may be large, so the lookup waits for a client that does not read.
  if (!call.reserve('read')) {
    call.whenRoom(() => observe(inProcess, call, bytes));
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
        if (!call.send(encodeLeaderResponse({ header, kv }))) watch.pause();
      },
      onVacant: () => call.release?.(),
      onEnd: (status) => inProcess.end(call, status),
    },
  );
  call.onDrain(() => watch.resume());
  inProcess.begin(call, watch);
}
