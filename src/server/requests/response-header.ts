// The ResponseHeader of every answer: {cluster_id, member_id, revision, raft_term}, as bytes.
//
// Two of its four fields never change while a member runs and are encoded once; the whole is kept
// for as long as revision and term stay the same, which is what reads see most of the time.

import type { ClusterId, MemberId, Revision, Term } from '../../base/units.js';
import { encodeResponseHeader, newResponseHeader } from '../../wire/gen/etcdserverpb.js';
import { sizeVarint, writeVarint } from '../../wire/protobuf.js';

const REVISION_TAG = (3 << 3) | 0;
const RAFT_TERM_TAG = (4 << 3) | 0;

export class ResponseHeaders {
  /** cluster_id and member_id. */
  private readonly identity: Uint8Array;
  private revision: Revision = -1;
  private term: Term = -1;
  private bytes: Uint8Array = new Uint8Array(0);

  constructor(clusterId: ClusterId, memberId: MemberId) {
    this.identity = encodeResponseHeader(newResponseHeader({ clusterId, memberId }));
  }

  /** HOT: bench/micro/server. The encoded message, without tag and length; never changed later. */
  encode(revision: Revision, term: Term): Uint8Array {
    if (revision === this.revision && term === this.term) return this.bytes;
    const identity = this.identity;
    const sizeBytes =
      identity.length +
      (revision === 0 ? 0 : 1 + sizeVarint(revision)) +
      (term === 0 ? 0 : 1 + sizeVarint(term));
    const bytes = new Uint8Array(sizeBytes);
    bytes.set(identity, 0);
    let at = identity.length;
    if (revision !== 0) {
      bytes[at] = REVISION_TAG;
      at = writeVarint(bytes, at + 1, revision);
    }
    if (term !== 0) {
      bytes[at] = RAFT_TERM_TAG;
      writeVarint(bytes, at + 1, term);
    }
    this.revision = revision;
    this.term = term;
    this.bytes = bytes;
    return bytes;
  }
}
