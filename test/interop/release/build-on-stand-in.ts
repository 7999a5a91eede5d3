// Runs `npm run release -- --all-platforms` on a machine that cannot pull the Dockerfile's base image.
// A local registry serves a stand-in under its name. The result is for the checks, not for publishing.
// Usage: node dist/test/interop/release/build-on-stand-in.js FOLDER

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../harness/folders.js';
import { ROOT } from '../../harness/oracles.js';
import { outputOf } from '../../harness/program-output.js';
import { createStandInBase, npmVolumes } from '../../harness/stand-in-base.js';
import { type Buildah, startRegistry, useOwnBuildah } from './registry.js';

const output = resolve(process.argv[2] ?? assert.fail('name the folder for the release'));

/** The programs that the launchers need, from Debian's arm64 packages, and Node from npm. */
function createArm64Base(buildah: Buildah, name: string): void {
  const container = buildah('from', 'scratch');
  const rootfs = buildah('mount', container);
  const packages = '--include=base-files,coreutils,dash,libstdc++6,util-linux';
  outputOf('mmdebstrap', ['--variant=extract', '--arch=arm64', packages, 'bookworm', rootfs]);
  const script = `const { RELEASE_VERSION, binOf, installNodes } = await import('./tools/testing/nodes.mjs');
    await installNodes([RELEASE_VERSION], 'linux-arm64');
    console.log(binOf(RELEASE_VERSION, 'linux-arm64'));`;
  const printed = outputOf(process.execPath, ['--input-type=module', '-e', script], { cwd: ROOT });
  const bin = printed.trim().split('\n').at(-1) ?? '';
  cpSync(join(bin, 'node'), join(rootfs, 'usr/local/bin/node'));
  const path = '--env=PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
  buildah('config', '--arch=arm64', path, container);
  buildah('commit', '--rm', '--quiet', container, name);
}

test('the release builds for all platforms', async (t) => {
  const folder = temporaryFolder(t, 'release');
  const buildah = useOwnBuildah(t, folder);
  const dockerfile = readFileSync(join(ROOT, 'packaging/Dockerfile'), 'utf8');
  const base = /^ARG BASE=docker.io\/(.*)$/m.exec(dockerfile)?.[1] ?? assert.fail('no base image');
  createStandInBase(buildah, `localhost/amd64/${base}`);
  createArm64Base(buildah, `localhost/arm64/${base}`);
  buildah('manifest', 'create', 'bases');
  for (const arch of ['amd64', 'arm64'])
    buildah('manifest', 'add', 'bases', `containers-storage:localhost/${arch}/${base}`);
  const registry = await startRegistry(t, folder);
  buildah('manifest', 'push', '--all', '--format=v2s2', 'bases', `docker://${registry}/${base}`);
  buildah('rmi', '--all');

  const env = {
    ...process.env,
    CONTAINERS_REGISTRIES_CONF: join(folder, 'registries.conf'),
    CONTAINERS_CONF: join(folder, 'containers.conf'),
  };
  const location = `[[registry]]\nprefix = "docker.io"\nlocation = "${registry}"\n`;
  writeFileSync(env.CONTAINERS_REGISTRIES_CONF, location);
  const volumes = npmVolumes(folder).map((flag) => flag.replace('--volume=', ''));
  writeFileSync(env.CONTAINERS_CONF, `[containers]\nvolumes = ${JSON.stringify(volumes)}\n`);
  const args = ['run', 'release', '--', '--all-platforms', output];
  execFileSync('npm', args, { cwd: ROOT, env, stdio: 'inherit' });
});
