// Streams that could fill the loop by themselves share its turns.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type SharingStream, TurnShare } from './turn-share.js';

/** Sends `left` requests, as many at once as it may. */
class Eager implements SharingStream {
  heard = 0;
  heardTurn = 0;
  private left: number;
  private readonly share: TurnShare;

  constructor(share: TurnShare, left: number) {
    this.share = share;
    this.left = left;
  }

  hearOn(): void {
    while (this.left > 0) {
      this.left--;
      this.heard++;
      if (!this.share.mayHear(this)) return;
    }
  }
}

test('streams that send without end are heard in turns, and nothing is forgotten', () => {
  let turns: (() => void)[] = [];
  const timers = {
    after: (_delayMs: number, run: () => void) => {
      turns.push(run);
      return { cancel: () => undefined };
    },
  };
  const share = new TurnShare(timers, 10);
  const streams = [25, 3, 12, 40].map((left) => new Eager(share, left));
  const heard = (): number => streams.reduce((sum, stream) => sum + stream.heard, 0);
  // One of each is heard whatever the others do.
  for (const stream of streams) stream.hearOn();
  assert.deepEqual(
    streams.map((stream) => stream.heard),
    [11, 2, 2, 2],
  );
  for (let turn = 0; turn < 100 && turns.length > 0; turn++) {
    assert.equal(turns.length, 1, 'one look at the next turn');
    const [before, due] = [heard(), turns];
    turns = [];
    for (const run of due) run();
    assert.ok(heard() - before <= 10 + streams.length, `${heard() - before} in one turn`);
  }
  assert.deepEqual(
    streams.map((stream) => stream.heard),
    [25, 3, 12, 40],
  );
});
