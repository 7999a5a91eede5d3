// TLS of clients beside the real server: the same flags, the same certificates, the same calls. Who
// is let in, who is not, and in which words, must be equal.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { freePort, MemberProcess } from '../../harness/member-process.js';
import { Authority, type KeptPair } from '../../harness/authority.js';
import { temporaryFolder } from '../../harness/folders.js';
import { OUR_ETCD, ROOT } from '../../harness/oracles.js';
import { GO_ETCD, GO_ETCDCTL, skip } from '../../harness/go-etcd.js';
import { newMember } from '../../harness/built-server.js';

const BINARIES = [GO_ETCD, OUR_ETCD];
/** They mostly wait for their elections. */
const STARTS_AT_ONCE = 5;
const FOR_CLIENTS = 'extendedKeyUsage=clientAuth';
const FOR_SERVERS = 'extendedKeyUsage=serverAuth';
const HERE = 'subjectAltName=DNS:localhost,IP:127.0.0.1';

/** What a test calls with. */
interface World {
  readonly ca: string;
  readonly server: KeptPair;
  readonly clients: Readonly<Record<string, KeptPair | undefined>>;
  readonly crl: string;
}

function createWorld(t: TestContext): World {
  const folder = temporaryFolder(t, 'authority');
  const authority = new Authority(folder);
  const stranger = new Authority(join(folder, 'other'));
  const issue = (name: string, ...extensions: readonly string[]): KeptPair =>
    authority.issue(name, { subject: `/CN=${name}`, extensions });
  const clients = {
    nobody: undefined,
    alice: issue('alice', FOR_CLIENTS),
    root: issue('root', FOR_CLIENTS),
    elsewhere: issue('elsewhere', FOR_CLIENTS, 'subjectAltName=IP:10.9.9.9'),
    here: issue('here', FOR_CLIENTS, HERE),
    'without a name': authority.issue('nameless', { subject: '/O=x', extensions: [FOR_CLIENTS] }),
    'of a server': issue('usage', FOR_SERVERS),
    revoked: issue('revoked', FOR_CLIENTS),
    expired: authority.issue('expired', { subject: '/CN=expired', hasExpired: true }),
    stranger: stranger.issue('stranger', { subject: '/CN=stranger' }),
  };
  const server = issue('server', HERE);
  return { ca: authority.cert, server, clients, crl: authority.revoke(['revoked']) };
}

interface Secure {
  readonly member: MemberProcess;
  readonly client: string;
  readonly metrics: string;
}

/** Speaks TLS beside plain traffic on one port, and on a port for metrics. */
async function start(t: TestContext, binary: string, world: World): Promise<Secure> {
  const member = newMember(t, { binary });
  await member.choosePorts();
  const client = member.clientUrl.replace('http', 'https');
  const metrics = `https://127.0.0.1:${await freePort()}`;
  await member.start([
    `--listen-client-urls=${member.clientUrl},${client}`,
    `--listen-metrics-urls=${metrics}`,
    ...[`--cert-file=${world.server.cert}`, `--key-file=${world.server.key}`],
    ...[`--trusted-ca-file=${world.ca}`, '--client-cert-auth', `--client-crl-file=${world.crl}`],
  ]);
  return { member, client, metrics };
}

async function startBoth(t: TestContext, world: World): Promise<readonly Secure[]> {
  return Promise.all(BINARIES.map((binary) => start(t, binary, world)));
}

type Tls = Readonly<Record<string, unknown>>;

/** The status, or that there is none. */
function ask(url: string, tls: Tls): Promise<string> {
  return new Promise((resolve) => {
    const call = request(url, { agent: false, ...tls }, (response) => {
      response.resume();
      resolve(String(response.statusCode));
    });
    call.on('error', () => resolve('refused'));
    call.end();
  });
}

const REFUSED = 'rejected connection on client endpoint';

/** Why the server has refused somebody since then; undefined if it does not say. */
async function reasonAfter({ member }: Secure, fromBytes: number): Promise<string | undefined> {
  await member.untilLogged(new RegExp(REFUSED), 5000, fromBytes);
  const line = member
    .logFrom(fromBytes)
    .split('\n')
    .find((text) => text.includes(REFUSED));
  const { error } = JSON.parse(line ?? '{}');
  // What Go adds about its search and its clock is no promise.
  return String(error).replace(/ \(possibly because .*\)$| \[[\d ]+\]$|: current time .*$/, '');
}

