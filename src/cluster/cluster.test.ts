// Members and identities, against what the real server was seen to compute and write.

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { Errors } from '../base/errors.js';
import type { BucketName } from '../storage/backend/backend.js';
import { addedMemberId, clusterIdOf, foundingMemberId } from './identity.js';
import {
  type MemberRecord,
  memberJson,
  parseMember,
  parseMemberChange,
  parseMembers,
  promotionJson,
} from './member-record.js';
import { Membership, type MembershipStore } from './membership.js';
import { canonicalUrls, urlsComplaint } from './peer-urls.js';

const sha1 = (bytes: Uint8Array): Uint8Array => createHash('sha1').update(bytes).digest();

/** Buckets as sorted maps, enough for a membership. */
class TableStore implements MembershipStore {
  private readonly tables = new Map<string, Map<string, Uint8Array>>();

  private table(bucket: string): Map<string, Uint8Array> {
    const table = this.tables.get(bucket) ?? new Map<string, Uint8Array>();
    this.tables.set(bucket, table);
    return table;
  }

  get(bucket: BucketName, key: string): Uint8Array | undefined {
    return this.table(bucket).get(key);
  }

  put(bucket: BucketName, key: string, value: Uint8Array): void {
    this.table(bucket).set(key, value);
  }

  delete(bucket: BucketName, key: string): void {
    this.table(bucket).delete(key);
  }

  scan(
    bucket: BucketName,
    from: string,
    end: string | undefined,
    visit: (key: string, value: Uint8Array) => boolean,
  ): void {
    for (const [key, value] of [...this.table(bucket)].sort()) {
      if (key >= from && (end === undefined || key < end) && !visit(key, value)) return;
    }
  }
}

const member = (id: bigint, init: Partial<MemberRecord> = {}): MemberRecord => ({
  id,
  peerUrls: [`http://127.0.0.1:${id}`],
  isLearner: false,
  name: '',
  clientUrls: [],
  ...init,
});

const membershipOn = (store: MembershipStore): Membership =>
  new Membership({ store, clusterId: 1n, localId: 1n, learnersMax: 1 });

test('ids are the ones that Go computes', () => {
  const id = (port: number): bigint =>
    foundingMemberId(sha1, { peerUrls: [`http://127.0.0.1:${port}`], token: 'tok1' });
  assert.equal(id(21501).toString(16), '4992a29e91665e2d');
  assert.equal(id(21503).toString(16), '17c0b606db8847f9');
  const cluster = clusterIdOf(sha1, [id(21501), id(21503), id(21505)]);
  assert.equal(cluster.toString(16), '478f6215144cf110');
  const added = { peerUrls: ['http://127.0.0.1:21515'], wallUs: 1_795_240_738_999_999 };
  assert.equal(addedMemberId(sha1, added).toString(16), 'e59a7692ecf3a7c5');
});

test('member JSON is Go text for text', () => {
  const text =
    '{"id":11659985181011095820,"peerURLs":["http://127.0.0.1:21401"],"name":"n1",' +
    '"clientURLs":["http://127.0.0.1:21400"]}';
  const parsed = parseMember(text);
  assert.equal(parsed?.id, 11659985181011095820n);
  assert.equal(parsed === undefined ? '' : memberJson(parsed), text);
  const odd = member(2n, { peerUrls: [], name: 'a"id":5<&', isLearner: true });
  assert.equal(
    memberJson(odd),
    '{"id":2,"peerURLs":null,"isLearner":true,"name":"a\\"id\\":5\\u003c\\u0026"}',
  );
  assert.deepEqual(parseMember(memberJson(odd)), odd);
  assert.equal(promotionJson(3n), '{"id":3,"peerURLs":null,"isPromote":true}');
  assert.equal(parseMemberChange(promotionJson(3n))?.isPromote, true);
  assert.deepEqual(parseMembers(`[${text},${memberJson(odd)}]\n`), [parsed, odd]);
  assert.equal(parseMembers(`[${text},{"name":"n"}]`), undefined);
  assert.equal(parseMembers(text), undefined);
  for (const bad of ['', '[]', '{"id":"x"', 'null', '{"name":"n"}']) {
    assert.equal(parseMember(bad), undefined, bad);
  }
});

test('changes are checked as Go checks them, and survive a reload', () => {
  const store = new TableStore();
  const membership = membershipOn(store);
  const add = (one: MemberRecord): unknown => membership.validate({ kind: 'add', member: one });
  membership.apply({ kind: 'add', member: member(1n, { name: 'one' }) });
  assert.equal(add(member(1n)), Errors.memberExist);
  assert.equal(add(member(9n, { peerUrls: ['http://127.0.0.1:1'] })), Errors.peerURLExist);
  membership.apply({ kind: 'add', member: member(2n, { isLearner: true }) });
  assert.equal(add(member(3n, { isLearner: true })), Errors.tooManyLearners);
  assert.equal(membership.validate({ kind: 'promote', id: 1n }), Errors.memberNotLearner);
  assert.equal(membership.validate({ kind: 'promote', id: 7n }), Errors.memberNotFound);
  membership.apply({ kind: 'promote', id: 2n });
  membership.setAttributes(2n, { name: 'two', clientUrls: ['http://c'] });
  membership.apply({ kind: 'remove', id: 1n });
  assert.equal(add(member(1n)), Errors.memberNotFound);
  membership.setClusterVersion({ major: 3, minor: 7, patch: 0 });
  membership.setDowngrade({ enabled: true, targetVersion: '3.6.0' });

  const again = membershipOn(store);
  assert.deepEqual(again.members(), [member(2n, { name: 'two', clientUrls: ['http://c'] })]);
  assert.equal(again.isRemoved(1n), true);
  assert.deepEqual(again.clusterVersion(), { major: 3, minor: 7, patch: 0 });
  assert.deepEqual(again.downgrade(), { enabled: true, targetVersion: '3.6.0' });
});

test('URLs of members are checked as Go checks them', () => {
  const rows: [string, RegExp][] = [
    ['foo', /URL scheme must be http, https, unix, or unixs: foo/],
    ['http://a', /does not have the form "host:port": http:\/\/a/],
    ['http://a:1/', /must not contain a path/],
    ['http://a:x', /invalid port ":x" after host/],
  ];
  for (const [url, words] of rows) {
    assert.match(urlsComplaint(['http://b:1', url]) ?? '', words);
    assert.equal(canonicalUrls(['http://b:1', url]), undefined);
  }
  const long = `http://a:${'x'.repeat(1e6)}]`;
  assert.match(urlsComplaint([long]) ?? '', /form "host:port"/);
  assert.equal(urlsComplaint(['http://a:1', 'https://[::1]:2', 'unix:///x']), undefined);
  assert.equal(canonicalUrls([]), undefined);
  assert.deepEqual(canonicalUrls([' http://b:1 ', 'HTTPS://a:1']), ['http://b:1', 'https://a:1']);
});
