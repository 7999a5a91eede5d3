// The two job queues of the benchmark behind one interface. Both run with their default settings.

import { createRequire } from 'node:module';
import { join } from 'node:path';
import { Client } from '../../src/client/client.js';

export interface BenchQueue {
  enqueue(data: object): Promise<unknown>;
  /** Starts a worker on a connection of its own. */
  work(concurrency: number, handler: () => void): void;
  /** The number of jobs that are not yet acknowledged. */
  unfinished(): Promise<number>;
}

export type QueueServer =
  | { readonly kind: 'etcd'; readonly url: string }
  | { readonly kind: 'redis'; readonly port: number; readonly bullmqFolder: string };

const NAME = 'bench';

export function openQueue(server: QueueServer): BenchQueue {
  return server.kind === 'etcd'
    ? etcdQueue(server.url)
    : bullQueue(server.port, server.bullmqFolder);
}

function etcdQueue(endpoints: string): BenchQueue {
  const queue = new Client({ endpoints }).jobQueue(NAME);
  return {
    enqueue: (data) => queue.enqueue(data),
    work: (concurrency, handler) =>
      void new Client({ endpoints }).jobQueue(NAME).work(handler, { concurrency }),
    async unfinished() {
      const { waiting, active, delayed } = await queue.counts();
      return waiting + active + delayed;
    },
  };
}

function bullQueue(port: number, folder: string): BenchQueue {
  const { Queue, Worker } = createRequire(join(folder, 'package.json'))('bullmq');
  const connection = { host: '127.0.0.1', port };
  const queue = new Queue(NAME, { connection });
  return {
    enqueue: (data) => queue.add('job', data),
    work: (concurrency, handler) =>
      void new Worker(NAME, async () => handler(), { connection, concurrency }),
    unfinished: () => queue.getJobCountByTypes('waiting', 'active', 'delayed'),
  };
}
