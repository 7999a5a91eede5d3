// Every way in which the built server finds its cluster, with real processes: founders by flags,
// members that join, restarts, a member that is left alone, a registry, DNS.

import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Client } from '../../src/client/client.js';
import { temporaryFolder } from '../harness/folders.js';
import { OUR_ETCD, ROOT } from '../harness/oracles.js';
import { newMember, startServer } from '../harness/built-server.js';
import { freePort, type MemberOptions, MemberProcess } from '../harness/member-process.js';
import { serveNames } from '../harness/name-server.js';
import { clientOf, openClient } from '../harness/open-client.js';

const REFUSAL_MS = 30_000;

/** Members of one cluster with ports that are known before any of them starts. */
async function membersOf(
  t: TestContext,
  names: readonly string[],
  more: Partial<MemberOptions> = {},
): Promise<MemberProcess[]> {
  const folder = temporaryFolder(t, 'bootstrap');
  const ports = await Promise.all(names.map(() => Promise.all([freePort(), freePort()])));
  const initialCluster = names.map((name, i) => `${name}=http://127.0.0.1:${ports[i]?.[1]}`).join();
  return names.map((name, i) => {
    const [clientPort = 0, peerPort = 0] = ports[i] ?? [];
    const own = { binary: OUR_ETCD, dataDir: join(folder, name), name, clientPort, peerPort };
    return newMember(t, { ...own, initialCluster, ...more });
  });
}

async function startAll(members: readonly MemberProcess[]): Promise<void> {
  await Promise.all(members.map((member) => member.start()));
}

/** What one member writes another reads. */
async function assertOneCluster(t: TestContext, members: readonly MemberProcess[]): Promise<void> {
  const [first, ...others] = members.map((member) => clientOf(t, member));
  assert.ok(first !== undefined);
  await first.kv.put('k', 'one cluster');
  for (const client of others) assert.equal((await client.kv.get('k'))?.text, 'one cluster');
}

async function refusalOf(member: MemberProcess, flags: readonly string[] = []): Promise<string> {
  member.spawn(flags);
  const exit = await member.ended(REFUSAL_MS);
  assert.equal(exit.code, 1, member.logText);
  const last = JSON.parse(member.logText.trimEnd().split('\n').at(-1) ?? '') as {
    readonly level: string;
    readonly msg: string;
    readonly error: string;
  };
  assert.deepEqual(
    [last.level, last.msg],
    ['fatal', `failed to start: ${last.error.split(/[.;] |\n/)[0]}`],
  );
  assert.equal(existsSync(join(member.dataDir, 'member')), false, 'something was written');
  return last.error;
}

test('`npm run cluster -- --help` prints its usage, and starts nothing', (t) => {
  const folder = temporaryFolder(t, 'cluster');
  const args = ['--prefix', ROOT, 'run', '--silent', 'cluster', '--', '--help'];
  const usage = execFileSync('npm', args, { cwd: folder, encoding: 'utf8' });
  assert.match(usage, /^Usage: npm run cluster .*--ports/);
  assert.equal(existsSync(join(folder, 'cluster.etcd')), false);
});

