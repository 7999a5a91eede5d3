// Writes a stream to a file that appears complete and synced, or not at all.

import { randomUUID } from 'node:crypto';
import { promises } from 'node:fs';
import { dirname } from 'node:path';

/** Only the owner may read the file. */
export async function saveFile(path: string, chunks: AsyncIterable<Uint8Array>): Promise<void> {
  const { open, rename, rm, writeFile } = promises;
  const partial = `${path}.${randomUUID()}.part`;
  try {
    await writeFile(partial, chunks, { flag: 'wx', mode: 0o600, flush: true });
    await rename(partial, path);
  } finally {
    await rm(partial, { force: true });
  }
  // Windows cannot sync a directory.
  if (process.platform === 'win32') return;
  const directory = await open(dirname(path));
  await directory.sync().finally(() => directory.close());
}
