// Mutated link reports: the decoder never throws, and accepts only finite numbers that are not negative.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeLinkReport, encodeLinkReport } from '../../../src/peer/link-report.js';
import { fuzz, joined, pick, wound } from '../../harness/inputs/inputs.js';
import { SEED } from '../../harness/run-settings.js';

const ODD_NUMBERS = [Number.NaN, Number.POSITIVE_INFINITY, -1, -Number.MIN_VALUE, 0.5, 2 ** 64];
const FIELDS = [
  'sentUs',
  'echoUs',
  'heldUs',
  'lastIndex',
  'appendSilenceUs',
  'lostTerm',
  'chosenTerm',
  'impaired',
];

function reportOf(random) {
  const number = () => (random.chance(1, 40) ? pick(ODD_NUMBERS, random) : random.u32());
  const links = Array.from({ length: random.below(7) }, () => [
    BigInt(random.u32()) << 32n,
    number(),
  ]);
  return {
    ...Object.fromEntries(FIELDS.map((name) => [name, number()])),
    roundTripsUs: new Map(links),
  };
}

function isValid({ roundTripsUs, ...fields }) {
  return [...Object.values(fields), ...roundTripsUs.values()].every(
    (value) => value >= 0 && value < Number.POSITIVE_INFINITY,
  );
}

test(`link reports (SEED=${SEED})`, () => {
  fuzz('link reports', 'are decoded', (random) => {
    const sent = reportOf(random);
    const isWounded = random.chance(3, 4);
    const bytes = isWounded ? wound(encodeLinkReport(sent), random) : encodeLinkReport(sent);
    // A report is a view into a larger message.
    const report = decodeLinkReport(
      joined(Uint8Array.of(1), bytes, Uint8Array.of(1)).subarray(1, -1),
    );
    if (!isWounded) assert.deepEqual(report, isValid(sent) ? sent : undefined);
    if (report === undefined) return false;
    assert.ok(isValid(report) && bytes.length % 16 === 0);
    assert.deepEqual(encodeLinkReport(report).subarray(0, 64), bytes.subarray(0, 64));
    return true;
  });
});
