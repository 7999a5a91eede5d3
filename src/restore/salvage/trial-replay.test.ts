// A database beside a WAL that reaches back to the cluster's creation: which of the two is believed.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { del, nested, put, range, txn } from '../../../test/doubles/mvcc-requests.js';
import {
  by,
  compactionOf,
  deleteOf,
  entriesOf,
  flipBit,
  garble,
  grantOf,
  lazySpecimen,
  numbered,
  numberedPuts,
  PAGE,
  PATHS,
  putOf,
  SalvageWorld,
  testSalvages,
  txnOf,
  WITH_AUTH,
  zeroPage,
} from '../../../test/doubles/salvage-world.js';
import { fromLatin1 } from '../../base/bytes.js';
import { recordKey } from '../../lease/lessor.js';
import { FLAG_BRANCH } from '../../storage/bolt/page.js';
import { writeChecksumStamp } from '../../storage/bolt/page-checksums.js';
import { encodeRevision } from '../../storage/revision-key.js';
import { newAuthUserAddRequest } from '../../wire/gen/etcdserverpb.js';
import { encodeLease } from '../../wire/gen/leasepb.js';
import { NO_CHECKSUMS } from './salvage-plan.js';

const intact = () => undefined;
const ofGo = (world) => world.removeStamps();
const withoutDatabase = (world) => world.disk.removeNow(PATHS.dbPath);
const beforeFirstStart = (text, change) => (world) => {
  world.damage(text, change);
  return world.commit();
};
const inGo = (change) => async (world) => {
  await world.commit(change);
  world.removeStamps();
};
const withIndex = (index) => (world) => {
  world.damage('consistent_index', (bytes, at) => bytes.writeUInt8(index, at + 23));
  world.removeStamps();
};
const lostPage = (text) => (world) => world.damage(text, zeroPage);
const unlocated = (world) => {
  world.damage('<5>', garble);
  world.disk.removeNow(PATHS.checksumsPath);
};
const OLD = { version: '3.6.0' };
const PUTS = numberedPuts(2, 13);
const current = lazySpecimen(PUTS);
const old = lazySpecimen(PUTS, OLD);
const dropLast = (backend) => backend.deleteRevision(13, 0, false);

