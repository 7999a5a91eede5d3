// Decides what a salvaged snapshot is made of, and what it will lack. Nothing here writes.

import type { Damage } from './damage.js';
import type { DirectorySurvey } from './directory-survey.js';
import { KeyHistory } from './key-history.js';
import type { Anchor } from './log-alignment.js';
import { patched } from './log-patches.js';
import { type Content, SALVAGED_BUCKETS } from './new-database.js';
import { type Reconciliation, reconcile } from './reconciliation.js';
import type { RootChoice } from './root-choice.js';
import type { Span } from './surviving-log.js';

export interface Gap extends Span {
  /** The entries that may have written these revisions. */
  readonly indexes: Span;
}

export interface SalvagePlan {
  readonly source: string;
  readonly content: Content;
  /** The entries to apply to the content. */
  readonly indexes: Span;
  /** The buckets other than `key` have applied the entries up to this one. */
  readonly appliedIndex: number;
  /** Where the database was, if the WAL is replayed instead. */
  readonly expected?: Anchor | undefined;
  readonly gaps: readonly Gap[];
  readonly incompleteBuckets: readonly string[];
  /** A key that was last changed up to this revision may have a lost change. */
  readonly staleRevision: number;
  /** Read from damaged pages. */
  readonly legibleKeys: readonly string[];
  readonly hasUnlocatedDamage: boolean;
  readonly wrong: readonly Damage[];
  readonly repairs: readonly string[];
  /** Why the content is not proven right. */
  readonly doubts: readonly string[];
}

const NO_LOSS = {
  gaps: [],
  incompleteBuckets: [],
  staleRevision: 0,
  legibleKeys: [],
  hasUnlocatedDamage: false,
  repairs: [],
  doubts: [],
};

export async function planSalvage(
  directory: DirectorySurvey,
  choice: RootChoice,
): Promise<SalvagePlan> {
  const { survey, lastIndex } = choice;
  let result = await reconcile(directory, new KeyHistory(survey, { usesOrphans: false }));
  const isSound = survey.verification === 'intact' && survey.damage.length === 0;
  const widened = new KeyHistory(survey, { usesOrphans: result.gaps.length > 0 });
  if (result.gaps.some((gap) => widened.hasOrphansIn(gap)))
    result = await reconcile(directory, widened);
  const hasNothing = survey.index === undefined && result.history.lastRevision === 1;
  const isLogBetter = result.isLogComplete
    ? !isSound || result.history.gaps.length > 0
    : hasNothing && directory.log.startsEmpty;
  if (!isLogBetter) return planFromDatabase(choice, result);
  return {
    ...NO_LOSS,
    source: 'an empty database',
    content: { buckets: new Map(), records: [] },
    indexes: { from: 1, to: lastIndex },
    appliedIndex: 0,
    expected: endOf(result.history),
    wrong: result.wrong,
  };
}

function endOf({ survey, gaps, lastRevision }: KeyHistory): Anchor | undefined {
  const { index, verification, compactRevision } = survey;
  const revision = Math.max(lastRevision, compactRevision, gaps.at(-1)?.to ?? 0);
  if (index === undefined || verification === 'unlocated' || !Number.isFinite(revision)) return;
  return { index, revision };
}

function planFromDatabase(choice: RootChoice, result: Reconciliation): SalvagePlan {
  const { survey, name, lastIndex } = choice;
  const { history, patches, anchors, wrong } = result;
  const appliedIndex = survey.index ?? 0;
  const gaps = result.gaps.map(({ from, to }) => {
    const first = anchors.findLast(({ revision }) => revision < from)?.index ?? 0;
    const last = anchors.find(({ revision }) => revision > to)?.index ?? appliedIndex + 1;
    return { from, to, indexes: { from: first + 1, to: last - 1 } };
  });
  const lastGap = gaps.at(-1);
  const revision = Math.min(lastGap?.to ?? 0, history.lastRevision);
  // A finished compaction leaves one record of each key, so losing it uncovers no older one.
  const isCompacted = (lastGap?.to ?? 0) <= (survey.counter('finishedCompactRev') ?? 0);
  const revived = gaps.length > 0 ? history.orphanRevision : 0;
  const isEndLost = lastGap?.to === Number.POSITIVE_INFINITY || survey.index === undefined;
  const from = (isEndLost ? (anchors.at(-1)?.index ?? 0) : appliedIndex) + 1;
  const isMetaLost = survey.incompleteBuckets.has('meta');
  return {
    source: name,
    content: {
      buckets: survey.buckets,
      records: patched(history.records('copying'), patches),
      compaction: {
        key: 'scheduledCompactRev',
        revision: isMetaLost ? history.lastRevision : revision,
      },
    },
    indexes: { from, to: lastIndex },
    appliedIndex,
    gaps,
    incompleteBuckets: SALVAGED_BUCKETS.filter((bucket) => survey.incompleteBuckets.has(bucket)),
    staleRevision: Math.max(isCompacted ? 0 : revision, revived),
    legibleKeys: survey.damage.flatMap(({ keys }) => keys),
    hasUnlocatedDamage: survey.verification === 'unlocated',
    wrong,
    repairs: repairsOf(result),
    doubts: doubtsOf(result),
  };
}

function repairsOf({ history, patches }: Reconciliation): string[] {
  const pages = [...history.survey.root.source.corrected.keys()];
  return [
    ...pages.map((page) => `corrected a flipped bit in page ${page}`),
    ...patches.map(
      ({ from, records }) => `rebuilt revisions ${from} to ${records.at(-1)?.main} from the WAL`,
    ),
  ];
}

export const NO_CHECKSUMS =
  'the database has no checksums, so its values cannot be verified except against the WAL';

function doubtsOf({ history, patches }: Reconciliation): string[] {
  const open = patches.find(({ to }) => !Number.isFinite(to));
  return [
    history.survey.verification === 'no-checksums' && NO_CHECKSUMS,
    history.orphanRevision > 0 &&
      `some records up to revision ${history.orphanRevision} come from unreferenced pages`,
    open !== undefined && `no later record confirms the revisions rebuilt from ${open.from} on`,
  ].filter((doubt) => doubt !== false);
}
