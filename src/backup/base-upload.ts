// Streams a pinned database root to the archive, in the format of `etcdctl snapshot save`.
//
// The last piece waits for the segments that lead to the base, so that no gap appears before it.

import type { IncrementalHash } from '../host/host.js';
import { BackupError, type StoreDone, type Upload } from '../host/object-store.js';
import { BlockWriter } from '../storage/archive/blocks.js';
import { Envelope, FRAME_BYTES } from '../storage/archive/envelope.js';
import {
  type Base,
  baseName,
  compressedName,
  isCompressedTimeline,
  type Point,
  type Predecessor,
} from '../storage/archive/names.js';
import type { RootPin } from '../storage/backend/backend.js';
import type { Ancestry } from './ancestry.js';
import { type BackedUpMember, type BackupTarget, catchUp } from './target.js';

const SHA256_BYTES = 32;
const QUOTA_SHARE_USED_MAX = 0.9;
const QUOTA_SHARE_PINNED_MAX = 0.02;

interface Stream {
  readonly timelineId: string;
  readonly pin: RootPin;
  readonly point: Point;
  readonly upload: Upload;
  readonly blocks: BlockWriter | undefined;
  readonly envelope: Envelope | undefined;
  readonly sum: IncrementalHash;
  readonly piece: Uint8Array;
}

export class BaseUpload {
  private readonly member: BackedUpMember;
  private readonly target: BackupTarget;
  private readonly ancestry: Ancestry;
  private readonly done: StoreDone<Point>;
  private pin: RootPin | undefined;
  private upload: Upload | undefined;
  private canceled: BackupError | undefined;
  private waiting:
    | { readonly timelineId: string; readonly index: number; resume(): void }
    | undefined;

  constructor(
    member: BackedUpMember,
    target: BackupTarget,
    ancestry: Ancestry,
    done: StoreDone<Point>,
  ) {
    this.member = member;
    this.target = target;
    this.ancestry = ancestry;
    this.done = done;
  }

  /** Catches up first, so that a partitioned member does not date an old state as new. */
  start(timelineId: string, predecessor: Predecessor | undefined): void {
    const { member, target } = this;
    catchUp(member, (error) => {
      const failure = error ?? this.canceled;
      if (failure !== undefined) return this.end(failure);
      const { backend } = member.state;
      let point: Point | undefined;
      const sealed = (): void => {
        const newest = target.buffer.newestPoint();
        if (backend.consistentIndex() !== target.buffer.lastIndex) return;
        point = newest && { ...newest, timeMs: target.clock.wallMs() };
      };
      backend.pinRoot((pin) => {
        this.pin = pin;
        if (point === undefined)
          this.end(new BackupError('a received snapshot replaced the database'));
        else this.send(this.open(timelineId, pin, { ...point, predecessor }), 0);
      }, sealed);
    });
  }

  /** Releases the pin at once. `done` follows when the call in flight has returned. */
  cancel(reason: string): void {
    this.canceled ??= new BackupError(`base snapshot canceled: ${reason}`);
    this.pin?.release();
    this.upload?.abort();
    this.upload = undefined;
  }

  /**
   * Completes a waiting upload, unless `tip` is on its timeline and before it. Returns whether it still
   * waits. An undefined tip stands for a timeline that this member cannot continue.
   */
  completeAfter(tip: { readonly timelineId: string; readonly index: number } | undefined): boolean {
    const waiting = this.waiting;
    if (waiting === undefined) return false;
    const isAhead = tip?.timelineId === waiting.timelineId && tip.index < waiting.index;
    if (isAhead && this.canceled === undefined) return true;
    this.waiting = undefined;
    waiting.resume();
    return false;
  }

  /** Pinned pages cannot be reused, so a slow target could otherwise cause a NOSPACE alarm. */
  protectQuota(): void {
    const { backend } = this.member.state;
    const quotaBytes = this.pin && this.member.fileBytesMax();
    if (quotaBytes === undefined) return;
    const pinnedBytes = backend.pendingBytes();
    // The quota counts the file, which grows early if its last free pages are scattered.
    const hasFewFree = backend.sizeBytes() - backend.sizeInUseBytes() < pinnedBytes;
    const usedBytes = hasFewFree ? backend.sizeBytes() : backend.sizeInUseBytes();
    const isNearQuota = usedBytes > QUOTA_SHARE_USED_MAX * quotaBytes;
    if (isNearQuota && pinnedBytes > QUOTA_SHARE_PINNED_MAX * quotaBytes) {
      this.cancel('its pinned pages would exhaust --quota-backend-bytes');
    }
  }

  private open(timelineId: string, pin: RootPin, point: Point & Pick<Base, 'predecessor'>): Stream {
    const { store, sealing, keyring } = this.target;
    const nonce = this.target.nonce();
    const isCompressed = isCompressedTimeline(timelineId);
    const plainName = baseName(timelineId, { ...point, nonce }, sealing.key !== undefined);
    const name = isCompressed ? compressedName(plainName, pin.sizeBytes + SHA256_BYTES) : plainName;
    this.upload = store.create(name, pin.sizeBytes);
    return {
      timelineId,
      pin,
      point,
      upload: this.upload,
      blocks: isCompressed ? new BlockWriter(keyring.compressor) : undefined,
      envelope: isCompressed || sealing.key ? new Envelope(sealing, name) : undefined,
      sum: sealing.crypto.sha256(),
      piece: new Uint8Array(Math.min(pin.sizeBytes, FRAME_BYTES) + SHA256_BYTES),
    };
  }

  private send(stream: Stream, offset: number): void {
    const { pin, blocks, sum, piece } = stream;
    if (this.endIfCanceled()) return;
    pin.read(piece.subarray(0, -SHA256_BYTES), offset, (bytes) => {
      if (this.endIfCanceled()) return;
      const isLast = offset + bytes.length === pin.sizeBytes;
      sum.update(bytes);
      if (isLast) piece.set(sum.digest(), bytes.length);
      const payload = isLast ? piece.subarray(0, bytes.length + SHA256_BYTES) : bytes;
      const store: StoreDone<Uint8Array> = (result) => {
        if (result instanceof BackupError) {
          this.upload?.abort();
          this.end(result);
        } else if (result.length === 0) this.send(stream, offset + bytes.length);
        else this.store(stream, result, offset + bytes.length);
      };
      if (blocks === undefined) store(payload);
      else blocks.push(payload, isLast, store);
    });
  }

  /** `readBytes` is how much of the database has been read. */
  private store(stream: Stream, bytes: Uint8Array, readBytes: number): void {
    const { timelineId, pin, point, upload, envelope } = stream;
    const isLast = readBytes === pin.sizeBytes;
    const write = (): void => {
      if (this.endIfCanceled()) return;
      if (isLast) this.ancestry.remember(point);
      upload.write(envelope?.seal(bytes, isLast) ?? [bytes], isLast, (error) => {
        if (error !== undefined || isLast) this.end(error ?? point);
        else this.send(stream, readBytes);
      });
    };
    if (isLast) this.waiting = { timelineId, index: point.index, resume: write };
    else write();
  }

  private endIfCanceled(): boolean {
    if (this.canceled === undefined) return false;
    this.end(this.canceled);
    return true;
  }

  private end(result: Point | BackupError): void {
    this.pin?.release();
    this.upload = undefined;
    this.done(result);
  }
}
