// Where a drill runs: machines with a shell, on virtual time or as real processes.
//
// A drill knows only this interface, so the same steps run on both sites. Paths are those that an
// operator types. A relative one starts at the machine's `home`, the working directory of all programs.

import type { Client, ClientOptions } from '../../../src/client/client.js';

export type Release = 'current' | 'previous' | 'go';
/** What not every site has. `users` is a service user beside root. */
export type Capability = 'previous' | 'go' | 'tls' | 'users';

export interface Site {
  readonly kind: 'virtual' | 'real';
  readonly capabilities: ReadonlySet<Capability>;
  /** A `--backup-url` that all machines reach. */
  readonly backupUrl: string;
  /** Created at the first use of its name. */
  machine(name: string): Machine;
  /** The site closes it at the end. */
  client(options: ClientOptions): Client;
  /** Monotonic. */
  nowMs(): number;
  /** The only way to wait, apart from the promises of this interface and of its clients. */
  sleep(durationMs: number): Promise<void>;
  /** Runs the script, and then ends all processes and removes all files. Called once. */
  run<T>(script: () => Promise<T>): Promise<T>;
}

export interface Address {
  readonly host: string;
  readonly clientPort: number;
  readonly peerPort: number;
}

export interface Machine {
  readonly name: string;
  /** Absolute. */
  readonly home: string;
  /** The usual address, and another one to move to. */
  readonly addresses: readonly [Address, Address];
  /** Starts a program in the background. */
  start(program: 'etcd' | 'etcdctl' | 'etcdutl', args: readonly string[], how?: Launch): Process;
  /** As `mv`, `cp -a` and `rm -rf` by root, on files or directories. `to` must not exist. */
  move(from: string, to: string): void;
  copy(from: string, to: string, target?: Machine): void;
  remove(path: string): void;
  /** The files below a directory, relative to it and sorted. Empty if it does not exist. */
  list(directory: string): string[];
  read(path: string): Uint8Array | undefined;
  /** Creates or replaces a file. */
  write(path: string, bytes: Uint8Array): void;
  /** Changes with the name, contents or owner of anything below the directory. */
  fingerprint(directory: string): string;
  /** As `chown -R` to the service user. Needs `users`. */
  giveToServiceUser(path: string): void;
  /** While full, whatever needs more space under `home` fails with ENOSPC. */
  setFull(isFull: boolean): void;
}

export interface Launch {
  /** `current` by default. */
  readonly release?: Release;
  /** Root by default. Needs `users`. */
  readonly asServiceUser?: boolean;
  readonly stdin?: string;
  readonly fault?: Fault;
}

/** Strikes once, at the process's `nth` call of this kind on a file, counted from 1. */
export interface Fault {
  readonly call: 'read' | 'write' | 'sync' | 'rename';
  readonly nth: number;
  /** Only the virtual site has `power-loss`, which is a kill that also drops unsynced writes. */
  readonly effect: 'EIO' | 'ENOSPC' | 'kill' | 'power-loss';
}

export type Signal = 'SIGTERM' | 'SIGKILL' | 'SIGSTOP' | 'SIGCONT';

export interface Process {
  readonly pid: number;
  /** So far. The log of `etcd` is on `stderr`, as JSON lines. */
  readonly stdout: string;
  readonly stderr: string;
  /** Undefined while it runs. 128 plus the number of a signal that ended it. */
  readonly exitCode: number | undefined;
  readonly exited: Promise<number>;
  /** Whether the launch's fault has struck. */
  readonly hasFaulted: boolean;
  kill(signal: Signal): void;
}
