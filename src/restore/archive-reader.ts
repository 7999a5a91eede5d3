// Lists an archive, and downloads, decrypts and checks its objects. Problems throw BackupError.

import { bytesEqual, concatBytes, EMPTY_BYTES, fromUtf8 } from '../base/bytes.js';
import type { Crypto } from '../host/host.js';
import {
  BackupError,
  type Cipher,
  type ObjectStore,
  type StoreDone,
  type StoredObject,
} from '../host/object-store.js';
import {
  damaged,
  Envelope,
  HEADER_BYTES,
  keyFor,
  type Sealing,
} from '../storage/archive/envelope.js';
import { listSegments, listTimelines } from '../storage/archive/listing.js';
import type { Segment, Timeline, TimelineSettings } from '../storage/archive/names.js';
import { type ChangeRecord, readRecords } from '../storage/archive/records.js';
import { type History, historyOf } from './history.js';

const READ_BYTES = 8 * 1_048_576;
const PREFETCH_OBJECTS = 32;
const SHA256_BYTES = 32;

export interface Archive {
  readonly url: string;
  readonly store: ObjectStore;
  readonly crypto: Crypto;
  readonly cipher: Cipher;
  readonly keys: readonly Uint8Array[];
  /** Receives a short description of the current step. */
  progress(state: string): void;
  warn(message: string): void;
}

export function resultOf<Result>(call: (done: StoreDone<Result>) => void): Promise<Result> {
  return new Promise((resolve, reject) => {
    call((result) => (result instanceof BackupError ? reject(result) : resolve(result)));
  });
}

/** For `catch`: turns an archive problem into a value, and rethrows anything else. */
export function asProblem(error: unknown): BackupError {
  if (error instanceof BackupError) return error;
  throw error;
}

/** Oldest first, and never empty. `wanted` is the number or ID of a timeline. */
export async function readHistories(archive: Archive, wanted = ''): Promise<History[]> {
  const { store, url } = archive;
  const all = await resultOf<Timeline[]>((done) => listTimelines(store, done));
  if (all.length === 0) throw new BackupError(`there is no backup at ${url}`);
  const histories: History[] = [];
  for (const timeline of all) {
    if (!['', timeline.id, String(timeline.number)].includes(wanted)) continue;
    const segments: Segment[] = [];
    const collect = (page: readonly Segment[], next: () => void): void => {
      archive.progress(`listed ${segments.push(...page)} objects of timeline ${timeline.number}`);
      next();
    };
    await resultOf<undefined>((done) => listSegments(store, timeline.id, 0, collect, done));
    histories.push(historyOf(timeline, segments));
  }
  if (histories.length > 0) return histories;
  throw new BackupError(
    `there is no timeline ${wanted}; the archive has ${all.map(({ id }) => id).join(', ')}`,
  );
}

export async function readStart(
  archive: Archive,
  { id, start }: Timeline,
): Promise<{ readonly settings: TimelineSettings; readonly sealing: Sealing }> {
  if (start === undefined) throw new BackupError(`the .start object of timeline ${id} is missing`);
  const parts: Uint8Array[] = [];
  const sealing = await unseal(archive, start, (part) => parts.push(part));
  const { heartbeatIntervalMs, electionTimeoutMs } = JSON.parse(fromUtf8(concatBytes(parts)));
  return { settings: { heartbeatIntervalMs, electionTimeoutMs }, sealing };
}

/** Passes on the database without its checksum. It is valid only if the promise resolves. */
export async function readBase(
  archive: Archive,
  base: StoredObject,
  write: (bytes: Uint8Array, offset: number) => void,
): Promise<void> {
  const sum = archive.crypto.sha256();
  let tail: Uint8Array = EMPTY_BYTES;
  let offset = 0;
  const take = (part: Uint8Array): void => {
    const bytes = concatBytes([tail, part]);
    const body = bytes.subarray(0, -SHA256_BYTES);
    tail = bytes.subarray(-SHA256_BYTES);
    sum.update(body);
    write(body, offset);
    offset += body.length;
    archive.progress(`read ${Math.floor((100 * offset) / base.sizeBytes)} % of the base snapshot`);
  };
  if (base.name.endsWith('.enc') || archive.keys.length > 0) await unseal(archive, base, take);
  else for await (const part of download(archive, base)) take(part);
  if (!bytesEqual(sum.digest(), tail)) throw damaged(base.name);
}

/** Yields each segment's records or problem, in order. Downloads run ahead, within a budget. */
export async function* readSegments(
  archive: Archive,
  segments: readonly Segment[],
): AsyncGenerator<[Segment, ChangeRecord[] | BackupError]> {
  const ahead: Promise<Uint8Array | BackupError>[] = [];
  let aheadBytes = 0;
  let next = 0;
  for (const segment of segments) {
    while (
      next < segments.length &&
      ahead.length < PREFETCH_OBJECTS &&
      aheadBytes < 4 * READ_BYTES
    ) {
      const parts: Uint8Array[] = [];
      aheadBytes += segments[next].sizeBytes;
      ahead.push(
        unseal(archive, segments[next++], (part) => parts.push(part)).then(
          () => concatBytes(parts),
          asProblem,
        ),
      );
    }
    const payload = await ahead.splice(0, 1)[0];
    aheadBytes -= segment.sizeBytes;
    if (payload instanceof BackupError) yield [segment, payload];
    else {
      const records = readRecords(payload);
      yield [
        segment,
        records?.length === segment.index - segment.parent.index ? records : damaged(segment.name),
      ];
    }
  }
}

async function* download(
  { store }: Archive,
  { name, sizeBytes }: StoredObject,
): AsyncGenerator<Uint8Array> {
  for (let offset = 0; offset < sizeBytes; ) {
    const length = Math.min(READ_BYTES, sizeBytes - offset);
    const bytes = await resultOf<Uint8Array>((done) => store.read(name, offset, length, done));
    if (bytes.length === 0) throw damaged(name);
    offset += bytes.length;
    yield bytes;
  }
}

async function unseal(
  archive: Archive,
  object: StoredObject,
  take: (part: Uint8Array) => void,
): Promise<Sealing> {
  const { crypto, cipher, keys } = archive;
  let key: Uint8Array | undefined;
  let envelope: Envelope | undefined;
  let rest: Uint8Array = EMPTY_BYTES;
  for await (const bytes of download(archive, object)) {
    if (envelope === undefined) {
      const header = bytes.subarray(0, HEADER_BYTES);
      key = keyFor(crypto, keys, object.name, header);
      envelope = new Envelope({ crypto, cipher, key }, object.name, header);
      rest = bytes.subarray(HEADER_BYTES);
    } else rest = concatBytes([rest, bytes]);
    for (; rest.length > envelope.frameBytes; rest = rest.subarray(envelope.frameBytes)) {
      take(envelope.open(rest.subarray(0, envelope.frameBytes), false));
    }
  }
  if (envelope === undefined) throw damaged(object.name);
  take(envelope.open(rest, true));
  return { crypto, cipher, key };
}
