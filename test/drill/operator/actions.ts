// The commands of a procedure, as data that a mistake can transform.

import type { Prng } from '../../../src/host/prng.js';
import type { Fault, Release } from '../sites/site.js';
import type { Data, Flags, Host } from './host.js';

/** A value that may depend on the output of an earlier command. */
export type Late<T> = T | (() => T);

interface Common {
  /** The member that the action concerns. */
  readonly host: Host;
  /** Called when a mistake has taken effect in this action. */
  readonly onMistake?: () => void;
}

interface Program extends Common {
  readonly fault?: Fault;
  readonly isVolumeFull?: boolean;
  readonly asRoot?: boolean;
}

export interface Start extends Program {
  readonly kind: 'start';
  /** Changes to the unit file. */
  readonly edit?: Late<Flags>;
  /** Flags for this start only. */
  readonly once?: Flags;
  /** The operator forgets to remove the `once` flags. */
  readonly keepsFlags?: boolean;
  readonly release?: Release;
  /** The next command does not wait for this member. */
  readonly isBackground?: boolean;
  /** The changes also reach a machine that is off, as with configuration management. */
  readonly isRollout?: boolean;
}

export interface Command extends Program {
  /** `etcdutl` and `join`, which is `etcdctl member join`, run on the member's machine. */
  readonly kind: 'etcdctl' | 'etcdutl' | 'join' | 'certs';
  readonly args: Late<readonly string[]>;
  /** Exit codes that are not a refusal, beside 0. */
  readonly accepts?: readonly number[];
  /** It has just succeeded, so a refusal needs no advice. */
  readonly isRepeat?: boolean;
  readonly onSuccess?: (stdout: string, exitCode: number) => void;
}

export interface File {
  readonly path: string;
  /** Set for a snapshot. */
  readonly data?: Data;
}

/** Copies a file or directory of the operator's machine to the member's. */
export interface Upload extends Common {
  readonly kind: 'upload';
  readonly file: File;
  readonly to: string;
}

export type Action =
  | Start
  | Command
  | Upload
  | (Common & { readonly kind: 'stop'; readonly signal?: 'SIGKILL' })
  | (Common & { readonly kind: 'move-aside' | 'copy-aside'; readonly keepsWal?: boolean })
  | (Common & { readonly kind: 'put-back'; readonly isSwap?: boolean })
  | (Common & { readonly kind: 'chown' | 'delete'; readonly path: string })
  | (Common & { readonly kind: 'power-off'; readonly steps: number })
  | (Common & { readonly kind: 'script'; readonly run: () => unknown })
  | (Common & { readonly kind: 'sleep'; readonly seconds: number });

/** Undefined if a procedure or a mistake does not apply to the cluster. */
export type Commands = Action[] | undefined;

export const stop = (host: Host): Action => ({ kind: 'stop', host });
export const moveAside = (host: Host): Action => ({ kind: 'move-aside', host });
export const sleep = (host: Host, seconds: number): Action => ({ kind: 'sleep', host, seconds });

/** Copies a member's own certificate directory to it. */
export function install(host: Host, pki = 'pki'): Upload {
  return { kind: 'upload', host, file: { path: `${pki}/members/${host.name}` }, to: 'certs' };
}

export function start(host: Host, how: Partial<Start> = {}): Start {
  return { ...how, kind: 'start', host };
}

export function restart(host: Host, how: Partial<Start> = {}): Action[] {
  return [stop(host), start(host, how)];
}

export function etcdctl(host: Host, args: Command['args'], how: Partial<Command> = {}): Command {
  return { ...how, kind: 'etcdctl', host, args };
}

export function etcdutl(host: Host, args: Command['args'], how: Partial<Command> = {}): Command {
  return { ...how, kind: 'etcdutl', host, args };
}

export function now<T extends object>(value: Late<T>): T {
  return typeof value === 'function' ? value() : value;
}

export function pick<T>(random: Prng, choices: readonly T[]): T {
  return choices[random.below(choices.length)];
}

export function shuffled<T>(random: Prng, items: readonly T[]): T[] {
  const rest = [...items];
  return items.map(() => rest.splice(random.below(rest.length), 1)[0]);
}
