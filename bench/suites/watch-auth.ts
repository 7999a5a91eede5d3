// `npm run bench -- watch --auth-cost ROUNDS`: the CPU time per event without authentication, and for
// a user with one role. With `--peer`, which may be an earlier etcd-ts, it also measures that server.
// Each round has fresh servers, in alternating order. It prints the medians and the ranges.

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from '../../src/client/client.js';
import type { Host } from '../../src/host/host.js';
import { dataFolder } from '../load/command-line.js';
import { kindsOf, onServer, type SceneValues } from '../load/scene-bench.js';
import type { ServerKind, ServerProcess } from '../load/server-process.js';
import { fanOut } from './watch-scenes.js';

const METRIC = 'CPU per event, µs';
const SCENARIO = fanOut(1000, 500);

export async function printAuthCost(
  host: Host,
  rounds: number,
  values: SceneValues,
): Promise<void> {
  const sides = kindsOf(values, false).flatMap((kind) =>
    [false, true].map((hasAuth) => ({ kind, hasAuth, runs: [] as number[] })),
  );
  for (let round = 0; round < rounds; round++) {
    for (const { kind, hasAuth, runs } of round % 2 === 0 ? sides : sides.toReversed()) {
      runs.push(await measure(host, kind, hasAuth));
    }
  }
  console.log(`| Server | Authentication | ${METRIC} | Range | Change |\n|---|---|---|---|---|`);
  for (const { kind, hasAuth, runs } of sides) {
    const median = runs.sort((a, b) => a - b)[rounds >> 1];
    const cells = [
      kind.name === 'ours' ? 'etcd-ts' : 'peer',
      hasAuth ? 'on' : 'off',
      median.toFixed(2),
      `${runs[0].toFixed(2)} to ${runs[rounds - 1].toFixed(2)}`,
      `${(100 * (median / sides[0].runs[rounds >> 1] - 1)).toFixed(1)} %`,
    ];
    console.log(`| ${cells.join(' | ')} |`);
  }
}

async function measure(host: Host, kind: ServerKind, hasAuth: boolean): Promise<number> {
  const folder = dataFolder();
  const run = onServer(['--bcrypt-cost=4'], async (server) =>
    SCENARIO(server, host, hasAuth ? await enableAuth(server) : undefined),
  );
  try {
    return (await run(kind, join(folder, 'server')))[METRIC];
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Returns the token of a user that is not root. */
async function enableAuth(server: ServerProcess): Promise<string> {
  const client = new Client({ endpoints: `http://127.0.0.1:${server.clientPort}` });
  const { auth } = client.rpc;
  for (const name of ['root', 'app']) {
    await auth.userAdd({ name, password: name });
    await auth.roleAdd({ name });
    await auth.userGrantRole({ user: name, role: name });
  }
  await auth.roleGrantPermission({ name: 'app', perm: { permType: 2, key: 'f', rangeEnd: 'g' } });
  await auth.authEnable();
  const { token } = await auth.authenticate({ name: 'app', password: 'app' });
  client.close();
  return token;
}
