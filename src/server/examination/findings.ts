// What an examination of a data directory finds, and what follows from that. No I/O.

import type { Damage, DamagedPart } from '../../storage/data-damage.js';
import type { LogReach } from '../../storage/log-reach.js';

const EFFECTS = {
  /** The directory cannot be examined: a wrong path, a lock, permissions. */
  unusable: 'refuse',
  /** The member has stopped itself for a reason that its own files cannot contradict. */
  stopped: 'refuse',
  /** Intact data on which this program must not run. */
  incompatible: 'refuse',
  damaged: 'damage',
  'short-log': 'damage',
  /** Damage that an earlier run has recorded, and that the files do not contradict. */
  verdict: 'damage',
  'stale-verdict': 'heal',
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
}

export interface Findings {
  readonly findings: readonly Finding[];
  /** Undefined if the WAL is missing or cannot be read. */
  readonly reach: LogReach | undefined;
}

export type Decision =
  | { readonly kind: 'start' }
  /** The member starts once it has dealt with these, from its own files. */
  | { readonly kind: 'heal'; readonly findings: readonly Finding[] }
  /** `part` is replaced from the cluster. */
  | { readonly kind: 'repair'; readonly part: DamagedPart; readonly damage: Damage }
  | { readonly kind: 'refuse'; readonly reason: string; readonly damage?: Damage };

export function decide(
  { findings, reach }: Findings,
  flags: { readonly autoRepair: boolean },
): Decision {
  const damage = damageOf(findings);
  // Damage can make intact data look incompatible, but a repair needs a usable directory.
  const refusal = findings.find(
    ({ kind }) => EFFECTS[kind] === 'refuse' && (damage === undefined || kind !== 'incompatible'),
  );
  if (refusal !== undefined) return { kind: 'refuse', reason: refusal.evidence };
  if (damage === undefined)
    return findings.length > 0 ? { kind: 'heal', findings } : { kind: 'start' };
  if (!flags.autoRepair) return { kind: 'refuse', reason: damage.detail, damage };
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
