// gRPC clients that record their requests and watch responses for the linearizability and watch
// checkers. They need only a host, so they run in the simulator and against real processes.

import { Connection } from '../../client/transport/connection.js';
import { parseEndpoint } from '../../client/calls/endpoint.js';
import { isFromLearner } from '../../client/calls/transient.js';
import { Watcher } from '../../client/streams/watcher.js';
import type { Host } from '../../host/host.js';
import type { Prng } from '../../host/prng.js';
import { decodeWatchResponse, type WatchResponse } from '../../wire/gen/etcdserverpb.js';
import {
  encodeRequest,
  History,
  methodOf,
  type Request,
  type Response,
} from '../checkers/history.js';
import { judge } from '../checkers/linearizable.js';
import { WatchChecker } from '../checkers/watch-checker.js';
import { violation } from '../violation.js';
import { outcomeOf } from './workload.js';
import { type RequestMix, RequestSource, type Seen } from './workload-requests.js';

const ALL_KEYS = { from: '\0', end: '\xff' };
const TIMEOUT_MS = 3000;
/** Without compaction, every watcher must receive every event. */
const MIX: RequestMix = {
  keys: 12,
  valueBytesMax: 40,
  largeValueBytesMax: 2000,
  largeOneIn: 30,
  compactionsPerMille: 0,
  loadsPerMille: 0,
};

export interface RecordedWatch {
  readonly name: string;
  readonly responses: WatchResponse[];
  /** The revision of the last event. */
  revision: number;
  /** Why the watch has ended, which it never should. */
  error?: string;
}

export class RecordedClients {
  readonly history = new History({ isReplicated: true });
  private readonly host: Host;
  private readonly prng: Prng;
  private readonly seen: Seen = { newestRevision: 1, compactedRevision: 0, pairs: new Map() };
  private readonly source: RequestSource;
  private readonly connections: Connection[] = [];
  private readonly watches: RecordedWatch[] = [];
  private inFlight = 0;
  private isStopped = false;

  constructor(host: Host, prng: Prng, mix: Partial<RequestMix> = {}) {
    this.host = host;
    this.prng = prng;
    this.source = new RequestSource(prng, { ...MIX, ...mix }, this.seen);
  }

  /** Starts a client that sends one request at a time: of any kind, unless `only` is given. */
  work(endpoints: readonly string[], pauseMsMax: number, only?: Request['kind']): void {
    const connection = this.connect(endpoints);
    const next = (): void => {
      if (this.isStopped) return;
      let request = this.source.next();
      while (only !== undefined && request.kind !== only) request = this.source.next();
      this.send(connection, endpoints.join(), request, () => {
        this.host.timers.after(this.prng.between(1, pauseMsMax), next);
      });
    };
    next();
  }

  /** Watches all keys from the first revision. */
  watch(endpoints: readonly string[]): RecordedWatch {
    const watch: RecordedWatch = { name: `watcher of ${endpoints}`, responses: [], revision: 1 };
    const request = { key: ALL_KEYS.from, rangeEnd: ALL_KEYS.end, startRevision: 2 };
    new Watcher(
      this.connect(endpoints),
      request,
      {},
      {
        decode: (bytes) => decodeWatchResponse(Uint8Array.from(bytes)),
        onResponse: (response) => {
          watch.responses.push(response);
          watch.revision = response.events.at(-1)?.kv?.modRevision ?? watch.revision;
        },
        onEnd: ({ message }) => {
          watch.error = message;
        },
      },
    );
    this.watches.push(watch);
    return watch;
  }

  /** Counts the successful requests of the clients that use only this endpoint, or of all clients. */
  succeeded(endpoint?: string): number {
    return this.history.operations.filter(
      ({ client, outcome }) => outcome.kind === 'answer' && client === (endpoint ?? client),
    ).length;
  }

  stop(): void {
    this.isStopped = true;
  }

  /** Whether all requests have ended and all watchers have received the newest known revision. */
  isSettled(): boolean {
    const { watches, seen } = this;
    for (const { name, error } of watches) if (error !== undefined) violation(`${name}: ${error}`);
    const newest = Math.max(seen.newestRevision, ...watches.map(({ revision }) => revision));
    return this.inFlight === 0 && watches.every(({ revision }) => revision === newest);
  }

  /** Runs the checkers against `history.published`. Returns the number of watched events. */
  check(): number {
    judge(this.history);
    let events = 0;
    for (const { name, responses } of this.watches) {
      const checker = new WatchChecker(name, ALL_KEYS, this.history);
      checker.covered = 1;
      for (const response of responses) checker.take(response);
      events += checker.events;
    }
    return events;
  }

  close(): void {
    this.stop();
    for (const connection of this.connections) connection.close();
  }

  private send(connection: Connection, name: string, request: Request, done: () => void): void {
    const { history } = this;
    const operation = history.call(name, request, 0);
    const target = { path: methodOf(request), isRepeatable: false };
    this.inFlight++;
    connection.unary(target, encodeRequest(request), { timeoutMs: TIMEOUT_MS }, (status, bytes) => {
      this.inFlight--;
      const outcome = outcomeOf(request, { ...status, bytes: Uint8Array.from(bytes) });
      // Clients resend what a learner rejects. If it had an effect, no request will explain that.
      if (isFromLearner(status))
        history.operations.splice(history.operations.indexOf(operation), 1);
      else history.answer(operation, outcome, 0);
      if (outcome.kind === 'answer') this.learn(outcome.response);
      done();
    });
  }

  private learn({ kind, message }: Response): void {
    const { seen } = this;
    seen.newestRevision = Math.max(seen.newestRevision, message.header?.revision ?? 0);
    if (kind === 'range') for (const kv of message.kvs) seen.pairs.set(kv.key, kv);
  }

  private connect(endpoints: readonly string[]): Connection {
    const connection = new Connection({
      host: this.host,
      endpoints: endpoints.map(
        (text) => parseEndpoint(text, undefined) ?? violation(`invalid endpoint ${text}`),
      ),
      connectTimeoutMs: TIMEOUT_MS,
      receiveBytesMax: 2 ** 26,
      keepalive: { intervalMs: 10_000, timeoutMs: 6000 },
      account: undefined,
    });
    this.connections.push(connection);
    return connection;
  }
}
