// The JSON gateway as Patroni uses it to choose the leader of a PostgreSQL cluster: two nodes race
// for a key with a lease, renew it, and follow all others by a watch; then the same with users. The
// real server and ours must tell such a client the same story.
//
// The requests are our own, in the form in which Patroni sends them: paths below /v3beta until it
// knows the version, comparisons without `result`, leases as the texts that came, streams read
// until they end.

import assert from 'node:assert/strict';
import http from 'node:http';
import { type TestContext, test } from 'node:test';
import { OUR_ETCD } from '../../harness/oracles.js';
import { GO_ETCD, skip } from '../../harness/go-etcd.js';
import { startServer } from '../../harness/built-server.js';

const SCOPE = '/service/pg/';
const b = (text: string): string => Buffer.from(text).toString('base64');
const text = (bytes = ''): string => Buffer.from(bytes, 'base64').toString();

interface StoredKey {
  readonly key: string;
  readonly value?: string;
  readonly mod_revision: string;
}

/** What of the answers it looks at. */
interface Reply {
  readonly code?: number;
  readonly message?: string;
  readonly ID?: string;
  readonly succeeded?: boolean;
  readonly token?: string;
  readonly header?: { readonly revision: string };
  readonly kvs?: readonly StoredKey[];
  readonly result?: {
    readonly TTL?: string;
    readonly created?: boolean;
    readonly events?: readonly { readonly type?: string; readonly kv: StoredKey }[];
  };
}

class Node {
  token: string | undefined;
  lease = '';
  private readonly url: string;
  private readonly agent = new http.Agent({ keepAlive: true, maxSockets: 1 });

  constructor(url: string) {
    this.url = url;
  }

  /** `onLine`: for answers that do not end. */
  call(path: string, body: object, onLine?: (reply: Reply) => void): Promise<Reply> {
    const headers: Record<string, string> = { 'Content-Type': 'application/json' };
    if (this.token !== undefined) headers.authorization = this.token;
    const agent = onLine === undefined ? this.agent : false;
    return new Promise((resolve, reject) => {
      const options = { method: 'POST', headers, agent };
      const request = http.request(`${this.url}${path}`, options, (response) => {
        let rest = '';
        response.on('data', (bytes: Buffer) => {
          rest += bytes.toString();
          if (onLine === undefined) return;
          const lines = rest.split('\n');
          rest = lines.pop() ?? '';
          for (const line of lines) onLine(JSON.parse(line) as Reply);
        });
        response.on('error', () => undefined);
        response.on('end', () => resolve(JSON.parse(rest === '' ? '{}' : rest) as Reply));
      });
      request.on('error', reject);
      request.end(JSON.stringify(body));
    });
  }

  async begin(ttlSeconds: number): Promise<void> {
    this.lease = (await this.call('/v3/lease/grant', { TTL: ttlSeconds })).ID ?? '';
    assert.match(this.lease, /^\d+$/);
  }

  renew(): Promise<Reply> {
    return this.call('/v3/lease/keepalive', { ID: this.lease });
  }

  write(name: string, value: string, lease?: string): Promise<Reply> {
    const put = { key: b(SCOPE + name), value: b(value), ...(lease !== undefined && { lease }) };
    return this.call('/v3/kv/put', put);
  }

  /** Only if it is not there yet, or still of this revision. */
  async claim(name: string, value: string, modRevision?: string): Promise<boolean> {
    const key = b(SCOPE + name);
    const compare =
      modRevision === undefined
        ? { key, target: 'CREATE', create_revision: '0' }
        : { key, target: 'MOD', mod_revision: modRevision };
    const lease = name === 'leader' ? { lease: this.lease } : {};
    const success = [{ request_put: { key, value: b(value), ...lease } }];
    const reply = await this.call('/v3/kv/txn', { compare: [compare], success });
    return reply.succeeded === true;
  }

  view(): Promise<Reply> {
    const range = { key: b(SCOPE), range_end: b('/service/pg0'), serializable: true };
    return this.call('/v3/kv/range', range);
  }

  close(): void {
    this.agent.destroy();
  }
}

const refusal = ({ code, message }: Reply): string => `${code} ${message}`;
const shown = ({ kvs = [] }: Reply): string[] =>
  kvs.map((kv) => `${text(kv.key)}=${text(kv.value)}`);

