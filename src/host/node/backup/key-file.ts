// Reads backup keys: one 256-bit key per line, in hex or base64. Errors never quote the file.

import { BackupError } from '../../object-store.js';
import { readTextFile } from '../text-file.js';

const ADVICE = 'create a key with "openssl rand -hex 32"';

export function readKeyFile(path: string): Uint8Array[] {
  const keys: Uint8Array[] = [];
  for (const [i, line] of readText(path)
    .split(/\r\n|\r|\n/)
    .entries()) {
    const text = line.replace(/#.*/, '').trim();
    if (/^[\da-f]{64}$/i.test(text)) keys.push(Buffer.from(text, 'hex'));
    else if (/^[\w+/-]{43}=$/.test(text)) keys.push(Buffer.from(text, 'base64'));
    else if (text !== '') {
      throw new BackupError(
        `backup key file ${path}, line ${i + 1}: expected 64 hex digits or 44 base64 characters; ${ADVICE}`,
      );
    }
  }
  if (keys.length === 0) throw new BackupError(`backup key file ${path} has no key; ${ADVICE}`);
  return keys;
}

function readText(path: string): string {
  try {
    return readTextFile(path);
  } catch (error) {
    throw new BackupError(`cannot read backup key file ${path}: ${(error as Error).message}`);
  }
}
