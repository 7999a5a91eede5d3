// One run of a program on a virtual machine: its thread, its hosts, its signals and its end.

import type { EventEmitter } from 'node:events';
import { constants } from 'node:os';
import { inspect } from 'node:util';
import type { Network, Timers } from '../../../../src/host/host.js';
import { createJobs } from '../../../../src/host/jobs.js';
import { createMemoryPasswords } from '../../../../src/sim/world/memory-passwords.js';
import { createBorder } from '../../../../src/host/node/border.js';
import type { NodeHost, NodeHostOptions } from '../../../../src/host/node/node-host.js';
import {
  type DiskOperation,
  type DiskVerdict,
  SimCrash,
} from '../../../../src/sim/world/disk-faults.js';
import { createPrng } from '../../../../src/host/prng.js';
import type { SimBucket } from '../../../../src/sim/world/sim-bucket.js';
import { SimHost } from '../../../../src/sim/world/sim-host.js';
import { EventKind, type EventKindCode } from '../../../../src/sim/world/world.js';
import type { Launch, Process, Signal } from '../site.js';
import { nodeProcessOf } from './node-process.js';
import { type PortTable, Sockets, type Stack } from './port-table.js';
import { ProcessDisk } from './process-disk.js';
import type { Scheduler } from './scheduler.js';
import type { Volume } from './volume.js';

/** How long Node takes to load a program. */
const LOAD_US = [40_000, 120_000] as const;
const JOB_STEP_US = 50;

export interface ProcessOptions {
  readonly scheduler: Scheduler;
  readonly ports: PortTable;
  readonly bucket: SimBucket;
  readonly stack: Stack;
  readonly volume: Volume;
  readonly machineName: string;
  readonly pid: number;
  /** The program's name and its arguments. */
  readonly commandLine: readonly string[];
  readonly launch: Launch;
  readonly main: () => void;
}

/** Marks its process as running during each event. */
class Thread extends SimHost {
  onEvent: () => void = () => undefined;
  /** The events that have arrived since a SIGSTOP. */
  private held: [EventKindCode, () => void][] | undefined;

  suspend(): void {
    this.held ??= [];
  }

  resume(): void {
    // The script continues in an event of its own, so these must not run inside it.
    this.world.after(0, () => {
      const { held = [] } = this;
      this.held = undefined;
      for (const [kind, run] of held) this.deliver(kind, run);
    });
  }

  override deliver(kind: EventKindCode, run: () => void): void {
    if (this.held !== undefined) {
      this.held.push([kind, run]);
      return;
    }
    super.deliver(kind, () => {
      this.onEvent();
      run();
    });
  }
}

export class VirtualProcess implements Process {
  stdout = '';
  stderr = '';
  exitCode: number | undefined;
  hasFaulted = false;
  readonly exited: Promise<number>;
  readonly options: ProcessOptions;
  readonly thread: Thread;
  readonly pid: number;
  /** For the program's direct uses of node:fs. */
  readonly disk: ProcessDisk;
  /** The program's `process`. */
  readonly node: EventEmitter;
  readonly startedMs: number;
  private readonly releases = new Set<() => void>();
  private resolveExited: (exitCode: number) => void = () => undefined;
  private faultCalls = 0;

  constructor(options: ProcessOptions) {
    const { scheduler, volume, pid, main } = options;
    const { world } = scheduler;
    this.options = options;
    this.pid = pid;
    this.exited = new Promise((resolve) => {
      this.resolveExited = resolve;
    });
    const thread = new Thread({
      world,
      number: pid,
      boot: 1,
      drive: volume.drive,
      // Each host has its own sockets.
      network: () => ({}) as Network,
      diskFaults: { judge: (operation) => this.injectFault(operation) },
      onFatal: (error) => this.crash(error),
    });
    thread.onEvent = () => {
      scheduler.running = this;
    };
    this.thread = thread;
    this.startedMs = thread.clock.wallUs() / 1000;
    const border = createBorder((error) => this.crash(error));
    this.disk = new ProcessDisk(thread.disk, volume, border);
    this.releases.add(() => this.disk.release());
    this.node = nodeProcessOf(this);
    thread.schedule(EventKind.boot, world.streams.process.between(...LOAD_US), main);
  }

