// Node's file system errors in the port's form: the same errno name, our words. The rooms above
// decide by the name (ENOSPC, ENOENT) and must never meet an error of Node's own.

import { DiskError } from '../host.js';

/** Runs one call of Node that answers at once. */
export function atOnce<Result>(call: string, path: string, work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    throw toDiskError(error, call, path);
  }
}

/** What is no errno (a mistake in the arguments) is a bug of ours: thrown on as it is. */
export function toDiskError(error: unknown, call: string, path: string): DiskError {
  // Node sets `code` on every error of the system; it is looked at before it is believed.
  const { code } = error as NodeJS.ErrnoException;
  if (typeof code !== 'string' || code.startsWith('ERR_')) throw error;
  return new DiskError(code, call, path);
}
