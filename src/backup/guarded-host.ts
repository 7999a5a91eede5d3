// A host and a file whose callbacks run inside the caller's error boundary.

import type { DiskFile, Host, Jobs, Passwords, SliceResult, Timers } from '../host/host.js';

/** Runs the step, unless an earlier one has failed. */
type Guard = (step: () => void) => void;

/** Its jobs have the lowest priority, so that they do not delay a member's own. */
export function guardedHost(host: Host, guard: Guard): Host {
  const timers: Timers = {
    after: (delayMs, run) => host.timers.after(delayMs, () => guard(run)),
    endOfTurn: (run) => host.timers.endOfTurn(() => guard(run)),
  };
  const jobs: Jobs = {
    start: (_priority, slice) =>
      host.jobs.start('low', (pastBudget) => {
        let result: SliceResult = 'done';
        guard(() => {
          result = slice(pastBudget);
        });
        return result;
      }),
  };
  const passwords: Passwords = {
    ...host.passwords,
    hash: (password, cost, done) =>
      host.passwords.hash(password, cost, (hash) => guard(() => done(hash))),
  };
  return { ...host, timers, jobs, passwords };
}

/** It may be closed more than once, because a failure leaves open who owns it. */
export function guardedFile(file: DiskFile, guard: Guard): DiskFile {
  const guarded =
    <Values extends unknown[]>(done: (...values: Values) => void) =>
    (...values: Values): void =>
      guard(() => done(...values));
  let isOpen = true;
  return {
    path: file.path,
    sizeBytes: () => file.sizeBytes(),
    readAt: (target, position) => file.readAt(target, position),
    read: (target, position, done) => file.read(target, position, guarded(done)),
    writeAt: (bytes, position, done) => file.writeAt(bytes, position, guarded(done)),
    sync: (done) => file.sync(guarded(done)),
    truncate: (sizeBytes, done) => file.truncate(sizeBytes, guarded(done)),
    writeNow: (bytes, position) => file.writeNow(bytes, position),
    syncNow: () => file.syncNow(),
    truncateNow: (sizeBytes) => file.truncateNow(sizeBytes),
    close: () => {
      if (isOpen) file.close();
      isOpen = false;
    },
  };
}
