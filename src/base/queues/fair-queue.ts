// The queue of all work that waits: a tree of groups, such as tenants and their connections. The groups
// of each level are served round-robin, and the items of one line, which is a leaf, in their order.
//
// A group exists only while it has items, and keeps its turn for one run. A line that exceeds its run
// skips turns until it has made up for that, so the size classes of a connection get equal bytes.

import { CALL_OVERHEAD_BYTES } from '../limits.js';
import { type Link, LinkedQueue } from './linked-queue.js';

/** Requests are taken in runs of this much memory, so that their responses share packets. */
const RUN_BYTES = 65_536;
/** Requests up to this size share the first size class, and so keep their order. */
const SMALL_BYTES_MAX = 4096;

/** The requests of each later class differ by a factor of four at most. */
export function sizeClassOf(sizeBytes: number): number {
  let sizeClass = 0;
  for (let bytesMax = SMALL_BYTES_MAX; bytesMax < sizeBytes; bytesMax *= 4) sizeClass++;
  return sizeClass;
}

/** Whether a group, of which `first` is next, may be served. */
export type Condition<Item> = (first: Item, isLine: boolean) => boolean;

export interface Place {
  /** Removes the item, unless it has left already. */
  cancel(): void;
}

export class FairQueue<Item> {
  size = 0;
  /** Of a line. Only the queue adds and removes them. */
  readonly items = new LinkedQueue<Item>();
  private readonly parent: FairQueue<Item> | undefined;
  private readonly key: unknown;
  private readonly turns = new LinkedQueue<FairQueue<Item>>();
  private turn: Link<FairQueue<Item>> | undefined = undefined;
  /** By key; undefined in a line. Only the queue changes it. */
  groups: Map<unknown, FairQueue<Item>> | undefined = undefined;
  private runBytes = 0;

  constructor(parent?: FairQueue<Item>, key?: unknown) {
    this.parent = parent;
    this.key = key;
  }

  get first(): Item | undefined {
    return this.items.first ?? this.turns.first?.first;
  }

  find(key: unknown): FairQueue<Item> | undefined {
    return this.groups?.get(key);
  }

  /** HOT: bench/load put. Creates the group if necessary. The caller must add an item below it. */
  group(key: unknown): FairQueue<Item> {
    this.groups ??= new Map();
    let group = this.groups.get(key);
    if (group === undefined) {
      group = new FairQueue(this, key);
      group.turn = this.turns.push(group);
      this.groups.set(key, group);
    }
    return group;
  }

  /** HOT: bench/load put. Adds to this line. */
  push(item: Item): Link<Item> {
    this.count(1);
    return this.items.push(item);
  }

  /** Like `push`, for an item that may leave early. */
  enter(item: Item): Place {
    const link = this.push(item);
    return {
      cancel: () => {
        if (this.items.has(link)) this.count(-1);
        this.items.remove(link);
      },
    };
  }

  /** Removes the first item of this line. */
  shift(): Item | undefined {
    this.count(-1);
    return this.items.shift();
  }

  /** HOT: bench/load put. Removes the next item. Without `sizeOf`, it ends the turn of its groups. */
  take(sizeOf?: (item: Item) => number, condition?: Condition<Item>): Item | undefined {
    const line = this.next(condition);
    const item = line?.shift();
    if (item !== undefined) line?.charge(sizeOf ? sizeOf(item) + CALL_OVERHEAD_BYTES : RUN_BYTES);
    return item;
  }

  /** Moves the next item to the end of its line, and ends the turn of its groups. */
  rotate(): void {
    const line = this.next(undefined);
    line?.items.rotate();
    line?.charge(RUN_BYTES);
  }

  lines(): FairQueue<Item>[] {
    return this.groups ? [...this.groups.values()].flatMap((group) => group.lines()) : [this];
  }

  /** A group that fails the condition loses its turn. */
  private next(condition: Condition<Item> | undefined): FairQueue<Item> | undefined {
    const { first, groups } = this;
    if (first === undefined) return undefined;
    if (this.parent !== undefined && condition?.(first, !groups) === false) return undefined;
    if (groups === undefined) return this;
    for (let left = groups.size; left > 0; left--) {
      const line = this.turns.first?.next(condition);
      if (line !== undefined) return line;
      this.turns.rotate();
    }
    return undefined;
  }

  private charge(sizeBytes: number): void {
    if (this.parent === undefined) return;
    const { turns } = this.parent;
    this.runBytes += sizeBytes;
    for (let group = turns.first; group && group.runBytes >= RUN_BYTES; group = turns.first) {
      group.runBytes = group.groups ? 0 : group.runBytes - RUN_BYTES;
      turns.rotate();
    }
    this.parent.charge(sizeBytes);
  }

  private count(change: number): void {
    this.size += change;
    if (this.size === 0) {
      this.parent?.groups?.delete(this.key);
      this.parent?.turns.remove(this.turn);
    }
    this.parent?.count(change);
  }
}
