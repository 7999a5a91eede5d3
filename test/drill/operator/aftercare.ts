// What follows every step: the checks, and the advice of refusals and of doctor until the cluster is
// healthy. Healthy means that every member serves, except on machines that are off.

import type { Finding } from '../../../src/client/admin/doctor/facts.js';
import type { Prng } from '../../../src/host/prng.js';
import { checkDoctor } from '../checks/rules.js';
import { observe } from '../checks/traffic.js';
import { enforce, Violated } from '../violation.js';
import { type Action, install, restart, shuffled, start, stop } from './actions.js';
import { actionsOf, type Diagnosis, marginOf, runDoctor } from './doctor.js';
import type { Host } from './host.js';
import { perform, revive } from './operator.js';
import {
  continueFrom,
  matchPeerUrls,
  promote,
  replace,
  restoreAgain,
  startAdded,
} from './recipes.js';
import { isReady } from './supervisor.js';
import type { World } from './world.js';

const ROUNDS_MAX = 8;
/** Enough for several elections, or for a join. */
const PATIENCE_MS = 12_000;
/** --auto-repair waits two minutes for the other voters. */
const REPAIR_TIMEOUT_MS = 130_000;
/** What a member logs when its peers belong to another cluster or history. */
const FOREIGN_LOG = /cluster ID mismatch|another history/;

export async function recover(world: World, random: Prng): Promise<void> {
  const diagnosis = await heal(world);
  if (world.options.reference !== undefined) return;
  if (diagnosis.exitCode === 0) await proveMargin(world, random, marginOf(diagnosis));
  else if (random.chance(1, 2)) await followWarnings(world, diagnosis);
}

async function heal(world: World): Promise<Diagnosis> {
  for (let round = 1; ; round++) {
    await awaitService(world);
    const unwell = unhealthy(world);
    if (round === 1 && !world.hosts.some(hasExited))
      world.outages.push(...unwell.map((host) => `${host.name} does not serve`));
    const diagnosis = await runDoctor(world);
    // Otherwise doctor has examined another cluster, such as one that started without data.
    const isExamined = world.hosts.some((host) => host.isRunning && world.isCurrent(host));
    if (diagnosis.exitCode === 0 && isExamined) await proveService(world, []);
    checkHashes(world, diagnosis);
    const strays = world.hosts.filter((host) => host.isEnabled && !isWanted(world, host));
    if (unhealthy(world).length === 0 && strays.length === 0 && !world.hosts.some(hasExited))
      return diagnosis;
    if (round > ROUNDS_MAX) throw stuck(world, diagnosis);
    if (await reviveAll(world)) continue;
    const actions = await nextActions(world, diagnosis);
    if (actions.length === 0 && round > 2) throw stuck(world, diagnosis);
    await perform(world, actions);
  }
}

/** The hashes also cover earlier revisions, which the drill does not read. */
function checkHashes({ serving }: World, { problems }: Diagnosis): void {
  const detail = problems.find(({ message }) => /the hashes at .* differ/.test(message))?.message;
  const hosts = serving.map(({ name }) => name).filter((name) => detail?.includes(name));
  if (detail && hosts.length > 1) enforce({ rule: 1, kind: 'hashes', detail, hosts });
}

function hasExited(host: Host): boolean {
  return host.isEnabled && !host.isRunning;
}

function isRepairing({ isRunning, run }: Host): boolean {
  return isRunning && run?.flags['auto-repair'] !== undefined && !isReady(run.process);
}

function isWanted(world: World, host: Host): boolean {
  return world.isCurrent(host) && (world.serving.length === 0 || !!world.memberOf(host));
}

function unhealthy(world: World): Host[] {
  const expected = world.roster.filter(({ isOff }) => !isOff || world.serving.length === 0);
  return expected.filter((host) => !world.serving.includes(host));
}

/** Observes until all running members of the wanted history serve, or patience runs out. */
async function awaitService(world: World): Promise<void> {
  await world.until(() => !world.hosts.some(isRepairing), REPAIR_TIMEOUT_MS);
  const deadlineMs = world.site.nowMs() + PATIENCE_MS;
  const isAwaited = (host: Host): boolean =>
    host.isRunning && world.isCurrent(host) && !world.serving.includes(host);
  for (;;) {
    await observe(world);
    if (!world.hosts.some(isAwaited) || world.site.nowMs() >= deadlineMs) return;
    await world.site.sleep(500);
  }
}

