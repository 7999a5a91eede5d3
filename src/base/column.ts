// An array of numbers that grows outside the JavaScript heap, for tables with millions of rows.
//
// Chunks are allocated on first write and never move, so growth causes no pause and rows that were
// never written cost nothing. They read as 0.

const CHUNK_BITS = 12;
const CHUNK_MASK = 2 ** CHUNK_BITS - 1;

type ChunkType = Uint32ArrayConstructor | Float64ArrayConstructor;

export class Column {
  private readonly chunks: (Uint32Array | Float64Array | undefined)[] = [];
  private readonly type: ChunkType;

  constructor(type: ChunkType = Uint32Array) {
    this.type = type;
  }

  get(row: number): number {
    const at = row >>> CHUNK_BITS;
    const chunk = at < this.chunks.length ? this.chunks[at] : undefined;
    return chunk === undefined ? 0 : chunk[row & CHUNK_MASK];
  }

  set(row: number, value: number): void {
    const at = row >>> CHUNK_BITS;
    while (this.chunks.length <= at) this.chunks.push(undefined);
    const chunk = this.chunks[at];
    if (chunk !== undefined) chunk[row & CHUNK_MASK] = value;
    else if (value !== 0) {
      this.chunks[at] = new this.type(CHUNK_MASK + 1);
      this.set(row, value);
    }
  }
}
