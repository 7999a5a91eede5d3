// How a member without a log finds its identity, and when it must not bootstrap a cluster.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  assertOutcome,
  memberList,
  reportingPeer,
  ScriptedPeers,
  standingOf,
  urlOf,
  versions,
} from '../../../test/doubles/scripted-peers.js';
import { DiscoveryService } from '../../../test/doubles/discovery-service.js';
import { put, withMember } from '../../../test/harness/virtual/single-member.js';
import { hex } from '../../base/units.js';
import { foundingMembers } from '../../cluster/founding.js';
import { clusterIdOf } from '../../cluster/identity.js';
import { BOOTSTRAPPING } from '../../peer/ports.js';
import { bootstrap } from './bootstrap.js';

const NEW = 'new n1 n2 n3';
const STARTED = /has already been bootstrapped/;
const WAITING = { '/members': { status: 503, body: BOOTSTRAPPING } };
const NO_WAIT = { waitsForInitialMembers: false };
const clusterOf = (...ids) => new Map(ids.map((id, i) => [`n${i + 1}`, [urlOf(id)]]));

/** The identity that the members 1, 2 and 3 compute. */
function identityOf(token = 'etcd-cluster') {
  const { sha1 } = new ScriptedPeers().host.crypto;
  const members = foundingMembers(sha1, { initialCluster: clusterOf(1, 2, 3), token });
  const localId = members.find(({ name }) => name === 'n1').id;
  const clusterId = clusterIdOf(
    sha1,
    members.map(({ id }) => id),
  );
  /** A peer that lists the members with these names as started. */
  const running = (started, delayMs = 1) => {
    const list = members.map((one) => ({
      ...one,
      clientUrls: started.includes(one.name) ? ['http://c:1'] : [],
    }));
    return { '/members': { ...memberList(list, clusterId), delayMs } };
  };
  return { members, localId, clusterId, running };
}

function start(peers, { startedAs, ...options } = {}, prepare = (_world) => undefined) {
  const world = new ScriptedPeers(peers, {
    initialCluster: clusterOf(1, 2, 3),
    ...NO_WAIT,
    ...options,
  });
  prepare(world);
  return { world, pending: bootstrap({ ...world.ports, startedAs }, world.done) };
}

function summaryOf(result) {
  if (typeof result === 'string') return result;
  return `${result.isJoining ? 'join' : 'new'} ${result.members
    .map(({ name }) => name)
    .sort()
    .join(' ')
    .trim()}`;
}

