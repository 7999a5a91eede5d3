// Name resolution compared with Go etcd, under the resolver files and name servers of real networks.
// The file runs in its own network and mount namespaces. RESOLVER_CASES adds seeded combinations.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { createNodeHost } from '../../../src/host/node/node-host.js';
import { createPrng } from '../../../src/host/prng.js';
import { judgeClientAddress } from '../../../src/rpc/tls/client-address.js';
import { newMember, startServer } from '../../harness/built-server.js';
import { temporaryFolder } from '../../harness/folders.js';
import { addressResponse } from '../../harness/name-server.js';
import { findOracles, OUR_ETCD } from '../../harness/oracles.js';
import { enterOwnNamespaces, run } from '../../harness/own-namespaces.js';
import { requireTool } from '../../harness/required-tools.js';
import { countFrom, SEED } from '../../harness/run-settings.js';

const oracles = findOracles();
const skip = requireTool('go') || requireTool('namespaces', enterOwnNamespaces());
const CASES = countFrom('RESOLVER_CASES', 3);
const ADDRESSES = { dns: '127.0.0.2', files: '127.0.0.3' };
/** The delay of a response, or undefined for none. */
const SERVERS = {
  healthy: () => 0,
  silent: () => undefined,
  slow: () => 500,
  'late A': ({ isA }) => (isA ? 120 : 0),
  'no AAAA': ({ isA }) => (isA ? 0 : undefined),
  lossy: ({ count }) => (count <= 2 ? undefined : 0),
};

async function configure(t, { servers, order = 'files dns', hosts = '', options = '' }) {
  run('ip link set lo up');
  const counts = [];
  for (const [at, kind] of servers.entries()) {
    const socket = createSocket('udp4');
    const timers = [];
    socket.on('message', (query, { port, address }) => {
      counts[at] = (counts[at] ?? 0) + 1;
      const isA = query.readUInt16BE(query.indexOf(0, 12) + 1) === 1;
      const delayMs = SERVERS[kind]({ isA, count: counts[at] });
      const addressOf = (name) => (name === 'db.ex.test' ? ADDRESSES.dns : undefined);
      const response = addressResponse(query, addressOf, { hasIpv6: true });
      if (delayMs !== undefined)
        timers.push(setTimeout(() => socket.send(response, port, address), delayMs));
    });
    await new Promise((bound) => socket.bind(53, `127.0.53.${at + 1}`, bound));
    t.after(() => {
      timers.forEach(clearTimeout);
      return new Promise((closed) => socket.close(closed));
    });
  }
  const nameservers = servers.map((_, at) => `nameserver 127.0.53.${at + 1}\n`).join('');
  const folder = temporaryFolder(t, 'resolver');
  for (const [name, text] of Object.entries({
    'resolv.conf': `${nameservers}search ex.test\noptions timeout:1 ${options}\n`,
    'nsswitch.conf': `hosts: ${order}\n`,
    hosts: `127.0.0.1 localhost\n${hosts}\n`,
  })) {
    writeFileSync(join(folder, name), text);
    run(`mount --bind ${join(folder, name)} /etc/${name}`);
    t.after(() => run(`umount /etc/${name}`));
  }
  return counts;
}

function randomCases() {
  const random = createPrng(SEED);
  const pick = (...choices) => choices[random.below(choices.length)];
  return Array.from({ length: CASES }, () => ({
    servers: [pick(...Object.keys(SERVERS)), pick('healthy', 'slow', 'late A', 'lossy')],
    order: pick('files dns', 'dns files', 'dns', 'files myhostname dns'),
    hosts: pick('', `${ADDRESSES.files} db.ex.test db`),
    options: pick('', 'ndots:5', 'rotate', 'single-request', 'attempts:3'),
    name: pick('db', 'db.ex.test', 'DB.ex.test'),
  }));
}

test(`etcdctl reaches the address that Go's reaches (seed ${SEED})`, { skip }, async (t) => {
  run('ip link set lo up');
  for (const [name, host] of Object.entries(ADDRESSES))
    await startServer(t, { name, host, clientPort: 2379, peerPort: 2380 });
  const hosts = `${ADDRESSES.files} db`;
  for (const settings of [
    { servers: ['late A'] },
    { servers: ['no AAAA'], options: 'attempts:1' },
    { servers: ['healthy'], order: 'dns files', hosts },
    { servers: ['healthy'], order: 'files', isUnknown: true },
    { servers: ['healthy'], hosts: `${hosts} db.corp`, name: 'db.corp.' },
    ...randomCases(),
  ]) {
    await t.test(JSON.stringify(settings), async (t) => {
      const { name = 'db', isUnknown = false } = settings;
      const counts = await configure(t, settings);
      const limit = isUnknown ? '1s' : '20s';
      const flags = [
        `--endpoints=${name}:2379`,
        `--dial-timeout=${limit}`,
        `--command-timeout=${limit}`,
      ];
      const reachedBy = (etcdctl) => {
        counts.length = 0;
        return promisify(execFile)(etcdctl, [...flags, 'member', 'list']).then(
          ({ stdout }) => stdout.split(', ')[2],
          () => undefined,
        );
      };
      const expected = await reachedBy(oracles.etcdctl);
      assert.equal(expected === undefined, isUnknown);
      assert.equal(await reachedBy(`${OUR_ETCD}ctl`), expected);
    });
  }
});

test('members find each other while the first name server is silent', { skip }, async (t) => {
  // Each lookup takes longer than a dial may.
  await configure(t, { servers: ['silent', 'healthy'], options: 'timeout:3' });
  const members = [3380, 4380].map((peerPort) =>
    newMember(t, {
      ...{ name: `m${peerPort}`, host: ADDRESSES.dns, peerPort },
      initialCluster: 'm3380=http://db:3380,m4380=http://db:4380',
      flags: [`--initial-advertise-peer-urls=http://db:${peerPort}`],
    }),
  );
  await Promise.all(members.map((member) => member.start()));
  assert.ok(await members[0].isServing());
});

test('a wildcard SAN matches every name that the hosts file has for a peer', {
  skip,
}, async (t) => {
  const hosts = '127.0.0.1 db.corp.example db db.alias.example\n127.0.0.9 db.other.example';
  await configure(t, { servers: ['silent'], hosts });
  const host = createNodeHost({ onFatal: assert.ifError });
  t.after(() => host.close());
  const check = (name, address = '127.0.0.1') => {
    const peer = { names: { dnsNames: [name], ipAddresses: [] }, host: address };
    return new Promise((done) => judgeClientAddress(host.network, peer, done));
  };
  assert.equal(await check('*.corp.example'), undefined);
  assert.equal(await check('*.alias.example'), undefined);
  assert.equal(await check('*.other.example', '127.0.0.9'), undefined);
  assert.match(await check('*.other.example'), /does not match/);
});
