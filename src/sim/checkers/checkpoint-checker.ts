// A boot that used an index checkpoint must know exactly what a pass over the whole database finds:
// the same free pages, and the same answer for every key at every readable revision.

import { fail } from '../../base/assert.js';
import { createPrng } from '../../host/prng.js';
import type { KeyIndex } from '../../mvcc/index/key-index.js';
import { Restore } from '../../mvcc/restore.js';
import type { Booted } from '../../server/boot/boot.js';
import { readStamp } from '../../storage/backend/checkpoint-stamp.js';
import { readMeta } from '../../storage/bolt/meta.js';
import { firstPageMissing } from '../../storage/bolt/reached-pages.js';
import { type ElementVisitor, Walk } from '../../storage/bolt/walk.js';
import { compactionRevision } from '../../storage/schema.js';
import { violation } from '../violation.js';
import { SimDisk } from '../world/sim-disk.js';
import type { SimDrive } from '../world/sim-drive.js';

export function checkCheckpoint(drive: SimDrive, booted: Booted): void {
  if (booted.resumed === undefined) return;
  const { paths, backend, records } = booted;
  const later = (): never => fail('a check at rest waits for nothing');
  const disk = new SimDisk({ drive, prng: createPrng(0), later });
  const file = disk.open(paths.dbPath, { mode: 'read' });
  const rebuilt = new Restore(1);
  const visitor: ElementVisitor = (...element) => rebuilt.addElement(...element);
  const walk = new Walk({ ...readMeta(file, 4096), file, visitors: new Map([['key', visitor]]) });
  walk.advance(() => false);
  rebuilt.finish();
  records.finish();
  const stamp = readStamp(disk, paths.indexDir, file);
  if (typeof stamp === 'string') violation(`checkpoint: it was used although ${stamp}`);
  const page =
    firstPageMissing(walk.reached, stamp.reached) ?? firstPageMissing(stamp.reached, walk.reached);
  if (page !== undefined) violation(`checkpoint: the page map is wrong about page ${page}`);
  const scheduled = compactionRevision(backend, 'scheduledCompactRev') ?? 0;
  const isCompacted = scheduled === (compactionRevision(backend, 'finishedCompactRev') ?? 0);
  const [found, expected] = [records, rebuilt].map(({ index, newestMain }) => [
    `revision ${Math.max(newestMain, scheduled)}, ${index.tree.liveCount()} live keys`,
    // The records that an interrupted compaction has yet to delete are in the rebuilt index only.
    isCompacted ? `${index.keysCount()} keys` : '',
    ...describeKeys(index, scheduled),
  ]);
  const at = [...expected, undefined].findIndex((line, i) => line !== found[i]);
  if (at >= 0) violation(`checkpoint: the index has "${found[at]}", not "${expected[at]}"`);
}

/** A line for each key that can be read at `oldest` or later, sorted. */
export function describeKeys(index: KeyIndex, oldest: number): string[] {
  const lines: string[] = [];
  for (let id = 1; id < index.recordsEnd(); id++) {
    if (!index.isKey(id)) continue;
    const changes: string[] = [];
    for (let revision = Number.MAX_SAFE_INTEGER; revision >= oldest; ) {
      const isLive = index.get(id, revision);
      const { foundMain, foundSub, foundCreated, foundVersion } = index;
      if (isLive) changes.push(`${foundMain}.${foundSub} of ${foundCreated} v${foundVersion}`);
      else if (foundMain > oldest) changes.push(`${foundMain}.${foundSub} deleted`);
      revision = foundMain - 1;
    }
    if (changes.length === 0) continue;
    const key = index.key(id);
    const sizeBytes = index.isLive(id) ? index.storedBytes(id, Number.MAX_SAFE_INTEGER) : 0;
    const facts = `lease ${index.leased.leaseOf(id)}, ${sizeBytes} B, ${index.find(key) === id}`;
    lines.push(`${key}: ${facts}, ${changes.join(', ')}`);
  }
  return lines.sort();
}
