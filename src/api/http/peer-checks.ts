// What members ask each other to compare themselves: GET /members/hashkv (is my content yours?) and
// GET /downgrade/enabled (is the cluster on its way to an older version?).
//
// The question about a hash is JSON in the body of a GET, as Go's members send it. Bodies, headers
// and words are theirs, byte for byte. Source: etcd server/etcdserver/corrupt.go (hashKVHandler),
// api/etcdhttp (downgradeEnabledHandler).

import { fromUtf8, utf8 } from '../../base/bytes.js';
import { isEtcdError } from '../../base/errors.js';
import { PEER_QUESTION_BYTES_MAX } from '../../base/limits.js';
import { hex } from '../../base/units.js';
import type { HashKvResult } from '../../mvcc/hash.js';
import type { HttpExchange, HttpHeader } from '../../rpc/http/http-exchange.js';
import { plainError } from '../../rpc/http/plain-error.js';
import { clusterHeader } from './peer-members.js';
import type { MemberView } from '../server-views.js';

const JSON_TYPE: HttpHeader = ['Content-Type', 'application/json'];

export function answerDowngradeEnabled(
  server: MemberView,
  exchange: Pick<HttpExchange, 'respond'>,
): void {
  const headers = [clusterHeader(server)];
  server.read((refusal) => {
    if (refusal !== undefined) {
      plainError(exchange, 500, `failed linearized read: ${refusal.message}\n`, headers);
      return;
    }
    const { enabled } = server.state.membership.downgrade();
    exchange.respond(200, [['Content-Type', 'text/plain'], ...headers], utf8(String(enabled)));
  });
}

export function answerHash(server: MemberView, exchange: HttpExchange): void {
  const cluster = exchange.header('x-etcd-cluster-id') ?? '';
  if (cluster !== '' && cluster !== hex(server.clusterId)) {
    plainError(exchange, 412, 'cluster ID mismatch\n');
    return;
  }
  exchange.readBody(PEER_QUESTION_BYTES_MAX, (body) => {
    if (body === 'aborted') return;
    const revision = body === 'too-large' ? undefined : revisionIn(fromUtf8(body));
    if (revision === undefined) plainError(exchange, 400, 'error unmarshalling request\n');
    else hash(server, exchange, revision);
  });
}

function hash(server: MemberView, exchange: HttpExchange, revision: number): void {
  // The body may come when the member is about to end.
  if (!server.isRunning()) {
    exchange.abort();
    return;
  }
  const work = server.state.store.hashKv(revision, (result) => {
    if (isEtcdError(result)) {
      // Between members the store speaks for itself.
      plainError(exchange, 400, `${result.message.replace(/^etcdserver: /, '')}\n`);
    } else {
      exchange.respond(200, [JSON_TYPE, clusterHeader(server)], utf8(hashJson(result)));
    }
  });
  exchange.onClose(() => work?.cancel());
}

/** undefined: not the JSON of a request. Nothing asked for is the current revision. */
function revisionIn(json: string): number | undefined {
  try {
    const value: unknown = JSON.parse(json);
    if (value === null) return 0;
    if (typeof value !== 'object' || Array.isArray(value)) return undefined;
    const { revision = 0 } = value as { readonly revision?: unknown };
    return Number.isSafeInteger(revision) && Number(revision) >= 0 ? Number(revision) : undefined;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/** In the order of Go's struct, which leaves out what is zero. */
function hashJson(result: HashKvResult): string {
  const fields: readonly (readonly [name: string, value: number])[] = [
    ['hash', result.hash],
    ['compact_revision', result.compactRevision],
    ['hash_revision', result.hashRevision],
  ];
  const parts = fields
    .filter(([, value]) => value !== 0)
    .map(([name, value]) => `"${name}":${value}`);
  return `{${[`"header":{"revision":${result.currentRevision}}`, ...parts].join(',')}}`;
}
