// How a damaged member recognizes its cluster, and itself in it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memberOf, membersOf, RepairWorld, urlOf } from '../../../test/doubles/repair-world.js';
import { findCluster, knownPeerUrls } from './find-cluster.js';
import { REPAIRING } from './protocol.js';

const identity = { nodeId: 0xan, clusterId: 1n };
const leadsOf = ({ plan, ...evidence }) => ({
  plan,
  evidence: { members: [], logOwners: [], ...evidence },
});

function find(world, leads) {
  const results = [];
  findCluster(world.ports, leadsOf(leads), (result) => results.push(result));
  world.drain();
  assert.equal(results.length, 1);
  return results[0];
}

test('peer URLs come from the files, the flags and the plan, except for its own', () => {
  const member = {
    name: 'a',
    advertisePeerUrls: [urlOf('f')],
    initialCluster: new Map([...'abc'].map((name) => [name, [urlOf(name)]])),
  };
  const leads = leadsOf({
    identity,
    members: membersOf('abdf'),
    plan: { donorUrls: [urlOf('e')] },
  });
  assert.deepEqual(knownPeerUrls(member, leads), [...'bdce'].map(urlOf));
});

test('the member finds its entry only with evidence for it', () => {
  const plan = { clusterId: '1', donorUrls: [] };
  const unlisted = /does not list this member/;
  for (const [leads, expected] of [
    [{ identity }, /^a$/],
    [{ identity: { ...identity, nodeId: 0xbn } }, /^b$/],
    [
      { identity: { ...identity, nodeId: 0xfn }, members: membersOf('a'), logOwners: [0xa] },
      unlisted,
    ],
    [{ identity: { ...identity, clusterId: 2n }, plan }, /to cluster 1, and this member to 2/],
    [{}, unlisted],
    [{ members: membersOf('bc') }, unlisted],
    [{ members: membersOf('ba') }, /^a$/],
    [{ logOwners: [0xc] }, /^c$/],
    [{ logOwners: [0xf] }, unlisted],
    [{ members: membersOf('a'), logOwners: [0xc] }, /^a$/],
    [{ plan }, /^a$/],
    [{ plan: { ...plan, peerUrls: [urlOf('c')] } }, /^c$/],
    [{ plan: { ...plan, clusterId: '2' } }, /to cluster 1, and this member to 2/],
  ]) {
    const world = new RepairWorld();
    world.members[0].peerUrls.push(urlOf('second'));
    const result = find(world, leads);
    assert.match(result.own?.name ?? result, expected);
  }
});

test('the donors are the other voters, and one response is enough', () => {
  const world = new RepairWorld();
  world.members.push(memberOf('D'));
  world.responders.members = ({ to }) => (to === 'c' ? world.memberList() : undefined);
  assert.deepEqual(find(world, { identity }).donorUrls, [urlOf('b'), urlOf('c')]);
});

test('a failure lists what each peer said', () => {
  const world = new RepairWorld();
  const responses = {
    b: { status: 503, body: `${REPAIRING} (1)`, delayMs: 5 },
    c: { status: 503 },
  };
  world.responders.members = ({ to }) => responses[to];
  assert.equal(
    find(world, { identity, members: membersOf('d') }),
    'http://b:2380: it is damaged too; http://c:2380: it is not serving; http://d:2380: refused',
  );
});
