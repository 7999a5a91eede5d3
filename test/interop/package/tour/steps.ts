// What the tour does, in order. Later steps use the users, keys and files of earlier ones.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { pipeline } from 'node:stream';
import type { TestContext } from 'node:test';
import { gzipSync } from 'node:zlib';
import type { SpanCollector } from '../../../doubles/span-collector.js';
import { eventually, until } from '../../../harness/eventually.js';
import { freePort } from '../../../harness/free-port.js';
import type { IdentityProvider } from '../../../harness/identity-provider.js';
import type { Artefact } from './artefacts.js';
import type { Terminal } from './terminal.js';

export interface Tour {
  readonly artefact: Artefact;
  readonly terminal: Terminal;
  readonly provider: IdentityProvider;
  readonly collector: SpanCollector;
  /** The client port of both members. The peer port is the next one. */
  readonly port: number;
  readonly fileBackup: string;
  readonly azureBackup: string;
}

export type Steps = Record<string, (tour: Tour, t: TestContext) => Promise<void>>;

const ACCESS_FILE = `roles:
  app: [{type: readwrite, prefix: app/}]
users:
  root: {roles: [root], password-env: PASSWORD}
  ada: {roles: [app], password-env: PASSWORD}
`;
const AS_ROOT = 'etcdctl --user=root:secret';
const WITH_TLS = 'etcdctl --certs-dir=pki/clients/root';
const BACKUP_KEY = '--backup-key-file=backup.key';
export const S3_BACKUP = 's3://bucket/tour';
const BACKUP_TIMEOUT_MS = 60_000;
const LARGE_BYTES = 1_000_000;

