// Stands in for the S3 driver, on the site's SimBucket.

import type { S3Location } from '../../../../src/host/node/backup/s3-url.js';
import type { StoreDriver } from '../../../../src/host/node/backup/store-driver.js';
import { BackupError, type StoreDone } from '../../../../src/host/object-store.js';
import type { VirtualProcess } from './virtual-process.js';

const LIST_MS = 20;
const PAGE_OBJECTS = 1000;

export function bucketDriver(owner: VirtualProcess, location: S3Location): StoreDriver {
  const { thread, options } = owner;
  const store = options.bucket.connect(thread, options.machineName);
  const root = `${location.bucket}/${location.prefix}`;
  const request = <Result>(send: (done: StoreDone<Result>) => void): Promise<Result> =>
    new Promise((resolve, reject) => {
      thread.disk.assertAlive();
      send((result) =>
        result instanceof BackupError ? reject(sdkError(result)) : resolve(result),
      );
    });
  return {
    // SimBucket's small pages make a listing quadratic.
    list: (prefix, after) =>
      request((done) =>
        thread.timers.after(LIST_MS, () => {
          const objects = [...options.bucket.objects]
            .filter(([name]) => name.startsWith(root + prefix) && name > root + after)
            .map(([name, bytes]) => ({ name: name.slice(root.length), sizeBytes: bytes.length }))
            .sort((a, b) => (a.name < b.name ? -1 : 1));
          done({ objects: objects.slice(0, PAGE_OBJECTS), hasMore: objects.length > PAGE_OBJECTS });
        }),
      ),
    read: (name, offset, length) =>
      request((done) => store.read(root + name, offset, length, done)),
    remove: (names) =>
      request((done) =>
        store.remove(
          names.map((name) => root + name),
          done,
        ),
      ),
    create: (name, expectedBytes) => {
      const upload = store.create(root + name, expectedBytes);
      return {
        write: (chunks, isLast) => request((done) => upload.write(chunks, isLast, done)),
        abort: async () => upload.abort(),
      };
    },
  };
}

function sdkError({ kind, message }: BackupError): Error {
  return Object.assign(new Error(message), kind === 'missing' && { name: 'NoSuchKey' });
}
