// Databases as etcdutl finds them: a file that must be there, that no server uses, and that is only
// written by commands whose purpose it is.
//
// The lock is the server's own. Whoever holds it is waited for, as long as --timeout says. A file
// that is only read may lie where nothing can be locked.

import { setTimeout as pause } from 'node:timers/promises';
import { type Logger, silentLogger } from '../../base/log.js';
import { DiskError, type DiskFile, type Host } from '../../host/host.js';
import { nodeClock } from '../../host/node/node-clock.js';
import { createNodeHost } from '../../host/node/node-host.js';
import type { Backend } from '../../storage/backend/backend.js';
import { openBackend } from '../../storage/backend/backend-open.js';
import { DamagedFile } from '../../storage/bolt/page.js';
import { ExitCode, Failure } from '../command/failure.js';
import { systemWords } from '../command/go-text.js';
import { consoleLogger } from '../log/zap-log.js';
import type { Call } from './call.js';

/** As the server waits. */
const LOCK_RETRY_MS = 50;

/** One line for what a disk or a damaged file has ended; undefined: neither has. */
export function fileWords(error: unknown): string | undefined {
  if (error instanceof DiskError) return diskWords(error.message);
  return error instanceof DamagedFile ? error.message : undefined;
}

/** `open x.db: ENOENT` in the words of Go. */
export function diskWords(message: string): string {
  return message.replace(/(?<=: )E[A-Z]+$/, (code) => systemWords(code, code));
}

/** By default, a fault in a callback ends the program like any other. */
export function newHost(onFatal: (error: unknown) => void = rethrow): Host {
  return createNodeHost({ onFatal });
}

/** For a command that writes to a member's directories, which may belong to another user. */
export function newMemberHost(...directories: string[]): Host {
  return createNodeHost({ onFatal: rethrow, keepsOwnersIn: directories });
}

function rethrow(error: unknown): never {
  throw error;
}

export function assertExists(host: Host, path: string): void {
  if (path !== '' && host.disk.stat(path) !== undefined) return;
  throw new Failure(ExitCode.error, `stat ${path}: ${systemWords('ENOENT', '')}`);
}

export function loggerOf({ errors }: Call): Logger {
  return consoleLogger(
    () => nodeClock.wallUs(),
    (line) => {
      errors.write(line);
      errors.flush();
    },
  );
}

/** A database that is there, locked; only what the caller writes is changed. */
export function openForWriting(call: Call, host: Host, path: string): Promise<Backend> {
  return new Promise((resolve, reject) => {
    const options = { path, logger: silentLogger, onFatal: reject };
    const opening = openBackend(host, options, {}, (refusal, backend) => {
      deadline?.cancel();
      if (backend !== undefined) resolve(backend);
      else if (refusal?.kind === 'canceled') reject(lockTimeout(path));
      else reject(new Failure(ExitCode.error, diskWords(refusal?.message ?? '')));
    });
    const timeoutMs = lockTimeoutMs(call);
    const deadline =
      timeoutMs === undefined ? undefined : host.timers.after(timeoutMs, () => opening.cancel());
  });
}

function lockTimeout(path: string): Failure {
  return new Failure(
    ExitCode.error,
    `failed to open database ${path}: timeout; another process has locked it, so stop the member first`,
  );
}

/** Undefined: as long as it takes. */
function lockTimeoutMs({ flags }: Call): number | undefined {
  const timeoutMs = flags.durationMs('timeout');
  return timeoutMs === 0 ? undefined : timeoutMs;
}

/** The file, which nobody changes until it is closed. */
export async function openForReading(call: Call, host: Host, path: string): Promise<DiskFile> {
  const startUs = host.clock.monotonicUs();
  const timeoutUs = (lockTimeoutMs(call) ?? Number.POSITIVE_INFINITY) * 1000;
  for (;;) {
    // Opened anew each time: a defragmentation gives the name to another file.
    const file = host.disk.open(path, { mode: 'read' });
    if (isFree(host, file)) return file;
    file.close();
    if (host.clock.monotonicUs() - startUs >= timeoutUs) throw lockTimeout(path);
    await pause(LOCK_RETRY_MS);
  }
}

function isFree(host: Host, file: DiskFile): boolean {
  try {
    return host.disk.lockNow(file) !== 'busy';
  } catch (error) {
    if (error instanceof DiskError) return true;
    throw error;
  }
}
