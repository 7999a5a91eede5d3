// Salvage where the WAL lacks its oldest entries: what is rebuilt, and what is reported.

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { del, put, txn } from '../../../test/doubles/mvcc-requests.js';
import {
  by,
  compactionOf,
  deleteOf,
  entriesOf,
  flipBit,
  garble,
  grantOf,
  lazySpecimen,
  MEMBER_ID,
  numbered,
  numberedPuts,
  PAGE,
  PATHS,
  putOf,
  SalvageWorld,
  segmentPath,
  testSalvages,
  txnOf,
  WITH_AUTH,
  zeroPage,
} from '../../../test/doubles/salvage-world.js';
import { fromLatin1, latin1 } from '../../base/bytes.js';
import { writePlan } from '../../server/examination/replacement-plan.js';
import { FLAG_BRANCH } from '../../storage/bolt/page.js';
import { writeChecksumStamp } from '../../storage/bolt/page-checksums.js';
import { snapDbName } from '../../storage/datadir.js';
import { compactionRevision } from '../../storage/schema.js';
import { encodeSnapshotFile } from '../../storage/snapshot-file.js';
import { storeDamageVerdict, storeVerdict } from '../../storage/verdict-file.js';
import { newCompare } from '../../wire/gen/etcdserverpb.js';
import { newConfState } from '../../wire/gen/raftpb.js';
import { findDamage } from './reconciliation.js';
import { chooseRoot } from './root-choice.js';
import { salvage } from './salvage.js';
import { NO_CHECKSUMS, planSalvage } from './salvage-plan.js';

const intact = () => undefined;
const all =
  (...steps) =>
  async (world) => {
    for (const step of steps) await step(world);
  };
const ofGo = (world) => world.removeStamps();
const firstStart = (world) => world.commit();
const damaged =
  (text, change = zeroPage) =>
  (world) =>
    world.damage(text, change);
const removed = (path) => (world) => world.disk.removeTreeNow(path);
const edited = (change) => (world) => world.edit(PATHS.dbPath, change);
const lostEntry = (text) => (world) => world.damage(text, garble, segmentPath());
const withoutBranches = edited((bytes) => {
  for (let at = 0; at < bytes.length; at += PAGE)
    if (bytes.readUInt16LE(at + 8) === FLAG_BRANCH) zeroPage(bytes, at);
});

/** The pages have revisions 2 and 3, 4 and 5, and so on. The WAL starts with revision 9. */
const PUTS = numberedPuts(2, 19);
const PURGED = { firstIndex: 10 };
const purged = lazySpecimen(PUTS, PURGED);
const complete = lazySpecimen(PUTS);
const lagging = lazySpecimen(PUTS, { ...PURGED, stored: PUTS.slice(0, 12) });
const changed = (changes, options = {}) =>
  lazySpecimen(
    PUTS.map((request, i) => changes[i + 2] ?? request),
    { ...PURGED, ...options },
  );

