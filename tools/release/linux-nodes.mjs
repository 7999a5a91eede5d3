// The Node binaries that the executables embed on each Linux architecture of a release.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { binOf, installNodes } from '../testing/nodes.mjs';

/** The names in image platforms and in Node, and `e_machine` in an ELF header. */
const ARCHITECTURES = [
  { arch: 'amd64', nodeArch: 'x64', machine: 62 },
  { arch: 'arm64', nodeArch: 'arm64', machine: 183 },
];

/** Undefined on a platform that releases do not cover. */
export function ownLinuxArchitecture() {
  if (process.platform !== 'linux') return undefined;
  return ARCHITECTURES.find(({ nodeArch }) => nodeArch === process.arch)?.arch;
}

/** `node` is the path and version for this machine. `otherPath` replaces the download from npm. */
export async function linuxNodes(node, otherPath) {
  if (ownLinuxArchitecture() === undefined)
    throw new Error('--all-platforms needs Linux on x64 or arm64');
  const targets = [];
  for (const { arch, nodeArch, machine } of ARCHITECTURES) {
    const path =
      nodeArch === process.arch ? node.path : (otherPath ?? (await download(node, nodeArch)));
    const binary = readFileSync(path);
    // The format of the injected data depends on the version.
    if (!binary.includes(`/v${node.version}/`) || binary.readUInt16LE(18) !== machine)
      throw new Error(`${path} is not Node ${node.version} for linux-${nodeArch}`);
    targets.push({ arch, path });
  }
  return targets;
}

async function download({ version }, nodeArch) {
  const platform = `linux-${nodeArch}`;
  if (await installNodes([version], platform)) return join(binOf(version, platform), 'node');
  throw new Error(
    `cannot install Node ${version} for ${platform} from npm; pass a binary from nodejs.org with --other-node`,
  );
}
