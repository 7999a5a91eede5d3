// The lock that keeps two members out of one data directory: flock(2), exclusive, on the open db
// file, as Go's bbolt takes it, so that the programs exclude each other in both orders.
//
// Node cannot call flock. But the lock belongs to the open file description, not to a process: a
// child that inherits our descriptor as its fd 3 takes the lock on it and exits, and the lock stays
// with us until the descriptor is closed or the process dies, however it dies. util-linux's flock
// does that; where it is missing, perl does. It takes 3-4 ms (fork grows with the size of the
// process: take it early in the boot).

import { spawn, spawnSync } from 'node:child_process';
import { DiskError } from '../host.js';

export type LockResult = 'locked' | 'busy' | 'unsupported';

/** A program that locks fd 3: exit 0 locked, 1 held by someone else, anything else failed. */
interface Locker {
  readonly command: string;
  readonly args: readonly string[];
}

// 6 is LOCK_EX | LOCK_NB.
const PERL_FLOCK =
  'use Errno; open(my $file, "+<&=", 3) or exit 2; exit 0 if flock($file, 6); ' +
  'exit($!{EWOULDBLOCK} ? 1 : 3);';

/** In the order in which they are tried. */
export const LOCKERS: readonly Locker[] = [
  { command: 'flock', args: ['-n', '-x', '3'] },
  { command: 'perl', args: ['-e', PERL_FLOCK] },
];

/** Tries once, stopping the event loop meanwhile. Throws DiskError if locking itself fails. */
export function lockDescriptorNow(fd: number, path: string, lockers = LOCKERS): LockResult {
  let failed = false;
  for (const { command, args } of lockers) {
    const child = spawnSync(command, args, { stdio: ['ignore', 'ignore', 'ignore', fd] });
    if (child.error !== undefined) continue;
    if (child.status === 0) return 'locked';
    if (child.status === 1) return 'busy';
    failed = true;
  }
  if (failed) throw lockFailed(path);
  return 'unsupported';
}

/** Tries once; the event loop goes on. */
export function lockDescriptor(
  fd: number,
  path: string,
  done: (error: DiskError | undefined, result: LockResult) => void,
  lockers = LOCKERS,
): void {
  let failed = false;

  function tryFrom(at: number): void {
    const locker = lockers[at];
    if (locker === undefined) {
      done(failed ? lockFailed(path) : undefined, 'unsupported');
      return;
    }
    const child = spawn(locker.command, locker.args, { stdio: ['ignore', 'ignore', 'ignore', fd] });
    let isAnswered = false;
    function answer(status: number | null | undefined): void {
      if (isAnswered) return;
      isAnswered = true;
      if (status === 0) done(undefined, 'locked');
      else if (status === 1) done(undefined, 'busy');
      else {
        // undefined: the program is not there; anything else: it ran and could not lock.
        failed ||= status !== undefined;
        tryFrom(at + 1);
      }
    }
    child.on('error', () => answer(undefined));
    child.on('exit', (status) => answer(status));
  }

  tryFrom(0);
}

function lockFailed(path: string): DiskError {
  return new DiskError('ENOLCK', 'flock', path);
}
