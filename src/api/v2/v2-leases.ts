// The leases behind the TTLs of v2 nodes.
//
// A node with a TTL has a lease of its own, unless a directory above it expires first. It then shares
// that directory's lease, like the nodes without a TTL there, so that they all expire together.
//
// Only a lease without nodes is revoked. It cannot gain one meanwhile, because a node inherits a lease
// in a transaction that compares its parent.

import { V2_WRITE_ATTEMPTS_MAX } from '../../base/limits.js';
import {
  type Compare,
  CompareResult,
  CompareTarget,
  newCompare,
  newPutRequest,
  newRequestOp,
  type RequestOp,
  type TxnRequest,
  type TxnResponse,
} from '../../wire/gen/etcdserverpb.js';
import { kvMethods, leaseMethods } from '../../wire/gen/methods.js';
import type { GrpcStatus } from '../../wire/grpc.js';
import { Code } from '../../base/errors.js';
import { decodeNode, encodeNode, type Stored, type V2Node } from '../../wire/v2-node.js';
import { isRejection } from '../grpc/audit/audit-log.js';
import { translateLease } from '../tenants/leases.js';
import type { V2Call } from './v2-call.js';
import type { Outcome } from './v2-caller.js';
import { NO_ACTION, subtreeOf, V2_PREFIX } from './v2-nodes.js';
import { chainOf, chainReads, FIRST_PAGE_KEYS, nextPageKeys } from './v2-read.js';
import type { Chain } from './v2-rules.js';

const MOVES_PER_TXN = 64;
const REVOCATIONS_IN_FLIGHT = 64;
/** About what a put and its two comparisons add to their paths and the value. */
const MOVE_BYTES = 512;
const CONTENDED = { code: Code.aborted, message: 'too many concurrent writes' };

type Done = (failure?: GrpcStatus) => void;
type Failed = (failure: GrpcStatus) => void;
type Version = Pick<V2Node, 'path' | 'modifiedIndex'>;

interface Parent extends Version {
  readonly lease: bigint;
  /** The earliest expiration of this directory and those above it. */
  readonly endMs: number;
}

interface Move {
  readonly node: V2Node;
  readonly parent: Parent;
  /** Undefined while the node awaits a lease of its own. */
  lease: bigint | undefined;
}

export function firstExpirationMs(directories: Chain): number {
  return Math.min(...directories.map((node) => node?.expirationMs || Number.POSITIVE_INFINITY));
}

export function isUnchanged({ path, modifiedIndex }: Version): Compare {
  return newCompare({
    key: V2_PREFIX + path,
    target: CompareTarget.mod,
    result: CompareResult.equal,
    modRevision: modifiedIndex,
  });
}

export function putOp(path: string, node: Stored, lease: bigint): RequestOp {
  const requestPut = newPutRequest({ key: V2_PREFIX + path, value: encodeNode(node), lease });
  return newRequestOp({ requestPut });
}

/** The leases that one write touches. Its work continues when the client leaves. */
export class V2Leases {
  private readonly call: V2Call;
  private readonly granted = new Set<bigint>();
  /** Leases that a node with a TTL has left. */
  private readonly retired = new Set<bigint>();

  constructor(call: V2Call) {
    this.call = call;
  }

  grant(ttl: number, failed: Failed, done: (id: bigint) => void): void {
    this.call.caller.unary(leaseMethods.leaseGrant, { ttl }, (status, response) => {
      if (response === undefined) return failed(status);
      this.granted.add(response.id);
      done(response.id);
    });
  }

  commit(txn: Partial<TxnRequest>, failed: Failed, done: (response: TxnResponse) => void): void {
    const onOutcome: Outcome<TxnResponse> = (status, response) => {
      if (response !== undefined) return done(response);
      // After a timeout the transaction may still attach nodes, so its leases are left to expire.
      if (!isRejection(status) && status.code !== Code.resourceExhausted) this.granted.clear();
      failed(status);
    };
    const isAbandoned = (): boolean => this.call.isOver || this.call.exchange.isHalfClosed === true;
    this.call.caller.unary(kvMethods.txn, txn, onOutcome, isAbandoned);
  }

  /** The node was replaced or deleted. The lease of a node without a TTL is not its own. */
  retire({ expirationMs, lease }: V2Node): void {
    if (expirationMs !== 0 && lease !== 0n) this.retired.add(lease);
  }

  /** Retires the nodes that were below `path` at `revision`. */
  retireBelow(path: string, revision: number, done: Done): void {
    this.scan({ path, revision }, done, (nodes, next) => {
      for (const node of nodes) this.retire(node);
      next();
    });
  }

  /** Revokes the granted and retired leases that have no nodes. If that fails, they expire. */
  release(done: () => void = () => undefined): void {
    const { caller, ports } = this.call;
    const { tenant } = caller;
    const ids = ports.server.isRunning() ? [...this.granted, ...this.retired] : [];
    // A tenant's lease also has an owner key.
    const unused = ids.filter((id) => {
      const stored = tenant ? translateLease(tenant, id) : id;
      return ports.server.state.store.leased.count(stored) <= (tenant ? 1 : 0);
    });
    let workers = REVOCATIONS_IN_FLIGHT;
    const revokeNext = (): void => {
      const id = unused.pop();
      if (id !== undefined) caller.unary(leaseMethods.leaseRevoke, { id }, revokeNext);
      else if (--workers === 0) done();
    };
    for (let i = 0; i < REVOCATIONS_IN_FLIGHT; i++) revokeNext();
  }

