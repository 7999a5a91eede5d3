// Misused command lines and environments, and places that cannot be bound: what is said, the exit
// code, and that nothing is made or changed on disk. Exit code 2 and the usage for what the flag
// parser refuses, 1 and the log for everything else, as etcd. Here are a few; all are in
// src/cli/etcd/configuration.test.ts.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import net from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { temporaryFolder } from '../../harness/folders.js';
import {
  assertServes,
  imageOf,
  newMember,
  OUR_ETCD,
  runToEnd,
  startServer,
} from '../../harness/built-server.js';
import { copyOf, makeTemplate } from '../../harness/disks/data-directory.js';
import { GrpcConnection } from '../../harness/protocols/grpc-call.js';
import { freePort } from '../../harness/member-process.js';
import { RawConnection } from '../../harness/protocols/raw-http2.js';
import { flagsOf } from '../../harness/disks/refusals.js';
import { requireTool } from '../../harness/required-tools.js';

const PRLIMIT = spawnSync('prlimit', ['--version'], { stdio: 'ignore' }).status === 0;

interface Row {
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly code: 1 | 2;
  /** The first line for exit code 2, the error of the last line of the log for 1. */
  readonly words: string | RegExp;
}

const CLIENT = '--listen-client-urls';

const ROWS: readonly Row[] = [
  { args: ['--nope'], code: 2, words: 'flag provided but not defined: -nope' },
  {
    args: ['--discovery-proxy=http://127.0.0.1:1'],
    code: 2,
    words: 'flag provided but not defined: -discovery-proxy',
  },
  { args: ['start'], code: 1, words: '"start" is not a valid flag' },
  { args: ['--election-timeout=0'], code: 1, words: '--election-timeout must be >0 (set to 0ms)' },
  { args: ['--config-file=/nope'], code: 1, words: 'open /nope: no such file or directory' },
  {
    args: [],
    env: { ETCD_HEARTBEAT_INTERVAL: 'abc' },
    code: 1,
    words: 'invalid value "abc" for ETCD_HEARTBEAT_INTERVAL: parse error',
  },
];

/** Nobody's environment is ours. */
const CLEAN = Object.fromEntries(
  Object.keys(process.env)
    .filter((name) => name.startsWith('ETCD_'))
    .map((name) => [name, '']),
);

async function refused(t: TestContext, row: Row): Promise<void> {
  const cwd = temporaryFolder(t, 'cli');
  const ended = await runToEnd(row.args, { env: { ...CLEAN, ...row.env }, cwd });
  const seen = `exit ${ended.code}: ${ended.stderr}`;
  assert.equal(ended.code, row.code, seen);
  assert.equal(ended.stdout, '', seen);
  // Lines of the log about the environment may come before.
  const plain = ended.stderr.split('\n').find((line) => !line.startsWith('{'));
  const words = row.code === 2 ? plain : ended.lastWords;
  if (typeof row.words === 'string') assert.equal(words, row.words, seen);
  else assert.match(words ?? '', row.words, seen);
  assert.deepEqual(readdirSync(cwd), [], 'something was made on disk');
}

/** As one would type it. */
function lineOf(row: Row): string {
  const env = Object.entries(row.env ?? {}).map(([name, value]) => `${name}=${value}`);
  return [...env, ...row.args].join(' ');
}

test('misused command lines', { concurrency: 3 }, async (t) => {
  await Promise.all(ROWS.map((row) => t.test(lineOf(row), (subtest) => refused(subtest, row))));
});

test('a configuration file is read by the built server', async (t) => {
  const path = join(temporaryFolder(t, 'cli'), 'etcd.yaml');
  writeFileSync(path, 'heartbeat-interval: 0\n');
  const ended = await runToEnd([`--config-file=${path}`], { env: CLEAN });
  assert.deepEqual(
    [ended.code, ended.lastWords],
    [1, '--heartbeat-interval must be >0 (set to 0ms)'],
  );
});

test('--version and --help', async (t) => {
  const cwd = temporaryFolder(t, 'cli');
  const version = await runToEnd(['--version', '--election-timeout=0'], { env: CLEAN, cwd });
  assert.equal(version.code, 0);
  assert.equal(version.stderr, '');
  assert.match(
    version.stdout,
    /^etcd Version: 3\.7\.\d+\nGit SHA: .+\nNode Version: .+\nNode OS\/Arch: .+\netcd-ts Release: .+\n$/,
  );
  for (const flag of ['--help', '-h']) {
    const help = await runToEnd([flag], { env: CLEAN, cwd });
    assert.equal(help.code, 0, flag);
    assert.match(help.stderr, /^Usage:\n\n {2}etcd \[flags\]\n/);
    assert.match(help.stdout, /--data-dir/);
  }
  assert.deepEqual(readdirSync(cwd), []);
});

