// TLS on both sides of the gRPC proxy: it proves who it is to its clients and asks for their
// certificates; the cluster it checks, and its figures come from there.

import assert from 'node:assert/strict';
import { request } from 'node:https';
import { test } from 'node:test';
import { Client } from '../../../src/client/client.js';
import { caPem, clientKeyPem, clientPem } from '../../harness/certificates.js';
import { OUR_ETCD } from '../../harness/built-server.js';
import { eventually } from '../../harness/eventually.js';
import { freePort } from '../../harness/member-process.js';
import { startProxy } from '../../harness/proxy-process.js';
import { startSecurely } from '../../harness/secure-server.js';

const CREDENTIALS = { ca: caPem, cert: clientPem, key: clientKeyPem };

function statusOf(url: string): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    const call = request(url, { agent: false, ...CREDENTIALS }, (response) => {
      response.resume();
      response.on('end', () => resolve(response.statusCode));
    });
    call.on('error', reject);
    call.end();
  });
}

test('TLS to the cluster and to clients', async (t) => {
  const { url, folder } = await startSecurely(t);
  const pages = `https://127.0.0.1:${await freePort()}`;
  const own = [`--cert-file=${folder}/server.pem`, `--key-file=${folder}/server.key`];
  const ca = [`--cacert=${folder}/ca.pem`, `--trusted-ca-file=${folder}/ca.pem`];
  const flags = [...own, ...ca, `--metrics-addr=${pages}`];
  const proxy = await startProxy(t, OUR_ETCD, { kind: 'grpc-proxy', endpoints: [url], flags });
  const tls = { caPem, certificatePem: clientPem, keyPem: clientKeyPem };
  const client = new Client({ endpoints: proxy.address, tls });
  const stranger = new Client({ endpoints: proxy.address, tls: { caPem }, timeoutMs: 500 });
  t.after(() => Promise.all([client, stranger].map((one) => one.close())));
  const { revision } = await client.kv.put('a', '1');
  assert.equal(revision, 2);
  await assert.rejects(stranger.kv.get('a'), { reason: 'deadlineExceeded' });
  await eventually(() => assert.match(proxy.log, /client didn't provide a certificate/));
  for (const path of ['/health', '/metrics', '/proxy/metrics']) {
    assert.equal(await statusOf(`${pages}${path}`), 200, path);
  }
});
