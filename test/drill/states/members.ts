// The members of one case: their flags, their files and a client of each.

import { utf8 } from '../../../src/base/bytes.js';
import type { Client } from '../../../src/client/client.js';
import type { View } from '../checks/rules.js';
import { viewOf } from '../checks/traffic.js';
import { type Host, initialCluster, type Stage } from '../stories/stage.js';
import type { Cluster, Start } from './cases.js';

/** By the path below the data directory. */
export type Directory = ReadonlyMap<string, Uint8Array>;
/** The revision at which each key was acknowledged. Every key is written once. */
export type Ledger = Map<string, number>;

export const DATABASE = 'member/snap/db';
/** The rest of its 16 MiB is unused, and slow to copy. */
const DATABASE_BYTES_MAX = 524_288;
const CALL = { timeoutMs: 1500 } as const;

export class Members {
  readonly stage: Stage;
  readonly hosts: readonly Host[];
  readonly ledger: Ledger = new Map();
  private readonly cluster: Cluster;
  private readonly prefix: string;
  private readonly clients = new Map<Host, readonly [Host['process'], Client]>();
  private serial = 0;

  /** `prefix` keeps these keys apart from those that the directories already have. */
  constructor(stage: Stage, cluster: Cluster, prefix: string) {
    this.stage = stage;
    this.cluster = cluster;
    this.prefix = prefix;
    this.hosts = stage.hosts(cluster.topology === 'replica' ? 'ab' : 'abc');
    const log = cluster.isCompacted ? '--snapshot-count=5 --snapshot-catchup-entries=2' : '';
    for (const host of this.hosts) host.flags = log;
  }

  get running(): Host[] {
    return this.hosts.filter(({ process }) => process && process.exitCode === undefined);
  }

  get voters(): readonly Host[] {
    return this.cluster.topology === 'replica' ? this.hosts.slice(0, 1) : this.hosts;
  }

  flagsOf(host: Host, start: Start): string {
    const [first] = this.hosts;
    const others = this.voters.filter((one) => one !== host).map(({ clientUrl }) => clientUrl);
    const role = this.voters.includes(host) ? '' : '--read-replica';
    if (start === 'force') return '--force-new-cluster';
    if (start === 'join') return `--join=${others} --join-replace ${role}`;
    if (start === 'existing')
      return `${initialCluster(this.hosts)} --initial-cluster-state=existing`;
    if (this.cluster.topology === 'three') return initialCluster(this.hosts);
    return host === first ? initialCluster([first]) : `--join=${first.clientUrl} ${role}`;
  }

  /** Returns the key if the write was acknowledged. */
  async write(host: Host): Promise<string | undefined> {
    if (!host.isServing) return undefined;
    const key = `key/${this.prefix}${++this.serial}`;
    const put = this.clientOf(host).rpc.kv.put({ key, value: utf8(host.name) }, CALL);
    const revision = (await put.catch(() => undefined))?.header?.revision;
    if (revision === undefined) return undefined;
    this.ledger.set(key, revision);
    return key;
  }

  /** Stops at the first failure. */
  async writeMany(host: Host, count: number): Promise<void> {
    for (let left = count; left > 0 && (await this.write(host)); left--);
  }

  /** A write through every member, and then a linearizable read of each. */
  async views(): Promise<View[]> {
    const hosts = this.running.filter(({ isServing }) => isServing);
    const markers = await Promise.all(hosts.map((host) => this.write(host)));
    const views = hosts.map((host, at) =>
      viewOf(this.clientOf(host), host.name, { marker: markers[at] }),
    );
    return (await Promise.all(views)).filter((view) => view !== undefined);
  }

  isOneCluster(views: readonly View[]): boolean {
    const seesAll = ({ data }: View): boolean =>
      views.every(({ marker }) => data.has(marker ?? ''));
    return views.length === this.hosts.length && views.every(seesAll);
  }

  private clientOf(host: Host): Client {
    const [process, known] = this.clients.get(host) ?? [];
    if (known !== undefined && process === host.process) return known;
    known?.close();
    const client = this.stage.site.client({ endpoints: host.clientUrl, monotonicReads: false });
    this.clients.set(host, [host.process, client]);
    return client;
  }
}

export function readDirectory({ machine }: Host): Directory {
  const names = machine.list('data').filter((name) => !name.endsWith('.tmp'));
  const read = (name: string) =>
    machine.read(`data/${name}`).slice(0, name === DATABASE ? DATABASE_BYTES_MAX : undefined);
  return new Map(names.map((name) => [name, read(name)]));
}

export function writeDirectory({ machine }: Host, directory: Directory): void {
  machine.remove('data');
  for (const [name, bytes] of directory) machine.write(`data/${name}`, bytes);
}

/** The keys in the database of a host, whose member may be running. */
export async function storedKeys(host: Host): Promise<Ledger> {
  const { machine } = host;
  if (!machine.list('data').includes(DATABASE)) return new Map();
  machine.remove('copy.db');
  machine.copy(`data/${DATABASE}`, 'copy.db');
  const { output } = await host.attempt('etcdutl get copy.db key/ --prefix -w json');
  const { kvs = [] } = output.startsWith('{') ? JSON.parse(output) : {};
  return new Map(kvs.map((kv) => [atob(kv.key), kv.mod_revision]));
}
