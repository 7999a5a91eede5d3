// The steps that the stories of `etcdutl recover` share.

import assert from 'node:assert/strict';
import type { Release } from '../sites/site.js';
import type { Host, Stage } from './stage.js';

export function recoverLine({ name, peerUrl }: Host, sources: string) {
  return `etcdutl recover ${sources} --data-dir=data --name=${name} --initial-advertise-peer-urls=${peerUrl}`;
}

/** Recovers on an unused or stopped host, starts it with its usual flags, and returns the output. */
export async function recoverOn(host: Host, sources: string) {
  if (host.machine.list('data').length > 0) host.moveAside();
  const output = await host.run(recoverLine(host, sources));
  await host.stage.start([host]);
  return output;
}

/** Each directory gets the name of its host. */
export function collect(hosts: readonly Host[], on: Host) {
  for (const host of hosts) host.machine.copy('data', host.name, on.machine);
}

export async function assertRefused(host: Host, sources: string, reason: RegExp) {
  const { code, output } = await host.attempt(recoverLine(host, sources));
  assert.match(output, reason);
  assert.equal(code, 1);
  assert.deepEqual(host.machine.list('data'), []);
}

/** `early` is on all three and in a's early.db, and `late` only on a and b. All are killed. */
export async function lostCluster(stage: Stage, flags = '', beforeLoss = async (_: Host) => {}) {
  const hosts = stage.hosts('abc');
  const [a, b, c] = hosts;
  for (const host of hosts) host.flags = flags;
  await stage.bootstrap(hosts);
  await a.run('etcdctl put early on-all-three');
  await stage.site.sleep(3000);
  await a.run('etcdctl snapshot save early.db');
  await c.stop();
  await beforeLoss(a);
  await a.run('etcdctl put late on-two');
  await stage.stop([a, b]);
  return hosts;
}

export function overwrite({ machine }: Host, path: string, text: string) {
  const contents = Buffer.from(machine.read(path)).toString('latin1');
  assert.ok(contents.includes(text));
  machine.write(path, Buffer.from(contents.replaceAll(text, text.toUpperCase()), 'latin1'));
}

export async function headerOf(host: Host) {
  const client = host.stage.site.client({ endpoints: [host.clientUrl] });
  return (await client.rpc.maintenance.status({})).header;
}

export const VERDICT = 'data/member/start-refused';
export const IN_PLACE = 'etcdutl recover --in-place data';

export async function recoverInPlace(host: Host, sources = 'data') {
  const output = await host.run(`etcdutl recover --in-place ${sources} --data-dir=data`);
  await host.stage.start([host]);
  return output;
}

export function joinLine(through: Host, flags = '') {
  return `etcdctl member join --endpoints=${through.clientUrl} --data-dir=data ${flags}`;
}

/** Joins a stopped host, and starts it with the flags that it had. */
export async function rejoin(host: Host, through: Host, flags = '') {
  const output = await host.run(joinLine(through, flags));
  await host.stage.start([host]);
  return output;
}

export async function assertStopped(hosts: readonly Host[]) {
  for (const host of hosts) {
    await host.stage.until(() => host.process.exitCode !== undefined, host);
    assert.match(host.log, /permanently removed from the cluster/);
  }
}

/** Of five members, a is recovered and b joins it. The other three are a majority of `release`. */
export async function bootOldMembersAtEveryStep(stage: Stage, release: Release) {
  const hosts = stage.hosts('abcde');
  const [a, b, ...old] = hosts;
  for (const host of old) host.how = { release };
  await stage.bootstrap(hosts);
  await a.run('etcdctl put key kept');
  await stage.site.sleep(300);
  await stage.stop(hosts);
  const assertNoneServes = async () => {
    for (const host of old) host.start();
    await assertStopped(old);
    for (const { log } of old) assert.doesNotMatch(log, /ready to serve client/);
  };

  await a.run(IN_PLACE);
  await stage.start(old);
  a.start();
  await a.refuses(/would start a second cluster/);
  await stage.stop(old);
  a.machine.remove(VERDICT);
  await stage.start([a]);
  await assertNoneServes();
  await b.run(joinLine(a));
  await assertNoneServes();
  await stage.start([b]);
  await assertNoneServes();
  assert.equal(await b.get('key'), 'kept');
  // The member that has joined stops them by itself, even without a quorum.
  await a.stop('SIGKILL');
  await assertNoneServes();
}
