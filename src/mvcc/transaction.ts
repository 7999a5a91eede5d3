// A transaction: compare, check, execute.
//
// 1 compare   all comparisons of the tree are decided on the state before the transaction; nested
//             ones do not see what their parents write
// 2 check     the operations of the chosen branches, nested included, are asked for what may refuse
//             them, on that same state; the first refusal is the answer and nothing is written
// 3 execute   in order; a range sees what was written before it
//
// The chosen branches are laid out flat, as steps in the order of execution, so that the work can
// stop between any two of them and within a long one. A read-only transaction has no writer and
// reads at one revision. Source: etcd server/etcdserver/txn/txn.go.

import { assert } from '../base/assert.js';
import { type EtcdError, Errors } from '../base/errors.js';
import type { Revision } from '../base/units.js';
import type {
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  RequestOp,
  TxnRequest,
} from '../wire/gen/etcdserverpb.js';
import type { OpResult, RangeResult, ResponseOptions, TxnResult } from './answers.js';
import { CompareWork } from './compare.js';
import { DeleteWork } from './delete.js';
import type { StoreCalls } from './metrics.js';
import type { LeasePort } from './ports.js';
import { executePut, refusePut } from './put.js';
import { isPageable, type RangeView, RangeWork, rangeSingle, TAG_KVS } from './range.js';
import type { RecordSource } from './record-source.js';
import { translateRecord } from './record-translation.js';
import type { Progress, Slice, Work } from './work.js';
import type { Writer } from './writer.js';

/** The cost (base/cost.ts) of a comparison or an operation, and of a put. */
const OPERATION_UNITS = 16;
const PUT_UNITS = 56;
/** A record is replaced only once, so no burst can multiply it. This much of them is always returned. */
const REPLACED_BYTES_FREE = 4 * 1_048_576;

/** The state that a transaction begins with. */
export interface TxnView {
  readonly current: Revision;
  readonly compacted: Revision;
  /** Nobody waits for the answer: ranges are not run (etcd 3.7). */
  readonly skipRanges: boolean;
  readonly response?: ResponseOptions | undefined;
}

/** A transaction of the tree, with the branch that was chosen. */
interface TxnNode {
  readonly request: TxnRequest;
  succeeded: boolean;
  ops: readonly RequestOp[];
  /** One for each nested transaction among `ops`, in order. */
  readonly children: TxnNode[];
  readonly responses: OpResult[];
}

/**
 * An operation at its place in the order of execution; `child` is the nested transaction it opens.
 */
interface Step {
  readonly node: TxnNode;
  readonly op: RequestOp;
  readonly child: TxnNode | undefined;
}

type Phase = 'compare' | 'check' | 'execute' | 'end';

/**
 * Only ranges in both branches: a nested transaction counts as a write. Such a transaction is not
 * proposed, but logs of older members may hold one.
 */
export function isReadOnlyTxn(request: TxnRequest): boolean {
  return request.success.every(isRange) && request.failure.every(isRange);
}

function isRange(op: RequestOp): boolean {
  return op.requestRange !== undefined;
}

function newNode(request: TxnRequest): TxnNode {
  return { request, succeeded: true, ops: [], children: [], responses: [] };
}

export class TxnWork implements Work {
  /** Set if the transaction was refused. */
  refusal: EtcdError | undefined;
  /** Beside those of the writer: comparisons and checks; without one, everything. */
  readonly calls: StoreCalls = { ranges: 0, puts: 0, deletes: 0, putBytes: 0 };

  /** An operation has left records to a tail. */
  hasRest = false;

  private phase: Phase = 'compare';
  private readonly source: RecordSource;
  private readonly leases: LeasePort;
  private readonly view: TxnView;
  private readonly writer: Writer | undefined;

  /** All nodes found so far; those from `nodeAt` on are undecided. */
  private readonly nodes: TxnNode[];
  private nodeAt = 0;
  private compareAt = 0;
  private compare: CompareWork | undefined;

  private steps: readonly Step[] = [];
  private stepAt = 0;
  /** The long operation under way. */
  private range: RangeWork | undefined;
  private isRangeDeferred = false;
  private deletion: DeleteWork | undefined;
  /** The records of the finished operations: all of them, and those of the largest one. */
  private totalBytes = 0;
  private largestBytes = 0;
  private replacedBytes = 0;
  private isDiscarded = false;

  constructor(
    source: RecordSource,
    leases: LeasePort,
    request: TxnRequest,
    view: TxnView,
    writer: Writer | undefined,
  ) {
    this.source = source;
    this.leases = leases;
    this.view = view;
    this.writer = writer;
    this.nodes = [newNode(request)];
  }

  /** A write blocks the apply loop, so it should finish soon. */
  get isBrief(): boolean {
    return this.writer === undefined && this.view.response?.space !== undefined;
  }

