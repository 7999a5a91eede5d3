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

export function openQueue(name: string, server: QueueServer): BenchQueue {
  return server.kind === 'etcd'
    ? etcdQueue(name, server)
    : bullQueue(name, server.port, server.bullmqFolder);
}

function etcdQueue(name: string, { url: endpoints }: { readonly url: string }): BenchQueue {
  const queue = new Client({ endpoints }).jobQueue(name);
  return {
    enqueue: (data) => queue.enqueue(data),
    work: (concurrency, handler) =>
      void new Client({ endpoints }).jobQueue(name).work(handler, { concurrency }),
    async unfinished() {
      const { waiting, active, delayed } = await queue.counts();
      return waiting + active + delayed;
    },
  };
}

function bullQueue(name: string, port: number, folder: string): BenchQueue {
  const { Queue, Worker } = createRequire(join(folder, 'package.json'))('bullmq');
  const connection = { host: '127.0.0.1', port };
  const queue = new Queue(name, { connection });
  return {
    enqueue: (data) => queue.add('job', data),
    work: (concurrency, handler) =>
      void new Worker(name, async () => handler(), { connection, concurrency }),
    unfinished: () => queue.getJobCountByTypes('waiting', 'active', 'delayed'),
  };
}
