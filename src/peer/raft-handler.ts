// What other members ask on the peer port about raft: /raft takes one message, /raft/stream/… is
// answered with a stream that never ends, /raft/snapshot takes a message and a database,
// /raft/probing says that we live.
//
// Every answer has the status and the words of 3.7.3: Go members act on them (404 and 412 are tried
// again, 410 ends the member that gets it). Where 3.7.3 cuts the connection because its handler
// panics (headers that are no version or URL) the answer is 400.
// Source: etcd rafthttp/http.go, as seen on the running 3.7.3.

import { EMPTY_BYTES, utf8 } from '../base/bytes.js';
import { PEER_POST_BYTES_MAX } from '../base/limits.js';
import { hex, type MemberId } from '../base/units.js';
import {
  compareVersions,
  MIN_PEER_VERSION,
  minorOnly,
  parseVersion,
  SERVER_VERSION,
  versionText,
} from '../base/version.js';
import type { TimerHandle } from '../host/host.js';
import type { HttpExchange, HttpHeader } from '../rpc/http/http-exchange.js';
import { HttpRoutes } from '../rpc/http/http-routes.js';
import { plainError, TEXT_TYPE } from '../rpc/http/plain-error.js';
import { jsonTime } from '../wire/http-text.js';
import type { Message } from '../wire/gen/raftpb.js';
import { ProtobufError } from '../wire/protobuf.js';
import { acceptsLinkReports } from './link-report.js';
import { historyHeaders, type LocalMember, PROCESS_HEADER } from './local-member.js';
import { readMessage } from './message-frames.js';
import { countSnapshot } from './metrics.js';
import { advertisedUrlsOf, processOf } from './peer-process.js';
import { isPeerUrl } from './peer-url.js';
import {
  HISTORY_HEADER,
  OTHER_HISTORY,
  RECOVERED,
  SECOND_PROCESS,
  type SnapshotTarget,
} from './ports.js';
import { SNAPSHOTS_HEADER } from './prober.js';
import { logRejectedRequest } from './rejection-log.js';
import { type Refusal, SnapshotIntake } from './snapshot-intake.js';
import { APPEND_STREAM, MESSAGE_STREAM } from './stream-kinds.js';
import type { Transport } from './transport.js';

const STREAM_PATH = '/raft/stream/';
/** etcd's name for whoever sends a snapshot and has not said who he is. */
const UNKNOWN_SENDER = 'UNKNOWN_SNAPSHOT_SENDER';
/** From before there was a header. */
const OLD_VERSION = '2.0.0';
/** Silence is counted in checks, so that a pause of this process counts as only one. */
const SILENCE_CHECKS = 5;

export class RaftHandler {
  private readonly local: LocalMember;
  private readonly transport: Transport;
  private readonly intakes = new Map<SnapshotIntake, TimerHandle>();
  readonly routes = new HttpRoutes();

  constructor(local: LocalMember, transport: Transport) {
    this.local = local;
    this.transport = transport;
    this.routes.any('/raft', (exchange) => this.takePost(exchange));
    this.routes.below(STREAM_PATH, (exchange) => this.openStream(exchange));
    this.routes.any('/raft/snapshot', (exchange) => this.takeSnapshot(exchange));
    this.routes.any('/raft/probing', (exchange) => this.answerProbe(exchange));
  }

  /** False: the request is about something else. */
  handle(exchange: HttpExchange): boolean {
    return this.routes.answerKnown(exchange);
  }

  private answerProbe(exchange: HttpExchange): void {
    const now = jsonTime(this.local.clock.wallUs());
    const headers: HttpHeader[] = [TEXT_TYPE, ...this.processHeaders(exchange)];
    if (acceptsLinkReports(exchange)) headers.push([SNAPSHOTS_HEADER, String(this.intakes.size)]);
    exchange.respond(200, headers, utf8(`{"OK":true,"Now":"${now}"}\n`));
  }

  // ------------------------------------------------------------------------------ one message

  private takePost(exchange: HttpExchange): void {
    if (!this.admit(exchange)) return;
    const from = parseId(exchange.header('x-server-from') ?? '');
    const figures = from === undefined ? undefined : this.transport.peer(from)?.figures;
    exchange.readBody(PEER_POST_BYTES_MAX, (body) => {
      if (body === 'aborted') return;
      const refusal = body === 'too-large' ? READING : this.takeMessage(body);
      const isUnread = refusal === READING || refusal === UNMARSHALLING;
      if (isUnread) logRejectedRequest(this.local, exchange, refusal.words);
      if (figures !== undefined && isUnread) figures.receivedFailures.value += 1;
      else if (figures !== undefined) figures.receivedBytes.value += body.length;
      this.answer(exchange, refusal);
    });
  }

