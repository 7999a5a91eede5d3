// What the server is told wrongly, and what it says to it; what it takes from where. That etcd says
// the same is looked at in test/interop/etcd/commands/options.ecosystem.test.ts.

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { tell } from '../../../test/doubles/told-server.js';
import { assertDocumented } from '../../../test/harness/documented.js';
import type { Settings } from '../../config/settings.js';
import { parseFlags } from './flags.js';

interface Row {
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly code: 1 | 2;
  /** The first line for exit code 2, the error of the last line of the log for 1. */
  readonly words: string | RegExp;
}

const CLIENT = '--listen-client-urls';
const ADVERTISE = '--advertise-client-urls=http://127.0.0.1:1';

const ROWS: readonly Row[] = [
  { args: ['--nope'], code: 2, words: 'flag provided but not defined: -nope' },
  {
    args: ['--experimental-x=1'],
    code: 2,
    words: 'flag provided but not defined: -experimental-x',
  },
  { args: ['--name'], code: 2, words: 'flag needs an argument: -name' },
  { args: ['---x'], code: 2, words: 'bad flag syntax: ---x' },
  {
    args: ['--heartbeat-interval=abc'],
    code: 2,
    words: 'invalid value "abc" for flag -heartbeat-interval: parse error',
  },
  {
    args: ['--snapshot-count=-1'],
    code: 2,
    words: 'invalid value "-1" for flag -snapshot-count: parse error',
  },
  {
    args: ['--quota-backend-bytes=99999999999999999999'],
    code: 2,
    words: 'invalid value "99999999999999999999" for flag -quota-backend-bytes: value out of range',
  },
  {
    args: ['--backend-batch-interval=5'],
    code: 2,
    words: 'invalid value "5" for flag -backend-batch-interval: parse error',
  },
  {
    args: ['--pre-vote=maybe'],
    code: 2,
    words: 'invalid boolean value "maybe" for -pre-vote: parse error',
  },
  {
    args: ['--initial-cluster-state=foo'],
    code: 2,
    words: 'invalid value "foo" for flag -initial-cluster-state: invalid value',
  },
  {
    args: [`${CLIENT}=foo`],
    code: 2,
    words: `invalid value "foo" for flag -listen-client-urls: URL scheme must be http, https, unix, or unixs: foo`,
  },
  {
    args: [`${CLIENT}=http://127.0.0.1`],
    code: 2,
    words: /URL address does not have the form "host:port": http:\/\/127\.0\.0\.1$/,
  },
  {
    args: [`${CLIENT}=http://127.0.0.1:1/x`],
    code: 2,
    words: /URL must not contain a path: http:\/\/127\.0\.0\.1:1\/x$/,
  },
  {
    args: ['--config-file=/nope'],
    code: 1,
    words: 'open /nope: no such file or directory',
  },
  {
    args: [],
    env: { ETCD_MEMORY_MLOCK: 'true' },
    code: 1,
    words: '--memory-mlock has no effect in this version; remove it',
  },
  {
    args: [
      `${CLIENT}=http://127.0.0.1:1`,
      ADVERTISE,
      '--listen-client-http-urls=http://127.0.0.1:1',
    ],
    code: 1,
    words:
      'cannot bind both --listen-client-urls and --listen-client-http-urls on the same url http://127.0.0.1:1',
  },
  {
    args: ['--feature-gates=Foo=true'],
    code: 2,
    words: 'invalid value "Foo=true" for flag -feature-gates: unrecognized feature gate: Foo',
  },
  {
    args: ['--feature-gates=LeaseCheckpointPersist=true'],
    code: 1,
    words:
      'enabling feature gate LeaseCheckpointPersist requires enabling feature gate LeaseCheckpoint',
  },
  {
    args: ['--discovery=http://127.0.0.1:1/x', '--initial-cluster=a=http://127.0.0.1:2'],
    code: 1,
    words:
      '--discovery cannot be combined with --initial-cluster, --discovery-endpoints or --discovery-srv',
  },
  {
    args: ['--discovery-proxy=x'],
    code: 2,
    words: 'flag provided but not defined: -discovery-proxy',
  },
  {
    args: ['--discovery-fallback=proxy'],
    code: 1,
    words: 'v2 proxy is deprecated, and --discovery-fallback can\'t be configured as "proxy"',
  },
  {
    args: ['--discovery-fallback=foo'],
    code: 2,
    words: 'invalid value "foo" for flag -discovery-fallback: invalid value',
  },
  {
    args: ['--discovery-token=t'],
    code: 1,
    words: 'both --discovery-token and --discovery-endpoints must be set',
  },
  {
    args: ['--discovery-token=t', '--discovery-endpoints=127.0.0.1:1,'],
    code: 1,
    words: '--discovery-endpoints must not contain empty endpoints',
  },
  {
    args: ['--discovery-srv=ex.test', '--initial-cluster=default=http://localhost:2380'],
    code: 1,
    words:
      'multiple discovery or bootstrap flags are set. Choose one of "initial-cluster", "discovery-endpoints" or "discovery-srv"',
  },
  { args: ['start'], code: 1, words: '"start" is not a valid flag' },
  { args: ['--version', 'foo'], code: 1, words: '"foo" is not a valid flag' },
  { args: ['--pre-vote', 'false'], code: 1, words: '"false" is not a valid flag' },
  { args: ['--election-timeout=0'], code: 1, words: '--election-timeout must be >0 (set to 0ms)' },
  {
    args: ['--election-timeout=100'],
    code: 1,
    words: '--election-timeout[100ms] should be at least as 5 times as --heartbeat-interval[100ms]',
  },
  {
    args: ['--election-timeout=50001'],
    code: 1,
    words: '--election-timeout[50001ms] is too long, and should be set less than 50000ms',
  },
  { args: ['--log-level=foo'], code: 1, words: 'unrecognized level: "foo"' },
  { args: ['--logger=capnslog'], code: 1, words: '--logger=capnslog is removed in v3.5' },
  {
    args: [`${CLIENT}=http://127.0.0.1:1`],
    code: 1,
    words: '--advertise-client-urls is required when --listen-client-urls is set explicitly',
  },
  {
    args: [`${CLIENT}=http://example.com:1`, ADVERTISE],
    code: 1,
    words: 'expected IP in URL for binding (http://example.com:1)',
  },
  {
    args: [`${CLIENT}=http://127.0.0.1:99999`, ADVERTISE],
    code: 1,
    words: 'listen tcp: address 99999: invalid port',
  },
  {
    args: [`${CLIENT}=https://127.0.0.1:1`, ADVERTISE],
    code: 1,
    words:
      'TLS key/cert (--cert-file, --key-file) must be provided for client url https://127.0.0.1:1 with HTTPS scheme',
  },
  {
    args: ['--listen-metrics-urls=https://127.0.0.1:1'],
    code: 1,
    words: 'client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url',
  },
  {
    args: ['--listen-peer-urls=https://127.0.0.1:1'],
    code: 1,
    words: 'cannot listen on TLS for 127.0.0.1:1: KeyFile and CertFile are not presented',
  },
  {
    args: ['--cipher-suites=FOO'],
    code: 1,
    words: 'unexpected TLS cipher suite "FOO"',
  },
  {
    args: ['--advertise-client-urls=http://:1'],
    code: 1,
    words: /^--advertise-client-urls "http:\/\/:1" must be in the format "host:port"/,
  },
  {
    args: [],
    env: { ETCD_HEARTBEAT_INTERVAL: 'abc' },
    code: 1,
    words: 'invalid value "abc" for ETCD_HEARTBEAT_INTERVAL: parse error',
  },
  {
    args: ['--name=a'],
    env: { ETCD_NAME: 'a' },
    code: 1,
    words:
      /^fatal conflicting environment variable is shadowed by .* \{"environment-variable":"ETCD_NAME"\}$/,
  },
];

