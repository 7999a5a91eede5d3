// The thread that hashes passwords: one job comes, one answer goes. bcrypt takes about 60 ms of a
// processor for each, so this thread gives way to the one that decides.

import { randomFillSync } from 'node:crypto';
import { constants, getPriority, setPriority } from 'node:os';
import { parentPort } from 'node:worker_threads';
import { compareSync, encodeBase64, hashSync } from 'bcryptjs';
import { KnownPasswords } from './known-passwords.js';

export type PasswordJob =
  | { readonly kind: 'hash'; readonly password: string; readonly cost: number }
  | { readonly kind: 'compare'; readonly password: string; readonly hash: string };

const SALT_BYTES = 16;
/** A third of the processor where others want it too: a login must not wait for seconds. */
const GIVES_WAY_BY = 5;

/** Go's members know all of `$2a$`, `$2b$` and `$2y$`; etcd writes the first. */
function saltOf(cost: number): string {
  const random = randomFillSync(new Uint8Array(SALT_BYTES));
  const digits = String(cost).padStart(2, '0');
  return `$2a$${digits}$${encodeBase64(Array.from(random), SALT_BYTES)}`;
}

const known = new KnownPasswords(() => performance.now());

function run(job: PasswordJob): string | boolean {
  if (job.kind === 'hash') return hashSync(job.password, saltOf(job.cost));
  if (known.has(job.password, job.hash)) return true;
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

/** On Linux this concerns the calling thread alone; elsewhere it would be the whole process. */
function giveWay(): void {
  if (process.platform !== 'linux') return;
  setPriority(Math.min(getPriority() + GIVES_WAY_BY, constants.priority.PRIORITY_LOW));
}

parentPort?.on('message', (job: PasswordJob) => parentPort?.postMessage(run(job)));
// Behind the first job, which is slow enough: nothing is compiled yet.
parentPort?.once('message', giveWay);