  run(slice: Slice): Progress {
    if (this.phase === 'compare') {
      if (!this.decide(slice)) return 'again';
      this.steps = stepsOf(this.nodes[0]);
      this.phase = 'check';
    }
    if (this.phase === 'check') {
      this.refusal = this.refuse();
      this.phase = this.refusal === undefined ? 'execute' : 'end';
    }
    if (this.phase === 'execute') {
      const progress = this.execute(slice);
      if (progress !== 'done') return progress;
      this.phase = 'end';
    }
    return 'done';
  }

  fetch(done: () => void, isUrgent?: boolean): void {
    const work = this.range ?? this.deletion;
    assert(work !== undefined, 'only a long operation fetches');
    work.fetch(done, isUrgent);
  }

  result(): TxnResult {
    assert(this.phase === 'end' && this.refusal === undefined, 'the transaction was executed');
    const root = this.nodes[0];
    const revision = this.writer === undefined ? this.view.current : this.writer.revision();
    const { succeeded, responses } = root;
    const result: TxnResult = { kind: 'txn', revision, succeeded, responses };
    return this.isDiscarded ? { ...result, isDiscarded: true } : result;
  }

  // ------------------------------------------------------------------------------------ compare

  private decide(slice: Slice): boolean {
    while (this.nodeAt < this.nodes.length) {
      const node = this.nodes[this.nodeAt];
      if (!this.decideNode(node, slice)) return false;
      node.ops = node.succeeded ? node.request.success : node.request.failure;
      for (const op of node.ops) {
        if (op.requestTxn === undefined) continue;
        const child = newNode(op.requestTxn);
        node.children.push(child);
        this.nodes.push(child);
      }
      this.nodeAt++;
      this.compareAt = 0;
    }
    return true;
  }

  private decideNode(node: TxnNode, slice: Slice): boolean {
    const compares = node.request.compare;
    while (node.succeeded && this.compareAt < compares.length) {
      if (this.compare === undefined) {
        this.calls.ranges++;
        this.compare = new CompareWork(this.source, compares[this.compareAt], this.view.current);
      }
      if (!this.compare.run(slice)) return false;
      node.succeeded = this.compare.holds;
      this.compare = undefined;
      this.compareAt++;
      slice.charge(OPERATION_UNITS);
    }
    return true;
  }

  // ------------------------------------------------------------------------------------ check

  private refuse(): EtcdError | undefined {
    for (const { op } of this.steps) {
      const refusal = this.refuseOp(op);
      if (refusal !== undefined) return refusal;
    }
    return undefined;
  }

  private refuseOp(op: RequestOp): EtcdError | undefined {
    if (op.requestRange !== undefined) return this.refuseRange(op.requestRange);
    const put = op.requestPut;
    if (put === undefined) return undefined;
    const refusal = refusePut(put, this.source, this.leases, this.view.current);
    const looksBack = put.prevKv || put.ignoreValue || put.ignoreLease;
    if (looksBack && refusal !== Errors.leaseNotFound) this.calls.ranges++;
    return refusal;
  }

  /** Unlike a Range of its own, a negative revision is compared with the compact revision. */
  private refuseRange(request: RangeRequest): EtcdError | undefined {
    if (request.revision === 0) return undefined;
    if (request.revision > this.view.current) return Errors.futureRev;
    return request.revision < this.view.compacted ? Errors.compacted : undefined;
  }

  // ------------------------------------------------------------------------------------ execute

  private execute(slice: Slice): Progress {
    while (this.stepAt < this.steps.length) {
      const bytesBefore = this.totalBytes;
      const progress = this.executeStep(this.steps[this.stepAt], slice);
      if (progress !== 'done') return progress;
      slice.charge(this.steps[this.stepAt].op.requestPut ? PUT_UNITS : OPERATION_UNITS);
      this.stepAt++;
      const isOver = slice.isOverWith(1, this.totalBytes - bytesBefore);
      if (isOver && this.stepAt < this.steps.length) return 'again';
    }
    return 'done';
  }

  private executeStep(step: Step, slice: Slice): Progress {
    const { op, node, child } = step;
    if (op.requestRange !== undefined) return this.executeRange(op.requestRange, node, slice);
    if (child !== undefined) {
      const { succeeded, responses } = child;
      node.responses.push({ kind: 'txn', revision: 0, succeeded, responses });
      return 'done';
    }
    if (op.requestPut === undefined && op.requestDeleteRange === undefined) {
      node.responses.push({ kind: 'empty' });
      return 'done';
    }
    const writer = this.writer;
    assert(writer !== undefined, 'a read-only transaction has ranges only');
    if (op.requestPut !== undefined) this.executePut(op.requestPut, node, writer);
    if (op.requestDeleteRange === undefined) return 'done';
    this.deletion ??= this.newDeletion(op.requestDeleteRange, writer);
    const progress = this.deletion.run(slice);
    if (progress !== 'done') return progress;
    const result = this.deletion.result();
    this.deletion = undefined;
    this.hasRest ||= result.rest !== undefined;
    this.add(node, result, result.prevKvsBytes);
    return 'done';
  }

