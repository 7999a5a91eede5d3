// Uploads an object to a cloud target: in one request if it takes one write, and otherwise in equal
// parts, through one buffer.

import type { DriverUpload } from './store-driver.js';

/** S3 accepts 10,000 parts of at least 5 MiB, and Azure more. The margin covers the envelope. */
const PART_BYTES_MIN = 5 * 1_048_576;
const PARTS_MAX = 9000;

/** The requests for one object: `putWhole`, or else `putPart` for each part and then `complete`. */
export interface ObjectRequests {
  putWhole(body: Buffer): Promise<void>;
  putPart(body: Buffer): Promise<void>;
  complete(): Promise<void>;
  abort?(): Promise<void>;
}

export class PartedUpload implements DriverUpload {
  private readonly requests: ObjectRequests;
  private readonly partBytes: number;
  private buffer: Buffer | undefined;
  private filledBytes = 0;
  private hasParts = false;

  constructor(requests: ObjectRequests, expectedBytes: number) {
    this.requests = requests;
    this.partBytes = Math.max(PART_BYTES_MIN, Math.ceil(expectedBytes / PARTS_MAX));
  }

  async write(chunks: readonly Uint8Array[], isLast: boolean): Promise<undefined> {
    if (isLast && this.buffer === undefined) return this.finish(Buffer.concat(chunks));
    this.buffer ??= Buffer.allocUnsafe(this.partBytes);
    for (let rest of chunks) {
      while (rest.length > 0) {
        if (this.filledBytes === this.partBytes) await this.sendPart(this.buffer);
        const piece = rest.subarray(0, this.partBytes - this.filledBytes);
        this.buffer.set(piece, this.filledBytes);
        this.filledBytes += piece.length;
        rest = rest.subarray(piece.length);
      }
    }
    if (isLast) await this.finish(this.buffer.subarray(0, this.filledBytes));
  }

  async abort(): Promise<void> {
    await this.requests.abort?.();
  }

  private async sendPart(body: Buffer): Promise<void> {
    await this.requests.putPart(body);
    this.hasParts = true;
    this.filledBytes = 0;
  }

  private async finish(body: Buffer): Promise<undefined> {
    if (this.hasParts) {
      await this.sendPart(body);
      await this.requests.complete();
    } else await this.requests.putWhole(body);
  }
}
