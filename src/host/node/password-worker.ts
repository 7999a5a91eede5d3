// The thread that hashes passwords: one job comes, one answer goes. bcrypt takes about 60 ms of a
// processor for each. The thread keeps its priority, or a login on a busy machine would time out.

import { parentPort } from 'node:worker_threads';
import { hashPassword, matchesHash } from './bcrypt.js';
import { KnownPasswords } from './known-passwords.js';

export type PasswordJob =
  | { readonly kind: 'hash'; readonly password: string; readonly cost: number }
  | { readonly kind: 'compare'; readonly password: string; readonly hash: string };

const known = new KnownPasswords(() => performance.now());

/** A comparison yields 'cached' for a right password that needed no bcrypt. */
async function run(job: PasswordJob): Promise<string | boolean> {
  if (job.kind === 'hash') return hashPassword(job.password, job.cost);
  if (known.has(job.password, job.hash)) return 'cached';
  const isRight = await matchesHash(job.password, job.hash);
  if (isRight) known.add(job.password, job.hash);
  return isRight;
}

/** Results are matched to jobs by their order. */
let previous = Promise.resolve();
parentPort?.on('message', (job: PasswordJob) => {
  previous = previous.then(async () => parentPort?.postMessage(await run(job)));
});