{
  const compacted = lazySpecimen([...PUTS, compactionOf(13)], PURGED);
  testSalvages('a damaged database', [
    ['is intact', purged, intact, { result: 'complete at 19 from the database + 0' }],
    [
      'has no checksums',
      purged,
      ofGo,
      {
        result: 'unverified at 19 from the database + 0',
        doubts: [NO_CHECKSUMS],
      },
    ],
    [
      'has a flipped bit',
      purged,
      damaged('<5>', flipBit),
      {
        result: 'complete at 19 from the database + 0',
        damage: ['page N: wrong checksum (bucket "key", revisions 4 to 6), keys "k4", "k5"'],
        repairs: ['corrected a flipped bit in page N'],
      },
    ],
    [
      'has a wrong page before the WAL',
      purged,
      damaged('<5>', garble),
      {
        result: 'incomplete at 19 from the database + 0',
        damage: ['page N: wrong checksum (bucket "key", revisions 4 to 6), keys "k4", "k5"'],
        missingRevisions: '4-5',
        staleRevision: 5,
        differing: 'k4,k5',
        missing: 'k4,k5',
        older: 'k2,k3',
      },
    ],
    [
      'has a wrong page, and no checksum file',
      purged,
      all(damaged('<5>', garble), removed(PATHS.checksumsPath)),
      {
        result: 'incomplete at 19 from the database + 0',
        damage: ['the pages fail their total checksum, and the checksum file cannot tell which'],
        hasUnlocatedDamage: true,
        differing: 'k5',
      },
    ],
    [
      'lacks a page that the WAL has',
      purged,
      damaged('<14>'),
      {
        result: 'complete at 19 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 14 to 16)'],
        repairs: ['rebuilt revisions 13 to 16 from the WAL'],
      },
    ],
    [
      'lacks two adjacent pages',
      purged,
      all(damaged('<12>'), damaged('<14>')),
      {
        result: 'complete at 19 from the database + 0',
        damage: [
          'page N: identifies itself as 0 (bucket "key", revisions 12 to 14)',
          'page N: identifies itself as 0 (bucket "key", revisions 14 to 16)',
        ],
        repairs: ['rebuilt revisions 11 to 16 from the WAL'],
      },
    ],
    [
      'lacks a page that the WAL has, and one before it',
      purged,
      all(damaged('<2>'), damaged('<14>')),
      {
        result: 'incomplete at 19 from the database + 0',
        damage: [
          'page N: identifies itself as 0 (bucket "key", revisions 2 to 4)',
          'page N: identifies itself as 0 (bucket "key", revisions 14 to 16)',
        ],
        repairs: ['rebuilt revisions 13 to 16 from the WAL'],
        missingRevisions: '2-3',
        staleRevision: 3,
        differing: 'k2,k3',
      },
    ],
    [
      'lacks a page that the WAL has in part',
      purged,
      damaged('<8>'),
      {
        result: 'incomplete at 19 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 8 to 10)'],
        missingRevisions: '8-9',
        staleRevision: 9,
        differing: 'k8,k9',
        missing: 'k9',
        older: 'k2,k3,k4,k5,k6,k7',
      },
    ],
    [
      'lacks a page, and the WAL one of its entries',
      purged,
      all(damaged('<14>'), lostEntry('<15>')),
      {
        result: 'incomplete at 19 from the database + 0',
        damage: [
          'page N: identifies itself as 0 (bucket "key", revisions 14 to 16)',
          'no valid record in bytes N, after entry 15',
        ],
        missingRevisions: '14-15',
        staleRevision: 15,
        differing: 'k14,k15',
        missing: 'k14',
        older: 'k10,k11,k12,k13,k2,k3,k4,k5,k6,k7,k8,k9',
      },
    ],
    [
      'lacks its last page',
      purged,
      damaged('<19>'),
      {
        result: 'unverified at 19 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 18 to the last)'],
        repairs: ['rebuilt revisions 17 to 19 from the WAL'],
        doubts: ['no later record confirms the revisions rebuilt from 17 on'],
      },
    ],
    [
      'lacks its last page, and the WAL one of its entries',
      purged,
      all(damaged('<19>'), lostEntry('<18>')),
      {
        result: 'incomplete at 18 from the database + 1',
        damage: [
          'page N: identifies itself as 0 (bucket "key", revisions 18 to the last)',
          'no valid record in bytes N, after entry 18',
        ],
        missingRevisions: '18-Infinity',
        missingEntries: '19-19',
        staleRevision: 17,
        differing: 'k18',
        older: 'k10,k11,k12,k13,k14,k15,k16,k17,k2,k3,k4,k5,k6,k7,k8,k9',
      },
    ],
    [
      'lacks a compacted page',
      compacted,
      damaged('<11>'),
      {
        result: 'incomplete at 19 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 10 to 12)'],
        missingRevisions: '10-11',
        differing: 'k10,k11',
        missing: 'k10,k11',
      },
    ],
    [
      'lacks a page after the compaction',
      compacted,
      damaged('<17>'),
      {
        result: 'complete at 19 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 16 to 18)'],
        repairs: ['rebuilt revisions 15 to 18 from the WAL'],
      },
    ],
    [
      'lacks its branch',
      purged,
      withoutBranches,
      {
        result: 'unverified at 19 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key")'],
        repairs: ['rebuilt revisions 19 to 19 from the WAL'],
        doubts: [
          'some records up to revision 19 come from unreferenced pages',
          'no later record confirms the revisions rebuilt from 19 on',
        ],
      },
    ],
    [
      'lacks its branch and a leaf',
      purged,
      all(withoutBranches, damaged('<5>')),
      {
        result: 'incomplete at 19 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key")'],
        repairs: ['rebuilt revisions 19 to 19 from the WAL'],
        doubts: [
          'some records up to revision 19 come from unreferenced pages',
          'no later record confirms the revisions rebuilt from 19 on',
        ],
        missingRevisions: '3-5',
        staleRevision: 19,
        differing: 'k4,k5',
        older: 'k10,k11,k12,k13,k14,k15,k16,k17,k18,k19,k2,k3,k6,k7,k8,k9',
      },
    ],
    [
      'lacks meta page 0',
      purged,
      edited((bytes) => zeroPage(bytes, 0)),
      { result: 'complete at 19 from the database + 0', damage: ['meta page 0: invalid database'] },
    ],
    [
      'lacks meta page 1',
      purged,
      edited((bytes) => zeroPage(bytes, PAGE)),
      { result: 'complete at 19 from the database + 0', damage: ['meta page 1: invalid database'] },
    ],
    [
      'lacks both meta pages',
      purged,
      edited((bytes) => bytes.fill(0, 0, 2 * PAGE)),
      {
        result: 'incomplete at 19 from an unreferenced root of the database + 0',
        damage: ['meta page 0: invalid database', 'meta page 1: invalid database'],
        doubts: ['nothing proves that the WAL has kept its end'],
        hasUnlocatedDamage: true,
      },
    ],
    [
      'lacks its newest list of buckets',
      purged,
      damaged('{"id":10}'),
      {
        result: 'unverified at 19 from the previous commit of the database + 0',
        damage: ['page N: identifies itself as 0 (the list of buckets, and the small ones)'],
        doubts: ['nothing proves that the WAL has kept its end'],
      },
    ],
    [
      'lacks every list of buckets',
      purged,
      damaged('consistent_index'),
      'the authentication setting is lost; nothing was written. Pass --allow-auth-off to continue with authentication disabled',
    ],
    [
      'lacks every list of buckets, with --allow-auth-off',
      purged,
      damaged('consistent_index'),
      {
        result: 'incomplete at 19 from the database + 0',
        damage: ['page N: identifies itself as 0 (the list of buckets, and the small ones)'],
        doubts: [
          'some records up to revision 19 come from unreferenced pages',
          'nothing proves that the WAL has kept its end',
        ],
        missingRevisions: '1-Infinity',
        incompleteBuckets: 'alarm,auth,authRoles,authUsers,cluster,lease,meta',
        staleRevision: 19,
        authentication: 'turned-off',
        older: 'k10,k11,k12,k13,k14,k15,k16,k17,k18,k19,k2,k3,k4,k5,k6,k7,k8,k9',
      },
    ],
    [
      'is missing, with --allow-auth-off',
      purged,
      removed(PATHS.dbPath),
      {
        result: 'incomplete at 12 from the database + 11',
        damage: ['the file is missing or empty'],
        doubts: ['nothing proves that the WAL has kept its end'],
        missingRevisions: '1-Infinity',
        missingEntries: '1-9',
        incompleteBuckets: 'alarm,auth,authRoles,authUsers,cluster,lease,meta',
        hasUnlocatedDamage: true,
        staleRevision: 1,
        authentication: 'turned-off',
        differing: 'k2,k3,k4,k5,k6,k7,k8',
      },
    ],
    [
      'is missing, and so is the WAL',
      purged,
      all(removed(PATHS.dbPath), removed(PATHS.walDir)),
      'no key can be salvaged from /data and the WAL in /data/member/wal; check --data-dir and --wal-dir of the old member',
    ],
    [
      'has a value that the WAL corrects',
      purged,
      all(damaged('<14>', garble), ofGo),
      {
        result: 'unverified at 19 from the database + 0',
        damage: ['revision 14 of key "k14" differs from the WAL'],
        repairs: ['rebuilt revisions 13 to 15 from the WAL'],
        doubts: [NO_CHECKSUMS],
      },
    ],
    [
      'got checksums after a value that the WAL corrects',
      purged,
      all(damaged('<14>', garble), firstStart),
      {
        result: 'complete at 19 from the database + 0',
        damage: ['revision 14 of key "k14" differs from the WAL'],
        repairs: ['rebuilt revisions 13 to 15 from the WAL'],
      },
    ],
    [
      'got checksums after a wrong last value',
      purged,
      all(damaged('<19>', garble), firstStart),
      {
        result: 'complete at 19 from the database + 0',
        damage: ['revision 19 of key "k19" differs from the WAL'],
        repairs: ['rebuilt revisions 18 to 19 from the WAL'],
      },
    ],
    [
      'got checksums after a wrong compacted value',
      compacted,
      all(damaged('<11>', garble), firstStart),
      {
        result: 'unverified at 19 from the database + 0',
        doubts: ['the database and the WAL disagree; the snapshot follows the database'],
        differing: 'k11',
        disputed: 'k11',
      },
    ],
    [
      'got checksums after a wrong key in a tombstone',
      lazySpecimen([...PUTS, putOf('<gone>', ''), deleteOf('<gone>')]),
      all(
        (world) =>
          world.edit(PATHS.dbPath, (bytes) =>
            bytes.write('<GONE>', bytes.indexOf('t\x0a\x06<gone>') + 3),
          ),
        firstStart,
      ),
      {
        result: 'unverified at 21 from the database + 0',
        doubts: ['the database and the WAL disagree; the snapshot follows the database'],
        differing: '<gone>',
        disputed: '<GONE>,<gone>',
      },
    ],
    [
      'got checksums after a wrong value before the WAL',
      purged,
      all(damaged('<5>', garble), firstStart),
      { result: 'complete at 19 from the database + 0', differing: 'k5' },
    ],
    [
      'has a value of another length',
      changed({ 14: putOf('k14', 'logged') }, { applied: PUTS }),
      intact,
      {
        result: 'unverified at 19 from the database + 0',
        doubts: ['the database and the WAL disagree; the snapshot follows the database'],
        disputed: 'k14',
      },
    ],
    [
      'has a wrong first value, and the WAL lacks a later entry',
      lazySpecimen(PUTS),
      all(damaged('<2>', garble), firstStart, lostEntry('<15>')),
      {
        result: 'unverified at 19 from the database + 0',
        damage: ['no valid record in bytes N, after entry 15'],
        doubts: ['the database and the WAL disagree; the snapshot follows the database'],
        differing: 'k2',
        disputed: 'k2',
      },
    ],
    [
      'has an old value that a failed Txn repeats',
      lazySpecimen(
        [
          ...PUTS,
          {
            txn: txn([put('k3', latin1(numbered(3).put.value))], {
              compare: [newCompare({ key: 'k3', version: 0 })],
            }),
          },
        ],
        PURGED,
      ),
      intact,
      { result: 'complete at 19 from the database + 0' },
    ],
    [
      'has a value that a put has kept',
      changed({ 14: putOf('k2', '', { ignoreValue: true }) }),
      intact,
      { result: 'complete at 19 from the database + 0' },
    ],
  ]);
}

