// What is counted of gRPC calls, for each method and status: `grpc_server_*`, and the bytes of
// their messages.
//
// Alert rules divide calls by their codes, and dashboards show what is open as started less
// handled. Of the services that every client uses all series are there from the start, so that
// rates begin with the first call; those of others come with it. Messages are counted as Go's
// interceptor does, which sees calls and not the wire: a unary one has a message each way whatever
// becomes of it, and a stream asks for one more than it gets.
// Source: go-grpc-middleware providers/prometheus.

import { Code, codeName, type StatusCode } from '../../base/errors.js';
import type { Family, Histogram, Registry, Scalar } from '../../base/metrics.js';
import type { Clock } from '../../host/host.js';
import type { CallObserver, GrpcMethods, GrpcObserver, ServerCall } from '../server-call.js';

const TYPES = { unary: 'unary', 'server-stream': 'server_stream', stream: 'bidi_stream' } as const;
const METHOD = ['grpc_method', 'grpc_service', 'grpc_type'];
const CODES: readonly StatusCode[] = Object.values(Code);
const SECONDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

interface Bytes {
  readonly received: Scalar;
  readonly sent: Scalar;
}

/** The figures of one method; also who hears of its calls, unless each is timed. */
class MethodCalls implements CallObserver {
  readonly duration: Histogram | undefined;
  private readonly isUnary: boolean;
  private readonly isBidirectional: boolean;
  private readonly startedCalls: Scalar;
  private readonly messagesReceived: Scalar;
  private readonly messagesSent: Scalar;
  /** By status code. */
  private readonly handled: readonly Scalar[];
  private readonly bytes: Bytes;

  constructor(families: Families, path: string, type: (typeof TYPES)[keyof typeof TYPES]) {
    const [, service, method] = path.split('/');
    const values = [method, service, type];
    this.isUnary = type === 'unary';
    this.isBidirectional = type === 'bidi_stream';
    this.startedCalls = families.started.of(...values);
    this.messagesReceived = families.received.of(...values);
    this.messagesSent = families.sent.of(...values);
    this.handled = CODES.map((code) => families.handled.of(codeName(code), ...values));
    this.duration = families.duration?.of(...values);
    this.bytes = families.bytes;
  }

  started(): void {
    this.startedCalls.value += 1;
  }

  received(sizeBytes: number): void {
    this.messagesReceived.value += 1;
    this.bytes.received.value += sizeBytes;
  }

  sent(sizeBytes: number): void {
    if (!this.isUnary) this.messagesSent.value += 1;
    this.bytes.sent.value += sizeBytes;
  }

  refused(code: StatusCode): void {
    if (this.isUnary) this.messagesSent.value += 1;
    this.handled[code].value += 1;
  }

  finished(code: StatusCode): void {
    if (this.isBidirectional) this.messagesReceived.value += 1;
    this.refused(code);
  }
}

/** One call whose time is taken. */
class TimedCall implements CallObserver {
  private readonly calls: MethodCalls;
  private readonly clock: Clock;
  private readonly startUs: number;

  constructor(calls: MethodCalls, clock: Clock) {
    this.calls = calls;
    this.clock = clock;
    this.startUs = clock.monotonicUs();
  }

  received(sizeBytes: number): void {
    this.calls.received(sizeBytes);
  }

  sent(sizeBytes: number): void {
    this.calls.sent(sizeBytes);
  }

  refused(code: StatusCode): void {
    this.calls.refused(code);
    this.observe();
  }

  finished(code: StatusCode): void {
    this.calls.finished(code);
    this.observe();
  }

  private observe(): void {
    this.calls.duration?.observe((this.clock.monotonicUs() - this.startUs) / 1e6);
  }
}

interface Families {
  readonly started: Family<Scalar>;
  readonly handled: Family<Scalar>;
  readonly received: Family<Scalar>;
  readonly sent: Family<Scalar>;
  readonly duration: Family<Histogram> | undefined;
  readonly bytes: Bytes;
}

export interface CallMetricsOptions {
  readonly clock: Clock;
  readonly methods: GrpcMethods;
  /** Two more looks at the clock for each call (`--metrics extensive`). */
  readonly areTimed: boolean;
}

export class CallMetrics implements GrpcObserver {
  private readonly options: CallMetricsOptions;
  private readonly families: Families;
  private readonly byPath = new Map<string, MethodCalls>();

  constructor(registry: Registry, options: CallMetricsOptions) {
    this.options = options;
    this.families = {
      started: registry.counters(
        'grpc_server_started_total',
        'Total number of RPCs started on the server.',
        METHOD,
      ),
      handled: registry.counters(
        'grpc_server_handled_total',
        'Total number of RPCs completed on the server, regardless of success or failure.',
        ['grpc_code', ...METHOD],
      ),
      received: registry.counters(
        'grpc_server_msg_received_total',
        'Total number of RPC stream messages received on the server.',
        METHOD,
      ),
      sent: registry.counters(
        'grpc_server_msg_sent_total',
        'Total number of gRPC stream messages sent by the server.',
        METHOD,
      ),
      duration: options.areTimed ? durations(registry) : undefined,
      bytes: {
        received: registry.counter(
          'etcd_network_client_grpc_received_bytes_total',
          'The total number of bytes received from grpc clients.',
        ),
        sent: registry.counter(
          'etcd_network_client_grpc_sent_bytes_total',
          'The total number of bytes sent to grpc clients.',
        ),
      },
    };
  }

  /** All series of the methods that `isListed`, before there is a call of them. */
  list(isListed: (path: string) => boolean): void {
    for (const path of this.options.methods.paths()) if (isListed(path)) this.callsOf(path);
  }

  /** HOT: bench/load range. */
  started({ path }: ServerCall): CallObserver {
    const calls = this.byPath.get(path) ?? this.callsOf(path);
    calls.started();
    return this.options.areTimed ? new TimedCall(calls, this.options.clock) : calls;
  }

  private callsOf(path: string): MethodCalls {
    const kind = this.options.methods.find(path)?.kind ?? 'unary';
    const calls = new MethodCalls(this.families, path, TYPES[kind]);
    this.byPath.set(path, calls);
    return calls;
  }
}

function durations(registry: Registry): Family<Histogram> {
  return registry.histograms(
    'grpc_server_handling_seconds',
    'Histogram of response latency (seconds) of gRPC that had been application-level handled by the server.',
    { labels: METHOD, bounds: SECONDS },
  );
}
