// How members find their cluster, with the real etcd as the judge: starts that cannot succeed end
// with the same exit code and words, one member that is left goes on with the same content, and
// members of both programs find each other by every way there is.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { Client } from '../../../src/client/client.js';
import { caPem, serverKeyPem, serverPem } from '../../harness/certificates.js';
import { freePort, type MemberOptions, MemberProcess } from '../../harness/member-process.js';
import { temporaryFolder } from '../../harness/folders.js';
import { OUR_ETCD } from '../../harness/oracles.js';
import { GO_ETCD, skip } from '../../harness/go-etcd.js';
import { clientOf } from '../../harness/open-client.js';

const END_MS = 45_000;

async function makeMember(
  t: TestContext,
  binary: string,
  more: Partial<MemberOptions> & { readonly name: string },
): Promise<MemberProcess> {
  const dataDir = more.dataDir ?? join(temporaryFolder(t, 'bootstrap'), more.name);
  const member = new MemberProcess({ binary, ...more, dataDir });
  await member.choosePorts();
  t.after(() => member.kill9());
  return member;
}

// ---------------------- starts that cannot succeed

interface Words {
  readonly code: number | null;
  readonly words: string;
}

/** What a program says of the cause: a plain first line, or the last error in its log. */
async function wordsOf(t: TestContext, binary: string, args: readonly string[]): Promise<Words> {
  const cwd = temporaryFolder(t, 'refused');
  const ports = [
    '--listen-client-urls=http://127.0.0.1:0',
    '--listen-peer-urls=http://127.0.0.1:0',
  ];
  const advertise = '--advertise-client-urls=http://127.0.0.1:1';
  const child = spawn(binary, [...ports, advertise, ...args], { cwd, timeout: END_MS });
  let output = '';
  child.stderr.on('data', (part: Buffer) => {
    output += part.toString();
  });
  const code = await new Promise<number | null>((resolve) => child.once('close', resolve));
  const lines = output.trimEnd().split('\n');
  const plain = lines.find((line) => !line.startsWith('{'));
  if (code === 2 && plain !== undefined) return { code, words: plain };
  const errors = lines.flatMap((line) => {
    const { error } = line.startsWith('{') ? (JSON.parse(line) as { error?: unknown }) : {};
    return typeof error === 'string' ? [error] : [];
  });
  // The real one has opened the port by then, and names it.
  const told = (errors.at(-1) ?? output).replace(/(TLS for [\d.]+):\d+/, '$1');
  return { code, words: inOrder(told) };
}

/** The real one lists members in the order of a Go map, which is another one each time. */
function inOrder(words: string): string {
  return words.replace(/Members:\[(.*)\] RemovedMemberIDs/, (_, members: string) => {
    const sorted = members.split(' &').map((member) => member.replace(/^&/, ''));
    return `Members:[${sorted.sort().join(' ')}] RemovedMemberIDs`;
  });
}

const A = 'http://127.0.0.1:1';
const B = 'http://127.0.0.1:2';
const OWN = ['--name=a', `--initial-advertise-peer-urls=${A}`];

const REFUSED: readonly (readonly string[])[] = [
  ['--discovery-proxy=http://127.0.0.1:1'],
  ['--discovery-proxy=x'],
  ['--discovery-fallback=proxy'],
  ['--discovery-fallback=foo'],
  ['--initial-cluster-state=foo'],
  ['--discovery-token=t'],
  ['--discovery-endpoints=127.0.0.1:1'],
  ['--discovery-token=t', '--discovery-endpoints='],
  ['--discovery-token=t', '--discovery-endpoints=127.0.0.1:1,,'],
  ['--discovery-srv=ex.test', `--initial-cluster=default=${A}`],
  ['--discovery-srv=ex.test', '--discovery-endpoints=127.0.0.1:1', '--discovery-token=t'],
  ['--discovery-srv=ex.test', '--heartbeat-interval=0', `--initial-cluster=default=${A}`],
  ['--discovery-srv-name=x'],
  ['--listen-peer-urls=https://127.0.0.1:0', '--peer-cert-file=/nowhere'],
  [
    '--listen-peer-urls=https://127.0.0.1:0',
    '--peer-cert-file=/nowhere',
    '--peer-key-file=/nowhere',
  ],
  ['--listen-peer-urls=https://127.0.0.1:0', '--peer-client-cert-file=/nowhere'],
  [...OWN, '--initial-cluster='],
  [...OWN, '--initial-cluster=nonsense'],
  [...OWN, '--initial-cluster=a=http://127.0.0.1'],
  [...OWN, `--initial-cluster=b=${B}`],
  [...OWN, `--initial-cluster=a=${B}`],
  [...OWN, `--initial-cluster=a=${A},a=${B}`],
  ['--name=a', `--initial-advertise-peer-urls=${A},${B}`, `--initial-cluster=a=${A}`],
  [...OWN, `--initial-cluster=a=${A},b=${B},c=${B}`],
  [...OWN, `--initial-cluster=a=${A},b=${B}`, '--initial-cluster-state=existing'],
  [...OWN, `--initial-cluster=a=${A}`, '--initial-cluster-state=existing'],
];