{
  const lost = damaged('<14>');
  const then = (...requests) =>
    lazySpecimen([...numberedPuts(2, 14), ...requests, ...numberedPuts(20, 26)], PURGED);
  const leased = [grantOf(1n), numbered(2, { lease: 1n }), ...numberedPuts(3, 14)];
  const withLease = (...requests) => lazySpecimen([...leased, ...requests], PURGED);
  const tail = numberedPuts(20, 26);
  const ifAbsent = { compare: [newCompare({ key: 'k3', version: 0 })], failure: [put('present')] };
  const authenticated = (requests) => [...WITH_AUTH, ...requests.map((each) => by('writer', each))];
  const denied = txnOf(put('k', 'v', { prevKv: true }));
  const old = { firstIndex: 18, version: '3.6.0' };
  testSalvages('a lost page is rebuilt with', [
    [
      'a change of access that a later record confirms',
      then({ authRoleAdd: { name: 'r' } }),
      lost,
      {
        result: 'complete at 21 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 14 to 16)'],
        repairs: ['rebuilt revisions 13 to 16 from the WAL'],
      },
    ],
    [
      'a lease that it grants twice',
      then(
        putOf('x'),
        grantOf(2n),
        { leaseRevoke: { id: 2n } },
        grantOf(2n),
        putOf('y', '', { lease: 2n }),
      ),
      lost,
      {
        result: 'complete at 23 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 14 to 18)'],
        repairs: ['rebuilt revisions 13 to 18 from the WAL'],
      },
    ],
    [
      'a key that an earlier lost page has',
      lazySpecimen(
        [...numberedPuts(2, 26), putOf('k14', 'again'), ...numberedPuts(28, 34)],
        PURGED,
      ),
      all(lost, damaged('again')),
      {
        result: 'complete at 34 from the database + 0',
        damage: [
          'page N: identifies itself as 0 (bucket "key", revisions 14 to 16)',
          'page N: identifies itself as 0 (bucket "key", revisions 26 to 29)',
        ],
        repairs: [
          'rebuilt revisions 13 to 16 from the WAL',
          'rebuilt revisions 25 to 29 from the WAL',
        ],
      },
    ],
    [
      'nothing, if the record after it differs',
      changed({ 16: putOf('k3', 'v'.repeat(1200)) }),
      all(
        lost,
        ofGo,
        damaged('k3\x10\x03\x18\x10', (bytes, at) => flipBit(bytes, at + 3)),
      ),
      {
        result: 'incomplete at 19 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 14 to 16)'],
        doubts: [NO_CHECKSUMS],
        missingRevisions: '14-15',
        staleRevision: 15,
        differing: 'k14,k15',
        missing: 'k14,k15',
        older: 'k10,k11,k12,k13,k2,k4,k5,k6,k7,k8,k9',
      },
    ],
    [
      'wrong values that share an anchor',
      purged,
      all(ofGo, damaged('<10>', garble), damaged('<12>', garble), damaged('<16>')),
      {
        result: 'unverified at 19 from the database + 0',
        damage: [
          'page N: identifies itself as 0 (bucket "key", revisions 16 to 18)',
          'revision 10 of key "k10" differs from the WAL',
          'revision 12 of key "k12" differs from the WAL',
        ],
        repairs: [
          'rebuilt revisions 9 to 13 from the WAL',
          'rebuilt revisions 15 to 18 from the WAL',
        ],
        doubts: [NO_CHECKSUMS],
      },
    ],
    [
      'no anchor at the compact revision',
      lazySpecimen([...PUTS, compactionOf(13)], PURGED),
      lost,
      {
        result: 'incomplete at 19 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 14 to 16)'],
        missingRevisions: '14-15',
        staleRevision: 15,
        differing: 'k14,k15',
        missing: 'k14,k15',
        older: 'k10,k11,k12,k13,k2,k3,k4,k5,k6,k7,k8,k9',
      },
    ],
    [
      'no anchor in its own revision',
      lazySpecimen(
        [
          ...numberedPuts(2, 14),
          txnOf(...[15, 16, 17].map((i) => ({ requestPut: numbered(i).put }))),
          ...tail,
        ],
        PURGED,
      ),
      lost,
      {
        result: 'complete at 22 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 14 to 15)'],
        repairs: ['rebuilt revisions 13 to 16 from the WAL'],
      },
    ],
    [
      'a range whose ends are untouched',
      lazySpecimen(
        [...numberedPuts(2, 14), deleteOf('k3', 'k5'), deleteOf('k6', 'k7'), ...tail],
        PURGED,
      ),
      lost,
      {
        result: 'complete at 23 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 14 to 18)'],
        repairs: ['rebuilt revisions 13 to 18 from the WAL'],
      },
    ],
    [
      'an open range up to the last key',
      lazySpecimen([...numberedPuts(2, 14), deleteOf('k9', '\0')], PURGED),
      lost,
      {
        result: 'unverified at 15 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 12 to the last)'],
        repairs: ['rebuilt revisions 11 to 15 from the WAL'],
        doubts: ['no later record confirms the revisions rebuilt from 11 on'],
      },
    ],
    [
      'a Txn that an older etcd has allowed',
      lazySpecimen(authenticated([...numberedPuts(2, 14), denied, ...tail]), {
        ...old,
        applied: authenticated([...numberedPuts(2, 14), putOf('k', 'v'), ...tail]),
      }),
      lost,
      {
        result: 'complete at 22 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 14 to 17)'],
        repairs: ['rebuilt revisions 13 to 17 from the WAL'],
        authentication: 'enabled',
      },
    ],
    [
      'a denied put at the end',
      lazySpecimen(authenticated([...numberedPuts(2, 14), putOf('x')]), old),
      lost,
      {
        result: 'unverified at 14 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 12 to the last)'],
        repairs: ['rebuilt revisions 11 to 14 from the WAL'],
        doubts: ['no later record confirms the revisions rebuilt from 11 on'],
        authentication: 'enabled',
      },
    ],
    [
      'a put before its lease',
      lazySpecimen(
        [
          ...numberedPuts(2, 14),
          grantOf(2n),
          { leaseRevoke: { id: 2n } },
          putOf('x', '', { lease: 2n }),
          grantOf(2n),
          ...tail,
        ],
        PURGED,
      ),
      lost,
      {
        result: 'complete at 21 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 14 to 16)'],
        repairs: ['rebuilt revisions 13 to 16 from the WAL'],
      },
    ],
    [
      'a revocation at the end',
      withLease({ leaseRevoke: { id: 1n } }),
      lost,
      {
        result: 'unverified at 15 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 12 to the last)'],
        repairs: ['rebuilt revisions 11 to 15 from the WAL'],
        doubts: ['no later record confirms the revisions rebuilt from 11 on'],
      },
    ],
    [
      'an overwritten key',
      then(putOf('k3', 'new')),
      lost,
      {
        result: 'complete at 22 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 14 to 17)'],
        repairs: ['rebuilt revisions 13 to 17 from the WAL'],
      },
    ],
    [
      'a deleted key',
      then(deleteOf('k3')),
      lost,
      {
        result: 'complete at 22 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 14 to 17)'],
        repairs: ['rebuilt revisions 13 to 17 from the WAL'],
      },
    ],
    [
      'a deleted range',
      then(deleteOf('k3', 'k5')),
      lost,
      {
        result: 'complete at 22 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 14 to 17)'],
        repairs: ['rebuilt revisions 13 to 17 from the WAL'],
      },
    ],
    [
      'an open range',
      then(deleteOf('k8', '\0')),
      lost,
      {
        result: 'complete at 22 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 14 to 17)'],
        repairs: ['rebuilt revisions 13 to 17 from the WAL'],
      },
    ],
    [
      'a key that was deleted earlier',
      lazySpecimen(
        [
          deleteOf('x'),
          putOf('x'),
          deleteOf('x'),
          ...numberedPuts(4, 14),
          putOf('x', 'again'),
          ...tail,
        ],
        PURGED,
      ),
      lost,
      {
        result: 'complete at 22 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 14 to 17)'],
        repairs: ['rebuilt revisions 13 to 17 from the WAL'],
      },
    ],
    [
      'a comparison',
      then({ txn: txn([put('absent')], ifAbsent) }),
      lost,
      {
        result: 'complete at 22 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 14 to 17)'],
        repairs: ['rebuilt revisions 13 to 17 from the WAL'],
      },
    ],
    [
      'a lease of that time',
      withLease(putOf('x', '', { lease: 1n }), ...tail, { leaseRevoke: { id: 1n } }),
      lost,
      {
        result: 'complete at 23 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 14 to 17)'],
        repairs: ['rebuilt revisions 13 to 17 from the WAL'],
      },
    ],
    [
      'a revoked lease',
      withLease({ leaseRevoke: { id: 1n } }, ...tail),
      lost,
      {
        result: 'complete at 22 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 14 to 17)'],
        repairs: ['rebuilt revisions 13 to 17 from the WAL'],
      },
    ],
    [
      'a new lease',
      then(grantOf(2n), putOf('x', '', { lease: 2n })),
      lost,
      {
        result: 'complete at 22 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 14 to 17)'],
        repairs: ['rebuilt revisions 13 to 17 from the WAL'],
      },
    ],
    [
      'a put without its lease',
      then(putOf('x', '', { lease: 9n })),
      lost,
      {
        result: 'incomplete at 21 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 14 to 16)'],
        missingRevisions: '14-15',
        staleRevision: 15,
        differing: 'k14,k20',
        missing: 'k14,x,k20',
        older: 'k10,k11,k12,k13,k2,k3,k4,k5,k6,k7,k8,k9',
      },
    ],
    [
      'a stored and an unknown lease at the end',
      withLease(putOf('x', '', { lease: 1n }), putOf('y', '', { lease: 9n })),
      lost,
      {
        result: 'unverified at 15 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 12 to the last)'],
        repairs: ['rebuilt revisions 11 to 15 from the WAL'],
        doubts: ['no later record confirms the revisions rebuilt from 11 on'],
      },
    ],
    [
      'a denied put',
      lazySpecimen(authenticated([...numberedPuts(2, 14), putOf('x'), ...tail]), old),
      lost,
      {
        result: 'complete at 21 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 14 to 16)'],
        repairs: ['rebuilt revisions 13 to 16 from the WAL'],
        authentication: 'enabled',
      },
    ],
    [
      'a denied Txn at the end',
      lazySpecimen(authenticated([...numberedPuts(2, 14), denied]), old),
      lost,
      {
        result: 'incomplete at 14 from the database + 4',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 12 to the last)'],
        doubts: ['the replay rejects entry 24, which etcd 3.6 or older may have applied'],
        missingRevisions: '12-Infinity',
        staleRevision: 11,
        authentication: 'enabled',
        replayed: 'k12,k13,k14',
        rejected: 'k',
        older: 'k10,k11,k2,k3,k4,k5,k6,k7,k8,k9',
      },
    ],
    [
      'a change of access at the end',
      lazySpecimen([...numberedPuts(2, 14), { authRoleAdd: { name: 'r' } }], PURGED),
      lost,
      {
        result: 'incomplete at 14 from the database + 3',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 12 to the last)'],
        missingRevisions: '12-Infinity',
        staleRevision: 11,
        older: 'k10,k11,k2,k3,k4,k5,k6,k7,k8,k9',
      },
    ],
    [
      'nothing, but names its keys',
      lazySpecimen(
        [
          ...numberedPuts(2, 14),
          txnOf(del('k3'), del('k4', 'k5'), put('k20')),
          numbered(16),
          ...tail,
        ],
        PURGED,
      ),
      all(lost, lostEntry('<16>')),
      {
        result: 'incomplete at 23 from the database + 0',
        damage: [
          'page N: identifies itself as 0 (bucket "key", revisions 14 to 17)',
          'no valid record in bytes N, after entry 16',
        ],
        missingRevisions: '14-16',
        staleRevision: 16,
        differing: 'k14,k16,k3,k4',
        missing: 'k14',
        changed: 'k3',
        older: 'k10,k11,k12,k13,k2,k4,k5,k6,k7,k8,k9',
      },
    ],
  ]);
}

