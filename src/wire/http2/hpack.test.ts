// HPACK against the examples of RFC 7541 (Appendix C), then what its own memories must not change:
// remembered blocks, pinned fields, lists over the limit. Last, random lists there and back.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPrng } from '../../host/prng.js';
import { fromLatin1, latin1 } from '../../base/bytes.js';
import { HpackDecoder, HpackEncoder, HpackError } from './hpack.js';
import type { OutgoingHeaders } from '../headers.js';
import { decodeHuffman, encodeHuffman, huffmanLength } from './huffman.js';

function bytes(hex: string): Uint8Array {
  const digits = hex.replaceAll(/\s/g, '');
  const all = new Uint8Array(digits.length / 2);
  for (let i = 0; i < all.length; i++) all[i] = Number.parseInt(digits.slice(2 * i, 2 * i + 2), 16);
  return all;
}

function decoder(listBytesMax = 1_000_000): HpackDecoder {
  return new HpackDecoder({ listBytesMax });
}

function decode(from: HpackDecoder, block: Uint8Array): string[] {
  return [...from.decode(block, 0, block.length).fields];
}

// RFC 7541 Appendix C.3 and C.4 (requests), C.5 and C.6 (responses, table of 256 bytes).
const REQUESTS = [
  [':method', 'GET', ':scheme', 'http', ':path', '/', ':authority', 'www.example.com'],
  [
    ':method',
    'GET',
    ':scheme',
    'http',
    ':path',
    '/',
    ':authority',
    'www.example.com',
    'cache-control',
    'no-cache',
  ],
  [
    ':method',
    'GET',
    ':scheme',
    'https',
    ':path',
    '/index.html',
    ':authority',
    'www.example.com',
    'custom-key',
    'custom-value',
  ],
];

const REQUEST_BLOCKS = {
  plain: [
    '8286 8441 0f77 7777 2e65 7861 6d70 6c65 2e63 6f6d',
    '8286 84be 5808 6e6f 2d63 6163 6865',
    '8287 85bf 400a 6375 7374 6f6d 2d6b 6579 0c63 7573 746f 6d2d 7661 6c75 65',
  ],
  huffman: [
    '8286 8441 8cf1 e3c2 e5f2 3a6b a0ab 90f4 ff',
    '8286 84be 5886 a8eb 1064 9cbf',
    '8287 85bf 4088 25a8 49e9 5ba9 7d7f 8925 a849 e95b b8e8 b4bf',
  ],
};

const RESPONSES = [
  [
    ':status',
    '302',
    'cache-control',
    'private',
    'date',
    'Mon, 21 Oct 2013 20:13:21 GMT',
    'location',
    'https://www.example.com',
  ],
  [
    ':status',
    '307',
    'cache-control',
    'private',
    'date',
    'Mon, 21 Oct 2013 20:13:21 GMT',
    'location',
    'https://www.example.com',
  ],
  [
    ':status',
    '200',
    'cache-control',
    'private',
    'date',
    'Mon, 21 Oct 2013 20:13:22 GMT',
    'location',
    'https://www.example.com',
    'content-encoding',
    'gzip',
    'set-cookie',
    'foo=ASDJKHQKBZXOQWEOPIUAXQWEOIU; max-age=3600; version=1',
  ],
];

/** Before them the table is made as small as in the RFC: size update to 256. */
const RESPONSE_BLOCKS = [
  '3fe101 4882 6402 5885 aec3 771a 4b61 96d0 7abe 9410 54d4 44a8 2005 9504 0b81 66e0 82a6 2d1b' +
    'ff6e 919d 29ad 1718 63c7 8f0b 97c8 e9ae 82ae 43d3',
  '4883 640e ffc1 c0bf',
  '88c1 6196 d07a be94 1054 d444 a820 0595 040b 8166 e084 a62d 1bff c05a 839b d9ab 77ad 94e7 821d' +
    'd7f2 e6c7 b335 dfdf cd5b 3960 d5af 2708 7f36 72c1 ab27 0fb5 291f 9587 3160 65c0 03ed 4ee5' +
    'b106 3d50 07',
];

test('the examples of RFC 7541', () => {
  for (const blocks of [REQUEST_BLOCKS.plain, REQUEST_BLOCKS.huffman]) {
    const from = decoder();
    blocks.forEach((block, at) => assert.deepEqual(decode(from, bytes(block)), REQUESTS[at]));
  }
  const from = decoder();
  RESPONSE_BLOCKS.forEach((block, at) =>
    assert.deepEqual(decode(from, bytes(block)), RESPONSES[at]),
  );
});

test('literals that are not indexed leave the table alone', () => {
  const from = decoder();
  const never = bytes('1008 7061 7373 776f 7264 0673 6563 7265 74');
  assert.deepEqual(decode(from, never), ['password', 'secret']);
  assert.deepEqual(decode(from, bytes('040c 2f73 616d 706c 652f 7061 7468')), [
    ':path',
    '/sample/path',
  ]);
  assert.throws(() => decode(from, bytes('be')), HpackError);
});

const BROKEN: [string, string][] = [
  ['index 0', '80'],
  ['index out of table range', 'be'],
  ['name index beyond the table', '7f 10 01 61'],
  ['the value is missing', '41'],
  ['a string longer than the block', '41 0a 61 62'],
  ['an integer without end', 'ff ff ff ff ff ff ff ff ff ff ff'],
  ['an integer cut off', 'ff'],
  ['a table larger than 4096', '3f e2 1f'],
  ['a table size after a field', '82 20'],
  ['Huffman padding of eight bits', '41 82 1f ff'],
  ['Huffman padding that is not ones', '41 81 18'],
  ['the end of string inside a string', '41 84 ff ff ff ff'],
];

