// A build of the server with failpoints (CONTRIBUTING.md#failpoints).

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { ROOT } from '../oracles.js';

/** Builds into `folder`, and returns the path of the server. */
export function buildWithFailpoints(folder: string): string {
  execFileSync(process.execPath, [join(ROOT, 'tools', 'failpoints', 'build.mjs'), folder]);
  return join(folder, 'bin', 'etcd');
}
