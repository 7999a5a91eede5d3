// Shortens a failing plan.

import type { Plan } from './plan.js';

/** Takes every simplification after which the plan still fails, until there is none left. */
export async function shrink(plan: Plan, fails: (plan: Plan) => Promise<boolean>): Promise<Plan> {
  for (const simpler of simplifications(plan))
    if (await fails(simpler)) return shrink(simpler, fails);
  return plan;
}

function* simplifications(plan: Plan): Generator<Plan> {
  const { steps, options, size } = plan;
  if (steps.length > 2) yield { ...plan, steps: steps.slice(-1) };
  for (const step of steps) yield { ...plan, steps: steps.filter((one) => one !== step) };
  for (const step of steps.filter(({ mistake }) => mistake !== undefined)) {
    const { procedure, seed } = step;
    yield { ...plan, steps: steps.map((one) => (one === step ? { procedure, seed } : one)) };
  }
  for (const option of options) yield { ...plan, options: options.filter((one) => one !== option) };
  for (let smaller = 1; smaller < size; smaller++) yield { ...plan, size: smaller };
}
