// A running program of a real site. The kernel kills it when this process ends, even by SIGKILL.

import { type ChildProcessWithoutNullStreams, type SpawnOptions, spawn } from 'node:child_process';
import { constants } from 'node:os';
import type { Process, Signal } from '../site.js';
import type { FaultTracer } from './fault-tracer.js';

const TRACE_POLL_MS = 5;

export interface ProcessOptions extends Pick<SpawnOptions, 'cwd' | 'env' | 'uid' | 'gid'> {
  readonly stdin: string | undefined;
  readonly tracer: FaultTracer | undefined;
}

export class RealProcess implements Process {
  stdout = '';
  stderr = '';
  exitCode: number | undefined;
  readonly exited: Promise<number>;
  private readonly child: ChildProcessWithoutNullStreams;
  private readonly tracer: FaultTracer | undefined;
  private hasStruck = false;

  constructor(command: readonly string[], { stdin, tracer, ...options }: ProcessOptions) {
    this.tracer = tracer;
    const args = ['--pdeathsig', 'KILL', ...(tracer?.command ?? []), ...command];
    this.child = spawn('setpriv', args, options);
    this.child.stdout.setEncoding('utf8').on('data', (text: string) => {
      this.stdout += text;
    });
    this.child.stderr.setEncoding('utf8').on('data', (text: string) => {
      this.stderr += text;
    });
    // A program may exit without reading its input.
    this.child.stdin.on('error', () => undefined).end(stdin);
    this.exited = this.waitForExit();
    if (tracer !== undefined) this.pollTrace();
  }

  get pid(): number {
    return this.child.pid;
  }

  get hasFaulted(): boolean {
    if (this.exitCode === undefined) this.readTrace();
    return this.hasStruck;
  }

  kill(signal: Signal): void {
    if (this.exitCode === undefined) this.readTrace();
    this.child.kill(signal);
  }

  /** The tracer shares the program's stderr, so its trace is complete when that closes. */
  private waitForExit(): Promise<number> {
    return new Promise((resolve, reject) => {
      this.child.once('error', reject).once('close', (code, signal) => {
        this.readTrace();
        this.exitCode = signal === null ? Number(code) : 128 + constants.signals[signal];
        resolve(this.exitCode);
      });
    });
  }

  private readTrace(): void {
    if (this.hasStruck || !this.tracer?.hasStruck()) return;
    this.hasStruck = true;
    const { pid, exitCode, signalCode } = this.child;
    if (pid !== undefined && exitCode === null && signalCode === null) this.tracer.detach(pid);
  }

  private pollTrace(): void {
    const timer = setInterval(() => this.readTrace(), TRACE_POLL_MS).unref();
    this.child.once('exit', () => clearInterval(timer));
  }
}