async function reviveAll(world: World): Promise<boolean> {
  let hasActed = false;
  for (const host of world.hosts) {
    if (!hasExited(host)) continue;
    const { run } = host;
    // A restart must not turn a refusal into a start, so it precedes the advice where it can.
    const isSpecial = run?.wasFull || run?.process.hasFaulted || run?.flags['auto-repair'];
    if (isSpecial || run?.process.exitCode === 0) await revive(world, start(host));
    else {
      world.note(`the supervisor restarts ${host.name}`);
      await perform(world, [start(host)]);
    }
    hasActed ||= !hasExited(host);
  }
  return hasActed;
}

async function nextActions(world: World, diagnosis: Diagnosis): Promise<Action[]> {
  const unfinished = [
    ...finishProcedure(world),
    ...finishRotation(world, diagnosis),
    ...finishMoveToTls(world, diagnosis),
    ...finishAddition(world, diagnosis),
  ];
  if (unfinished.length > 0) return unfinished;
  const hasQuorum = world.serving.length > 0;
  // Only a lost machine stays off when the cluster needs it.
  if (!hasQuorum) for (const host of world.roster) if (host.offSteps < Infinity) host.offSteps = 0;
  const recovery = diagnosis.findings.filter(({ check }) => check === 'recovery');
  const isLost = 2 * world.voters.filter(({ isOff }) => isOff).length >= world.voters.length;
  for (const finding of [...diagnosis.problems, ...(isLost ? recovery : [])]) {
    if (finding.check === 'backup' || /run three voters/.test(finding.fix ?? '')) continue;
    const isUnequal = finding.fix?.includes('Restore all members from one snapshot file');
    const actions = (isUnequal && restoreAgain(world)) || (await actionsOf(world, finding));
    if (actions.some(hasEffect)) return actions;
    const replacement = hasQuorum ? replaceForeign(world, finding) : [];
    if (replacement.length > 0) return replacement;
  }
  // Doctor has no command if it reaches no member. DISASTER_RECOVERY.md says to start them first.
  const stopped = world.roster.filter(({ isEnabled, isOff }) => !isEnabled && !isOff);
  if (stopped.length > 0) return stopped.map((host) => start(host, { isBackground: true }));
  // If doctor cannot choose a copy, the manual says to continue from the most recent survivor.
  const [survivor] = world.voters
    .filter(({ isOff }) => !isOff)
    .sort((a, b) => b.directory.data.size - a.directory.data.size);
  if (isLost && !hasQuorum && survivor) return continueFrom(world, survivor);
  return world.isCareless ? [...matchPeerUrls(world), ...(hasQuorum ? [] : undoJoins(world))] : [];
}

function hasEffect({ kind, host }: Action): boolean {
  return !host.isOff && !(kind === 'start' && host.isEnabled);
}

/** The manual's remaining steps for members of another history, and for a learner. */
function finishProcedure(world: World): Action[] {
  const hasQuorum = world.serving.length > 0;
  return world.hosts.flatMap((host): readonly Action[] => {
    if (host.isOff) return [];
    const member = world.memberOf(host);
    if (world.isCurrent(host)) {
      if (hasQuorum && member === undefined && host.isEnabled) return [stop(host)];
      const isWaiting = member?.isLearner && host.isRunning && !host.isReplica && !host.flags.join;
      return hasQuorum && isWaiting ? [promote(world, host)] : [];
    }
    const recipe = world.recipes.get(world.origin)?.get(host);
    if (recipe !== undefined && !hasQuorum) return recipe;
    if (!host.isEnabled) return [];
    if (hasQuorum && member !== undefined) return replace(world, host);
    const isEmpty = host.directory.origin?.kind === 'empty';
    const asideOrigin = host.aside?.directory.origin;
    const hasOwnData = !hasQuorum && asideOrigin && (isEmpty || asideOrigin === world.origin);

    return [stop(host), ...(hasOwnData ? startOnOldData(host) : [])];
  });
}

/** CERTIFICATES.md, "Rotate the CAs": a member that has missed a step, or has another one's files, gets the current files. */
function finishRotation(world: World, { problems }: Diagnosis): Action[] {
  if (!problems.some(({ message }) => /unknown authority|is valid for/.test(message))) return [];
  const isStale = ({ name, machine }: Host): boolean =>
    ['ca.crt', 'server.crt'].some(
      (file) =>
        `${machine.read(`certs/${file}`)}` !== `${world.admin.read(`pki/members/${name}/${file}`)}`,
    );
  return world.roster.filter(isStale).map((host) => install(host));
}

