// The published scenario with the write rate before and during the compaction of a large database.

import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Load } from '../load/generator.js';
import { FLAGS, fill, patientClient, timeMs } from '../load/large-database.js';
import { PUT_RANDOM } from '../load/requests.js';
import { ServerProcess } from '../load/server-process.js';
import { RATE, type Scenario } from './scenario.js';

const VALUE = randomBytes(3500);
const [QUOTA] = FLAGS;
const WARM_UP_MS = 1500;
const MEASURED_MS = 3000;

export const COMPACTION: Scenario = {
  seconds: { setUp: 40, round: 45 },
  async setUp({ kind, folder, scaled }) {
    const member = new ServerProcess(kind, folder, { flags: [QUOTA] });
    await member.timedStart();
    const client = patientClient(member);
    await fill(client, scaled(250_000), VALUE);
    return async () => {
      await fill(client, scaled(100_000), VALUE);
      const { revision } = await client.kv.put('last', '');
      const load = new Load(member.clientPort, {
        connections: 4,
        streams: 16,
        request: PUT_RANDOM(),
      });
      await sleep(WARM_UP_MS);
      load.reset();
      await sleep(MEASURED_MS);
      const before = load.figures();
      load.reset();
      const tookMs = await timeMs(() => client.kv.compact(revision, { physical: true }));
      const during = load.figures();
      load.close();
      return {
        'Puts of 64 clients during a compaction': {
          [RATE]: during.perSecond,
          'share of the rate before it, %': (100 * during.perSecond) / before.perSecond,
          'compaction time, s': tookMs / 1000,
        },
      };
    };
  },
};