export const FIRST_MEMBER: Steps = {
  async 'YAML input and password hashing'({ terminal }) {
    assert.match(await terminal.run('etcdctl member list'), /started, from-yaml/);
    assert.equal(await terminal.run('etcdctl put app/key first'), 'OK\n');
    await terminal.run('PASSWORD=secret etcdctl auth apply - --yes', ACCESS_FILE);
    await terminal.run('etcdctl auth enable');
    await assert.rejects(terminal.run('etcdctl --user=ada:wrong get a'), /authentication failed/);
  },

  async 'YAML output'({ terminal }) {
    assert.match(await terminal.run(`${AS_ROOT} get app/key -w yaml`), /first/);
    assert.match(await terminal.run(`${AS_ROOT} auth export`), /^ {2}ada:/m);
  },

  async JWT({ terminal, port }) {
    const body = JSON.stringify({ name: 'ada', password: 'secret' });
    const response = await request(port, '/v3/auth/authenticate', { method: 'POST', body });
    const { token } = JSON.parse(response);
    assert.equal(JSON.parse(atob(token.split('.')[0])).alg, 'ES256');
    assert.equal(await terminal.run(`etcdctl --auth-jwt-token=${token} put app/jwt 1`), 'OK\n');
  },

  async SCRAM({ terminal }) {
    const login = '--user=ada:secret --sasl-mechanism=SCRAM-SHA-256';
    assert.equal(await terminal.run(`etcdctl ${login} put app/scram 1`), 'OK\n');
  },

  async OIDC({ terminal, provider }) {
    const put = (token: string) => terminal.run(`etcdctl --auth-jwt-token=${token} put app/oidc 1`);
    assert.equal(await put(await provider.tokenFor('ada')), 'OK\n');
    const foreign = await provider.tokenFor('ada', { audience: 'other' });
    await assert.rejects(put(foreign), /invalid auth token/);
  },

  async 'the console and its manual'({ port }) {
    const names = new Set(['', 'manual.css']);
    for (const name of names) {
      const text = await request(port, `/console/${name}`);
      const links = text.matchAll(/(?:src=|href=|import\(|from ?)"(?:\.\/)?([\w-]+\.\w+)"/g);
      for (const [, link] of links) names.add(link);
    }
    assert.match([...names].join(), /console\.js.*manual-view/);
    const { texts } = JSON.parse(await request(port, '/console/manual.json'));
    assert.match(texts['docs/README.md'], /^# etcd-ts manual/);
  },

  async 'both proxies'({ terminal, port }) {
    for (const kind of ['gateway', 'grpc-proxy']) {
      const address = `127.0.0.1:${await freePort()}`;
      const flags = [`--endpoints=127.0.0.1:${port}`, `--listen-addr=${address}`];
      const proxy = await terminal.startProxy([kind, 'start', ...flags]);
      const get = `ETCDCTL_ENDPOINTS=${address} ${AS_ROOT} get app/key`;
      assert.equal(await terminal.run(get), 'app/key\nfirst\n');
      await proxy.stop();
    }
  },

  async 'etcdctl behind an HTTP proxy'({ terminal, port }, t) {
    const proxy = createServer().on('connect', (_request, socket) => {
      socket.write('HTTP/1.1 200 OK\r\n\r\n');
      pipeline(socket, connect(port, '127.0.0.1'), socket, () => undefined);
    });
    t.after(() => proxy.close());
    const proxyPort = await freePort();
    await once(proxy.listen(proxyPort, '127.0.0.1'), 'listening');
    const variables = `HTTPS_PROXY=http://127.0.0.1:${proxyPort} ETCDCTL_ENDPOINTS=etcd.invalid:2379`;
    assert.equal(await terminal.run(`${variables} ${AS_ROOT} get app/key`), 'app/key\nfirst\n');
  },

  async 'a snapshot'({ terminal }) {
    await terminal.run(`${AS_ROOT} put large`, 'x'.repeat(LARGE_BYTES));
    await terminal.run(`${AS_ROOT} put app/key second; ${AS_ROOT} snapshot save snapshot.db`);
    assert.match(await terminal.run('etcdctl snapshot status snapshot.db'), /, 3\.7/);
  },

  async 'a compressed and encrypted backup in a directory'({ terminal, fileBackup }) {
    await assertBackedUp(terminal, { etcdctl: AS_ROOT, url: fileBackup });
    const archive = await terminal.bytesOf('find backups -type f -exec cat {} +');
    assert.ok(archive.length < LARGE_BYTES / 2, `${archive.length} bytes`);
  },

  async tracing({ collector }) {
    const spans = () => collector.received().flatMap(({ scopeSpans }) => scopeSpans);
    await until(() => spans().some((scope) => scope.spans.some(({ name }) => /KV.Put/.test(name))));
  },
};

export const OFFLINE: Steps = {
  async 'the licenses of the bundled libraries'({ terminal, artefact }) {
    const names = (await terminal.run(`grep '^# ' '${artefact.licenses}'`)).split(/[,\s]+/);
    for (const name of [
      'jose',
      'yaml',
      'hash-wasm',
      '@aws-sdk/client-s3',
      '@azure/storage-blob',
      'preact',
    ])
      assert.ok(names.includes(name), name);
  },

  async 'a compressed snapshot, read as YAML and restored'({ terminal }) {
    await terminal.write('snapshot.db.gz', gzipSync(await terminal.bytesOf('cat snapshot.db')));
    assert.match(await terminal.run('etcdutl get snapshot.db app/key -w yaml'), /second/);
    await terminal.run('etcdutl snapshot restore snapshot.db.gz --data-dir=restored.etcd');
    assert.equal(await terminal.run('etcdutl get restored.etcd app/key'), 'app/key\nsecond\n');
  },

  async certs({ terminal }) {
    await terminal.run('etcdutl certs init second=127.0.0.1');
    assert.match(await terminal.run('etcdutl certs list'), /second/);
  },

  async recover({ terminal, fileBackup, port }) {
    const member = `--name=second --initial-advertise-peer-urls=https://127.0.0.1:${port + 1}`;
    await terminal.run(
      `etcdutl recover ${fileBackup} ${BACKUP_KEY} --data-dir=second.etcd ${member}`,
    );
  },
};

export const SECOND_MEMBER: Steps = {
  async 'mutual TLS, and the default CAs'({ terminal, port }) {
    terminal.env.ETCDCTL_ENDPOINTS = `https://127.0.0.1:${port}`;
    assert.equal(await terminal.run(`${WITH_TLS} get app/key`), 'app/key\nsecond\n');
    const untrusted = 'ETCDCTL_DIAL_TIMEOUT=2s ETCDCTL_COMMAND_TIMEOUT=2s etcdctl get app/key';
    await eventually(() => assert.rejects(terminal.run(untrusted), /unknown authority/), 0, 20_000);
  },

  async 'a compressed and encrypted backup in S3'({ terminal }) {
    await untilFirstBase(terminal, S3_BACKUP);
    await terminal.run(`${WITH_TLS} put app/key third`);
    await assertBackedUp(terminal, { etcdctl: WITH_TLS, url: S3_BACKUP });
    await terminal.run(`etcdutl backup restore ${S3_BACKUP} ${BACKUP_KEY} --data-dir=from-s3.etcd`);
    assert.equal(await terminal.run('etcdutl get from-s3.etcd app/key'), 'app/key\nthird\n');
  },

  async doctor({ terminal }) {
    const doctor = `${WITH_TLS} doctor --backup-url=${S3_BACKUP} ${BACKUP_KEY}`;
    await eventually(async () =>
      assert.match(await terminal.run(doctor), /1 of 1 voters up.*^OK +backup /ms),
    );
  },
};

export const THIRD_MEMBER: Steps = {
  async 'a backup in Azure Blob Storage'({ terminal, azureBackup }) {
    const url = `'${azureBackup}'`;
    await untilFirstBase(terminal, url);
    await terminal.run(`${WITH_TLS} put app/key fourth`);
    await assertBackedUp(terminal, { etcdctl: WITH_TLS, url });
    await terminal.run(`etcdutl backup restore ${url} ${BACKUP_KEY} --data-dir=from-azure.etcd`);
    assert.equal(await terminal.run('etcdutl get from-azure.etcd app/key'), 'app/key\nfourth\n');
  },
};

/**
 * The embedded server loads the other bundles with `import()`, unlike the programs. The client loads
 * node:async_hooks to call `account` in its context.
 */
const EMBEDDED = `
import { AsyncLocalStorage } from 'node:async_hooks';
import { createRequire } from 'node:module';
const [project, oidcIssuer, token] = process.argv.slice(2);
const require = createRequire(project + '/');
const etcd = await require('etcd-ts/embed').startEtcd({ oidcIssuer, oidcAudience: 'etcd', oidcAllowRoot: true });
await etcd.client.users.add('root', 'secret');
await etcd.client.rpc.auth.userGrantRole({ user: 'root', role: 'root' });
await etcd.client.rpc.auth.authEnable();
for (const entry of ['etcd-ts/client', 'etcd-ts/web']) {
  const storage = new AsyncLocalStorage();
  const account = entry.endsWith('web') ? { token } : () => storage.getStore();
  const options = { endpoints: etcd.endpoints, account, timeoutMs: 60000 };
  const client = storage.run({ token }, () => new (require(entry).Client)(options));
  await client.kv.put('key', entry);
  console.log((await client.kv.get('key')).text);
  client.close();
}
await etcd.stop();
`;

export const LIBRARIES: Steps = {
  async 'the embedded server with OIDC, and both clients'({ terminal, artefact, provider }) {
    await terminal.write('embedded.mjs', EMBEDDED);
    const args = `'${artefact.project}' ${provider.issuer} ${await provider.tokenFor('root')}`;
    assert.equal(await terminal.run(`node embedded.mjs ${args}`), 'etcd-ts/client\netcd-ts/web\n');
  },
};

async function request(port: number, path: string, options: RequestInit = {}): Promise<string> {
  const response = await fetch(`http://127.0.0.1:${port}${path}`, options);
  const text = await response.text();
  assert.equal(response.status, 200, `${path}: ${text}`);
  return text;
}

/** A write before it would leave no earlier revision to roll back to. */
async function untilFirstBase(terminal: Terminal, url: string): Promise<void> {
  const list = () => terminal.run(`etcdutl backup list ${url}`);
  await eventually(async () => assert.match(await list(), /to revision /), 500, BACKUP_TIMEOUT_MS);
}

/** Waits until the archive has the current revision, and reads it with both programs. */
async function assertBackedUp(terminal: Terminal, { etcdctl, url }): Promise<void> {
  const { revision } = JSON.parse(await terminal.run(`${etcdctl} get app/key -w json`)).header;
  const list = `etcdutl backup list ${url} ${BACKUP_KEY}`;
  const end = new RegExp(`to revision ${revision} `);
  await eventually(async () => assert.match(await terminal.run(list), end), 500, BACKUP_TIMEOUT_MS);
  assert.match(await terminal.run(`etcdutl backup verify ${url} ${BACKUP_KEY}`), /verified/);
  await assert.rejects(terminal.run(`etcdutl backup verify ${url}`), /encrypted/);
  const rollback = `rollback app/ --revision=${revision - 1} --from-backup=${url} ${BACKUP_KEY}`;
  assert.match(
    await terminal.run(`${etcdctl} ${rollback}`),
    /0 to create, 1 to change, 0 to delete/,
  );
}
