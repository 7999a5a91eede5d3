// The way between members, read aloud: how it comes up, what it does when it breaks, and how it
// carries a database. Bytes pass a real HTTP server and client on a network in memory.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type PeerMember, PeerWorld } from '../../test/doubles/peer-world.js';
import { type Message, MessageType, newMessage, newSnapshot } from '../wire/gen/raftpb.js';
import type { SnapshotSource, SnapshotTarget } from './ports.js';

interface Pair {
  readonly world: PeerWorld;
  readonly a: PeerMember;
  readonly b: PeerMember;
}

function pairOf(): Pair {
  const world = new PeerWorld();
  const a = world.member(1n);
  const b = world.member(2n);
  a.meet(b);
  b.meet(a);
  return { world, a, b };
}

/** Both have both streams. */
function connected(): Pair {
  const pair = pairOf();
  pair.world.time.advance(200);
  return pair;
}

function heartbeat(term: number): Message {
  return newMessage({ type: MessageType.heartbeat, from: 1n, to: 2n, term });
}

function append(index: number): Message {
  const entries = [{ type: undefined, term: 1, index: index + 1, data: new Uint8Array(100) }];
  const place = { term: 1, logTerm: 1, index, commit: index };
  return newMessage({ type: MessageType.app, from: 1n, to: 2n, ...place, entries });
}

function numbersOf(member: PeerMember): number[] {
  return member.received.map((message) => message.index || message.term);
}

test('a message before there is a stream is posted, the next ones stream in order', () => {
  const { world, a, b } = pairOf();
  a.transport.send([heartbeat(1)]);
  world.runUntil(() => b.received.length === 1);
  assert.ok(world.connections.size >= 3, 'two streams each, and a post');
  world.time.advance(200);
  const dialled = world.connections.size;
  a.transport.send([append(10), heartbeat(2), append(11)]);
  a.transport.send([append(12)]);
  world.runUntil(() => b.received.length === 5);
  assert.deepEqual(
    numbersOf(b).filter((number) => number >= 10),
    [10, 11, 12],
  );
  assert.equal(world.connections.size, dialled, 'nothing was posted');
  assert.ok((a.transport.activeSinceUs(2n) ?? 0) > 0);
  const became = a.lines.filter((line) => line.startsWith('info peer became active'));
  assert.deepEqual(became, ['info peer became active {"peer-id":"2"}']);
});

test('of several acknowledgements in a batch the last one says it all', () => {
  const { world, a, b } = connected();
  const ack = (index: number): Message =>
    newMessage({ type: MessageType.appResp, from: 1n, to: 2n, term: 1, index });
  a.transport.send([ack(10), heartbeat(2), ack(11), ack(12), heartbeat(3)]);
  a.transport.send([ack(13)]);
  world.runUntil(() => b.received.length >= 4);
  assert.deepEqual(numbersOf(b), [2, 12, 3, 13]);
});

test('broken streams are opened again, and what was lost is reported', () => {
  const { world, a, b } = connected();
  world.reset(a);
  world.reset(b);
  world.runUntil(() => a.unreachable.length > 0);
  assert.ok(a.unreachable.every((id) => id === 2n));
  world.time.advance(300);
  b.received.length = 0;
  a.transport.send([append(10), heartbeat(3)]);
  world.runUntil(() => b.received.length === 2);
});

test('what one has sent, the other has received; a round trip is measured', () => {
  const { world, a, b } = connected();
  for (let index = 1; index <= 20; index++) a.transport.send([append(index), heartbeat(index)]);
  world.time.advance(5050);
  const sentBytes = a.figure('peer_sent_bytes_total{To="2"}') ?? 0;
  assert.ok(sentBytes > 20 * 100, `${sentBytes} bytes`);
  assert.equal(b.figure('peer_received_bytes_total{From="1"}'), sentBytes);
  assert.equal(a.figure('peer_sent_failures_total{To="2"}'), 0);
  assert.equal(a.figure('peer_round_trip_time_seconds_count{To="2"}'), 1);
  // The first probe weighs an eighth of the reported average.
  const roundTrip = 8 * (a.figure('peer_round_trip_time_seconds_sum{To="2"}') ?? 0);
  assert.ok(roundTrip >= 0.002 && roundTrip < 0.01, `${roundTrip} s`);
});

