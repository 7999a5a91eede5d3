// In what order a turn's output leaves a member.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { at, BOOT_INDEX, kinds, openMember } from '../../../test/harness/raft/raft-member.js';
import { PROPOSALS_PASSED_ON_TICKS_MAX } from '../../base/limits.js';
import { message } from '../../raft/messages.js';
import { ConfChangeType, type Message, MessageType, newConfChange } from '../../wire/gen/raftpb.js';
import { Driver, type DriverPorts } from './driver.js';

/** What a test does not name does nothing, and must not be asked for a snapshot. */
function driverWith(ports: Pick<DriverPorts, 'raft'> & Partial<DriverPorts>): Driver {
  return new Driver({
    wal: walOf(() => undefined),
    ahead: { isAllowed: () => false, onHandedOut: () => undefined, onDurable: () => undefined },
    transport: { send: () => undefined },
    sendSnapshot: () => assert.fail('nobody needs a snapshot'),
    installSnapshot: () => assert.fail('nobody sends a snapshot'),
    onInstalled: () => undefined,
    endOfTurn: () => undefined,
    takesProposals: () => true,
    flushRequests: () => undefined,
    onLeadership: () => undefined,
    onReadState: () => undefined,
    apply: (_work, done) => done(),
    ...ports,
  });
}

function walOf(append: DriverPorts['wal']['append']): DriverPorts['wal'] {
  return { append, isBacklogged: () => false, onRoom: () => assert.fail('there is room') };
}

test('a candidate asks for votes when its own is durable, and not before', () => {
  const { raft } = openMember(1n, [1n, 2n, 3n]);
  const turns: (() => void)[] = [];
  const writes: (() => void)[] = [];
  const sent: Message[] = [];
  const driver = driverWith({
    raft,
    wal: walOf((_write, durable) => void writes.push(durable)),
    transport: { send: (messages) => void sent.push(...messages) },
    endOfTurn: (run) => void turns.push(run),
  });
  raft.campaign();
  driver.scheduleTurn();
  at(turns, 0)();
  assert.equal(kinds(sent), '');
  at(writes, 0)();
  assert.equal(kinds(sent), '2 MsgVote, 3 MsgVote');

  // A leader does not wait: its followers write while it writes.
  driver.receive({ ...message(MessageType.voteResp, 1n), from: 2n, term: raft.term });
  at(turns, 1)();
  assert.equal(kinds(sent.slice(2)), '2 MsgApp, 3 MsgApp');
  assert.equal(writes.length, 2);
});

test('a client is answered before the others hear of the commit', () => {
  const { raft } = openMember(1n, [1n, 2n, 3n]);
  const turns: (() => void)[] = [];
  const writes: (() => void)[] = [];
  const events: string[] = [];
  const driver = driverWith({
    raft,
    wal: walOf((_write, durable) => void writes.push(durable)),
    transport: { send: (messages) => void events.push(kinds(messages)) },
    endOfTurn: (run) => void turns.push(run),
    apply: (work, done) => {
      events.push(`applied ${work.entries.length}`);
      done();
    },
  });
  const settle = (): void => {
    while (turns.length > 0 || writes.length > 0) {
      for (const run of [...turns.splice(0), ...writes.splice(0)]) run();
    }
  };
  const hear = (type: Message['type'], index: number): void => {
    driver.receive({ ...message(type, 1n), from: 2n, term: raft.term, index });
    settle();
  };
  raft.campaign();
  driver.scheduleTurn();
  settle();
  hear(MessageType.voteResp, 0);
  events.length = 0;
  hear(MessageType.appResp, BOOT_INDEX + 1);
  assert.deepEqual(events, ['applied 1', '2 MsgApp']);
});

