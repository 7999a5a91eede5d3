// How members find their cluster, read aloud: founders, new members of a cluster that runs, a
// member that is left alone; and every start that cannot succeed, with its words.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isEtcdError } from '../../src/base/errors.js';
import { hex } from '../../src/base/units.js';
import type { VirtualTime } from '../doubles/virtual-time.js';
import type { AskPeer } from '../../src/peer/ports.js';
import type { MemberOptions } from '../../src/config/member-options.js';
import {
  encodeClusterMemberAttrSetRequest,
  newAttributes,
} from '../../src/wire/gen/membershippb.js';
import { type Message, MessageType } from '../../src/wire/gen/raftpb.js';
import { RequestKind } from '../../src/wire/internal-raft-request.js';
import { assertDocumented } from '../harness/documented.js';
import {
  ClusterOnVirtualTime,
  startedCluster,
  urlOf,
} from '../harness/virtual/cluster-on-virtual-time.js';
import { MemberOnVirtualTime, startedMember } from '../harness/virtual/member-on-virtual-time.js';
import { healthyCluster } from './member-changes.js';

function clusterOf(...names: string[]): ReadonlyMap<string, readonly string[]> {
  return new Map(names.map((name) => [name, [urlOf(name)]]));
}

function announce(cluster: ClusterOnVirtualTime, name: string, isLearner: boolean): void {
  const leader = cluster.leader();
  const record = leader.running().administration.members.newMember([urlOf(name)], isLearner);
  assert.ok(record !== undefined);
  const outcome = leader.awaited((server, answer) =>
    server.administration.members.add(record, answer),
  );
  assert.ok(!isEtcdError(outcome));
}

for (const isLearner of [false, true]) {
  const role = isLearner ? 'learner' : 'voter';
  test(`a new ${role} joins a cluster that runs, and a broken off start goes on`, () => {
    const cluster = healthyCluster('a', 'b', 'c');
    assert.equal(cluster.leader().put('k', 'before').kind, 'put');
    announce(cluster, 'd', isLearner);
    const options: Partial<MemberOptions> = {
      initialCluster: clusterOf('d', 'c', 'b', 'a'),
      initialClusterState: 'existing',
    };
    // It has made its log and hears nobody: the next start must ask again.
    const deaf = cluster.add('d', options);
    const { connectPeers } = deaf;
    deaf.connectPeers = (host) => ({ ...connectPeers(host), send: () => undefined });
    deaf.begin();
    deaf.runUntil(() => deaf.server !== undefined || deaf.refusal !== undefined);
    assert.equal(deaf.refusal, undefined);
    const { localId } = deaf.running();
    deaf.abandon();
    const again = cluster.add('d', options, deaf.disk);
    again.start();
    assert.equal(again.running().localId, localId);
    again.runUntil(() => again.running().state.membership.local()?.name === 'd');
    assert.equal(again.running().state.membership.isLocalLearner(), isLearner);
    assert.equal(again.hash(), cluster.leader().hash());
    again.abandon();
    // A log that has something in it: flags are not looked at, nobody is asked.
    const third = cluster.add('d', { initialCluster: new Map() }, again.disk);
    third.askPeer = () => assert.fail('asked again');
    third.begin();
    third.runUntil(() => third.server !== undefined);
    assert.equal(third.running().localId, localId);
  });
}

test('one member of three goes on alone, with its ids and every key that it has', () => {
  const cluster = startedCluster();
  cluster.time.advance(200);
  // Acknowledged, and the followers do not know yet that it is committed.
  assert.equal(cluster.leader().put('k', 'kept').kind, 'put');
  const left = cluster.follower();
  assert.ok(left.running().committedIndex < cluster.leader().running().committedIndex);
  const { localId, clusterId } = left.running();
  for (const member of cluster.members.values()) member.abandon();
  const name = left.running().options.name;
  const alone = startedMember(
    { name, advertisePeerUrls: [urlOf(name)], forceNewCluster: true },
    left,
  );
  assert.deepEqual([alone.running().localId, alone.running().clusterId], [localId, clusterId]);
  const { membership } = alone.running().state;
  assert.deepEqual(
    membership.members().map((member) => member.peerUrls),
    [[urlOf(name)]],
  );
  assert.equal(membership.removedIds().length, 2);
  assert.ok(alone.running().state.store.currentRevision > 1e9, 'the revision is raised');
  assert.equal(alone.get('k'), 'kept');
  assert.equal(alone.put('k', 'alone').kind, 'put');
  alone.abandon();
  const usual = startedMember({ name }, alone);
  assert.equal(usual.get('k'), 'alone');
});

