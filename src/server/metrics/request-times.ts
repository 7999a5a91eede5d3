// How long requests take: from the turn of their arrival to the end of the turn of their answer.
//
// What arrives in a turn is worked on together, and the answers leave together at its end; so two
// looks at the clock do for any number of requests. Reads that took longer than they should are
// told of, those of a turn together.
// Source: etcd server/etcdserver/v3_server.go (Range, Txn, processInternalRaftRequestOnce),
// server/etcdserver/txn/{metrics,util}.go.

import { lastOf } from '../../base/last-of.js';
import type { LogFields, Logger } from '../../base/log.js';
import { durationText } from '../../base/quantities.js';
import type { Clock, Timers } from '../../host/host.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import type { ServerMetrics } from './metrics.js';
import { HistogramsByKind, READONLY_TXN } from './request-names.js';
import { SharedTimes } from './shared-times.js';
import type { CallOrigin } from '../../rpc/server-call.js';

export interface RequestTimesPorts {
  readonly host: { readonly clock: Clock; readonly timers: Timers };
  readonly log: Logger;
  readonly metrics: ServerMetrics;
  /** Longer ones are told of (`--warning-apply-duration`). */
  readonly slowMs: number;
}

/** Requests of a kind that came together, and ended together. */
interface Group {
  readonly kind: number;
  readonly success: boolean;
  readonly sinceUs: number;
  count: number;
  /** The call with the largest response, except for `latest`, which may not have responded yet. */
  largest: CallOrigin | undefined;
  latest: CallOrigin | undefined;
}

export class RequestTimes {
  /** Adds a call's client and keys to a log line. The API sets it, because it knows the methods. */
  describe: ((fields: LogFields, call: CallOrigin) => LogFields) | undefined;
  private readonly ports: RequestTimesPorts;
  private readonly requests: HistogramsByKind;
  /** The work of the store for ranges, without any waiting. */
  private readonly ranges: HistogramsByKind;
  private readonly rangesOfTurn: SharedTimes;
  private groups: Group[] = [];
  /** When this turn began; undefined: nobody has asked yet. */
  private beganUs: number | undefined;
  private isArranged = false;

  constructor(ports: RequestTimesPorts) {
    const { requestSeconds, rangeSeconds } = ports.metrics;
    this.ports = ports;
    this.requests = new HistogramsByKind(requestSeconds, (kind, success) => [success, kind]);
    this.ranges = new HistogramsByKind(rangeSeconds, (_kind, success) => [success]);
    this.rangesOfTurn = new SharedTimes(this.ranges);
  }

  /** HOT: bench/load. The same for all that ask in a turn. */
  nowUs(): number {
    if (this.beganUs === undefined) {
      this.beganUs = this.ports.host.clock.monotonicUs();
      this.arrange();
    }
    return this.beganUs;
  }

  /** HOT: bench/load. Whether it was answered, or nobody knows what became of it. */
  ended(kind: number, success: boolean, sinceUs: number, call?: CallOrigin): void {
    const last = lastOf(this.groups);
    if (last?.sinceUs === sinceUs && last.kind === kind && last.success === success) {
      last.count++;
      last.largest = largestOf(last);
      last.latest = call;
    } else {
      this.groups.push({ kind, success, sinceUs, count: 1, largest: call, latest: call });
      this.arrange();
    }
  }

  /** HOT: bench/load range. The store has read a range that it was asked for at `sinceUs`. */
  rangeRead(success: boolean, sinceUs: number): void {
    if (sinceUs === this.beganUs) this.rangesOfTurn.add(RequestKind.range, success);
    else this.ranges.of(RequestKind.range, success).observeUs(this.nowUs() - sinceUs);
  }

  /** Behind the work that this turn's end brings. */
  private arrange(): void {
    if (this.isArranged) return;
    this.isArranged = true;
    this.ports.host.timers.endOfTurn(this.afterNext);
  }

  private readonly afterNext = (): void => this.ports.host.timers.endOfTurn(this.settle);

  private readonly settle = (): void => {
    const { groups, beganUs } = this;
    this.isArranged = false;
    this.beganUs = undefined;
    if (groups.length === 0 && this.rangesOfTurn.count === 0) return;
    this.groups = [];
    const nowUs = this.ports.host.clock.monotonicUs();
    if (this.rangesOfTurn.count > 0) this.rangesOfTurn.settle(nowUs - (beganUs ?? nowUs));
    for (const group of groups) {
      const tookUs = nowUs - group.sinceUs;
      this.requests.of(group.kind, group.success).observeUs(tookUs, group.count);
      if (tookUs > this.ports.slowMs * 1000) this.tellOfSlow(group, tookUs);
    }
  };

  /** Writes are judged by their apply. */
  private tellOfSlow(group: Group, tookUs: number): void {
    const { kind, count } = group;
    if (kind !== RequestKind.range && kind !== READONLY_TXN) return;
    const { metrics, log, slowMs } = this.ports;
    metrics.slowApplies.value += count;
    const fields = {
      took: durationText(tookUs),
      'expected-duration': durationText(slowMs * 1000),
      prefix: kind === READONLY_TXN ? 'read-only txn ' : 'read-only range ',
      'request-count': count,
    };
    const call = largestOf(group);
    log.warn('apply request took too long', (call && this.describe?.(fields, call)) ?? fields);
  }
}

function largestOf({ largest, latest }: Group): CallOrigin | undefined {
  return (latest?.answerBytes ?? -1) > (largest?.answerBytes ?? -1) ? latest : largest;
}
