// Records of the log against the bytes that etcd 3.7.3 was seen to write, and against the
// generated codec.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeMetadata } from '../../wire/gen/etcdserverpb.js';
import { encodeEntry, newConfState, newEntry } from '../../wire/gen/raftpb.js';
import { encodeRecord } from '../../wire/gen/walpb.js';
import { crc32c } from '../../base/crc32c.js';
import {
  framePadBytes,
  frameRecordBytes,
  newParsedRecord,
  parseEntry,
  parseRecord,
  RecordEncoder,
  RecordType,
} from './wal-record.js';

const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex');
const fromHex = (text: string) => new Uint8Array(Buffer.from(text.replace(/\s/g, ''), 'hex'));
const ascii = (text: string) => new TextEncoder().encode(text);

/** The first records of a fresh single member of etcd 3.7.3 (name n1, peer port 21401). */
const NODE_ID = 11659985181011095820n;
const MEMBER_JSON = '{"id":11659985181011095820,"peerURLs":["http://127.0.0.1:21401"],"name":"n1"}';
const GOLDEN = fromHex(`
  0400000000000084 08041000 00000000
  1f00000000000081 0801 10e4bda9c402 1a15 088ce2f083ebd7a5e8a101 10bbedcbe2b58ac9a33b 00
  0e00000000000082 0805 10bf80da8906 1a04 08001000 0000
  6e00000000000082 0802 10c3a6efda06 1a64 0801 1001 1801 225c
    1000 188ce2f083ebd7a5e8a101 224d
    ${hex(ascii(MEMBER_JSON))} 0000
  1000000000000000 0803 10a4e98d8203 1a06 080110001801
  1900000000000087 0803 1099e1baef09 1a0f 0802108ce2f083ebd7a5e8a1011801 00000000000000
  0e00000000000082 0802 1089ae99ac08 1a04 10021802 0000`);

test('the encoder writes the log of a fresh member byte for byte as etcd does', () => {
  const encoder = new RecordEncoder({ crc: 0, capacityBytes: 64 });
  encoder.crcHead();
  encoder.metadata(encodeMetadata({ nodeId: NODE_ID, clusterId: 0x3b4724535c52f6bbn }));
  encoder.snapshot({ index: 0, term: 0, confState: undefined });
  const change = GOLDEN.slice(200 - 2 - 92, 200 - 2);
  encoder.entry({ type: 1, term: 1, index: 1, data: change });
  encoder.state({ term: 1, vote: 0n, commit: 1 });
  encoder.state({ term: 2, vote: NODE_ID, commit: 1 });
  encoder.entry(newEntry({ term: 2, index: 2 }));
  assert.equal(hex(encoder.bytes.subarray(0, encoder.end)), hex(GOLDEN));
});

test('an own snapshot record carries its ConfState with an explicit auto_leave', () => {
  const encoder = new RecordEncoder({ crc: 0, capacityBytes: 64 });
  encoder.snapshot({
    index: 5,
    term: 2,
    confState: newConfState({ voters: [NODE_ID], presence: 1 }),
  });
  const record = hex(encoder.bytes.subarray(0, encoder.end));
  assert.match(record, /1a13080510021a0d088ce2f083ebd7a5e8a1012800/);
});

test('the array of a usual large put is used again, that of a huge one is given back', () => {
  const encoder = new RecordEncoder({ crc: 0, capacityBytes: 64 });
  const entryOf = (sizeBytes: number) => newEntry({ index: 1, data: new Uint8Array(sizeBytes) });
  encoder.entry(entryOf(1_500_000));
  const large = encoder.bytes;
  encoder.state({ term: 1, vote: 0n, commit: 1 });
  encoder.padToSector(0, 8);
  assert.equal(encoder.bytes, large, 'what follows an entry has room');
  encoder.clear();
  assert.equal(encoder.bytes, large);
  encoder.entry(entryOf(3_000_000));
  encoder.clear();
  assert.equal(encoder.bytes.length, 64);
});