test('the flags must describe one cluster with this member in it', () => {
  const existing = { initialClusterState: 'existing' };
  const peers = { 2: { '/members': memberList('1ul 2 3'), '/version': versions() } };
  const named = (name) => ({ advertisePeerUrls: [`http://${name}:2380`] });
  const srv = (domain) => ({ discovery: { kind: 'srv', domain, serviceName: '' } });
  const prepare = ({ host: { network } }) => {
    network.setName('address', 'own', ['10.0.0.1']);
    network.setName('address', 'other', ['10.0.0.9']);
    network.setName('srv', '_etcd-server._tcp.known', ['10.0.0.1:2380', '10.0.0.2:2380']);
  };
  for (const [name, options, expected] of [
    ['three members', {}, NEW],
    ['single member', { initialCluster: clusterOf(1) }, 'new n1'],
    ['invalid flag', { initialClusterComplaint: 'invalid' }, 'invalid'],
    ['unknown name', { name: 'x' }, /couldn't find local name "x"/],
    ['duplicate URL', { initialCluster: clusterOf(1, 2, 2) }, /has duplicate url/],
    ['host name for its address', named('own'), NEW],
    ['another address', named('other'), /missing from --initial-advertise-peer-urls/],
    ['new replica', { readReplica: {} }, /cannot bootstrap/],
    ['existing', existing, 'join n2 n3'],
    ['existing replica', { ...existing, readReplica: {} }, 'join n2 n3'],
    [
      'existing, duplicate URL',
      { ...existing, initialCluster: clusterOf(1, 2, 2) },
      /has duplicate url/,
    ],
    ['existing, discovery', { ...existing, discovery: { kind: 'registry' } }, /should not be set/],
    ['--join', { join: { endpoints: ['ftp://x:y'] } }, /cannot join the cluster/],
    [
      'invalid discovery endpoint',
      { discovery: { kind: 'registry', token: 't', endpoints: ['ftp://x:y'] } },
      /discovery cluster \(invalid endpoint/,
    ],
    ['SRV records', srv('known'), 'new 0 n1'],
    ['no SRV records', srv('unknown'), /error setting up initial cluster/],
  ])
    assertOutcome(summaryOf(start(peers, options, prepare).world.result()), expected, name);
});

test('a member that the cluster knows as started must not bootstrap again', () => {
  const { members, localId, clusterId, running } = identityOf();
  assert.deepEqual(start({}).world.result(), { members, localId, clusterId, isJoining: false });
  const wait = { waitsForInitialMembers: true };
  for (const [name, peers, options, expected] of [
    ['only the others have started', { 2: running('n2 n3') }, {}, NEW],
    ['the first peer knows it', { 2: running('n1') }, {}, STARTED],
    ['the last peer knows it', { 2: running('n2'), 3: running('n1', 1000) }, {}, STARTED],
    ['too late', { 3: running('n1', 1001) }, {}, NEW],
    ['only its own URL responds', { 1: running('n1') }, {}, NEW],
    ['two members', { 2: running('n1') }, { initialCluster: clusterOf(1, 2) }, STARTED],
    ['its log names it', { 2: running('n1') }, { startedAs: localId }, NEW],
    ['its log names another', { 2: running('n1') }, { startedAs: 9n }, STARTED],
    ['all wait', { 2: WAITING, 3: WAITING }, wait, NEW],
    ['it waits for a slow peer', { 2: WAITING, 3: running('n1', 1500) }, wait, STARTED],
  ])
    assertOutcome(summaryOf(start(peers, options).world.result()), expected, name);
});

test('no second cluster is bootstrapped beside a restored initial member', () => {
  const { clusterId } = identityOf();
  const standingAt = (revision) => standingOf(`origin:${revision}`);
  for (const [name, peer, expected] of [
    ['recovered', reportingPeer('2', standingAt(1), 7n), /runs the restored cluster 7/],
    ['restored with these flags', reportingPeer('2', standingAt(1), clusterId), NEW],
    ['bootstrapped with a wrong flag', reportingPeer('2', standingAt(0), 7n), NEW],
    ['Go etcd', reportingPeer('2', undefined, 7n), NEW],
  ])
    assertOutcome(summaryOf(start({ 2: peer }).world.result()), expected, name);
});

test('a discovery URL that already lists the member needs a running peer', () => {
  const { localId, running } = identityOf(DiscoveryService.URL);
  const own = [hex(localId), `n1=${urlOf(1)}`];
  const [second, third] = [2, 3].map((id) => [`${id}`, `n${id}=${urlOf(id)}`]);
  const REGISTERED = /has been registered with discovery service/;
  const all = [own, second, third];
  const responses = [WAITING, running('')];
  const later = { '/members': () => responses.shift()['/members'] };
  for (const [name, size, entries, peers, options, expected] of [
    ['the last to register', 3, [second, third], {}, {}, NEW],
    ['listed, and the others run', 3, all, { 2: running('n2'), 3: WAITING }, {}, NEW],
    ['listed, and it has served', 3, all, { 2: running('n1') }, {}, STARTED],
    ['listed, and no member has data', 3, all, { 2: WAITING, 3: WAITING }, {}, REGISTERED],
    [
      'listed, and all wait by default',
      3,
      all,
      { 2: WAITING, 3: WAITING },
      { waitsForInitialMembers: true },
      REGISTERED,
    ],
    ['listed, beside a peer that has just registered', 3, all, { 2: later, 3: WAITING }, {}, NEW],
    ['listed alone', 1, [own], {}, {}, REGISTERED],
    ['listed alone, with a log', 1, [own], {}, { startedAs: localId }, 'new n1'],
    ['full', 1, [second], {}, {}, /discovery cluster \(discovery: cluster is full\)/],
    [
      'duplicate URL',
      2,
      [['2', `n2=${urlOf(1)}`]],
      {},
      {},
      /discovery cluster .* has duplicate url/,
    ],
    ['duplicate name', 2, [['2', `n1=${urlOf(2)}`]], {}, {}, /registered with the same name/],
  ]) {
    const flags = { ...options, discovery: DiscoveryService.OPTIONS, initialCluster: new Map() };

    const { world } = start(peers, flags, ({ host }) => {
      new DiscoveryService(host).serveCluster(size, entries);
    });
    world.time.advance(5000);
    assertOutcome(world.results.map(summaryOf).join(), expected, name);
  }
});

test('a cancelled bootstrap leaves no request behind', () => {
  for (const options of [
    {},
    { waitsForInitialMembers: true },
    { initialClusterState: 'existing' },
  ]) {
    for (const delayMs of [undefined, 0]) {
      const { world, pending } = start({ 2: { '/members': memberList('2') } }, options);
      world.assertCancels(pending, delayMs);
    }
  }
});

test('a v3 discovery service may already list the member, and each peer is asked once', () =>
  withMember(async (cluster, client) => {
    const discovery = {
      ...DiscoveryService.OPTIONS,
      isUrl: false,
      token: 't',
      endpoints: ['m1:2379'],
    };
    const world = new ScriptedPeers({}, { discovery, ...NO_WAIT });
    const host = cluster.newHost('n1');
    await put(client, '/_etcd/registry/t/_config/size', '2');
    await put(client, '/_etcd/registry/t/members/2', `n2=${urlOf(2)}`);
    for (const starts of [1, 2]) {
      bootstrap({ ...world.ports, host }, world.done);
      await cluster.sleep(100);
      assert.equal(summaryOf(world.result()), 'new n1 n2');
      assert.equal(world.asked.length, starts);
    }
  }));
