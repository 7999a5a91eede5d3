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
import { type ObjectRequests, PartedUpload } from './parted-upload.js';
import { IDLE_TIMEOUT_MS } from './proxy-agent.js';
import { createS3Client } from './s3-client.js';
import type { S3Encryption, S3Location } from './s3-url.js';
import { type DriverUpload, NOT_A_LISTING, type StoreDriver } from './store-driver.js';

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
    // The SDK reads any document as an empty page.
    if ((page.Name ?? page.IsTruncated ?? page.KeyCount ?? page.Contents) === undefined)
      throw new Error(NOT_A_LISTING);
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
    const requests = new S3Requests(this.client, this.address(name), this.location.encryption);
    return new PartedUpload(requests, expectedBytes);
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

interface Address {
  readonly Bucket: string;
  readonly Key: string;
}

class S3Requests implements ObjectRequests {
  private readonly client: S3Client;
  private readonly address: Address;
  private readonly encryption: S3Encryption;
  private readonly parts: CompletedPart[] = [];
  private uploadId: string | undefined;

  constructor(client: S3Client, address: Address, encryption: S3Encryption) {
    this.client = client;
    this.address = address;
    this.encryption = encryption;
  }

  async putWhole(body: Buffer): Promise<void> {
    const content = await withChecksum(body);
    const object = { ...this.address, ...this.encryption };
    await this.client.send(new PutObjectCommand({ ...object, ...content }));
  }

  async putPart(body: Buffer): Promise<void> {
    const content = await withChecksum(body);
    const { client, address } = this;
    const object = { ...address, ...this.encryption };
    this.uploadId ??= (await client.send(new CreateMultipartUploadCommand(object))).UploadId;
    const part = { ...address, UploadId: this.uploadId, PartNumber: this.parts.length + 1 };
    const { ETag } = await client.send(new UploadPartCommand({ ...part, ...content }));
    this.parts.push({ ETag, PartNumber: part.PartNumber });
  }

  async complete(): Promise<void> {
    const upload = { UploadId: this.uploadId, MultipartUpload: { Parts: this.parts } };
    await this.client.send(new CompleteMultipartUploadCommand({ ...this.address, ...upload }));
  }

  async abort(): Promise<void> {
    if (this.uploadId === undefined) return;
    await this.client.send(
      new AbortMultipartUploadCommand({ ...this.address, UploadId: this.uploadId }),
    );
  }
}

/** Object Lock requires a checksum. The SDK's MD5 also works where OpenSSL disables it (FIPS). */
async function withChecksum(body: Buffer): Promise<{ Body: Buffer; ContentMD5: string }> {
  const md5 = new Md5();
  md5.update(body);
  return { Body: body, ContentMD5: Buffer.from(await md5.digest()).toString('base64') };
}
