// A pipe, a socket or a terminal that takes log lines without blocking the member.

import { closeSync, constants, fstatSync, openSync, statSync, writeSync } from 'node:fs';

/** How long an exit waits for a reader that is behind. */
const SHUTDOWN_MS = 2000;
export const RETRY_MS_MAX = 100;
/** PIPE_BUF: a write of this size is never mixed with the lines of another writer. */
const PIECE_BYTES = 4096;
const NEWLINE = 0x0a;

export function isPipe(path: string): boolean {
  const stats =
    process.platform === 'win32' ? undefined : statSync(path, { throwIfNoEntry: false });
  return stats !== undefined && (stats.isFIFO() || stats.isSocket() || stats.isCharacterDevice());
}

export class Pipe {
  private readonly path: string;
  private descriptor: number;

  /** Throws if the path cannot be opened. */
  constructor(path: string) {
    this.path = path;
    this.descriptor = openWithoutBlocking(path);
  }

  /** Writes the first lines, and returns their size. Throws EAGAIN if the pipe is full. */
  writeSome(lines: Uint8Array): number {
    const lineEnd = lines.lastIndexOf(NEWLINE, PIECE_BYTES - 1) + 1 || lines.indexOf(NEWLINE) + 1;
    return writeSync(this.descriptor, lines, 0, lineEnd || lines.length);
  }

  /** For a named pipe that was created again. */
  reopen(): void {
    try {
      const former = this.descriptor;
      this.descriptor = openWithoutBlocking(this.path);
      if (former > 2) closeSync(former);
    } catch (error) {
      warnOfOutput(this.path, (error as Error).message);
    }
  }
}

/** Before the process exits: blocks for a limited time until `send` succeeds. */
export function retryUntilExit(send: () => boolean): boolean {
  const sleeper = new Int32Array(new SharedArrayBuffer(4));
  const endMs = performance.now() + SHUTDOWN_MS;
  while (!send()) {
    if (performance.now() >= endMs) return false;
    Atomics.wait(sleeper, 0, 0, 1);
  }
  return true;
}

export function warnOfOutput(path: string, text: string): void {
  process.stderr.write(`log output ${path}: ${text}\n`);
}

export function countLines(bytes: Uint8Array): number {
  let count = 0;
  for (let at = bytes.indexOf(NEWLINE); at >= 0; at = bytes.indexOf(NEWLINE, at + 1)) count++;
  return count;
}

function openWithoutBlocking(path: string): number {
  const flags = constants.O_NONBLOCK | constants.O_NOCTTY;
  const stats = statSync(path);
  // A socket, such as the journal's, cannot be opened. Node makes its own streams non-blocking.
  const isSame = ({ fd }: { fd: number }): boolean => fstatSync(fd).ino === stats.ino;
  const own = stats.isSocket() ? [process.stdout, process.stderr].find(isSame) : undefined;
  if (own !== undefined) return own.fd;
  try {
    return openSync(path, flags | constants.O_WRONLY);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENXIO' || !stats.isFIFO()) throw error;
    // The named pipe has no reader yet.
    return openSync(path, flags | constants.O_RDWR);
  }
}
