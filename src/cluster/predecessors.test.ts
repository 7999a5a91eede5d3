// Which old members a recovered member succeeds.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { utf8 } from '../base/bytes.js';
import { Membership } from './membership.js';
import {
  asPredecessors,
  parsePredecessor,
  storedPredecessors,
  storePredecessors,
} from './predecessors.js';

const urlOf = (host) => `http://${host}:2380`;
const member = (id, ...peerUrls) => ({ id, peerUrls, name: '', clientUrls: [], isLearner: false });

/** Recovered from two states of a cluster on a, b and c, and from a clone on d. */
function recoveredAt(...urls) {
  const buckets = { members: new Map(), members_removed: new Map(), cluster: new Map() };
  const store = {
    get: (bucket, key) => buckets[bucket].get(key),
    put: (bucket, key, value) => buckets[bucket].set(key, value),
    delete: (bucket, key) => buckets[bucket].delete(key),
    scan: (bucket, _from, _to, visit) =>
      [...buckets[bucket]].every(([key, value]) => visit(key, value)),
  };
  const [a, b, c, d] = [...'abcd'].map((host, at) => member(BigInt(at + 1), urlOf(host)));
  store.put('members_removed', '5', utf8('removed'));
  storePredecessors(store, [[a, b], [a, c], [d]].flatMap(asPredecessors));
  const membership = new Membership({ store, clusterId: 1n, localId: 9n, learnersMax: 1 });
  membership.apply({ kind: 'add', member: member(9n, ...urls) });
  const succeeded = () => [1n, 2n, 3n, 4n, 5n, 6n].filter((id) => membership.succeeds(id));
  return { store, membership, succeeded };
}

test('a member succeeds the members whose cluster had its address', () => {
  assert.deepEqual(recoveredAt(urlOf('a')).succeeded(), [1n, 2n, 3n]);
  assert.deepEqual(recoveredAt(urlOf('x'), 'https://b:2380').succeeded(), [1n, 2n]);
  assert.deepEqual(recoveredAt(urlOf('d')).succeeded(), [4n]);
  assert.deepEqual(recoveredAt('http://a:12380').succeeded(), []);
});

test('a correction from the v2 store keeps the predecessors', () => {
  const { store, membership, succeeded } = recoveredAt(urlOf('a'));
  membership.replaceMembers(membership.members(), [1n, 5n]);
  assert.deepEqual(succeeded(), [1n]);
  assert.deepEqual(storedPredecessors(store), [{ id: 1n, clusterUrls: [...'abc'].map(urlOf) }]);
});

test('a damaged record is no predecessor', () => {
  const valid = '{"clusterPeerURLs":["u"]}';
  assert.deepEqual(parsePredecessor('f', utf8(valid)), { id: 15n, clusterUrls: ['u'] });
  assert.equal(parsePredecessor('g', utf8(valid)), undefined);
  for (let length = 0; length < valid.length; length++)
    assert.equal(parsePredecessor('f', utf8(valid.slice(0, length))), undefined);
});
