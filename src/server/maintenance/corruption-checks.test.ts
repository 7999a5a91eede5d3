// Whom the leader accuses when the hashes of a compaction differ, and when.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { utf8 } from '../../base/bytes.js';
import { silentLogger } from '../../base/log.js';
import type { Membership } from '../../cluster/membership.js';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import type { Store } from '../../mvcc/store.js';
import { decodeAlarmRequest } from '../../wire/gen/etcdserverpb.js';
import { CorruptionChecks } from './corruption-checks.js';
import type { State } from '../state/state.js';

const PERIOD_MS = 1000;
const OWN = { revision: 9, compactRevision: 5, hash: 1, isAnyLive: true };

/** A leader 1 with the members 2 and 3, which answer with these hashes; undefined: not yet. */
class Fixture {
  readonly time = new VirtualTime();
  readonly accused: bigint[] = [];
  readonly hashes = new Map<string, number | undefined>();

  constructor() {
    const { time, hashes } = this;
    const membership: Partial<Membership> = {
      localId: 1n,
      members: () =>
        [1n, 2n, 3n].map((id) => ({
          ...{ id, peerUrls: [`http://${id}`], isLearner: false, name: 'n', clientUrls: [] },
        })),
    };
    const store: Partial<Store> = { storedHashes: () => [OWN] };
    const member = {
      ...{ host: { clock: time, timers: time }, log: silentLogger, localId: 1n, clusterId: 7n },
      options: {
        ...{ electionTimeoutMs: 100, corruptCheckMs: 0, compactHashCheckMs: PERIOD_MS },
        featureGates: { CompactHashCheck: true },
      },
      state: { membership, store } as State,
      isLeader: () => true,
      read: () => assert.fail('compactions need none'),
      write: ({ bytes }) => this.accused.push(decodeAlarmRequest(bytes).memberId),
    };
    new CorruptionChecks(member, ({ url }, done) =>
      time.after(1, () => {
        const hash = hashes.get(url.slice('http://'.length));
        const json = { hash, compact_revision: OWN.compactRevision };
        const status = hash === undefined ? 400 : 200;
        done({ status, header: () => undefined, body: utf8(JSON.stringify(json)) });
      }),
    ).start();
  }

  pass(): void {
    this.time.advance(PERIOD_MS + 10);
  }
}

test('compactions: a member that is late with its hash tells who differs', () => {
  const f = new Fixture();
  f.hashes.set('2', 8);
  f.pass();
  assert.deepEqual(f.accused, []);
  f.hashes.set('3', OWN.hash);
  f.pass();
  assert.deepEqual(f.accused, [2n]);
});

test('compactions: a difference is told of also where a member stays silent', () => {
  const f = new Fixture();
  f.hashes.set('2', 8);
  f.pass();
  f.pass();
  assert.deepEqual(f.accused, [0n]);
});
