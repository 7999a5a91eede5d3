// What a crash leaves behind, and etcd mends: the end of a log that was being written, or a log
// without its database. The start cuts or rebuilds, says so, serves, and every acknowledged write
// is there. A torn tail is kept beside the log as `.broken`.

import assert from 'node:assert/strict';
import { existsSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { assertServes, get, startServer } from '../../harness/built-server.js';
import {
  appendEntries,
  copyOf,
  databasePath,
  editFile,
  makeTemplate,
  replay,
  segmentPaths,
} from '../../harness/disks/data-directory.js';
import { assertDocumented } from '../../harness/documented.js';
import { GrpcConnection } from '../../harness/protocols/grpc-call.js';
import { putEntry } from '../../harness/disks/log-entries.js';

interface Torn {
  readonly name: string;
  readonly damage: (dataDir: string) => void;
  /** A copy of the segment is kept. */
  readonly broken: boolean;
  /** The entry that was being written is there. */
  readonly keepsLast: boolean;
}

function lastSegment(dataDir: string): string {
  return segmentPaths(dataDir).at(-1) ?? '';
}

/** Each row begins with one entry `last` behind the template's, a record of 2,000 bytes. */
const ROWS: readonly Torn[] = [
  {
    name: 'the file ends inside the last record',
    damage: (dataDir) =>
      truncateSync(lastSegment(dataDir), replay(dataDir).end.positionBytes - 1000),
    broken: true,
    keepsLast: false,
  },
  {
    name: 'a sector of the last record never arrived',
    damage: (dataDir) =>
      editFile(lastSegment(dataDir), (log) => {
        const end = replay(dataDir).end.positionBytes;
        const sector = Math.floor((end - 1200) / 512) * 512;
        log.fill(0, sector, sector + 512);
        return log.fill(0, end - 60);
      }),
    broken: true,
    keepsLast: false,
  },
  {
    name: 'a length field that leads out of the file, and nothing behind it',
    damage: (dataDir) =>
      editFile(lastSegment(dataDir), (log) => {
        const end = replay(dataDir).end.positionBytes;
        const frame = Buffer.alloc(16);
        frame.writeUIntLE(0xff_ffff_ffff, 0, 6);
        frame[7] = 0x81;
        return Buffer.concat([log.subarray(0, end), frame]);
      }),
    broken: true,
    keepsLast: true,
  },
  {
    name: 'junk behind the end',
    damage: (dataDir) =>
      editFile(lastSegment(dataDir), (log) => {
        const end = replay(dataDir).end.positionBytes;
        return Buffer.concat([log.subarray(0, end), Buffer.alloc(64), Buffer.alloc(3000, 0x6a)]);
      }),
    broken: false,
    keepsLast: true,
  },
  {
    name: 'the database is gone, the log is whole',
    damage: (dataDir) => rmSync(databasePath(dataDir)),
    broken: false,
    keepsLast: true,
  },
  {
    name: 'the database was never written',
    damage: (dataDir) => truncateSync(databasePath(dataDir), 0),
    broken: false,
    keepsLast: true,
  },
];

async function mended(t: TestContext, template: string, row: Torn): Promise<void> {
  const dataDir = copyOf(t, template);
  await appendEntries(dataDir, (place) => [
    putEntry({ ...place, key: 'last', value: 'v'.repeat(2000) }),
  ]);
  row.damage(dataDir);
  const segment = lastSegment(dataDir);
  const server = await startServer(t, { dataDir });
  const connection = new GrpcConnection(server.clientUrl);
  assert.equal(await get(connection, 'key-99'), 'v'.repeat(349), row.name);
  const last = await get(connection, 'last');
  assert.equal(last !== undefined, row.keepsLast, row.name);
  connection.close();
  await assertServes(server, row.name);
  assert.equal(existsSync(`${segment}.broken`), row.broken, row.name);
  if (row.broken) assert.match(server.logText, /"msg":"repaired WAL"/);
  if (!row.broken) return;
  // What was mended stays mended.
  await server.kill9();
  await server.start();
  await assertServes(server, `${row.name}, started again`);
}

test('torn ends are mended, and the server serves', { concurrency: 2 }, async (t) => {
  const template = await makeTemplate(t);
  await Promise.all(ROWS.map((row) => t.test(row.name, (one) => mended(one, template, row))));
});

test('orphans of earlier runs are removed by a start that goes on', async (t) => {
  const dataDir = copyOf(t, await makeTemplate(t));
  const snap = join(dataDir, 'member', 'snap');
  for (const name of ['tmp4711', 'db.tmp.4711']) writeFileSync(join(snap, name), 'half');
  const server = await startServer(t, { dataDir });
  for (const name of ['tmp4711', 'db.tmp.4711']) assert.ok(!existsSync(join(snap, name)), name);
  await assertServes(server, 'orphans');
});

test('the cases are counted in test/e2e/BAD_INPUT.md', () => {
  assertDocumented(import.meta.url, ROWS);
});
