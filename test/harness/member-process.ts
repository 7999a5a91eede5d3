// A member as a process: any etcd binary (ours or the real one) on free ports over one data
// directory, to be started, killed with -9, stopped and started again, with another binary if
// wished. What a test needs to play power failures and swaps of binaries.
//
// A member keeps its ports over restarts. "Serves" means a linearizable read answered OK over
// gRPC, so a started member has a leader. The probe is written by hand on node:http2, so that it
// depends neither on our codec nor on a library. The log goes to a file beside the data directory,
// not through a pipe: a test that blocks its event loop would stop a member that logs.

import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, statSync } from 'node:fs';
import http2 from 'node:http2';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { freePort } from './free-port.js';

export interface MemberOptions {
  /** Path of an etcd server binary; may be changed between stops with `useBinary`. */
  readonly binary: string;
  /** Arguments before the server's flags, when `binary` is Node. */
  readonly leadingArgs?: readonly string[];
  /** Opens an IPC channel to the process. */
  readonly hasIpc?: boolean;
  readonly dataDir: string;
  readonly name?: string;
  readonly flags?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Where it is started; by default where the test runs. */
  readonly cwd?: string;
  /** Address that it listens on and is reached at. */
  readonly host?: string;
  /** Of its peer URL; `https` needs flags with certificates. */
  readonly peerScheme?: 'http' | 'https' | 'unix';
  /** Ports and cluster of a member of several; by default free ports and a cluster of one. */
  readonly clientPort?: number;
  readonly peerPort?: number;
  readonly initialCluster?: string;
  /** Flags instead of --initial-cluster: how else it finds the others. */
  readonly discovery?: readonly string[];
  /** By default beside the data directory; two members on one directory need two. */
  readonly logPath?: string;
  /** For a member under heavy load: how long a start, a stop and one probe may each take. */
  readonly patienceMs?: number | undefined;
}

/** How a process ended. */
export interface Exit {
  readonly code: number | null;
  readonly signal: string | null;
}

const START_TIMEOUT_MS = 90_000;
const STOP_TIMEOUT_MS = 30_000;
const PROBE_PAUSE_MS = 20;
const PROBE_TIMEOUT_MS = 2_000;
/** Only the tail of the log is kept; a chatty member must not eat the test's memory. */
const LOG_CHARACTERS_MAX = 1_048_576;
/** Ports are free when picked and may be taken a moment later by another test. */
const PORT_ATTEMPTS_MAX = 5;

export { freePort };

export class MemberProcess {
  readonly name: string;
  readonly dataDir: string;
  clientPort: number;
  peerPort: number;
  binary: string;
  /** Passed at every start, after the flags of the options. */
  readonly lastingFlags: string[] = [];
  private readonly options: MemberOptions;
  protected child: ChildProcess | undefined;
  private exit: Promise<Exit> | undefined;
  private failure = '';

  constructor(options: MemberOptions) {
    this.options = options;
    this.binary = options.binary;
    this.name = options.name ?? 'm1';
    this.dataDir = options.dataDir;
    this.clientPort = options.clientPort ?? 0;
    this.peerPort = options.peerPort ?? 0;
  }

  get clientUrl(): string {
    return `http://${this.host}:${this.clientPort}`;
  }

  get peerUrl(): string {
    return `${this.options.peerScheme ?? 'http'}://${this.host}:${this.peerPort}`;
  }

  private get host(): string {
    return this.options.host ?? '127.0.0.1';
  }

  get pid(): number | undefined {
    return this.child?.pid;
  }

  get isRunning(): boolean {
    return this.child !== undefined;
  }

  get logPath(): string {
    return this.options.logPath ?? `${this.dataDir}.log`;
  }

  /** The tail of what this member wrote, all starts together. */
  get logText(): string {
    if (!existsSync(this.logPath)) return this.failure;
    const text = readFileSync(this.logPath, 'utf8').slice(-LOG_CHARACTERS_MAX);
    return `${text}${this.failure}`;
  }

