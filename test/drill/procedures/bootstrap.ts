// Builds the cluster of a plan's setting, with data and a first snapshot.

import type { Prng } from '../../../src/host/prng.js';
import { observe, write } from '../checks/traffic.js';
import { start } from '../operator/actions.js';
import { type Host, NO_INITIAL_FLAGS } from '../operator/host.js';
import { perform } from '../operator/operator.js';
import { add, backupFlag, join } from '../operator/recipes.js';
import { isReady } from '../operator/supervisor.js';
import type { World } from '../operator/world.js';
import { saveSnapshot } from './restore.js';
import { CERTS_DIR, createCertificates } from './tls.js';

const FIRST_WRITES = 20;

export async function bootstrap(world: World, random: Prng): Promise<void> {
  await configure(world);
  const hosts = world.hosts.slice(0, world.setting.size);
  for (const [at, host] of hosts.entries()) {
    if (at > 0 && random.chance(1, 2)) continue;
    if (world.has('go-members')) host.release = 'go';
    if (world.has('previous-members')) host.release = 'previous';
  }
  const initial = world.has('grown') ? hosts.slice(0, 1) : hosts;
  await startInitialMembers(world, initial);
  for (const host of hosts.slice(initial.length)) {
    const isManual = host.release === 'go' || random.chance(1, 2);
    await perform(world, isManual ? add(world, host, false) : [join(world, host)]);
  }
  for (let count = 0; count < FIRST_WRITES; count++)
    await write(world, hosts[count % hosts.length]);
  await observe(world);
  if (world.serving.length < hosts.length) throw new Error('the first cluster does not serve');
  await perform(world, (await saveSnapshot(world, random)) ?? []);
}

async function configure(world: World): Promise<void> {
  const { site, options } = world;
  world.sharedFlags = {
    'max-learners': '3',
    'bcrypt-cost': '4',
    ...(site.kind === 'real' && { 'heartbeat-interval': '50', 'election-timeout': '500' }),
    ...(world.has('short-log') && { 'snapshot-count': '10', 'snapshot-catchup-entries': '5' }),
    ...(world.has('backup') &&
      options.reference !== 'go' && { 'backup-url': `${site.backupUrl}/cluster0` }),
    ...(world.has('certs-dir') && CERTS_DIR),
  };
  if (!world.has('certs-dir')) return;
  world.scheme = { client: 'https', peer: 'https' };
  await createCertificates(world);
}

export async function startInitialMembers(world: World, hosts: readonly Host[]): Promise<void> {
  const cluster = world.initialCluster(hosts);
  for (const host of hosts) {
    host.directory = { ...host.directory, origin: world.origin };
    const edit = { 'initial-cluster': cluster, ...backupFlag(world, host) };
    await perform(world, [start(host, { edit, isBackground: true })]);
  }
  await world.until(() => hosts.every(({ run }) => run && isReady(run.process)), 30_000);
  if (world.has('no-initial-flags')) for (const host of hosts) host.edit(NO_INITIAL_FLAGS);
  await observe(world);
}
