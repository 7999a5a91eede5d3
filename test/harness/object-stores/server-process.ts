// Waits for a server that another project has written, and ends it.

import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { until } from '../eventually.js';

export interface StartedServer {
  readonly port: number;
  stop(): Promise<unknown>;
}

/** `isReady` may reject until then. */
export async function whenReady(
  child: ChildProcess,
  port: number,
  isReady: () => Promise<boolean>,
): Promise<StartedServer> {
  const exit = once(child, 'exit');
  const stop = (): Promise<unknown> => {
    child.kill('SIGKILL');
    return exit;
  };
  try {
    await until(() => {
      if (child.exitCode !== null) throw new Error(`${child.spawnargs.join(' ')} has exited`);
      return isReady().catch(() => false);
    });
  } catch (error) {
    await stop();
    throw error;
  }
  return { port, stop };
}
