// The files of a WAL directory: their names, which of them a start needs, and how a log is refused.
//
//   0000000000000002-00000000000186a1.wal    segment 2; its first entry has at most index 0x186a1
//   spare.tmp                                the next segment, being filled with zeros
//   <segment>.wal.broken                     copy of a segment from before its torn tail was cut
//
// Names sort as text in the order of their sequence numbers. A start from snapshot S needs the last
// segment whose index is <= S and all after it, without a gap. etcd forgets the gap check behind
// segment 0; here 0 followed by 2 is refused too.
// Source: etcd server/storage/wal/util.go.

import type { Disk } from '../../host/host.js';
import type { Logger } from '../../base/log.js';
import { listContents } from '../volume-entries.js';

/** Why a log is refused. A value: boot prints the message in one line and stops. */
export interface WalError {
  readonly kind: 'wal-error';
  readonly reason: WalErrorReason;
  readonly message: string;
}

export type WalErrorReason =
  /** No segment at all, or none to start from. */
  | 'not-found'
  /** A segment between others is missing. */
  | 'gap'
  /** Bytes that no writer wrote, in a place that was once durable. */
  | 'corrupt'
  /** Records contradict each other. */
  | 'conflict'
  /** Not ours: something else lies where the log should be. */
  | 'foreign';

export function walError(reason: WalErrorReason, message: string): WalError {
  return { kind: 'wal-error', reason, message };
}

export interface SegmentName {
  readonly name: string;
  /** Position of the segment in the log, from 0. */
  readonly sequence: number;
  /** Index of the first entry that may be in it. */
  readonly index: number;
}

const SEGMENT_PATTERN = /^[0-9a-f]{16}-[0-9a-f]{16}\.wal$/;

export function segmentName(sequence: number, index: number): SegmentName {
  return { name: `${hex16(sequence)}-${hex16(index)}.wal`, sequence, index };
}

/** Sixteen hex digits, as etcd names its files. */
export function hex16(value: number): string {
  return value.toString(16).padStart(16, '0');
}

/** Undefined: no segment's name, or numbers beyond 2^53. */
export function parseSegmentName(name: string): SegmentName | undefined {
  if (!SEGMENT_PATTERN.test(name)) return undefined;
  const sequence = Number.parseInt(name.slice(0, 16), 16);
  const index = Number.parseInt(name.slice(17, 33), 16);
  if (!Number.isSafeInteger(sequence) || !Number.isSafeInteger(index)) return undefined;
  return { name, sequence, index };
}

/** All segments in a directory, in order; other files are named in a warning, as etcd does. */
export function listSegments(disk: Disk, directory: string, logger: Logger): SegmentName[] {
  const segments: SegmentName[] = [];
  for (const name of listContents(disk, directory)) {
    const segment = parseSegmentName(name);
    if (segment !== undefined) segments.push(segment);
    else if (!name.endsWith('.tmp')) {
      logger.warn('ignored file in WAL directory', { path: name });
    }
  }
  return segments;
}

/** The segments that hold everything behind snapshot `index`; refused if one is missing. */
export function segmentsFrom(
  segments: readonly SegmentName[],
  index: number,
): readonly SegmentName[] | WalError {
  if (segments.length === 0) return walError('not-found', 'wal: file not found');
  const start = segments.findLastIndex((segment) => segment.index <= index);
  if (start < 0) {
    return walError('not-found', `wal: file not found which matches the snapshot index '${index}'`);
  }
  for (let i = start + 1; i < segments.length; i++) {
    if (segments[i].sequence === segments[i - 1].sequence + 1) continue;
    const missing = segmentNumber(segments[i - 1].sequence + 1);
    return walError(
      'gap',
      `wal: file sequence numbers (starting from ${segments[start].sequence}) ` +
        `do not increase continuously: ${missing} is missing`,
    );
  }
  return segments.slice(start);
}

function segmentNumber(sequence: number): string {
  return `segment ${hex16(sequence)}`;
}

/**
 * How many of the oldest segments are not needed from snapshot `index` on: all but the one before
 * the first whose index is >= it, and later ones (etcd: ReleaseLockTo).
 */
export function releasableCount(segments: readonly SegmentName[], index: number): number {
  const first = segments.findIndex((segment) => segment.index >= index);
  const keep = first < 0 ? segments.length - 1 : first - 1;
  return Math.max(keep, 0);
}
