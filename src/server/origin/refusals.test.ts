// When the rejections of restored peers stop a member.

import { test } from 'node:test';
import {
  assertOutcome,
  membershipOf,
  PATHS,
  ScriptedPeers,
} from '../../../test/doubles/scripted-peers.js';
import { Rejections } from './refusals.js';

test('more than half of the voters must reject this member within two seconds', () => {
  for (const [members, senders, pauseMs, expected] of [
    ['1 2 3', [2n], 0, undefined],
    ['1 2 3', [2n, 2n], 0, undefined],
    ['1 2 10u', [2n, 10n], 1999, /with its peers n2, member a\. .*move \/data /],
    ['1 2 3', [2n, 3n], 2000, undefined],
    ['1 2', [2n], 0, undefined],
    ['1 2 3 4', [2n, 3n], 0, undefined],
    ['1 2 3 4', [2n, 3n, 4n], 0, /n2, n3, n4/],
    ['1 2 3 4l', [2n, 4n], 0, undefined],
    ['1 2 3 4l', [2n, 3n], 0, /n2, n3/],
    ['1 2 3', [2n, 9n], 0, undefined],
  ]) {
    const { time } = new ScriptedPeers();
    const rejections = new Rejections(time, PATHS);
    const results = senders.map((id) => {
      time.advance(pauseMs);
      return rejections.add(id, membershipOf(members));
    });
    assertOutcome(results.at(-1), expected, `${members}: ${senders}`);
  }
});
