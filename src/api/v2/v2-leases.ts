// The leases behind the TTLs of v2 nodes.
//
// A node with a TTL has a lease of its own, unless a directory above it expires first. It then shares
// that directory's lease, like the nodes without a TTL there, so that they all expire together.
//
// Only a lease without nodes is revoked. It cannot gain one meanwhile, because a node inherits a lease
// in a transaction that compares its parent.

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
import { subtreeOf, V2_PREFIX } from './v2-nodes.js';
import { FIRST_PAGE_KEYS, nextPageKeys } from './v2-read.js';
import type { Chain } from './v2-rules.js';

const REVOCATIONS_IN_FLIGHT = 64;

type Done = (failure?: GrpcStatus) => void;
type Failed = (failure: GrpcStatus) => void;
type Version = Pick<V2Node, 'path' | 'modifiedIndex'>;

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

  /** The TTL with which a lease was granted; undefined if it has expired. */
  ttlOf(id: bigint): number | undefined {
    const { caller, ports } = this.call;
    if (!ports.server.isRunning()) return undefined;
    const stored = caller.tenant ? translateLease(caller.tenant, id) : id;
    return ports.server.state.lessor.find(stored)?.ttlSeconds;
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
    if (this.granted.size + this.retired.size === 0) {
      done();
      return;
    }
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

  /** Visits the nodes below a path a page at a time, parents first. */
  scan(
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