test('entries of every shape are encoded as walpb.Record and raftpb.Entry say', () => {
  const sizes = [undefined, 0, 1, 7, 8, 100, 120, 127, 128, 300, 16_383, 16_384, 70_000];
  const positions = [1, 127, 128, 300, 2 ** 28, 2 ** 32 + 5, 2 ** 53 - 1];
  let crc = 0;
  const encoder = new RecordEncoder({ crc: 0, capacityBytes: 16 });
  for (const size of sizes) {
    for (const [k, index] of positions.entries()) {
      const data = size === undefined ? undefined : new Uint8Array(size).fill(k + 1);
      const term = positions[positions.length - 1 - k];
      const entry = { type: k % 3 === 0 ? undefined : k % 3, term, index, data };
      const start = encoder.end;
      encoder.entry(entry);
      const encoded = encodeEntry(entry);
      crc = crc32c(crc, encoded);
      const record = encodeRecord({ type: RecordType.entry, crc, data: encoded });
      const frame = encoder.bytes.subarray(start, encoder.end);
      assert.equal(hex(frame.subarray(8, 8 + record.length)), hex(record));
      assert.equal(frameRecordBytes(frame, 0), record.length);
      assert.equal(framePadBytes(frame, 0), (8 - (record.length % 8)) % 8);
      assert.equal(frame.length % 8, 0);
      const parsed = newParsedRecord();
      assert.ok(parseRecord(frame, 8, 8 + record.length, parsed));
      assert.deepEqual(parseEntry(frame, parsed.dataStart, parsed.dataEnd), entry);
    }
  }
  assert.equal(encoder.crc, crc);
});

test('a checksum of every varint length is written', () => {
  // About one in 16 checksums takes fewer than five bytes.
  const lengths = new Set<number>();
  for (let seed = 1; seed < 3000; seed++) {
    const encoder = new RecordEncoder({ crc: seed, capacityBytes: 64 });
    encoder.entry(newEntry({ term: 1, index: 1, data: ascii('x') }));
    const encoded = encodeEntry(newEntry({ term: 1, index: 1, data: ascii('x') }));
    const record = encodeRecord({ type: 2, crc: crc32c(seed, encoded), data: encoded });
    assert.equal(hex(encoder.bytes.subarray(8, 8 + record.length)), hex(record));
    lengths.add(record.length);
  }
  assert.ok(lengths.size >= 2, `only ${lengths.size} lengths were met`);
});

test('padding ends with a sector and leaves at least the bytes asked for', () => {
  for (const position of [0, 8, 504, 512, 1000]) {
    const encoder = new RecordEncoder({ crc: 0, capacityBytes: 64 });
    encoder.bytes.fill(0xff);
    encoder.entry(newEntry({ term: 1, index: 1 }));
    const padded = encoder.padToSector(position, 8);
    assert.equal((position + padded) % 512, 0);
    assert.ok(padded >= encoder.end + 8 && padded < encoder.end + 8 + 512);
    assert.ok(encoder.bytes.subarray(encoder.end, padded).every((byte) => byte === 0));
  }
});

test('records in other layouts that protobuf allows are read', () => {
  const rows: [string, string, Partial<ReturnType<typeof newParsedRecord>> | undefined][] = [
    ['usual', '0802 1005 1a01ff', { type: 2, crc: 5, dataStart: 6, dataEnd: 7 }],
    ['no data', '0804 1005', { type: 4, crc: 5, dataStart: 0, dataEnd: 0 }],
    ['other order', '1a01ff 1005 0802', { type: 2, crc: 5, dataStart: 2, dataEnd: 3 }],
    ['unknown field', '0802 1005 1a01ff 2001', { type: 2, crc: 5, dataStart: 6, dataEnd: 7 }],
    ['long type', '088200 1005 1a01ff', { type: 2, crc: 5, dataStart: 7, dataEnd: 8 }],
    ['five byte crc', '0802 10ffffffff0f 1a00', { crc: 0xffffffff, dataStart: 10, dataEnd: 10 }],
    ['cut data', '0802 1005 1a02ff', undefined],
    ['cut crc', '0802 1085', undefined],
    ['junk', 'ff', undefined],
  ];
  for (const [name, text, expected] of rows) {
    const bytes = fromHex(text);
    const record = newParsedRecord();
    const good = parseRecord(bytes, 0, bytes.length, record);
    assert.equal(good, expected !== undefined, name);
    if (expected !== undefined) assert.deepEqual({ ...record, ...expected }, record, name);
  }
});

test('the padding of a record is zero, also where the buffer held other records', () => {
  const encoder = new RecordEncoder({ crc: 0, capacityBytes: 256 });
  encoder.metadata(new Uint8Array(100).fill(0xff));
  encoder.clear();
  encoder.metadata(Uint8Array.of(1, 2, 3, 4, 5, 6, 7));
  const padBytes = framePadBytes(encoder.bytes, 0);
  assert.ok(padBytes > 0);
  assert.equal(
    hex(encoder.bytes.subarray(encoder.end - padBytes, encoder.end + 1)),
    `${'00'.repeat(padBytes)}ff`,
  );
});
