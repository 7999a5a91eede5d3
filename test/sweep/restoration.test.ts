// Every stop and every failure on the way from a snapshot to a data directory.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RestorationSweep } from './restoration-sweep.js';

for (const walDir of [undefined, '/log']) {
  const kind = walDir === undefined ? 'with its log inside' : 'with a log outside';
  test(`a restoration ${kind} is all or nothing`, () => {
    const sweep = new RestorationSweep(walDir);
    const { again, complete } = sweep.sweepStops();
    const faults = sweep.sweepFaults('EIO') + sweep.sweepFaults('ENOSPC');
    console.log(`${again} stops restored again, ${complete} complete, ${faults} failures`);
    assert.ok(again > 100 && complete > 0 && faults > 50);
  });
}

test('a snapshot of a database that has lost something is refused, with a raised revision too', () => {
  const refusal = new RestorationSweep(undefined, 20).refusal();
  assert.equal(refusal, 'the database is corrupt: changes of revision 20 are missing');
});

test('a snapshot that is cut or altered anywhere is refused', () => {
  const sweep = new RestorationSweep(undefined);
  const { snapshot } = sweep;
  const words = /^(expected sha256 \[|snapshot missing hash but|seek .*: invalid argument$)/;
  let count = 0;
  const assertRefused = (bytes: Uint8Array, where: string): void => {
    assert.match(sweep.refusal(bytes) ?? 'it is restored', words, where);
    count++;
  };
  // At sectors and where a checksum would end behind them, and anywhere between.
  for (let at = 0; at < snapshot.length; at += 512) {
    for (const more of [0, 32, 1 + (at % 509)]) {
      const end = Math.min(at + more, snapshot.length - 1);
      assertRefused(snapshot.subarray(0, end), `cut at ${end}`);
    }
  }
  for (let at = 0; at < snapshot.length; at += at < snapshot.length - 64 ? 311 : 1) {
    const altered = snapshot.slice();
    altered[at] = (altered[at] ?? 0) ^ (1 << (at % 8));
    assertRefused(altered, `altered at ${at}`);
  }
  console.log(`${count} damaged snapshots refused`);
});
