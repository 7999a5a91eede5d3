// Builds and runs a package of Kubernetes' storage tests from the module k8s.io/apiserver, which
// interop/kubernetes-tests/go.mod pins. One file is replaced in a copy of the module: the one that
// embeds Go etcd. Its replacement starts a program, and prints a line for each server.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { built, ROOT } from '../../harness/oracles.js';
import { hasNamespaces, inOwnNamespaces } from '../../harness/own-namespaces.js';
import { copyModule } from '../module-copy.js';

export interface SuiteRun {
  readonly exitCode: number | null;
  readonly log: string;
  /** By the name of each test and subtest. */
  readonly results: ReadonlyMap<string, string>;
  /** The servers that started, each with its top-level test and the runtime in its metrics. */
  readonly servers: readonly { readonly test: string; readonly runtime: string }[];
}

interface SuiteOptions {
  /** The absolute path of the etcd program. */
  readonly server: string;
  /** A temporary folder for the data directories and the log. */
  readonly folder: string;
}

const MODULE = 'k8s.io/apiserver';
const PINNED_IN = 'kubernetes-tests';
const REPLACED = 'pkg/storage/etcd3/testserver/test_server.go';
const REPLACEMENT = join(ROOT, 'interop', PINNED_IN, '_replacement', 'server.go');
const SUITE_TIMEOUT = '20m';
const OUTPUT_CHARACTERS_MAX = 8000;

/** Runs all tests of `pkg/storage/NAME`. */
export async function runStorageSuite(name: string, options: SuiteOptions): Promise<SuiteRun> {
  const { program, cwd } = buildStorageSuite(name);
  const tests = [program, '-test.v', `-test.timeout=${SUITE_TIMEOUT}`];
  // A panic skips the tests' cleanup. The servers then end with the PID namespace.
  const isolated = ['sh', '-c', 'ip link set lo up && "$0" "$@"', ...tests];
  const [command = '', ...args] = hasNamespaces() ? inOwnNamespaces(isolated) : tests;
  const logPath = join(options.folder, 'log');
  const output = openSync(logPath, 'w');
  const child = spawn(command, args, {
    cwd,
    env: { ...process.env, ETCD_PROGRAM: options.server, TMPDIR: options.folder },
    stdio: ['ignore', output, output],
  });
  closeSync(output);
  const [exitCode] = await once(child, 'close');
  return { exitCode, ...parseLog(readFileSync(logPath, 'utf8')) };
}

/** Returns the test program of `pkg/storage/NAME`, and the folder to run it in. */
export function buildStorageSuite(name: string): { program: string; cwd: string } {
  const { folder, modFile } = copyModule({ module: MODULE, pinnedIn: PINNED_IN, changedFiles });
  const program = built(`kubernetes-tests-${basename(name)}`, {
    module: PINNED_IN,
    goPackage: `${MODULE}/pkg/storage/${name}`,
    command: ['test', '-c', '-vet=off', modFile],
  });
  return { program, cwd: join(folder, 'pkg', 'storage', name) };
}

/** The panic that ended the run, as after a timeout, or else what the failed tests logged. */
export function failureOutput({ log, results }: SuiteRun): string {
  const isFailed = (section: string): boolean =>
    results.get(/^=== \w+ +(\S+)/.exec(section)?.[1] ?? '') === 'FAIL';
  const failed = log
    .split(/^(?==== )/m)
    .filter(isFailed)
    .join('');
  const panic = log.search(/^panic: /m);
  return (panic < 0 ? failed : log.slice(panic)).slice(0, OUTPUT_CHARACTERS_MAX);
}

function changedFiles(original: string): Record<string, string> {
  assert.ok(existsSync(join(original, REPLACED)), `${MODULE} has no ${REPLACED} to replace`);
  return { [REPLACED]: readFileSync(REPLACEMENT, 'utf8') };
}

function parseLog(log: string): Omit<SuiteRun, 'exitCode'> {
  const results = log.matchAll(/^ *--- (PASS|FAIL|SKIP): (\S+) \(/gm);
  const servers = log.matchAll(/^server for (\w+)\S* runs on (.+)$/gm);
  return {
    log,
    results: new Map(Array.from(results, ([, result = '', test = '']) => [test, result])),
    servers: Array.from(servers, ([, test = '', runtime = '']) => ({ test, runtime })),
  };
}
