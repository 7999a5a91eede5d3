// The limits, deadlines and repetition rules of proposals, at their boundaries.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Errors } from '../../base/errors.js';
import {
  decodeInternalRaftRequest,
  encodePutRequest,
  newPutRequest,
} from '../../wire/gen/etcdserverpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import { DONE } from '../state/applied.js';
import { RequestIds } from '../state/request-ids.js';
import { Proposals } from './propose.js';
import { ABANDONED } from './write-admission.js';

function start(overrides = {}) {
  const state = { nowUs: 0, term: 2, hasLeader: true, turns: 0 };
  const [proposed, ended, recorded, responses] = [[], [], [], []];
  const ids = new RequestIds(1n, 0);
  let counter = ids.next();
  const proposals = new Proposals({
    ids,
    nowUs: () => state.nowUs,
    running: { at: (nowUs) => nowUs },
    timeoutMs: 7000,
    requestBytesMax: 1000,
    revokesFirst: true,
    takesProposals: () => state.hasLeader,
    propose: (entries) => proposed.push(...entries) > 0,
    repetition: { term: () => state.term, actions: { record: (...it) => recorded.push(it) } },
    allowance: () => undefined,
    timeoutError: () => Errors.timeout,
    applyBacklog: () => 0,
    walBacklogBytes: () => 0,
    requestsBytesMax: 2 ** 29,
    ended: (...it) => ended.push(it),
    scheduleTurn: () => state.turns++,
    ...overrides,
  });
  const put = (key, more = {}, onResponse = (outcome) => responses.push([key, outcome])) => {
    const bytes = encodePutRequest(newPutRequest({ key }));
    proposals.submit({ kind: RequestKind.put, bytes, ...more }, onResponse, more.caller);
    return ++counter;
  };
  /** Returns the keys that the flush proposes. */
  const flush = () => {
    proposed.length = 0;
    proposals.flush();
    return proposed.map((entry) => decodeInternalRaftRequest(entry).put.key).join('');
  };
  const elect = () => {
    state.term++;
    proposals.onLeaderChanged();
  };
  return { state, proposals, proposed, ended, recorded, responses, put, flush, elect };
}

test('an entry may have exactly the maximum size', () => {
  const { put, flush, proposed } = start();
  put('a');
  flush();
  const outcomes = [0, 1].map((excess) => {
    const member = start({ requestBytesMax: proposed[0].length - excess });
    member.put('a');
    return [member.flush(), member.responses];
  });
  assert.deepEqual(outcomes, [
    ['a', []],
    ['', [['a', Errors.requestTooLarge]]],
  ]);
});

test("an entry carries its author, and the caller's response options last until its response", () => {
  const { proposals, put, flush, proposed, state, ended } = start();
  const response = { prevKv: true };
  state.nowUs = 40;
  const counter = put('a', { author: { username: 'ann', authRevision: 9 }, response });
  assert.equal(state.turns, 1);
  flush();
  const { username, authRevision } = decodeInternalRaftRequest(proposed[0]).header;
  assert.deepEqual([username, Number(authRevision)], ['ann', 9]);
  assert.deepEqual(
    [proposals.responseOf(counter), proposals.onCommitted(counter)],
    [response, true],
  );
  proposals.resolve(counter, DONE);
  assert.deepEqual(
    [proposals.responseOf(counter), proposals.onCommitted(counter)],
    [undefined, false],
  );
  assert.deepEqual(ended, [[RequestKind.put, true, 40]]);
});

for (const [name, request, prepare, expiresUs] of [
  ["at the server's timeout", {}, () => {}, 7_000_100],
  ["at the server's timeout despite a later deadline", { deadlineUs: 9e6 }, () => {}, 7_000_100],
  ['at an earlier deadline', { deadlineUs: 500 }, () => {}, 500],
  ['a second after the next term opens', { endsWithTerm: true }, (it) => it.elect(), 1_000_100],
  ['at its deadline before that', { endsWithTerm: true, deadlineUs: 500 }, (it) => it.elect(), 500],
  ['as usual if its leader remains', { endsWithTerm: true }, () => {}, 7_000_100],
  ['as usual if it is repeated', {}, (it) => it.elect(), 7_000_100],
  [
    'as usual if it is repeated and then committed',
    {},
    ({ elect, proposals, flush }, counter) => {
      elect();
      proposals.onTermOpened(3);
      flush();
      proposals.onCommitted(counter);
    },
    7_000_100,
  ],
]) {
  test(`a proposal expires ${name}`, () => {
    const member = start();
    const { state, proposals, responses } = member;
    state.nowUs = 100;
    const counter = member.put('a', request);
    member.flush();
    prepare(member, counter);
    proposals.onTermOpened(state.term);
    proposals.expire(expiresUs - 1);
    assert.deepEqual(responses, []);
    proposals.expire(expiresUs);
    assert.deepEqual(responses, [['a', Errors.timeout]]);
  });
}

