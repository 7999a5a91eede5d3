// The operator's commands on files and machines.

import type { Action, Upload } from './actions.js';
import { type Host, NO_DIRECTORY } from './host.js';
import type { World } from './world.js';

export function moveAside(world: World, host: Host, keepsWal = false): void {
  const paths = (keepsWal ? [host.dataDir] : host.directories).filter((path) => has(host, path));
  if (paths.length === 0) return;
  const suffix = `.old${world.next()}`;
  for (const path of paths) move(world, host, { from: path, to: path + suffix });
  if (host.directory.origin?.kind !== 'empty' && host.directory.origin !== undefined)
    host.aside = { suffix, directory: host.directory };
  // A WAL can rebuild the database.
  if (!keepsWal || host.walDir === undefined) host.directory = NO_DIRECTORY;
}

/** `isSwap`: the present directory is moved aside instead of being deleted. */
export function putBack(world: World, host: Host, isSwap = false): void {
  const { aside } = host;
  if (aside === undefined) return;
  host.aside = undefined;
  if (isSwap) moveAside(world, host);
  for (const path of host.directories.filter((one) => has(host, one + aside.suffix))) {
    if (!isSwap) remove(world, host, path);
    move(world, host, { from: path + aside.suffix, to: path });
  }
  host.directory = aside.directory;
}

export function copyAside(world: World, host: Host): void {
  const suffix = `.copy${world.next()}`;
  for (const path of host.directories.filter((one) => has(host, one))) {
    world.record(host, `cp -a ${path} ${path}${suffix}`);
    host.machine.copy(path, path + suffix);
  }
}

export function remove(world: World, host: Host, path: string): void {
  world.record(host, `rm -rf ${path}`);
  host.machine.remove(path);
  if (path === host.dataDir) host.directory = NO_DIRECTORY;
}

export function chown(world: World, host: Host, path: string): void {
  world.record(host, `chown -R etcd: ${path}`);
  host.machine.giveToServiceUser(path);
}

export function upload(world: World, { host, file, to }: Upload): void {
  world.record(world.admin, `scp -r ${file.path} ${host.name}:${to}`);
  host.machine.remove(to);
  world.admin.copy(file.path, to, host.machine);
  if (world.has('service-user')) host.machine.giveToServiceUser(to);
  if (file.data !== undefined) host.snapshotData = file.data;
}

/** Fills the member's volume while `script` runs, if the action says so. */
export async function withVolume<T>(
  world: World,
  action: Action & { readonly isVolumeFull?: boolean },
  script: () => Promise<T>,
): Promise<T> {
  const { host } = action;
  if (!action.isVolumeFull) return script();
  world.note(`the volume of ${host.name} is full`);
  host.machine.setFull(true);
  if (host.run) host.run.wasFull = true;
  const result = await script();
  await world.site.sleep(1000);
  if (host.run) host.run.wasFull = true;
  host.machine.setFull(false);
  world.note(`the volume of ${host.name} has space again`);
  return result;
}

function has({ machine }: Host, directory: string): boolean {
  return machine.list(directory).length > 0;
}

function move(world: World, host: Host, { from, to }: { from: string; to: string }): void {
  world.record(host, `mv ${from} ${to}`);
  host.machine.move(from, to);
}
