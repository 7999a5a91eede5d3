// Damage to the structure of a database that has no checksums to show it.

import { put } from '../../../test/doubles/mvcc-requests.js';
import {
  compactionOf,
  deleteOf,
  flipBit,
  garble,
  grantOf,
  lazySpecimen,
  numbered,
  numberedPuts,
  PAGE,
  PATHS,
  putOf,
  testSalvages,
  txnOf,
  zeroPage,
} from '../../../test/doubles/salvage-world.js';
import { FLAG_BRANCH } from '../../storage/bolt/page.js';
import { NO_CHECKSUMS } from './salvage-plan.js';

/** The WAL has only the last entry, which changes nothing. */
const alone = (requests) =>
  lazySpecimen([...requests, { authStatus: {} }], { firstIndex: requests.length + 3 });
const PUTS = numberedPuts(2, 9);
const puts = alone(PUTS);
const large = (key) => put(key, `<${key}>`.padEnd(1200, '.'));

/** `change` receives the file from the page with `text` on. */
const inPage = (text, change) => (world) => {
  world.damage(text, (bytes, at) => change(bytes.subarray(at - (at % PAGE)), at % PAGE));
  world.removeStamps();
};
const inBranch = (change) => (world) => {
  world.edit(PATHS.dbPath, (bytes) => {
    for (let at = 0; at < bytes.length; at += PAGE)
      if (bytes.readUInt16LE(at + 8) === FLAG_BRANCH) change(bytes.subarray(at), bytes);
  });
  world.removeStamps();
};
const stamped =
  (...steps) =>
  async (world) => {
    const metas = world.read(PATHS.dbPath).subarray(0, 2 * PAGE);
    for (const step of steps) await step(world);
    world.edit(PATHS.dbPath, (bytes) => bytes.set(metas));
  };
const inRevision = (main, change) =>
  inPage(`\0${String.fromCharCode(main)}_\0`, (page, at) => change(page, at + 1));
const withoutBranch = inBranch((page) => zeroPage(page, 0));
const childAt = (i) => 16 + 16 * i + 8;

