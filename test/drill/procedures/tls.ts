// The procedures of CERTIFICATES.md, and "Enable peer TLS without downtime" of CLUSTER.md.

import type { Prng } from '../../../src/host/prng.js';
import {
  type Action,
  type Command,
  type Commands,
  etcdctl,
  install,
  restart,
  shuffled,
  sleep,
} from '../operator/actions.js';
import type { Flags, Host } from '../operator/host.js';
import { perform } from '../operator/operator.js';
import { idOf } from '../operator/recipes.js';
import { ROOT_CERTS, type World } from '../operator/world.js';
import { upload } from '../operator/shell.js';
import { enforce } from '../violation.js';

export const CERTS_DIR: Flags = { 'certs-dir': 'certs' };
const TLS_FILES: Flags = {
  'peer-cert-file': 'certs/peer.crt',
  'peer-key-file': 'certs/peer.key',
  'peer-trusted-ca-file': 'certs/peer-ca.crt',
  'peer-client-cert-auth': true,
};

/** Issues certificates for all machines, and copies them to those in use. */
export async function createCertificates(world: World): Promise<void> {
  await initPki(world, 'pki');
  world.hasCertificates = true;
  for (const host of world.hosts.filter(({ flags }) => flags.name !== undefined)) {
    const root: Action = { kind: 'upload', host, file: { path: ROOT_CERTS }, to: 'root-certs' };
    await perform(world, [install(host), root]);
  }
}

async function initPki(world: World, directory: string): Promise<void> {
  const members = world.hosts.map(({ name, machine }) => {
    return `${name}=${[...new Set(machine.addresses.map(({ host }) => host))].join()}`;
  });
  await perform(world, [certs(world.hosts[0], 'init', '--dir', directory, ...members)]);
}

function certs(host: Host, ...args: string[]): Command {
  return { kind: 'certs', host, args: ['certs', ...args] };
}

export async function enableTls(world: World, random: Prng): Promise<Commands> {
  if (world.hasCertificates) return undefined;
  await createCertificates(world);
  world.sharedFlags = { ...world.sharedFlags, ...TLS_FILES };
  world.scheme = { client: 'http', peer: 'https' };
  const hosts = shuffled(random, world.roster);
  const secure = (host: Host): string => host.url('peer', 'https');
  const both = (host: Host): Flags => ({
    ...TLS_FILES,
    'listen-peer-urls': `${host.url('peer', 'http')},${secure(host)}`,
  });
  const only = (host: Host): Flags => ({
    ...TLS_FILES,
    'listen-peer-urls': secure(host),
    'initial-advertise-peer-urls': secure(host),
  });
  return [
    ...hosts.flatMap((host) => [
      install(host),
      ...restart(host, { edit: both(host), isRollout: true }),
    ]),
    ...hosts.map((host) =>
      etcdctl(host, ['member', 'update', idOf(world, host), '--peer-urls', secure(host)]),
    ),
    ...hosts.flatMap((host) => restart(host, { edit: only(host), isRollout: true })),
  ];
}

/** Doctor's advice: "Use --certs-dir and only https URLs". */
export async function enableCertsDir(world: World, random: Prng): Promise<Commands> {
  if (world.hasCertificates) return undefined;
  await createCertificates(world);
  world.sharedFlags = { ...world.sharedFlags, ...CERTS_DIR };
  world.scheme = { client: 'https', peer: 'https' };
  world.facts.add('--certs-dir changed the peer scheme');
  return shuffled(random, world.roster).flatMap((host) => [
    install(host),
    ...restart(host, { edit: world.unitOf(host), isRollout: true }),
  ]);
}

export function renewCertificates(world: World, random: Prng): Commands {
  if (!world.hasCertificates) return undefined;
  const hosts = shuffled(random, world.roster);
  const args = ['certs', 'renew', ...(random.chance(1, 2) ? ['--ca'] : [])];
  return [{ kind: 'certs', host: hosts[0], args }, ...hosts.map((host) => install(host))];
}

/** The client has kept a copy of its directory from before a renewal. */
export async function revokeClient(world: World, random: Prng): Promise<Commands> {
  if (!world.hasCertificates) return undefined;
  const hosts = shuffled(random, world.roster);
  const name = `leaver${world.next()}`;
  await perform(world, [certs(hosts[0], 'add-client', name)]);
  world.admin.copy(`pki/clients/${name}`, name);
  await perform(world, [certs(hosts[0], 'renew', name)]);
  let crl = '';
  const onSuccess = (): void => {
    crl = `${world.admin.read('pki/ca/ca.crl')}`;
  };
  const check = (host: Host): Action => ({
    ...{ kind: 'script', host },
    run: () => `${host.machine.read('certs/ca.crl')}` === crl && checkRejected(world, host, name),
  });
  return [
    { ...certs(hosts[0], 'revoke', name), onSuccess },
    ...hosts.flatMap((host) => [install(host), check(host)]),
  ];
}

async function checkRejected(world: World, host: Host, name: string): Promise<void> {
  if (host.release === 'go' || host.run?.flags['certs-dir'] === undefined) return;
  const certsDir = `${world.admin.home}/${name}`;
  const client = world.site.client({ endpoints: host.clientUrl, certsDir });
  const members = await client.rpc.cluster
    .memberList({}, { timeoutMs: 500 })
    .catch(() => undefined);
  client.close();
  world.count('check: revocation');
  const detail = `${host.name} serves ${name}, which its CRL should revoke`;
  if (members) enforce({ rule: 3, kind: 'not revoked', detail, hosts: [host.name] });
}

/** Each step has a directory with the files that members and clients have after it. */
export async function rotateCas(world: World, random: Prng): Promise<Commands> {
  if (!world.hasCertificates) return undefined;
  const { admin } = world;
  const next = `pki${world.next()}`;
  await initPki(world, next);
  const steps = [`${next}.trust-both`, `${next}.new-keys`, next];
  for (const [at, source] of ['pki', next].entries()) {
    admin.copy(source, steps[at]);
    for (const file of admin.list(next).filter((path) => /^(members|clients).*ca\.crt$/.test(path)))
      admin.write(
        `${steps[at]}/${file}`,
        Buffer.concat(['pki', next].map((pki) => admin.read(`${pki}/${file}`))),
      );
  }
  const hosts = shuffled(random, world.roster);
  const rollout = steps.flatMap((step): Action[] => [
    ...hosts.flatMap((host) => [
      install(host, step),
      ...(host.release === 'go' ? restart(host) : []),
    ]),
    { kind: 'script', host: hosts[0], run: () => switchClients(world, step) },
  ]);
  return [...rollout, sleep(hosts[0], 5)];
}

function switchClients(world: World, step: string): void {
  world.record(world.admin, `rm -r pki; cp -a ${step} pki`);
  world.admin.remove('pki');
  world.admin.copy(step, 'pki');
  for (const host of world.hosts.filter(({ flags }) => flags.name !== undefined))
    upload(world, { kind: 'upload', host, file: { path: ROOT_CERTS }, to: 'root-certs' });
}
