// The body of POST /raft/snapshot: a message, and behind it a whole database file, which goes to
// disk as fast as that takes it.
//
// The message is judged before a byte of the database is stored (3.7.3 stores first, and junk of a
// stranger can stand in the way of the real one). While one piece is being written the next one
// gathers, in memory that takes turns with it; when that is full, too, the sender is held back.
// Source: etcd rafthttp/http.go (snapshotHandler), as seen on the running 3.7.3.

import { EMPTY_BYTES, readU64BigEndian } from '../base/bytes.js';
import {
  PEER_SNAPSHOT_GATHERED_BYTES,
  PEER_SNAPSHOT_HEAD_BYTES_MAX,
  PEER_SNAPSHOT_PIECE_BYTES,
} from '../base/limits.js';
import type { BodyEvents, HttpExchange } from '../rpc/http/http-exchange.js';
import { type Message, MessageType } from '../wire/gen/raftpb.js';
import { readMessage } from './message-frames.js';
import type { SnapshotTarget } from './ports.js';
import { BadFrame, ITEMS_END, SizedItems } from './sized-items.js';

export interface Refusal {
  readonly status: number;
  readonly words: string;
}

/** 'aborted': nobody is there to hear of it. */
type Finished = (refusal: Refusal | 'aborted' | undefined) => void;

const LENGTH_BYTES = 8;
/** What one more read of the socket brings. */
const ROOM_BYTES = 65_536;

export class SnapshotIntake implements BodyEvents {
  receivedBytes = 0;
  private readonly exchange: Pick<HttpExchange, 'pause' | 'resume'>;
  private readonly accept: (message: Message) => SnapshotTarget | string;
  private readonly finished: Finished;
  private readonly head: SizedItems;
  private message: Message | undefined = undefined;
  private hasLength = false;
  private target: SnapshotTarget | undefined = undefined;
  /** Gathered while the piece before is written, which lies in `other`. */
  private piece: Uint8Array = EMPTY_BYTES;
  private pieceBytes = 0;
  private other: Uint8Array = EMPTY_BYTES;
  private isWriting = false;
  private hasEnded = false;
  private isOver = false;

  constructor(
    exchange: Pick<HttpExchange, 'pause' | 'resume'>,
    accept: (message: Message) => SnapshotTarget | string,
    finished: Finished,
  ) {
    this.exchange = exchange;
    this.accept = accept;
    this.finished = finished;
    this.head = new SizedItems(LENGTH_BYTES, (bytes, start, end) => {
      if (this.hasLength) {
        this.message = readMessage(bytes, start, end);
        return ITEMS_END;
      }
      this.hasLength = true;
      const sizeBytes = readU64BigEndian(bytes, start);
      if (sizeBytes > PEER_SNAPSHOT_HEAD_BYTES_MAX) {
        throw new BadFrame('rafthttp: error limit exceeded');
      }
      return sizeBytes;
    });
  }

  /** Whether the next step is the sender's. */
  get awaitsData(): boolean {
    return !this.isWriting && !this.hasEnded;
  }

  onData(bytes: Uint8Array): void {
    if (this.isOver) return;
    this.receivedBytes += bytes.length;
    if (this.target !== undefined) {
      this.store(bytes);
      return;
    }
    this.head.receive(bytes);
    const { complaint, rest } = this.head;
    if (complaint !== undefined) this.refuse(400, undecodable(complaint));
    else if (this.message !== undefined) this.begin(this.message, rest);
  }

  private begin(message: Message, rest: Uint8Array): void {
    if (message.type !== MessageType.snap || message.snapshot === undefined) {
      this.refuse(400, 'wrong raft message type');
      return;
    }
    const target = this.accept(message);
    if (typeof target === 'string') {
      this.refuse(500, unprocessed(target));
      return;
    }
    this.target = target;
    if (rest.length > 0) this.store(rest);
  }

  onEnd(): void {
    if (this.isOver) return;
    this.hasEnded = true;
    if (this.target === undefined) {
      this.refuse(400, undecodable(this.receivedBytes > 0 ? 'unexpected EOF' : 'EOF'));
    } else if (!this.isWriting) this.writeOn(this.target);
  }

  onAbort(): void {
    if (this.isOver) return;
    this.target?.abort();
    this.finish('aborted');
  }

  // ---------------------------------------------------------------------------- the database

  private store(bytes: Uint8Array): void {
    const needed = this.pieceBytes + bytes.length;
    if (needed > this.piece.length) {
      const larger = new Uint8Array(Math.max(needed, PEER_SNAPSHOT_GATHERED_BYTES + ROOM_BYTES));
      larger.set(this.piece.subarray(0, this.pieceBytes));
      this.piece = larger;
    }
    this.piece.set(bytes, this.pieceBytes);
    this.pieceBytes = needed;
    if (this.isWriting) {
      if (needed >= PEER_SNAPSHOT_GATHERED_BYTES) this.exchange.pause();
    } else if (needed >= PEER_SNAPSHOT_PIECE_BYTES && this.target !== undefined) {
      this.writeOn(this.target);
    }
  }

  /** Writes what has gathered; at the end of all, ends the file. */
  private writeOn(target: SnapshotTarget): void {
    if (this.pieceBytes === 0) {
      target.end((refusal) => this.ended(refusal));
      return;
    }
    const { piece, other } = this;
    const bytes = piece.subarray(0, this.pieceBytes);
    this.piece = other;
    this.other = piece;
    this.pieceBytes = 0;
    this.isWriting = true;
    target.write(bytes, (refusal) => {
      this.isWriting = false;
      if (this.isOver) return;
      if (refusal !== undefined) {
        this.refuse(500, unprocessed(refusal));
        return;
      }
      const isFull = this.pieceBytes >= PEER_SNAPSHOT_PIECE_BYTES;
      if (isFull || this.hasEnded) this.writeOn(target);
      this.exchange.resume();
    });
  }

  private ended(refusal: string | undefined): void {
    if (refusal !== undefined) this.refuse(500, unprocessed(refusal));
    else this.finish(undefined);
  }

  private refuse(status: number, words: string): void {
    this.finish({ status, words });
  }

  private finish(refusal: Refusal | 'aborted' | undefined): void {
    if (this.isOver) return;
    this.isOver = true;
    this.finished(refusal);
  }
}

function undecodable(reason: string): string {
  return `failed to decode raft message (${reason})`;
}

/** What could not be saved is told as such by whoever saves. */
function unprocessed(reason: string): string {
  const isWhole = reason.startsWith('failed to ');
  return isWhole ? reason : `failed to process raft message (${reason})`;
}
