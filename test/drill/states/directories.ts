// Runs a cluster once, and keeps every kind of data directory that a case can give its members.

import { restore, save } from '../stories/restores.js';
import { play, type Stage } from '../stories/stage.js';
import type { Site } from '../sites/site.js';
import type { Cluster, Files } from './cases.js';
import { type Directory, type Ledger, Members, readDirectory } from './members.js';

export interface Stored {
  /** By the position of the member. */
  readonly directories: readonly Directory[];
  readonly ledger: Ledger;
}

export type Directories = ReadonlyMap<Files, Stored>;

export async function makeDirectories(site: Site, cluster: Cluster): Promise<Directories> {
  const stored = new Map<Files, Stored>();
  await play(site, (stage) => record(stage, cluster, stored));
  return stored;
}

async function record(stage: Stage, cluster: Cluster, stored: Map<Files, Stored>): Promise<void> {
  const members = new Members(stage, cluster, 'earlier');
  const { hosts, voters } = members;
  const [first] = hosts;
  const ledgers = new Map<string, Ledger>();
  const keep = (files: Files, ledger = members.ledger): void =>
    void stored.set(files, { directories: hosts.map(readDirectory), ledger: new Map(ledger) });
  const write = async (count: number): Promise<void> => {
    await members.writeMany(first, count);
    await stage.site.sleep(300);
  };
  const startAll = async (): Promise<void> => {
    for (const host of hosts) host.start(members.flagsOf(host, 'usual'));
    await stage.serving(hosts);
  };
  const snapshot = async (name: string): Promise<void> => {
    await save(first, `${name}.db`, hosts);
    ledgers.set(name, new Map(members.ledger));
  };

  await startAll();
  await write(4);
  await snapshot('old');
  await write(3);
  if (cluster.wasReplaced) {
    await stage.stop([first]);
    keep('replaced');
    first.moveAside();
    await stage.start([first], members.flagsOf(first, 'join'));
  }
  keep('image');
  await write(3);
  await stage.stop(hosts);
  keep('cold-image');
  await startAll();
  await write(10);
  await snapshot('recent');
  await write(2);
  await stage.stop(hosts);
  keep('current');

  for (const name of ['recent', 'old'] as const) {
    for (const host of hosts) await restore(host, `${name}.db`, [host]);
    keep(`${name}-alone`, ledgers.get(name));
    for (const host of voters) await restore(host, `${name}.db`, voters);
    keep(name, ledgers.get(name));
  }
  members.ledger.clear();
  for (const [key, revision] of ledgers.get('old') ?? []) members.ledger.set(key, revision);
  await stage.start(voters);
  // As many entries as the images have, so that only their contents tell the histories apart.
  await write(8);
  await stage.stop(voters);
  keep('other');
}
