// CRC-32C against published values, against its definition, and cut anywhere.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32c } from './crc32c.js';
import { execFileSync } from 'node:child_process';
import { createPrng } from '../host/prng.js';
import { createFold } from './crc32c-fold.js';

const ascii = (text: string) => new TextEncoder().encode(text);

/** One bit at a time: the definition. */
function slowCrc32c(bytes: Uint8Array): number {
  let crc = 0xffffffff;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0x82f63b78 : crc >>> 1;
  }
  return ~crc >>> 0;
}

test('crc32c gives the published check values (RFC 3720 B.4)', () => {
  const ascending = Uint8Array.from({ length: 32 }, (_, i) => i);
  const rows: [Uint8Array, number][] = [
    [new Uint8Array(0), 0],
    [ascii('123456789'), 0xe3069283],
    [new Uint8Array(32), 0x8a9136aa],
    [new Uint8Array(32).fill(0xff), 0x62a8ab43],
    [ascending, 0x46dd794e],
    [ascending.slice().reverse(), 0x113fdb5c],
  ];
  for (const [bytes, expected] of rows) assert.equal(crc32c(0, bytes), expected);
});

test('crc32c agrees with the definition at every length and start up to three blocks', () => {
  const bytes = Uint8Array.from({ length: 64 }, (_, i) => (i * 151 + 7) & 255);
  for (let start = 0; start < 17; start++) {
    for (let end = start; end <= bytes.length; end++) {
      assert.equal(crc32c(0, bytes, start, end), slowCrc32c(bytes.subarray(start, end)));
    }
  }
});

test('crc32c agrees with the definition where it reads words, wherever they lie', () => {
  const memory = Uint8Array.from({ length: 2100 }, (_, i) => (i * 197 + (i >> 8)) & 255).buffer;
  for (let offset = 0; offset < 5; offset++) {
    const bytes = new Uint8Array(memory, offset);
    for (let start = 0; start < 5; start++) {
      for (const length of [1023, 1024, 1025, 1031, 1039, 1040, 2047]) {
        const expected = slowCrc32c(bytes.subarray(start, start + length));
        assert.equal(crc32c(0, bytes, start, start + length), expected);
      }
    }
  }
});

test('crc32c goes on from any cut', () => {
  const bytes = Uint8Array.from({ length: 200 }, (_, i) => (i * 89 + 3) & 255);
  const whole = crc32c(0, bytes);
  for (let cut = 0; cut <= bytes.length; cut++) {
    assert.equal(crc32c(crc32c(0, bytes, 0, cut), bytes, cut, bytes.length), whole);
  }
});

test('long inputs give the same checksum with and without WebAssembly', () => {
  assert.notEqual(createFold(), undefined);
  const random = createPrng(1);
  const bytes = Uint8Array.from({ length: 100_000 }, () => random.below(256));
  const edges = [3072, 2 * 1672, 1672 + 24_576, 1672 + 2 * 24_576];
  const lengths = edges.flatMap((edge) => [-16, -1, 0, 1, 16].map((offset) => edge + offset));
  for (const length of [...lengths, ...edges.map(() => random.below(99_000))]) {
    const start = random.below(40);
    const chained = crc32c(crc32c(0, bytes, 0, start), bytes, start, start + length);
    assert.equal(chained, slowCrc32c(bytes.subarray(0, start + length)), `${length} from ${start}`);
  }
  const program = `const input = require('node:fs').readFileSync(0);
    delete globalThis.WebAssembly;
    import(process.argv[1]).then(({ crc32c }) => console.log(String(crc32c(0, input))));`;
  const args = ['-e', program, new URL('./crc32c.js', import.meta.url).href];
  assert.equal(Number(execFileSync(process.execPath, args, { input: bytes })), slowCrc32c(bytes));
});

test('the checksum of a view is right when it is the first one of a process', () => {
  const script = `
    const { crc32cOfView } = await import(${JSON.stringify(import.meta.resolve('./crc32c.js'))});
    const view = new DataView(new TextEncoder().encode('.123456789').buffer);
    console.log(crc32cOfView(0, view, 1, 10).toString(16));`;
  const output = execFileSync(process.execPath, ['--input-type=module', '-e', script]);
  assert.equal(output.toString(), 'e3069283\n');
});
