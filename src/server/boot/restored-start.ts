// Starts the comparison of a restored member with its peers (server/origin). Nothing is written.

import { hex } from '../../base/units.js';
import type { Membership } from '../../cluster/membership.js';
import type { WalReplay } from '../../storage/wal/wal-replay.js';
import { takeFingerprint } from '../origin/fingerprint.js';
import { BLOCKED, type Origin, readOrigin, tagOf } from '../origin/origin-file.js';
import { reportText } from '../origin/peer-report.js';
import { RestoreCheck, type RestoreCheckPorts } from '../origin/restore-check.js';
import type { Opened } from '../state/open-database.js';

export interface RestoredStartPorts extends RestoreCheckPorts {
  /** Sets the body of the 503 that the peer port responds with during boot. */
  readonly announce?: (text: string) => void;
}

export interface OpenedMember {
  readonly opened: Opened;
  readonly replay: WalReplay;
  readonly membership: Membership;
  /** By --force-new-cluster, which removes every peer. */
  readonly isForced?: boolean;
}

/**
 * Calls `done` with the reason for a refusal, or with the running check. A member that was never restored
 * has none, and `done` then runs in this call.
 */
export function checkRestore(
  ports: RestoredStartPorts,
  member: OpenedMember,
  done: (result: RestoreCheck | string | undefined) => void,
): { cancel(): void } {
  const { host, log, paths } = ports;
  const { opened, membership } = member;
  const { clusterId, localId } = membership;
  let cancel = (): void => undefined;
  const begin = (origin: Origin): void => {
    const check = new RestoreCheck(ports, origin, membership);
    cancel = () => check.stop();
    if (member.isForced) check.skip();
    ports.announce?.(
      reportText(clusterId, { members: membership.members(), origin, hasLog: true }),
    );
    check.begin((refusal) => done(refusal ?? check));
  };
  const stored = ports.member.checksRestore ? readOrigin(host.disk, log, paths) : undefined;
  if (!ports.member.checksRestore || !isJustRestored(member)) {
    if (stored === undefined) done(undefined);
    else begin(stored);
  } else {
    log.info('hashing the restored data to compare it with the other members');
    const job = takeFingerprint(host.jobs, opened, (fingerprint) => {
      const others = membership.members().filter(({ id }) => id !== localId);
      const peers = Object.fromEntries(others.map(({ id }) => [hex(id), BLOCKED]));
      const nonce = [host.random.u32(), host.random.u32()].join('-');
      // The file is from an earlier restore if only snap/ and wal/ were replaced.
      const isCurrent = stored !== undefined && tagOf(stored) === tagOf(fingerprint);
      begin(isCurrent ? stored : { ...fingerprint, nonce, peers });
    });
    cancel = () => job.cancel();
  }
  return { cancel: () => cancel() };
}

/** No leader has term 1, and only a leader's entries could have written data or a cluster version. */
function isJustRestored({ opened, replay, membership }: OpenedMember): boolean {
  const { index, term } = replay.snapshot;
  const hasData = opened.records.newestMain > 1 || membership.clusterVersion() !== undefined;
  const isAtSnapshot = replay.lastIndex === index && opened.backend.consistentIndex() === index;
  return term === 1 && isAtSnapshot && hasData && membership.members().length > 1;
}
