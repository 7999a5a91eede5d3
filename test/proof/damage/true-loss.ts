// Compares a salvaged database with the undamaged one, and the difference with the report.
// Both are read with the server's backend, which shares no tree walk with salvage.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { latin1 } from '../../../src/base/bytes.js';
import { silentLogger as logger } from '../../../src/base/log.js';
import { newHost } from '../../../src/cli/etcdutl/database-file.js';
import { openBackend } from '../../../src/storage/backend/backend-open.js';
import { compactionRevision } from '../../../src/storage/schema.js';
import { decodeKeyValue } from '../../../src/wire/gen/mvccpb.js';
import { ROOT } from '../../harness/oracles.js';

export const ETCDUTL = join(ROOT, 'bin', 'etcdutl');

export function run(program, ...args) {
  return new Promise((resolve) =>
    execFile(program, args, (error, stdout, stderr) =>
      resolve({ code: error ? error.code : 0, stdout, stderr }),
    ),
  );
}

/** `report` is undefined if no snapshot was written. */
export async function runSalvage(dataDir, path, ...flags) {
  const result = await run(ETCDUTL, 'salvage', `--data-dir=${dataDir}`, '-w=json', path, ...flags);
  if (result.code === 1) return result;
  const report = JSON.parse(result.stdout, (name, value) =>
    name === 'key' || name === 'rangeEnd' ? atob(value) : (value ?? Number.POSITIVE_INFINITY),
  );
  assert.equal(result.code, { complete: 0, incomplete: 2, unverified: 3 }[report.result]);
  return { ...result, report };
}

export function contentOf(path) {
  const host = newHost();
  const options = {
    path,
    logger,
    file: host.disk.open(path, { mode: 'read' }),
    cacheBytes: 2 ** 20,
  };
  return new Promise((resolve, onFatal) =>
    openBackend(host, { ...options, onFatal }, {}, (refusal, backend) => {
      if (refusal) onFatal(new Error(refusal.message));
      else resolve(read(backend));
      backend?.abandon();
    }),
  );
}

function read(backend) {
  const compacted = compactionRevision(backend, 'scheduledCompactRev') ?? 0;
  const [keys, history, buckets] = [new Map(), [], {}];
  backend.scanRevisions({ main: 0, sub: 0 }, undefined, (main, sub, isTombstone, bytes) => {
    const record = decodeKeyValue(bytes);
    if (isTombstone) keys.delete(record.key);
    else keys.set(record.key, { ...record, value: latin1(record.value) });
    if (main > compacted) history.push(`${main}.${sub} ${latin1(bytes)}`);
    return true;
  });
  for (const name of ['lease', 'auth', 'authUsers', 'authRoles']) {
    buckets[name] = [];
    backend.scan(name, '', undefined, (key, value) => buckets[name].push([key, latin1(value)]) > 0);
  }
  return { keys, history, buckets };
}

/** Every difference must be one that the report announces. Returns the keys that differ. */
export function assertReportCovers(report, salvaged, truth) {
  assert.equal(report.keyCount, salvaged.keys.size);
  if (report.result !== 'incomplete') assert.deepEqual(salvaged, truth);
  const lacksEntries = report.missingEntries.length > 0;
  const differing = [...new Set([...truth.keys.keys(), ...salvaged.keys.keys()])].filter((key) => {
    const [right, found] = [truth.keys.get(key), salvaged.keys.get(key)];
    return right?.value !== found?.value || right?.lease !== found?.lease;
  });
  if (report.hasUnlocatedDamage) return differing;
  for (const key of differing) {
    const [right, found] = [truth.keys.get(key), salvaged.keys.get(key)];
    const isListed = report.keys.some(
      (each) => each.key === key || (key > each.key && key < (each.rangeEnd ?? '')),
    );
    const isInGap = report.missingRevisions.some(
      ({ from, to }) => right?.modRevision >= from && right?.modRevision <= to,
    );
    if (found) assert.ok(isListed, `${key} is stale or undeleted, and not listed`);
    else assert.ok(isListed || isInGap || lacksEntries, `the loss of ${key} is not reported`);
  }
  for (const [name, content] of Object.entries(truth.buckets)) {
    if (!lacksEntries && !report.incompleteBuckets.includes(name))
      assert.deepEqual(salvaged.buckets[name], content, `bucket ${name}`);
  }
  return differing;
}
