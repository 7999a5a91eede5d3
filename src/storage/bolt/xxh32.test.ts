// Pages that are hashed side by side get the checksums of the scalar function.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { createPrng } from '../../host/prng.js';
import { compileKernel, firstMismatch, pageChecksum, storeChecksums } from './xxh32.js';

const random = createPrng(1);
const bytes = Uint8Array.from({ length: 15 * 4096 }, () => random.below(256));
const view = new DataView(bytes.buffer, 3);

test('every length, offset and page size gives the scalar checksums, and only for those pages', () => {
  assert.notEqual(compileKernel(), undefined);
  for (const sizeBytes of [512, 4096])
    for (let count = 0; count <= 14; count++) {
      const [at, first] = [random.below(100), random.below(1 << 20)];
      const sums = new Uint32Array(first + 20);
      storeChecksums({ view, at, sizeBytes, first, count }, sums);
      const expected = Array.from({ length: 20 }, (_, i) =>
        i < count ? pageChecksum(view, at + i * sizeBytes, sizeBytes, first + i) : 0,
      );
      assert.deepEqual([...sums.subarray(first)], expected);
    }
});

test('a flipped bit names its page', () => {
  const run = { view, at: 0, sizeBytes: 4096, first: 7, count: 13 };
  const sums = new Uint32Array(20);
  storeChecksums(run, sums);
  assert.equal(firstMismatch(run, sums), undefined);
  for (let i = 0; i < run.count; i++)
    for (const inPage of [0, random.below(4096), 4095]) {
      bytes[3 + i * 4096 + inPage] ^= 128;
      assert.equal(firstMismatch(run, sums), 7 + i);
      bytes[3 + i * 4096 + inPage] ^= 128;
    }
});

test('the checksums are the same without WebAssembly', () => {
  const program = `delete globalThis.WebAssembly;
    import(process.argv[1]).then(({ storeChecksums }) => {
      const [view, sums] = [new DataView(new ArrayBuffer(3 * 4096)), new Uint32Array(3)];
      storeChecksums({ view, at: 0, sizeBytes: 4096, first: 0, count: 3 }, sums);
      console.log(sums.join());
    });`;
  const args = ['-e', program, new URL('./xxh32.js', import.meta.url).href];
  const zeros = new DataView(new ArrayBuffer(4096));
  const expected = [0, 1, 2].map((page) => pageChecksum(zeros, 0, 4096, page));
  assert.equal(`${execFileSync(process.execPath, args)}`, `${expected}\n`);
});
