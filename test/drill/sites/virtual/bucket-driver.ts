// Stands in for the S3 driver, on the site's SimBucket.

import type { S3Location } from '../../../../src/host/node/backup/s3-url.js';
import type { StoreDriver } from '../../../../src/host/node/backup/store-driver.js';
import { BackupError, type StoreDone } from '../../../../src/host/object-store.js';
import type { VirtualProcess } from './virtual-process.js';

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
    list: (prefix, after) =>
      request((done) =>
        store.list(root + prefix, root + after, (page) => {
          if (page instanceof BackupError) return done(page);
          const objects = page.objects.map((one) => ({
            ...one,
            name: one.name.slice(root.length),
          }));
          done({ ...page, objects });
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
