// Every request that members put into the log has a name of its own: an answer finds its client by
// it. So a name that comes twice is an answer for somebody else some day, or a request that was
// made twice, and it is seen here when it happens.
//
// Changes of the members are left out: one that has met another is proposed again.

import { type Entry, EntryType } from '../../wire/gen/raftpb.js';
import { unwrapInternalRaftRequest } from '../../wire/internal-raft-request.js';
import { violation } from '../violation.js';

export class RequestNames {
  /** Index of the entry, by the name in hexadecimal. */
  private readonly places = new Map<string, number>();

  /** Each committed entry once, whoever applies it first. */
  committed({ type, index, data }: Entry): void {
    if (type === EntryType.confChange || data === undefined || data.length === 0) return;
    const { idHigh, idLow } = unwrapInternalRaftRequest(data);
    const name = `${idHigh.toString(16)}.${idLow.toString(16)}`;
    const before = this.places.get(name);
    if (before !== undefined) violation(`request ${name} is in the log at ${before} and ${index}`);
    this.places.set(name, index);
  }
}