test('over TLS all is as without; who is refused comes back after a second', () => {
  const world = new PeerWorld();
  const a = world.member(1n, 'https');
  const b = world.member(2n, 'https');
  a.refusal = 'b is nobody';
  a.meet(b);
  b.meet(a);
  world.time.advance(10_000);
  assert.ok(a.refusals >= 9 && a.refusals <= 20, `${a.refusals} refusals in ten seconds`);
  a.refusal = undefined;
  world.time.advance(1200);
  a.transport.send([append(10), heartbeat(3)]);
  b.transport.send([newMessage({ type: MessageType.heartbeat, from: 2n, to: 1n, term: 4 })]);
  world.runUntil(() => b.received.length === 2 && a.received.length === 1);
});

test('a member that is gone is dialled ten times a second, and found when it is back', () => {
  const { world, a, b } = connected();
  const link = '{Local="1",Remote="2"}';
  assert.equal(a.figure(`active_peers${link}`), 1);
  b.close();
  world.runUntil(() => a.transport.activeSinceUs(2n) === undefined);
  assert.equal(a.figure(`active_peers${link}`), 0);
  assert.equal(a.figure(`disconnected_peers_total${link}`), 1);
  const failures = a.figure('peer_sent_failures_total{To="2"}') ?? 0;
  a.transport.send([heartbeat(1)]);
  world.time.advance(100);
  assert.ok((a.figure('peer_sent_failures_total{To="2"}') ?? 0) > failures, 'each message counts');
  assert.ok(a.lines.some((line) => line.startsWith('warn peer became inactive (message send')));
  a.lines.length = 0;
  world.time.advance(1000);
  const attempts = a.lines.filter((line) => /debug peer deactivated again .*dial 2 on/.test(line));
  assert.ok(attempts.length >= 16 && attempts.length <= 20, `${attempts.length} attempts`);
  const again = world.member(2n);
  again.meet(a);
  world.runUntil(() => a.transport.activeSinceUs(2n) !== undefined, 500);
  world.time.advance(200);
  a.transport.send([heartbeat(4)]);
  world.runUntil(() => again.received.length === 1);
});

test('a member that has left the cluster does not count as reached', () => {
  const { a } = connected();
  a.meet();
  assert.equal(a.figure('active_peers{Local="1",Remote="2"}'), 0);
  assert.equal(a.figure('disconnected_peers_total{Local="1",Remote="2"}'), 1);
});

test('a stream without a byte for 5 s is given up; signs of life keep one for ever', () => {
  const { world, a } = connected();
  world.time.advance(60_000);
  assert.ok(!a.lines.some((line) => line.includes('lost TCP')), 'quiet, but alive');
  for (const { connection } of world.connections) connection.pause();
  a.lines.length = 0;
  world.time.advance(5100);
  assert.ok(a.lines.some((line) => /lost TCP .*no data received/.test(line)));
  world.time.advance(200);
  assert.ok(a.transport.activeSinceUs(2n) !== undefined, 'and opened again');
});

test('who was removed hears it from the others; who is unknown is answered nevertheless', () => {
  const { world, a, b } = pairOf();
  b.removed.add(1n);
  b.meet();
  world.runUntil(() => a.removals > 0);
  assert.equal(b.removals, 0);
  const stranger = world.member(3n);
  stranger.meet(a);
  const hello = newMessage({ type: MessageType.heartbeat, from: 3n, to: 1n, term: 7 });
  stranger.transport.send([hello]);
  world.runUntil(() => a.received.length === 1);
  const answer = newMessage({ type: MessageType.heartbeatResp, from: 1n, to: 3n, term: 7 });
  a.transport.send([answer]);
  world.runUntil(() => stranger.received.length === 1);
});

test('a message that is refused ends the stream it came by', () => {
  const { world, a, b } = connected();
  b.complaint = 'not for us';
  a.transport.send([heartbeat(1)]);
  world.runUntil(() => b.lines.some((line) => /lost TCP .*not for us/.test(line)));
  b.complaint = undefined;
  world.time.advance(300);
  a.transport.send([heartbeat(2)]);
  world.runUntil(() => b.received.length === 1);
});

