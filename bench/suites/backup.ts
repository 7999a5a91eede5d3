// `npm run bench -- backup`: the cost and speed of an encrypted backup of one member. The archive is a
// directory on the member's own disk.
//
//   --rounds N   3      --seconds N   of each load; 4      --mebibytes N   database size; 2048
//   --compression     only the rows of --backup-compress

import { randomBytes, randomInt, randomUUID } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { BACKUP_SURVEY_MS } from '../../src/base/limits.js';
import { Client } from '../../src/client/client.js';
import { readHistories } from '../../src/restore/archive-reader.js';
import { dataBytesOf } from '../../src/storage/archive/names.js';
import { archiveAt, etcdutlBackup, untilArchived } from '../../test/harness/backup-archive.js';
import { dataFolder, parseFlags } from '../load/command-line.js';
import type { Figures } from '../load/figures-table.js';
import { Load } from '../load/generator.js';
import { FILL_ROWS, PUT_RANDOM, putFrom } from '../load/requests.js';
import { kindsOf, mediansOf, onServer } from '../load/scene-bench.js';
import type { ServerProcess } from '../load/server-process.js';

const MIB = 1_048_576;
/** Larger than a compressed block, so that no value repeats within one. */
const POOL_BYTES = 4 * MIB;
const WARM_UP_MS = 1500;
const PEAK = { connections: 10, streams: 100 };
const { values } = parseFlags({
  options: {
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '4' },
    mebibytes: { type: 'string', default: '2048' },
    compression: { type: 'boolean', default: false },
  },
});
const loadMs = 1000 * Number(values.seconds);
const root = dataFolder();
const folder = join(root, 'run');
const url = pathToFileURL(join(folder, 'archive')).href;
const keyFlag = `--backup-key-file=${join(root, 'key')}`;

function clear(): void {
  rmSync(folder, { recursive: true, force: true });
}

/** Kills the server at the end. */
function withServer<Result>(
  hasBackup: boolean,
  use: (server: ServerProcess) => Promise<Result>,
  isCompressed = false,
): Promise<Result> {
  const flags = [
    `--quota-backend-bytes=${8192 * MIB}`,
    ...(hasBackup ? [`--backup-url=${url}`, keyFlag, `--backup-compress=${isCompressed}`] : []),
  ];
  return onServer(flags, use)(kindsOf({}, false)[0], folder);
}

/** Puts until the server is killed, and records when each revision was acknowledged. */
async function probe(
  port: number,
  acknowledgedMs: Map<number, number>,
  signal: AbortSignal,
): Promise<void> {
  const client = new Client({ endpoints: `127.0.0.1:${port}` });
  while (!signal.aborted) {
    acknowledgedMs.set((await client.kv.put('probe', '')).revision, performance.now());
    await sleep(10);
  }
  client.close();
}

async function putAndRestore(
  hasBackup: boolean,
  isPeak: boolean,
  durationMs: number,
): Promise<Figures> {
  clear();
  const acknowledgedMs = new Map<number, number>();
  const { puts, endMs } = await withServer(hasBackup, async ({ clientPort }) => {
    if (hasBackup) await untilArchived(url, 1);
    const load = new Load(clientPort, {
      ...(isPeak ? PEAK : { connections: 1, streams: 1 }),
      request: PUT_RANDOM(),
    });
    const probing = probe(clientPort, acknowledgedMs, AbortSignal.timeout(WARM_UP_MS + durationMs));
    await sleep(WARM_UP_MS);
    load.reset();
    await probing;
    const { perSecond } = load.figures();
    load.close();
    return { puts: perSecond, endMs: performance.now() };
  });
  if (!hasBackup) return { puts };
  const startMs = performance.now();
  const output = await etcdutlBackup(
    'restore',
    url,
    keyFlag,
    `--data-dir=${join(folder, 'restored')}`,
  );
  const seconds = (performance.now() - startMs) / 1000;
  if (!output.endsWith('timeline 1\n')) throw new Error(`the backup did not keep up: ${output}`);
  const revision = Number(/revision (\d+)/.exec(output)?.[1]);
  const [, lastKeptMs = endMs - durationMs - WARM_UP_MS] =
    [...acknowledgedMs].findLast(([each]) => each <= revision) ?? [];
  return { puts, replay: revision / seconds, loss: (endMs - lastKeptMs) / 1000 };
}

/** The same number of puts on a restarted server; with a backup, during its base upload. */
function peakMebibytes(hasBackup: boolean, isCompressed = false): Promise<number> {
  rmSync(new URL(url), { recursive: true, force: true });
  return withServer(
    hasBackup,
    async (server) => {
      server.forgetPeak();
      const load = new Load(server.clientPort, {
        ...PEAK,
        request: FILL_ROWS(),
        requestsMax: 75 * loadMs,
      });
      await load.finished;
      load.close();
      if (hasBackup) await untilArchived(url, 1);
      return server.peakBytes() / MIB;
    },
    isCompressed,
  );
}

