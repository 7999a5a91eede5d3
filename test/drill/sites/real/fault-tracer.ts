// Injects a fault into a program with strace, and reads from the trace whether it has struck.
//
// strace counts each system call separately in each thread, so `nth` is a lower bound on the
// process's count. For the same reason another thread could be struck later, so the tracer is
// detached after the first strike.

import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Fault, Release } from '../site.js';
import { listFiles, unlessMissing } from './directory-contents.js';

const POSITIONAL_WRITES = 'pwrite64,pwritev,pwritev2';
/** A question mark allows a call that the architecture lacks. */
const SYSTEM_CALLS: Readonly<Record<Fault['call'], string>> = {
  read: 'read,readv,pread64,preadv,preadv2',
  write: `write,writev,${POSITIONAL_WRITES}`,
  sync: 'fsync,fdatasync',
  rename: '?rename,?renameat,renameat2',
};

const FIRST_WAL = '0000000000000000-0000000000000000.wal';
/** What Go etcd and its tools create below a path in their arguments. */
const CREATED_FILES = [
  'member/snap/db',
  `member/wal.tmp/${FIRST_WAL}`,
  `member/wal/${FIRST_WAL}`,
  'member/wal/0.tmp',
  'member/wal/1.tmp',
];

/** One pool thread keeps the count close to the process's. The bytecode cache is not a target. */
export const TRACED_ENVIRONMENT = {
  UV_THREADPOOL_SIZE: '1',
  UV_USE_IO_URING: '0',
  NODE_COMPILE_CACHE: '/dev/null',
} as const;

export interface FaultTarget {
  readonly release: Release;
  readonly args: readonly string[];
  readonly home: string;
  readonly shared: string;
}

export class FaultTracer {
  /** Precedes the program's command line. With -D, the program keeps the spawned process ID. */
  readonly command: readonly string[];
  private readonly fault: Fault;
  private readonly tracePath: string;

  constructor(fault: Fault, target: FaultTarget, tracePath: string) {
    this.fault = fault;
    this.tracePath = tracePath;
    const { calls, paths } = selectCalls(fault, target);
    const effect = fault.effect === 'kill' ? 'signal=KILL' : `error=${fault.effect}`;
    this.command = [
      ...['strace', '-D', '-f', '--quiet=all', '-s0', '-o', tracePath, '-e', 'signal=none'],
      ...['-e', `trace=${calls}`, '-e', `inject=${calls}:${effect}:when=${fault.nth}`],
      ...paths.flatMap((path) => ['-P', path]),
    ];
  }

  hasStruck(): boolean {
    const trace = unlessMissing(() => readFileSync(this.tracePath, 'latin1')) ?? '';
    if (this.fault.effect !== 'kill') return trace.includes('(INJECTED)');
    // strace does not mark a call at which it sends a signal.
    const counts = new Map<string, number>();
    for (const [call] of trace.matchAll(/^\d+ +\w+\(/gm)) {
      counts.set(call, (counts.get(call) ?? 0) + 1);
    }
    return [...counts.values()].some((count) => count >= this.fault.nth);
  }

  /**
   * The program `pid` continues. SIGTERM would deadlock strace if the program is exiting. This waits
   * for the end of the tracer, which could otherwise swallow a signal for the program.
   */
  detach(pid: number): void {
    const sleeper = new Int32Array(new SharedArrayBuffer(4));
    try {
      for (let tracerPid = tracerOf(pid); tracerPid > 0; tracerPid = tracerOf(pid)) {
        process.kill(tracerPid, 'SIGKILL');
        Atomics.wait(sleeper, 0, 0, 1);
      }
    } catch (error) {
      // The program, and its tracer with it, can exit at any time.
      const { code } = error as NodeJS.ErrnoException;
      if (code !== 'ENOENT' && code !== 'ESRCH') throw error;
    }
  }
}

function tracerOf(pid: number): number {
  return Number(/^TracerPid:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'latin1'))?.[1]);
}

/** `read` and `write` also serve sockets and pipes, and strace can only select exact paths. */
function selectCalls({ call }: Fault, target: FaultTarget): { calls: string; paths: string[] } {
  if (call === 'sync' || call === 'rename') return { calls: SYSTEM_CALLS[call], paths: [] };
  const isPositional = call === 'write' && target.release !== 'go';
  if (isPositional) return { calls: POSITIONAL_WRITES, paths: [] };
  return { calls: SYSTEM_CALLS[call], paths: likelyFiles(target) };
}

/** The files that exist at the launch, and those that the arguments may name. */
function likelyFiles({ args, home, shared }: FaultTarget): string[] {
  const existing = [home, shared].flatMap((top) => listFiles(top).map((name) => join(top, name)));
  const named = ['default.etcd', ...args]
    .map((arg) => resolve(home, arg.replace(/^--[\w-]+=/, '')))
    .filter((path) => path.startsWith(`${home}/`))
    .flatMap((path) => [path, `${path}.part`, ...CREATED_FILES.map((name) => join(path, name))]);
  return [...new Set([...existing, ...named])];
}
