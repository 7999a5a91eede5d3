// What must be true before a member may start on a data directory; everything here only reads.
//
// A directory that this program must not touch (damaged, foreign, newer, or holding what has no
// room here yet) is refused with one line, and stays byte for byte as it was. Entries that are not
// applied yet are looked at one by one: an entry kind that nobody here applies must stop the boot,
// not the running member.

import { fromLatin1, fromUtf8, readU64BigEndian } from '../../base/bytes.js';
import { COUNTER_END, hex, type MemberId, type Revision } from '../../base/units.js';
import { compareVersions, minorOnly, SERVER_VERSION } from '../../base/version.js';
import { parseMember } from '../../cluster/member-record.js';
import { storedClusterVersion } from '../../cluster/membership.js';
import type { Backend } from '../../storage/backend/backend.js';
import { isRevision, REVISION_BYTES } from '../../storage/revision-key.js';
import { schemaRefusal } from '../../storage/schema.js';
import type { WalReplay } from '../../storage/wal/wal-replay.js';
import {
  decodeAlarmMember,
  decodeInternalRaftRequest,
  type InternalRaftRequest,
} from '../../wire/gen/etcdserverpb.js';
import { decodeRole, decodeUser } from '../../wire/gen/authpb.js';
import { decodeLease } from '../../wire/gen/leasepb.js';
import { decodeConfChange, type Entry, EntryType } from '../../wire/gen/raftpb.js';
import { ProtobufError } from '../../wire/protobuf.js';
import { decodeV2Request } from '../v2-store/v2-requests.js';

/** Why the member does not start; undefined: it may. */
export type Complaint = string | undefined;

/** The database of a member that ran before. */
export function checkBackend(backend: Backend, localId: MemberId): Complaint {
  const complaint = checkRecords(backend) ?? schemaRefusal(backend);
  if (complaint !== undefined) return complaint;
  const version = storedClusterVersion(backend);
  if (version === undefined && backend.get('cluster', 'clusterVersion') !== undefined) {
    return 'the database is corrupt: clusterVersion in bucket cluster is not a valid version';
  }
  if (version !== undefined && compareVersions(minorOnly(version), SERVER_VERSION) > 0) {
    return 'invalid downgrade; server version is lower than determined cluster version';
  }
  return checkMembers(backend, localId);
}

/**
 * Records that the state is built from must be readable now: later the start has written already.
 * Keys are looked at in the pass over the file, members below.
 */
export function checkRecords(backend: Backend): Complaint {
  return (
    checkCounter(backend, 'consistent_index') ??
    checkCounter(backend, 'term') ??
    checkRevision(backend, 'scheduledCompactRev') ??
    checkRevision(backend, 'finishedCompactRev') ??
    checkBucket(backend, 'lease', (_key, value) => decodeLease(value)) ??
    checkBucket(backend, 'alarm', (key) => decodeAlarmMember(fromLatin1(key))) ??
    checkBucket(backend, 'authUsers', (_key, value) => decodeUser(value)) ??
    checkBucket(backend, 'authRoles', (_key, value) => decodeRole(value)) ??
    checkAuthRevision(backend)
  );
}

/**
 * Above the compact revision no revision may be missing (`newestMissing`: restore.ts): a page or a
 * record would be lost, or changed into another.
 */
export function checkRevisions(backend: Backend, newestMissing: Revision): Complaint {
  const compactions = ['scheduledCompactRev', 'finishedCompactRev'].map((key) => {
    const value = backend.get('meta', key);
    return value === undefined ? 0 : readU64BigEndian(value, 0);
  });
  if (newestMissing <= Math.max(...compactions)) return undefined;
  return `the database is corrupt: changes of revision ${newestMissing} are missing`;
}

const COUNTER_BYTES = 8;

function checkCounter(backend: Backend, key: string): Complaint {
  const value = backend.get('meta', key);
  if (value === undefined) return undefined;
  if (value.length === COUNTER_BYTES && readU64BigEndian(value, 0) < COUNTER_END) return undefined;
  return `the database is corrupt: ${key} in bucket meta is not a valid index`;
}

function checkAuthRevision(backend: Backend): Complaint {
  const value = backend.get('auth', 'authRevision');
  if (value === undefined) return undefined;
  if (value.length === COUNTER_BYTES && readU64BigEndian(value, 0) < COUNTER_END) return undefined;
  return 'the database is corrupt: authRevision in bucket auth is not a valid revision';
}

function checkRevision(backend: Backend, key: string): Complaint {
  const value = backend.get('meta', key);
  if (value === undefined) return undefined;
  if (value.length === REVISION_BYTES && isRevision(value, 0, REVISION_BYTES)) return undefined;
  return `the database is corrupt: ${key} in bucket meta is not a valid revision`;
}

function checkBucket(
  backend: Backend,
  bucket: 'lease' | 'alarm' | 'authUsers' | 'authRoles',
  decode: (key: string, value: Uint8Array) => unknown,
): Complaint {
  let complaint: Complaint;
  backend.scan(bucket, '', undefined, (key, value) => {
    complaint = undecodable(() => decode(key, value));
    return complaint === undefined;
  });
  if (complaint === undefined) return undefined;
  return `the database is corrupt: a record in bucket ${bucket} cannot be parsed (${complaint})`;
}

/** The decoders throw on foreign bytes: this is their border here. */
function undecodable(decode: () => unknown): Complaint {
  try {
    decode();
    return undefined;
  } catch (error) {
    if (error instanceof ProtobufError) return error.message;
    throw error;
  }
}

function checkMembers(backend: Backend, localId: MemberId): Complaint {
  let complaint: Complaint;
  backend.scan('members', '', undefined, (key, value) => {
    if (parseMember(fromUtf8(value)) === undefined) {
      complaint = `cannot parse member ${key} in the database`;
    }
    return complaint === undefined;
  });
  backend.scan('members_removed', '', undefined, (key) => {
    if (!/^[0-9a-f]{1,16}$/i.test(key)) complaint = 'cannot parse a removed member in the database';
    return complaint === undefined;
  });
  if (backend.get('members_removed', hex(localId)) !== undefined) {
    complaint = 'the member has been permanently removed from the cluster';
  }
  return complaint;
}

/** The log behind what the database holds. */
export function checkEntries(replay: WalReplay, consistentIndex: number): Complaint {
  for (const entry of replay.entries) {
    if (entry.index <= consistentIndex) continue;
    const complaint = checkEntry(entry);
    if (complaint !== undefined) return `log entry ${entry.index}: ${complaint}`;
  }
  return undefined;
}

export function checkEntry(entry: Entry): Complaint {
  const { data } = entry;
  if (data === undefined || data.length === 0 || decodeV2Request(entry) !== undefined)
    return undefined;
  if (entry.type === EntryType.confChangeV2)
    return 'unexpected ConfChangeV2, which etcd never writes';
  let complaint: Complaint;
  const undecoded = undecodable(() => {
    if (entry.type === EntryType.confChange) decodeConfChange(data);
    else complaint = checkRequest(decodeInternalRaftRequest(data));
  });
  if (undecoded === undefined) return complaint;
  return `invalid request (${undecoded})`;
}

function checkRequest(request: InternalRaftRequest): Complaint {
  // Everything but the header and the oldest form of an id is a request.
  const { id: _id, header: _header, ...kinds } = request;
  const isServed = Object.values(kinds).some((kind) => kind !== undefined);
  return isServed ? undefined : 'request type is not supported by this version';
}
