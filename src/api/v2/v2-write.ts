// PUT, POST and DELETE on /v2/keys. A write reads the nodes on its path, decides, and commits in one
// transaction if none of them has changed. Otherwise it decides again.

import { V2_WRITE_ATTEMPTS_MAX } from '../../base/limits.js';
import {
  type Compare,
  CompareResult,
  CompareTarget,
  newCompare,
  newDeleteRangeRequest,
  newRequestOp,
  type RequestOp,
  SortOrder,
  type TxnResponse,
} from '../../wire/gen/etcdserverpb.js';
import { kvMethods, leaseMethods } from '../../wire/gen/methods.js';
import type { V2Call, V2Event } from './v2-call.js';
import { V2Error } from './v2-errors.js';
import type { GrpcStatus } from '../../wire/grpc.js';
import { firstExpirationMs, isUnchanged, putOp, V2Leases } from './v2-leases.js';
import { type Directory, type Moves, V2Moves } from './v2-moves.js';
import type { Stored } from '../../wire/v2-node.js';
import { deletedJson, NO_ACTION, nodeJson, pathsTo, subtreeOf, V2_PREFIX } from './v2-nodes.js';
import { chainOf, chainReads, rangeOp } from './v2-read.js';
import type { V2Request } from './v2-request.js';
import { type Chain, type Plan, planWrite } from './v2-rules.js';

const PARENT: Stored = {
  isDirectory: true,
  action: NO_ACTION,
  expirationMs: 0,
  createdIndex: 0,
  value: '',
};
const NO_MOVES: Moves = { compare: [], success: [] };
/** In-order keys have 20 digits, and an index has at most 16. */
const IN_ORDER = { digits: 20, end: '00001' };
/** How long the response to a recursive delete waits for the revocation of its leases. */
const CLEANUP_WAIT_MS = 1000;

const isAbsent = (range: Partial<Compare>): Compare =>
  newCompare({
    ...range,
    target: CompareTarget.create,
    result: CompareResult.equal,
    createRevision: 0,
  });

export class V2Write {
  private readonly call: V2Call;
  private readonly request: V2Request;
  private readonly expirationMs: number;
  private attempts = 0;
  /** Granted for this request. */
  private lease = 0n;
  private readonly leases: V2Leases;
  private readonly moves: V2Moves;

  constructor(call: V2Call, request: V2Request) {
    this.call = call;
    this.leases = new V2Leases(call);
    this.moves = new V2Moves(call, this.leases);
    this.request = request;
    this.expirationMs = request.ttl === undefined ? 0 : call.nowMs + 1000 * request.ttl;
  }

  start(): void {
    this.call.unary(kvMethods.txn, { success: this.reads() }, (found) => this.decide(found));
  }

  /** The chain, and for some methods the child that matters. */
  private reads(): RequestOp[] {
    const { method, path, flags } = this.request;
    const reads = chainReads(path);
    const one = { limit: 1, keysOnly: true };
    if (method === 'POST') {
      reads.push(
        rangeOp({
          ...this.inOrderKeys(this.call.ports.server.state.store.currentRevision),
          ...one,
          sortOrder: SortOrder.descend,
        }),
      );
    } else if (method === 'DELETE' && flags.has('dir'))
      reads.push(rangeOp({ ...subtreeOf(path), ...one }));
    return reads;
  }

  private inOrderKeys(from: number): { key: string; rangeEnd: string } {
    const { key } = subtreeOf(this.request.path);
    return { key: key + String(from).padStart(IN_ORDER.digits, '0'), rangeEnd: key + IN_ORDER.end };
  }

  private decide(found: TxnResponse): void {
    const { call } = this;
    let { request } = this;
    let chain = chainOf(request.path, found);
    const child = found.responses[chain.length]?.responseRange?.kvs[0];
    call.index = found.header?.revision ?? call.index;
    const guards: Compare[] = [];
    if (request.method === 'POST') {
      // Keys that were copied from etcd 3.5 can be ahead of the revision.
      const name = child?.key.slice(subtreeOf(request.path).key.length) ?? '';
      const later = this.inOrderKeys(
        Math.max(call.index, Number.parseInt(name.slice(0, IN_ORDER.digits), 10) || 0) + 1,
      );
      guards.push(isAbsent(later));
      request = { ...request, path: later.key.slice(V2_PREFIX.length) };
      chain = [...chain, undefined];
    }
    const plan =
      ++this.attempts > V2_WRITE_ATTEMPTS_MAX
        ? new V2Error('busy', 'too many concurrent writes to this key; nothing was written')
        : planWrite(request, chain, child !== undefined);
    if (plan instanceof V2Error || call.isOver) {
      this.leases.release(() => plan instanceof V2Error && call.fail(plan));
      return;
    }
    const parent = chain.slice(0, -1).findLast((node) => node !== undefined && node.lease !== 0n);
    const needsLease =
      this.expirationMs !== 0 && this.expirationMs < firstExpirationMs(chain.slice(0, -1));
    const inherited = parent?.lease ?? 0n;
    const { previous, next } = plan;
    const stays = next !== undefined && previous?.isDirectory === true;
    // Renewing a directory's lease spares its nodes the move.
    const isRenewed =
      stays &&
      needsLease &&
      previous.lease !== inherited &&
      this.leases.ttlOf(previous.lease) === request.ttl;
    const lease = needsLease ? (isRenewed ? previous.lease : this.lease) : inherited;
    if (next !== undefined && needsLease && lease === 0n) {
      this.leases.grant(request.ttl ?? 0, this.fail, (id) => {
        this.lease = id;
        this.decide(found);
      });
      return;
    }
    const { path } = request;
    const write = { path, chain, guards, plan, inherited, lease };
    if (!stays) {
      this.commit(write, NO_MOVES);
      return;
    }
    const endMs = needsLease ? this.expirationMs : firstExpirationMs(chain.slice(0, -1));
    const directory = { path, revision: call.index, formerLease: previous.lease, lease, endMs };
    this.moves.prepare(directory, this.fail, (moves) => {
      if (!isRenewed) return this.commit(write, moves);
      call.caller.unary(leaseMethods.leaseKeepAlive, { id: lease }, (status, response) => {
        if (response === undefined) this.fail(status);
        else this.commit({ ...write, renewed: directory }, moves);
      });
    });
  }

