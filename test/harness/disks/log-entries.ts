// Log entries as etcd writes them, for tests that append to a log by hand.

import {
  encodeInternalRaftRequest,
  type InternalRaftRequest,
  newInternalRaftRequest,
  newPutRequest,
  newRequestHeader,
} from '../../../src/wire/gen/etcdserverpb.js';
import { type Entry, newEntry } from '../../../src/wire/gen/raftpb.js';

export interface Place {
  readonly index: number;
  readonly term: number;
}

export function latin1Bytes(text: string): Uint8Array {
  return Buffer.from(text, 'latin1');
}

/** An entry that holds a request of any kind. */
export function requestEntry(place: Place, request: Partial<InternalRaftRequest>): Entry {
  const header = newRequestHeader({ id: BigInt(place.index) });
  return newEntry({
    term: place.term,
    index: place.index,
    data: encodeInternalRaftRequest(newInternalRaftRequest({ header, ...request })),
  });
}

export function putEntry(put: Place & { readonly key: string; readonly value: string }): Entry {
  const value = latin1Bytes(put.value);
  return requestEntry(put, { put: newPutRequest({ key: put.key, value }) });
}
