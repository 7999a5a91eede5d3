// Binds the files of an index checkpoint to the exact database state that they are valid for.
//
//   member/index/<id>.keys        the key index (mvcc/index/index-file.ts); the ID is random
//   member/index/<id>.pages0, 1   the page map of the newest even and odd transaction
//
// Each commit writes a stamp into the unused part of its meta page, in the same sector as the meta:
//
//   128 magic | 132 checkpoint ID | 148 writer ID | 156 CRC of the page map | 160 CRC of the keys
//   | 164 CRC of bytes 16 to 164
//
// bbolt builds each meta page in a zeroed buffer (tx.go: writeMeta, WriteTo), as do our snapshots and
// tools. So a commit by any other program erases the stamp, and a database with a valid stamp
// descends from that checkpoint through our own commits only. Revisions, indexes and file times
// prove nothing, and are not used.
//
// A page map is a copy of the stamped meta, followed by the reached pages of that one transaction.
// It is rewritten in place and never synced: after a power loss it does not match, and boot rebuilds.

import { bytesEqual } from '../../base/bytes.js';
import { crc32c } from '../../base/crc32c.js';
import type { Logger } from '../../base/log.js';
import { type Disk, DiskError, type DiskFile, type Random } from '../../host/host.js';
import type { MetaStamper } from '../bolt/database.js';
import { readMeta } from '../bolt/meta.js';
import { decodeMeta, type Meta, PAGE_HEADER_BYTES, viewOf } from '../bolt/page.js';
import { ReachedPages } from '../bolt/reached-pages.js';

/** Changes with the format of any of the files. */
const MAGIC = 0x32_58_44_49;
const MAGIC_AT = 128;
const ID_AT = 132;
const WRITER_AT = 148;
const MAP_CRC_AT = 156;
const KEYS_CRC_AT = 160;
const CRC_AT = 164;
const STAMP_END = 168;
/** In a page map, the magic follows the stamp in the byte order of the words after it. */
const MAP_HEADER_WORDS = STAMP_END / 4 + 1;

export interface CheckpointPlace {
  readonly directory: string;
  /** 32 hexadecimal digits. */
  readonly id: string;
}

export function newCheckpointId(random: Random): string {
  const bytes = new Uint8Array(WRITER_AT - ID_AT);
  random.fill(bytes);
  return hexOf(bytes);
}

export function keysPath({ directory, id }: CheckpointPlace): string {
  return `${directory}/${id}.keys`;
}

function mapPath({ directory, id }: CheckpointPlace, txid: number): string {
  return `${directory}/${id}.pages${txid % 2}`;
}

/**
 * The checkpoint that the newest meta of `database` names, with the pages that this meta reaches.
 * A string says why it is unusable. Throws DiskError and DamagedFile.
 */
export function readStamp(
  disk: Disk,
  directory: string,
  database: DiskFile,
): { readonly id: string; readonly keysCrc: number; readonly reached: Uint32Array } | string {
  const meta = readMeta(database, 4096);
  const stamped = new Uint8Array(STAMP_END);
  database.readAt(stamped, (meta.txid % 2) * meta.pageSizeBytes);
  const view = viewOf(stamped);
  if (view.getUint32(MAGIC_AT, true) !== MAGIC || view.getUint32(CRC_AT, true) !== crcOf(stamped)) {
    return 'the last commit of the database does not name a checkpoint';
  }
  const id = hexOf(stamped.subarray(ID_AT, WRITER_AT));
  const words = new Uint32Array(MAP_HEADER_WORDS + ReachedPages.wordCount(meta.pagesEnd));
  const bytes = new Uint8Array(words.buffer);
  const file = disk.open(mapPath({ directory, id }, meta.txid), { mode: 'read' });
  try {
    file.readAt(bytes, 0);
  } finally {
    file.close();
  }
  const isCurrent =
    isStampOf(stamped, meta) &&
    bytesEqual(bytes.subarray(0, STAMP_END), stamped) &&
    words[MAP_HEADER_WORDS - 1] === MAGIC &&
    crc32c(0, bytes, MAP_HEADER_WORDS * 4) === view.getUint32(MAP_CRC_AT, true);
  if (!isCurrent) return `the page map is not that of transaction ${meta.txid}`;
  return {
    id,
    keysCrc: view.getUint32(KEYS_CRC_AT, true),
    reached: words.subarray(MAP_HEADER_WORDS),
  };
}

