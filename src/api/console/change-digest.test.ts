// A digest stays within its limits whatever the shape of the history, and counts what it omits.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newEvent, newKeyValue } from '../../wire/gen/mvccpb.js';
import { ChangeDigest, DIGEST_MAX } from './change-digest.js';

const SHAPES = {
  'many revisions': { revisions: 3000, events: 1, keyBytes: 5, valueBytes: 1 },
  'huge revisions': { revisions: 2, events: 20_000, keyBytes: 5, valueBytes: 1000 },
  'large values': { revisions: 30, events: 30, keyBytes: 5, valueBytes: DIGEST_MAX.valueBytes },
  'huge values': { revisions: 30, events: 1, keyBytes: 5, valueBytes: 1_500_000 },
  'huge keys': { revisions: 5, events: 3, keyBytes: 500_000, valueBytes: 0 },
};

for (const [name, shape] of Object.entries(SHAPES)) {
  test(`a digest of ${name}`, () => {
    const digest = new ChangeDigest();
    const fields = { key: 'k'.repeat(shape.keyBytes), value: new Uint8Array(shape.valueBytes) };
    for (let modRevision = 1; modRevision <= shape.revisions; modRevision++) {
      const kv = newKeyValue({ ...fields, modRevision });
      for (let i = 0; i < shape.events; i++) digest.add(newEvent({ kv, prevKv: kv }));
    }
    const revisions = digest.revisions();
    assert.ok(JSON.stringify(revisions).length < 1.3 * DIGEST_MAX.bytes);
    assert.ok(revisions.flatMap(({ events }) => events).length <= DIGEST_MAX.events);
    assert.equal(revisions[0].revision, shape.revisions);
    assert.equal(digest.droppedRevision, shape.revisions - revisions.length);
    assert.ok(revisions.every(({ count }) => count === shape.events));
    assert.equal(revisions[0].events[0].current?.sizeBytes, shape.valueBytes);
  });
}
