// A small version of `npm run bench -- fleet`: real clientv3 programs with passwords keep their watches,
// sessions and registrations. The last three tests force the rare orders of events that a large fleet meets.

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { until } from '../harness/eventually.js';
import { Fleet } from '../harness/fleet/fleet.js';
import { FLEET_STEPS } from '../harness/fleet/steps.js';
import { temporaryFolder } from '../harness/folders.js';
import { findInteropProgram, OUR_ETCD, skipWithout } from '../harness/oracles.js';

const skip = skipWithout(findInteropProgram('fleet'));
const PROGRAMS_COUNT = 30;

async function startFleet(t, { membersCount, tokens = 'simple' }) {
  const fleet = await Fleet.create({
    command: [OUR_ETCD],
    flags: ['--bcrypt-cost=4'],
    folder: temporaryFolder(t, 'fleet'),
    membersCount,
    programsCount: PROGRAMS_COUNT,
    tokens,
  });
  t.after(() => fleet.stop());
  await fleet.start();
  return fleet;
}

async function assertComplete(fleet) {
  const nowUnixMs = Date.now();
  assert.deepEqual(await fleet.lostWatches(), {});
  assert.deepEqual(await fleet.lostSessions(nowUnixMs), {});
  assert.deepEqual(await fleet.lostRegistrations(), {});
}

/** Restarts the members, and runs the step between each program's next login and its watch stream. */
async function runAfterLogins(fleet, step) {
  await fleet.programs.run('hold');
  await FLEET_STEPS.crash.run(fleet);
  await fleet.programs.run('held');
  await step.run(fleet);
  await fleet.programs.run('release');
}

/** A login begins with a linearizable read. */
async function expiredReads({ clientUrl }) {
  const metrics = await (await fetch(`${clientUrl}/metrics`)).text();
  return Number(/^etcd_server_slow_read_indexes_total (\d+)/m.exec(metrics)[1]);
}

// Each test mostly waits for the next renewal of its sessions.
describe('a fleet loses nothing', { skip, concurrency: true }, () => {
  test('in restarts and crashes of three members', async (t) => {
    const fleet = await startFleet(t, { membersCount: 3 });
    for (const name of ['rolling', 'leader-kill', 'graceful']) {
      await FLEET_STEPS[name].run(fleet);
      assert.deepEqual(await fleet.lostWatches(), {}, name);
    }
    await FLEET_STEPS.crash.run(fleet);
    await assertComplete(fleet);
  });

  test('if its member restarts right after the logins', async (t) => {
    const fleet = await startFleet(t, { membersCount: 1 });
    await runAfterLogins(fleet, FLEET_STEPS.graceful);
    await assertComplete(fleet);
  });

  test('if a role changes right after the logins for JWTs', async (t) => {
    const fleet = await startFleet(t, { membersCount: 1, tokens: 'jwt' });
    await runAfterLogins(fleet, FLEET_STEPS.roles);
    await assertComplete(fleet);
  });

  test('if its logins time out on a member without a quorum', async (t) => {
    const fleet = await startFleet(t, { membersCount: 3 });
    const [survivor, ...others] = fleet.cluster.members;
    await Promise.all(others.map((member) => member.kill9()));
    const before = await expiredReads(survivor);
    await until(async () => (await expiredReads(survivor)) > before, 200);
    for (const member of others) member.spawn();
    await assertComplete(fleet);
  });
});