  /** What the next start runs; the swap of binaries over one directory. */
  useBinary(binary: string): void {
    this.binary = binary;
  }

  /** Starts the process and waits until it serves; rejects with its log if it does not. */
  async start(extraFlags: readonly string[] = []): Promise<void> {
    for (let attempt = 1; ; attempt += 1) {
      await this.choosePorts();
      this.spawn(extraFlags);
      try {
        await this.untilServing();
        return;
      } catch (error) {
        const taken = this.logText.includes('address already in use');
        await this.kill9();
        if (!taken || !this.picksPorts() || attempt === PORT_ATTEMPTS_MAX) throw error;
        this.clientPort = 0;
        this.peerPort = 0;
      }
    }
  }

  /** Starts the process without waiting; for members that cannot serve yet, or must fail. */
  spawn(extraFlags: readonly string[] = [], omitted?: RegExp): void {
    if (this.child !== undefined) throw new Error(`${this.name} runs already`);
    mkdirSync(this.dataDir, { recursive: true, mode: 0o700 });
    const log = openSync(this.logPath, 'a');
    const flags = this.flags().filter((flag) => !omitted?.test(flag));
    const { leadingArgs = [], hasIpc } = this.options;
    const child = spawn(this.binary, [...leadingArgs, ...flags, ...extraFlags], {
      stdio: hasIpc ? ['ignore', log, log, 'ipc'] : ['ignore', log, log],
      env: { ...process.env, ...this.options.env },
      ...(this.options.cwd === undefined ? {} : { cwd: this.options.cwd }),
    });
    closeSync(log);
    this.child = child;
    this.exit = new Promise((resolve) => {
      child.once('error', (error) => {
        this.failure = `cannot start ${this.binary}: ${error.message}\n`;
        this.child = undefined;
        resolve({ code: -1, signal: null });
      });
      child.once('close', (code, signal) => {
        this.child = undefined;
        resolve({ code, signal });
      });
    });
  }

  /** As a power failure of the process: nothing is flushed, no goodbye. */
  async kill9(): Promise<void> {
    this.child?.kill('SIGKILL');
    await this.exit;
  }

  /** SIGTERM and wait; a member that does not end in time is a failure. */
  async stop(): Promise<Exit> {
    const exit = this.exit;
    if (this.child === undefined || exit === undefined) return { code: 0, signal: null };
    this.child.kill('SIGTERM');
    const timeoutMs = this.options.patienceMs ?? STOP_TIMEOUT_MS;
    return withTimeout(exit, timeoutMs, () => `${this.name} did not stop\n${this.tail()}`);
  }

  /** The end of the running process, however it comes. */
  async ended(timeoutMs: number): Promise<Exit> {
    if (this.exit === undefined) throw new Error(`${this.name} was never started`);
    return withTimeout(this.exit, timeoutMs, () => `${this.name} runs on\n${this.tail()}`);
  }

  /** Resolves when the log, from the byte `fromBytes` on, holds `pattern`. */
  async untilLogged(pattern: RegExp, timeoutMs: number, fromBytes = 0): Promise<void> {
    const deadlineMs = Date.now() + timeoutMs;
    while (!pattern.test(this.logFrom(fromBytes))) {
      if (Date.now() > deadlineMs) throw new Error(`never logged ${pattern}\n${this.tail()}`);
      await pause(PROBE_PAUSE_MS);
    }
  }

  /** Size of the log now; what follows belongs to what happens next. */
  get logBytes(): number {
    return existsSync(this.logPath) ? statSync(this.logPath).size : 0;
  }

  logFrom(fromBytes: number): string {
    if (!existsSync(this.logPath)) return this.failure;
    return readFileSync(this.logPath).subarray(fromBytes).toString('utf8');
  }

