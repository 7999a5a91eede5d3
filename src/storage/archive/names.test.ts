// Object names: they parse back to what was written, and other names are ignored.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import {
  baseName,
  compressedName,
  dataBytesOf,
  isEncrypted,
  markerName,
  parseSegments,
  parseTimelines,
  segmentName,
  startName,
  timelineId,
} from './names.js';
import { SEED } from '../../../test/harness/run-settings.js';

const SETTINGS = { seed: SEED, numRuns: 200 };
const ID = 'v1-3-abc-0123abcd';
const hex = (length: number) => fc.stringMatching(new RegExp(`^[0-9a-f]{${length}}$`));
const record = (model) => fc.record(model, { noNullPrototype: true });
const time = fc.integer({ min: 0, max: 2 ** 45 });
const points = record({ index: time, mark: hex(16), tag: hex(16), revision: time, timeMs: time });
const stored = (name: string) => ({ name, sizeBytes: 1 });

test('names parse back to their fields', () => {
  const predecessors = fc.option(record({ nonce: hex(8), ageMs: time }), { nil: undefined });
  const statements = fc.oneof(
    record({ kind: fc.constantFrom('superseded', 'replaced'), by: fc.constant('v1-4-abc-ff') }),
    record({ kind: fc.constant('released') }),
    record({ kind: fc.constant('clock'), fromMs: time, toMs: time }),
  );
  const property = fc.property(
    ...[points, hex(8), predecessors, statements, fc.boolean()],
    (point, nonce, predecessor, statement, isEncrypted) => {
      const base = { ...point, nonce, predecessor };
      const segment = { ...point, parent: { index: 7, mark: point.tag }, writer: 'f1' };
      const [a, b, c, d] = [
        startName(ID, point, nonce),
        baseName(ID, base, isEncrypted),
        markerName(ID, point, nonce, statement),
        segmentName(ID, segment, nonce),
      ].map(stored);
      const [{ start, bases, markers }] = parseTimelines([a, b, c, d]);
      assert.deepEqual(start, { ...a, ...point });
      assert.deepEqual(bases, [{ ...b, ...base }]);
      assert.deepEqual(markers, [{ ...c, ...point, ...statement }]);
      assert.deepEqual(parseSegments([a, b, c, d]), [{ ...d, ...segment }]);
    },
  );
  fc.assert(property, SETTINGS);
});

test('a copy of an object with another ending is ignored', () => {
  const endings = fc.stringMatching(/^(\.bak|\.tmp|~| \(1\)|\.[a-z]{4,6})$/);
  const property = fc.property(points, hex(8), endings, (point, nonce, ending) => {
    const start = stored(startName(ID, point, nonce));
    const copies = [
      baseName(ID, { ...point, nonce, predecessor: undefined }, false),
      markerName(ID, point, nonce, { kind: 'released' }),
      markerName(ID, point, nonce, { kind: 'superseded', by: ID }),
    ].map((name) => stored(name + ending));
    const [{ bases, markers }] = parseTimelines([start, ...copies]);
    assert.deepEqual([bases, markers], [[], []]);
  });
  fc.assert(property, SETTINGS);
});

test('a compressed object has the size of its payload in its name', () => {
  const id = timelineId(3, 'abc', 'ff', true);
  const property = fc.property(points, hex(8), time, fc.boolean(), (point, nonce, size, hasKey) => {
    const plain = [
      baseName(id, { ...point, nonce }, hasKey),
      segmentName(id, { ...point, parent: point, writer: 'f1' }, nonce),
    ];
    const objects = plain.map((name) => stored(compressedName(name, size)));
    const [{ bases }] = parseTimelines(objects);
    const all = [...bases, ...parseSegments(objects), ...plain.map(stored)];
    assert.deepEqual(all.map(dataBytesOf), [size, size, 1, 1]);
    assert.deepEqual([id, isEncrypted(bases[0])], ['v2-3-abc-ff', hasKey]);
  });
  fc.assert(property, SETTINGS);
});
