// Reports the size of every stored version of the keys under a prefix. The index has no sizes, so
// this reads all records in file order, in slices and past the page cache.

import { fail } from '../base/assert.js';
import { latin1 } from '../base/bytes.js';
import type { Revision } from '../base/units.js';
import { isNamed } from './hash.js';
import type { RecordSource } from './record-source.js';
import { type Progress, type Slice, VISITS_PER_VALUE, type Work } from './work.js';

/** `isLive`: it is the key's current version at the revision of the scan. */
export type SizeVisitor = (key: string, valueBytes: number, isLive: boolean) => void;

export class SizeScan implements Work {
  private readonly source: RecordSource;
  private readonly revision: Revision;
  private readonly prefix: string;
  private readonly visit: SizeVisitor;
  private from = { main: 0, sub: 0 };

  constructor(source: RecordSource, revision: Revision, prefix: string, visit: SizeVisitor) {
    this.source = source;
    this.revision = revision;
    this.prefix = prefix;
    this.visit = visit;
  }

  run(slice: Slice): Progress {
    const { fields, backend } = this.source;
    let isOver = false;
    const next = (main: Revision, sub: number, isDelete: boolean, record: Uint8Array): boolean => {
      fields.parse(record);
      const key = latin1(record, fields.keyAt, fields.keyAt + fields.keyLength);
      // A restore with --bump-revision leaves a record without a key.
      if (key !== '' && key.startsWith(this.prefix)) {
        const isLive = !isDelete && isNamed(this.source, record, this.revision, { main, sub });
        this.visit(key, fields.valueLength, isLive);
      }
      this.from = { main, sub: sub + 1 };
      isOver = slice.isOverWith(VISITS_PER_VALUE, record.length);
      return !isOver;
    };
    backend.scanRevisions(this.from, { main: this.revision + 1, sub: 0 }, next, true);
    return isOver ? 'again' : 'done';
  }

  fetch(): void {
    fail('a size scan does not prefetch');
  }
}
