// The command line of `npm run sim`.

import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { SIMULATIONS } from './catalog.js';
import type { Seam } from './simulated-member.js';

export const USAGE = `Usage: npm run sim -- [SIMULATION] [OPTIONS]

Simulations (by default --cluster, and for every fourth seed --alone and --sessions):
${Object.entries(SIMULATIONS)
  .map(([name, { about }]) => `  ${name.padEnd(23)}${about}`)
  .join('\n')}

Options:
  --seed S, --from S     the first seed (default: $SEED, or 1)
  --seeds N              the number of seeds (default: 1, or unlimited with --seconds)
  --seconds N            start no further seed after this time
  --jobs N               the number of processes (default: one for each core)
  --trace                print every request, response, fault and log line
  --seam direct|network  how clients reach the member of --alone (default: the seed decides)`;

export interface Flags {
  /** A key of `SIMULATIONS`, or undefined if the seed decides. */
  readonly simulation: string | undefined;
  readonly from: number;
  readonly seeds: number;
  readonly secondsMax: number;
  readonly jobs: number;
  readonly isTraced: boolean;
  readonly seam: Seam | undefined;
}

/** Throws if the flags are invalid, or would run nothing. */
export function parseFlags(args: string[]): Flags {
  const switches = [...new Set(Object.keys(SIMULATIONS).flatMap((name) => name.split(' ')))];
  const { values } = parseArgs({
    args,
    options: {
      ...Object.fromEntries(switches.map((flag) => [flag.slice(2), { type: 'boolean' } as const])),
      seed: { type: 'string' },
      from: { type: 'string' },
      seeds: { type: 'string' },
      seconds: { type: 'string' },
      jobs: { type: 'string' },
      seam: { type: 'string' },
      trace: { type: 'boolean', default: false },
    },
  });
  const { seam } = values;
  if (seam !== undefined && seam !== 'direct' && seam !== 'network')
    throw new Error(`--seam must be direct or network, not "${seam}"`);
  const given = new Set(switches.filter((flag) => flag.slice(2) in values));
  if (seam !== undefined) given.add('--alone');
  const secondsMax = parseInteger('--seconds', values.seconds, 1);
  return {
    simulation: simulationOf([...given]),
    from: parseInteger('the seed', values.seed ?? values.from ?? process.env.SEED, 0) ?? 1,
    seeds: parseInteger('--seeds', values.seeds, 1) ?? (secondsMax === undefined ? 1 : Infinity),
    secondsMax: secondsMax ?? Infinity,
    jobs: parseInteger('--jobs', values.jobs, 1) ?? availableParallelism(),
    isTraced: values.trace,
    seam,
  };
}

function simulationOf(given: readonly string[]): string | undefined {
  if (given.length === 0) return undefined;
  const sorted = given.toSorted().join();
  const found = Object.keys(SIMULATIONS).find((name) => name.split(' ').sort().join() === sorted);
  if (found === undefined) throw new Error(`${given.join(' and ')} select different simulations`);
  return found;
}

function parseInteger(name: string, text: string | undefined, min: number): number | undefined {
  if (text === undefined) return undefined;
  const value = Number(text);
  if (text !== '' && Number.isSafeInteger(value) && value >= min) return value;
  throw new Error(`${name} must be an integer of at least ${min}, not "${text}"`);
}
