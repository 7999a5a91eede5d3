// The published scenario with the write rate before and during the compaction of a large database.
// Each round has a new member and fixed numbers of writes, so that both servers compact the same data.

import { randomBytes } from 'node:crypto';
import { Load } from '../load/generator.js';
import { FLAGS, fill, patientClient, timeMs } from '../load/large-database.js';
import { PUT_RANDOM } from '../load/requests.js';
import { ServerProcess } from '../load/server-process.js';
import { eachRound, RATE, type Scenario } from './scenario.js';

const VALUE = randomBytes(3500);
const [QUOTA] = FLAGS;
const WARM_UP_PUTS = 20_000;
const MEASURED_PUTS = 50_000;

function startPuts({ clientPort }: ServerProcess, requestsMax = Infinity): Load {
  return new Load(clientPort, { connections: 4, streams: 16, request: PUT_RANDOM(), requestsMax });
}

async function rateOfPuts(member: ServerProcess, count: number): Promise<number> {
  const load = startPuts(member, count);
  await load.finished;
  load.close();
  return load.figures().perSecond;
}

export const COMPACTION: Scenario = {
  seconds: { round: 80 },
  setUp: eachRound(async ({ kind, folder, scaled }) => {
    const member = new ServerProcess(kind, folder, { flags: [QUOTA] });
    await member.timedStart();
    await using client = patientClient(member);
    await fill(client, scaled(250_000), VALUE);
    await fill(client, scaled(100_000), VALUE);
    const { revision } = await client.kv.put('last', '');
    await rateOfPuts(member, scaled(WARM_UP_PUTS));
    const rateBefore = await rateOfPuts(member, scaled(MEASURED_PUTS));
    const load = startPuts(member);
    const tookMs = await timeMs(() => client.kv.compact(revision, { physical: true }));
    const { perSecond } = load.figures();
    load.close();
    await member.kill9();
    return {
      'Puts of 64 clients during a compaction': {
        [RATE]: perSecond,
        'share of the rate before it, %': (100 * perSecond) / rateBefore,
        'compaction time, s': tookMs / 1000,
      },
    };
  }),
};
