// The parts of node:fs and node:fs/promises that the programs call directly, on the virtual drive.

import { constants } from 'node:fs';
import { getSystemErrorMap } from 'node:util';
import { DiskError, type DiskFile } from '../../../../src/host/host.js';
import type { VirtualProcess } from './virtual-process.js';

type Running = () => VirtualProcess;

const REASONS = new Map(getSystemErrorMap().values());

export function fsOf(running: Running) {
  const statSync = (path: string, options?: { throwIfNoEntry?: boolean }) => {
    const stats = statsOf(running(), path);
    if (stats !== undefined || options?.throwIfNoEntry === false) return stats;
    throw systemError('ENOENT', 'stat', path);
  };
  return {
    constants,
    statSync,
    // The standard streams are not on the drive.
    fstatSync: () => ({ dev: -1, ino: -1 }),
    existsSync: (path: string) => statsOf(running(), path) !== undefined,
    readdirSync: (path: string) => asNode(() => running().disk.list(path)),
    realpathSync: (path: string) => statSync(path) && running().options.volume.resolve(path),
    readFileSync: (path: string, encoding?: BufferEncoding) => {
      const bytes = asNode(() => readWhole(running().disk.open(path, { mode: 'read' })));
      return encoding === undefined ? bytes : bytes.toString(encoding);
    },
    // Only for the `fd` of a file from `open` below.
    writeFileSync: (file: DiskFile, bytes: Uint8Array) =>
      asNode(() => file.writeNow(bytes, file.sizeBytes())),
    mkdtempSync: (prefix: string) => {
      const { disk, thread } = running();
      const path = prefix + thread.random.u32().toString(36);
      asNode(() => disk.makeDirectory(path));
      return path;
    },
    rmSync: (path: string, options?: { force?: boolean; recursive?: boolean }) => {
      const { disk } = running();
      if (statSync(path, { throwIfNoEntry: !options?.force }) === undefined) return;
      asNode(() => (options?.recursive ? disk.removeTreeNow(path) : disk.removeNow(path)));
    },
  };
}

export function fsPromisesOf(running: Running) {
  const { statSync, rmSync } = fsOf(running);
  return {
    stat: async (path: string) => statSync(path),
    readlink: async (path: string) => Promise.reject(systemError('EINVAL', 'readlink', path)),
    rm: async (...args: Parameters<typeof rmSync>) => rmSync(...args),
    rename: async (from: string, to: string) => asNode(() => running().disk.renameNow(from, to)),
    open: async (path: string, flags: string, permissions: number) => {
      const owner = running();
      if (flags !== 'wx') owner.options.scheduler.unsupported(`open() with the flags "${flags}"`);
      const file = asNode(() => owner.disk.open(path, { mode: 'create-new', permissions }));
      const ino = statsOf(owner, path)?.ino;
      return {
        stat: async () => ({ ino }),
        fd: file,
        sync: async () => asNode(() => file.syncNow()),
        close: async () => file.close(),
      };
    },
  };
}

function statsOf({ disk, options: { volume } }: VirtualProcess, path: string) {
  const stat = disk.stat(path);
  if (stat === undefined) return undefined;
  return {
    // Programs only compare it.
    ino: volume.drive.tree.find(volume.resolve(path)),
    uid: 0,
    mode: stat.permissions,
    size: stat.sizeBytes,
    isFile: () => stat.kind === 'file',
    isDirectory: () => stat.kind === 'directory',
    isFIFO: () => false,
    isSocket: () => false,
    isCharacterDevice: () => false,
  };
}

function readWhole(file: DiskFile): Buffer {
  try {
    const bytes = Buffer.alloc(file.sizeBytes());
    file.readAt(bytes, 0);
    return bytes;
  } finally {
    file.close();
  }
}

function asNode<Result>(work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    throw error instanceof DiskError ? systemError(error.code, error.call, error.path) : error;
  }
}

function systemError(code: string, syscall: string, path: string): Error {
  const takesDescriptor = ['read', 'write', 'fdatasync'].includes(syscall);
  const message = `${code}: ${REASONS.get(code)}, ${syscall}${takesDescriptor ? '' : ` '${path}'`}`;
  return Object.assign(new Error(message), { code, syscall, path });
}