{
  const overflowing = alone([
    numbered(2),
    numbered(3),
    putOf('big', `<big>${'.'.repeat(9000)}<end>`),
    ...numberedPuts(5, 8),
  ]);
  const spanning = alone([
    numbered(2),
    txnOf(...['a', 'b', 'c', 'd', 'e', 'f'].map(large)),
    ...numberedPuts(4, 6),
  ]);
  testSalvages('a leaf', [
    [
      'lacks its last element',
      puts,
      inPage('<4>', (page) => page.writeUInt16LE(1, 10)),
      {
        result: 'incomplete at 9 from the database + 0',
        damage: [
          'page N: element 0 does not follow the previous element (bucket "key", revisions 4 to 6), keys "k4"',
        ],
        doubts: [NO_CHECKSUMS],
        missingRevisions: '4-5',
        staleRevision: 5,
        differing: 'k4,k5',
        missing: 'k4',
        older: 'k2,k3',
      },
    ],
    [
      'has an element that leaves the page',
      puts,
      inPage('<4>', (page) => page.writeUInt32LE(PAGE, 16 + 12)),
      {
        result: 'incomplete at 9 from the database + 0',
        damage: [
          'page N: element 1 does not follow the previous element (bucket "key", revisions 4 to 6), keys "k5"',
        ],
        doubts: [NO_CHECKSUMS],
        missingRevisions: '4-5',
        staleRevision: 5,
        differing: 'k4,k5',
        missing: 'k5',
        older: 'k2,k3',
      },
    ],
    [
      'has a key below its range',
      puts,
      inRevision(5, (page, at) => page.writeUInt8(4, at)),
      {
        result: 'incomplete at 9 from the database + 0',
        damage: ['page N: key 1 is out of order (bucket "key", revisions 4 to 6), keys "k4", "k5"'],
        doubts: [NO_CHECKSUMS, 'some records up to revision 4 come from unreferenced pages'],
        missingRevisions: '4-5',
        staleRevision: 5,
        differing: 'k5',
        changed: 'k4',
        missing: 'k5',
        older: 'k2,k3',
      },
    ],
    [
      'has a key above its range',
      puts,
      inRevision(5, (page, at) => page.writeUInt8(6, at)),
      {
        result: 'incomplete at 9 from the database + 0',
        damage: ['page N: key 1 is out of order (bucket "key", revisions 4 to 6), keys "k4"'],
        doubts: [NO_CHECKSUMS, 'some records up to revision 4 come from unreferenced pages'],
        missingRevisions: '4-5',
        staleRevision: 5,
        differing: 'k5',
        changed: 'k4',
        older: 'k2,k3',
      },
    ],
    [
      'has an invalid first record',
      puts,
      inPage('k4\x10', (page, at) => page.writeUInt8(9, at + 3)),
      {
        result: 'incomplete at 9 from the database + 0',
        damage: [
          'page N: 1 of its records cannot be decoded (bucket "key", revisions 4 to 6), keys "k4"',
        ],
        doubts: [NO_CHECKSUMS],
        missingRevisions: '3-4',
        staleRevision: 4,
        differing: 'k4',
        missing: 'k4',
        older: 'k2,k3',
      },
    ],
    [
      'has an invalid last record',
      puts,
      inPage('k5\x10', (page, at) => page.writeUInt8(9, at + 3)),
      {
        result: 'incomplete at 9 from the database + 0',
        damage: [
          'page N: 1 of its records cannot be decoded (bucket "key", revisions 4 to 6), keys "k5"',
        ],
        doubts: [NO_CHECKSUMS],
        missingRevisions: '4-5',
        staleRevision: 5,
        differing: 'k5',
        missing: 'k5',
        older: 'k2,k3,k4',
      },
    ],
    [
      'has an invalid newest record',
      puts,
      inPage('k9\x10', (page, at) => page.writeUInt8(0, at + 3)),
      {
        result: 'incomplete at 8 from the database + 1',
        damage: [
          'page N: 1 of its records cannot be decoded (bucket "key", revisions 8 to the last), keys "k9"',
        ],
        doubts: [NO_CHECKSUMS],
        missingRevisions: '8-Infinity',
        missingEntries: '1-10',
        staleRevision: 8,
        differing: 'k9',
        missing: 'k9',
        older: 'k2,k3,k4,k5,k6,k7,k8',
      },
    ],
    [
      'extends past the file',
      puts,
      inPage('<4>', (page) => page.writeUInt32LE(100_000, 12)),
      {
        result: 'incomplete at 9 from the database + 0',
        damage: [
          'page N: extends past the end of the file (bucket "key", revisions 4 to 6), keys "k4", "k5"',
        ],
        doubts: [NO_CHECKSUMS],
        missingRevisions: '4-5',
        staleRevision: 5,
        differing: 'k4,k5',
        missing: 'k4,k5',
        older: 'k2,k3',
      },
    ],
    [
      'is in the middle of a revision',
      spanning,
      inPage('<c>', (page) => zeroPage(page, 0)),
      {
        result: 'incomplete at 6 from the database + 0',
        damage: ['page N: identifies itself as 0 (bucket "key", revisions 3 to 3)'],
        doubts: [NO_CHECKSUMS],
        missingRevisions: '3-3',
        staleRevision: 3,
        differing: 'b,c',
        older: 'a,d,e,f,k2',
      },
    ],
    [
      'has a flipped bit in an overflow page',
      overflowing,
      (world) => world.damage('<end>', flipBit),
      {
        result: 'complete at 8 from the database + 0',
        damage: ['page N: wrong checksum (bucket "key", revisions 4 to 6), keys "big", "k5"'],
        repairs: ['corrected a flipped bit in page N'],
      },
    ],
    [
      'is cut off',
      puts,
      (world) =>
        world.write(
          PATHS.dbPath,
          world
            .read(PATHS.dbPath)
            .subarray(0, world.read(PATHS.dbPath).lastIndexOf('consistent_index') + 1500),
        ),
      {
        result: 'complete at 9 from the database + 0',
        damage: ['truncated to 34919 of 36864 bytes'],
      },
    ],
  ]);
}

