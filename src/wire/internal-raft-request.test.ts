// The envelope against golden bytes, and against the generated codec.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { takeWithRoom } from './envelope-room.js';
import * as etcdserverpb from './gen/etcdserverpb.js';
import {
  RequestKind,
  unwrapInternalRaftRequest,
  wrapInternalRaftRequest,
} from './internal-raft-request.js';
import { ProtobufError, Reader } from './protobuf.js';
import { uint64Of } from './varint.js';

const bytesOf = (hex: string): Uint8Array => Uint8Array.from(Buffer.from(hex, 'hex'));
const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const asciiHex = (text: string): string => Buffer.from(text).toString('hex');

const NOBODY = { idHigh: 0, idLow: 0, username: '', authRevision: 0 };

test('a put, as the leader of 3.7.3 logs it: field 4 first, then the header', () => {
  const put = bytesOf('0a026b3112027631');
  const data = wrapInternalRaftRequest({ ...NOBODY, idHigh: 1, idLow: 2 }, RequestKind.put, put);
  assert.equal(hexOf(data), '22080a026b3112027631' + 'a20606' + '088280808010');
});

test('member attributes, as 3.7.3 logs them: the header first, then field 1301', () => {
  const attributes = `088ce2f083ebd7a5e8a101121c0a026e311216${asciiHex('http://127.0.0.1:21400')}`;
  const header = { ...NOBODY, idHigh: 0x310ca1fc, idLow: 0xaf0de441 };
  const kind = RequestKind.clusterMemberAttrSet;
  const data = wrapInternalRaftRequest(header, kind, bytesOf(attributes));
  const id = hexOf(data).slice(6, 8 + 18);
  assert.equal(hexOf(data), `a2060a08${id.slice(2)}aa5129${attributes}`);
  const decoded = etcdserverpb.decodeInternalRaftRequest(data);
  assert.equal(decoded.header?.id, uint64Of(header.idHigh, header.idLow));
  assert.equal(decoded.clusterMemberAttrSet?.memberId, 11659985181011095820n);
});

test('a request with room around it is wrapped where it lies, once', () => {
  const put = takeWithRoom(70_000).fill(0x61);
  const header = { ...NOBODY, idHigh: 0xffff_ffff, idLow: 5 };
  const copied = wrapInternalRaftRequest(header, RequestKind.put, put.slice());
  const first = wrapInternalRaftRequest(header, RequestKind.put, put);
  const second = wrapInternalRaftRequest({ ...header, idLow: 6 }, RequestKind.put, put);
  assert.equal(first.buffer, put.buffer);
  assert.notEqual(second.buffer, put.buffer);
  assert.deepEqual(first, copied);
  assert.equal(unwrapInternalRaftRequest(second).idLow, 6);
});

test('room that a long name or a late field does not fit into stays unused', () => {
  const request = takeWithRoom(70_000);
  const named = { ...NOBODY, username: 'n'.repeat(100) };
  for (const [header, kind] of [
    [named, RequestKind.put],
    [NOBODY, RequestKind.authEnable],
  ] as const) {
    const expected = wrapInternalRaftRequest(header, kind, new Uint8Array(70_000));
    assert.deepEqual(wrapInternalRaftRequest(header, kind, request), expected);
  }
});

test('every kind: wrapping equals encoding the whole, unwrapping finds the parts', () => {
  const headers = [
    NOBODY,
    { idHigh: 0xffff_ffff, idLow: 0xffff_ffff, username: 'é'.repeat(70), authRevision: 2 ** 40 },
    { idHigh: 0, idLow: 127, username: '', authRevision: 0 },
  ];
  for (const [name, kind] of Object.entries(RequestKind)) {
    for (const header of headers) {
      const whole = etcdserverpb.newInternalRaftRequest({
        header: etcdserverpb.newRequestHeader({
          id: uint64Of(header.idHigh, header.idLow),
          username: header.username,
          authRevision: header.authRevision,
        }),
        // All requests are empty messages here: each is valid as every kind.
        [name]: {},
      });
      const field = etcdserverpb.InternalRaftRequestDescription.fields.find(
        (each) => each.number === kind,
      );
      assert.equal(field?.property, name);
      (whole as unknown as Record<string, unknown>)[name] = field?.message?.().create();
      const data = wrapInternalRaftRequest(header, kind, new Uint8Array(0));
      assert.equal(hexOf(data), hexOf(etcdserverpb.encodeInternalRaftRequest(whole)), name);
      const { idHigh, idLow, username, authRevision, ...found } = unwrapInternalRaftRequest(data);
      assert.deepEqual({ idHigh, idLow, username, authRevision }, header);
      assert.equal(found.kind, kind);
      assert.equal(found.end - found.start, 0);
    }
  }
});

test('the request is read in place', () => {
  const put = etcdserverpb.newPutRequest({ key: 'k', value: bytesOf('00ff'), lease: -5n });
  const data = wrapInternalRaftRequest(NOBODY, RequestKind.put, etcdserverpb.encodePutRequest(put));
  const envelope = unwrapInternalRaftRequest(data);
  assert.equal(envelope.bytes, data);
  const found = etcdserverpb.newPutRequest();
  etcdserverpb.mergePutRequest(found, new Reader(envelope.bytes, envelope.start, envelope.end));
  assert.equal(found.key, 'k');
  assert.equal(found.lease, -5n);
  assert.equal(hexOf(found.value), '00ff');
});

test('what else Go can read: split fields, unknown fields, an id outside of the header', () => {
  const split = unwrapInternalRaftRequest(
    bytesOf('22030a0161' + 'a206020801' + '2203120162' + 'a206031a0178'),
  );
  const put = etcdserverpb.newPutRequest();
  etcdserverpb.mergePutRequest(put, new Reader(split.bytes, split.start, split.end));
  assert.equal(put.key, 'a');
  assert.equal(hexOf(put.value), '62');
  assert.equal(split.idLow, 1);
  const old = unwrapInternalRaftRequest(bytesOf('0805' + '1203010203' + '2200'));
  assert.equal(old.idLow, 5);
  assert.equal(old.kind, RequestKind.put);
  const unknown = unwrapInternalRaftRequest(bytesOf('a206020801' + 'fa3e00'));
  assert.equal(unknown.kind, 0);
  const two = unwrapInternalRaftRequest(bytesOf('22030a0161' + '2a030a0162'));
  assert.equal(two.kind, RequestKind.put);
});

test('what Go cannot read is refused', () => {
  // The last is a request of etcd 2's store, whose path makes an invalid tag of this message.
  for (const hex of ['22', '2205', 'a20603080112', 'a206031201ff', '0a00'.replace('0a', '07')]) {
    assert.throws(() => unwrapInternalRaftRequest(bytesOf(hex)), ProtobufError, hex);
  }
});
