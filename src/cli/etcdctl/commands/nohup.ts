// Passes nohup on to the programs that etcdctl runs.
//
// Node resets every signal in a child, so the child has to start through nohup itself. etcdctl also
// ignores SIGHUP as a service (bin/signals.js), but there the child must not: a shell script cannot
// trap a signal that was ignored when it started.

import { accessSync, closeSync, constants, openSync, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { isatty } from 'node:tty';

/** A program that cannot start is left as it is, so that its error stays that of Go etcd. */
export function inheritingNohup(words: readonly string[]): readonly string[] {
  const needsNohup = isUnderNohup() && isRunnable(words[0] ?? '') && isRunnable('nohup');
  return needsNohup ? ['nohup', ...words] : words;
}

function isUnderNohup(): boolean {
  if (process.listenerCount('SIGHUP') === 0 || [1, 2].some(isatty)) return false;
  // bash and zsh put the path of the command into `_`.
  return process.env._?.endsWith('/nohup') || hasControllingTerminal();
}

function hasControllingTerminal(): boolean {
  try {
    closeSync(openSync('/dev/tty', constants.O_RDONLY | constants.O_NONBLOCK));
    return true;
  } catch {
    return false;
  }
}

function isRunnable(name: string): boolean {
  if (name.includes('/')) return isExecutableFile(name);
  const folders = (process.env.PATH ?? '').split(delimiter);
  return folders.some((folder) => isExecutableFile(join(folder, name)));
}

function isExecutableFile(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