test('what a member tells of itself may be lost, and is said again soon', () => {
  const cluster = startedCluster();
  cluster.time.advance(200);
  const away = cluster.follower();
  away.abandon();
  const again = cluster.add(away.running().options.name, {}, away.disk);
  const { connectPeers } = again;
  let lost = 0;
  again.connectPeers = (host) => {
    const transport = connectPeers(host);
    const isLost = ({ type }: Message): boolean => type === MessageType.prop && lost++ === 0;
    return {
      ...transport,
      send: (messages) => transport.send(messages.filter((message) => !isLost(message))),
    };
  };
  const sinceUs = cluster.time.monotonicUs();
  again.start();
  assert.ok(lost > 1);
  const tookMs = (cluster.time.monotonicUs() - sinceUs) / 1000;
  assert.ok(tookMs < 2500, `ready after ${tookMs} ms`);
});

test('the next leader is told at once what the last one has lost', () => {
  const cluster = startedCluster();
  cluster.time.advance(200);
  const before = cluster.leader();
  const away = cluster.follower();
  away.abandon();
  const again = cluster.add(away.running().options.name, {}, away.disk);
  const { connectPeers } = again;
  again.connectPeers = (host) => {
    const transport = connectPeers(host);
    const isLost = ({ type, to }: Message): boolean =>
      type === MessageType.prop && to === before.running().localId;
    return {
      ...transport,
      send: (messages) => transport.send(messages.filter((message) => !isLost(message))),
    };
  };
  again.begin();
  again.runUntil(() => again.server?.lead === before.running().localId);
  cluster.cut(before);
  const next = [...cluster.members.values()].filter((member) => member !== before);
  again.runUntil(() => next.some((member) => member.running().isLeader()));
  cluster.time.advance(100);
  assert.ok(again.isReady);
});

test('a learner that is left becomes a voter', () => {
  const cluster = startedCluster(['a']);
  announce(cluster, 'b', true);
  const initialCluster = clusterOf('a', 'b');
  const learner = cluster.add('b', { initialCluster, initialClusterState: 'existing' });
  learner.start();
  assert.equal(cluster.leader().put('k', 'kept').kind, 'put');
  cluster.time.advance(200);
  for (const member of cluster.members.values()) member.abandon();
  const alone = startedMember({ name: 'b', forceNewCluster: true }, learner);
  assert.equal(alone.get('k'), 'kept');
  assert.equal(alone.running().state.membership.isLocalLearner(), false);
});

test('a member that was heard of before it had a log is let in again', () => {
  const cluster = healthyCluster('a', 'b', 'c');
  announce(cluster, 'd', true);
  const options: Partial<MemberOptions> = {
    initialCluster: clusterOf('a', 'b', 'c', 'd'),
    initialClusterState: 'existing',
  };
  const first = cluster.add('d', options);
  const { connectPeers } = first;
  first.connectPeers = (host) => ({ ...connectPeers(host), send: () => undefined });
  first.begin();
  first.runUntil(() => first.server !== undefined);
  // What it has told of itself has arrived, and it has nothing of the log yet.
  const attributes = newAttributes({ name: 'd', clientUrls: ['http://d:2379'] });
  const { localId: memberId } = first.running();
  const bytes = encodeClusterMemberAttrSetRequest({ memberId, memberAttributes: attributes });
  cluster.leader().write(RequestKind.clusterMemberAttrSet, bytes);
  cluster.time.advance(200);
  first.abandon();
  const again = cluster.add('d', options, first.disk);
  again.start();
  assert.equal(again.refusal, undefined);
});

// --------------------------------------------------------------------------------------- refusals

interface Refusal {
  readonly name: string;
  readonly options: Partial<MemberOptions>;
  /** What the others answer, by URL and path. */
  readonly answers?: Readonly<Record<string, string>>;
  readonly words: string | RegExp;
}

const A = 'http://10.0.0.1:1';
const B = 'http://10.0.0.2:1';
const BOTH = new Map([
  ['a', [A]],
  ['b', [B]],
]);
/** What the founder `a` of BOTH is called. */
const A_ID = '21dd838fb79b6e7';
const JOIN = { initialCluster: BOTH, initialClusterState: 'existing' } as const;

function membersJson(...members: readonly (readonly [id: number, url: string, more?: string])[]) {
  return `[${members.map(([id, url, more = '']) => `{"id":${id},"peerURLs":["${url}"]${more}}`)}]`;
}

const RUNNING = membersJson([1, A], [2, B, ',"name":"b","clientURLs":["http://b"]']);
const VERSION = '{"etcdserver":"3.7.3","etcdcluster":"3.7.0"}';

