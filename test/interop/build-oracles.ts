// Builds all that the tests of interop compare with or drive, so that none of them has to wait for
// it: on a machine that never built it this takes minutes.

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { findTestProgram } from './etcd/etcd-tests/programs.js';
import { findInteropProgram, findOracles, ROOT } from '../harness/oracles.js';
import { findPythonPackages } from './clients/python-packages.js';
import { spawnSync } from 'node:child_process';

const BENCHMARKS_ONLY = ['cable', 'steady'];

findOracles();
const folders = readdirSync(join(ROOT, 'interop')).filter(
  (folder) =>
    !BENCHMARKS_ONLY.includes(folder) && existsSync(join(ROOT, 'interop', folder, 'main.go')),
);
for (const folder of folders) findInteropProgram(folder);
findTestProgram('e2e');
// Go compiles pprof on first use, which takes longer than the manual's example may.
spawnSync('go', ['tool', '-n', 'pprof']);
findPythonPackages('etcd3-python');
findPythonPackages('scramp');
findPythonPackages('etcd3gw');
findPythonPackages('patroni');
findPythonPackages('patroni-4.1.0');
console.log(`built: etcd, etcdctl, etcdutl, bbolt, tests of etcd, ${folders.join(', ')}`);
