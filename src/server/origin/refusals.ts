// The two ways in which a member ends after a restore that did not give all members the same data.

import { hex, type MemberId } from '../../base/units.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import type { Membership } from '../../cluster/membership.js';
import type { Clock } from '../../host/host.js';
import type { DataDirPaths } from '../../storage/datadir.js';

/** A rejected stream is dialed again ten times per second. */
const REJECTION_MS = 2000;

export interface Difference {
  readonly member: MemberRecord;
  readonly reason: string;
}

/** For a restored member that cannot be in a majority. */
export function minorityRefusal(paths: DataDirPaths, differences: readonly Difference[]): string {
  const reasons = differences.map(({ member, reason }) => `${nameOf(member)}: ${reason}`);
  return `this member was restored from other data than its peers have. ${reasons.join('; ')}. ${remedy(paths)}`;
}

/** Counts the restored peers that reject this member. No verdict is stored: they will do so again. */
export class Rejections {
  private readonly clock: Clock;
  private readonly paths: DataDirPaths;
  private readonly receivedUs = new Map<MemberId, number>();

  constructor(clock: Clock, paths: DataDirPaths) {
    this.clock = clock;
    this.paths = paths;
  }

  /** Returns the reason to stop, once they and the voters known to differ are a majority. */
  add(
    id: MemberId,
    membership: Membership,
    differs?: (id: MemberId) => boolean,
  ): string | undefined {
    const nowUs = this.clock.monotonicUs();
    this.receivedUs.set(id, nowUs);
    const voters = membership.members().filter(({ isLearner }) => !isLearner);
    const rejecting = voters.filter(
      (voter) =>
        differs?.(voter.id) ||
        nowUs - (this.receivedUs.get(voter.id) ?? -Infinity) < REJECTION_MS * 1000,
    );
    if (2 * rejecting.length <= voters.length) return undefined;
    return `this member was not restored with its peers ${rejecting.map(nameOf).join(', ')}. ${remedy(this.paths)}. Only if it was, and has lost member/origin, start it with --restore-check=false`;
  }
}

function remedy({ dataDir }: DataDirPaths): string {
  return (
    `If the peers have a quorum and the right data, move ${dataDir} and any --wal-dir aside, and start with --join and --join-replace. ` +
    'Otherwise stop all members, move their directories aside, and restore each from the same snapshot file with the same --bump-revision and a new --initial-cluster-token'
  );
}

function nameOf({ id, name }: MemberRecord): string {
  return name === '' ? `member ${hex(id)}` : name;
}