const REFUSALS: readonly Refusal[] = [
  {
    name: 'own name missing',
    options: { initialCluster: new Map([['b', [B]]]) },
    words: `couldn't find local name "a" in the initial cluster configuration`,
  },
  {
    name: 'advertised elsewhere',
    options: { initialCluster: BOTH, advertisePeerUrls: [B] },
    words: `--initial-cluster has a=${A} but missing from --initial-advertise-peer-urls=${B} (resolved urls: "${B}" != "${A}")`,
  },
  {
    name: 'a URL twice',
    options: { initialCluster: new Map([...BOTH, ['c', [B]]]) },
    words: `initial cluster a=${A},b=${B},c=${B} has duplicate url`,
  },
  {
    name: 'started before, its data lost',
    options: { initialCluster: BOTH },
    answers: {
      [`${B}/members`]: membersJson([2, B]).replace(
        ']}]',
        `]},{"id":${BigInt(`0x${A_ID}`)},"peerURLs":["${A}"],"name":"a","clientURLs":["http://a"]}]`,
      ),
    },
    words: `member ${A_ID} has already been bootstrapped`,
  },
  {
    name: 'joins, and nobody answers',
    options: JOIN,
    words:
      'cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs',
  },
  {
    name: 'joins, and the cluster is empty',
    options: JOIN,
    answers: { [`${B}/members`]: '[]' },
    words:
      'cannot fetch cluster info from peer urls: failed to get raft cluster member(s) from the given URLs',
  },
  {
    name: 'joins, and was not added',
    options: JOIN,
    answers: { [`${B}/members`]: membersJson([2, B]) },
    words: /^error validating peerURLs \{ClusterID:77 Members:\[.*\]\}: member count is unequal$/,
  },
  {
    name: 'joins, and was added with another URL',
    options: JOIN,
    answers: { [`${B}/members`]: membersJson([1, 'http://10.0.0.3:1'], [2, B]) },
    words: /: PeerURLs: no match found for existing member \(1, \[http:\/\/10\.0\.0\.3:1\]\), last/,
  },
  {
    name: 'joins again, its data lost',
    options: JOIN,
    answers: { [`${B}/members`]: membersJson([1, A, ',"clientURLs":["http://a"]'], [2, B]) },
    words: /^member 1 has already been bootstrapped: its data is missing/,
  },
  {
    name: 'joins a newer cluster',
    options: JOIN,
    answers: {
      [`${B}/members`]: RUNNING,
      [`${B}/version`]: '{"etcdserver":"3.8.0","etcdcluster":"3.8.0"}',
    },
    words: 'incompatible with current running cluster: its version is 3.8.0',
  },
  {
    name: 'joins a cluster on its way down',
    options: JOIN,
    answers: {
      [`${B}/members`]: RUNNING.replace(']}', '],"isLearner":true}'),
      [`${B}/version`]: VERSION,
      [`${B}/downgrade/enabled`]: 'true',
    },
    words: 'incompatible with current running cluster: its version is 3.7.0',
  },
  {
    name: 'joins a cluster that has not decided on a version',
    options: JOIN,
    answers: {
      [`${B}/members`]: RUNNING,
      [`${B}/version`]: '{"etcdserver":"3.7.3","etcdcluster":"not_decided"}',
    },
    words: `incompatible with current running cluster: no other member reported a cluster version`,
  },
  {
    name: 'joins as one learner too many',
    options: { ...JOIN, learnersMax: 0 },
    answers: {
      [`${B}/members`]: membersJson([1, A, ',"isLearner":true'], [2, B]),
      [`${B}/version`]: VERSION,
    },
    words: 'membership: too many learner members in cluster',
  },
];

function answering(time: VirtualTime, answers: Readonly<Record<string, string>>): AskPeer {
  return ({ url, path }, done) => {
    const text = answers[url + path];
    return time.after(text === undefined ? 500 : 1, () => {
      const header = (name: string) => (name === 'x-etcd-cluster-id' ? '77' : undefined);
      done(text === undefined ? undefined : { status: 200, header, body: Buffer.from(text) });
    });
  };
}

for (const { name, options, answers = {}, words } of REFUSALS) {
  test(`refused, with nothing written: ${name}`, () => {
    const member = new MemberOnVirtualTime({ name: 'a', advertisePeerUrls: [A], ...options });
    member.askPeer = answering(member.time, answers);
    member.start();
    if (typeof words === 'string') assert.equal(member.refusal, words);
    else assert.match(member.refusal ?? '', words);
    assert.equal(member.disk.stat('/data'), undefined);
  });
}

test('the cases are counted in test/e2e/BAD_INPUT.md', () => {
  assertDocumented(import.meta.url, REFUSALS);
});

test('a member that lags and does not know us yet does not keep us out', () => {
  const C = 'http://10.0.0.3:1';
  const initialCluster = new Map([...BOTH, ['c', [C]]]);
  const member = new MemberOnVirtualTime({
    ...JOIN,
    initialCluster,
    name: 'c',
    advertisePeerUrls: [C],
  });
  member.askPeer = answering(member.time, {
    [`${A}/members`]: membersJson([1, A], [2, B]),
    [`${B}/members`]: membersJson([1, A], [2, B], [3, C]),
    [`${B}/version`]: VERSION,
  });
  member.begin();
  member.runUntil(() => member.server !== undefined || member.refusal !== undefined);
  assert.equal(member.refusal, undefined);
  assert.equal(hex(member.running().localId), '3');
  assert.equal(hex(member.running().clusterId), '77');
});
