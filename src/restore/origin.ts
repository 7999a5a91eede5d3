// Records in a restored data directory which history it comes from, and where that history ended.

import { assert } from '../base/assert.js';
import type { Disk } from '../host/host.js';
import { writeAncestry, writeOrigins } from '../storage/archive/ancestry-file.js';
import { Lineage } from '../storage/archive/lineage.js';
import type { History, Range } from './history.js';

export function recordOrigin(
  disk: Disk,
  memberDir: string,
  histories: readonly History[],
  range: Range,
): void {
  const restored = histories.find(({ timeline }) => timeline.id === range.timeline.id);
  assert(restored !== undefined, 'a range belongs to a history');
  const { timeline, tip } = new Lineage(histories).headOf(restored);
  const { index, mark, revision, timeMs } = tip;
  const source = { timelineId: timeline.id, tip: { index, mark, revision, timeMs } };
  writeOrigins(disk, memberDir, [range.timeline.clusterId]);
  writeAncestry(disk, memberDir, { found: {}, uploaded: [], source });
}
