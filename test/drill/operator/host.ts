// A machine as its operator knows it: the unit file, the process, and where its data came from.

import type { Machine, Process, Release } from '../sites/site.js';
import type { Violation } from '../violation.js';

/** Without the dashes. `true` is a flag without a value, and `undefined` removes the flag. */
export type Flags = Readonly<Record<string, string | true | undefined>>;
/** Values by key. */
export type Data = ReadonlyMap<string, string>;

/** A history. A restore or --force-new-cluster begins one, and so does a start without data. */
export interface Origin {
  readonly kind: 'bootstrap' | 'restore' | 'force' | 'empty';
  /** What the operator's consent does not cover: these writes must survive. */
  keeps: Data | undefined;
  /** The voters of the history before it. */
  readonly earlierVoters: readonly Host[];
}

export interface Directory {
  readonly origin: Origin | undefined;
  /** What the member last served from it. */
  readonly data: Data;
}

export const NO_DIRECTORY: Directory = { origin: undefined, data: new Map() };

export interface Run {
  readonly process: Process;
  readonly flags: Flags;
  /** Its volume was full at some time. */
  wasFull: boolean;
  /** Set if it refused to start, but changed its directory. */
  violation?: Violation;
}

export class Host {
  readonly name: string;
  readonly machine: Machine;
  readonly dataDir: string;
  readonly walDir: string | undefined;
  release: Release = 'current';
  /** The unit file, which persists over restarts. Empty on a machine that was never used. */
  flags: Flags = {};
  addressIndex = 0;
  run: Run | undefined;
  /** Whether the supervisor keeps it running. */
  isEnabled = false;
  /** The number of steps for which the machine stays off; infinite if it is lost. */
  offSteps = 0;
  directory = NO_DIRECTORY;
  /** The directory that was last moved aside. */
  aside: { readonly suffix: string; readonly directory: Directory } | undefined;
  /** What the snapshot file on this machine contains. */
  snapshotData: Data = new Map();
  /** The --initial-cluster that `member add` printed for it. */
  printedCluster: string | undefined;

  constructor(machine: Machine, layout: { isRelative: boolean; hasWalDir: boolean }) {
    const prefix = layout.isRelative ? '' : `${machine.home}/`;
    this.name = machine.name;
    this.machine = machine;
    this.dataDir = `${prefix}${this.name}.etcd`;
    this.walDir = layout.hasWalDir ? `${prefix}${this.name}.wal` : undefined;
  }

  get directories(): string[] {
    return this.walDir === undefined ? [this.dataDir] : [this.dataDir, this.walDir];
  }

  /** The flags of `etcdutl` that name its directories. */
  get place(): string[] {
    return argumentsOf({ 'data-dir': this.dataDir, 'wal-dir': this.walDir });
  }

  get isRunning(): boolean {
    return this.run !== undefined && this.run.process.exitCode === undefined;
  }

  get isOff(): boolean {
    return this.offSteps > 0;
  }

  get isReplica(): boolean {
    return this.flags['read-replica'] !== undefined;
  }

  get clientUrl(): string {
    return String(this.flags['advertise-client-urls']);
  }

  url(kind: 'client' | 'peer', scheme: string, addressIndex = this.addressIndex): string {
    const { host, clientPort, peerPort } = this.machine.addresses[addressIndex];
    return `${scheme}://${host}:${kind === 'client' ? clientPort : peerPort}`;
  }

  hasPeerUrl(url: string): boolean {
    return [0, 1].some((index) => url.endsWith(this.url('peer', '', index)));
  }

  edit(changes: Flags): void {
    const entries = Object.entries({ ...this.flags, ...changes });
    this.flags = Object.fromEntries(entries.filter(([, value]) => value !== undefined));
    const advertised = String(this.flags['initial-advertise-peer-urls']);
    this.addressIndex = advertised.endsWith(this.url('peer', '', 1)) ? 1 : 0;
  }

  fingerprint(): string {
    return this.directories.map((path) => this.machine.fingerprint(path)).join();
  }

  files(): string[] {
    return this.directories.flatMap((path) =>
      this.machine.list(path).map((file) => `${path}/${file}`),
    );
  }
}

export function argumentsOf(flags: Flags): string[] {
  return Object.entries(flags).flatMap(([name, value]) => {
    if (value === undefined) return [];
    return value === true ? [`--${name}`] : [`--${name}`, value];
  });
}

export function flagsOf(words: readonly string[]): Flags {
  const entries = words.flatMap((word, at) => {
    const next = words[at + 1];
    if (!word.startsWith('--')) return [];
    return [[word.slice(2), next === undefined || next.startsWith('--') ? true : next] as const];
  });
  return Object.fromEntries(entries);
}

/** The changes that remove these flags. */
export function without(...names: string[]): Flags {
  return Object.fromEntries(names.map((name) => [name, undefined]));
}

export const NO_INITIAL_FLAGS = without(
  'initial-cluster',
  'initial-cluster-state',
  'initial-cluster-token',
);
export const NO_JOIN_FLAGS = without(
  'join',
  'join-replace',
  'join-user',
  'join-password',
  'join-certs-dir',
  'read-replica',
);
/** What doctor calls FLAGS. */
export const USUAL_FLAGS: Flags = { ...NO_INITIAL_FLAGS, ...NO_JOIN_FLAGS };
