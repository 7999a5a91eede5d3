// Users, roles and authentication pass between the real server and ours, by database and by log:
// who may what stays the same, whichever of them serves the directory.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Client, EtcdError } from '../../../src/client/client.js';
import { startCluster } from '../../harness/cluster-processes.js';
import type { MemberProcess } from '../../harness/member-process.js';
import { temporaryFolder } from '../../harness/folders.js';
import { OUR_ETCD } from '../../harness/oracles.js';
import { GO_ETCD, GO_ETCDCTL, skip } from '../../harness/go-etcd.js';
import { newMember } from '../../harness/built-server.js';

const READY_TIMEOUT_MS = 30_000;
/** Nothing reaches the database before the kill: all is in the log alone. */
const LOG_ONLY = ['--backend-batch-interval=1h', '--backend-batch-limit=1000000'];

class Place {
  readonly member: MemberProcess;

  constructor(t: TestContext) {
    this.member = newMember(t, { binary: GO_ETCD });
  }

  /** Not `start`, which asks for a read that authentication refuses. */
  async serveBy(binary: string, flags: readonly string[] = []): Promise<void> {
    const fromBytes = this.member.logBytes;
    this.member.useBinary(binary);
    this.member.spawn(flags);
    await this.member.untilLogged(/ready to serve client requests/, READY_TIMEOUT_MS, fromBytes);
  }

  /** What etcdctl prints, errors included. */
  ctl(user: string, line: string): string {
    const account = user === '' ? [] : ['--user', user];
    const patient = ['--dial-timeout=20s', '--command-timeout=20s'];
    const flags = ['--endpoints', this.member.clientUrl, ...patient, ...account];
    flags.push(...line.split(' '));
    const options = { encoding: 'utf8', timeout: READY_TIMEOUT_MS } as const;
    const result = spawnSync(GO_ETCDCTL, flags, options);
    const words = /desc = (.*?)"?\}?\n|Error: (.*)\n/.exec(result.stderr);
    return `${result.stdout}${result.status === 0 ? '' : (words?.[1] ?? words?.[2] ?? result.stderr)}`;
  }
}

const DENIED = 'etcdserver: permission denied';

/** All that the steps below have made, seen by those whom it concerns. */
function picture(place: Place): string[] {
  return [
    place.ctl('root:r', 'user list'),
    place.ctl('root:r', 'role list'),
    place.ctl('root:r', 'user get ann --detail'),
    place.ctl('root:r', 'role get bees'),
    place.ctl('ann:a', 'get b1 --print-value-only'),
    place.ctl('ann:a', 'put b1 changed'),
    place.ctl('ann:a', 'get c'),
    place.ctl('', 'get b1'),
    place.ctl('root:r', 'auth status'),
  ];
}

test('who may what passes through both servers', { skip }, async (t) => {
  const place = new Place(t);
  await place.member.start();
  for (const line of [
    'put b1 honey',
    'put c wax',
    'user add root:r',
    'user add ann:a',
    'user add cert --no-password',
    'role add bees',
    'role grant-permission bees readwrite b --prefix',
    'role grant-permission bees read x --from-key',
    'user grant-role ann bees',
    'user grant-role root root',
    'auth enable',
  ]) {
    place.ctl('', line);
  }
  const seen = picture(place);
  assert.equal(seen[4], 'honey\n');
  assert.deepEqual(seen.slice(5, 7), ['OK\n', DENIED]);

  await place.member.stop();
  await place.serveBy(OUR_ETCD, LOG_ONLY);
  assert.equal(place.ctl('root:r', 'put b1 honey'), 'OK\n');
  assert.deepEqual(picture(place), seen, 'ours, on the database of the real one');
  // What ours does now lies in the log alone, and the real server applies it.
  place.ctl('root:r', 'user add bob:b');
  place.ctl('root:r', 'role add wasps');
  place.ctl('root:r', 'role grant-permission wasps read c');
  place.ctl('root:r', 'user grant-role ann wasps');
  place.ctl('root:r', 'user delete cert');
  assert.equal(place.ctl('root:r', 'put b1 honey'), 'OK\n');
  const later = picture(place);
  assert.match(later[6], /^c\nwax\n$/);

  await place.member.kill9();
  await place.serveBy(GO_ETCD);
  assert.equal(place.ctl('root:r', 'put b1 honey'), 'OK\n');
  assert.deepEqual(picture(place), later, 'the real one, on the log of ours');
  assert.equal(place.ctl('bob:b', 'get b1'), DENIED);
  assert.equal(place.ctl('root:r', 'auth disable'), 'Authentication Disabled\n');

  await place.member.stop();
  await place.serveBy(OUR_ETCD);
  assert.equal(place.ctl('', 'get c --print-value-only'), 'wax\n');
  place.ctl('', 'role delete wasps');
  place.ctl('', 'auth enable');
  const last = picture(place);
  await place.member.stop();
  await place.serveBy(GO_ETCD);
  assert.deepEqual(picture(place), last, 'the real one, on the database of ours');
});

