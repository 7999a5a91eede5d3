// Switches clusters with seeded histories from each old release. A case ends with equal data and
// membership, or with a refusal after which the old cluster runs. SWITCH_ROUNDS adds histories.

import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { describe, test } from 'node:test';
import { createPrng } from '../../../../src/host/prng.js';
import { etcdctlAt } from '../../../harness/cluster-processes.js';
import { eventually } from '../../../harness/eventually.js';
import { findOracles, OUR_ETCD } from '../../../harness/oracles.js';
import { GO_34, GO_35, GO_35_EARLY, GO_36, GO_36_EARLY, skip } from './old-releases.js';
import {
  addMember,
  assertRefused,
  check,
  enableAuthentication,
  idAt,
  membersOf,
  reconfigure,
  run,
  start,
  swap,
  untilUpgraded,
  v3,
} from './switching.js';
import { countFrom, SEED } from '../../../harness/run-settings.js';

const ROUNDS = countFrom('SWITCH_ROUNDS', 1);
const RELEASES = [
  ['3.4', GO_34],
  ['early 3.5', GO_35_EARLY],
  ['3.5', GO_35],
  ['early 3.6', GO_36_EARLY],
  ['3.6', GO_36],
];
const EVENTS = [
  'snapshots',
  'upgrade',
  'restore',
  'learners',
  'removal',
  'update',
  'auth',
  'crash',
];
const EVERYTHING = { key: btoa('\0'), range_end: btoa('\0') };

async function restore(member) {
  const file = `${member.dataDir}.db`;
  await etcdctlAt(member.clientUrl, 'snapshot', 'save', file);
  await member.stop();
  rmSync(member.dataDir, { recursive: true });
  await run(findOracles().etcdutl, [
    ...['snapshot', 'restore', file, `--data-dir=${member.dataDir}`, `--name=${member.name}`],
    `--initial-cluster=${member.name}=${member.peerUrl}`,
    `--initial-advertise-peer-urls=${member.peerUrl}`,
    '--initial-cluster-token=restored',
  ]);
  await member.start();
  await untilUpgraded([member]);
}

async function makeHistory(t, release, events) {
  const flags = ['--bcrypt-cost=4', ...(events.has('snapshots') ? ['--snapshot-count=7'] : [])];
  const first = events.has('upgrade') ? Math.max(0, release - 1) : release;
  const cluster = await start(t, [RELEASES[first][1]], flags);
  const [a] = cluster.members;
  const write = (key) => eventually(() => v3(a, 'kv/put', { key: btoa(key), value: btoa(key) }));
  await write('first');
  if (events.has('restore')) await restore(a);
  if (events.has('removal')) {
    const url = 'http://127.0.0.1:1';
    const isListed = (all) => all.includes(`"${url}"`);
    await reconfigure(a, 'add', { peerURLs: [url], isLearner: true }, isListed);
    await write('added');
    await reconfigure(a, 'remove', { ID: await idAt(a, url) }, (all) => !isListed(all));
  }
  for (const name of ['b', 'c']) {
    await write(name);
    await addMember(cluster, name, { flags, isLearner: events.has('learners') });
  }
  if (first !== release) {
    for (const member of cluster.members) await swap(member, RELEASES[release][1]);
    await untilUpgraded(cluster.members);
  }
  if (events.has('update')) {
    const url = `http://localhost:${a.peerPort}`;
    const request = { ID: await idAt(a, a.peerUrl), peerURLs: [url] };
    await reconfigure(a, 'update', request, (all) => all.includes(url));
  }
  await write('last');
  if (events.has('auth')) await enableAuthentication(a);
  return cluster;
}

function contentsOf(member, hasAuthentication) {
  return eventually(async () => {
    const login = { name: 'root', password: 'secret' };
    const { token } = hasAuthentication ? await v3(member, 'auth/authenticate', login) : {};
    const { kvs } = await v3(member, 'kv/range', EVERYTHING, token);
    return { kvs, members: await membersOf(member) };
  });
}

async function switchCluster(t, release, events) {
  const { members } = await makeHistory(t, release, events);
  const before = await contentsOf(members[0], events.has('auth'));
  const assertUnchanged = async (member) =>
    assert.deepEqual(await contentsOf(member, events.has('auth')), before, member.name);
  if (events.has('crash')) await members[0].kill9();
  if (release === 0) {
    await assertRefused(
      members[0],
      /cluster version is 3\.4.*upgrade every member to Go etcd 3\.5/,
    );
    await members[0].start();
  } else {
    const { reason, rollback } = await check(members[0]);
    assert.deepEqual([reason, rollback], [undefined, 'while-mixed']);
    await swap(members[0], OUR_ETCD);
    await assertUnchanged(members[0]);
    await swap(members[0], RELEASES[release][1]);
    await assertUnchanged(members[0]);
    for (const member of members) await swap(member, OUR_ETCD);
    await untilUpgraded(members);
  }
  for (const member of members) await assertUnchanged(member);
}

describe('the switch from Go etcd', { skip, concurrency: 2 }, () => {
  for (let seed = SEED; seed < SEED + ROUNDS; seed++) {
    const random = createPrng(seed);
    for (const [release, [name]] of RELEASES.entries()) {
      const events = EVENTS.filter(() => random.below(2) === 0);
      test(`${name} after ${events.join(', ')} (seed ${seed})`, (t) =>
        switchCluster(t, release, new Set(events)));
    }
  }
});
