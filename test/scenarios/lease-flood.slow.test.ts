// A hundred thousand leases, twenty thousand of which end in one second: none goes early, all are
// gone in the time that etcd's rate of revocations gives them, and whoever renews meanwhile lives.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isEtcdError } from '../../src/base/errors.js';
import { encodeLeaseGrantRequest } from '../../src/wire/gen/etcdserverpb.js';
import { RequestKind } from '../../src/wire/internal-raft-request.js';
import {
  type MemberOnVirtualTime,
  startedMember,
} from '../harness/virtual/member-on-virtual-time.js';

const LEASES = 100_000;
const SHORT = 20_000;
const SHORT_SECONDS = 120;
const LONG_SECONDS = 3600;
const AT_ONCE = 2000;
/** So many of the short ones are renewed in the last second. */
const RENEWED = 500;

/** When the last of the short leases was granted; all were within one second. */
function grantAll(member: MemberOnVirtualTime): { firstMs: number; lastMs: number } {
  const server = member.running();
  const { time } = member;
  let [firstMs, lastMs, granted] = [0, 0, 0];
  for (let id = 1; id <= LEASES; ) {
    if (id === LEASES - SHORT + 1) firstMs = time.monotonicUs() / 1000;
    for (let i = 0; i < AT_ONCE; i++, id++) {
      const ttl = id > LEASES - SHORT ? SHORT_SECONDS : LONG_SECONDS;
      const bytes = encodeLeaseGrantRequest({ id: BigInt(id), ttl });
      server.write({ kind: RequestKind.leaseGrant, bytes }, (outcome) => {
        assert.ok(!isEtcdError(outcome));
        granted += 1;
        lastMs = time.monotonicUs() / 1000;
      });
    }
    member.runUntil(() => granted === id - 1);
  }
  return { firstMs, lastMs };
}

test('twenty thousand leases that end together', () => {
  const member = startedMember({ quotaBackendBytes: -1 });
  const { firstMs, lastMs } = grantAll(member);
  assert.ok(lastMs - firstMs < 1000, `granted within ${lastMs - firstMs} ms`);
  const { time } = member;
  const { lessor } = member.running().state;
  const nowMs = (): number => time.monotonicUs() / 1000;
  time.advance(firstMs + SHORT_SECONDS * 1000 - 1 - nowMs());
  assert.equal(lessor.size, LEASES, 'none early');
  for (let i = 0; i < RENEWED; i++) {
    const asked = { id: BigInt(LEASES - i), isRenewal: true, isFromPeer: false };
    member.running().leases.ask(asked, (lease) => assert.ok(!isEtcdError(lease)));
  }
  const dueMs = lastMs + SHORT_SECONDS * 1000;
  let beforeSize = lessor.size;
  while (lessor.size > LEASES - SHORT + RENEWED) {
    time.advance(500);
    assert.ok(beforeSize - lessor.size <= 1000, 'the rate is kept');
    beforeSize = lessor.size;
    assert.ok(nowMs() < dueMs + 25_000, `${lessor.size} leases after 25 s`);
  }
  time.advance(60_000);
  assert.equal(lessor.size, LEASES - SHORT + RENEWED, 'all others live');
});
