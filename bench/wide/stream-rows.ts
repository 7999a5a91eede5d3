// The rows of the etcdctl commands that read standard input, or run until they are stopped.

import assert from 'node:assert/strict';
import { statSync, writeFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { OUR_ETCD } from '../../test/harness/oracles.js';
import { exactCpuMs, memoryBytes } from '../load/process-figures.js';
import { hasExited } from '../load/programs.js';
import { filledMember } from './command-rows.js';
import { keyOf, PREFIX, VALUE_BYTES } from './data-sets.js';
import { type Row, rowsOf } from './row.js';
import type { Stage, Usage } from './stage.js';

const POLL_MS = 100;

/** What a command on a filled member has used when `isDone` holds. */
async function usageUntil(stage: Stage, args: string[], isDone: () => unknown): Promise<Usage> {
  const { url } = await filledMember(stage);
  const child = stage.start(stage.tools.etcdctl, [`--endpoints=${url}`, ...args]);
  for (; !(await isDone()); await setTimeout(POLL_MS))
    assert.ok(!hasExited(child), `${args[0]} exited`);
  const { pid = 0 } = child;
  return { cpuMs: exactCpuMs(pid), peakBytes: memoryBytes(pid, 'VmHWM') };
}

function watch(stage: Stage): Promise<Usage> {
  let outputBytes = 0;
  for (let at = 0; at < stage.size; at++)
    outputBytes += `PUT\n${keyOf(at)}\n\n`.length + VALUE_BYTES;
  const isDone = (): boolean => statSync(stage.path('etcdctl.log')).size >= outputBytes;
  return usageUntil(stage, ['watch', '--prefix', PREFIX, '--rev=1'], isDone);
}

async function makeMirror(stage: Stage): Promise<Usage> {
  const { url, client } = await stage.member({ binary: OUR_ETCD, flags: ['--unsafe-no-fsync'] });
  const isDone = async () => (await client.kv.count({ prefix: PREFIX })) === stage.size;
  return usageUntil(stage, ['make-mirror', url], isDone);
}

async function txn(stage: Stage): Promise<Usage> {
  const { url } = await filledMember(stage);
  writeFileSync(stage.path('txn'), `\nget --prefix ${PREFIX}\n\n\n`);
  const args = [stage.tools.etcdctl, `--endpoints=${url}`, '--command-timeout=5m', 'txn'];
  return stage.command('sh', ['-c', 'exec "$@" < txn', 'sh', ...args]);
}

export const STREAM_ROWS: readonly Row[] = rowsOf(
  { interface: 'etcdctl', size: [20_000, 'keys'], target: 1 },
  {
    watch: { run: watch },
    txn: { run: txn },
    'make-mirror': { run: makeMirror, size: [5000, 'keys'] },
  },
);
