// Checks that a restore would succeed: reads every object, compares each base snapshot with the one
// before it, and builds the last state of each range.

import { BackupError } from '../host/object-store.js';
import { compareEnds, Lineage, releaseOf } from '../storage/archive/lineage.js';
import { type Base, rejectionText } from '../storage/archive/names.js';
import type { Anchor } from '../storage/archive/retention.js';
import { type Archive, asProblem, readSegments } from './archive-reader.js';
import { checkBase, type Workspace } from './base-check.js';
import type { History, Moment, Range } from './history.js';
import { continuityError, rebuild, settingsOf } from './replay.js';
import { makesRedundant, selectRange } from './selection.js';

export interface Verification {
  readonly verified: readonly History[];
  readonly problems: readonly string[];
}

/** Warns of the timelines that it skips: those that cannot be read, and that others replace. */
export async function verifyArchive(
  archive: Archive,
  histories: readonly History[],
  workspace: Workspace,
): Promise<Verification> {
  const lineage = new Lineage(histories);
  const verified: History[] = [];
  const problems: string[] = [];
  const soundBases = new Map(histories.map((history): [History, Anchor[]] => [history, []]));
  for (const history of histories.toSorted(compareEnds)) {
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
      problems.push(...(await verifyHistory(archive, history, workspace, soundBases.get(head))));
    }
  }
  try {
    if (problems.length === 0) selectRange(histories, {});
  } catch (error) {
    problems.push(asProblem(error).message);
  }
  return { verified: histories.filter((each) => verified.includes(each)), problems };
}

/** What a restore of the latest state reaches in spite of the problems; undefined if it fails. */
export async function latestRestorable(
  archive: Archive,
  histories: readonly History[],
  { host, path }: Workspace,
): Promise<Moment | undefined> {
  const quiet = { ...archive, warn: () => undefined };
  try {
    const range = selectRange(histories, {});
    const { database, reached } = await rebuild({ host, archive: quiet, range, goal: {} }, path);
    database.abandon();
    return reached;
  } catch (error) {
    if (error instanceof BackupError) return undefined;
    throw error;
  }
}

/** Returns one message for each problem. Adds to `sound`, the history's bases that have passed. */
export async function verifyHistory(
  archive: Archive,
  { timeline, ranges, missing, keyProblem }: History,
  workspace: Workspace,
  sound: Anchor[] = [],
): Promise<string[]> {
  const problems = [...missing];
  // A wrong key would fail every other object too.
  if (keyProblem !== undefined) return [...problems, keyProblem];
  const settings = await settingsOf(archive, timeline, (message) => problems.push(message));
  const verifyBase = async (base: Base): Promise<string | undefined> => {
    if (base.verdict === 'rejected') return rejectionText(base);
    const result = await checkBase(archive, { ...workspace, settings }, base, sound);
    if (result instanceof BackupError) return result.message;
    // If the members have confirmed a base that differs, the earlier one is the damaged one.
    if (result.kind !== 'different' || base.verdict === 'verified') sound.push({ timeline, base });
    return result.kind === 'different' ? result.problem : undefined;
  };
  for (const range of ranges) {
    for (const base of range.bases) {
      const problem = await verifyBase(base);
      if (problem !== undefined) problems.push(problem);
    }
    problems.push(...(await verifySegments(archive, range)));
    if (problems.length === 0) problems.push(...(await verifyEnd(archive, range, workspace)));
  }
  return problems;
}

async function verifySegments(
  archive: Archive,
  { bases, segments, last }: Range,
): Promise<string[]> {
  const problems: string[] = [];
  for await (const [segment, result] of readSegments(archive, segments)) {
    archive.progress(`checked revision ${segment.revision} of ${last.revision}`);
    if (result instanceof BackupError) problems.push(result.message);
    else problems.push(...bases.flatMap((base) => continuityError(base, segment, result) ?? []));
  }
  return problems;
}

async function verifyEnd(
  archive: Archive,
  range: Range,
  { host, path }: Workspace,
): Promise<string[]> {
  const baseName = range.bases.at(-1)?.name;
  const result = await rebuild({ host, archive, range, goal: {}, baseName }, path).catch(asProblem);
  if (result instanceof BackupError) return [result.message];
  result.database.abandon();
  host.disk.removeNow(path);
  return [];
}
