// Why a snapshot may not have the member's data, even if every file that it was made from is intact.

import { EMPTY_BYTES } from '../../base/bytes.js';
import { hex } from '../../base/units.js';
import { isAtLeast36 } from '../../cluster/version-rules.js';
import { planPath } from '../../server/examination/replacement-plan.js';
import type { State } from '../../server/state/state.js';
import { decodeV2Request } from '../../server/v2-store/v2-requests.js';
import { V2Store } from '../../server/v2-store/v2-store.js';
import { KEYS_PATH } from '../../server/v2-store/v2-tree.js';
import { readSnapshotFile } from '../../storage/snapshot-file.js';
import { checkVerdict, readDamageVerdict } from '../../storage/verdict-file.js';
import { AlarmType } from '../../wire/gen/etcdserverpb.js';
import { type DirectorySurvey, snapFiles } from './directory-survey.js';

export function directoryDoubts(
  directory: DirectorySurvey,
  { membership, alarms }: State,
): string[] {
  const { host, paths, log } = directory;
  return [
    !readDamageVerdict(host.disk, paths) && checkVerdict(host.disk, paths),
    host.disk.stat(planPath(paths)) &&
      `a repair is unfinished, so ${paths.memberDir}/damaged-* may have more data; salvage that too`,
    foreignLog(directory),
    alarms
      .list(AlarmType.corrupt)
      .some(({ memberId }) => [0n, log.memberId ?? memberId].includes(memberId)) &&
      'a CORRUPT alarm says that the data of this member may differ from that of the others',
    !isAtLeast36(membership.clusterVersion()) &&
      mayHaveV2Keys(directory) &&
      'the v2 store may have keys, which a snapshot lacks unless etcdctl copy-v2 has copied them',
  ].filter((doubt) => typeof doubt === 'string');
}

function foreignLog({ log, newest, paths }: DirectorySurvey): string | undefined {
  const { buckets, incompleteBuckets } = newest;
  if (log.memberId === undefined || !buckets.get('members')?.size) return undefined;
  const id = hex(log.memberId);
  const mayList = (name: string): boolean =>
    incompleteBuckets.has(name) || buckets.get(name)?.has(id) === true;
  if (mayList('members') || mayList('members_removed')) return undefined;
  return `the WAL in ${paths.walDir} belongs to member ${id}, which the database does not list; it may be from another cluster`;
}

export function mayHaveV2Keys(directory: DirectorySurvey): boolean {
  const { host, log, damage } = directory;
  for (const entry of log.entries({ from: 1, to: log.lastIndex }))
    if (decodeV2Request(entry)?.path.startsWith(`${KEYS_PATH}/`)) return true;
  const path = snapFiles(directory, '.snap').sort().at(-1);
  if (path === undefined) return false;
  if (damage.some(({ file }) => file === path)) return true;
  const snapshot = readSnapshotFile(host.disk, path);
  const store = V2Store.parse(0n, 0, ('data' in snapshot && snapshot.data) || EMPTY_BYTES);
  return typeof store === 'string' || Boolean(store.tree.get(KEYS_PATH)?.children?.size);
}
