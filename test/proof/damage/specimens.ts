// Data directories of stopped members, made by real processes, for tests to damage copies of.

import assert from 'node:assert/strict';
import { cpSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { once } from 'node:events';
import http from 'node:http';
import { json } from 'node:stream/consumers';
import { join } from 'node:path';
import { createPrng } from '../../../src/host/prng.js';
import { parseSegmentName } from '../../../src/storage/wal/wal-segments.js';
import { foundersIn } from '../../harness/cluster-processes.js';
import { pagesEndBytes } from '../../harness/disks/bolt-bytes.js';
import { databasePath, replay, segmentPaths } from '../../harness/disks/data-directory.js';
import { temporaryFolder } from '../../harness/folders.js';
import { ROOT } from '../../harness/oracles.js';
import { contentOf } from './true-loss.js';

/** Commits follow the count of changes, so that a seed meets nearly the same pages in each run. */
const FLAGS = ['--snapshot-count=100', '--backend-batch-limit=25', '--backend-batch-interval=1h'];

/** The built server with WAL segments of 32 KiB, for which there is no flag. It caches compiled code. */
function smallSegmentsLauncher(folder) {
  const bundle = join(ROOT, 'dist/bin/etcd.cjs');
  const constant = 'WAL_SEGMENT_BYTES = 64e6';
  assert.ok(readFileSync(bundle, 'utf8').includes(constant));
  const path = join(folder, 'etcd.cjs');
  writeFileSync(
    path,
    `const [fs, path, cache] = [require('node:fs'), ${JSON.stringify(bundle)}, __filename + '.cache'];
     const { wrap, createRequire } = require('node:module');
     const text = fs.readFileSync(path, 'utf8').replace('${constant}', 'WAL_SEGMENT_BYTES = 32768');
     const cachedData = fs.existsSync(cache) ? fs.readFileSync(cache) : undefined;
     const script = new (require('node:vm').Script)(wrap(text), { filename: path, cachedData });
     if (!cachedData) process.once('SIGTERM', () => fs.writeFileSync(cache, script.createCachedData()));
     script.runInThisContext()(exports, createRequire(path), module, path, path + '/..');`,
  );
  return path;
}

export async function call(member, route, request) {
  const body = JSON.stringify(request, (name, value) =>
    ['key', 'value', 'range_end'].includes(name) ? btoa(value) : value,
  );
  const sent = http.request(`${member.clientUrl}/v3/${route}`, { method: 'POST', agent: false });
  const [response] = await once(sent.end(body), 'response');
  const result = await json(response);
  assert.equal(response.statusCode, 200, JSON.stringify(result));
  return result;
}

export async function served(member) {
  const { kvs, header } = await call(member, 'kv/range', { key: '\0', range_end: '\0' });
  const { hash } = await call(member, 'maintenance/hashkv', {});
  const { leases = [] } = await call(member, 'lease/leases', {});
  return { kvs, hash, revision: header.revision, leases: leases.map(({ ID }) => ID).sort() };
}

/** Write `i` has values that start with `<i>`. Every tenth is the only put of the key `once-i`. */
async function write(member, from, to) {
  for (let i = from; i < to; i++) {
    const random = createPrng(i);
    const key = () => `key-${random.between(10, 69)}`;
    const value = `<${i}>`.padEnd(i % 47 === 1 ? 9000 : random.between(100, 600), `${i}.`);
    const lease = 1 + Math.floor(i / 50);
    if (i % 50 === 0) await call(member, 'lease/grant', { ID: lease, TTL: 100_000 });
    if (i % 100 === 75) await call(member, 'lease/revoke', { ID: lease - 1 });
    if (i === 276) await call(member, 'kv/deleterange', { key: 'once-10' });
    const own = key();
    const txn = {
      compare: [{ key: own, target: 'VERSION', result: 'GREATER', version: 1 }],
      success: [{ request_put: { key: own, value } }, { request_put: { key: `txn-${i}`, value } }],
      failure: i % 20 === 3 ? [] : [{ request_delete_range: { key: key() } }],
    };
    if (i % 10 === 0) await call(member, 'kv/put', { key: `once-${i}`, value });
    else if (i % 10 === 3) await call(member, 'kv/txn', txn);
    else if (i % 30 === 5)
      await call(member, 'kv/deleterange', { key: own, range_end: `${own.slice(0, -1)}~` });
    else if (i % 10 === 5) await call(member, 'kv/deleterange', { key: own });
    else await call(member, 'kv/put', { key: own, value, lease: i % 10 === 7 ? lease : 0 });
  }
}

/**
 * 300 writes. `isPurged` removes the segments of about the first 100, as --max-wals would. `earlier` is a
 * copy of the first member's directory after 240 of them.
 */
export async function makeSpecimen(t, options = {}) {
  const { size = 1, isPurged, compactRevision, binary, finish } = options;
  const folder = temporaryFolder(t, 'specimen');
  const cluster = await foundersIn(folder, {
    binaries: Array(size).fill(binary ?? process.execPath),
    leadingArgs: binary ? [] : [smallSegmentsLauncher(folder)],
    flags: binary ? [] : [...FLAGS, '--max-wals=0'],
  });
  t.after(() => cluster.kill9());
  const [member] = cluster.members;
  await cluster.start();
  await member.untilStorageVersion();
  await write(member, 0, 240);
  await member.stop();
  const earlier = keep(member, 'earlier');
  await member.start();
  if (compactRevision)
    await call(member, 'kv/compaction', { revision: compactRevision, physical: true });
  await write(member, 240, 300);
  const expected = await served(member);
  await finish?.(member);
  await member.stop();
  await cluster.kill9();
  const [dataDir] = cluster.members.map((each) => keep(each, 'kept'));
  if (isPurged) purge(dataDir);
  const truth = await contentOf(databasePath(dataDir));
  return { cluster, member, dataDir, earlier, expected, truth };
}

/** Without most of the preallocated space, a copy takes milliseconds. */
function keep({ dataDir }, suffix) {
  const copy = `${dataDir}.${suffix}`;
  cpSync(dataDir, copy, { recursive: true, filter: (path) => !/\d\.tmp$/.test(path) });
  truncateSync(databasePath(copy), pagesEndBytes(readFileSync(databasePath(copy))));
  const blocks = Math.ceil(replay(copy).end.positionBytes / 4096) + 1;
  truncateSync(segmentPaths(copy).at(-1), Math.max(32_768, blocks * 4096));
  return copy;
}

function purge(dataDir) {
  const paths = segmentPaths(dataDir);
  const count = paths.findIndex((path) => parseSegmentName(path.slice(-37)).index > 90);
  assert.ok(count > 0);
  for (const path of paths.slice(0, count)) rmSync(path);
}

/** Gives the members their undamaged directories again, and empty logs. */
export async function reset({ cluster }) {
  await cluster.kill9();
  for (const { dataDir, logPath } of cluster.members) {
    for (const path of [dataDir, logPath]) rmSync(path, { recursive: true, force: true });
    cpSync(`${dataDir}.kept`, dataDir, { recursive: true });
  }
}
