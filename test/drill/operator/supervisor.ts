// Starts and stops members from their unit files, and checks that a refused start changes nothing.

import { checkUnchanged, type DirectoryState } from '../checks/rules.js';
import { read } from '../checks/traffic.js';
import type { Process } from '../sites/site.js';
import { enforce } from '../violation.js';
import { now, type Start } from './actions.js';
import {
  argumentsOf,
  type Flags,
  type Host,
  NO_INITIAL_FLAGS,
  type Origin,
  type Run,
} from './host.js';
import { causeOf, launch } from './programs.js';
import { upload, withVolume } from './shell.js';
import { ROOT_CERTS, type World } from './world.js';

/** A join waits 5 s for the voters to be connected, and then catches up. */
const START_TIMEOUT_MS = 15_000;
const STOP_TIMEOUT_MS = 15_000;
const FAULT_WINDOW_MS = 1500;
/** The first words of the fatal line of a member that has not begun to run. */
const REFUSAL =
  /^(failed to start|discovery failed|failed to verify flags|the data directory is damaged)/;

export function isReady({ stderr }: Process): boolean {
  return stderr.includes('ready to serve client requests');
}

export function stateOf(host: Host): DirectoryState {
  return { fingerprint: host.fingerprint(), files: host.files() };
}

export function editUnit(world: World, { host, edit, release }: Start): void {
  if (host.flags.name === undefined) {
    host.edit(world.unitOf(host));
    if (world.hasCertificates) installCertificates(world, host);
  }
  host.edit(now(edit ?? {}));
  host.release = release ?? host.release;
}

function installCertificates(world: World, host: Host): void {
  upload(world, { kind: 'upload', host, file: { path: `pki/members/${host.name}` }, to: 'certs' });
  upload(world, { kind: 'upload', host, file: { path: ROOT_CERTS }, to: 'root-certs' });
}

/** Returns when the member is ready, has exited, or has taken too long. */
export async function startMember(world: World, action: Start): Promise<void> {
  const { host, fault, asRoot, isVolumeFull } = action;
  editUnit(world, action);
  if (host.isRunning) return;
  enforce(host.run?.violation);
  const flags = { ...host.flags, ...action.once };
  if (action.keepsFlags) host.edit(flags);
  trackOrigin(world, action, flags);
  const before = stateOf(host);
  const process = await withVolume(world, action, async () => {
    const { machine, release } = host;
    const args = argumentsOf(flags);
    const started = launch(world, { machine, program: 'etcd', args, release, asRoot, fault });
    host.run = { process: started, flags, wasFull: isVolumeFull === true };
    if (release !== 'go') void watchRefusal(host, host.run, before);
    host.isEnabled = true;
    const waitsMs = action.isBackground ? (fault || isVolumeFull ? 1000 : 0) : START_TIMEOUT_MS;
    await world.until(() => isReady(started) || !host.isRunning, waitsMs);
    return started;
  });
  if (fault) await awaitFault(world, action, process);
  if (isReady(process)) {
    world.reconnect(host);
    if (world.has('no-initial-flags')) host.edit(NO_INITIAL_FLAGS);
  }
}

/** Compares the directory at the moment of a refusal, which the operator may notice only later. */
async function watchRefusal(host: Host, run: Run, before: DirectoryState): Promise<void> {
  const { process } = run;
  const exitCode = await process.exited;
  if (exitCode !== 1 || isReady(process) || process.hasFaulted || run.wasFull) return;
  const refusal = { host: host.name, message: causeOf(process) };
  if (REFUSAL.test(refusal.message))
    run.violation = checkUnchanged(refusal, { before, after: stateOf(host) });
}

/** A fault that has not struck by now must not strike during a later check. */
async function awaitFault(world: World, action: Start, process: Process): Promise<void> {
  const { host } = action;
  await world.until(() => process.hasFaulted || !host.isRunning, FAULT_WINDOW_MS);
  if (process.hasFaulted) action.onMistake?.();
  else if (host.isRunning) {
    await stopMember(world, host);
    const once = isReady(process) ? undefined : action.once;
    await startMember(world, { kind: 'start', host, once, isBackground: action.isBackground });
  }
}

/** Only a start to which the operator adds --force-new-cluster has consent to lose writes. */
function trackOrigin(world: World, { host, once }: Start, flags: Flags): void {
  const { origin, data } = host.directory;
  const joins = flags.join !== undefined || flags['initial-cluster-state'] === 'existing';
  if (once?.['force-new-cluster'] && origin !== undefined && origin.kind !== 'empty')
    host.directory = { origin: { ...world.newOrigin('force'), keeps: data }, data };
  else if (origin === undefined)
    host.directory = { origin: joins ? joinedOrigin(world) : world.newOrigin('empty'), data };
  if (flags['force-new-cluster'] && !once?.['force-new-cluster'])
    world.facts.add(`release ${host.release} restarted with --force-new-cluster`);
  if (host.directory.origin?.kind === 'empty') world.facts.add('started without data');
  if (host.directory.origin) world.adopt(host.directory.origin);
}

/** If only a member that has started without its data runs, that is the cluster which others join. */
export function joinedOrigin(world: World): Origin {
  const origins = world.hosts.flatMap(({ isRunning, directory }) =>
    isRunning ? (directory.origin ?? []) : [],
  );
  const empty = origins.find(({ kind }) => kind === 'empty');
  return empty === undefined || origins.includes(world.origin) ? world.origin : empty;
}

export async function stopMember(world: World, host: Host, signal?: 'SIGKILL'): Promise<void> {
  host.isEnabled = false;
  if (host.run === undefined || !host.isRunning) return;
  const { process } = host.run;
  if (signal === undefined && world.serving.includes(host)) {
    const view = await read(world, host, { serializable: true });
    if (view && host.directory.origin) host.directory = { ...host.directory, data: view.data };
  }
  world.record(host, signal ? 'systemctl kill -s KILL etcd' : 'systemctl stop etcd');
  process.kill(signal ?? 'SIGTERM');
  if (!(await world.until(() => !host.isRunning, STOP_TIMEOUT_MS))) process.kill('SIGKILL');
  await process.exited;
}
