// ns per operation of the codec on the messages of the hot path.
//
//   npm run bench -- micro/protobuf [name…]
//
// Each case runs in batches until half a second is used; the fastest batch counts, because what
// disturbs a batch only ever makes it slower.

import { Arena } from '../../src/base/arena.js';
import { fromLatin1 } from '../../src/base/bytes.js';
import * as etcdserverpb from '../../src/wire/gen/etcdserverpb.js';
import * as mvccpb from '../../src/wire/gen/mvccpb.js';
import * as raftpb from '../../src/wire/gen/raftpb.js';
import * as walpb from '../../src/wire/gen/walpb.js';
import {
  RequestKind,
  requestReader,
  unwrapInternalRaftRequest,
  wrapInternalRaftRequest,
} from '../../src/wire/internal-raft-request.js';
import { Reader, Writer } from '../../src/wire/protobuf.js';

const BATCH_MS = 20;
const CASE_MS = 500;

/** What the cases compute, so that none is optimized away. */
let sink = 0;

const key = '/registry/pods/default/web-0123456789';
const value = new Uint8Array(256).fill(7);
const put = etcdserverpb.newPutRequest({ key, value });
const putBytes = etcdserverpb.encodePutRequest(put);
const header = { idHigh: 0x1234_5678, idLow: 77, username: '', authRevision: 0 };
const entryData = wrapInternalRaftRequest(header, RequestKind.put, putBytes);
const kv = mvccpb.newKeyValue({
  key,
  createRevision: 123456,
  modRevision: 234567,
  version: 3,
  value,
});
const kvBytes = mvccpb.encodeKeyValue(kv);
const leased = { ...kv, lease: 0x1234_5678_9abc_def0n };
const leasedBytes = mvccpb.encodeKeyValue(leased);
const responseHeader = etcdserverpb.newResponseHeader({
  clusterId: 0xcdf8_18e7_1342_b612n,
  memberId: 0x8e9e_05c5_2164_694dn,
  revision: 234567,
  raftTerm: 2,
});
const rangeResponse = etcdserverpb.newRangeResponse({
  header: responseHeader,
  kvs: Array.from({ length: 100 }, () => ({ ...kv })),
  count: 100,
});
const rangeBytes = etcdserverpb.encodeRangeResponse(rangeResponse);
const putResponse = etcdserverpb.newPutResponse({ header: responseHeader });
const entry = raftpb.newEntry({ term: 2, index: 1234567, data: entryData });
const app = raftpb.newMessage({
  type: raftpb.MessageType.app,
  to: 0x8e9e_05c5_2164_694dn,
  from: 0x1234_5678_9abc_def0n,
  term: 2,
  logTerm: 2,
  index: 1234566,
  entries: Array.from({ length: 20 }, () => entry),
  commit: 1234500,
});
const appBytes = raftpb.encodeMessage(app);
const record = walpb.newRecord({ type: 2, crc: 0xdeadbeef, data: raftpb.encodeEntry(entry) });
const recordBytes = walpb.encodeRecord(record);
const eventBytes = mvccpb.encodeEvent(mvccpb.newEvent({ kv }));
const numbers = new Writer(new Uint8Array(4000), 4000);
for (let i = 0; i < 1000; i++) numbers.varint(i * 211);
const numberBytes = numbers.bytes.subarray(numbers.at);
const arena = new Arena();
const scratch = new Writer(new Uint8Array(65536), 0);
const range = etcdserverpb.encodeRangeRequest(etcdserverpb.newRangeRequest({ key }));
const keyBytes = fromLatin1(key);

