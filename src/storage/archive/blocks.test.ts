// Compressed objects: they read back, and damaged ones fail before they have expanded far.

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { brotliCompressSync, constants } from 'node:zlib';
import { blockingBrotli, brotliOn } from '../../host/node/backup/brotli.js';
import { nodeCipher as cipher } from '../../host/node/backup/node-backups.js';
import { createNodeCrypto } from '../../host/node/node-crypto.js';
import { BackupError } from '../../host/object-store.js';
import { BlockWriter } from './blocks.js';
import { Envelope } from './envelope.js';
import { compressedName } from './names.js';
import { checkObject, readObject } from './object-reading.js';

const MIB = 1_048_576;
const crypto = createNodeCrypto();
const brotli = blockingBrotli((run) => run());
const broken = brotliOn((_call, done) => done({ message: 'no thread' }));
const noise = (outputLength) => createHash('shake128', { outputLength }).digest();
const zeros = (sizeBytes) =>
  brotliCompressSync(Buffer.alloc(sizeBytes), { params: { [constants.BROTLI_PARAM_QUALITY]: 2 } });

function block(bytes, length = bytes.length) {
  const head = Buffer.alloc(4);
  head.writeUint32BE(length);
  return Buffer.concat([head, bytes]);
}

/** Through one reused buffer, as the upload of a base does. */
function write(name, payload, pieceBytes, key) {
  const [writer, envelope] = [new BlockWriter(brotli), new Envelope({ crypto, cipher, key }, name)];
  const [piece, chunks] = [Buffer.alloc(pieceBytes), []];
  for (let at = 0; at < payload.length; at += pieceBytes) {
    const isLast = at + pieceBytes >= payload.length;
    writer.push(piece.subarray(0, payload.copy(piece, 0, at)), isLast, (bytes) => {
      if (bytes.length > 0) chunks.push(...envelope.seal(bytes, isLast));
    });
  }
  return Buffer.concat(chunks);
}

function read(name, stored, { keys = [], compressor = brotli, refusal } = {}) {
  const store = { read: (_name, at, length, done) => done(stored.subarray(at, at + length)) };
  const source = { store, keyring: { crypto, cipher, compressor, keys } };
  const [parts, results] = [[], []];
  const take = (part, next) => {
    parts.push(part);
    next(refusal);
  };
  readObject(source, { name, sizeBytes: stored.length }, take, (result) => results.push(result));
  assert.equal(results.length, 1);
  return { parts, problem: results[0].message, kind: results[0].kind };
}

for (const [title, payload, storedBytesMax] of [
  ['one byte', Buffer.of(1), 53],
  ['whole blocks of text', Buffer.alloc(2 * MIB, 'text'), 2000],
  ['noise that fills one frame', noise(MIB - 4), MIB + 48],
  [
    'noise between text',
    Buffer.concat([Buffer.alloc(MIB), noise(MIB), Buffer.alloc(99)]),
    MIB + 999,
  ],
]) {
  test(`${title}: the payload reads back`, () => {
    const name = compressedName('a.seg', payload.length);
    for (const [pieceBytes, ...keys] of [[MIB], [3 * MIB, noise(32)]]) {
      const stored = write(name, payload, pieceBytes, keys[0]);
      assert.ok(stored.length <= storedBytesMax, `${stored.length} bytes`);
      const { parts, problem } = read(name, stored, { keys });
      assert.equal(problem, undefined);
      assert.ok(Buffer.concat(parts).equals(payload));
    }
  });
}

const FULL = block(zeros(MIB));
for (const [title, name, blocks, partsCount] of [
  ['a block that expands too far', `a.${9 * MIB}.seg.br`, [block(zeros(9 * MIB))], 0],
  ['a block that expands too little', 'a.100.seg.br', [block(zeros(99))], 0],
  ['a cut Brotli stream', 'a.100.seg.br', [block(zeros(100).subarray(0, -2))], 0],
  ['an invalid Brotli stream', 'a.100.seg.br', [block(Buffer.alloc(9, 255))], 0],
  ['a block that is longer than its data', 'a.1.seg.br', [block(zeros(1))], 0],
  ['a length of 4 GiB', 'a.100.seg.br', [block(zeros(100), 2 ** 32 - 1)], 0],
  ['a missing block', `a.${2 * MIB}.seg.br`, [FULL], 1],
  ['more blocks than the name says', `a.${MIB}.seg.br`, Array(999).fill(FULL), 1],
  ['an empty block at the end', `a.${MIB}.seg.br`, [FULL, Buffer.alloc(4)], 1],
  ['a byte at the end', `a.${MIB}.seg.br`, [FULL, Buffer.of(0)], 1],
  ['a segment above the limit', `a.${33 * MIB}.seg.br`, Array(33).fill(FULL), 0],
  ['a cut segment at the limit', `a.${32 * MIB}.seg.br`, [FULL], 1],
  ['a cut base above that limit', `a.${33 * MIB}.db.br`, [FULL], 1],
  ['a base with a wrong SHA-256', `a.${MIB}.db.br`, [FULL], 1],
]) {
  test(`${title} is damage, also in an intact envelope`, () => {
    const sealed = new Envelope({ crypto, cipher }, name).seal(Buffer.concat(blocks), true);
    const { parts, problem } = read(name, Buffer.concat(sealed));
    assert.deepEqual([parts.length, problem], [partsCount, `${name} is truncated or altered`]);
  });
}

test('a failure of the compressor or the receiver ends the work, and is not damage', () => {
  const payload = Buffer.alloc(2 * MIB);
  const name = compressedName('a.seg', payload.length);
  const stored = write(name, payload, MIB);
  assert.equal(read(name, stored, { compressor: broken }).kind, 'other');
  const { parts, problem } = read(name, stored, { refusal: new BackupError('disk full') });
  assert.deepEqual([parts.length, problem], [1, 'disk full']);
  const messages = [];
  new BlockWriter(broken).push(payload, true, ({ message }) => messages.push(message));
  assert.deepEqual(messages, ['cannot compress for --backup-compress: no thread']);
});

test('a check expands a base for its SHA-256, and a segment not at all', () => {
  const check = (name, compressor, cutBytes = 0) => {
    const stored = write(name, Buffer.alloc(100), MIB);
    const store = { read: (_name, at, length, done) => done(stored.subarray(at, at + length)) };
    const source = { store, keyring: { crypto, cipher, compressor, keys: [] } };
    const kinds = [];
    checkObject(source, { name, sizeBytes: stored.length - cutBytes }, (error) =>
      kinds.push(error?.kind ?? 'intact'),
    );
    return kinds.join();
  };
  assert.equal(check('a.100.seg.br', broken), 'intact');
  assert.equal(check('a.100.seg.br', broken, 1), 'damaged');
  assert.equal(check('a.100.db.br', broken), 'other');
  assert.equal(check('a.100.db.br', brotli), 'damaged');
});

test('a block that keeps its length stays uncompressed, and each full frame leaves at once', () => {
  const [inputs, outputs] = [[], []];
  const compress = ({ length }, done) => {
    inputs.push(length);
    done(new Uint8Array(length));
  };
  const writer = new BlockWriter({ compress });
  writer.push(Buffer.alloc(MIB, 7), false, (bytes) => outputs.push(bytes.length));
  writer.push(Buffer.of(9), true, (bytes) => outputs.push([...bytes]));
  assert.deepEqual(inputs, [MIB, 1]);
  assert.deepEqual(outputs, [MIB, [7, 7, 7, 7, 0, 0, 0, 1, 9]]);
});