test('the same clients are let in, the others refused alike', { skip }, async (t) => {
  const world = createWorld(t);
  const both = await startBoth(t, world);
  const ca = readFileSync(world.ca);
  const outcome = async (one: Secure, place: 'client' | 'metrics', tls: Tls): Promise<string> => {
    const fromBytes = one.member.logBytes;
    const answer = await ask(`${one[place]}/health`, tls);
    return answer === 'refused' ? `refused: ${await reasonAfter(one, fromBytes)}` : answer;
  };
  const seen: string[] = [];
  for (const place of ['client', 'metrics'] as const) {
    for (const [name, pair] of Object.entries(world.clients)) {
      const own = pair && { cert: readFileSync(pair.cert), key: readFileSync(pair.key) };
      const outcomes = both.map((one) => outcome(one, place, { ca, ...own }));
      const [theirs, ours] = await Promise.all(outcomes);
      assert.equal(ours, theirs, `${name} at ${place}`);
      seen.push(`${place} ${name}: ${ours}`);
    }
  }
  const refused = seen.filter((one) => one.includes('refused'));
  console.log(`TLS: ${seen.length} clients, ${refused.length} of them refused, all alike`);
  assert.ok(seen.includes('client elsewhere: 200') && !seen.includes('metrics elsewhere: 200'));
});

/** By whom, of the certificates or `-` over the plain port; with `*` also by our own program. */
const CALLS: readonly (readonly [who: string, command: string])[] = [
  ['-', 'user add root --no-password'],
  ['-', 'user grant-role root root'],
  ['-', 'user add alice --no-password'],
  ['-', 'user add here:secret'],
  ['-', 'role add a'],
  ['-', 'role grant-permission a readwrite a'],
  ['-', 'user grant-role alice a'],
  ['alice', 'put a 1'],
  ['-', 'auth enable'],
  ['-', 'get a'],
  ['alice', 'put a 2'],
  ['alice', 'put b 2'],
  ['alice', 'user list'],
  ['root', 'get a'],
  ['root', 'user list'],
  ['here', 'get a'],
  ['here', 'user list'],
  ['here', 'member list -w fields'],
  ['elsewhere', 'get a'],
  ['elsewhere', 'user list'],
  ['alice', 'lease grant 100'],
  ['without a name', 'get a'],
  ['without a name', 'user list'],
  ['without a name', 'lease list'],
  ['alice', 'get a --user here:secret'],
  ['alice', '* get a --user alice:wrong'],
  ['alice', '* endpoint health'],
  ['revoked', '* get a'],
];

const execute = promisify(execFile);

