// The thread that hashes passwords: one job comes, one answer goes. bcrypt takes about 60 ms of a
// processor for each. The thread keeps its priority, or a login on a busy machine would time out.

import { parentPort } from 'node:worker_threads';
import { Bcrypt } from './bcrypt/bcrypt.js';
import { KnownPasswords } from './known-passwords.js';

export type PasswordJob =
  | { readonly kind: 'hash'; readonly password: string; readonly cost: number }
  | { readonly kind: 'compare'; readonly password: string; readonly hash: string };

const bcrypt = new Bcrypt();
const known = new KnownPasswords(() => performance.now());

/** A comparison yields 'cached' for a right password that needed no bcrypt. */
function run(job: PasswordJob): string | boolean {
  if (job.kind === 'hash') return bcrypt.hash(job.password, job.cost);
  if (known.has(job.password, job.hash)) return 'cached';
  const isRight = bcrypt.matches(job.password, job.hash);
  if (isRight) known.add(job.password, job.hash);
  return isRight;
}

parentPort?.on('message', (job: PasswordJob) => parentPort?.postMessage(run(job)));
