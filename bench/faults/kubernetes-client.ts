// A real kube-apiserver on all members, with steady creates of ConfigMaps and a watch on them.

import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { Metrics } from '../../src/client/admin/doctor/metrics-text.js';
import { ApiServer, CONFIG_MAPS } from '../../test/harness/kube-apiserver.js';
import type { MemberProcess } from '../../test/harness/member-process.js';
import type { Observations } from './observations.js';
import type { Stage } from './stage.js';

const INTERVAL_MS = 100;
/** More events than kube-apiserver causes by itself in the same time. */
const BURST = 50;
const LISTS = /^apiserver_watch_cache_initializations_total\{.*resource="configmaps"\} (\d+)/m;

export class KubernetesClient {
  private readonly server: ApiServer;
  private creates = 0;

  static async start({ programs, cluster }: Stage): Promise<KubernetesClient> {
    const flags = {
      'etcd-compaction-interval': '5m',
      // Without a default route, it finds no address by itself.
      'advertise-address': '127.0.0.1',
      'endpoint-reconciler-type': 'none',
    };
    const { folder } = programs;
    return new KubernetesClient(await ApiServer.start(programs, folder, cluster.endpoints, flags));
  }

  private constructor(server: ApiServer) {
    this.server = server;
  }

  /** The member that serves kube-apiserver's watch on ConfigMaps. */
  async watchedMember(members: readonly MemberProcess[]): Promise<MemberProcess> {
    const before = await Promise.all(members.map(eventsSent));
    for (let i = 0; i < BURST; i++) await this.create();
    const sent = (await Promise.all(members.map(eventsSent))).map((now, at) => now - before[at]);
    assert.ok(Math.max(...sent) > BURST / 2, `the members sent only ${sent} events`);
    return members[sent.indexOf(Math.max(...sent))];
  }

  /** How often the watch cache has listed the ConfigMaps. */
  async lists(): Promise<number> {
    const { text } = await this.server.call('GET', '/metrics');
    return Number(LISTS.exec(text)?.[1] ?? assert.fail('kube-apiserver does not count its lists'));
  }

  async observe(until: Promise<unknown>): Promise<Observations> {
    const timesMs: number[] = [];
    const stopWatch = this.server.watch('0', { add: () => timesMs.push(Date.now()) });
    const calls: Promise<Observations['puts'][number]>[] = [];
    const isOver = until.then(() => true);
    try {
      while (!(await Promise.race([isOver, pause(INTERVAL_MS)]))) calls.push(this.create());
      return { puts: await Promise.all(calls), eventsMs: { configMaps: timesMs } };
    } finally {
      stopWatch();
    }
  }

  private async create(): Promise<Observations['puts'][number]> {
    const startMs = Date.now();
    const metadata = { name: `map-${this.creates++}` };
    const { status } = await this.server.call('POST', `${CONFIG_MAPS}?timeout=5s`, { metadata });
    return { startMs, endMs: Date.now(), isOk: status === 201 };
  }
}

async function eventsSent({ clientUrl }: MemberProcess): Promise<number> {
  const page = await (await fetch(`${clientUrl}/metrics`)).text();
  return new Metrics(page).value('etcd_debugging_mvcc_events_total') ?? 0;
}
