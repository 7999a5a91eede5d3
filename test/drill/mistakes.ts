// The operator's mistakes, as transformations of any procedure's commands.

import type { Prng } from '../../src/host/prng.js';
import {
  type Action,
  type Command,
  type Commands,
  type File,
  moveAside,
  now,
  pick,
  restart,
  shuffled,
  sleep,
  stop,
  start,
  type Start,
  type Upload,
} from './operator/actions.js';
import { argumentsOf } from './operator/host.js';
import { finish, launch } from './operator/programs.js';
import { isReady } from './operator/supervisor.js';
import type { World } from './operator/world.js';
import type { ProcedureName } from './procedures/catalog.js';
import type { Capability, Fault } from './sites/site.js';

export interface Situation {
  readonly world: World;
  readonly random: Prng;
  readonly actions: readonly Action[];
  /** Marks the action in which the mistake takes effect, so that it counts only if that runs. */
  readonly mark: <A extends Action>(action: A) => A;
}

interface Mistake {
  /** Undefined if the commands offer no opportunity for it. */
  readonly apply: (situation: Situation) => Commands | Promise<Commands>;
  readonly only?: readonly ProcedureName[];
  readonly needs?: Capability;
}

const RESTORES = [
  'snapshot-restore',
  'backup-restore',
  'force-new-cluster',
  'salvage',
  'recover',
] as const;
const TLS_ROLLOUTS = [
  'enable-tls',
  'enable-certs-dir',
  'renew-certificates',
  'revoke-client',
  'rotate-cas',
] as const;
const ROLLOUTS = ['change-flag', 'upgrade', 'roll-back', 'switch-to-go', ...TLS_ROLLOUTS] as const;

const TABLE = {
  'some-members': { apply: onlySomeMembers, only: [...RESTORES, ...ROLLOUTS] },
  'wrong-order': { apply: wrongOrder },
  twice: { apply: twice },
  interrupted: { apply: interrupted },
  'wrong-file': { apply: wrongFile, only: ['snapshot-restore', ...TLS_ROLLOUTS] },
  'flag-left': { apply: flagLeft, only: ['force-new-cluster', 'replace', 'repair'] },
  'wal-dir-forgotten': { apply: walDirForgotten, only: ['replace', 'accept-damage', ...RESTORES] },
  'as-root': { apply: asRoot, needs: 'users' },
  'full-volume': { apply: fullVolume },
  'failing-call': { apply: failingCall },
  'member-down': { apply: memberDown },
  'old-directory': { apply: oldDirectory, only: ['remove', 'replace', ...RESTORES] },
} as const;

export type MistakeName = keyof typeof TABLE;
export const MISTAKES: Readonly<Record<MistakeName, Mistake>> = TABLE;

/** Replaces one of the actions that pass the test. */
function change<A extends Action>(
  { random, actions }: Situation,
  test: (action: Action) => action is A,
  replacement: (action: A) => Action[],
): Commands {
  const candidates = actions.filter(test);
  if (candidates.length === 0) return undefined;
  const chosen = pick(random, candidates);
  return actions.flatMap((action) => (action === chosen ? replacement(chosen) : [action]));
}

function isProgram(action: Action): action is Start | Command {
  return action.kind === 'start' || 'args' in action;
}

function isLocalCommand(action: Action): action is Command {
  return action.kind === 'etcdutl' || action.kind === 'join';
}

function usesDisk(action: Action): action is Start | Command {
  if (action.kind === 'etcdctl') return Array.isArray(action.args) && action.args[1] === 'save';
  return isProgram(action) && (action.kind !== 'start' || action.host.release === 'current');
}

function onlySomeMembers({ random, actions, mark }: Situation): Commands {
  const hosts = shuffled(random, [...new Set(actions.map(({ host }) => host))]);
  if (hosts.length < 2) return undefined;
  const skipped = hosts.slice(0, random.between(1, hosts.length - 1));
  const [first, ...rest] = actions.filter(({ host }) => !skipped.includes(host));
  return [mark(first), ...rest];
}

/** One command comes up to three places too early. */
function wrongOrder({ random, actions, mark }: Situation): Commands {
  const commands = actions.filter(({ kind }) => kind !== 'sleep');
  if (commands.length < 2) return undefined;
  const from = random.between(1, commands.length - 1);
  const [early] = commands.splice(from, 1);
  commands.splice(Math.max(0, from - random.between(1, 3)), 0, mark(early));
  return commands;
}

function twice(situation: Situation): Commands {
  const { random, actions, mark } = situation;
  if (random.chance(1, 2)) return [...actions, mark(actions[0]), ...actions.slice(1)];
  return change(situation, isProgram, (action) =>
    action.kind === 'start'
      ? [action, ...restart(action.host, mark(action))]
      : [action, mark({ ...action, isRepeat: true })],
  );
}

/** A program is killed, or the operator stops half way and the machines start their units. */
function interrupted(situation: Situation): Commands {
  const { world, random, actions, mark } = situation;
  if (actions.length < 2 || random.chance(1, 2)) return withFault(situation, 'kill');
  const done = actions.slice(0, random.between(1, actions.length - 1));
  const boots = world.roster.map((host) => start(host, { isBackground: true }));
  return [...done.slice(0, -1), mark(done[done.length - 1]), ...(random.chance(1, 2) ? boots : [])];
}

function failingCall(situation: Situation): Commands {
  return withFault(situation, pick(situation.random, ['EIO', 'ENOSPC']));
}

