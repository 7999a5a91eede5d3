// The `process` object of a program on the virtual site: Linux, root, no terminal and no variables.

import { EventEmitter } from 'node:events';
import type { SimHost } from '../../../../src/sim/world/sim-host.js';
import { EventKind } from '../../../../src/sim/world/world.js';
import type { Launch } from '../site.js';
import type { Scheduler } from './scheduler.js';

interface Owner {
  readonly options: {
    readonly pid: number;
    readonly commandLine: readonly string[];
    readonly launch: Launch;
    readonly scheduler: Scheduler;
  };
  readonly thread: SimHost;
  readonly exitCode: number | undefined;
  print(stream: 'stdout' | 'stderr', text: string): void;
  raise(signal: NodeJS.Signals): void;
  exit(exitCode: number): never;
}

/** What modules may read while they load, before any process runs. */
export const PLATFORM = {
  platform: 'linux',
  arch: 'x64',
  version: process.version,
  // The server leaves the flags of an unknown V8 alone.
  versions: { v8: '0' },
  env: Object.freeze({}),
  execArgv: [],
} as const;

export function nodeProcessOf(owner: Owner): EventEmitter {
  const { pid, commandLine, launch, scheduler } = owner.options;
  const events = new EventEmitter();
  return Object.assign(events, PLATFORM, {
    pid,
    argv: ['node', ...commandLine],
    stdin: {
      isTTY: false,
      async *[Symbol.asyncIterator]() {
        yield Buffer.from(launch.stdin ?? '');
      },
    },
    stdout: outputOf(owner, 'stdout'),
    stderr: outputOf(owner, 'stderr'),
    getBuiltinModule: () => undefined,
    geteuid: () => 0,
    emitWarning: (message: string, type: string) =>
      owner.print('stderr', `(node:${pid}) ${type}: ${message}\n`),
    exit: (exitCode = 0) => {
      if (owner.exitCode === undefined) events.emit('exit', exitCode);
      owner.exit(exitCode);
    },
    kill: (target: number, signal: NodeJS.Signals) =>
      target === pid ? owner.raise(signal) : scheduler.unsupported('signals to other processes'),
  });
}

function outputOf(owner: Owner, stream: 'stdout' | 'stderr'): EventEmitter {
  const decoder = new TextDecoder();
  return Object.assign(new EventEmitter(), {
    isTTY: false,
    writableLength: 0,
    write: (data: string | Uint8Array, done?: () => void) => {
      owner.print(stream, typeof data === 'string' ? data : decoder.decode(data, { stream: true }));
      if (done !== undefined) owner.thread.schedule(EventKind.world, 1, done);
      return true;
    },
  });
}