  /** False: no client will receive the records. */
  private wantsRecords(): boolean {
    return !this.view.skipRanges && !this.isDiscarded;
  }

  private executePut(request: PutRequest, node: TxnNode, writer: Writer): void {
    const put = request.prevKv && !this.wantsRecords() ? { ...request, prevKv: false } : request;
    const result = executePut(put, this.source, writer);
    const space = this.view.response?.space;
    const { prevKv } = result;
    if (prevKv === undefined || space === undefined) this.add(node, result, prevKv?.length ?? 0);
    else this.add(node, { ...result, prevKv: translateRecord(space, prevKv) }, prevKv.length);
  }

  private newDeletion(request: DeleteRangeRequest, writer: Writer): DeleteWork {
    const deletion = this.wantsRecords() ? request : { ...request, prevKv: false };
    const { response } = this.view;
    const headBytes = response?.headBytes && response.headBytes - this.totalBytes;
    return new DeleteWork(this.source, deletion, writer, { space: response?.space, headBytes });
  }

  private executeRange(request: RangeRequest, node: TxnNode, slice: Slice): Progress {
    const headerRevision = this.writer === undefined ? this.view.current : this.writer.revision();
    if (!this.wantsRecords()) {
      node.responses.push(emptyRange(headerRevision));
      return 'done';
    }
    const calls = this.writer ?? this.calls;
    const revision = request.revision > 0 ? request.revision : headerRevision;
    const space = this.view.response?.space;
    const view = { revision, headerRevision, tag: TAG_KVS, counts: true, space };
    if (this.range === undefined) calls.ranges++;
    if (this.range === undefined && request.rangeEnd === '') {
      const result = rangeSingle(this.source, request, view);
      if (!this.defers(request, view, result.kvsBytes)) {
        this.add(node, result, result.kvsBytes);
        return 'done';
      }
    }
    this.range ??= new RangeWork(this.source, request, view);
    const { range } = this;
    const progress = range.run(slice);
    if (this.defers(request, view, range.heldBytes)) return 'again';
    if (progress !== 'done' && this.mayGrow(range.heldBytes)) return progress;
    this.range = undefined;
    this.isRangeDeferred = false;
    if (progress !== 'done') return 'done';
    const result = range.result();
    this.hasRest ||= range.hasMore;
    this.add(node, range.hasMore ? { ...result, rest: range } : result, range.heldBytes);
    return 'done';
  }

  /** Restarts a range that does not fit, so that it is only measured now, and read by a tail. */
  private defers(request: RangeRequest, view: RangeView, recordBytes: number): boolean {
    const { writer } = this;
    if (writer === undefined || this.isRangeDeferred || this.fits(recordBytes)) return false;
    const hasTail = this.view.response?.headBytes !== undefined;
    if (!hasTail || request.revision > 0 || !isPageable(request)) return false;
    this.range = new RangeWork(this.source, request, { ...view, tailRevision: writer.main - 1 }, 0);
    this.isRangeDeferred = true;
    return true;
  }

  private add(node: TxnNode, result: OpResult, recordBytes: number): void {
    if (result.kind !== 'range') this.replacedBytes += recordBytes;
    const isFree = result.kind !== 'range' && this.replacedBytes <= REPLACED_BYTES_FREE;
    if (!isFree && !this.mayGrow(recordBytes)) return;
    node.responses.push(result);
    this.totalBytes += recordBytes;
    this.largestBytes = Math.max(this.largestBytes, recordBytes);
  }

  private fits(recordBytes: number): boolean {
    const allows = this.view.response?.allows;
    if (allows === undefined || recordBytes === 0) return true;
    return allows(this.totalBytes + recordBytes, Math.max(this.largestBytes, recordBytes));
  }

  /** If the response may not take these records, it is discarded. The writes continue. */
  private mayGrow(recordBytes: number): boolean {
    if (this.fits(recordBytes)) return true;
    this.isDiscarded = true;
    for (const node of this.nodes) node.responses.length = 0;
    return false;
  }
}

function emptyRange(revision: Revision): RangeResult {
  return { kind: 'range', revision, count: 0, more: false, kvsCount: 0, kvs: [], kvsBytes: 0 };
}

/** The operations of the chosen branches in the order of execution. */
function stepsOf(root: TxnNode): Step[] {
  const steps: Step[] = [];
  const open: { node: TxnNode; at: number; childAt: number }[] = [
    { node: root, at: 0, childAt: 0 },
  ];
  while (open.length > 0) {
    const top = open[open.length - 1];
    if (top.at === top.node.ops.length) {
      open.pop();
      continue;
    }
    const op = top.node.ops[top.at++];
    const child = op.requestTxn === undefined ? undefined : top.node.children[top.childAt++];
    steps.push({ node: top.node, op, child });
    if (child !== undefined) open.push({ node: child, at: 0, childAt: 0 });
  }
  return steps;
}
