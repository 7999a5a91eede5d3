// Who stands for the first election, and when, with a raft that only says how it stands.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import type { Raft } from '../../raft/raft.js';
import { FirstElection } from './first-election.js';
import { MEMBER_DEFAULTS, type MemberOptions } from '../../config/member-options.js';

interface Situation {
  readonly id?: bigint;
  readonly voters?: readonly bigint[];
  readonly term?: number;
  readonly lead?: bigint;
  /** Since when each other member answers, in ms from the start. */
  readonly active?: Readonly<Record<string, number>>;
  readonly options?: Partial<MemberOptions>;
}

/** When this member campaigns, in ms from its start; undefined: not by itself. */
function campaignMs(situation: Situation): number | undefined {
  const { id = 1n, voters = [1n, 2n, 3n], term = 1, lead = 0n, active = {} } = situation;
  const time = new VirtualTime();
  let campaign: number | undefined;
  const raft = {
    ...{ id, term, lead, role: 'StateFollower', appliedIndex: 3, committedIndex: 3 },
    confState: () => ({ voters, votersOutgoing: [] }),
    campaign: () => {
      campaign ??= time.monotonicUs() / 1000;
    },
  };
  const election = new FirstElection({
    host: { clock: time, timers: time },
    options: { ...MEMBER_DEFAULTS, ...situation.options } as MemberOptions,
    raft: raft as unknown as Raft,
    activeSinceUs: (other) => {
      const sinceMs = active[`${other}`] ?? Infinity;
      return sinceMs * 1000 <= time.monotonicUs() ? sinceMs * 1000 : undefined;
    },
    scheduleTurn: () => undefined,
  });
  election.start();
  time.advance(10_000);
  return campaign;
}

test('the first election', () => {
  const rows: readonly (readonly [string, Situation, number | undefined])[] = [
    ['the only voter, at once', { voters: [1n] }, 0],
    ['the only voter, whose leader has left the cluster', { voters: [1n], lead: 2n }, 0],
    ['nobody answers', {}, undefined],
    ['a majority answers, and we have the lowest id', { active: { 3: 120 } }, 150],
    ['another one has it', { id: 2n, active: { 1: 0, 3: 0 } }, undefined],
    ['that one does not answer', { id: 2n, active: { 3: 0 } }, 50],
    ['a minority of five answers', { voters: [1n, 2n, 3n, 4n, 5n], active: { 2: 0 } }, undefined],
    ['after a restart a leader has time to show itself', { term: 7, active: { 2: 0 } }, 300],
    ['it does', { term: 7, lead: 2n, active: { 2: 0 } }, undefined],
    ['we are no voter', { id: 4n, active: { 1: 0, 2: 0, 3: 0 } }, undefined],
    ['the others come too late', { active: { 2: 6000 } }, undefined],
    ['without pre-votes', { active: { 2: 0 }, options: { preVote: false } }, undefined],
    [
      'it is not wanted',
      { active: { 2: 0 }, options: { initialElectionTickAdvance: false } },
      undefined,
    ],
  ];
  for (const [name, situation, expected] of rows) {
    assert.equal(campaignMs(situation), expected, name);
  }
});