/** A copy of a database has its newest meta in page 0, whatever the transaction. */
function isStampOf(stamped: Uint8Array, meta: Meta): boolean {
  const named = decodeMeta(viewOf(stamped), 0);
  return typeof named !== 'string' && named.txid === meta.txid;
}

interface MapSlot {
  file: DiskFile | undefined;
  words: Uint32Array;
  isWriting: boolean;
}

/** Stamps each commit and writes its page map. A failure only costs the next boot a rebuild. */
export class CheckpointStamper implements MetaStamper {
  private readonly disk: Disk;
  private readonly log: Logger;
  private readonly place: CheckpointPlace & { readonly keysCrc: number };
  /** Tells apart the equal transaction numbers of two copies of a database. */
  private readonly writer = new Uint8Array(MAP_CRC_AT - WRITER_AT);
  private readonly slots: readonly MapSlot[] = [0, 1].map(() => ({
    file: undefined,
    words: new Uint32Array(0),
    isWriting: false,
  }));
  private hasWarned = false;

  constructor(
    host: { disk: Disk; random: Random },
    log: Logger,
    place: CheckpointStamper['place'],
  ) {
    this.disk = host.disk;
    this.log = log;
    this.place = place;
    host.random.fill(this.writer);
  }

  /** The map is written beside the commit's pages, and the commit does not wait for it. */
  stamp(metaPage: Uint8Array, txid: number, reached: Uint32Array): void {
    const slot = this.slots[txid % 2];
    if (slot.isWriting) return;
    const count = MAP_HEADER_WORDS + reached.length;
    if (slot.words.length < count) slot.words = new Uint32Array(count + (count >> 2));
    slot.words[MAP_HEADER_WORDS - 1] = MAGIC;
    slot.words.set(reached, MAP_HEADER_WORDS);
    const bytes = new Uint8Array(slot.words.buffer, 0, count * 4);
    const view = viewOf(metaPage);
    view.setUint32(MAGIC_AT, MAGIC, true);
    for (let i = 0; i < WRITER_AT - ID_AT; i++) {
      metaPage[ID_AT + i] = Number.parseInt(this.place.id.slice(2 * i, 2 * i + 2), 16);
    }
    metaPage.set(this.writer, WRITER_AT);
    view.setUint32(MAP_CRC_AT, crc32c(0, bytes, MAP_HEADER_WORDS * 4), true);
    view.setUint32(KEYS_CRC_AT, this.place.keysCrc, true);
    view.setUint32(CRC_AT, crcOf(metaPage), true);
    bytes.set(metaPage.subarray(0, STAMP_END));
    this.attempt(() => {
      slot.file ??= this.disk.open(mapPath(this.place, txid), { mode: 'create' });
      slot.isWriting = true;
      slot.file.writeAt(bytes, 0, (error) => {
        slot.isWriting = false;
        if (error !== undefined) this.warn(error);
      });
    });
  }

  discard(): void {
    this.attempt(() => this.disk.removeNow(keysPath(this.place)));
  }

  close(): void {
    for (const slot of this.slots) {
      slot.file?.close();
      slot.file = undefined;
    }
  }

  private attempt(act: () => void): void {
    try {
      act();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.warn(error);
    }
  }

  private warn(error: DiskError): void {
    if (this.hasWarned) return;
    this.hasWarned = true;
    this.log.warn('failed to update the index checkpoint; the next start may be slower', {
      error: error.message,
    });
  }
}

function crcOf(metaPage: Uint8Array): number {
  return crc32c(0, metaPage, PAGE_HEADER_BYTES, CRC_AT);
}

function hexOf(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}
