// What an examination of a data directory finds, and what follows from that. No I/O.

import type { Damage, DamagedPart } from '../../storage/data-damage.js';
import type { LogReach } from '../../storage/log-reach.js';
import type { ReplacementPlan } from './replacement-plan.js';

const EFFECTS = {
  /** The directory cannot be examined: a wrong path, a lock, permissions. */
  unusable: 'refuse',
  /** The member has stopped itself for a reason that its own files cannot contradict. */
  stopped: 'refuse',
  /** Intact data on which this program must not run. */
  incompatible: 'refuse',
  /** The database belongs to another log than this WAL. */
  mismatched: 'refuse',
  /** The member has begun to replace itself. */
  replacing: 'note',
  damaged: 'damage',
  'short-log': 'damage',
  /** Damage that an earlier run has recorded, and that the files do not contradict. */
  verdict: 'damage',
  'stale-verdict': 'heal',
  /** The member has stopped itself, and a flag of this start overrides that. */
  'lifted-verdict': 'heal',
  /** The installation of a snapshot was interrupted. */
  'received-database': 'heal',
  /** It is older than the last snapshot, and the WAL has the entries in between. */
  'outdated-database': 'heal',
} as const;

export interface Finding {
  readonly kind: keyof typeof EFFECTS;
  /** Set for the kinds of damage. */
  readonly part?: DamagedPart | undefined;
  readonly file: string;
  /** One line for the operator. */
  readonly evidence: string;
  readonly remedy?: string | undefined;
  /** Set for `replacing`. */
  readonly plan?: ReplacementPlan;
}

export interface Findings {
  readonly findings: readonly Finding[];
  /** Undefined if the WAL is missing or cannot be read. */
  readonly reach: LogReach | undefined;
}

export type Decision =
  /** The member first deals with `heals`, from its own files. */
  | { readonly kind: 'start'; readonly heals: readonly Finding[] }
  /** `part` is replaced from the cluster. */
  | { readonly kind: 'repair'; readonly part: DamagedPart; readonly damage: Damage }
  | { readonly kind: 'replace'; readonly plan: ReplacementPlan }
  | {
      readonly kind: 'refuse';
      readonly cause: Finding['kind'];
      readonly reason: string;
      readonly remedy?: string | undefined;
      readonly damage?: Damage;
    };

export interface DecisionFlags {
  readonly autoRepair: boolean;
  /** This start carries out the plan of a `replacing` finding. */
  readonly isReplacing?: boolean;
}

export function decide({ findings, reach }: Findings, flags: DecisionFlags): Decision {
  const damage = damageOf(findings);
  const plan = findings.find(({ kind }) => kind === 'replacing')?.plan;
  if (plan !== undefined && (plan.movesTo !== undefined || !flags.isReplacing))
    return { kind: 'replace', plan };
  // Damage can make intact data look incompatible, but a repair needs a usable directory.
  const refusal = findings.find(
    ({ kind }) => EFFECTS[kind] === 'refuse' && (damage === undefined || kind !== 'incompatible'),
  );
  if (refusal !== undefined)
    return {
      kind: 'refuse',
      cause: refusal.kind,
      reason: refusal.evidence,
      remedy: refusal.remedy,
    };
  const heals = findings.filter(({ kind }) => EFFECTS[kind] === 'heal');
  if (damage === undefined) return { kind: 'start', heals };
  if (!flags.autoRepair) return { kind: 'refuse', cause: 'damaged', reason: damage.detail, damage };
  // A member keeps its ID only with a WAL that is known to be complete.
  return { kind: 'repair', part: reach?.state === 'complete' ? damage.part : 'log', damage };
}

export function isDamage({ kind }: Finding): boolean {
  return EFFECTS[kind] === 'damage';
}

/** The first evidence for each part. */
function damageOf(findings: readonly Finding[]): Damage | undefined {
  const all = findings.filter(isDamage);
  const firsts = all.filter((one) => one === all.find(({ part }) => part === one.part));
  if (firsts.length === 0) return undefined;
  return {
    part: firsts.some(({ part }) => part === 'log') ? 'log' : 'database',
    detail: firsts.map(({ evidence }) => evidence).join('; '),
  };
}