async function measureSpeed(): Promise<void> {
  const runs: Figures[][] = [[], []];
  const light: Figures[] = [];
  const rounds = Number(values.rounds);
  for (let round = 0; round < rounds; round++) {
    for (const side of [round % 2, 1 - (round % 2)])
      runs[side].push(await putAndRestore(side === 1, true, loadMs));
    // The kills are spread over the flush interval.
    light.push(await putAndRestore(true, false, Math.round(100 + (1000 * round) / rounds)));
  }
  const [off, on] = runs.map(mediansOf);
  const worstLoss = (all: Figures[]): string =>
    `${Math.max(...all.map(({ loss }) => loss)).toFixed(2)} s`;
  const rate = (value: number): string => `${value.toFixed(0)} (${(value / off.puts).toFixed(2)})`;
  console.log(
    `| Puts/s, 1,000 in flight | ${off.puts.toFixed(0)} | ${rate(on.puts)} | ratio ≥ 0.9 |`,
  );
  console.log(`| Puts/s replayed, whole restore command | | ${rate(on.replay)} | ratio ≥ 1 |`);
  console.log(`| Worst loss after a kill, peak load | | ${worstLoss(runs[1])} | ≤ 2 s |`);
  console.log(`| Worst loss after a kill, one writer | | ${worstLoss(light)} | ≤ 2 s |`);
}

async function measureMemory(): Promise<void> {
  clear();
  await withServer(false, async (server) => {
    const client = new Client({ endpoints: `127.0.0.1:${server.clientPort}` });
    const value = randomBytes(MIB / 16 - 100);
    for (let i = 0; i < Number(values.mebibytes); i += 4) {
      await Promise.all(
        Array.from({ length: 64 }, (_, j) => client.kv.put(`fill/${i}/${j}`, value)),
      );
    }
    client.close();
  });
  const off = await peakMebibytes(false);
  const on = await peakMebibytes(true);
  const title = `Peak RSS in MiB, ${values.mebibytes} MiB database, base upload under load`;
  console.log(`| ${title} | ${off.toFixed(0)} | ${on.toFixed(0)} | ≤ 128 more |`);
  const compressed = await peakMebibytes(true, true);
  console.log(`| The same with --backup-compress | | ${compressed.toFixed(0)} | ≤ 128 more |`);
}

/** Service registrations, with random IDs, addresses and times. */
function jsonPool(): Buffer {
  const record = (): string =>
    JSON.stringify({
      id: randomUUID(),
      service: `service-${randomInt(200)}`,
      address: `10.0.${randomInt(256)}.${randomInt(256)}:8080`,
      labels: { environment: 'production', zone: `eu-west-1${'abc'[randomInt(3)]}` },
      health: { status: 'passing', checkedAt: new Date(Date.now() - randomInt(60_000)) },
      weight: randomInt(100),
    });
  return Buffer.from(Array.from({ length: POOL_BYTES / 256 }, record).join(''));
}

/** Lasts for at least one survey, so that the uploader also reads its segments back. */
async function putValues(pool: Buffer, isCompressed: boolean): Promise<Figures> {
  clear();
  const measure = async ({ clientPort }: ServerProcess): Promise<number> => {
    await untilArchived(url, 1);
    const load = new Load(clientPort, { ...PEAK, request: putFrom(pool) });
    await sleep(WARM_UP_MS);
    load.reset();
    await sleep(Math.max(loadMs, BACKUP_SURVEY_MS + WARM_UP_MS));
    const { perSecond } = load.figures();
    load.close();
    return perSecond;
  };
  const puts = await withServer(true, measure, isCompressed);
  const histories = await readHistories(archiveAt(url));
  if (histories.length > 1) throw new Error('the backup did not keep up');
  const { segments } = histories[0].ranges[0];
  const storedBytes = segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  return { puts, size: storedBytes / segments.reduce((sum, each) => sum + dataBytesOf(each), 0) };
}

async function measureCompression(title: string, pool: Buffer): Promise<void> {
  const runs: Figures[][] = [[], []];
  for (let round = 0; round < Number(values.rounds); round++) {
    for (const side of [round % 2, 1 - (round % 2)])
      runs[side].push(await putValues(pool, side === 1));
  }
  const [off, on] = runs.map(mediansOf);
  const rate = `${on.puts.toFixed(0)} (${(on.puts / off.puts).toFixed(2)})`;
  console.log(`| Puts/s, ${title} | ${off.puts.toFixed(0)} | ${rate} | ratio ≥ 0.9 |`);
  console.log(`| Relative size of those segments | 1 | ${on.size.toFixed(2)} | |`);
}

writeFileSync(join(root, 'key'), randomBytes(32).toString('hex'));
console.log('| Measurement | Backup | With --backup-compress | Target |\n|---|---|---|---|');
await measureCompression('256 bytes of JSON', jsonPool());
await measureCompression('256 random bytes', randomBytes(POOL_BYTES));
if (!values.compression) {
  console.log('\n| Measurement | No backup | Backup | Target |\n|---|---|---|---|');
  await measureSpeed();
  await measureMemory();
}
