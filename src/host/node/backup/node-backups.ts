// The host's part of continuous backup on Node.js: the cipher, the compressor and the store's driver.

import { createCipheriv, createDecipheriv } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { BackupError, type Backups, type Cipher, type ObjectStore } from '../../object-store.js';
import type { AzureDriver } from './azure-driver.js';
import { readAzureSecret } from './azure-secret.js';
import { parseAzureUrl } from './azure-url.js';
import { brotliOn } from './brotli.js';
import type { FileDriver } from './file-driver.js';
import { readKeyFile } from './key-file.js';
import type { S3Driver } from './s3-driver.js';
import { parseS3Url } from './s3-url.js';
import { type Enter, storeOf } from './store-driver.js';
import { ZlibThread } from './zlib-thread.js';

const TAG_BYTES = 16;

export const nodeCipher: Cipher = {
  encrypt(key, nonce, plain) {
    const cipher = createCipheriv('aes-256-gcm', key, nonce);
    const encrypted = cipher.update(plain);
    cipher.final();
    return [encrypted, cipher.getAuthTag()];
  },
  decrypt(key, nonce, sealed) {
    const decipher = createDecipheriv('aes-256-gcm', key, nonce, { authTagLength: TAG_BYTES });
    try {
      decipher.setAuthTag(sealed.subarray(-TAG_BYTES));
      const plain = decipher.update(sealed.subarray(0, -TAG_BYTES));
      decipher.final();
      return plain;
    } catch {
      return undefined;
    }
  },
};

export function createNodeBackups(enter: Enter = (run) => run()): Backups {
  const thread = new ZlibThread();
  return {
    cipher: nodeCipher,
    compressor: brotliOn((call, done) => thread.run(call, (result) => enter(() => done(result)))),
    openStore: (url) => openStore(url, enter),
    readKeys: readKeyFile,
  };
}

function openStore(text: string, enter: Enter): ObjectStore {
  try {
    if (/^file:\/\/\/./i.test(text)) return storeOf(text, fileLoader(new URL(text)), enter);
    if (/^s3:\/\/[^/?]/i.test(text)) return storeOf(text, s3Loader(new URL(text)), enter);
    if (/^azblob:\/\/[^/?]/i.test(text)) return azureStore(text, enter);
    throw new Error(
      'expected file:///absolute/path, s3://bucket/prefix or azblob://container/prefix',
    );
  } catch (error) {
    // The URL is not quoted, because it may contain a secret.
    throw new BackupError(`invalid backup URL: ${(error as Error).message}`);
  }
}

function fileLoader(url: URL): () => Promise<FileDriver> {
  if (/[?#]/.test(url.href)) throw new Error('write ? in a path as %3F, and # as %23');
  const root = fileURLToPath(url);
  return async () => {
    const { FileDriver } = await import('./file-driver.js');
    return new FileDriver(root);
  };
}

function s3Loader(url: URL): () => Promise<S3Driver> {
  const location = parseS3Url(url);
  return async () => {
    const { S3Driver } = await import('./s3-driver.js');
    return new S3Driver(location);
  };
}

function azureStore(url: string, enter: Enter): ObjectStore {
  const location = parseAzureUrl(new URL(url), process.env);
  const secret = readAzureSecret(process.env);
  const load = async (): Promise<AzureDriver> => {
    const { AzureDriver } = await import('./azure-driver.js');
    return new AzureDriver(location, secret);
  };
  const tokenValidity = secret?.kind === 'sas' ? secret.validity : undefined;
  return { ...storeOf(url, load, enter), tokenValidity };
}
