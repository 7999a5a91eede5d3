// Runs interop/steady: a real clientv3 that puts and watches.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { findInteropProgram } from '../../test/harness/oracles.js';
import type { Observations } from './observations.js';
import type { Stage } from './stage.js';

export interface GoClient {
  /** Waits for the requests in flight. */
  finish(): Promise<Observations & { readonly endedStreams: number }>;
}

export function findGoClient(): string {
  return findInteropProgram('steady') ?? assert.fail('this scenario needs Go');
}

export async function startGoClient(
  { cluster, programs }: Stage,
  { members = cluster.members, rate = 50, bytes = 1, watches = true } = {},
): Promise<GoClient> {
  const flags = [`-rate=${rate}`, `-bytes=${bytes}`, `-watch=${watches}`];
  const child = spawn(findGoClient(), [...flags, ...members.map(({ clientUrl }) => clientUrl)], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  programs.after(async () => void child.kill('SIGKILL'));
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const nextLine = async (): Promise<string> =>
    (await lines.next()).value ?? assert.fail('the Go client has failed');
  await nextLine();
  return {
    finish: async () => {
      child.stdin.end();
      return JSON.parse(await nextLine());
    },
  };
}
