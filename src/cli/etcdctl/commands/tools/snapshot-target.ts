// Where `snapshot save` writes. A pipe or a device is written to, also through a link. Any other name is
// replaced by a rename, as in Go's etcdctl: a link such as `latest.db` leads to an older backup.

import { type BigIntStats, fstatSync } from 'node:fs';
import { readlink, stat } from 'node:fs/promises';
import { badArguments } from '../../../command/failure.js';

export interface Target {
  readonly kind: 'file' | 'stream' | 'stdout';
  readonly path: string;
}

export async function targetOf(path: string): Promise<Target> {
  const stats = await stat(path, { bigint: true }).catch(() => undefined);
  const [stdout, stderr] = [1, 2].map((descriptor) => fstatSync(descriptor, { bigint: true }));
  const isFile = stats?.isFile() && (await readlink(path).catch(() => undefined)) === undefined;
  if (path === '-' || (!isFile && isSame(stats, stdout))) {
    if (process.stdout.isTTY)
      throw badArguments('standard output is a terminal; redirect it, or name a file');
    if (isSame(stderr, stdout) && !stdout.isCharacterDevice())
      throw badArguments(
        'messages would be mixed into the snapshot; redirect standard error elsewhere',
      );
    return { kind: 'stdout', path };
  }
  const isStream = stats !== undefined && !stats.isFile() && !stats.isDirectory();
  return { kind: isStream ? 'stream' : 'file', path };
}

function isSame(one: BigIntStats | undefined, other: BigIntStats): boolean {
  // Pipes on Windows have no file ID.
  return one?.dev === other.dev && one.ino === other.ino && other.ino !== 0n;
}
