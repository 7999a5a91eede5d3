// Stores objects as files. Every call is asynchronous, so a hung mount does not stop the event loop.

import { randomUUID } from 'node:crypto';
import {
  constants,
  type FileHandle,
  mkdir,
  open,
  readdir,
  rename,
  rm,
  rmdir,
  stat,
} from 'node:fs/promises';
import { dirname, join, posix } from 'node:path';
import type { ObjectPage, StoredObject } from '../../object-store.js';
import type { DriverUpload, StoreDriver } from './store-driver.js';

const PAGE_OBJECTS = 1000;
const PARTIAL = 'partial';
const ABANDONED_AFTER_MS = 3_600_000;
/** Limits dirty pages, whose write-back would delay the WAL on a shared disk. */
const SYNC_BYTES = 16 * 1_048_576;

export class FileDriver implements StoreDriver {
  /** A call that hangs keeps a thread of the pool, which the WAL needs too. */
  readonly callsMax = 2;
  private readonly root: string;

  constructor(root: string) {
    this.root = root;
  }

  async list(prefix: string, after: string): Promise<ObjectPage> {
    const objects: StoredObject[] = [];
    for await (const object of this.walk(prefix, after)) {
      if (objects.length === PAGE_OBJECTS) return { objects, hasMore: true };
      objects.push(object);
    }
    return { objects, hasMore: false };
  }

  async read(name: string, offset: number, length: number): Promise<Uint8Array> {
    const file = await open(join(this.root, name));
    try {
      const { buffer, bytesRead } = await file.read(new Uint8Array(length), 0, length, offset);
      return buffer.subarray(0, bytesRead);
    } finally {
      await file.close();
    }
  }

  create(name: string): DriverUpload {
    const partial = join(this.root, PARTIAL, randomUUID());
    const path = join(this.root, name);
    let writtenBytes = 0;
    let syncedBytes = 0;
    return {
      write: async (chunks, isLast) => {
        if (writtenBytes === 0) await this.preparePartials();
        // Opened for each write, so that a killed embedded member leaks no descriptor.
        const flags = writtenBytes === 0 ? 'wx' : constants.O_WRONLY | constants.O_APPEND;
        const file = await open(partial, flags, 0o600);
        try {
          writtenBytes += await writeAll(file, chunks);
          if (isLast || writtenBytes - syncedBytes >= SYNC_BYTES) {
            await file.datasync();
            syncedBytes = writtenBytes;
          }
        } finally {
          await file.close();
        }
        if (!isLast) return;
        await makeDirectory(dirname(path));
        await rename(partial, path);
        await syncDirectory(dirname(path));
      },
      abort: () => rm(partial, { force: true }),
    };
  }

  async remove(names: readonly string[]): Promise<undefined> {
    for (const name of names) await rm(join(this.root, name), { force: true });
    for (let folder of new Set(names.map(posix.dirname))) {
      for (; folder.includes('/'); folder = posix.dirname(folder)) {
        // This fails unless the directory is empty.
        await rmdir(join(this.root, folder)).catch(() => undefined);
      }
    }
  }

  private async *walk(prefix: string, after: string): AsyncGenerator<StoredObject> {
    const entries = await readdir(join(this.root, prefix), { withFileTypes: true }).catch(
      ifMissing,
    );
    const names = (entries ?? [])
      .map((entry) => `${prefix}${entry.name}${entry.isDirectory() ? '/' : ''}`)
      .filter((name) => name > after || (name.endsWith('/') && after.startsWith(name)));
    for (const name of names.sort()) {
      if (name.endsWith('/')) yield* this.walk(name, after);
      else {
        const found = await stat(join(this.root, name)).catch(ifMissing);
        if (found !== undefined) yield { name, sizeBytes: found.size };
      }
    }
  }

  /** Also deletes the uploads that crashed members have left. */
  private async preparePartials(): Promise<void> {
    const folder = join(this.root, PARTIAL);
    const names = await readdir(folder).catch(ifMissing);
    if (names === undefined) return makeDirectory(folder);
    for (const name of names.filter((each) => /^[\da-f-]{36}$/.test(each))) {
      const found = await stat(join(folder, name)).catch(ifMissing);
      if (found !== undefined && Date.now() - found.mtimeMs > ABANDONED_AFTER_MS) {
        await rm(join(folder, name), { force: true });
      }
    }
  }
}

function ifMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
}

async function writeAll(file: FileHandle, chunks: readonly Uint8Array[]): Promise<number> {
  const sizeBytes = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
  const { bytesWritten } = await file.writev(chunks);
  // A full disk first causes a short write. The next write reports the error.
  if (bytesWritten < sizeBytes) await file.writeFile(Buffer.concat(chunks).subarray(bytesWritten));
  return sizeBytes;
}

/** Node's `recursive` option reports EROFS and other errors as ENOENT. */
async function makeDirectory(path: string, hasParent = false): Promise<void> {
  try {
    await mkdir(path, 0o700);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' && !hasParent && path !== dirname(path)) {
      await makeDirectory(dirname(path));
      return makeDirectory(path, true);
    }
    if ((await stat(path).catch(() => undefined))?.isDirectory()) return;
    throw error;
  }
  await syncDirectory(dirname(path));
}

async function syncDirectory(path: string): Promise<void> {
  if (process.platform === 'win32') return;
  const directory = await open(path);
  try {
    await directory.sync();
  } catch (error) {
    // Some network file systems cannot sync a directory.
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'EINVAL' && code !== 'ENOTSUP') throw error;
  } finally {
    await directory.close();
  }
}
