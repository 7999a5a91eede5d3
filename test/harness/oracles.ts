// The real binaries that judge us: etcd, etcdctl, etcdutl and bbolt, built once from interop/go.mod
// as ordinary Go modules, and small Go programs of our own beside them (interop/<folder>).
//
// Builds are cached under interop/bin and keyed by a hash of go.mod, go.sum and the sources, so a
// second test file finds them ready. Test files run in parallel processes: a file lock makes
// one of them build while the others wait. Where Go is missing a test is skipped;
// under .ci/run it fails.

import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { closeSync, existsSync, mkdirSync, openSync, readdirSync, readFileSync } from 'node:fs';
import { cpSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { lockDescriptorNow } from '../../src/host/node/node-lock.js';
import { requireTool } from './required-tools.js';

export interface Oracles {
  readonly etcd: string;
  readonly etcdctl: string;
  readonly etcdutl: string;
  readonly bbolt: string;
}

/** The checkout's root: the nearest folder above this file that holds package.json. */
export const ROOT = rootAbove(dirname(fileURLToPath(import.meta.url)));
const INTEROP = join(ROOT, 'interop');
const BIN = join(INTEROP, 'bin');

/** The largest build, kube-apiserver, takes eleven minutes of CPU time. */
const BUILD_TIMEOUT_MS = 1_800_000;
const LOCK_POLL_MS = 250;

/** What Go makes a program of. */
export interface GoSource {
  readonly goPackage: string;
  /** The folder of its go.mod below interop/, if that is not interop/ itself. */
  readonly module?: string;
  /** The command of go that builds it, with what belongs to it. */
  readonly command?: readonly string[];
}

const PACKAGES: Readonly<Record<keyof Oracles, string>> = {
  etcd: './etcd',
  etcdctl: 'go.etcd.io/etcd/etcdctl/v3',
  etcdutl: 'go.etcd.io/etcd/etcdutl/v3',
  bbolt: 'go.etcd.io/bbolt/cmd/bbolt',
};

/**
 * The server under test: our launcher, which needs a build of dist/bin. INTEROP_OURS names another
 * binary; with the real one on both sides a test judges itself.
 */
export const OUR_ETCD = process.env.INTEROP_OURS ?? join(ROOT, 'bin', 'etcd');

/** Builds what is missing and returns the paths; undefined where Go is missing. */
export function findOracles(): Oracles | undefined {
  if (!hasGo()) return undefined;
  return {
    etcd: built('etcd', { goPackage: PACKAGES.etcd }),
    etcdctl: built('etcdctl', { goPackage: PACKAGES.etcdctl }),
    etcdutl: built('etcdutl', { goPackage: PACKAGES.etcdutl }),
    bbolt: built('bbolt', { goPackage: PACKAGES.bbolt }),
  };
}

/** Builds the program in interop/`folder`; undefined where Go is missing. */
export function findInteropProgram(folder: string): string | undefined {
  const isModule = existsSync(join(INTEROP, folder, 'go.mod'));
  const source = isModule ? { goPackage: '.', module: folder } : { goPackage: `./${folder}` };
  return hasGo() ? built(folder, source) : undefined;
}

const ANSWER_BYTES_MAX = 2 ** 30;

/** Gives a program questions, one a line; its answers, one a line. */
export function askProgram(program: string, lines: readonly string[]): string[] {
  const result = spawnSync(program, [], {
    input: `${lines.join('\n')}\n`,
    encoding: 'latin1',
    maxBuffer: ANSWER_BYTES_MAX,
  });
  if (result.status !== 0) throw new Error(`${program}: ${result.error ?? ''}${result.stderr}`);
  const answers = result.stdout.split('\n');
  answers.pop();
  return answers;
}

/** The `skip` option of a test that needs an oracle: false, or the reason. */
export function skipWithout(oracle: unknown): false | string {
  return oracle === undefined ? 'Go is not installed: no oracle to compare with' : false;
}

/** False where Go is missing; under CI that is a failure. */
export function hasGo(): boolean {
  return requireTool('go') === false;
}

/** The path of interop/bin/`name`, which is built if it is not what its source makes today. */
export function built(name: string, source: GoSource): string {
  const path = join(BIN, name);
  const key = keyOf(source);
  if (isCurrent(path, key)) return path;
  buildAlone(() => {
    if (!isCurrent(path, key)) build(path, source, key);
  });
  return path;
}

/**
 * The environment for `go` in interop/`module`. It selects the toolchain that the go.mod names, which
 * Go then downloads as a module. Go ignores that line where GOTOOLCHAIN is `local`, as on CI machines.
 */
export function goEnvironment(module: string): NodeJS.ProcessEnv {
  const goMod = readFileSync(join(INTEROP, module, 'go.mod'), 'utf8');
  const toolchain = /^toolchain (\S+)$/m.exec(goMod)?.[1];
  return toolchain === undefined ? process.env : { ...process.env, GOTOOLCHAIN: toolchain };
}

/** Runs `work` while no other test builds anything. */
export function buildAlone<T>(work: () => T): T {
  mkdirSync(BIN, { recursive: true });
  const unlock = lockBuilds();
  try {
    return work();
  } finally {
    unlock();
  }
}

function isCurrent(path: string, key: string): boolean {
  const keyPath = `${path}.key`;
  return existsSync(path) && existsSync(keyPath) && readFileSync(keyPath, 'utf8') === key;
}

/** Under a temporary name first: a killed build must not leave half a binary with a good key. */
function build(
  path: string,
  { goPackage, module = '', command = ['build'] }: GoSource,
  key: string,
) {
  // Without debug information, linking is faster.
  const flags = ['-p', '2', '-ldflags=-w'];
  const result = spawnSync('go', [...command, ...flags, '-o', `${path}.new`, goPackage], {
    cwd: join(INTEROP, module),
    // The compiler then spends less of its time collecting garbage.
    env: { GOGC: '400', ...goEnvironment(module) },
    encoding: 'utf8',
    timeout: BUILD_TIMEOUT_MS,
  });
  if (result.status !== 0) {
    throw new Error(`go build ${goPackage}: ${result.error ?? ''}${result.stderr}`);
  }
  renameSync(`${path}.new`, path);
  writeFileSync(`${path}.key`, key);
}

/** Hash of the module files, and of the sources where the package is one of our own folders. */
function keyOf({ goPackage, module = '', command = [] }: GoSource): string {
  const hash = createHash('sha256').update([goPackage, ...command].join(' '));
  for (const name of ['go.mod', 'go.sum']) hash.update(readFileSync(join(INTEROP, module, name)));
  if (goPackage.startsWith('./')) {
    const folder = join(INTEROP, module, goPackage);
    const sources = readdirSync(folder).filter((name) => name.endsWith('.go'));
    for (const name of sources.sort()) hash.update(name).update(readFileSync(join(folder, name)));
  }
  return hash.digest('hex');
}

/** The kernel releases the lock when its process ends, however that happens. Returns its release. */
function lockBuilds(): () => void {
  const path = join(BIN, '.build-lock');
  const fd = openSync(path, 'w');
  const sleeper = new Int32Array(new SharedArrayBuffer(4));
  while (lockDescriptorNow(fd, path) === 'busy') Atomics.wait(sleeper, 0, 0, LOCK_POLL_MS);
  return () => closeSync(fd);
}

function rootAbove(folder: string): string {
  return existsSync(join(folder, 'package.json')) && !folder.endsWith('/dist')
    ? folder
    : rootAbove(dirname(folder));
}

const INSTALL_TIMEOUT_MS = 600_000;

/** Installs the npm packages that a folder of interop pins. Undefined if that fails. */
export function installedFolder(name: string): string | undefined {
  const source = join(ROOT, 'interop', name);
  const lock = readFileSync(join(source, 'package-lock.json'));
  const key = createHash('sha256').update(lock).digest('hex').slice(0, 12);
  const folder = join(ROOT, 'interop', 'bin', `${name}-${key}`);
  if (!existsSync(folder))
    buildAlone(() => existsSync(folder) || installPackages(name, source, folder));
  return existsSync(folder) ? folder : undefined;
}

function installPackages(name: string, source: string, folder: string): void {
  const fresh = `${folder}.${process.pid}`;
  cpSync(source, fresh, { recursive: true });
  const args = ['ci', '--ignore-scripts', '--no-audit', '--no-fund'];
  const options = { cwd: fresh, encoding: 'utf8', timeout: INSTALL_TIMEOUT_MS } as const;
  const { status, error, stderr } = spawnSync('npm', args, options);
  if (status === 0) renameSync(fresh, folder);
  else
    console.log(
      `skipped: ${requireTool(`${name} (${error?.message ?? stderr.split('\n')[0]})`, false)}`,
    );
  rmSync(fresh, { recursive: true, force: true });
}
