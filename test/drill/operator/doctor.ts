// Runs `etcdctl doctor`, and turns the commands that it prints into actions, as OPERATIONS.md describes
// under "Run the printed commands".

import type { Finding } from '../../../src/client/admin/doctor/facts.js';
import { outputOf } from '../../harness/program-output.js';
import { read } from '../checks/traffic.js';
import { Violated } from '../violation.js';
import {
  type Action,
  etcdctl,
  etcdutl,
  install,
  moveAside,
  sleep,
  start,
  stop,
} from './actions.js';
import { type Flags, flagsOf, type Host, USUAL_FLAGS } from './host.js';
import { connected, finish, launch } from './programs.js';
import {
  backupFlag,
  joinCommand,
  joinCredentials,
  promote,
  recovery,
  restoration,
} from './recipes.js';
import type { World } from './world.js';

export interface Diagnosis {
  readonly exitCode: number;
  readonly findings: readonly Finding[];
  /** The warnings and the critical findings. */
  readonly problems: readonly Finding[];
}

/** Makes the operator also run the commands that a seed skips, because they change nothing that it checks. */
export interface Verbatim {
  readonly onOutput: (stdout: string) => void;
  /** Bash runs a line that has one of these, with its value. Needs a real site. */
  readonly placeholders?: Readonly<Record<string, string>>;
}

export async function runDoctor(world: World, flags: readonly string[] = []): Promise<Diagnosis> {
  const args = connected(world, ['doctor', '-w', 'json', ...flags]);
  const process = launch(world, { machine: world.admin, program: 'etcdctl', args });
  await finish(world, process);
  const report = process.stdout.startsWith('{') ? JSON.parse(process.stdout) : { findings: [] };
  const findings: Finding[] = report.findings;
  const all = findings.filter(({ severity }) => /warning|critical/.test(severity));
  const problems = all.filter(isProblem);
  // Rule 5 must still apply if the peer port is the only warning.
  const exitCode = all.length > 0 && problems.length === 0 ? 0 : (process.exitCode ?? 1);
  for (const { check, message } of problems) world.note(`${check}: ${message}`);
  return { exitCode, findings, problems };
}

/** The virtual site has authentication but no TLS, so that warning about its peer ports is expected. */
export function isProblem({ severity, message }: Finding): boolean {
  return /warning|critical/.test(severity) && !/although authentication is enabled/.test(message);
}

/** How many voters may fail, according to doctor. */
export function marginOf({ findings }: Diagnosis): number {
  const counts = findings.map(({ message }) => /(\d+) more may fail/.exec(message)?.[1]);
  return Number(counts.find((count) => count !== undefined) ?? 0);
}

/** The commands of a finding. By default, without those that only display something. */
export async function actionsOf(
  world: World,
  finding: Finding,
  verbatim?: Verbatim,
): Promise<Action[]> {
  const named = world.members.find(({ id }) => id === finding.member)?.host;
  if (named?.isRunning) {
    // Continuing from this member, or from a backup that is ahead of it, must keep what it has.
    const view = await read(world, named, { serializable: true });
    if (view) named.directory = { ...named.directory, data: view.data };
  }
  return (finding.commands ?? []).flatMap((line) => parseCommand(world, line, verbatim));
}

