// Committed requests that change keys: one function per kind, joining the store, quota and alarms.
//
// The order of the checks is etcd's (its appliers, outside in): CORRUPT alarm, NOSPACE alarm, the
// author's rights, then the store. A write over the quota is applied and succeeds, because all members
// must write alike though their quotas differ. It only raises the alarm.
// Source: etcd server/etcdserver/apply/{apply,quota}.go.

import type { Identity } from '../../auth/identity.js';
import { type EtcdError, Errors } from '../../base/errors.js';
import type { ResponseOptions } from '../../mvcc/answers.js';
import { isReadOnlyTxn } from '../../mvcc/transaction.js';
import { AlarmType } from '../../wire/gen/etcdserverpb.js';
import type {
  CompactionRequest,
  DeleteRangeRequest,
  PutRequest,
  TxnRequest,
} from '../../wire/gen/etcdserverpb.js';
import { deleteRefusal, putRefusal, txnRefusal } from './access.js';
import type { Outcome } from './applied.js';
import { putCostBytes, txnCostBytes } from './quota.js';
import type { State } from './state.js';

export interface KvApplier {
  readonly state: State;
  /** Checks the quota against the file as it is before the write. */
  readonly charge: (costBytes: number) => void;
  /** Who has asked for what is applied now; for the checks of access.ts. */
  author: Identity | undefined;
}

export interface ApplyOptions {
  /** No client waits on this member, so no records are read for a response. */
  readonly skipRanges: boolean;
  readonly response?: ResponseOptions | undefined;
}

/** `done` is called at once or in a later turn, with the entry's effects complete. */
export type ApplyDone = (outcome: Outcome) => void;

export function applyPut(applier: KvApplier, request: PutRequest, done: ApplyDone): void {
  const { state, author } = applier;
  const refusal =
    closedBy(state, { costBytes: putCostBytes(request) }) ?? putRefusal(state, author, request);
  if (refusal !== undefined) {
    done(refusal);
    return;
  }
  applier.charge(putCostBytes(request));
  done(state.store.put(request));
}

export function applyDeleteRange(
  applier: KvApplier,
  request: DeleteRangeRequest,
  options: ApplyOptions,
  done: ApplyDone,
): void {
  const { state, author } = applier;
  const refusal = closedBy(state, { costBytes: 0 }) ?? deleteRefusal(state, author, request);
  if (refusal !== undefined) {
    done(refusal);
    return;
  }
  const deletion = options.skipRanges ? { ...request, prevKv: false } : request;
  state.store.deleteRange(deletion, done, options.response);
}

export function applyTxn(
  applier: KvApplier,
  request: TxnRequest,
  options: ApplyOptions,
  done: ApplyDone,
): void {
  const costBytes = txnCostBytes(request);
  const { state, author } = applier;
  const refusal =
    (isReadOnlyTxn(request) ? undefined : closedBy(state, { costBytes })) ??
    txnRefusal(state, author, request);
  if (refusal !== undefined) {
    done(refusal);
    return;
  }
  applier.charge(costBytes);
  state.store.txn(request, options, done);
}

export function applyCompaction(
  applier: KvApplier,
  request: CompactionRequest,
  done: ApplyDone,
): void {
  const { store } = applier.state;
  const refusal = closedBy(applier.state, { costBytes: 0 });
  if (refusal !== undefined) {
    done(refusal);
    return;
  }
  // Started at once, and in the log: a member that dies goes on with it at its next start.
  const finished = new Occasion();
  const whenFinished = request.physical ? (): void => finished.happen() : undefined;
  const complaint = store.compact(request.revision, whenFinished);
  if (complaint === Errors.futureRev) {
    done(complaint);
    return;
  }
  done({
    kind: 'compaction',
    revision: store.currentRevision,
    refusal: complaint,
    whenFinished: (run) => finished.then(run),
  });
}

/** The alarm that closes the cluster for a writing request of this cost. */
export function closedBy(
  state: State,
  request: { readonly costBytes: number },
): EtcdError | undefined {
  if (state.alarms.isRaised(AlarmType.corrupt)) return Errors.corrupt;
  if (request.costBytes > 0 && state.alarms.isRaised(AlarmType.nospace)) return Errors.noSpace;
  return undefined;
}

/** Something that happens once, and those who wait for it. */
class Occasion {
  private happened = false;
  private waiting: (() => void)[] = [];

  happen(): void {
    this.happened = true;
    const waiting = this.waiting;
    this.waiting = [];
    for (const run of waiting) run();
  }

  then(run: () => void): void {
    if (this.happened) run();
    else this.waiting.push(run);
  }
}
