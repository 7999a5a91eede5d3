// `npm run bench:tenants [-- --seconds 3 --rounds 15 --max-rps 500]`: the latency of one tenant while
// another sends puts at ten times its rate limit. Quiet and noisy phases alternate on one member. The
// noisy tenant runs in its own process, so that it does not delay the measuring event loop.
//
// One disk stall of 200 ms can decide the p99 of a whole run, whichever phase it hits. The result is
// therefore the median of the rounds' ratios, with the ratio over all requests beside it.

import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Code } from '../../src/base/errors.js';
import { Client } from '../../src/client/client.js';
import { MemberProcess } from '../../test/e2e/member-process.js';
import { OUR_ETCD } from '../../test/interop/oracles.js';
import { dataFolder, parseFlags } from './command-line.js';
import { Latencies } from './latencies.js';
import { sendAt } from './paced-requests.js';
import { OpenLoad } from './open-load.js';
import { FILL_ROWS } from './requests.js';

const VALUE = Buffer.alloc(256, 'v');
const MEASURED_RPS = 500;
const WARM_UP_ROUNDS = 3;
const { values: flags } = parseFlags({
  options: {
    seconds: { type: 'string', default: '3' },
    rounds: { type: 'string', default: '15' },
    'max-rps': { type: 'string', default: '500' },
    'noisy-at': { type: 'string' },
  },
});
const seconds = Number(flags.seconds);
const maxRps = Number(flags['max-rps']);
const isOver = (elapsedMs: number): boolean => elapsedMs >= seconds * 1000;

function connect(endpoints: string, user: string): Client {
  return new Client({ endpoints, account: { user, password: user } });
}

/** Writes raw frames: a client library would take most of a core from the member. */
function serveNoise(url: string): void {
  const { auth } = new Client({ endpoints: url }).rpc;
  let rejectedCount = 0;
  const answered = (code: number): void => {
    if (code === Code.resourceExhausted) rejectedCount++;
    else assert.equal(code, Code.ok);
  };
  const connected = auth.authenticate({ name: 'noisy', password: 'noisy' }).then(
    ({ token }) =>
      new OpenLoad(Number(new URL(url).port), {
        connections: 1,
        perSecond: 0,
        request: { ...FILL_ROWS(), token },
        tally: { answered, lost: assert.fail },
      }),
  );
  process.on('disconnect', () => process.exit());
  process.on('message', async () => {
    const load = await connected;
    rejectedCount = 0;
    load.perSecond = 10 * maxRps;
    await sleep(seconds * 1000);
    load.perSecond = 0;
    while (load.open > 0) await sleep(10);
    process.send?.(rejectedCount);
  });
}

async function setUp(url: string): Promise<void> {
  const client = new Client({ endpoints: url });
  const { auth, tenant } = client.rpc;
  for (const name of ['root', 'quiet', 'noisy']) await auth.userAdd({ name, password: name });
  for (const name of ['quiet', 'noisy']) {
    await tenant.tenantAdd({ name, maxKeys: 20_000, maxRps: name === 'noisy' ? maxRps : 0 });
    await tenant.tenantAddUser({ name, user: name });
  }
  await auth.userGrantRole({ user: 'root', role: 'root' });
  await auth.authEnable();
  client.close();
}

async function compare(url: string): Promise<void> {
  const noisy = fork(fileURLToPath(import.meta.url), [
    ...process.argv.slice(2),
    `--noisy-at=${url}`,
  ]);
  const client = connect(url, 'quiet');
  const measure = (...histograms: Latencies[]): Promise<void> =>
    sendAt(MEASURED_RPS, isOver, async (key) => {
      const sentMs = performance.now();
      await client.kv.put(key, VALUE);
      for (const latencies of histograms) latencies.add(performance.now() - sentMs);
    });
  const measureWithNoise = async (...histograms: Latencies[]): Promise<number> => {
    noisy.send('start');
    const [[rejectedCount]] = await Promise.all([once(noisy, 'message'), measure(...histograms)]);
    return rejectedCount;
  };
  noisy.on('exit', (code) => {
    if (code !== 0) noisy.emit('error', new Error('the noisy client failed'));
  });
  await client.kv.get('login');
  await measure();
  for (let round = 0; round < WARM_UP_ROUNDS; round++) await measureWithNoise();
  const [idle, busy] = [new Latencies(), new Latencies()];
  let rejectedCount = 0;
  const ratios: number[] = [];
  for (let round = 0; round < Number(flags.rounds); round++) {
    const [before, during] = [new Latencies(), new Latencies()];
    await measure(idle, before);
    rejectedCount += await measureWithNoise(busy, during);
    ratios.push(during.percentileMs(0.99) / before.percentileMs(0.99));
  }
  noisy.disconnect();
  await once(noisy, 'exit');
  client.close();
  const cells = (latencies: Latencies): string =>
    [0.5, 0.99].map((share) => latencies.percentileMs(share).toFixed(2)).join(' | ');
  console.log('| Other tenant | put p50 ms | put p99 ms |\n|---|---|---|');
  console.log(`| idle | ${cells(idle)} |`);
  console.log(`| ${10 * maxRps} puts/s, limit ${maxRps} | ${cells(busy)} |`);
  const ratio = busy.percentileMs(0.99) / idle.percentileMs(0.99);
  console.log(`\np99 ratio over all requests ${ratio.toFixed(2)}; ${rejectedCount} rejected`);
  const sorted = ratios.sort((a, b) => a - b).map((one) => one.toFixed(2));
  console.log(`median p99 ratio ${sorted[sorted.length >> 1]}; by round: ${sorted.join(' ')}`);
}

async function main(): Promise<void> {
  const folder = dataFolder();
  const member = new MemberProcess({ binary: OUR_ETCD, dataDir: join(folder, 'data') });
  // An unhandled rejection skips the finally block.
  process.on('exit', () => void member.kill9());
  try {
    await member.start();
    await setUp(member.clientUrl);
    await compare(member.clientUrl);
  } finally {
    await member.kill9();
    rmSync(folder, { recursive: true });
  }
}

if (flags['noisy-at'] === undefined) await main();
else serveNoise(flags['noisy-at']);
