// The client libraries in the table of access changes. Importing this file installs them.

import { join } from 'node:path';
import { findInteropProgram, ROOT } from '../../../harness/oracles.js';
import { requireTool } from '../../../harness/required-tools.js';
import { findJavaPackages } from '../java-packages.js';
import { findPythonPackages } from '../python-packages.js';
import { findRustPrograms } from '../rust-programs.js';
import type { WatcherCommand } from './watcher-program.js';

export interface Library extends WatcherCommand {
  readonly name: string;
  /** It accepts a password while authentication is disabled, and logs in once that is enabled. */
  readonly logsInLater?: boolean;
}

const clientv3 = findInteropProgram('clientv3-watchers');
const jetcd = findJavaPackages('jetcd');
const etcd3 = findPythonPackages('etcd3-python');
const aetcd = findPythonPackages('aetcd');
const rust = findRustPrograms();
const source = (path: string): string => join(ROOT, 'interop', path);

export const missingTools = requireTool(
  'Go, a JDK, Maven, pip, Cargo and protoc',
  [clientv3, jetcd, etcd3, aetcd, rust].every(Boolean),
);

export const LIBRARIES: readonly Library[] = [
  { name: 'clientv3', command: [clientv3], logsInLater: true },
  {
    name: 'jetcd',
    command: ['java', '-XX:TieredStopAtLevel=1', '-cp', jetcd, source('jetcd/Watchers.java')],
  },
  {
    name: 'python-etcd3',
    command: ['python3', source('etcd3-python/watchers.py')],
    // Its generated messages are older than the compiled protobuf accepts.
    env: { PYTHONPATH: etcd3, PROTOCOL_BUFFERS_PYTHON_IMPLEMENTATION: 'python' },
  },
  { name: 'aetcd', command: ['python3', source('aetcd/watchers.py')], env: { PYTHONPATH: aetcd } },
  { name: 'npm etcd3', command: [process.execPath, source('etcd3-node/watchers.mjs')] },
  { name: 'etcd-client', command: [rust?.watchers] },
  {
    name: 'etcd-ts',
    command: [process.execPath, join(ROOT, 'dist/test/interop/clients/access/library-watchers.js')],
    logsInLater: true,
  },
];
