// Adapts a promise-based storage driver to the callbacks of ObjectStore, and loads it on first use.

import { READ_ONLY_ADVICE } from '../../../base/system-words.js';
import {
  BackupError,
  type ObjectPage,
  type ObjectStore,
  type StoreDone,
} from '../../object-store.js';

/** Another kind of server has responded, as on a wrong port. */
export const NOT_A_LISTING = 'the response is not a listing; check the endpoint and its port';

export interface DriverUpload {
  write(chunks: readonly Uint8Array[], isLast: boolean): Promise<undefined>;
  abort(): Promise<void>;
}

export interface StoreDriver {
  list(prefix: string, after: string): Promise<ObjectPage>;
  read(name: string, offset: number, length: number): Promise<Uint8Array>;
  create(name: string, expectedBytes: number): DriverUpload;
  remove(names: readonly string[]): Promise<undefined>;
  /** Replaces the interpretation of system errors and of S3's errors. */
  diagnose?(error: DriverError): Diagnosis;
  close?(): void;
  /** Further calls wait until one of these has ended. */
  readonly callsMax?: number;
}

export type Enter = (run: () => void) => void;

export interface Diagnosis {
  readonly cause: string;
  readonly kind: BackupError['kind'];
}

export interface DriverError extends NodeJS.ErrnoException {
  /** Set by the AWS SDK. */
  readonly $metadata?: { readonly httpStatusCode?: number };
}

function diagnose(error: DriverError): Diagnosis {
  return { cause: causeOf(error), kind: kindOf(error) };
}

function causeOf({ message, code, $metadata }: DriverError): string {
  if (code === 'EROFS') return `${message}; ${READ_ONLY_ADVICE}`;
  const status = $metadata?.httpStatusCode;
  return `${message.split('\n')[0] || code}${status === undefined ? '' : ` (HTTP ${status})`}`;
}

/** S3 also returns these with status 403, but no permission would cure them. */
const NOT_PERMISSIONS = ['InvalidAccessKeyId', 'RequestTimeTooSkewed', 'SignatureDoesNotMatch'];

function kindOf({ name, code, $metadata }: DriverError): BackupError['kind'] {
  if (code === 'ENOENT' || name === 'NoSuchKey') return 'missing';
  if (code === 'EACCES' || code === 'EPERM') return 'denied';
  if (code === 'EIO' || name === 'InvalidObjectState') return 'offline';
  return $metadata?.httpStatusCode === 403 && !NOT_PERMISSIONS.includes(name) ? 'denied' : 'other';
}

export function storeOf(url: string, load: () => Promise<StoreDriver>, enter: Enter): ObjectStore {
  let loading: Promise<StoreDriver> | undefined;
  let running = 0;
  const waiting: (() => void)[] = [];

  async function limited<Result>(
    driver: StoreDriver,
    work: (driver: StoreDriver) => Promise<Result>,
  ): Promise<Result> {
    if (running === driver.callsMax) await new Promise<void>((resume) => waiting.push(resume));
    else running++;
    try {
      return await work(driver);
    } finally {
      const next = waiting.shift();
      if (next === undefined) running--;
      else next();
    }
  }

  async function call<Result>(
    action: string,
    done: StoreDone<Result>,
    work: (driver: StoreDriver) => Promise<Result>,
  ): Promise<void> {
    loading ??= load();
    let driver: StoreDriver | undefined;
    let result: Result | BackupError;
    try {
      driver = await loading;
      result = await limited(driver, work);
    } catch (thrown) {
      const error = thrown as DriverError;
      const { cause, kind } = driver?.diagnose?.(error) ?? diagnose(error);
      result = new BackupError(`cannot ${action} at ${url}: ${cause}`, kind);
    }
    enter(() => done(result));
  }

  return {
    list: (prefix, after, done) =>
      call(`list ${prefix}`, done, (driver) => driver.list(prefix, after)),
    read: (name, offset, length, done) =>
      call(`read ${name}`, done, (driver) => driver.read(name, offset, length)),
    remove: (names, done) => call('delete expired objects', done, (driver) => driver.remove(names)),
    create(name, expectedBytes) {
      let upload: DriverUpload | undefined;
      let writing = Promise.resolve();
      const discard = async (): Promise<void> => upload?.abort().catch(() => undefined);
      return {
        write(chunks, isLast, done) {
          writing = call(`write ${name}`, done, (driver) => {
            upload ??= driver.create(name, expectedBytes);
            return upload.write(chunks, isLast).catch(async (error: unknown) => {
              await discard();
              throw error;
            });
          });
        },
        abort: () => void writing.then(discard),
      };
    },
    close: () => void loading?.then((driver) => driver.close?.()).catch(() => undefined),
  };
}