  async untilServing(
    timeoutMs = this.options.patienceMs ?? START_TIMEOUT_MS,
    pauseMs = PROBE_PAUSE_MS,
  ): Promise<void> {
    const deadlineMs = Date.now() + timeoutMs;
    for (;;) {
      if (this.child === undefined) throw new Error(`${this.name} ended\n${this.tail()}`);
      if (await this.isServing()) return;
      if (Date.now() > deadlineMs) throw new Error(`${this.name} never served\n${this.tail()}`);
      await pause(pauseMs);
    }
  }

  /** A new member serves before it has written its storage version, which its status reports. */
  async untilStorageVersion(): Promise<void> {
    const deadlineMs = Date.now() + START_TIMEOUT_MS;
    while (Date.now() < deadlineMs) {
      const version = await (await fetch(`${this.peerUrl}/version`)).text();
      if (version.includes('"storage":"3.7.0"')) return;
      await pause(PROBE_PAUSE_MS);
    }
    throw new Error(`${this.name} never set its storage version\n${this.tail()}`);
  }

  /** Whether it answers a linearizable read at this moment. */
  isServing(): Promise<boolean> {
    return answersRead(this.clientUrl, this.options.patienceMs ?? PROBE_TIMEOUT_MS);
  }

  /** Whether the directory has been initialized by an earlier start. */
  get hasData(): boolean {
    return existsSync(join(this.dataDir, 'member'));
  }

  private flags(): string[] {
    const initialCluster = this.options.initialCluster ?? `${this.name}=${this.peerUrl}`;
    return [
      `--name=${this.name}`,
      `--data-dir=${this.dataDir}`,
      `--listen-client-urls=${this.clientUrl}`,
      `--advertise-client-urls=${this.clientUrl}`,
      `--listen-peer-urls=${this.peerUrl}`,
      `--initial-advertise-peer-urls=${this.peerUrl}`,
      ...(this.options.discovery ?? [`--initial-cluster=${initialCluster}`]),
      ...(this.options.flags ?? []),
      ...this.lastingFlags,
    ];
  }

  private picksPorts(): boolean {
    return this.options.clientPort === undefined && !this.hasData;
  }

  /** Before a `spawn` without `start`; ports that are known stay. */
  async choosePorts(): Promise<void> {
    if (this.clientPort === 0) this.clientPort = await freePort();
    if (this.peerPort === 0) this.peerPort = await freePort();
  }

  private tail(): string {
    return this.logText.slice(-4096);
  }
}

/** One linearizable Range of key "a" (gRPC frame written by hand); true if answered with OK. */
function answersRead(url: string, timeoutMs: number): Promise<boolean> {
  return new Promise((resolve) => {
    const session = http2.connect(url);
    const finish = (ok: boolean): void => {
      session.destroy();
      resolve(ok);
    };
    session.setTimeout(timeoutMs, () => finish(false));
    session.on('error', () => finish(false));
    const stream = session.request({
      ':method': 'POST',
      ':path': '/etcdserverpb.KV/Range',
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    stream.on('error', () => finish(false));
    stream.on('response', (headers) => {
      // With auth enabled, the read is rejected only after it has passed the ReadIndex round.
      if (headers['grpc-message'] === 'etcdserver: user name is empty') finish(true);
      else if (headers['grpc-status'] !== undefined) finish(headers['grpc-status'] === '0');
    });
    stream.on('trailers', (trailers) => finish(trailers['grpc-status'] === '0'));
    stream.on('close', () => finish(false));
    stream.resume();
    stream.end(Buffer.from([0, 0, 0, 0, 3, 0x0a, 1, 0x61]));
  });
}

function withTimeout<T>(work: Promise<T>, timeoutMs: number, complaint: () => string): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error(complaint())), timeoutMs);
    const settle = (run: () => void): void => {
      clearTimeout(timer);
      run();
    };
    work.then(
      (value) => settle(() => resolve(value)),
      (error) => settle(() => reject(error)),
    );
  });
}