/** The founding of a member is refused before its directory is made. */
test('flags that do not fit together', { concurrency: 3 }, async (t) => {
  const rows: readonly (readonly [string[], RegExp])[] = [
    [
      ['--initial-cluster=m2=http://127.0.0.1:2380'],
      /^couldn't find local name "m1" in the initial cluster configuration$/,
    ],
    [
      ['--initial-cluster='],
      /^couldn't find local name "m1" in the initial cluster configuration$/,
    ],
    [
      ['--initial-cluster=nonsense'],
      /^error setting up initial cluster: URL scheme must be http, https, unix, or unixs: $/,
    ],
    [
      ['--initial-cluster=m1=http://127.0.0.1:7'],
      /^--initial-cluster has m1=http:\/\/127\.0\.0\.1:7 but missing from --initial-advertise-peer-urls=http:\/\/127\.0\.0\.1:2380 \(resolved urls: "http:\/\/127\.0\.0\.1:2380" != "http:\/\/127\.0\.0\.1:7"\)$/,
    ],
    [
      ['--initial-advertise-peer-urls=http://127.0.0.1:2380,http://127.0.0.1:7'],
      /^--initial-advertise-peer-urls has http:\/\/127\.0\.0\.1:7 but missing from --initial-cluster=/,
    ],
    [
      ['--initial-cluster=m1=http://127.0.0.1:2380,m2=http://127.0.0.1:2380'],
      /^initial cluster m1=http:\/\/127\.0\.0\.1:2380,m2=http:\/\/127\.0\.0\.1:2380 has duplicate url$/,
    ],
    [
      ['--initial-cluster-state=existing'],
      /^cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs$/,
    ],
  ];
  const one = async (subtest: TestContext, flags: string[], words: RegExp): Promise<void> => {
    const dataDir = join(temporaryFolder(subtest, 'found'), 'data');
    const ended = await runToEnd([...flagsOf(dataDir), ...flags], { env: CLEAN });
    assert.equal(ended.code, 1, ended.stderr);
    assert.match(ended.lastWords, words);
    assert.ok(!existsSync(dataDir), 'the directory was made');
  };
  await Promise.all(
    rows.map(([flags, words]) => t.test(flags.join(' '), (subtest) => one(subtest, flags, words))),
  );
});

test('ports and sockets that cannot be bound', async (t) => {
  const taken = net.createServer();
  await new Promise<void>((resolve) => taken.listen(0, '127.0.0.1', resolve));
  t.after(() => taken.close());
  const address = taken.address();
  const port = typeof address === 'object' && address !== null ? address.port : 0;
  const folder = temporaryFolder(t, 'bind');
  mkdirSync(join(folder, 'socket-dir'));
  symlinkSync('loop', join(folder, 'loop'));
  writeFileSync(join(folder, 'letters.txt'), 'my letters');
  const rows: readonly (readonly [string, RegExp])[] = [
    [
      `${CLIENT}=http://127.0.0.1:${port}`,
      /^listen tcp 127\.0\.0\.1:\d+: bind: address already in use$/,
    ],
    [
      `--listen-peer-urls=http://127.0.0.1:${port}`,
      /^listen tcp 127\.0\.0\.1:\d+: bind: address already in use$/,
    ],
    [
      `${CLIENT}=http://192.0.2.1:7`,
      /^listen tcp 192\.0\.2\.1:7: bind: cannot assign requested address$/,
    ],
    [
      `${CLIENT}=unix://${folder}/nowhere/etcd.sock`,
      /^listen unix .*\/nowhere\/etcd\.sock: bind: no such file or directory$/,
    ],
    [`${CLIENT}=unix://${folder}/nowhere/`, /: bind: no such file or directory$/],
    [`${CLIENT}=unix://${folder}/letters.txt/etcd.sock`, /: bind: not a directory$/],
    [`${CLIENT}=unix://${folder}/loop/etcd.sock`, /: bind: too many levels of symbolic links$/],
    [`${CLIENT}=unix://${folder}/${'x'.repeat(110)}`, /x: the path has \d+ bytes, .* shorter one$/],
    [
      `${CLIENT}=unix://${folder}/letters.txt`,
      /^listen unix .*\/letters\.txt: .* is not a socket; use another path$/,
    ],
    [
      `${CLIENT}=unix://${folder}/socket-dir`,
      /^listen unix .*\/socket-dir: .* is not a socket; use another path$/,
    ],
  ];
  const template = await makeTemplate(t);
  for (const [position, [flag, words]] of rows.entries()) {
    // A new directory for each, and one that is there for the first two.
    const dataDirs = [join(folder, 'new'), ...(position < 2 ? [copyOf(t, template)] : [])];
    for (const dataDir of dataDirs) {
      const before = existsSync(dataDir) ? imageOf(dataDir) : 'nothing';
      const ended = await runToEnd([...flagsOf(dataDir), flag], { env: CLEAN });
      assert.equal(ended.code, 1, ended.stderr);
      assert.match(ended.lastWords, words, flag);
      assert.equal(existsSync(dataDir) ? imageOf(dataDir) : 'nothing', before, flag);
    }
  }
  assert.equal(readFileSync(join(folder, 'letters.txt'), 'utf8'), 'my letters');
});

