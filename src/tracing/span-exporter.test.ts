// Spans on their way to a collector that takes them, answers slowly, is not there, or says no; on
// virtual time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RpcWorld } from '../../test/doubles/rpc-world.js';
import { Code } from '../base/errors.js';
import { type LogFields, loggerTo } from '../base/log.js';
import { nodeCompression } from '../host/node/node-compression.js';
import { listenPort } from '../rpc/port-sharing.js';
import type { ServerCall } from '../rpc/server-call.js';
import {
  decodeExportTraceServiceRequest,
  encodeExportTraceServiceResponse,
  newExportTracePartialSuccess,
  newExportTraceServiceResponse,
  newSpan,
} from '../wire/gen/otlp.js';
import { EXPORT_PATH, SpanExporter } from './span-exporter.js';
import { Scope } from './tracer.js';

const NOTHING = new Uint8Array(0);

class ExportWorld {
  readonly rpc = new RpcWorld();
  /** Names of the spans in each request. */
  readonly batches: string[][] = [];
  readonly told: LogFields[] = [];
  readonly exporter: SpanExporter;
  isStopped = false;
  private count = 0;

  constructor(answer: (call: ServerCall) => void, port?: number) {
    const { time, network, methods } = this.rpc;
    methods.unary(EXPORT_PATH, (call, request) => {
      const { resourceSpans } = decodeExportTraceServiceRequest(request);
      const spans = resourceSpans.flatMap(({ scopeSpans }) => scopeSpans.flatMap((s) => s.spans));
      this.batches.push(spans.map(({ name }) => name));
      answer(call);
    });
    const { address } = this.rpc.port;
    assert.ok(address.kind === 'tcp');
    this.exporter = new SpanExporter({
      host: { network, clock: time, timers: time, compression: nodeCompression },
      log: loggerTo((_level, _message, fields) => this.told.push(fields)),
      address: { ...address, port: port ?? address.port },
      authority: 'collector',
      resource: { 'service.name': 'etcd' },
    });
  }

  take(count: number): void {
    for (let i = 0; i < count; i++) {
      const name = `${this.count++}`;
      this.exporter.take({ scope: Scope.call, message: newSpan({ name }) });
    }
  }

  /** Somebody listens at the port where nobody did. */
  open(port: number): void {
    const { time, network, grpc } = this.rpc;
    const options = { network, clock: time, timers: time, grpc, http: undefined, plain: true };
    const address = { kind: 'tcp', host: '127.0.0.1', port } as const;
    listenPort({ ...options, connectionsMax: 10 }, address, (error) => assert.ifError(error));
  }

  advance(seconds: number): void {
    for (let i = 0; i < seconds * 10; i++) this.rpc.time.advance(100);
  }

  stop(): void {
    this.exporter.stop(() => {
      this.isStopped = true;
    });
  }

  sizes(): number[] {
    return this.batches.map((names) => names.length);
  }

  lost(): unknown[] {
    return this.told.map((fields) => fields['spans-lost']);
  }
}

const takes = (call: ServerCall): void => call.respond(NOTHING);
const neverAnswers = (): void => undefined;
/** Nobody listens there. */
const ABSENT = 1;

test('spans go together: after a while, or when they are many', () => {
  const world = new ExportWorld(takes);
  world.take(3);
  world.advance(4);
  assert.deepEqual(world.sizes(), []);
  world.advance(2);
  assert.deepEqual(world.batches, [['0', '1', '2']]);
  world.take(1200);
  world.advance(1);
  assert.deepEqual(world.sizes(), [3, 512, 512]);
  world.advance(6);
  assert.deepEqual(world.sizes(), [3, 512, 512, 176]);
  assert.deepEqual(world.told, []);
});

test('a slow collector gets one batch at a time; what does not fit is lost and counted', () => {
  const held: ServerCall[] = [];
  const world = new ExportWorld((call) => held.push(call));
  world.take(512);
  world.advance(1);
  world.take(3000);
  world.advance(1);
  assert.deepEqual(world.sizes(), [512]);
  // The first loss is told at once, the others a minute later.
  assert.deepEqual(world.lost(), [1]);
  for (let i = 0; i < 5; i++) {
    held.shift()?.respond(NOTHING);
    world.advance(1);
  }
  assert.deepEqual(world.sizes(), [512, 512, 512, 512, 512]);
  world.advance(60);
  const lost = 3000 - 2048;
  held.splice(0);
  world.take(2049);
  assert.deepEqual(world.lost(), [1, lost]);
});

test('an absent collector costs a line a minute, and is found when it comes back', () => {
  const world = new ExportWorld(takes, ABSENT);
  world.take(10);
  world.advance(50);
  assert.equal(world.told.length, 1);
  assert.match(String(world.told[0]?.error), /refused|connect/i);
  world.advance(30);
  assert.deepEqual(world.lost(), [0, 10]);
  world.open(ABSENT);
  world.take(1);
  world.advance(6);
  assert.deepEqual(world.batches, [['10']]);
});

test('a batch that was not taken for once is sent again; one that is refused is not', () => {
  const codes = [Code.unavailable, Code.ok, Code.invalidArgument, Code.ok];
  const world = new ExportWorld((call) => {
    const code = codes.shift() ?? Code.ok;
    if (code === Code.ok) takes(call);
    else call.finish(code, 'not now');
  });
  world.take(1);
  world.advance(11);
  assert.deepEqual(world.batches, [['0'], ['0']]);
  world.take(1);
  world.advance(11);
  world.take(1);
  world.advance(6);
  assert.deepEqual(world.batches, [['0'], ['0'], ['1'], ['2']]);
});

test('what a collector has rejected of a batch is counted', () => {
  const partialSuccess = newExportTracePartialSuccess({ rejectedSpans: 2, errorMessage: 'full' });
  const answer = encodeExportTraceServiceResponse(
    newExportTraceServiceResponse({ partialSuccess }),
  );
  const world = new ExportWorld((call) => call.respond(answer));
  world.take(5);
  world.advance(6);
  assert.deepEqual(world.told, [{ address: 'collector', 'spans-lost': 2, error: 'full' }]);
});

test('a stop sends what is here', () => {
  const world = new ExportWorld(takes);
  world.take(700);
  world.stop();
  assert.equal(world.isStopped, false);
  world.advance(1);
  assert.deepEqual([world.sizes(), world.isStopped], [[512, 188], true]);
});

test('a stop waits for nobody who is absent, and not for long for who is slow', () => {
  const absent = new ExportWorld(takes, ABSENT);
  absent.take(7);
  absent.stop();
  absent.advance(1);
  assert.deepEqual([absent.lost(), absent.isStopped], [[7], true]);

  const slow = new ExportWorld(neverAnswers);
  slow.take(7);
  slow.stop();
  slow.advance(2);
  assert.equal(slow.isStopped, false);
  slow.advance(2);
  assert.deepEqual([slow.lost(), slow.isStopped], [[7], true]);
});

test('a stop without spans ends at once, also if it is asked for twice', () => {
  const world = new ExportWorld(takes);
  world.stop();
  world.advance(1);
  assert.deepEqual([world.sizes(), world.isStopped], [[], true]);
  world.isStopped = false;
  world.stop();
  world.advance(1);
  assert.equal(world.isStopped, true);
});
