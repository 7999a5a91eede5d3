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
  S3Client,
  UploadPartCommand,
} from '@aws-sdk/client-s3';
import type { ObjectPage } from '../../object-store.js';
import type { DriverUpload, StoreDriver } from './store-driver.js';

/** S3 accepts 10,000 parts of at least 5 MiB. The margin covers the envelope. */
const PART_BYTES_MIN = 5 * 1_048_576;
const PARTS_MAX = 9000;
const PARALLEL_DELETES = 16;
const CONNECT_TIMEOUT_MS = 10_000;
const IDLE_TIMEOUT_MS = 30_000;
const READ_ATTEMPTS = 3;

interface S3Location {
  readonly bucket: string;
  /** Empty, or ends with a slash. */
  readonly prefix: string;
  readonly endpoint: string | undefined;
  readonly region: string | undefined;
}

export class S3Driver implements StoreDriver {
  private readonly client: S3Client;
  private readonly location: S3Location;

  constructor(location: S3Location) {
    const { env } = process;
    const endpoint = location.endpoint || env.AWS_ENDPOINT_URL_S3 || env.AWS_ENDPOINT_URL;
    this.location = location;
    // The warning is about future SDK releases, and would break the JSON log.
    env.AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED ??= 'true';
    this.client = new S3Client({
      ...(endpoint && { endpoint, forcePathStyle: true }),
      region: location.region || env.AWS_REGION || env.AWS_DEFAULT_REGION || 'us-east-1',
      followRegionRedirects: true,
      // Objects have their own checksums, and many S3-compatible servers reject the SDK's.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
      requestHandler: { connectionTimeout: CONNECT_TIMEOUT_MS, socketTimeout: IDLE_TIMEOUT_MS },
    });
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
    return new S3Upload(this.client, this.address(name), partBytes);
  }

  /** DeleteObjects needs a checksum header on which S3-compatible servers disagree. */
  async remove(names: readonly string[]): Promise<undefined> {
    for (let i = 0; i < names.length; i += PARALLEL_DELETES) {
      const group = names.slice(i, i + PARALLEL_DELETES);
      await Promise.all(
        group.map((name) => this.client.send(new DeleteObjectCommand(this.address(name)))),
      );
    }
  }

  close(): void {
    this.client.destroy();
  }

  private address(name: string): Address {
    return { Bucket: this.location.bucket, Key: this.location.prefix + name };
  }
}

interface Address {
  readonly Bucket: string;
  readonly Key: string;
}

/** An object that takes several writes is uploaded in equal parts, through one buffer. */
class S3Upload implements DriverUpload {
  private readonly client: S3Client;
  private readonly address: Address;
  private readonly partBytes: number;
  private readonly parts: CompletedPart[] = [];
  private buffer: Buffer | undefined;
  private filledBytes = 0;
  private uploadId: string | undefined;

  constructor(client: S3Client, address: Address, partBytes: number) {
    this.client = client;
    this.address = address;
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
    this.uploadId ??= (await client.send(new CreateMultipartUploadCommand(address))).UploadId;
    const part = { UploadId: this.uploadId, PartNumber: this.parts.length + 1, Body: body };
    const { ETag } = await client.send(new UploadPartCommand({ ...address, ...part }));
    this.parts.push({ ETag, PartNumber: part.PartNumber });
    this.filledBytes = 0;
  }

  private async finish(body: Buffer): Promise<undefined> {
    const { client, address } = this;
    if (this.uploadId === undefined) {
      await client.send(new PutObjectCommand({ ...address, Body: body }));
      return;
    }
    await this.sendPart(body);
    const upload = { UploadId: this.uploadId, MultipartUpload: { Parts: this.parts } };
    await client.send(new CompleteMultipartUploadCommand({ ...address, ...upload }));
  }
}
