// When leader 1 finds that voter 2 would be a better leader, and for how long that must hold.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { failoverContext, MEASURED } from '../../../test/doubles/failover-context.js';
import { Links } from './links.js';
import { Placement } from './placement.js';

function leader({ voters = 3, isSuccessor = false, isChosen = false } = {}) {
  const member = failoverContext({ voters, lead: 1n });
  const links = new Links(member.context);
  member.time.advance(1000);
  const placement = new Placement(member.context, links, isSuccessor);
  if (isChosen) placement.isChosen = true;
  /** `peers` has the report of each voter that arrives in every tick. Returns the last verdict. */
  const run = (ticks, peers, lagUs = 0) => {
    let reason: ReturnType<Placement['judge']>;
    for (let i = 0; i < ticks; i++) {
      member.time.advance(100);
      placement.tick();
      for (const [id, { responds = true, reports = true, ...fields }] of Object.entries(peers)) {
        if (reports) links.receive(BigInt(id), member.report(fields));
        if (responds) placement.onResponse(BigInt(id));
      }
      reason = placement.judge(2n, lagUs);
    }
    return reason;
  };
  return { ...member, placement, run };
}

const reaching = (...ids) => ({ reaches: Object.fromEntries(ids.map((id) => [id, MEASURED])) });
const HEALTHY = { 2: reaching(1, 3), 3: reaching(1, 2) };
const CUT_OFF = { 2: reaching(1, 3) };
const DOWN = { 2: reaching(1) };
const STARVED = { lastIndex: 99, appendSilenceUs: 2_500_000 };
const starved = (fields, ...ids) => ({ ...STARVED, ...reaching(...ids), ...fields });
const slow = (tripUs, theirsUs) => ({
  2: { tripUs, reaches: { 1: tripUs, 3: theirsUs } },
  3: { tripUs },
});

for (const [name, peers, action, voters = 3] of [
  ['all links work', HEALTHY, undefined],
  ['only the candidate reaches a voter', CUT_OFF, 'link-broken'],
  ['no member reaches a voter', DOWN, undefined],
  ['the candidate is impaired', { 2: { ...CUT_OFF[2], impaired: 1 } }, undefined],
  ['the cut-off voter is impaired', { ...CUT_OFF, 3: { responds: false, impaired: 1 } }, undefined],
  ['a voter reports but does not respond', { ...CUT_OFF, 3: { responds: false } }, 'link-broken'],
  ['the candidate sends no reports', { 2: { reports: false } }, undefined],
  ['the candidate does not respond', { 2: { ...CUT_OFF[2], responds: false }, 3: {} }, undefined],
  ['the candidate gains one voter', { 2: reaching(1, 3, 4, 5), 3: {}, 4: {} }, 'link-broken', 5],
  ['it gains one and loses one', { 2: reaching(1, 3, 5), 3: {}, 4: {} }, undefined, 5],
  ['the leader has just a quorum', { 2: reaching(1, 3, 4), 3: {} }, 'link-broken', 5],
  ['the leader has no quorum', { 2: reaching(1, 3, 4, 5) }, undefined, 5],
  ['one follower gets no entries', { ...CUT_OFF, 3: STARVED }, 'link-broken'],
  ['no follower gets entries', { 2: starved({}, 1, 3), 3: STARVED }, 'appends-blocked'],
  ['one gets no entries and one is silent', { 2: starved({}, 1, 3) }, 'appends-blocked'],
  ['the followers lack no entry', { 2: starved({ lastIndex: 100 }, 1), 3: STARVED }, undefined],
  ['a current follower is idle', { ...CUT_OFF, 3: { ...STARVED, lastIndex: 100 } }, undefined],
  ['appends are briefly silent', { ...CUT_OFF, 3: { ...STARVED, appendSilenceUs: 2_499_999 } }],
  ['the candidate reaches no elector', { 2: starved({}, 1), 3: STARVED }, undefined],
  ['the elector has a longer log', { 2: starved({ lastIndex: 98 }, 1, 3), 3: STARVED }, undefined],
  ['2 of 5 would elect it', { 2: starved({}, 1, 3), 3: STARVED, 4: STARVED }, undefined, 5],
  ['3 of 5 would', { 2: starved({}, 1, 3, 4), 3: STARVED, 4: STARVED }, 'appends-blocked', 5],
  ['its round trip is a fifth', slow(100_000, 20_000), 'links-slow'],
  ['its round trip is more than a fifth', slow(99_999, 20_000), undefined],
  ['it saves half a heartbeat', slow(51_000, 1000), 'links-slow'],
  ['it saves less', slow(50_999, 1000), undefined],
  ['the candidate has no round trip to a quorum', { 2: { tripUs: 1e5 } }, undefined],
  ['the leader has none', { 2: reaching(1, 3), 3: { reports: false } }, undefined, 4],
  ['the leader has one fast link', { ...slow(100_000, 1000), 3: {} }, undefined],
]) {
  test(`leader placement: ${name}: ${action ?? 'no transfer'}`, () => {
    const { run } = leader({ voters });
    assert.equal(run(20, peers)?.action, action);
  });
}