test('only the expired requests leave the queue', () => {
  const { proposals, put, flush, responses } = start();
  put('a', { deadlineUs: 5 });
  put('b', { deadlineUs: 6 });
  proposals.expire(5);
  assert.equal(flush(), 'b');
  proposals.expire(6);
  assert.deepEqual(responses[1], ['b', Errors.timeout]);
});

test('after an election, new requests wait for the repeated ones, which keep their order', () => {
  const { proposals, put, flush, elect, state, recorded } = start();
  state.term = 1;
  const counters = ['a', 'b', 'c', 'd'].map((key) => put(key));
  flush();
  elect();
  put('e');
  proposals.onCommitted(counters[1]);
  assert.equal(flush(), '');
  state.turns = 0;
  proposals.onTermOpened(2);
  assert.deepEqual([flush(), state.turns], ['acde', 1]);
  put('f');
  assert.equal(flush(), 'f');
  proposals.onTermOpened(2);
  assert.deepEqual(recorded, [['proposals-repeated', { requests: 3, 'new-term': 2 }]]);
  elect();
  proposals.onTermOpened(3);
  assert.equal(flush(), 'acdef');
});

test('a snapshot ends the repetition of proposed requests, but not of queued ones', () => {
  const { proposals, put, flush, elect, state } = start();
  state.term = 1;
  put('a');
  flush();
  put('b');
  proposals.onSnapshot();
  flush();
  elect();
  proposals.onTermOpened(2);
  assert.equal(flush(), 'b');
});

test('a request is repeated only before its deadline, and only with fast failover', () => {
  const repeated = (overrides) => {
    const { proposals, put, flush, elect, state } = start(overrides);
    put('a', { deadlineUs: 10 });
    put('b', { deadlineUs: 11 });
    flush();
    elect();
    state.nowUs = 10;
    proposals.onTermOpened(3);
    return flush();
  };
  assert.deepEqual([{}, { repetition: undefined }].map(repeated), ['b', '']);
});

test('a stop responds once to each request, also to one that a callback submits, and proposes none', () => {
  const { proposals, put, flush, responses } = start();
  put('a', {}, () => {
    proposals.resolve(second, DONE);
    put('c');
  });
  const second = put('b');
  proposals.stop();
  assert.deepEqual(responses, [
    ['b', DONE],
    ['c', Errors.stopped],
  ]);
  assert.equal(flush(), '');
});

test('a single undecided request holds back new ones', () => {
  const { put, flush, elect } = start();
  put('a');
  flush();
  elect();
  put('b');
  assert.equal(flush(), '');
});

test('a dropped batch fails only its own live requests', () => {
  const results = [true, false];
  const { proposals, put, responses, ended } = start({ propose: () => results.shift() });
  put('proposed');
  proposals.flush();
  put('expired', { deadlineUs: 5 });
  put('dropped');
  proposals.expire(5);
  proposals.flush();
  assert.deepEqual(
    responses.map(([key, { message }]) => `${key}: ${message}`),
    ['expired: context deadline exceeded', 'dropped: raft proposal dropped'],
  );
  assert.equal(ended.length, 2);
});

for (const [steps, expected] of [
  ['leave', 'ab'],
  ['leave tick', 'ab'],
  ['wait', 'ab'],
  ['wait leave', 'b'],
  ['wait leave tick', 'b'],
  ['flush open', 'ab'],
  ['flush leave open', 'b'],
  ['flush open leave', 'b'],
]) {
  test(`after "${steps}", the requests ${expected} are proposed`, () => {
    const { state, proposals, responses, ended, recorded, put, flush, elect } = start();
    let hasLeft = false;
    put('a', { caller: { isAbandoned: () => hasLeft } });
    put('b');
    for (const step of steps.split(' ')) {
      state.hasLeader = step !== 'wait';
      if (step === 'leave') hasLeft = true;
      else if (step === 'tick') proposals.expire(0);
      else if (step === 'open') {
        elect();
        proposals.onTermOpened(state.term);
        assert.equal(recorded[0][1].requests, hasLeft ? 1 : 2);
      } else flush();
    }
    state.hasLeader = true;
    assert.equal(flush(), expected);
    assert.deepEqual(responses, expected === 'b' ? [['a', ABANDONED]] : []);
    assert.equal(ended.length, responses.length);
  });
}

test("a pause counts towards a caller's deadline, but not towards the request timeout", () => {
  let pausedUs = 0;
  const { proposals, put, flush, responses } = start({ running: { at: (us) => us - pausedUs } });
  const failedAt = (seconds) => {
    proposals.expire(seconds * 1e6);
    return responses.splice(0).map(([key]) => key);
  };
  put('no deadline');
  put('during the pause', { deadlineUs: 20e6 });
  put('after the pause', { deadlineUs: 33e6 });
  flush();
  pausedUs = 30e6;
  assert.deepEqual([30, 33, 36.9, 37].map(failedAt), [
    ['during the pause'],
    ['after the pause'],
    [],
    ['no deadline'],
  ]);
});