test('options that are refused', async () => {
  for (const { args, env, code, words } of ROWS) {
    const { exitCode, lines } = await tell(args, env);
    const last = lines.at(-1) ?? '';
    const said = code === 2 ? last : /"error":(".*")\}$/.exec(last)?.[1];
    const seen = `${args.join(' ')}: ${exitCode} ${lines.join('\n')}`;
    assert.equal(exitCode, code, seen);
    const text = code === 2 ? last : said === undefined ? last : JSON.parse(said);
    if (typeof words === 'string') assert.equal(text, words, seen);
    else assert.match(text, words, seen);
  }
});

test('a separate line suggests the intended flag', async () => {
  const output = async (...args: string[]): Promise<string> => (await tell(args)).lines.join('\n');
  assert.match(await output('--enable-v2', 'true'), /valid flag.*\n.* write --enable-v2=true /);
  assert.match(await output('-pre-vote', 'false', '--name=a'), / write --pre-vote=false /);
  for (const args of ['--pre-vote start', '--pre-vote=true true', '--name --pre-vote true'])
    assert.doesNotMatch(await output(...args.split(' ')), / write /);
  assert.deepEqual(parseFlags(['--enablev2', '--dataDir=d', '--name=a']).refusal, {
    kind: 'misuse',
    message: 'flag provided but not defined: -enablev2',
    hint: '--enablev2: did you mean --enable-v2?\n--dataDir: did you mean --data-dir?',
  });
});

/** As one would type it. */
function lineOf({ args, env = {} }: Row): string {
  return [...Object.entries(env).map(([name, value]) => `${name}=${value}`), ...args].join(' ');
}