test('who a change of the members removes hears of it when its commit is durable', () => {
  const { raft } = openMember(1n, [1n, 2n]);
  const turns: (() => void)[] = [];
  const writes: (() => void)[] = [];
  const events: string[] = [];
  const driver = driverWith({
    raft,
    wal: walOf(({ isCommitDue = false }, durable) => {
      if (isCommitDue) events.push('commit is written');
      writes.push(durable);
    }),
    transport: { send: (messages) => void events.push(kinds(messages)) },
    endOfTurn: (run) => void turns.push(run),
    apply: (work, done) => {
      events.push(`applied ${work.entries.length}`);
      done();
    },
  });
  const think = (): void => {
    while (turns.length > 0) for (const run of turns.splice(0)) run();
  };
  const settle = (): void => {
    for (think(); writes.length > 0; think()) for (const run of writes.splice(0)) run();
  };
  const hear = (type: Message['type'], index: number): void => {
    driver.receive({ ...message(type, 1n), from: 2n, term: raft.term, index });
  };
  raft.campaign();
  driver.scheduleTurn();
  settle();
  hear(MessageType.voteResp, 0);
  settle();
  hear(MessageType.appResp, BOOT_INDEX + 1);
  settle();
  raft.proposeConfChange(newConfChange({ type: ConfChangeType.removeNode, nodeId: 2n }));
  driver.scheduleTurn();
  settle();
  events.length = 0;
  hear(MessageType.appResp, BOOT_INDEX + 2);
  think();
  // Not even a heartbeat, for it names the commit index, too.
  driver.tick();
  think();
  assert.deepEqual(events, ['commit is written']);
  settle();
  assert.deepEqual(events.slice(0, 3), ['commit is written', '2 MsgApp', 'applied 1']);
});

test('a proposal of another member waits for a leader, from its arrival on, and not for ever', () => {
  const { raft } = openMember(1n, [1n, 2n, 3n]);
  const turns: (() => void)[] = [];
  const sent: Message[] = [];
  let hasLeader = false;
  const driver = driverWith({
    raft,
    transport: { send: (messages) => void sent.push(...messages) },
    endOfTurn: (run) => void turns.push(run),
    takesProposals: () => hasLeader,
  });
  const settle = (): void => {
    for (const run of turns.splice(0)) run();
  };
  const propose = (): void => {
    const entries = [{ type: undefined, term: 0, index: 0, data: new Uint8Array(1) }];
    driver.receive({ ...message(MessageType.prop, 1n), from: 3n, entries });
    settle();
  };
  // Ticks of a leader would end the wait of raft itself: only the driver's count here.
  raft.setElectionTimeout(1000);
  const pass = (ticks: number): void => {
    for (let i = 0; i < ticks; i++) {
      driver.tick();
      settle();
    }
  };
  const meetLeader = (): void => {
    driver.receive({ ...message(MessageType.heartbeat, 1n), from: 2n, term: 1 });
    hasLeader = true;
    settle();
  };
  pass(PROPOSALS_PASSED_ON_TICKS_MAX + 1);
  propose();
  pass(PROPOSALS_PASSED_ON_TICKS_MAX - 1);
  meetLeader();
  assert.match(kinds(sent.splice(0)), /2 MsgProp/);
  hasLeader = false;
  propose();
  pass(PROPOSALS_PASSED_ON_TICKS_MAX + 1);
  hasLeader = true;
  settle();
  assert.doesNotMatch(kinds(sent), /MsgProp/);
});

for (const [sizeBytes, count, expected] of [
  [1000, 20, 10],
  [1, 5000, 4096],
]) {
  test(`of ${count} forwarded proposals of ${sizeBytes} B, ${expected} wait for a leader`, () => {
    const { raft } = openMember(1n, [1n, 2n, 3n]);
    const [turns, stepped] = [[], []];
    raft.step = (one) => stepped.push(one);
    const driver = driverWith({
      raft,
      forwardedBytesMax: 10_000,
      endOfTurn: (run) => turns.push(run),
    });
    const entries = [{ data: new Uint8Array(sizeBytes) }];
    for (const round of [1, 2]) {
      for (let i = 0; i < count; i++) driver.receive({ ...message(MessageType.prop, 1n), entries });
      turns.shift()();
      assert.equal(stepped.length, round * expected);
    }
  });
}
