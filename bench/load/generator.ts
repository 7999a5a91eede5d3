// The load: a number of connections, each with a number of requests always open (a closed loop),
// and what their answers say about speed.

import { performance } from 'node:perf_hooks';
import { LoadConnection, type OpenTally, type RequestShape } from './connection.js';
import { Latencies } from './latencies.js';

export interface LoadShape {
  readonly connections: number;
  /** Requests that each connection keeps open. */
  readonly streams: number;
  readonly request: RequestShape;
  /** Over TLS. */
  readonly isSecure?: boolean;
  /** The load ends after so many; without it when it is closed. */
  readonly requestsMax?: number;
}

export interface LoadFigures {
  readonly requests: number;
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly longestMs: number;
  /** Share of one core that this generator used. */
  readonly generatorCpu: number;
}

export class Load implements OpenTally {
  private readonly connections: LoadConnection[] = [];
  private readonly latencies = new Latencies();
  private sinceMs = performance.now();
  private cpu = process.cpuUsage();
  private left: number;
  private open: number;
  private failure: Error | undefined;
  private settle: { done: () => void; fail: (error: Error) => void } | undefined;
  /** Resolves when `requestsMax` requests are answered; rejects when one fails. */
  readonly finished: Promise<void>;

  constructor(port: number, shape: LoadShape) {
    this.left = shape.requestsMax ?? Number.POSITIVE_INFINITY;
    this.open = this.left;
    this.finished = new Promise((done, fail) => {
      this.settle = { done, fail };
    });
    // Who only looks at the figures is told by `figures`.
    this.finished.catch(() => undefined);
    for (let i = 0; i < shape.connections; i++) {
      this.connections.push(new LoadConnection(port, shape.request, this, shape.isSecure));
    }
    for (const one of this.connections) one.add(this.refill(shape.streams), performance.now());
  }

  /** Counting starts anew: what came before was warming up. */
  reset(): void {
    this.latencies.reset();
    this.sinceMs = performance.now();
    this.cpu = process.cpuUsage();
  }

  /** Throws if a request has failed. */
  figures(): LoadFigures {
    if (this.failure !== undefined) throw this.failure;
    const elapsedMs = performance.now() - this.sinceMs;
    const cpu = process.cpuUsage(this.cpu);
    const { latencies } = this;
    return {
      requests: latencies.count,
      perSecond: (latencies.count * 1000) / elapsedMs,
      p50Ms: latencies.percentileMs(0.5),
      p99Ms: latencies.percentileMs(0.99),
      longestMs: latencies.longestMs,
      generatorCpu: (cpu.user + cpu.system) / 1000 / elapsedMs,
    };
  }

  close(): void {
    for (const connection of this.connections) connection.close();
  }

  refill(answeredCount: number): number {
    const count = this.failure === undefined ? Math.min(answeredCount, this.left) : 0;
    this.left -= count;
    return count;
  }

  answered(code: number, tookMs: number): void {
    if (code !== 0) this.lost(`gRPC status ${code}`);
    this.latencies.add(tookMs);
    this.open--;
    if (this.open === 0) this.settle?.done();
  }

  lost(reason: string): void {
    this.failure ??= new Error(`a request failed: ${reason}`);
    this.settle?.fail(this.failure);
  }
}