/** Go prints what is advertised there, which is exactly what does not lack anything. */
const SURPLUS = /^(--initial-advertise-peer-urls has .* but missing from --initial-cluster=).*/;

test('starts that cannot succeed end with the same code and words', { skip }, async (t) => {
  for (const args of REFUSED) {
    const [theirs, ours] = await Promise.all([
      wordsOf(t, GO_ETCD, args),
      wordsOf(t, OUR_ETCD, args),
    ]);
    await t.test(args.join(' '), () => {
      const expected = SURPLUS.exec(theirs.words)?.[1];
      if (expected === undefined) assert.deepEqual(ours, theirs);
      else assert.equal(ours.words, `${expected}a=${A}`);
    });
  }
});

/** A real cluster of one that clients of every test may ask; `b` is its name. */
async function realCluster(t: TestContext): Promise<MemberProcess> {
  const flags = ['--unsafe-no-fsync', '--strict-reconfig-check=false'];
  const member = await makeMember(t, GO_ETCD, { name: 'b', flags });
  await member.start();
  return member;
}

test('a cluster that runs does not take in everybody', { skip }, async (t) => {
  const running = await realCluster(t);
  const { cluster } = clientOf(t, running).rpc;
  const own = [...OWN, '--initial-cluster-state=existing'];
  const both = `--initial-cluster=a=${A},b=${running.peerUrl}`;
  const compare = async (name: string, args: readonly string[]): Promise<void> => {
    const [theirs, ours] = [await wordsOf(t, GO_ETCD, args), await wordsOf(t, OUR_ETCD, args)];
    await t.test(name, () => assert.deepEqual(ours, theirs));
  };
  await compare('not added', [...own, both]);
  const { member } = await cluster.memberAdd({ peerUrls: [B], isLearner: true });
  await compare('added with another URL', [...own, both]);
  await compare('one learner too many', [
    '--name=a',
    `--initial-advertise-peer-urls=${B}`,
    `--initial-cluster=a=${B},b=${running.peerUrl}`,
    '--initial-cluster-state=existing',
    '--max-learners=0',
  ]);
  await cluster.memberRemove({ id: member?.id ?? 0n });
});

test('a founder that has lost its data is known to the others', { skip }, async (t) => {
  const folder = temporaryFolder(t, 'lost');
  const lost = await makeMember(t, OUR_ETCD, { name: 'lost', dataDir: join(folder, 'lost') });
  const kept = await makeMember(t, GO_ETCD, { name: 'kept', dataDir: join(folder, 'kept') });
  const initialCluster = `--initial-cluster=lost=${lost.peerUrl},kept=${kept.peerUrl}`;
  await Promise.all([lost.start([initialCluster]), kept.start([initialCluster])]);
  await lost.kill9();
  const own = ['--name=lost', `--initial-advertise-peer-urls=${lost.peerUrl}`, initialCluster];
  const theirs = await wordsOf(t, GO_ETCD, own);
  assert.match(theirs.words, /^member [0-9a-f]+ has already been bootstrapped$/);
  assert.deepEqual(await wordsOf(t, OUR_ETCD, own), theirs);
});

// ------------------------------------------------------------------------------- left alone

test('--force-new-cluster leaves the same members, ids and content', { skip }, async (t) => {
  const folder = temporaryFolder(t, 'forced');
  const names = ['a', 'b', 'c'];
  const ports = await Promise.all(names.map(() => freePort()));
  const initialCluster = names.map((name, i) => `${name}=http://127.0.0.1:${ports[i]}`).join();
  for (const binary of [GO_ETCD, OUR_ETCD]) {
    const home = join(folder, binary === OUR_ETCD ? 'ours' : 'theirs');
    const members = await Promise.all(
      names.map((name, i) => {
        const place = { name, dataDir: join(home, name), peerPort: ports[i] ?? 0 };
        return makeMember(t, binary, { ...place, initialCluster });
      }),
    );
    await Promise.all(members.map((member) => member.start()));
    const clients = members.map((member) => clientOf(t, member));
    for (let i = 0; i < 300; i++) await clients[i % 3]?.kv.put(`k${i % 40}`, `${i}`);
    // A clean end: after a crash the real one drops what it does not know to be committed.
    for (const member of members) await member.stop();
    const copies = await Promise.all(
      [GO_ETCD, OUR_ETCD].map(async (judge, i) => {
        const dataDir = join(home, `copy-${i}`);
        cpSync(join(home, 'b'), dataDir, { recursive: true });
        const copy = await makeMember(t, judge, { name: 'b', dataDir });
        await copy.start(['--force-new-cluster']);
        return describe(clientOf(t, copy));
      }),
    );
    assert.deepEqual(copies[1], copies[0]);
    assert.equal(copies[1]?.members.length, 1);
  }
});