test('messages wait for a reader that is slow, and are dropped for one that has stopped', () => {
  const { world, a, b } = connected();
  const toA = [...world.connections].filter(({ to }) => to.kind === 'tcp' && to.host === a.name);
  const pause = (isPaused: boolean): void => {
    for (const { connection } of toA) isPaused ? connection.pause() : connection.resume();
  };
  const count = 8000;
  const send = (): void => {
    // More than a socket holds; the rest waits, up to a bound.
    for (let i = 1; i <= count; i++) {
      a.transport.send([append(i)]);
      if (i % 1000 === 0) world.time.settle();
    }
  };
  pause(true);
  send();
  assert.ok(a.unreachable.length > 0, 'raft is told of what was dropped');
  const dropped = a.lines.filter((line) => line.includes('dropped internal Raft message'));
  assert.equal(dropped.length, 1, 'said once');
  pause(false);
  world.time.advance(1000);
  const arrived = numbersOf(b);
  assert.equal(arrived.length, count - a.unreachable.length);
  assert.ok(arrived.every((number, at) => at === 0 || number > (arrived[at - 1] ?? 0)));
  pause(true);
  a.lines.length = 0;
  send();
  world.time.advance(5000);
  assert.ok(a.lines.some((line) => /established .*writer-type":"stream MsgApp v2/.test(line)));
  a.transport.send([append(count + 1)]);
  world.runUntil(() => numbersOf(b).at(-1) === count + 1, 10);
});

// -------------------------------------------------------------------------------------- snapshots

const DATABASE_BYTES = 12_000_001;

/** A file that says where it is read; counts what was read and is not written yet. */
class Database implements SnapshotSource, SnapshotTarget {
  readonly sizeBytes = DATABASE_BYTES;
  releases = 0;
  readBytes = 0;
  writtenBytes = 0;
  aheadBytesMax = 0;
  end_: 'open' | 'ended' | 'aborted' = 'open';
  private readonly world: PeerWorld;
  private readonly writeMs: number;

  constructor(world: PeerWorld, writeMs: number) {
    this.world = world;
    this.writeMs = writeMs;
  }

  read(target: Uint8Array, positionBytes: number, done: (bytes: Uint8Array) => void): void {
    assert.equal(positionBytes, this.readBytes, 'one piece after the other');
    const bytes = target.subarray(0, this.sizeBytes - positionBytes);
    for (let i = 0; i < bytes.length; i++) bytes[i] = (positionBytes + i) % 251;
    this.world.time.after(1, () => {
      this.readBytes += bytes.length;
      done(bytes);
    });
  }

  release(): void {
    this.releases += 1;
  }

  write(bytes: Uint8Array, done: (refusal: string | undefined) => void): void {
    this.aheadBytesMax = Math.max(this.aheadBytesMax, this.readBytes - this.writtenBytes);
    this.world.time.after(this.writeMs, () => {
      // Only now: the bytes must not have changed meanwhile.
      for (let i = 0; i < bytes.length; i += 97) {
        assert.equal(bytes[i], (this.writtenBytes + i) % 251);
      }
      this.writtenBytes += bytes.length;
      done(undefined);
    });
  }

  end(done: (refusal: string | undefined) => void): void {
    this.end_ = 'ended';
    this.world.time.after(10, () => done(undefined));
  }

  abort(): void {
    this.end_ = 'aborted';
  }
}

function snapshotMessage(): Message {
  const snapshot = newSnapshot({ data: new Uint8Array(5000) });
  return newMessage({ type: MessageType.snap, from: 1n, to: 2n, term: 3, snapshot });
}

function send(
  { world, a, b }: Pair,
  take: (database: Database) => SnapshotTarget | string,
): { readonly database: Database; readonly answers: boolean[]; readonly taken: Message[] } {
  const database = new Database(world, 50);
  const answers: boolean[] = [];
  const taken: Message[] = [];
  b.takeSnapshot = (message) => {
    taken.push(message);
    return take(database);
  };
  a.transport.sendSnapshot(snapshotMessage(), database, (arrived) => answers.push(arrived));
  assert.deepEqual(answers, []);
  return { database, answers, taken };
}

