// What a starting member changes on its disk for each finding, and in which order.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PATHS, recordDiskCalls, ScriptedPeers } from '../../../test/doubles/scripted-peers.js';
import { heal } from './healing.js';

const RECEIVED = `${PATHS.snapDir}/0000000000000009.snap.db`;
const VERDICT = `${PATHS.memberDir}/start-refused`;
const SEGMENT = `${PATHS.walDir}/0000000000000000-0000000000000000.wal`;

test('each finding changes only its own file, durably', () => {
  for (const [kind, database, verdict, steps] of [
    ['outdated-database', 'old', 'damaged', []],
    [
      'stale-verdict',
      'old',
      undefined,
      [`removeNow ${VERDICT}`, `syncDirectoryNow ${PATHS.memberDir}`],
    ],
    [
      'received-database',
      'new',
      'damaged',
      [
        `syncDirectoryNow ${PATHS.walDir}`,
        `renameNow ${RECEIVED} ${PATHS.dbPath}`,
        `syncDirectoryNow ${PATHS.snapDir}`,
      ],
    ],
  ]) {
    const world = new ScriptedPeers();
    const files = {
      [PATHS.dbPath]: 'old',
      [RECEIVED]: 'new',
      [VERDICT]: 'damaged',
      [SEGMENT]: 'log',
    };
    for (const [path, text] of Object.entries(files)) world.write(path, text);
    const calls = recordDiskCalls(world.disk);
    const replay = {
      directory: PATHS.walDir,
      segments: [{ name: SEGMENT.split('/').at(-1) }],
      snapshot: { index: 9 },
    };
    heal(world.ports, { kind, file: RECEIVED, evidence: '' }, replay);
    assert.deepEqual(
      [world.read(PATHS.dbPath), world.read(VERDICT), calls],
      [database, verdict, steps],
      kind,
    );
    assert.equal(world.lines.length, kind === 'received-database' ? 0 : 1, kind);
  }
});
