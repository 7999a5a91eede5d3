// Write-ahead logs that this server must not go on with: damaged, cut, mixed up, or written by
// nobody we know. Each is refused with one clear line and stays byte for byte as it was.
//
// The outcome of each on etcd 3.7 is known; where 3.7 goes on in silence although acknowledged
// entries are gone (a length field too large in the middle, the last segment missing), ours
// refuses. What etcd mends, the torn end of a log, is mended and served: torn-log.test.ts.

import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { RecordEncoder } from '../../../src/storage/wal/wal-record.js';
import { encodeMetadata } from '../../../src/wire/gen/etcdserverpb.js';
import { newConfState, newHardState } from '../../../src/wire/gen/raftpb.js';
import {
  appendEntries,
  copyOf,
  databasePath,
  editFile,
  makeTemplate,
  replay,
  rewriteLog,
  segmentPaths,
} from '../../harness/disks/data-directory.js';
import { assertDocumented } from '../../harness/documented.js';
import { putEntry } from '../../harness/disks/log-entries.js';
import { CONCURRENCY, type Refused, refuseAll } from '../../harness/disks/refusals.js';

/** Six more entries over segments of 4 KiB. */
function severalSegments(dataDir: string): Promise<void> {
  return appendEntries(
    dataDir,
    ({ index, term }) =>
      Array.from({ length: 6 }, (_, i) =>
        putEntry({ index: index + i, term, key: `s${i}`, value: 'v'.repeat(3000) }),
      ),
    4096,
  );
}

function inLog(
  edit: (log: Buffer, end: number) => Buffer | undefined | void,
): (dataDir: string) => void {
  return (dataDir) => {
    const path = segmentPaths(dataDir).at(-1) ?? '';
    const end = replay(dataDir).end.positionBytes;
    editFile(path, (bytes) => edit(bytes, end) ?? undefined);
  };
}

/** Positions of the frames of a log file, and its end. */
function frames(log: Buffer): number[] {
  const found: number[] = [];
  let at = 0;
  while (at + 8 <= log.length) {
    const length = log.readUIntLE(at, 6);
    if (length === 0) break;
    found.push(at);
    at += 8 + length + ((log[at + 7] ?? 0) & 7);
  }
  found.push(at);
  return found;
}

function frameFromEnd(log: Buffer, back: number): number {
  return frames(log).at(-1 - back) ?? 0;
}

