// The software bill of materials (CycloneDX 1.5) and the license texts of the bundled libraries.
// Both come from what esbuild put into each bundle, so they cannot lag behind the code.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './install.mjs';

/** One file per bundle, because the build skips bundles that are current. */
const RECORDS = join(ROOT, 'dist', 'libraries');

/** Records the folders of the packages whose code is in a bundle. */
export function recordLibraries(bundle, { outputs }) {
  const folders = Object.values(outputs)
    .flatMap(({ inputs }) => Object.entries(inputs))
    .filter(([, { bytesInOutput }]) => bytesInOutput > 0)
    .flatMap(([path]) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? []);
  mkdirSync(RECORDS, { recursive: true });
  writeFileSync(join(RECORDS, bundle), JSON.stringify([...new Set(folders)]));
}

/** The libraries in these bundles, sorted by name. */
export function librariesIn(bundles) {
  const libraries = new Map();
  for (const bundle of bundles) {
    for (const folder of JSON.parse(readFileSync(join(RECORDS, bundle), 'utf8'))) {
      const library = libraryAt(join(ROOT, folder));
      if (!libraries.has(library.purl)) libraries.set(library.purl, library);
      libraries.get(library.purl).bundles.push(bundle);
    }
  }
  return [...libraries.keys()].sort().map((purl) => libraries.get(purl));
}

export function libraryAt(folder) {
  const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  if (typeof license !== 'string') throw new Error(`${folder}/package.json names no license`);
  const file = readdirSync(folder).find((one) => /^licen[cs]e(\.md|\.txt)?$/i.test(one));
  const text = file
    ? readFileSync(join(folder, file), 'utf8')
    : `SPDX-License-Identifier: ${license}\n`;
  return { name, version, license, text, purl: purlOf({ name, version }), bundles: [] };
}

/** Each text once, under the names of the libraries that have it. */
export function licenseTexts(libraries) {
  const byText = new Map();
  for (const { name, text } of libraries) byText.set(text, [...(byText.get(text) ?? []), name]);
  return [...byText].map(([text, names]) => `# ${names.join(', ')}\n\n${text}`).join('\n');
}

/** It has no timestamp or serial number, so that equal builds have equal checksums. */
export function sbomText(manifest, libraries) {
  const subject = componentOf({ ...manifest, purl: purlOf(manifest) });
  const sbom = {
    bomFormat: 'CycloneDX',
    specVersion: '1.5',
    version: 1,
    metadata: { component: { ...subject, type: manifest.bin ? 'application' : 'library' } },
    components: libraries.map(componentOf),
    dependencies: [{ ref: subject.purl, dependsOn: libraries.map(({ purl }) => purl) }],
  };
  return `${JSON.stringify(sbom, undefined, 2)}\n`;
}

function purlOf({ name, version }) {
  return `pkg:npm/${name.replace('@', '%40')}@${version}`;
}

function componentOf({ name, version, license, purl, bundles = [] }) {
  return {
    type: 'library',
    'bom-ref': purl,
    name,
    version,
    purl,
    licenses: [license.includes(' ') ? { expression: license } : { license: { id: license } }],
    properties: bundles.map((value) => ({ name: 'etcd-ts:bundle', value })),
  };
}
