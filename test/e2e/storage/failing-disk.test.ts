// A disk that fails under a running server: full ones (a file size limit, and a small file system),
// failed writes, syncs and reads of log and database. The member stops before any further answer:
// exit code 1, one line of level fatal that names call, file and errno. What it acknowledged before
// is there after the next start; what it did not may be there or not.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdirSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { WAL_FILL_AHEAD_BYTES, WAL_FILL_BYTES } from '../../../src/base/limits.js';
import { SPARE_NAME } from '../../../src/storage/wal/wal-spare.js';
import {
  encodeCompactionRequest,
  encodePutRequest,
  encodeRangeRequest,
  newCompactionRequest,
  newPutRequest,
  newRangeRequest,
} from '../../../src/wire/gen/etcdserverpb.js';
import { temporaryFolder } from '../../harness/folders.js';
import { assertServes, get, put, startServer } from '../../harness/built-server.js';
import { databasePath, segmentPaths, walDir } from '../../harness/disks/data-directory.js';
import { failCalls, type Fault } from '../../harness/disks/disk-fault.js';
import { assertDocumented } from '../../harness/documented.js';
import { GrpcConnection } from '../../harness/protocols/grpc-call.js';
import type { MemberProcess } from '../../harness/member-process.js';
import { SmallDisk } from '../../harness/disks/small-disk.js';
import { Writers } from '../../harness/writers.js';
import { until } from '../../harness/eventually.js';
import { requireTool } from '../../harness/required-tools.js';

const RANGE = '/etcdserverpb.KV/Range';
const PUT = '/etcdserverpb.KV/Put';
const COMPACT = '/etcdserverpb.KV/Compact';
const DEFRAGMENT = '/etcdserverpb.Maintenance/Defragment';
const ENDS_TIMEOUT_MS = 60_000;

/** Exit 1 and one last line of level fatal that says `words`. */
async function assertStopped(server: MemberProcess, words: RegExp): Promise<void> {
  const exit = await server.ended(ENDS_TIMEOUT_MS);
  assert.deepEqual(exit, { code: 1, signal: null }, server.logText.slice(-2000));
  const lines = server.logText.trimEnd().split('\n');
  const fatal = lines.filter((line) => line.includes('"level":"fatal"'));
  assert.equal(fatal.length, 1, fatal.join('\n'));
  assert.equal(lines.at(-1), fatal[0], lines.slice(-3).join('\n'));
  assert.match((JSON.parse(fatal[0] ?? '{}') as { error: string }).error, words);
  if (words.source.includes('ENOSPC'))
    assert.match(fatal[0], /no space left on device.*member\/replaced-\*/);
}

async function assertNothingLost(server: MemberProcess, writers: Writers): Promise<void> {
  await server.start();
  const connection = new GrpcConnection(server.clientUrl);
  for (const key of writers.acknowledged) {
    assert.notEqual(await get(connection, key), undefined, `${key} was acknowledged`);
  }
  connection.close();
  await assertServes(server, 'the start after the failure');
}

/** Writes until the fault strikes; then everything acknowledged must be there. */
async function writesUntil(
  t: TestContext,
  options: {
    readonly strike: (server: MemberProcess) => Promise<void>;
    readonly words: RegExp;
    readonly valueBytes: number;
  },
): Promise<void> {
  const server = await startServer(t);
  const { valueBytes } = options;
  const writers = new Writers(server.clientUrl, { name: 'w', count: 4, valueBytes });
  await writers.untilAcknowledged(20);
  await options.strike(server);
  await assertStopped(server, options.words);
  await writers.ended();
  await assertNothingLost(server, writers);
}

const PRLIMIT = spawnSync('prlimit', ['--version'], { stdio: 'ignore' }).status === 0;

test('a file that may not grow', { skip: requireTool('prlimit', PRLIMIT) }, (t) =>
  writesUntil(t, {
    valueBytes: 20_000,
    words: /^(write|ftruncate) .*: EFBIG$/,
    strike: async (server) => {
      const args = ['--pid', String(server.pid), '--fsize=4000000:4000000'];
      assert.equal(spawnSync('prlimit', args).status, 0);
    },
  }),
);

