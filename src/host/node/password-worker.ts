// The thread that hashes passwords: one job comes, one answer goes. bcrypt takes about 60 ms of a
// processor for each. The thread keeps its priority, or a login on a busy machine would time out.

import { randomFillSync } from 'node:crypto';
import { parentPort } from 'node:worker_threads';
import { compareSync, encodeBase64, hashSync } from 'bcryptjs';
import { KnownPasswords } from './known-passwords.js';

export type PasswordJob =
  | { readonly kind: 'hash'; readonly password: string; readonly cost: number }
  | { readonly kind: 'compare'; readonly password: string; readonly hash: string };

const SALT_BYTES = 16;

/** Go's members know all of `$2a$`, `$2b$` and `$2y$`; etcd writes the first. */
function saltOf(cost: number): string {
  const random = randomFillSync(new Uint8Array(SALT_BYTES));
  const digits = String(cost).padStart(2, '0');
  return `$2a$${digits}$${encodeBase64(Array.from(random), SALT_BYTES)}`;
}

const known = new KnownPasswords(() => performance.now());

/** A comparison yields 'cached' for a right password that needed no bcrypt. */
function run(job: PasswordJob): string | boolean {
  if (job.kind === 'hash') return hashSync(job.password, saltOf(job.cost));
  if (known.has(job.password, job.hash)) return 'cached';
  const isRight = isEqual(job.password, job.hash);
  if (isRight) known.add(job.password, job.hash);
  return isRight;
}

function isEqual(password: string, hash: string): boolean {
  try {
    return compareSync(password, hash);
  } catch {
    // Whoever sets a hash himself may have set anything.
    return false;
  }
}

parentPort?.on('message', (job: PasswordJob) => parentPort?.postMessage(run(job)));