{
  const reached = (loggedIndex, logOwner = Number(MEMBER_ID)) =>
    edited((bytes) => {
      for (const page of [bytes, bytes.subarray(PAGE)])
        writeChecksumStamp(page, { digest: page.readUInt32LE(196), loggedIndex, logOwner });
    });
  const conditional = [
    txnOf(put('plain')),
    putOf('k2', '', { ignoreValue: true }),
    { txn: txn([del('k3', 'k4')], { compare: [newCompare({ key: 'x', version: 0 })] }) },
  ];
  const received = (index) => async (world) => {
    const [[, bytes]] = (await purged()).files;
    world.write(`${PATHS.snapDir}/${snapDbName(index)}`, bytes);
  };
  testSalvages('a damaged WAL', [
    [
      'has entries that the database lacks',
      lagging,
      intact,
      { result: 'complete at 19 from the database + 6' },
    ],
    [
      'lacks an entry that the database has',
      lagging,
      lostEntry('<13>'),
      {
        result: 'complete at 19 from the database + 6',
        damage: ['no valid record in bytes N, after entry 13'],
      },
    ],
    [
      'lacks an entry that the database lacks too',
      lagging,
      lostEntry('<14>'),
      {
        result: 'incomplete at 18 from the database + 5',
        damage: ['no valid record in bytes N, after entry 14'],
        missingEntries: '15-15',
        staleRevision: 13,
        differing: 'k14',
        older: 'k10,k11,k12,k13,k2,k3,k4,k5,k6,k7,k8,k9',
      },
    ],
    [
      'has conditional writes after a lost entry',
      lazySpecimen([...PUTS, ...conditional], { ...PURGED, stored: PUTS.slice(0, -2) }),
      lostEntry('<18>'),
      {
        result: 'incomplete at 21 from the database + 4',
        damage: ['no valid record in bytes N, after entry 18'],
        missingEntries: '19-19',
        staleRevision: 17,
        differing: 'k18',
        replayed: 'k2,k3-k4',
        older: 'k10,k11,k12,k13,k14,k15,k16,k17,k4,k5,k6,k7,k8,k9',
      },
    ],
    [
      'has a new role after a lost entry',
      lazySpecimen([putOf('lost'), putOf('a'), { authRoleAdd: { name: 'r' } }], { stored: [] }),
      lostEntry('lost'),
      {
        result: 'incomplete at 2 from the database + 2',
        damage: ['no valid record in bytes N, after entry 2'],
        missingEntries: '3-3',
        staleRevision: 1,
        differing: 'lost',
      },
    ],
    [
      'has a damaged last entry',
      lagging,
      lostEntry('<19>'),
      {
        result: 'unverified at 18 from the database + 5',
        damage: ['no valid record in bytes N, after entry 19'],
        doubts: ['the end of the WAL is torn or damaged, so writes after entry 19 may be lost'],
        differing: 'k19',
      },
    ],
    [
      'is missing',
      purged,
      removed(PATHS.walDir),
      {
        result: 'unverified at 19 from the database + 0',
        doubts: ['the WAL is missing, so writes after entry 20 may be lost'],
      },
    ],
    [
      'ends where the stamp says',
      purged,
      reached(20),
      { result: 'complete at 19 from the database + 0' },
    ],
    [
      'ends before the stamp',
      purged,
      reached(21),
      {
        result: 'incomplete at 19 from the database + 0',
        damage: ['the WAL ends at entry 20, but had reached entry 21'],
        doubts: ['the WAL ends early, so writes after entry 21 may be lost'],
        missingEntries: '21-21',
        staleRevision: 19,
        older: 'k10,k11,k12,k13,k14,k15,k16,k17,k18,k19,k2,k3,k4,k5,k6,k7,k8,k9',
      },
    ],
    [
      'ends before the stamp of another member',
      purged,
      reached(21, 11),
      { result: 'complete at 19 from the database + 0' },
    ],
    [
      'is missing, and the stamp shows its end',
      purged,
      all(reached(21), removed(PATHS.walDir)),
      {
        result: 'incomplete at 19 from the database + 0',
        damage: ['the WAL ends at entry 0, but had reached entry 21'],
        doubts: ['the WAL is missing, so writes after entry 21 may be lost'],
        missingEntries: '21-21',
        staleRevision: 19,
        older: 'k10,k11,k12,k13,k14,k15,k16,k17,k18,k19,k2,k3,k4,k5,k6,k7,k8,k9',
      },
    ],
    [
      'ends before its commit index',
      purged,
      (world) => world.writeLog([...entriesOf(PUTS).slice(9), { commit: 22 }]),
      {
        result: 'incomplete at 19 from the database + 0',
        damage: ['the WAL ends at entry 20, but had reached entry 22'],
        doubts: ['the WAL ends early, so writes after entry 22 may be lost'],
        missingEntries: '21-22',
        staleRevision: 19,
        older: 'k10,k11,k12,k13,k14,k15,k16,k17,k18,k19,k2,k3,k4,k5,k6,k7,k8,k9',
      },
    ],
    [
      'ends before the database',
      purged,
      (world) => world.writeLog(entriesOf(PUTS).slice(9, 15)),
      {
        result: 'unverified at 19 from the database + 0',
        doubts: ['the WAL ends early, so writes after entry 20 may be lost'],
      },
    ],
    [
      'ends before a received snapshot',
      lagging,
      all(lostEntry('<15>'), received(20)),
      {
        result: 'complete at 19 from /data/member/snap/0000000000000014.snap.db + 0',
        damage: ['no valid record in bytes N, after entry 15'],
      },
    ],
    [
      'has all entries of a received snapshot',
      lagging,
      received(20),
      { result: 'complete at 19 from the database + 6' },
    ],
    [
      'is beside a damaged received snapshot',
      lagging,
      all(received(20), (world) =>
        world.damage('<5>', zeroPage, `${PATHS.snapDir}/${snapDbName(20)}`),
      ),
      {
        result: 'complete at 19 from the database + 6',
        damage: [
          'the pages fail their total checksum, and the checksum file cannot tell which',
          'page N: identifies itself as 0 (bucket "key", revisions 4 to 6)',
        ],
      },
    ],
    [
      'is beside an old, damaged received snapshot',
      purged,
      (world) => world.write(`${PATHS.snapDir}/${snapDbName(20)}`, Buffer.alloc(9)),
      { result: 'complete at 19 from the database + 0' },
    ],
  ]);
}

