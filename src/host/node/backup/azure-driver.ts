// Stores objects as block blobs in Azure Blob Storage. The Azure SDK signs and retries. This file is a
// separate bundle, so that the SDK loads only for this target.

import { createHash } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { buffer } from 'node:stream/consumers';
import type { BlockBlobClient } from '@azure/storage-blob';
import type { ObjectPage, Validity } from '../../object-store.js';
import { wallMs } from '../real-timers.js';
import { AzureClient } from './azure-client.js';
import { type AzureError, diagnoseAzure } from './azure-errors.js';
import { firstPageAfter } from './azure-listing.js';
import type { AzureSecret } from './azure-secret.js';
import type { AzureLocation } from './azure-url.js';
import { type ObjectRequests, PartedUpload } from './parted-upload.js';
import type { Diagnosis, DriverUpload, StoreDriver } from './store-driver.js';

/** The SDK parses a page without a pause. Azure's default is 5,000. */
const PAGE_BLOBS = 1000;
const PARALLEL_DELETES = 16;
const READ_ATTEMPTS = 3;

export class AzureDriver implements StoreDriver {
  private readonly client: AzureClient;
  private readonly root: string;
  private readonly token: Validity | undefined;
  private readonly closing = new AbortController();
  private readonly options = { abortSignal: this.closing.signal };

  constructor(location: AzureLocation, secret: AzureSecret | undefined) {
    this.client = new AzureClient(location, secret, process.env);
    this.token = secret?.kind === 'sas' ? secret.validity : undefined;
    this.root = location.prefix;
    setMaxListeners(0, this.closing.signal);
  }

  async list(prefix: string, after: string): Promise<ObjectPage> {
    const { root } = this;
    const startFrom = after && root + after;
    const blobs = this.client.container.listBlobsFlat({
      ...this.options,
      prefix: root + prefix,
      ...(startFrom && { startFrom }),
      includeMetadata: true,
    });
    const page = await firstPageAfter(blobs.byPage({ maxPageSize: PAGE_BLOBS }), startFrom);
    const objects = page.objects.map((each) => ({ ...each, name: each.name.slice(root.length) }));
    return { ...page, objects };
  }

  async read(name: string, offset: number, length: number): Promise<Uint8Array> {
    // The SDK's retries end with the response headers.
    for (let attempt = 1; ; attempt++) {
      const { readableStreamBody: body } = await this.blob(name).download(offset, length, {
        ...this.options,
      });
      try {
        return body === undefined ? new Uint8Array(0) : await buffer(body);
      } catch (cause) {
        if (attempt === READ_ATTEMPTS) throw new Error('the download broke off', { cause });
      }
    }
  }

  create(name: string, expectedBytes: number): DriverUpload {
    return new PartedUpload(new BlobRequests(this.blob(name), this.options), expectedBytes);
  }

  async remove(names: readonly string[]): Promise<undefined> {
    for (let i = 0; i < names.length; i += PARALLEL_DELETES) {
      const group = names.slice(i, i + PARALLEL_DELETES);
      await Promise.all(group.map((name) => this.removeOne(name)));
    }
  }

  diagnose(error: AzureError): Diagnosis {
    return diagnoseAzure(error, this.token, wallMs());
  }

  close(): void {
    this.closing.abort();
    this.client.close();
  }

  private async removeOne(name: string): Promise<void> {
    await this.blob(name)
      .deleteIfExists(this.options)
      .catch((error: Error) => {
        error.message = `${name}: ${error.message}`;
        throw error;
      });
  }

  private blob(name: string): BlockBlobClient {
    return this.client.container.getBlockBlobClient(this.root + name);
  }
}

/** There is no request to abort an upload: Azure discards uncommitted blocks after a week. */
class BlobRequests implements ObjectRequests {
  private readonly blob: BlockBlobClient;
  private readonly options: { readonly abortSignal: AbortSignal };
  private readonly blockIds: string[] = [];

  constructor(blob: BlockBlobClient, options: BlobRequests['options']) {
    this.blob = blob;
    this.options = options;
  }

  async putWhole(body: Buffer): Promise<void> {
    const md5 = md5Of(body);
    const options = { ...this.options, ...(md5 && { blobHTTPHeaders: { blobContentMD5: md5 } }) };
    await this.blob.upload(body, body.length, options);
  }

  async putPart(body: Buffer): Promise<void> {
    const md5 = md5Of(body);
    // The IDs of a blob's blocks must have equal lengths.
    const id = btoa(String(this.blockIds.length).padStart(6, '0'));
    const options = { ...this.options, ...(md5 && { transactionalContentMD5: md5 }) };
    await this.blob.stageBlock(id, body, body.length, options);
    this.blockIds.push(id);
  }

  async complete(): Promise<void> {
    await this.blob.commitBlockList(this.blockIds, { ...this.options });
  }
}

/** Undefined where OpenSSL disables MD5 (FIPS). The archive has checksums of its own. */
function md5Of(body: Buffer): Buffer | undefined {
  try {
    return createHash('md5').update(body).digest();
  } catch {
    return undefined;
  }
}