{
  const churn = alone([
    ...PUTS,
    deleteOf('k2'),
    numbered(3),
    compactionOf(7),
    ...numberedPuts(12, 14),
  ]);
  const overflowing = alone([
    numbered(2),
    numbered(3),
    putOf('big', `<big>${'.'.repeat(9000)}<end>`),
    ...numberedPuts(5, 8),
  ]);
  const withCopy = (world) => {
    const bytes = world.read(PATHS.dbPath);
    const at = bytes.indexOf('<4>');
    const copy = Buffer.from(bytes.subarray(at - (at % PAGE)).subarray(0, PAGE));
    copy.writeUInt32LE(bytes.length / PAGE, 0);
    world.write(PATHS.dbPath, Buffer.concat([bytes, copy]));
  };
  testSalvages('a branch', [
    [
      'points twice to one leaf',
      puts,
      inBranch((page) => page.copy(page, childAt(2), childAt(1), childAt(1) + 8)),
      {
        result: 'unverified at 9 from the database + 0',
        damage: ['page N: multiple references (bucket "key", revisions 6 to 8)'],
        doubts: [NO_CHECKSUMS, 'some records up to revision 7 come from unreferenced pages'],
      },
    ],
    [
      'points past the file',
      puts,
      inBranch((page) => page.writeUInt32LE(100_000, childAt(1))),
      {
        result: 'unverified at 9 from the database + 0',
        damage: ['page N: extends past the end of the file (bucket "key", revisions 4 to 6)'],
        doubts: [NO_CHECKSUMS, 'some records up to revision 5 come from unreferenced pages'],
      },
    ],
    [
      'is lost above a compaction',
      churn,
      withoutBranch,
      {
        result: 'incomplete at 14 from the database + 1',
        damage: ['page N: identifies itself as 0 (bucket "key")'],
        doubts: [NO_CHECKSUMS, 'some records up to revision 14 come from unreferenced pages'],
        missingRevisions: '14-Infinity',
        missingEntries: '1-16',
        staleRevision: 14,
        older: 'k12,k13,k14,k3,k4,k5,k6,k7,k8,k9',
      },
    ],
    [
      'is lost above an overflow page',
      overflowing,
      stamped(withoutBranch),
      {
        result: 'incomplete at 8 from the database + 1',
        damage: ['page N: identifies itself as 0 (bucket "key")'],
        doubts: ['some records up to revision 8 come from unreferenced pages'],
        missingRevisions: '8-Infinity',
        missingEntries: '1-9',
        staleRevision: 8,
        older: 'big,k2,k3,k5,k6,k7,k8',
      },
    ],
    [
      'is lost above a wrong overflow page',
      overflowing,
      stamped(withoutBranch, (world) => world.damage('<end>', garble)),
      {
        result: 'incomplete at 8 from the database + 1',
        damage: ['page N: identifies itself as 0 (bucket "key")'],
        doubts: ['some records up to revision 8 come from unreferenced pages'],
        missingRevisions: '3-5,8-Infinity',
        missingEntries: '1-9',
        staleRevision: 8,
        differing: 'big,k5',
        older: 'k2,k3,k6,k7,k8',
      },
    ],
    [
      'is lost above a reused overflow page',
      overflowing,
      (world) => {
        withoutBranch(world);
        world.damage('<end>', (bytes, at) =>
          bytes.writeBigUInt64LE(BigInt(Math.floor(at / PAGE)), at - (at % PAGE)),
        );
      },
      {
        result: 'incomplete at 8 from the database + 1',
        damage: ['page N: identifies itself as 0 (bucket "key")'],
        doubts: [NO_CHECKSUMS, 'some records up to revision 8 come from unreferenced pages'],
        missingRevisions: '3-5,8-Infinity',
        missingEntries: '1-9',
        staleRevision: 8,
        differing: 'big,k5',
        older: 'k2,k3,k6,k7,k8',
      },
    ],
    [
      'is lost above a wrong leaf',
      puts,
      stamped(withoutBranch, (world) => world.damage('<4>', garble)),
      {
        result: 'incomplete at 9 from the database + 1',
        damage: ['page N: identifies itself as 0 (bucket "key")'],
        doubts: ['some records up to revision 9 come from unreferenced pages'],
        missingRevisions: '3-5,9-Infinity',
        missingEntries: '1-10',
        staleRevision: 9,
        differing: 'k4,k5',
        older: 'k2,k3,k6,k7,k8,k9',
      },
    ],
    [
      'is lost above two copies of a leaf',
      puts,
      (world) => {
        withoutBranch(world);
        withCopy(world);
      },
      {
        result: 'incomplete at 9 from the database + 1',
        damage: ['page N: identifies itself as 0 (bucket "key")'],
        doubts: [NO_CHECKSUMS, 'some records up to revision 9 come from unreferenced pages'],
        missingRevisions: '9-Infinity',
        missingEntries: '1-10',
        staleRevision: 9,
        older: 'k2,k3,k4,k5,k6,k7,k8,k9',
      },
    ],
    [
      'and a leaf have a flipped bit',
      puts,
      stamped(
        inBranch((page) => flipBit(page, 0)),
        (world) => world.damage('<4>', flipBit),
      ),
      {
        result: 'complete at 9 from the database + 0',
        damage: ['page N: identifies itself as 6 (bucket "key")'],
        repairs: ['corrected a flipped bit in page N', 'corrected a flipped bit in page N'],
      },
    ],
  ]);
}

