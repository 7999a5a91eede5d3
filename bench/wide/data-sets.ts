// The stored keys that rows start from. Go etcd writes each set once per size, so both sides read the
// same files, and neither finds an index checkpoint.

import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { type Client, put } from '../../src/client/client.js';
import { GO_ETCD, GO_ETCDCTL, GO_ETCDUTL } from '../../test/harness/go-etcd.js';
import { inParallel } from '../load/api-server.js';
import { dataFolder } from '../load/command-line.js';
import { Stage, type Toolset } from './stage.js';

export const GO_TOOLS: Toolset = { etcd: GO_ETCD, etcdctl: GO_ETCDCTL, etcdutl: GO_ETCDUTL };
export const PREFIX = '/registry/';
export const TXN_OPS = 128;
export const VALUE_BYTES = 256;

const VALUES = {
  text: (index: number) => `value ${index} `.padEnd(VALUE_BYTES, 'of a key, '),
  'long-text': (index: number) => `value ${index} `.padEnd(1024, 'of a "key",\n'),
  /** Like Kubernetes' protobuf: short texts between bytes that are not valid UTF-8. */
  binary: (index: number) => {
    const value = Buffer.alloc(1024, 'app.kubernetes.io/name');
    const noise = createHash('shake128', { outputLength: 256 }).update(String(index)).digest();
    for (let at = 0; at < noise.length; at += 4) noise.copy(value, 4 * at, at, at + 4);
    return value;
  },
};

export type ValueKind = keyof typeof VALUES;

export interface DataSet {
  readonly dataDir: string;
  readonly snapshot: string;
}

const written = new Map<string, DataSet>();

/** `stage.size` keys under PREFIX, which were written out of key order. */
export async function dataSet({ size }: Stage, kind: ValueKind = 'text'): Promise<DataSet> {
  const name = `${size} ${kind}`;
  const set = written.get(name) ?? (await writeDataSet(size, kind));
  written.set(name, set);
  return set;
}

export async function fill(client: Client, count: number, kind: ValueKind = 'text'): Promise<void> {
  await repeat(Math.ceil(count / TXN_OPS), 4, (txn) => {
    const first = txn * TXN_OPS;
    const then = Array.from({ length: Math.min(TXN_OPS, count - first) }, (_, at) =>
      put(keyOf(first + at), VALUES[kind](first + at)),
    );
    return client.kv.txn({ then });
  });
}

export function keyOf(index: number): string {
  return `${PREFIX}pods/namespace-${index % 100}/pod-${index}`;
}

/** Sends `count` requests, `concurrency` at a time. */
export async function repeat(
  count: number,
  concurrency: number,
  send: (index: number) => Promise<unknown>,
): Promise<void> {
  let next = 0;
  await inParallel(concurrency, async () => {
    while (next < count) await send(next++);
  });
}

async function writeDataSet(size: number, kind: ValueKind): Promise<DataSet> {
  const stage = new Stage(dataFolder(), GO_TOOLS, size);
  const snapshot = join(stage.folder, 'snapshot.db');
  const dataDir = join(stage.folder, 'data');
  try {
    const member = await stage.member();
    await fill(member.client, size, kind);
    await stage.etcdctl(member, 'snapshot', 'save', snapshot);
    await stage.etcdutl('snapshot', 'restore', snapshot, `--data-dir=${dataDir}`);
  } finally {
    await stage.stop();
  }
  return { dataDir, snapshot };
}