interface Row {
  readonly name: string;
  readonly fault: (dataDir: string) => Fault;
  readonly words: RegExp;
}

function logPaths(dataDir: string): string[] {
  return [...segmentPaths(dataDir), join(walDir(dataDir), '0.tmp'), join(walDir(dataDir), '1.tmp')];
}

const FAULTS: readonly Row[] = [
  {
    name: 'a write of the log that fails',
    fault: (dataDir) => ({ calls: 'pwrite64,write', error: 'EIO', paths: logPaths(dataDir) }),
    words: /^write .*\.wal: EIO$/,
  },
  {
    name: 'no space left for the log',
    fault: (dataDir) => ({ calls: 'pwrite64,write', error: 'ENOSPC', paths: logPaths(dataDir) }),
    words: /^write .*\.wal: ENOSPC$/,
  },
  {
    name: 'a write of the database that fails',
    fault: (dataDir) => ({ calls: 'pwrite64,write', error: 'EIO', paths: [databasePath(dataDir)] }),
    words: /^write .*\/db: EIO$/,
  },
  {
    name: 'no space left for the database',
    fault: (dataDir) => ({
      calls: 'pwrite64,write,ftruncate',
      error: 'ENOSPC',
      paths: [databasePath(dataDir)],
    }),
    words: /^(write|ftruncate) .*\/db: ENOSPC$/,
  },
  {
    name: 'a sync of the database that fails',
    fault: (dataDir) => ({
      calls: 'fdatasync,fsync',
      error: 'EIO',
      paths: [databasePath(dataDir)],
    }),
    words: /^fdatasync .*\/db: EIO$/,
  },
];

test('writes and syncs that fail', {
  skip: requireTool('strace'),
  concurrency: 2,
}, async (t) => {
  const one = (subtest: TestContext, row: Row): Promise<void> =>
    writesUntil(subtest, {
      valueBytes: 500,
      words: row.words,
      strike: (server) => failCalls(subtest, server.pid ?? 0, row.fault(server.dataDir)),
    });
  await Promise.all(FAULTS.map((row) => t.test(row.name, (subtest) => one(subtest, row))));
});

/** More than the page cache of 64 MiB holds. */
const BIG_VALUES = 90;
const BIG_VALUE_BYTES = 1_000_000;

test('a read of the database that fails', async (t) => {
  const dataDir = join(temporaryFolder(t, 'read'), 'data');
  const server = await startServer(t, { dataDir });
  const writer = new GrpcConnection(server.clientUrl);
  const value = Buffer.alloc(BIG_VALUE_BYTES, 0x62);
  for (let i = 0; i < BIG_VALUES; i += 1) await put(writer, `big-${i}`, value);
  writer.close();
  await server.stop();
  await server.start();
  truncateSync(databasePath(dataDir), 1_000_000);
  const reader = new GrpcConnection(server.clientUrl);
  const outcomes = await Promise.allSettled(
    Array.from({ length: BIG_VALUES }, (_, i) =>
      reader.unary(RANGE, encodeRangeRequest(newRangeRequest({ key: `big-${i}` }))),
    ),
  );
  reader.close();
  await assertStopped(server, /db|page \d+/);
  // Not one wrong answer: either the value from the cache, or none.
  for (const outcome of outcomes) {
    if (outcome.status === 'rejected' || outcome.value.code === -1) continue;
    assert.equal(outcome.value.code, 0, outcome.value.message);
    assert.ok((outcome.value.messages[0]?.length ?? 0) > BIG_VALUE_BYTES);
  }
});

const MIB = 1_048_576;
/** Refused when it is applied: the log keeps it, the database does not. */
const ONLY_LOGGED = encodePutRequest(
  newPutRequest({ key: 'k', value: Buffer.alloc(100_000, 0x61), lease: 77n }),
);
/** Between two of them: the next segment is laid out while the log grows at a usual pace. */
const PACE_MS = 10;
const LEASE_NOT_FOUND = 5;

