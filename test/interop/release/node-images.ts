// The images that a test node pulls from its local registry.

import { cpSync, realpathSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Image } from '../../harness/image.js';
import { outputOf } from '../../harness/program-output.js';
import { GO_TAG } from './kubernetes-node.js';
import type { Buildah } from './registry.js';

/** The images that `startNode` needs. */
export function pushSystemImages(
  buildah: Buildah,
  registry: string,
  go: { readonly etcd: string; readonly etcdctl: string },
): void {
  pushImage(
    buildah,
    `${registry}/pause:latest`,
    ['/bin/sleep'],
    '--entrypoint=["sleep","infinity"]',
  );
  pushImage(buildah, `${registry}/etcd:${GO_TAG}`, [go.etcd, go.etcdctl]);
}

/** Pushes `image` under each name, with the programs of the built checkout that the name maps to. */
export function pushCheckouts(
  buildah: Buildah,
  { rootfs, config }: Image,
  checkouts: Readonly<Record<string, string>>,
): void {
  const base = buildah('from', 'scratch');
  outputOf('cp', ['-a', `${rootfs}/.`, buildah('mount', base)]);
  const variables = (config.Env ?? []).map((variable) => `--env=${variable}`);
  buildah(
    'config',
    `--user=${config.User}`,
    `--workingdir=${config.WorkingDir}`,
    ...variables,
    base,
  );
  const id = buildah('commit', '--rm', '--quiet', base);
  for (const [name, checkout] of Object.entries(checkouts)) {
    const container = buildah('from', '--pull-never', id);
    const installed = join(buildah('mount', container), 'opt/etcd');
    for (const path of ['bin', 'dist/bin', 'package.json']) {
      rmSync(join(installed, path), { recursive: true });
      cpSync(join(checkout, path), join(installed, path), { recursive: true });
    }
    buildah('commit', '--rm', container, `docker://${name}`);
  }
}

/** Pushes an image that has only these programs and their libraries. */
function pushImage(
  buildah: Buildah,
  name: string,
  programs: readonly string[],
  ...config: readonly string[]
): void {
  const container = buildah('from', 'scratch');
  const rootfs = buildah('mount', container);
  for (const library of outputOf('ldd', programs).match(/\/\S+(?= \(0x)/g) ?? [])
    cpSync(realpathSync(library), join(rootfs, library));
  for (const program of programs) cpSync(program, join(rootfs, 'usr/local/bin', basename(program)));
  buildah('config', '--env=PATH=/usr/local/bin', ...config, container);
  buildah('commit', '--rm', container, `docker://${name}`);
}
