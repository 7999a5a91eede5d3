// Merges two sequences of records by key, a page at a time, because a promise for each key would
// cost more than its comparison. `rollback` and `migrate` share it.

/** In key order. A page may be empty. */
export type Pages<Item> = AsyncIterable<readonly Item[]> | Iterable<readonly Item[]>;

export interface Merge<Item, Pair> {
  keyOf(item: Item): string;
  /** `either` is one of the two that has the key. */
  pairOf(either: Item, first: Item | undefined, second: Item | undefined): Pair;
}

/** Reads a page only after the pairs of all earlier keys have been taken. */
export async function* mergeKeys<Item, Pair>(
  sides: readonly [first: Pages<Item>, second: Pages<Item>],
  { keyOf, pairOf }: Merge<Item, Pair>,
): AsyncGenerator<Pair[], undefined> {
  const [first, second] = sides.map((pages) => new Cursor(pages));
  try {
    for (;;) {
      await first.fill();
      await second.fill();
      const pairs: Pair[] = [];
      while (first.isReady && second.isReady) {
        const order = orderOf(first.item, second.item, keyOf);
        const a = order <= 0 ? first.take() : undefined;
        const b = order >= 0 ? second.take() : undefined;
        const either = a ?? b;
        if (either === undefined) break;
        pairs.push(pairOf(either, a, b));
      }
      if (pairs.length === 0) return;
      yield pairs;
    }
  } finally {
    await Promise.all([first.pages.return(undefined), second.pages.return(undefined)]);
  }
}

/** The end of a side comes after every key. */
function orderOf<Item>(
  a: Item | undefined,
  b: Item | undefined,
  keyOf: (item: Item) => string,
): number {
  if (a === undefined) return 1;
  if (b === undefined) return -1;
  const aKey = keyOf(a);
  const bKey = keyOf(b);
  return aKey === bKey ? 0 : aKey < bKey ? -1 : 1;
}

class Cursor<Item> {
  readonly pages: AsyncGenerator<readonly Item[], undefined>;
  private page: readonly Item[] | undefined = [];
  private at = 0;

  constructor(pages: Pages<Item>) {
    this.pages = (async function* (): AsyncGenerator<readonly Item[], undefined> {
      yield* pages;
    })();
  }

  /** undefined at the end. */
  get item(): Item | undefined {
    return this.page?.[this.at];
  }

  /** Whether `item` is known. */
  get isReady(): boolean {
    return this.at !== this.page?.length;
  }

  take(): Item | undefined {
    return this.page?.[this.at++];
  }

  async fill(): Promise<void> {
    for (; !this.isReady; this.at = 0) this.page = (await this.pages.next()).value;
  }
}
