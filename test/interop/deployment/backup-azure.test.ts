// The built programs on Azurite: restores, each kind of credential, proxies and timeouts. The network
// has only loopback, so no request can reach a cloud or a real metadata service.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { ContainerSASPermissions } from '@azure/storage-blob';
import { Authority } from '../../harness/authority.js';
import {
  AZURE_KEY,
  findAzurite,
  startAzurite,
  useAzureVariables,
} from '../../harness/object-stores/azurite.js';
import { startServer } from '../../harness/built-server.js';
import { eventually } from '../../harness/eventually.js';
import { openClient } from '../../harness/open-client.js';
import { ROOT } from '../../harness/oracles.js';
import { enterLoopbackNetwork } from '../../harness/own-namespaces.js';
import { startRelay } from '../etcd/http-relay.js';
import { startIdentityMock, TENANT } from './entra-mock.js';

const AZURITE = findAzurite();
const skip = AZURITE === undefined ? 'Azurite is not installed' : enterLoopbackNetwork();
const CLIENT_ID = '22222222-2222-2222-2222-222222222222';
const DAY_MS = 86_400_000;
const WITH_KEY = { AZURE_STORAGE_KEY: `${AZURE_KEY}\n` };

async function run(program, args, variables = {}) {
  const options = { env: { ...process.env, ...variables }, timeout: 120_000 };
  return (await promisify(execFile)(join(ROOT, 'bin', program), args, options)).stdout;
}

const list = (url, env) => run('etcdutl', ['backup', 'list', url], env);

function untilListed(url, revision, env) {
  const end = new RegExp(`to revision ${revision} `);
  return eventually(async () => assert.match(await list(url, env), end), 300, 60_000);
}

