// What this process may use of the machine. The server bounds its client connections by it, so that
// descriptors are left for files and peers.

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { isError } from '../../base/is-error.js';
import type { HostLimits } from '../host.js';
import { cgroupCpuLimit, cgroupMemoryLimitBytes } from './cgroup-limits.js';
import { socketsOpen } from './socket-count.js';
import { availableParallelism, totalmem } from 'node:os';

/** What systems give at least, where the process cannot ask. */
const OPEN_FILES_FALLBACK = 1024;
/** Sockets are handles on Windows, and this is the limit of handles per process. */
const WINDOWS_HANDLES_MAX = 2 ** 24;
const SHELL_TIMEOUT_MS = 5000;

export const nodeLimits: HostLimits = createLimits();

function createLimits(): HostLimits {
  let shellLimit: number | undefined;
  // Node raises the soft limit to the hard one when it starts; this is the result.
  const openFilesMax = (): number => {
    if (process.platform === 'win32') return WINDOWS_HANDLES_MAX;
    const text = readText('/proc/self/limits');
    if (text !== '') return openFilesFrom(text);
    shellLimit ??= askShell();
    return shellLimit;
  };
  return { openFilesMax, socketsOpen };
}

/** A child inherits the limit. macOS also enforces a kernel limit, which may be lower. */
function askShell(): number {
  const script = 'ulimit -n && { /usr/sbin/sysctl -n kern.maxfilesperproc || true; }';
  try {
    const output = execFileSync('/bin/sh', ['-c', script], {
      encoding: 'latin1',
      stdio: ['ignore', 'pipe', 'ignore'],
      timeout: SHELL_TIMEOUT_MS,
    });
    return Math.min(Number.MAX_SAFE_INTEGER, ...(output.match(/^\d+$/gm) ?? []).map(Number));
  } catch {
    return OPEN_FILES_FALLBACK;
  }
}

/** The memory of the machine, or of the process's cgroups if that is less. */
export function memoryLimitBytes(read: (path: string) => string = readText): number {
  // Node's value is only a fallback, because it includes the soft limit of cgroup v1, which a process
  // may exceed. Without a hard limit, cgroup v1 reports a huge but finite one.
  const cgroupBytes = cgroupMemoryLimitBytes(read);
  const limitBytes = Number.isFinite(cgroupBytes) ? cgroupBytes : process.constrainedMemory?.();
  return Math.min(totalmem(), limitBytes || Number.POSITIVE_INFINITY);
}

/** The cores of the machine, or the CPU limit of the process's cgroups if that is less. */
export function usableCores(): number {
  return Math.min(availableParallelism(), cgroupCpuLimit(readText));
}

export function openFilesFrom(text: string): number {
  const soft = softLimit(text, 'Max open files') ?? OPEN_FILES_FALLBACK;
  return Math.min(soft, Number.MAX_SAFE_INTEGER);
}

/**
 * Of /proc/self/limits, where a line is name, soft limit, hard limit, unit in columns. Infinity:
 * unlimited.
 */
export function softLimit(text: string, name: string): number | undefined {
  const soft = new RegExp(`^${name}\\s+(\\d+|unlimited)`, 'm').exec(text)?.[1];
  return soft === 'unlimited' ? Number.POSITIVE_INFINITY : soft === undefined ? soft : Number(soft);
}

function readText(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch (error) {
    if (isError(error)) return '';
    throw error;
  }
}
