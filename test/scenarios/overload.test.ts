// Ten seconds of five times as many writes as the disk can take: the disk stays busy with writes
// that are answered in time, the rest is rejected, and a client that writes little is served.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Errors, isEtcdError } from '../../src/base/errors.js';
import { createPrng } from '../../src/host/prng.js';
import { VirtualTime } from '../doubles/virtual-time.js';
import { SimDisk } from '../../src/sim/world/sim-disk.js';
import { SimDrive } from '../../src/sim/world/sim-drive.js';
import { encodePutRequest, newPutRequest } from '../../src/wire/gen/etcdserverpb.js';
import { RequestKind } from '../../src/wire/internal-raft-request.js';
import {
  type MemberOnVirtualTime,
  startedMember,
} from '../harness/virtual/member-on-virtual-time.js';

const VALUE_BYTES = 1000;
/** The log's disk, in writes of that size. */
const WRITES_PER_MS = 2;
const ASKED_PER_MS = 10;
const FLOOD_MS = 10_000;
const TIMEOUT_MS = 5000;
/** The WAL's backlog and one more write. */
const MODEST_MS = 2000;

function memberOnSlowDisk(): MemberOnVirtualTime {
  const time = new VirtualTime();
  const disk = new SimDisk({
    drive: new SimDrive(),
    prng: createPrng(1),
    later: (delayUs, run) => void time.after(delayUs / 1000, run),
    latency: (kind, sizeBytes, _prng, path) =>
      kind === 'write' && path.includes('/wal/')
        ? (sizeBytes * 1000) / VALUE_BYTES / WRITES_PER_MS
        : 100,
  });
  return startedMember({ walSegmentBytes: 64_000_000 }, { time, disk });
}

class Client {
  accepted = 0;
  refused = 0;
  longestMs = 0;
  private readonly member: MemberOnVirtualTime;
  private readonly bytes: Uint8Array;
  open = 0;

  constructor(member: MemberOnVirtualTime, key: string) {
    const value = new Uint8Array(VALUE_BYTES);
    this.member = member;
    this.bytes = encodePutRequest(newPutRequest({ key, value }));
  }

  put(): void {
    const { member, bytes } = this;
    const nowMs = (): number => member.time.monotonicUs() / 1000;
    const startMs = nowMs();
    this.open++;
    const request = { kind: RequestKind.put, bytes, deadlineUs: (startMs + TIMEOUT_MS) * 1000 };
    const answer = (outcome) => {
      this.open--;
      if (isEtcdError(outcome)) {
        assert.equal(outcome, Errors.tooManyRequests);
        this.refused++;
        return;
      }
      this.accepted++;
      this.longestMs = Math.max(this.longestMs, nowMs() - startMs);
    };
    member.running().write(request, answer, { source: this });
  }
}

test('a flood of writes that the disk cannot take', () => {
  const member = memberOnSlowDisk();
  const [flood, modest] = [new Client(member, 'flood'), new Client(member, 'modest')];
  for (let ms = 0; ms < FLOOD_MS; ms++) {
    for (let i = 0; i < ASKED_PER_MS; i++) flood.put();
    if (modest.open === 0) modest.put();
    member.time.advance(1);
  }
  const told = `${flood.accepted} and ${modest.accepted} done, ${flood.refused} refused`;
  assert.ok(flood.accepted > 0.75 * WRITES_PER_MS * FLOOD_MS, told);
  assert.ok(flood.longestMs <= TIMEOUT_MS, `one took ${flood.longestMs} ms`);
  assert.ok(modest.longestMs <= MODEST_MS, `one of the modest client took ${modest.longestMs} ms`);
  assert.equal(modest.refused, 0, told);
  assert.ok(modest.accepted >= FLOOD_MS / MODEST_MS, told);
  member.time.advance(3000);
  assert.equal(flood.open + modest.open, 0, 'it recovers');
  const before = member.time.monotonicUs();
  member.put('later', 'x');
  assert.ok(member.time.monotonicUs() - before < 100_000, 'it is as before');
});
