// Who is in the cluster, and which version the cluster speaks: the tables `members`,
// `members_removed` and `cluster` of the backend, with a copy in memory.
//
// The backend is the truth; memory follows it in the same call, so that both change within the
// apply of one entry. Ids of removed members are kept for ever: a removed member that comes back
// with its old data must never be taken for a new one. Checks of a configuration change happen at
// apply, on every member alike, and a change that fails them is committed without effect. Source:
// etcd server/etcdserver/api/membership/cluster.go, server/storage/schema/membership.go.

import { assert } from '../base/assert.js';
import { fromLatin1, fromUtf8, utf8 } from '../base/bytes.js';
import { type EtcdError, Errors } from '../base/errors.js';
import { type ClusterId, hex, type MemberId } from '../base/units.js';
import { parseVersion, type SemanticVersion, versionText } from '../base/version.js';
import type { Backend } from '../storage/backend/backend.js';
import { compareIds } from './identity.js';
import { type MemberRecord, memberJson, parseMember } from './member-record.js';
import { storedPredecessors, storePredecessors, succeededAt } from './predecessors.js';

/** What a committed ConfChange asks for. */
export type MembershipChange =
  | { readonly kind: 'add'; readonly member: MemberRecord }
  | { readonly kind: 'promote'; readonly id: MemberId }
  | { readonly kind: 'update'; readonly member: MemberRecord }
  | { readonly kind: 'remove'; readonly id: MemberId; readonly isRepair?: boolean };

export interface DowngradeInfo {
  readonly enabled: boolean;
  /** `3.6.0`; empty when none is under way. */
  readonly targetVersion: string;
}

export type MembershipStore = Pick<Backend, 'get' | 'put' | 'delete' | 'scan'>;

export class Membership {
  private readonly store: MembershipStore;
  readonly clusterId: ClusterId;
  readonly localId: MemberId;
  private readonly learnersMax: number;
  private readonly byId = new Map<MemberId, MemberRecord>();
  /** This member. */
  private isLearner = false;
  /** For ever: see the head. */
  private readonly removed = new Set<MemberId>();
  private readonly removedForRepair = new Map<MemberId, boolean | undefined>();
  private agreedVersion: SemanticVersion | undefined;
  private downgradeInfo: DowngradeInfo = { enabled: false, targetVersion: '' };

  /** Reads what the backend holds. */
  constructor(options: {
    readonly store: MembershipStore;
    readonly clusterId: ClusterId;
    readonly localId: MemberId;
    readonly learnersMax: number;
  }) {
    this.store = options.store;
    this.clusterId = options.clusterId;
    this.localId = options.localId;
    this.learnersMax = options.learnersMax;
    this.load();
  }

  /** Ascending by id. */
  members(): readonly MemberRecord[] {
    return [...this.byId.values()].sort((a, b) => compareIds(a.id, b.id));
  }

  member(id: MemberId): MemberRecord | undefined {
    return this.byId.get(id);
  }

  local(): MemberRecord | undefined {
    return this.byId.get(this.localId);
  }

  isRemoved(id: MemberId): boolean {
    return this.removed.has(id);
  }

  /** Whether it was in a cluster that this one was recovered from, and that had this member's address. */
  succeeds(id: MemberId): boolean {
    if (!this.isRemoved(id)) return false;
    const succeeded = succeededAt(this.local()?.peerUrls ?? [], storedPredecessors(this.store));
    return succeeded.some((one) => one.id === id);
  }

  /** Whether it removed itself to be replaced. Undefined unless this state has applied the removal. */
  isRemovedForRepair(id: MemberId): boolean | undefined {
    return this.removedForRepair.get(id);
  }

  /** Ids that may never come back. */
  removedIds(): readonly MemberId[] {
    return [...this.removed];
  }

  /** HOT: asked for every call. */
  isLocalLearner(): boolean {
    return this.isLearner;
  }

  isLocalVoter(): boolean {
    return this.byId.get(this.localId)?.isLearner === false;
  }

  /** Ids of voters and learners, ascending: the configuration that raft starts with. */
  configuration(): { readonly voters: MemberId[]; readonly learners: MemberId[] } {
    return split([...this.byId.values()]);
  }

  clusterVersion(): SemanticVersion | undefined {
    return this.agreedVersion;
  }

  downgrade(): DowngradeInfo {
    return this.downgradeInfo;
  }

  /** The complaint that makes a committed change one without effect, the same on every member. */
  validate(change: MembershipChange): EtcdError | undefined {
    const id = idOf(change);
    // etcd says the same of ids that were removed and that never were.
    if (this.isRemoved(id)) return Errors.memberNotFound;
    switch (change.kind) {
      case 'add':
        return this.validateAdd(change.member);
      case 'promote':
        return this.validatePromote(id);
      case 'update':
        if (!this.byId.has(id)) return Errors.memberNotFound;
        return this.urlsTaken(change.member) ? Errors.peerURLExist : undefined;
      case 'remove':
        return this.byId.has(id) ? undefined : Errors.memberNotFound;
    }
  }

