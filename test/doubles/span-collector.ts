// A collector of distributed tracing: our own gRPC server on a port of this machine, which keeps
// what it is sent, as it came. It can hold its answers back.

import {
  decodeExportTraceServiceRequest,
  newExportTraceServiceResponse,
  encodeExportTraceServiceResponse,
  type ResourceSpans,
} from '../../src/wire/gen/otlp.js';
import { createNodeHost, type NodeHost } from '../../src/host/node/node-host.js';
import { GrpcServer } from '../../src/rpc/grpc/grpc-server.js';
import { listenPort, type Port } from '../../src/rpc/port-sharing.js';
import { GrpcMethods } from '../../src/rpc/server-call.js';
import { EXPORT_PATH } from '../../src/tracing/span-exporter.js';

const REQUEST_BYTES_MAX = 4_194_304;
const EVERYTHING = encodeExportTraceServiceResponse(newExportTraceServiceResponse());

export class SpanCollector {
  readonly requests: Uint8Array[] = [];
  private readonly host: NodeHost;
  private readonly port: Port;
  private readonly held: (() => void)[] = [];
  private holds = false;

  private constructor(host: NodeHost, port: Port, methods: GrpcMethods) {
    this.host = host;
    this.port = port;
    methods.unary(EXPORT_PATH, (call, request) => {
      this.requests.push(request);
      const answer = (): void => call.respond(EVERYTHING);
      if (this.holds) this.held.push(answer);
      else answer();
    });
  }

  static open(): Promise<SpanCollector> {
    const host = createNodeHost({
      onFatal: (error) => {
        throw error;
      },
    });
    const { clock, timers, compression, network } = host;
    const methods = new GrpcMethods();
    const grpc = new GrpcServer({
      ...{ clock, timers, compression, methods },
      receiveBytesMax: REQUEST_BYTES_MAX,
      concurrentStreamsMax: 100,
      keepalive: { minTimeMs: 5000, intervalMs: 0, timeoutMs: 0 },
    });
    const options = {
      network,
      clock,
      timers,
      grpc,
      http: undefined,
      plain: true,
      connectionsMax: 10,
    };
    return new Promise((resolve, reject) => {
      listenPort(options, { kind: 'tcp', host: '127.0.0.1', port: 0 }, (error, port) => {
        if (port === undefined) reject(error);
        else resolve(new SpanCollector(host, port, methods));
      });
    });
  }

  /** For `--distributed-tracing-address`. */
  get target(): string {
    const { address } = this.port;
    return address.kind === 'tcp' ? `${address.host}:${address.port}` : address.path;
  }

  /** No answers until `release`. */
  hold(): void {
    this.holds = true;
  }

  release(): void {
    this.holds = false;
    for (const answer of this.held.splice(0)) answer();
  }

  received(): ResourceSpans[] {
    return this.requests.flatMap((bytes) => decodeExportTraceServiceRequest(bytes).resourceSpans);
  }

  close(): void {
    this.host.close();
  }
}