  private readonly fail = (failure: GrpcStatus | V2Error): void => {
    this.leases.release(() =>
      failure instanceof V2Error ? this.call.fail(failure) : this.call.refuse(failure),
    );
  };

  private commit(write: Commit, moves: Moves): void {
    const { path, chain, guards, plan, inherited, lease } = write;
    const { previous, next } = plan;
    const steps = pathsTo(path);
    const compare = steps.map((step, at) =>
      isUnchanged({ path: step, modifiedIndex: chain[at]?.modifiedIndex ?? 0 }),
    );
    const del = (range: { key: string }): RequestOp =>
      newRequestOp({ requestDeleteRange: newDeleteRangeRequest(range) });
    const stored = next && {
      isDirectory: next.isDirectory,
      value: next.value,
      createdIndex: next.createdIndex,
      action: plan.isRefresh ? NO_ACTION : plan.action,
      expirationMs: this.expirationMs,
    };
    const success = steps
      .slice(0, -1)
      .flatMap((step, at) => (chain[at] ? [] : putOp(step, PARENT, inherited)));
    success.push(stored ? putOp(path, stored, lease) : del({ key: V2_PREFIX + path }));
    if (next === undefined && previous?.isDirectory) {
      if (this.request.flags.has('recursive')) success.push(del(subtreeOf(path)));
      else guards.push(isAbsent(subtreeOf(path)));
    }
    const txn = {
      compare: [...compare, ...guards, ...moves.compare],
      success: [...success, ...moves.success],
      failure: this.reads(),
    };
    this.leases.commit(txn, this.fail, (response) => {
      if (!response.succeeded) return this.decide(response);
      const index = response.header?.revision ?? 0;
      const { call } = this;
      call.index = index;
      if (previous !== undefined) this.leases.retire(previous);
      const written = stored && {
        path,
        lease,
        modifiedIndex: index,
        ...stored,
        createdIndex: stored.createdIndex || index,
      };
      const { nowMs } = call;
      const node = written ? nodeJson(written, nowMs) : previous && deletedJson(previous, index);
      const prevNode = previous && nodeJson(previous, nowMs);
      const { action } = plan;
      const isBare = written !== undefined && this.request.flags.has('noValueOnSuccess');
      this.conclude(write, isBare ? { action } : { action, node, prevNode });
    });
  }

  /** The write is committed. What remains are the leases. */
  private conclude(write: Commit, event: V2Event): void {
    const { path, renewed } = write;
    const { previous, next } = write.plan;
    const { call, leases } = this;
    const respond = (): void => call.respond(previous ? 200 : 201, event);
    if (!previous?.isDirectory) {
      leases.release();
      respond();
    } else if (next === undefined) {
      const timer = call.ports.server.host.timers.after(CLEANUP_WAIT_MS, respond);
      leases.retireBelow(path, call.index - 1, () =>
        leases.release(() => {
          timer.cancel();
          respond();
        }),
      );
    } else if (renewed !== undefined && call.index > renewed.revision + 1) {
      this.moveLateNodes({ ...renewed, revision: call.index }, () => leases.release(respond));
    } else leases.release(respond);
  }

  /**
   * A renewal without moves does not conflict with the writes below it. One of those may have joined
   * the lease, and now expire before it. If this fails, the next renewal moves that node.
   */
  private moveLateNodes(directory: Directory, done: () => void): void {
    this.moves.prepare(directory, done, ({ compare, success }) => {
      if (success.length === 0) return done();
      const unchanged = isUnchanged({ path: directory.path, modifiedIndex: directory.revision });
      this.leases.commit({ compare: [unchanged, ...compare], success }, done, done);
    });
  }
}

interface Commit {
  readonly path: string;
  readonly chain: Chain;
  readonly guards: Compare[];
  readonly plan: Plan;
  /** The lease of the nearest directory above that has one. */
  readonly inherited: bigint;
  readonly lease: bigint;
  /** The directory, if it keeps its lease. */
  readonly renewed?: Directory;
}