  /** Applies a change that `validate` let pass. */
  apply(change: MembershipChange): void {
    switch (change.kind) {
      case 'add':
        this.save(change.member);
        return;
      case 'promote':
        this.save({ ...this.existing(change.id), isLearner: false });
        return;
      case 'update': {
        const before = this.existing(change.member.id);
        // Only the peer URLs: name and client URLs are the member's own to tell.
        this.save({ ...before, peerUrls: change.member.peerUrls });
        return;
      }
      case 'remove':
        this.byId.delete(change.id);
        if (change.id === this.localId) this.isLearner = false;
        this.removed.add(change.id);
        this.removedForRepair.set(change.id, change.isRepair);
        this.store.delete('members', hex(change.id));
        this.store.put('members_removed', hex(change.id), utf8('removed'));
        return;
    }
  }

  /** Corrects the tables. Unlike `apply`, this is not the effect of a log entry. */
  replaceMembers(members: readonly MemberRecord[], removedIds: readonly MemberId[]): void {
    const kept = storedPredecessors(this.store).filter(({ id }) => removedIds.includes(id));
    for (const id of this.byId.keys()) this.store.delete('members', hex(id));
    for (const id of this.removed) this.store.delete('members_removed', hex(id));
    this.byId.clear();
    this.removed.clear();
    this.isLearner = false;
    for (const id of removedIds) this.apply({ kind: 'remove', id });
    storePredecessors(this.store, kept);
    for (const member of members) this.save(member);
  }

  /** A member has told its name and client URLs; one that is gone by now is ignored. */
  setAttributes(
    id: MemberId,
    attributes: { readonly name: string; readonly clientUrls: readonly string[] },
  ): void {
    const member = this.byId.get(id);
    if (member === undefined) return;
    this.save({ ...member, name: attributes.name, clientUrls: attributes.clientUrls });
  }

  setClusterVersion(version: SemanticVersion): void {
    this.agreedVersion = version;
    this.store.put('cluster', 'clusterVersion', fromLatin1(versionText(version)));
  }

  /** In the key order of Go's struct (membership.DowngradeInfo). */
  setDowngrade(info: DowngradeInfo): void {
    this.downgradeInfo = info;
    const json = `{"target-version":"${info.targetVersion}","enabled":${info.enabled}}`;
    this.store.put('cluster', 'downgrade', fromLatin1(json));
  }

  private validateAdd(member: MemberRecord): EtcdError | undefined {
    if (this.byId.has(member.id)) return Errors.memberExist;
    if (this.urlsTaken(member)) return Errors.peerURLExist;
    if (!member.isLearner) return undefined;
    const learners = this.members().filter((one) => one.isLearner).length;
    return learners + 1 > this.learnersMax ? Errors.tooManyLearners : undefined;
  }

  private validatePromote(id: MemberId): EtcdError | undefined {
    const member = this.byId.get(id);
    if (member === undefined) return Errors.memberNotFound;
    return member.isLearner ? undefined : Errors.memberNotLearner;
  }

  /** Whether another member has one of its peer URLs. */
  private urlsTaken(member: MemberRecord): boolean {
    const wanted = new Set(member.peerUrls);
    return this.members().some(
      (other) => other.id !== member.id && other.peerUrls.some((url) => wanted.has(url)),
    );
  }

  private existing(id: MemberId): MemberRecord {
    const member = this.byId.get(id);
    assert(member !== undefined, 'a validated change names a known member');
    return member;
  }

  /** Memory and backend in one call: see the head. */
  private save(member: MemberRecord): void {
    this.remember(member);
    this.store.put('members', hex(member.id), utf8(memberJson(member)));
  }

  private remember(member: MemberRecord): void {
    this.byId.set(member.id, member);
    if (member.id === this.localId) this.isLearner = member.isLearner;
  }

  private load(): void {
    for (const member of storedMembers(this.store)) this.remember(member);
    // The key is the id in hex; only predecessors.ts reads the value.
    this.store.scan('members_removed', '', undefined, (key) => {
      this.removed.add(BigInt(`0x${key}`));
      return true;
    });
    this.agreedVersion = storedClusterVersion(this.store);
    const downgrade = this.store.get('cluster', 'downgrade');
    if (downgrade !== undefined) this.downgradeInfo = parseDowngrade(fromUtf8(downgrade));
  }
}

/** Voters and learners of a database, ascending, for whom nothing else of it is there yet. */
export function configurationOf(store: MembershipStore): {
  readonly voters: MemberId[];
  readonly learners: MemberId[];
} {
  return split(storedMembers(store));
}

export function storedClusterVersion(store: MembershipStore): SemanticVersion | undefined {
  const version = store.get('cluster', 'clusterVersion');
  return version && parseVersion(fromUtf8(version));
}

function split(members: readonly MemberRecord[]): { voters: MemberId[]; learners: MemberId[] } {
  const sorted = [...members].sort((a, b) => compareIds(a.id, b.id));
  return {
    voters: sorted.filter((member) => !member.isLearner).map((member) => member.id),
    learners: sorted.filter((member) => member.isLearner).map((member) => member.id),
  };
}

export function storedMembers(store: MembershipStore): MemberRecord[] {
  const members: MemberRecord[] = [];
  store.scan('members', '', undefined, (_key, value) => {
    const member = parseMember(fromUtf8(value));
    if (member !== undefined) members.push(member);
    return true;
  });
  return members;
}

function idOf(change: MembershipChange): MemberId {
  return change.kind === 'add' || change.kind === 'update' ? change.member.id : change.id;
}

function parseDowngrade(json: string): DowngradeInfo {
  const target = /"target-version":\s*"([^"]*)"/.exec(json)?.[1] ?? '';
  return { enabled: /"enabled":\s*true/.test(json), targetVersion: target };
}
