// Two connections as one: what comes in on either side goes out on the other, unread.
//
// - A side that takes nothing holds up the one that sends: at most a socket's buffer waits here.
// - The end of one direction is passed on behind its last byte, and the other direction goes on.
// - A side that breaks breaks the other one.

import { copyBytes } from '../base/bytes.js';
import type { Connection, ConnectionEvents } from '../host/host.js';

/** The largest read of a Node socket. */
const SCRATCH_BYTES = 262_144;

/** Writes bytes that are valid only during the call. Nearly every write leaves at once, so tunnels share one. */
export class ScratchWriter {
  private scratch = new Uint8Array(SCRATCH_BYTES);

  /** HOT: bench/wide tcp-gateway. Returns what `Connection.write` does. */
  write(sink: Connection, bytes: Uint8Array): boolean {
    if (bytes.length > SCRATCH_BYTES || sink.bufferedBytes() > 0)
      return sink.write([copyBytes(bytes)]);
    this.scratch.set(bytes);
    const hasCapacity = sink.write([this.scratch.subarray(0, bytes.length)]);
    // The sink owns the buffer until the rest has left.
    if (sink.bufferedBytes() > 0) this.scratch = new Uint8Array(SCRATCH_BYTES);
    return hasCapacity;
  }
}

/** `onOver` is called once, when both are closed. */
export function joinConnections(
  one: Connection,
  other: Connection,
  writer: ScratchWriter,
  onOver: () => void,
): void {
  let open = 2;
  const closed = (): void => {
    open -= 1;
    if (open === 0) onOver();
  };
  const there = new Direction(one, other, writer, closed);
  const back = new Direction(other, one, writer, closed);
  there.reverse = back;
  back.reverse = there;
  one.start(there);
  other.start(back);
}

class Direction implements ConnectionEvents {
  private readonly source: Connection;
  private readonly sink: Connection;
  private readonly writer: ScratchWriter;
  private readonly closed: () => void;
  private hasEnded = false;
  reverse: Direction | undefined = undefined;

  constructor(source: Connection, sink: Connection, writer: ScratchWriter, closed: () => void) {
    this.source = source;
    this.sink = sink;
    this.writer = writer;
    this.closed = closed;
  }

  onData(bytes: Uint8Array): void {
    if (!this.writer.write(this.sink, bytes)) this.source.pause();
  }

  onEnd(): void {
    this.hasEnded = true;
    this.sink.end();
  }

  /** Our source has taken what came from the other side. */
  onDrain(): void {
    this.sink.resume();
  }

  onClose(): void {
    // With both ends said, what is written last may still be on its way.
    if (!this.hasEnded || this.reverse?.hasEnded !== true) this.sink.reset();
    this.closed();
  }
}