{
  const enabled = lazySpecimen([...WITH_AUTH, ...PUTS.map((each) => by('root', each))], {
    firstIndex: 18,
  });
  const rootOnly = WITH_AUTH.slice(0, 3);
  const prepared = lazySpecimen([...rootOnly, ...PUTS], {
    ...PURGED,
    stored: [...rootOnly, ...PUTS.slice(0, 12)],
  });
  const turnedOff = (world) =>
    world.commit((backend) => backend.put('auth', 'authEnabled', Uint8Array.of(0)));
  const withoutRoot = (world) => world.commit((backend) => backend.delete('authUsers', 'root'));
  const disabled = [
    ...WITH_AUTH,
    by('root', putOf('a')),
    by('root', { authDisable: {} }),
    putOf('b'),
  ];
  const named = [putOf('a'), by('client', putOf('b')), putOf('c'), putOf('lost'), putOf('d')];
  const withName = lazySpecimen(named, { firstIndex: 3, stored: named.slice(0, 3) });
  testSalvages('authentication', [
    [
      'may have been enabled where nothing shows the end of the WAL',
      lazySpecimen(rootOnly),
      removed(PATHS.dbPath),
      'there is a root user, and lost data may have enabled authentication; nothing was written. Pass --allow-auth-off to continue with authentication disabled',
    ],
    [
      'stays enabled',
      enabled,
      damaged('<5>'),
      {
        result: 'incomplete at 19 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 4 to 6)'],
        missingRevisions: '4-5',
        staleRevision: 5,
        authentication: 'enabled',
        differing: 'k4,k5',
        older: 'k2,k3',
      },
    ],
    [
      'has lost its root user',
      enabled,
      withoutRoot,
      'authentication is enabled, but the root user is lost; nothing was written. Pass --allow-auth-off to continue with authentication disabled',
    ],
    [
      'has lost its root user, with --allow-auth-off',
      enabled,
      withoutRoot,
      { result: 'incomplete at 19 from the database + 0', authentication: 'turned-off' },
    ],
    [
      'is off beside authenticated requests',
      enabled,
      all(turnedOff, ofGo),
      'the WAL has authenticated requests, but the salvaged data has authentication disabled; nothing was written. Pass --allow-auth-off to continue with authentication disabled',
    ],
    [
      'was disabled by a request',
      lazySpecimen(disabled, { firstIndex: 3 }),
      ofGo,
      {
        result: 'unverified at 3 from the database + 0',
        doubts: [NO_CHECKSUMS],
      },
    ],
    [
      'is off with a root user',
      prepared,
      ofGo,
      {
        result: 'unverified at 19 from the database + 6',
        doubts: [NO_CHECKSUMS],
      },
    ],
    [
      'may have been enabled by a lost entry',
      prepared,
      lostEntry('<14>'),
      'there is a root user, and lost data may have enabled authentication; nothing was written. Pass --allow-auth-off to continue with authentication disabled',
    ],
    [
      'may have been enabled after the end of the WAL',
      prepared,
      lostEntry('<19>'),
      'there is a root user, and lost data may have enabled authentication; nothing was written. Pass --allow-auth-off to continue with authentication disabled',
    ],
    [
      'may have been enabled on any page',
      prepared,
      all(damaged('<5>', garble), removed(PATHS.checksumsPath)),
      'there is a root user, and lost data may have enabled authentication; nothing was written. Pass --allow-auth-off to continue with authentication disabled',
    ],
    [
      'cannot have been enabled without a root user',
      withName,
      ofGo,
      {
        result: 'unverified at 6 from the database + 2',
        doubts: [NO_CHECKSUMS],
      },
    ],
    [
      'may have been enabled with the root user',
      withName,
      lostEntry('lost'),
      'the WAL has authenticated requests, but the salvaged data has authentication disabled; nothing was written. Pass --allow-auth-off to continue with authentication disabled',
    ],
  ]);
}

