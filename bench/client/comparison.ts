// Runs each scenario with this build's library and with a release's, on new clusters of this build.

import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { threeMembersIn } from '../../test/harness/cluster-processes.js';
import { OUR_ETCD, ROOT } from '../../test/harness/oracles.js';
import { checkoutOf } from '../../test/harness/release-checkout.js';
import { dataFolder, fail } from '../load/command-line.js';
import { SCENARIOS } from './scenarios.js';

const PROGRAM = fileURLToPath(new URL('measurement.js', import.meta.url));
const RATIO_MAX = 1.2;

/** Prints a table, and sets the exit code to 1 if this build is worse. */
export async function compareWithRelease(
  commit: string,
  names: readonly string[],
  rounds: number,
): Promise<void> {
  const release = checkoutOf(commit) ?? fail(`the git history has no commit ${commit}`);
  console.log(`| Scenario | Metric | This build | ${commit} | Result |\n|---|---|---|---|---|`);
  for (const name of names) {
    const { metric, noise } = SCENARIOS[name];
    let current = 0;
    let earlier = 0;
    for (let round = 0; round < rounds; round++) {
      current += (await measure(ROOT, name)) / rounds;
      earlier += (await measure(release, name)) / rounds;
    }
    const isMet = current <= Math.max(earlier * RATIO_MAX, earlier + noise);
    if (!isMet) process.exitCode = 1;
    const values = `${Math.ceil(current)} | ${Math.ceil(earlier)}`;
    console.log(`| ${name} | ${metric} | ${values} | ${isMet ? 'met' : '**missed**'} |`);
  }
}

async function measure(checkout: string, name: string): Promise<number> {
  const folder = dataFolder();
  const cluster = await threeMembersIn(folder, OUR_ETCD);
  try {
    await cluster.start();
    const leader = await cluster.leader();
    const [{ clientUrl: endpoint, pid }] = cluster.members.filter((member) => member !== leader);
    const stage = { endpoints: cluster.endpoints.split(','), follower: { endpoint, pid } };
    const args = ['--expose-gc', PROGRAM, checkout, name, JSON.stringify(stage)];
    return Number.parseFloat((await promisify(execFile)(process.execPath, args)).stdout);
  } finally {
    await cluster.kill9();
    rmSync(folder, { recursive: true });
  }
}
