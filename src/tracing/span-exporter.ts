// Sends spans to a collector, by OTLP over gRPC, in batches, one after the other.
//
// Tracing must not harm what it watches: a collector that is absent, slow or full costs a bounded
// number of spans in memory, and what does not fit there is lost and counted. A batch is sent again
// for a while where the collector says that it may help. What is lost is logged, once a minute.
// Source: OpenTelemetry's protocol (OTLP/gRPC); its limits are those of the batch processor for Go.

import { Code, type StatusCode } from '../base/errors.js';
import {
  COLLECTOR_ANSWER_BYTES_MAX,
  SPAN_BATCH_MAX,
  SPAN_BATCH_PAUSE_MS,
  SPANS_WAITING_MAX,
} from '../base/limits.js';
import type { Logger } from '../base/log.js';
import type { Address, Host, TimerHandle } from '../host/host.js';
import type { SpanAttributes } from '../rpc/call-trace.js';
import { GrpcChannel, type GrpcStatus } from '../rpc/grpc/grpc-channel.js';
import {
  decodeExportTraceServiceResponse,
  encodeExportTraceServiceRequest,
  newExportTraceServiceRequest,
  newInstrumentationScope,
  newResource,
  newResourceSpans,
  newScopeSpans,
} from '../wire/gen/otlp.js';
import { ProtobufError } from '../wire/protobuf.js';
import { type EndedSpan, keyValues, Scope } from './tracer.js';

export interface SpanExporterOptions {
  readonly host: Pick<Host, 'network' | 'clock' | 'timers' | 'compression'>;
  readonly log: Logger;
  readonly address: Address;
  /** The address as text. */
  readonly authority: string;
  /** Whose spans these are. */
  readonly resource: SpanAttributes;
}

interface Batch {
  readonly bytes: Uint8Array;
  readonly spansCount: number;
  /** It is not sent again after that. */
  readonly latestUs: number;
}

export const EXPORT_PATH = '/opentelemetry.proto.collector.trace.v1.TraceService/Export';
const CONNECT_MS = 5000;
const ANSWER_MS = 10_000;
const RETRY_MS = 5000;
const RETRIES_MS = 60_000;
/** A stop waits no longer for the last spans. */
const STOP_MS = 3000;
const TELL_MS = 60_000;
/** Where sending again may help. */
const PASSING: ReadonlySet<StatusCode> = new Set([
  ...[Code.canceled, Code.deadlineExceeded, Code.aborted],
  ...[Code.outOfRange, Code.unavailable, Code.dataLoss],
]);

export class SpanExporter {
  private readonly options: SpanExporterOptions;
  private waiting: EndedSpan[] = [];
  private batch: Batch | undefined;
  private isSending = false;
  private timer: TimerHandle | undefined;
  private channel: GrpcChannel | undefined;
  /** Since the last line about it. */
  private lostCount = 0;
  private toldUs = Number.NEGATIVE_INFINITY;
  /** Who waits for the end; undefined: nobody has asked for it. */
  private stopped: (() => void) | undefined;
  private isOver = false;

  constructor(options: SpanExporterOptions) {
    this.options = options;
  }

  take(span: EndedSpan): void {
    if (this.isOver || this.waiting.length >= SPANS_WAITING_MAX) {
      this.lose(1, 'the span export queue is full');
      return;
    }
    this.waiting.push(span);
    // Who sends looks for more when it is done.
    if (this.batch !== undefined) return;
    if (this.waiting.length === SPAN_BATCH_MAX) this.sendAfter(0);
    else if (this.timer === undefined) this.sendAfter(SPAN_BATCH_PAUSE_MS);
  }

  /** Sends what is here, if that is possible soon; takes nothing more. */
  stop(done: () => void): void {
    const { timers } = this.options.host;
    if (this.isOver) {
      timers.endOfTurn(done);
      return;
    }
    this.stopped = done;
    timers.after(STOP_MS, () => this.end('the server has stopped'));
    if (!this.isSending) this.sendAfter(0);
  }

  private sendAfter(delayMs: number): void {
    this.timer?.cancel();
    this.timer = this.options.host.timers.after(delayMs, () => {
      this.timer = undefined;
      this.send();
    });
  }

