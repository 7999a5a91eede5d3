// The link report codec, on generated and on damaged input.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPrng } from '../host/prng.js';
import { decodeLinkReport, encodeLinkReport } from './link-report.js';

test('a report survives encoding, and a damaged one is rejected or has usable numbers', () => {
  const prng = createPrng(1);
  const number = () => prng.below(2 ** 30) * prng.below(2 ** 20);
  const names = 'sentUs echoUs heldUs lastIndex appendSilenceUs lostTerm chosenTerm impaired';
  for (let round = 0; round < 500; round++) {
    const links = Array.from({ length: prng.below(7) }, () => [BigInt(number()) << 14n, number()]);
    const fields = Object.fromEntries(names.split(' ').map((name) => [name, number()]));
    const report = { ...fields, roundTripsUs: new Map(links) };
    const bytes = encodeLinkReport(report);
    assert.deepEqual(decodeLinkReport(bytes), report);
    assert.equal(decodeLinkReport(bytes.subarray(prng.between(1, 15))), undefined);
    const at = prng.below(bytes.length);
    const { roundTripsUs = [], ...rest } = decodeLinkReport(bytes.fill(255, at, at + 2)) ?? {};
    for (const value of [...Object.values(rest), ...roundTripsUs.values()])
      assert.ok(value >= 0 && value < Infinity);
  }
});