{
  const two = [putOf('a', 'one'), putOf('b', 'two'), putOf('c', 'six')];
  const churn = [...PUTS, deleteOf('k3'), putOf('k4', 'new'), putOf('k5', 'new'), compactionOf(15)];
  const compacted = lazySpecimen(churn, OLD);
  testSalvages('a complete WAL and a damaged database', [
    [
      'a revision of many changes is compared in full',
      lazySpecimen([txnOf(...Array.from({ length: 70 }, (_, i) => put(`k${i}`)))], OLD),
      ofGo,
      { result: 'complete at 2 from the database + 0' },
    ],
    [
      'a database without keys is used',
      lazySpecimen([grantOf(1n)]),
      intact,
      { result: 'complete at 1 from the database + 0' },
    ],
    [
      'a lost index does not discard the records',
      lazySpecimen(two, { ...OLD, applied: two.toReversed() }),
      (world) => {
        world.damage('consistent_index', (bytes, at) => bytes.writeUInt8(0xff, at + 16));
        ofGo(world);
      },
      {
        result: 'incomplete at 6 from the database + 2',
        damage: ['page N: 1 of its records cannot be decoded (bucket "meta")'],
        doubts: [
          'the database and the WAL disagree; the snapshot follows the database',
          'nothing proves that the WAL has kept its end',
        ],
        incompleteBuckets: 'meta',
        disputed: 'c,a',
      },
    ],
    [
      'a database with unlocated damage is still a witness',
      lazySpecimen(PUTS, { ...OLD, stored: PUTS.toReversed() }),
      unlocated,
      {
        result: 'unverified at 13 from an empty database + 14',
        damage: [
          'the pages fail their total checksum, and the checksum file cannot tell which',
          'revision 10 of key "k5" differs from the WAL',
        ],
        doubts: ['the database and the WAL disagree; the snapshot follows the WAL'],
        disputed: 'k13,k12,k11,k10,k9,k8,k7,k6,k4,k3,k2,k5',
      },
    ],
    [
      'a lost branch',
      old,
      (world) =>
        world.edit(PATHS.dbPath, (bytes) => {
          for (let at = 0; at < bytes.length; at += PAGE)
            if (bytes[at + 8] === FLAG_BRANCH) zeroPage(bytes, at);
        }),
      {
        result: 'complete at 13 from an empty database + 14',
        damage: ['page N: identifies itself as 0 (bucket "key")'],
      },
    ],
    [
      'a compacted key and a lease are missing beside a wrong value',
      lazySpecimen([grantOf(1n), ...churn], OLD),
      async (world) => {
        await inGo((backend) => {
          backend.deleteRevision(6, 0, false);
          backend.delete('lease', recordKey(1n));
        })(world);
        world.damage('<9>', garble);
      },
      {
        result: 'unverified at 16 from the database + 0',
        doubts: [
          'the database and the WAL disagree; the snapshot follows the database',
          'the database and the WAL disagree on "\\x00\\x00\\x00\\x00\\x00\\x00\\x00\\x01" in bucket lease; the snapshot follows the database',
        ],
        differing: 'k6,k9',
        disputed: 'k6,k9',
      },
    ],
    [
      'an entry that cannot be replayed leaves the database',
      lazySpecimen([{ id: 1n }, ...two], { applied: [{ authStatus: {} }, ...two] }),
      ofGo,
      { result: 'unverified at 4 from the database + 0', doubts: [NO_CHECKSUMS] },
    ],
    [
      'a lost page, and a record that the database has dropped after it',
      old,
      async (world) => {
        await inGo(dropLast)(world);
        lostPage('<5>')(world);
      },
      {
        result: 'unverified at 12 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 4 to 6)'],
        repairs: ['rebuilt revisions 3 to 6 from the WAL'],
        doubts: ['the database and the WAL disagree; the snapshot follows the database'],
        differing: 'k13',
        disputed: 'k13',
      },
    ],
    [
      'a lost compacted page, and a key that is missing after it',
      compacted,
      async (world) => {
        await inGo((backend) => backend.deleteRevision(16, 0, false))(world);
        lostPage('<8>')(world);
      },
      {
        result: 'incomplete at 15 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 8 to 10)'],
        doubts: ['the database and the WAL disagree; the snapshot follows the database'],
        missingRevisions: '8-9',
        differing: 'k5,k8,k9',
        disputed: 'k5',
        missing: 'k8,k9',
      },
    ],
    [
      'a wrong value beside puts in another order',
      lazySpecimen([...two, putOf('d')], { applied: [two[1], two[0], two[2], putOf('d')] }),
      beforeFirstStart('six', flipBit),
      {
        result: 'unverified at 5 from the database + 0',
        doubts: ['the database and the WAL disagree; the snapshot follows the database'],
        differing: 'c',
        disputed: 'b,a,c',
      },
    ],
    [
      'a wrong digest',
      old,
      (world) =>
        world.edit(PATHS.dbPath, (bytes) => {
          for (const page of [bytes, bytes.subarray(PAGE)])
            writeChecksumStamp(page, { digest: 1, loggedIndex: 0, logOwner: 0 });
        }),
      {
        result: 'complete at 13 from an empty database + 14',
        damage: ['the pages fail their total checksum, and the checksum file cannot tell which'],
      },
    ],
    [
      'a v2 request shows an older etcd',
      current,
      async (world) => {
        await inGo(dropLast)(world);
        world.writeLog([
          ...entriesOf(PUTS),
          { term: 1, index: 15, data: fromLatin1('\x08\x01\x12\x04SYNC') },
        ]);
      },
      {
        result: 'unverified at 12 from the database + 1',
        doubts: ['the database and the WAL disagree; the snapshot follows the database'],
        differing: 'k13',
        disputed: 'k13',
      },
    ],
    [
      'a wrong lease on a key of etcd 3.7',
      lazySpecimen([grantOf(1n), putOf('a', '', { lease: 1n })], {
        stored: [grantOf(1n), putOf('a')],
      }),
      ofGo,
      {
        result: 'unverified at 2 from an empty database + 4',
        doubts: ['the database and the WAL disagree; the snapshot follows the WAL'],
        disputed: 'a',
      },
    ],
    [
      'a compaction after the last record of etcd 3.7',
      current,
      inGo((backend) => backend.put('meta', 'scheduledCompactRev', encodeRevision(20))),
      {
        result: 'unverified at 13 from an empty database + 14',
        doubts: ['the database and the WAL disagree; the snapshot follows the WAL'],
      },
    ],
    [
      'an intact database is used',
      current,
      intact,
      { result: 'complete at 13 from the database + 0' },
    ],
    [
      'the replay confirms a database without checksums',
      old,
      ofGo,
      { result: 'complete at 13 from the database + 0' },
    ],
    [
      'a value that was wrong before it got its checksum',
      old,
      beforeFirstStart('<5>', flipBit),
      {
        result: 'complete at 13 from an empty database + 14',
        damage: ['revision 5 of key "k5" differs from the WAL'],
      },
    ],
    [
      'a key that was wrong before it got its checksum',
      old,
      beforeFirstStart('k5', flipBit),
      {
        result: 'complete at 13 from an empty database + 14',
        damage: ['revision 5 of key "j5" differs from the WAL'],
      },
    ],
    [
      'a wrong key below the compaction',
      compacted,
      beforeFirstStart('k6', flipBit),
      {
        result: 'complete at 16 from an empty database + 18',
        damage: ['revision 6 of key "j6" differs from the WAL'],
      },
    ],
    [
      'a lost page',
      old,
      lostPage('<5>'),
      {
        result: 'complete at 13 from an empty database + 14',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 4 to 6)'],
      },
    ],
    [
      'a lost last page',
      old,
      lostPage('<13>'),
      {
        result: 'complete at 13 from an empty database + 14',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 12 to the last)'],
      },
    ],
    [
      'a lost page below the compaction',
      compacted,
      lostPage('<8>'),
      {
        result: 'complete at 16 from an empty database + 18',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 8 to 10)'],
      },
    ],
    [
      'a lost page with a deletion and overwrites',
      compacted,
      lostPage('new'),
      {
        result: 'complete at 16 from an empty database + 18',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 12 to the last)'],
      },
    ],
    [
      'lost buckets',
      old,
      lostPage('consistent_index'),
      {
        result: 'unverified at 13 from an empty database + 14',
        damage: ['page N: identifies itself as 0 (the list of buckets, and the small ones)'],
        doubts: ['nothing proves that the WAL has kept its end'],
      },
    ],
    [
      'damage that cannot be located',
      old,
      unlocated,
      {
        result: 'complete at 13 from an empty database + 14',
        damage: [
          'the pages fail their total checksum, and the checksum file cannot tell which',
          'revision 5 of key "k5" differs from the WAL',
        ],
      },
    ],
    [
      'a lost database',
      old,
      withoutDatabase,
      {
        result: 'unverified at 13 from an empty database + 14',
        damage: ['the file is missing or empty'],
        doubts: ['nothing proves that the WAL has kept its end'],
      },
    ],
    [
      'a lost database, and a lost entry',
      old,
      (world) => {
        withoutDatabase(world);
        world.writeLog(entriesOf(PUTS).toSpliced(5, 1));
      },
      {
        result: 'incomplete at 12 from an empty database + 13',
        damage: ['the file is missing or empty'],
        doubts: ['nothing proves that the WAL has kept its end'],
        missingEntries: '6-6',
        staleRevision: 4,
        differing: 'k5',
        older: 'k2,k3,k4',
      },
    ],
    [
      'a lost last record of etcd 3.7',
      current,
      inGo(dropLast),
      {
        result: 'unverified at 13 from an empty database + 14',
        doubts: ['the database and the WAL disagree; the snapshot follows the WAL'],
        disputed: 'k13',
      },
    ],
    [
      'a lost last record of an older etcd',
      old,
      inGo(dropLast),
      {
        result: 'unverified at 12 from the database + 0',
        doubts: ['the database and the WAL disagree; the snapshot follows the database'],
        differing: 'k13',
        disputed: 'k13',
      },
    ],
    [
      'a lost last record that checksums confirm',
      current,
      (world) => world.commit(dropLast),
      {
        result: 'unverified at 12 from the database + 0',
        doubts: ['the database and the WAL disagree; the snapshot follows the database'],
        differing: 'k13',
        disputed: 'k13',
      },
    ],
    [
      'a stored index that is too low',
      old,
      withIndex(9),
      { result: 'complete at 13 from an empty database + 14' },
    ],
    [
      'the same puts in another order',
      lazySpecimen(two, { applied: [two[1], two[0], two[2]] }),
      intact,
      {
        result: 'unverified at 4 from the database + 0',
        doubts: ['the database and the WAL disagree; the snapshot follows the database'],
        disputed: 'b,a',
      },
    ],
    [
      'a database of another history',
      lazySpecimen(two, { applied: ['x', 'y', 'z'].map((key) => putOf(key)) }),
      intact,
      {
        result: 'unverified at 4 from the database + 0',
        doubts: ['the database and the WAL disagree; the snapshot follows the database'],
        disputed: 'x,y,z',
      },
    ],
    [
      'a wrong lease on a key',
      lazySpecimen([grantOf(1n), putOf('a', '', { lease: 1n })], {
        stored: [grantOf(1n), putOf('a')],
      }),
      intact,
      {
        result: 'unverified at 2 from the database + 0',
        doubts: ['the database and the WAL disagree; the snapshot follows the database'],
        differing: 'a',
        disputed: 'a',
      },
    ],
    [
      'a compaction that the database has not finished',
      lazySpecimen(churn, { stored: churn.with(-1, { authStatus: {} }) }),
      (world) =>
        world.commit((backend) => backend.put('meta', 'scheduledCompactRev', encodeRevision(15))),
      { result: 'complete at 16 from the database + 0' },
    ],
    [
      'a compacted key that only the replay has',
      compacted,
      inGo((backend) => backend.deleteRevision(6, 0, false)),
      {
        result: 'unverified at 16 from the database + 0',
        doubts: ['the database and the WAL disagree; the snapshot follows the database'],
        differing: 'k6',
        disputed: 'k6',
      },
    ],
    [
      'a compacted key that only the database has',
      lazySpecimen(churn, { stored: churn.with(12, deleteOf('k2')) }),
      intact,
      {
        result: 'unverified at 16 from the database + 0',
        doubts: ['the database and the WAL disagree; the snapshot follows the database'],
        differing: 'k2,k3',
        disputed: 'k3,k2',
      },
    ],
  ]);
}