{
  const one = lazySpecimen([putOf('a')]);
  const of35 = lazySpecimen([putOf('a')], { version: '3.5.0' });
  const alarmed = (memberId) =>
    lazySpecimen([putOf('a'), { alarm: { action: 1, memberId, alarm: 2 } }]);
  const listed =
    (...buckets) =>
    (world) =>
      world.commit((backend) => {
        backend.delete('members', 'a');
        for (const [bucket, id] of buckets) backend.put(bucket, id, fromLatin1('{}'));
      });
  const v2Put = (path) => (world) => {
    const data = fromLatin1(`\x08\x01\x12\x03PUT\x1a${String.fromCharCode(path.length)}${path}`);
    world.writeLog([...entriesOf([putOf('a')], '3.5.0'), { term: 1, index: 4, data }]);
  };
  const snap = (index, bytes) => (world) =>
    world.write(`${PATHS.snapDir}/0000000000000001-000000000000000${index}.snap`, bytes);
  const snapOf = (index, text) =>
    snap(
      index,
      encodeSnapshotFile({
        data: fromLatin1(text),
        metadata: { index, term: 1, confState: newConfState() },
      }),
    );
  const node = (Path, Children) => ({
    Path,
    Children,
    CreatedIndex: 1,
    ModifiedIndex: 1,
    Value: '',
    ExpireTime: '0001-01-01T00:00:00Z',
  });
  const tree = (keys) =>
    JSON.stringify({ CurrentIndex: 1, Root: node('/', { 1: node('/1', keys) }) });
  const [empty, filled] = [tree({}), tree({ a: node('/1/a', null) })];
  const plan = { clusterId: '1', memberId: '2', wasVoter: true, donorUrls: [] };
  testSalvages('other evidence in the directory', [
    [
      'a CORRUPT alarm of this member',
      alarmed(MEMBER_ID),
      intact,
      {
        result: 'unverified at 2 from the database + 0',
        doubts: [
          'a CORRUPT alarm says that the data of this member may differ from that of the others',
        ],
      },
    ],
    [
      'a CORRUPT alarm of no member',
      alarmed(0n),
      intact,
      {
        result: 'unverified at 2 from the database + 0',
        doubts: [
          'a CORRUPT alarm says that the data of this member may differ from that of the others',
        ],
      },
    ],
    [
      'a CORRUPT alarm of another member',
      alarmed(11n),
      intact,
      { result: 'complete at 2 from the database + 0' },
    ],
    [
      'a verdict on the history',
      one,
      ({ disk }) => storeVerdict(disk, PATHS, 'another history'),
      {
        result: 'unverified at 2 from the database + 0',
        doubts: [
          'this member stopped itself in an earlier run: another history. Later starts on this data are refused until you delete /data/member/start-refused',
        ],
      },
    ],
    [
      'a verdict on damage',
      one,
      ({ disk }) => storeDamageVerdict(disk, PATHS, { part: 'database', detail: 'x' }),
      { result: 'complete at 2 from the database + 0' },
    ],
    [
      'an unfinished repair',
      one,
      ({ disk }) => writePlan(disk, PATHS, plan),
      {
        result: 'unverified at 2 from the database + 0',
        doubts: [
          'a repair is unfinished, so /data/member/damaged-* may have more data; salvage that too',
        ],
      },
    ],
    [
      'the WAL of an unlisted member',
      one,
      listed(['members', 'b']),
      {
        result: 'unverified at 2 from the database + 0',
        doubts: [
          'the WAL in /data/member/wal belongs to member a, which the database does not list; it may be from another cluster',
        ],
      },
    ],
    [
      'the WAL of a removed member',
      one,
      listed(['members', 'b'], ['members_removed', 'a']),
      { result: 'complete at 2 from the database + 0' },
    ],
    ['no members', one, listed(), { result: 'complete at 2 from the database + 0' }],
    [
      'a v2 key in the WAL',
      of35,
      v2Put('/1/a'),
      {
        result: 'unverified at 2 from the database + 1',
        doubts: [
          'the v2 store may have keys, which a snapshot lacks unless etcdctl copy-v2 has copied them',
        ],
      },
    ],
    ['another v2 request', of35, v2Put('/10'), { result: 'complete at 2 from the database + 1' }],
    [
      'a v2 key in the newest Raft snapshot',
      of35,
      all(snapOf(1, empty), snapOf(2, filled)),
      {
        result: 'unverified at 2 from the database + 0',
        doubts: [
          'the v2 store may have keys, which a snapshot lacks unless etcdctl copy-v2 has copied them',
        ],
      },
    ],
    [
      'a v2 key in an older Raft snapshot',
      of35,
      all(snapOf(2, empty), snapOf(1, filled)),
      { result: 'complete at 2 from the database + 0' },
    ],
    [
      'a v2 key after the upgrade',
      one,
      snapOf(2, filled),
      { result: 'complete at 2 from the database + 0' },
    ],
    [
      'an invalid v2 store',
      of35,
      snapOf(2, '['),
      {
        result: 'unverified at 2 from the database + 0',
        doubts: [
          'the v2 store may have keys, which a snapshot lacks unless etcdctl copy-v2 has copied them',
        ],
      },
    ],
    [
      'a damaged Raft snapshot',
      of35,
      snap(2, Buffer.alloc(0)),
      {
        result: 'unverified at 2 from the database + 0',
        damage: ['snap: empty snapshot'],
        doubts: [
          'the v2 store may have keys, which a snapshot lacks unless etcdctl copy-v2 has copied them',
        ],
      },
    ],
  ]);
}

