// Proves that a timeline holds this member's own history, also after its entries have left the change
// buffer.
//
// The only proof is that the member has applied the very entry at which the timeline ends. An index
// proves nothing: an old copy of the data directory reaches the same index with other entries. So the
// member records the last entry that it has found in each timeline, and those that it last uploaded.

import {
  type AncestryRecord,
  readAncestry,
  saveAncestry,
} from '../storage/archive/ancestry-file.js';
import type { Link, Timeline } from '../storage/archive/names.js';
import type { ChangeBuffer, Recognition } from './change-buffer.js';
import type { BackedUpMember, BackupTarget } from './target.js';

/** A survey follows every few uploads, and every failed one. */
const UPLOADS_MAX = 64;

export class Ancestry {
  readonly source: AncestryRecord['source'];
  private readonly member: BackedUpMember;
  private readonly buffer: ChangeBuffer;
  private readonly memberDir: string;
  private readonly found: Map<string, string>;
  private readonly url: string;
  /** Only for the timelines of other archives than the one at `url`. */
  private readonly otherUrls: Map<string, string>;
  private uploaded: readonly string[];
  /** `outdated`: the record has changed since the write in flight began. */
  private file: 'saved' | 'saving' | 'outdated' | 'closed' = 'saved';
  private hasWarned = false;

  constructor(member: BackedUpMember, { buffer, options }: BackupTarget) {
    this.member = member;
    this.buffer = buffer;
    this.memberDir = `${member.options.dataDir}/member`;
    const { found, urls = {}, uploaded, source } = readAncestry(member.host.disk, this.memberDir);
    this.found = new Map(Object.entries(found));
    this.url = options.url;
    this.otherUrls = new Map(Object.entries(urls).filter(([, url]) => url !== options.url));
    this.uploaded = uploaded;
    this.source = source;
  }

  get isSaving(): boolean {
    return this.file === 'saving' || this.file === 'outdated';
  }

  close(): void {
    this.file = 'closed';
  }

  /** Compares an entry of a timeline with the member's log, and remembers the result. */
  examine(id: string, entry: Link): Recognition {
    const recognition = this.buffer.recognize(entry);
    if (recognition === 'different') this.refute(id, entry);
    else if (recognition !== 'unknown' || this.uploaded.includes(textOf(entry)))
      this.confirm(id, entry);
    return recognition;
  }

  /** Call this before an upload that ends at `entry`: it may be stored without a response. */
  remember(entry: Link): void {
    if (this.uploaded.includes(textOf(entry))) return;
    this.uploaded = [...this.uploaded.slice(1 - UPLOADS_MAX), textOf(entry)];
    this.save();
  }

  confirm(id: string, entry: Link): void {
    if (Number.parseInt(this.found.get(id) ?? '', 10) >= entry.index) return;
    this.found.set(id, textOf(entry));
    this.save();
  }

  /** The member's log lacks `entry`. The record can name it if files were copied at different times. */
  refute(id: string, entry: Link): void {
    const wasUploaded = this.uploaded.includes(textOf(entry));
    if (wasUploaded) this.uploaded = [];
    if (this.found.delete(id) || wasUploaded) this.save();
  }

  /** Whether the timeline up to `tip` is proven to be the member's history. */
  contains(id: string, tip: Link): boolean {
    const recognition = this.examine(id, tip);
    if (recognition !== 'unknown') return recognition !== 'different';
    const isRecorded = this.found.get(id) === textOf(tip) || this.uploaded.includes(textOf(tip));
    return isRecorded && tip.index <= this.member.appliedIndex;
  }

  /**
   * Forgets the timelines that are gone. Returns one that has not expired: retention always leaves a
   * later one, or the one that the member continues.
   *
   * A timeline of an earlier --backup-url is not gone. Its proof stays, for a return to that URL.
   */
  takeLost(timelines: readonly Timeline[]): string | undefined {
    const listed = timelines.map(({ id }) => id);
    const moved = listed.filter((id) => this.otherUrls.delete(id));
    const expected = [...this.found.keys()].filter((id) => !this.otherUrls.has(id));
    const gone = expected.filter((id) => !listed.includes(id));
    const isContinued = listed.some((id) => this.found.has(id));
    for (const id of gone) this.found.delete(id);
    if (gone.length > 0 || moved.length > 0) this.save();
    const newest = timelines.at(-1)?.number ?? 0;
    return isContinued ? undefined : gone.find((id) => Number(id.split('-')[1]) >= newest);
  }

  /** Nothing waits for the write. If it is lost, a timeline stays until it is released. */
  private save(): void {
    if (this.file === 'saving') this.file = 'outdated';
    if (this.file !== 'saved') return;
    const { uploaded, source } = this;
    const found = Object.fromEntries(this.found);
    const urls = Object.keys(found).map((id) => [id, this.otherUrls.get(id) ?? this.url]);
    const record = { found, urls: Object.fromEntries(urls), uploaded, source };
    this.file = 'saving';
    // After a crash and --force-new-cluster, an entry that the WAL lacked is not this member's history.
    this.member.whenLogged(() => {
      if (this.file !== 'closed') this.write(record);
    });
  }

  private write(record: AncestryRecord): void {
    const { host, log } = this.member;
    saveAncestry(host.disk, this.memberDir, record, (error) => {
      if (this.file === 'closed') return;
      if (error !== undefined && !this.hasWarned)
        log.warn('failed to record the backup timelines of this member', { error: error.message });
      this.hasWarned = error !== undefined;
      const isOutdated = this.file === 'outdated';
      this.file = 'saved';
      if (isOutdated) this.save();
    });
  }
}

function textOf({ index, mark }: Link): string {
  return `${index}-${mark}`;
}
