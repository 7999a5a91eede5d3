// A cluster of cores on a bad network with bad luck, and the checks of Raft's safety.
//
// Everything is drawn from one seed: which member gets time, which message arrives, is lost, comes
// twice or late, when a write becomes durable, who crashes. A crash loses what was not durable,
// except for a prefix of the writes under way; what was applied is lost too and applied again.
// Checked after every step: one leader a term, logs match, leaders hold all that was committed,
// what is applied at an index never differs, nothing promised is forgotten (Raft thesis fig. 3.2).

import { createPrng, type Prng } from '../../src/host/prng.js';
import { EntryKind } from '../../src/raft/messages.js';
import {
  MemoryStableLog,
  Raft,
  type RaftOptions,
  type StorageAppend,
  type StorageApply,
} from '../../src/raft/raft.js';
import {
  type ConfState,
  decodeConfChange,
  decodeConfChangeV2,
  decodeMessage,
  type Entry,
  encodeMessage,
  type Message,
  newConfChange,
  newConfChangeSingle,
  newConfChangeV2,
  newConfState,
  newSnapshot,
  newSnapshotMetadata,
} from '../../src/wire/gen/raftpb.js';

export interface ClusterOptions {
  readonly members: number;
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
  readonly leaseReads: boolean;
  /** Of 100 messages, how many are lost, delivered twice. */
  readonly lossPercent: number;
  readonly copyPercent: number;
  readonly changesMembers: boolean;
}

interface Node {
  readonly id: bigint;
  raft: Raft;
  log: MemoryStableLog;
  /** Every entry that became durable, by index: where the bounded log reads from. */
  history: Entry[];
  appends: StorageAppend[];
  applies: StorageApply[];
  reads: (() => void)[];
  appliedIndex: number;
  confState: ConfState;
  crashes: number;
}

/** A broken promise of the protocol. */
class SafetyViolation extends Error {
  override readonly name = 'SafetyViolation';
}

const BOOT_INDEX = 2;
const LOG_BYTES_MAX = 3000;
const FLIGHT_MAX = 400;

export class Cluster {
  readonly prng: Prng;
  readonly nodes: Node[] = [];
  private readonly options: ClusterOptions;
  private flight: Uint8Array[] = [];
  private readonly leaders = new Map<number, bigint>();
  /** Applied anywhere: index → term and data. */
  private readonly applied: string[] = [];
  /** Reads: what was committed anywhere when one was asked. */
  private readonly readFloors = new Map<string, number>();
  private committedMax = BOOT_INDEX;
  private proposals = 0;
  readsAnswered = 0;
  elections = 0;
  snapshotsSent = 0;
  private isHealed = false;

  constructor(seed: number, options: ClusterOptions) {
    this.prng = createPrng(seed);
    this.options = options;
    const voters = Array.from({ length: options.members }, (_, at) => BigInt(at + 1));
    const confState = newConfState({ voters, autoLeave: false });
    for (const id of voters) {
      const log = this.openLog(id);
      log.restore({ snapshot: snapshotOf(BOOT_INDEX, 1, confState) });
      this.nodes.push({
        id,
        log,
        raft: this.openRaft(id, log),
        history: [],
        appends: [],
        applies: [],
        reads: [],
        appliedIndex: BOOT_INDEX,
        confState,
        crashes: 0,
      });
    }
  }

  get committed(): number {
    return this.committedMax;
  }

  /** One thing happens to one member. */
  step(): void {
    const node = this.pick(this.nodes);
    const { prng } = this;
    const what = prng.below(100);
    // More messages than ticks, or the members would not hear of their leader in time.
    if (what < (this.isHealed ? 6 : 14)) node.raft.tick();
    else if (what < 52) this.deliverOne();
    else if (what < 62) this.finishAppends(node);
    else if (what < 70) this.finishApply(node);
    else if (what < 90 && this.isHealed) this.deliverOne();
    else if (what < 76) this.propose(node);
    else if (what < 80) this.read(node);
    else if (what < 82) this.compact(node);
    else if (what < 83 && this.options.changesMembers) this.changeMembers(node);
    else if (what < 84) this.report(node);
    else if (what < 85 && prng.chance(1, 6)) this.crash(node);
    else node.reads.shift()?.();
    this.takeOutput(node);
    this.check(node);
  }

