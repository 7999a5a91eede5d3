// The built libraries. With LIBRARY_CHECKOUT, the tests of this folder run against another build.

import { createRequire } from 'node:module';
import { join } from 'node:path';
import { ROOT } from '../../harness/oracles.js';

export const BUNDLES = join(process.env.LIBRARY_CHECKOUT ?? ROOT, 'dist', 'bin');

const load = (name: string) => createRequire(import.meta.url)(join(BUNDLES, `${name}.cjs`));

export const grpc = load('client');
export const web = load('web');
export const startCluster = load('embed').startCluster;
export const startEtcd = load('embed').startEtcd;

export function times(count: number, run) {
  return Promise.all(Array.from({ length: count }, (_, index) => run(index)));
}

export function blockEventLoop(durationMs: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, durationMs);
}