async function run(program: string, args: readonly string[]): Promise<string> {
  const outcome = await execute(program, [...args]).catch((error) => error);
  const lines = `${outcome.stdout}${outcome.stderr}`.split('\n');
  // Go's etcdctl logs why it cannot connect, and ours prints a hint (C11 in differences.yaml).
  const shown = lines.filter((line) => !/^(\{|Hint: )/.test(line));
  return `${outcome.code ?? 0} ${shown.join('\n')}`
    .replace(/127\.0\.0\.1:\d+/g, '<address>')
    .replace(/took = [\d.]+(µs|ms|s)/g, 'took')
    .replace(/\b[0-9a-f]{15,16}\b|\b\d{17,20}\b/g, '<id>');
}

test('a certificate is the same user, for the real etcdctl and ours', { skip }, async (t) => {
  const world = createWorld(t);
  const both = await startBoth(t, world);
  const programs = [GO_ETCDCTL, join(ROOT, 'bin', 'etcdctl')];
  const argumentsFor = (one: Secure, who: string, command: string): string[] => {
    // Clients try a refused connection again for as long as they may.
    const isRefused = who === 'revoked';
    const limits = [`--command-timeout=${isRefused ? '500ms' : '20s'}`, '--dial-timeout=20s'];
    if (who === '-')
      return [`--endpoints=${one.member.clientUrl}`, ...limits, ...command.split(' ')];
    const pair = world.clients[who];
    const own = pair === undefined ? [] : [`--cert=${pair.cert}`, `--key=${pair.key}`];
    const secure = [`--endpoints=${one.client}`, `--cacert=${world.ca}`, ...own];
    return [...secure, ...limits, ...command.split(' ')];
  };
  const wrong: string[] = [];
  for (const [who, text] of CALLS) {
    const command = text.replace('* ', '');
    const chosen = text === command ? programs.slice(0, 1) : programs;
    const runs = both.flatMap((one) =>
      chosen.map((program) => run(program, argumentsFor(one, who, command))),
    );
    const outcomes = await Promise.all(runs);
    if (new Set(outcomes).size > 1) wrong.push([`${who}: ${command}`, ...outcomes].join('\n  '));
  }
  console.log(`users by certificate: ran ${CALLS.length} commands, ${wrong.length} differ`);
  assert.deepEqual(wrong, [], wrong.join('\n'));
  const gateway = await Promise.all(
    both.flatMap(({ client }) =>
      ['alice', 'without a name'].map((who) => askGateway(world, client, who)),
    ),
  );
  assert.deepEqual(gateway.slice(2), gateway.slice(0, 2));
  assert.match(gateway[0] ?? '', /^400 CommonName of client/);
});

async function askGateway(world: World, url: string, who: string): Promise<string> {
  const pair = world.clients[who];
  assert.ok(pair !== undefined);
  const own = ['--cert', pair.cert, '--key', pair.key, '--cacert', world.ca];
  const show = ['-s', '-w', '%{http_code}', '-d', '{"key":"YQ=="}'];
  const { stdout } = await execute('curl', [...show, ...own, `${url}/v3/kv/range`]);
  // etcd-ts repeats the message as `error`, for the clients of etcd 3.5.
  const body = stdout.slice(0, -3).replace(/("message":("[^"]*")),"error":\2/, '$1');
  return `${stdout.slice(-3)} ${body.replaceAll(', "', ',"')}`;
}

test('what is wrong with certificates ends the start with the same words', { skip }, async (t) => {
  const world = createWorld(t);
  const folder = temporaryFolder(t, 'bad');
  const file = (name: string, text: string): string => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  const { cert, key } = world.server;
  const nothing = file('nothing', 'nothing\n');
  const badCert = file('bad.pem', '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n');
  const good = [`--cert-file=${cert}`, `--key-file=${key}`];
  const rows: readonly (readonly string[])[] = [
    [],
    [`--cert-file=${cert}`],
    [`--cert-file=${cert}`, `--key-file=${world.clients.alice?.key}`],
    [`--cert-file=${nothing}`, `--key-file=${key}`],
    [`--cert-file=${badCert}`, `--key-file=${key}`],
    [`--cert-file=${key}`, `--key-file=${cert}`],
    [...good, `--client-cert-file=${cert}`],
    [...good, '--trusted-ca-file=missing'],
    [...good, `--trusted-ca-file=${badCert}`],
    [...good, '--cipher-suites=FOO'],
    ['--auto-tls', '--self-signed-cert-validity=0'],
  ];
  const endOf = async (binary: string, flags: readonly string[]): Promise<string> => {
    const member = newMember(t, { binary });
    await member.choosePorts();
    member.spawn([`--listen-client-urls=${member.clientUrl.replace('http', 'https')}`, ...flags]);
    const { code } = await member.ended(20_000);
    // The real one may still be writing other lines.
    const lines = member.logText.split('\n').filter((line) => line.includes('"level":"fatal"'));
    const { error } = JSON.parse(lines.at(-1) ?? '{}');
    return `${code} ${error}`.replace(/:\d{5}\b/, '');
  };
  const wrong: string[] = [];
  const compare = async (flags: readonly string[]): Promise<void> => {
    const [theirs, ours] = await Promise.all(BINARIES.map((binary) => endOf(binary, flags)));
    // Ours may add which file it is.
    if (!ours?.startsWith(theirs ?? '')) wrong.push([flags.join(' '), theirs, ours].join('\n  '));
  };
  for (let at = 0; at < rows.length; at += STARTS_AT_ONCE) {
    await Promise.all(rows.slice(at, at + STARTS_AT_ONCE).map(compare));
  }
  console.log(
    `certificates that cannot be used: ran ${rows.length} starts, ${wrong.length} differ`,
  );
  assert.deepEqual(wrong, [], wrong.join('\n'));
});
