// The process that loads the tests once, and then runs one test with one mutant per request.

import { register } from 'node:module';
import type * as loader from './loader.js';
import * as testApi from './test-api.js';

export type Request =
  | {
      readonly kind: 'load';
      readonly modules: Parameters<typeof loader.initialize>[0];
      readonly testUrls: readonly string[];
      readonly mutant?: number;
    }
  | {
      readonly kind: 'run';
      readonly test: number;
      readonly mutant?: number;
      /** A mutant that is reached more often is in an endless loop. */
      readonly hitsMax?: number;
    };

export interface Response {
  readonly failure?: string;
  /** The process has ended. */
  readonly isFatal?: boolean;
  readonly testNames: readonly string[];
  /** How often each mutant was reached, in a run without an active one. */
  readonly hits: readonly (readonly [number, number])[];
  readonly elapsedMs: number;
}

const hits = new Map<number, number>();
let active: number | undefined;
let hitsLeft = 0;
let onUncaught: (error: unknown) => void;

function $mutant(id: number): boolean {
  if (active === undefined) hits.set(id, (hits.get(id) ?? 0) + 1);
  if (id !== active) return false;
  if (--hitsLeft < 0) throw new Error('endless loop');
  return true;
}

async function perform(request: Request): Promise<void> {
  hits.clear();
  active = request.mutant;
  hitsLeft = (request.kind === 'run' && request.hitsMax) || Number.POSITIVE_INFINITY;
  if (request.kind === 'load') {
    register('./loader.js', import.meta.url, { data: request.modules });
    for (const url of request.testUrls) await import(url);
  } else await testApi.runTest(testApi.tests[request.test].body);
  // An unhandled rejection belongs to this test, not to the next one.
  await new Promise(setImmediate);
}

async function respond(request: Request): Promise<void> {
  const startedMs = performance.now();
  const failure = await new Promise<void>((resolve, reject) => {
    onUncaught = reject;
    perform(request).then(resolve, reject);
  }).then(
    () => undefined,
    (error) => String(error),
  );
  const testNames = request.kind === 'load' ? testApi.tests.map(({ name }) => name) : [];
  const elapsedMs = performance.now() - startedMs;
  process.send?.({ failure, testNames, hits: [...hits], elapsedMs } satisfies Response);
}

Object.assign(globalThis, { $mutant });
process.on('uncaughtException', (error) => onUncaught(error));
process.on('message', respond);
process.on('disconnect', () => process.exit());
