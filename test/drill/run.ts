// Runs one plan on one site.

import { createPrng } from '../../src/host/prng.js';
import type { StepOutcome } from './checks/rules.js';
import { withTraffic } from './checks/traffic.js';
import { MISTAKES } from './mistakes.js';
import { type Action, start } from './operator/actions.js';
import { recover } from './operator/aftercare.js';
import type { Host } from './operator/host.js';
import { perform } from './operator/operator.js';
import { type RunOptions, World } from './operator/world.js';
import { describeStep, type Plan, type Step } from './plan.js';
import { bootstrap } from './procedures/bootstrap.js';
import { PROCEDURES } from './procedures/catalog.js';
import type { Site } from './sites/site.js';
import { NotPortable, Violated, type Violation } from './violation.js';

export interface Result {
  readonly violation: Violation | undefined;
  /** What led to the violation, for the tables of exceptions and known faults. */
  readonly facts: readonly string[];
  /** Of the completed steps. */
  readonly outcomes: readonly StepOutcome[];
  readonly transcript: readonly string[];
  readonly counts: ReadonlyMap<string, number>;
}

const LOG_LINES_TRACED = 25;

export function runPlan(site: Site, plan: Plan, options: RunOptions = {}): Promise<Result> {
  return site.run(async () => {
    const world = new World(site, plan, options);
    const outcomes: StepOutcome[] = [];
    let violation: Violation | undefined;
    try {
      await bootstrap(world, createPrng(plan.seed).stream('bootstrap'));
      for (const name of [`size ${plan.size}`, ...plan.options]) world.count(`setting: ${name}`);
      for (const step of plan.steps) {
        const situation = situationOf(world);
        world.outages = [];
        await withTraffic(world, () => runStep(world, step, step === plan.steps.at(-1)));
        outcomes.push({ situation, outages: world.outages, damaged: [...world.damaged] });
      }
    } catch (error) {
      if (!(error instanceof NotPortable)) traceLogs(world);
      if (error instanceof Violated) violation = error.violation;
      else if (!(error instanceof NotPortable)) throw error;
    }
    const { transcript, counts } = world;
    return {
      violation,
      facts: violation ? factsOf(world, violation) : [...world.facts],
      outcomes,
      transcript,
      counts,
    };
  });
}

async function runStep(world: World, step: Step, isLast: boolean): Promise<void> {
  const { procedure, mistake } = step;
  const random = createPrng(step.seed);
  world.note(`step: ${describeStep(step)}`);
  world.correction = [];
  let actions = await PROCEDURES[procedure].commands(world, random.stream('procedure'));

  let hasErred = false;
  const onMistake = (): void => {
    if (!hasErred) world.count(`mistake: ${mistake}`);
    world.facts.add(describeStep(step));
    hasErred = true;
    world.isCareless = true;
  };
  if (actions !== undefined) {
    world.count(`procedure: ${procedure}`);
    world.facts.add(procedure);
    const mark = <A extends Action>(action: A): A => ({ ...action, onMistake });
    const situation = { world, random: random.stream('mistake'), actions, mark };
    if (mistake) actions = (await MISTAKES[mistake].apply(situation)) ?? actions;
    await perform(world, actions);
    await recover(world, random.stream('recovery'));
  }
  const returning = world.hosts.filter(
    ({ offSteps }) => offSteps === 1 || (isLast && offSteps > 0 && offSteps < Infinity),
  );
  for (const host of world.hosts) host.offSteps = Math.max(0, host.offSteps - 1);
  if (returning.length > 0) await switchOn(world, returning);
  if (returning.length > 0) await recover(world, random.stream('return'));
}

async function switchOn(world: World, hosts: readonly Host[]): Promise<void> {
  for (const host of hosts) {
    host.offSteps = 0;
    world.note(`${host.name} is switched on again`);
    if (host.flags.name !== undefined) await perform(world, [start(host, { isBackground: true })]);
  }
  await world.site.sleep(3000);
}

function situationOf(world: World): string {
  const units = world.hosts.map((host) => {
    const flags = Object.keys(host.flags).filter((name) => name !== 'backup-url');
    return [host.isRunning, host.offSteps, world.memberOf(host)?.isLearner, flags.sort()];
  });
  return JSON.stringify(units);
}

function factsOf(world: World, { hosts: names }: Violation): string[] {
  const hosts = world.hosts.filter(({ name }) => names.includes(name));
  const { earlierVoters } = world.origin;
  const oldRunning = earlierVoters.filter((host) => host.isRunning && !world.isCurrent(host));
  const origins = hosts.map(({ directory }) => directory.origin);
  const isUnlisted = hosts.some(
    (host) => host.directory.origin?.kind === 'empty' && !world.memberOf(host),
  );
  return [
    ...world.facts,
    ...(isUnlisted ? ['a removed member started without data'] : []),
    ...hosts.map(({ release }) => `a member of release ${release}`),
    ...(hosts.every(({ release }) => release === 'go') ? ['only Go etcd'] : []),
    ...origins.map((origin) => `a member whose origin is ${origin?.kind}`),
    ...(new Set(origins).size > 1 ? ['members of different histories'] : []),
    ...(2 * oldRunning.length > earlierVoters.length ? ['the old majority runs'] : []),
    ...world.setting.options,
  ];
}

function traceLogs({ hosts, options: { trace } }: World): void {
  for (const { name, run } of hosts) {
    const lines = run?.process.stderr.trim().split('\n').slice(-LOG_LINES_TRACED) ?? [];
    for (const line of lines) trace?.(`${name} log: ${line}`);
  }
}
