// One run of one side of a row: its programs, its size and its directory. It starts the servers, and
// measures commands and running processes. Needs Linux and GNU time.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { Client } from '../../src/client/client.js';
import { until } from '../../test/harness/eventually.js';
import { freePort, MemberProcess } from '../../test/harness/member-process.js';
import { exactCpuMs, memoryBytes } from '../load/process-figures.js';
import { Programs } from '../load/programs.js';

export interface Usage {
  /** User and system time of all threads. */
  readonly cpuMs: number;
  readonly peakBytes: number;
}

export interface Toolset {
  readonly etcd: string;
  readonly etcdctl: string;
  readonly etcdutl: string;
}

export interface Server {
  readonly url: string;
  readonly pid: number;
}

export interface Member extends Server {
  readonly client: Client;
  readonly process: MemberProcess;
}

export interface MemberSetup {
  /** By default the stage's. */
  readonly binary?: string;
  readonly flags?: readonly string[];
  /** The member starts on a copy of this data directory. */
  readonly dataDir?: string;
}

const TIMEOUT_MS = 300_000;

export class Stage extends Programs {
  readonly tools: Toolset;
  readonly size: number;
  private membersCount = 0;

  constructor(folder: string, tools: Toolset, size: number) {
    super(folder);
    this.tools = tools;
    this.size = size;
  }

  path(name: string): string {
    return join(this.folder, name);
  }

  async member({
    binary = this.tools.etcd,
    flags = [],
    dataDir,
  }: MemberSetup = {}): Promise<Member> {
    const process = new MemberProcess({
      binary,
      dataDir: this.path(`member-${this.membersCount++}`),
      flags: ['--log-level=error', ...flags],
    });
    if (dataDir !== undefined) cpSync(dataDir, process.dataDir, { recursive: true });
    this.after(() => process.kill9());
    await process.start();
    const client = new Client({ endpoints: process.clientUrl, timeoutMs: TIMEOUT_MS });
    this.after(async () => client.close());
    return { url: process.clientUrl, pid: process.pid ?? 0, client, process };
  }

  async proxy(kind: 'gateway' | 'grpc-proxy', member: Server): Promise<Server> {
    const address = `127.0.0.1:${await freePort()}`;
    const flags = [`--endpoints=${new URL(member.url).host}`, `--listen-addr=${address}`];
    if (kind === 'grpc-proxy') flags.push(`--data-dir=${this.path('proxy')}`);
    const { pid = 0 } = this.start(this.tools.etcd, [kind, 'start', ...flags]);
    const url = `http://${address}`;
    await until(() => fetch(`${url}/version`).then(Boolean, () => false));
    return { url, pid };
  }

  /** Runs a program, which must succeed. Its output goes through a pipe, and is discarded. */
  async command(program: string, args: readonly string[]): Promise<Usage> {
    const report = this.path('usage');
    const child = spawn('time', ['--format=%U %S %M', `--output=${report}`, program, ...args], {
      cwd: this.folder,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    child.stdout.resume();
    const [errors, [code]] = await Promise.all([text(child.stderr), once(child, 'close')]);
    if (code !== 0) throw new Error(`${program} ${args.join(' ')} exited with ${code}:\n${errors}`);
    const [user, system, peakKibibytes] = readFileSync(report, 'utf8').split(' ').map(Number);
    return { cpuMs: 1000 * (user + system), peakBytes: 1024 * peakKibibytes };
  }

  etcdctl({ url }: Pick<Server, 'url'>, ...args: string[]): Promise<Usage> {
    const flags = [`--endpoints=${url}`, `--command-timeout=${TIMEOUT_MS}ms`];
    return this.command(this.tools.etcdctl, [...flags, ...args]);
  }

  etcdutl(...args: string[]): Promise<Usage> {
    return this.command(this.tools.etcdutl, args);
  }
}

/** What a running server uses while `load` runs. */
export async function usageOf({ pid }: Server, load: () => Promise<unknown>): Promise<Usage> {
  writeFileSync(`/proc/${pid}/clear_refs`, '5');
  const startMs = exactCpuMs(pid);
  await load();
  return { cpuMs: exactCpuMs(pid) - startMs, peakBytes: memoryBytes(pid, 'VmHWM') };
}

/** Measures a second run of `load`, because a server spends most of its life after V8's warm-up. */
export async function warmUsageOf(server: Server, load: () => Promise<unknown>): Promise<Usage> {
  await load();
  return usageOf(server, load);
}