  private send(): void {
    if (this.isOver) return;
    this.batch ??= this.nextBatch();
    if (this.batch === undefined) {
      if (this.stopped !== undefined) this.end('');
      return;
    }
    this.isSending = true;
    const { bytes } = this.batch;
    this.openChannel().unary(EXPORT_PATH, bytes, { timeoutMs: ANSWER_MS }, (status, answer) => {
      this.isSending = false;
      if (!this.isOver) this.answered(status, answer);
    });
  }

  private nextBatch(): Batch | undefined {
    const spans = this.waiting.splice(0, SPAN_BATCH_MAX);
    if (spans.length === 0) return undefined;
    const latestUs = this.options.host.clock.monotonicUs() + RETRIES_MS * 1000;
    const bytes = encodeSpans(spans, this.options.resource);
    return { bytes, spansCount: spans.length, latestUs };
  }

  /** A channel connects once. */
  private openChannel(): GrpcChannel {
    const { host, address, authority } = this.options;
    const state = this.channel?.state();
    if (this.channel !== undefined && state !== 'closed' && state !== 'draining') {
      return this.channel;
    }
    const { network, clock, timers, compression } = host;
    this.channel = new GrpcChannel({
      ...{ network, clock, timers, compression, address, authority },
      connectTimeoutMs: CONNECT_MS,
      receiveBytesMax: COLLECTOR_ANSWER_BYTES_MAX,
    });
    return this.channel;
  }

  private answered(status: GrpcStatus, answer: Uint8Array): void {
    const { batch, stopped } = this;
    if (batch === undefined) return;
    const isRefused = status.code !== Code.ok;
    if (isRefused && stopped !== undefined) {
      this.end(status.message);
      return;
    }
    const nowUs = this.options.host.clock.monotonicUs();
    if (PASSING.has(status.code) && nowUs < batch.latestUs) {
      this.lose(0, status.message);
      this.sendAfter(RETRY_MS);
      return;
    }
    this.batch = undefined;
    if (isRefused) this.lose(batch.spansCount, status.message);
    else this.countRejected(answer);
    const isFull = this.waiting.length >= SPAN_BATCH_MAX;
    this.sendAfter(isFull || stopped !== undefined ? 0 : SPAN_BATCH_PAUSE_MS);
  }

  /** A collector may take a part of them. */
  private countRejected(answer: Uint8Array): void {
    try {
      const { partialSuccess } = decodeExportTraceServiceResponse(answer);
      const { rejectedSpans = 0, errorMessage = '' } = partialSuccess ?? {};
      if (rejectedSpans > 0) this.lose(rejectedSpans, errorMessage);
    } catch (error) {
      // It has said that it took them.
      if (!(error instanceof ProtobufError)) throw error;
    }
  }

  private end(reason: string): void {
    if (this.isOver) return;
    this.isOver = true;
    this.timer?.cancel();
    const lostCount = this.waiting.length + (this.batch?.spansCount ?? 0);
    this.waiting = [];
    this.toldUs = Number.NEGATIVE_INFINITY;
    if (lostCount > 0) this.lose(lostCount, reason);
    this.channel?.close();
    this.stopped?.();
  }

  lose(count: number, reason: string): void {
    this.lostCount += count;
    const { host, log, authority } = this.options;
    const nowUs = host.clock.monotonicUs();
    if (nowUs - this.toldUs < TELL_MS * 1000) return;
    this.toldUs = nowUs;
    const fields = { address: authority, 'spans-lost': this.lostCount, error: reason };
    log.warn('failed to export some spans to the tracing collector', fields);
    this.lostCount = 0;
  }
}

function encodeSpans(spans: readonly EndedSpan[], resource: SpanAttributes): Uint8Array {
  const scopeSpans = Object.values(Scope)
    .map((name) => {
      const own = spans.filter(({ scope }) => scope === name).map(({ message }) => message);
      return newScopeSpans({ scope: newInstrumentationScope({ name }), spans: own });
    })
    .filter((each) => each.spans.length > 0);
  const whose = newResource({ attributes: keyValues(resource) });
  const resourceSpans = [newResourceSpans({ resource: whose, scopeSpans })];
  return encodeExportTraceServiceRequest(newExportTraceServiceRequest({ resourceSpans }));
}
