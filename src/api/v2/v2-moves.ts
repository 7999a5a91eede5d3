// Moves the nodes below a directory to the leases that its new TTL requires.
//
// The moves share the directory's transaction, so that all or none of them happen. They are nested,
// because --max-txn-ops limits the width of a transaction along each path, and not its total.

import {
  type Compare,
  CompareResult,
  CompareTarget,
  newCompare,
  newRequestOp,
  newTxnRequest,
  type RequestOp,
  type TxnRequest,
} from '../../wire/gen/etcdserverpb.js';
import type { GrpcStatus } from '../../wire/grpc.js';
import type { V2Node } from '../../wire/v2-node.js';
import type { V2Call } from './v2-call.js';
import { V2Error } from './v2-errors.js';
import { isUnchanged, putOp, type V2Leases } from './v2-leases.js';
import { NO_ACTION, pathsTo, subtreeOf } from './v2-nodes.js';

/** About what a put and its comparison add to their paths and the value. */
const MOVE_BYTES = 128;

/** A directory whose TTL changes. */
export interface Directory {
  readonly path: string;
  /** The revision at which it was read. */
  readonly revision: number;
  readonly formerLease: bigint;
  readonly lease: bigint;
  /** The earliest expiration of this directory and those above it, after the change. */
  readonly endMs: number;
}

/** The parts to add to the directory's transaction. */
export type Moves = Pick<TxnRequest, 'compare' | 'success'>;

/** Nodes that expire together share this object. */
interface Target {
  /** Undefined until the lease is granted. */
  lease: bigint | undefined;
  readonly endMs: number;
}

interface Parent {
  readonly formerLease: bigint;
  readonly target: Target;
}

interface Move {
  readonly node: V2Node;
  readonly target: Target;
}

export class V2Moves {
  private readonly call: V2Call;
  private readonly leases: V2Leases;
  /** By expiration and path, so that a repeated transaction keeps its leases. */
  private readonly ownTargets = new Map<string, Target>();

  constructor(call: V2Call, leases: V2Leases) {
    this.call = call;
    this.leases = leases;
  }

  /** Grants the leases that the moves need, and writes no node. */
  prepare(
    directory: Directory,
    failed: (failure: GrpcStatus | V2Error) => void,
    done: (moves: Moves) => void,
  ): void {
    const { path, revision, formerLease, lease, endMs } = directory;
    const { txnOpsMax, requestBytesMax } = this.call.ports.server.options;
    // The outermost transaction also has the directory's put, and a comparison for each level.
    const width = Math.max(txnOpsMax >> 1, pathsTo(path).length + 1);
    const groupSize = Math.max(0, txnOpsMax - width - 1);
    const movesMax = (width - 1) * groupSize;
    const parents = new Map<string, Parent>([[path, { formerLease, target: { lease, endMs } }]]);
    const moves: Move[] = [];
    let sizeBytes = 0;
    const onScanned = (failure?: GrpcStatus): void => {
      if (failure !== undefined) {
        failed(failure);
        return;
      }
      this.grantLeases(moves, failed, () => {
        const isMoving = moves.length > 0 || lease !== formerLease;
        const compare = isMoving ? [hasNoWriteAfter(directory)] : [];
        done({ compare, success: groupsOf(moves, groupSize) });
      });
    };
    this.leases.scan({ path, revision }, onScanned, (nodes, next) => {
      for (const node of nodes) {
        const target = this.targetOf(node, parents);
        if (target === undefined || target.lease === node.lease) continue;
        moves.push({ node, target });
        sizeBytes += 2 * node.path.length + node.value.length + MOVE_BYTES;
      }
      if (moves.length <= movesMax && sizeBytes <= requestBytesMax) next();
      else failed(tooLarge(movesMax, requestBytesMax));
    });
  }

  /** Undefined for a node without a parent. */
  private targetOf(node: V2Node, parents: Map<string, Parent>): Target | undefined {
    const parent = parents.get(node.path.slice(0, node.path.lastIndexOf('/')));
    if (parent === undefined) return undefined;
    const { expirationMs, lease } = node;
    const hasOwn = lease !== parent.formerLease;
    let { target } = parent;
    if (expirationMs !== 0 && expirationMs < target.endMs)
      target = hasOwn ? { lease, endMs: expirationMs } : this.ownTarget(node);
    else if (hasOwn) this.leases.retire(node);
    if (node.isDirectory) parents.set(node.path, { formerLease: lease, target });
    return target;
  }

  private ownTarget({ path, expirationMs }: V2Node): Target {
    const name = `${expirationMs}${path}`;
    const target = this.ownTargets.get(name) ?? { lease: undefined, endMs: expirationMs };
    this.ownTargets.set(name, target);
    return target;
  }

  private grantLeases(
    moves: Move[],
    failed: (failure: GrpcStatus) => void,
    done: () => void,
  ): void {
    const target = moves.find((move) => move.target.lease === undefined)?.target;
    if (target === undefined) {
      done();
      return;
    }
    const ttl = Math.max(1, Math.ceil((target.endMs - this.call.nowMs) / 1000));
    this.leases.grant(ttl, failed, (id) => {
      target.lease = id;
      this.grantLeases(moves, failed, done);
    });
  }
}

function hasNoWriteAfter({ path, revision }: Directory): Compare {
  return newCompare({
    ...subtreeOf(path),
    target: CompareTarget.mod,
    result: CompareResult.less,
    modRevision: revision + 1,
  });
}

function groupsOf(moves: readonly Move[], groupSize: number): RequestOp[] {
  const nested = (txn: Partial<TxnRequest>): RequestOp =>
    newRequestOp({ requestTxn: newTxnRequest(txn) });
  // The comparison of the subtree does not see a node that was deleted meanwhile.
  const puts = moves.map(({ node, target }) =>
    nested({
      compare: [isUnchanged(node)],
      success: [putOp(node.path, { ...node, action: NO_ACTION }, target.lease ?? 0n)],
    }),
  );
  const groups: RequestOp[] = [];
  while (puts.length > 0) groups.push(nested({ success: puts.splice(0, groupSize) }));
  return groups;
}

function tooLarge(movesMax: number, bytesMax: number): V2Error {
  const limit = `more than ${movesMax} keys or ${bytesMax} bytes below this directory`;
  return new V2Error(
    'invalidField',
    `this TTL would move ${limit} to another lease, which does not fit in one transaction; nothing was written. ` +
      'Keep the TTL, move keys out of the directory, or raise --max-txn-ops and --max-request-bytes',
  );
}
