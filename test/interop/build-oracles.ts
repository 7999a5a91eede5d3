// Builds all that the tests of interop compare with or drive, so that none of them has to wait for
// it: on a machine that never built it this takes minutes.

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { findTestProgram } from './etcd/etcd-tests/programs.js';
import { findInteropProgram, findOracles, hasGo, ROOT } from '../harness/oracles.js';
import { KUBERNETES_1_37 } from '../harness/kubernetes-releases.js';
import { findJavaPackages } from './clients/java-packages.js';
import { findPythonPackages, unpackPythonSource } from './clients/python-packages.js';
import { findRustPrograms } from './clients/rust-programs.js';
import { buildStorageSuite } from './kubernetes/storage-suite.js';
import { spawnSync } from 'node:child_process';

const BENCHMARKS_ONLY = ['cable', 'steady'];
const ECOSYSTEM_ONLY = ['clientv3-watchers'];

const isEcosystem = process.argv.includes('--ecosystem');
const has = (folder: string, file: string): boolean =>
  existsSync(join(ROOT, 'interop', folder, file));

findOracles();
// The modules of their own are old releases of Go etcd and other projects' test suites.
const folders = readdirSync(join(ROOT, 'interop'))
  .filter((folder) => !BENCHMARKS_ONLY.includes(folder) && has(folder, 'main.go'))
  .filter((folder) => isEcosystem || !(has(folder, 'go.mod') || ECOSYSTEM_ONLY.includes(folder)));
for (const folder of folders) findInteropProgram(folder);
// Go compiles pprof on first use, which takes longer than the manual's example may.
spawnSync('go', ['tool', '-n', 'pprof']);
findPythonPackages('etcd3-python');
findPythonPackages('etcd3gw');
if (isEcosystem) {
  findTestProgram('e2e');
  findTestProgram('common');
  if (hasGo()) for (const name of ['etcd3', 'cacher', 'cacher/delegator']) buildStorageSuite(name);
  KUBERNETES_1_37.findProgram();
  findJavaPackages('jetcd');
  findPythonPackages('scramp');
  findPythonPackages('patroni');
  findPythonPackages('patroni-4.1.0');
  findPythonPackages('tooz');
  if (findPythonPackages('aetcd')) unpackPythonSource('aetcd');
  findRustPrograms();
}
console.log(`built: etcd, etcdctl, etcdutl, bbolt, ${folders.join(', ')}`);