/** A cluster is founded, its leader is lost, another one takes over. */
async function withoutUsers(url: string): Promise<unknown[]> {
  const story: unknown[] = [];
  const [a, other] = [new Node(url), new Node(url)];
  const members = await a.call('/v3beta/cluster/member/list', {});
  assert.ok(JSON.stringify(members).includes(url), 'it learns where clients are served');
  story.push(refusal(await a.call('/v3/auth/authenticate', { name: 'u', password: 'p' })));
  await a.begin(30);
  await other.begin(30);
  const { header } = await a.view();
  const events: string[] = [];
  const create_request = {
    key: b(SCOPE),
    range_end: b('/service/pg0'),
    start_revision: String(Number(header?.revision) + 1),
    filters: [],
  };
  let onEvents = (): void => undefined;
  const watch = other.call('/v3/watch', { create_request }, ({ result }) => {
    for (const { type = 'PUT', kv } of result?.events ?? []) events.push(`${type} ${text(kv.key)}`);
    onEvents();
  });
  watch.catch(() => undefined);

  story.push(await a.claim('initialize', '7'), await other.claim('initialize', '8'));
  await a.write('members/a', '{"state":"running"}', a.lease);
  await other.write('members/b', '{"state":"running"}', other.lease);
  story.push(await a.claim('leader', 'a'), await other.claim('leader', 'b'));
  story.push((await a.renew()).result?.TTL);
  await a.write('config', '{"ttl":30}');
  const view = await other.view();
  story.push(shown(view));
  const config = view.kvs?.find(({ key }) => text(key).endsWith('config'));
  story.push(await other.claim('config', '{"ttl":20}', config?.mod_revision));
  story.push(await a.claim('config', '{"ttl":10}', config?.mod_revision));

  await a.call('/v3/lease/revoke', { ID: a.lease });
  // A lease that is gone is renewed without a time: it has to begin again.
  story.push((await a.renew()).result?.TTL, refusal(await a.write('members/a', '{}', a.lease)));
  story.push(await other.claim('leader', 'b'), shown(await other.view()));
  await new Promise<void>((resolve) => {
    onEvents = () => events.at(-1) === 'PUT /service/pg/leader' && events.length > 8 && resolve();
    onEvents();
  });
  story.push(events);
  for (const node of [a, other]) node.close();
  return story;
}

/** It hears that it must log in, does, and does again when its token has ended. */
async function withUsers(url: string): Promise<unknown[]> {
  const story: unknown[] = [];
  const node = new Node(url);
  const user = { name: 'root', password: 'secret' };
  await node.call('/v3/auth/user/add', user);
  await node.call('/v3/auth/role/add', { name: 'root' });
  await node.call('/v3/auth/user/grant', { user: 'root', role: 'root' });
  await node.call('/v3/auth/enable', {});
  story.push(refusal(await node.view()));
  node.token = 'ended.1';
  story.push(refusal(await node.view()));
  node.token = undefined;
  story.push(refusal(await node.call('/v3/auth/authenticate', { ...user, password: 'wrong' })));
  node.token = (await node.call('/v3/auth/authenticate', user)).token;
  story.push(shown(await node.view()).length);
  node.close();
  return story;
}

async function storyOf(t: TestContext, binary: string): Promise<unknown[]> {
  const member = await startServer(t, { binary, flags: ['--bcrypt-cost', '4'] });
  return [...(await withoutUsers(member.clientUrl)), ...(await withUsers(member.clientUrl))];
}

const STORY = [
  '9 etcdserver: authentication is not enabled',
  ...[true, false, true, false, '30'],
  [
    '/service/pg/config={"ttl":30}',
    '/service/pg/initialize=7',
    '/service/pg/leader=a',
    '/service/pg/members/a={"state":"running"}',
    '/service/pg/members/b={"state":"running"}',
  ],
  ...[true, false, undefined, '5 etcdserver: requested lease not found', true],
  [
    '/service/pg/config={"ttl":20}',
    '/service/pg/initialize=7',
    '/service/pg/leader=b',
    '/service/pg/members/b={"state":"running"}',
  ],
  [
    ...['initialize', 'members/a', 'members/b', 'leader', 'config', 'config'].map(
      (name) => `PUT ${SCOPE}${name}`,
    ),
    ...['leader', 'members/a'].map((name) => `DELETE ${SCOPE}${name}`),
    `PUT ${SCOPE}leader`,
  ],
  '3 etcdserver: user name is empty',
  '16 etcdserver: invalid auth token',
  '3 etcdserver: authentication failed, invalid user ID or password',
  4,
];

test('a leader of PostgreSQL is chosen as Patroni does it', async (t) => {
  assert.deepEqual(await storyOf(t, OUR_ETCD), STORY);
});

test('the real server tells the same', { skip }, async (t) => {
  assert.deepEqual(await storyOf(t, GO_ETCD), STORY);
});