  /** No losses any more: everybody must come to the same state. True: it has. */
  heal(steps: number): boolean {
    this.isHealed = true;
    for (let i = 0; i < steps; i++) {
      this.step();
      if (i % 50 === 0 && this.isSettled()) return true;
      // A member ignores a snapshot from before it was added, so the leader needs a current one.
      if (i === steps / 2) for (const node of this.nodes) this.compact(node);
    }
    return this.isSettled();
  }

  private isSettled(): boolean {
    const leader = this.nodes.find(({ raft }) => raft.role === 'StateLeader');
    if (leader === undefined || leader.raft.committedIndex < this.committedMax) return false;
    const known = new Set(leader.raft.members.map(({ id }) => id));
    return this.nodes
      .filter(({ id }) => known.has(id))
      .every(({ appliedIndex }) => appliedIndex >= this.committedMax);
  }

  private openLog(id: bigint): MemoryStableLog {
    const node = () => this.node(id);
    return new MemoryStableLog({
      entriesBytesMax: LOG_BYTES_MAX,
      readOlder: (from, end, done) => {
        const { crashes } = node();
        node().reads.push(() => {
          if (crashes !== node().crashes) return;
          const count = Math.min(end - from, this.prng.between(1, 5));
          done(node().history.slice(from, from + count));
        });
      },
      onLoaded: () => node().raft.logLoaded(),
    });
  }

  private openRaft(id: bigint, log: MemoryStableLog): Raft {
    const options: RaftOptions = {
      id,
      electionTicks: 6,
      heartbeatTicks: 1,
      log,
      random: { below: (limit) => this.prng.below(limit) },
      logLine: () => undefined,
      committedFrom: 'durable',
      messageBytesMax: 120,
      committedBytesMax: 200,
      inflightMessagesMax: 3,
      checkQuorum: this.options.checkQuorum,
      preVote: this.options.preVote,
      leaseReads: this.options.leaseReads,
    };
    return new Raft(options);
  }

  private takeOutput(node: Node): void {
    // Now and then a turn gathers more before it is taken.
    if (!node.raft.hasReady() || this.prng.chance(1, 5)) return;
    const ready = node.raft.ready();
    for (const { index, context } of ready.readStates) this.checkRead(index, context);
    this.send(ready.messages);
    if (ready.append !== undefined) node.appends.push(ready.append);
    if (ready.apply !== undefined) node.applies.push(ready.apply);
  }

  private send(messages: readonly Message[]): void {
    for (const one of messages) {
      if (one.snapshot !== undefined) this.snapshotsSent += 1;
      const lost = !this.isHealed && this.prng.below(100) < this.options.lossPercent;
      if (lost || this.flight.length >= FLIGHT_MAX) {
        this.reportSnapshot(one, false);
        continue;
      }
      const encoded = encodeMessage(one);
      this.flight.push(encoded);
      if (this.prng.below(100) < this.options.copyPercent) this.flight.push(encoded);
    }
  }

  private deliverOne(): void {
    if (this.flight.length === 0) return;
    // Mostly in order, sometimes whatever comes.
    const at = this.prng.chance(3, 4) ? 0 : this.prng.below(this.flight.length);
    const [encoded] = this.flight.splice(at, 1);
    if (encoded === undefined) return;
    const one = decodeMessage(encoded);
    const to = this.nodes.find(({ id }) => id === one.to);
    if (to === undefined) return;
    to.raft.step(one);
    this.takeOutput(to);
    this.check(to);
    this.reportSnapshot(one, true);
  }

