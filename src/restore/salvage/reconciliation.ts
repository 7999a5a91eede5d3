// Compares the records below a root with the WAL: which are wrong, and which gaps the WAL can fill.

import { type Damage, keyText } from './damage.js';
import type { DirectorySurvey } from './directory-survey.js';
import { KeyHistory } from './key-history.js';
import { align, type Anchor, type UnloggedPut } from './log-alignment.js';
import { findPatches, type Patch } from './log-patches.js';
import type { Span } from './surviving-log.js';

export interface Reconciliation {
  readonly history: KeyHistory;
  /** The WAL has everything that the database has applied, so the database is not needed. */
  readonly isLogComplete: boolean;
  readonly anchors: readonly Anchor[];
  readonly patches: readonly Patch[];
  /** What the patches leave. */
  readonly gaps: readonly Span[];
  /** Records that the WAL proves wrong. */
  readonly wrong: readonly Damage[];
}

export async function reconcile(
  { host, log, paths }: DirectorySurvey,
  history: KeyHistory,
): Promise<Reconciliation> {
  const { verification } = history.survey;
  const { anchors, unlogged, isExhaustive, isMostlyLogged } = align(history, log);
  const isVerified = verification === 'intact' || verification === 'located';
  const isLogComplete = isExhaustive && (isVerified ? unlogged.length === 0 : isMostlyLogged);
  const describe = ({ main, key }: UnloggedPut): Damage => ({
    file: paths.dbPath,
    problem: `revision ${main} of key ${keyText(key)} differs from the WAL`,
  });
  const result = { history, isLogComplete, anchors };
  if (isLogComplete) return { ...result, patches: [], gaps: [], wrong: unlogged.map(describe) };
  const suspects = isVerified ? [] : unlogged;
  const patches = await findPatches({ host, history, log, anchors, suspects });
  const isPatched = ({ from, to }: Span): boolean =>
    patches.some((patch) => patch.from <= from && to <= patch.to);
  const gaps = history.gaps.filter((gap) => !isPatched(gap));
  const wrong = suspects.filter(({ main }) => isPatched({ from: main, to: main })).map(describe);
  return { ...result, patches, gaps, wrong };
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
  const { wrong } = await reconcile(survey, new KeyHistory(newest, { usesOrphans: false }));
  return { damage: [...damage, ...wrong], hasChecksums, wrong };
}
