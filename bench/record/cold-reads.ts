// The published scenario with a database that exceeds the member's memory. It needs root.

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { limitedLauncher } from '../../test/harness/memory-limit.js';
import { Load, type LoadFigures } from '../load/generator.js';
import { limitReads } from '../load/read-limit.js';
import { PUT_RANDOM, putShuffled, rangeRandom } from '../load/requests.js';
import { ServerProcess } from '../load/server-process.js';
import { RATE, type Scenario } from './scenario.js';

const MEMORY_BYTES = 640 * 2 ** 20;
const OPTIONS = { flags: ['--quota-backend-bytes=8000000000'] };
const PUT = "another client's median put, ms";
const WARM_UP_MS = 4000;
const MEASURED_MS = 4000;

async function measure(loads: readonly Load[]): Promise<LoadFigures[]> {
  for (const load of loads) load.reset();
  await sleep(MEASURED_MS);
  return loads.map((load) => load.figures());
}

/** etcd-ts checks its database in the background after a start. */
async function untilIdle(member: ServerProcess): Promise<void> {
  for (let beforeMs = -Infinity; member.cpuMs() - beforeMs > 150; await sleep(2000))
    beforeMs = member.cpuMs();
}

export const COLD_READS: Scenario = {
  seconds: { setUp: 90, round: 70 },
  async setUp({ kind, folder, scaled }) {
    const keys = scaled(200_000);
    const filled = new ServerProcess(kind, folder, OPTIONS);
    await filled.timedStart();
    const request = putShuffled(keys, 8000);
    const fill = new Load(filled.clientPort, {
      connections: 4,
      streams: 32,
      request,
      requestsMax: keys,
    });
    await fill.finished.finally(() => fill.close());
    await filled.kill9();
    return async () => {
      // Pages that were cached outside the cgroup would not count towards its limit.
      filled.evictDatabase();
      const cleanUps: (() => unknown)[] = [];
      const [program, ...args] = kind.command;
      const owner = { after: (cleanUp: () => unknown) => void cleanUps.push(cleanUp) };
      const limited =
        limitedLauncher(owner, program, { limitBytes: MEMORY_BYTES, folder }) ??
        assert.fail('this scenario needs a writable memory cgroup');
      const member = new ServerProcess({ ...kind, command: [limited, ...args] }, folder, OPTIONS);
      const startMs = await member.timedStart();
      await untilIdle(member);
      const loads = [
        new Load(member.clientPort, { connections: 8, streams: 8, request: rangeRandom(keys) }),
        new Load(member.clientPort, { connections: 1, streams: 1, request: PUT_RANDOM() }),
      ];
      await sleep(WARM_UP_MS);
      const [gets, puts] = await measure(loads);
      cleanUps.push(limitReads(member.pid, folder, 1000));
      const [slowGets, slowPuts] = await measure(loads);
      for (const load of loads) load.close();
      await member.kill9();
      for (const cleanUp of cleanUps) await cleanUp();
      return {
        'Beyond memory: restart after `kill -9`': { 'time, s': startMs / 1000 },
        'Beyond memory: gets of 64 clients': { [RATE]: gets.perSecond, [PUT]: puts.p50Ms },
        'Beyond memory: the same at 1,000 disk reads/s': {
          [RATE]: slowGets.perSecond,
          [PUT]: slowPuts.p50Ms,
        },
      };
    };
  },
};
