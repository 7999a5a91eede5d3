// A tenant with a user, a read-only user and three keys, for the stories about tenants.

import assert from 'node:assert/strict';
import type { Host } from './stage.js';

export const ROOT = 'etcdctl --user=root:secret';
export const APP = 'etcdctl --user=app:secret';
export const VIEWER = 'etcdctl --user=viewer:secret';

/** Returns its prefix. */
export async function openShop(host: Host) {
  for (const user of ['root', 'app', 'viewer']) await host.run(`etcdctl user add ${user}:secret`);
  await host.run('etcdctl auth enable');
  await host.run(`${ROOT} tenant add shop --max-keys=9 --max-bytes=1MB`);
  await host.run(`${ROOT} tenant add-user shop app`);
  await host.run(`${ROOT} tenant add-user shop viewer --read-only`);
  for (const key of 'abc') await host.run(`${APP} put ${key} ${key}`);
  return /Prefix: (.*)/.exec(await host.run(`${ROOT} tenant get shop`))[1];
}

/** Runs the commands that a message names, as root. */
export async function follow(host: Host, message: string) {
  for (const command of message.match(/etcdctl [^"\n]+/g))
    await host.run(command.replace('etcdctl', ROOT));
}

export async function refusal(host: Host, line: string, cause: RegExp) {
  const { code, output } = await host.attempt(line);
  assert.notEqual(code, 0, output);
  assert.match(output, cause);
  return output;
}

/** `command` writes the keys of the deleted tenant, and is refused at first. */
export async function restoreAsAdvised(host: Host, command: string) {
  const advice = await refusal(host, `${ROOT} ${command}`, /no tenant would see the keys/);
  assert.equal(await host.run(`${ROOT} get _ --prefix`), '');
  await follow(host, advice);
  await host.run(`${ROOT} ${command}`);
  await host.run(`${ROOT} tenant add-user shop app`);
  assert.equal(await host.run(`${APP} get a z --print-value-only`), 'a\nb\nc');
}
