// Builds both variants of packaging/Dockerfile for several platforms with buildah.
//
// The archive has one folder per tag, in the `dir:` format of skopeo and buildah. An OCI archive
// would lose the health check, which only Docker's image format has.
import { execFileSync, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { MANIFEST, ROOT } from '../build/install.mjs';

const { version } = MANIFEST;
const TARGETS = { [version]: 'root', [`${version}-nonroot`]: 'nonroot' };
const BUILD = ['build', '--file=packaging/Dockerfile', '--format=docker', '--quiet'];

/** Returns the last line of the output, which is the ID or name of what the command has created. */
function buildah(...args) {
  const stdio = ['ignore', 'pipe', 'inherit'];
  const output = execFileSync('buildah', args, { cwd: ROOT, encoding: 'utf8', stdio });
  return output.trim().split('\n').at(-1);
}

export function requireBuildah() {
  if (spawnSync('buildah', ['--version']).status !== 0)
    throw new Error('--all-platforms needs buildah to build the image; install it');
}

/** Returns the name of the archive that it wrote to `output`. */
export function packImage(architectures, output) {
  const name = `etcd-ts-image-${version}.tar`;
  const staging = mkdtempSync(join(output, '.image-'));
  const images = [];
  try {
    // The one stage that runs commands is built for this machine, and reused for every architecture.
    const own = process.arch === 'x64' ? 'amd64' : process.arch;
    const built = buildah(...BUILD, '--target=build', `--platform=linux/${own}`, '.');
    const stages = architectures.map((arch) => ({ arch, id: labelled(built, arch) }));
    images.push(built, ...stages.map(({ id }) => id));
    for (const [tag, target] of Object.entries(TARGETS)) {
      const variants = stages.map(({ arch, id }) => {
        const stage = `--build-context=build=container-image://${id}`;
        return buildah(...BUILD, stage, `--target=${target}`, `--platform=linux/${arch}`, '.');
      });
      images.push(...variants);
      writeList(variants, join(staging, tag));
    }
    const args = ['-cf', `../${name}`, '--owner=0', '--group=0', ...Object.keys(TARGETS)];
    execFileSync('tar', args, { cwd: staging });
  } finally {
    rmSync(staging, { recursive: true });
    if (images.length > 0) spawnSync('buildah', ['rmi', ...images.reverse()]);
  }
  return name;
}

/** buildah copies only from an image that is labelled with the target's architecture. */
function labelled(image, arch) {
  const container = buildah('from', '--pull-never', image);
  buildah('config', `--arch=${arch}`, container);
  return buildah('commit', '--quiet', '--rm', container);
}

function writeList(images, folder) {
  const list = `localhost/etcd-ts-release:${randomUUID()}`;
  buildah('manifest', 'create', list);
  try {
    for (const id of images) {
      // `manifest push` does not compress the layers that it writes to a folder, but `push` does.
      buildah('push', '--quiet', id, `dir:${folder}-${id}`);
      buildah('manifest', 'add', list, `dir:${folder}-${id}`);
    }
    buildah('manifest', 'push', '--quiet', '--all', '--format=v2s2', list, `dir:${folder}`);
  } finally {
    buildah('manifest', 'rm', list);
  }
}
