// The advice that the operator recognizes in a refusal, and follows literally. A message that Go etcd
// shares has its advice in TROUBLESHOOTING.md. A refusal that matches no row violates rule 3.

import { observe } from '../checks/traffic.js';
import {
  type Action,
  type Command,
  etcdctl,
  moveAside,
  now,
  sleep,
  type Start,
  start,
  stop,
} from './actions.js';
import { type Host, without } from './host.js';
import { add, matchPeerUrls, rejoin, replace, restoreAgain, salvage } from './recipes.js';
import type { World } from './world.js';

/** Undefined if the advice cannot be followed now, as without a quorum. */
type Remedy = readonly Action[] | undefined;
export type Advice = () => Promise<Remedy>;

interface Refusal<A> {
  readonly world: World;
  readonly host: Host;
  /** The refused action, without the mistake. */
  readonly again: A;
  readonly match: RegExpExecArray;
}

type Row<A> = readonly [RegExp, (refusal: Refusal<A>) => Remedy | Promise<Remedy>];

const ANY_PROGRAM: readonly Row<Action>[] = [
  [
    /give this user ownership of "([^"]+)"|"([^"]+)" belongs to uid.*give this user access to it/,
    ({ host, again, match }) => [{ kind: 'chown', host, path: match[1] ?? match[2] }, again],
  ],
  [
    / at file:\/\/(\S+): EACCES.*give this user access to the whole backup/,
    ({ host, again, match }) => [{ kind: 'chown', host, path: match[1] }, again],
  ],
];

const STARTS: readonly Row<Start>[] = [
  [/permanently removed from the cluster/, afterRemoval],
  [
    /wait for it or run it again|run that command again with --wal-dir/,
    ({ world, host, again }) => {
      const restore = world.lastRestores.get(host);
      return restore && [restore, again];
    },
  ],
  [
    /restored from other data than its peers|belongs to another history than the WAL/,
    afterUnequalRestore,
  ],
  [
    /would split the cluster(: the other members have a quorum|.*(remove the flag|joined this one)\. (?!.*you delete))/,
    ({ host }) => [start(host, { edit: without('force-new-cluster') })],
  ],
  [
    /recovered with another peer URL/,
    ({ host }) => [start(host, { once: { 'restore-check=false': true } })],
  ],
  [/(?:would start|serves as) a second cluster/, keepRecovery],
  [/would split the cluster|removed from the cluster during its repair/, joinAgain],
  [/--auto-repair cannot proceed.*(member join|move this directory aside)/, afterRefusedRepair],
  [/start this one with --auto-repair/, afterDamage],
  [
    /(has already been bootstrapped|runs the restored cluster).*(member join|--join-replace)/,
    replaceIfQuorum,
  ],
  [/pass --join-replace if its disk is lost/, replaceIfQuorum],
  [/Later starts on this data are refused until you delete (\S+)/, afterVerdict],
  [
    /check --join, or delete the directory/,
    ({ host, again }) => [{ kind: 'delete', host, path: host.dataDir }, again],
  ],
  [/member count is unequal|error validating peerURLs/, addFirst],
  [/start the others first|incompatible with current running cluster/, retryWithQuorum],
  [/cannot fetch cluster info from peer urls|cannot connect to the peer port/, checkPeerUrls],
  [/--join-timeout has passed/, retryWithQuorum],
  [
    /--join has an http:.* use https:/,
    ({ host, again }) => [
      { ...again, edit: { join: String(host.flags.join).replaceAll('http:', 'https:') } },
    ],
  ],
  [/missing from --initial-advertise-peer-urls/, replaceIfQuorum],
  [/the WAL is there, but the database is not/, replaceIfQuorum],
  [/the WAL is missing from/, withItsData],
  [/failed to write a second database.*Correct that and start again/, ({ again }) => [again]],
  [
    /\b(?:remove|drop) (?:the flag )?--([a-z-]+)/i,
    ({ host, match }) => [start(host, { edit: without(match[1]) })],
  ],
];

