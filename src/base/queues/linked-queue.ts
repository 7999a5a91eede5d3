// A FIFO queue from which any item can be removed in constant time.
//
// A Set is no substitute: V8 finds its first item by skipping the deleted ones, so emptying a large
// one from the front takes quadratic time.

export interface Link<Item> {
  readonly item: Item;
  previous: Link<Item> | undefined;
  next: Link<Item> | undefined;
}

export class LinkedQueue<Item> {
  private head: Link<Item> | undefined = undefined;
  private tail: Link<Item> | undefined = undefined;

  get first(): Item | undefined {
    return this.head?.item;
  }

  push(item: Item): Link<Item> {
    const link = { item, previous: undefined, next: undefined };
    this.append(link);
    return link;
  }

  shift(): Item | undefined {
    const { head } = this;
    this.remove(head);
    return head?.item;
  }

  /** Does nothing if the link was removed before. It must come from this queue. */
  remove(link: Link<Item> | undefined): void {
    if (link === undefined || !this.has(link)) return;
    const { previous, next } = link;
    if (previous === undefined) this.head = next;
    else previous.next = next;
    if (next === undefined) this.tail = previous;
    else next.previous = previous;
    link.previous = undefined;
    link.next = undefined;
  }

  has(link: Link<Item> | undefined): boolean {
    return link !== undefined && (link.previous !== undefined || link === this.head);
  }

  /** Moves the first item to the end. */
  rotate(): void {
    const { head } = this;
    if (head === undefined) return;
    this.remove(head);
    this.append(head);
  }

  private append(link: Link<Item>): void {
    link.previous = this.tail;
    if (this.tail === undefined) this.head = link;
    else this.tail.next = link;
    this.tail = link;
  }
}
