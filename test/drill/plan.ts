// What a seed does, as plain data. Each step has its own seed, so that dropping one step leaves the
// choices of the others as they were.

import { createPrng, type Prng } from '../../src/host/prng.js';
import { MISTAKES, type MistakeName } from './mistakes.js';
import { pick } from './operator/actions.js';
import { PROCEDURES, type ProcedureName } from './procedures/catalog.js';
import { type Option, OPTIONS, type Setting, SIZE_MAX } from './setting.js';
import type { Capability } from './sites/site.js';

export interface Step {
  readonly procedure: ProcedureName;
  readonly mistake?: MistakeName;
  readonly seed: number;
}

export interface Plan extends Setting {
  readonly seed: number;
  readonly steps: readonly Step[];
}

/** One seed in this many needs the built programs. */
const REAL_EACH = 10;

/** These have the most variants, and are drawn twice as often. */
const RISKIEST: readonly ProcedureName[] = ['snapshot-restore', 'replace'];

interface Theme {
  readonly options: readonly Option[];
  readonly procedure?: ProcedureName;
  readonly mistake?: MistakeName;
}

/** Real seeds take these round-robin, so that a block of 200 seeds has each at least twice. */
const REAL_THEMES: readonly Theme[] = [
  { options: [], procedure: 'enable-tls' },
  { options: ['service-user'], procedure: 'snapshot-restore', mistake: 'as-root' },
  { options: ['go-members'] },
  { options: ['certs-dir'], procedure: 'renew-certificates' },
  { options: [], procedure: 'enable-certs-dir' },
  { options: ['service-user'], mistake: 'as-root' },
  { options: [], procedure: 'switch-to-go' },
  { options: ['certs-dir'], procedure: 'revoke-client' },
  { options: ['certs-dir'], procedure: 'rotate-cas' },
];

export function drawPlan(seed: number): Plan {
  const random = createPrng(seed).stream('plan');
  const theme =
    seed % REAL_EACH === 0 ? REAL_THEMES[(seed / REAL_EACH) % REAL_THEMES.length] : undefined;
  const steps = Array.from({ length: theme ? 3 : random.between(3, 8) }, () => drawStep(random));
  if (theme) steps[random.below(2)] = drawStep(random, theme);
  const options = new Set(theme?.options);
  for (const [option, capability] of Object.entries(OPTIONS))
    if (capability === undefined && random.chance(1, 3)) options.add(option as Option);
  if (steps.some(({ procedure }) => procedure === 'backup-restore')) options.add('backup');
  if (steps.some(({ procedure }) => procedure === 'upgrade')) options.add('previous-members');
  if (steps.some(({ mistake }) => mistake === 'wal-dir-forgotten')) options.add('wal-dir');
  const size = pick(random, theme ? [1, 2, 3, 3] : [1, 1, 2, 3, 3, 3, 3, 4, SIZE_MAX]);
  return { seed, size, options: [...options], steps };
}

function drawStep(random: Prng, theme?: Theme): Step {
  const everywhere = Object.keys(PROCEDURES).filter((name) =>
    [undefined, 'previous'].includes(PROCEDURES[name as ProcedureName].needs),
  ) as ProcedureName[];
  const procedure = theme?.procedure ?? pick(random, [...everywhere, ...RISKIEST]);
  const fitting = (Object.keys(MISTAKES) as MistakeName[]).filter((name) => {
    const { needs, only } = MISTAKES[name];
    return needs === undefined && (only?.includes(procedure) ?? true);
  });
  // A mistake that fits few procedures would otherwise be rare.
  const weighted = fitting.flatMap((name) => (MISTAKES[name].only ? [name, name] : [name]));
  const mistake = theme?.mistake ?? (random.chance(2, 3) ? pick(random, weighted) : undefined);
  return { procedure, ...(mistake && { mistake }), seed: random.u32() };
}

export function capabilitiesOf({ options, steps }: Plan): Capability[] {
  const ofSteps = steps.flatMap(({ procedure, mistake }) => [
    PROCEDURES[procedure].needs,
    mistake && MISTAKES[mistake].needs,
  ]);
  return [...options.map((option) => OPTIONS[option]), ...ofSteps].flatMap((one) => one ?? []);
}

export function describeStep({ procedure, mistake }: Step): string {
  return mistake ? `${procedure} (${mistake})` : procedure;
}

export function describePlan({ size, options, steps }: Plan): string {
  return `${[`size ${size}`, ...options].join(', ')}: ${steps.map(describeStep).join(', ')}`;
}
