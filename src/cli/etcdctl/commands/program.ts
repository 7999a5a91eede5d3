// Programs that `watch` and `lock` run: with our output, without our input, and Go's words for how
// they ended.

import { type ChildProcess, spawn } from 'node:child_process';
import { constants } from 'node:os';
import { inheritingNohup } from './nohup.js';
import { terminateTree } from './process-tree.js';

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

const START_ERRORS: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  E2BIG: 'argument list too long',
  ENOTDIR: 'not a directory',
  ENAMETOOLONG: 'file name too long',
  ELOOP: 'too many levels of symbolic links',
  ERR_INVALID_ARG_VALUE: 'invalid argument',
};

/** When `stop` aborts, terminates the program and its descendants and waits for them. */
export async function runProgram(
  words: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
  stop?: AbortSignal,
): Promise<ProgramEnd> {
  const [name = ''] = words;
  let child: ChildProcess;
  try {
    const [file = '', ...args] = inheritingNohup(words);
    child = spawn(file, args, { env: environment, stdio: ['ignore', 'inherit', 'inherit'] });
  } catch (error) {
    // Node reports only a few start failures as events, and throws the others.
    return { exitCode: 1, complaint: startComplaint(name, error as NodeJS.ErrnoException) };
  }
  let terminated: Promise<void> | undefined;
  const terminate = (): void => {
    if (child.pid !== undefined) terminated = terminateTree(child.pid);
  };
  stop?.addEventListener('abort', terminate);
  const end = await endOf(child, name);
  stop?.removeEventListener('abort', terminate);
  await terminated;
  return end;
}

function endOf(child: ChildProcess, name: string): Promise<ProgramEnd> {
  return new Promise((resolve) => {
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
  return `fork/exec ${name}: ${START_ERRORS[error.code ?? ''] ?? error.message}`;
}
