// The machines of one run, the commands on them, and what a client sees of each.

import { IN_PLACE, recoverLine } from '../stories/recoveries.js';
import { save } from '../stories/restores.js';
import { type Host, initialCluster, type Stage } from '../stories/stage.js';
import { PRODUCTION, type Step, type Verb } from './procedures.js';

export interface View {
  readonly host: Host;
  readonly clusterId: bigint;
  /** By peer URL. */
  readonly voters: readonly string[];
  readonly data: Readonly<Record<string, string>>;
  readonly revision: number;
}

export const LATE_WRITES = 20;
/** A join waits 5 s for the voters to be connected. */
const START_MS = 9000;
const READ = { timeoutMs: 4000 };

export function isRunning(host: Host): boolean {
  return host.process !== undefined && host.process.exitCode === undefined;
}

export class Fleet {
  readonly hosts: readonly Host[];
  readonly stage: Stage;
  readonly trace: (line: string) => void;
  /** Started, and not stopped by the operator since. */
  readonly enabled = new Set<Host>();
  /** Stopped or changed by the operator since the last check. */
  readonly touched = new Set<Host>();

  constructor(stage: Stage, trace: (line: string) => void) {
    this.stage = stage;
    this.trace = trace;
    this.hosts = stage.hosts(`${PRODUCTION}dex`);
  }

  named(names: string): Host[] {
    return this.hosts.filter(({ name }) => names.includes(name));
  }

  async prepare(): Promise<void> {
    const [a, b, c, d, e, x] = this.hosts;
    for (const host of [d, e, x]) host.flags = initialCluster([host]);
    await this.stage.bootstrap([a, b, c]);
    await a.run('etcdctl put early on-all-three');
    await save(a, 'early.db', [x]);
    await x.run(recoverLine(x, 'early.db'));
    await this.start([a, b, x]);
    await x.run('etcdctl put staging only-here');
    await this.stop(c);
    await this.withClient(a, async ({ kv }) => {
      for (let count = 1; count <= LATE_WRITES; count++) await kv.put('late', String(count));
    });
    await save(a, 'last.db', this.hosts);
  }

  async start(hosts: readonly Host[], flags = ''): Promise<void> {
    const { site } = this.stage;
    for (const host of hosts) {
      this.trace(`${host.name}$ start ${flags}`);
      this.enabled.add(host);
      if (!isRunning(host)) host.start(flags);
    }
    const endMs = site.nowMs() + START_MS;
    while (site.nowMs() < endMs && hosts.some((host) => isRunning(host) && !host.isServing))
      await site.sleep(100);
  }

  async stop(host: Host): Promise<void> {
    this.enabled.delete(host);
    this.touched.add(host);
    if (!isRunning(host)) return;
    this.trace(`${host.name}$ stop`);
    await host.stop();
  }

  commandOf(verb: Verb, on: Host, step: Step): string {
    const { through = '', meantFor = on.name, mistypesUrl } = step;
    const [host] = this.named(meantFor);
    const endpoints = this.named(through).map(({ clientUrl }) => clientUrl);
    const join = `etcdctl member join --endpoints=${endpoints} --data-dir=data`;
    const restore = `etcdutl snapshot restore last.db --data-dir=data --name=${host.name} --initial-advertise-peer-urls=${host.peerUrl}`;
    const mistyped = host.peerUrl.replace('http', 'https');
    const url = mistypesUrl ? ` --initial-advertise-peer-urls=${mistyped}` : '';
    return {
      join,
      add: `${join} --peer-urls=${host.peerUrl}`,
      replace: `${join} --name=${host.name}`,
      delete: 'etcdctl del late',
      recover: `${IN_PLACE}${url}`,
      'recover-snapshot': `etcdutl recover --in-place last.db --data-dir=data${url}`,
      clone: recoverLine(host, 'last.db'),
      restore: `${restore} ${initialCluster(this.named(PRODUCTION))}`,
      'restore-alone': `${restore} ${initialCluster([host])}`,
    }[verb];
  }

  /** Of the members that serve a linearizable read. */
  async views(): Promise<View[]> {
    const ready = this.hosts.filter((host) => isRunning(host) && host.isServing);
    const views = await Promise.all(ready.map((host) => this.view(host).catch(() => undefined)));
    return views.filter((view) => view !== undefined);
  }

  /** A new client has no memory of an earlier cluster. */
  async withClient(host: Host, use) {
    const client = this.stage.site.client({ endpoints: [host.clientUrl] });
    try {
      return await use(client);
    } finally {
      client.close();
    }
  }

  private view(host: Host): Promise<View> {
    return this.withClient(host, async ({ rpc }) => {
      const all = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
      const { header, kvs } = await rpc.kv.range(all, READ);
      const { members } = await rpc.cluster.memberList({}, READ);
      const text = (bytes) => Buffer.from(bytes).toString();
      return {
        host,
        clusterId: header.clusterId,
        revision: header.revision,
        voters: members.flatMap(({ isLearner, peerUrls }) => (isLearner ? [] : peerUrls)),
        data: Object.fromEntries(kvs.map(({ key, value }) => [text(key), text(value)])),
      };
    });
  }
}
