// Turns the HEADERS and CONTINUATION frames of one connection into header lists.
//
// Every block is decoded, even for a stream that will be refused, because the HPACK table is shared
// by the whole connection. For the same reason a block that cannot be decoded is a connection error.
// Source: RFC 9113 §4.3, §6.2, §6.10.

import { HTTP2_HEADER_LIST_BYTES_MAX } from '../../base/limits.js';
import type { HeaderList } from '../headers.js';
import { BlockAssembly } from './assembly.js';
import { dependsOnItself, ErrorCode, FrameFlag } from './frames.js';
import { HpackDecoder, HpackError } from './hpack.js';

const PRIORITY_BYTES = 5;

export interface HeaderBlockSink {
  readonly isStrict: boolean;
  onHeaderBlock(streamId: number, headers: HeaderList, endsStream: boolean): void;
  /** Counts a frame that makes no progress. Returns false if that ended the connection. */
  countIdleFrame(): boolean;
  /** Ends the connection. */
  fail(code: number, debug: string): void;
}

export class HeaderBlockReader {
  private readonly sink: HeaderBlockSink;
  private readonly decoder = new HpackDecoder({ listBytesMax: HTTP2_HEADER_LIST_BYTES_MAX });
  private readonly assembly = new BlockAssembly();

  constructor(sink: HeaderBlockSink) {
    this.sink = sink;
  }

  /** While a block is open, CONTINUATION is the only legal frame. */
  isOpen(): boolean {
    return this.assembly.isOpen();
  }

  onHeaders(flags: number, streamId: number, bytes: Uint8Array, start: number, end: number): void {
    let from = start;
    let to = end;
    if ((flags & FrameFlag.padded) !== 0) {
      to -= from < end ? (bytes[from] as number) : 0;
      from++;
    }
    const hasPriority = (flags & FrameFlag.priority) !== 0;
    if (hasPriority) from += PRIORITY_BYTES;
    const endsStream = (flags & FrameFlag.endStream) !== 0;
    if (streamId === 0) {
      this.sink.fail(ErrorCode.protocolError, 'HEADERS frame with stream ID 0');
    } else if (from > to) {
      this.sink.fail(ErrorCode.protocolError, 'padding too large');
    } else if (
      hasPriority &&
      this.sink.isStrict &&
      dependsOnItself(streamId, bytes, from - PRIORITY_BYTES)
    ) {
      this.sink.fail(ErrorCode.protocolError, 'stream depends on itself');
    } else if ((flags & FrameFlag.endHeaders) !== 0) {
      this.decode(streamId, endsStream, bytes, from, to);
    } else {
      this.assembly.open(streamId, endsStream);
      this.append(bytes, from, to);
    }
  }

  onContinuation(
    flags: number,
    streamId: number,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    if (this.assembly.streamId !== streamId) {
      this.sink.fail(ErrorCode.protocolError, 'unexpected CONTINUATION');
      return;
    }
    if (start === end && !this.sink.countIdleFrame()) return;
    if (!this.append(bytes, start, end) || (flags & FrameFlag.endHeaders) === 0) return;
    const block = this.assembly.close();
    this.decode(streamId, this.assembly.endsStream, block, 0, block.length);
  }

  private append(bytes: Uint8Array, start: number, end: number): boolean {
    if (this.assembly.add(bytes, start, end)) return true;
    this.sink.fail(ErrorCode.protocolError, 'header block too large');
    return false;
  }

  private decode(
    streamId: number,
    endsStream: boolean,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    let headers: HeaderList;
    try {
      headers = this.decoder.decode(bytes, start, end);
    } catch (error) {
      if (!(error instanceof HpackError)) throw error;
      this.sink.fail(ErrorCode.compressionError, error.message);
      return;
    }
    this.sink.onHeaderBlock(streamId, headers, endsStream);
  }
}
