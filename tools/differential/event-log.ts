// All events of both servers during a random run, side by side: a watch over the keys of the run,
// with previous values, compared whenever the hashes are. Thousands of transactions, deletes and
// revoked leases go through it, which no script on a stream would write.

import type { Session } from './channel.js';
import { type Judge, metadataOf } from './judge.js';
import { decode, encode, type Literal, type Plain } from './literal.js';
import type { RowOptions } from './rows.js';
import type { Method } from './schema.js';

const WATCHED: Literal = { key: 'z/', range_end: 'z0', prev_kv: true };
const PROGRESS_TIMEOUT_MS = 10_000;
/** A progress request is dropped while a watcher catches up; it is asked again. */
const PROGRESS_RETRY_MS = 200;

export class EventLog {
  events = 0;
  private readonly judge: Judge;
  private readonly method: Method;
  private readonly theirs: Session;
  private readonly ours: Session;

  /** Watches from the newest revision on. */
  constructor(judge: Judge, caller: RowOptions = {}) {
    this.judge = judge;
    this.method = judge.method('Watch.Watch');
    [this.theirs, this.ours] = [judge.theirs, judge.ours].map(({ channel, names }) => {
      const metadata = metadataOf(caller, names);
      if (typeof metadata === 'string') throw new Error(metadata);
      return channel.open(this.method.path, { deadlineMs: 3_600_000, metadata });
    });
    this.send({ create_request: WATCHED });
  }

  /** Both servers watch: nothing that is written from now on is missed. */
  async begun(): Promise<void> {
    const sessions = [this.theirs, this.ours];
    await Promise.all(sessions.map((session) => session.settled(1, PROGRESS_TIMEOUT_MS)));
  }

  /** Waits until both are up to date, and compares what came since the last time. */
  async compare(row: string, revision: number): Promise<void> {
    const [theirs, ours] = await Promise.all([
      this.taken(this.theirs, revision),
      this.taken(this.ours, revision),
    ]);
    this.events += theirs.length;
    const question = { row, method: 'Watch.Watch', request: {} };
    this.judge.compare(question, { events: theirs }, { events: ours });
    this.judge.count(theirs.length > 0);
  }

  close(): void {
    this.theirs.cancel();
    this.ours.cancel();
  }

  private send(literal: Literal): void {
    const bytes = encode(this.method.input, literal, new Map());
    this.theirs.send(bytes);
    this.ours.send(bytes);
  }

  /** Events up to a progress message, which by promise follows all that happened before it. */
  private async taken(session: Session, revision: number): Promise<Plain[]> {
    const progress = encode(this.method.input, { progress_request: {} }, new Map());
    const endMs = Date.now() + PROGRESS_TIMEOUT_MS;
    const events: Plain[] = [];
    let asked = 0;
    while (Date.now() < endMs && session.status() === undefined) {
      if (asked === 0) session.send(progress);
      asked += 1;
      if (!(await session.settled(session.awaited + 1, PROGRESS_RETRY_MS))) {
        asked = 0;
        continue;
      }
      const message = decode(
        this.method.output,
        session.messages[session.awaited] ?? new Uint8Array(),
      );
      session.awaited += 1;
      events.push(...((message.events ?? []) as Plain[]));
      // A repeated progress request may have left a second, older response.
      const isCurrent = Number((message.header as Plain | undefined)?.revision) >= revision;
      if (message.events === undefined && message.created !== true && isCurrent) return events;
    }
    return [...events, { missing: 'the progress message never came' }];
  }
}
