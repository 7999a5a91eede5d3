// The client and the keys to which a call is attributed.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Errors } from '../../base/errors.js';
import { checkMessage } from '../../client/calls/raw-requests.js';
import { RECORDS } from '../methods/records.js';
import { subjectOf, withKeys } from './subject.js';

function subjectFor(name, message, { server, ...call } = {}) {
  const { path, request } = RECORDS.find((record) => record.name === name);
  const peer = { address: { kind: 'tcp', host: 'h', port: 7 } };
  const bytes = request.encode(checkMessage(request, message, name));
  return subjectOf(server, { path, peer, user: 'u', ...call }, bytes);
}

for (const [call, expected] of [
  [{}, { user: 'u', host: 'h', port: 7, method: 'KV.Put', key: 'k', scope: 'key' }],
  [{ peer: { address: { kind: 'unix' } } }, { host: 'unix', port: 0 }],
  [{ path: '/none' }, { method: 'unknown', key: '', scope: '' }],
  [{ user: 'u'.repeat(64) }, { user: 'u'.repeat(64) }],
  [{ user: 'u'.repeat(65) }, { user: `${'u'.repeat(64)}…` }],
]) {
  test(`a call with ${JSON.stringify(call)} is attributed to its client`, () => {
    const subject = subjectFor('KV.Put', { key: 'k' }, call);
    assert.deepEqual(subject, { ...subject, ...expected });
  });
}

for (const [key, end, prefix, expected] of [
  ['a', '', 't/', 'key t/a'],
  ['\0', '', '', 'key \0'],
  ['ab', 'ac', '', 'prefix ab'],
  ['ab', 'ad', '', 'range ab'],
  ['a', '\0', '', 'range a'],
  ['\0', '\0', 't/', 'prefix t/'],
  ['', '\u0100', '', 'prefix '],
  ['k'.repeat(200), '', '', `key ${'k'.repeat(200)}`],
  ['k'.repeat(200), '', 't', `below t${'k'.repeat(199)}`],
]) {
  test(`the keys ${JSON.stringify([prefix, key.slice(0, 5), end])} are a ${expected.split(' ')[0]}`, () => {
    const subject = withKeys({}, { key, end }, prefix);
    assert.equal(`${subject.scope} ${subject.key}`, expected);
  });
}

const put = (key) => ({ requestPut: { key } });
const nested = (depth) => ({
  success: [depth === 0 ? put('k') : { requestTxn: nested(depth - 1) }],
});

for (const [name, method, message, expected] of [
  ['the last operation', 'KV.Txn', { success: [put('a'), put('b')], failure: [put('c')] }, 'key b'],
  [
    'the last of the first 256',
    'KV.Txn',
    { success: Array.from({ length: 257 }, (_, i) => put(`${i + 1}`)) },
    'key 256',
  ],
  ['an operation in three nested Txns', 'KV.Txn', nested(3), 'key k'],
  ['none in four', 'KV.Txn', nested(4), ' '],
  ['cut after 200 bytes', 'KV.Put', { key: 'k'.repeat(201) }, `below ${'k'.repeat(200)}`],
  ['found beside other fields', 'KV.Put', { key: 'k', value: 'v', lease: 1n }, 'key k'],
  ['a range with only an end', 'KV.Range', { rangeEnd: 'z' }, 'range '],
  ['none of a permission', 'Auth.RoleGrantPermission', { perm: { key: 'k' } }, ' '],
]) {
  test(`the keys of a request are ${name}`, () => {
    const { scope, key } = subjectFor(method, message);
    assert.equal(`${scope} ${key}`, expected);
  });
}

for (const [name, isRunning, areEnforced, tenant, key] of [
  ['a tenant', true, true, { keyPrefix: 't/' }, 't/k'],
  ['a user without one', true, true, undefined, 'k'],
  ['a user who is denied', true, true, Errors.permissionDenied, 'k'],
  ['a tenant that is not enforced', true, false, { keyPrefix: 't/' }, 'k'],
  ['a member that is starting', false, true, { keyPrefix: 't/' }, 'k'],
]) {
  test(`the key of ${name} is listed as ${key}`, () => {
    const server = {
      isRunning: () => isRunning,
      state: { tenants: { areEnforced, ofUser: () => tenant } },
    };
    assert.equal(subjectFor('KV.Put', { key: 'k' }, { server }).key, key);
  });
}
