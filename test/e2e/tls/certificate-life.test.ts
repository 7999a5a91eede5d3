// Expiry, revocation and wrong files, as the built programs and the library report them.

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { once } from 'node:events';
import fs from 'node:fs';
import { connect } from 'node:tls';
import { Client } from '../../../src/client/client.js';
import { startEtcd } from '../../../src/embed/etcd.js';
import { newMember } from '../../harness/built-server.js';
import { clockShift, Pki } from '../../harness/certs-command.js';
import { EtcdctlProcess } from '../../harness/etcdctl-process.js';
import { eventually } from '../../harness/eventually.js';
import { freePort } from '../../harness/free-port.js';
import { openClient } from '../../harness/open-client.js';

async function serve(t, pki) {
  const member = await startEtcd({ certsDir: pki.path('members/m1') });
  t.after(() => member.stop());
  return member.endpoints[0];
}

const VERSION_REQUEST = 'GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n';

async function openConnection(t, pair, url) {
  const [cert, key] = ['crt', 'key'].map((kind) => fs.readFileSync(`${pair}.${kind}`));
  const { port } = new URL(url);
  const socket = connect({ host: '127.0.0.1', port, cert, key, rejectUnauthorized: false });
  t.after(() => socket.destroy());
  socket.write(VERSION_REQUEST);
  await once(socket, 'data');
  return socket;
}

describe('the life of certificates', { concurrency: true, timeout: 120_000 }, () => {
  test('a revocation ends the open connections of an earlier copy, and no other', async (t) => {
    const pki = new Pki(t, 'm1=127.0.0.1');
    const url = await serve(t, pki);
    const [revoked, other] = await Promise.all(
      ['clients/root/client', 'members/m1/server'].map((name) =>
        openConnection(t, pki.path(name), url),
      ),
    );
    fs.cpSync(pki.path('clients/root'), pki.path('copy'), { recursive: true });
    const client = openClient(t, { endpoints: url, certsDir: pki.path('copy') });
    await client.kv.put('a', 'b');
    pki.run('renew');
    pki.run('revoke root');
    await once(revoked, 'close');
    await assert.rejects(client.kv.get('a', { timeoutMs: 300 }), /deadline/);
    assert.equal(other.closed, false);
  });

  test('replacing CAs, certificates and keys together ends client connections, but no peer connection', async (t) => {
    const [pki, next] = [0, 1].map(() => new Pki(t, 'm1=127.0.0.1'));
    const member = newMember(t, { name: 'm1' });
    await member.choosePorts();
    const peerUrl = member.peerUrl.replace('http', 'https');
    const other = `https://127.0.0.1:${await freePort()}`;
    await member.start([
      `--certs-dir=${pki.path('members/m1')}`,
      `--listen-client-urls=${member.clientUrl},${other}`,
      `--listen-peer-urls=${peerUrl}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
      `--initial-cluster=m1=${peerUrl}`,
    ]);
    const [client, peer] = await Promise.all([
      openConnection(t, pki.path('members/m1/server'), other),
      openConnection(t, pki.path('members/m1/peer'), peerUrl),
    ]);
    fs.cpSync(next.path('members/m1'), pki.path('members/m1'), { recursive: true });
    await once(client, 'close');
    await member.untilLogged(/keeping a peer connection/, 30_000);
    peer.write(VERSION_REQUEST);
    await once(peer, 'data');
  });

  test('clients report their own expired, early or mismatched certificate', async (t) => {
    const pki = new Pki(t, 'm1=127.0.0.1', clockShift(-10));
    pki.run('add-client late --days 1', clockShift(-5));
    pki.run('add-client early', clockShift(5));
    const url = await serve(t, pki);
    for (const [name, expected] of [
      ['late', /the client certificate has expired/],
      ['early', /the client certificate is not yet valid/],
    ]) {
      const certsDir = pki.path(`clients/${name}`);
      const client = openClient(t, { endpoints: url, certsDir, timeoutMs: 200 });
      await eventually(() => assert.rejects(client.kv.get('a'), { hint: expected }));
      await eventually(() =>
        new EtcdctlProcess(url, `--certs-dir=${certsDir} --command-timeout=500ms get a`).fails(
          expected,
        ),
      );
    }
    const certsDir = pki.path('clients/root');
    fs.copyFileSync(pki.path('clients/late/client.key'), `${certsDir}/client.key`);
    const both =
      /does not match public key .certificate \S+root.client.crt, key \S+root.client.key/;
    assert.throws(() => new Client({ endpoints: url, certsDir }), both);
    await new EtcdctlProcess(url, `--certs-dir=${certsDir} get a`).fails(both);
    const [certificatePem, keyPem] = ['crt', 'key'].map((kind) =>
      fs.readFileSync(`${certsDir}/client.${kind}`),
    );
    const client = openClient(t, {
      endpoints: url,
      tls: { certificatePem, keyPem },
      timeoutMs: 200,
    });
    await eventually(() =>
      assert.rejects(client.kv.get('a'), { hint: /check options.tls.certificatePem and keyPem$/ }),
    );
    const joiner = newMember(t);
    await joiner.choosePorts();
    joiner.spawn([`--join=${url}`, `--join-certs-dir=${certsDir}`], /^--initial-cluster/);
    await joiner.untilLogged(both, 30_000);
  });

  test("doctor cites the procedure for a member's expired certificate", async (t) => {
    const pki = new Pki(t, 'm1=127.0.0.1 --days 1', clockShift(-10));
    const line = `--certs-dir=${pki.path('clients/root')} doctor`;
    const doctor = new EtcdctlProcess(await serve(t, pki), line);
    await doctor.fails(/found \d+ problems/);
    assert.match(doctor.stdout, /peer certificate.*"A certificate has expired" in docs/);
  });

  test("doctor reports the peer CA's expiry, and the certificate of another host", async (t) => {
    const pki = new Pki(t, 'm1=127.0.0.1 --ca-days 1', clockShift(-0.8));
    const member = newMember(t, { name: 'm1' });
    await member.choosePorts();
    const peerUrl = member.peerUrl.replace('http://127.0.0.1', 'https://127.0.0.2');
    await member.start([
      `--certs-dir=${pki.path('members/m1')}`,
      `--listen-client-urls=${member.clientUrl},${member.clientUrl.replace('http', 'https')}`,
      `--listen-peer-urls=${peerUrl}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
      `--initial-cluster=m1=${peerUrl}`,
    ]);
    await member.untilLogged(/the certificate expires soon.*peer-ca.crt/, 30_000);
    const client = openClient(t, { endpoints: member.clientUrl });
    await client.rpc.cluster.memberAdd({ peerUrls: [member.peerUrl], isLearner: true });
    const doctor = new EtcdctlProcess(member.clientUrl, 'doctor -w json');
    await doctor.output().catch(() => undefined);
    const found = JSON.parse(doctor.stdout).findings.filter(
      ({ check }) => check === 'certificates',
    );
    assert.match(
      found.map(({ message }) => message).join('\n'),
      /^Member m1 .* another host .* not 127.0.0.2.\n(The certificate .* expires.*\n){2}(A CA certificate .* expires.*\n){2}No certificate revocation list is in force on the client port of m1, or on the peer port of m1.$/,
    );
  });
});
