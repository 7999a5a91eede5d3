// Big things: a database much larger than the memory that the server may use, a key with a million
// revisions, keys of a megabyte. Nothing here is measured in time; memory is.

import assert from 'node:assert/strict';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { RequestShape } from '../../bench/load/connection.js';
import { Load } from '../../bench/load/generator.js';
import { memoryBytes } from '../../bench/load/process-figures.js';
import {
  decodeHashKVResponse,
  decodeRangeResponse,
  encodeCompactionRequest,
  encodeDeleteRangeRequest,
  encodeHashKVRequest,
  encodePutRequest,
  encodeRangeRequest,
  newCompactionRequest,
  newDeleteRangeRequest,
  newHashKVRequest,
  newPutRequest,
  newRangeRequest,
  type RangeRequest,
  type RangeResponse,
} from '../../src/wire/gen/etcdserverpb.js';
import { framed, GrpcConnection } from '../harness/protocols/grpc-call.js';
import { MemberProcess } from '../harness/member-process.js';
import { temporaryFolder } from '../harness/folders.js';
import { OUR_ETCD } from '../harness/oracles.js';
import { limitedLauncher } from '../harness/memory-limit.js';

const MB = 1_000_000;
/** A hash or a compaction reads a database that does not fit in the page cache. */
const CALL_TIMEOUT_MS = 120_000;
const PUT = '/etcdserverpb.KV/Put';

/** A compaction pauses 10 ms and commits after each batch: with etcd's 1,000 that takes longest. */
const FLAGS = ['--compaction-batch-limit=50000'];

function memberOf(t: TestContext, folder: string): MemberProcess {
  const dataDir = join(folder, 'data');
  const member = new MemberProcess({ binary: OUR_ETCD, dataDir, flags: FLAGS });
  t.after(() => member.kill9());
  return member;
}

/** Puts `count` keys (or one key again and again) with values of `valueBytes`. */
async function fill(
  member: MemberProcess,
  options: { readonly count: number; readonly valueBytes: number; readonly isOneKey: boolean },
): Promise<void> {
  const value = new Uint8Array(options.valueBytes).fill(0x76);
  const message = encodePutRequest(newPutRequest({ key: 'k0000000', value }));
  let number = 0;
  const vary = (target: Uint8Array, at: number): void => {
    // The key stands behind its tag and length.
    Buffer.from(target.buffer, target.byteOffset).write(keyOf(number++), at + 2, 'latin1');
  };
  const request: RequestShape = { path: PUT, message, ...(options.isOneKey ? {} : { vary }) };
  const shape = { connections: 20, streams: 10, request, requestsMax: options.count };
  const load = new Load(member.clientPort, shape);
  await load.finished;
  load.close();
}

function keyOf(number: number): string {
  return `k${String(number).padStart(7, '0')}`;
}

class Client {
  private readonly connection: GrpcConnection;

  constructor(t: TestContext, member: MemberProcess) {
    this.connection = new GrpcConnection(member.clientUrl);
    t.after(() => this.connection.close());
  }

  async call(method: string, message: Uint8Array): Promise<Uint8Array> {
    const call = { path: `/etcdserverpb.${method}`, body: framed(message) };
    const answer = await this.connection.call({ ...call, timeoutMs: CALL_TIMEOUT_MS });
    assert.equal(answer.code, 0, `${method}: ${answer.code} ${answer.message}`);
    return answer.messages[0] ?? new Uint8Array(0);
  }

  async range(request: Partial<RangeRequest>): Promise<RangeResponse> {
    const message = encodeRangeRequest(newRangeRequest(request));
    return decodeRangeResponse(await this.call('KV/Range', message));
  }

  async compact(revision: number): Promise<void> {
    const request = newCompactionRequest({ revision, physical: true });
    await this.call('KV/Compact', encodeCompactionRequest(request));
  }

  async hash(): Promise<number> {
    const message = encodeHashKVRequest(newHashKVRequest({}));
    return decodeHashKVResponse(await this.call('Maintenance/HashKV', message)).hash;
  }
}

