// Somebody who runs the cluster: members are added (as learners or voters) and started, learners
// promoted, members removed, dead or alive, and leadership moved. What a cluster loses it gets
// back, so its size stays near what it was founded with.
//
// An answer that did not come tells nothing, so each step begins with the list of the members as
// the cluster has it now, and does what is missing: start who was added, promote who learns.

import { EMPTY_BYTES } from '../../base/bytes.js';
import { Code } from '../../base/errors.js';
import type { MemberId } from '../../base/units.js';
import type { Prng } from '../../host/prng.js';
import {
  decodeMemberAddResponse,
  decodeMemberListResponse,
  encodeMemberAddRequest,
  encodeMemberListRequest,
  encodeMemberPromoteRequest,
  encodeMemberRemoveRequest,
  encodeMemberUpdateRequest,
  encodeMoveLeaderRequest,
  type Member,
  newMemberAddRequest,
} from '../../wire/gen/etcdserverpb.js';
import type { ClientPort } from '../workloads/client-port.js';
import type { ClusterNode } from '../cluster-node.js';
import { nameOf, peerUrlsOf } from '../cluster-profile.js';
import type { DirectAnswer } from '../world/direct-call.js';
import type { World } from '../world/world.js';

/** A member that the cluster knows, and that nobody has started. */
export interface Joiner {
  readonly id: MemberId;
  readonly name: string;
  readonly initialCluster: ReadonlyMap<string, readonly string[]>;
}

export interface ClusterChangesOptions {
  readonly world: World;
  readonly prng: Prng;
  readonly nodes: () => readonly ClusterNode[];
  /** To one member, in the name of root. */
  readonly portOf: (node: ClusterNode) => ClientPort;
  readonly join: (joiner: Joiner) => void;
  /** How many members there are to be. */
  readonly members: number;
  readonly pauseMsMax: number;
  readonly isUnrest: boolean;
  /** Clients ask without pause. */
  readonly rush: (durationUs: number) => void;
  readonly trace: (line: string) => void;
}

const PAUSE_MS_MIN = 200;
const PATIENCE_MS = 4000;
const UNREST_PATIENCE_MS = 1500;
/** When there is nothing but this to do. */
const CALM_PAUSE_MS = 300;
/** A place that was left is not taken again: each member has a name of its own. */
const NODES_MAX = 12;
const UNREST_NODES_MAX = 24;
const RUSH_US_MAX = 15_000;

export class ClusterChanges {
  count = 0;
  /** In the calm: everybody that the cluster knows runs, and votes. */
  isSettled = false;
  private readonly options: ClusterChangesOptions;
  private isCalm = false;
  /** As they were told last. */
  private members: readonly Member[] = [];

  constructor(options: ClusterChangesOptions) {
    this.options = options;
  }

  start(): void {
    this.later();
  }

  /** Only what was begun is finished. */
  calm(): void {
    this.isCalm = true;
    for (const node of this.options.nodes()) node.revive();
  }

  private later(): void {
    const { world, prng, pauseMsMax } = this.options;
    const pauseMs = this.isCalm ? CALM_PAUSE_MS : prng.between(PAUSE_MS_MIN, pauseMsMax);
    world.after(pauseMs * 1000, () => this.look());
  }

  private look(): void {
    const request = encodeMemberListRequest({ linearizable: true });
    this.ask(this.somebody(), 'Cluster/MemberList', request, (answer) => {
      if (answer?.code === Code.ok) this.goOn(decodeMemberListResponse(answer.bytes).members);
      else this.help();
    });
  }

  /** Too many may be dead, or not started yet, for the cluster to say so. */
  private help(): void {
    const { nodes, prng } = this.options;
    if (prng.chance(1, 3)) for (const node of nodes()) node.revive();
    // What one member knows may be old: it tells who came, and not who is gone.
    const request = encodeMemberListRequest({ linearizable: false });
    this.ask(this.somebody(), 'Cluster/MemberList', request, (answer) => {
      const isOk = answer?.code === Code.ok;
      const members = isOk ? decodeMemberListResponse(answer.bytes).members : [];
      // One of them may wait for flags that fit, and the quorum for it.
      for (const { id } of members) {
        nodes()
          .find((node) => node.id === id)
          ?.tellMembers(initialClusterOf(members));
      }
      const stranger = members.find(({ id }) => this.isStranger(id));
      if (stranger !== undefined) this.begin(stranger, members);
      else this.later();
    });
  }

  private isStranger(id: MemberId): boolean {
    return this.options.nodes().every((node) => node.id !== id);
  }

  private goOn(members: readonly Member[]): void {
    const { nodes, prng } = this.options;
    const ids = new Set(members.map(({ id }) => id));
    this.members = members;
    for (const node of nodes()) {
      node.tellMembers(initialClusterOf(members));
      if (!ids.has(node.id)) node.leave();
      // Its removal was refused, or not heard of.
      else if (this.isCalm || prng.chance(1, 2)) node.revive();
    }
    const stranger = members.find(({ id }) => this.isStranger(id));
    const learner = members.find(({ isLearner }) => isLearner);
    if (stranger !== undefined) this.begin(stranger, members);
    else if (learner !== undefined) this.promote(learner);
    else if (!this.isCalm) this.change(members);
    else {
      this.isSettled = true;
      return;
    }
  }

  /** One of the changes that make sense now. */
  private change(members: readonly Member[]): void {
    const { prng, isUnrest } = this.options;
    const isFull = members.length >= this.options.members;
    if (isUnrest && prng.chance(1, 2)) this.interfere();
    const die = prng.below(10);
    if (die < 4) this.moveLeader(members);
    else if (isFull || die < 5) this.remove(members);
    else this.add();
  }

