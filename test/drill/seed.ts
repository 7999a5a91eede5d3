// Runs one seed: chooses the site, compares with the reference releases, and shrinks a failure.

import { EXCEPTIONS, findSignature, isDeliberate } from './checks/exceptions.js';
import { KNOWN_FAULTS } from './checks/known-faults.js';
import { checkReference } from './checks/rules.js';
import { capabilitiesOf, describePlan, drawPlan, type Plan } from './plan.js';
import { type Result, runPlan } from './run.js';
import { shrink } from './shrink.js';
import { realSite } from './sites/real/real-site.js';
import type { Capability, Site } from './sites/site.js';
import { virtualSite } from './sites/virtual/virtual-site.js';
import { describeViolation } from './violation.js';

export interface SeedOptions {
  /** By default, virtual if that site can run the plan. */
  readonly site?: Site['kind'];
  /** Known faults fail too. */
  readonly isStrict?: boolean;
  /** The releases of rule 4. */
  readonly references: readonly ('previous' | 'go')[];
  readonly shrinkSeconds: number;
  readonly trace?: (line: string) => void;
}

export interface SeedResult {
  readonly counts: ReadonlyMap<string, number>;
  /** The exception or known fault at which the run ended. */
  readonly excuse?: string;
  readonly failure?: string;
  /** The shortest plan that fails in the same way, and its commands. */
  readonly reproduction?: readonly string[];
}

export async function runSeed(seed: number, options: SeedOptions): Promise<SeedResult> {
  const plan = drawPlan(seed);
  options.trace?.(describePlan(plan));
  const result = await check(plan, options);
  if (result === undefined) return { counts: new Map([['seeds: skipped, no site can run it', 1]]) };
  const { violation } = result;
  const counts = new Map(result.counts);
  if (violation === undefined) return { counts };
  const excuse = excuseOf(result, options);
  if (excuse !== undefined) return { counts: counts.set(excuse, 1), excuse };
  const reproduction = await reproduce(plan, result, options);
  return { counts, failure: describeViolation(violation), reproduction };
}

function excuseOf({ violation, facts }: Result, { isStrict }: SeedOptions): string | undefined {
  const text = violation ? describeViolation(violation) : '';
  const exception = findSignature(EXCEPTIONS, text, facts);
  if (exception !== undefined) return `exception: ${exception.name}`;
  const fault = isStrict ? undefined : findSignature(KNOWN_FAULTS, text, facts);
  return fault && `known fault: ${fault.name}`;
}

async function reproduce(plan: Plan, first: Result, options: SeedOptions): Promise<string[]> {
  const deadlineMs = performance.now() + options.shrinkSeconds * 1000;
  const isRule4 = first.violation?.rule === 4;
  const quiet = { ...options, trace: undefined, references: isRule4 ? options.references : [] };
  let shortest = first;
  const reached = isRule4
    ? plan
    : { ...plan, steps: plan.steps.slice(0, first.outcomes.length + 1) };
  const shrunk = await shrink(reached, async (candidate) => {
    const result = performance.now() < deadlineMs ? await check(candidate, quiet) : undefined;
    const isSame = result?.violation && result.violation.kind === first.violation?.kind;
    if (!isSame || excuseOf(result, options) !== undefined) return false;
    shortest = result;
    return true;
  });
  const ending = shortest.violation ? [`# ${describeViolation(shortest.violation)}`] : [];
  return [
    `# ${describePlan(shrunk)}`,
    ...shortest.transcript,
    ...ending,
    `# ${shortest.facts.join('; ')}`,
  ];
}

/** Undefined if no site has the plan's capabilities. */
async function check(plan: Plan, options: SeedOptions): Promise<Result | undefined> {
  const site = await openSite(plan, capabilitiesOf(plan), options.site);
  if (site === undefined) return undefined;
  const ours = await runPlan(site, plan, { trace: options.trace });
  const counts = new Map(ours.counts).set(`seeds: ${site.kind}`, 1);
  for (const release of ours.violation ? [] : options.references) {
    const outcomes = ours.outcomes.map(({ situation, outages, damaged = [] }) => ({
      situation,
      outages: outages.filter((outage) => !isDeliberate(release, outage, damaged)),
    }));
    const last = outcomes.findLastIndex(({ outages }) => outages.length > 0);
    if (last < 0) continue;
    const replayed = { ...plan, steps: plan.steps.slice(0, last + 1) };
    if (
      release === 'go' &&
      ours.transcript.some((line) =>
        /--join|--auto-repair|--certs-dir|etcdutl (backup|salvage|accept)/.test(line),
      )
    )
      continue;
    const other = await openSite(plan, [...capabilitiesOf(plan), release], options.site);
    if (other === undefined) continue;
    options.trace?.(`replay with ${release}`);
    const theirs = await runPlan(other, replayed, { reference: release, trace: options.trace });
    counts.set(`check: replayed with ${release}`, 1);
    const violation = checkReference(release, { ours: outcomes, theirs: theirs.outcomes });
    if (violation !== undefined) return { ...ours, counts, violation };
  }
  return { ...ours, counts };
}

async function openSite(
  { seed }: Plan,
  needs: readonly Capability[],
  forced: Site['kind'] | undefined,
): Promise<Site | undefined> {
  for (const kind of forced ? [forced] : ['virtual', 'real']) {
    const site = await (kind === 'virtual' ? virtualSite(seed) : realSite());
    if (needs.every((need) => site.capabilities.has(need))) return site;
    await site.run(async () => undefined);
  }
  return undefined;
}
