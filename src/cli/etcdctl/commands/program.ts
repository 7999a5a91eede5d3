// Programs that `watch` and `lock` run: with our output, without our input, and Go's words for how
// they ended.

import { spawn } from 'node:child_process';
import { constants } from 'node:os';

export interface ProgramEnd {
  /** 0: all went well. */
  readonly exitCode: number;
  /** `exit status 3`, `signal: killed`; empty when all went well. */
  readonly complaint: string;
}

/** What Go's exit code is for a program that a signal has ended. */
const SIGNALED = 255;

const SIGNAL_WORDS: Readonly<Record<string, string>> = {
  SIGHUP: 'hangup',
  SIGINT: 'interrupt',
  SIGQUIT: 'quit',
  SIGABRT: 'aborted',
  SIGKILL: 'killed',
  SIGSEGV: 'segmentation fault',
  SIGPIPE: 'broken pipe',
  SIGALRM: 'alarm clock',
  SIGTERM: 'terminated',
};

export function runProgram(
  words: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): Promise<ProgramEnd> {
  const [name = '', ...args] = words;
  return new Promise((resolve) => {
    const child = spawn(name, args, {
      env: environment,
      stdio: ['ignore', 'inherit', 'inherit'],
    });
    child.on('error', (error: NodeJS.ErrnoException) => {
      resolve({ exitCode: 1, complaint: startComplaint(name, error) });
    });
    child.on('exit', (code, signal) => {
      if (signal !== null) {
        const words = SIGNAL_WORDS[signal] ?? `signal ${constants.signals[signal]}`;
        resolve({ exitCode: SIGNALED, complaint: `signal: ${words}` });
      } else resolve({ exitCode: code ?? 1, complaint: code === 0 ? '' : `exit status ${code}` });
    });
  });
}

function startComplaint(name: string, error: NodeJS.ErrnoException): string {
  const isPath = name.includes('/');
  if (error.code === 'ENOENT') {
    if (isPath) return `fork/exec ${name}: no such file or directory`;
    return `exec: "${name}": executable file not found in $PATH`;
  }
  return `fork/exec ${name}: ${error.code === 'EACCES' ? 'permission denied' : error.message}`;
}
