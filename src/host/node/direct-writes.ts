// Direct I/O for files with O_DSYNC. Their writes go to the disk anyway, and bypassing the page cache
// saves allocating and writing back its pages, which is most of the CPU time of a large write.
//
// Linux advises against mixing direct and buffered writes, so a file that gets one write which cannot
// be direct stays buffered from then on. The kernel keeps reads coherent with both.

import { constants, openSync, statfsSync } from 'node:fs';
import { DISK_BLOCK_BYTES, WAL_BUFFER_KEPT_BYTES } from '../../base/limits.js';

/** statfs types of ext4 and XFS. Other file systems reject, ignore or emulate O_DIRECT. */
const FILE_SYSTEMS = [0xef53, 0x58465342];

/** Returns a second descriptor for direct I/O, or undefined if there can be none. */
export function openDirect(
  path: string,
  flags: number = constants.O_WRONLY | constants.O_DSYNC,
): number | undefined {
  try {
    if (!FILE_SYSTEMS.includes(statfsSync(path).type)) return undefined;
    return openSync(path, flags | constants.O_DIRECT);
  } catch {
    return undefined;
  }
}

export function isBlockAligned(positionBytes: number, sizeBytes: number): boolean {
  return positionBytes % DISK_BLOCK_BYTES === 0 && sizeBytes % DISK_BLOCK_BYTES === 0;
}

/** Page-aligned memory for the writes in flight. Only the pages that were used are resident. */
export class AlignedBuffers {
  private readonly free: Uint8Array[] = [];

  /** Returns a buffer that starts with a copy of `bytes`. */
  copyOf(bytes: Uint8Array): Uint8Array {
    const buffer = this.take(bytes.length);
    buffer.set(bytes);
    return buffer;
  }

  take(sizeBytes: number): Uint8Array {
    if (sizeBytes > WAL_BUFFER_KEPT_BYTES) return allocate(sizeBytes);
    return this.free.pop() ?? allocate(WAL_BUFFER_KEPT_BYTES);
  }

  release(buffer: Uint8Array): void {
    if (buffer.length === WAL_BUFFER_KEPT_BYTES) this.free.push(buffer);
  }
}

/** V8 maps resizable buffers in whole pages, and takes other buffers from malloc. */
function allocate(sizeBytes: number): Uint8Array {
  const Resizable: new (bytes: number, options: { maxByteLength: number }) => ArrayBuffer =
    ArrayBuffer;
  return new Uint8Array(new Resizable(sizeBytes, { maxByteLength: sizeBytes }), 0, sizeBytes);
}