test('a database of 512 MB is served with 300 MB of memory', async (t) => {
  const folder = temporaryFolder(t, 'big');
  const member = memberOf(t, folder);
  await member.start();
  await fill(member, { count: 130_000, valueBytes: 4000, isOneKey: false });
  await member.stop();
  const { size } = statSync(join(folder, 'data', 'member', 'snap', 'db'));
  assert.ok(size >= 512 * MB, `only ${size} bytes`);

  const limits = { limitBytes: 400 * MB, folder };
  const launcher = limitedLauncher(t, OUR_ETCD, limits);
  if (launcher === undefined) t.diagnostic('no memory cgroup can be made here: no kernel limit');
  else member.useBinary(launcher);
  await member.start();
  const assertSmall = (after: string): void => {
    const usedBytes = memoryBytes(member.pid ?? 0, 'RssAnon');
    t.diagnostic(`${(usedBytes / MB).toFixed(0)} MB after ${after}`);
    assert.ok(usedBytes <= 300 * MB, `${usedBytes} bytes after ${after}`);
  };
  assertSmall('the start');
  const client = new Client(t, member);
  for (let number = 0; number < 130_000; number += 997) {
    const { kvs } = await client.range({ key: keyOf(number) });
    assert.equal(kvs[0]?.value.length, 4000, keyOf(number));
  }
  const page = { key: keyOf(50_000), rangeEnd: 'l', limit: 5000 };
  assert.equal((await client.range(page)).count, 80_000);
  assertSmall('reads');
  await fill(member, { count: 30_000, valueBytes: 4000, isOneKey: false });
  assertSmall('writes');
  const hash = await client.hash();
  assert.notEqual(hash, 0);
  assertSmall('HashKV');
  const { header } = await client.range({ key: 'a' });
  await client.compact(header?.revision ?? 0);
  assertSmall('a compaction');
  assert.equal((await client.range({ key: 'k', rangeEnd: 'l', countOnly: true })).count, 130_000);
});

test('a key with a million revisions', async (t) => {
  const member = memberOf(t, temporaryFolder(t, 'revisions'));
  await member.start();
  await fill(member, { count: 1_000_000, valueBytes: 8, isOneKey: true });
  const client = new Client(t, member);
  const newest = (await client.range({ key: 'k0000000' })).kvs[0];
  assert.equal(newest?.version, 1_000_000);
  const first = newest.createRevision;
  const readAt = async (version: number): Promise<void> => {
    const { kvs } = await client.range({ key: 'k0000000', revision: first + version - 1 });
    assert.equal(kvs[0]?.version, version);
  };
  for (const version of [1, 2, 499_999, 999_999]) await readAt(version);
  await member.kill9();
  await member.start();
  const again = new Client(t, member);
  assert.equal((await again.range({ key: 'k0000000' })).kvs[0]?.version, 1_000_000);
  await again.compact(first + 499_999);
  const old = await again.range({ key: 'k0000000', revision: first + 499_999 });
  assert.equal(old.kvs[0]?.version, 500_000);
});

test('keys of a megabyte', async (t) => {
  const member = memberOf(t, temporaryFolder(t, 'keys'));
  await member.start();
  const client = new Client(t, member);
  const long = 'x'.repeat(MB);
  const keys = Array.from({ length: 40 }, (_, i) => `${long}${String(i).padStart(2, '0')}`);
  for (const key of keys) {
    await client.call('KV/Put', encodePutRequest(newPutRequest({ key, value: Buffer.from('v') })));
  }
  const assertAll = async (reader: Client, count: number): Promise<void> => {
    const request = { key: long, rangeEnd: 'y', keysOnly: true, limit: 3 };
    const { kvs, count: found } = await reader.range(request);
    assert.equal(found, count);
    assert.deepEqual(
      kvs.map((one) => one.key === keys[keys.length - count + kvs.indexOf(one)]),
      [true, true, true],
    );
  };
  await assertAll(client, 40);
  // One by one: a request with two such keys is too large.
  for (const key of keys.slice(0, 20)) {
    await client.call('KV/DeleteRange', encodeDeleteRangeRequest(newDeleteRangeRequest({ key })));
  }
  await assertAll(client, 20);
  await member.kill9();
  await member.start();
  const again = new Client(t, member);
  await assertAll(again, 20);
  await again.compact((await again.range({ key: 'a' })).header?.revision ?? 0);
  await assertAll(again, 20);
  assert.notEqual(await again.hash(), 0);
});
