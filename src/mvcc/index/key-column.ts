// The sorted column of keys in a node of the tree, and how it is searched.
//
// A node holds record numbers; their keys are far away in memory, and a binary search that fetched
// each key it compares with would miss the cache twice a step. So beside each number lies the
// *head* of its key: four bytes behind the prefix that all keys of the node share (`skip` bytes). A
// search compares the probe with that prefix once, then heads; only where heads are equal does it
// fetch a key. With it an insert among 1M random keys costs about half as much.
//
// A key that ends within its head has zeros there: heads that differ tell the order, equal ones
// nothing. `skip` is set when a node is made or split and only ever shrinks in between.

import type { KeyBytes } from './key-bytes.js';
import { KEY_LENGTH, KEY_PLACE } from './key-record.js';
import type { Slab } from './slab.js';

/** Words of a node: where its count and skip, and the columns of record numbers and heads lie. */
export interface ColumnLayout {
  readonly count: number;
  readonly skip: number;
  readonly ids: number;
  readonly heads: number;
}

export class KeyColumn {
  private readonly nodes: Slab;
  private readonly records: Slab;
  private readonly bytes: KeyBytes;
  private readonly count: number;
  private readonly skip: number;
  private readonly ids: number;
  private readonly heads: number;

  constructor(nodes: Slab, records: Slab, bytes: KeyBytes, layout: ColumnLayout) {
    this.nodes = nodes;
    this.records = records;
    this.bytes = bytes;
    this.count = layout.count;
    this.skip = layout.skip;
    this.ids = layout.ids;
    this.heads = layout.heads;
  }

  /**
   * The first slot from `from` on whose key is >= the probe, or > it if `passesEqual`; the count if
   * there is none. HOT: mvcc.put of a new key, every range
   */
  search(node: number, from: number, passesEqual: boolean): number {
    const words = this.nodes.u32[node >>> this.nodes.shift];
    const at = (node & this.nodes.mask) * this.nodes.words;
    let low = from;
    let high = words[at + this.count];
    const skip = words[at + this.skip];
    if (skip > 0 && high > low) {
      const order = this.comparePrefix(words[at + this.ids], skip);
      if (order < 0) return low;
      if (order > 0) return high;
    }
    const head = this.bytes.probeHead(skip);
    const heads = at + this.heads;
    const least = passesEqual ? 0 : 1;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const other = words[heads + middle];
      const isBefore =
        other === head ? this.compare(words[at + this.ids + middle]) >= least : other < head;
      if (isBefore) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /**
   * Slot `slot` gets `id`: a new one (the others have been shifted and counted) or a changed one.
   */
  place(node: number, slot: number, id: number): void {
    const nodes = this.nodes;
    nodes.setWord(node, this.ids + slot, id);
    const count = nodes.word(node, this.count);
    const skip = nodes.word(node, this.skip);
    if (count === 1) {
      nodes.setWord(node, this.skip, 0);
    } else if (skip > 0 && (slot === 0 || slot === count - 1)) {
      const other = nodes.word(node, this.ids + (slot === 0 ? 1 : 0));
      const common = this.commonPrefix(id, other, skip);
      if (common < skip) {
        this.fill(node, common);
        return;
      }
    }
    nodes.setWord(node, this.heads + slot, this.headOf(id, nodes.word(node, this.skip)));
  }

  /** After slots were moved in or out: the longest prefix and the heads anew. */
  refresh(node: number): void {
    const count = this.nodes.word(node, this.count);
    if (count < 2) {
      this.fill(node, 0);
      return;
    }
    const first = this.nodes.word(node, this.ids);
    const last = this.nodes.word(node, this.ids + count - 1);
    this.fill(node, this.commonPrefix(first, last, Number.POSITIVE_INFINITY));
  }

  private fill(node: number, skip: number): void {
    const nodes = this.nodes;
    const count = nodes.word(node, this.count);
    nodes.setWord(node, this.skip, skip);
    for (let slot = 0; slot < count; slot++) {
      const id = nodes.word(node, this.ids + slot);
      nodes.setWord(node, this.heads + slot, this.headOf(id, skip));
    }
  }

  /** Probe minus key. */
  private compare(id: number): number {
    const records = this.records;
    const words = records.u32[id >>> records.shift];
    const at = (id & records.mask) * records.words;
    return this.bytes.compareProbe(words[at + KEY_PLACE], words[at + KEY_LENGTH]);
  }

  private comparePrefix(id: number, skip: number): number {
    const records = this.records;
    const words = records.u32[id >>> records.shift];
    const at = (id & records.mask) * records.words;
    return this.bytes.compareProbePrefix(words[at + KEY_PLACE], words[at + KEY_LENGTH], skip);
  }

  private headOf(id: number, skip: number): number {
    const place = this.records.word(id, KEY_PLACE);
    return this.bytes.head(place, this.records.word(id, KEY_LENGTH), skip);
  }

  private commonPrefix(a: number, b: number, max: number): number {
    const { records, bytes } = this;
    const placeA = records.word(a, KEY_PLACE);
    const placeB = records.word(b, KEY_PLACE);
    const lengthA = records.word(a, KEY_LENGTH);
    const lengthB = records.word(b, KEY_LENGTH);
    const end = Math.min(max, lengthA, lengthB);
    let common = 0;
    while (
      common < end &&
      bytes.byteAt(placeA, lengthA, common) === bytes.byteAt(placeB, lengthB, common)
    ) {
      common++;
    }
    return common;
  }
}