const LOGS: readonly Refused[] = [
  {
    name: 'a byte flipped in the middle',
    damage: inLog((log) => {
      const at = frameFromEnd(log, 200) + 30;
      log.writeUInt8(log.readUInt8(at) ^ 0x20, at);
    }),
    words:
      /^walpb: crc mismatch: expected: [0-9a-f]+ computed: [0-9a-f]+: in file '.*\.wal' at position: \d+$/,
  },
  {
    name: 'a byte flipped in the last record',
    damage: inLog((log) => {
      const at = frameFromEnd(log, 1) + 20;
      log.writeUInt8(log.readUInt8(at) ^ 0x20, at);
    }),
    words: /crc mismatch/,
  },
  {
    name: 'a frame of one byte of junk',
    damage: inLog((log, end) =>
      Buffer.concat([
        log.subarray(0, end),
        Buffer.from([1, 0, 0, 0, 0, 0, 0, 0x87, 0xff, 0, 0, 0, 0, 0, 0, 0]),
      ]),
    ),
    words: /proto: cannot parse invalid wire-format data/,
  },
  {
    name: 'a length field too large in the middle',
    damage: inLog((log) => {
      const at = frameFromEnd(log, 200);
      log.writeUInt8(0x7f, at + 5);
    }),
    words: /is corrupt at position \d+ .*the WAL cannot be repaired$/,
  },
  {
    name: 'zeros over a record in the middle',
    damage: inLog((log) => {
      const list = frames(log);
      log.fill(0, list.at(-200), list.at(-199));
    }),
    words: /is corrupt at position \d+ \(zeros\), and a later write follows it/,
  },
  {
    name: 'an empty segment',
    damage: (dataDir) => truncateSync(segmentPaths(dataDir)[0] ?? '', 0),
    words: /^wal: 0000000000000000-0000000000000000\.wal is missing its header records$/,
  },
  {
    name: 'a text file',
    damage: (dataDir) =>
      writeFileSync(segmentPaths(dataDir)[0] ?? '', 'this is no log\n'.repeat(1000)),
    words: /^wal: 0000000000000000-0000000000000000\.wal is missing its header records$/,
  },
  {
    name: 'a text file, beside an empty database',
    damage: (dataDir) => {
      truncateSync(databasePath(dataDir), 0);
      writeFileSync(segmentPaths(dataDir)[0] ?? '', 'this is no log\n'.repeat(1000));
    },
    words: /^wal: 0000000000000000-0000000000000000\.wal is missing its header records$/,
  },
  {
    name: 'a directory in place of a segment',
    damage: (dataDir) => {
      const path = segmentPaths(dataDir)[0] ?? '';
      rmSync(path);
      mkdirSync(path);
    },
    words: /EISDIR/,
  },
  {
    name: 'end before what the database holds',
    damage: inLog((log) => log.subarray(0, frameFromEnd(log, 100))),
    words: /^wal: the log ends at index \d+, below the consistent index \d+ of the database/,
  },
  {
    name: 'segment that nobody knows',
    damage: (dataDir) => rewriteLog(dataDir, (encoder) => encoder.metadata(new Uint8Array(3))),
    words: /^wal: conflicting metadata found$/,
  },
  {
    name: 'an entry index missing',
    damage: (dataDir) =>
      rewriteLog(dataDir, (encoder, found) => {
        for (const entry of found.entries) if (entry.index !== 50) encoder.entry(entry);
        encoder.state(found.hardState);
      }),
    words:
      /^wal: slice bounds out of range, snapshot\[Index: 0, Term: 0\], current entry\[Index: 51, Term: \d+\], len\(ents\): 49$/,
  },
  {
    name: 'a commit beyond the last entry',
    damage: (dataDir) =>
      rewriteLog(dataDir, (encoder, found) => {
        for (const entry of found.entries) encoder.entry(entry);
        encoder.state(newHardState({ ...found.hardState, commit: found.lastIndex + 5 }));
      }),
    words: /^wal: commit \d+ is out of range \[lastIndex\(\d+\)\]/,
  },
  {
    name: 'a term of 2^53',
    damage: (dataDir) =>
      rewriteLog(dataDir, (encoder, found) => {
        for (const entry of found.entries) encoder.entry(entry);
        rawRecord(encoder, 3, [0x08, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f]);
      }),
    words: /state record in file '.*' at position \d+ cannot be parsed/,
  },
  {
    name: 'a record type that is none',
    damage: (dataDir) =>
      rewriteLog(dataDir, (encoder, found) => {
        for (const entry of found.entries) encoder.entry(entry);
        rawRecord(encoder, 9, [1, 2, 3]);
        encoder.state(found.hardState);
      }),
    words: /^unexpected block type 9$/,
  },
  {
    name: 'a snapshot record that the database is behind of, without the entries between',
    damage: (dataDir) =>
      rewriteLog(dataDir, (encoder, found) => {
        for (const entry of found.entries) encoder.entry(entry);
        encoder.state(newHardState({ ...found.hardState, commit: found.lastIndex + 1 }));
        encoder.snapshot({
          index: found.lastIndex + 1,
          term: found.hardState.term,
          confState: newConfState({ voters: [found.nodeId] }),
        });
      }),
    words:
      /^failed to recover v3 backend from snapshot: failed to find database snapshot file \(snap: snapshot file doesn't exist\)$/,
  },
];

/** A record of any type with any data, checksum and all. */
function rawRecord(encoder: RecordEncoder, type: number, data: number[]): void {
  const metadataAt = encoder.end;
  encoder.metadata(Uint8Array.from(data));
  encoder.bytes[metadataAt + 9] = type;
}

const SEGMENTS: readonly Refused[] = [
  {
    name: 'the first segment is gone',
    damage: (dataDir) => rmSync(segmentPaths(dataDir)[0] ?? ''),
    words: /^wal: file not found which matches the snapshot index '0'$/,
  },
  {
    name: 'a segment between others is gone',
    damage: (dataDir) => rmSync(segmentPaths(dataDir)[1] ?? ''),
    words: /^wal: file sequence numbers \(starting from 0\) do not increase continuously/,
  },
  {
    name: 'a segment before the last is cut',
    damage: (dataDir) => {
      const path = segmentPaths(dataDir)[1] ?? '';
      truncateSync(path, statSync(path).size - 100);
    },
    words: /is corrupt at position \d+, and later segments follow/,
  },
  {
    name: 'other metadata in a later segment',
    damage: (dataDir) => otherMetadata(dataDir),
    words: /^wal: conflicting metadata found$/,
  },
];

/** The last segment begins again with the right chain and another member's metadata. */
function otherMetadata(dataDir: string): void {
  const { nodeId, clusterId } = replay(dataDir);
  const path = segmentPaths(dataDir).at(-1) ?? '';
  const encoder = new RecordEncoder({ crc: chainAtHead(readFileSync(path)), capacityBytes: 512 });
  encoder.crcHead();
  encoder.metadata(encodeMetadata({ nodeId: nodeId ^ 1n, clusterId }));
  writeFileSync(path, encoder.bytes.subarray(0, encoder.end));
}

/** The checksum in the first record of a segment: frame of 8 bytes, then 08 04 10 and a varint. */
function chainAtHead(segment: Buffer): number {
  let value = 0;
  for (let i = 0; i < 5; i += 1) {
    const byte = segment[11 + i] ?? 0;
    value += (byte & 127) * 2 ** (7 * i);
    if (byte < 128) break;
  }
  return value;
}

test('logs that are refused', CONCURRENCY, async (t) => {
  const template = await makeTemplate(t);
  await refuseAll(t, template, LOGS);
  const several = copyOf(t, template);
  await severalSegments(several);
  assert.ok(segmentPaths(several).length >= 4, 'the log was not cut');
  await refuseAll(t, several, SEGMENTS);
});

test('the cases are counted in test/e2e/BAD_INPUT.md', () => {
  assertDocumented(import.meta.url, LOGS, SEGMENTS);
});
