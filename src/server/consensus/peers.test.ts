// Whom the transport is told of, when the membership table holds what no member can be reached by.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loggerTo } from '../../base/log.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import type { Membership } from '../../cluster/membership.js';
import type { PeerAddress } from '../../peer/ports.js';
import {
  ConfChangeType,
  encodeConfChange,
  EntryType,
  type Message,
  MessageType,
  newConfChange,
  newEntry,
  newMessage,
} from '../../wire/gen/raftpb.js';
import { membershipOf } from '../../../test/doubles/scripted-peers.js';
import { committedRemovals, removesAllPeers } from './committed-removals.js';
import { Peers, type PeersPorts } from './peers.js';
import { connectNobody } from '../../sim/world/no-peers.js';

function peersWith(membership: Partial<Membership>, ports: Partial<PeersPorts>): Peers {
  return new Peers({
    log: loggerTo(() => undefined),
    membership: () => membership as Membership,
    expectedMembers: [],
    admission: { admits: () => true, blocks: () => false } as never,
    connect: () => connectNobody(),
    receive: () => undefined,
    receiveSnapshot: () => '',
    reportUnreachable: () => undefined,
    onRemoved: () => undefined,
    ...ports,
  });
}

test('a member whose URLs were spoilt is looked for where it was', () => {
  let peerUrls: readonly string[] = [];
  const lines: string[] = [];
  const told: (readonly PeerAddress[])[] = [];
  const member = (id: bigint): MemberRecord => {
    return { id, peerUrls, isLearner: false, name: '', clientUrls: [] };
  };
  const membership: Partial<Membership> = {
    ...{ clusterId: 1n, localId: 1n },
    members: () => [member(1n), member(2n)],
  };
  const peers = peersWith(membership, {
    log: loggerTo((level) => lines.push(level)),
    connect: () => ({ ...connectNobody(), setPeers: (addresses) => told.push(addresses) }),
  });
  const rows: readonly (readonly [readonly string[], readonly string[], string])[] = [
    [['bad'], [], 'error'],
    [['http://a:1'], ['http://a:1'], ''],
    [['bad'], ['http://a:1'], 'error'],
    [[], ['http://a:1'], 'error'],
    [['http://b:2'], ['http://b:2'], ''],
  ];
  for (const [stored, expected, logged] of rows) {
    peerUrls = stored;
    peers.update();
    assert.deepEqual(told.pop(), [{ id: 2n, peerUrls: expected }]);
    assert.equal(lines.splice(0).join(), logged);
  }
});

test('what a removed member has asked for is dropped, and who passes it on is no offender', () => {
  const received: Message[] = [];
  const membership = { clusterId: 1n, localId: 1n, isRemoved: (id: bigint) => id === 3n };
  const peers = peersWith(membership, { receive: (message) => received.push(message) });
  const { prop, heartbeatResp } = MessageType;
  const from = (id: bigint, type: number): string | undefined =>
    peers.receive(newMessage({ type, from: id, to: 1n, entries: [newEntry()] }));
  assert.equal(from(3n, heartbeatResp), 'the sender was removed from the cluster');
  assert.equal(from(3n, prop), undefined);
  assert.deepEqual(received, []);
  assert.equal(from(2n, prop), undefined);
  assert.equal(received.length, 1);
});

test('a member whose removal is committed is not contacted, unless the removal is rejected', () => {
  const { removeNode, updateNode } = ConfChangeType;
  // Entry N concerns member N.
  const entries = [2, 3, 4, 5, 6].map((index) => {
    const change = { type: index === 3 ? updateNode : removeNode, nodeId: BigInt(index) };
    const type = index === 4 ? EntryType.normal : EntryType.confChange;
    return newEntry({ index, type, data: encodeConfChange(newConfChange(change)) });
  });
  assert.equal(committedRemovals(entries, { applied: 2, committed: 4 }), undefined);
  const removals = committedRemovals(entries, { applied: 2, committed: 5 });
  const isAlone = (members) => removesAllPeers(removals, membershipOf(members));
  assert.deepEqual(['1 5', '1 2 5'].map(isAlone), [true, false]);
  assert.equal(removesAllPeers(undefined, membershipOf('1')), false);

  const dialed = [];
  const setPeers = (addresses) => dialed.push(addresses.map(({ id }) => id).join(' '));
  const peers = peersWith(membershipOf('1 2 3 4 5 6'), { removals, connect: () => ({ setPeers }) });
  const message = newMessage({ type: MessageType.heartbeat, from: 5n, to: 1n, term: 1 });
  const refusals = () =>
    [peers.blocks(5n), peers.receive(message), peers.receiveSnapshot(message)].map(Boolean);
  peers.update();
  peers.onApplied(4);
  assert.deepEqual(refusals(), [true, true, true]);
  peers.onApplied(5);
  assert.deepEqual(refusals(), [false, false, false]);
  assert.deepEqual(dialed, ['2 3 4 6', '2 3 4 5 6']);
});
