// Chooses the root to salvage from: that of either meta page, of a received snapshot that was not
// installed yet, or as a last resort the newest list of buckets anywhere in the file.

import { readU64BigEndian } from '../../base/bytes.js';
import type { DiskFile } from '../../host/host.js';
import { BUCKET_HEADER_BYTES, EMPTY_INLINE_BYTES } from '../../storage/bolt/page.js';
import { type DirectorySurvey, receivedIndexOf, rootAt, rootsOf } from './directory-survey.js';
import { elementsOf, PageSource } from './page-source.js';
import { type Root, RootSurvey } from './root-survey.js';
import { reaches } from './tree-walk.js';

/** The bytes to hash in the search for flipped bits: 256 pages of 4 KiB. */
const SEARCH_BYTES_MAX = 2 ** 35;
/** A corrected branch may lead to further damage. */
const CORRECTION_ROUNDS_MAX = 4;

export interface RootChoice {
  readonly survey: RootSurvey;
  readonly name: string;
  /** The last entry that any file knows of. */
  readonly lastIndex: number;
}

export function chooseRoot(directory: DirectorySurvey, received: readonly DiskFile[]): RootChoice {
  const { older, log, progress } = directory;
  const newest = withCorrectedBits(directory.newest);
  const receivedIndexes = received.map(({ path }) => receivedIndexOf(path));
  const lastIndex = Math.max(directory.lastIndex, newest.index ?? 0, ...receivedIndexes);
  const costOf = ({ index, verification, damage }: RootSurvey): number[] => [
    Number(index === undefined),
    log
      .missing({ from: (index ?? 0) + 1, to: lastIndex })
      .reduce((count, { from, to }) => count + to - from + 1, 0),
    Number(verification === 'unlocated'),
    damage.length,
    Number(verification !== 'intact'),
  ];
  let best = { survey: newest, name: 'the database', lastIndex };
  const consider = (root: Root | undefined, name: string): void => {
    const cost = costOf(best.survey);
    if (
      root === undefined ||
      !cost.slice(0, root.digest === undefined ? -1 : undefined).some(Boolean)
    )
      return;
    const survey = new RootSurvey(root);
    const differences = costOf(survey).map((part, i) => part - cost[i]);
    if ((differences.find(Boolean) ?? 0) < 0) best = { survey, name, lastIndex };
  };
  const hasSameDamage =
    older !== undefined &&
    newest.verification === 'located' &&
    newest.damage.every((place) => reaches(older.source, older.page, place));
  if (!hasSameDamage) consider(older, 'the previous commit of the database');
  for (const file of received)
    consider(rootsOf(new PageSource(file, progress), undefined).at(0), file.path);
  if (best.survey.index === undefined) {
    // A restore restarts the indexes, and leaves the roots of the old cluster in free pages.
    const isEndKnown = log.openEnd === undefined || directory.hasLogWitness;
    const indexMax = isEndKnown && !log.startsEmpty ? lastIndex : Infinity;
    const { source } = newest.root;
    const root = findRoot(source, indexMax) ?? findRoot(source, Infinity);
    consider(root, 'an unreferenced root of the database');
  }
  return best;
}

/** Corrections stay only if the checksum file is believed afterwards. */
function withCorrectedBits(original: RootSurvey): RootSurvey {
  const { source, checksums } = original.root;
  if (checksums === undefined) return original;
  const pagesMax = SEARCH_BYTES_MAX / (8 * source.pageSizeBytes ** 2);
  const tried = new Set<number>();
  let survey = original;
  for (let round = 0; round < CORRECTION_ROUNDS_MAX && survey.verification !== 'intact'; round++) {
    const earlierCount = source.corrected.size;
    for (const page of survey.differing) {
      if (tried.size >= pagesMax || tried.has(page) || !checksums[page]) continue;
      source.progress('searching for flipped bits', tried.add(page).size, pagesMax);
      source.correctBit(page, checksums[page]);
    }
    if (source.corrected.size === earlierCount) break;
    survey = new RootSurvey(original.root);
  }
  if (survey.verification !== 'unlocated') return survey;
  source.corrected.clear();
  return original;
}

function findRoot(source: PageSource, indexMax: number): Root | undefined {
  let best: { page: number; index: number } | undefined;
  for (const { page, elements } of source.leaves(() => true)) {
    const meta = elements.find(({ key, isBucket }) => isBucket && key === 'meta')?.value;
    if (meta === undefined || meta.length < EMPTY_INLINE_BYTES) continue;
    const settings = elementsOf(meta.subarray(BUCKET_HEADER_BYTES));
    const stored = settings.find(({ key }) => key === 'consistent_index')?.value;
    const index = stored?.length === 8 ? readU64BigEndian(stored, 0) : 0;
    if (index > (best?.index ?? 0) && index <= indexMax) best = { page, index };
  }
  return best && rootAt(source, best.page);
}
