// A watcher of the built server over all its streams, and the history that it is judged by: the
// keys that are there at the end, where every key was written once and who deleted one left a key
// that names it.

import assert from 'node:assert/strict';
import { latin1 } from '../../src/base/bytes.js';
import { type Published, WatchChecker } from '../../src/sim/checkers/watch-checker.js';
import {
  decodeRangeResponse,
  encodeRangeRequest,
  newRangeRequest,
  type WatchResponse,
} from '../../src/wire/gen/etcdserverpb.js';
import { eventually } from '../harness/eventually.js';
import { GrpcConnection } from '../harness/protocols/grpc-call.js';
import { WatchStream } from '../harness/protocols/watch-stream.js';

/** Everything that writers put lies between these two. */
export const FIRST_KEY = 'w/';
export const LAST_KEY = 'w0';

/** One client through all its streams; it goes on from the revision behind the last it knows. */
export class Follower {
  readonly name: string;
  events = 0;
  private readonly from: string;
  private readonly end: string;
  /** Does not read for so long, each time it has begun. */
  private readonly sleepMs: number;
  private readonly told: WatchResponse[] = [];
  private covered: number | undefined;
  private stream: WatchStream | undefined;

  constructor(name: string, from: string, end: string, sleepMs = 0) {
    this.name = name;
    this.from = from;
    this.end = end;
    this.sleepMs = sleepMs;
  }

  /** Resolves when the stream is over. */
  async follow(url: string): Promise<void> {
    const stream = new WatchStream(url);
    this.stream = stream;
    const startRevision = this.covered === undefined ? 0 : this.covered + 1;
    stream.create({ key: this.from, rangeEnd: this.end, startRevision });
    if (this.sleepMs > 0) {
      stream.pause();
      setTimeout(() => stream.resume(), this.sleepMs);
    }
    // A member that is stopped or cut off can be silent for longer than the stream waits.
    const next = () => eventually(() => stream.nextOrEnd());
    for (let response = await next(); response; response = await next()) {
      this.take(response);
    }
    stream.close();
  }

  private take(response: WatchResponse): void {
    this.told.push(response);
    this.events += response.events.length;
    const revision = response.header?.revision ?? 0;
    const last = response.events.at(-1)?.kv?.modRevision;
    if (response.created) this.covered ??= revision;
    else if (last !== undefined) this.covered = last;
    else this.covered = Math.max(this.covered ?? 0, revision);
  }

  /** Ends the stream that it follows. */
  leave(): void {
    this.stream?.close();
  }

  /** Resolves when the first stream has begun: nothing is missed from then on. */
  async begun(): Promise<void> {
    while (this.covered === undefined) await new Promise((resolve) => setTimeout(resolve, 5));
  }

  /** Asks how far it is until everything up to `revision` has come. */
  async reach(revision: number): Promise<void> {
    while ((this.covered ?? 0) < revision) {
      this.stream?.askProgress();
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    this.stream?.close();
  }

  judge(history: Published, newest: number): void {
    const checker = new WatchChecker(this.name, { from: this.from, end: this.end }, history);
    for (const response of this.told) checker.take(response);
    assert.ok((checker.covered ?? 0) >= newest, `${this.name} has seen all`);
    assert.ok(checker.events > 0);
  }
}

/** All changes of all revisions, as the keys that are left tell them. */
export async function historyOf(url: string): Promise<Published> {
  const connection = new GrpcConnection(url);
  const request = newRangeRequest({ key: FIRST_KEY, rangeEnd: LAST_KEY });
  const answer = await connection.unary('/etcdserverpb.KV/Range', encodeRangeRequest(request));
  connection.close();
  const { kvs } = decodeRangeResponse(answer.messages[0] ?? assert.fail(answer.message));
  const published = new Map<number, { changes: { key: string; tombstone: boolean }[] }>();
  const changesOf = (revision: number) => {
    const known = published.get(revision) ?? { changes: [] };
    published.set(revision, known);
    return known.changes;
  };
  for (const { key, value, modRevision } of kvs) {
    const [putRevision, deleted] = latin1(value).split(' ');
    if (deleted !== undefined) {
      changesOf(Number(putRevision)).push({ key: deleted, tombstone: false });
      changesOf(modRevision).push({ key: deleted, tombstone: true });
    }
    changesOf(modRevision).push({ key, tombstone: false });
  }
  // A transaction puts its keys in their order; a deletion stands before its note.
  for (const { changes } of published.values()) {
    if (changes.every(({ tombstone }) => !tombstone)) {
      changes.sort((a, b) => (a.key < b.key ? -1 : 1));
    }
  }
  return { published };
}