function parseCommand(world: World, line: string, verbatim?: Verbatim): Action[] {
  const [command, comment = ''] = line.split('  # ');
  const host = hostOf(world, comment);
  if (host === undefined) return [];
  const filled = command.replace(/\b[A-Z_]+\b/g, (word) => verbatim?.placeholders?.[word] ?? word);
  if (filled !== command)
    return [{ kind: 'script', host, run: () => runBash(world, host, filled) }];
  const [program, ...args] = wordsOf(fillPlaceholders(world, host, command)).flatMap(
    (word, at, words) => {
      if (word === 'DATA_DIR' && words[at - 1] === '--data-dir') return host.place.slice(1);
      return [word === 'DATA_DIR' ? host.dataDir : word];
    },
  );
  if (!verbatim && /^etcdctl (doctor|member list|endpoint status)/.test(command)) return [];
  // The drill slows no disk, but a busy host does. I/O priority changes nothing that the rules check.
  if (program === 'ionice') return [];
  if (/^systemctl start (--no-block )?etcd$/.test(command))
    return [start(host, { isBackground: true })];
  if (command === 'systemctl stop etcd') return [stop(host)];
  if (/^cp (NEW_|CURRENT_FILE)/.test(command)) return [install(host)];
  if (program === 'mv') return [moveAside(host)];
  if (program === 'rm')
    return [{ kind: 'delete', host, path: args[1].replace('DATA_DIR', host.dataDir) }];
  if (program === 'sleep') return [sleep(host, Number(args[0]))];
  const how = verbatim && { onSuccess: verbatim.onOutput };
  if (command.startsWith('etcdctl member join')) return [joinCommand(world, host, args)];
  if (command.startsWith('etcdctl member promote NEW_ID')) return [promote(world, host)];
  if (program === 'etcdctl') return [etcdctl(host, args, how)];
  if (program === 'etcdutl' && args[1] === 'restore') {
    const { data } = host.directory;
    return [restoration(world)(host, args, () => data)];
  }
  if (program === 'etcdutl' && args[0] === 'recover') return [recovery(world, host, () => args)];
  if (program === 'etcdutl') return [etcdutl(host, args, how)];
  if (program === 'etcd') return [startWith(world, host, args)];
  const detail = `the drill cannot run doctor's command: ${line}`;
  throw new Violated({ rule: 3, kind: 'no advice', detail, hosts: [] });
}

function runBash(world: World, host: Host, command: string): void {
  world.record(host, command);
  outputOf('bash', ['--norc', '-c', command], { cwd: host.machine.home });
}

/** Splits at spaces, and removes single quotes and backslashes as a shell does. */
function wordsOf(command: string): string[] {
  const words = command.match(/(?:'[^']*'|\\.|[^ ])+/g) ?? [];
  return words.map((word) =>
    word.replace(
      /'([^']*)'|\\(.)|'/g,
      (_, quoted, escaped) => quoted ?? escaped ?? unclosed(command),
    ),
  );
}

function unclosed(command: string): never {
  const detail = `doctor's command has an unclosed quote: ${command}`;
  throw new Violated({ rule: 3, kind: 'no advice', detail, hosts: [] });
}

/** Without a member list, doctor knows the members only by their IDs. */
function fillPlaceholders(world: World, host: Host, command: string): string {
  return command
    .replace(/\b(\w+)(=| --peer-urls )PEER_URL/g, (_, id, separator) => {
      const named = world.members.find((member) => member.id === id)?.host ?? host;
      return `${id}${separator}${world.peerUrlOf(named)}`;
    })
    .replaceAll('PEER_URL', world.peerUrlOf(host))
    .replace(/\bNAME\b/g, host.name);
}

function startWith(world: World, host: Host, args: readonly string[]): Action {
  const flags = flagsOf(args);
  const credentials = flags.join === undefined ? {} : joinCredentials(world, String(flags.join));
  const edit = (): Flags => ({
    ...USUAL_FLAGS,
    ...(world.sharedFlags['backup-url'] && backupFlag(world, host)),
    ...flags,
    ...credentials,
  });
  return start(host, { edit });
}

function hostOf(world: World, comment: string): Host | undefined {
  if (comment === 'on a new host') return world.spareHost();
  const name = /^on member (\S+)/.exec(comment)?.[1];
  if (name === undefined) return world.hosts.find(({ isOff }) => !isOff);
  return (
    world.hosts.find((host) => host.name === name) ??
    world.members.find(({ id }) => id === name)?.host
  );
}
