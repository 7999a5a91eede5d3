// The apply loop: committed entries, in order, become changes of the State and answers to clients.
//
// For each entry, in one turn: the change goes into the backend's open batch, the consistent index
// that names the entry into the same batch, then whoever waits gets the answer. Entries at or below
// the index that the backend holds already are not applied again. An entry that takes long (a
// delete of many keys) finishes in a later turn; the next one waits for it. The loop stops when the
// backend is overfull and when its slice of the turn is used up, so that heartbeats and reads go
// on. The effect of an entry is the same on every member and the same as Go's; an entry kind that
// this program does not know stops the member. Source: etcd server/etcdserver/server.go
// (applyEntries).

import { assert, fail } from '../../base/assert.js';
import { isEtcdError } from '../../base/errors.js';
import { APPLY_ENTRIES_PER_CLOCK_READ, SLICE_MS } from '../../base/limits.js';
import type { Logger } from '../../base/log.js';
import type { Index, LeaseId, Term } from '../../base/units.js';
import type { ResponseOptions } from '../../mvcc/answers.js';
import type { Host } from '../../host/host.js';
import { runningClock } from '../../host/running-clock.js';
import type { StorageApply } from '../../raft/raft.js';
import {
  decodeInternalRaftRequest,
  type InternalRaftRequest,
  type LeaseRevokeRequest,
  type TxnRequest,
} from '../../wire/gen/etcdserverpb.js';
import {
  type ConfChange,
  type ConfState,
  decodeConfChange,
  type Entry,
  EntryType,
} from '../../wire/gen/raftpb.js';
import { DONE, type Outcome } from './applied.js';
import { applyAuth } from './apply-auth.js';
import {
  applyAlarm,
  applyClusterVersion,
  applyConfChange,
  applyDowngradeInfo,
  applyMemberAttributes,
} from './apply-cluster.js';
import {
  type ApplyDone,
  type ApplyOptions,
  applyCompaction,
  applyDeleteRange,
  applyPut,
  applyTxn,
  type KvApplier,
} from './apply-kv.js';
import { applyLeaseCheckpoint, applyLeaseGrant, applyLeaseRevoke } from './apply-lease.js';
import type { ApplyPrefetch } from './apply-prefetch.js';
import { ApplyTimes } from '../metrics/apply-times.js';
import type { ServerMetrics } from '../metrics/metrics.js';
import type { RequestIds } from './request-ids.js';
import { kindOf } from '../metrics/request-names.js';
import type { State } from './state.js';
import { decodeV2Request, v3Equivalent } from '../v2-store/v2-requests.js';

/** In the count of applied entries, a large one is one more entry per this many bytes. */
const APPLY_BYTES_PER_ENTRY = 1024;

export interface ApplyLoopPorts {
  readonly host: Pick<Host, 'clock' | 'timers' | 'jobs' | 'passwords'>;
  readonly log: Logger;
  readonly metrics: ServerMetrics;
  /** Longer ones are told of (`--warning-apply-duration`). */
  readonly slowMs: number;
  readonly applyConfChange: (change: ConfChange) => ConfState;
  readonly ids: RequestIds;
  /** The state of now: a received snapshot replaces it. */
  readonly state: () => State;
  readonly prefetch?: ApplyPrefetch;
  readonly fitsQuota: (costBytes: number) => boolean;
  readonly bcryptCost: number;
  /** Called before each request of this member is applied. */
  readonly isWaiting: (counter: number) => boolean;
  readonly responseOf: (counter: number) => ResponseOptions | undefined;
  readonly resolve: (counter: number, outcome: Outcome, workUnits?: number) => void;
  /** A change of the membership took effect, or was refused; raft counts it as applied. */
  readonly onReconfigured: (counter: number, outcome: Outcome) => void;
  /** Raises NOSPACE for this member. */
  readonly raiseNoSpace: () => void;
  /** The empty entry that opens a term was applied. */
  readonly onTermOpened: (term: Term) => void;
  readonly onMembersChanged: () => void;
  readonly onMemberPublished?: () => void;
  readonly onClusterVersion: (change: ReturnType<typeof applyClusterVersion>) => void;
  readonly onLeaseRevoked: (id: LeaseId) => void;
  /** Receives the outcome of a transaction before its proposer does. */
  readonly txnObserver: (txn: TxnRequest) => TxnObserver | undefined;
  /** Receives every committed entry, with the revision after it: 0 if an earlier run applied it. */
  readonly onEntry?: ((entry: Entry, revision: number) => void) | undefined;
  /** Called after each group of entries with the last applied index. */
  readonly onApplied: (index: Index) => void;
}

