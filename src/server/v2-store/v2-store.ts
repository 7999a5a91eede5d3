// The v2 store of etcd 3.5, rebuilt from a Raft snapshot and the log entries after it.
//
// For 3.5 it is the source of truth for the membership. The copy in the database drifts: 3.4 leaves
// removed members there, and early 3.5 releases store no promotion, URL update or name. It also
// holds the v2 keys and v2 authentication. A member keeps it current until the cluster version
// reaches 3.6, so that it loses nothing in a snapshot that 3.5 may load. It is never served.
// Source: etcd 3.5 server/etcdserver/api/membership/{cluster,store}.go.

import { hex, type Index, type MemberId } from '../../base/units.js';
import { parseVersion, type SemanticVersion } from '../../base/version.js';
import { type MemberRecord, parseMember } from '../../cluster/member-record.js';
import { Membership, type MembershipStore } from '../../cluster/membership.js';
import { membershipChangeOf } from '../../cluster/conf-change.js';
import { isAtLeast36, isDecided } from '../../cluster/version-rules.js';
import {
  decodeInternalRaftRequest,
  type InternalRaftRequest,
} from '../../wire/gen/etcdserverpb.js';
import { decodeConfChange, type Entry, EntryType } from '../../wire/gen/raftpb.js';
import { parseTree } from './v2-json.js';
import { decodeV2Request, v3Equivalent } from './v2-requests.js';
import { KEYS_PATH, nameOf, type TreeNode, V2Tree } from './v2-tree.js';

const UNSTORED: MembershipStore = {
  get: () => undefined,
  put: () => undefined,
  delete: () => undefined,
  scan: () => undefined,
};

export class V2Store {
  /** Without /0, which `membership` replaces. */
  readonly tree: V2Tree;
  readonly membership: Membership;
  appliedIndex: Index = 0;
  /** False in a cluster that no member of etcd 3.5 or older is known to have been part of. */
  isInUse = false;
  /** Whether Go etcd, and not etcd-ts, was the last to run as the local member. */
  wasRunByGo = false;

  /** Returns the reason if `data` is not a v2 store. */
  static parse(localId: MemberId, index: Index, data: Uint8Array): V2Store | string {
    const parsed = parseTree(data);
    if (typeof parsed === 'string') return parsed;
    const { tree, isByGo, carried } = parsed;
    const childrenOf = (path: string): TreeNode[] => [
      ...(tree.get(path)?.children?.values() ?? []),
    ];
    const members = childrenOf('/0/members').map(memberOf);
    const removedIds = childrenOf('/0/removed_members').map(idOf);
    if (!members.every((one) => one !== undefined) || !removedIds.every((id) => id !== undefined))
      return 'it has an invalid member';
    const version = parseVersion(tree.get('/0/version')?.value ?? '');
    tree.root.children?.delete('0');
    const store = new V2Store(localId, tree);
    store.membership.replaceMembers(members, removedIds);
    if (version !== undefined) store.setVersion(version);
    store.appliedIndex = index;
    store.wasRunByGo = isByGo;
    const isOld = carried === undefined && isDecided(version) && !isAtLeast36(version);
    tree.isPartial = carried === 'part' || (isOld && !isByGo);
    store.isInUse =
      isOld || carried === 'all' || tree.isPartial || childrenOf(KEYS_PATH).length > 0;
    return store;
  }

  constructor(localId: MemberId, tree = new V2Tree()) {
    this.tree = tree;
    const learnersMax = Number.POSITIVE_INFINITY;
    this.membership = new Membership({ store: UNSTORED, clusterId: 0n, localId, learnersMax });
  }

  get hasAuthentication(): boolean {
    return this.tree.get('/2/enabled')?.value === 'true';
  }

  /** `database` must have applied the entry, unless the resulting membership is not used. */
  apply(entry: Entry, database: Pick<MembershipStore, 'get'> | undefined): void {
    if (entry.index <= this.appliedIndex) return;
    this.appliedIndex = entry.index;
    const { type, data } = entry;
    if (data === undefined || data.length === 0) return;
    const v2 = decodeV2Request(entry);
    if (type === EntryType.confChange) this.reconfigure(data, database);
    else if (v2 === undefined) this.applyClusterRequest(decodeInternalRaftRequest(data), false);
    else {
      this.isInUse = true;
      const equivalent = v3Equivalent(v2);
      if (equivalent === undefined) this.tree.apply(v2);
      else this.applyClusterRequest(equivalent, true);
    }
  }

  private reconfigure(data: Uint8Array, database: Pick<MembershipStore, 'get'> | undefined): void {
    const { membership } = this;
    const change = membershipChangeOf(decodeConfChange(data));
    if (change === undefined || membership.validate(change) !== undefined) return;
    const hasLearner = membership.configuration().learners.length > 0;
    if (change.kind === 'add' && change.member.isLearner && hasLearner) {
      // The limit depends on the program that applied the entry, and all of them store additions.
      const key = hex(change.member.id);
      if ((database?.get('members', key) ?? database?.get('members_removed', key)) === undefined)
        return;
    }
    membership.apply(change);
    this.tree.index += change.kind === 'remove' ? 2 : 1;
  }

  private applyClusterRequest(request: InternalRaftRequest, isV2: boolean): void {
    const { membership } = this;
    const { clusterMemberAttrSet: published, clusterVersionSet } = request;
    const version = clusterVersionSet && parseVersion(clusterVersionSet.ver);
    if (version !== undefined) this.setVersion(version);
    else if (published !== undefined && membership.member(published.memberId) !== undefined) {
      const { memberId, memberAttributes = { name: '', clientUrls: [] } } = published;
      membership.setAttributes(memberId, memberAttributes);
      if (memberId === membership.localId) this.wasRunByGo = isV2;
    } else return;
    this.tree.index++;
  }

  private setVersion(version: SemanticVersion): void {
    this.membership.setClusterVersion(version);
    this.tree.updatesDirectories = isDecided(version) && version.minor < 5;
  }
}

/** Whether the entry can change a v2 store. Throws ProtobufError. */
export function changesV2Store(entry: Entry): boolean {
  if (entry.data === undefined || entry.data.length === 0) return false;
  if (entry.type === EntryType.confChange || decodeV2Request(entry) !== undefined) return true;
  const { clusterMemberAttrSet, clusterVersionSet } = decodeInternalRaftRequest(entry.data);
  return clusterMemberAttrSet !== undefined || clusterVersionSet !== undefined;
}

function idOf(node: TreeNode): MemberId | undefined {
  return /^[0-9a-f]{1,16}$/.test(nameOf(node)) ? BigInt(`0x${nameOf(node)}`) : undefined;
}

/** The files of a member's directory are parts of its JSON. */
function memberOf(node: TreeNode): MemberRecord | undefined {
  const parts = [...(node.children?.values() ?? [])].map(({ value }) => value.slice(1, -1));
  return parseMember(`{${[`"id":${idOf(node)}`, ...parts].filter(Boolean).join()}}`);
}