test('the cases are counted in test/e2e/BAD_INPUT.md', () => {
  assertDocumented(import.meta.url, ROWS);
});

async function settled(
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<Settings> {
  const { settings, lines } = await tell(args, env);
  assert.ok(settings !== undefined, lines.join('\n'));
  return settings;
}

test('defaults and names', async () => {
  const { member, listener } = await settled(['--name=a']);
  assert.equal(member.dataDir, 'a.etcd');
  assert.deepEqual([...member.initialCluster], [['a', ['http://localhost:2380']]]);
  assert.deepEqual(listener.clientAddresses, [
    { kind: 'tcp', host: 'localhost', port: 2379, traffic: 'plain' },
  ]);
  assert.equal(listener.clientTls, undefined);
  const socket = await settled([`${CLIENT}=unix:///run/e.sock`, ADVERTISE]);
  assert.deepEqual(socket.listener.clientAddresses, [
    { kind: 'unix', path: '/run/e.sock', traffic: 'plain' },
  ]);
});

test('TLS of clients, from flags and from a file', async () => {
  const urls = 'https://127.0.0.1:1,http://127.0.0.1:1,https://[::1]:2,unixs:///run/e.sock';
  const { settings, lines } = await tell([
    `${CLIENT}=${urls}`,
    ...[ADVERTISE, '--cert-file=/c', '--key-file=/k', '--client-cert-auth', '--auto-tls'],
    ...['--tls-min-version=TLS1.3', '--trusted-ca-file=/ca'],
  ]);
  const places = settings?.listener.clientAddresses.map(({ traffic }) => traffic);
  assert.deepEqual(places, ['both', 'secure', 'secure']);
  const { clientTls } = settings?.listener ?? {};
  assert.deepEqual(
    [clientTls?.certPath, clientTls?.requiresClientCertificate, clientTls?.minVersion],
    ['/c', true, 'TLSv1.3'],
  );
  assert.equal(clientTls?.selfSigned, undefined);
  assert.equal(settings?.member.clientCertAuth, true);
  const url = 'http://127.0.0.1:1';
  for (const words of [
    'warn ignoring client auto TLS since certs given {}',
    `warn scheme is http or unix while key and cert files are present; ignoring key and cert files {"client-url":"${url}"}`,
    `warn scheme is http or unix while --client-cert-auth is enabled; ignoring client cert auth for this URL {"client-url":"${url}"}`,
  ]) {
    assert.ok(lines.includes(words), lines.join('\n'));
  }

  const file = `listen-client-urls: ${urls}
data-dir: /data/
self-signed-cert-validity: 0
client-transport-security: {auto-tls: true}`;
  const own = (await tell(['--config-file=/etc/etcd.yml'], {}, file)).settings?.listener.clientTls;
  assert.deepEqual(own?.selfSigned, {
    folder: '/data/fixtures/client',
    hosts: ['127.0.0.1', '::1', 'localhost'],
    validityYears: 1,
  });
  const listed = file.replace(
    'auto-tls: true',
    'cert-file: /c, key-file: /k, trusted-ca-file: /ca, allowed-hostname: [a, b]',
  );
  const { settings: strict } = await tell(['--config-file=/etc/etcd.yml'], {}, listed);
  assert.deepEqual(strict?.listener.clientTls?.allowedHostnames, ['a', 'b']);
});

test('TLS of members, from flags and from a file', async () => {
  const urls = 'https://127.0.0.1:1,http://127.0.0.1:1';
  const { settings, lines } = await tell([
    `--listen-peer-urls=${urls}`,
    ...['--peer-cert-file=/c', '--peer-key-file=/k', '--peer-client-cert-auth', '--peer-auto-tls'],
    ...['--peer-skip-client-san-verification', '--peer-trusted-ca-file=/ca'],
  ]);
  assert.deepEqual(
    settings?.listener.peerAddresses.map(({ traffic }) => traffic),
    ['both'],
  );
  const { certPath, requiresClientCertificate, checksAddress, selfSigned } = settings.peerTls;
  assert.deepEqual(
    [certPath, requiresClientCertificate, checksAddress, selfSigned],
    ['/c', true, false, undefined],
  );
  const fields = '{"peer-url":"http://127.0.0.1:1"}';
  for (const words of [
    'warn ignoring peer auto TLS since certs given {}',
    `warn scheme is HTTP while key and cert files are present; ignoring key and cert files ${fields}`,
    `warn scheme is HTTP while --peer-client-cert-auth is enabled; ignoring client cert auth for this URL ${fields}`,
  ]) {
    assert.ok(lines.includes(words), lines.join('\n'));
  }

  const file = `listen-peer-urls: https://127.0.0.1:1
data-dir: /data/
peer-transport-security: {auto-tls: true}`;
  const own = await tell(['--config-file=/etc/etcd.yml'], {}, file);
  const { peerTls } = own.settings ?? {};
  assert.equal(peerTls?.selfSigned?.folder, '/data/fixtures/peer');
});

test('an empty list of URLs leaves the default', async () => {
  const { urls } = await settled(['--listen-peer-urls=']);
  assert.deepEqual(urls.peer, ['http://localhost:2380']);
});

test('feature gates add up', async () => {
  const gates = ['--feature-gates= LeaseCheckpoint = t ,', '--feature-gates=AllBeta=0'];
  const { LeaseCheckpoint, LeaseCheckpointPersist } = (await settled(gates)).member.featureGates;
  assert.deepEqual([LeaseCheckpoint, LeaseCheckpointPersist], [true, false]);
});

test('what is wrong with the initial cluster is kept for whoever founds a member', async () => {
  const { member } = await settled(['--initial-cluster=x']);
  assert.equal(member.initialCluster.size, 0);
  const complaint = member.initialClusterComplaint ?? '';
  assert.match(complaint, /^error setting up initial cluster: URL scheme must/);
});

test('variables fill in what no flag said, and passwords are not told', async () => {
  const env = {
    ETCD_DATA_DIR: '/d',
    ETCD_MAX_WALS: '',
    ETCD_ROOT_PASSWORD: 'rosebud',
    ETCD_JOIN_USR: 'root:rosebud',
    ETCD_DISCOVERY_PASSWORD: 'rosebud',
    ETCD_EXPERIMENTAL_MAX_LEARNERS: '3',
  };
  const { settings, lines } = await tell(['--name=a', '--discovery-user', 'root:rosebud'], env);
  assert.equal(settings?.member.dataDir, '/d');
  const log = lines.join('\n');
  for (const known of [
    '"variable-name":"ETCD_DATA_DIR","variable-value":"/d"',
    'unrecognized environment variable {"environment-variable":"ETCD_MAX_WALS="}',
    'use --max-learners instead',
    '"--discovery-user","root:***"',
  ]) {
    assert.ok(log.includes(known), `${known} is not in ${log}`);
  }
  assert.doesNotMatch(log, /rosebud/);
  const flagged = await tell(['--name=a', '--discovery-password', '-rosebud==']);
  assert.match(flagged.lines.join('\n'), /"--discovery-password","\*\*\*"/);
});

function fileWith(t: TestContext, text: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-config-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'etcd.yaml');
  writeFileSync(path, text);
  return `--config-file=${path}`;
}

