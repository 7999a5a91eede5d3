// Launches a program for the operator, and records its command line.

import { shellWord } from '../../../src/base/operator-advice.js';
import type { Fault, Machine, Process, Release } from '../sites/site.js';
import { NotPortable } from '../violation.js';
import { argumentsOf } from './host.js';
import { ROOT_ACCOUNT, ROOT_CERTS, type World } from './world.js';

export interface Invocation {
  readonly machine: Machine;
  readonly program: 'etcd' | 'etcdctl' | 'etcdutl';
  readonly args: readonly string[];
  readonly release?: Release;
  readonly asRoot?: boolean;
  readonly fault?: Fault;
}

const COMMAND_TIMEOUT_MS = 30_000;
const ONLY_ETCD_TS =
  /^(--join.*|--read-replica|--auto-reclaim|--auto-repair|--certs-dir|--backup-url)$/;
const ONLY_OUR_ETCDUTL = ['backup', 'recover', 'salvage', 'accept-damage', 'check', 'certs'];

export function launch(world: World, invocation: Invocation): Process {
  const { machine, program, args, asRoot } = invocation;
  const release = releaseOf(world, invocation);
  // Another program makes other calls, so the same count would name another one.
  const fault = release === 'current' ? invocation.fault : undefined;
  const asServiceUser = world.has('service-user') && machine !== world.admin && !asRoot;
  const remarks = [
    release !== 'current' && `release ${release}`,
    asServiceUser && 'as the service user',
    fault && `${fault.effect} at ${fault.call} number ${fault.nth}`,
  ].filter(Boolean);
  const line = [
    program,
    ...args.map((word) => (word.length > 1000 ? 'LARGE_VALUE' : shellWord(word))),
  ].join(' ');
  world.record(machine, remarks.length > 0 ? `${line}  # ${remarks.join(', ')}` : line);
  return machine.start(program, args, { release, asServiceUser, ...(fault && { fault }) });
}

function releaseOf({ options }: World, { program, args, release }: Invocation): Release {
  if (release !== undefined && release !== 'current') return release;
  const writesDirectory = args[0] === 'member' && args[1] === 'join';
  if (program === 'etcdctl')
    return writesDirectory && options.reference === 'previous' ? 'previous' : 'current';
  if (options.reference !== undefined && args.includes('--in-place'))
    throw new NotPortable('--in-place');
  if (options.reference === 'go') {
    const missing =
      program === 'etcd'
        ? args.find((word) => ONLY_ETCD_TS.test(word))
        : ONLY_OUR_ETCDUTL.find((command) => command === args[0]);
    if (missing !== undefined) throw new NotPortable(missing);
  }
  return options.reference ?? 'current';
}

/** Waits for the end of a command, and interrupts one that hangs. Returns false in that case. */
export async function finish(world: World, process: Process): Promise<boolean> {
  if (await world.until(() => process.exitCode !== undefined, COMMAND_TIMEOUT_MS)) return true;
  world.note('the command hangs, and is interrupted');
  process.kill('SIGKILL');
  await process.exited;
  return false;
}

/** Adds the operator's connection flags to the arguments of `etcdctl`. */
export function connected(world: World, args: readonly string[], certs = ROOT_CERTS): string[] {
  const given = args.indexOf('--endpoints');
  const endpoints = given < 0 ? world.endpoints() : args[given + 1];
  const tls = {
    cacert: `${certs}/ca.crt`,
    cert: `${certs}/client.crt`,
    key: `${certs}/client.key`,
  };
  const flags = {
    ...(given < 0 && { endpoints }),
    ...(world.hasCertificates && tls),
    ...(world.hasRoot && { user: `${ROOT_ACCOUNT.user}:${ROOT_ACCOUNT.password}` }),
  };
  return [...args, ...argumentsOf(flags)];
}

interface LogLine {
  readonly level?: string;
  readonly msg?: string;
  readonly error?: string;
  readonly hint?: string;
}

/** The first fatal line of a server's log, or else the last error, or else its plain output. */
export function causeOf({ stderr }: Process): string {
  const lines = stderr.split('\n').filter((line) => line !== '');
  const entries = lines
    .filter((line) => /^\{"level":"(fatal|panic|error|warn)".*\}$/.test(line))
    .map((line) => JSON.parse(line) as LogLine);
  const fatal = entries.find(({ level }) => level === 'fatal' || level === 'panic');
  const plain = lines.find((line) => !line.startsWith('{'));
  const removal = entries.find(({ error }) => error?.includes('permanently removed'));
  const entry = fatal ?? removal ?? (plain === undefined ? entries.at(-1) : { msg: plain });
  // The message of a failed start repeats the beginning of its error.
  const headline = entry?.error
    ? entry.msg?.replace(/^(failed to start|stopping the member): .*/, '$1')
    : entry?.msg;
  return [headline, entry?.error, entry?.hint].filter(Boolean).join(': ') || 'no message';
}
