// The changes that a compaction keeps, by revision.
//
// A compaction finds a record's key by the name in the record. If that name is damaged, a live
// record looks obsolete, so each record is also looked up here before it is deleted.

import type { Revision } from '../base/units.js';
import type { KeyId, KeyIndex } from './index/key-index.js';
import { hashRevision } from './index-comparison.js';

export class KeptChanges {
  private readonly index: KeyIndex;
  private readonly revision: Revision;
  /** Open addressing, at most half full: keys that are created later have nothing to keep. */
  private readonly ids: Uint32Array;
  /** A byte of each slot's hash, which saves most lookups in the index. */
  private readonly tags: Uint8Array;

  constructor(index: KeyIndex, revision: Revision) {
    this.index = index;
    this.revision = revision;
    this.ids = new Uint32Array(2 * index.keysCount() + 1);
    this.tags = new Uint8Array(this.ids.length);
  }

  add(id: KeyId): void {
    const { index, ids } = this;
    index.get(id, this.revision);
    const hash = hashRevision(index.foundMain, index.foundSub);
    let slot = hash % ids.length;
    while (ids[slot] !== 0) slot = (slot + 1) % ids.length;
    ids[slot] = id;
    this.tags[slot] = hash >>> 24;
  }

  has(main: Revision, sub: number): boolean {
    const { ids, tags, revision } = this;
    const hash = hashRevision(main, sub);
    for (let slot = hash % ids.length; ids[slot] !== 0; slot = (slot + 1) % ids.length) {
      if (tags[slot] === hash >>> 24 && this.index.names(ids[slot], revision, main, sub))
        return true;
    }
    return false;
  }
}
