// A bounded map that forgets its oldest entries, in constant time per operation.
//
// It has two generations. When the newer one is full, the older one is dropped. So the map keeps
// at least the last `capacity` of entries, and at most twice that.

export class RecentMap<Value> {
  private readonly capacity: number;
  private newer = new Map<string, Value>();
  private older = new Map<string, Value>();
  private newerWeight = 0;
  private readonly weightOf: (key: string, value: Value) => number;

  /** `capacity` is a number of entries, or a sum of their weights. */
  constructor(capacity: number, weightOf: (key: string, value: Value) => number = () => 1) {
    this.capacity = capacity;
    this.weightOf = weightOf;
  }

  get(key: string): Value | undefined {
    return this.newer.get(key) ?? this.older.get(key);
  }

  set(key: string, value: Value): void {
    this.delete(key);
    if (this.newerWeight >= this.capacity) {
      this.older = this.newer;
      this.newer = new Map();
      this.newerWeight = 0;
    }
    this.newer.set(key, value);
    this.newerWeight += this.weightOf(key, value);
  }

  delete(key: string): void {
    const value = this.newer.get(key);
    if (value !== undefined) this.newerWeight -= this.weightOf(key, value);
    this.newer.delete(key);
    this.older.delete(key);
  }

  /** Visits all entries. */
  deleteWhere(isUseless: (value: Value) => boolean): void {
    for (const generation of [this.older, this.newer])
      for (const [key, value] of generation) if (isUseless(value)) this.delete(key);
  }
}
