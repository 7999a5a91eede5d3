// The oldest etcd that understands a log, by what the schema says of its entries.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { versionText } from '../../base/version.js';
import {
  encodeInternalRaftRequest,
  type InternalRaftRequest,
  AlarmType,
  CompareTarget,
  newAlarmRequest,
  newCompare,
  newDowngradeVersionTestRequest,
  newInternalRaftRequest,
  newLeaseCheckpointRequest,
  newPutRequest,
  newRangeRequest,
  newRequestOp,
  newTxnRequest,
} from '../../wire/gen/etcdserverpb.js';
import { type Entry, EntryType, newEntry } from '../../wire/gen/raftpb.js';
import { logVersion } from './log-version.js';

function request(fields: Partial<InternalRaftRequest>): Entry {
  return newEntry({ data: encodeInternalRaftRequest(newInternalRaftRequest(fields)) });
}

const put = request({ put: newPutRequest({ key: 'a' }) });
const filtered = newRangeRequest({ key: 'a', minModRevision: 5 });
const nested = newTxnRequest({ success: [newRequestOp({ requestRange: filtered })] });

test('the newest thing in a log decides', () => {
  const rows: [string, Entry[], string | undefined][] = [
    ['nothing', [], undefined],
    ['the first entry of a leader', [newEntry()], undefined],
    ['a put', [put], '3.0.0'],
    [
      'a put that keeps the lease',
      [request({ put: newPutRequest({ ignoreLease: true }) })],
      '3.2.0',
    ],
    ['a filter in a transaction', [request({ txn: nested })], '3.1.0'],
    ['a checkpoint among puts', [put, checkpoint(), put], '3.4.0'],
    ['a member', [newEntry({ type: EntryType.confChange })], '3.0.0'],
    ['a trial', [request({ downgradeVersionTest: trial('3.6.0') }), put], '3.6.0'],
    ['a trial of a later version', [request({ downgradeVersionTest: trial('3.9.0') })], '3.9.0'],
    ['a put with an explicit type', [{ ...put, type: EntryType.normal }], '3.0.0'],
    ['empty data', [newEntry({ data: new Uint8Array(0) })], undefined],
    ['a v2 request', [newEntry({ data: Buffer.from('\x08\x01\x12\x03PUT') })], undefined],
    ['a joint change', [newEntry({ type: EntryType.confChangeV2 })], '3.4.0'],
    ['a space alarm', [request({ alarm: newAlarmRequest({ alarm: AlarmType.nospace }) })], '3.0.0'],
    [
      'a corruption alarm',
      [request({ alarm: newAlarmRequest({ alarm: AlarmType.corrupt }) })],
      '3.3.0',
    ],
    [
      'a comparison of a lease',
      [request({ txn: newTxnRequest({ compare: [newCompare({ target: CompareTarget.lease })] }) })],
      '3.3.0',
    ],
  ];
  for (const [name, entries, expected] of rows) {
    const version = logVersion(entries);
    assert.equal(version && versionText(version), expected, name);
  }
});

function checkpoint(): Entry {
  return request({ leaseCheckpoint: newLeaseCheckpointRequest() });
}

function trial(ver: string) {
  return newDowngradeVersionTestRequest({ ver });
}
