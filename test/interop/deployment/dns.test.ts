// Founders of both programs find each other in DNS, also over TLS, and both etcdctls find them,
// with the real resolver of the machine: the test runs itself once more in a network of its own,
// where our name server is the only one.

import assert from 'node:assert/strict';
import { execFile, spawn, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { Client } from '../../../src/client/client.js';
import { serveNames } from '../../harness/name-server.js';
import { Authority } from '../../harness/authority.js';
import { temporaryFolder } from '../../harness/folders.js';
import { findOracles, OUR_ETCD, ROOT, skipWithout } from '../../harness/oracles.js';
import { newMember } from '../../harness/built-server.js';

const isInside = process.env.NETWORK_OF_ITS_OWN !== undefined;
const oracles = findOracles();
const OUR_ETCDCTL = join(ROOT, 'bin', 'etcdctl');
const mayUnshare = spawnSync('unshare', ['--net', '--mount', 'true']).status === 0;
const skip = skipWithout(oracles) || (!mayUnshare && 'no network of our own may be made here');

test('founders of both programs find each other in DNS, and etcdctl them', { skip }, async (t) => {
  if (!isInside) {
    const resolver = join(temporaryFolder(t, 'resolver'), 'resolv.conf');
    writeFileSync(resolver, 'nameserver 127.0.0.1\n');
    const [self, node] = [fileURLToPath(import.meta.url), process.execPath];
    const setUp = `ip link set lo up && mount --bind ${resolver} /etc/resolv.conf`;
    const command = `${setUp} && exec ${node} --enable-source-maps ${self}`;
    const env = { ...process.env, NETWORK_OF_ITS_OWN: '1' };
    // Else the runner that started us takes the answers of the second run for its own.
    delete (env as Record<string, unknown>).NODE_TEST_CONTEXT;
    const inside = spawn('unshare', ['--net', '--mount', 'sh', '-c', command], { env });
    let output = '';
    for (const stream of [inside.stdout, inside.stderr]) {
      stream.on('data', (part: Buffer) => {
        output += part.toString();
      });
    }
    const code = await new Promise((resolve) => inside.once('close', resolve));
    assert.equal(code, 0, output);
    return;
  }
  const targets: { name: string; port: number }[] = [];
  const secureTargets: { name: string; port: number }[] = [];
  const clientTargets: { name: string; port: number }[] = [];
  const records = {
    '_etcd-server._tcp.ex.test': targets,
    '_etcd-server-ssl._tcp.sec.test': secureTargets,
    '_etcd-client-a._tcp.ex.test': clientTargets,
  };
  await serveNames(t, records, 53);
  const folder = temporaryFolder(t, 'dns');
  const members = [OUR_ETCD, oracles?.etcd ?? '', OUR_ETCD].map((binary, i) => {
    const place = { name: `m${i}`, dataDir: join(folder, `m${i}`), peerPort: 2380 + i };
    return newMember(t, { binary, ...place, discovery: ['--discovery-srv=ex.test'] });
  });
  for (const { name, peerPort } of members) {
    targets.push({ name: `${name}.ex.test`, port: peerPort });
  }
  await Promise.all(members.map((member) => member.start()));
  const clients = members.map((member) => new Client({ endpoints: member.clientUrl }));
  t.after(() => clients.map((client) => client.close()));
  await clients[0]?.kv.put('k', 'found');
  for (const client of clients) assert.equal((await client.kv.get('k'))?.text, 'found');

  clientTargets.push(
    ...members.map(({ name, clientPort: port }) => ({ name: `${name}.ex.test`, port })),
  );
  const domain = ['--discovery-srv=ex.test', '--discovery-srv-name=a'];
  const commands = [
    [...domain, 'get', 'k'],
    ['--discovery-srv=ex.test', 'get', 'k'],
    // Only members that speak TLS count then, and there is none.
    [...domain, '--insecure-discovery=false', `--endpoints=${members[0]?.clientUrl}`, 'get', 'k'],
  ];
  for (const args of commands) {
    const [real, ours] = await Promise.all(
      [oracles?.etcdctl ?? '', OUR_ETCDCTL].map((program) => outputOf(program, args)),
    );
    assert.equal(ours, real, args.join(' '));
  }
  // The real one asks --endpoints here, where nobody is.
  const health = await outputOf(OUR_ETCDCTL, [...domain, 'endpoint', 'health']);
  for (const { name } of members) assert.match(health, new RegExp(`//${name}\\S* is healthy`));
  await Promise.all(members.map((member) => member.kill9()));
  await meetSecurely(t, secureTargets);
});

/** Certificates are for the domain alone, from an authority that the whole machine trusts. */
async function meetSecurely(
  t: TestContext,
  targets: { name: string; port: number }[],
): Promise<void> {
  const folder = temporaryFolder(t, 'secure');
  const authority = new Authority(folder);
  const extensions = ['subjectAltName=DNS:sec.test'];
  const { cert, key } = authority.issue('member', { subject: '/CN=member', extensions });
  const how = {
    peerScheme: 'https',
    discovery: ['--discovery-srv=sec.test'],
    flags: [`--peer-cert-file=${cert}`, `--peer-key-file=${key}`],
    env: { SSL_CERT_FILE: authority.cert, NODE_EXTRA_CA_CERTS: authority.cert },
  } as const;
  const members = [OUR_ETCD, oracles?.etcd ?? ''].map((binary, i) => {
    const place = { name: `s${i}`, dataDir: join(folder, `s${i}`), peerPort: 2390 + i };
    targets.push({ name: `s${i}.sec.test`, port: place.peerPort });
    return newMember(t, { binary, ...place, ...how });
  });
  await Promise.all(members.map((member) => member.start()));
  // The real one would not know the other any more after a restart.
  const [ours] = members;
  await ours?.stop();
  await ours?.start();
  assert.doesNotMatch(ours?.logText ?? '', /x509/);
}

/** Without what only one of them names: the server that was asked, the end of a full name, times. */
function outputOf(program: string, args: readonly string[]): Promise<string> {
  return new Promise((resolve) => {
    execFile(program, args, (_error, stdout, stderr) => {
      const lines = `${stdout}${stderr}`.split('\n').sort().join('\n');
      resolve(lines.replace(/ on \S+:53|\.(?=:\d)|took = .*/g, ''));
    });
  });
}