  /**
   * Gives the nodes below a directory the leases that its new TTL requires. Each pass moves the nodes
   * whose parent is in order, and the last one finds nothing to move.
   */
  realign(path: string, done: Done, passesLeft = V2_WRITE_ATTEMPTS_MAX): void {
    this.call.caller.unary(kvMethods.txn, { success: chainReads(path) }, (status, response) => {
      if (response === undefined) return done(status);
      const chain = chainOf(path, response);
      const top = chain.at(-1);
      if (!top?.isDirectory) return done();
      const parents = new Map([[path, { ...top, endMs: firstExpirationMs(chain) }]]);
      let isAligned = true;
      const endPass: Done = (failure) => {
        if (failure !== undefined || isAligned) done(failure);
        else if (passesLeft === 0) done(CONTENDED);
        else this.realign(path, done, passesLeft - 1);
      };
      this.scan({ path, revision: 0 }, endPass, (nodes, next) => {
        const moves = nodes.flatMap((node) => this.moveOf(node, parents) ?? []);
        isAligned &&= moves.length === 0;
        this.move(moves, done, next);
      });
    });
  }

  private moveOf(node: V2Node, parents: Map<string, Parent>): Move | undefined {
    const parent = parents.get(node.path.slice(0, node.path.lastIndexOf('/')));
    if (parent === undefined) return undefined;
    const needsOwn = node.expirationMs !== 0 && node.expirationMs < parent.endMs;
    const isShared = node.lease === parent.lease;
    if (
      needsOwn ? isShared || this.retired.has(node.lease) || this.outlivesLease(node) : !isShared
    ) {
      this.retire(node);
      return { node, parent, lease: needsOwn ? undefined : parent.lease };
    }
    const endMs = needsOwn ? node.expirationMs : parent.endMs;
    if (node.isDirectory) parents.set(node.path, { ...node, endMs });
    return undefined;
  }

  /** After an interrupted change, a node can still have the former lease of its directory. */
  private outlivesLease({ lease, expirationMs }: V2Node): boolean {
    const { caller, ports, nowMs } = this.call;
    if (!ports.server.isRunning()) return false;
    const id = caller.tenant ? translateLease(caller.tenant, lease) : lease;
    const found = ports.server.state.lessor.find(id);
    return found !== undefined && nowMs + 1000 * found.ttlSeconds < expirationMs;
  }

  /** A transaction that loses against another write leaves its nodes to the next pass. */
  private move(moves: Move[], failed: Failed, done: () => void): void {
    if (moves.length === 0) {
      done();
      return;
    }
    const again = (): void => this.move(moves, failed, done);
    const count = this.batchCount(moves);
    const lacking = moves.slice(0, count).find(({ lease }) => lease === undefined);
    if (lacking !== undefined) {
      const ttl = Math.max(1, Math.ceil((lacking.node.expirationMs - this.call.nowMs) / 1000));
      this.grant(ttl, failed, (id) => {
        lacking.lease = id;
        again();
      });
      return;
    }
    const batch = moves.splice(0, count);
    // A short new TTL must not remove the directory before its nodes have followed.
    const [first] = this.granted;
    if (batch.some(({ lease }) => lease === first))
      this.call.caller.unary(leaseMethods.leaseKeepAlive, { id: first }, () => undefined);
    const compare = batch.flatMap(({ node, parent }) => [isUnchanged(node), isUnchanged(parent)]);
    const success = batch.map(({ node, lease = 0n }) =>
      putOp(node.path, { ...node, action: NO_ACTION }, lease),
    );
    this.commit({ compare, success }, failed, again);
  }

  private batchCount(moves: readonly Move[]): number {
    const { txnOpsMax, requestBytesMax } = this.call.ports.server.options;
    let sizeBytes = 0;
    const fitting = moves.slice(0, Math.min(MOVES_PER_TXN, txnOpsMax >> 1)).filter(({ node }) => {
      sizeBytes += 3 * node.path.length + node.value.length + MOVE_BYTES;
      return sizeBytes < requestBytesMax / 2;
    });
    return Math.max(1, fitting.length);
  }

  /** Visits the nodes below a path a page at a time, parents first. */
  private scan(
    { path, revision }: { path: string; revision: number },
    done: Done,
    visit: (nodes: V2Node[], next: () => void) => void,
  ): void {
    const range = { ...subtreeOf(path), revision, serializable: true };
    const readPage = (key: string, limit: number): void =>
      this.call.caller.unary(kvMethods.range, { ...range, key, limit }, (status, page) => {
        if (page === undefined) return done(status);
        const last = page.kvs.at(-1)?.key;
        visit(page.kvs.map(decodeNode), () => {
          if (last === undefined || page.kvs.length === page.count) done();
          else readPage(`${last}\0`, nextPageKeys(page.kvs, limit));
        });
      });
    readPage(range.key, FIRST_PAGE_KEYS);
  }
}
