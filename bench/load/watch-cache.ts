// The watch cache of one resource in kube-apiserver 1.38, as far as a read waits for it. It keeps only
// its revision. The sources are watch_cache_freshness.go and progress/watch_progress.go in
// k8s.io/apiserver/pkg/storage/cacher.

import type { Client, ResponseWatch } from '../../src/client/client.js';

/** A cache sends at most one progress request in this period, and only while a read waits. */
const PROGRESS_PERIOD_MS = 100;

interface Waiter {
  readonly revision: number;
  resolve(): void;
}

export class WatchCache {
  private readonly client: Client;
  private readonly prefix: string;
  private readonly watch: ResponseWatch;
  private readonly following: Promise<void>;
  private revision = 0;
  private waiters: Waiter[] = [];
  private timer: NodeJS.Timeout | undefined;

  /** `prefix` ends with a slash. */
  static async open(client: Client, prefix: string): Promise<WatchCache> {
    const cache = new WatchCache(client, prefix);
    await cache.watch.begun;
    return cache;
  }

  private constructor(client: Client, prefix: string) {
    this.client = client;
    this.prefix = prefix;
    const [key, rangeEnd] = [prefix, `${prefix.slice(0, -1)}0`].map((text) => Buffer.from(text));
    this.watch = client.watchResponses(
      { key, rangeEnd, progressNotify: true },
      { requireLeader: true },
    );
    this.following = this.follow();
  }

  /** A GET with ConsistentGetFromCache: reads etcd's revision, and waits until the cache has it. */
  async get(): Promise<void> {
    const { revision } = await this.client.kv.list(this.prefix);
    if (revision <= this.revision) return;
    await new Promise<void>((resolve) => {
      this.waiters.push({ revision, resolve });
      if (this.timer === undefined) this.requestProgress();
    });
  }

  close(): Promise<void> {
    clearTimeout(this.timer);
    this.watch.cancel();
    return this.following;
  }

  private requestProgress(): void {
    this.timer = undefined;
    if (this.waiters.length === 0) return;
    this.watch.askProgress();
    this.timer = setTimeout(() => this.requestProgress(), PROGRESS_PERIOD_MS);
  }

  private async follow(): Promise<void> {
    for await (const { events, header } of this.watch) {
      this.revision = events.at(-1)?.kv?.modRevision ?? header?.revision ?? 0;
      for (const { revision, resolve } of this.waiters) if (revision <= this.revision) resolve();
      this.waiters = this.waiters.filter(({ revision }) => revision > this.revision);
    }
  }
}
