// `npm run bench -- tenants [--seconds 3 --rounds 15 --max-rps 500 --keys 50000 --list-ms 1000]`: the
// put latency of one tenant beside two others. One sends puts at ten times its rate limit. The other
// lists all its keys once per --list-ms, and has 100 watchers on a key that it writes 20 times a
// second. Idle and noisy phases alternate on one member. The noisy tenants run in their own process,
// so that they do not delay the measuring event loop.
//
// One disk stall of 200 ms can decide the p99 of a whole run, whichever phase it hits. The result is
// therefore the median of the rounds' ratios, with the ratio over all requests beside it.

import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import http2 from 'node:http2';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Code } from '../../src/base/errors.js';
import { Client } from '../../src/client/client.js';
import * as pb from '../../src/wire/gen/etcdserverpb.js';
import { framed } from '../../test/harness/protocols/grpc-call.js';
import { MemberProcess } from '../../test/harness/member-process.js';
import { OUR_ETCD } from '../../test/harness/oracles.js';
import { dataFolder, parseFlags } from '../load/command-line.js';
import { Latencies } from '../load/latencies.js';
import { sendAt } from '../load/paced-requests.js';
import { OpenLoad } from '../load/open-load.js';
import { FILL_ROWS } from '../load/requests.js';

const VALUE = Buffer.alloc(256, 'v');
const MEASURED_RPS = 500;
const WARM_UP_ROUNDS = 2;
const WATCHERS = 100;
const WATCHED_RPS = 20;
const NOISES = ['puts', 'lists'] as const;
type Noise = (typeof NOISES)[number];
const { values: flags } = parseFlags({
  options: {
    seconds: { type: 'string', default: '3' },
    rounds: { type: 'string', default: '15' },
    'max-rps': { type: 'string', default: '500' },
    keys: { type: 'string', default: '50000' },
    'list-ms': { type: 'string', default: '1000' },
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
  const lister = openLister(url);
  process.on('message', async (noise: Noise) => {
    if (noise === 'lists') {
      process.send?.(await (await lister)());
      return;
    }
    const load = await connected;
    rejectedCount = 0;
    load.perSecond = 10 * maxRps;
    await sleep(seconds * 1000);
    load.perSecond = 0;
    while (load.open > 0) await sleep(10);
    process.send?.(rejectedCount);
  });
}

/** Returns one phase, which resolves to its number of lists. Lists are read as raw frames. */
async function openLister(url: string): Promise<() => Promise<number>> {
  const client = connect(url, 'lister');
  const { token } = await client.rpc.auth.authenticate({ name: 'lister', password: 'lister' });
  const session = http2.connect(url, { settings: { initialWindowSize: 1_048_576 } });
  session.on('connect', () => session.setLocalWindowSize(1_048_576));
  const open = (path: string) =>
    session
      .request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc', token })
      .resume();
  const createRequest = pb.newWatchCreateRequest({ key: 'watched', prevKv: true });
  const create = framed(pb.encodeWatchRequest(pb.newWatchRequest({ createRequest })));
  const watch = open('/etcdserverpb.Watch/Watch');
  watch.on('close', () => assert.fail('the watch stream has ended'));
  for (let i = 0; i < WATCHERS; i++) watch.write(create);
  let count = 0;
  const answered = (code: number): void => {
    assert.equal(code, Code.ok);
    count++;
  };
  const message = pb.encodeRangeRequest(pb.newRangeRequest({ key: '\0', rangeEnd: '\0' }));
  const lists = new OpenLoad(Number(new URL(url).port), {
    connections: 1,
    perSecond: 0,
    request: { path: '/etcdserverpb.KV/Range', message, token },
    tally: { answered, lost: assert.fail },
  });
  return async () => {
    count = 0;
    const writes = sendAt(
      WATCHED_RPS,
      isOver,
      async () => void (await client.kv.put('watched', VALUE)),
    );
    await sendAt(1000 / Number(flags['list-ms']), isOver, async () => lists.sendOne());
    while (lists.open > 0) await sleep(10);
    await writes;
    return count;
  };
}

async function fillLister(url: string): Promise<void> {
  const client = connect(url, 'lister');
  for (let first = 0; first < Number(flags.keys); first += 100) {
    const success = Array.from({ length: 100 }, (_, i) => ({
      requestPut: { key: `k${first + i}`, value: VALUE },
    }));
    await client.rpc.kv.txn({ success });
  }
  client.close();
}

async function setUp(url: string): Promise<void> {
  const client = new Client({ endpoints: url });
  const { auth, tenant } = client.rpc;
  for (const name of ['root', 'quiet', 'noisy', 'lister'])
    await auth.userAdd({ name, password: name });
  for (const name of ['quiet', 'noisy']) {
    await tenant.tenantAdd({ name, maxKeys: 20_000, maxRps: name === 'noisy' ? maxRps : 0 });
    await tenant.tenantAddUser({ name, user: name });
  }
  await tenant.tenantAdd({ name: 'lister' });
  await tenant.tenantAddUser({ name: 'lister', user: 'lister' });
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
  const measureWithNoise = async (noise: Noise, ...histograms: Latencies[]): Promise<number> => {
    noisy.send(noise);
    const [[count]] = await Promise.all([once(noisy, 'message'), measure(...histograms)]);
    return count;
  };
  noisy.on('exit', (code) => {
    if (code !== 0) noisy.emit('error', new Error('the noisy client failed'));
  });
  await client.kv.get('login');
  await measure();
  for (let round = 0; round < WARM_UP_ROUNDS; round++) {
    for (const noise of NOISES) await measureWithNoise(noise);
  }
  const idle = new Latencies();
  const results = NOISES.map((noise) => ({
    noise,
    busy: new Latencies(),
    ratios: [] as number[],
    count: 0,
  }));
  for (let round = 0; round < Number(flags.rounds); round++) {
    const before = new Latencies();
    await measure(idle, before);
    for (const result of results) {
      const during = new Latencies();
      result.count += await measureWithNoise(result.noise, result.busy, during);
      result.ratios.push(during.percentileMs(0.99) / before.percentileMs(0.99));
    }
  }
  noisy.disconnect();
  await once(noisy, 'exit');
  client.close();
  const cells = (latencies: Latencies): string =>
    [0.5, 0.99].map((share) => latencies.percentileMs(share).toFixed(2)).join(' | ');
  console.log(
    '| Other tenant | put p50 ms | put p99 ms | p99 ratio | median of rounds | by round |',
  );
  console.log(`|---|---|---|---|---|---|\n| idle | ${cells(idle)} | | | |`);
  for (const { noise, busy, ratios, count } of results) {
    const name =
      noise === 'puts'
        ? `${10 * maxRps} puts/s, limit ${maxRps}, ${count} rejected`
        : `${count} lists of ${flags.keys} keys, ${WATCHERS} watchers`;
    const ratio = (busy.percentileMs(0.99) / idle.percentileMs(0.99)).toFixed(2);
    const sorted = ratios.sort((a, b) => a - b).map((one) => one.toFixed(2));
    console.log(
      `| ${name} | ${cells(busy)} | ${ratio} | ${sorted[sorted.length >> 1]} | ${sorted.join(' ')} |`,
    );
  }
}

async function main(): Promise<void> {
  const folder = dataFolder();
  const member = new MemberProcess({ binary: OUR_ETCD, dataDir: join(folder, 'data') });
  // An unhandled rejection skips the finally block.
  process.on('exit', () => void member.kill9());
  try {
    await member.start();
    await setUp(member.clientUrl);
    await fillLister(member.clientUrl);
    await compare(member.clientUrl);
  } finally {
    await member.kill9();
    rmSync(folder, { recursive: true });
  }
}

if (flags['noisy-at'] === undefined) await main();
else serveNoise(flags['noisy-at']);
