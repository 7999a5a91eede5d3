// Data directories for tests of what a server refuses: one made by the built server, then copied
// and edited, through our own storage rooms where the edit must be sound, by bytes where it must
// not.
//
// The template is stopped cleanly and made small (a log without its 64 MB of zeros, a database
// without its 16 MiB of room to grow), so that a copy and a comparison of two directories take
// milliseconds. Every edit leaves no file open.

import { cpSync, readdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { silentLogger } from '../../../src/base/log.js';
import { createNodeHost, type NodeHost } from '../../../src/host/node/node-host.js';
import type { Backend } from '../../../src/storage/backend/backend.js';
import { openBackend } from '../../../src/storage/backend/backend-open.js';
import { openWal, type WalOptions } from '../../../src/storage/wal/wal.js';
import { RecordEncoder } from '../../../src/storage/wal/wal-record.js';
import { replayWal, type WalReplay } from '../../../src/storage/wal/wal-replay.js';
import { type Entry, newHardState } from '../../../src/wire/gen/raftpb.js';
import { temporaryFolder } from '../folders.js';
import { pagesEndBytes } from './bolt-bytes.js';
import { put, startServer } from '../built-server.js';
import { GrpcConnection } from '../protocols/grpc-call.js';

export function databasePath(dataDir: string): string {
  return join(dataDir, 'member', 'snap', 'db');
}

export function walDir(dataDir: string): string {
  return join(dataDir, 'member', 'wal');
}

/** Paths of the log's segments, oldest first. */
export function segmentPaths(dataDir: string): string[] {
  const directory = walDir(dataDir);
  const names = readdirSync(directory).filter((name) => name.endsWith('.wal'));
  return names.sort().map((name) => join(directory, name));
}

/** A stopped server's directory with some hundred keys in it, one page tree and one segment. */
export async function makeTemplate(t: TestContext): Promise<string> {
  const dataDir = join(temporaryFolder(t, 'template'), 'data');
  const server = await startServer(t, { dataDir });
  const connection = new GrpcConnection(server.clientUrl);
  for (let i = 0; i < 300; i += 1) await put(connection, `key-${i % 100}`, 'v'.repeat(50 + i));
  connection.close();
  await server.stop();
  const { end } = replay(dataDir);
  for (const path of segmentPaths(dataDir)) truncateSync(path, end.positionBytes);
  truncateSync(databasePath(dataDir), pagesEndBytes(readFileSync(databasePath(dataDir))));
  return dataDir;
}

/** A copy to be edited, gone with the test. */
export function copyOf(t: TestContext, template: string): string {
  const dataDir = join(temporaryFolder(t, 'copy'), 'data');
  cpSync(template, dataDir, { recursive: true, preserveTimestamps: true });
  return dataDir;
}

/** Changes the bytes of a file; what `edit` returns is written instead. */
export function editFile(path: string, edit: (bytes: Buffer) => Buffer | undefined): void {
  const bytes = readFileSync(path);
  writeFileSync(path, edit(bytes) ?? bytes);
}

function withHost<Result>(use: (host: NodeHost) => Result): Result {
  const host = createNodeHost({
    onFatal: (error) => {
      throw error;
    },
  });
  return use(host);
}

/** Writes into the database through our backend, as one transaction. */
export function editDatabase(dataDir: string, edit: (backend: Backend) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    withHost((host) => {
      const options = { path: databasePath(dataDir), logger: silentLogger, onFatal: reject };
      openBackend(host, options, {}, (refusal, backend) => {
        if (backend === undefined) {
          reject(new Error(refusal?.message ?? 'no backend'));
          return;
        }
        edit(backend);
        backend.close(() => {
          host.close();
          resolve();
        });
      });
    });
  });
}

/** What the log says now; it must be sound. */
export function replay(dataDir: string): WalReplay {
  return withHost((host) => {
    const options = { directory: walDir(dataDir), logger: silentLogger };
    const found = replayWal(host.disk, options);
    host.close();
    if (found.kind === 'wal-error') throw new Error(found.message);
    return found;
  });
}

/**
 * Appends committed entries behind the last one. With small segments the log is cut between
 * entries, so that it has several.
 */
export function appendEntries(
  dataDir: string,
  make: (next: { readonly index: number; readonly term: number }) => readonly Entry[],
  segmentBytes = 65_536,
): Promise<void> {
  return new Promise((resolve, reject) => {
    withHost((host) => {
      const found = replay(dataDir);
      const wal = openWal(walOptions(host, { dataDir, segmentBytes, reject }), found);
      const term = found.hardState.term;
      const entries = make({ index: found.lastIndex + 1, term });
      const next = (position: number): void => {
        const entry = entries[position];
        if (entry === undefined) {
          wal.close(() => {
            host.close();
            resolve();
          });
          return;
        }
        const hardState = newHardState({ ...found.hardState, commit: entry.index });
        wal.append({ entries: [entry], hardState, snapshot: undefined }, () => next(position + 1));
      };
      next(0);
    });
  });
}

function walOptions(
  host: NodeHost,
  options: {
    readonly dataDir: string;
    readonly segmentBytes: number;
    readonly reject: (error: Error) => void;
  },
): WalOptions {
  return {
    directory: walDir(options.dataDir),
    logger: silentLogger,
    clock: host.clock,
    timers: host.timers,
    disk: host.disk,
    segmentBytes: options.segmentBytes,
    durableWrites: true,
    observer: { synced: nothing, encoded: nothing, wrote: nothing },
    onFailure: options.reject,
  };
}

/**
 * Writes the only segment again, record for record, with whatever `write` makes of what was read:
 * logs with sound checksums that no etcd would write.
 */
export function rewriteLog(
  dataDir: string,
  write: (encoder: RecordEncoder, found: WalReplay) => void,
): void {
  const found = replay(dataDir);
  const encoder = new RecordEncoder({ crc: 0, capacityBytes: 65_536 });
  encoder.crcHead();
  encoder.metadata(found.metadata);
  encoder.snapshot({ index: 0, term: 0, confState: undefined });
  write(encoder, found);
  const [path] = segmentPaths(dataDir);
  if (path === undefined) throw new Error('a log without a segment');
  writeFileSync(path, encoder.bytes.subarray(0, encoder.end));
}

function nothing(): void {}
