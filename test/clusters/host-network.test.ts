// Dual-stack listeners and the resolver's search list.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { connect, type ListenOptions, Server } from 'node:net';
import { networkInterfaces } from 'node:os';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { createNodeHost } from '../../src/host/node/node-host.js';
import { freePort, MemberProcess } from '../harness/member-process.js';
import { serveNames } from '../harness/name-server.js';
import { temporaryFolder } from '../harness/folders.js';
import { newMember } from '../harness/installed-package.js';
import { OUR_ETCD } from '../harness/oracles.js';

const hasIpv6 = Object.values(networkInterfaces())
  .flat()
  .some((one) => one?.address === '::1');
const skip = !hasIpv6 && 'this machine has no IPv6';

/** The local and remote address that a listener on `host` reports for an IPv4 client. */
function addressesSeen(t: TestContext, host: string): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const node = createNodeHost({ onFatal: reject });
    t.after(() => node.close());
    node.network.listen(
      { kind: 'tcp', host, port: 0 },
      ({ local, remote }) => resolve([local, remote].map((one) => one.kind === 'tcp' && one.host)),
      (error, listener) => {
        if (listener?.address.kind !== 'tcp') reject(error);
        else once(connect(listener.address.port, '127.0.0.1').end(), 'close').catch(reject);
      },
    );
  });
}

for (const hosts of [['0.0.0.0'], ['[::]'], ['0.0.0.0', '[::1]']]) {
  test(`listening on ${hosts} serves IPv4 and IPv6`, { skip }, async (t) => {
    const member = await newMember(t, OUR_ETCD);
    const urls = hosts.map((host) => `http://${host}:${member.clientPort}`);
    await member.start([`--listen-client-urls=${urls}`]);
    assert.equal((await fetch(`http://[::1]:${member.clientPort}/version`)).status, 200);
  });
}

for (const host of ['0.0.0.0', '::']) {
  test(`${host} reports IPv4 clients by their IPv4 address`, async (t) => {
    assert.deepEqual(await addressesSeen(t, host), ['127.0.0.1', '127.0.0.1']);
  });

  test(`${host} serves IPv4 on a kernel without IPv6`, async (t) => {
    const { listen } = Server.prototype;
    t.mock.method(Server.prototype, 'listen', function (this: Server, options: ListenOptions) {
      if (options.host !== '::') return listen.call(this, options);
      setImmediate(() => this.emit('error', Object.assign(new Error(), { code: 'EAFNOSUPPORT' })));
      return this;
    });
    assert.deepEqual(await addressesSeen(t, host), ['127.0.0.1', '127.0.0.1']);
  });
}

test('the reverse lookup for a client that has already disconnected reports an error', async (t) => {
  const host = createNodeHost({ onFatal: assert.ifError });
  t.after(() => host.close());
  const error = await new Promise((resolve) => host.network.resolve('ptr', '', resolve));
  assert.match(String(error), /invalid IP address/);
});

test('the server and etcdctl find a short SRV domain through the search list', async (t) => {
  const [clientPort, peerPort] = [await freePort(), await freePort()];
  const names = await serveNames(t, {
    '_etcd-server._tcp.etcd.svc.test': [{ name: '127.0.0.1', port: peerPort }],
    '_etcd-client._tcp.etcd.svc.test': [{ name: '127.0.0.1', port: clientPort }],
  });
  const env = { ...names, LOCALDOMAIN: 'other.test svc.test' };
  t.after(() => member.kill9());
  const dataDir = `${temporaryFolder(t, 'srv')}/data`;
  const discovery = ['--discovery-srv=etcd'];
  const member = new MemberProcess({
    binary: OUR_ETCD,
    dataDir,
    clientPort,
    peerPort,
    discovery,
    env,
  });
  await member.start();
  const args = [...discovery, '--insecure-discovery', 'put', 'a', '1'];
  const { stdout } = await promisify(execFile)(`${OUR_ETCD}ctl`, args, {
    env: { ...process.env, ...env },
  });
  assert.equal(stdout, 'OK\n');
});