interface LogPosition {
  readonly index: Index;
  readonly term: Term;
}

interface Work {
  readonly entries: readonly Entry[];
  readonly done: () => void;
  /** Position of the next entry to apply. */
  next: number;
}

export class ApplyLoop {
  /** The last entry in the v2 format, applied now or before a restart; 0 if there was none. */
  lastV2Index: Index = 0;
  private readonly ports: ApplyLoopPorts;
  private readonly kv: KvApplier;
  private readonly queue: Work[] = [];
  private readonly times: ApplyTimes;
  private running = false;
  /** A member that stops or failed applies nothing more: its answers would be wrong. */
  private stopped = false;
  /** Of the request that is being applied. */
  private exceedsQuota = false;
  private lastIndex: Index;
  private lastTerm: Term;
  /** Last entry of an earlier run. */
  private replayed: LogPosition = { index: 0, term: 0 };
  /** Answers of configuration changes: given after raft has been told that they are applied. */
  private afterApplied: (() => void)[] = [];
  private readonly idleWaiters: (() => void)[] = [];
  private readonly onFetched = (): void => this.resume();

  constructor(ports: ApplyLoopPorts) {
    this.ports = ports;
    this.times = new ApplyTimes(ports);
    this.kv = {
      get state() {
        return ports.state();
      },
      charge: (costBytes) => {
        this.exceedsQuota = !ports.fitsQuota(costBytes);
      },
      author: undefined,
    };
    this.lastIndex = 0;
    this.lastTerm = this.kv.state.backend.consistentTerm();
  }

  get appliedIndex(): Index {
    return this.lastIndex;
  }

  /** Term of the last applied entry: what response headers show. */
  get appliedTerm(): Term {
    return this.lastTerm;
  }

  /**
   * Entries up to `applied` (a snapshot's) need not come; those up to `replayed` were in the log at
   * the start. Nobody waits for these: a clock that went back gives their names out again.
   */
  startAt(applied: Index, replayed: LogPosition): void {
    this.lastIndex = applied;
    this.replayed = replayed;
  }

  push(work: Pick<StorageApply, 'entries'>, done: () => void): void {
    this.queue.push({ entries: work.entries, done, next: 0 });
    this.run();
  }

  /** Runs when all that was pushed is applied: in this call, if it is. */
  whenIdle(run: () => void): void {
    if (this.queue.length === 0) run();
    else this.idleWaiters.push(run);
  }

  /** A snapshot has replaced the state: it stands for everything up to its position. */
  skipTo({ index, term }: LogPosition): void {
    assert(this.queue.length === 0, 'a snapshot comes when all before it is applied');
    this.lastIndex = index;
    this.lastTerm = term;
    this.ports.onApplied(index);
  }

  /** Nothing is applied any more. */
  stop(): void {
    this.stopped = true;
  }

  /** HOT: bench/micro/server. Applies until the queue is empty, the slice is over or one waits. */
  private run(): void {
    if (this.running || this.stopped) return;
    this.running = true;
    const startUs = this.nowUs();
    // An entry that took several turns has ended.
    this.times.settle(startUs);
    this.times.begin(startUs);
    const isIdle = this.applyUntil(startUs + SLICE_MS * 1000);
    if (this.times.isDue()) this.times.settle(this.nowUs());
    if (!isIdle) return;
    this.running = false;
    if (this.idleWaiters.length > 0) for (const run of this.idleWaiters.splice(0)) run();
  }