  private takeSnapshot(exchange: HttpExchange): void {
    const { host, clock, metrics } = this.local;
    const startUs = clock.monotonicUs();
    if (!this.admit(exchange)) {
      metrics.snapshotsIn.failed.of(UNKNOWN_SENDER).value += 1;
      return;
    }
    let from = UNKNOWN_SENDER;
    let count: ((arrived: boolean, tookUs: number) => void) | undefined;
    const accept = (message: Message): SnapshotTarget | string => {
      if (this.transport.peer(message.from) !== undefined) from = hex(message.from);
      count = countSnapshot(metrics.snapshotsIn, from);
      return host.receiveSnapshot(message);
    };
    const intake = new SnapshotIntake(exchange, accept, (refusal) => {
      this.intakes.get(intake)?.cancel();
      this.intakes.delete(intake);
      metrics.receivedBytes.of(from).value += intake.receivedBytes;
      count ??= countSnapshot(metrics.snapshotsIn, from);
      count(refusal === undefined, clock.monotonicUs() - startUs);
      if (refusal !== 'aborted') this.answer(exchange, refusal);
    });
    this.abortWhenSilent(intake, exchange, 0);
    exchange.receive(intake);
  }

  private abortWhenSilent(intake: SnapshotIntake, exchange: HttpExchange, checks: number): void {
    const { timers, silence, log } = this.local;
    const { receivedBytes } = intake;
    // The sender reads its disk between two pieces, so it gets twice a stream's time.
    if (checks === 2 * SILENCE_CHECKS) {
      log.warn('aborted an incoming snapshot because its connection is silent', {
        'received-bytes': receivedBytes,
      });
      intake.onAbort();
      exchange.abort();
      return;
    }
    const timer = timers.after(silence.readMs / SILENCE_CHECKS, () => {
      const isSilent = intake.awaitsData && intake.receivedBytes === receivedBytes;
      this.abortWhenSilent(intake, exchange, isSilent ? checks + 1 : 0);
    });
    this.intakes.set(intake, timer);
  }

  /** False: answered already. */
  private admit(exchange: HttpExchange): boolean {
    if (isOtherMethod(exchange, 'POST')) return false;
    const refusal = this.senderRefusal(exchange) ?? this.meetSender(exchange);
    if (refusal === undefined) return true;
    if (!UNLOGGED.includes(refusal)) logRejectedRequest(this.local, exchange, refusal.words);
    this.answer(exchange, refusal);
    return false;
  }

  private answer(exchange: HttpExchange, refusal: Refusal | undefined): void {
    const headers = [this.clusterHeader()];
    if (refusal === undefined) exchange.respond(204, headers, EMPTY_BYTES);
    else refuse(exchange, refusal, headers);
  }

  private takeMessage(body: Uint8Array): Refusal | undefined {
    const message = parseMessage(body);
    if (message === undefined) return UNMARSHALLING;
    const complaint = this.local.host.receive(message);
    if (complaint === undefined) return undefined;
    const fields = { 'local-member-id': hex(this.local.host.localId), error: complaint };
    this.local.log.warn('failed to process Raft message', fields);
    return PROCESSING;
  }

  // ---------------------------------------------------------------------------------- streams

  private openStream(exchange: HttpExchange): void {
    const version: HttpHeader = ['X-Server-Version', versionText(SERVER_VERSION)];
    const isGreeted = greetingOf(exchange) !== undefined;
    const headers = [
      version,
      this.clusterHeader(),
      ...this.processHeaders(exchange),
      ...(isGreeted ? historyHeaders(this.local) : []),
    ];
    if (isOtherMethod(exchange, 'GET')) return;
    const refusal = this.senderRefusal(exchange) ?? this.streamRefusal(exchange);
    if (refusal !== undefined) {
      if (!UNLOGGED.includes(refusal)) logRejectedRequest(this.local, exchange, refusal.words);
      refuse(exchange, refusal, headers);
      return;
    }
    const { kind, from } = streamOf(exchange.path);
    exchange.start(200, headers);
    if (kind !== undefined && from !== undefined) this.transport.peer(from)?.attach(kind, exchange);
  }

  private streamRefusal(exchange: HttpExchange): Refusal | undefined {
    const { kind, from } = streamOf(exchange.path);
    if (kind === undefined) return { status: 404, words: 'invalid path' };
    if (from === undefined) return { status: 404, words: 'invalid from' };
    if (this.local.host.isRemoved(from)) return { status: 410, words: 'removed member' };
    if (this.transport.peer(from) === undefined) {
      return this.meetSender(exchange) ?? { status: 404, words: 'error sender not found' };
    }
    if (exchange.header('x-raft-to') === hex(this.local.host.localId)) return undefined;
    return { status: 412, words: 'to field mismatch' };
  }

  // ----------------------------------------------------------------------------- who it is

  private clusterHeader(): HttpHeader {
    return ['X-Etcd-Cluster-Id', hex(this.local.host.clusterId)];
  }

