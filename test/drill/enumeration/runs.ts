// Generates each procedure without a mistake, and with every single one.

import { PROCEDURES, PRODUCTION, type Procedure, type Step } from './procedures.js';

export interface Run extends Procedure {
  readonly name: string;
}

/** Each with the steps that take the place of the right one. */
function* mistakesIn(step: Step): Generator<[name: string, steps: Step[]]> {
  const { verbs, on, through } = step;
  yield ['left out', []];
  yield ['twice', [step, step]];
  for (const verb of verbs.length > 1 ? verbs : [])
    yield [`without ${verb}`, [{ ...step, verbs: verbs.filter((one) => one !== verb) }]];
  if (verbs.some((verb) => verb.startsWith('recover')))
    yield ['with a mistyped peer URL', [{ ...step, mistypesUrl: true }]];
  if (through !== undefined) yield ['with the endpoint of x', [{ ...step, through: 'x' }]];
  if (through === 'd') yield ['with the endpoint of a', [{ ...step, through: 'a' }]];
  if (on.length > 1) {
    for (const host of on) yield [`not on ${host}`, [{ ...step, on: on.replace(host, '') }]];
    return;
  }
  for (const host of `${PRODUCTION}dx`.replace(on, ''))
    yield [`on ${host}`, [{ ...step, on: host, meantFor: on }]];
  const all = [...new Set(PRODUCTION + on)];
  yield ['on all hosts at once', [{ ...step, on: all.join('') }]];
  yield ['on all hosts, the stale one first', all.reverse().map((host) => ({ ...step, on: host }))];
}

export const RUNS: readonly Run[] = Object.entries(PROCEDURES).flatMap(([name, procedure]) => [
  { ...procedure, name: `${name}: no mistake` },
  ...procedure.steps.flatMap((step, at) =>
    [...mistakesIn(step)].map(([mistake, steps]) => ({
      ...procedure,
      name: `${name}: step ${at + 1} ${mistake}`,
      steps: procedure.steps.toSpliced(at, 1, ...steps),
    })),
  ),
]);
