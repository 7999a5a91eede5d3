// The procedures of CERTIFICATES.md, and "Enable peer TLS without downtime" of CLUSTER.md.

import type { Prng } from '../../../src/host/prng.js';
import { type Action, type Commands, etcdctl, restart, shuffled } from '../operator/actions.js';
import type { Flags, Host } from '../operator/host.js';
import { perform } from '../operator/operator.js';
import { idOf } from '../operator/recipes.js';
import { ROOT_CERTS, type World } from '../operator/world.js';

export const CERTS_DIR: Flags = { 'certs-dir': 'certs' };
const TLS_FILES: Flags = {
  'cert-file': 'certs/server.crt',
  'key-file': 'certs/server.key',
  'trusted-ca-file': 'certs/ca.crt',
  'client-cert-auth': true,
  'peer-cert-file': 'certs/peer.crt',
  'peer-key-file': 'certs/peer.key',
  'peer-trusted-ca-file': 'certs/peer-ca.crt',
  'peer-client-cert-auth': true,
};

/** Issues certificates for all machines, and copies them to those in use. */
export async function createCertificates(world: World): Promise<void> {
  const members = world.hosts.map(({ name, machine }) => {
    return `${name}=${[...new Set(machine.addresses.map(({ host }) => host))].join()}`;
  });
  const [first] = world.hosts;
  await perform(world, [{ kind: 'certs', host: first, args: ['certs', 'init', ...members] }]);
  world.hasCertificates = true;
  for (const host of world.hosts.filter(({ flags }) => flags.name !== undefined)) {
    const root: Action = { kind: 'upload', host, file: { path: ROOT_CERTS }, to: 'root-certs' };
    await perform(world, [install(host), root]);
  }
}

function install(host: Host): Action {
  return { kind: 'upload', host, file: { path: `pki/members/${host.name}` }, to: 'certs' };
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

/** Doctor's advice: "Use --certs-dir and only https client URLs", with or without the peer URLs. */
export async function enableCertsDir(world: World, random: Prng): Promise<Commands> {
  if (world.hasCertificates) return undefined;
  await createCertificates(world);
  world.sharedFlags = { ...world.sharedFlags, ...CERTS_DIR };
  world.scheme = { client: 'https', peer: random.chance(1, 2) ? 'https' : 'http' };
  if (world.scheme.peer === 'https') world.facts.add('--certs-dir changed the peer scheme');
  return shuffled(random, world.roster).flatMap((host) => [
    install(host),
    ...restart(host, { edit: world.unitOf(host), isRollout: true }),
  ]);
}

export function renewCertificates(world: World, random: Prng): Commands {
  if (!world.hasCertificates) return undefined;
  const hosts = shuffled(random, world.roster);
  const args = ['certs', 'renew', ...(random.chance(1, 2) ? ['--ca'] : [])];
  return [{ kind: 'certs', host: hosts[0], args }, ...hosts.map(install)];
}