  /** A transport must say how each snapshot ended, or its target could wait for ever. */
  private reportSnapshot(one: Message, isOk: boolean): void {
    const from = this.nodes.find(({ id }) => id === one.from);
    if (one.snapshot !== undefined) from?.raft.reportSnapshot(one.to, isOk);
  }

  /** One write, or a group of them at once. */
  private finishAppends(node: Node): void {
    const count = this.isHealed ? node.appends.length : this.prng.between(1, 3);
    for (let i = 0; i < count; i++) this.finishAppend(node);
  }

  private finishAppend(node: Node): void {
    const append = node.appends.shift();
    if (append === undefined) return;
    this.noteDurable(node, append);
    node.raft.appended(append);
    this.send(append.messages);
    if (append.snapshot?.metadata === undefined) return;
    node.appliedIndex = append.snapshot.metadata.index;
    node.confState = append.snapshot.metadata.confState ?? node.confState;
  }

  private noteDurable(node: Node, append: StorageAppend): void {
    for (const one of append.entries) {
      node.history.length = Math.max(node.history.length, one.index);
      node.history[one.index] = one;
      node.history.length = one.index + 1;
    }
  }

  private finishApply(node: Node): void {
    const apply = node.applies.shift();
    if (apply === undefined) return;
    for (const one of apply.entries) {
      // A snapshot overtook what was handed out before it.
      // Raft has its configuration even before it is stored.
      const coveredIndex = Math.max(node.appliedIndex, node.raft.receivedSnapshotIndex);
      if (one.index > coveredIndex) this.applyEntry(node, one);
    }
    node.raft.applied(apply);
  }

  private applyEntry(node: Node, one: Entry): void {
    if (one.index !== node.appliedIndex + 1) {
      throw new SafetyViolation(`${node.id} applies ${one.index} after ${node.appliedIndex}`);
    }
    node.appliedIndex = one.index;
    this.committedMax = Math.max(this.committedMax, one.index);
    const content = `${one.term} ${one.type ?? 0} ${Buffer.from(one.data ?? []).toString('hex')}`;
    const before = this.applied[one.index];
    if (before !== undefined && before !== content) {
      throw new SafetyViolation(`index ${one.index} is applied as ${before} and as ${content}`);
    }
    this.applied[one.index] = content;
    const data = one.data ?? new Uint8Array(0);
    if (one.type === EntryKind.confChange) {
      node.confState = node.raft.applyConfChange(decodeConfChange(data));
    }
    if (one.type === EntryKind.confChangeV2) {
      node.confState = node.raft.applyConfChange(decodeConfChangeV2(data));
    }
  }

  private propose(node: Node): void {
    this.proposals += 1;
    const data = Buffer.from(`p${this.proposals}`.repeat(this.prng.between(1, 12)));
    node.raft.propose(new Uint8Array(data));
  }

  private read(node: Node): void {
    const name = `read ${this.readFloors.size}`;
    const floor = Math.max(...this.nodes.map(({ raft }) => raft.committedIndex));
    this.readFloors.set(name, floor);
    node.raft.readIndex(new Uint8Array(Buffer.from(name)));
  }

  /** Linearizable: never below what was committed anywhere before the read was asked. */
  private checkRead(index: number, context: Uint8Array): void {
    this.readsAnswered += 1;
    const floor = this.readFloors.get(Buffer.from(context).toString()) ?? Infinity;
    // Lease reads count on clocks that here run as they like.
    if (index < floor && !this.options.leaseReads) {
      throw new SafetyViolation(`a read at ${index} misses what was committed: ${floor}`);
    }
  }

  private compact(node: Node): void {
    const { log, appliedIndex, confState } = node;
    if (appliedIndex <= log.firstIndex() || appliedIndex > log.lastIndex()) return;
    // A snapshot may not be ahead of the commit index that a boot would find (ARCHITECTURE §6).
    if (appliedIndex > log.initialState().hardState.commit) return;
    log.createSnapshot({ index: appliedIndex, confState, data: undefined });
    log.compact(this.prng.between(log.firstIndex(), appliedIndex));
  }

