// Builds the deb and the rpm from the standalone executables, with the nFPM that nfpm/go.mod pins.
import { execFileSync, spawnSync } from 'node:child_process';
import { constants, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { MANIFEST, ROOT } from '../build/install.mjs';
import { manualSources } from '../build/manual-sources.mjs';
import { bundledCapabilities, rpmLicense } from './rpm-metadata.mjs';

const { name, version, repository } = MANIFEST;
const SOURCES = join(ROOT, 'packaging', 'linux');
const DOCS = `/usr/share/doc/${name}`;
const RPM_LICENSES = `/usr/share/licenses/${name}`;
const MAINTAINER = 'The etcd-ts maintainers';
const SCRIPTS = ['preinstall', 'postinstall', 'preremove', 'postremove'];
const RPM_ARCHITECTURES = { amd64: 'x86_64', arm64: 'aarch64' };

/** Without Replaces or Obsoletes, only the administrator's command removes the distribution's etcd. */
const RELATIONS = {
  deb: {
    depends: ['libc6 (>= 2.28)', 'libstdc++6', 'passwd'],
    conflicts: ['etcd-server'],
    provides: ['etcd-server', 'etcd-client'],
  },
  rpm: {
    // nFPM cannot write Requires(pre). rpm orders by these too, unless they form a cycle with this package.
    depends: [
      '/bin/sh',
      'libc.so.6(GLIBC_2.28)(64bit)',
      'libstdc++.so.6()(64bit)',
      'coreutils',
      'glibc-common',
      'grep',
      'shadow-utils',
      'util-linux',
    ],
    conflicts: ['etcd'],
  },
};

export function hasGo() {
  return spawnSync('go', ['version']).status === 0;
}

/** `executables` is the output folder of buildExecutables. Returns the names that it wrote to `output`. */
export function packLinuxPackages({ arch, node, executables, output }) {
  const names = [
    `${name}_${version}_${arch}.deb`,
    `${name}-${version}-1.${RPM_ARCHITECTURES[arch]}.rpm`,
  ];
  const staging = mkdtempSync(join(output, '.packages-'));
  const stage = (file, text) => {
    writeFileSync(join(staging, file), text);
    return join(staging, file);
  };
  try {
    const contents = [...programs(executables), ...service(stage), ...completions(stage)];
    contents.push(...documents(executables));
    const sbom = JSON.parse(readFileSync(join(executables, 'sbom.cdx.json'), 'utf8'));
    const changelog = stage('changelog.yml', changelogText());
    const settings = { ...metadata(arch, node, sbom), changelog, contents };
    const config = stage('nfpm.json', JSON.stringify(settings));
    for (const target of names)
      nfpm('package', '--config', config, '--target', join(output, target));
  } finally {
    rmSync(staging, { recursive: true });
  }
  return names;
}

function nfpm(...args) {
  const cwd = join(ROOT, 'tools', 'release', 'nfpm');
  execFileSync('go', ['tool', 'nfpm', ...args], { cwd, stdio: 'pipe' });
}

function metadata(arch, node, sbom) {
  const rpmRelations = { ...RELATIONS.rpm, provides: bundledCapabilities(sbom, node.path) };
  return {
    name,
    version,
    license: rpmLicense(sbom),
    // The release workflow sets the repository.
    homepage: repository?.url.replace(/^git\+|\.git$/g, ''),
    arch,
    section: 'database',
    maintainer: MAINTAINER,
    description:
      'Distributed key-value store, compatible with etcd 3.7\n' +
      'The server, etcdctl, etcdutl, a systemd unit and the manual.',
    disable_globbing: true,
    scripts: Object.fromEntries(SCRIPTS.map((script) => [script, join(SOURCES, `${script}.sh`)])),
    overrides: { ...RELATIONS, rpm: rpmRelations },
    deb: { compression: 'zstd' },
    rpm: { compression: 'zstd', buildhost: 'localhost' },
  };
}

function changelogText() {
  const changes = [{ note: `See ${DOCS}/CHANGELOG.md.` }];
  return JSON.stringify([
    { semver: `${version}-1`, date: new Date(), packager: MAINTAINER, changes },
  ]);
}

function file(src, dst, { mode = 0o644, ...rest } = {}) {
  return { src, dst, file_info: { mode }, ...rest };
}

function programs(executables) {
  return ['etcd', 'etcdctl', 'etcdutl'].map((program) =>
    file(join(executables, program), `/usr/bin/${program}`, { mode: 0o755 }),
  );
}

function service(stage) {
  const type = 'config|noreplace';
  const needrestart = `/etc/needrestart/conf.d/${name}.conf`;
  return [
    file(stage('etcd.service', unitText()), '/usr/lib/systemd/system/etcd.service'),
    // It may get credentials, and systemd reads it as root.
    file(join(SOURCES, 'etcd.default'), '/etc/default/etcd', { type, mode: 0o640 }),
    file(join(SOURCES, 'needrestart.conf'), needrestart, { type, packager: 'deb' }),
    // postinstall.sh creates it. rpm would reset the owner and mode of a directory that is no ghost.
    {
      dst: '/var/lib/etcd',
      type: 'ghost',
      file_info: { mode: constants.S_IFDIR | 0o700, owner: 'etcd', group: 'etcd' },
    },
  ];
}

/** Adapts the unit for installations in /usr/local. */
function unitText() {
  const unit = readFileSync(join(ROOT, 'packaging', 'etcd.service'), 'utf8');
  const added = [
    "# As in Fedora's unit, whose configuration may have relative paths.",
    'WorkingDirectory=/var/lib/etcd',
    '# The package writes this file on a machine that had etcd before.',
    'EnvironmentFile=-/var/lib/etcd-ts/environment',
  ];
  return unit
    .slice(unit.indexOf('[Unit]'))
    .replace(/^Documentation=.*/m, `Documentation=file:${DOCS}/docs/deploying/SYSTEMD.md`)
    .replace(/^EnvironmentFile=/m, `${added.join('\n')}\n$&`)
    .replace('=/usr/local/bin/etcd', '=/usr/bin/etcd');
}

/** The launchers print them, because the executables may be for another architecture. */
function completions(stage) {
  return ['etcdctl', 'etcdutl'].flatMap((program) => {
    const [bash, fish, zsh] = ['bash', 'fish', 'zsh'].map((shell) => {
      const args = [join(ROOT, 'bin', program), 'completion', shell];
      return stage(`${program}.${shell}`, execFileSync(process.execPath, args));
    });
    return [
      file(bash, `/usr/share/bash-completion/completions/${program}`),
      file(fish, `/usr/share/fish/vendor_completions.d/${basename(fish)}`),
      file(zsh, `/usr/share/zsh/vendor-completions/_${program}`, { packager: 'deb' }),
      file(zsh, `/usr/share/zsh/site-functions/_${program}`, { packager: 'rpm' }),
    ];
  });
}

function documents(executables) {
  const { files } = manualSources();
  const licenses = join(executables, 'LICENSES.txt');
  // rpm removes only the directories that a package lists.
  const folders = files.flatMap((path) =>
    path.split('/').map((_, depth, parts) => join(DOCS, ...parts.slice(0, depth))),
  );
  return [
    ...Array.from(new Set(folders), (dst) => ({ dst, type: 'dir' })),
    ...files.flatMap((path) => document(join(ROOT, path), join(DOCS, path))),
    ...document(join(executables, 'sbom.cdx.json'), `${DOCS}/sbom.cdx.json`),
    file(licenses, `${DOCS}/copyright`, { packager: 'deb' }),
    { dst: RPM_LICENSES, type: 'dir', packager: 'rpm' },
    file(licenses, `${RPM_LICENSES}/LICENSES.txt`, { type: 'license' }),
  ];
}

/** nFPM leaves the types of rpm out of a deb. */
function document(src, dst) {
  return [file(src, dst, { packager: 'deb' }), file(src, dst, { type: 'doc', packager: 'rpm' })];
}
