// Reads a dialed socket into one buffer. Node otherwise allocates a buffer for each read or TLS record,
// and V8 counts those towards a full collection. Node offers this only for the side that dials.

import type { OnReadOpts, Socket } from 'node:net';

const BUFFER_BYTES = 262_144;

/** Plain sockets share it, because the read of one never starts within the event of another. */
const plainBuffer = Buffer.allocUnsafeSlow(BUFFER_BYTES);

/** The socket still emits 'data', but the bytes are valid only during the event. */
export function reusedReads(socketOf: () => Socket, isPlain: boolean): OnReadOpts | undefined {
  if (process.versions.bun !== undefined || process.versions.deno !== undefined) return undefined;
  const buffer = isPlain ? plainBuffer : Buffer.allocUnsafeSlow(BUFFER_BYTES);
  const callback = (sizeBytes: number): boolean => {
    const socket = socketOf();
    const bytes = buffer.subarray(0, sizeBytes);
    // After a pause, TLS still delivers the records that it has read.
    if (socket.readableFlowing && socket.readableLength === 0) socket.emit('data', bytes);
    else socket.push(Buffer.from(bytes));
    return true;
  };
  return { buffer, callback };
}

/** Returns bytes from a 'data' event that stay valid. */
export function retained(bytes: Uint8Array): Uint8Array {
  return bytes.buffer.byteLength === BUFFER_BYTES ? Buffer.from(bytes) : bytes;
}