const COMMANDS: readonly Row<Command>[] = [
  [/it is still running; stop it first/, ({ host, again }) => [stop(host), again]],
  [/If the member has --wal-dir, pass it/, ({ again }) => [again]],
  [/cannot join the cluster: .*(quorum|max-learners)/, retryWithQuorum],
  [
    /cannot add a voter: .*first run: etcdctl (member update \S+ --peer-urls[ =]\S+)/,
    ({ host, again, match }) => [etcdctl(host, match[1].split(' ')), again],
  ],
  [
    /unhealthy cluster|not enough started members|in sync with leader|too many learner/,
    ({ host, again }) => [sleep(host, 3), again],
  ],
  [/deadline exceeded|timed out|no leader|leader changed|server stopped/, retryWithQuorum],
  // The cluster is already as the command would leave it, or the command came too early.
  [
    /Peer URLs already exists|member ID already exist|member not found|can only promote a learner member/,
    () => [],
  ],
  [/(user|role) name already exists/, () => []],
  [/root user does not exist|user name not found/, () => undefined],
  [/no such file or directory|does not exist|ENOENT/, () => undefined],
  [
    /Error: (\S+) was rejected.*accept the damage with --base-snapshot/,
    ({ again, match }) => [{ ...again, args: [...now(again.args), '--base-snapshot', match[1]] }],
  ],
  [
    /would lack the v2 keys.*add (--discard-v2-keys)/,
    ({ again, match }) => [{ ...again, args: [...now(again.args), match[1]] }],
  ],
  [/(check|correct) (--data-dir (and|or) )?--wal-dir/, ({ again }) => [again]],
  [/stop the member first/, ({ host, again }) => [stop(host), again]],
  [/not empty|wal-dir ".*" exists/, ({ host, again }) => [stop(host), moveAside(host), again]],
  [
    /(\S+) exists; remove it/,
    ({ host, again, match }) => [{ kind: 'delete', host, path: match[1] }, again],
  ],
  [/start this member with --auto-repair/, afterDamage],
  [/run "etcdutl salvage/, afterDamage],
];

/** What a message must name for the operator to see that the file was the wrong one. */
const WRONG_FILE = /certificate|sha256|hash|truncated|--wal-dir and|check --(data|wal)-dir/;

export function startAdvice(world: World, again: Start, message: string): Advice | undefined {
  const advice = adviceOf([...ANY_PROGRAM, ...STARTS], world, again, message);
  if (advice !== undefined || again.host.release !== 'go') return advice;
  // The messages of Go etcd are not under test.
  return async () =>
    (await hasQuorum(world, again.host)) ? replace(world, again.host) : putBack(again.host);
}

export function commandAdvice(world: World, again: Command, message: string): Advice | undefined {
  return adviceOf([...ANY_PROGRAM, ...COMMANDS], world, again, message);
}

function adviceOf<A extends Action>(
  rows: readonly Row<A>[],
  world: World,
  again: A,
  message: string,
): Advice | undefined {
  const { host } = again;
  const { correction } = world;
  const isAboutPeers = /its peers/.test(message);
  if (correction[0]?.host === host && !isAboutPeers && WRONG_FILE.test(message)) {
    return async () => {
      world.correction = [];
      return [...correction, again];
    };
  }
  for (const [pattern, remedy] of rows) {
    const match = pattern.exec(message);
    if (match !== null) return async () => remedy({ world, host, again, match });
  }
  return undefined;
}

/** Whether the other members serve. An election may be in progress, so it checks twice. */
async function hasQuorum(world: World, except?: Host): Promise<boolean> {
  const isServing = (): boolean => world.serving.some((host) => host !== except);
  await observe(world);
  if (isServing() || !world.hosts.some(({ isRunning }) => isRunning)) return isServing();
  await world.site.sleep(3000);
  await observe(world);
  return isServing();
}

async function retryWithQuorum({ world, host, again }: Refusal<Action>): Promise<Remedy> {
  if (await hasQuorum(world)) return [sleep(host, 1), again];
  return again.kind === 'start' ? putBack(host) : undefined;
}

async function checkPeerUrls(refusal: Refusal<Start>): Promise<Remedy> {
  const { world, host, again } = refusal;
  const moves = matchPeerUrls(world);
  return moves.length > 0 ? [...moves, sleep(host, 1), again] : retryWithQuorum(refusal);
}

/** Without a quorum, only the member's own data helps. */
function putBack(host: Host): Remedy {
  return host.aside && [stop(host), { kind: 'put-back', host }, start(host)];
}

async function replaceIfQuorum({ world, host }: Refusal<Start>): Promise<Remedy> {
  if (!(await hasQuorum(world, host))) return putBack(host);
  return rejoin(world, host);
}

/** CLUSTER.md: its data directory cannot be reused. The cluster may list it under a new ID. */
async function afterRemoval({ world, host, match }: Refusal<Start>): Promise<Remedy> {
  const isAdded = host.flags['initial-cluster-state'] === 'existing' && !world.isCurrent(host);
  const advisesMove = match.input.includes('move its data directory and any --wal-dir aside');
  if (isAdded && advisesMove && !(await hasQuorum(world, host)))
    return [moveAside(host), start(host)];
  if (!(await hasQuorum(world, host)) && host.aside?.directory.origin === world.origin)
    return putBack(host);
  return world.serving.length > 0 && world.memberOf(host) ? replace(world, host) : [stop(host)];
}

/** RESTORE.md, "Members compare their restored data". */
async function afterUnequalRestore(refusal: Refusal<Start>): Promise<Remedy> {
  const { world, host } = refusal;
  if (await hasQuorum(world, host)) return replaceIfQuorum(refusal);
  return restoreAgain(world);
}

async function joinAgain({ world, host }: Refusal<Start>): Promise<Remedy> {
  if (!(await hasQuorum(world, host))) return undefined;
  return rejoin(world, host, { edit: without('force-new-cluster') });
}

/** The operator has chosen the recovered data, as in "The old members are back". */
function keepRecovery({ world, host }: Refusal<Start>): Remedy {
  const old = world.hosts.filter(
    (one) => one !== host && one.directory.origin !== host.directory.origin,
  );
  const path = `${host.dataDir}/member/start-refused`;
  return [...old.map(stop), { kind: 'delete', host, path }, start(host)];
}

function withItsData({ host }: Refusal<Start>): Remedy {
  return putBack(host);
}

async function addFirst({ world, host }: Refusal<Start>): Promise<Remedy> {
  if (!(await hasQuorum(world, host))) return undefined;
  return world.memberOf(host) ? replace(world, host, true) : add(world, host, false);
}

/** DISASTER_RECOVERY.md, "A member refuses to restart". */
async function afterVerdict({ world, host, match }: Refusal<Start>): Promise<Remedy> {
  if (await hasQuorum(world, host)) return replace(world, host);
  if (!world.isCurrent(host)) return undefined;
  const wrong = world.hosts.filter((one) => one.isRunning && !world.isCurrent(one));
  return wrong.length > 0 ? undefined : [{ kind: 'delete', host, path: match[1] }, start(host)];
}

async function afterDamage({ world, host, match }: Refusal<Action>): Promise<Remedy> {
  if (await hasQuorum(world, host)) return [start(host, { once: { 'auto-repair': true } })];
  return salvageAsPrinted(world, host, match.input);
}

async function afterRefusedRepair({ world, host, match }: Refusal<Start>): Promise<Remedy> {
  if (!(await hasQuorum(world, host))) return salvageAsPrinted(world, host, match.input);
  return rejoin(world, host);
}

/** The operator first starts the other voters, because they may be a quorum. */
function salvageAsPrinted(world: World, host: Host, message: string): Remedy {
  const others = world.voters.filter((one) => one !== host && one.offSteps !== Infinity);
  if (2 * others.length > world.voters.length && others.some(({ isRunning }) => !isRunning))
    return undefined;
  const printed = /[`"]etcdutl (salvage [^`"]+)/.exec(message)?.[1];
  return printed === undefined ? [start(host)] : salvage(world, host, printed.split(' '));
}
