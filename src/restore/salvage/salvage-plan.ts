// Decides what a salvaged snapshot is made of, and what it will lack. It writes only a scratch file.
//
// The database is the source, and the WAL fills its gaps. A replay of a complete WAL replaces it only if
// every difference between the two is proven to be damage to the database. Other differences are reported.

import type { DiskFile } from '../../host/host.js';
import { BackupError } from '../../host/object-store.js';
import { type Damage, LISTED_MAX } from './damage.js';
import type { DirectorySurvey } from './directory-survey.js';
import { KeyHistory } from './key-history.js';
import { align } from './log-alignment.js';
import { patched } from './log-patches.js';
import { type Content, SALVAGED_BUCKETS } from './new-database.js';
import { type Reconciliation, reconcile, wrongRecords } from './reconciliation.js';
import type { RootChoice } from './root-choice.js';
import type { Span } from './surviving-log.js';
import { type Disagreement, keysOfRecords, type Trial, tryReplay } from './trial-replay.js';
import { hasOlderMembers } from './version-differences.js';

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
  /** The database has confirmed the effect of the entries up to this one. */
  readonly confirmedIndex: number;
  readonly gaps: readonly Gap[];
  readonly incompleteBuckets: readonly string[];
  /** A key that was last changed up to this revision may have a lost change. */
  readonly staleRevision: number;
  /** Read from damaged pages. */
  readonly legibleKeys: readonly string[];
  readonly hasUnlocatedDamage: boolean;
  readonly wrong: readonly Damage[];
  /** The database and the WAL disagree on these keys, and neither is proven right. */
  readonly disputedKeys: readonly string[];
  readonly repairs: readonly string[];
  /** Why the content is not proven right. */
  readonly doubts: readonly string[];
}

/** `openScratch` opens a file whose content may be replaced. */
export async function planSalvage(
  directory: DirectorySurvey,
  choice: RootChoice,
  openScratch: () => DiskFile,
): Promise<SalvagePlan> {
  const { log } = directory;
  const { survey } = choice;
  const history = new KeyHistory(survey, { usesOrphans: false });
  const alignment = align(history, log);
  if (survey.index === undefined && history.lastRevision === 1 && log.startsEmpty)
    return planFromLog(directory, choice, undefined);
  const trial = alignment.isLogComplete
    ? await tryReplay(directory, history, alignment.unlogged, openScratch).catch(withoutTrial)
    : undefined;
  if (trial && isReplayBetter(directory, history, trial))
    return planFromLog(directory, choice, trial);
  let result = await reconcile(directory, history, alignment);
  const widened = new KeyHistory(survey, { usesOrphans: result.gaps.length > 0 });
  if (result.gaps.some((gap) => widened.hasOrphansIn(gap)))
    result = await reconcile(directory, widened, align(widened, log));
  return planFromDatabase(directory, choice, result, trial);
}

/** The database may have applied an entry that this version cannot apply. */
function withoutTrial(error: unknown): undefined {
  if (!(error instanceof BackupError) || error.kind !== 'unsound') throw error;
  return undefined;
}

function isReplayBetter(
  { log }: DirectorySurvey,
  { survey, gaps }: KeyHistory,
  trial: Trial,
): boolean {
  const { verification, damage, index } = survey;
  if (verification === 'unlocated' && !trial.hasRejections) return true;
  if (disputesOf(trial, '').length > 0)
    return verification === 'no-checksums' && !hasOlderMembers(log);
  const isDamaged = trial.wrong.length > 0 || gaps.length > 0 || damage.length > 0;
  return isDamaged || trial.index !== index || verification === 'unlocated';
}

function disputesOf(
  { hasSameRevision, disputed, settings }: Disagreement,
  source: string,
): string[] {
  const subjects = settings.slice(0, LISTED_MAX).map((name) => ` on ${name}`);
  if (disputed.length > 0 || !hasSameRevision) subjects.unshift('');
  return subjects.map(
    (subject) => `the database and the WAL disagree${subject}; the snapshot follows ${source}`,
  );
}

function planFromLog(
  directory: DirectorySurvey,
  { lastIndex }: RootChoice,
  trial: Trial | undefined,
): SalvagePlan {
  return {
    source: 'an empty database',
    content: { buckets: new Map(), records: [] },
    indexes: { from: 1, to: lastIndex },
    appliedIndex: 0,
    confirmedIndex: trial?.index ?? 0,
    gaps: [],
    incompleteBuckets: [],
    staleRevision: 0,
    legibleKeys: [],
    hasUnlocatedDamage: false,
    wrong: wrongRecords(directory, trial?.wrong ?? []),
    disputedKeys: keysOfRecords(trial?.disputed ?? [], trial),
    repairs: [],
    doubts: trial ? disputesOf(trial, 'the WAL') : [],
  };
}

function planFromDatabase(
  directory: DirectorySurvey,
  { survey, name, lastIndex }: RootChoice,
  result: Reconciliation,
  trial: Trial | undefined,
): SalvagePlan {
  const { history, patches, anchors, corrected, disputed } = result;
  const { hasSameRevision = true, settings = [] } = trial ?? {};
  const differing = [...(trial?.disputed ?? []), ...disputed];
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
    confirmedIndex: 0,
    gaps,
    incompleteBuckets: SALVAGED_BUCKETS.filter((bucket) => survey.incompleteBuckets.has(bucket)),
    staleRevision: Math.max(isCompacted ? 0 : revision, revived),
    legibleKeys: survey.damage.flatMap(({ keys }) => keys),
    hasUnlocatedDamage: survey.verification === 'unlocated',
    wrong: wrongRecords(directory, corrected),
    disputedKeys: keysOfRecords(differing, trial),
    repairs: repairsOf(result),
    doubts: [
      ...disputesOf({ hasSameRevision, disputed: differing, settings }, 'the database'),
      ...doubtsOf(result, trial),
    ],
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

function doubtsOf({ history, patches }: Reconciliation, trial: Trial | undefined): string[] {
  const open = patches.find(({ to }) => !Number.isFinite(to));
  return [
    history.survey.verification === 'no-checksums' && !trial && NO_CHECKSUMS,
    history.orphanRevision > 0 &&
      `some records up to revision ${history.orphanRevision} come from unreferenced pages`,
    open !== undefined && `no later record confirms the revisions rebuilt from ${open.from} on`,
  ].filter((doubt) => doubt !== false);
}
