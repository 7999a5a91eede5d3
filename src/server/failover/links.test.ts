// Round trips from echoes, when a link counts as working, and the contents of a link report.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { failoverContext } from '../../../test/doubles/failover-context.js';
import { decodeLinkReport, LINK_REPORT } from '../../peer/link-report.js';
import { Links } from './links.js';

/** The member has started at 1 s, and the time is 2 s. */
function started() {
  const member = failoverContext();
  const links = new Links(member.context);
  member.time.advance(1000);
  return { ...member, links };
}

for (const [name, echoUs, heldUs, laterMs, roundTripUs] of [
  ['excludes the time that the peer held the echo', 1_900_000, 70_000, 0, 30_000],
  ['is never negative', 1_900_000, 100_500, 0, 0],
  ['is known from an immediate echo', 2_000_000, 0, 0, 0],
  ['is known for 1.4 election timeouts', 1_900_000, 0, 1300, 100_000],
  ['is unknown after that', 1_900_000, 0, 1301, undefined],
  ['is unknown without an echo', 0, 0, 0, undefined],
  ['is unknown from an echo of an earlier process', 1_000_000, 0, 0, undefined],
  ['is unknown from an echo that was in the future', 2_000_001, 0, 10, undefined],
]) {
  test(`a link's round trip ${name}`, () => {
    const { links, report, time } = started();
    links.receive(2n, report({ echoUs, heldUs }));
    time.advance(laterMs);
    assert.equal(links.working(2n)?.roundTripUs, roundTripUs);
    assert.deepEqual([...links.roundTripsUs()], roundTripUs >= 0 ? [[2n, roundTripUs]] : []);
    assert.equal(links.lastReport(2n).echoUs, echoUs);
  });
}

test('only a new echo is a response', () => {
  const { links, report } = started();
  const isResponse = [0, 5, 5, 6].map((echoUs) => links.receive(2n, report({ echoUs })));
  assert.deepEqual(isResponse, [false, true, false, true]);
});

test('each other voter gets the echo of its own report, and removed members are forgotten', () => {
  const { links, report, time, sent, context } = started();
  const broadcast = () => {
    links.broadcast((to) => ({ lostTerm: 4, impaired: 1, chosenTerm: Number(to) }));
    return sent.splice(0).map((it) => ({ ...decodeLinkReport(it.context), ...it }));
  };
  links.receive(2n, report({ sentUs: 123, tripUs: 400 }));
  links.receive(9n, report());
  time.advance(30);
  const shared = { type: LINK_REPORT, from: 1n, sentUs: 2_030_000, lastIndex: 100, lostTerm: 4 };
  const expected = [
    { to: 2n, echoUs: 123, heldUs: 30_000, chosenTerm: 2, appendSilenceUs: 0 },
    { to: 3n, echoUs: 0, heldUs: 0, chosenTerm: 3, roundTripsUs: new Map([[2n, 400]]) },
  ];
  const reports = broadcast();
  assert.deepEqual(
    reports,
    expected.map((fields, i) => ({ ...reports[i], ...shared, ...fields })),
  );
  assert.equal(reports.length, 2);
  assert.deepEqual([links.lastReport(2n)?.sentUs, links.lastReport(9n)], [123, undefined]);
  context.transport.appendSilenceUs = (to) => 10 * Number(to);
  assert.deepEqual(
    broadcast().map((it) => it.appendSilenceUs),
    [20, 30],
  );
});

for (const [name, tripsUs, waitMs] of [
  ['is new', [undefined, undefined, 900_000], 0],
  ['has jitter', [1000, 181_000, 1000], 0],
  ['had a retransmission', [1000, 181_001, 1000], 10_000],
  ['had an outage', [1000, undefined, undefined, 1000], 20_000],
  ['had both', [1000, 300_000, undefined, 1000], 30_000],
  ['had many', Array(20).fill([1000, 300_000]).flat(), 60_000],
  ['is no longer measured', [1000, 1000], Infinity],
  ['is not reported', [], Infinity],
]) {
  test(`another voter's link that ${name} is steady after ${waitMs} ms`, () => {
    const { links, report, time } = started();
    links.receive(2n, report());
    time.advance(1000);
    for (const us of tripsUs) links.receive(2n, report({ reaches: us && { 3: us } }));
    for (let ms = 0; ms < 70_000; ms += 500) {
      assert.deepEqual([links.isSteady(2n, 3n), links.isSteady(3n, 2n)], [ms >= waitMs, false]);
      time.advance(500);
    }
  });
}
