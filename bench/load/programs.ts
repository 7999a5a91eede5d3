// The processes beside the members of one run. None outlives the benchmark.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { basename, join } from 'node:path';

export function hasExited({ exitCode, signalCode }: ChildProcess): boolean {
  return exitCode !== null || signalCode !== null;
}

export class Programs {
  readonly folder: string;
  private readonly cleanUps: (() => Promise<void>)[] = [];

  constructor(folder: string) {
    this.folder = folder;
    process.prependListener('exit', this.stop);
  }

  /** `cleanUp` must send its signal before it first waits. */
  after(cleanUp: () => Promise<void>): void {
    this.cleanUps.push(cleanUp);
  }

  start(path: string, args: readonly string[]): ChildProcess {
    const log = openSync(join(this.folder, `${basename(path)}.log`), 'a');
    const child = spawn(path, args, { stdio: ['ignore', log, log] });
    closeSync(log);
    this.after(async () => {
      if (child.kill('SIGKILL')) await once(child, 'exit');
    });
    return child;
  }

  readonly stop = async (): Promise<void> => {
    process.off('exit', this.stop);
    await Promise.all(this.cleanUps.map((cleanUp) => cleanUp()));
  };
}
