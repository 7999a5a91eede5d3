// Reads backup keys: one 256-bit key per line, in hex or base64. Errors never quote the file.

import { readFileSync } from 'node:fs';
import { BackupError } from '../../object-store.js';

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

/** Windows PowerShell redirects output as UTF-16. */
function readText(path: string): string {
  try {
    const bytes = readFileSync(path);
    if (bytes[0] === 0xfe && bytes[1] === 0xff) bytes.swap16();
    return bytes.toString(bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf16le' : 'utf8');
  } catch (error) {
    throw new BackupError(`cannot read backup key file ${path}: ${(error as Error).message}`);
  }
}
