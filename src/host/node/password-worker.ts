// The thread that hashes passwords: one job comes, one answer goes. bcrypt takes about 60 ms of a
// processor for each. The thread keeps its priority, or a login on a busy machine would time out.

import { parentPort } from 'node:worker_threads';
import { Bcrypt } from './bcrypt/bcrypt.js';

export type PasswordJob =
  | { readonly kind: 'hash'; readonly password: string; readonly cost: number }
  | { readonly kind: 'compare'; readonly password: string; readonly hash: string };

const bcrypt = new Bcrypt();

function run(job: PasswordJob): string | boolean {
  if (job.kind === 'hash') return bcrypt.hash(job.password, job.cost);
  return bcrypt.matches(job.password, job.hash);
}

parentPort?.on('message', (job: PasswordJob) => parentPort?.postMessage(run(job)));
