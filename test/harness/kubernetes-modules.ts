// Kubernetes' Go modules, as the source of the decoder's table and of its fixtures. Their files are
// only read, never compiled.

import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Newest first; v0.N is Kubernetes 1.N. The module's `testdata` has fixtures of the older ones. */
export const KUBERNETES_VERSIONS = ['v0.38.0', 'v0.37.0', 'v0.36.0', 'v0.35.0', 'v0.34.0'];

const DOWNLOAD_TIMEOUT_MS = 600_000;

/** Downloads k8s.io/`name` into Go's module cache, and returns its folder. */
export function kubernetesModule(
  name: 'api' | 'apimachinery',
  version = KUBERNETES_VERSIONS[0],
): string {
  const module = `k8s.io/${name}@${version}`;
  const { Dir, Sum, Error: problem } = JSON.parse(go('mod', 'download', '-json', module));
  if (Dir !== undefined) return Dir;
  // A Go that is too old to compile the module still verifies and extracts it, but omits `Dir`.
  if (Sum !== undefined && / requires go >= /.test(problem))
    return join(go('env', 'GOMODCACHE').trim(), module);
  throw new Error(`go mod download ${module}: ${problem}`);
}

function go(...args: string[]): string {
  const options = { cwd: tmpdir(), encoding: 'utf8', timeout: DOWNLOAD_TIMEOUT_MS } as const;
  const { stdout, stderr, error } = spawnSync('go', args, options);
  if (!stdout) throw new Error(`go ${args.join(' ')}: ${error?.message ?? stderr}`);
  return stdout;
}
