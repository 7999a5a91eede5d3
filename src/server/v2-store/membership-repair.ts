// Replaces the membership in a database of etcd 3.5 with that of its v2 store, which the cluster
// really has. Raft's own record of the voters must confirm it.

import { fromUtf8 } from '../../base/bytes.js';
import type { Logger } from '../../base/log.js';
import { hex, type MemberId } from '../../base/units.js';
import { type MemberRecord, memberJson } from '../../cluster/member-record.js';
import type { Membership } from '../../cluster/membership.js';
import type { Backend } from '../../storage/backend/backend.js';
import type { Snapshot } from '../../wire/gen/raftpb.js';
import { V2Store } from './v2-store.js';

type Configuration = Record<'voters' | 'learners', readonly MemberId[]>;

/** Returns the reason if the snapshot has no v2 store that agrees with its ConfState. */
export function v2StoreOf({ data, metadata }: Snapshot, localId: MemberId): V2Store | string {
  if (data === undefined || metadata?.confState === undefined) return 'it is missing';
  const store = V2Store.parse(localId, metadata.index, data);
  if (typeof store === 'string') return store;
  const configuration = store.membership.configuration();
  return roleDifference(configuration, 'the v2 store', metadata.confState) ?? store;
}

/** A database that is ahead of the known entries may have applied other membership changes. */
export function checkDatabasePosition(store: V2Store, backend: Backend): string | undefined {
  if (!overridesDatabase(store) || backend.consistentIndex() <= store.appliedIndex) return;
  const json = fromUtf8(backend.get('meta', 'confState') ?? new Uint8Array());
  const idsOf = (name: string): MemberId[] =>
    new RegExp(`"${name}":\\[[\\d,]*`).exec(json)?.[0].match(/\d+/g)?.map(BigInt) ?? [];
  const recorded = { voters: idsOf('voters'), learners: idsOf('learners') };
  if (roleDifference(store.membership.configuration(), '', recorded) === undefined) return;
  return `the database is at index ${backend.consistentIndex()}, but its membership is known only up to index ${store.appliedIndex}`;
}

/** Describes the first member whose role in `place` is not the one that Raft recorded. */
export function roleDifference(
  stored: Configuration,
  place: string,
  recorded: Configuration,
): string | undefined {
  const id = [stored, recorded]
    .flatMap(({ voters, learners }) => [...voters, ...learners])
    .find((one) => roleOf(one, stored) !== roleOf(one, recorded));
  if (id === undefined) return undefined;
  return `member ${hex(id)} is ${roleOf(id, stored)} in ${place} but ${roleOf(id, recorded)} in the Raft log`;
}

/** One line for each member that `repairMembership` would change. */
export function membershipDrift(
  store: V2Store | undefined,
  stored: Membership,
  exceptIds: readonly MemberId[] = [],
): string[] {
  if (store === undefined || !overridesDatabase(store)) return [];
  const actual = store.membership;
  const text = (member: MemberRecord | undefined): string =>
    member === undefined ? 'absent' : memberJson(member).replace(/"id":\d+,/, '');
  return [...new Set([...stored.members(), ...actual.members()].map(({ id }) => id))]
    .filter((id) => !exceptIds.includes(id) && text(stored.member(id)) !== text(actual.member(id)))
    .map((id) => `member ${hex(id)}: ${text(stored.member(id))} -> ${text(actual.member(id))}`);
}

/** Needs no commit of its own: after a crash, boot derives the same repair. */
export function repairMembership(
  store: V2Store | undefined,
  stored: Membership,
  log: Logger,
): void {
  if (store === undefined || !overridesDatabase(store)) return;
  const changes = membershipDrift(store, stored);
  stored.replaceMembers(store.membership.members(), store.membership.removedIds());
  if (changes.length > 0)
    log.warn('corrected the membership in the database from the v2 store', { changes });
}

function overridesDatabase({ isInUse, wasRunByGo }: V2Store): boolean {
  return isInUse || wasRunByGo;
}

function roleOf(id: MemberId, { voters, learners }: Configuration): string {
  if (voters.includes(id)) return 'a voter';
  return learners.includes(id) ? 'a learner' : 'absent';
}