  private processHeaders(exchange: HttpExchange): HttpHeader[] {
    return processOf(exchange) === undefined ? [] : [[PROCESS_HEADER, this.local.processName]];
  }

  /** In etcd's order: versions, then the cluster. */
  private senderRefusal(exchange: HttpExchange): Refusal | undefined {
    const server = parseVersion(exchange.header('x-server-version') ?? OLD_VERSION);
    const cluster = parseVersion(exchange.header('x-min-cluster-version') ?? OLD_VERSION);
    if (server === undefined || cluster === undefined) {
      return { status: 400, words: 'invalid version header' };
    }
    const isTooOld = compareVersions(minorOnly(server), MIN_PEER_VERSION) < 0;
    const isTooNew = compareVersions(minorOnly(cluster), minorOnly(SERVER_VERSION)) > 0;
    if (isTooOld || isTooNew) return { status: 412, words: 'incompatible version' };
    const { host } = this.local;
    if (exchange.header('x-etcd-cluster-id') !== hex(host.clusterId))
      return this.isFromPredecessor(exchange) ? SUPERSEDED : OTHER_CLUSTER;
    const from = parseId(exchange.header('x-server-from') ?? '');
    if (from === undefined || host.isRemoved(from)) return undefined;
    const sender = this.transport.peer(from)?.identify(exchange);
    if (sender === 'copy') return COPY;
    if (sender === 'unverified') return UNVERIFIED;
    const url = advertisedUrlsOf(exchange).find(isPeerUrl);
    if (host.onGreeting?.(from, greetingOf(exchange), 'request', url) !== false) return undefined;
    // The host reports a conflict with the member itself.
    if (!host.blocks?.(from)) logRejectedRequest(this.local, exchange, OTHER_HISTORY);
    return FOREIGN;
  }

  /** The source of the recovery may be older than either of the two members. */
  private isFromPredecessor(exchange: HttpExchange): boolean {
    const ids = ['x-server-from', 'x-raft-to'].map((name) => parseId(exchange.header(name) ?? ''));
    const greeting = greetingOf(exchange);
    return ids.some((id) => id !== undefined && this.local.host.succeeds?.(id, greeting));
  }

  /** A member that we do not know yet can be answered nevertheless. */
  private meetSender(exchange: HttpExchange): Refusal | undefined {
    const from = parseId(exchange.header('x-server-from') ?? '');
    const text = exchange.header('x-peerurls') ?? '';
    if (from === undefined || text === '') return undefined;
    const urls = text.split(',');
    if (!urls.every(isPeerUrl)) return { status: 400, words: 'invalid peer URL' };
    this.transport.addRemote(from, urls);
    return undefined;
  }
}

const OTHER_CLUSTER: Refusal = { status: 412, words: 'cluster ID mismatch' };
const SUPERSEDED: Refusal = { status: 410, words: RECOVERED };
const FOREIGN: Refusal = { status: 412, words: OTHER_HISTORY };
const COPY: Refusal = { status: 412, words: SECOND_PROCESS };
const UNVERIFIED: Refusal = { status: 503, words: 'the peer URL of the sender is being dialed' };
const UNLOGGED: readonly Refusal[] = [FOREIGN, UNVERIFIED];
const READING: Refusal = { status: 400, words: 'error reading raft message' };
const UNMARSHALLING: Refusal = { status: 400, words: 'error unmarshalling raft message' };
const PROCESSING: Refusal = { status: 500, words: 'error processing raft message' };

function streamOf(path: string): {
  readonly kind: typeof APPEND_STREAM | undefined;
  readonly from: MemberId | undefined;
} {
  const [name = '', from = '', more] = path.slice(STREAM_PATH.length).split('/');
  const kind = [APPEND_STREAM, MESSAGE_STREAM].find((one) => one.name === name);
  return { kind: more === undefined ? kind : undefined, from: parseId(from) };
}

function greetingOf(exchange: HttpExchange): string | undefined {
  return exchange.header(HISTORY_HEADER.toLowerCase());
}

function parseId(text: string): MemberId | undefined {
  const id = /^[0-9a-fA-F]{1,64}$/.test(text) ? BigInt(`0x${text}`) : undefined;
  return id === undefined || id >= 2n ** 64n ? undefined : id;
}

function parseMessage(body: Uint8Array): Message | undefined {
  try {
    return readMessage(body, 0, body.length);
  } catch (error) {
    if (error instanceof ProtobufError) return undefined;
    throw error;
  }
}

/** True: answered. */
function isOtherMethod(exchange: HttpExchange, allowed: string): boolean {
  if (exchange.method === allowed) return false;
  refuse(exchange, { status: 405, words: 'Method Not Allowed' }, [['Allow', allowed]]);
  return true;
}

function refuse(exchange: HttpExchange, refusal: Refusal, headers: readonly HttpHeader[]): void {
  plainError(exchange, refusal.status, `${refusal.words}\n`, headers);
}
