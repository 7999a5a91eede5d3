// What Fedora's packaging guidelines ask of an rpm that bundles other software: all licenses in its
// License field, and a `bundled()` capability for each library, by which security updates find it.
import { execFileSync } from 'node:child_process';

/** Of the libraries in Node's binary. Its LICENSE file has them all, except SQLite's blessing. */
const NODE_LICENSES = [
  'Apache-2.0',
  'BSD-2-Clause',
  'BSD-3-Clause',
  'BlueOak-1.0.0',
  'CC0-1.0',
  'ISC',
  'MIT',
  'Unicode-3.0',
  'Zlib',
  'blessing',
];
/** Keys of `process.versions` that are no library. */
const NOT_LIBRARIES = ['cldr', 'modules', 'napi', 'tz', 'unicode'];
const FEDORA_NAMES = { node: 'nodejs', ares: 'c-ares', uv: 'libuv' };

/** `sbom` is that of the executables. */
export function rpmLicense({ metadata, components }) {
  const licenses = [metadata.component, ...components]
    .flatMap((component) => component.licenses)
    .map(({ license, expression }) => license?.id ?? `(${expression})`);
  return [...new Set([...licenses, ...NODE_LICENSES])].sort().join(' AND ');
}

export function bundledCapabilities({ components }, nodePath) {
  const versions = JSON.parse(execFileSync(nodePath, ['-p', 'JSON.stringify(process.versions)']));
  const inNode = Object.entries(versions)
    .filter(([name, version]) => version !== '' && !NOT_LIBRARIES.includes(name))
    .map(([name, version]) => [FEDORA_NAMES[name] ?? name, version]);
  const fromNpm = components
    .filter(({ purl }) => purl.startsWith('pkg:npm/'))
    .map(({ name, version }) => [`nodejs-${name.replace('@', '').replace('/', '-')}`, version]);
  // For rpm, a hyphen would begin the release number.
  return [...inNode, ...fromNpm].map(
    ([name, version]) => `bundled(${name}) = ${version.split('-')[0]}`,
  );
}