{
  const leased = alone([
    grantOf(1n),
    grantOf(2n),
    putOf('a', '', { lease: 1n }),
    putOf('b', '', { lease: 2n }),
    putOf('c'),
  ]);
  const many = alone([
    ...Array.from({ length: 100 }, (_, i) => grantOf(BigInt(i + 1))),
    putOf('a', '', { lease: 1n }),
  ]);
  const LEASE = '\0\x01\x08\x01\x10\x64';
  testSalvages('a small bucket', [
    [
      'has an invalid lease',
      leased,
      inPage(LEASE, (page, at) => page.writeUInt8(0, at + 3)),
      {
        result: 'incomplete at 4 from the database + 0',
        damage: ['page N: 1 of its records cannot be decoded (bucket "lease")'],
        doubts: [NO_CHECKSUMS],
        incompleteBuckets: 'lease',
        leaseless: 'a',
      },
    ],
    [
      'has a page that fails its checksum',
      many,
      (world) => world.damage(LEASE, (bytes, at) => bytes.writeUInt8(7, at + 5)),
      {
        result: 'incomplete at 2 from the database + 0',
        damage: ['page N: wrong checksum (bucket "lease")'],
        incompleteBuckets: 'lease',
        leaseless: 'a',
      },
    ],
    [
      'has another name',
      leased,
      inPage('lease', (page, at) => flipBit(page, at + 4)),
      {
        result: 'incomplete at 4 from the database + 0',
        damage: ['bucket lease is missing'],
        doubts: [NO_CHECKSUMS],
        incompleteBuckets: 'lease',
        leaseless: 'a,b',
      },
    ],
    [
      'is no bucket, with --allow-auth-off',
      puts,
      inPage('consistent_index', (page) => page.writeUInt32LE(0, 16)),
      {
        result: 'incomplete at 9 from the database + 1',
        damage: ['page N: element 0 is not a bucket (the list of buckets, and the small ones)'],
        doubts: [
          NO_CHECKSUMS,
          'some records up to revision 9 come from unreferenced pages',
          'nothing proves that the WAL has kept its end',
        ],
        missingRevisions: '1-Infinity',
        missingEntries: '1-10',
        incompleteBuckets: 'alarm,auth,authRoles,authUsers,cluster,lease,meta',
        staleRevision: 9,
        authentication: 'turned-off',
        older: 'k2,k3,k4,k5,k6,k7,k8,k9',
      },
    ],
    [
      'has an invalid index',
      puts,
      inPage('consistent_index', (page, at) => page.writeUInt8(0xff, at + 16)),
      {
        result: 'incomplete at 9 from the database + 1',
        damage: ['page N: 1 of its records cannot be decoded (bucket "meta")'],
        doubts: [NO_CHECKSUMS, 'nothing proves that the WAL has kept its end'],
        missingEntries: '1-10',
        incompleteBuckets: 'meta',
        staleRevision: 9,
        older: 'k2,k3,k4,k5,k6,k7,k8,k9',
      },
    ],
  ]);
}
