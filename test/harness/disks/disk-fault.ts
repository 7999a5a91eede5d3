// Faults of a disk under a running server: strace makes chosen system calls on chosen files fail.
//
// Where strace is missing, or may not attach, a test is skipped with one plain line; under CI=true
// that is a failure, because a fault that nobody has seen is not handled.

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import type { TestContext } from 'node:test';

const ATTACH_TIMEOUT_MS = 60_000;

export interface Fault {
  /** Names of system calls, with commas. */
  readonly calls: string;
  /** errno's name. */
  readonly error: string;
  /** Only calls on these files. */
  readonly paths: readonly string[];
}

/** From when this resolves, every such call of the process fails. */
export function failCalls(t: TestContext, pid: number, fault: Fault): Promise<void> {
  return inject(t, pid, fault, `error=${fault.error}`);
}

/** From when this resolves, every such call of the process hangs for `delayMs`. */
export function delayCalls(
  t: Pick<TestContext, 'after'>,
  pid: number,
  fault: Omit<Fault, 'error'>,
  delayMs: number,
): Promise<void> {
  return inject(t, pid, fault, `delay_enter=${delayMs * 1000}`);
}

function inject(
  t: Pick<TestContext, 'after'>,
  pid: number,
  fault: Omit<Fault, 'error'>,
  action: string,
): Promise<void> {
  const args = [
    '-f',
    '-p',
    String(pid),
    ...fault.paths.flatMap((path) => ['-P', path]),
    '-e',
    `trace=${fault.calls}`,
    '-e',
    `inject=${fault.calls}:${action}`,
  ];
  const tracer = spawn('strace', args, { stdio: ['ignore', 'ignore', 'pipe'] });
  t.after(() => tracer.kill('SIGKILL'));
  return untilAttached(tracer);
}

function untilAttached(tracer: ChildProcess): Promise<void> {
  return new Promise((resolve, reject) => {
    let said = '';
    const timer = setTimeout(() => reject(new Error(`strace: ${said}`)), ATTACH_TIMEOUT_MS);
    tracer.stderr?.on('data', (chunk: Buffer) => {
      said += chunk.toString('utf8');
      if (!/attached/.test(said)) return;
      clearTimeout(timer);
      resolve();
    });
    tracer.once('exit', (code) => {
      clearTimeout(timer);
      reject(new Error(`strace ended with ${code}: ${said}`));
    });
  });
}
