// Runs actions as an operator would: in order, following the advice of each refusal, and giving up
// the rest of a procedure when a command keeps failing.

import { checkUnchanged } from '../checks/rules.js';
import { listMembers } from '../checks/traffic.js';
import type { Process } from '../sites/site.js';
import { enforce, Violated } from '../violation.js';
import { type Action, type Command, now, type Start, start } from './actions.js';
import { commandAdvice, startAdvice } from './advice.js';
import type { Host } from './host.js';
import { causeOf, connected, finish, launch } from './programs.js';
import * as shell from './shell.js';
import { editUnit, isReady, startMember, stateOf, stopMember } from './supervisor.js';
import { ROOT_CERTS, type World } from './world.js';

/** How many refusals in a row the operator works through. */
const DEPTH_MAX = 4;
const DISK_ERROR = /EIO|ENOSPC|input\/output error|i\/o error|no space|disk space/i;

/** Returns false if the operator gave up. */
export async function perform(
  world: World,
  actions: readonly Action[],
  depth = 0,
): Promise<boolean> {
  for (const action of actions) {
    if (action.host.isOff && !['etcdctl', 'certs', 'script'].includes(action.kind)) {
      if (action.kind === 'start' && action.isRollout) editUnit(world, action);
      if (action.kind !== 'upload') continue;
    }
    if (!('fault' in action)) action.onMistake?.();
    if (!(await performOne(world, action, depth))) return false;
  }
  return true;
}

async function performOne(world: World, action: Action, depth: number): Promise<boolean> {
  const { host } = action;
  switch (action.kind) {
    case 'start':
      await startMember(world, action);
      if (!host.isRunning) await revive(world, action, depth);
      return true;
    case 'etcdctl':
    case 'etcdutl':
    case 'join':
    case 'certs':
      return runCommand(world, action, depth);
    case 'stop':
      await stopMember(world, host, action.signal);
      return true;
    case 'power-off':
      await stopMember(world, host, 'SIGKILL');
      host.offSteps = action.steps;
      world.note(`${host.name} is ${Number.isFinite(action.steps) ? 'switched off' : 'lost'}`);
      return true;
    case 'script':
      await action.run();
      return true;
    case 'sleep':
      world.record(world.admin, `sleep ${action.seconds}`);
      await world.site.sleep(action.seconds * 1000);
      return true;
    default:
      changeFiles(world, action);
      return true;
  }
}

function changeFiles(world: World, action: Action): void {
  const { host } = action;
  if (action.kind === 'move-aside') {
    if (host.isRunning) world.facts.add('moved the directory of a running member');
    shell.moveAside(world, host, action.keepsWal);
  } else if (action.kind === 'copy-aside') shell.copyAside(world, host);
  else if (action.kind === 'put-back') shell.putBack(world, host, action.isSwap);
  else if (action.kind === 'upload') shell.upload(world, action);
  else if (action.kind === 'chown') shell.chown(world, host, action.path);
  else if (action.kind === 'delete') shell.remove(world, host, action.path);
}

/**
 * Handles a member that has exited: the supervisor restarts it, and the operator then follows the
 * advice of its message. Returns false if that advice cannot be followed yet.
 */
export async function revive(world: World, failed: Start, depth = 0): Promise<boolean> {
  const { host } = failed;
  if (host.run === undefined || depth > DEPTH_MAX) return false;
  const { process, wasFull } = host.run;
  const message = causeOf(process);
  world.note(`${host.name} exits with ${process.exitCode}: ${message}`);
  enforce(host.run.violation);
  const once = isReady(process) ? undefined : failed.once;
  const again = start(host, { once, isBackground: failed.isBackground });
  if (process.hasFaulted || wasFull) {
    const isExplained = DISK_ERROR.test(message) || process.exitCode === 137;
    if (!isExplained && host.release !== 'go' && !startAdvice(world, again, message))
      throw unadvised(host, 'cause not named', message);
    return perform(world, [again], depth + 1);
  }
  world.outages.push(`${host.name} exits: ${message}`);
  if (process.exitCode !== 0 && isReady(process)) return perform(world, [again], depth + 1);
  const advice = startAdvice(world, again, message);
  if (advice === undefined) throw unadvised(host, 'no advice', message);
  const actions = await advice();
  return actions !== undefined && perform(world, actions, depth + 1);
}

