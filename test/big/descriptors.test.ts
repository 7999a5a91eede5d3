// A member with few file descriptors: connections never take those that storage, peers and probes
// need, and diagnostics fail without stopping the member.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { Agent, get } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect as connectTls } from 'node:tls';
import { chmodSync } from 'node:fs';
import { Client } from '../../src/client/client.js';
import { caPem, serverKeyPem, serverPem } from '../harness/certificates.js';
import { assertServes, OUR_ETCD, startServer } from '../harness/built-server.js';
import { freePort, MemberProcess } from '../harness/member-process.js';
import { writeFiles } from '../harness/secure-server.js';
import { temporaryFolder } from '../harness/folders.js';

async function startLimited(t, limit) {
  const folder = temporaryFolder(t, 'descriptors');
  const etcd = `#!/bin/sh\nulimit -n ${limit}\nexec "${OUR_ETCD}" "$@"\n`;
  writeFiles(folder, { etcd, cert: serverPem, key: serverKeyPem });
  chmodSync(join(folder, 'etcd'), 0o755);
  const member = new MemberProcess({ binary: join(folder, 'etcd'), dataDir: join(folder, 'data') });
  t.after(() => member.kill9());
  await member.choosePorts();
  const [tlsPort, metricsPort] = [await freePort(), await freePort()];
  await member.start([
    `--listen-client-urls=${member.clientUrl},https://127.0.0.1:${tlsPort}`,
    `--listen-metrics-urls=http://127.0.0.1:${metricsPort}`,
    `--cert-file=${folder}/cert`,
    `--key-file=${folder}/key`,
  ]);
  return { member, tlsPort, metricsPort };
}

async function flood(t, port) {
  const sockets = Array.from({ length: 600 }, () => connect(port, '127.0.0.1'));
  t.after(() => sockets.map((socket) => socket.destroy()));
  await Promise.all(
    sockets.map((socket) => new Promise((done) => socket.on('connect', done).on('error', done))),
  );
}

async function request(url, agent = new Agent()) {
  const [response] = await once(get(url, { agent }), 'response');
  return { status: response.statusCode, text: Buffer.concat(await response.toArray()).toString() };
}

test('idle connections on every port leave descriptors for probes, peers and storage', async (t) => {
  const { member, tlsPort, metricsPort } = await startLimited(t, 1024);
  const client = new Client({ endpoints: member.clientUrl });
  t.after(() => client.close());
  // Node accepts one connection per event-loop iteration, and each read takes at least one.
  const untilAccepted = async () => {
    for (let i = 0; i < 600; i++) await client.kv.get('a');
  };
  await client.kv.put('a', '1');
  await Promise.all([flood(t, member.clientPort), flood(t, tlsPort)]);
  await untilAccepted();
  assert.match(
    (await request(`http://127.0.0.1:${metricsPort}/metrics`)).text,
    /^process_max_fds 1024$/m,
  );
  assert.equal((await request(`${member.peerUrl}/version`)).status, 200);
  await Promise.all([flood(t, member.peerPort), flood(t, metricsPort)]);
  await untilAccepted();
  await client.rpc.maintenance.defragment({});
  await client.kv.put('a', '2');
  assert.match(member.logText, /rejecting new connections near the file descriptor limit/);
});

test('closed TLS connections return to the budget', async (t) => {
  const { member, tlsPort } = await startLimited(t, 180);
  for (let i = 0; i < 120; i++) {
    const socket = connectTls({ host: '127.0.0.1', port: tlsPort, ca: caPem });
    await once(socket, 'secureConnect');
    if (i % 3 === 0) socket.destroy();
    else socket.resume().write(i % 3 === 1 ? 'GET /version HTTP/1.0\r\n\r\n' : 'garbage\r\n');
    await new Promise((done) => socket.on('close', done).on('error', done));
  }
  await assertServes(member, 'more TLS connections than descriptors');
});

test('diagnostics without a free descriptor do not stop the member', async (t) => {
  const member = await startServer(t);
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  t.after(() => agent.destroy());
  const limit = (soft) => execFileSync('prlimit', [`--pid=${member.pid}`, `--nofile=${soft}:`]);
  await assertServes(member, 'the start');
  await request(`${member.clientUrl}/version`, agent);
  limit(3);
  assert.match(
    (await request(`${member.clientUrl}/metrics`, agent)).text,
    /^etcd_server_has_leader 1$/m,
  );
  assert.match((await request(`${member.clientUrl}/debug/vars`, agent)).text, /EMFILE/);
  limit(1024);
  await assertServes(member, 'diagnostics failed');
});