  kill(signal: Signal): void {
    if (signal === 'SIGKILL') this.end(exitCodeOf(signal));
    else if (signal === 'SIGSTOP') this.thread.suspend();
    else if (signal === 'SIGCONT') this.thread.resume();
    else this.thread.schedule(EventKind.world, 1, () => this.raise(signal));
  }

  /** Runs the program's handlers, or ends the process if it has none. */
  raise(signal: NodeJS.Signals): void {
    if (!this.node.emit(signal, signal)) this.exit(exitCodeOf(signal));
  }

  /** Ends the process from inside, and unwinds its stack. */
  exit(exitCode: number): never {
    this.end(exitCode);
    throw new SimCrash('the process has ended');
  }

  /** An uncaught exception or an unhandled rejection. */
  crash(error: unknown): void {
    this.print('stderr', `${inspect(error)}\n`);
    this.end(1);
  }

  print(stream: 'stdout' | 'stderr', text: string): void {
    if (this.exitCode === undefined) this[stream] += text;
  }

  /** Stands in for `createNodeHost`. */
  createHost({ onFatal }: NodeHostOptions): NodeHost {
    const { thread, options } = this;
    const { clock, crypto } = thread;
    thread.disk.assertAlive();
    const border = createBorder(onFatal);
    const timers: Timers = {
      after: (delayMs, run) => thread.timers.after(delayMs, () => border.run(run)),
      endOfTurn: (run) => thread.timers.endOfTurn(() => border.run(run)),
    };
    const disk = new ProcessDisk(thread.disk, options.volume, border);
    const network = new Sockets(options.ports, options.stack, thread, border);
    const stop = (): void => {
      border.close();
      network.close();
    };
    this.releases.add(stop).add(() => disk.release());
    return {
      clock,
      timers,
      jobs: createJobs(workClockOf(thread), timers),
      random: thread.random,
      disk,
      network,
      crypto,
      compression: thread.compression,
      passwords: createMemoryPasswords(timers, crypto),
      limits: thread.limits,
      claimPort: () => options.scheduler.unsupported('claimPort'),
      enter: border.run,
      keepAlive: () => undefined,
      close: (done = () => undefined) => {
        stop();
        disk.close(done);
      },
    };
  }

  private end(exitCode: number): void {
    if (this.exitCode !== undefined) return;
    this.exitCode = exitCode;
    this.thread.crash();
    for (const release of this.releases) release();
    this.releases.clear();
    // The script continues in an event of its own.
    this.thread.world.after(0, () => this.resolveExited(exitCode));
  }

  private injectFault({ kind }: DiskOperation): DiskVerdict | undefined {
    const { fault } = this.options.launch;
    if (kind !== fault?.call || ++this.faultCalls !== fault.nth) return undefined;
    this.hasFaulted = true;
    if (fault.effect === 'power-loss') this.options.volume.drive.crash(createPrng(fault.nth));
    if (fault.effect === 'kill' || fault.effect === 'power-loss')
      return this.exit(exitCodeOf('SIGKILL'));
    return { kind: 'error', code: fault.effect };
  }
}

function exitCodeOf(signal: NodeJS.Signals): number {
  return 128 + constants.signals[signal];
}

/** Each check of a job's budget stands for some work, so that slices end. */
function workClockOf(thread: SimHost): SimHost['clock'] {
  const monotonicUs = (): number => {
    thread.bill(JOB_STEP_US);
    return thread.clock.monotonicUs();
  };
  return { ...thread.clock, monotonicUs };
}
