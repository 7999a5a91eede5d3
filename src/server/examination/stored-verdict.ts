// Whether the files contradict a verdict of damage. The kernel's cache may have a good copy of a bad
// sector, so the damaged part is read from the device, as the scrub does.

import { DISK_BLOCK_BYTES } from '../../base/limits.js';
import type { Disk } from '../../host/host.js';
import type { Backend } from '../../storage/backend/backend.js';
import type { WalReplay } from '../../storage/wal/wal-replay.js';
import { WalScrub } from '../../storage/wal/wal-scrub.js';

const PIECE_BYTES = 1_048_576;

/** Calls `done` if every page matches its checksum. Otherwise the backend fails. */
export function rereadDatabase(backend: Backend, done: () => void): void {
  const buffer = new Uint8Array(PIECE_BYTES);
  const read = (position: number): void =>
    backend.scrub(buffer, position, ({ length }) =>
      length === buffer.length ? read(position + length) : done(),
    );
  // At position 0 a scrub may rewrite the meta pages.
  read(DISK_BLOCK_BYTES);
}

/**
 * Release 0.4.0 stored verdicts on the WAL. Its scrub knew where the records end, which a start does not,
 * so the place that `detail` names must have a record now.
 */
export function rereadLog(
  disk: Disk,
  { directory, segments, snapshot, end }: WalReplay,
  detail: string,
  done: (isIntact: boolean) => void,
): void {
  const name = /[0-9a-f]{16}-[0-9a-f]{16}\.wal/.exec(detail)?.[0];
  const position = Number(/ at position (\d+)/.exec(detail)?.[1] ?? 0);
  const named = segments.findIndex((segment) => segment.name === name);
  if (named < 0 || (named === segments.length - 1 && end.positionBytes <= position)) {
    done(false);
    return;
  }
  const needed = segments.slice(segments.findLastIndex(({ index }) => index <= snapshot.index));
  const paths = needed.map((segment) => `${directory}/${segment.name}`);
  const scrub = new WalScrub(disk, () => ({ paths, endBytes: end.positionBytes }));
  const buffer = new Uint8Array(PIECE_BYTES);
  const step = (): void =>
    scrub.step(buffer, (error) => (error || scrub.isDone ? done(error === undefined) : step()));
  step();
}