  private begin({ id, peerUrls }: Member, members: readonly Member[]): void {
    const name = nameIn(peerUrls);
    this.note(`${name} begins`);
    this.options.join({ id, name, initialCluster: initialClusterOf(members) });
    this.later();
  }

  private promote({ id, peerUrls }: Member): void {
    this.note(`${nameIn(peerUrls)} is promoted`);
    const request = encodeMemberPromoteRequest({ id });
    this.ask(this.somebody(), 'Cluster/MemberPromote', request, () => this.later());
  }

  private add(): void {
    const { prng, nodes } = this.options;
    const number = nodes().length + 1;
    if (number > this.nodesMax) {
      this.later();
      return;
    }
    const peerUrls = [...peerUrlsOf(nameOf(number))];
    const isLearner = prng.chance(2, 3);
    this.note(`${nameOf(number)} is added${isLearner ? ' as a learner' : ''}`);
    const request = encodeMemberAddRequest(newMemberAddRequest({ peerUrls, isLearner }));
    this.ask(this.somebody(), 'Cluster/MemberAdd', request, (answer) => {
      const isOk = answer?.code === Code.ok;
      const { member, members } = decodeMemberAddResponse(isOk ? answer.bytes : EMPTY_BYTES);
      if (member !== undefined) this.begin(member, members);
      else this.later();
    });
  }

  /** Somebody else, who asks another member in the same moment and waits for nobody. */
  interfere(): void {
    const { prng, nodes, world } = this.options;
    if (this.isCalm) return;
    const one = this.members[prng.below(this.members.length + 1)];
    const learner = this.members.find(({ isLearner }) => isLearner);
    const name = nameOf(nodes().length + 1);
    const ask = (method: string, request: Uint8Array): void =>
      void world.after(1, () => this.ask(this.somebody(), method, request, () => undefined));
    if (one !== undefined && prng.chance(1, 3)) {
      this.note(`the URLs of ${nameIn(one.peerUrls)} are told again`);
      const { id, peerUrls } = one;
      ask('Cluster/MemberUpdate', encodeMemberUpdateRequest({ id, peerUrls }));
    } else if (learner !== undefined && prng.chance(1, 2)) {
      this.note(`${nameIn(learner.peerUrls)} is removed by somebody else`);
      ask('Cluster/MemberRemove', encodeMemberRemoveRequest({ id: learner.id }));
    } else if (nodes().length < this.nodesMax) {
      this.note(`${name} is added as a learner by somebody else`);
      const peerUrls = [...peerUrlsOf(name)];
      const request = newMemberAddRequest({ peerUrls, isLearner: true });
      ask('Cluster/MemberAdd', encodeMemberAddRequest(request));
    }
  }

  private get nodesMax(): number {
    return this.options.isUnrest ? UNREST_NODES_MAX : NODES_MAX;
  }

  /** Every second one is dead by then. */
  private remove(members: readonly Member[]): void {
    const { prng, nodes } = this.options;
    const victim = members[prng.below(members.length)];
    const node = nodes().find(({ id }) => id === victim?.id);
    // Of two the one that stays may never hear that the other was removed, if that dies at once; a
    // third one that has never served is no help.
    const stayMin = this.options.isUnrest ? 2 : 1;
    const staying = members.filter((one) => one !== victim && one.clientUrls.length > 0);
    if (staying.length < stayMin || victim === undefined || node === undefined) {
      this.later();
      return;
    }
    const isDead = members.length > 2 && prng.chance(1, 2);
    if (isDead) node.bury();
    this.note(`${node.name} is removed${isDead ? ', dead' : ''}`);
    const request = encodeMemberRemoveRequest({ id: victim.id });
    this.ask(this.somebody(), 'Cluster/MemberRemove', request, () => this.later());
  }

  private moveLeader(members: readonly Member[]): void {
    const { prng, nodes } = this.options;
    const targetId = members[prng.below(members.length)]?.id ?? 0n;
    const leader = nodes().find((node) => node.isLeader);
    if (this.options.isUnrest) this.options.rush(RUSH_US_MAX);
    this.note(`leadership moves to ${targetId.toString(16)}`);
    const request = encodeMoveLeaderRequest({ targetId });
    this.ask(leader, 'Maintenance/MoveLeader', request, () => this.later());
  }

  private somebody(): ClusterNode | undefined {
    const { prng, nodes } = this.options;
    const serving = nodes().filter(({ member }) => member.isServing);
    return serving.length === 0 ? undefined : serving[prng.below(serving.length)];
  }

  /** undefined: there is nobody to ask. */
  private ask(
    node: ClusterNode | undefined,
    method: string,
    bytes: Uint8Array,
    done: (answer: DirectAnswer | undefined) => void,
  ): void {
    const { world, trace, isUnrest, portOf } = this.options;
    if (node === undefined) {
      world.after(1, () => done(undefined));
      return;
    }
    const timeoutMs = isUnrest ? UNREST_PATIENCE_MS : PATIENCE_MS;
    portOf(node).call({ path: `/etcdserverpb.${method}`, bytes, timeoutMs }, (answer) => {
      if (answer.code !== Code.ok) trace(`${method}: ${answer.message}`);
      done(answer);
    });
  }

  private note(line: string): void {
    this.count++;
    this.options.trace(`change: ${line}`);
  }
}

function initialClusterOf(members: readonly Member[]): ReadonlyMap<string, readonly string[]> {
  return new Map(members.map((one) => [nameIn(one.peerUrls), one.peerUrls]));
}

/** Names are hosts here. */
function nameIn(peerUrls: readonly string[]): string {
  return new URL(peerUrls[0] ?? '').hostname;
}