test('`npm run cluster`: three founders serve; a signal ends them all', async (t) => {
  const ports = await Promise.all([freePort(), freePort(), freePort()]);
  const tool = spawn(process.execPath, [join(ROOT, 'tools/cluster.mjs'), `--ports=${ports}`], {
    env: { ...process.env, INIT_CWD: temporaryFolder(t, 'cluster') },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const ended = once(tool, 'close');
  t.after(() => tool.kill('SIGTERM'));
  let output = '';
  tool.stdout.on('data', (part: Buffer) => {
    output += part.toString();
  });
  while (!output.includes('The cluster is ready.')) await once(tool.stdout, 'data');
  const clients = ports.map((port) => new Client({ endpoints: `127.0.0.1:${port}` }));
  await clients[0]?.kv.put('k', 'v');
  for (const client of clients) {
    assert.equal((await client.kv.get('k'))?.text, 'v');
    client.close();
  }
  tool.kill('SIGINT');
  assert.deepEqual(await ended, [0, null]);
  for (const name of ['m1', 'm2', 'm3'])
    assert.match(output, new RegExp(`^${name} \\| ended`, 'm'));
  assert.ok(output.includes(`http://127.0.0.1:${ports[0]}/console/`));
  assert.doesNotMatch(output, /"level"/);
});

test('the three commands of docs/internals/MEMBERSHIP.md work as typed', async (t) => {
  const page = readFileSync(join(ROOT, 'docs', 'internals', 'MEMBERSHIP.md'), 'utf8');
  let commands = /^```sh\n(CLUSTER=[\s\S]*?)^```/m.exec(page)?.[1] ?? assert.fail('no commands');
  const clients = ['2379', '22379', '32379'];
  const free = await Promise.all([...clients, ...clients].map(() => freePort()));
  for (const [i, port] of [...clients, '2380', '22380', '32380'].entries()) {
    commands = commands.replaceAll(`127.0.0.1:${port}`, `127.0.0.1:${free[i]}`);
  }
  const cwd = temporaryFolder(t, 'typed');
  const script = `${commands.replaceAll('bin/etcd', OUR_ETCD)}\nwait\n`;
  // A group of its own, so that all of them can be ended.
  const shell = spawn('sh', ['-c', script], { cwd, stdio: 'ignore', detached: true });
  const ended = once(shell, 'close');
  t.after(async () => {
    process.kill(-(shell.pid ?? assert.fail()), 'SIGKILL');
    await ended;
  });
  const cluster = openClient(t, { endpoints: free.slice(0, 3).map((port) => `127.0.0.1:${port}`) });
  await cluster.kv.put('k', 'v', { timeoutMs: REFUSAL_MS });
  const { members } = await cluster.rpc.cluster.memberList({});
  assert.equal(members.length, 3);
});

test('a voter and a learner join; flags mean nothing to a member that ran before', async (t) => {
  const [first, voter, learner] = await membersOf(t, ['m1', 'm2', 'm3']);
  assert.ok(first !== undefined && voter !== undefined && learner !== undefined);
  const existing = '--initial-cluster-state=existing';
  const entries = [first, voter, learner].map((member) => `${member.name}=${member.peerUrl}`);
  // Else a change has to wait until the others have answered for five seconds.
  const unstrict = '--strict-reconfig-check=false';
  await first.start([`--initial-cluster=${entries[0]}`, unstrict]);
  const { cluster } = clientOf(t, first).rpc;
  const two = `--initial-cluster=${entries.slice(0, 2)}`;
  assert.match(await refusalOf(voter, [two, existing]), /: member count is unequal$/);
  await cluster.memberAdd({ peerUrls: [voter.peerUrl] });
  await voter.start([two, existing]);
  await assertOneCluster(t, [first, voter]);
  await voter.stop();
  await voter.start(['--initial-cluster=x=http://127.0.0.1:1', '--discovery-srv-name=x']);
  await assertOneCluster(t, [voter, first]);

  await cluster.memberAdd({ peerUrls: [learner.peerUrl], isLearner: true });
  // The learner may ask either member for the member list.
  await voter.untilServing();
  learner.spawn([existing]);
  await learner.untilLogged(/"ready to serve client requests"/, REFUSAL_MS);
  const { members } = await cluster.memberList({ linearizable: true });
  assert.deepEqual(members.map(({ name, isLearner }) => `${name} ${isLearner}`).sort(), [
    'm1 false',
    'm2 false',
    'm3 true',
  ]);
});

test('one of three goes on alone, and stays alone', async (t) => {
  const members = await membersOf(t, ['m1', 'm2', 'm3']);
  await startAll(members);
  await assertOneCluster(t, members);
  await Promise.all(members.map((member) => member.kill9()));
  const [left] = members;
  assert.ok(left !== undefined);
  for (const flags of [['--force-new-cluster'], []]) {
    await left.start(flags);
    const client = clientOf(t, left);
    assert.equal((await client.kv.get('k'))?.text, 'one cluster');
    const { members: known } = await client.rpc.cluster.memberList({});
    assert.deepEqual(
      known.map(({ name }) => name),
      ['m1'],
    );
    await client.kv.put('alone', 'yes');
    await left.stop();
  }
});

test('founders meet in another etcd; who comes too late is told so', async (t) => {
  const registry = await startServer(t);
  const size = '/_etcd/registry/token/_config/size';
  const discovery = ['--discovery-token=token', `--discovery-endpoints=${registry.clientUrl}`];
  const members = await membersOf(t, ['a', 'b', 'c'], { discovery });
  const [first, second, late] = members;
  assert.ok(first !== undefined && second !== undefined && late !== undefined);
  assert.equal(
    await refusalOf(late),
    'failed to join discovery cluster (discovery: size key not found)',
  );
  await clientOf(t, registry).kv.put(size, '2');
  // Who waits there for others can be ended, and comes again.
  first.spawn();
  await first.untilLogged(/waiting for peers from discovery service/, REFUSAL_MS);
  assert.deepEqual(await first.stop(), { code: null, signal: 'SIGTERM' });
  await startAll([first, second]);
  await assertOneCluster(t, [first, second]);
  assert.equal(
    await refusalOf(late),
    'failed to join discovery cluster (discovery: cluster is full)',
  );
  // It has its log: the registry is not asked any more.
  await registry.stop();
  await first.stop();
  await first.start();
  await assertOneCluster(t, [first, second]);
});

test('founders find each other in DNS, whose records appear late', async (t) => {
  const targets: { name: string; port: number }[] = [];
  const env = await serveNames(t, { '_etcd-server-blue._tcp.ex.test': targets });
  const discovery = ['--discovery-srv=ex.test', '--discovery-srv-name=blue'];
  const members = await membersOf(t, ['a', 'b', 'c'], { discovery, env });
  const [first] = members;
  assert.ok(first !== undefined);
  const starting = Promise.all(
    members.map((member) =>
      member.start([`--initial-advertise-peer-urls=http://localhost:${member.peerPort}`]),
    ),
  );
  for (const member of members) await member.untilLogged(/no such host/, 30_000);
  for (const member of members) targets.push({ name: 'localhost', port: member.peerPort });
  await starting;
  await assertOneCluster(t, members);
  const { members: known } = await clientOf(t, first).rpc.cluster.memberList({});
  assert.deepEqual(known.map(({ name }) => name).sort(), ['a', 'b', 'c']);
});
