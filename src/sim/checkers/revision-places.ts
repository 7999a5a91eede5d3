// Which log entry made which revision. The log is the same on all members, so there is one such
// list in a cluster: a member that gets another revision out of an entry has gone its own way.

import { demand, violation } from '../violation.js';

interface RevisionPlace {
  readonly index: number;
  readonly revision: number;
}

export class RevisionPlaces {
  /** Ascending in both. */
  private readonly places: RevisionPlace[] = [];

  note(index: number, revision: number): void {
    const last = this.places.at(-1);
    if (last === undefined || last.index < index) {
      demand(last === undefined || last.revision < revision, 'revisions grow with the log');
      this.places.push({ index, revision });
      return;
    }
    const known = this.lastWhere((place) => place.index <= index);
    if (known?.index !== index || known.revision !== revision) {
      const before = known?.index === index ? String(known.revision) : 'none';
      violation(`entry ${index} made revision ${before} before, ${revision} now`);
    }
  }

  /** The revision that a database shows which has applied the log up to `index`. */
  revisionAt(index: number): number {
    return this.lastWhere((place) => place.index <= index)?.revision ?? 1;
  }

  indexOf(revision: number): number | undefined {
    const place = this.lastWhere((each) => each.revision <= revision);
    return place?.revision === revision ? place.index : undefined;
  }

  /** By halves: the condition holds for a first part of the list. */
  private lastWhere(holds: (place: RevisionPlace) => boolean): RevisionPlace | undefined {
    let [low, high] = [0, this.places.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      const place = this.places[middle];
      if (place !== undefined && holds(place)) low = middle + 1;
      else high = middle;
    }
    return this.places[low - 1];
  }
}
