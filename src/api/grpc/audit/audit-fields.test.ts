// The audit log's fast path for puts writes the same text as the general one.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { fromUtf8, latin1 } from '../../../base/bytes.js';
import {
  encodePutRequest,
  newPutRequest,
  PutRequestDescription,
} from '../../../wire/gen/etcdserverpb.js';
import { recordOf } from '../../methods/records.js';
import { AuditBuffer } from './audit-buffer.js';
import { addPutFields } from './audit-fields.js';
import { RequestFields } from './audit-request.js';
import { SEED } from '../../../../test/harness/run-settings.js';

test('puts and revisions are written as their JSON text', () => {
  const unit = fc.constantFrom('a', '\0', '\xff');
  const keys = fc.oneof(
    fc.string(),
    fc.uint8Array().map((bytes) => latin1(bytes)),
    fc.string({ unit }),
    fc.string({ unit, maxLength: 1500, size: 'max' }),
  );
  const buffer = new AuditBuffer();
  let expected = '';
  const cases = fc.tuple(keys, fc.constantFrom(0n, 255n), fc.oneof(fc.nat(11), fc.maxSafeNat()));
  for (const [key, lease, revision] of fc.sample(cases, { seed: SEED, numRuns: 500 })) {
    const put = newPutRequest({ key, lease, value: Uint8Array.of(1) });
    addPutFields(buffer, encodePutRequest(put));
    addPutFields(buffer, Uint8Array.of(10, 9));
    buffer.addInteger(revision);
    expected +=
      new RequestFields(PutRequestDescription, put, recordOf('/etcdserverpb.KV/Put').audit).text +
      revision;
  }
  assert.equal(fromUtf8(buffer.viewFrom(0)), expected);
});
