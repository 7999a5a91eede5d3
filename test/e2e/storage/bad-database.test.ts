// Databases that this server must not touch: damaged, foreign, newer, or with
// authentication. Each is refused with one clear line and stays byte for byte as it was.
//
// Damage of pages is looked for in the one pass over the file that a start makes anyway; damage of
// records (a key's value, a lease, an alarm) when the state is built from them, which is before the
// first write too.

import { mkdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import {
  bucketRoot,
  childFields,
  editMetas,
  elementAt,
  PAGE_BYTES,
} from '../../harness/disks/bolt-bytes.js';
import {
  databasePath,
  editDatabase,
  editFile,
  makeTemplate,
  replay,
} from '../../harness/disks/data-directory.js';
import { forgetChecksums } from '../../harness/disks/forget-checksums.js';
import { assertDocumented } from '../../harness/documented.js';
import { latin1Bytes } from '../../harness/disks/log-entries.js';
import { CONCURRENCY, type Refused, refuseAll } from '../../harness/disks/refusals.js';

function inDatabase(edit: Parameters<typeof editDatabase>[1]): (dataDir: string) => Promise<void> {
  return (dataDir) => editDatabase(dataDir, edit);
}

function inDatabaseFile(edit: (file: Buffer) => void): (dataDir: string) => void {
  return (dataDir) =>
    editFile(databasePath(dataDir), (file) => {
      edit(file);
      return undefined;
    });
}

const DATABASES: readonly Refused[] = [
  {
    name: 'newer storage version',
    damage: inDatabase((backend) => backend.put('meta', 'storageVersion', latin1Bytes('3.8.0'))),
    words: /^version "3\.8\.0" is not supported$/,
  },
  {
    name: 'other major storage version',
    damage: inDatabase((backend) => backend.put('meta', 'storageVersion', latin1Bytes('4.0.0'))),
    words: /^changing major storage version is not supported$/,
  },
  {
    name: 'newer cluster version',
    damage: inDatabase((backend) => backend.put('cluster', 'clusterVersion', latin1Bytes('3.8.0'))),
    words: /^invalid downgrade; server version is lower than determined cluster version$/,
  },
  {
    name: 'member record that is no JSON',
    damage: inDatabase((backend) => backend.put('members', '7', latin1Bytes('{"id":'))),
    words: /^cannot parse member 7 in the database$/,
  },
  {
    name: 'removed member',
    damage: (dataDir) =>
      editDatabase(dataDir, (backend) =>
        backend.put('members_removed', replay(dataDir).nodeId.toString(16), latin1Bytes('removed')),
      ),
    words: /^the member has been permanently removed from the cluster$/,
  },
  {
    name: 'consistent index of five bytes',
    damage: (dataDir) => replaceIndex(dataDir),
    words: /^the database is corrupt: consistent_index in bucket meta is not a valid index$/,
  },
  {
    name: 'key record that is no KeyValue',
    damage: inDatabase((backend) => backend.putRevision(400, 0, false, Uint8Array.of(0xff))),
    words: /^the database is corrupt: failed to unmarshal mvccpb\.KeyValue$/,
  },
  {
    name: 'lease record that is no Lease',
    damage: inDatabase((backend) =>
      backend.put('lease', '\0\0\0\0\0\0\0\x07', Uint8Array.of(0xff)),
    ),
    words: /^the database is corrupt: a record in bucket lease cannot be parsed/,
  },
  {
    name: 'alarm record that is no AlarmMember',
    damage: inDatabase((backend) => backend.put('alarm', '\xff', new Uint8Array(0))),
    words: /^the database is corrupt: a record in bucket alarm cannot be parsed/,
  },
  {
    name: 'user record that is no User',
    damage: inDatabase((backend) => backend.put('authUsers', 'root', Uint8Array.of(0xff))),
    words: /^the database is corrupt: a record in bucket authUsers cannot be parsed/,
  },
  {
    name: 'role record that is no Role',
    damage: inDatabase((backend) => backend.put('authRoles', 'r', Uint8Array.of(0xff))),
    words: /^the database is corrupt: a record in bucket authRoles cannot be parsed/,
  },
  {
    name: 'auth revision of three bytes',
    damage: inDatabase((backend) => backend.put('auth', 'authRevision', new Uint8Array(3))),
    words: /^the database is corrupt: authRevision in bucket auth is not a valid revision$/,
  },
  {
    name: 'key record whose key is no revision',
    damage: async (dataDir) => {
      await inDatabaseFile((file) => {
        const element = elementAt(firstLeaf(file), 1);
        file.writeUInt8(0x60, element + file.readUInt32LE(element + 4) + 8);
      })(dataDir);
      forgetChecksums(databasePath(dataDir));
    },
    words: /^the database is corrupt: a key in bucket key is not a valid revision$/,
  },
  {
    name: 'finished compaction that is no revision',
    damage: inDatabase((backend) => backend.put('meta', 'finishedCompactRev', new Uint8Array(3))),
    words: /^the database is corrupt: finishedCompactRev in bucket meta is not a valid revision$/,
  },
  {
    name: 'a half-made defragmentation beside a newer database',
    damage: async (dataDir) => {
      await editDatabase(dataDir, (backend) =>
        backend.put('meta', 'storageVersion', latin1Bytes('3.8.0')),
      );
      writeFileSync(`${databasePath(dataDir)}.tmp.4711`, 'half');
    },
    words: /^version "3\.8\.0" is not supported$/,
  },
  {
    name: 'both metas damaged',
    damage: inDatabaseFile((file) => {
      file.fill(0x5a, 16, 40);
      file.fill(0x5a, PAGE_BYTES + 16, PAGE_BYTES + 40);
    }),
    words: /db is corrupt: invalid database$/,
  },
  {
    name: 'both checksums wrong',
    damage: inDatabaseFile((file) => {
      file.writeUInt8(file.readUInt8(72) ^ 1, 72);
      file.writeUInt8(file.readUInt8(PAGE_BYTES + 72) ^ 1, PAGE_BYTES + 72);
    }),
    words: /db is corrupt: checksum error$/,
  },
  {
    name: 'a text file',
    damage: (dataDir) => writeFileSync(databasePath(dataDir), 'this is no database\n'.repeat(1000)),
    words: /db is corrupt: invalid database$/,
  },
  {
    name: 'a few bytes',
    damage: (dataDir) => writeFileSync(databasePath(dataDir), 'x'),
    words: /db is corrupt: file size too small 1$/,
  },
  {
    name: 'a directory',
    damage: (dataDir) => {
      rmSync(databasePath(dataDir));
      mkdirSync(databasePath(dataDir));
    },
    words: /EISDIR/,
  },
  {
    name: 'cut short',
    damage: (dataDir) => truncateSync(databasePath(dataDir), 3 * PAGE_BYTES),
    words: /db is corrupt: file is truncated/,
  },
  {
    name: 'page that calls itself another',
    damage: inDatabaseFile((file) => {
      file.writeUInt32LE(4711, bucketRoot(file, 'key') * PAGE_BYTES);
    }),
    words: /db is corrupt: page \d+: identifies itself as 4711$/,
  },
  {
    name: 'page of no kind',
    damage: inDatabaseFile((file) => {
      file.writeUInt16LE(0x40, bucketRoot(file, 'key') * PAGE_BYTES + 8);
    }),
    words: /db is corrupt: page \d+: invalid type/,
  },
  {
    name: 'cross-linked pages',
    damage: inDatabaseFile((file) => {
      const [first = 0, second = 0] = childFields(file, bucketRoot(file, 'key'));
      file.copy(file, second, first, first + 8);
    }),
    words: /db is corrupt: page \d+: multiple references/,
  },
  {
    name: 'child beyond the last page',
    damage: inDatabaseFile((file) => {
      const [first = 0] = childFields(file, bucketRoot(file, 'key'));
      file.writeUInt32LE(1_000_000, first);
    }),
    words: /db is corrupt: page 1000000: out of bounds/,
  },
  {
    name: 'more elements than a page holds',
    damage: inDatabaseFile((file) => {
      file.writeUInt16LE(60_000, bucketRoot(file, 'key') * PAGE_BYTES + 10);
    }),
    words: /db is corrupt: page \d+: 60000 elements do not fit$/,
  },
  {
    name: 'key that lies outside its page',
    damage: inDatabaseFile((file) => {
      file.writeUInt32LE(100_000, elementAt(firstLeaf(file), 0) + 4);
    }),
    words: /db is corrupt: page \d+: /,
  },
  {
    name: 'keys out of order',
    damage: inDatabaseFile((file) => {
      const element = elementAt(firstLeaf(file), 1);
      file.writeUInt8(0xff, element + file.readUInt32LE(element + 4));
    }),
    words: /db is corrupt: /,
  },
  {
    name: 'root page beyond the last',
    damage: inDatabaseFile((file) => editMetas(file, (meta) => meta.writeUInt32LE(1_000_000, 16))),
    words: /db is corrupt: page 1000000: out of bounds: \d+ \(root\)$/,
  },
  {
    name: 'page size of three bytes',
    damage: inDatabaseFile((file) => editMetas(file, (meta) => meta.writeUInt32LE(3, 8))),
    words: /db is corrupt: page size 3 is not supported$/,
  },
  {
    name: 'format of a later bbolt',
    damage: inDatabaseFile((file) => editMetas(file, (meta) => meta.writeUInt32LE(3, 4))),
    words: /db is corrupt: version mismatch$/,
  },
];

function firstLeaf(file: Buffer): number {
  const [first = 0] = childFields(file, bucketRoot(file, 'key'));
  return file.readUInt32LE(first);
}

function replaceIndex(dataDir: string): Promise<void> {
  return editDatabase(dataDir, (backend) =>
    backend.put('meta', 'consistent_index', new Uint8Array(5)),
  );
}

test('databases that are refused', CONCURRENCY, async (t) => {
  const template = await makeTemplate(t);
  await refuseAll(t, template, DATABASES);
});

test('the cases are counted in test/e2e/BAD_INPUT.md', () => {
  assertDocumented(import.meta.url, DATABASES);
});