function withFault(situation: Situation, effect: Fault['effect']): Commands {
  const { random, mark } = situation;
  const calls = [
    'write',
    'sync',
    'rename',
    ...(effect === 'ENOSPC' ? [] : ['read' as const]),
  ] as const;
  const call = pick(random, calls);
  const nth = random.between(1, call === 'rename' ? 2 : pick(random, [3, 10, 30]));
  return change(situation, usesDisk, (action) => [
    mark({ ...action, fault: { call, nth, effect } }),
  ]);
}

function fullVolume(situation: Situation): Commands {
  return change(situation, isProgram, (action) => [
    situation.mark({ ...action, isVolumeFull: true }),
  ]);
}

function flagLeft(situation: Situation): Commands {
  const hasFlag = (action: Action): action is Start =>
    action.kind === 'start' && Object.keys(action.once ?? {}).length > 0;
  const { random, actions, mark } = situation;
  const flagged = actions.find(hasFlag);
  if (flagged === undefined) return undefined;
  const kept = actions.map((one) =>
    one === flagged ? mark({ ...flagged, keepsFlags: true }) : one,
  );
  return random.chance(1, 2) ? [...kept, ...restart(flagged.host)] : kept;
}

/** One command treats the member as if its WAL were in the data directory. */
function walDirForgotten(situation: Situation): Commands {
  const { world, mark } = situation;
  if (!world.has('wal-dir')) return undefined;
  const namesWal = (action: Action): action is Action =>
    action.kind === 'move-aside' ||
    (isLocalCommand(action) && now(action.args).includes('--wal-dir'));
  return change(situation, namesWal, (action) => {
    const { host } = action;
    if (!isLocalCommand(action)) {
      world.correction = [action];
      return [mark({ kind: 'move-aside', host, keepsWal: true })];
    }
    const args = now(action.args).filter((word) => word !== '--wal-dir' && word !== host.walDir);
    if (args[1] === 'restore' || (args[0] === 'recover' && !args.includes('--in-place')))
      world.correction = [moveAside(host), action];
    // A refusal that names the flag makes the operator add it.
    const attempts = [args];
    return [mark({ ...action, args: () => attempts.pop() ?? now(action.args) })];
  });
}

/** A server that ran as root is later started by its unit again. */
function asRoot(situation: Situation): Commands {
  const isLocal = (action: Action): action is Start | Command =>
    action.kind === 'start' || isLocalCommand(action);
  return change(situation, isLocal, (action) => [
    situation.mark({ ...action, asRoot: true }),
    ...(action.kind === 'start' ? restart(action.host, { isBackground: action.isBackground }) : []),
  ]);
}

/** A machine is off during the procedure, and returns with its old directory. */
function memberDown({ world, random, actions, mark }: Situation): Commands {
  const running = world.roster.filter(({ isRunning }) => isRunning);
  if (running.length < 2) return undefined;
  const host = pick(random, running);
  return [mark({ kind: 'power-off', host, steps: random.between(1, 3) }), ...actions];
}

/** Afterwards, a machine starts on the directory that it had before it was removed or restored. */
function oldDirectory({ world, random, actions, mark }: Situation): Commands {
  const moved = actions.filter(({ kind }) => kind === 'move-aside').map(({ host }) => host);
  // The others must remain a quorum, or the mistake itself would lose writes.
  const remaining = world.voters.filter(({ isOff }) => !isOff);
  if (moved.length > 0 && remaining.length < 3) return undefined;
  const host = moved.length > 0 ? pick(random, moved) : actions[0].host;
  const putBack: Action[] = moved.length > 0 ? [{ kind: 'put-back', host, isSwap: true }] : [];
  return [...actions, sleep(host, 1), stop(host), ...putBack, mark(start(host))];
}

async function wrongFile(situation: Situation): Promise<Commands> {
  const { world, random, actions, mark } = situation;
  const isUpload = (action: Action): action is Upload => action.kind === 'upload';
  const right = actions.find(isUpload)?.file;
  if (right === undefined) return undefined;
  const file = right.data
    ? await otherSnapshot(world, random, right)
    : { path: `pki/members/${world.hosts.at(-1)?.name}` };
  return change(situation, isUpload, (action) => {
    world.correction = [action];
    return [mark({ ...action, file })];
  });
}

/** An earlier snapshot, a truncated one, or one of another cluster. */
async function otherSnapshot(world: World, random: Prng, right: File): Promise<File> {
  const earlier = world.snapshots.filter(({ path }) => path !== right.path);
  if (earlier.length > 0 && random.chance(1, 2)) return pick(random, earlier);
  const path = `other${world.next()}.db`;
  if (random.chance(1, 2)) await saveOtherCluster(world, path);
  else {
    const bytes = world.admin.read(right.path) ?? new Uint8Array();
    const size = random.below(bytes.length);
    world.record(world.admin, `head -c ${size} ${right.path} > ${path}`);
    world.admin.write(path, bytes.subarray(0, size));
  }
  return { path, data: new Map() };
}

async function saveOtherCluster(world: World, path: string): Promise<void> {
  const machine = world.admin;
  const [{ host, clientPort, peerPort }] = machine.addresses;
  const [client, peer] = [clientPort, peerPort].map((port) => `http://${host}:${port}`);
  const args = argumentsOf({
    'data-dir': `${path}.etcd`,
    'initial-cluster': `default=${peer}`,
    'listen-client-urls': client,
    'advertise-client-urls': client,
    'listen-peer-urls': peer,
    'initial-advertise-peer-urls': peer,
  });
  const server = launch(world, { machine, program: 'etcd', args });
  await world.until(() => isReady(server), 15_000);
  for (const command of [
    ['put', 'key/other', 'cluster'],
    ['snapshot', 'save', path],
  ]) {
    const words = [...command, '--endpoints', client];
    await finish(world, launch(world, { machine, program: 'etcdctl', args: words }));
  }
  server.kill('SIGKILL');
  await server.exited;
}
