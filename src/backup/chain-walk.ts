// Checks by their names that the segments after a base lead to the end of the timeline.
//
// A run continues the previous one. On a schedule it starts again at the base, to notice objects that
// have disappeared. It follows the rules of restore/history.ts, but in bounded memory.

import { BACKUP_CHECK_MS } from '../base/limits.js';
import type { StoreDone } from '../host/object-store.js';
import { listSegments } from '../storage/archive/listing.js';
import {
  type Base,
  type Link,
  missingSegmentText,
  type Point,
  type Segment,
} from '../storage/archive/names.js';
import type { BackupTarget } from './target.js';

/** A segment's parent is further back than this only if two members upload for a long time. */
const ENDS_MAX = 1000;

/** How far a restore from `base` gets. */
export interface Reach {
  readonly base: Base;
  readonly end: Point;
  /** Why it cannot get to the end of the timeline. */
  readonly problem: string | undefined;
}

export class ChainWalk {
  private readonly target: BackupTarget;
  /** For the ends of the latest segments, whether the base leads to them. */
  private readonly ends = new Map<string, boolean>();
  private reach: Reach | undefined;
  private lastIndex = 0;
  /** When the last run from the base ended, and how many requests it took. */
  private full = { endMs: 0, pages: 0 };

  constructor(target: BackupTarget) {
    this.target = target;
  }

  /** Each page of a run from the base delays the next such run by `pageMs`. */
  run(id: string, base: Base, pageMs: number, done: StoreDone<Reach>): void {
    const { store, clock } = this.target;
    const previous = this.reach;
    const restartMs = this.full.endMs + Math.max(BACKUP_CHECK_MS, this.full.pages * pageMs);
    const continues = previous?.base.name === base.name && clock.monotonicMs() < restartMs;
    let reach = continues ? previous : this.restart(base);
    let pages = 0;
    const visit = (page: readonly Segment[], next: () => void): void => {
      for (const segment of page) reach = this.follow(id, reach, segment);
      pages++;
      next();
    };
    this.reach = undefined;
    listSegments(store, id, this.lastIndex + 1, visit, (error) => {
      if (error !== undefined) return done(error);
      // The parent may be a late upload of another member, which only a full listing shows.
      if (continues && reach.problem !== undefined && previous.problem === undefined)
        return this.run(id, base, pageMs, done);
      if (!continues) this.full = { endMs: clock.monotonicMs(), pages };
      this.reach = reach;
      done(reach);
    });
  }

  private restart(base: Base): Reach {
    this.ends.clear();
    this.ends.set(keyOf(base), true);
    this.lastIndex = base.index;
    return { base, end: base, problem: undefined };
  }

  private follow(id: string, reach: Reach, segment: Segment): Reach {
    const { ends } = this;
    const { parent } = segment;
    const isReached = parent.index < reach.base.index || ends.get(keyOf(parent)) === true;
    this.lastIndex = segment.index;
    ends.set(keyOf(segment), isReached);
    for (const oldest of ends.keys()) {
      if (ends.size <= ENDS_MAX) break;
      ends.delete(oldest);
    }
    if (isReached) return { base: reach.base, end: segment, problem: undefined };
    return { ...reach, problem: reach.problem ?? missingSegmentText(id, parent) };
  }
}

function keyOf({ index, mark }: Link): string {
  return `${index}-${mark}`;
}