test('the snapshot has its hash and schema, and no history after a loss', async () => {
  const { files, truth } = await purged();
  for (const [prepare, compacted] of [
    [intact, undefined],
    [damaged('<5>'), 19],
  ]) {
    const world = new SalvageWorld(files);
    prepare(world);
    const { path } = await world.salvage(truth);
    const bytes = world.read(path);
    assert.equal(bytes.length % PAGE, 32);
    assert.deepEqual(
      bytes.subarray(-32),
      createHash('sha256').update(bytes.subarray(0, -32)).digest(),
    );
    const backend = await world.open(path);
    const setting = (key) => latin1(backend.get('meta', key));
    assert.deepEqual(
      [
        compactionRevision(backend, 'finishedCompactRev'),
        backend.consistentIndex(),
        backend.consistentTerm(),
        setting('storageVersion'),
        setting('confState'),
        backend.get('members', 'a'),
      ],
      [compacted, 21, 1, '3.7.0', '{"auto_leave":false}', undefined],
    );
    backend.abandon();
  }
});

/** Salvages to /out, and records the progress, the files left open and the size at the last sync. */
async function observe(world) {
  const seen = { steps: [], open: new Set(), syncedBytes: 0, error: undefined };
  const directory = world.survey((...step) => seen.steps.push(step.join(' ')));
  world.write('/out', new Uint8Array(0));
  const open = world.disk.open.bind(world.disk);
  world.disk.open = (path, options) => {
    const file = open(path, options);
    const [close, syncNow] = [file.close.bind(file), file.syncNow.bind(file)];
    file.close = () => {
      seen.open.delete(file);
      close();
    };
    file.syncNow = () => {
      seen.syncedBytes = file.sizeBytes();
      syncNow();
    };
    seen.open.add(file);
    return file;
  };
  await salvage(directory, { path: '/out', allowsAuthOff: false }).catch((error) => {
    seen.error = error.message;
  });
  return { ...seen, open: [...seen.open].map(({ path }) => path) };
}

