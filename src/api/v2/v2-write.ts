// PUT, POST and DELETE on /v2/keys. A write reads the nodes on its path, decides, and commits in one
// transaction if none of them has changed. Otherwise it decides again.
//
// A node with a TTL has a lease of its own, unless a directory above it expires first. It then shares
// that directory's lease, like the nodes without a TTL there, so that they all expire together.

import { V2_WRITE_ATTEMPTS_MAX } from '../../base/limits.js';
import {
  type Compare,
  CompareResult,
  CompareTarget,
  newCompare,
  newDeleteRangeRequest,
  newPutRequest,
  newRequestOp,
  type RequestOp,
  SortOrder,
  type TxnResponse,
} from '../../wire/gen/etcdserverpb.js';
import { kvMethods, leaseMethods } from '../../wire/gen/methods.js';
import type { V2Call } from './v2-call.js';
import { V2Error } from './v2-errors.js';
import { encodeNode, type Stored, type V2Node } from '../../wire/v2-node.js';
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
/** In-order keys have 20 digits, and an index has at most 16. */
const IN_ORDER = { digits: 20, end: '00001' };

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

  constructor(call: V2Call, request: V2Request) {
    this.call = call;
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
        ? new V2Error('internal', 'too many concurrent writes to this key; nothing was written')
        : planWrite(request, chain, child !== undefined);
    if (plan instanceof V2Error) {
      this.revoke(this.lease);
      call.fail(plan);
      return;
    }
    const parent = chain.slice(0, -1).findLast((node) => node !== undefined && node.lease !== 0n);
    const needsLease =
      this.expirationMs !== 0 && this.expirationMs < firstExpirationMs(chain.slice(0, -1));
    if (plan.next === undefined || !needsLease || this.lease !== 0n) {
      const inherited = parent?.lease ?? 0n;
      this.commit({
        path: request.path,
        chain,
        guards,
        plan,
        inherited,
        lease: needsLease ? this.lease : inherited,
      });
      return;
    }
    call.unary(leaseMethods.leaseGrant, { ttl: request.ttl ?? 0 }, ({ id }) => {
      this.lease = id;
      this.decide(found);
    });
  }

  private commit(write: Commit): void {
    const { path, chain, guards, plan, inherited, lease } = write;
    const { previous, next } = plan;
    const steps = pathsTo(path);
    const compare = steps.map((step, at) =>
      newCompare({
        key: V2_PREFIX + step,
        target: CompareTarget.mod,
        result: CompareResult.equal,
        modRevision: chain[at]?.modifiedIndex ?? 0,
      }),
    );
    const put = (step: string, node: Stored, id: bigint): RequestOp =>
      newRequestOp({
        requestPut: newPutRequest({ key: V2_PREFIX + step, value: encodeNode(node), lease: id }),
      });
    const del = (range: { key: string }): RequestOp =>
      newRequestOp({ requestDeleteRange: newDeleteRangeRequest(range) });
    const stored = next && {
      ...next,
      action: plan.isRefresh ? NO_ACTION : plan.action,
      expirationMs: this.expirationMs,
    };
    const success = steps
      .slice(0, -1)
      .flatMap((step, at) => (chain[at] ? [] : put(step, PARENT, inherited)));
    success.push(stored ? put(path, stored, lease) : del({ key: V2_PREFIX + path }));
    if (next === undefined && previous?.isDirectory) {
      if (this.request.flags.has('recursive')) success.push(del(subtreeOf(path)));
      else guards.push(isAbsent(subtreeOf(path)));
    }
    const txn = { compare: [...compare, ...guards], success, failure: this.reads() };
    this.call.unary(kvMethods.txn, txn, (response) => {
      if (!response.succeeded) return this.decide(response);
      const index = response.header?.revision ?? 0;
      const { call } = this;
      call.index = index;
      if (this.lease !== lease) this.revoke(this.lease);
      // Only a lease that this API granted for the node: nothing else is attached to it now.
      if (previous?.expirationMs && previous.lease !== inherited) this.revoke(previous.lease);
      const written = stored && {
        ...stored,
        path,
        lease,
        modifiedIndex: index,
        createdIndex: stored.createdIndex || index,
      };
      const { nowMs } = call;
      const node = written ? nodeJson(written, nowMs) : previous && deletedJson(previous, index);
      const prevNode = previous && nodeJson(previous, nowMs);
      const isBare = written !== undefined && this.request.flags.has('noValueOnSuccess');
      call.respond(previous ? 200 : 201, {
        action: plan.action,
        ...(!isBare && { node, prevNode }),
      });
    });
  }

  /** If this fails, the lease has no keys and expires by itself. */
  private revoke(id: bigint): void {
    if (id !== 0n) this.call.forget(leaseMethods.leaseRevoke, { id });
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
}

function firstExpirationMs(directories: readonly (V2Node | undefined)[]): number {
  return Math.min(...directories.map((node) => node?.expirationMs || Number.POSITIVE_INFINITY));
}
