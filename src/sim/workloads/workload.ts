// Simulated clients at work on one member: each asks one thing at a time, notes what it asked and
// what it was told, and goes on. When no answer comes in time, or one that tells nothing, the
// request stays open: it may have taken effect or not.
//
// A client works in bursts, without a pause between requests, and at its ease; so the member meets
// groups of many requests and of one.

import { Code, Errors } from '../../base/errors.js';
import type { Prng } from '../../host/prng.js';
import type { KeyValue } from '../../wire/gen/mvccpb.js';
import type { ClientPort } from './client-port.js';
import type { DirectAnswer } from '../world/direct-call.js';
import {
  decodeResponse,
  describeOutcome,
  describeRequest,
  encodeRequest,
  type History,
  methodOf,
  type Operation,
  type Outcome,
  type Request,
  type Response,
} from '../checkers/history.js';
import type { RequestSource, Seen } from './workload-requests.js';
import type { World } from '../world/world.js';

/** What clients see of a member, or of several. */
export interface Served {
  readonly isServing: boolean;
  /** Lives so far. */
  readonly boots: number;
}

export interface WorkloadOptions {
  readonly world: World;
  readonly prng: Prng;
  readonly history: History;
  readonly member: Served;
  readonly clients: readonly ClientPort[];
  readonly source: RequestSource;
  readonly seen: Seen;
  /** Longest pause of a client at its ease. */
  readonly thinkMsMax: number;
  /** One line per call and outcome, for traces. */
  readonly trace: ((line: string) => void) | undefined;
}

const BURST_ONE_IN = 12;
const BURST_OPERATIONS_MAX = 30;
const BUSY_PAUSE_US_MAX = 200;
const TIMEOUT_MS_MAX = 4000;
const TIMEOUT_MS_MIN = 100;
/** A client that cannot reach the member waits this long, at most. */
const RETRY_MS_MAX = 200;
/** One in so many asks a member that does not serve all the same. */
const HOPELESS_ONE_IN = 20;
/** Reads of everything, behind a boot, must not give up early. */
const AUDIT_TIMEOUT_MS = 30_000;

export class Workload {
  /** Operations that were answered. */
  answered = 0;
  private readonly options: WorkloadOptions;
  private underWay = 0;
  /** Clients that pause, and how to end that. */
  private readonly resting = new Set<() => void>();
  private isStopped = false;
  /** Until then nobody pauses. */
  private rushUntilUs = 0;

  constructor(options: WorkloadOptions) {
    this.options = options;
  }

  start(): void {
    this.options.clients.forEach((client, i) => this.rest(client, `c${i + 1}`, 0));
  }

  /** For a while all clients ask without pause. */
  rush(durationUs: number): void {
    this.rushUntilUs = this.options.world.nowUs + durationUs;
    for (const wake of this.resting) wake();
  }

  /** Some of those that are written, as a permission names them. */
  someKeys(prng: Prng): { key: string; rangeEnd: string } {
    return this.options.source.someKeys(prng);
  }

  /** No new requests; those under way come to their end. */
  stop(): void {
    this.isStopped = true;
  }

  get isIdle(): boolean {
    return this.underWay === 0;
  }

  /** Reads everything, and its hash; `done` with whether both were answered. */
  audit(client: ClientPort, done: (isAnswered: boolean) => void): void {
    const { source } = this.options;
    this.ask(client, 'auditor', source.everything(), AUDIT_TIMEOUT_MS, (first) => {
      this.ask(client, 'auditor', source.hashNow(), AUDIT_TIMEOUT_MS, (second) =>
        done(first.outcome.kind === 'answer' && second.outcome.kind === 'answer'),
      );
    });
  }

  /** A key is deleted, and everything up to that compacted: what people do when they tidy up. */
  cleanUp(client: ClientPort, done: () => void): void {
    const steps = this.options.source.cleaning();
    const next = (before: Operation | undefined): void => {
      const { outcome } = before ?? {};
      const response = outcome?.kind === 'answer' ? outcome.response : undefined;
      const step = steps.shift();
      if (step === undefined) done();
      else {
        const request = step(response?.message.header?.revision ?? 1);
        this.ask(client, 'cleaner', request, AUDIT_TIMEOUT_MS, next);
      }
    };
    next(undefined);
  }