  private changeMembers(node: Node): void {
    const { prng } = this;
    if (node.raft.role !== 'StateLeader') return;
    const nodeId = BigInt(prng.between(1, this.options.members));
    const type = prng.below(4);
    if (prng.chance(1, 3)) {
      node.raft.proposeConfChange(newConfChangeV2());
      return;
    }
    // Removing too many would leave nobody: most of the configuration stays.
    const voters = node.raft.configuration.incoming.length;
    if ((type === 1 || type === 3) && voters <= Math.max(2, this.options.members - 1)) return;
    if (prng.chance(1, 2)) {
      node.raft.proposeConfChange(newConfChange({ type, nodeId }));
      return;
    }
    const other = BigInt(prng.between(1, this.options.members));
    const changes = [
      newConfChangeSingle({ type, nodeId }),
      newConfChangeSingle({ type: 0, nodeId: other }),
    ];
    node.raft.proposeConfChange(newConfChangeV2({ transition: prng.below(3), changes }));
  }

  private report(node: Node): void {
    const about = this.pick(this.nodes).id;
    if (about === node.id) return;
    node.raft.reportUnreachable(about);
    if (this.prng.chance(1, 8)) node.raft.transferLeadership(about);
    if (this.prng.chance(1, 20) && !this.options.leaseReads) node.raft.forgetLeader();
  }

  /** What was durable is there again; of the writes under way a prefix may be. */
  private crash(node: Node): void {
    if (this.isHealed) return;
    const survivors = this.prng.below(node.appends.length + 1);
    for (const append of node.appends.slice(0, survivors)) {
      this.noteDurable(node, append);
      writeTo(node.log, append);
    }
    node.appends = [];
    node.applies = [];
    node.reads = [];
    node.crashes += 1;
    const log = this.openLog(node.id);
    const { hardState } = node.log.initialState();
    const base = node.log.firstIndex() - 1;
    const snapshot = node.log.snapshot();
    const index = snapshot?.metadata?.index ?? 0;
    if (snapshot === undefined || index < base) throw new Error('a log starts at its snapshot');
    // A boot reads the log behind the newest snapshot.
    log.restore({ hardState, snapshot });
    log.append(node.history.slice(index + 1));
    node.log = log;
    node.confState = snapshot.metadata?.confState ?? node.confState;
    node.appliedIndex = index;
    node.raft = this.openRaft(node.id, log);
  }

  private check(node: Node): void {
    const { raft } = node;
    if (raft.role !== 'StateLeader') return;
    const known = this.leaders.get(raft.term);
    if (known === node.id) return;
    if (known !== undefined) {
      throw new SafetyViolation(`term ${raft.term} has two leaders: ${known} and ${node.id}`);
    }
    this.leaders.set(raft.term, node.id);
    this.elections += 1;
    // Leader completeness: all that anybody has applied.
    for (let index = raft.firstIndex; index <= this.committedMax; index++) {
      const content = this.applied[index];
      if (content === undefined) continue;
      const term = raft.termAt(index);
      if (String(term) !== content.split(' ')[0]) {
        throw new SafetyViolation(`leader ${node.id} of ${raft.term} has ${term} at ${index}`);
      }
    }
  }

  private node(id: bigint): Node {
    const found = this.nodes.find((one) => one.id === id);
    if (found === undefined) throw new Error(`no member ${id}`);
    return found;
  }

  private pick<T>(from: readonly T[]): T {
    return from[this.prng.below(from.length)] as T;
  }
}

function writeTo(log: MemoryStableLog, append: StorageAppend): void {
  if (append.hardState !== undefined) log.setHardState(append.hardState);
  if (append.snapshot !== undefined) log.applySnapshot(append.snapshot);
  log.append(append.entries);
}

function snapshotOf(index: number, term: number, confState: ConfState) {
  return newSnapshot({ metadata: newSnapshotMetadata({ index, term, confState }) });
}
