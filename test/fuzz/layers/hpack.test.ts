// Broken header blocks at an HPACK decoder whose table has seen a good one: it reads a block or
// refuses it with an HpackError, within its bound, and reads what the plainest decoder does.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromLatin1 } from '../../../src/base/bytes.js';
import type { Prng } from '../../../src/host/prng.js';
import { HpackDecoder, HpackEncoder, HpackError } from '../../../src/wire/http2/hpack.js';
import { grpcFields } from '../../doubles/raw-http2.js';
import { fuzz, joined, pick, shuffle, wound } from '../../harness/inputs/inputs.js';
import { PlainHpack } from './plain-hpack.js';
import { SEED } from '../../harness/run-settings.js';

const LIST_BYTES_MAX = 20_000;
const FIRST_FIELDS = [...grpcFields('/etcdserverpb.KV/Range'), 'user-agent', 'etcd/3.7'];

/** What peers write: every form of a field, indexes of both tables, new sizes of the table. */
function field(random: Prng): Uint8Array {
  const name = pick(['a', 'te', ':path', 'grpc-timeout', 'x-bin', 'content-type'], random);
  const value = pick(['', '1S', '/etcdserverpb.KV/Put', 'v'.repeat(random.below(200))], random);
  const kind = random.below(6);
  // The static table ends at 61; what stands behind it comes and goes.
  if (kind === 0) return new Uint8Array([0x80 | (1 + random.below(61))]);
  if (kind === 1) return new Uint8Array([0x80 | (62 + random.below(5))]);
  if (kind === 2) return new Uint8Array([0x20 | random.below(31)]);
  const first = pick([0x40, 0x00, 0x10], random);
  if (kind === 3) return joined(new Uint8Array([first | (1 + random.below(14))]), text(value));
  return joined(new Uint8Array([first]), text(name), text(value));
}

function text(value: string): Uint8Array {
  const length = value.length < 127 ? [value.length] : [127, value.length - 127];
  return joined(new Uint8Array(length), fromLatin1(value));
}

/** A third is wounded as bytes; the others have whole fields where nobody expects them. */
function brokenBlock(random: Prng, encoder: HpackEncoder): Uint8Array {
  const isOurs = random.chance(1, 3);
  const fields = Array.from({ length: 1 + random.below(6) }, () => field(random));
  if (isOurs) fields.push(encoder.encode({ fields: FIRST_FIELDS, isShared: true }).slice());
  shuffle(fields, random);
  // A table of 159 to 286 bytes has room for few, so that old ones have to go.
  if (random.chance(1, 3)) fields.unshift(new Uint8Array([0x3f, 0x80 | random.below(128), 1]));
  const bytes = joined(...fields);
  return random.chance(1, 3) ? wound(bytes, random) : bytes;
}

test(`HPACK: header blocks (SEED=${SEED})`, () => {
  fuzz('HPACK', 'are header blocks', (random) => {
    const decoder = new HpackDecoder({ listBytesMax: LIST_BYTES_MAX });
    const encoder = new HpackEncoder();
    const first = encoder.encode({ fields: FIRST_FIELDS, isShared: false });
    decoder.decode(first, 0, first.length);
    const plain = new PlainHpack();
    plain.decode(first);
    const bytes = brokenBlock(random, encoder);
    try {
      const list = decoder.decode(bytes, 0, bytes.length);
      if (list.problem === 'too-large') return true;
      assert.ok(list.fields.length % 2 === 0 && list.sizeBytes <= LIST_BYTES_MAX);
      assert.deepEqual(list.fields, plain.decode(bytes));
      return true;
    } catch (error) {
      if (error instanceof HpackError) return false;
      throw error;
    }
  });
});
