// Checks that --wal-dir is separate from the data directory, for the server and for etcdutl.

import { absolutePath } from '../host/node/node-disk.js';
import { namesBelow } from '../host/node/node-paths.js';

export interface Directories {
  readonly dataDir: string;
  readonly walDir: string | undefined;
}

/** The validation error, if the WAL directory is or contains one of the data directories. */
export function walDirComplaint({ dataDir, walDir }: Directories): string | undefined {
  if (walDir === undefined) return undefined;
  for (const taken of ['.', 'member', 'member/snap']) {
    const place = absolutePath(`${dataDir}/${taken}`);
    if (namesBelow(walDir, place) === undefined) continue;
    return `--wal-dir ${walDir} must be a dedicated directory: it contains the data path ${place}`;
  }
  return undefined;
}
