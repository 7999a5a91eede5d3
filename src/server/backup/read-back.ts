// Downloads a base and the segments after it, and checks them as a restore would.
//
// A run reads what is new since the previous one. On a schedule it reads everything again, to notice
// later damage. The pause grows with the amount, which bounds the traffic for a large archive.

import {
  BACKUP_CHECK_MS,
  BACKUP_REREAD_BYTES_PER_MS,
  BACKUP_REREAD_OBJECT_MS,
} from '../../base/limits.js';
import { BackupError, type StoreDone, type StoredObject } from '../../host/object-store.js';
import { FRAME_BYTES } from '../../storage/archive/envelope.js';
import { listSegments } from '../../storage/archive/listing.js';
import type { Base, Point, Segment } from '../../storage/archive/names.js';
import { ObjectDecoder } from '../../storage/archive/object-decoder.js';
import type { BackupTarget } from './target.js';

export interface Reading {
  readonly base: Base;
  /** The last intact object; undefined if the base is not. */
  readonly end: Point | undefined;
  readonly problem: string | undefined;
}

/** Whether the object itself is unusable, as opposed to the connection or the permissions. */
export function isDamage({ kind }: BackupError): boolean {
  return kind === 'missing' || kind === 'damaged' || kind === 'key';
}

/** Reads in pieces that are small enough not to delay requests. */
export function checkObject(
  { store, keyring }: BackupTarget,
  { name, sizeBytes }: StoredObject,
  done: StoreDone,
): void {
  const decoder = new ObjectDecoder(keyring, name, () => undefined);
  const readFrom = (offset: number): void => {
    if (offset >= sizeBytes) done(errorOf(() => decoder.end()));
    else {
      store.read(name, offset, Math.min(FRAME_BYTES, sizeBytes - offset), (bytes) => {
        if (bytes instanceof BackupError) return done(bytes);
        const error = errorOf(() => decoder.push(bytes));
        if (error === undefined) readFrom(offset + bytes.length);
        else done(error);
      });
    }
  };
  readFrom(0);
}

function errorOf(decode: () => void): BackupError | undefined {
  try {
    decode();
    return undefined;
  } catch (error) {
    if (error instanceof BackupError) return error;
    throw error;
  }
}

export class ReadBack {
  private readonly target: BackupTarget;
  private baseName = '';
  private end: Point | undefined;
  /** When the base was read, and the pause that the objects since then add up to. */
  private startedMs = 0;
  private pauseMs = 0;

  constructor(target: BackupTarget) {
    this.target = target;
  }

  /** After an error, the next run continues with the object that failed. */
  run(id: string, base: Base, done: StoreDone<Reading>): void {
    const nowMs = this.target.clock.monotonicMs();
    if (base.name !== this.baseName || nowMs >= this.startedMs + this.pauseMs + BACKUP_CHECK_MS) {
      this.baseName = base.name;
      this.end = undefined;
      this.startedMs = nowMs;
      this.pauseMs = 0;
    }
    const finish: StoreDone = (error) => {
      if (error !== undefined && !isDamage(error)) done(error);
      else done({ base, end: this.end, problem: error?.message });
    };
    const readSegments = (): void => {
      const visit = (page: readonly Segment[], next: () => void): void =>
        this.readAll(page, next, finish);
      listSegments(this.target.store, id, (this.end ?? base).index + 1, visit, finish);
    };
    this.readAll(this.end === undefined ? [base] : [], readSegments, finish);
  }

  private readAll(objects: readonly (Base | Segment)[], next: () => void, fail: StoreDone): void {
    const readAt = (at: number): void => {
      const object = objects.at(at);
      if (object === undefined) next();
      else {
        checkObject(this.target, object, (error) => {
          if (error !== undefined) return fail(error);
          this.end = object;
          this.pauseMs += BACKUP_REREAD_OBJECT_MS + object.sizeBytes / BACKUP_REREAD_BYTES_PER_MS;
          readAt(at + 1);
        });
      }
    };
    readAt(0);
  }
}