test('connections between members', async (t) => {
  const seconds = ({ member }: Settings) => [member.peerReadTimeoutMs, member.peerWriteTimeoutMs];
  const flags = ['--raft-read-timeout=1s', '--raft-write-timeout=9s'];
  assert.deepEqual(seconds(await settled(flags)), [5000, 9000]);
  // They have no key.
  assert.deepEqual(seconds(await settled([fileWith(t, 'name: a'), ...flags])), [5000, 9000]);
});

test('a configuration file counts alone', async (t) => {
  const text = `
name: from-file
data-dir: /d
snapshot-count: 0x10
corrupt-check-time: 90000000000      # nanoseconds, as etcd has it
compact-hash-check-time: 5m          # or as on the command line
discovery-config: {client: {request-timeout: 1s}}
client-transport-security:
  trusted-ca-file:
proxy: 'off'
`;
  const { settings, lines } = await tell([fileWith(t, text), '--name=b'], { ETCD_NAME: 'c' });
  assert.ok(settings !== undefined, lines.join('\n'));
  const { name, snapshotCount, corruptCheckMs, compactHashCheckMs } = settings.member;
  assert.deepEqual(
    [name, snapshotCount, corruptCheckMs, compactHashCheckMs],
    ['from-file', 16, 90_000, 300_000],
  );
  assert.ok(lines.some((line) => line.startsWith('warn unknown key') && /"proxy"/.test(line)));
});

test('a configuration file with mistakes', async (t) => {
  const rows: readonly (readonly [string, RegExp])[] = [
    ['max-txn-ops: x', /string into Go struct field configYAML.Config.max-txn-ops of type uint"/],
    ['a: [', /error converting YAML to JSON: yaml: line /],
    ['a: *nobody', /error converting YAML to JSON: yaml: Unresolved alias/],
    ['listen-peer-urls: x', /^unexpected error setting up listen-peer-urls: URL scheme must be/],
  ];
  for (const [text, words] of rows) {
    const { exitCode, lines } = await tell([fileWith(t, text)]);
    assert.equal(exitCode, 1, text);
    assert.match(lines.at(-1) ?? '', words);
  }
});
