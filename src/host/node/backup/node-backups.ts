// The host's part of continuous backup on Node.js: the cipher, and the driver for a backup URL.

import { createCipheriv, createDecipheriv } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { BackupError, type Backups, type Cipher } from '../../object-store.js';
import type { FileDriver } from './file-driver.js';
import { readKeyFile } from './key-file.js';
import type { S3Driver } from './s3-driver.js';
import { type Enter, type StoreDriver, storeOf } from './store-driver.js';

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
  return {
    cipher: nodeCipher,
    openStore: (url) => storeOf(url, driverLoader(url), enter),
    readKeys: readKeyFile,
  };
}

function driverLoader(text: string): () => Promise<StoreDriver> {
  try {
    if (/^file:\/\/\/./i.test(text)) return fileLoader(new URL(text));
    if (/^s3:\/\/[^/?]/i.test(text)) return s3Loader(new URL(text));
    throw new Error('expected file:///absolute/path or s3://bucket/prefix');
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
  const { endpoint, region, ...others } = Object.fromEntries(url.searchParams);
  const [unknown] = Object.keys(others);
  if (url.username !== '' || url.password !== '') {
    throw new Error('pass credentials in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY');
  }
  if (unknown !== undefined)
    throw new Error(`unknown parameter "${unknown}"; use endpoint or region`);
  if (url.port !== '' || (endpoint !== undefined && !/^https?:\/\/./.test(endpoint))) {
    throw new Error('name the server as in s3://bucket/prefix?endpoint=https://host:port');
  }
  if (url.hash !== '') throw new Error('write # in a prefix as %23');
  const folders = decodeURIComponent(url.pathname).split('/').filter(Boolean);
  const prefix = folders.map((folder) => `${folder}/`).join('');
  const location = { bucket: url.hostname, prefix, endpoint, region };
  return async () => {
    const { S3Driver } = await import('./s3-driver.js');
    return new S3Driver(location);
  };
}
