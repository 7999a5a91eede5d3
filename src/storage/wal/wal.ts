// The door to the write-ahead log: creates one, or opens one that was replayed. At boot, and at
// once.
//
// Creating: everything is made in `<directory>.tmp` and renamed, so that a log exists wholly or not
// at all. An existing directory may be a mount point or a symbolic link, so it is kept: the log is
// made in a subdirectory and its one segment is moved up. etcd deletes whatever is in the
// directory; here it must be empty (datadir.ts checks).
// Opening: this is where a torn tail is cut (a copy stays as
// `<segment>.broken`), and stray bytes behind the end are wiped, so that only zeros follow the last
// record. Go reads on where we stop and the other way round: the segment keeps its full size, zeros
// behind its records.
// Source: etcd server/storage/wal/wal.go (Create, openAtIndex, ReadAll), repair.go.

import { assert } from '../../base/assert.js';
import { WAL_FILL_BYTES } from '../../base/limits.js';
import { type Disk, DiskError, type DiskFile } from '../../host/host.js';
import { encodeMetadata } from '../../wire/gen/etcdserverpb.js';
import { newHardState } from '../../wire/gen/raftpb.js';
import { Wal, type WalOptions } from './wal-log.js';
import { WalIndex } from './wal-index.js';
import { isFreeForWal, makeNameDurable, parentOf, WAL_STAGING_NAME } from '../datadir.js';
import { PURGE_NAME } from './wal-purge.js';
import { RecordEncoder, SECTOR_BYTES } from './wal-record.js';
import { cutTornTail } from './wal-repair.js';
import type { WalReplay } from './wal-replay.js';
import { segmentName } from './wal-segments.js';

export { Wal, type WalOptions } from './wal-log.js';

export interface WalIdentity {
  readonly nodeId: bigint;
  readonly clusterId: bigint;
}

/** A new log: chain 0, metadata, and a snapshot record of index 0. */
export function createWal(options: WalOptions, identity: WalIdentity): Wal {
  const { directory, disk, segmentBytes, durableWrites } = options;
  assert(segmentBytes % SECTOR_BYTES === 0, 'segments are whole sectors');
  const metadata = encodeMetadata({ nodeId: identity.nodeId, clusterId: identity.clusterId });
  const encoder = new RecordEncoder({ crc: 0, capacityBytes: SECTOR_BYTES });
  encoder.crcHead();
  encoder.metadata(metadata);
  encoder.snapshot({ index: 0, term: 0, confState: undefined });

  const segment = segmentName(0, 0);
  const temporary = stageWal(disk, directory);
  const path = `${temporary}/${segment.name}`;
  const file = disk.open(path, { mode: 'create-new', dsync: durableWrites });
  file.truncateNow(segmentBytes);
  const filledTo = Math.min(WAL_FILL_BYTES, segmentBytes);
  const first = new Uint8Array(filledTo);
  first.set(encoder.bytes.subarray(0, encoder.end));
  file.writeNow(first, 0);
  file.syncNow();
  file.close();
  // The rename makes the directory's name durable, not the names in it.
  disk.syncDirectoryNow(temporary);
  publishWal(disk, temporary, directory);

  const published = disk.open(`${directory}/${segment.name}`, {
    mode: 'read-write',
    dsync: durableWrites,
  });
  return new Wal(options, {
    segments: [segment],
    file: published,
    positionBytes: encoder.end,
    filledTo,
    crc: encoder.crc,
    metadata,
    hardState: newHardState(),
    lastIndex: 0,
    index: new WalIndex(),
  });
}

/** Creates an empty directory from which `publishWal` can move a log to `directory` atomically. */
export function stageWal(disk: Disk, directory: string): string {
  const exists = disk.stat(directory) !== undefined;
  const temporary = exists ? `${directory}/${WAL_STAGING_NAME}` : `${directory}.tmp`;
  disk.removeTreeNow(temporary);
  disk.makeDirectory(temporary);
  return temporary;
}

/** Moves a closed, durable log of one segment into place. */
export function publishWal(disk: Disk, temporary: string, directory: string): void {
  if (disk.stat(directory) !== undefined) {
    if (!isFreeForWal(disk, directory))
      throw new DiskError('ENOTEMPTY', 'create WAL in', directory);
    assert(disk.list(temporary).length === 1, 'a new log has one segment');
    const { name } = segmentName(0, 0);
    disk.renameNow(`${temporary}/${name}`, `${directory}/${name}`);
    disk.syncDirectoryNow(directory);
    disk.removeTreeNow(temporary);
    makeNameDurable(disk, directory);
    return;
  }
  disk.renameNow(temporary, directory);
  disk.syncDirectoryNow(parentOf(directory));
}

/** The log that was replayed, ready for appending behind its last good record. */
export function openWal(options: WalOptions, replay: WalReplay): Wal {
  const { directory, disk, segmentBytes, durableWrites, logger } = options;
  assert(directory === replay.directory, 'the log was replayed elsewhere');
  assert(segmentBytes % SECTOR_BYTES === 0, 'segments are whole sectors');
  const { end, segments } = replay;
  const segment = segments[segments.length - 1];
  const path = `${directory}/${segment.name}`;
  if (end.torn) {
    logger.info('repairing', { path });
    cutTornTail(disk, path, end.positionBytes);
    logger.info('repaired', { path, error: 'unexpected EOF' });
    logger.info('repaired WAL', { error: 'unexpected EOF' });
  }
  removeLeftovers(disk, directory);
  const file = disk.open(path, { mode: 'read-write', dsync: durableWrites });
  sizeTail(file, { positionBytes: end.positionBytes, dirty: end.dirty, segmentBytes });
  disk.syncDirectoryNow(directory);
  return new Wal(options, {
    segments,
    file,
    positionBytes: end.positionBytes,
    filledTo: 0,
    crc: end.crc,
    metadata: replay.metadata,
    hardState: replay.hardState,
    lastIndex: replay.lastIndex,
    index: replay.index,
  });
}

/**
 * All that was read is durable behind this, as it is behind `openWal`: for who relies on the last
 * records before that. A killed process may have left them in the page cache alone.
 */
export function makeReplayedDurable(disk: Disk, { directory, segments }: WalReplay): void {
  const file = disk.open(`${directory}/${segments[segments.length - 1].name}`, {
    mode: 'read-write',
  });
  file.syncNow();
  file.close();
  disk.syncDirectoryNow(directory);
}

/**
 * Zeros, and nothing else, from `positionBytes` to the end of a segment of full size. All that was
 * read is made durable: a killed process may have left records, and the segment's name, in the page
 * cache alone, and later writes (O_DSYNC) sync nothing but themselves.
 */
function sizeTail(
  file: DiskFile,
  options: { positionBytes: number; dirty: boolean; segmentBytes: number },
): void {
  const { positionBytes, dirty, segmentBytes } = options;
  const sizeBytes = Math.max(segmentBytes, positionBytes);
  if (dirty) file.truncateNow(positionBytes);
  if (dirty || file.sizeBytes() < sizeBytes) file.truncateNow(sizeBytes);
  file.syncNow();
}

/** Half removed segments. The spare of an earlier run stays: it is filled again and used. */
function removeLeftovers(disk: Disk, directory: string): void {
  const path = `${directory}/${PURGE_NAME}`;
  if (disk.stat(path) !== undefined) disk.removeNow(path);
}