test('a reason has its evidence and its patience', () => {
  const verdict = (peers) => {
    const { heldFor: _, ...reason } = leader().run(20, peers);
    return reason;
  };
  assert.deepEqual([CUT_OFF, { 2: starved({}, 1, 3) }, slow(100_000, 1000)].map(verdict), [
    { action: 'link-broken', patience: 0.3, evidence: { unreachable: ['3'] } },
    { action: 'appends-blocked', patience: 0.3, evidence: { 'not-receiving': ['2'] } },
    {
      action: 'links-slow',
      patience: 8,
      evidence: { 'quorum-round-trip': '100ms', 'transferee-quorum-round-trip': '1ms' },
    },
  ]);
});

test('a voter is silent after 1.5 election timeouts, and a reason holds from then until it changes', () => {
  const { run, placement } = leader();
  run(7, HEALTHY);
  assert.equal(run(14, CUT_OFF), undefined);
  assert.equal(run(1, CUT_OFF).heldFor, 0);
  assert.equal(run(5, CUT_OFF).heldFor, 0.5);
  run(1, { 2: { ...CUT_OFF[2], impaired: 1 } });
  assert.equal(run(3, CUT_OFF).heldFor, 0.2);
  placement.restartPatience();
  assert.equal(run(2, CUT_OFF).heldFor, 0.1);
});

test('a voter whose bulk data has arrived within half an election timeout is not silent', () => {
  const actions = [500_000, 500_001].map((agoUs) => {
    const { run, context, time } = leader();
    context.transport.bulkReceivedUs = () => time.monotonicUs() - agoUs;
    return run(20, CUT_OFF)?.action;
  });
  assert.deepEqual(actions, [undefined, 'link-broken']);
});

test('the candidate must have what was committed at its previous report', () => {
  const { run, raft } = leader();
  run(20, CUT_OFF);
  raft.committedIndex++;
  assert.equal(run(1, CUT_OFF).action, 'link-broken');
  assert.equal(run(1, CUT_OFF), undefined);
  raft.members[1].match++;
  assert.equal(run(1, CUT_OFF).action, 'link-broken');
});

