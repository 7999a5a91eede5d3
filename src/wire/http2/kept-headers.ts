// The headers of open requests: they stay as long as their streams, and may be large.
//
// One connection keeps so much at most. All of a server share a bound, too, or a client would open
// more connections: above it, who keeps little still gets its streams.

import { HTTP2_HEADERS_KEPT_BYTES_MAX, HTTP2_HEADERS_KEPT_SHARE_BYTES } from '../../base/limits.js';

/** On all connections of a server. */
export interface HeadersTotal {
  bytes: number;
  readonly bytesMax: number;
}

export class KeptHeaders {
  private readonly total: HeadersTotal | undefined;
  private bytes = 0;

  constructor(total: HeadersTotal | undefined) {
    this.total = total;
  }

  hasRoom(moreBytes: number): boolean {
    const bytes = this.bytes + moreBytes;
    if (this.total === undefined || this.total.bytes + moreBytes <= this.total.bytesMax) {
      return bytes <= Math.max(HTTP2_HEADERS_KEPT_BYTES_MAX, (this.total?.bytesMax ?? 0) / 2);
    }
    return bytes <= HTTP2_HEADERS_KEPT_SHARE_BYTES;
  }

  /** So many more (or less) are kept. */
  count(bytes: number): void {
    this.bytes += bytes;
    if (this.total !== undefined) this.total.bytes += bytes;
  }
}
