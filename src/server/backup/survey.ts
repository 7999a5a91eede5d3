// Finds the timeline that this member's history continues, and its last archived entry: the tip.
//
// Cluster ID, index and term prove nothing, because a restored cluster repeats all three. A member
// continues a timeline only if it has itself applied the very entry at the tip.

import { fromUtf8 } from '../../base/bytes.js';
import { hex } from '../../base/units.js';
import { BackupError, type StoreDone } from '../../host/object-store.js';
import { listSegments, listTimelines } from '../../storage/archive/listing.js';
import {
  type Link,
  ORIGIN_FILE,
  type Segment,
  type Timeline,
} from '../../storage/archive/names.js';
import { type BackedUpMember, type BackupTarget, catchUp } from './target.js';

interface Match {
  readonly timeline: Timeline;
  readonly tip: Link;
  /** Another member has extended the timeline since the last survey. */
  readonly hasOtherWriter: boolean;
}

export interface Findings {
  readonly match: Match | undefined;
  readonly nextNumber: number;
}

export class Survey {
  private readonly member: BackedUpMember;
  private readonly target: BackupTarget;
  private readonly acceptedClusters: readonly string[];
  /** Timelines with entries that this cluster has not committed. */
  private readonly diverged = new Set<string>();
  private last: Match | undefined;

  constructor(member: BackedUpMember, target: BackupTarget) {
    this.member = member;
    this.target = target;
    this.acceptedClusters = [hex(member.clusterId), readOrigin(member)];
  }

  run(done: StoreDone<Findings>): void {
    const [ownId] = this.acceptedClusters;
    listTimelines(this.target.store, (timelines) => {
      if (timelines instanceof BackupError) return done(timelines);
      const newest = timelines.at(-1);
      const isAccepted = timelines.some(({ clusterId }) =>
        this.acceptedClusters.includes(clusterId),
      );
      if (newest !== undefined && !isAccepted) {
        const owner = `belongs to cluster ${newest.clusterId}, not to this cluster (${ownId})`;
        return done(
          new BackupError(
            `the archive at ${this.target.options.url} ${owner}; use another --backup-url`,
          ),
        );
      }
      if (this.target.sealing.key === undefined && timelines.some(isEncrypted)) {
        return done(
          new BackupError(
            `the archive at ${this.target.options.url} is encrypted; set --backup-key-file, or use another --backup-url`,
          ),
        );
      }
      const candidates = timelines.filter(
        ({ id, clusterId }) => clusterId === ownId && !this.diverged.has(id),
      );
      this.search(candidates, (match) => {
        if (match instanceof BackupError) return done(match);
        this.last = match;
        done({ match, nextNumber: (newest?.number ?? 0) + 1 });
      });
    });
  }

  /** Newest first, so that members which began timelines concurrently settle on the same one. */
  private search(candidates: Timeline[], done: StoreDone<Match | undefined>): void {
    const timeline = candidates.pop();
    if (timeline === undefined) done(undefined);
    else if (timeline.start === undefined) this.search(candidates, done);
    else {
      this.examine(timeline, timeline.start, (match) =>
        match === undefined ? this.search(candidates, done) : done(match),
      );
    }
  }

  private examine(timeline: Timeline, start: Link, done: StoreDone<Match | undefined>): void {
    const member = this.member;
    const { store, buffer } = this.target;
    const fromIndex =
      this.last?.timeline.id === timeline.id ? this.last.tip.index : buffer.firstIndex;
    let tip = start;
    let hasOtherWriter = false;
    const visit = (page: readonly Segment[], next: () => void): void => {
      tip = page.at(-1) ?? tip;
      hasOtherWriter ||= page.some(
        ({ index, writer }) => index > fromIndex && writer !== hex(member.localId),
      );
      if (tip.index <= member.appliedIndex) next();
      else {
        catchUp(member, (error) => {
          if (tip.index <= member.appliedIndex) return next();
          if (error === undefined) this.diverged.add(timeline.id);
          done(error);
        });
      }
    };
    listSegments(store, timeline.id, fromIndex, visit, (error) =>
      done(error ?? (buffer.contains(tip) ? { timeline, tip, hasOtherWriter } : undefined)),
    );
  }
}

/** Uses only names, because members need no permission to read objects. */
function isEncrypted({ bases }: Timeline): boolean {
  return bases.some(({ name }) => name.endsWith('.db.enc'));
}

/** The ID of the cluster from whose archive this member was restored, if any. */
function readOrigin({ host: { disk }, options }: BackedUpMember): string {
  const path = `${options.dataDir}/member/${ORIGIN_FILE}`;
  if (disk.stat(path) === undefined) return '';
  const file = disk.open(path, { mode: 'read' });
  const bytes = new Uint8Array(16);
  const length = file.readAt(bytes, 0);
  file.close();
  return fromUtf8(bytes.subarray(0, length)).trim();
}
