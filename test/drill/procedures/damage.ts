// The procedures of DISK_DAMAGE.md.

import type { Prng } from '../../../src/host/prng.js';
import { type Commands, etcdctl, etcdutl, pick, start } from '../operator/actions.js';
import type { Host } from '../operator/host.js';
import { regrow, salvage } from '../operator/recipes.js';
import { stopMember } from '../operator/supervisor.js';
import type { World } from '../operator/world.js';

interface Damage {
  readonly host: Host;
  readonly key: string;
  readonly value: string;
  readonly damaged: string;
}

export async function repair(world: World, random: Prng): Promise<Commands> {
  if (world.voters.length < 3) return undefined;
  const damage = await damageMember(world, random, pick(random, ['db', '.wal']));
  return damage && [start(damage.host, { once: { 'auto-repair': true } })];
}

/** The command refuses in a cluster with other members. */
export async function acceptDamage(world: World, random: Prng): Promise<Commands> {
  const damage = await damageMember(world, random, 'db');
  if (damage === undefined) return undefined;
  const { host, key, value, damaged } = damage;
  const onSuccess = (stdout: string): void => {
    // The report lists the keys of the damaged page, and so asks for consent to this one.
    if (!/accepted the database/.test(stdout)) return;
    world.facts.add('accepted damage');
    world.ledger.delete(key);
    world.acceptedValues.add(damaged);
    host.directory = { ...host.directory, data: new Map(world.ledger) };
  };
  return [
    etcdutl(host, ['accept-damage', ...host.place], { onSuccess }),
    start(host),
    etcdctl(host, ['put', key, value]),
  ];
}

export async function salvageMember(world: World, random: Prng): Promise<Commands> {
  const damage = await damageMember(world, random, pick(random, ['db', '.wal']));
  if (damage === undefined) return undefined;
  const { host } = damage;
  const others = world.roster.filter((one) => one !== host);
  return [
    etcdutl(host, ['check', ...host.place], { accepts: [1] }),
    ...salvage(world, host, ['salvage', ...host.place, 'OUT.db']),
    ...regrow(world, others),
  ];
}

/** Stops a voter, and changes one or two bits of a stored value in the files that end in `suffix`. */
async function damageMember(
  world: World,
  random: Prng,
  suffix: string,
): Promise<Damage | undefined> {
  const candidates = world.voters.filter(({ release, isOff }) => release !== 'go' && !isOff);
  if (candidates.length === 0 || world.ledger.size === 0) return undefined;
  const host = pick(random, candidates);
  const mask = pick(random, [0x20, 0x21]);
  // A change in the last record of the WAL would be a torn write, not damage.
  const [key, value] = [...world.ledger][Math.floor(world.ledger.size * 0.8)];
  const damaged = String.fromCharCode(value.charCodeAt(0) ^ mask) + value.slice(1);
  await stopMember(world, host);
  for (const path of host
    .files()
    .filter((file) => file.endsWith(suffix) && !/damaged-/.test(file))) {
    const bytes = Buffer.from(host.machine.read(path) ?? []);
    if (!bytes.includes(value)) continue;
    for (let at = bytes.indexOf(value); at >= 0; at = bytes.indexOf(value, at)) bytes[at] ^= mask;
    world.record(host, `LC_ALL=C sed -i s/${value}/${damaged}/g ${path}`);
    host.machine.write(path, bytes);
    world.damaged.add(host.name);
    if (world.has('service-user')) host.machine.giveToServiceUser(path);
  }
  return { host, key, value, damaged };
}