/** A server whose data are on a small disk, with some keys; what it logs is elsewhere. */
async function onSmallDisk(t: TestContext, sizeBytes: number) {
  const disk = SmallDisk.mount(t, sizeBytes);
  if (disk === undefined) return undefined;
  const logPath = join(temporaryFolder(t, 'log'), 'log');
  const dataDir = join(disk.path, 'data');
  const server = await startServer(t, { dataDir, logPath });
  return { disk, server };
}

/** Waits until the WAL has taken the space that it reserves after its records, except one piece. */
function untilPreallocated({ dataDir }: MemberProcess, recordBytes: number): Promise<void> {
  const goal = recordBytes + WAL_FILL_AHEAD_BYTES - WAL_FILL_BYTES;
  return until(() => statSync(segmentPaths(dataDir)[0]).blocks * 512 >= goal);
}

test('a full disk: the log goes on in the place of its next segment, then stops', async (t) => {
  const world = await onSmallDisk(t, 48 * MIB);
  if (world === undefined) return;
  const { disk, server } = world;
  const writers = new Writers(server.clientUrl, { name: 'w', count: 4, valueBytes: 500 });
  await writers.untilAcknowledged(20);
  await writers.stop();
  const connection = new GrpcConnection(server.clientUrl);
  const log = async (): Promise<number> => {
    const { code } = await connection.unary(PUT, ONLY_LOGGED).catch(() => ({ code: -1 }));
    return code;
  };
  // The warning can be about the current segment. The disk stays full until the spare is emptied.
  const spare = join(walDir(server.dataDir), SPARE_NAME);
  while (!server.logText.includes('no space to prepare WAL segments') || statSync(spare).size > 0) {
    assert.equal(await log(), LEASE_NOT_FOUND);
    await setTimeout(PACE_MS);
  }
  await assertServes(server, 'no room for the next segment');
  for (let count = 0; count < 20; count++) assert.equal(await log(), LEASE_NOT_FOUND);
  while ((await log()) === LEASE_NOT_FOUND);
  connection.close();
  await assertStopped(server, /^write .*: ENOSPC$/);
  disk.grow(200 * MIB);
  await assertNothingLost(server, writers);
});

test('a full disk: no page for the database', async (t) => {
  const world = await onSmallDisk(t, 48 * MIB);
  if (world === undefined) return;
  const { disk, server } = world;
  // Otherwise the WAL can run out of space before the database does.
  await untilPreallocated(server, 0);
  const writers = new Writers(server.clientUrl, { name: 'w', count: 4, valueBytes: 500 });
  await writers.untilAcknowledged(20);
  disk.fillBut(0);
  await assertStopped(server, /^write .*\/db: ENOSPC$/);
  await writers.ended();
  disk.grow(200 * MIB);
  await assertNothingLost(server, writers);
});

test('a full disk: a defragmentation is refused, and the member serves on', async (t) => {
  const world = await onSmallDisk(t, 80 * MIB);
  if (world === undefined) return;
  const { disk, server } = world;
  const connection = new GrpcConnection(server.clientUrl);
  for (let i = 0; i < 8; i++) await put(connection, `big-${i}`, Buffer.alloc(MIB, 0x62));
  // Uncommitted pages and the WAL's reserve would take what is left. A physical compaction commits.
  const compaction = encodeCompactionRequest(newCompactionRequest({ revision: 2, physical: true }));
  assert.equal((await connection.unary(COMPACT, compaction)).code, 0);
  await untilPreallocated(server, 8 * MIB);
  disk.fillBut(6 * MIB);
  const answer = await connection.unary(DEFRAGMENT, new Uint8Array());
  connection.close();
  assert.match(`${answer.code} ${answer.message}`, /no space left/);
  assert.deepEqual(readdirSync(join(server.dataDir, 'member', 'snap')), ['db']);
  await assertServes(server, 'a refused defragmentation');
});

test('the cases are counted in test/e2e/BAD_INPUT.md', () => {
  assertDocumented(import.meta.url, FAULTS);
});