test('a database goes over no faster than it is written', () => {
  const pair = connected();
  const { database, answers, taken } = send(pair, (one) => one);
  pair.world.runUntil(() => answers.length > 0);
  assert.deepEqual(answers, [true]);
  assert.equal(database.writtenBytes, DATABASE_BYTES);
  assert.equal(database.end_, 'ended');
  assert.equal(database.releases, 1);
  assert.equal(taken[0]?.snapshot?.data?.length, 5000);
  assert.ok(database.aheadBytesMax < 8_000_000, `${database.aheadBytesMax} bytes in between`);
  const { a, b } = pair;
  assert.equal(a.figure('snapshot_send_success{To="2"}'), 1);
  assert.equal(a.figure('snapshot_send_inflights_total{To="2"}'), 0);
  assert.equal(b.figure('snapshot_receive_success{From="1"}'), 1);
  assert.equal(b.figure('snapshot_receive_total_duration_seconds_count{From="1"}'), 1);
  assert.ok((b.figure('peer_received_bytes_total{From="1"}') ?? 0) > DATABASE_BYTES);
});

test('a refused snapshot ends at once; one that breaks leaves nothing', () => {
  const pair = connected();
  const refused = send(pair, () => 'of an earlier term');
  pair.world.runUntil(() => refused.database.releases > 0);
  assert.deepEqual([refused.answers, refused.database.releases], [[false], 1]);
  assert.ok(refused.database.readBytes < DATABASE_BYTES, 'the rest was not sent');
  const broken = send(pair, (one) => one);
  pair.world.runUntil(() => broken.database.writtenBytes > 0);
  pair.world.reset(pair.b);
  pair.world.runUntil(() => broken.database.releases > 0);
  assert.deepEqual([broken.answers, broken.database.releases], [[false], 1]);
  pair.world.runUntil(() => broken.database.end_ === 'aborted');
  const { a, b } = pair;
  assert.equal(a.figure('snapshot_send_failures{To="2"}'), 2);
  assert.equal(b.figure('snapshot_receive_failures{From="1"}'), 2);
  assert.equal(b.figure('snapshot_receive_inflights_total{From="1"}'), 0);
});

test('a snapshot to a member that leaves is released, and nobody is told', () => {
  const pair = connected();
  const { database, answers } = send(pair, (one) => one);
  pair.world.runUntil(() => database.writtenBytes > 0);
  pair.a.meet();
  pair.world.time.advance(1000);
  assert.deepEqual([answers, database.releases], [[], 1]);
});

test('clocks that run apart are told of, whichever is ahead', () => {
  const { world, a, b } = pairOf();
  world.time.advance(5000);
  const warnings = (member: PeerMember): string[] =>
    member.lines.filter((line) => line.includes('clock drift'));
  assert.deepEqual([warnings(a), warnings(b)], [[], []]);
  b.wallAheadUs = 3_000_000;
  world.time.advance(20_000);
  assert.deepEqual([warnings(a).length, warnings(b).length], [1, 1], 'once each');
  assert.match(warnings(a)[0] ?? '', /"clock-drift":"-300\dms"/);
  assert.match(warnings(b)[0] ?? '', /"clock-drift":"(2999|300\d)ms"/);
});

function proposal(index) {
  const entries = [{ type: undefined, term: 0, index: 0, data: new Uint8Array(1_000_000) }];
  return newMessage({ type: MessageType.prop, from: 1n, to: 2n, index, entries });
}

for (const [way, open] of [
  ['a stream', connected],
  ['the pipeline', pairOf],
]) {
  test(`the messages that wait for ${way} are bounded in bytes, and a heartbeat still passes`, () => {
    const { world, a, b } = open();
    for (let i = 1; i <= 20; i++) a.transport.send([proposal(i)]);
    const taken = 20 - a.unreachable.length;
    assert.ok(taken > 8 && taken <= 12, `${taken} MB`);
    a.transport.send([heartbeat(99)]);
    world.runUntil(() => b.received.length === taken + 1);
  });
}