/** The phases are runs of ticks. The patience is that after the last one. */
for (const [name, options, phases, patience] of [
  ['a returning voter', {}, [20, DOWN, 1, CUT_OFF], 10],
  ['a voter that the candidate has lost lately', {}, [1, HEALTHY, 1, DOWN, 20, CUT_OFF], 60],
  ['one that it lost long ago', {}, [1, HEALTHY, 1, DOWN, 200, CUT_OFF], 0.3],
  ['one whose old round trip it repeats', {}, [20, { 2: { reaches: { 1: 900, 3: 900 } } }], 60],
  [
    'a steady voter and an unsteady one',
    { voters: 5 },
    [20, { 2: { reaches: { 3: 900, 4: 900, 5: MEASURED } }, 3: {} }],
    0.3,
  ],
  ['a voter that has responded since', {}, [20, DOWN, 1, HEALTHY, 15, CUT_OFF], 0.3],
  ['a voter that was unreported but never silent', {}, [5, DOWN, 15, CUT_OFF], 0.3],
  ['a voter that a successor loses too', { isSuccessor: true }, [134, HEALTHY, 15, CUT_OFF], 10],
  [
    'one that it loses after its probation',
    { isSuccessor: true },
    [135, HEALTHY, 15, CUT_OFF],
    0.3,
  ],
  ['one that stays lost, which extends it', { isSuccessor: true }, [200, CUT_OFF], 10],
  [
    'one that is lost again in time',
    { isSuccessor: true },
    [20, CUT_OFF, 134, HEALTHY, 15, CUT_OFF],
    10,
  ],
  [
    'one that is lost again later',
    { isSuccessor: true },
    [20, CUT_OFF, 135, HEALTHY, 15, CUT_OFF],
    0.3,
  ],
  ['a voter that a chosen leader never reached', { isChosen: true }, [20, CUT_OFF], undefined],
  ['one that it loses', { isChosen: true, isSuccessor: true }, [1, HEALTHY, 15, CUT_OFF], 0.3],
  [
    'a returning voter and a cut-off one',
    { voters: 5 },
    [20, { 2: reaching(1, 3, 4), 3: {} }, 1, { 2: reaching(1, 3, 4, 5), 3: {} }],
    0.3,
  ],
]) {
  test(`the patience for ${name} is ${patience}`, () => {
    const { run } = leader(options);
    for (let i = 0; i < phases.length - 2; i += 2) run(phases[i], phases[i + 1]);
    assert.equal(run(...phases.slice(-2))?.patience, patience);
  });
}

test('a voter that joins after the first election timeout has time to connect', () => {
  const patiences = [9, 10].map((ticks) => {
    const { run, raft } = leader();
    const peers = { 2: reaching(1, 3, 4), 3: {} };
    run(ticks, peers);
    raft.configuration.incoming.push(4n);
    return run(20, peers).patience;
  });
  assert.deepEqual(patiences, [0.3, 10]);
});

test('slow links are compared by the round trip to a quorum', () => {
  const action = (own, theirs) => {
    const reaches = { 1: theirs[0], 3: theirs[1], 4: theirs[2], 5: theirs[3] };
    const peers = Object.fromEntries(own.map((tripUs, i) => [i + 2, { tripUs, reaches }]));
    return leader({ voters: 5 }).run(5, peers)?.action;
  };
  assert.equal(action([9e4, 1000, 9e4, 9e4], [9e4, 1000, 9e4, 1000]), 'links-slow');
  assert.equal(action([9e4, 1000, 9e4, 1000], [9e4, 1000, 9e4, 1000]), undefined);
  assert.equal(action([9e4, 1000, 9e4, 9e4], [9e4, 1000, 9e4, 9e4]), undefined);
});

test("the leader's event loop and a snapshot in flight explain slow links", () => {
  const { run, raft } = leader();
  assert.equal(run(1, slow(71_000, 1000), 10_000).action, 'links-slow');
  assert.equal(run(1, slow(71_000, 1000), 10_001), undefined);
  raft.members[2].state = 'StateSnapshot';
  assert.equal(run(1, slow(71_000, 1000)), undefined);
});

test('a chosen leader keeps links as slow as the worst of its first election timeout', () => {
  const { run } = leader({ isChosen: true });
  run(8, slow(40_000, 1000));
  run(1, slow(60_000, 1000));
  assert.equal(run(10, slow(299_999, 1000)), undefined);
  assert.equal(run(1, slow(300_000, 1000)).action, 'links-slow');
});