test('a unix socket: a stale one is taken over, it serves, and it is gone afterwards', async (t) => {
  const folder = temporaryFolder(t, 'unix');
  const socketPath = join(folder, 'etcd.sock');
  const member = newMember(t, { dataDir: join(folder, 'data'), clientPort: await freePort() });
  const both = `--listen-client-urls=http://127.0.0.1:${member.clientPort},unix://${socketPath}`;
  await member.start([both]);
  await member.kill9();
  assert.ok(existsSync(socketPath), 'kill -9 leaves a stale socket');
  await member.start([both]);
  const connection = new GrpcConnection({ socketPath });
  const health = await connection.unary('/grpc.health.v1.Health/Check', new Uint8Array(0));
  assert.equal(health.code, 0);
  connection.close();
  await assertServes(member, 'calls over a unix socket');
  await member.stop();
  assert.ok(!existsSync(socketPath), 'the socket is left behind');
});

test('directories as they may be written', async (t) => {
  const folder = temporaryFolder(t, 'names');
  const logs = temporaryFolder(t, 'logs');
  const rows: readonly (readonly string[])[] = [
    ['--data-dir=plain', '--wal-dir=wal'],
    [`--data-dir=${folder}/a b/ü/`, '--wal-dir=a b/ü/wal//'],
  ];
  for (const flags of rows) {
    const logPath = join(logs, 'etcd.log');
    const member = newMember(t, { dataDir: folder, cwd: folder, logPath });
    await member.start(flags);
    await assertServes(member, flags.join(' '));
    await member.kill9();
    await member.start(flags);
    await assertServes(member, `${flags.join(' ')}, again`);
    await member.stop();
  }
  const made = readdirSync(folder).sort();
  assert.deepEqual(made, ['a b', 'plain', 'wal']);
});

test('a limit of open files', { skip: requireTool('prlimit', PRLIMIT) }, async (t) => {
  const low = spawnSync('prlimit', ['--nofile=150:150', OUR_ETCD, ...flagsOf('nowhere')], {
    encoding: 'utf8',
    cwd: temporaryFolder(t, 'nofile'),
  });
  assert.equal(low.status, 1, low.stderr);
  assert.match(low.stderr, /file descriptor limit of etcd process is too low; please set higher/);

  const server = await startServer(t);
  const limit = ['--pid', String(server.pid), '--nofile=200:200'];
  assert.equal(spawnSync('prlimit', limit).status, 0);
  const open = await Promise.all(
    Array.from({ length: 400 }, () => RawConnection.open(server.clientPort)),
  );
  for (const connection of open) connection.close();
  await server.untilServing();
  await assertServes(server, '400 connections with 200 descriptors');
});

test('a member that ran before does not look at what founded it', async (t) => {
  const dataDir = copyOf(t, await makeTemplate(t));
  writeFileSync(join(dataDir, 'letters.txt'), 'my letters');
  const member = newMember(t, { dataDir });
  await member.start(['--initial-cluster=nonsense', '--initial-cluster-state=existing']);
  await assertServes(member, 'odd founding flags');
  assert.match(member.logText, /found invalid file under data directory.*letters\.txt/);
});
