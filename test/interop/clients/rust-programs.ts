// Builds interop/etcd-client-rust together with the tests of the etcd-client crate. A copy of the
// package in interop/bin receives those tests, so one lock file and one build serve both.

import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT } from '../../harness/oracles.js';
import { outputOf } from '../../harness/program-output.js';
import { requireTool } from '../../harness/required-tools.js';
import { installedPackages } from './installed-packages.js';

const FOLDER = 'etcd-client-rust';
const SOURCE = join(ROOT, 'interop', FOLDER);
const FILES = ['Cargo.toml', 'Cargo.lock', 'src/main.rs'];
const TARGETS = ['--bin=watchers', '--test=client', '--test=namespace'];

/** The path of each executable, by the name of its target; undefined without Cargo or protoc. */
export function findRustPrograms(): Record<string, string> | undefined {
  if (requireTool('cargo') || requireTool('protoc')) return undefined;
  const copy = ['sh', '-c', 'cp -R "$0" "$2" && cp -R "$1/tests" "$2"'];
  const cwd = installedPackages({
    folder: FOLDER,
    key: FILES.map((name) => readFileSync(join(SOURCE, name), 'utf8')).join(''),
    commandFor: (target) => [...copy, SOURCE, downloadCrate(), target],
  });
  const flags = ['--locked', '--target-dir=../cargo-target', '--message-format=json'];
  const lines = outputOf('cargo', ['build', ...flags, ...TARGETS], { cwd })
    .trim()
    .split('\n');
  const programs = lines.map((line) => JSON.parse(line)).filter(({ executable }) => executable);
  return Object.fromEntries(programs.map(({ target, executable }) => [target.name, executable]));
}

/** Returns the crate's folder in Cargo's cache. */
function downloadCrate(): string {
  const metadata = outputOf('cargo', ['metadata', '--locked', '--format-version=1'], {
    cwd: SOURCE,
  });
  const crate = JSON.parse(metadata).packages.find(({ name }) => name === 'etcd-client');
  return dirname(crate.manifest_path);
}
