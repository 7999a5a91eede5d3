// When boot uses the index checkpoint and when it must not, and what still detects corruption.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DiskError } from '../../src/host/host.js';
import {
  encodeDeleteRangeRequest,
  newDeleteRangeRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { RequestKind } from '../../src/wire/internal-raft-request.js';
import { MemberOnVirtualTime } from '../harness/virtual/member-on-virtual-time.js';

const INDEX = '/data/member/index';
const DB = '/data/member/snap/db';
const KEYS = 60;

const hasLogged = (member: MemberOnVirtualTime, text: string): boolean =>
  member.lines.some((line) => line.includes(text));
const namesOf = ({ disk }: MemberOnVirtualTime): string[] =>
  disk.stat(INDEX) === undefined ? [] : disk.list(INDEX);
const pathsOf = (member: MemberOnVirtualTime, kind: string): string[] =>
  namesOf(member).flatMap((name) => (name.includes(kind) ? [`${INDEX}/${name}`] : []));

function read({ disk }: MemberOnVirtualTime, path: string): Buffer {
  const file = disk.open(path, { mode: 'read' });
  const bytes = Buffer.alloc(file.sizeBytes());
  file.readAt(bytes, 0);
  file.close();
  return bytes;
}

function write({ disk }: MemberOnVirtualTime, path: string, bytes: Uint8Array): void {
  const file = disk.open(path, { mode: 'create' });
  file.truncateNow(0);
  file.writeNow(bytes, 0);
  file.close();
}

function fill(member: MemberOnVirtualTime, prefix: string): void {
  for (let i = 0; i < KEYS; i++) member.put(`${prefix}${i}`, `value ${i} `.padEnd(1500, '.'));
  member.time.advance(200);
}

function filled(prefix = 'a', checkpointCostBytes = 50_000): MemberOnVirtualTime {
  const member = new MemberOnVirtualTime({ checkpointCostBytes, walSegmentBytes: 262_144 });
  member.start();
  fill(member, prefix);
  return member;
}

/** Starts the member again; returns whether it used a checkpoint. */
function resumes(member: MemberOnVirtualTime, prefix = 'a'): boolean {
  member.lines.length = 0;
  member.start();
  assert.equal(member.refusal, undefined);
  assert.equal(member.running().state.store.countKeys(prefix, `${prefix}z`), KEYS);
  assert.match(member.get(`${prefix}7`) ?? '', /^value 7 /);
  return hasLogged(member, 'loaded index checkpoint');
}

function compact(member: MemberOnVirtualTime): void {
  const { store } = member.running().state;
  member.compact(store.currentRevision);
  member.runUntil(() => !store.isCompacting);
  member.time.advance(200);
}

function deletePrefix(member: MemberOnVirtualTime, key: string): void {
  const request = newDeleteRangeRequest({ key, rangeEnd: `${key}z` });
  member.write(RequestKind.deleteRange, encodeDeleteRangeRequest(request));
  member.put('past the tombstones', '');
}

test('a small database has no checkpoint', () => {
  const member = filled('a', 1_000_000);
  compact(member);
  member.stop();
  assert.equal(member.disk.stat(INDEX), undefined);
});

test('a checkpoint serves after a stop, a crash, a compaction and a defragmentation', () => {
  const member = filled();
  const defragment = (): void => {
    member.running().housekeeping.defragmentations.run(assert.ifError);
    member.runUntil(() => hasLogged(member, 'finished defragmenting'));
    member.time.advance(200);
  };
  for (const step of [() => {}, () => fill(member, 'a'), () => compact(member), defragment]) {
    for (const end of ['stop', 'abandon'] as const) {
      step();
      member.time.advance(200);
      const hash = member.hash();
      member[end]();
      assert.ok(resumes(member), member.lines.join('\n'));
      assert.equal(member.hash(), hash);
      member.runUntil(() => hasLogged(member, 'checked the whole database'));
      assert.equal(member.running().state.backend.pinCount(), 0);
      assert.equal(pathsOf(member, 'keys').length, 1);
    }
  }
});

const CHANGES: Record<string, (member: MemberOnVirtualTime, path: string) => void> = {
  missing: (member, path) => member.disk.removeNow(path),
  truncated: (member, path) => write(member, path, read(member, path).subarray(0, 100)),
  damaged: (member, path) => {
    const bytes = read(member, path);
    bytes[174] ^= 4;
    write(member, path, bytes);
  },
};
for (const [name, change] of Object.entries(CHANGES)) {
  for (const kind of ['keys', 'pages']) {
    test(`boot rebuilds if the ${kind} are ${name}, and writes a new checkpoint`, () => {
      const member = filled();
      member.stop();
      for (const path of pathsOf(member, kind)) change(member, path);
      assert.ok(!resumes(member));
      member.stop();
      assert.ok(resumes(member));
    });
  }
}

test('boot rebuilds if the page maps are older than the database, as after a power loss', () => {
  const member = filled();
  member.put('one', '');
  member.time.advance(200);
  const maps = pathsOf(member, 'pages').map((path) => [path, read(member, path)] as const);
  member.put('two', '');
  member.time.advance(200);
  member.abandon();
  for (const [path, bytes] of maps) write(member, path, bytes);
  assert.ok(!resumes(member));
  assert.ok(hasLogged(member, 'the page map is not that of transaction'));
});

test('boot rebuilds for a database of another history with the same revisions and pages', () => {
  // Both members draw the same random numbers, so even the checkpoint IDs are equal.
  const [member, other] = [filled('a'), filled('b')];
  member.stop();
  other.stop();
  assert.deepEqual(namesOf(member), namesOf(other));
  write(member, DB, read(other, DB));
  assert.ok(!resumes(member, 'b'));
});

test('a compaction removes the names of deleted keys from the checkpoint', () => {
  const member = filled();
  const hasName = (): boolean =>
    pathsOf(member, 'keys').some((path) => read(member, path).includes('secret'));
  fill(member, 'secret');
  assert.ok(hasName());
  deletePrefix(member, 'secret');
  compact(member);
  assert.ok(!hasName());
  deletePrefix(member, 'a');
  compact(member);
  member.put('one more', '');
  compact(member);
  assert.deepEqual(namesOf(member), []);
});

test('without disk space for a checkpoint, the member compacts, serves and rebuilds', () => {
  const member = filled();
  const open = member.disk.open.bind(member.disk);
  member.disk.open = (path, options) => {
    if (options.mode === 'create-new' && path.startsWith(INDEX)) {
      throw new DiskError('ENOSPC', 'open', path);
    }
    return open(path, options);
  };
  fill(member, 'b');
  deletePrefix(member, 'b');
  compact(member);
  assert.ok(hasLogged(member, 'failed to save an index checkpoint'));
  assert.equal(member.fatal, undefined);
  assert.deepEqual(namesOf(member), []);
  member.stop();
  assert.ok(!resumes(member));
});

test('damage that boot skips stops the member in the background, and the next boot refuses', () => {
  const member = filled();
  member.stop();
  const bytes = read(member, DB);
  // The mod_revision of key a20, which follows its create_revision.
  const record = Buffer.from('a20\x10\x16\x18\x16', 'latin1');
  for (let at = bytes.indexOf(record); at >= 0; at = bytes.indexOf(record, at)) bytes[at + 6]++;
  write(member, DB, bytes);
  assert.ok(resumes(member));
  member.runUntil(() => member.fatal !== undefined);
  assert.match(member.fatal?.message ?? '', /snap\/db is corrupt: the record of revision 22.0 is/);
  member.abandon();
  member.start();
  assert.match(member.refusal ?? '', /corrupt: the record of revision 22.0 is inconsistent/);
});

test('large entries cause a snapshot, so that boot reads little of the WAL', () => {
  const member = new MemberOnVirtualTime({ snapshotCostBytes: 50_000 });
  member.start();
  fill(member, 'a');
  assert.equal(member.lines.filter((line) => line.includes('saved snapshot to disk')).length, 3);
});

test('a boot from a checkpoint does not retry a failed sync of the database', () => {
  const member = filled();
  member.stop();
  const sync = member.disk.syncDirectoryNow;
  member.disk.syncDirectoryNow = (path) => {
    member.disk.syncDirectoryNow = sync;
    throw new DiskError('EIO', 'fsync', path);
  };
  member.start();
  assert.equal(member.refusal, 'fsync /data/member/snap: EIO');
});
