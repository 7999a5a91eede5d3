// `npm run release`: writes the npm packages, the executables, their deb and rpm, the Helm chart and
// the checksums.
//
//   node tools/release/build-release.mjs [--node PATH] [--all-platforms [--other-node PATH]] [FOLDER]
//
// FOLDER defaults to dist/release. The executables are for this machine, and embed the Node that
// nodes.mjs pins, or the one that --node names. --all-platforms writes an archive of them for each of
// linux/amd64 and linux/arm64 instead, and the image. --other-node is --node for the other architecture.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { MANIFEST, ROOT } from '../build/install.mjs';
import { binOf, installNodes, RELEASE_VERSION } from '../testing/nodes.mjs';
import { makeReady } from '../build/ready.mjs';
import { packImage, requireBuildah } from './image.mjs';
import { linuxNodes, ownLinuxArchitecture } from './linux-nodes.mjs';
import { hasGo, packLinuxPackages } from './linux-packages.mjs';

const { version } = MANIFEST;
const fromCaller = (path) => resolve(process.env.INIT_CWD ?? '.', path);

async function nodeToEmbed(requested) {
  if (requested === undefined && !(await installNodes([RELEASE_VERSION]))) {
    throw new Error(
      `cannot install Node ${RELEASE_VERSION} from npm; pass a binary from nodejs.org with --node`,
    );
  }
  const path = requested ? fromCaller(requested) : join(binOf(RELEASE_VERSION), 'node');
  const script = 'JSON.stringify([process.versions.node, process.release.lts])';
  const [found, lts] = JSON.parse(execFileSync(path, ['-p', script]));
  const oldest = Number.parseInt(RELEASE_VERSION, 10);
  if (!lts || Number.parseInt(found, 10) < oldest)
    throw new Error(`${path} is Node ${found}; --node needs an LTS release of ${oldest} or later`);
  return { path, version: found };
}

/** A chart archive is a gzipped tar file of its folder. It gets the version of the release. */
function packChart(output) {
  // Helm's own name for it would be that of the npm package.
  const name = `etcd-ts-chart-${version}.tgz`;
  const staging = mkdtempSync(join(output, '.chart-'));
  try {
    cpSync(join(ROOT, 'packaging', 'helm', 'etcd-ts'), join(staging, 'etcd-ts'), {
      recursive: true,
    });
    const path = join(staging, 'etcd-ts', 'Chart.yaml');
    const chart = readFileSync(path, 'utf8');
    writeFileSync(path, chart.replace(/^(version|appVersion):.*/gm, `$1: ${version}`));
    // Without this variable, macOS adds a file with the extended attributes of each template.
    const env = { ...process.env, COPYFILE_DISABLE: '1' };
    execFileSync('tar', ['-czf', `../${name}`, 'etcd-ts'], { cwd: staging, env });
  } finally {
    rmSync(staging, { recursive: true });
  }
  return name;
}

function packPackages(output) {
  execFileSync(process.execPath, [join(ROOT, 'tools', 'build-packages.mjs'), output]);
  return [`etcd-ts-${version}.tgz`, `etcd-ts-client-${version}.tgz`];
}

async function packExecutables(node, { arch, path }, output) {
  const folder = `etcd-ts-${version}-linux-${arch}`;
  const staging = mkdtempSync(join(output, '.executables-'));
  try {
    mkdirSync(join(staging, folder));
    await buildExecutables(node, join(staging, folder), path);
    const args = ['-czf', `../${folder}.tar.gz`, '--owner=0', '--group=0', folder];
    execFileSync('tar', args, { cwd: staging });
    const packages = packLinuxPackages({ arch, node, executables: join(staging, folder), output });
    return [`${folder}.tar.gz`, ...packages];
  } finally {
    rmSync(staging, { recursive: true });
  }
}

function packOwnLinuxPackages(node, output) {
  const arch = ownLinuxArchitecture();
  if (arch !== undefined && hasGo())
    return packLinuxPackages({ arch, node, executables: output, output });
  console.error('release: skipping the deb and the rpm, which need Go and Linux on x64 or arm64');
  return [];
}

/** The module imports esbuild, which a fresh clone has only after makeReady. */
async function buildExecutables(...args) {
  return (await import('./build-executables.mjs')).buildExecutables(...args);
}

function writeChecksums(output, names) {
  const sumOf = (name) =>
    createHash('sha256')
      .update(readFileSync(join(output, name)))
      .digest('hex');
  const lines = names.map((name) => `${sumOf(name)}  ${name}\n`);
  writeFileSync(join(output, 'SHA256SUMS'), lines.join(''));
}

try {
  const options = {
    node: { type: 'string' },
    'all-platforms': { type: 'boolean' },
    'other-node': { type: 'string' },
  };
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  const output = fromCaller(positionals[0] ?? join(ROOT, 'dist', 'release'));
  const { 'all-platforms': isForAll, 'other-node': other } = values;
  if (other !== undefined && !isForAll) throw new Error('--other-node needs --all-platforms');
  if (isForAll) requireBuildah();
  if (isForAll && !hasGo())
    throw new Error('--all-platforms needs Go to build the deb and the rpm; install it');
  const node = await nodeToEmbed(values.node);
  const targets = isForAll ? await linuxNodes(node, other && fromCaller(other)) : [];
  makeReady();
  mkdirSync(output, { recursive: true });
  const names = [...packPackages(output), packChart(output)];
  if (isForAll) {
    const architectures = targets.map(({ arch }) => arch);
    names.push(packImage(architectures, output));
    for (const target of targets) names.push(...(await packExecutables(node, target, output)));
  } else {
    names.push(...(await buildExecutables(node, output)));
    names.push(...packOwnLinuxPackages(node, output));
  }
  writeChecksums(output, names);
  for (const name of [...names, 'SHA256SUMS']) console.log(join(output, name));
} catch (error) {
  console.error(`release: ${error.message}`);
  process.exitCode = 1;
}
