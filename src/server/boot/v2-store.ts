// Checks the v2 store that etcd 3.5 keeps in its snapshot files, before a member starts without it.
//
// For 3.5 the v2 store is the source of truth for the membership, and some releases let the copy in
// the database drift: a removed member stays, or a promoted one remains a learner. Later versions
// use only the database, and would compute the wrong quorum.

import { fromUtf8 } from '../../base/bytes.js';
import { V2_COPIED_KEY } from '../../base/key-space.js';
import { hex, type MemberId } from '../../base/units.js';
import { configurationOf } from '../../cluster/membership.js';
import type { Disk } from '../../host/host.js';
import type { KeyIndex } from '../../mvcc/index/key-index.js';
import type { Entry } from '../../wire/gen/raftpb.js';
import { decodeV2Request, writesV2Key } from '../state/v2-requests.js';
import type { Backend } from '../../storage/backend/backend.js';
import { snapFileName } from '../../storage/datadir.js';
import type { WalReplay } from '../../storage/wal/wal-replay.js';
import { decodeConfChange, EntryType } from '../../wire/gen/raftpb.js';

/** The tree comes first in the JSON, with the membership under /0 and then the keys under /1. */
const SEARCHED_BYTES = 16 * 1024 * 1024;
/** A node under /1 that is not a directory. Quotes inside values are escaped, so they cannot match. */
const V2_KEY = /"Path":"\/1\/[\s\S]*?"Children":null/;

/** Whether the snapshot that the log starts from holds keys. The apply loop reports later ones. */
export function hasV2Keys(disk: Disk, snapDir: string, { snapshot }: WalReplay): boolean {
  const path = `${snapDir}/${snapFileName(snapshot)}`;
  if (disk.stat(path)?.kind !== 'file') return false;
  const file = disk.open(path, { mode: 'read' });
  try {
    const bytes = new Uint8Array(Math.min(file.sizeBytes(), SEARCHED_BYTES));
    file.readAt(bytes, 0);
    return V2_KEY.test(fromUtf8(bytes));
  } finally {
    file.close();
  }
}

/** With --enable-v2, clients would take the missing keys for deleted, and the upgrade may be final. */
export function checkV2KeysCopied(
  isInSnapshot: boolean,
  { entries }: WalReplay,
  index: KeyIndex,
): string | undefined {
  const writesKey = (entry: Entry): boolean => {
    const request = decodeV2Request(entry);
    return request !== undefined && writesV2Key(request);
  };
  if (!isInSnapshot && !entries.some(writesKey)) return undefined;
  // The index is not sorted yet.
  for (let id = 1; id < index.recordsEnd(); id++)
    if (index.isKey(id) && index.isLive(id) && index.key(id) === V2_COPIED_KEY) return undefined;
  return (
    'this etcd 3.5 data directory has v2 keys that were not copied completely, so clients of --enable-v2 would miss them; ' +
    'start etcd 3.5 again and run `etcdctl copy-v2`, or start once without --enable-v2 to discard them'
  );
}

/** Compares the database with the last snapshot, for members that no later entry mentions. */
export function checkV2Membership(backend: Backend, replay: WalReplay): string | undefined {
  const { confState } = replay.snapshot;
  if (confState === undefined || confState.voters.length === 0) return undefined;
  // Without all of the later entries, a difference proves nothing.
  if (replay.olderTerms.length > 0 || backend.consistentIndex() > replay.lastIndex)
    return undefined;
  const changed = replay.entries.flatMap(({ type, data }) =>
    type === EntryType.confChange && data !== undefined ? [decodeConfChange(data).nodeId] : [],
  );
  const stored = configurationOf(backend);
  const id = [stored, confState]
    .flatMap(({ voters, learners }) => [...voters, ...learners])
    .find((one) => !changed.includes(one) && roleOf(one, stored) !== roleOf(one, confState));
  if (id === undefined) return undefined;
  return (
    `member ${hex(id)} is ${roleOf(id, stored)} in the database but ${roleOf(id, confState)} in ` +
    'the Raft log; start the latest etcd 3.5 patch release on this directory once to repair it'
  );
}

function roleOf(id: MemberId, members: Record<'voters' | 'learners', readonly MemberId[]>): string {
  if (members.voters.includes(id)) return 'a voter';
  return members.learners.includes(id) ? 'a learner' : 'absent';
}

/** By cluster version: the storage version is also missing in a new database. */
export function isOfEtcd35(backend: Backend): boolean {
  const version = backend.get('cluster', 'clusterVersion');
  return version !== undefined && /^3\.[1-5]\./.test(fromUtf8(version));
}
