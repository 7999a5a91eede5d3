// Downloads and checks every object that a restore of a timeline can need.

import { BackupError } from '../host/object-store.js';
import { type Archive, asProblem, readBase, readSegments, readStart } from './archive-reader.js';
import type { History } from './history.js';
import { continuityError } from './replay.js';

/** Returns one message for each problem. */
export async function verifyHistory(archive: Archive, history: History): Promise<string[]> {
  const problems = [...history.missing];
  const start = await readStart(archive, history.timeline).catch(asProblem);
  // A wrong key would fail every other object too.
  if (start instanceof BackupError) return [...problems, start.message];
  for (const { bases, segments, last } of history.ranges) {
    for (const base of bases) {
      const result = await readBase(archive, base, () => undefined).catch(asProblem);
      if (result instanceof BackupError) problems.push(result.message);
    }
    for await (const [segment, result] of readSegments(archive, segments)) {
      archive.progress(`checked revision ${segment.revision} of ${last.revision}`);
      if (result instanceof BackupError) problems.push(result.message);
      else {
        problems.push(
          ...bases.flatMap((base) => continuityError(start.sealing, base, segment, result) ?? []),
        );
      }
    }
  }
  return problems;
}
