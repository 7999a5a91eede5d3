// `etcd gateway` and `etcd grpc-proxy` beside the real ones: the same mistakes are refused with the
// same words, etcdctl prints the same, and through ours both etcdctls watch a cluster whose members
// are killed one after the other.

import assert from 'node:assert/strict';
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { Code } from '../../../src/base/errors.js';
import { Client, EtcdError } from '../../../src/client/client.js';
import { startCluster } from '../../harness/cluster-processes.js';
import { type ProxyKind, startProxy } from '../../harness/proxy-process.js';
import { type Command, run } from './commands/etcdctl-commands.js';
import { type Printed, runEtcdctl, SIGNALED } from './commands/etcdctl-run.js';
import { eventually, until } from '../../harness/eventually.js';
import { temporaryFolder } from '../../harness/folders.js';
import { OUR_ETCD, ROOT } from '../../harness/oracles.js';
import { GO_ETCD, GO_ETCDCTL, GO_ETCDUTL, skip } from '../../harness/go-etcd.js';
import { startServer } from '../../harness/built-server.js';

const OUR_ETCDCTL = join(ROOT, 'bin', 'etcdctl');

const MISTAKES = [
  'gateway',
  'gateway start --help',
  'gateway start --what',
  'gateway start --retry-delay=long',
  'gateway start --endpoints=here',
  'gateway start --endpoints=',
  'gateway start --endpoints=nowhere.invalid:1',
  'gateway start --listen-addr=nowhere.invalid:1',
  'gateway start --listen-addr=192.0.2.1:1',
  'gateway start --listen-addr=127.0.0.1:1 --endpoints=localhost:1,127.0.0.1:2',
  'grpc-proxy start --help',
  'grpc-proxy start --resolver-prefix=a',
  'grpc-proxy start --resolver-ttl=1 --resolver-prefix=a --advertise-client-url=',
  'grpc-proxy start --auto-tls --self-signed-cert-validity=0',
  'grpc-proxy start --tls-min-version=1.2',
  'grpc-proxy start --tls-min-version=TLS1.3 --listen-cipher-suites=a',
  'grpc-proxy start --listen-addr=127.0.0.1',
  'grpc-proxy start --listen-addr=127.0.0.1:0 --endpoints=',
  'grpc-proxy start --listen-addr=127.0.0.1:0 --cert=none --key=none',
];

test('what cannot be done is told in the words of the real proxies', { skip }, async () => {
  const tellBoth = async (line: string): Promise<void> => {
    const [real, ours] = await Promise.all(
      [GO_ETCD, OUR_ETCD].map((program) => outputOf(program, line.split(' '))),
    );
    assert.equal(ours, real, line);
  };
  await Promise.all(MISTAKES.map(tellBoth));
});