test('broken blocks are refused', () => {
  for (const [what, block] of BROKEN) {
    assert.throws(() => decode(decoder(), bytes(block)), HpackError, what);
  }
});

test('a repeated block is the same list, until the table changes', () => {
  const from = decoder();
  const adds = bytes('8286 8441 0f77 7777 2e65 7861 6d70 6c65 2e63 6f6d');
  const repeats = bytes('8286 84be');
  from.decode(adds, 0, adds.length);
  const first = from.decode(repeats, 0, repeats.length);
  assert.equal(from.decode(repeats, 0, repeats.length), first);
  assert.equal(from.decode(bytes(`00${'8286 84be'}00`), 1, 5), first, 'found at any place');
  const other = bytes('4101 78');
  from.decode(other, 0, other.length);
  const later = from.decode(repeats, 0, repeats.length);
  assert.equal(later.get(':authority'), 'x', 'index 62 is another field now');
});

test('a list over the limit is too large, and the table still follows', () => {
  const from = decoder(100);
  const block = bytes('400a 6375 7374 6f6d 2d6b 6579 0c63 7573 746f 6d2d 7661 6c75 65 be be');
  assert.equal(from.decode(block, 0, block.length).problem, 'too-large');
  assert.deepEqual(decode(from, bytes('be')), ['custom-key', 'custom-value']);
});

const MALFORMED: [string, string[]][] = [
  ['upper case', ['Foo', 'x']],
  ['a control character in a value', ['foo', 'a\nb']],
  ['an empty name', ['', 'x']],
  ['a pseudo-header behind a field', ['foo', 'x', ':path', '/']],
  ['a pseudo-header twice', [':path', '/', ':path', '/']],
  ['an unknown pseudo-header', [':foo', 'x']],
  ['pseudo-headers of both kinds', [':path', '/', ':status', '200']],
];

test('lists that break the rules of HTTP/2 are marked', () => {
  for (const [what, fields] of MALFORMED) {
    const block = new HpackEncoder().encode({ fields, isShared: false });
    assert.equal(decoder().decode(block, 0, block.length).problem, 'malformed', what);
  }
  const fine = new HpackEncoder().encode({ fields: ['foo', 'caf\u00e9\t!'], isShared: false });
  assert.equal(decoder().decode(fine, 0, fine.length).problem, 'none');
});

test('shared headers shrink to indexes, and their block is kept', () => {
  const encoder = new HpackEncoder();
  const from = decoder();
  const shared: OutgoingHeaders = {
    fields: [':status', '200', 'content-type', 'application/grpc'],
    isShared: true,
  };
  const first = encoder.encode(shared).slice();
  const second = encoder.encode(shared).slice();
  assert.equal(second.length, 2);
  assert.equal(encoder.encode(shared), encoder.encode(shared), 'the same array again');
  assert.deepEqual(decode(from, first), shared.fields);
  assert.deepEqual(decode(from, second), shared.fields);
  const other: OutgoingHeaders = { fields: ['grpc-status', '0'], isShared: true };
  assert.deepEqual(decode(from, encoder.encode(other).slice()), other.fields);
  assert.deepEqual(decode(from, encoder.encode(shared)), shared.fields, 'the index has moved');
});

test('a peer with a smaller table is told of an empty one', () => {
  const encoder = new HpackEncoder();
  const from = decoder();
  const shared: OutgoingHeaders = { fields: ['grpc-status', '0'], isShared: true };
  decode(from, encoder.encode(shared).slice());
  encoder.setPeerTableBytes(100);
  const block = encoder.encode(shared).slice();
  assert.equal(block[0], 0x20);
  assert.deepEqual(decode(from, block), shared.fields);
  const again = encoder.encode(shared);
  assert.deepEqual(decode(from, again), shared.fields);
  assert.notEqual(again[0], 0x20);
});

test('what the encoder writes, the decoder reads', () => {
  const seed = 7_541;
  const random = createPrng(seed);
  const encoder = new HpackEncoder();
  const from = decoder();
  const word = (length: number) => {
    let text = '';
    for (let i = 0; i < length; i++) text += String.fromCharCode(32 + random.below(224));
    return text;
  };
  for (let round = 0; round < 500; round++) {
    const fields: string[] = [];
    for (let i = random.below(8); i >= 0; i--) {
      fields.push(
        `name-${random.below(20)}`,
        word(random.below(random.below(10) === 0 ? 2000 : 20)),
      );
    }
    const block = encoder.encode({ fields, isShared: random.below(2) === 0 });
    assert.deepEqual(decode(from, block.slice()), fields, `seed ${seed} round ${round}`);
  }
});

test('a remembered block is a copy, also of a Buffer that is used again', () => {
  const from = decoder();
  const socketBuffer = Buffer.from([0x82]);
  assert.deepEqual(decode(from, socketBuffer), [':method', 'GET']);
  socketBuffer[0] = 0x83;
  assert.deepEqual(decode(from, socketBuffer), [':method', 'POST']);
});

test('every byte has its Huffman code', () => {
  let all = '';
  for (let code = 0; code < 256; code++) all += String.fromCharCode(code);
  const encoded = new Uint8Array(huffmanLength(all));
  assert.equal(encodeHuffman(all, encoded, 0), encoded.length);
  const decoded = new Uint8Array(1024);
  const length = decodeHuffman(encoded, 0, encoded.length, decoded);
  assert.equal(latin1(decoded, 0, length), all);
  const known = new Uint8Array(12);
  encodeHuffman('www.example.com', known, 0);
  assert.deepEqual(known, bytes('f1e3 c2e5 f23a 6ba0 ab90 f4ff'));
  assert.deepEqual(fromLatin1('a').length, 1);
});
