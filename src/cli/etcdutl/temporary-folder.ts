// A folder for a database that is built from a backup.

import { mkdtempSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { ExitCode, Failure } from '../command/failure.js';
import { endBy } from '../command/signals.js';

/** The folder holds decrypted data, so it is also removed on a signal. */
export async function withTemporaryFolder<Result>(
  prefix: string,
  use: (folder: string) => Promise<Result>,
): Promise<Result> {
  const folder = createFolder(prefix);
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  const interrupt = (signal: NodeJS.Signals): void => {
    remove();
    endBy(signal, 128 + constants.signals[signal]);
  };
  process.on('SIGINT', interrupt).on('SIGTERM', interrupt);
  try {
    return await use(folder);
  } finally {
    process.off('SIGINT', interrupt).off('SIGTERM', interrupt);
    remove();
  }
}

function createFolder(prefix: string): string {
  try {
    return mkdtempSync(join(tmpdir(), prefix));
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    throw new Failure(
      ExitCode.error,
      `cannot create a temporary database: ${error.message}; set TMPDIR to a writable directory`,
    );
  }
}