{
  const leased = lazySpecimen([grantOf(1n), putOf('a')]);
  const lease = (fields) => (backend) =>
    backend.put(
      'lease',
      recordKey(1n),
      encodeLease({ id: 1n, ttl: 100, remainingTtl: 0, ...fields }),
    );
  const users = lazySpecimen([...WITH_AUTH, by('root', putOf('a'))]);
  const userOf = (password) => ({ authUserAdd: newAuthUserAddRequest({ name: 'u', password }) });
  testSalvages('leases, users and alarms', [
    [
      'a remaining TTL is no difference',
      leased,
      inGo(lease({ remainingTtl: 5 })),
      { result: 'complete at 2 from the database + 0' },
    ],
    [
      'another TTL of etcd 3.7',
      leased,
      inGo(lease({ ttl: 101 })),
      {
        result: 'unverified at 2 from an empty database + 4',
        doubts: [
          'the database and the WAL disagree on "\\x00\\x00\\x00\\x00\\x00\\x00\\x00\\x01" in bucket lease; the snapshot follows the WAL',
        ],
      },
    ],
    [
      'another lease ID under checksums',
      leased,
      (world) => world.commit(lease({ id: 3n })),
      {
        result: 'unverified at 2 from the database + 0',
        doubts: [
          'the database and the WAL disagree on "\\x00\\x00\\x00\\x00\\x00\\x00\\x00\\x01" in bucket lease; the snapshot follows the database',
        ],
      },
    ],
    [
      'a missing lease',
      leased,
      (world) => world.commit((backend) => backend.delete('lease', recordKey(1n))),
      {
        result: 'unverified at 2 from the database + 0',
        doubts: [
          'the database and the WAL disagree on "\\x00\\x00\\x00\\x00\\x00\\x00\\x00\\x01" in bucket lease; the snapshot follows the database',
        ],
      },
    ],
    [
      'etcd 3.4 stores a lease without its index',
      lazySpecimen([putOf('a'), grantOf(1n)], OLD),
      withIndex(3),
      { result: 'complete at 2 from the database + 1' },
    ],
    [
      'a lease that the database has not applied yet',
      lazySpecimen([putOf('a'), grantOf(1n)], { stored: [putOf('a')] }),
      intact,
      { result: 'complete at 2 from the database + 1' },
    ],
    [
      'another auth revision is no difference',
      users,
      inGo((backend) => backend.put('auth', 'authRevision', fromLatin1('\0\0\0\0\0\0\0\x63'))),
      { result: 'complete at 2 from the database + 0', authentication: 'enabled' },
    ],
    [
      'a wrong password hash',
      users,
      beforeFirstStart('hash-writer', flipBit),
      {
        result: 'unverified at 2 from the database + 0',
        doubts: [
          'the database and the WAL disagree on "writer" in bucket authUsers; the snapshot follows the database',
        ],
        authentication: 'enabled',
      },
    ],
    [
      'a wrong role of a user',
      users,
      beforeFirstStart('\x1a\x06writer', (bytes, at) => flipBit(bytes, at + 7)),
      {
        result: 'unverified at 2 from the database + 0',
        doubts: [
          'the database and the WAL disagree on "writer" in bucket authUsers; the snapshot follows the database',
        ],
        authentication: 'enabled',
      },
    ],
    [
      'a wrong permission',
      users,
      beforeFirstStart('\x1a\x01l', (bytes, at) => flipBit(bytes, at + 2)),
      {
        result: 'unverified at 2 from the database + 0',
        doubts: [
          'the database and the WAL disagree on "writer" in bucket authRoles; the snapshot follows the database',
        ],
        authentication: 'enabled',
      },
    ],
    [
      'a plaintext password matches its salted hash',
      lazySpecimen([userOf('one'), putOf('a')], OLD),
      ofGo,
      { result: 'complete at 2 from the database + 0' },
    ],
    [
      'a plaintext password does not match another hash',
      lazySpecimen([userOf('one'), putOf('a')], { ...OLD, stored: [userOf('two'), putOf('a')] }),
      ofGo,
      {
        result: 'unverified at 2 from the database + 0',
        doubts: [
          'the database and the WAL disagree on "u" in bucket authUsers; the snapshot follows the database',
        ],
      },
    ],
  ]);
}

