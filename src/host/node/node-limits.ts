// What this process may use of the machine. The server bounds its client connections by it, so that
// descriptors are left for files and peers.

import { readFileSync } from 'node:fs';
import type { HostLimits } from '../host.js';
import { socketsOpen } from './socket-count.js';

/** What systems give at least, where the process cannot ask. */
const OPEN_FILES_FALLBACK = 1024;

export const nodeLimits: HostLimits = {
  // Node raises the soft limit to the hard one when it starts; Linux tells the result here.
  openFilesMax: () => openFilesFrom(readLimits()),
  socketsOpen,
};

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

function readLimits(): string {
  try {
    return readFileSync('/proc/self/limits', 'latin1');
  } catch (error) {
    if (error instanceof Error) return '';
    throw error;
  }
}
