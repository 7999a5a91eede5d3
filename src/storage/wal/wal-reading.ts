// What both passes of a replay share: opening a segment, and the errors for one that cannot be read.

import type { Disk, DiskFile } from '../../host/host.js';
import type { SegmentReader } from './wal-reader.js';
import { type SegmentName, type WalError, walError } from './wal-segments.js';

export function withFile<T>(disk: Disk, path: string, read: (file: DiskFile) => T): T {
  const file = disk.open(path, { mode: 'read' });
  try {
    return read(file);
  } finally {
    file.close();
  }
}

/** The refusal that the end of reading a segment means, if any. */
export function badEnd(
  result: 'end' | 'torn' | 'corrupt',
  at: { segment: SegmentName; isLast: boolean; reader: SegmentReader },
): WalError | undefined {
  if (result === 'end' || (result === 'torn' && at.isLast)) return undefined;
  if (result === 'corrupt') return walError('corrupt', at.reader.complaint);
  return walError(
    'corrupt',
    `wal: ${at.segment.name} is corrupt at position ${at.reader.position}, and later ` +
      `segments follow: ${at.reader.complaint}`,
  );
}

export function unreadable(what: string, segment: SegmentName, reader: SegmentReader): WalError {
  return walError(
    'corrupt',
    `wal: ${what} record in file '${segment.name}' at position ${reader.frameAt} cannot be parsed`,
  );
}
