// Places that are no data directory of ours, and directories that hold what this version has no
// room for: entries of other kinds in the log, members of a cluster, etcd 2. Each is refused with
// one clear line before anything is written, and stays byte for byte as it was.

import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { type InternalRaftRequest } from '../../../src/wire/gen/etcdserverpb.js';
import { type Entry, EntryType, newEntry } from '../../../src/wire/gen/raftpb.js';
import {
  appendEntries,
  databasePath,
  makeTemplate,
  rewriteLog,
  walDir,
} from '../../harness/disks/data-directory.js';
import { assertDocumented } from '../../harness/documented.js';
import { latin1Bytes, type Place, requestEntry } from '../../harness/disks/log-entries.js';
import { CONCURRENCY, type Refused, refuseAll } from '../../harness/disks/refusals.js';

/** Empties the directory: the row makes what it needs. */
function instead(make: (dataDir: string) => void): (dataDir: string) => void {
  return (dataDir) => {
    rmSync(dataDir, { recursive: true });
    make(dataDir);
  };
}

function besideWal(dataDir: string): string {
  return join(dataDir, '..', 'wal');
}

function ownWal(dataDir: string): string[] {
  return [`--wal-dir=${besideWal(dataDir)}`];
}

function notItsOwn(name: string, place: string): Refused {
  return {
    name: `--wal-dir is ${name}`,
    damage: instead(() => undefined),
    flags: (dataDir) => [`--wal-dir=${join(dataDir, place)}`],
    words: /^--wal-dir .* must be a dedicated directory: it contains the data path .+$/,
  };
}

const HOLDS_NO_WAL = /wal contains no WAL and is not an empty directory$/;

const PLACES: readonly Refused[] = [
  {
    name: 'the data directory is a file',
    damage: instead((dataDir) => writeFileSync(dataDir, 'hello')),
    words: /^failed to list data directory: .*data is not a directory$/,
  },
  {
    name: 'the data directory lies below a file',
    damage: (dataDir) => writeFileSync(join(dataDir, 'file'), ''),
    flags: (dataDir) => [`--data-dir=${join(dataDir, 'file', 'data')}`],
    words: /ENOTDIR/,
  },
  {
    name: 'the data directory cannot be made',
    damage: () => undefined,
    flags: () => ['--data-dir=/proc/1/task/nobody/data'],
    words: /^(mkdir|open|stat) \/proc\/1\/task\/.*: E[A-Z]+$/,
  },
  {
    name: 'member is a file',
    damage: instead((dataDir) => {
      mkdirSync(dataDir, { mode: 0o700 });
      writeFileSync(join(dataDir, 'member'), 'hello');
    }),
    words: /ENOTDIR/,
  },
  {
    name: 'a wal directory with something else in it',
    damage: (dataDir) => {
      rmSync(walDir(dataDir), { recursive: true });
      mkdirSync(walDir(dataDir), { mode: 0o700 });
      writeFileSync(join(walDir(dataDir), 'letters.txt'), 'my letters');
    },
    words: HOLDS_NO_WAL,
  },
  {
    name: '--wal-dir with something else in it',
    damage: instead((dataDir) => {
      mkdirSync(besideWal(dataDir));
      writeFileSync(join(besideWal(dataDir), 'letters.txt'), 'my letters');
    }),
    flags: ownWal,
    words: HOLDS_NO_WAL,
  },
  {
    name: '--wal-dir is a file',
    damage: instead((dataDir) => writeFileSync(besideWal(dataDir), 'my letters')),
    flags: ownWal,
    words: HOLDS_NO_WAL,
  },
  notItsOwn('the data directory', '.'),
  notItsOwn('around the data directory', '..'),
  notItsOwn('the directory of the member', 'member'),
  notItsOwn('the directory of the database', 'member/snap/'),
  {
    name: 'a database without its log',
    damage: (dataDir) => rmSync(walDir(dataDir), { recursive: true }),
    words:
      /^the database has applied log entries, but the WAL is missing from \/.+; check --wal-dir/,
  },
  {
    name: 'a log elsewhere than --wal-dir says',
    damage: (dataDir) => renameSync(walDir(dataDir), besideWal(dataDir)),
    words:
      /^the database has applied log entries, but the WAL is missing from \/.+; check --wal-dir/,
  },
  {
    name: 'a snapshot record, and no database',
    damage: (dataDir) => {
      rmSync(databasePath(dataDir));
      rewriteLog(dataDir, (encoder, found) => {
        for (const entry of found.entries) encoder.entry(entry);
        encoder.state(found.hardState);
        const confState = undefined;
        encoder.snapshot({ index: found.lastIndex, term: found.lastTerm, confState });
      });
    },
    words: /^failed to recover v3 backend from snapshot: failed to find database snapshot file/,
  },
  {
    name: 'a proxy of etcd 2',
    damage: instead((dataDir) => mkdirSync(join(dataDir, 'proxy'), { recursive: true })),
    words: /^v2 http proxy has already been deprecated in 3\.6$/,
  },
  {
    name: 'a proxy of etcd 2 beside a member',
    damage: (dataDir) => mkdirSync(join(dataDir, 'proxy')),
    words: /^invalid datadir; both member and proxy directories exist$/,
  },
];

function logged(make: (place: Place) => Entry): (dataDir: string) => Promise<void> {
  return (dataDir) => appendEntries(dataDir, (place) => [make(place)]);
}

function request(name: string, body: Partial<InternalRaftRequest>): Refused {
  return {
    name: `${name} in the log`,
    damage: logged((place) => requestEntry(place, body)),
    words: /^log entry \d+: request type is not supported by this version$/,
  };
}

const KINDS: readonly Refused[] = [
  request('an empty request', {}),
  {
    name: 'a request of a later version in the log',
    // Field 5000, a message without content.
    damage: logged((place) => newEntry({ ...place, data: Uint8Array.of(0xc2, 0xb8, 0x02, 0) })),
    words: /^log entry \d+: request type is not supported by this version$/,
  },
  {
    name: 'bytes that are no request in the log',
    damage: logged((place) => newEntry({ ...place, data: Uint8Array.of(0xff) })),
    words: /^log entry \d+: invalid request \(/,
  },
  {
    name: 'a ConfChangeV2 in the log',
    damage: logged((place) =>
      newEntry({ ...place, type: EntryType.confChangeV2, data: latin1Bytes('x') }),
    ),
    words: /^log entry \d+: unexpected ConfChangeV2, which etcd never writes$/,
  },
  {
    name: 'a kind of entry that nobody knows',
    damage: logged((place) => newEntry({ ...place, type: 9, data: latin1Bytes('x') })),
    words: /^log entry \d+: /,
  },
];

test('places that are no data directory', CONCURRENCY, async (t) => {
  await refuseAll(t, await makeTemplate(t), PLACES);
});

test('entries of kinds that are not served', CONCURRENCY, async (t) => {
  await refuseAll(t, await makeTemplate(t), KINDS);
});

test('the cases are counted in test/e2e/BAD_INPUT.md', () => {
  assertDocumented(import.meta.url, PLACES, KINDS);
});