/** Name, operations in one call, call. */
const CASES: readonly (readonly [string, number, () => number])[] = [
  ['varint: read a u64 counter', 1000, readNumbers],
  ['PutRequest: decode', 1, () => etcdserverpb.decodePutRequest(putBytes).value.length],
  ['PutRequest: encode', 1, () => etcdserverpb.encodePutRequest(put).length],
  ['RangeRequest: decode', 1, () => etcdserverpb.decodeRangeRequest(range).limit],
  ['PutResponse: encode', 1, () => etcdserverpb.encodePutResponse(putResponse).length],
  ['entry data: wrap a put', 1, () => wrapInternalRaftRequest(header, 4, putBytes).length],
  ['entry data: wrap a put in an arena', 1, wrapInArena],
  ['entry data: unwrap a put', 1, () => unwrapInternalRaftRequest(entryData).kind],
  ['entry data: unwrap and decode a put', 1, applyPut],
  ['InternalRaftRequest: decode', 1, decodeInternal],
  ['KeyValue: encode', 1, () => mvccpb.encodeKeyValue(kv).length],
  ['KeyValue: encode into an arena', 1, () => mvccpb.encodeKeyValue(kv, arena).length],
  ['KeyValue: write in place', 1, writeKeyValue],
  ['KeyValue: decode', 1, () => mvccpb.decodeKeyValue(kvBytes).version],
  ['KeyValue with lease: encode', 1, () => mvccpb.encodeKeyValue(leased).length],
  ['KeyValue with lease: decode', 1, () => mvccpb.decodeKeyValue(leasedBytes).version],
  ['Event: decode', 1, () => mvccpb.decodeEvent(eventBytes).type],
  ['RangeResponse of 100: encode, per key', 100, encodeRange],
  ['RangeResponse of 100: decode, per key', 100, decodeRange],
  ['Entry: encode', 1, () => raftpb.encodeEntry(entry).length],
  ['MsgApp of 20: encode, per entry', 20, () => raftpb.encodeMessage(app).length],
  ['MsgApp of 20: decode, per entry', 20, () => raftpb.decodeMessage(appBytes).entries.length],
  ['WAL record: encode', 1, () => walpb.encodeRecord(record).length],
  ['WAL record: decode', 1, () => walpb.decodeRecord(recordBytes).crc],
  ['key: read 37 bytes as latin1', 1, readKey],
];

function readNumbers(): number {
  const reader = new Reader(numberBytes);
  let sum = 0;
  while (reader.at < reader.end) sum += reader.counter();
  return sum;
}

function wrapInArena(): number {
  return wrapInternalRaftRequest(header, RequestKind.put, putBytes, arena).length;
}

function applyPut(): number {
  const request = etcdserverpb.newPutRequest();
  etcdserverpb.mergePutRequest(request, requestReader(unwrapInternalRaftRequest(entryData)));
  return request.value.length;
}

function decodeInternal(): number {
  return etcdserverpb.decodeInternalRaftRequest(entryData).put?.value.length ?? 0;
}

function writeKeyValue(): number {
  scratch.at = 0;
  mvccpb.writeKeyValue(kv, scratch);
  return scratch.at;
}

function encodeRange(): number {
  return etcdserverpb.encodeRangeResponse(rangeResponse).length;
}

function decodeRange(): number {
  return etcdserverpb.decodeRangeResponse(rangeBytes).kvs.length;
}

const lengthAndKey = new Uint8Array(1 + keyBytes.length);
lengthAndKey[0] = keyBytes.length;
lengthAndKey.set(keyBytes, 1);

function readKey(): number {
  return new Reader(lengthAndKey).key().length;
}

/** Fastest time of one operation, in ns. */
function measure(run: () => number, operations: number): number {
  let calls = 1;
  let fastestNs = Infinity;
  const endMs = performance.now() + CASE_MS;
  while (performance.now() < endMs) {
    const startMs = performance.now();
    for (let i = 0; i < calls; i++) sink += run();
    const tookMs = performance.now() - startMs;
    if (tookMs < BATCH_MS / 2) {
      calls *= 2;
      continue;
    }
    fastestNs = Math.min(fastestNs, (tookMs * 1e6) / (calls * operations));
  }
  return fastestNs;
}

const wanted = process.argv.slice(2);
for (const [name, operations, run] of CASES) {
  if (wanted.length > 0 && !wanted.some((word) => name.includes(word))) continue;
  console.log(`${name.padEnd(44)} ${measure(run, operations).toFixed(1).padStart(9)} ns`);
}
if (sink === 0) console.log('nothing was computed');
