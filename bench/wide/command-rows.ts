// The rows of etcdctl and etcdutl. They measure the command's process. Both sides use the same server.

import { cpSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { prefixRange } from '../../src/client/calls/keys.js';
import { untilArchived } from '../../test/harness/backup-archive.js';
import { OUR_ETCD } from '../../test/harness/oracles.js';
import { toolPath } from '../load/benchmark-tool.js';
import { dataSet, fill, PREFIX, TXN_OPS, VALUE_BYTES, type ValueKind } from './data-sets.js';
import { besideGo, type Row, rowsOf, type Workload } from './row.js';
import type { Member, Stage, Usage } from './stage.js';

const KEYS = [20_000, 'keys'] as const;
const LONG_VALUES = [2000, 'keys of 1 KiB'] as const;
const GET = ['get', '--prefix', PREFIX];

export async function filledMember(stage: Stage, kind?: ValueKind): Promise<Member> {
  return stage.member({ binary: OUR_ETCD, dataDir: (await dataSet(stage, kind)).dataDir });
}

function etcdctl(args: readonly string[], kind?: ValueKind): Workload {
  return async (stage) => stage.etcdctl(await filledMember(stage, kind), ...args);
}

function getFields(kind: ValueKind): Workload {
  return etcdctl([...GET, '-w', 'fields'], kind);
}

function history(kind: ValueKind): Pick<Row, 'run' | 'size' | 'baseline'> {
  return {
    run: etcdctl(['history', '--prefix', PREFIX], kind),
    size: LONG_VALUES,
    baseline: besideGo('get -w fields', getFields(kind)),
  };
}

function onSnapshot(command: string, ...args: string[]): Workload {
  return async (stage) =>
    stage.etcdutl(...command.split(' '), (await dataSet(stage)).snapshot, ...args);
}

function onDataDir(...args: string[]): Workload {
  return async (stage) => {
    cpSync((await dataSet(stage)).dataDir, stage.path('data'), { recursive: true });
    return stage.etcdutl(...args);
  };
}

async function importKeys(stage: Stage): Promise<Usage> {
  await stage.etcdctl(await filledMember(stage), 'export', 'keys.jsonl');
  return stage.etcdctl(await stage.member({ binary: OUR_ETCD }), 'import', 'keys.jsonl');
}

async function rollback(stage: Stage): Promise<Usage> {
  const member = await filledMember(stage);
  const { header } = await member.client.rpc.kv.range({ key: PREFIX });
  await stage.etcdctl(member, 'del', '--prefix', PREFIX);
  return stage.etcdctl(member, 'rollback', PREFIX, `--revision=${header?.revision}`, '--yes');
}

async function undo(stage: Stage): Promise<Usage> {
  const member = await filledMember(stage);
  const { header } = await member.client.rpc.kv.deleteRange(prefixRange(PREFIX));
  return stage.etcdctl(member, 'undo', `${header?.revision}`, '--yes');
}

async function migrate(stage: Stage): Promise<Usage> {
  const { url } = await stage.member({ binary: OUR_ETCD });
  return stage.etcdctl(await filledMember(stage), 'migrate', url, `--prefix=${PREFIX}`, '--once');
}

async function transactionLoop(stage: Stage): Promise<Usage> {
  const { url } = await stage.member({ binary: OUR_ETCD });
  return stage.command(toolPath(), [
    'txn-put',
    `--endpoints=${url}`,
    `--txn-ops=${TXN_OPS}`,
    `--total=${Math.ceil(stage.size / TXN_OPS)}`,
    `--key-space-size=${stage.size}`,
    '--key-size=40',
    `--val-size=${VALUE_BYTES}`,
  ]);
}

/** The base snapshot is empty, so every key comes from the log. */
async function restoreFromLog(stage: Stage): Promise<Usage> {
  const url = pathToFileURL(stage.path('archive')).href;
  const { client } = await stage.member({ flags: [`--backup-url=${url}`] });
  await untilArchived(url, (await client.kv.put('first', '')).revision);
  await fill(client, stage.size);
  await untilArchived(url, (await client.kv.put('last', '')).revision);
  return stage.etcdutl('backup', 'restore', url, '--data-dir=restored');
}

const getJson = etcdctl([...GET, '-w', 'json']);
const getKeys = etcdctl([...GET, '--keys-only']);
const restore = onSnapshot('snapshot restore', '--data-dir=restored');
const GO_JSON = besideGo('get -w json', getJson);
const GO_KEYS = besideGo('get --keys-only', getKeys);
const GO_HASHKV = besideGo('hashkv', onDataDir('hashkv', 'data/member/snap/db'));
const GO_LOOP = besideGo('loop of transactions', transactionLoop);

export const COMMAND_ROWS: readonly Row[] = [
  ...rowsOf(
    { interface: 'etcdctl', size: KEYS, target: 1 },
    {
      get: { run: etcdctl(GET) },
      'get-json': { run: getJson },
      'get-keys': { run: getKeys },
      'get-hex': { run: etcdctl([...GET, '--hex']) },
      'get-protobuf': { run: etcdctl([...GET, '-w', 'protobuf']) },
      'get-fields': { run: getFields('text') },
      'get-fields-text': { run: getFields('long-text'), size: LONG_VALUES },
      'get-fields-binary': { run: getFields('binary'), size: LONG_VALUES },
      'get-yaml': { run: etcdctl([...GET, '-w', 'yaml']), baseline: GO_JSON, target: 2 },
      'history-text': history('long-text'),
      'history-binary': history('binary'),
      del: { run: etcdctl(['del', '--prefix', PREFIX, '--prev-kv']) },
      ls: { run: etcdctl(['ls', '--recursive', PREFIX]), baseline: GO_KEYS },
      du: { run: etcdctl(['du', PREFIX]), baseline: GO_KEYS },
      'snapshot-save': { run: etcdctl(['snapshot', 'save', 'saved.db']) },
      export: { run: etcdctl(['export', 'keys.jsonl']), baseline: GO_JSON },
      import: { run: importKeys, baseline: GO_LOOP, target: 2 },
      rollback: { run: rollback, baseline: GO_LOOP, target: 2 },
      undo: { run: undo, baseline: GO_LOOP, target: 2 },
      migrate: { run: migrate, baseline: GO_LOOP, target: 2 },
    },
  ),
  ...rowsOf(
    { interface: 'etcdutl', size: KEYS, target: 1 },
    {
      'snapshot-restore': { run: restore },
      'snapshot-status': { run: onSnapshot('snapshot status') },
      defrag: { run: onDataDir('defrag', '--data-dir=data') },
      hashkv: { run: onDataDir('hashkv', 'data/member/snap/db') },
      get: { run: onSnapshot('get', '--prefix', PREFIX), baseline: GO_HASHKV },
      ls: { run: onSnapshot('ls', '--recursive', PREFIX), baseline: GO_HASHKV },
      du: { run: onSnapshot('du', PREFIX), baseline: GO_HASHKV },
      check: { run: onDataDir('check', '--data-dir=data'), baseline: GO_HASHKV },
      'backup-restore': {
        run: restoreFromLog,
        baseline: besideGo('snapshot restore', restore),
        target: 4,
      },
    },
  ),
];
