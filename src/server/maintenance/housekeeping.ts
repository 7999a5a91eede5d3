// What a member does for the data that it keeps: free pages, old revisions, equality with the
// others. One door, so that the server carries none of it.

import type { Revision } from '../../base/units.js';
import type { AskPeer } from '../../peer/ports.js';
import { AlarmAction, encodeAlarmRequest, newAlarmRequest } from '../../wire/gen/etcdserverpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import { AutoCompaction } from './auto-compaction.js';
import { CorruptionChecks } from './corruption-checks.js';
import { Defragmentations } from './defragment.js';
import { HistoryAges } from './history-ages.js';
import type { DataDirPaths } from '../../storage/datadir.js';
import type { MaintainedMember } from './maintained-member.js';
import { RetentionFile } from './retention-file.js';
import { Scrub, type ScrubPorts } from './scrub.js';
import { SpaceControl, type SpacePorts } from './space-control.js';
import { TenantSpace } from './tenant-space.js';

interface HousekeepingPorts extends Pick<ScrubPorts, 'walExtent'> {
  readonly paths: DataDirPaths;
  readonly hasQueuedWrites: SpacePorts['hasQueuedWrites'];
  readonly followsGoEtcd: SpacePorts['followsGoEtcd'];
  readonly voterQuotas: SpacePorts['voterQuotas'];
  readonly askPeer: AskPeer;
  /** Begins a new WAL segment, and takes a snapshot once an entry in it is applied. */
  readonly renewLog: (onSegment: () => void) => void;
}

export class Housekeeping {
  readonly defragmentations: Defragmentations;
  readonly corruption: CorruptionChecks;
  readonly space: SpaceControl;
  readonly tenantSpace: TenantSpace;
  private readonly ages: HistoryAges;
  private readonly compaction: AutoCompaction | undefined;
  private readonly scrub: Scrub;

  constructor(
    member: MaintainedMember,
    { paths, askPeer, walExtent, renewLog, ...ports }: HousekeepingPorts,
  ) {
    const { options } = member;
    this.defragmentations = new Defragmentations(member, paths.dbPath);
    this.scrub = new Scrub(member, {
      walExtent,
      replaceWal: () => renewLog(() => proposeNothing(member)),
    });
    this.ages = new HistoryAges(member, new RetentionFile(member, `${paths.memberDir}/retention`));
    this.compaction = options.retention && new AutoCompaction(member, this.ages, options.retention);
    const { defragmentations, compaction: autoCompaction } = this;
    const spacePorts = { ...ports, defragmentations, autoCompaction };
    this.space = new SpaceControl(member, spacePorts);
    this.tenantSpace = new TenantSpace(member, this.space, this.ages);
    this.corruption = new CorruptionChecks(member, askPeer);
  }

  start(): void {
    this.corruption.start();
    this.ages.start(() => this.compaction?.tick());
    this.compaction?.start();
    this.space.check();
    this.scrub.start();
  }

  /** A received snapshot has replaced a state that had this revision. */
  onSnapshot(earlierRevision: Revision): void {
    this.ages.onSnapshot(earlierRevision);
    this.space.onSnapshot();
  }

  stop(): void {
    this.corruption.stop();
    this.ages.stop();
    this.compaction?.stop();
    this.scrub.stop();
  }
}

/** Listing the alarms is an entry without an effect. If it is lost, the next scrub proposes another. */
function proposeNothing(member: MaintainedMember): void {
  const bytes = encodeAlarmRequest(newAlarmRequest({ action: AlarmAction.get }));
  member.write({ kind: RequestKind.alarm, bytes }, () => undefined);
}