test('salvage reports its progress, syncs the snapshot and closes its files', async () => {
  const world = new SalvageWorld((await lagging()).files);
  world.write(`${PATHS.snapDir}/${snapDbName(3)}`, Buffer.alloc(9));
  const { steps, ...rest } = await observe(world);
  const sizeBytes = world.read('/out').length;
  assert.deepEqual(rest, { open: [], syncedBytes: sizeBytes, error: undefined });
  assert.deepEqual(steps.slice(steps.lastIndexOf('indexing') + 1), [
    ...[0, 1, 2, 3, 4, 5].map((done) => `replaying the WAL ${done} 6`),
    'listing affected keys',
    'compacting',
    `hashing the snapshot 0 ${sizeBytes - 32}`,
  ]);
});

test('the survey and the trial replay report their progress', async () => {
  const world = new SalvageWorld((await complete()).files);
  world.writeLog(entriesOf([...PUTS, putOf('a')]));
  world.removeStamps();
  const { steps } = await observe(world);
  const step = 'comparing with a replay of the WAL';
  assert.deepEqual(
    steps.filter((each) => each.startsWith(step)),
    [0, 20, 20].map((done) => `${step} ${done} 21`),
  );
  // The branch follows the list of buckets.
  const pagesCount = world.read(PATHS.dbPath).length / PAGE;
  assert.ok(steps.includes(`copying 2 ${pagesCount}`), steps.join());
});

test('a salvage that fails closes its files', async () => {
  const world = new SalvageWorld();
  world.writeLog(entriesOf(WITH_AUTH.slice(0, 3)));
  const { open, error } = await observe(world);
  assert.match(error, /there is a root user/);
  assert.deepEqual(open, []);
});

for (const [title, specimen, prepare, expected] of [
  ['an intact database', purged, intact, [true, 0, 0]],
  ['a wrong page', purged, damaged('<14>', garble), [true, 1, 0]],
  ['a wrong page beside a complete WAL', complete, damaged('<14>', garble), [true, 1, 0]],
  ['a wrong value of Go etcd', purged, all(damaged('<14>', garble), ofGo), [false, 1, 1]],
  ['a wrong first value of Go etcd', complete, all(damaged('<2>', garble), ofGo), [false, 1, 1]],
  ['a missing database', purged, removed(PATHS.dbPath), [undefined, 1, 0]],
]) {
  test(`findDamage: ${title}`, async () => {
    const world = new SalvageWorld((await specimen()).files);
    await prepare(world);
    const { hasChecksums, damage, wrong } = await findDamage(world.survey());
    assert.deepEqual([hasChecksums, damage.length, wrong.length], expected);
  });
}

for (const [title, specimen, prepare, expected] of [
  ['an intact database', lagging, intact, 'apply 15-20, applied 14, confirmed 0, gaps '],
  [
    'a gap before the WAL',
    purged,
    damaged('<5>'),
    'apply 21-20, applied 20, confirmed 0, gaps 1-9',
  ],
  [
    'a gap between anchors',
    purged,
    all(damaged('<14>'), lostEntry('<15>')),
    'apply 21-20, applied 20, confirmed 0, gaps 15-16',
  ],
  [
    'a lost end',
    purged,
    all(damaged('<19>'), lostEntry('<18>')),
    'apply 19-20, applied 20, confirmed 0, gaps 19-20',
  ],
  [
    'a lost end without anchors',
    purged,
    all(damaged('<19>'), removed(PATHS.walDir)),
    'apply 1-20, applied 20, confirmed 0, gaps 1-20',
  ],
  [
    'no database',
    lazySpecimen([putOf('a')]),
    removed(PATHS.dbPath),
    'apply 1-3, applied 0, confirmed 0, gaps ',
  ],
]) {
  test(`planSalvage finds the entries for ${title}`, async () => {
    const world = new SalvageWorld((await specimen()).files);
    await prepare(world);
    const directory = world.survey();
    const plan = await planSalvage(directory, chooseRoot(directory, []), assert.fail);
    const span = ({ indexes }) => `${indexes.from}-${indexes.to}`;
    assert.equal(
      `apply ${span(plan)}, applied ${plan.appliedIndex}, confirmed ${plan.confirmedIndex}, gaps ${plan.gaps.map(span)}`,
      expected,
    );
  });
}
