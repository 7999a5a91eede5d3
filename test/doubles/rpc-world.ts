// A gRPC and HTTP server on one port of a network in memory, on virtual time, with a few methods
// that tests need; and clients for it, raw and proper.

import assert from 'node:assert/strict';
import type { Connection, TlsClientOptions } from '../../src/host/host.js';
import { MemoryNetwork } from './memory-network.js';
import { nodeCompression } from '../../src/host/node/node-compression.js';
import { VirtualTime } from './virtual-time.js';
import { GrpcChannel, type ChannelOptions } from '../../src/rpc/grpc/grpc-channel.js';
import { GrpcServer, type GrpcServerOptions } from '../../src/rpc/grpc/grpc-server.js';
import type { HttpExchange } from '../../src/rpc/http/http-exchange.js';
import { HttpServer } from '../../src/rpc/http/http-server.js';
import { listenPort, type Port, type PortOptions } from '../../src/rpc/port-sharing.js';
import { GrpcMethods, type GrpcObserver } from '../../src/rpc/server-call.js';
import { RawHttp2 } from './raw-http2.js';

export interface WorldOptions {
  readonly grpc?: Partial<GrpcServerOptions>;
  readonly port?: Partial<PortOptions>;
  readonly handle?: (exchange: HttpExchange) => void;
}

/** Writes down what it hears, a line each. */
export function observerTo(log: string[]): GrpcObserver {
  const tell = (what: string) => (value: number) => void log.push(`${what} ${value}`);
  return {
    started: (call, kind) => {
      log.push(`started ${call.path} ${kind}`);
      return {
        received: tell('received'),
        sent: tell('sent'),
        refused: tell('refused'),
        finished: tell('finished'),
      };
    },
  };
}

export class RpcWorld {
  readonly time = new VirtualTime();
  readonly network = new MemoryNetwork(this.time);
  readonly methods = new GrpcMethods();
  readonly grpc: GrpcServer;
  readonly http: HttpServer;
  readonly port: Port;

  constructor(options: WorldOptions = {}) {
    const { time, network, methods } = this;
    methods.unary('/test.Test/Echo', (call, request) => call.respond(request));
    methods.stream('/test.Test/Chat', (call) =>
      call.receive({
        onMessage: (message) => call.send(message),
        onHalfClose: () => call.finish(0, ''),
      }),
    );
    this.grpc = new GrpcServer({
      clock: time,
      timers: time,
      compression: nodeCompression,
      methods,
      receiveBytesMax: 2_097_152,
      concurrentStreamsMax: 4_294_967_295,
      keepalive: { minTimeMs: 5000, intervalMs: 7_200_000, timeoutMs: 20_000 },
      ...options.grpc,
    });
    this.http = new HttpServer({
      clock: time,
      timers: time,
      headerTimeoutMs: 300_000,
      handle: options.handle ?? ((exchange) => exchange.respond(404, [], new Uint8Array(0))),
    });
    const opened: Port[] = [];
    listenPort(
      {
        network,
        clock: time,
        timers: time,
        grpc: this.grpc,
        http: this.http,
        plain: true,
        connectionsMax: 1000,
        ...options.port,
      },
      { kind: 'tcp', host: '127.0.0.1', port: 0 },
      (error, port) => {
        if (port === undefined) throw error;
        opened.push(port);
      },
    );
    time.settle();
    const [port] = opened;
    assert.ok(port !== undefined);
    this.port = port;
  }

  /** A connection to the port, as the client sees it; nobody has started it. */
  connect(tls?: TlsClientOptions): Connection {
    const made: Connection[] = [];
    const options = { timeoutMs: 1000, ...(tls === undefined ? {} : { tls }) };
    this.network.connect(this.port.address, options, (error, connection) => {
      if (connection === undefined) throw error;
      made.push(connection);
    });
    this.time.settle();
    const [connection] = made;
    assert.ok(connection !== undefined);
    return connection;
  }

  raw(): RawHttp2 {
    return new RawHttp2(this.connect());
  }

  channel(options: Partial<ChannelOptions> = {}): GrpcChannel {
    return new GrpcChannel({
      network: this.network,
      clock: this.time,
      timers: this.time,
      compression: nodeCompression,
      address: this.port.address,
      authority: 'test',
      connectTimeoutMs: 1000,
      receiveBytesMax: 100_000_000,
      ...options,
    });
  }

  settle(): void {
    this.time.settle();
  }
}
