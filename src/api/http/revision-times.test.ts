// The time of a revision: right to a second when it is fresh, to a part of its age later, for as
// long as the member runs, in little memory.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { REVISION_TIMES_MAX } from '../../base/limits.js';
import { RevisionTimes } from './revision-times.js';

interface Answer {
  readonly now: number;
  readonly times: readonly (readonly [revision: number, wallMs: number])[];
}

test('a month of writes, two a second, then a quiet day', () => {
  let wallMs = 1_000_000;
  let revision = 50;
  let next: (() => void) | undefined;
  const times = new RevisionTimes({
    clock: { wallUs: () => wallMs * 1000 },
    newest: () => revision,
    timers: {
      after: (_, run) => {
        next = run;
        return { cancel: () => undefined };
      },
      endOfTurn: () => undefined,
    },
  });
  const seconds = 30 * 86_400;
  const writtenMs = (one: number): number => 1_000_000 + Math.ceil((one - 50) / 2) * 1000;
  for (let i = 0; i < seconds; i++) {
    wallMs += 1000;
    revision += 2;
    next?.();
  }
  wallMs += 86_400_000;
  const answer = JSON.parse(`{${times.fields()}}`) as Answer;
  assert.equal(answer.now, wallMs);
  assert.ok(answer.times.length < REVISION_TIMES_MAX);
  assert.deepEqual(answer.times[0], [50, 1_000_000]);
  for (const ageSeconds of [0, 5, 60, 3600, 86_400, 20 * 86_400]) {
    const one = revision - 2 * ageSeconds;
    const toldMs = answer.times.find(([noted]) => noted >= one)?.[1] ?? 0;
    const errorMs = toldMs - writtenMs(one);
    assert.ok(
      errorMs >= 0 && errorMs <= 1000 + (ageSeconds * 1000) / 32,
      `${ageSeconds}: ${errorMs}`,
    );
  }
});