/** Exit code and words, without the log and without what the real one says twice. */
async function outputOf(program: string, args: readonly string[]): Promise<string> {
  const run = promisify(execFile)(program, args).then(
    (ended) => ({ code: 0, ...ended }),
    (failed: { code: number; stdout: string; stderr: string }) => failed,
  );
  const { code, stdout, stderr } = await run;
  const lines = `${stdout}\n--\n${stderr}`.split('\n').filter((line) => !/^(\{.*|)$/.test(line));
  const [first = ''] = stderr.split('\n');
  const isRepeated = lines.length > 2 && first === `Error: ${lines.at(-1)}`;
  return [`exit ${code}`, ...(isRepeated ? lines.slice(0, -1) : lines)].join('\n');
}

const KILLED = { signal: 'SIGTERM', status: SIGNALED } as const;

/** Keys are in a namespace; locks are not. */
const COMMANDS: readonly Command[] = [
  run('put a 1'),
  run('put a 2 --prev-kv -w json'),
  run('put b 3'),
  run('txn', { input: 'value("a") = "2"\n\nget a\nput c 4\ndel b --prev-kv\n\n\n\n' }),
  run("get '' --from-key --consistency=s -w json"),
  run('del a --prev-kv -w fields'),
  run("watch '' --prefix --rev=2 --prev-kv", { until: /DELETE\na\n2\na\n\n$/, ...KILLED }),
  run('lease grant 600'),
  run('put leased x --lease=$lease'),
  run('lease timetolive $lease --keys'),
  run('lease keep-alive $lease --once'),
  run('lock l', { until: /^l\/.*\n\n$/, signal: 'SIGTERM' }),
  run('member list'),
  run('member list --hex -w json'),
  run('compaction 4'),
  run('watch a --rev=2', { status: 5 }),
];

/** Through whom, and to whom, `COMMANDS` are told; the first is the judge. */
const CHAINS = [
  { etcdctl: GO_ETCDCTL, proxy: GO_ETCD, server: GO_ETCD },
  { etcdctl: GO_ETCDCTL, proxy: OUR_ETCD, server: OUR_ETCD },
  { etcdctl: OUR_ETCDCTL, proxy: OUR_ETCD, server: GO_ETCD },
];

async function printAll(
  t: TestContext,
  { etcdctl = '', proxy: binary = '', server = '' }: (typeof CHAINS)[number],
): Promise<readonly Printed[]> {
  const member = await startServer(t, { binary: server });
  await member.untilStorageVersion();
  const endpoints = [member.clientUrl];
  const flags = ['--namespace=team/'];
  const proxy = await startProxy(t, binary, { kind: 'grpc-proxy', endpoints, flags });
  const printed: Printed[] = [];
  for (const command of COMMANDS) {
    printed.push(await runEtcdctl({ etcdctl, endpoint: proxy.address, command }));
  }
  for (const path of ['/health', '/version']) {
    const answer = await fetch(`${proxy.url}${path}`);
    printed.push({ status: answer.status, stdout: await answer.text(), stderr: '' });
  }
  return printed;
}

test('etcdctl prints the same through both gRPC proxies', { skip }, async (t) => {
  const [first = [], ...others] = await Promise.all(CHAINS.map((chain) => printAll(t, chain)));
  // In the chain of Go programs, `lock` occasionally does not exit by itself. Only that chain is repeated.
  const lock = first[COMMANDS.findIndex(({ args }) => args[0] === 'lock')];
  const real = lock.status === SIGNALED ? await printAll(t, CHAINS[0]) : first;
  assert.deepEqual(
    real.slice(0, COMMANDS.length).map(({ status }) => status),
    COMMANDS.map(({ status = 0 }) => status),
  );
  for (const ours of others) assert.deepEqual(ours, real);
});

test('members die behind both proxies, and nobody misses anything', { skip }, async (t) => {
  const binaries = [OUR_ETCD, OUR_ETCD, OUR_ETCD];
  const cluster = await startCluster(t, { binaries, flags: QUICK_ELECTIONS });
  const endpoints = cluster.members.map((member) => member.clientUrl);
  const start = (kind: ProxyKind, flags: readonly string[]) =>
    startProxy(t, OUR_ETCD, { kind, endpoints, flags });
  const gateway = await start('gateway', ['--retry-delay=200ms']);
  const grpcProxy = await start('grpc-proxy', []);
  const programs = [GO_ETCDCTL, OUR_ETCDCTL];
  const watches = [gateway, grpcProxy].flatMap(({ address }) =>
    programs.map((program) => watchAll(t, program, address)),
  );
  const clients = [gateway, grpcProxy].map(({ address }) => new Client({ endpoints: address }));
  t.after(() => Promise.all(clients.map((client) => client.close())));
  let last = 0;
  // Those that the watches have come to: clients take turns.
  for (const member of cluster.members.slice(0, programs.length)) {
    await member.kill9();
    for (let i = 0; i < 10; i++) {
      for (const client of clients) last = await putSurely(client, `${member.name}/${i}`);
    }
    const logged = (message: string) =>
      new RegExp(`"${message}","address":"${new URL(member.clientUrl).host}"`);
    // The gateway notices a dead member only when it routes a connection to it.
    await until(async () => {
      const socket = connect(Number(new URL(gateway.url).port), '127.0.0.1');
      await once(socket, 'connect');
      socket.destroy();
      return logged('deactivated endpoint').test(gateway.log);
    });
    await member.start();
    await gateway.untilLogged(logged('activated'));
  }
  for (const watch of watches) {
    const revisions = await watch.until(last);
    const all = Array.from({ length: last - 1 }, (_, at) => at + 2);
    assert.deepEqual(revisions, all, watch.program);
  }
  // A snapshot has what its member has applied, and the proxies choose the member.
  for (const member of cluster.members) await member.untilServing();
  const folder = temporaryFolder(t, 'gateway');
  for (const [at, { address }] of [gateway, grpcProxy].entries()) {
    const [program = ''] = programs;
    const path = join(folder, `${at}.db`);
    await promisify(execFile)(program, ['--endpoints', address, 'snapshot', 'save', path]);
    const { stdout } = await promisify(execFile)(GO_ETCDUTL, [
      ...['snapshot', 'status', path, '-w', 'json'],
    ]);
    assert.equal(JSON.parse(stdout).revision, last, program);
  }
});

const QUICK_ELECTIONS = ['--heartbeat-interval=50', '--election-timeout=500'];
const TRIED_AGAIN: readonly number[] = [Code.unavailable, Code.deadlineExceeded];

/** A put may be lost with its member; a second one is another revision, and does no harm. */
async function putSurely(client: Client, key: string): Promise<number> {
  for (;;) {
    try {
      return (await client.kv.put(key, 'x')).revision;
    } catch (error) {
      const mayHelp = error instanceof EtcdError && TRIED_AGAIN.includes(error.code);
      if (!mayHelp) throw error;
    }
  }
}

interface EventWatch {
  readonly program: string;
  /** The revisions of all events, once this one is there. */
  until(revision: number): Promise<readonly number[]>;
}

/** etcdctl exits if it connects to a member during an election. Only then is it started again. */
function watchAll(t: TestContext, program: string, endpoint: string): EventWatch {
  let output = '';
  let exit: string | undefined;
  const revisions = (): number[] =>
    [...output.matchAll(/"mod_revision":(\d+)/g)].map(([, revision]) => Number(revision));
  const start = (): ChildProcess => {
    const from = `--rev=${(revisions().at(-1) ?? 1) + 1}`;
    const args = ['--endpoints', endpoint, 'watch', '', '--prefix', from, '-w', 'json'];
    const started = spawn(program, args);
    let errors = '';
    started.stdout.on('data', (part: Buffer) => (output += part));
    started.stderr.on('data', (part: Buffer) => (errors += part));
    started.on('close', () => {
      if (!started.killed && errors.includes('etcdserver: no leader')) child = start();
      else exit = errors;
    });
    return started;
  };
  let child = start();
  t.after(() => child.kill('SIGKILL'));
  return {
    program,
    until: async (last) => {
      await eventually(() => assert.ok(exit !== undefined || revisions().at(-1) === last, output));
      assert.equal(exit, undefined, `${program} exited: ${exit}`);
      return revisions();
    },
  };
}