async function describe(client: Client) {
  const { members, header } = await client.rpc.cluster.memberList({});
  // etcd-ts raises the revision and compacts, so the hashes differ.
  const { kvs } = await client.rpc.kv.range({ key: '\0', rangeEnd: '\0' });
  const { clusterId, memberId } = header ?? {};
  return {
    members: members.map(({ id, name, peerUrls }) => ({ id, name, peerUrls })),
    kvs,
    ids: [clusterId, memberId],
  };
}

// ----------------------------------------------------------------- founders of both programs

test('founders of both programs meet in a registry', { skip }, async (t) => {
  for (const binary of [GO_ETCD, OUR_ETCD]) {
    const registry = await makeMember(t, binary, { name: 'registry' });
    await registry.start();
    await clientOf(t, registry).kv.put('/_etcd/registry/both/_config/size', '3');
    const discovery = ['--discovery-token=both', `--discovery-endpoints=${registry.clientUrl}`];
    const members = await Promise.all([
      makeMember(t, OUR_ETCD, { name: 'a', discovery }),
      makeMember(t, GO_ETCD, { name: 'b', discovery }),
      makeMember(t, OUR_ETCD, { name: 'c', discovery }),
    ]);
    await Promise.all(members.map((member) => member.start()));
    const clients = members.map((member) => clientOf(t, member));
    await clients[0]?.kv.put('k', 'met');
    for (const client of clients) assert.equal((await client.kv.get('k'))?.text, 'met');
  }
});

test('a registry behind TLS and a password', { skip }, async (t) => {
  const folder = temporaryFolder(t, 'secure');
  const files = { 'ca.pem': caPem, 'server.pem': serverPem, 'server-key.pem': serverKeyPem };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const registry = await makeMember(t, GO_ETCD, { name: 'registry' });
  const secureUrl = `https://localhost:${await freePort()}`;
  await registry.start([
    `--listen-client-urls=${registry.clientUrl},${secureUrl}`,
    `--cert-file=${join(folder, 'server.pem')}`,
    `--key-file=${join(folder, 'server-key.pem')}`,
  ]);
  const client = clientOf(t, registry);
  await client.kv.put('/_etcd/registry/secure/_config/size', '1');
  const { auth } = client.rpc;
  await auth.userAdd({ name: 'root', password: 'pass:word' });
  await auth.roleAdd({ name: 'root' });
  await auth.userGrantRole({ user: 'root', role: 'root' });
  await auth.authEnable({});
  const discovery = [
    '--discovery-token=secure',
    `--discovery-endpoints=${secureUrl}`,
    `--discovery-cacert=${join(folder, 'ca.pem')}`,
    '--discovery-user=root:pass:word',
  ];
  const founder = await makeMember(t, OUR_ETCD, { name: 'a', discovery });
  await founder.start();
  await clientOf(t, founder).kv.put('k', 'v');
  const lost = await makeMember(t, OUR_ETCD, { name: 'b', discovery });
  lost.spawn(['--discovery-cacert=/nowhere.pem']);
  assert.equal((await lost.ended(END_MS)).code, 1);
  assert.match(lost.logText, /failed to join discovery cluster \(open \/nowhere\.pem: ENOENT\)/);
});

test('members of one program join a cluster of the other', { skip }, async (t) => {
  for (const [first, second] of [
    [GO_ETCD, OUR_ETCD],
    [OUR_ETCD, GO_ETCD],
  ] as const) {
    const flags = ['--strict-reconfig-check=false'];
    const running = await makeMember(t, first, { name: 'a', flags });
    await running.start();
    // The joining member requires a cluster version, and after the addition there is no quorum.
    await running.untilLogged(/set initial cluster version/, END_MS);
    const joining = await makeMember(t, second, { name: 'b' });
    const { cluster } = clientOf(t, running).rpc;
    await cluster.memberAdd({ peerUrls: [joining.peerUrl] });
    const both = `--initial-cluster=a=${running.peerUrl},b=${joining.peerUrl}`;
    await joining.start([both, '--initial-cluster-state=existing']);
    await clientOf(t, joining).kv.put('k', 'joined');
    assert.equal((await clientOf(t, running).kv.get('k'))?.text, 'joined');
  }
});