/** Doctor's advice if it cannot see that a member has never started. */
function finishAddition(world: World, { problems }: Diagnosis): Action[] {
  if (!problems.some(({ fix }) => fix?.includes('that "member add" printed'))) return [];
  return world.roster
    .filter((host) => host.printedCluster !== undefined && !world.isCurrent(host))
    .filter((host) => !host.isEnabled && !host.isOff && host.flags.name === undefined)
    .map((host) => startAdded(world, host));
}

/** Doctor's advice for a member that was left without certificates. */
function finishMoveToTls(world: World, { problems }: Diagnosis): Action[] {
  const { member } = problems.find(({ fix }) => fix?.startsWith('Finish the move')) ?? {};
  const host = world.members.find(({ id }) => id === member)?.host;
  if (host === undefined || !world.facts.has('--certs-dir changed the peer scheme')) return [];
  return [install(host), ...restart(host, { edit: world.unitOf(host) })];
}

function replaceForeign(world: World, { member, fix }: Finding): Action[] {
  const host = world.members.find(({ id }) => id === member)?.host;
  if (!host?.isRunning || !fix?.includes('first run etcdctl member join')) return [];
  return FOREIGN_LOG.test(host.run?.process.stderr ?? '') ? replace(world, host) : [];
}

/** Members that wait to join a cluster without a quorum get their own data back. */
function undoJoins(world: World): Action[] {
  return world.roster
    .filter(
      ({ aside, directory }) => aside?.directory.origin === world.origin && !directory.data.size,
    )
    .flatMap((host) => [stop(host), ...startOnOldData(host)]);
}

function startOnOldData(host: Host): Action[] {
  return [{ kind: 'put-back', host }, start(host, { isBackground: true })];
}

function stuck(world: World, { problems }: Diagnosis): Violated {
  const hosts = unhealthy(world).map(({ name }) => name);
  const exit = world.hosts.some(hasExited) ? world.outages.at(-1) : undefined;
  const said = problems.map(({ check, message }) => `${check}: ${message}`).join(' ');
  const detail = `after all advice, ${hosts.join(', ')} cannot serve; ${exit ?? `doctor says: ${said}`}`;
  return new Violated({ rule: 3, kind: 'stuck', detail, hosts });
}

/** Rule 5: every voter that runs serves. */
async function proveService(world: World, stopped: readonly Host[]): Promise<void> {
  const idle = (): Host[] =>
    world.voters.filter((host) => !stopped.includes(host) && !world.serving.includes(host));
  if (idle().length > 0 || stopped.length > 0) await awaitService(world);
  const [gone, notServing] = [stopped, idle()].map((hosts) => hosts.map(({ name }) => name));
  enforce(checkDoctor({ stopped: gone, notServing }));
}

async function proveMargin(world: World, random: Prng, margin: number): Promise<void> {
  if (margin === 0) return;
  const victims = shuffled(random, world.voters).slice(0, margin);
  world.note(`doctor says that ${margin} more may fail`);
  await perform(
    world,
    victims.map((host) => ({ kind: 'stop', host, signal: 'SIGKILL' })),
  );
  await proveService(world, victims);
  world.count('check: margin proved');
  await perform(
    world,
    victims.map((host) => start(host)),
  );
  await awaitService(world);
  if (unhealthy(world).length > 0 || world.hosts.some(hasExited)) await heal(world);
}

/** The cluster serves, and must still do so after doctor's advice on its warnings. */
async function followWarnings(world: World, { problems }: Diagnosis): Promise<void> {
  for (const finding of problems) {
    // The operator does not want another timeline's data instead of the cluster's.
    if (finding.fix?.includes('Only if')) continue;
    const actions = [...(await actionsOf(world, finding)), ...clearRepairs(world, finding)];
    if (!actions.some(hasEffect)) continue;
    world.count('check: warning followed');
    await perform(world, actions);
    await heal(world);
    return;
  }
}

/** DISK_DAMAGE.md, "Automatic repair". */
function clearRepairs(world: World, { member, message }: Finding): Action[] {
  const host = world.members.find(({ id }) => id === member)?.host;
  if (host === undefined || !/of its 3 repairs/.test(message)) return [];
  const paths = new Set(host.files().flatMap((file) => /^.*\/damaged-\d/.exec(file) ?? []));
  return [...[...paths].map((path): Action => ({ kind: 'delete', host, path })), ...restart(host)];
}