  /** False: it goes on later. */
  private applyUntil(deadlineUs: number): boolean {
    const { backend, store } = this.kv.state;
    let sinceClock = 0;
    for (let work = this.queue[0]; work !== undefined; work = this.queue[0]) {
      if (work.next === work.entries.length) {
        // An empty piece of work ends at once, too: raft waits for its answer.
        this.finishWork(work);
        continue;
      }
      if (backend.isOverfull()) {
        backend.onRoom(() => this.resume());
        return false;
      }
      if (++sinceClock >= APPLY_ENTRIES_PER_CLOCK_READ) {
        sinceClock = 0;
        const nowUs = this.nowUs();
        this.times.settle(nowUs);
        if (nowUs > deadlineUs) {
          this.yield();
          return false;
        }
      }
      if (this.ports.prefetch?.delays(store, this.queue, this.onFetched)) return false;
      sinceClock += Math.floor((work.entries[work.next].data?.length ?? 0) / APPLY_BYTES_PER_ENTRY);
      if (!this.step(work)) return false;
    }
    return true;
  }

  /** What it waited for has come: room, a slice, or the end of a long entry. */
  private resume(): void {
    this.running = false;
    this.run();
  }

  private yield(): void {
    this.ports.host.jobs.start('high', () => {
      this.resume();
      return 'done';
    });
  }

  /** Applies one entry. false: it finishes later and resumes the loop then. */
  private step(work: Work): boolean {
    const entry = work.entries[work.next];
    assert(entry !== undefined, 'the position is within the work');
    let finished = false;
    // Finished within the call: the loop goes on by itself, instead of one call deeper per entry.
    let isLater = false;
    this.applyEntry(entry, () => {
      assert(!finished, 'an entry finishes once');
      finished = true;
      this.lastIndex = entry.index;
      this.lastTerm = entry.term;
      work.next += 1;
      if (isLater) this.resume();
    });
    isLater = true;
    return finished;
  }

  private finishWork(work: Work): void {
    this.queue.shift();
    work.done();
    // Raft counts the change as applied now: whoever hears of it may ask for the next one.
    const answers = this.afterApplied;
    if (answers.length > 0) {
      this.afterApplied = [];
      for (const answer of answers) answer();
    }
    this.ports.onApplied(this.lastIndex);
  }

  private applyEntry(entry: Entry, next: () => void): void {
    const { backend, v2: handover } = this.kv.state;
    const v2 = decodeV2Request(entry);
    if (v2 !== undefined) this.lastV2Index = entry.index;
    // failpoint: beforeApplyOneConfChange if entry.type === EntryType.confChange
    if (entry.index <= backend.consistentIndex()) {
      handover.onApplied(entry);
      this.ports.onEntry?.(entry, 0);
      next();
      return;
    }
    const finish = (): void => {
      handover.onApplied(entry);
      backend.setConsistentIndex(entry.index, entry.term, entry.data);
      this.ports.onEntry?.(entry, this.kv.state.store.currentRevision);
      next();
    };
    if (entry.type === EntryType.confChange) {
      this.applyConfChange(entry);
      finish();
    } else if (entry.type === EntryType.confChangeV2) {
      fail(`entry ${entry.index}: etcd never writes a ConfChangeV2`);
    } else if (entry.data === undefined || entry.data.length === 0) {
      // A leader writes one when it is elected; nothing else is without data.
      this.ports.onTermOpened(entry.term);
      finish();
    } else if (v2 !== undefined) {
      const request = v3Equivalent(v2);
      if (request === undefined) finish();
      else this.dispatch(request, undefined, finish);
    } else {
      this.applyRequest(entry, decodeInternalRaftRequest(entry.data), finish);
    }
  }

  private applyConfChange(entry: Entry): void {
    const ports = this.ports;
    const change = decodeConfChange(entry.data ?? new Uint8Array(0));
    const outcome = applyConfChange({
      state: this.kv.state,
      applyToRaft: ports.applyConfChange,
      change,
      log: ports.log,
    });
    ports.onMembersChanged();
    const counter = ports.ids.ownCounter(change.id);
    if (counter === undefined || !this.isOfThisRun(entry)) return;
    this.afterApplied.push(() => ports.onReconfigured(counter, outcome));
  }

  /** The end of the old log may have been replaced by a leader that did not have it. */
  private isOfThisRun(entry: Entry): boolean {
    const { index, term } = this.replayed;
    return entry.term > term || (entry.term === term && entry.index > index);
  }