describe('Azure Blob Storage', { skip }, () => {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-azure-'));
  let azurite: Awaited<ReturnType<typeof startAzurite>>;
  let tls: { cert: Buffer; key: Buffer };
  const urlOf = (prefix) => `azblob://backups/${prefix}${azurite.query}`;

  before(async () => {
    const ca = new Authority(join(folder, 'ca'));
    const pair = ca.issue('a', { subject: '/CN=a', extensions: ['subjectAltName=IP:127.0.0.1'] });
    tls = { cert: readFileSync(pair.cert), key: readFileSync(pair.key) };
    useAzureVariables({ NODE_EXTRA_CA_CERTS: ca.cert });
    azurite = await startAzurite(AZURITE, folder, { ...pair, ca: ca.cert });
  });

  after(async () => {
    await azurite?.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  /** The times count from now. */
  async function sasUrl(permissions, startMs, endMs): Promise<URL> {
    const [startsOn, expiresOn] = [startMs, endMs].map((ms) => new Date(Date.now() + ms));
    const options = {
      permissions: ContainerSASPermissions.parse(permissions),
      startsOn,
      expiresOn,
    };
    return new URL(await azurite.container.generateSasUrl(options));
  }

  /** A server that returns these responses in order, and then repeats the last. */
  async function scriptedUrl(t, responses): Promise<string> {
    const server = createHttpServer((_, response) => {
      const [status, body] = responses.length > 1 ? responses.shift() : responses[0];
      response.writeHead(status, { 'content-type': 'application/xml' }).end(body);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close().closeAllConnections());
    return `azblob://backups?account=account&endpoint=http://127.0.0.1:${server.address().port}`;
  }

  /** A member writes an archive, and etcdutl verifies it. */
  async function backUp(t, prefix, env) {
    const url = urlOf(prefix);
    const member = await startServer(t, { flags: [`--backup-url=${url}`], env });
    await openClient(t, { endpoints: member.clientUrl }).kv.put('k', 'v');
    await untilListed(url, 2, WITH_KEY);
    await member.stop();
    assert.doesNotMatch(member.logText, /backup failed/);
    for (const line of member.logText.trim().split('\n')) assert.match(line, /^\{/);
    assert.match(await run('etcdutl', ['backup', 'verify', url], env), /^verified timeline 1/);
    return url;
  }

  test("a restore to a revision or a time has the source's hash", async (t) => {
    const url = urlOf('restore');
    const keyFile = join(folder, 'key');
    writeFileSync(keyFile, randomBytes(32).toString('hex'));
    const key = `--backup-key-file=${keyFile}`;
    const member = await startServer(t, { env: WITH_KEY });
    const put = (name, value) => client.kv.put(name, value);
    const client = openClient(t, { endpoints: member.clientUrl, timeoutMs: 60_000 });
    // The base snapshot has several blocks.
    for (let i = 0; i < 12; i++) await put(`large${i}`, randomBytes(1_000_000));
    await member.stop();
    await member.start([`--backup-url=${url}`, key]);
    await untilListed(url, 13, WITH_KEY);
    for (let i = 0; i < 20; i++) await put(`k${i % 7}`, `v${i}`);
    await sleep(5);
    const time = new Date().toISOString();
    await sleep(5);
    await untilListed(url, (await client.kv.delete({ prefix: '' })).revision, WITH_KEY);

    const endpoints = `--endpoints=${member.clientUrl}`;
    for (const [revision, point] of [
      [20, '--revision=20'],
      [33, `--time=${time}`],
    ]) {
      const dataDir = join(folder, `at-${revision}`);
      await run(
        'etcdutl',
        ['backup', 'restore', url, key, point, `--data-dir=${dataDir}`, '--bump-revision=0'],
        WITH_KEY,
      );
      const hashkv = ['hashkv', `--rev=${revision}`, '-w=json'];
      const restored = JSON.parse(await run('etcdutl', [...hashkv, `${dataDir}/member/snap/db`]));
      const [source] = JSON.parse(await run('etcdctl', [endpoints, 'endpoint', ...hashkv]));
      assert.deepEqual([restored.hash, restored.hashRevision], [source.HashKV.hash, revision]);
    }
  });

  test('a SAS token, whose signature no error quotes', async (t) => {
    const sasWith = async (permissions) => ({
      AZURE_STORAGE_SAS_TOKEN: (await sasUrl(permissions, -DAY_MS, DAY_MS)).search,
    });
    const url = await backUp(t, 'sas', await sasWith('rwdl'));
    assert.match(await run('etcdutl', ['backup', 'verify', url], await sasWith('rl')), /^verified/);
    await assert.rejects(list(url, await sasWith('r')), ({ stderr }) => {
      assert.match(stderr, /\(AuthorizationPermissionMismatch, HTTP 403\)/);
      return !stderr.includes('sig=');
    });
  });

  test('the expiry of a SAS token is announced, and then named as the cause', async (t) => {
    const memberWith = async (prefix, startMs, endMs) => {
      const env = { AZURE_STORAGE_SAS_TOKEN: (await sasUrl('rwdl', startMs, endMs)).search };
      const member = await startServer(t, { flags: [`--backup-url=${urlOf(prefix)}`], env });
      const doctor = () =>
        run('etcdctl', ['doctor', `--endpoints=${member.clientUrl}`]).catch(({ stdout }) => stdout);
      return { member, doctor, env };
    };
    const fresh = await memberWith('fresh', -DAY_MS, DAY_MS);
    assert.match(await fresh.doctor(), /OK +backup/);
    assert.doesNotMatch(fresh.member.logText, /SAS token/);

    const due = await memberWith('due', -300 * DAY_MS, 20 * DAY_MS);
    assert.match(await due.doctor(), /WARN\w* +backup.*SAS token .* expires at 2/);
    assert.match(due.member.logText, /"warn".*SAS token .* expires soon/);

    const { member, doctor, env } = await memberWith('expired', -DAY_MS, -60_000);
    assert.match(await doctor(), /CRIT\w* +backup.*SAS token .* expired at 2/);
    const cause = /the SAS token in AZURE_STORAGE_SAS_TOKEN expired at 2/;
    await eventually(async () => assert.match(member.logText, cause), 300, 60_000);
    assert.doesNotMatch(member.logText, /Authorization header|sig=/);
    await assert.rejects(list(urlOf('fresh'), env), cause);
    const early = { AZURE_STORAGE_SAS_TOKEN: (await sasUrl('rl', DAY_MS, 2 * DAY_MS)).search };
    await assert.rejects(list(urlOf('fresh'), early), /SAS token .* is not valid before 2/);
  });

  test('a SAS token that was pasted wrongly is read, or named', async (t) => {
    let sas: URL;
    // Only a plus sign makes a decoded signature ambiguous.
    for (let i = 1; !sas?.search.includes('%2B'); i++)
      sas = await sasUrl('rl', -DAY_MS, i * DAY_MS);
    const token = sas.search.slice(1);
    const url = await backUp(t, 'pasted', WITH_KEY);
    const listWith = (text) => list(url, { AZURE_STORAGE_SAS_TOKEN: text });
    for (const text of [
      sas.href,
      `"${token}"\r\n`,
      `BlobEndpoint=${azurite.endpoint};SharedAccessSignature=${token}`,
      token.replaceAll('&', '&amp;'),
      decodeURIComponent(token),
      encodeURIComponent(token),
    ])
      assert.match(await listWith(text), /^timeline 1/, text);
    await assert.rejects(listWith(token.split('&')[0]), /SAS_TOKEN has no signature.*quote/);
    await assert.rejects(listWith(AZURE_KEY), /SAS_TOKEN has no signature.*AZURE_STORAGE_KEY/);
    await assert.rejects(list(url, { AZURE_STORAGE_KEY: token }), /KEY is not an account key/);
  });

  test("an error has Azure's detail instead of its advice about a header", async (t) => {
    for (const [detail, expected] of [
      ['SAS identifier cannot be found', /: SAS identifier cannot be found \(Auth/],
      ['Signature did not match. String to sign used was rl\n/blob', /did not match \(Auth/],
      ["The MAC signature found in the HTTP request 'c2VjcmV0' is wrong. More", /request is wrong/],
    ]) {
      const fields = `<Code>AuthenticationFailed</Code><Message>Check the header.</Message><AuthenticationErrorDetail>${detail}</AuthenticationErrorDetail>`;
      const url = await scriptedUrl(t, [[403, `<Error>${fields}</Error>`]]);
      await assert.rejects(list(url, WITH_KEY), expected);
    }
  });

  test('a listing that ends early in a complete response is repeated', async (t) => {
    const whole = '<EnumerationResults ContainerName="backups"><Blobs/></EnumerationResults>';
    const cut = [200, whole.slice(0, -10)];
    await assert.rejects(list(await scriptedUrl(t, [cut]), WITH_KEY), /the response broke off/);
    const url = await scriptedUrl(t, [cut, cut, [200, whole]]);
    await assert.rejects(list(url, WITH_KEY), /no backup/);
  });

  test('a workload identity', async (t) => {
    const entra = await startIdentityMock(t, tls);
    const env = {
      AZURE_AUTHORITY_HOST: `${entra.origin}/`,
      AZURE_TENANT_ID: TENANT,
      AZURE_CLIENT_ID: CLIENT_ID,
      AZURE_FEDERATED_TOKEN_FILE: join(folder, 'token'),
    };
    writeFileSync(env.AZURE_FEDERATED_TOKEN_FILE, 'service-account-token\n');
    const url = await backUp(t, 'workload', env);
    assert.equal(entra.requests.length, 2, 'each process requests one token');
    const [{ path, parameters }] = entra.requests;
    assert.deepEqual(
      [path, parameters.client_id, parameters.client_assertion, parameters.scope],
      [
        `/${TENANT}/oauth2/v2.0/token`,
        CLIENT_ID,
        'service-account-token',
        'https://storage.azure.com/.default',
      ],
    );
    await list(url, { ...env, AZURE_TOKEN_CREDENTIALS: 'ManagedIdentityCredential' });
    const closed = { ...env, AZURE_AUTHORITY_HOST: 'https://127.0.0.1:9/' };
    await assert.rejects(list(url, closed), /cannot get a token from Microsoft Entra ID: /);
    entra.isRefusing = true;
    await assert.rejects(list(url, env), /Identity not found/);
    rmSync(env.AZURE_FEDERATED_TOKEN_FILE);
    await assert.rejects(list(url, env), /ENOENT.*token/);
  });

  test('a managed identity, which is used only on request and never through a proxy', async (t) => {
    const metadata = await startIdentityMock(t);
    const proxy = await startRelay(t, azurite.port);
    const machine = { AZURE_POD_IDENTITY_AUTHORITY_HOST: metadata.origin };
    await assert.rejects(list(urlOf('managed'), machine), /no Azure credentials; set /);
    assert.equal(metadata.requests.length, 0);

    const env = { ...machine, AZURE_TOKEN_CREDENTIALS: 'ManagedIdentityCredential' };
    const proxies = { HTTP_PROXY: proxy.url, HTTPS_PROXY: `127.0.0.1:${proxy.port}` };
    const url = await backUp(t, 'managed', { ...env, ...proxies });
    const targets = new Set(proxy.requests.map((request) => request.url));
    assert.deepEqual([...targets], [`127.0.0.1:${azurite.port}`]);
    await list(url, { ...env, AZURE_CLIENT_ID: CLIENT_ID });
    assert.deepEqual(
      metadata.requests.map(({ path, headers, parameters }) => [
        path,
        headers.metadata,
        parameters.client_id,
      ]),
      [undefined, undefined, CLIENT_ID].map((id) => [
        '/metadata/identity/oauth2/token/',
        'true',
        id,
      ]),
    );
    metadata.isRefusing = true;
    await assert.rejects(list(url, env), /Identity not found/);
  });

  test('a managed identity beside the variables of a workload identity has the timeouts', async (t) => {
    let connections = 0;
    const silent = createServer((socket) => {
      connections++;
      socket.on('error', () => undefined).resume();
    });
    await once(silent.listen(0, '127.0.0.1'), 'listening');
    t.after(() => silent.close());
    const env = {
      AZURE_TOKEN_CREDENTIALS: 'ManagedIdentityCredential',
      AZURE_POD_IDENTITY_AUTHORITY_HOST: 'http://127.0.0.1:9',
      AZURE_AUTHORITY_HOST: `https://127.0.0.1:${silent.address().port}/`,
      AZURE_TENANT_ID: TENANT,
      AZURE_CLIENT_ID: CLIENT_ID,
      AZURE_FEDERATED_TOKEN_FILE: join(folder, 'pod-token'),
    };
    writeFileSync(env.AZURE_FEDERATED_TOKEN_FILE, 'service-account-token\n');
    await startServer(t, { flags: [`--backup-url=${urlOf('pod')}`], env });
    await eventually(async () => assert.ok(connections >= 2, 'it is repeated'), 300, 80_000);
  });

  test('a wrong key, container or port is named', async () => {
    const wrongKey = { AZURE_STORAGE_KEY: btoa('wrong') };
    await assert.rejects(list(urlOf('a'), wrongKey), /Authentication.*HTTP 40[03]/);
    await assert.rejects(list(`azblob://absent${azurite.query}`, WITH_KEY), /ContainerNotFound/);
    const closed = 'azblob://backups?account=account&endpoint=http://127.0.0.1:9/account';
    await assert.rejects(list(closed, WITH_KEY), /ECONNREFUSED/);
  });

  test('a server or a proxy that never responds is given up, and delays no stop', async (t) => {
    let listings = 0;
    const silent = createServer((socket) => {
      socket.on('error', () => undefined);
      socket.on('data', (bytes) => String(bytes).startsWith('GET') && listings++);
    });
    await once(silent.listen(0, '127.0.0.1'), 'listening');
    t.after(() => silent.close());
    const origin = `http://127.0.0.1:${silent.address().port}`;
    const members = [
      [`azblob://backups?account=account&endpoint=${origin}/account`, WITH_KEY],
      [urlOf('silent'), { ...WITH_KEY, HTTPS_PROXY: origin }],
    ].map(([url, env]) => startServer(t, { flags: [`--backup-url=${url}`], env }));
    const [direct, proxied] = await Promise.all(members);
    const tunnelFailure = /backup failed.*no connection to 127.0.0.1 within 10 s/;
    await eventually(async () => assert.match(proxied.logText, tunnelFailure), 300, 60_000);
    await eventually(async () => assert.ok(listings >= 2, 'the request is repeated'), 300, 60_000);
    const startMs = performance.now();
    await Promise.all([direct.stop(), proxied.stop()]);
    assert.ok(performance.now() - startMs < 9000);
  });
});
