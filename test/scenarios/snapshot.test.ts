// Maintenance.Snapshot and Hash on virtual time: what a client gets while others write, and what
// one costs that reads nothing.

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { SNAPSHOT_STALL_MS, SNAPSHOTS_READ_MAX } from '../../src/base/limits.js';
import { checkFile } from '../../src/storage/bolt/check.js';
import { decodeHashResponse, decodeSnapshotResponse } from '../../src/wire/gen/etcdserverpb.js';
import { type Call, GrpcOfMember } from './grpc-of-member.js';
import {
  type MemberOnVirtualTime,
  startedMember,
} from '../harness/virtual/member-on-virtual-time.js';

const SNAPSHOT = 'etcdserverpb.Maintenance/Snapshot';
const EMPTY = new Uint8Array(0);
const KEYS = 60;
const VALUE = 'x'.repeat(12_000);
const BLOB_BYTES = 32_768;

function founded(): { member: MemberOnVirtualTime; grpc: GrpcOfMember } {
  const member = startedMember();
  for (let i = 0; i < KEYS; i++) member.put(`k${i}`, VALUE);
  return { member, grpc: new GrpcOfMember(member) };
}

function ask(grpc: GrpcOfMember): Call {
  const call = grpc.open(SNAPSHOT);
  call.send(EMPTY);
  call.halfClose();
  return call;
}

/** What was streamed, judged: sizes, checksum, and a whole bbolt file. */
function imageOf(member: MemberOnVirtualTime, call: Call): Buffer {
  const parts = call.messages.map((message) => decodeSnapshotResponse(message));
  const sum = parts.pop() ?? assert.fail('no message');
  const image = Buffer.concat(parts.map((part) => part.blob));
  assert.deepEqual(Buffer.from(sum.blob), createHash('sha256').update(image).digest());
  assert.equal(sum.remainingBytes, 0);
  let leftBytes = image.length;
  for (const { blob, remainingBytes, version } of parts) {
    assert.equal(blob.length, Math.min(BLOB_BYTES, leftBytes));
    leftBytes -= blob.length;
    assert.equal(remainingBytes, leftBytes);
    assert.equal(version, '3.7.0');
  }
  const file = member.disk.open(`/snapshot-${image.length}`, { mode: 'create' });
  file.writeNow(image, 0);
  assert.deepEqual(checkFile(file).findings, []);
  return image;
}

test('a snapshot is the database of one moment, whatever is written meanwhile', () => {
  const { member, grpc } = founded();
  const call = ask(grpc);
  call.pause();
  // All that the snapshot has is written over, and its pages are wanted by others.
  for (let round = 0; round < 3; round++) {
    for (let i = 0; i < KEYS; i++) member.put(`k${i}`, `${round}${VALUE}`);
    member.compact(member.running().state.store.currentRevision);
    member.time.advance(3000);
  }
  call.resume();
  member.runUntil(() => call.status() !== undefined);
  assert.equal(call.status()?.code, 0);
  const image = imageOf(member, call);
  assert.ok(image.includes(`k${KEYS - 1}`), 'the last put before it is in it');
  assert.ok(!image.includes(`0${VALUE}`), 'and none after it');
  assert.equal(member.running().state.backend.pinCount(), 0);
});

test('a client that reads nothing of a snapshot keeps nobody, and is given up in the end', () => {
  const { member, grpc } = founded();
  const calls = Array.from({ length: SNAPSHOTS_READ_MAX }, () => ask(grpc));
  for (const call of calls) call.pause();
  member.time.advance(1000);
  const refused = ask(grpc);
  member.runUntil(() => refused.status() !== undefined);
  assert.match(refused.status()?.message ?? '', /too many concurrent snapshot streams/);
  const { backend } = member.running().state;
  const sizeBytes = backend.sizeBytes();
  for (let round = 0; round < 10; round++) {
    for (let i = 0; i < KEYS; i++) member.put(`k${i}`, `${round}${VALUE}`);
    member.compact(member.running().state.store.currentRevision);
    member.time.advance(3000);
  }
  const grownBy = backend.sizeBytes() / sizeBytes;
  assert.ok(grownBy < 4, `pages are used again, the file is ${grownBy} times as large`);
  member.time.advance(SNAPSHOT_STALL_MS);
  for (const call of calls) call.resume();
  member.runUntil(() => calls.every((call) => call.status() !== undefined));
  assert.match(
    calls[0]?.status()?.message ?? '',
    /timed out waiting for the client to read the snapshot/,
  );
  assert.equal(backend.pinCount(), 0);
  const next = ask(grpc);
  member.runUntil(() => next.status() !== undefined);
  assert.equal(next.status()?.code, 0);
});

test('a snapshot that is cancelled gives its pages back', () => {
  const { member, grpc } = founded();
  const [early, late] = [ask(grpc), ask(grpc)];
  early.cancel();
  late.pause();
  member.runUntil(() => member.running().state.backend.pinCount() > 0);
  member.time.advance(100);
  late.cancel();
  member.runUntil(() => member.running().state.backend.pinCount() === 0);
});

test('the hash of a database is that of its content, not of its position', () => {
  const { member, grpc } = founded();
  const hash = (): number => {
    const call = grpc.open('etcdserverpb.Maintenance/Hash');
    call.send(EMPTY);
    call.halfClose();
    member.runUntil(() => call.status() !== undefined);
    const response = decodeHashResponse(call.messages[0] ?? assert.fail('no answer'));
    assert.equal(response.header?.revision, member.running().state.store.currentRevision);
    return response.hash;
  };
  const before = hash();
  // An entry without effect moves the position.
  member.compact(100_000);
  assert.equal(hash(), before);
  member.put('k', 'v');
  assert.notEqual(hash(), before);
});