  private applyRequest(entry: Entry, request: InternalRaftRequest, finish: () => void): void {
    const id = request.header?.id ?? request.id;
    const counter = this.ports.ids.ownCounter(id);
    // Of another member or of an earlier run: applied, and answered to nobody.
    const isOurs = counter !== undefined && this.isOfThisRun(entry);
    const waits = isOurs && this.ports.isWaiting(counter);
    this.kv.author = request.header;
    this.exceedsQuota = false;
    this.kv.state.store.writeAccount.workUnits = 0;
    this.dispatch(request, waits ? counter : undefined, (outcome) => {
      this.times.add(kindOf(request), !isEtcdError(outcome), request, outcome);
      finish();
      if (this.exceedsQuota && !isEtcdError(outcome)) this.ports.raiseNoSpace();
      if (waits) this.ports.resolve(counter, outcome, this.kv.state.store.writeAccount.workUnits);
    });
  }

  /** One arm per entry kind that this program applies. `waiter`: the counter of a waiting request. */
  private dispatch(
    request: InternalRaftRequest,
    waiter: number | undefined,
    done: ApplyDone,
  ): void {
    const { log } = this.ports;
    const { state } = this.kv;
    if (request.put !== undefined) applyPut(this.kv, request.put, done);
    else if (request.txn !== undefined) {
      const observer = this.ports.txnObserver(request.txn);
      const applied = observer === undefined ? done : observed(observer, request, done);
      applyTxn(this.kv, request.txn, this.optionsFor(waiter), applied);
    } else if (request.deleteRange !== undefined) {
      applyDeleteRange(this.kv, request.deleteRange, this.optionsFor(waiter), done);
    } else if (request.compaction !== undefined) {
      applyCompaction(this.kv, request.compaction, done);
    } else if (request.leaseGrant !== undefined) {
      done(applyLeaseGrant(this.kv, request.leaseGrant, this.leaseTimeUs()));
    } else if (request.leaseRevoke !== undefined) {
      this.revokeLease(request.leaseRevoke, done);
    } else if (request.leaseCheckpoint !== undefined) {
      done(applyLeaseCheckpoint(this.kv, request.leaseCheckpoint, this.leaseTimeUs()));
    } else if (request.alarm !== undefined) {
      done(applyAlarm(state, request.alarm, request.header?.username));
    } else if (request.clusterMemberAttrSet !== undefined) {
      this.ports.onMemberPublished?.();
      done(applyMemberAttributes(state, request.clusterMemberAttrSet));
    } else if (request.clusterVersionSet !== undefined) {
      this.ports.onClusterVersion(applyClusterVersion(state, request.clusterVersionSet, log));
      done(DONE);
    } else if (request.downgradeInfoSet !== undefined) {
      done(applyDowngradeInfo(state, request.downgradeInfoSet));
    } else if (request.range !== undefined || request.downgradeVersionTest !== undefined) {
      // Neither changes anything: older members wrote ranges, and etcd's own tests the other.
      done(DONE);
    } else this.changeAuth(request, waiter !== undefined, done);
  }

  private optionsFor(waiter: number | undefined): ApplyOptions {
    const response = waiter === undefined ? undefined : this.ports.responseOf(waiter);
    return { skipRanges: waiter === undefined, response };
  }

  private changeAuth(request: InternalRaftRequest, waits: boolean, done: ApplyDone): void {
    const { bcryptCost, host } = this.ports;
    const applier = {
      state: this.kv.state,
      passwords: host.passwords,
      bcryptCost,
      isAsked: waits,
    };
    if (!applyAuth(applier, request, done)) {
      fail('this version cannot apply the entry type');
    }
  }

  private revokeLease(request: LeaseRevokeRequest, done: ApplyDone): void {
    applyLeaseRevoke(this.kv, request, (outcome) => {
      done(outcome);
      if (!isEtcdError(outcome)) this.ports.onLeaseRevoked(request.id);
    });
  }

  private leaseTimeUs(): number {
    return runningClock(this.ports.host).monotonicUs();
  }

  private nowUs(): number {
    return this.ports.host.clock.monotonicUs();
  }
}

interface TxnObserver {
  observe(requestId: bigint, outcome: Outcome): void;
}

function observed(observer: TxnObserver, request: InternalRaftRequest, done: ApplyDone): ApplyDone {
  return (outcome) => {
    observer.observe(request.header?.id ?? request.id, outcome);
    done(outcome);
  };
}
