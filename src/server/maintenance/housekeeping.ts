// What a member does for the data that it keeps: free pages, old revisions, equality with the
// others. One door, so that the server carries none of it.

import type { AskPeer } from '../../peer/ports.js';
import { AlarmAction, encodeAlarmRequest, newAlarmRequest } from '../../wire/gen/etcdserverpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import { AutoCompaction } from './auto-compaction.js';
import { CorruptionChecks } from './corruption-checks.js';
import { Defragmentations } from './defragment.js';
import type { DataDirPaths } from '../../storage/datadir.js';
import type { MaintainedMember } from './maintained-member.js';
import { RetentionFile } from './retention-file.js';
import { Scrub, type ScrubPorts } from './scrub.js';
import { SpaceControl, type SpacePorts } from './space-control.js';
import { TenantSpace } from './tenant-space.js';

interface HousekeepingPorts extends Pick<ScrubPorts, 'walExtent'> {
  readonly paths: DataDirPaths;
  readonly propose: SpacePorts['propose'];
  readonly followsGoEtcd: SpacePorts['followsGoEtcd'];
  readonly askPeer: AskPeer;
  /** Begins a new WAL segment, and takes a snapshot once an entry in it is applied. */
  readonly renewLog: (onSegment: () => void) => void;
}

export class Housekeeping {
  readonly defragmentations: Defragmentations;
  readonly corruption: CorruptionChecks;
  readonly space: SpaceControl;
  readonly tenantSpace: TenantSpace;
  private readonly compaction: AutoCompaction | undefined;
  private readonly scrub: Scrub;

  constructor(
    member: MaintainedMember,
    { paths, propose, followsGoEtcd, askPeer, walExtent, renewLog }: HousekeepingPorts,
  ) {
    const { options } = member;
    this.defragmentations = new Defragmentations(member, paths.dbPath);
    this.scrub = new Scrub(member, {
      walExtent,
      replaceWal: () => renewLog(() => proposeNothing(member)),
    });
    this.compaction =
      options.retention &&
      new AutoCompaction(
        member,
        new RetentionFile(member, `${paths.memberDir}/retention`),
        options.retention,
      );
    const { defragmentations, compaction: autoCompaction } = this;
    const spacePorts = { propose, followsGoEtcd, defragmentations, autoCompaction };
    this.space = new SpaceControl(member, spacePorts);
    this.tenantSpace = new TenantSpace(member, this.space);
    this.corruption = new CorruptionChecks(member, askPeer);
  }

  start(): void {
    this.corruption.start();
    this.compaction?.start();
    this.space.check();
    this.scrub.start();
  }

  stop(): void {
    this.corruption.stop();
    this.compaction?.stop();
    this.space.pacer?.halt();
    this.scrub.stop();
  }
}

/** Listing the alarms is an entry without an effect. If it is lost, the next scrub proposes another. */
function proposeNothing(member: MaintainedMember): void {
  const bytes = encodeAlarmRequest(newAlarmRequest({ action: AlarmAction.get }));
  member.write({ kind: RequestKind.alarm, bytes }, () => undefined);
}
