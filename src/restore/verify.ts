// Downloads and checks every object that a restore can need.

import { BackupError } from '../host/object-store.js';
import { Lineage, releaseOf } from '../storage/archive/lineage.js';
import { type Archive, asProblem, readBase, readSegments, readStart } from './archive-reader.js';
import type { History } from './history.js';
import { continuityError } from './replay.js';
import { makesRedundant } from './selection.js';

export interface Verification {
  readonly verified: readonly History[];
  readonly problems: readonly string[];
}

/** Warns of the timelines that it skips: those that cannot be read, and that others replace. */
export async function verifyArchive(
  archive: Archive,
  histories: readonly History[],
): Promise<Verification> {
  const lineage = new Lineage(histories);
  const verified: History[] = [];
  const problems: string[] = [];
  for (const history of histories) {
    const head = lineage.headOf(history);
    const isReplaced =
      (histories.length > 1 && releaseOf(head) !== undefined) ||
      (head !== history && head.keyProblem === undefined) ||
      histories.some((other) => makesRedundant(other, history));
    // A timeline can end before its first base is complete.
    const isEmpty = history.ranges.length === 0 && (isReplaced || history !== histories.at(-1));
    const reason = isEmpty ? history.missing[0] : isReplaced && history.keyProblem;
    if (reason) archive.warn(`timeline ${history.timeline.number} is not verified: ${reason}`);
    else {
      verified.push(history);
      problems.push(...(await verifyHistory(archive, history)));
    }
  }
  return { verified, problems };
}

/** Returns one message for each problem. */
export async function verifyHistory(archive: Archive, history: History): Promise<string[]> {
  const problems = [...history.missing];
  // A wrong key would fail every other object too.
  if (history.keyProblem !== undefined) return [...problems, history.keyProblem];
  const settings = await readStart(archive, history.timeline).catch(asProblem);
  if (settings instanceof BackupError) problems.push(settings.message);
  for (const { bases, segments, last } of history.ranges) {
    for (const base of bases) {
      const result = await readBase(archive, base, () => undefined).catch(asProblem);
      if (result instanceof BackupError) problems.push(result.message);
    }
    for await (const [segment, result] of readSegments(archive, segments)) {
      archive.progress(`checked revision ${segment.revision} of ${last.revision}`);
      if (result instanceof BackupError) problems.push(result.message);
      else problems.push(...bases.flatMap((base) => continuityError(base, segment, result) ?? []));
    }
  }
  return problems;
}
