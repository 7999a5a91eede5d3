// One run of the enumeration, on virtual time.

import type { SeedResult } from '../seed.js';
import { virtualSite } from '../sites/virtual/virtual-site.js';
import { play } from '../stories/stage.js';
import { EXPECTED } from './expected.js';
import { Fleet } from './fleet.js';
import { Operator } from './operator.js';
import { Judge } from './properties.js';
import { RUNS } from './runs.js';

interface Options {
  readonly checkout?: string | undefined;
  readonly trace?: ((line: string) => void) | undefined;
}

export async function runOne(index: number, options: Options = {}): Promise<SeedResult> {
  const { name, before, steps, reusesRevisions } = RUNS[index];
  const reproduction: string[] = [];
  let judge: Judge;
  await play(await virtualSite(1, options.checkout), async (stage) => {
    const fleet = new Fleet(stage, options.trace ?? ((line) => reproduction.push(line)));
    judge = new Judge(fleet);
    const operator = new Operator(fleet, judge);
    await fleet.prepare();
    await judge.afterStep();
    for (const step of [...before, ...steps]) await operator.perform(step);
    await operator.finish();
    await judge.atEnd(!reusesRevisions);
  });
  const expected = EXPECTED.filter(({ runs }) => runs.includes(name));
  const found = [...judge.violations];
  const problems = [
    ...found.flatMap(([kind, detail]) =>
      expected.some((one) => one.kind === kind) ? [] : `${kind}: ${detail}`,
    ),
    ...expected.flatMap(({ kind }) => (judge.violations.has(kind) ? [] : `not seen: ${kind}`)),
  ];
  return {
    counts: new Map([[`procedure: ${name.split(':')[0]}`, 1]]),
    failure: problems.length > 0 ? `${name}: ${problems.join(' | ')}` : undefined,
    excuse: expected.map(({ kind }) => `${name}: as expected, ${kind}`).join('; ') || undefined,
    reproduction,
  };
}
