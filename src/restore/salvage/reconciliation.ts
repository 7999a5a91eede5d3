// Compares the records below a root with the WAL: which are wrong, and which gaps the WAL can fill.

import { type Damage, keyText } from './damage.js';
import type { DirectorySurvey } from './directory-survey.js';
import { KeyHistory } from './key-history.js';
import { type Alignment, align, type Anchor, type KeyAt } from './log-alignment.js';
import { findPatches, type Patch } from './log-patches.js';
import type { Span } from './surviving-log.js';

export interface Reconciliation {
  readonly history: KeyHistory;
  readonly anchors: readonly Anchor[];
  readonly patches: readonly Patch[];
  /** What the patches leave. */
  readonly gaps: readonly Span[];
  /** Records that the WAL proves wrong, and that the patches replace. */
  readonly corrected: readonly KeyAt[];
  /** Records that the WAL contradicts, and that stay. */
  readonly disputed: readonly KeyAt[];
}

/** Checksums excuse no record, because they may have been taken after the damage. */
export async function reconcile(
  { host, log }: DirectorySurvey,
  history: KeyHistory,
  { anchors, unlogged, contradicted }: Alignment,
): Promise<Reconciliation> {
  const patches = await findPatches({ host, history, log, anchors, suspects: unlogged });
  const isPatched = ({ from, to }: Span): boolean =>
    patches.some((patch) => patch.from <= from && to <= patch.to);
  const gaps = history.gaps.filter((gap) => !isPatched(gap));
  const corrected = unlogged.filter(({ main }) => isPatched({ from: main, to: main }));
  const disputed = contradicted.filter((record) => !corrected.includes(record));
  return { history, anchors, patches, gaps, corrected, disputed };
}

export function wrongRecords({ paths }: DirectorySurvey, records: readonly KeyAt[]): Damage[] {
  return records.map(({ main, key }) => ({
    file: paths.dbPath,
    problem: `revision ${main} of key ${keyText(key)} differs from the WAL`,
  }));
}

interface Findings {
  readonly damage: readonly Damage[];
  /** Undefined without a valid meta page. */
  readonly hasChecksums: boolean | undefined;
  /** The part of the damage that a start would not notice, and serve. */
  readonly wrong: readonly Damage[];
}

/** The damage of a survey, and the wrong values that only the WAL can show. */
export async function findDamage(survey: DirectorySurvey): Promise<Findings> {
  const { newest, damage } = survey;
  const { digest } = newest.root;
  const hasChecksums = Number.isNaN(digest) ? undefined : digest !== undefined;
  if (newest.verification === 'intact' || newest.verification === 'located')
    return { damage, hasChecksums, wrong: [] };
  const history = new KeyHistory(newest, { usesOrphans: false });
  const alignment = align(history, survey.log);
  const records = alignment.isLogComplete
    ? alignment.unlogged
    : (await reconcile(survey, history, alignment)).corrected;
  const wrong = wrongRecords(survey, records);
  return { damage: [...damage, ...wrong], hasChecksums, wrong };
}
