// A key space as simple as it can be, with its whole history, and nothing of ours in it: the
// judge that answers are held against. It shares with the member only etcd's message types.
//
// Revisions are made by `commit`; reads ask at any revision. What a request would answer and
// change at a revision is worked out by model-txn.ts on a `View`, without changing anything.
//
//   key "a":  put at 2, put at 5, deleted at 7, put at 9
//             version 1  version 2   tombstone   version 1, created at 9

import { assert } from '../../base/assert.js';
import type { RangeRequest, RangeResponse } from '../../wire/gen/etcdserverpb.js';
import { SortOrder } from '../../wire/gen/etcdserverpb.js';
import { type KeyValue, newKeyValue } from '../../wire/gen/mvccpb.js';

/** What a key is at some revision. */
export interface KeyState {
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  readonly value: Uint8Array;
}

/** One change of one key; `state` is undefined for a deletion. */
export interface Change {
  readonly key: string;
  readonly state: KeyState | undefined;
}

/** The keys as they are at one moment. */
export interface View {
  stateOf(key: string): KeyState | undefined;
  /** Live keys of [key, rangeEnd), ascending; etcd's two special ends included. */
  keysIn(key: string, rangeEnd: string): string[];
  /** The keys as they were at an earlier revision. */
  at(revision: number): View;
}

interface Version {
  readonly revision: number;
  readonly sub: number;
  readonly state: KeyState | undefined;
}

/** A stored change with its place. */
export interface ChangeRecord extends Change {
  readonly main: number;
  readonly sub: number;
  /** As a hash takes it in; made when the first one does. */
  hashed?: Uint8Array;
}

export class Model {
  /** Of the newest change; an empty key space is at 1. */
  revision = 1;
  private readonly versions = new Map<string, Version[]>();
  /** Every key that ever was, ascending. */
  private readonly keys: string[] = [];
  private readonly records: ChangeRecord[] = [];

  /** The changes of one request are the next revision. */
  commit(changes: readonly Change[]): void {
    assert(changes.length > 0, 'a revision has changes');
    this.revision++;
    const main = this.revision;
    for (let sub = 0; sub < changes.length; sub++) {
      const change = changes[sub];
      assert(change !== undefined, 'changes have no gaps');
      this.versionsOf(change.key).push({ revision: main, sub, state: change.state });
      this.records.push({ ...change, main, sub });
    }
  }

  at(revision: number): View {
    assert(revision <= this.revision, 'the future is unknown');
    return {
      stateOf: (key) => this.stateOf(key, revision),
      keysIn: (key, rangeEnd) =>
        this.within(key, rangeEnd).filter((each) => this.stateOf(each, revision) !== undefined),
      at: (earlier) => this.at(earlier),
    };
  }

  /** All changes up to a revision, in order. */
  recordsUpTo(revision: number): readonly ChangeRecord[] {
    return this.records.filter(({ main }) => main <= revision);
  }

  /** Whether the key's newest change up to `revision` is this one. */
  isNewest(record: ChangeRecord, revision: number): boolean {
    const newest = this.newest(record.key, revision);
    return newest?.revision === record.main && newest.sub === record.sub;
  }

  private stateOf(key: string, revision: number): KeyState | undefined {
    return this.newest(key, revision)?.state;
  }

  private newest(key: string, revision: number): Version | undefined {
    const versions = this.versions.get(key);
    if (versions === undefined) return undefined;
    let at = versions.length - 1;
    while (at >= 0 && (versions[at]?.revision ?? 0) > revision) at--;
    return versions[at];
  }

  private versionsOf(key: string): Version[] {
    const known = this.versions.get(key);
    if (known !== undefined) return known;
    const versions: Version[] = [];
    this.versions.set(key, versions);
    this.keys.push(key);
    this.keys.sort();
    return versions;
  }

  private within(key: string, rangeEnd: string): string[] {
    return keysWithin(this.keys, key, rangeEnd);
  }
}

/** Those of the ascending `keys` that [key, rangeEnd) holds. */
export function keysWithin(keys: readonly string[], key: string, rangeEnd: string): string[] {
  if (rangeEnd === '') return keys.filter((each) => each === key);
  if (rangeEnd === '\0') return keys.filter((each) => each >= key);
  return keys.filter((each) => each >= key && each < rangeEnd);
}

export function keyValueOf(key: string, state: KeyState): KeyValue {
  const { createRevision, modRevision, version, value } = state;
  return newKeyValue({ key, createRevision, modRevision, version, value });
}

/** What a Range answers, header aside. Sorted by key in either direction. */
export function rangeOf(
  view: View,
  request: RangeRequest,
): Pick<RangeResponse, 'kvs' | 'count' | 'more'> {
  const keys = view.keysIn(request.key, request.rangeEnd);
  const count = keys.length;
  if (request.countOnly) return { kvs: [], count, more: false };
  let kvs: KeyValue[] = [];
  for (const key of keys) {
    const state = view.stateOf(key);
    if (state !== undefined && passes(state, request)) kvs.push(keyValueOf(key, state));
  }
  if (request.sortOrder === SortOrder.descend) kvs.reverse();
  const more = request.limit > 0 && kvs.length > request.limit;
  if (more) kvs = kvs.slice(0, request.limit);
  if (request.keysOnly) for (const kv of kvs) kv.value = NO_VALUE;
  return { kvs, count, more };
}

const NO_VALUE = new Uint8Array(0);

function passes(state: KeyState, request: RangeRequest): boolean {
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  const isWithin = (value: number, low: number, high: number): boolean =>
    (low === 0 || value >= low) && (high === 0 || value <= high);
  return (
    isWithin(state.modRevision, minModRevision, maxModRevision) &&
    isWithin(state.createRevision, minCreateRevision, maxCreateRevision)
  );
}
