// Remembers which timelines hold this member's own history, also after their entries have left the
// change buffer.
//
// Once the member has found an entry of its log in a timeline, the rest of that timeline is its
// history too, as far as the member has run without a restart. A restart limits the proof to the
// index of that moment, because the data directory may be an old copy.

import { DiskError } from '../../host/host.js';
import {
  type AncestryRecord,
  readAncestry,
  writeAncestry,
} from '../../storage/archive/ancestry-file.js';
import type { Link, Timeline } from '../../storage/archive/names.js';
import type { ChangeBuffer, Recognition } from './change-buffer.js';
import type { BackedUpMember } from './target.js';

export class Ancestry {
  readonly source: AncestryRecord['source'];
  private readonly member: BackedUpMember;
  private readonly buffer: ChangeBuffer;
  private readonly memberDir: string;
  private readonly verified: Map<string, number | null>;

  constructor(member: BackedUpMember, buffer: ChangeBuffer) {
    this.member = member;
    this.buffer = buffer;
    this.memberDir = `${member.options.dataDir}/member`;
    const { verified, source } = readAncestry(member.host.disk, this.memberDir);
    this.verified = new Map(Object.entries(verified));
    this.source = source;
  }

  /** Call this when the member has caught up after its start, before it serves clients. */
  limitToRestart(): void {
    const open = [...this.verified].filter(([, limit]) => limit === null);
    for (const [id] of open) this.verified.set(id, this.member.appliedIndex);
    if (open.length > 0) this.save();
  }

  /** Compares an entry of a timeline with the member's log, and remembers the result. */
  examine(id: string, entry: Link): Recognition {
    const recognition = this.buffer.recognize(entry);
    if (recognition === 'different') this.refute(id);
    else if (recognition !== 'unknown') this.confirm(id);
    return recognition;
  }

  confirm(id: string): void {
    if (this.verified.get(id) === null) return;
    this.verified.set(id, null);
    this.save();
  }

  refute(id: string): void {
    if (this.verified.delete(id)) this.save();
  }

  /** Whether the timeline up to `tip` is proven to be the member's history. */
  contains(id: string, tip: Link): boolean {
    this.examine(id, tip);
    const limit = this.verified.get(id);
    return limit !== undefined && tip.index <= (limit ?? this.member.appliedIndex);
  }

  /**
   * Forgets the timelines that are gone. Returns one that has not expired: retention always leaves a
   * later one, or the one that the member continues.
   */
  takeLost(timelines: readonly Timeline[]): string | undefined {
    const listed = timelines.map(({ id }) => id);
    const gone = [...this.verified.keys()].filter((id) => !listed.includes(id));
    const isContinued = listed.some((id) => this.verified.has(id));
    for (const id of gone) this.refute(id);
    const newest = timelines.at(-1)?.number ?? 0;
    return isContinued ? undefined : gone.find((id) => Number(id.split('-')[1]) >= newest);
  }

  private save(): void {
    const { host, log } = this.member;
    const record = { verified: Object.fromEntries(this.verified), source: this.source };
    try {
      writeAncestry(host.disk, this.memberDir, record);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      log.warn('failed to record the backup timelines of this member', { error: error.message });
    }
  }
}
