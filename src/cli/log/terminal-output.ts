// Node writes to a terminal synchronously, so Ctrl-S or a hung ssh session would stop the process.
//
// The terminal is opened again without blocking. The stream's `write` is replaced, because Node's
// own warnings and the errors of other log outputs use it too.

import { fstatSync } from 'node:fs';
import { PipeOutput } from './pipe-output.js';

const STDIN = 0;

/** A terminal that cannot be opened again stays as it is. */
export function unblockTerminal(stream: NodeJS.WriteStream & { fd: number }): void {
  if (!stream.isTTY || process.platform === 'win32' || Object.hasOwn(stream, 'write')) return;
  const output = openTerminal(stream.fd);
  if (output === undefined) return;
  process.on('exit', () => output.drain());
  stream.write = (lines: string | Uint8Array, ...rest: unknown[]): boolean => {
    if (lines.length > 0) output.write(lines);
    const done = rest.at(-1);
    if (typeof done === 'function') process.nextTick(done);
    return true;
  };
}

function openTerminal(descriptor: number): PipeOutput | undefined {
  // Without /proc, or after su, only the controlling terminal can be opened. Stdin identifies it.
  const isControlling = fstatSync(descriptor).rdev === fstatSync(STDIN).rdev;
  for (const path of [`/proc/self/fd/${descriptor}`, ...(isControlling ? ['/dev/tty'] : [])]) {
    try {
      return new PipeOutput(path);
    } catch {
      // The path does not exist, or belongs to another user.
    }
  }
  return undefined;
}
