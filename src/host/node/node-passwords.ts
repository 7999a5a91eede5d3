// Password hashing on a thread of its own, which is there once a password was hashed.
//
// Logins come one at a time (auth/password-queue.ts), and beside them what an entry of an old log
// brings; answers come in the order of the jobs, so they need no name. Only a pending job keeps the
// process alive. If the thread dies, or none can be started, all who wait are told, and the next
// job tries another.

import { Worker } from 'node:worker_threads';
import type { Border } from './border.js';
import type { Passwords } from '../host.js';
import { passwordWorkerScript } from './inlined-files.js';
import type { PasswordJob } from './password-worker.js';
import { setImmediate } from './real-timers.js';

type Done = (answer: string | boolean | undefined) => void;

/**
 * Beside this module, or beside the bundle that it is part of. Only when it is wanted: the bundle
 * of etcdctl has no such address, and hashes nothing.
 */
const workerUrl = (): URL => new URL('./password-worker.js', import.meta.url);

function startWorker(): Worker {
  const script = passwordWorkerScript();
  // Flags of the application, such as --input-type, would change how the worker is loaded.
  return new Worker(script ?? workerUrl(), { eval: script !== undefined, execArgv: [] });
}

export function createNodePasswords(border: Border): Passwords & { close(): void } {
  let worker: Worker | undefined;
  /** In the order of their jobs. */
  let waiting: Done[] = [];

  const answer = (value: string | boolean): void => {
    const done = waiting.shift();
    if (waiting.length === 0) worker?.unref();
    if (done !== undefined) border.run1(done, value);
  };
  const start = (): Worker => {
    const started = startWorker();
    started.on('message', answer);
    // An error ends the thread, and this comes after it.
    started.on('error', () => undefined);
    started.on('exit', () => {
      if (worker !== started) return;
      worker = undefined;
      const lost = waiting;
      waiting = [];
      for (const done of lost) border.run1(done, undefined);
    });
    return started;
  };
  const ask = (job: PasswordJob, done: Done): void => {
    try {
      worker ??= start();
      worker.postMessage(job);
      worker.ref();
      waiting.push(done);
    } catch {
      setImmediate(() => border.run1(done, undefined));
    }
  };
  return {
    hash: (password, cost, done) =>
      ask({ kind: 'hash', password, cost }, (value) =>
        done(typeof value === 'string' ? value : undefined),
      ),
    compare: (password, hash, done) =>
      ask({ kind: 'compare', password, hash }, (value) =>
        done(value === undefined ? undefined : value === true),
      ),
    close: () => {
      const closed = worker;
      worker = undefined;
      closed?.terminate();
    },
  };
}
