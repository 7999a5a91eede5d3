// A process that fills one queue and then drains it, and prints the rate and the CPU time of both phases.
// The same load runs once before, on another queue, so that V8 has compiled the code.

import { performance } from 'node:perf_hooks';
import { processCpuMs } from '../load/process-figures.js';
import { type BenchQueue, openQueue, type QueueServer } from './queues.js';

export interface JobLoad {
  readonly jobs: number;
  /** The enqueue calls in flight. */
  readonly producers: number;
  readonly workers: number;
  readonly concurrency: number;
}

export interface Measurement extends JobLoad {
  readonly server: QueueServer;
  readonly serverPid: number;
}

export interface Phase {
  readonly perSecond: number;
  readonly clientCpuUs: number;
  readonly serverCpuUs: number;
}

const DATA = { to: 'user@example.com', text: 'x'.repeat(200) };

async function fill(queue: BenchQueue, { jobs, producers }: JobLoad): Promise<void> {
  let sent = 0;
  const produce = async (): Promise<void> => {
    while (sent++ < jobs) await queue.enqueue(DATA);
  };
  await Promise.all(Array.from({ length: producers }, produce));
}

async function drain(queue: BenchQueue, { jobs, workers, concurrency }: JobLoad): Promise<void> {
  let handled = 0;
  await new Promise<void>((resolve) => {
    const handler = (): void => void (++handled === jobs && resolve());
    for (let i = 0; i < workers; i++) queue.work(concurrency, handler);
  });
  while ((await queue.unfinished()) > 0);
  if (handled !== jobs) throw new Error(`${handled} runs of ${jobs} jobs`);
}

async function measure({ jobs, serverPid }: Measurement, run: () => Promise<void>): Promise<Phase> {
  const [startMs, cpu, serverMs] = [performance.now(), process.cpuUsage(), processCpuMs(serverPid)];
  await run();
  const { user, system } = process.cpuUsage(cpu);
  return {
    perSecond: (1000 * jobs) / (performance.now() - startMs),
    clientCpuUs: (user + system) / jobs,
    serverCpuUs: (1000 * (processCpuMs(serverPid) - serverMs)) / jobs,
  };
}

const measurement: Measurement = JSON.parse(process.argv[2]);
const warmUp = openQueue('warm-up', measurement.server);
await fill(warmUp, measurement);
await drain(warmUp, measurement);
const queue = openQueue('measured', measurement.server);
await queue.unfinished();
const enqueue = await measure(measurement, () => fill(queue, measurement));
const work = await measure(measurement, () => drain(queue, measurement));
process.stdout.write(JSON.stringify({ enqueue, work }), () => process.exit(0));
