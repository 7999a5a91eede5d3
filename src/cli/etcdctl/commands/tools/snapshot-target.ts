// Where `snapshot save` writes. Only a regular file is replaced by a rename: a link is followed, and a
// pipe or a device is written to.

import { fstatSync } from 'node:fs';
import { readlink, stat } from 'node:fs/promises';
import { dirname, isAbsolute } from 'node:path';
import { badArguments, ExitCode, Failure } from '../../../command/failure.js';
import { systemWords } from '../../../command/go-text.js';

export interface Target {
  readonly kind: 'file' | 'stream' | 'stdout';
  readonly path: string;
}

export async function targetOf(path: string): Promise<Target> {
  const stats = await stat(path, { bigint: true }).catch(async ({ code, message }) => {
    // The kernel refuses a loop, and another user's link in a shared directory.
    if (code === 'ENOENT' || (await linkOf(path)) === undefined) return undefined;
    throw new Failure(ExitCode.interrupted, `open ${path}: ${systemWords(code, message)}`);
  });
  const stdout = fstatSync(1, { bigint: true });
  const isSame = stats?.dev === stdout.dev && stats.ino === stdout.ino;
  if (path === '-' || isSame) {
    if (!process.stdout.isTTY) return { kind: 'stdout', path };
    throw badArguments('standard output is a terminal; redirect it, or name a file');
  }
  if (stats !== undefined && !stats.isFile() && !stats.isDirectory())
    return { kind: 'stream', path };
  return { kind: 'file', path: await followLinks(path) };
}

/** Unlike realpath, this also follows a link to a file that does not exist yet. */
async function followLinks(path: string): Promise<string> {
  const next = await linkOf(path);
  if (next === undefined) return path;
  return followLinks(isAbsolute(next) ? next : `${dirname(path)}/${next}`);
}

function linkOf(path: string): Promise<string | undefined> {
  return readlink(path).catch(() => undefined);
}