/** Signed ones name the revision that they were made at. */
const TOKENS: readonly { readonly kind: string; readonly grows: 'old' | 'never old' }[] = [
  { kind: 'simple', grows: 'never old' },
  { kind: 'signed', grows: 'old' },
];

function flagsFor(t: TestContext, kind: string): string[] {
  if (kind === 'simple') return [];
  const folder = temporaryFolder(t, 'keys');
  const pair = generateKeyPairSync('rsa', {
    modulusLength: 2048,
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
  const [privatePath, publicPath] = [join(folder, 'private.pem'), join(folder, 'public.pem')];
  writeFileSync(privatePath, pair.privateKey);
  writeFileSync(publicPath, pair.publicKey);
  const keys = `priv-key=${privatePath},pub-key=${publicPath}`;
  return ['--auth-token', `jwt,sign-method=PS256,${keys},ttl=10m`];
}

for (const { kind, grows } of TOKENS) {
  test(`${kind} tokens of each member are good at all others`, { skip }, async (t) => {
    const binaries = [OUR_ETCD, GO_ETCD, OUR_ETCD];
    const flags = ['--bcrypt-cost', '4', ...flagsFor(t, kind)];
    const cluster = await startCluster(t, { binaries, flags });
    const urls = cluster.members.map((member) => member.clientUrl);
    const clients: Client[] = [];
    t.after(() => Promise.all(clients.map((client) => client.close())));
    const connect = (endpoints: string, token?: string): Client => {
      const client = new Client({ endpoints, ...(token && { account: { token } }) });
      clients.push(client);
      return client;
    };
    const { auth } = connect(urls[0]).rpc;
    for (const name of ['root', 'ann']) await auth.userAdd({ name, password: name });
    await auth.roleAdd({ name: 'a' });
    const perm = { permType: 2, key: 'a', rangeEnd: 'b' };
    await auth.roleGrantPermission({ name: 'a', perm });
    await auth.userGrantRole({ user: 'ann', role: 'a' });
    await auth.userGrantRole({ user: 'root', role: 'root' });
    await auth.authEnable({});

    const login = async (url: string, name: string): Promise<string> =>
      (await connect(url).rpc.auth.authenticate({ name, password: name })).token;
    const reasonOf = async (work: Promise<unknown>): Promise<string> => {
      const error = await work.then(
        () => undefined,
        (thrown: unknown) => thrown,
      );
      return error === undefined ? 'none' : error instanceof EtcdError ? (error.reason ?? '') : '?';
    };
    const tokens = await Promise.all(urls.map((url) => login(url, 'ann')));
    for (const url of urls) {
      for (const token of tokens) {
        const ann = connect(url, token);
        assert.equal(await reasonOf(ann.kv.put('a1', url)), 'none');
        assert.equal(await reasonOf(ann.kv.put('c', url)), 'permissionDenied');
        assert.equal(await reasonOf(ann.kv.get('c')), 'permissionDenied');
      }
    }
    const root = connect(urls[1], await login(urls[1], 'root'));
    await root.rpc.auth.roleAdd({ name: 'another' });
    for (const url of urls) {
      const reason = await reasonOf(connect(url, tokens[0]).kv.put('a1', url));
      assert.equal(reason, grows === 'old' ? 'authOldRevision' : 'none');
    }
    // Go etcd alone would keep `readwrite` for the second range of this key.
    for (const permType of [2, 0]) {
      const { rpc } = connect(urls[0], await login(urls[0], 'root'));
      await rpc.auth.roleGrantPermission({
        name: 'a',
        perm: { permType, key: 'a', rangeEnd: 'd' },
      });
    }
    for (const url of urls) {
      const ann = connect(url, await login(url, 'ann'));
      assert.equal(await reasonOf(ann.kv.put('c', url)), 'permissionDenied');
      assert.equal(await reasonOf(ann.kv.get('c')), 'none');
    }
    await root.rpc.auth.authDisable({});
    // Others may hear of it later than the member that was told.
    await Promise.all(cluster.members.map((member) => member.untilServing()));
    await cluster.assertEqualHashes();
  });
}