{
  const first = by('writer', numbered(2));
  const denied = by('writer', txnOf(put('k3', 'v', { prevKv: true })));
  const later = numberedPuts(4, 13).map((request) => by('writer', request));
  const requests = [...WITH_AUTH, first, denied, ...later];
  const applied = requests.with(9, by('root', denied));
  const accepted = lazySpecimen(requests, { ...OLD, applied });
  const inTail = (before, request, options = OLD) =>
    lazySpecimen([...before, request], { ...options, stored: before });
  const setup = [...WITH_AUTH, first];
  const noSpace = [putOf('a'), { alarm: { action: 1, memberId: 1n, alarm: 1 } }];
  const compacted = [putOf('a'), putOf('b'), putOf('c'), compactionOf(3)];
  const reading = (revision) => txnOf(range('a', '', { revision }), put('d'));
  const readingOnly = (revision) => txnOf(range('a', '', { revision }), del('absent'));
  const permission = (key) => ({
    authRoleGrantPermission: { name: 'writer', perm: { permType: 1, key, rangeEnd: 'b' } },
  });
  const password = (length) => ({
    authUserChangePassword: { name: 'nobody', password: 'p'.repeat(length), hashedPassword: '' },
  });
  testSalvages('requests that an older etcd has applied, and etcd 3.7 rejects', [
    [
      'the first of two denials is named',
      lazySpecimen([...setup, denied, denied], { ...OLD, stored: setup }),
      intact,
      {
        result: 'unverified at 2 from the database + 2',
        doubts: ['the replay rejects entry 12, which etcd 3.6 or older may have applied'],
        authentication: 'enabled',
        rejected: 'k3',
      },
    ],
    [
      'an undamaged database keeps them',
      accepted,
      ofGo,
      {
        result: 'unverified at 13 from the database + 0',
        doubts: ['the database and the WAL disagree; the snapshot follows the database'],
        authentication: 'enabled',
        disputed: 'k3,k4,k5,k6,k7,k8,k9,k10,k11,k12,k13',
      },
    ],
    [
      'a database with a lost page keeps them',
      accepted,
      lostPage('<8>'),
      {
        result: 'unverified at 13 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 7 to 9)'],
        repairs: ['rebuilt revisions 6 to 9 from the WAL'],
        doubts: ['the database and the WAL disagree; the snapshot follows the database'],
        authentication: 'enabled',
        disputed: 'k3,k4,k5,k6,k9,k10,k11,k12,k13,k7',
      },
    ],
    [
      'a database with unlocated damage keeps them',
      accepted,
      unlocated,
      {
        result: 'incomplete at 13 from the database + 0',
        damage: [
          'the pages fail their total checksum, and the checksum file cannot tell which',
          'revision 5 of key "k5" differs from the WAL',
        ],
        repairs: ['rebuilt revisions 4 to 6 from the WAL'],
        doubts: ['the database and the WAL disagree; the snapshot follows the database'],
        hasUnlocatedDamage: true,
        authentication: 'enabled',
        disputed: 'k3,k4,k6,k7,k8,k9,k10,k11,k12,k13,k5',
      },
    ],
    [
      'without the database they are named',
      lazySpecimen(requests.slice(0, 11), { ...OLD, applied: applied.slice(0, 11) }),
      withoutDatabase,
      {
        result: 'unverified at 3 from an empty database + 13',
        damage: ['the file is missing or empty'],
        doubts: [
          'nothing proves that the WAL has kept its end',
          'the replay rejects entry 12, which etcd 3.6 or older may have applied',
        ],
        authentication: 'enabled',
        differing: 'k3',
        rejected: 'k3',
        replayed: 'k4',
      },
    ],
    [
      'the database confirms a rejection',
      lazySpecimen([...setup, denied], OLD),
      beforeFirstStart('<2>', flipBit),
      {
        result: 'complete at 2 from an empty database + 12',
        damage: ['revision 2 of key "k2" differs from the WAL'],
        authentication: 'enabled',
      },
    ],
    [
      'a denial after the last commit',
      inTail(setup, denied),
      intact,
      {
        result: 'unverified at 2 from the database + 1',
        doubts: ['the replay rejects entry 12, which etcd 3.6 or older may have applied'],
        authentication: 'enabled',
        rejected: 'k3',
      },
    ],
    [
      'a denial in a cluster of etcd 3.7',
      inTail(setup, denied, {}),
      intact,
      { result: 'complete at 2 from the database + 1', authentication: 'enabled' },
    ],
    [
      'a Txn that has an effect',
      inTail(setup, by('root', denied)),
      intact,
      { result: 'complete at 3 from the database + 1', authentication: 'enabled' },
    ],
    [
      'a Txn that has nothing to delete',
      inTail(setup, by('root', txnOf(del('x'), nested(txn([]))))),
      intact,
      { result: 'complete at 2 from the database + 1', authentication: 'enabled' },
    ],
    [
      'a denied read',
      inTail(setup, by('writer', txnOf(range('a')))),
      intact,
      { result: 'complete at 2 from the database + 1', authentication: 'enabled' },
    ],
    [
      'a nested deletion',
      inTail(setup, by('writer', txnOf(nested(txn([del('a', 'z')]))))),
      intact,
      {
        result: 'unverified at 2 from the database + 1',
        doubts: ['the replay rejects entry 12, which etcd 3.6 or older may have applied'],
        authentication: 'enabled',
        rejected: 'a-z',
      },
    ],
    [
      'a nested put without space',
      inTail(noSpace, txnOf(nested(txn([put('b')])))),
      intact,
      {
        result: 'unverified at 2 from the database + 1',
        doubts: ['the replay rejects entry 5, which etcd 3.6 or older may have applied'],
        rejected: 'b',
      },
    ],
    [
      'a plain put without space',
      inTail(noSpace, txnOf(put('b'))),
      intact,
      { result: 'complete at 2 from the database + 1' },
    ],
    [
      'a read of a compacted revision',
      inTail(compacted, reading(2)),
      intact,
      {
        result: 'unverified at 4 from the database + 1',
        doubts: ['the replay rejects entry 7, which etcd 3.6 or older may have applied'],
        rejected: 'd',
      },
    ],
    [
      'a read of the compact revision',
      inTail(compacted, readingOnly(3)),
      intact,
      { result: 'complete at 4 from the database + 1' },
    ],
    [
      'a read of the current revision',
      inTail(compacted, readingOnly(4)),
      intact,
      { result: 'complete at 4 from the database + 1' },
    ],
    [
      'a read without a revision',
      inTail(compacted, readingOnly(0)),
      intact,
      { result: 'complete at 4 from the database + 1' },
    ],
    [
      'a read of a future revision',
      inTail(compacted, reading(5)),
      intact,
      {
        result: 'unverified at 4 from the database + 1',
        doubts: ['the replay rejects entry 7, which etcd 3.6 or older may have applied'],
        rejected: 'd',
      },
    ],
    [
      'an inverted permission range',
      inTail(setup, by('root', permission('c'))),
      intact,
      {
        result: 'unverified at 2 from the database + 1',
        doubts: ['the replay rejects entry 12, which etcd 3.6 or older may have applied'],
        authentication: 'enabled',
      },
    ],
    [
      'a valid permission range',
      inTail(setup, by('root', permission('a'))),
      intact,
      { result: 'complete at 2 from the database + 1', authentication: 'enabled' },
    ],
    [
      'a password of 73 bytes',
      inTail([putOf('a')], password(73)),
      intact,
      {
        result: 'unverified at 2 from the database + 1',
        doubts: ['the replay rejects entry 4, which etcd 3.6 or older may have applied'],
      },
    ],
    [
      'a password of 72 bytes',
      inTail([putOf('a')], password(72)),
      intact,
      { result: 'complete at 2 from the database + 1' },
    ],
  ]);
}

test('no write of the trial is in flight when its file becomes the snapshot', async () => {
  // The comparison of the key history does not wait for the commit that a compaction starts.
  const { files, truth } = await lazySpecimen([...PUTS, compactionOf(9)])();
  const world = new SalvageWorld(files);
  const open = world.disk.open.bind(world.disk);
  let inFlight = 0;
  let overlaps = 0;
  world.disk.open = (path, options) => {
    const file = open(path, options);
    if (options.mode === 'read-write') overlaps += inFlight;
    const writeAt = file.writeAt.bind(file);
    file.writeAt = (bytes, position, done) => {
      inFlight++;
      writeAt(bytes, position, (error) =>
        world.host.timers.after(20, () => {
          inFlight--;
          done(error);
        }),
      );
    };
    return file;
  };
  assert.deepEqual((await world.salvage(truth)).differing, []);
  assert.equal(overlaps, 0);
});