async function runCommand(world: World, action: Command, depth: number): Promise<boolean> {
  const { host, kind } = action;
  if (kind === 'etcdctl') await listMembers(world);
  const args = now(action.args);
  if (args[1] === 'restore' || args[0] === 'recover' || kind === 'join')
    world.lastRestores.set(host, withoutMistake(action));
  // A running member changes its directory by itself.
  const isLocal = kind === 'etcdutl' || kind === 'join';
  const before = isLocal && !host.isRunning ? stateOf(host) : undefined;
  const { process, hasEnded } = await shell.withVolume(world, action, async () => {
    const started = launchCommand(world, action, args);
    return { process: started, hasEnded: await finish(world, started) };
  });
  const { exitCode = 0, stdout, stderr, hasFaulted } = process;
  if (hasFaulted) action.onMistake?.();
  if (exitCode === 0 || action.accepts?.includes(exitCode)) {
    action.onSuccess?.(stdout, exitCode);
    return true;
  }
  if (!hasEnded) return false;
  const lines = stderr.split('\n').filter((line) => line !== '' && !line.startsWith('{'));
  const message = lines.join(' ') || stdout.trim().replaceAll('\n', '; ') || 'no message';
  world.note(`exits with ${exitCode}: ${message}`);
  const detail = `${['etcdctl', 'join'].includes(kind) ? 'etcdctl' : 'etcdutl'} ${args[0]}: ${message}`;
  const isDisturbed = hasFaulted || action.isVolumeFull === true;
  if (before && !isDisturbed)
    enforce(checkUnchanged({ host: host.name, message: detail }, { before, after: stateOf(host) }));
  if (action.isRepeat) return true;
  if (depth > DEPTH_MAX) return false;
  const again = withoutMistake(action);
  if (isDisturbed && (DISK_ERROR.test(message) || exitCode === 137))
    return perform(world, [again], depth + 1);
  // A member stops when its volume is full. `revive` checks that its own message names the cause.
  const hasLostMember = action.isVolumeFull && /error reading from server/.test(message);
  const advice = commandAdvice(world, again, hasLostMember ? 'server stopped' : message);
  if (advice === undefined)
    throw unadvised(host, isDisturbed ? 'cause not named' : 'no advice', detail);
  const actions = await advice();
  return actions !== undefined && perform(world, actions, depth + 1);
}

function launchCommand(world: World, action: Command, args: readonly string[]): Process {
  const { host, kind, asRoot, fault } = action;
  if (kind === 'etcdctl')
    return launch(world, {
      machine: world.admin,
      program: kind,
      args: connected(world, args),
      fault,
    });
  if (kind === 'join') {
    const words = connected(world, args, 'root-certs');
    editUnit(world, start(host));
    if (world.hasCertificates)
      shell.upload(world, { kind: 'upload', host, file: { path: ROOT_CERTS }, to: 'root-certs' });
    return launch(world, { machine: host.machine, program: 'etcdctl', args: words, asRoot, fault });
  }
  const machine = kind === 'certs' ? world.admin : host.machine;
  return launch(world, { machine, program: 'etcdutl', args, asRoot, fault });
}

function withoutMistake({ kind, host, args, accepts, onSuccess }: Command): Command {
  return { kind, host, args, accepts, onSuccess };
}

function unadvised({ name }: Host, kind: string, message: string): Violated {
  return new Violated({ rule: 3, kind, detail: `${name}: ${message}`, hosts: [name] });
}