  /** All that can go goes. */
  compact(client: ClientPort, done: () => void): void {
    const { source } = this.options;
    this.ask(client, 'cleaner', source.compactionOfAll(), AUDIT_TIMEOUT_MS, done);
  }

  private rest(client: ClientPort, name: string, burst: number): void {
    const { world, prng, thinkMsMax } = this.options;
    const isBusy = burst > 0 || world.nowUs < this.rushUntilUs;
    const pauseUs = 1000 * prng.below(thinkMsMax + 1);
    const goOn = (): void => {
      this.resting.delete(goOn);
      pause.isCancelled = true;
      this.work(client, name, burst);
    };
    this.resting.add(goOn);
    const pause = world.after(isBusy ? prng.below(BUSY_PAUSE_US_MAX) : pauseUs, goOn);
  }

  private work(client: ClientPort, name: string, burst: number): void {
    if (this.isStopped) return;
    const { world, prng, member, source } = this.options;
    if (!member.isServing && !prng.chance(1, HOPELESS_ONE_IN)) {
      world.after(prng.between(1, RETRY_MS_MAX) * 1000, () => this.work(client, name, burst));
      return;
    }
    const isBurst = burst === 0 && prng.chance(1, BURST_ONE_IN);
    const left = isBurst ? prng.between(2, BURST_OPERATIONS_MAX) : Math.max(0, burst - 1);
    const timeoutMs = prng.chance(1, 10)
      ? prng.between(1, TIMEOUT_MS_MIN)
      : prng.between(TIMEOUT_MS_MIN, TIMEOUT_MS_MAX);
    this.ask(client, name, source.next(), timeoutMs, () => this.rest(client, name, left));
  }

  private ask(
    client: ClientPort,
    name: string,
    request: Request,
    timeoutMs: number,
    done: (operation: Operation) => void,
  ): void {
    const { history, member, trace } = this.options;
    const operation = history.call(name, request, member.boots);
    this.underWay++;
    trace?.(`${name} ${describeRequest(request)}`);
    const call = { path: methodOf(request), bytes: encodeRequest(request), timeoutMs };
    client.call(call, (answer) => {
      const outcome = outcomeOf(request, answer);
      history.answer(operation, outcome, member.boots);
      trace?.(`${name} ${request.kind} → ${describeOutcome(outcome)}`);
      this.underWay--;
      if (outcome.kind === 'answer') this.learn(request, outcome.response);
      done(operation);
    });
  }

  private learn(request: Request, response: Response): void {
    this.answered++;
    const { seen } = this.options;
    const revision = response.message.header?.revision ?? 0;
    seen.newestRevision = Math.max(seen.newestRevision, revision);
    if (request.kind === 'compaction') {
      seen.compactedRevision = Math.max(seen.compactedRevision, request.message.revision);
    }
    if (response.kind === 'range') for (const kv of response.message.kvs) this.see(kv);
    if (response.kind !== 'txn') return;
    for (const { responseRange } of response.message.responses) {
      for (const kv of responseRange?.kvs ?? []) this.see(kv);
    }
  }

  private see(kv: KeyValue): void {
    const { pairs } = this.options.seen;
    const known = pairs.get(kv.key);
    if (known === undefined || known.modRevision < kv.modRevision) pairs.set(kv.key, kv);
  }
}

/** Refusals after which the request may have taken effect all the same. */
const TELL_NOTHING: readonly number[] = [
  Code.unavailable,
  Code.deadlineExceeded,
  Code.canceled,
  Code.unknown,
  // No room: written all the same, if the request was in the log before the alarm.
  Code.resourceExhausted,
];

export function outcomeOf(request: Request, { code, message, bytes }: DirectAnswer): Outcome {
  if (code === Code.ok) return { kind: 'answer', response: decodeResponse(request.kind, bytes) };
  const tellsNothing = TELL_NOTHING.includes(code) && message !== Errors.tooManyRequests.message;
  return tellsNothing ? { kind: 'unknown', reason: message } : { kind: 'refused', code, message };
}
