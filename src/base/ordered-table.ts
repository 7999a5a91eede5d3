// Short-lived items whose IDs only rise: the streams of a connection, the proposals of a member.
//
// A list in the order of insertion is sorted. IDs differ by at least `step`, so counted back from the
// newest, an item is at the position that its ID implies, or after it. It is found there at once if
// no IDs were skipped, and by binary search otherwise.
//
// The list is a ring. A deleted item leaves a gap, which is removed when the ring is full or when all
// older items are deleted.
//
// Not a Map: one that is filled and emptied all the time reallocates its table every few
// insertions, and V8's old tables keep the new ones (and every item in them) alive until the next
// full collection. With short calls that made young collections copy twenty times more than they
// had to.

const SLOTS_START = 16;

export class OrderedTable<Item extends { readonly id: number }> {
  private readonly step: number;
  private slots: (Item | undefined)[] = new Array(SLOTS_START).fill(undefined);
  /** Also of those that have left a gap. */
  private ids: number[] = new Array(SLOTS_START).fill(0);
  private mask = SLOTS_START - 1;
  /** Places from the first item on; they only rise, and `mask` makes slots of them. */
  private begin = 0;
  private end = 0;
  size = 0;

  constructor(step: number) {
    this.step = step;
  }

  get(id: number): Item | undefined {
    const place = this.find(id);
    return place < 0 ? undefined : this.slots[place & this.mask];
  }

  /** Its number must be above all that were ever in the table. */
  add(item: Item): void {
    if (this.end - this.begin === this.slots.length) this.makeRoom();
    this.append(item);
    this.size++;
  }

  /** The item must be in the table. */
  delete(item: Item): void {
    const place = this.find(item.id);
    this.slots[place & this.mask] = undefined;
    this.size--;
    if (place !== this.begin) return;
    do this.begin++;
    while (this.begin < this.end && this.slots[this.begin & this.mask] === undefined);
  }

  /** All items now in the table, the oldest first. */
  all(): Item[] {
    const found: Item[] = [];
    for (let place = this.begin; place < this.end; place++) {
      const item = this.slots[place & this.mask];
      if (item !== undefined) found.push(item);
    }
    return found;
  }

  /** The place of this number; -1: there is none. */
  private find(id: number): number {
    // HOT: bench/micro/grpc.
    const newest = this.end - 1;
    const distance = (this.ids[newest & this.mask] as number) - id;
    if (newest < this.begin || distance < 0) return -1;
    const place = newest - Math.floor(distance / this.step);
    if (place >= this.begin && this.ids[place & this.mask] === id) return place;
    return this.search(id, Math.max(place + 1, this.begin));
  }

  private search(id: number, from: number): number {
    let low = from;
    let high = this.end;
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if ((this.ids[middle & this.mask] as number) < id) low = middle + 1;
      else high = middle;
    }
    return low < this.end && this.ids[low & this.mask] === id ? low : -1;
  }

  /** The ring is full: it loses its gaps, or becomes larger if they are few. */
  private makeRoom(): void {
    const items = this.all();
    if (items.length * 2 > this.slots.length) {
      this.slots = new Array(this.slots.length * 2).fill(undefined);
      this.ids = new Array(this.slots.length).fill(0);
      this.mask = this.slots.length - 1;
    } else this.slots.fill(undefined);
    this.begin = 0;
    this.end = 0;
    for (const item of items) this.append(item);
  }

  private append(item: Item): void {
    const slot = this.end++ & this.mask;
    this.slots[slot] = item;
    this.ids[slot] = item.id;
  }
}
