// Changes of a running cluster that are refused: members, leader, version. The words are the real
// server's, but where that takes in what other members die of.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as rpc from '../../../src/wire/gen/etcdserverpb.js';
import { assertServes, startServer } from '../../harness/built-server.js';
import { assertDocumented } from '../../harness/documented.js';
import { GrpcConnection } from '../../harness/protocols/grpc-call.js';

interface Row {
  readonly name: string;
  readonly method: string;
  readonly message: (ids: { readonly local: bigint; readonly learner: bigint }) => Uint8Array;
  /** Code and words. */
  readonly says: string;
}

const BAD_URLS = '3 etcdserver: given member URLs are invalid';
const UNKNOWN = '5 etcdserver: member not found';
const NO_SUCCESSOR = '9 etcdserver: bad leader transferee';
const STRANGER = 7n;
const LEARNER_URL = 'http://127.0.0.1:1';

function add(name: string, peerUrls: string[], says: string, isLearner = false): Row {
  const message = () => rpc.encodeMemberAddRequest({ peerUrls, isLearner });
  return { name, method: 'Cluster/MemberAdd', message, says };
}

function update(name: string, peerUrls: string[], says: string, id?: bigint): Row {
  const method = 'Cluster/MemberUpdate';
  const message: Row['message'] = ({ local }) =>
    rpc.encodeMemberUpdateRequest({ id: id ?? local, peerUrls });
  return { name, method, message, says };
}

function downgrade(name: string, version: string, says: string, action = 1): Row {
  const message = () => rpc.encodeDowngradeRequest({ action, version });
  return { name, method: 'Maintenance/Downgrade', message, says };
}

const ROWS: readonly Row[] = [
  add('a member without a URL', [], BAD_URLS),
  add('a member with a word for a URL', ['nonsense'], BAD_URLS),
  add('a member with a path in its URL', ['http://127.0.0.1:2/x'], BAD_URLS),
  add(
    'a member with the URL of another',
    [LEARNER_URL, 'http://127.0.0.1:2'],
    '9 etcdserver: Peer URLs already exists',
  ),
  add(
    'a second learner',
    ['http://127.0.0.1:2'],
    '9 etcdserver: too many learner members in cluster',
    true,
  ),
  update('an update without a URL (other real members die of it)', [], BAD_URLS),
  update('an update with a word for a URL (other real members die of it)', ['x'], BAD_URLS),
  update('an update of a stranger', ['http://127.0.0.1:2'], UNKNOWN, STRANGER),
  {
    name: 'the removal of a stranger',
    method: 'Cluster/MemberRemove',
    message: () => rpc.encodeMemberRemoveRequest({ id: STRANGER }),
    says: UNKNOWN,
  },
  {
    name: 'the removal of the only voter',
    method: 'Cluster/MemberRemove',
    message: ({ local }) => rpc.encodeMemberRemoveRequest({ id: local }),
    says: '2 etcdserver: re-configuration failed due to not enough started members',
  },
  {
    name: 'the promotion of a stranger',
    method: 'Cluster/MemberPromote',
    message: () => rpc.encodeMemberPromoteRequest({ id: STRANGER }),
    says: UNKNOWN,
  },
  {
    name: 'the promotion of a voter',
    method: 'Cluster/MemberPromote',
    message: ({ local }) => rpc.encodeMemberPromoteRequest({ id: local }),
    says: '9 etcdserver: can only promote a learner member',
  },
  {
    name: 'the promotion of a learner that lags',
    method: 'Cluster/MemberPromote',
    message: ({ learner }) => rpc.encodeMemberPromoteRequest({ id: learner }),
    says: '9 etcdserver: can only promote a learner member which is in sync with leader',
  },
  {
    name: 'a stranger as leader',
    method: 'Maintenance/MoveLeader',
    message: () => rpc.encodeMoveLeaderRequest({ targetId: STRANGER }),
    says: NO_SUCCESSOR,
  },
  {
    name: 'a learner as leader',
    method: 'Maintenance/MoveLeader',
    message: ({ learner }) => rpc.encodeMoveLeaderRequest({ targetId: learner }),
    says: NO_SUCCESSOR,
  },
  downgrade('a downgrade to a word', 'six', '3 etcdserver: wrong downgrade target version format'),
  downgrade(
    'a downgrade by two minor versions',
    '3.5',
    '3 etcdserver: invalid downgrade target version',
  ),
  downgrade('a downgrade action that is none', '3.6', '2 etcdserver: unknown method', 3),
];

test('changes that are refused: status, words, and the server goes on', async (t) => {
  const server = await startServer(t);
  const connection = new GrpcConnection(server.clientUrl);
  t.after(() => connection.close());
  const learner = rpc.encodeMemberAddRequest({ peerUrls: [LEARNER_URL], isLearner: true });
  const added = await connection.unary('/etcdserverpb.Cluster/MemberAdd', learner);
  const { header, member } = rpc.decodeMemberAddResponse(added.messages[0] ?? assert.fail());
  const ids = { local: header?.memberId ?? 0n, learner: member?.id ?? 0n };
  for (const { name, method, message, says } of ROWS) {
    const answer = await connection.unary(`/etcdserverpb.${method}`, message(ids));
    assert.equal(`${answer.code} ${answer.message}`, says, name);
    await assertServes(server, name);
  }
  const list = await connection.unary('/etcdserverpb.Cluster/MemberList', new Uint8Array(0));
  const { members } = rpc.decodeMemberListResponse(list.messages[0] ?? assert.fail());
  assert.equal(members.length, 2);
});

test('the cases are counted in test/e2e/BAD_INPUT.md', () => {
  assertDocumented(import.meta.url, ROWS);
});
