// The measured size of a message's JSON is its real size, wherever the message's chunks end.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { messageValues } from '../../../test/harness/inputs/protobuf-values.js';
import { SEED } from '../../../test/harness/run-settings.js';
import { SERVICES } from '../gen/services.js';
import { JsonWriter, quotedForPages } from './json-write.js';

const STREAMED = SERVICES.flatMap(({ methods }) => methods).filter((m) => m.serverStreaming);

test(`every streamed response is measured exactly (SEED=${SEED})`, () => {
  for (const { response } of STREAMED) {
    const property = fc.property(messageValues(response), fc.nat(50), (values, extraBytes) => {
      const bytes = response.encode(values);
      const chunks = [];
      for (let at = 0; at < bytes.length; at += 1 + extraBytes)
        chunks.push(bytes.subarray(at, at + 1 + extraBytes));
      const text = new JsonWriter(response, [bytes], quotedForPages).next();
      const meter = new JsonWriter(response, chunks, quotedForPages);
      assert.deepEqual([meter.measureNext(), meter.isDone()], [Buffer.byteLength(text), true]);
      // The gateway relies on this bound to leave short messages unmeasured.
      assert.ok(text.length <= 2 + 15 * bytes.length, text);
    });
    fc.assert(property, { numRuns: 50, seed: SEED });
  }
});
