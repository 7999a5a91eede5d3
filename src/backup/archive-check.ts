// Finds the newest point of the member's timeline that can be restored, from what the target returns.
//
// Every member checks the names, which needs no quorum. The uploader also reads the objects. The two
// run independently, so that a long download does not delay the discovery of a missing object.

import { BACKUP_IDLE_SURVEY_MS, BACKUP_SURVEY_MS } from '../base/limits.js';
import { BackupError } from '../host/object-store.js';
import type { Base, Point, Timeline } from '../storage/archive/names.js';
import { ChainWalk, type Reach } from './chain-walk.js';
import { ReadBack, type Reading } from './read-back.js';
import type { BackedUpMember, BackupTarget } from './target.js';

/** How long the uploader does without reading after the target has refused it. */
const DENIED_MS = 3_600_000;

export interface Restorable {
  readonly timelineId: string;
  readonly point: Point;
  /** Its objects were read, not only listed, and its base has the verdict `verified`. */
  readonly isVerified: boolean;
}

interface Activity {
  readonly isUploader: boolean;
  readonly isIdle: boolean;
}

export class ArchiveCheck {
  private readonly member: BackedUpMember;
  private readonly target: BackupTarget;
  private readonly onFailure: (error: BackupError) => void;
  private readonly walk: ChainWalk;
  private readonly readBack: ReadBack;
  private readonly damagedBases = new Set<string>();
  private timeline: Timeline | undefined;
  private reach: Reach | undefined;
  private reading: Reading | undefined;
  private isWalking = false;
  private isReading = false;
  private deniedUntilMs = 0;
  private reported: string | undefined;

  constructor(
    member: BackedUpMember,
    target: BackupTarget,
    onFailure: (error: BackupError) => void,
  ) {
    this.member = member;
    this.target = target;
    this.onFailure = onFailure;
    this.walk = new ChainWalk(target);
    this.readBack = new ReadBack(target);
  }

  get restorable(): Restorable | undefined {
    const { timeline, reach, reading } = this;
    if (timeline === undefined || reach === undefined || this.base === undefined) return undefined;
    const read = reading?.end;
    const point = read !== undefined && read.index < reach.end.index ? read : reach.end;
    const isVerified = read !== undefined && this.base.verdict === 'verified';
    return { timelineId: timeline.id, point, isVerified };
  }

  /** Whether the newest base with a verdict comes from a damaged database. */
  get isRejected(): boolean {
    return this.timeline?.bases.findLast(({ verdict }) => verdict)?.verdict === 'rejected';
  }

  /** Only a new base makes the latest state restorable again. */
  get isDamaged(): boolean {
    const { base } = this;
    const newest = this.timeline?.bases.findLast((each) => this.counts(each));
    if (newest === undefined) return false;
    if (base === undefined || base.index < newest.index) return true;
    return [this.reach, this.reading].some(
      (result) => result?.base.name === base.name && result.problem !== undefined,
    );
  }

  /** The one from which a restore of the latest state succeeds. */
  private get base(): Base | undefined {
    return this.timeline?.bases.findLast(
      (base) => this.counts(base) && !this.damagedBases.has(base.name),
    );
  }

  /** After a rejection, a new base counts only once it is verified. */
  private counts({ verdict }: Base): boolean {
    return verdict === 'verified' || (verdict === undefined && !this.isRejected);
  }

  /** `timeline` comes from a fresh listing. It is undefined if it has disappeared. */
  run(timeline: Timeline | undefined, { isUploader, isIdle }: Activity): void {
    if (timeline?.id !== this.timeline?.id) this.reach = undefined;
    if (timeline?.id !== this.timeline?.id || !isUploader) this.reading = undefined;
    this.timeline = timeline;
    for (const name of this.damagedBases) {
      if (!timeline?.bases.some((base) => base.name === name)) this.damagedBases.delete(name);
    }
    const { base } = this;
    if (timeline === undefined || base === undefined) return;
    // In an idle cluster, it is enough that the uploader lists a long timeline at each survey.
    const pageMs = isIdle && !isUploader ? BACKUP_IDLE_SURVEY_MS / 2 : BACKUP_SURVEY_MS;
    if (!this.isWalking) this.checkNames(timeline.id, base, pageMs);
    const mayRead = isUploader && this.target.clock.monotonicMs() >= this.deniedUntilMs;
    if (mayRead && !this.isReading) this.checkContents(timeline.id, base, isIdle);
  }

  private checkNames(id: string, base: Base, pageMs: number): void {
    this.isWalking = true;
    this.walk.run(id, base, pageMs, (reach) => {
      this.isWalking = false;
      if (reach instanceof BackupError) this.onFailure(reach);
      else if (id === this.timeline?.id) {
        this.reach = reach;
        this.report(reach);
      }
    });
  }

  private checkContents(id: string, base: Base, isIdle: boolean): void {
    this.isReading = true;
    this.readBack.run(id, base, isIdle, (reading) => {
      this.isReading = false;
      if (reading instanceof BackupError) this.onReadError(reading);
      else if (id === this.timeline?.id) {
        this.reading = reading;
        this.report(reading);
        if (reading.end === undefined) this.damagedBases.add(base.name);
      }
    });
  }

  private onReadError(error: BackupError): void {
    if (error.kind !== 'denied') this.onFailure(error);
    else {
      this.deniedUntilMs = this.target.clock.monotonicMs() + DENIED_MS;
      this.reading = undefined;
      this.member.log.warn(
        'cannot read the backup back; only its object names are checked, and nothing expires until this member may read objects',
        {
          error: error.message,
        },
      );
    }
  }

  /** Retention may have removed what an older base needed. */
  private report({ base, problem }: Reach | Reading): void {
    if (problem === undefined || base.name !== this.base?.name || base.name === this.reported)
      return;
    this.reported = base.name;
    this.member.log.warn('the backup is damaged; the uploader takes a new base snapshot', {
      error: problem,
    });
  }
}
