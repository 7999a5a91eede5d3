// The reader of the log's envelope, which does not look into the request, against the decoder that
// does, on broken entries. PROTOBUF_RUNS=100000 for a long search. Every decoder alone:
// layers/protobuf.test.ts.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import type { MessageDescription } from '../../src/wire/description.js';
import {
  decodeInternalRaftRequest,
  InternalRaftRequestDescription,
} from '../../src/wire/gen/etcdserverpb.js';
import { unwrapInternalRaftRequest } from '../../src/wire/internal-raft-request.js';
import { ProtobufError } from '../../src/wire/protobuf.js';
import { uint64Of } from '../../src/wire/varint.js';
import { mutate, randomFrom } from '../harness/inputs/protobuf-mutants.js';
import { messageValues } from '../harness/inputs/protobuf-values.js';
import { countFrom, SEED } from '../harness/run-settings.js';

const RUNS = countFrom('PROTOBUF_RUNS', 200);

function attempt<T>(run: () => T): T | undefined {
  try {
    return run();
  } catch (error) {
    if (error instanceof ProtobufError) return undefined;
    throw error;
  }
}

/** Random bytes, half of them mutants of a valid message. */
function feed(description: MessageDescription, random: (limit: number) => number): Uint8Array[] {
  const bytes: Uint8Array[] = [];
  const valid = fc.sample(messageValues(description), { numRuns: 20, seed: SEED });
  for (let i = 0; i < RUNS; i++) {
    const message = valid[i % valid.length];
    if (i % 2 === 0 && message !== undefined) {
      bytes.push(mutate(description.encode(message), random));
    } else bytes.push(Uint8Array.from({ length: random(40) }, () => random(256)));
  }
  return bytes;
}

test(`the envelope's reader agrees with the whole decoder (SEED=${SEED})`, () => {
  const random = randomFrom(SEED);
  const requests = InternalRaftRequestDescription.fields;
  let compared = 0;
  for (let round = 0; round < 20; round++) {
    for (const bytes of feed(InternalRaftRequestDescription as MessageDescription, random)) {
      const envelope = attempt(() => unwrapInternalRaftRequest(bytes));
      const whole = attempt(() => decodeInternalRaftRequest(bytes));
      // The envelope does not look into the request, so it may accept more, never less.
      if (whole === undefined) continue;
      assert.ok(envelope !== undefined, Buffer.from(bytes).toString('hex'));
      const id = uint64Of(envelope.idHigh, envelope.idLow);
      assert.equal(id, whole.header?.id || whole.id);
      assert.equal(envelope.username, whole.header?.username ?? '');
      assert.equal(envelope.authRevision, whole.header?.authRevision ?? 0);
      const field = requests.find((each) => each.number === envelope.kind);
      const present = requests.filter(
        (each) => each.property !== 'header' && Reflect.get(whole, each.property) !== undefined,
      );
      assert.equal(
        field === undefined,
        present.every((each) => each.property === 'id'),
      );
      if (field === undefined) continue;
      const description = field.message?.();
      const request = description?.decode(envelope.bytes.subarray(envelope.start, envelope.end));
      assert.deepEqual(request, Reflect.get(whole, field.property));
      compared++;
    }
  }
  assert.ok(compared > 100, `only ${compared} envelopes were compared`);
});
