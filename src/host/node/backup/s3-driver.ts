// Stores objects in S3. The AWS SDK finds credentials, signs and retries. This file is a separate
// bundle that contains only the parts of the SDK that it uses.

import {
  AbortMultipartUploadCommand,
  type CompletedPart,
  CompleteMultipartUploadCommand,
  CreateMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  ListObjectsV2Command,
  PutObjectCommand,
  type S3Client,
  UploadPartCommand,
} from '@aws-sdk/client-s3';
import { Md5 } from '@smithy/core/checksum';
import type { ObjectPage } from '../../object-store.js';
import { createS3Client, IDLE_TIMEOUT_MS } from './s3-client.js';
import type { S3Encryption, S3Location } from './s3-url.js';
import type { DriverUpload, StoreDriver } from './store-driver.js';

/** S3 accepts 10,000 parts of at least 5 MiB. The margin covers the envelope. */
const PART_BYTES_MIN = 5 * 1_048_576;
const PARTS_MAX = 9000;
const PARALLEL_DELETES = 16;
const READ_ATTEMPTS = 3;

export class S3Driver implements StoreDriver {
  private readonly client: S3Client;
  private readonly location: S3Location;

  constructor(location: S3Location) {
    this.location = location;
    this.client = createS3Client(location);
  }

  async list(prefix: string, after: string): Promise<ObjectPage> {
    const { bucket, prefix: root } = this.location;
    const range = {
      Bucket: bucket,
      Prefix: root + prefix,
      StartAfter: after ? root + after : undefined,
    };
    let page = await this.client.send(new ListObjectsV2Command(range));
    // A versioned bucket returns empty pages while it skips delete markers.
    while (page.IsTruncated && !page.Contents?.length) {
      const next = { ...range, ContinuationToken: page.NextContinuationToken };
      page = await this.client.send(new ListObjectsV2Command(next));
    }
    requireSorted([range.StartAfter ?? '', ...(page.Contents ?? []).map(({ Key = '' }) => Key)]);
    const objects = (page.Contents ?? []).map(({ Key = '', Size = 0 }) => ({
      name: Key.slice(root.length),
      sizeBytes: Size,
    }));
    return { objects, hasMore: page.IsTruncated === true };
  }

  async read(name: string, offset: number, length: number): Promise<Uint8Array> {
    const request = { ...this.address(name), Range: `bytes=${offset}-${offset + length - 1}` };
    // The SDK's retries and timeouts end with the response headers.
    for (let attempt = 1; ; attempt++) {
      const abortSignal = AbortSignal.timeout(4 * IDLE_TIMEOUT_MS * attempt);
      const { Body } = await this.client.send(new GetObjectCommand(request), { abortSignal });
      try {
        return (await Body?.transformToByteArray()) ?? new Uint8Array(0);
      } catch (error) {
        if (attempt === READ_ATTEMPTS) throw error;
      }
    }
  }

  create(name: string, expectedBytes: number): DriverUpload {
    const partBytes = Math.max(PART_BYTES_MIN, Math.ceil(expectedBytes / PARTS_MAX));
    return new S3Upload(this.client, this.address(name), this.location.encryption, partBytes);
  }

  /** Not DeleteObjects, which needs a checksum header on which S3-compatible servers disagree. */
  async remove(names: readonly string[]): Promise<undefined> {
    for (let i = 0; i < names.length; i += PARALLEL_DELETES) {
      const group = names.slice(i, i + PARALLEL_DELETES);
      await Promise.all(group.map((name) => this.removeOne(name)));
    }
  }

  close(): void {
    this.client.destroy();
  }

  private async removeOne(name: string): Promise<void> {
    await this.client.send(new DeleteObjectCommand(this.address(name))).catch((error: Error) => {
      // Some S3-compatible servers report a missing key, which Amazon S3 does not.
      if (error.name === 'NoSuchKey') return;
      error.message = `${name}: ${error.message || error.name}`;
      throw error;
    });
  }

  private address(name: string): Address {
    return { Bucket: this.location.bucket, Key: this.location.prefix + name };
  }
}

/** The end of a timeline is found by listing after a name, so another order would hide objects. */
function requireSorted(keys: readonly string[]): void {
  keys.reduce((previous, key) => {
    if (Buffer.compare(Buffer.from(previous), Buffer.from(key)) < 0) return key;
    const order = `${JSON.stringify(key)} after ${JSON.stringify(previous)}`;
    throw new Error(`the server listed ${order}; use a bucket that lists objects in name order`);
  });
}

/** Object Lock requires a checksum. The SDK's MD5 also works where OpenSSL disables it (FIPS). */
async function withChecksum(body: Buffer): Promise<{ Body: Buffer; ContentMD5: string }> {
  const md5 = new Md5();
  md5.update(body);
  return { Body: body, ContentMD5: Buffer.from(await md5.digest()).toString('base64') };
}

interface Address {
  readonly Bucket: string;
  readonly Key: string;
}

/** An object that takes several writes is uploaded in equal parts, through one buffer. */
class S3Upload implements DriverUpload {
  private readonly client: S3Client;
  private readonly address: Address;
  private readonly encryption: S3Encryption;
  private readonly partBytes: number;
  private readonly parts: CompletedPart[] = [];
  private buffer: Buffer | undefined;
  private filledBytes = 0;
  private uploadId: string | undefined;

  constructor(client: S3Client, address: Address, encryption: S3Encryption, partBytes: number) {
    this.client = client;
    this.address = address;
    this.encryption = encryption;
    this.partBytes = partBytes;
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
    if (this.uploadId === undefined) return;
    await this.client.send(
      new AbortMultipartUploadCommand({ ...this.address, UploadId: this.uploadId }),
    );
  }

  private async sendPart(body: Buffer): Promise<void> {
    const { client, address } = this;
    const object = { ...address, ...this.encryption };
    this.uploadId ??= (await client.send(new CreateMultipartUploadCommand(object))).UploadId;
    const part = { UploadId: this.uploadId, PartNumber: this.parts.length + 1 };
    const content = await withChecksum(body);
    const { ETag } = await client.send(new UploadPartCommand({ ...address, ...part, ...content }));
    this.parts.push({ ETag, PartNumber: part.PartNumber });
    this.filledBytes = 0;
  }

  private async finish(body: Buffer): Promise<undefined> {
    const { client, address } = this;
    if (this.uploadId === undefined) {
      const content = await withChecksum(body);
      await client.send(new PutObjectCommand({ ...address, ...this.encryption, ...content }));
      return;
    }
    await this.sendPart(body);
    const upload = { UploadId: this.uploadId, MultipartUpload: { Parts: this.parts } };
    await client.send(new CompleteMultipartUploadCommand({ ...address, ...upload }));
  }
}
