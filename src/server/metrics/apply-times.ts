// How long committed requests take to be applied, by their kind.
//
// The apply loop looks at the clock when it begins, every so many entries, and when it ends; what
// was applied in between shares the time. An entry that takes several turns has its own.
// Source: etcd server/etcdserver/apply/uber_applier.go (dispatch), txn/{metrics,util}.go.

import { fromLatin1, fromUtf8 } from '../../base/bytes.js';
import { type EtcdError, isEtcdError } from '../../base/errors.js';
import type { LogFields, Logger } from '../../base/log.js';
import { durationText } from '../../base/quantities.js';
import type { DeleteResult, PutResult, TxnResult } from '../../mvcc/answers.js';
import { resultSize } from '../../mvcc/response.js';
import { entryText } from '../../wire/request-text.js';
import type { InternalRaftRequest } from '../../wire/gen/etcdserverpb.js';
import type { ServerMetrics } from './metrics.js';
import { HistogramsByKind } from './request-names.js';
import { SharedTimes } from './shared-times.js';

const LOGGED_LENGTH_MAX = 1000;

type Outcome = EtcdError | { readonly kind: string };

export interface ApplyTimesPorts {
  readonly log: Logger;
  readonly metrics: ServerMetrics;
  readonly slowMs: number;
}

export class ApplyTimes {
  private readonly ports: ApplyTimesPorts;
  private readonly times: SharedTimes;
  private sinceUs = 0;
  /** An entry that takes several event-loop iterations is the last of its batch. */
  private last: InternalRaftRequest | undefined;
  private lastOutcome: Outcome | undefined;

  constructor(ports: ApplyTimesPorts) {
    const labelsOf = (kind: string, success: string) => [kind, success, 'v3'];
    this.ports = ports;
    this.times = new SharedTimes(new HistogramsByKind(ports.metrics.applySeconds, labelsOf));
  }

  /** Nothing was applied for a while. */
  begin(nowUs: number): void {
    this.sinceUs = nowUs;
  }

  /** HOT: bench/load put. */
  add(kind: number, success: boolean, request?: InternalRaftRequest, outcome?: Outcome): void {
    this.last = request;
    this.lastOutcome = outcome;
    this.times.add(kind, success);
  }

  /** Whether something was applied since the last look at the clock. */
  isDue(): boolean {
    return this.times.count > 0;
  }

  settle(nowUs: number): void {
    const { count } = this.times;
    if (count === 0) return;
    const { last, lastOutcome } = this;
    this.last = undefined;
    this.lastOutcome = undefined;
    const tookUs = nowUs - this.sinceUs;
    this.sinceUs = nowUs;
    this.times.settle(tookUs);
    const { slowMs, metrics, log } = this.ports;
    if (tookUs <= slowMs * 1000) return;
    // One held up the others.
    metrics.slowApplies.value += 1;
    log.warn('apply request took too long', {
      took: durationText(tookUs),
      'expected-duration': durationText(slowMs * 1000),
      prefix: '',
      request: last ? entryText(last).slice(0, LOGGED_LENGTH_MAX) : '',
      ...outcomeFields(lastOutcome),
      'request-count': count,
      ...(last && fieldsOf(last)),
    });
  }
}

function outcomeFields(outcome: Outcome | undefined): LogFields {
  if (outcome === undefined) return { response: '' };
  if (isEtcdError(outcome)) return { response: '', error: outcome.message };
  return { response: isWriteResult(outcome) ? `size:${resultSize(outcome)}` : '' };
}

function isWriteResult(result: { kind: string }): result is PutResult | DeleteResult | TxnResult {
  return ['put', 'delete-range', 'txn'].includes(result.kind);
}

/** A log entry has no client address. The member that proposed it logs that in `request stats`. */
function fieldsOf({ header, put, deleteRange, txn }: InternalRaftRequest): LogFields {
  const first = txn?.success[0] ?? txn?.failure[0];
  const keyed =
    put ?? deleteRange ?? first?.requestPut ?? first?.requestDeleteRange ?? first?.requestRange;
  return {
    ...(keyed && { 'last-key': fromUtf8(fromLatin1(keyed.key.slice(0, LOGGED_LENGTH_MAX))) }),
    ...(header?.username && { 'last-user': header.username.slice(0, LOGGED_LENGTH_MAX) }),
  };
}
