// Reads a backup archive, in this process or with the built etcdutl.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { createNodeBackups } from '../../src/host/node/backup/node-backups.js';
import { createNodeCrypto } from '../../src/host/node/node-crypto.js';
import { type Archive, readHistories } from '../../src/restore/archive-reader.js';
import { ROOT } from './oracles.js';
import { until } from './eventually.js';

export function archiveAt(url: string, keyFile?: string): Archive {
  const { openStore, readKeys, cipher, compressor } = createNodeBackups();
  const keys = keyFile === undefined ? [] : readKeys(keyFile);
  return {
    url,
    store: openStore(url),
    crypto: createNodeCrypto(),
    cipher,
    compressor,
    keys,
    progress: () => undefined,
    warn: assert.fail,
  };
}

export async function untilArchived(url: string, revision: number): Promise<void> {
  const archive = archiveAt(url);
  await until(async () => {
    const histories = await readHistories(archive).catch(() => []);
    return (histories.at(-1)?.ranges.at(-1)?.last.revision ?? 0) >= revision;
  });
  archive.store.close();
}

/** Rejects with the standard error in the message. */
export async function etcdutlBackup(...args: string[]): Promise<string> {
  const program = join(ROOT, 'bin', 'etcdutl');
  return (await promisify(execFile)(program, ['backup', ...args], { timeout: 120_000 })).stdout;
}
