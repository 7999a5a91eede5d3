// Bytes of a database that etcd 3.7.3 wrote, against our codecs; and what a page must not be.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromLatin1 } from '../../base/bytes.js';
import { batchOf } from '../../../test/doubles/sorted-batch.js';
import { Opening } from './database.js';
import {
  compareKeys,
  DamagedFile,
  decodeFreelist,
  decodeMeta,
  encodeMetaPage,
  newFileImage,
  pageComplaint,
  readU64,
  viewOf,
  writePageHeader,
  writeU64,
} from './page.js';
import { RecordingFile } from '../../../test/doubles/recording-file.js';

function hex(text: string): Uint8Array {
  return Uint8Array.from(Buffer.from(text.replace(/\s/g, ''), 'hex'));
}

/** Page 1 of a fresh single-node etcd. */
const ETCD_META = hex(`
  0100000000000000 0400 0000 00000000
  edda0ced 02000000 00100000 00000000
  0300000000000000 0000000000000000
  ffffffffffffffff 0500000000000000 0700000000000000
  8223f0fbb7b2717b`);

test('a meta of etcd is read, and written the same', () => {
  const page = new Uint8Array(4096);
  page.set(ETCD_META);
  const meta = decodeMeta(viewOf(page), 0);
  const expected = {
    pageSizeBytes: 4096,
    rootPage: 3,
    freelistPage: undefined,
    pagesEnd: 5,
    txid: 7,
  };
  assert.deepEqual(meta, expected);
  assert.deepEqual(encodeMetaPage(expected), page);
});

test('a meta with any byte changed is none', () => {
  const expected = (at: number): string =>
    at < 20 ? 'invalid database' : at < 24 ? 'version mismatch' : 'checksum error';
  for (let at = 16; at < 80; at++) {
    const page = new Uint8Array(4096);
    page.set(ETCD_META);
    page[at] = (page[at] as number) ^ 1;
    assert.equal(decodeMeta(viewOf(page), 0), expected(at), `byte ${at}`);
  }
});

test('a root leaf with inline buckets has etcd’s bytes', () => {
  const file = RecordingFile.of(newFileImage(4096));
  const opening = new Opening(
    {
      file,
      timers: { endOfTurn: () => undefined },
      clock: { monotonicUs: () => 0 },
      cacheBytes: 16 * 4096,
      unsafeNoSync: false,
    },
    new Map(),
  );
  while (!opening.advance(() => false)) continue;
  const database = opening.finish();
  const names = 'alarm auth authRoles authUsers cluster key lease members members_removed meta';
  const batches = names.split(' ').map((name) => {
    const value = hex('0000000000000001');
    const pairs = name === 'auth' ? [{ key: fromLatin1('authRevision'), value }] : [];
    return batchOf(fromLatin1(name), pairs, 0.5);
  });
  database.commit(batches, () => undefined);
  file.pump();
  const root = file.contents().subarray(database.root().page * 4096);
  const expected: readonly (readonly [number, string])[] = [
    [8, '0200 0a00 00000000'],
    [16, '01000000 a0000000 05000000 20000000'],
    [32, '01000000 b5000000 04000000 44000000'],
    [0xb0, '616c61726d 0000000000000000 0000000000000000 0000000000000000 0200 0000 00000000'],
    [0xd5, '61757468 0000000000000000 0000000000000000 0000000000000000 0200 0100 00000000'],
    [0xf9, '00000000 10000000 0c000000 08000000'],
    [0x109, `${Buffer.from('authRevision').toString('hex')} 0000000000000001`],
  ];
  for (const [at, text] of expected) {
    const bytes = hex(text);
    assert.deepEqual(root.slice(at, at + bytes.length), bytes, `at 0x${at.toString(16)}`);
  }
});

test('both forms of a stored freelist are read; an impossible count is not', () => {
  const page = new Uint8Array(4096);
  const view = viewOf(page);
  writePageHeader(view, 0, { id: 9, flags: 0x10, count: 3, overflow: 0 });
  for (const [i, id] of [4, 7, 8].entries()) writeU64(view, 16 + i * 8, id);
  assert.deepEqual(decodeFreelist(page, 9), [4, 7, 8]);
  writePageHeader(view, 0, { id: 9, flags: 0x10, count: 0xffff, overflow: 0 });
  writeU64(view, 16, 2);
  assert.deepEqual(decodeFreelist(page, 9), [7, 8]);
  writeU64(view, 16, 511);
  assert.throws(() => decodeFreelist(page, 9), DamagedFile);
  assert.throws(() => decodeFreelist(page, 8), DamagedFile);
});

test('numbers beyond 32 bits keep their value', () => {
  const bytes = new Uint8Array(8);
  for (const value of [0, 1, 2 ** 31, 2 ** 32, 2 ** 40 + 5, Number.MAX_SAFE_INTEGER]) {
    writeU64(viewOf(bytes), 0, value);
    assert.equal(readU64(viewOf(bytes), 0), value);
    assert.equal(viewOf(bytes).getBigUint64(0, true), BigInt(value));
  }
});

test('keys compare as unsigned bytes, the shorter first', () => {
  const rows = [
    ['', 'a', -1],
    ['a', 'a', 0],
    ['a', 'b', -1],
    ['\x7f', '\x80', -1],
    ['ab', 'a', 1],
    ['a\x00', 'a', 1],
  ] as const;
  for (const [a, b, sign] of rows) {
    const left = fromLatin1(a);
    const right = fromLatin1(b);
    const order = compareKeys(left, 0, left.length, right, 0, right.length);
    assert.equal(Math.sign(order), sign, `${a} ${b}`);
  }
});

test('a page that is not what it should be is named', () => {
  const complaint = (change: (view: DataView) => void): string => {
    const page = new Uint8Array(4096);
    const view = viewOf(page);
    writePageHeader(view, 0, { id: 5, flags: 1, count: 1, overflow: 0 });
    view.setUint32(16, 16, true);
    view.setUint32(20, 4, true);
    view.setUint32(24, 6, true);
    change(view);
    const place = { view, base: 0, sizeBytes: 4096, id: 5, pagesEnd: 9 };
    return pageComplaint(place) ?? 'sound';
  };
  assert.equal(
    complaint(() => undefined),
    'sound',
  );
  assert.match(
    complaint((view) => view.setUint32(0, 6, true)),
    /identifies itself as 6/,
  );
  assert.match(
    complaint((view) => view.setUint16(8, 0x20, true)),
    /invalid type: 0x20/,
  );
  assert.match(
    complaint((view) => view.setUint16(10, 0, true)),
    /without children/,
  );
  assert.match(
    complaint((view) => view.setUint16(10, 300, true)),
    /do not fit/,
  );
  assert.match(
    complaint((view) => view.setUint32(16, 4090, true)),
    /element 0 does not follow the previous element/,
  );
  assert.match(
    complaint((view) => view.setUint32(20, 5000, true)),
    /past the end of the page/,
  );
  assert.match(
    complaint((view) => view.setUint8(36, 0x61)),
    /unexpected data after the last element/,
  );
  assert.match(
    complaint((view) => view.setUint32(24, 9, true)),
    /out of bounds: 9/,
  );
  assert.match(
    complaint((view) => view.setUint32(28, 1, true)),
    /out of bounds/,
  );
  assert.match(
    complaint((view) => view.setUint32(24, 1, true)),
    /out of bounds/,
  );
});
