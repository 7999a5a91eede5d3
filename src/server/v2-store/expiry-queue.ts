// The v2 nodes that have a TTL, by expiration. A SYNC costs time only for the nodes that are due.

import { DueHeap } from '../../lease/due-heap.js';

interface Expiring {
  readonly expirationNs: bigint;
  readonly createdIndex: number;
}

export class ExpiryQueue<Node extends Expiring> {
  private readonly heap = new DueHeap();
  private readonly rows = new Map<Node, number>();
  private readonly nodes = new Map<number, Node>();
  private readonly freeRows: number[] = [];

  has(node: Node): boolean {
    return this.rows.has(node);
  }

  /** Adds or reschedules a node. */
  set(node: Node): void {
    const row = this.rows.get(node) ?? this.freeRows.pop() ?? this.rows.size + 1;
    this.rows.set(node, row);
    this.nodes.set(row, node);
    this.heap.set(row, Number(node.expirationNs));
  }

  delete(node: Node): void {
    const row = this.rows.get(node);
    if (row === undefined) return;
    this.heap.remove(row);
    this.rows.delete(node);
    this.nodes.delete(row);
    this.freeRows.push(row);
  }

  /** Earliest first. The nodes stay in the queue. */
  due(nowNs: bigint): Node[] {
    const first = (): Node | undefined => this.nodes.get(this.heap.firstDue(Number(nowNs)));
    const candidates: Node[] = [];
    for (let node = first(); node !== undefined; node = first()) {
      candidates.push(node);
      this.delete(node);
    }
    for (const node of candidates) this.set(node);
    // The heap's times are rounded to 53 bits.
    return candidates
      .filter((node) => node.expirationNs <= nowNs)
      .sort((a, b) => Number(a.expirationNs - b.expirationNs) || a.createdIndex - b.createdIndex);
  }
}
